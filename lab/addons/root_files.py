"""The files of an image that needs a shell or other programs of the distribution."""

from __future__ import annotations

import shutil
from collections.abc import Sequence
from pathlib import Path

from ..bundle import debian
from ..bundle.oci import Directory, File, Link, Tree
from ..bundle.progress import run

MERGED = ("bin", "sbin", "lib", "lib64")


def files_below(directory: Path, place: str = "") -> dict[str, File | Link]:
    return {
        f"{place}{path.relative_to(directory)}": Link(str(path.readlink())) if path.is_symlink() else File(path, path.stat().st_mode & 0o777)
        for path in directory.rglob("*")
        if path.is_symlink() or path.is_file()
    }


def of_packages(packages: Sequence[str], cache: Path, shared: Sequence[str] = (), without: Sequence[str] = ()) -> Tree:
    """These packages and their libraries, unpacked and not configured.

    Of /usr/share, only the directories in `shared` are kept. Libraries whose names begin with one of `without` are left out.
    """
    root = cache / "packages" / "+".join([debian.release_name(), *packages])
    if not root.is_dir():
        partial = root.with_name(f"{root.name}.partial")
        shutil.rmtree(partial, ignore_errors=True)
        partial.mkdir(parents=True)
        run(debian.as_root("apt-get", "update", "--quiet"))
        # clang also depends on the runtimes of gcc's sanitizers, which eBPF does not need.
        libraries = [name for name in debian.libraries(packages) if "san" not in name and not name.startswith(("libclang1", "libperl", *without))]
        run(["apt-get", "download", "--quiet", *packages, *libraries], cwd=partial)
        for package in list(partial.glob("*.deb")):
            run(["dpkg-deb", "--extract", package, partial])
            package.unlink()
        partial.rename(root)
    files = {f"usr/{path}" if path.split("/")[0] in MERGED else path: entry for path, entry in files_below(root).items() if not path.startswith("usr/share/")}
    # Of /bin/ip and its link /sbin/ip, and the like, the file counts.
    files |= {f"usr/{path}": entry for name in MERGED for path, entry in files_below(root / name, f"{name}/").items() if isinstance(entry, File)}
    for name in shared:
        files |= files_below(root / "usr/share" / name, f"usr/share/{name}/")
    links = {**debian.CALLED, **{name: f"usr/{name}" for name in MERGED}, "usr/bin/sh": "bash", "var/run": "/run"}
    return {**files, **{path: Link(target) for path, target in links.items()}, "run": Directory(), "tmp": Directory(0o1777)}
