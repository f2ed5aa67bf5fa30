# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual: its links, its commands, and the Chinese README."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

ROOT = Path(__file__).parents[2]
FILES = [page for pattern in ("*.md", "docs/**/*.md", "roles/*/README.md", "lab/*/README.md") for page in sorted(ROOT.glob(pattern))]
PAGES = {str(page.relative_to(ROOT)): page.read_text(encoding="utf-8") for page in FILES}
MANUAL = [page for page in PAGES if page.startswith("docs/")]
REPOSITORY = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
# [text](target), ![text](target), and [name]: target on a line of its own.
TARGETS = re.compile(r"\]\(([^)\s]+)\)|^\[[^\]]+\]:\s+(\S+)$", re.MULTILINE)
FENCED = re.compile(r"^(?:```.*?^```$|    .*?$)", re.MULTILINE | re.DOTALL)
PLAYED = re.compile(r"ansible-playbook (?:-\S+ )*([\w./]+)")
MAKE_TARGETS = set(re.findall(r"^([\w-]+):.*##", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE))


def links(page):
    return [inline or defined for inline, defined in TARGETS.findall(FENCED.sub("", PAGES[page]))]


def references(page):
    """The names in links of the form [text][name]."""
    return re.findall(r"\]\[([^\]]+)\]", re.sub(r"`[^`]*`", "", FENCED.sub("", PAGES[page])))


def heading_anchors(text):
    """The names that GitHub and Galaxy give to the headings of a page."""
    headings = [re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading) for heading in re.findall(r"^#+ +(.+)$", FENCED.sub("", text), re.MULTILINE)]
    return {re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", PAGES)
def test_links_resolve(page):
    for link in links(page):
        path, _mark, anchor = link.partition("#")
        if path.startswith(("https://", "http://")):
            assert urlsplit(REPOSITORY).path not in path, f"{link} does not open the clone's file: write a relative link, which `make build` rewrites"
            continue
        named = os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page
        assert (ROOT / named).exists(), link
        if anchor and named.endswith(".md"):
            assert anchor in heading_anchors(PAGES[named]), link
    assert [name for name in references(page) if f"\n[{name}]: " not in PAGES[page]] == []


def test_the_index_lists_every_page():
    """Its lists are also the navigation of the site."""
    listed = re.findall(r"(?m)^- \[.+?\]\((\S+\.md)\)", PAGES["docs/README.md"])
    assert sorted(f"docs/{link}" for link in listed) == sorted(set(MANUAL) - {"docs/README.md"})


def test_the_search_has_keywords_for_each_page_about_a_task():
    keywords = {f"docs/{page}.md" for page in yaml.safe_load((ROOT / "tests/docsite/words.yml").read_text(encoding="utf-8"))["keywords"]}
    assert {page for page in MANUAL if page.startswith(("docs/install/", "docs/operations/", "docs/configuration/"))} <= keywords <= set(MANUAL)


@pytest.mark.needs("git")
def test_every_page_and_anchor_that_the_tree_names_exists():
    # One comment cites a page of containerd.
    command = ["git", "grep", "--no-index", "--exclude-standard", "-IoP", r"(?<![\w/])docs/[\w/.-]+\.md(?! of containerd)(#[\w-]+)?"]
    lines = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    named = [(line, *line.partition(":")[2].partition("#")[::2]) for line in lines]
    assert [line for line, page, anchor in named if page not in PAGES or (anchor and anchor not in heading_anchors(PAGES[page]))] == []


def test_the_chinese_readme_has_the_same_commands_links_and_figures():
    def facts(page):
        block = "".join(re.findall(r"^```sh\n(.*?)^```", PAGES[page], re.MULTILINE | re.DOTALL))
        prose = FENCED.sub("", PAGES[page])
        return {
            "commands": [line.partition("#")[0].strip() for line in block.splitlines()] + re.findall(r"`([^`]+)`", prose),
            "links": links(page) + references(page),
            "figures": sorted(re.findall(r"\d+(?:[.,]\d+)*", prose)),
        }

    assert facts("README.zh-CN.md") == facts("README.md")


@pytest.mark.parametrize("page", PAGES)
def test_a_playbook_has_its_collection_name_too(page):
    played = set(PLAYED.findall(PAGES[page]))
    for name in played:
        if name.startswith("quorum.kubeadm."):
            assert (ROOT / "playbooks" / f"{name.rpartition('.')[2]}.yml").exists(), name
            continue
        assert (ROOT / name).exists(), name
        # The lab's own playbooks are no part of the collection.
        assert name.startswith("lab/") or f"quorum.kubeadm.{Path(name).stem}" in PAGES[page], f"{name} without its collection name"


@pytest.mark.parametrize("page", PAGES)
def test_make_has_the_targets(page):
    assert set(re.findall(r"(?:`|^    )make ([\w-]+)", PAGES[page], re.MULTILINE)) <= MAKE_TARGETS


def test_no_page_depends_on_the_address_of_the_repository():
    assert [page for page, text in PAGES.items() if REPOSITORY in text] == []


def test_the_table_of_what_is_tested_agrees_with_the_long_tests():
    extended = PAGES["docs/reference/tested.md"].partition("\n## Only in the extended set\n")[2].partition("\n## ")[0]
    named = set(re.findall(r"`(\w+)`", " ".join(re.findall(r"(?m)^\|[^|]*\|([^|]*)\|$", extended))))
    assert named
    assert named - {file.stem.removeprefix("test_") for file in ROOT.glob("tests/long/test_*.py")} == set()


@pytest.mark.parametrize("procedure", PROCEDURES.values(), ids=lambda row: row.name)
def test_a_procedure_is_documented_with_its_variables(procedure):
    assert procedure.playbook in "".join(PAGES[page] for page in MANUAL)
    assert [word for word in procedure.words if f"`{word}" not in "".join(PAGES.values()) and f"-e {word}" not in "".join(PAGES.values())] == []
