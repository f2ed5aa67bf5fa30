# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse YAML, and so JSON, with the standard library: a target need not have PyYAML. `yaml_reader` has the queries on the result.

Every scalar is a string, as with PyYAML's BaseLoader, and tags are ignored. A node has its position in the text, so that a caller can change one value and
leave every other byte as it is. Two things that Kubernetes does not write are errors: a collection as a key, and line breaks other than LF and CRLF.
"""

from __future__ import annotations

import re
from typing import Any, NamedTuple, NoReturn

# Aliases of aliases grow exponentially when they are followed.
MAX_ALIASED_NODES = 100_000

_SPACE = re.compile(r"(?:[ \t\r\n]+|#.*)*")
_OTHER_BREAK = re.compile("\r(?!\n)|[\x85\u2028\u2029]")
_DOCUMENT_MARKER = re.compile(r"^(?:---|\.\.\.)(?!\S)", re.ASCII | re.MULTILINE)
_DIRECTIVE = re.compile(r"^%.*", re.MULTILINE)
_ITEM, _EXPLICIT_KEY, _COLON = (re.compile(rf"{indicator}(?!\S)", re.ASCII) for indicator in ("-", r"\?", r"[ \t]*:"))
_PROPERTY = re.compile(r"(?:&(?P<anchor>[\w-]+)|!<\S*>|![^\s,\[\]{}]*)[ \t]*", re.ASCII)
_ALIAS = re.compile(r"\*([\w-]+)", re.ASCII)
_QUOTED = re.compile(r""""[^"\\]*(?:\\.[^"\\]*)*"|'[^']*(?:''[^']*)*'""", re.DOTALL)
_PLAIN_START = re.compile(r"""[^\s\-?:,\[\]{}#&*!|>'"%@`]|[-?:]\S""", re.ASCII)
# One line of a plain scalar, by whether it is in a flow collection.
_PLAIN = {
    flow: re.compile(rf"(?:[^\s:{ends}]+|:(?=[^\s{ends}])|[ \t]+(?=[^\s#:{ends}]|:[^\s{ends}]))+", re.ASCII) for flow, ends in ((False, ""), (True, r",\[\]{}"))
}
_BREAKS = re.compile(r"[ \t\r]*\n[ \t\r\n]*")
_IN_DOUBLE_QUOTES = re.compile(r"\\\r?\n[ \t\r\n]*|\\(?:x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|.)|" + _BREAKS.pattern)
_ESCAPES = dict(zip('0abt\tnvfre "/\\N_LP', '\0\a\b\t\t\n\v\f\r\x1b "/\\\x85\xa0\u2028\u2029'))
_BLOCK_HEADER = re.compile(r"[|>](?:[+-][1-9]?|[1-9][+-]?)?(?=[ \t\r]*$|[ \t]+#)", re.MULTILINE)
_NEXT_LINE = re.compile(r".*\n(?P<line>(?P<indent> *)(?P<content>[^\r\n]*))")


class YamlError(ValueError):
    """The text cannot be parsed. The message quotes none of it, because it may contain secrets."""


class Node(NamedTuple):
    """A scalar, sequence or mapping, which is `text[start:end]`. An alias is the node of its anchor."""

    start: int
    end: int
    value: str | None = None
    """The text of a scalar; None for a collection."""
    children: tuple[tuple[Node | None, Node], ...] = ()
    """The keys and values of a mapping, duplicates included, or None and each item of a sequence."""
    flow: bool = False
    """Whether it is a collection in brackets or braces."""


def parse(text: str) -> list[Node]:
    """Return the root of each document; raise YamlError."""
    try:
        return _Parser(text).documents()
    except RecursionError:
        raise YamlError("the YAML is nested too deeply") from None


def as_data(node: Node) -> Any:
    """Return a node as texts, lists and dictionaries. An empty collection is a dictionary, and a merge key is a key like others."""
    if node.value is not None:
        return node.value
    if any(key is None for key, _child in node.children):
        return [as_data(child) for _key, child in node.children]
    return {key.value: as_data(child) for key, child in node.children if key}


def _folded(breaks: str) -> str:
    """Return what line breaks inside a scalar stand for: one is a space, and each further one a line break."""
    return "\n" * (breaks.count("\n") - 1) or " "


def _unescaped(found: re.Match[str]) -> str:
    text = found[0]
    if text[0] != "\\":
        return _folded(text)
    if "\n" in text:
        return "\n" * (text.count("\n") - 1)
    return chr(int(text[2:], 16)) if len(text) > 2 else _ESCAPES[text[1]]


def _joined(lines: list[str], fold: bool) -> str:
    """Join the lines of a block scalar. Folding removes the break between two lines of which neither is indented."""
    parts, previous, empty = [], "", 0
    for line in lines:
        if not line:
            empty += 1
            continue
        if fold and previous and previous[0] not in " \t" and line[0] not in " \t":
            parts.append("\n" * empty or " ")
        else:
            parts.append("\n" * (empty + bool(previous)))
        parts.append(line)
        previous, empty = line, 0
    return "".join(parts)


class _Parser:
    """Recursive descent. `indent` is always the column of the enclosing block collection, and -1 at the top."""

    def __init__(self, text: str) -> None:
        # A byte order mark is no column, and positions must stay.
        self.text = "\n" + text[1:] if text.startswith("\ufeff") else text
        self.position = 0
        self.anchors: dict[str, Node] = {}
        self.aliased = 0

    def fail(self, problem: str) -> NoReturn:
        line = self.text.count("\n", 0, self.position) + 1
        raise YamlError(f"line {line}: {problem}")

    def at(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        return pattern.match(self.text, self.position)

    def take(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        found = self.at(pattern)
        if found:
            self.position = found.end()
        return found

    def take_sign(self, sign: str) -> bool:
        """Skip spaces and comments, and then this sign if it is next."""
        self.take(_SPACE)
        found = self.text.startswith(sign, self.position)
        self.position += len(sign) if found else 0
        return found

    def line_so_far(self) -> str:
        return self.text[self.text.rfind("\n", 0, self.position) + 1 : self.position]

    def at_end(self) -> bool:
        return self.position == len(self.text) or bool(self.at(_DOCUMENT_MARKER))

    def documents(self) -> list[Node]:
        if _OTHER_BREAK.search(self.text):
            self.fail("a line break is neither LF nor CRLF")
        roots: list[Node] = []
        while True:
            self.take(_SPACE)
            if self.position == len(self.text):
                return roots
            marker = self.take(_DIRECTIVE) or self.take(_DOCUMENT_MARKER)
            if marker is None or marker[0] == "---":
                roots.append(self.block(-1, compact=marker is None))
                self.take(_SPACE)
                if not self.at_end():
                    self.fail("text after the end of the document")

    def block(self, indent: int, compact: bool, of_key: bool = False) -> Node:
        """Parse a node outside of brackets. compact: a collection may start on this line. of_key: a sequence may start in the column of its key."""
        before = self.position
        self.take(_SPACE)
        column = len(self.line_so_far())
        if self.at_end() or column < indent or (column == indent and not (of_key and self.at(_ITEM))):
            self.position = before
            return Node(before, before, "")
        if compact or "\n" in self.text[before : self.position]:
            if "\t" in self.line_so_far() and (self.at(_ITEM) or self.at_key()):
                self.fail("a tab in the indentation")
            if self.at(_ITEM):
                return self.sequence(column)
            if self.at_key():
                return self.mapping(column)
        if found := self.take(_PROPERTY):
            return self.anchored(found, self.block(indent, False, of_key))
        if found := self.take(_BLOCK_HEADER):
            return self.block_scalar(found, indent)
        return self.inline(indent, False)

    def anchored(self, found: re.Match[str], node: Node) -> Node:
        if found["anchor"]:
            self.anchors[found["anchor"]] = node
        return node

    def at_key(self) -> bool:
        before = self.position
        while self.take(_PROPERTY):
            pass
        key = self.take(_QUOTED) or self.take(_ALIAS) or (self.at(_PLAIN_START) and self.take(_PLAIN[False]))
        found = bool(key and "\n" not in key[0] and self.at(_COLON))
        self.position = before
        return found or bool(self.at(_EXPLICIT_KEY))

    def next_in(self, column: int) -> bool:
        """Go to what follows, and tell whether it starts a line in this column."""
        self.take(_SPACE)
        if self.at_end():
            return False
        before = self.line_so_far()
        if before.strip(" ") or len(before) > column:
            self.fail("wrong indentation, or text after a value")
        return len(before) == column

    def sequence(self, column: int) -> Node:
        start, items = self.position, []
        while self.take(_ITEM):
            items.append(self.block(column, True))
            if not self.next_in(column):
                break
        return Node(start, max(start, items[-1].end), None, tuple((None, item) for item in items))

    def mapping(self, column: int) -> Node:
        start, pairs = self.position, []
        while True:
            if self.take(_EXPLICIT_KEY):
                key = self.block(column, True)
                value = self.block(column, True, True) if self.next_in(column) and self.take(_COLON) else Node(key.end, key.end, "")
            elif self.at_key():
                key = self.inline(len(self.text), False)
                self.take(_COLON)
                value = self.block(column, False, True)
            else:
                self.fail("a key is missing")
            pairs.append(self.pair(key, value))
            if not self.next_in(column):
                return Node(start, max(key.end, value.end), None, tuple(pairs))

    def pair(self, key: Node, value: Node) -> tuple[Node, Node]:
        if key.value is None:
            self.fail("a key is a collection")
        return key, value

    def inline(self, indent: int, flow: bool) -> Node:
        """Parse a node that may also stand in brackets. flow: it does."""
        start = self.position
        if found := self.take(_PROPERTY):
            return self.anchored(found, self.flow_node() if flow else self.inline(indent, False))
        if found := self.take(_ALIAS):
            return self.alias(found[1])
        if found := self.take(_QUOTED):
            return Node(start, self.position, self.unquoted(found[0]))
        for opening, closing in ("[]", "{}"):
            if self.take_sign(opening):
                return self.flow_collection(start, closing)
        return self.plain(indent, flow)

    def alias(self, name: str) -> Node:
        if name not in self.anchors:
            self.fail("an alias has no anchor")
        waiting = [self.anchors[name]]
        while waiting:
            self.aliased += 1
            if self.aliased > MAX_ALIASED_NODES:
                self.fail("too many aliases")
            waiting.extend(child for _key, child in waiting.pop().children)
        return self.anchors[name]

    def unquoted(self, quoted: str) -> str:
        if quoted[0] == "'":
            return _BREAKS.sub(lambda found: _folded(found[0]), quoted[1:-1]).replace("''", "'")
        try:
            return _IN_DOUBLE_QUOTES.sub(_unescaped, quoted[1:-1])
        except (KeyError, ValueError, OverflowError):
            pass
        self.fail("an unknown escape sequence")

    def plain(self, indent: int, flow: bool) -> Node:
        start = self.position
        line = self.take(_PLAIN[flow]) if self.at(_PLAIN_START) else None
        if line is None:
            self.fail("a value is missing, or a quote is not closed")
        parts, end = [line[0]], self.position
        while breaks := self.take(_BREAKS):
            if self.at_end() or len(self.line_so_far()) <= indent or self.text[self.position] == "#" or not (line := self.take(_PLAIN[flow])):
                break
            parts += [_folded(breaks[0]), line[0]]
            end = self.position
        self.position = end
        return Node(start, end, "".join(parts))

    def flow_node(self) -> Node:
        before = self.position
        self.take(_SPACE)
        if self.text.startswith((",", "]", "}"), self.position):
            return Node(before, before, "")
        return self.inline(-1, True)

    def flow_collection(self, start: int, closing: str) -> Node:
        children: list[tuple[Node | None, Node]] = []
        more = True
        while not self.take_sign(closing):
            if not more:
                self.fail(f"a comma or {closing} is missing")
            explicit = self.take(_EXPLICIT_KEY)
            self.take(_SPACE)
            node = self.inline(-1, True)
            value = self.flow_node() if self.take_sign(":") else None
            if closing == "]" and value is None and not explicit:
                children.append((None, node))
            else:
                pair = self.pair(node, value or Node(node.end, node.end, ""))
                children.append(pair if closing == "}" else (None, Node(node.start, max(node.end, pair[1].end), None, (pair,), True)))
            more = self.take_sign(",")
        return Node(start, self.position, None, tuple(children), True)

    def block_scalar(self, header: re.Match[str], indent: int) -> Node:
        least, digit = max(indent + 1, 1), header[0].strip("|>+-")
        width = least + int(digit) - 1 if digit else 0
        lines, end, length = [], self.position, 0
        while found := self.at(_NEXT_LINE):
            least = max(least, len(found["indent"]))
            if found["content"]:
                width = width or least
                if len(found["indent"]) < width:
                    break
            self.position = found.end()
            lines.append(found["line"][width:] if width else "")
            if lines[-1]:
                end, length = self.position, len(lines)
        # The breaks from the last line with content on; without one, those after the header's own.
        breaks = max(0, len(lines) - length + bool(found) - (not length))
        kept = 0 if "-" in header[0] else breaks if "+" in header[0] else min(breaks, 1, length)
        return Node(header.start(), end, _joined(lines, header[0][0] == ">") + "\n" * kept)
