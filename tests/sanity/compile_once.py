"""The sanity test `import` imports each file anew with all its dependencies. Ansible's loader keeps no bytecode, and would compile them each time."""

import builtins
import functools
import gc

original = builtins.compile
cached = functools.cache(original)


def compile_once(*arguments, **named):
    return (cached if isinstance(named.get("source"), bytes) else original)(*arguments, **named)


builtins.compile = compile_once
gc.set_threshold(100_000)
