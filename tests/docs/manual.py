"""The fenced blocks of the manual's pages, found by a fragment of their text."""

import re
import textwrap
from dataclasses import dataclass

from node import REPOSITORY

DOCS = REPOSITORY / "docs"
PAGES = {path.stem: path for path in [*sorted(DOCS.glob("operations/*.md")), DOCS / "guides/multi-tenant.md"]}


@dataclass(frozen=True)
class Block:
    """`output` is the `text` block that follows it in the same section, if there is one."""

    language: str
    text: str
    output: str | None


def blocks_of(markdown):
    """Every block but the outputs, also those that are indented in a list."""
    found, previous_end = [], None
    for fence in re.finditer(r"^( *)```(\w*)\n(.*?)^\1```$", markdown, re.M | re.S):
        language, text = fence[2], textwrap.dedent(fence[3])
        if language == "text" and previous_end and "\n#" not in markdown[previous_end : fence.start()]:
            found[-1], previous_end = Block(found[-1].language, found[-1].text, text), None
        else:
            found.append(Block(language, text, None))
            previous_end = fence.end()
    return found


def blocks(page):
    return blocks_of(PAGES[page].read_text(encoding="utf-8"))


def block(page, fragment):
    """The one block with this fragment. Call it with literals: test_every_block_is_run.py reads the calls."""
    matching = [each for each in blocks(page) if fragment in each.text]
    assert len(matching) == 1, f"{len(matching)} blocks of {page}.md contain {fragment!r}"
    return matching[0]
