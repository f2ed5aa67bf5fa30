"""On the PYTHONPATH of the linters and the unit tests, never of a run that is measured."""

import atexit
import builtins
import gc
import marshal
import os
from importlib.util import source_hash

# They build large trees of syntax that stay alive, and Python's default is to look for garbage after every 700 new objects.
gc.set_threshold(100_000)
# It would also go through all of them in a fork, and at the exit.
os.register_at_fork(after_in_child=gc.freeze)
atexit.register(gc.freeze)

BYTECODE = os.environ.get("QUORUM_TEST_BYTECODE", "")
original = builtins.compile


def compile_once(source, filename, mode, flags=0, *arguments, **named):
    """Ansible keeps no bytecode of collections or of the modules that it packs, and the unit tests start it hundreds of times."""
    if flags or not isinstance(source, bytes):
        return original(source, filename, mode, flags, *arguments, **named)
    # Each module's archive is in a new directory.
    options = str(filename).rpartition(".zip/")[2], mode, arguments, named
    path = os.path.join(BYTECODE, source_hash(repr(options).encode() + source).hex())
    if not os.path.exists(path):
        with open(f"{path}.{os.urandom(8).hex()}", "wb") as file:
            marshal.dump(original(source, filename, mode, flags, *arguments, **named), file)
        os.replace(file.name, path)
    with open(path, "rb") as file:
        return marshal.loads(file.read())


if os.access(BYTECODE, os.W_OK):
    builtins.compile = compile_once
