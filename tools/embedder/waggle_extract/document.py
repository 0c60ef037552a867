"""The document model. Every format's reader builds it, and only `markdown` turns it into markup."""

import re
import textwrap
from dataclasses import dataclass, replace

from .errors import TEXT_BYTES_MAX, too_large

TITLE_CHARACTERS_MAX = 500
BULLET = "-"

INVISIBLE = re.compile("[\0-\x08\x0e-\x1f\x7f-\x84\x86-\x9f\xad\u200b\ud800-\udfff\ufeff\ufffe\uffff]")
INLINE_DATA = re.compile(r"(data:[\w.+/-]{0,80}(?:;[\w=.-]{1,40}){0,4};base64,)[\w+/=%-]{64,}", re.A)


def visible(text: str) -> str:
    text = INVISIBLE.sub("", text)
    return INLINE_DATA.sub(r"\1…", text) if ";base64," in text else text


def one_line(text: str) -> str:
    return " ".join(visible(text).split())


def weight(text: str) -> int:
    """How much text this is, whatever its spacing."""
    return sum(map(len, text.split()))


@dataclass(slots=True)
class Heading:
    text: str
    level: int


@dataclass(slots=True)
class Paragraph:
    text: str


@dataclass(slots=True)
class Item:
    text: str
    depth: int
    marker: str
    starts_list: bool


@dataclass(slots=True)
class Code:
    text: str


@dataclass(slots=True)
class Markup:
    """What its author wrote in Markdown."""

    text: str


@dataclass(slots=True)
class Table:
    """The rows are equally long."""

    rows: list[list[str]]
    has_header: bool

    @property
    def text(self) -> str:
        return "; ".join(", ".join(filter(None, row)) for row in self.rows)


@dataclass(slots=True)
class PageBreak:
    text: str = ""


Block = Heading | Paragraph | Item | Code | Markup | Table | PageBreak


def _lines(text: str) -> str:
    return "\n".join(filter(None, map(one_line, text.splitlines())))


class Document:
    """Blocks without text are dropped."""

    def __init__(self, paged: bool = False) -> None:
        self.paged = paged
        self.title = ""
        self.page_labels: list[str] = []  # As printed, unless each is the page's number.
        self.blocks: list[Block] = []
        self.warnings: list[str] = []
        self.held = 0  # The weight of the file's text, which a reader counts apart from reading it.
        self._characters = 0
        self._list_has_ended = False

    def offer_title(self, title: str) -> None:
        """The first one that is not empty counts."""
        self.title = self.title or one_line(title)[:TITLE_CHARACTERS_MAX]

    def heading(self, level: int, text: str) -> None:
        self.add(Heading(one_line(text), level))

    def paragraph(self, text: str) -> None:
        self.add(Paragraph(_lines(text)))

    def paragraphs(self, text: str) -> None:
        for each in re.split(r"\n\s*\n", text):
            self.paragraph(each)

    def item(self, text: str, depth: int = 0, marker: str = BULLET) -> None:
        self.add(Item(_lines(text), depth, one_line(marker) or BULLET, self._list_has_ended))

    def end_list(self) -> None:
        self._list_has_ended = True

    def preformatted(self, text: str) -> None:
        lines = "\n".join(line.rstrip() for line in visible(text).splitlines())
        self.add(Code(textwrap.dedent(lines).strip("\n")))

    def markup(self, text: str) -> None:
        self.add(Markup("\n".join(visible(text).splitlines()).strip("\n").rstrip()))

    def page_break(self) -> None:
        self.blocks.append(PageBreak())

    def add(self, block: Block) -> None:
        if length := len(block.text):
            self._characters += length
            if self._characters > TEXT_BYTES_MAX:
                raise too_large()
            self.blocks.append(block)
            self._list_has_ended = False

    def include(self, part: "Document", below_level: int = 0) -> None:
        """Adds the part's blocks without its page breaks."""
        for block in part.blocks:
            self.add(replace(block, level=block.level + below_level) if isinstance(block, Heading) else block)
        self.held += part.held
        self.warnings += [each for each in part.warnings if each not in self.warnings]

    def flat_text(self) -> str:
        """For a table's cell or a note, which cannot hold blocks."""
        texts = (f"{b.marker} {b.text}" if isinstance(b, Item) and b.marker != BULLET else b.text for b in self.blocks)
        return " ".join(texts)

    def check_coverage(self) -> None:
        """Catches what no reader knows about, and tells of much text that was left out on purpose."""
        kept = sum(weight(block.text) for block in self.blocks)
        if kept < self.held * 2 / 3 and self.held - kept >= 100:
            self.warnings.append(
                f"Only {100 * kept // self.held} % of the file's text was kept; the rest is hidden, struck out, "
                "repeated or unreadable, so compare the result with the file"
            )
