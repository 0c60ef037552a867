"""Reads pages by OCR for as long as the file's limits allow, and tells what became of each."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from difflib import get_close_matches
from itertools import groupby
from statistics import median
from typing import Any

from .document import Document
from .errors import ExtractError, Reason
from .isolation import attempt
from .ocr import Recognised, Recogniser
from .pdf_aligned_tables import with_aligned_tables
from .pdf_lines import HYPHEN, MARGIN_SHARE, Line, Word, body_size, letters, make_line
from .reading_order import Box, in_reading_order

RANGES_MAX = 50
SCORE_MIN = 0.7  # Of a line. A script that the model does not know gets less.
ILLEGIBLE_SHARE = 0.15
COLUMN_CHARACTERS_MIN = 25  # In a typical line. Shorter ones side by side are a table.
REMEDIES: dict[Reason, str] = {
    "timeout": "OCR had no time for {}; split the file, or raise --timeout-seconds and --ocr-seconds",
    "memory": "OCR failed on {}, most likely for lack of memory; raise --memory-mb",
    "scanned": "OCR is off, so it did not read {}; raise --ocr-seconds",
}


def page_list(numbers: list[int]) -> str:
    runs = [[number for _, number in run] for _, run in groupby(enumerate(numbers), lambda pair: pair[1] - pair[0])]
    names = [str(run[0]) if len(run) == 1 else f"{run[0]}-{run[-1]}" for run in runs]
    more = " and others" if len(names) > RANGES_MAX else ""
    return f"{'page' if len(numbers) == 1 else 'pages'} {', '.join(names[:RANGES_MAX])}{more}"


@dataclass
class Scans:
    """The lists have the numbers of pages."""

    read: list[int] = field(default_factory=list)
    blank: list[int] = field(default_factory=list)
    partly_legible: list[int] = field(default_factory=list)
    unreached: list[int] = field(default_factory=list)
    reason: Reason = "timeout"  # Why those were not reached.

    def report(self, document: Document, has_text: bool) -> None:
        """Refuses the file if neither OCR nor anything else gave text."""
        problems: list[tuple[Reason, str]] = []
        if self.unreached:
            problems.append((self.reason, REMEDIES[self.reason].format(page_list(self.unreached))))
        if self.blank:
            message = (
                f"OCR found no legible text in the image on {page_list(self.blank)}; if it has any, add a text layer"
            )
            problems.append(("scanned", message))
        if problems and not has_text:
            raise ExtractError(*problems[0])
        if self.read:
            document.warnings.append(f"OCR read {page_list(self.read)}, and may have misread; check the figures")
        if self.partly_legible:
            where = page_list(self.partly_legible)
            document.warnings.append(f"OCR left out lines on {where} that are blurred or in a script unknown to it")
        document.warnings += [message for _, message in problems]


def _is_column(found: list[Recognised]) -> bool:
    return len(found) > 2 and median(len(each.text) for each in found) >= COLUMN_CHARACTERS_MIN


def _lines(found: list[Recognised], size: float) -> list[Line]:
    """Scaled so that the page's usual line has the given size."""
    usual = median(each.height for each in found)
    scale = size / (0.8 * usual)
    boxes = [(Box(e.left, e.middle - e.height / 4, e.right, e.middle + e.height / 4), e) for e in found]
    rows: list[list[Word]] = []
    shares = []
    for each in in_reading_order(boxes, _is_column):
        # The height of a box also depends on which letters it has.
        own = size if each.height < 1.35 * usual else round(size * each.height / usual)
        word = Word(each.text, each.left * scale, each.right * scale, -each.middle * scale, own)
        if not rows or abs(rows[-1][-1].y - word.y) > 0.5 * size or word.left < rows[-1][-1].left:
            rows.append([])
            shares.append(each.page_share)
        rows[-1].append(word)
    lines = []
    for row, share in zip(rows, shares, strict=True):
        if row[-1].text.endswith("-") and row[-1].text[-2:-1].isalpha():
            row[-1].text = row[-1].text[:-1] + HYPHEN
        if (line := make_line(row)).text:
            line.in_margin = min(share, 1 - share) < MARGIN_SHARE
            lines.append(line)
    return with_aligned_tables(lines)


def _without(stamps: list[Line], found: list[Recognised]) -> list[Recognised]:
    """The text layer is exact, so it replaces what OCR made of the same words."""
    known = [letters(line.text) for line in stamps] + [letters(span.text) for line in stamps for span in line.spans]
    return [each for each in found if not get_close_matches(letters(each.text), known, 1, 0.8)]


def _width(found: Iterable[Recognised]) -> float:
    return sum(each.right - each.left for each in found)


def read_scans(numbers: list[int], picture: Callable[[int], Any], pages: list[list[Line]]) -> Scans:
    """Adds the lines that OCR finds on the pages with these numbers."""

    def recognised() -> Iterator[list[Recognised]]:
        recogniser = Recogniser()
        for number in numbers:
            yield recogniser.read(picture(number))

    scans = Scans()
    if numbers:
        results, scans.reason = attempt(recognised)
        scans.unreached, size = numbers[len(results) :], body_size(pages)
        for number, seen in zip(numbers, results, strict=False):
            found = _without(pages[number - 1], [each for each in seen if each.score >= SCORE_MIN])
            if found and _width(each for each in seen if each.score < SCORE_MIN) > ILLEGIBLE_SHARE * _width(seen):
                scans.partly_legible.append(number)
            pages[number - 1][:0] = _lines(found, size) if found else []
            (scans.read if found else scans.blank).append(number)
    return scans
