"""Sphinx's settings for tests/build_docs. The pages are plain Markdown, and the navigation is that of docs/README.md."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
GALAXY = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))

project = "quorum.kubeadm"
release = GALAXY["version"]
copyright = ", ".join(GALAXY["authors"])
root_doc = "docs/README"
extensions = ["myst_parser", "sphinx_antsibull_ext", "sphinx_rtd_theme"]
nitpicky = True
default_role = "any"
smartquotes = False
highlight_language = "none"
myst_heading_anchors = 6

templates_path = ["templates"]
html_theme = "sphinx_rtd_theme"
html_theme_options = {"navigation_depth": 2, "prev_next_buttons_location": None}
html_additional_pages = {"index": "index.html", "search": "search.html"}
html_static_path = ["static"]
html_css_files = ["manual.css"]
html_js_files = [("tables.js", {"defer": "defer"})]
html_context = yaml.safe_load(Path(__file__).with_name("words.yml").read_text(encoding="utf-8"))
html_copy_source = html_use_index = html_show_sphinx = False


def navigation(index: str) -> str:
    """Make a group of the sidebar from each heading of the index that has a list of links."""
    groups = []
    for section in re.split(r"(?m)^#+ ", index):
        caption = section.partition("\n")[0]
        entries = [f"{title} <{page}>" for title, page in re.findall(r"(?m)^- \[(.+?)\]\((\S+)\.md\)", section)]
        if caption == "Reference":
            entries.append("Roles, modules and filters </collection/index>")
        if entries:
            groups += ["", "```{toctree}", ":hidden:", f":caption: {caption}", "", *entries, "```"]
    return "\n".join(groups)


def adapt(app: Any, page: str, source: list[str]) -> None:
    def link(match: re.Match[str]) -> str:
        """Open a file that is not on the site in the repository. One that exists nowhere is left for Sphinx to report."""
        path = os.path.normpath(Path(page).parent / match[0])
        return f"{GALAXY['repository']}/blob/main/{path}" if (ROOT / path).exists() and not (app.srcdir / path).exists() else match[0]

    source[0] = re.sub(r"(?<=\]\()[^)#\s]+", link, source[0])
    if page == root_doc:
        source[0] += navigation(source[0])
    if not page.startswith("docs/"):
        app.env.metadata[page]["orphan"] = True


def setup(app: Any) -> None:
    app.connect("source-read", adapt)
    # Pagefind makes the index. Sphinx's own search does not rank pages by how often they use a word.
    app.connect("builder-inited", lambda app: setattr(app.builder, "search", False))
