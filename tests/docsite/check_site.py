"""Test the built site in the installed Chromium: its links, its width on a phone, and the searches of searches.yml.

pip install playwright pyyaml
python tests/docsite/check_site.py ~/.cache/quorum.kubeadm/docsite/build/html [SEARCH ...]

With searches, it only prints the first three results of each.
"""

from __future__ import annotations

import functools
import shutil
import sys
import threading
from collections.abc import Iterator
from html.parser import HTMLParser
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote, urlsplit

import yaml
from playwright.sync_api import Page, sync_playwright

SEARCHES: dict[str, list[str]] = yaml.safe_load(Path(__file__).with_name("searches.yml").read_text(encoding="utf-8"))
RESULTS = "#results a"


class Document(HTMLParser):
    """The anchors and the links of a page."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors = {""}
        self.links: set[str] = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.anchors.update(value for name, value in attrs if name == "id" and value)
        self.links.update(value for name, value in attrs if name in ("href", "src") and value)


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_arguments: object) -> None:
        """Log no request."""


def broken_links(site: Path) -> Iterator[str]:
    documents = {path: Document(path) for path in site.rglob("*.html")}
    for path, document in documents.items():
        for link in map(urlsplit, document.links):
            target = (path.parent / unquote(link.path)).resolve() if link.path else path
            if not link.scheme and (not target.exists() or (target in documents and unquote(link.fragment) not in documents[target].anchors)):
                yield f"{path.relative_to(site)}: the link {link.geturl()} is broken"


def internal_plugins(site: Path) -> Iterator[str]:
    yield from (f"{path.relative_to(site)} is the page of an internal plugin" for path in site.glob("collection/_*.html"))


def first_three(page: Page, query: str) -> list[str]:
    page.goto("/docs/README.html")
    page.fill("input[name=q]", query)
    page.press("input[name=q]", "Enter")
    page.wait_for_selector("#results[data-done]", state="attached")
    paths = [urlsplit(link.get_attribute("href") or "").path for link in page.locator(RESULTS).all()[:3]]
    return [path.removeprefix("/").removeprefix("docs/").removesuffix(".html") for path in paths]


def failed_searches(page: Page) -> Iterator[str]:
    for query, answers in SEARCHES.items():
        found = first_three(page, query)
        rank = next((number for number, name in enumerate(found, 1) if name in answers), None)
        print(f"{rank or '-'}  {query}")
        if not rank:
            yield f"the search for {query!r} finds {', '.join(found) or 'nothing'}"


def wide_pages(page: Page, site: Path) -> Iterator[str]:
    page.set_viewport_size({"width": 375, "height": 667})
    for path in sorted(site.glob("docs/**/*.html")):
        page.goto(f"/{path.relative_to(site)}")
        if page.evaluate("document.documentElement.scrollWidth > innerWidth"):
            yield f"{path.relative_to(site)} is wider than a phone"


def main() -> int:
    if len(sys.argv) < 2 or not Path(sys.argv[1], "search.html").exists():
        sys.exit(__doc__)
    site, queries = Path(sys.argv[1]).resolve(), sys.argv[2:]
    with ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=str(site))) as server, sync_playwright() as playwright:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        page = playwright.chromium.launch(executable_path=shutil.which("chromium")).new_page(base_url=f"http://127.0.0.1:{server.server_port}")
        page.set_default_timeout(120_000)
        for query in queries:
            print(f"{query}: {', '.join(first_three(page, query)) or 'nothing'}")
        problems = [] if queries else [*broken_links(site), *internal_plugins(site), *failed_searches(page), *wide_pages(page, site)]
        server.shutdown()
    if not queries:
        print("\n".join(problems) or "The links, the searches and the widths are right.")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
