# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drop the values of a configuration that may be secret, and remember them: logs repeat them."""

from __future__ import annotations

import base64
import re
import shlex
import tomllib
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import unquote

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_secrets
from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import harmless
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.harmless import is_harmless_flag, names_secret
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.redaction import ASSIGNMENT, DISTINCT, FLAG, REDACTED, has_secret

_URL = re.compile(r"""://(?:(?P<login>[^\s/"]+)@)?[^\s/?"]*(?P<path>[^\s?"]*)(?:\?[^\s"]*)?""")
_PARAMETER = re.compile(r"""(?<=[?&])([\w.-]+)=([^\s&"']+)""")
# Keys below which all values are dropped.
_VARIABLES = re.compile(r"(?:extra|.*_)?env(?:s|ironment)?|.*headers?|secret_values|stringData", re.IGNORECASE)
_COMMAND = re.compile(r"command|.*args", re.IGNORECASE)
# Of HAProxy and keepalived.
_DIRECTIVE = re.compile(
    r"((?:password|auth_pass|stats\s+auth|(?:setenv|-header|\bhdr)[ \t]+(?![Hh]ost\s)\S+|(?:hdr|cook|urlp|url_param|set-var)\w*\(\S+)[ \t]+"
    r"|\\r\\n(?![Hh]ost:)[\w-]+:)(.+)"
)
_SCRIPT = re.compile(r"(?m)^([ \t]*(?:script|notify\w*)[ \t]+)(.+)")


def _words(text: str) -> list[str]:
    try:
        return shlex.split(text)
    except ValueError:
        return [word.strip("\"'") for word in text.split()]


def _document(text: str) -> Any:
    documents = [one for one in yaml.safe_load_all(text) if one is not None]
    if not documents or not all(isinstance(one, (dict, list)) for one in documents):
        raise ValueError("not a document")
    return documents[0] if len(documents) == 1 else documents


