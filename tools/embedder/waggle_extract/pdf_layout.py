"""Makes headings, paragraphs, lists and code of a PDF's lines, by their positions and sizes."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import groupby, pairwise

from .markdown import Document

HYPHEN = "\xad"  # Ends a line whose last word continues on the next.
BULLET = re.compile(r"[•◦▪▫■●○‣⁃\uf0a7\uf0b7] ?|[-–*] ")
NUMBERED = re.compile(r"\(?\d{1,3}[.)] ")
SENTENCE_END = re.compile(r"[.!?:。！？][\"'”’)]?$")
UNSPACED_SCRIPT = re.compile("[\u3000-\u30ff\u4e00-\u9fff\uff00-\uffef]{2}")
# What a heading has before the title of its bookmark, such as "Chapter 3" or "A.1".
LABEL = re.compile(r"(chapter|appendix|part|section)?([a-z]|[ivx]+)?\d*")
HEADING_LINES_MAX = 3


@dataclass(slots=True)
class Line:
    """In points. `y` is the baseline, and grows upwards."""

    text: str
    left: float = 0
    right: float = 0
    y: float = 0
    size: float = 1
    monospace: bool = False
    in_margin: bool = False
    level: int = 0  # Of a heading.


@dataclass(frozen=True)
class Bookmark:
    level: int
    title: str
    y: float


def _without_running_lines(pages: list[list[Line]], body_size: float) -> list[list[Line]]:
    """Drops headers, footers and page numbers: lines that many pages have in the same place, but for numbers."""

    def key(line: Line) -> tuple[str, int] | None:
        if (line.in_margin or line.text.isdigit()) and line.size < body_size * 1.3:
            return re.sub(r"\d+( / \d+)?|\b[ivxl]+$", "0", line.text), round(line.y / 4)
        return None

    def edges(lines: list[Line]) -> list[Line]:
        if len(lines) < 2:
            return []
        low, high = min(line.y for line in lines), max(line.y for line in lines)
        return [line for line in lines if line.y - low < 2 or high - line.y < 2]

    counts = Counter(each for lines in pages for each in {key(line) for line in edges(lines)} if each)
    running = {each for each, count in counts.items() if count >= max(3, len(pages) * 0.4)}
    return [[line for line in lines if key(line) not in running] or lines for lines in pages]


def _letters(text: str) -> str:
    return re.sub(r"[\W_]", "", text.casefold())


def _mark_bookmark(lines: list[Line], bookmark: Bookmark) -> None:
    """Makes a heading of the lines that spell the title, or else inserts the title where the bookmark points."""
    title, letters = _letters(bookmark.title), [_letters(line.text) for line in lines]
    matches = []
    for start, line in enumerate(lines):
        for end in range(start + 1, min(start + HEADING_LINES_MAX, len(lines)) + 1):
            spelled = "".join(letters[start:end])
            if lines[end - 1].level or not title or not letters[start]:
                break
            label = spelled.removesuffix(title)
            is_own_label = len(label) < len(letters[start]) or line.size >= lines[end - 1].size
            if label != spelled and (found := LABEL.fullmatch(label)) and (found[1] or is_own_label):
                matches.append((line.y > bookmark.y + 2 * line.size, -lines[end - 1].size, start, end))
                break
    if matches:
        *_, start, end = min(matches)
        text = " ".join(line.text for line in lines[start:end]).replace(f"{HYPHEN} ", "")
        lines[start:end] = [replace(lines[start], text=text, level=bookmark.level)]
    else:
        below = (index for index, line in enumerate(lines) if line.y <= bookmark.y and not line.level)
        lines.insert(next(below, len(lines)), Line(bookmark.title, level=bookmark.level))


def _mark_large_lines(pages: list[list[Line]], body_size: float) -> None:
    """Without an outline, short runs of large lines are the headings."""
    sizes = sorted({line.size for lines in pages for line in lines if line.size >= body_size * 1.15}, reverse=True)
    for lines in pages:
        marked = []
        for size, group in groupby(lines, lambda line: line.size):
            run = list(group)
            text = " ".join(line.text for line in run).replace(f"{HYPHEN} ", "")
            if size in sizes and len(run) <= HEADING_LINES_MAX and len(text) <= 200 and re.search(r"\w\w", text):
                run = [replace(run[0], text=text, level=sizes.index(size) + 1)]
            marked += run
        lines[:] = marked


class _Writer:
    def __init__(self, document: Document, pages: list[list[Line]]) -> None:
        self._document = document
        lines = [line for page in pages for line in page]
        steps = Counter(round((a.y - b.y) / a.size, 1) for a, b in pairwise(lines) if len(a.text) > 40)
        self._leading = next((step for step, _ in steps.most_common() if 0.9 <= step <= 2.5), 1.2)
        # In a typewritten document, the font does not mark code.
        self._has_code = sum(len(line.text) * (1 if line.monospace else -4) for line in lines) < 0
        self._compounds = {word.lower() for line in lines for word in line.text.split() if "-" in word}

    def page(self, lines: list[Line]) -> None:
        for block in self._blocks(lines):
            if block[0].level:
                self._document.heading(block[0].level, block[0].text)
            elif self._has_code and all(line.monospace for line in block):
                self._code(block)
            else:
                for paragraph in self._paragraphs(block):
                    if bullet := BULLET.match(paragraph):
                        self._document.item(paragraph[bullet.end() :])
                    else:
                        self._document.paragraph(paragraph)

    def _blocks(self, lines: list[Line]) -> Iterator[list[Line]]:
        block: list[Line] = []
        for line in lines:
            if block and not self._adjoins(block[-1], line):
                yield block
                block = []
            block.append(line)
        if block:
            yield block

    def _adjoins(self, above: Line, line: Line) -> bool:
        if above.level or line.level:
            return False
        if above.text.endswith(HYPHEN):
            return True
        step = (above.y - line.y) / max(above.size, line.size)
        if self._has_code and above.monospace and line.monospace:
            return 0 < step < 3  # Code has empty lines.
        if abs(above.size - line.size) > 0.12 * above.size:
            return False
        if step < -1:  # The next column.
            return line.text[0].islower() and not SENTENCE_END.search(above.text)
        return step < self._leading * 1.15

    def _code(self, block: list[Line]) -> None:
        left = min(line.left for line in block)
        indents = [" " * min(round((line.left - left) / (line.size * 0.6)), 40) for line in block]
        code = "\n".join(indent + line.text for indent, line in zip(indents, block, strict=True))
        self._document.preformatted(code.replace(HYPHEN, "-"))

    def _paragraphs(self, block: list[Line]) -> Iterator[str]:
        text = block[0].text
        for index, (above, line) in enumerate(pairwise(block)):
            # A line was wrapped if the next word had no room on it.
            near = block[max(index - 4, 0) : index + 5]
            margin = max((each.right for each in near if each.left < above.right), default=above.right)
            word = (line.right - line.left) * (len(line.text.partition(" ")[0]) + 1) / len(line.text)
            is_wrapped = margin - above.right < word + 2 * above.size and margin - above.left > 10 * above.size
            has_ended = bool(SENTENCE_END.search(above.text))
            is_item = BULLET.match(line.text) or (NUMBERED.match(line.text) and (has_ended or not is_wrapped))
            if text.endswith(HYPHEN):
                text = self._dehyphenated(text[:-1], line.text)
            elif is_item or (has_ended and not is_wrapped):
                yield text
                text = line.text
            elif is_wrapped or (line.text[0].islower() and not line.monospace and len(above.text) > 40):
                text += ("" if UNSPACED_SCRIPT.match(text[-1] + line.text[0]) else " ") + line.text
            else:
                text += "\n" + line.text
        yield text.replace(HYPHEN, "-")

    def _dehyphenated(self, before: str, after: str) -> str:
        """The hyphen stays if the document also has the word with it."""
        word = f"{before.rpartition(' ')[2]}-{after.partition(' ')[0]}".lower()
        is_compound = word in self._compounds or word.rstrip(".,;:") in self._compounds or not after[0].islower()
        return before + ("-" if is_compound else "") + after


def write_pages(document: Document, pages: list[list[Line]], outline: dict[int, list[Bookmark]]) -> None:
    sizes: Counter[float] = Counter()
    for lines in pages:
        for line in lines:
            sizes[line.size] += len(line.text)
    body_size = sizes.most_common(1)[0][0] if sizes else 1
    pages = _without_running_lines(pages, body_size)
    if not outline:
        _mark_large_lines(pages, body_size)
    writer = _Writer(document, pages)
    for index, lines in enumerate(pages):
        if index:
            document.page_break()
        for bookmark in outline.get(index, []):
            _mark_bookmark(lines, bookmark)
        writer.page(lines)
