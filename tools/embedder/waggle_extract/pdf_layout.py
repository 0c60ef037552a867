"""Makes paragraphs, lists, code and tables of a PDF's lines, by their positions and sizes."""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise

from .document import Document, weight
from .grid import Cell, Grid
from .pdf_furniture import without_furniture
from .pdf_headings import Bookmark, mark_headings
from .pdf_lines import BULLET, HYPHEN, UNSPACED_SCRIPT, Line, PageTable, body_size, joined

NUMBERED = re.compile(r"\(?\d{1,3}[.)] ")
SENTENCE_END = re.compile(r"[.!?:。！？][\"'”’)]?(\^\S+)?$")
SENTENCE = re.compile(r".{0,600}?(?:[.!?][\"'”’)]?(?= [^a-z\d]|\n|$)|[。！？]|$)", re.S)
RECORD_SHAPES = (re.compile(r"^[A-Z][\w #/]{0,25}: "), re.compile(r"\d[.,]\d+ ?[%€£]?$| … .{1,12}$"))
FULL_LINE_EMS = 15


@dataclass
class _Block:
    lines: list[Line]
    paragraphs: list[str]  # Empty, unless it is prose.


def _are_records(above: Line, line: Line) -> bool:
    """Lines of a receipt or a letterhead are often as long as each other, like wrapped ones."""
    return above.is_row or any(shape.search(above.text) and shape.search(line.text) for shape in RECORD_SHAPES)


def _continued_header(table: PageTable, earlier: PageTable, header: dict[int, str]) -> list[Cell]:
    """The earlier table's header for the columns of this one, if this is its rest and has no header of its own."""
    first, second = (" ".join(cell.text for cell in row).strip() for row in table.rows[:2])
    if any(first == " ".join(cell.text for cell in row).strip() for row in earlier.rows[:2]):
        return []
    if not re.search(r"\d", first) and re.search(r"\d", second):
        return []
    columns = []
    for left, right in table.columns:
        shared = [min(right, end) - max(left, start) for start, end in earlier.columns]
        if sum(each > 2 for each in shared) != 1:
            return []
        columns.append(shared.index(max(shared)))
    return [Cell(header.get(column, "")) for column in columns] if len(set(columns)) == len(columns) else []


