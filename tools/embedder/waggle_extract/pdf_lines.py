"""The words and lines of a page, from its text layer or from OCR. In points; `y` is the baseline, and grows upwards."""

import re
from collections import Counter
from dataclasses import dataclass, field
from itertools import pairwise

from .document import one_line
from .grid import Cell
from .inline import Inline, Script, Style

HYPHEN = "\xad"  # Ends a line whose last word continues on the next.
BULLET = re.compile(r"[•◦▪▫■●○‣⁃\uf0a7\uf0b7] ?|[-–*] ")
LABEL = re.compile(r"\(?\w{1,4}[.)]|\[\w+\]|\d+(\.\d+)*\.?|\W")  # Of a list's item or a section.
LEADER = re.compile(r"(?: ?\.){6,} ?")  # The dots in a table of contents.
LIGATURES = str.maketrans({"ﬀ": "ff", "ﬁ": "fi", "ﬂ": "fl", "ﬃ": "ffi", "ﬄ": "ffl"})
UNSPACED_SCRIPT = re.compile("[\u3000-\u30ff\u4e00-\u9fff\uff00-\uffef]{2}")
MARGIN_SHARE = 0.14
CELL_GAP = 0.7  # In ems. A space has up to 0.6.


@dataclass(slots=True)
class Word:
    """Or the part of one that has its own baseline, or is struck out."""

    text: str
    left: float
    right: float
    y: float
    size: float
    spaced: bool = True  # From the word before it.
    struck: bool = False


@dataclass(slots=True)
class Span:
    """Words without a wide gap between them."""

    text: str
    left: float
    right: float


@dataclass(slots=True)
class PageTable:
    rows: list[list[Cell]]  # With the covered cells.
    columns: list[tuple[float, float]]


@dataclass(slots=True)
class Line:
    """Or a whole table, which takes the place of its first line."""

    text: str
    left: float = 0
    right: float = 0
    y: float = 0
    size: float = 1
    spans: list[Span] = field(default_factory=list)
    words: list[Word] = field(default_factory=list)  # Only until the page's tables are found.
    monospace: bool = False
    bold: bool = False
    rotated: bool = False  # Against the rest of the page.
    in_margin: bool = False
    level: int = 0  # Of a heading.
    table: PageTable | None = None

    @property
    def is_row(self) -> bool:
        spans = self.spans[1:] if self.spans and LABEL.fullmatch(self.spans[0].text) else self.spans
        return any(gap(a, b) > 2 * self.size for a, b in pairwise(spans))


def gap(a: Word | Span, b: Word | Span) -> float:
    return max(b.left - a.right, a.left - b.right)


def letters(text: str) -> str:
    return re.sub(r"[\W_]", "", text.casefold())


def body_size(pages: list[list[Line]]) -> float:
    sizes: Counter[float] = Counter()
    for lines in pages:
        for line in lines:
            sizes[line.size] += len(line.text)
    return sizes.most_common(1)[0][0] if sizes else 10


def joined(above: str, below: str) -> str:
    """Two lines of one heading or cell."""
    if above.endswith(HYPHEN):
        return above[:-1] + "-" * (not below[:1].islower()) + below
    return above + " " * bool(above and below and not UNSPACED_SCRIPT.match(above[-1] + below[0])) + below


def _script(word: Word, base: Word) -> Script:
    offset = (word.y - base.y) / base.size
    if not 0.4 < word.size / base.size < 0.92:
        return Script.NORMAL
    return Script.RAISED if 0.15 < offset < 0.75 else Script.LOWERED if -0.5 < offset < -0.05 else Script.NORMAL


def _span(words: list[Word]) -> Span:
    inline, first = Inline(), words[0]
    # A line may start with the raised number of a footnote.
    base = next((word for word in words[1:3] if _script(first, word) is Script.RAISED), first)
    was = Script.NORMAL
    for before, word in pairwise([first, *words]):
        script = Script.NORMAL if word.y == base.y else _script(word, base)
        if script is Script.NORMAL:
            base = word
        if word.spaced and word is not first and (script is was or gap(before, word) > 0.12 * base.size):
            inline.add(" ", Style(script if script is was else Script.NORMAL))
        inline.add(word.text, Style(script, word.struck))
        was = script
    text = one_line(LEADER.sub(" … ", inline.take())).translate(LIGATURES)
    text += HYPHEN * bool(text and words[-1].text.endswith(HYPHEN))
    return Span(text, min(word.left for word in words), max(word.right for word in words))


def make_line(words: list[Word]) -> Line:
    """Its text is empty if all of it is struck out."""
    groups = [[words[0]]]
    for before, word in pairwise(words):
        is_bullet = before is words[0] and BULLET.fullmatch(before.text)
        if gap(before, word) > CELL_GAP * max(before.size, word.size) and not is_bullet:
            groups.append([])
        groups[-1].append(word)
    spans = [span for span in map(_span, groups) if span.text]
    sizes: dict[float, int] = {}
    for word in words:
        sizes[word.size] = sizes.get(word.size, 0) + len(word.text)
    size = max(sizes, key=lambda each: sizes[each] * each**2)
    y = next(word.y for word in words if word.size == size)
    left, right = min(word.left for word in words), max(word.right for word in words)
    return Line(" ".join(span.text for span in spans), left, right, y, size, spans, words)
