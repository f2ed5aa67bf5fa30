#!/usr/bin/env python3
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the Galaxy artifact, with links that work outside a clone. The work tree is not changed."""

from __future__ import annotations

import argparse
import posixpath
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Container
from pathlib import Path
from urllib.parse import urlsplit

import yaml

ROOT = Path(__file__).resolve().parents[1]
# Galaxy renders each of these pages without the files around it.
ON_GALAXY = re.compile(r"(roles/\w+/)?README\.md|docs/[^/]+\.md")
PICTURES = (".svg", ".png", ".jpg", ".gif")
# Code is matched first, so that what looks like a link in it stays as it is.
CODE_OR_LINK = re.compile(r"(?s:^```.*?^```$)|^    .*|`[^`]*`|(?P<opening>\]\(|^\[[^\]\n]+\]: +)(?P<target>[^)\s]+)", re.MULTILINE)


def with_portable_links(text: str, page: str, shipped: Container[str], repository: str) -> str:
    """Point the relative links that would break, on Galaxy or in the installed collection, at the repository on GitHub."""

    def portable(match: re.Match[str]) -> str:
        path, mark, anchor = (match["target"] or "").partition("#")
        if not path or urlsplit(path).scheme:
            return match[0]
        path = posixpath.normpath(posixpath.join(posixpath.dirname(page), path))
        if path in shipped and not ON_GALAXY.fullmatch(page):
            return match[0]
        base = repository.replace("//github.com/", "//raw.githubusercontent.com/") if path.endswith(PICTURES) else f"{repository}/blob"
        return f"{match['opening']}{base}/main/{path}{mark}{anchor}"

    return CODE_OR_LINK.sub(portable, text)


def galaxy_build(source: Path, output: Path) -> None:
    command = [sys.executable, "-m", "ansible.cli.galaxy", "collection", "build", "--force", f"--output-path={output}", str(source)]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stderr)


def build(output: Path) -> Path:
    """Let ansible-galaxy build twice: first it selects the files, then it computes the checksums of the edited copy."""
    repository = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
    with tempfile.TemporaryDirectory() as directory:
        copy = Path(directory)
        galaxy_build(ROOT, copy)
        (selected,) = copy.iterdir()
        subprocess.run(["tar", "-xzf", selected], cwd=copy, check=True)
        for name in (selected.name, "MANIFEST.json", "FILES.json"):
            (copy / name).unlink()
        shipped = {path.relative_to(copy).as_posix() for path in copy.rglob("*")}
        for page in copy.rglob("*.md"):
            text = with_portable_links(page.read_text(encoding="utf-8"), page.relative_to(copy).as_posix(), shipped, repository)
            page.write_text(text, encoding="utf-8")
        shutil.copy(ROOT / "galaxy.yml", copy)
        galaxy_build(copy, output)
    return output / selected.name


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("output", nargs="?", type=Path, default=ROOT / "dist", help="the directory for the artifact (default: dist)")
    print(build(parser.parse_args().output))
