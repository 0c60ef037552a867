"""A retrieval task on the manuals in Debian's packages: an entry of a manual's index finds its page."""

import collections
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from html.parser import HTMLParser
from pathlib import Path, PurePosixPath
from urllib.parse import urlsplit

from support.relevance import SEED, Task

#: Each package's folder of pages, and its index. The Debian Reference has none, so its pages are never an answer.
PACKAGES = {
    "python3.11-doc": ("usr/share/doc/python3.11/html", "genindex-all.html"),
    "postgresql-doc-15": ("usr/share/doc/postgresql-doc-15/html", "bookindex.html"),
    "debian-reference-en": ("usr/share/debian-reference", None),
}
NAVIGATION = re.compile(r"(genindex.*|py-modindex|bookindex|contents|search)\.html")
# Some pages of reference have hundreds of entries, and would decide the result.
ENTRIES_PER_PAGE = 5


@dataclass
class Entry:
    label: str = ""
    pages: set[str] = field(default_factory=set)


class IndexParser(HTMLParser):
    """Reads an index of Sphinx (`li` in nested `ul`) or of DocBook (`dt` in nested `dl`)."""

    def __init__(self) -> None:
        super().__init__()
        #: Each entry, behind those that it stands under.
        self.paths: list[list[Entry]] = []
        self._depth, self._in_label = 0, False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag in ("ul", "dl"):
            self._depth, self._in_label = self._depth + 1, False
        elif tag in ("li", "dt"):
            parents = self.paths[-1][: self._depth - 1] if self.paths else []
            self.paths.append([*parents, Entry()])
            self._in_label = True
        elif tag == "a" and self.paths and self._depth:
            attributes = dict(attrs)
            if page := urlsplit(attributes.get("href") or "").path:
                self.paths[-1][-1].pages.add(page)
            # The text of DocBook's link is the title of the answer, which a query must not give away.
            self._in_label &= attributes.get("class") != "indexterm"

    def handle_endtag(self, tag: str) -> None:
        self._depth -= tag in ("ul", "dl")
        self._in_label &= tag not in ("a", "li", "dt")

    def handle_data(self, data: str) -> None:
        if self._in_label:
            self.paths[-1][-1].label += data


def query_of(path: list[Entry]) -> str:
    query = ""
    for entry in path:
        label = " ".join(entry.label.partition("(see")[0].split()).rstrip(",")
        # Under "add() (in module audioop)", Sphinx's "(set method)" replaces the qualifier.
        if label.startswith("("):
            query = query.partition(" (")[0]
        query = f"{query} {label}".strip()
    return query


def index_entries(html: str) -> dict[str, set[str]]:
    """The pages of each query."""
    pages: dict[str, set[str]] = collections.defaultdict(set)
    parser = IndexParser()
    parser.feed(html)
    for path in parser.paths:
        if path[-1].pages:
            pages[query_of(path)] |= path[-1].pages
    return dict(pages)


def unpack(cache: Path) -> None:
    """Fetches each package into a folder of its name, unless that exists."""
    cache.mkdir(parents=True, exist_ok=True)
    for package in PACKAGES:
        if (cache / package).exists():
            continue
        with tempfile.TemporaryDirectory(dir=cache) as scratch:
            if subprocess.run(["apt-get", "download", "-qq", package], cwd=scratch, check=False).returncode:
                sys.exit(f"apt-get could not download {package}; it needs Debian 12's sources and `apt-get update`")
            subprocess.run(["dpkg-deb", "--extract", *Path(scratch).glob("*.deb"), f"{scratch}/files"], check=True)
            Path(scratch, "files", PACKAGES[package][0]).rename(cache / package)


def task(cache: Path, pages_max: int) -> Task:
    """A sample of so many pages, or all for 0. `Task.documents` has their paths under `cache`."""
    chance = random.Random(SEED)
    files = (file for package in PACKAGES for file in (cache / package).rglob("*") if file.suffix in (".html", ".pdf"))
    pages = sorted(str(file.relative_to(cache)) for file in files if not NAVIGATION.fullmatch(file.name))
    chance.shuffle(pages)
    pages = pages[: pages_max or None]
    targets: dict[str, set[str]] = collections.defaultdict(set)
    for package, (_, index) in PACKAGES.items():
        if index:
            for query, links in index_entries((cache / package / index).read_text("utf-8")).items():
                targets[query] |= {str(PurePosixPath(package, link)) for link in links}
    entries = collections.defaultdict(list)
    for query, (page, *others) in targets.items():
        # Asterisks and quotes are query syntax, which the references do not have.
        if not others and re.search(r"[A-Za-z]{3}", query) and not re.search(r'[*"]', query):
            entries[page].append(query)
    pairs = [
        (query, position)
        for position, page in enumerate(pages)
        for query in chance.sample(entries[page], min(ENTRIES_PER_PAGE, len(entries[page])))
    ]
    return Task(pages, [query for query, _ in pairs], [answer for _, answer in pairs])
