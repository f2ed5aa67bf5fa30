"""The flags of a program and the names that they take, from its `--help` and its parser."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable

from ..bundle.progress import BundleError

Parser = Callable[[str], str]
"""Given an argument, returns what the program prints for that argument followed by NO_FLAG."""

# No program has this flag, so one that gets it ends in its parser and never starts.
NO_FLAG = "no-such-flag"

# Calls in Go that keep a flag out of `--help`, and those that define a flag of etcd, whose help is a text that can omit some.
HIDING = re.compile(r'\.Mark(?:Deprecated|Hidden)\(\s*"([\w-]+)"')
DEFINING = re.compile(r'\bfs\.\w*Var\(\s*(?:[^"()\n]|\((?:[^()]|\([^()]*\))*\))+,\s*"([\w-]+)"')


def of_help(text: str) -> dict[str, str | None]:
    """Return the flags that pflag lists, each with its kind: bool, int, duration or string; None where the help does not show it."""
    return {name: _kind(word) for name, word in re.findall(r"(?m)^(?:  -\w, | {6})--([\w-]+)(?: (\S+))?", text)}


def _kind(word: str) -> str | None:
    if re.fullmatch(r"u?int\d*", word):
        return "int"
    # A word in backquotes in a flag's description takes the place of its type.
    return None if word[:1].isupper() else {"": "bool", "duration": "duration"}.get(word, "string")


def of_etcd_help(text: str) -> list[str]:
    return re.findall(r"(?m)^  --([\w-]+)", text)


def probed(name: str, parse: Parser) -> str | None:
    """Return the kind of a flag by the values that the program's parser accepts, or None if the program has no such flag."""

    def accepts(value: str) -> bool:
        return NO_FLAG in parse(f"--{name}={value}")

    answer = parse(f"--{name}=@")
    if NO_FLAG in answer:
        return "string"
    if re.search(rf"(unknown flag|flag provided but not defined): --?{name}\b", answer):
        return None
    if not re.search(r"invalid (argument|(boolean )?value)", answer):
        raise BundleError(f"unexpected answer to --{name}=@: {answer[:300]}")
    if accepts("true"):
        return "bool"
    if accepts("1s"):
        return "duration"
    return "int" if accepts("1") and not any(map(accepts, ("0.5", "1,2", "1-2"))) else "string"


def by_kind(listed: dict[str, str | None], candidates: Iterable[str], parse: Parser) -> dict[str, list[str]]:
    """Return the names of a program's flags by kind: those that it lists, and the candidates that its parser knows."""
    kinds = {name: listed.get(name) or probed(name, parse) for name in sorted({*listed, *candidates} - {"help", "v", "version"})}
    if not any(kinds.values()):
        raise BundleError("a program has no flag in a form that lab/schemas/flags.py knows")
    return {kind: [name for name in kinds if kinds[name] == kind] for kind in ("bool", "int", "duration", "string")}


def _names(expression: str, text: str, what: str) -> list[str]:
    names = sorted({name for found in re.findall(expression, text) for name in found.split(", ")})
    if not names:
        raise BundleError(f"the help of kube-apiserver lists no {what} in a form that lab/schemas/flags.py knows")
    return names


def admission_plugins(text: str) -> list[str]:
    return _names(r"list of admission plugins: ([\w, ]+)\.", text, "admission plugins")


def cipher_suites(text: str) -> list[str]:
    return _names(r"(?:Preferred|Insecure) values: (TLS_[\w, ]+)\.", text, "cipher suites")


def phases(text: str) -> list[str]:
    """Return the phases in the help of `kubeadm init` or `kubeadm join`. The help omits `all`, so it is added to each phase that has parts."""
    found = re.search(r"(?s)following phases:\n```\n(.*?)```", text)
    if not found:
        raise BundleError("the help of kubeadm lists no phases in a form that lab/schemas/flags.py knows")
    names: list[str] = []
    parent = ""
    for word in (line.split()[0] for line in found[1].splitlines()):
        if word.startswith("/"):
            names += [f"{parent}/all", parent + word]
        else:
            parent = word
            names.append(word)
    return list(dict.fromkeys(names))