class Cleaner:
    """Its methods return what may be archived, and add what they have dropped to `secrets`."""

    def __init__(self) -> None:
        self.secrets: set[str] = set()

    def drop(self, value: Any, name: str = "") -> Any:
        """Drop all values, however deep, and keep their names."""
        if isinstance(value, Mapping):
            return {key: self.drop(item, str(key)) for key, item in value.items()}
        if isinstance(value, list):
            return [self.drop(item, name) for item in value]
        if value in (None, "") or isinstance(value, bool):
            return value
        if names_secret(name) or not harmless.COMMON_VARIABLE.fullmatch(name):
            self._remember(str(value).strip(), names_secret(name))
        return REDACTED

    def _remember(self, text: str, is_certain: bool) -> None:
        self._search(text)
        if is_certain:
            self._add(text)
            with suppress(ValueError):
                login = base64.b64decode(text.removeprefix("Basic "), validate=True).decode()
                self._add(*((login, login.partition(":")[2]) if login.isprintable() else ()))
        for line in map(str.strip, re.split(r"\n|,(?=\w+://)", text)):
            if re.match(r"--[a-z][\w.-]*[= ]", line):
                self._command(_words(line))
                continue
            if url := re.fullmatch(rf"\w+{_URL.pattern}", line):
                line = url["path"]
            # Of a line with several words, those that do not look like language.
            words = [word for word in re.split(r"""[\s"',;=]+""", line) if re.search(r"\d", word) and "://" not in word]
            self._add(*(one for one in (line, *words) if len(one) >= DISTINCT and not harmless.COMMON_VALUE.fullmatch(one)))

    def _add(self, *texts: str) -> None:
        self.secrets.update(text for text in texts if len(text.strip("*")) > 3 and text.lower() not in ("true", "false", "none", "null", REDACTED))

    def _search(self, text: str) -> None:
        """Remember what the text itself marks as secret."""
        self._logins(text)
        self._queries(text)
        for found in (*ASSIGNMENT.finditer(text), *filter(has_secret, FLAG.finditer(text))):
            self.drop(found["value"].strip("\\\"'"), found["name"])

    def _logins(self, text: str) -> None:
        for url in _URL.finditer(text):
            user, colon, password = (url["login"] or "").partition(":")
            self._add(*((password, unquote(password)) if colon else (user,)))

    def _queries(self, text: str) -> str:
        return _PARAMETER.sub(lambda found: found[0] if found[1] in harmless.PARAMETERS else f"{found[1]}={self.drop(unquote(found[2]), found[1])}", text)

    def _flag(self, name: str, value: Any) -> Any:
        return self.data(value) if is_harmless_flag(name) else self.drop(value, name)

    def _command(self, words: Iterable[Any], has_program: bool = False) -> list[Any]:
        kept: list[Any] = []
        flag = ""
        for word in words:
            # A password may follow -p without a space.
            found = re.fullmatch(r"(?s)(--\w[\w.-]*|-[a-oq-z][a-z-]*|-\w)(?:=(.*))?", str(word))
            if isinstance(word, Mapping):
                kept.append({**word, "value": self._flag(str(word.get("name")), word.get("value"))})
            elif found:
                kept.append(word if found[2] is None else f"{found[1]}={self._flag(found[1], found[2])}")
            elif (has_program and not kept and re.fullmatch(r"[\w./+-]+", str(word))) or (harmless.COMMON_VALUE.fullmatch(str(word)) and len(flag) < 3):
                kept.append(word)
            else:
                kept.append(self._flag(flag, word))
            flag = found[1] if found and found[2] is None else ""
        return kept

    def _variable(self, assignment: str) -> str:
        name, sign, value = assignment.partition("=")
        if not sign or not re.fullmatch(r"[\w.-]+", name):
            return str(self.drop(assignment))
        # The kubelet gets its flags this way.
        return f"{name}={' '.join(self._command(_words(value))) if re.fullmatch('KUBELET_.*ARGS', name) else self.drop(value, name)}"

    def data(self, value: Any, key: str = "") -> Any:
        """Objects, kubeadm's documents, patches, inputs and facts."""
        if _VARIABLES.fullmatch(key) or (key == "data" and isinstance(value, Mapping)):
            if isinstance(value, list):
                return [self._variable(item) if isinstance(item, str) else self.data(item) for item in value]
            return self.drop(value, key)
        if isinstance(value, Mapping) and harmless.names_secrets(key):
            return {name: self.data(item) if name in harmless.REFERENCES else self.drop(item, str(name)) for name, item in value.items()}
        if isinstance(value, Mapping):
            return {name: self._field(value, str(name), item, key) for name, item in value.items()}
        if isinstance(value, list):
            return self._command(value, key == "command") if _COMMAND.fullmatch(key) else [self.data(item, key) for item in value]
        if names_secret(key) or (isinstance(value, str) and harmless.names_secrets(key)):
            return self.drop(value, key)
        if not isinstance(value, str):
            return value
        if _COMMAND.fullmatch(key):
            return " ".join(self._command(_words(value), key == "command"))
        self._logins(value)
        # The queries in error messages are those of API clients.
        value = value if " " in value else self._queries(value)
        # A patch or a document in a text.
        if re.search(r"\n|^[\[{]", value) and re.search(r'(?i)(?:value|args|command|header|annotations)"?:', value):
            with suppress(yaml.YAMLError, ValueError):
                return self.data(_document(value))
        return without_secrets(value)

    def _field(self, parent: Mapping[str, Any], name: str, value: Any, above: str) -> Any:
        if _COMMAND.fullmatch(above):
            return self._flag(name, value)
        if above == "annotations" and not harmless.ANNOTATION.match(name):
            return self.drop(value, name) if names_secret(name) else REDACTED
        if name == "value" and "op" in parent:
            # A JSON patch, whose path says what the value is.
            target, *index = re.split(r"/(?:-|\d+)$", str(parent.get("path")))
            steps = ["", *target.split("/")]
            return self.data([value], steps[-1])[0] if index else self._field({}, steps[-1], value, steps[-2])
        # Wherever it stands, because a variable may be indented wrongly. Taints and tolerations have a key.
        if (name == "value" and "key" not in parent) or (name == "content" and parent.get("secret")):
            return self.drop(value, str(parent.get("name", "")))
        return self.data(value, name)

    def _unit_line(self, line: str) -> str:
        name, sign, value = map(str.strip, line.partition("="))
        if name == "Environment":
            return f"{name}={shlex.join(map(self._variable, _words(value)))}"
        if name.startswith("Exec"):
            return f"{name}={' '.join(self._command(_words(value), True))}"
        if name.startswith(("SetCredential", "StandardInput")):
            return f"{name}={self.drop(value.split(':', 1)[-1])}"
        return self._variable(line.strip()) if sign and not re.fullmatch("[A-Z]+[a-z][A-Za-z]*", name) else line

    def _directive(self, found: re.Match[str]) -> str:
        words = _words(found[2].replace(r"\r\n", " ")) or [""]
        if re.match("password|auth_pass|stats", found[1]):
            self._add(words[0], words[0].partition(":")[2])
        else:
            self.drop(words)
        return found[1] + REDACTED

    def _parsed(self, part: Part) -> Part:
        try:
            return part._replace(content=self.data(tomllib.loads(part.content) if part.kind == "toml" else _document(part.content)))
        except (yaml.YAMLError, ValueError, RecursionError) as error:
            self._search(part.content)
            self.drop([entry.value for entry in yaml_reader.scalars(part.content) if entry.name == "value"])
            # The error would quote the file.
            place = "".join(f" at {place}" for place in re.findall(r"line \d+, column \d+", str(error))[-1:])
            return Part(part.name, "text", "", f"left out: its {len(part.content)} characters are not valid {part.kind.upper()}{place}")

    def part(self, part: Part) -> Part:
        """A file of a host. Comments are dropped too: they often have the previous password."""
        if part.kind in ("text", "log"):
            return part
        if part.kind in ("yaml", "toml"):
            return self._parsed(part)
        if part.kind in ("data", "secret"):
            return part._replace(content=self.data(part.content) if part.kind == "data" else self.drop(part.content, part.name))
        text = re.sub(r"(?m)^[ \t]*[#;!].*", "", part.content).replace("\\\n", " ")
        if part.kind == "settings":
            self._logins(text)
            text = re.sub(r"[ \t]#.*", "", self._queries(_DIRECTIVE.sub(self._directive, text)))
            return part._replace(content=_SCRIPT.sub(lambda found: found[1] + self.data(" ".join(_words(found[2])), "command"), text))
        if part.kind == "unit":
            return part._replace(content="".join(f"{self._unit_line(line)}\n" for line in text.splitlines()))
        # systemd needs no quotes around a value with spaces.
        assignments = (" ".join(_words(one)) for one in re.split(r"(?m)^[ \t]*(?:export )?(?=\w+=[^=\n])", text) if one.strip())
        return part._replace(content="".join(f"{self._variable(one)}\n" for one in assignments))