class _Writer:
    def __init__(self, document: Document, pages: list[list[Line]], size: float) -> None:
        self._document, self._size = document, size
        lines = [line for page in pages for line in page if not line.table]
        full = (pair for pair in pairwise(lines) if pair[0].right - pair[0].left > FULL_LINE_EMS * pair[0].size)
        steps = Counter(round((a.y - b.y) / a.size, 1) for a, b in full)
        self._leading = next((step for step, _ in steps.most_common() if 0.9 <= step <= 2.5), 1.2)
        # In a typewritten document, the font does not mark code.
        self._has_code = sum(len(line.text) * (1 if line.monospace else -4) for line in lines) < 0
        self._compounds = {word.lower() for line in lines for word in line.text.split() if "-" in word}
        self._open_table: tuple[PageTable, dict[int, str]] | None = None  # The one that ends the page before.
        self._pages = [[self._block(block) for block in self._blocks(page)] for page in pages]

    def write(self) -> None:
        for before, after in pairwise(self._pages):
            self._finish_sentence(before, after)
        for index, blocks in enumerate(self._pages):
            if index:
                self._document.page_break()
            earlier, self._open_table = self._open_table, None
            body = self._body(blocks)
            for block in blocks:
                if table := block.lines[0].table:
                    header = self._table(table, earlier if block is body[0] else None)
                    self._open_table = (table, header) if header and block is body[-1] else None
                else:
                    self._write(block)

    def _block(self, lines: list[Line]) -> _Block:
        is_code = self._has_code and all(line.monospace for line in lines)
        return _Block(lines, [] if lines[0].level or lines[0].table or is_code else list(self._paragraphs(lines)))

    def _body(self, blocks: list[_Block]) -> list[_Block]:
        """Without footnotes, stamps, and what is left of headers and footers."""

        def is_aside(block: _Block) -> bool:
            line = block.lines[0]
            is_marginal = len(block.lines) == 1 and line.in_margin and (line.is_row or len(line.text) < 30)
            is_marginal &= not SENTENCE_END.search(line.text)
            return not (line.table or line.level) and (line.rotated or line.size < 0.93 * self._size or is_marginal)

        return [block for block in blocks if not is_aside(block)]

    def _finish_sentence(self, before: list[_Block], after: list[_Block]) -> None:
        """Moves the end of a sentence that a page break cuts to the page where the sentence begins."""
        last, first = self._body(before)[-1:], self._body(after)[:1]
        if not (last and first and last[0].paragraphs and first[0].paragraphs):
            return
        start, rest, line = last[0].paragraphs[-1], first[0].paragraphs[0], last[0].lines[-1]
        if not rest or SENTENCE_END.search(start) or line.right - line.left < FULL_LINE_EMS * line.size or line.is_row:
            return
        if start[-1] == "-" and start[-2:-1].isalpha():  # PDFium marks a hyphen only before another line of its page.
            start = start[:-1] + HYPHEN
        goes_on = rest[0].islower() or UNSPACED_SCRIPT.match(start[-1] + rest[0]) or start[-1] in f"{HYPHEN},"
        is_full = len(last[0].lines) > 1 and max(each.right for each in last[0].lines) - line.right < 3 * line.size
        if BULLET.match(rest) or NUMBERED.match(rest) or not (goes_on or (is_full and start[-1].isalpha())):
            return
        found = SENTENCE.match(rest)
        end = found[0] if found else rest.partition(" ")[0]
        last[0].paragraphs[-1] = self._dehyphenated(start[:-1], end) if start[-1] == HYPHEN else joined(start, end)
        first[0].paragraphs[0] = rest[len(end) :].lstrip()

    def _write(self, block: _Block) -> None:
        if block.lines[0].level:
            self._document.heading(block.lines[0].level, block.lines[0].text)
        elif not block.paragraphs:
            self._code(block.lines)
        for paragraph in block.paragraphs:
            paragraph = paragraph.replace(HYPHEN, "-")
            if bullet := BULLET.match(paragraph):
                self._document.item(paragraph[bullet.end() :])
            else:
                self._document.paragraph(paragraph)

    def _table(self, table: PageTable, earlier: tuple[PageTable, dict[int, str]] | None) -> dict[int, str]:
        grid = Grid(lists_covered=True)
        if earlier:
            grid.add_row(_continued_header(table, *earlier), is_header=True)
        for row in table.rows:
            grid.add_row(row)
        grid.write(self._document)
        return grid.header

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
        if above.level or line.level or above.table or line.table or above.rotated != line.rotated:
            return False
        step = (above.y - line.y) / max(above.size, line.size)
        if above.text.endswith(HYPHEN) and step < 3 and line.size > 0.85 * above.size:
            return True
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
            first = 1 if UNSPACED_SCRIPT.match(line.text) else len(line.text.partition(" ")[0])
            word = (line.right - line.left) * (first + 1) / len(line.text)
            is_wrapped = margin - above.right < word + 2 * above.size and margin - above.left > 10 * above.size
            has_ended = bool(SENTENCE_END.search(above.text))
            is_item = BULLET.match(line.text) or (NUMBERED.match(line.text) and (has_ended or not is_wrapped))
            if text.endswith(HYPHEN):
                text = self._dehyphenated(text[:-1], line.text)
            elif is_item or (has_ended and not is_wrapped):
                yield text
                text = line.text
            elif _are_records(above, line):
                text += "\n" + line.text
            elif is_wrapped or (line.text[0].islower() and not line.monospace and len(above.text) > 40):
                text = joined(text, line.text)
            else:
                text += "\n" + line.text
        yield text

    def _dehyphenated(self, before: str, after: str) -> str:
        """The hyphen stays if the document also has the word with it."""
        word = f"{before.rpartition(' ')[2]}-{after.partition(' ')[0]}".lower()
        is_compound = word in self._compounds or word.rstrip(".,;:") in self._compounds or not after[0].islower()
        return before + ("-" if is_compound else "") + after


def write_pages(document: Document, pages: list[list[Line]], outline: dict[int, list[Bookmark]]) -> None:
    size = body_size(pages)
    document.held += sum(weight(line.text) for lines in pages for line in lines)
    pages = [sorted(lines, key=lambda line: line.rotated) for lines in without_furniture(pages, size)]
    mark_headings(pages, outline, size)
    _Writer(document, pages, size).write()
