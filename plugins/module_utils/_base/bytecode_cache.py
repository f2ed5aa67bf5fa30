# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the bytecode of modules on the host.

Python has no __pycache__ for the zip file in which Ansible sends a module, and compiles each file in it twice: about half of the CPU time of a short task.
This file runs before that zip file is opened, so it imports the standard library alone.
"""

from __future__ import annotations

import _imp
import atexit
import contextlib
import functools
import gc
import hashlib
import marshal
import os
import stat
import sys
import zipimport
from collections.abc import Callable
from types import CodeType, FunctionType
from typing import Any

DIRECTORY = "/run/quorum.kubeadm.bytecode"
# Objects between two collections of garbage. A module's imports make most of its objects, and free none.
ALLOCATIONS = 100_000

Compiler = Callable[..., CodeType]


def is_private(directory: str, create: bool = True) -> bool:
    """Return whether this user alone has access to the directory."""
    try:
        if create:
            with contextlib.suppress(FileExistsError):
                os.mkdir(directory, 0o700)
        status = os.lstat(directory)
    except OSError:
        return False
    return stat.S_ISDIR(status.st_mode) and status.st_uid == os.geteuid() and not status.st_mode & 0o077


def _load(entry: str) -> CodeType | None:
    with contextlib.suppress(OSError), open(entry, "rb") as file:
        digest, content = file.read(hashlib.sha256().digest_size), file.read()
        if hashlib.sha256(content).digest() == digest:
            code: CodeType = marshal.loads(content)
            return code
    return None


def _store(entry: str, code: CodeType) -> None:
    """The checksum keeps other processes from using an entry that is incomplete."""
    content = marshal.dumps(code)
    with contextlib.suppress(OSError), open(entry, "wb") as file:
        file.write(hashlib.sha256(content).digest() + content)


def caching(compiler: Compiler, directory: str, writes: bool = True) -> Compiler:
    """Return a compiler that stores its results under the hash of the source and the interpreter's version, so that none can be outdated."""

    # zipimport asks twice in a row for each file.
    @functools.lru_cache(maxsize=1)
    def compiled(path: str, source: bytes, *others: Any, **named: Any) -> CodeType:
        entry = os.path.join(directory, hashlib.sha256(f"{sys.version} {sys.flags.optimize}\n".encode() + source).hexdigest())
        if code := _load(entry):
            # As importlib does for a .pyc file that has moved: each task's zip file has another path, by which a traceback finds its lines.
            _imp._fix_co_filename(code, path)  # type: ignore[attr-defined]
            return code
        code = compiler(path, source, *others, **named)
        if writes:
            _store(entry, code)
        return code

    return compiled


def enable(directory: str = DIRECTORY, writes: bool = True) -> None:
    """Use the cache in this process, if possible. zipimport has no public hook, so its function is replaced only if it looks as expected."""
    gc.set_threshold(ALLOCATIONS)
    # Python would look for garbage among all objects before it exits.
    atexit.register(gc.freeze)
    compiler = getattr(zipimport, "_compile_source", None)
    if isinstance(compiler, FunctionType) and compiler.__code__.co_varnames[:2] == ("pathname", "source") and is_private(directory, writes):
        vars(zipimport)["_compile_source"] = caching(compiler, directory, writes)
