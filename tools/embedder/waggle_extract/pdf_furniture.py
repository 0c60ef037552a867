"""Removes what pages have besides their content: running headers and footers, watermarks, the table of contents."""

import re
from collections import Counter, defaultdict
from itertools import pairwise

from .pdf_lines import Line, letters

PAGE_WORD = r"(?:page|p\.|pg\.?|seite|p[aá]g(?:ina|\.)?|strona|side|sida|sivu|стр\.?|страница|第)"
NUMBER = r"(\d{1,4}|[ivxl]{1,7})(?: ?(?:/|of|von|de|di|sur|van|z|из) ?\d{1,4})?"
# A number with the word for "page", or one that stands alone at an end of its line.
PAGE_NUMBER = re.compile(
    rf"\b{PAGE_WORD} ?{NUMBER}\b ?页?|^[-–— ]*{NUMBER}[-–— ]*(?:$|[|•·\t])|[|•·\t] ?{NUMBER}$", re.I
)
PAGE_OFFSET_MAX = 1000  # Beside other text, a larger number that goes up by one is that of an invoice.
CONTENTS_ENTRY = re.compile(r"(.+)[…\t] ?(\d{1,4}|[ivxl]{1,7})")
CONTENTS_TITLE = re.compile(r"(table of )?contents|inhalt(sverzeichnis)?|sommaire|[ií]ndice|目[录錄次]", re.I)


def _tabbed(line: Line) -> str:
    return "\t".join(span.text for span in line.spans)


def _outer_lines(lines: list[Line]) -> list[Line]:
    """Up to three rows at the top and at the bottom, if a gap sets them off from the body."""
    ordered = sorted((line for line in lines if not line.rotated), key=lambda line: line.y)
    outer: list[Line] = []
    for side in (ordered, ordered[::-1]):
        taken = 0
        for index, (line, inner) in enumerate(pairwise(side[:7]), 1):
            if line.table or not (line.in_margin or line.text.isdigit()):
                break
            if abs(line.y - inner.y) > 1.7 * min(line.size, inner.size):
                taken = index
        outer += side[:taken]
    return outer


def _counts_pages(numbers: list[tuple[int, str]], has_text: bool) -> bool:
    offsets = [int(number) - page for page, number in numbers if number.isdecimal()]
    steady = sum(a == b for a, b in pairwise(offsets))
    restarts = sum(number == "1" for _, number in numbers[1:])  # A file may hold several documents.
    return steady + restarts >= 0.7 * (len(offsets) - 1) and not (
        has_text and max(offsets, default=0) >= PAGE_OFFSET_MAX
    )


def _running_lines(pages: list[list[Line]], body_size: float) -> set[int]:
    """The ids of the lines to drop. Only a page's number may differ, and the first of each text stays."""
    groups: defaultdict[tuple[str, int], list[tuple[int, Line, str, str]]] = defaultdict(list)
    for page, lines in enumerate(pages):
        for line in _outer_lines(lines):
            if line.size < body_size * 1.3:
                found = PAGE_NUMBER.search(_tabbed(line))
                number = next(filter(None, found.groups())) if found else ""
                rest = PAGE_NUMBER.sub("", _tabbed(line), count=1).strip()
                groups[re.sub(r"\d+", "0", rest), round(line.y / 4)].append((page, line, rest, number))
    dropped = set()
    for (masked, _), group in groups.items():
        numbers = [(page, number) for page, _, _, number in group if number]
        seen, reach = len({page for page, *_ in group}), group[-1][0] - group[0][0] + 1
        is_regular = seen >= max(2 if numbers and len(pages) == 2 else 3, 0.4 * reach)
        if is_regular and len({rest for _, _, rest, _ in group}) == 1 and _counts_pages(numbers, bool(masked)):
            dropped |= {id(line) for _, line, _, _ in group[bool(masked) :]}
    return dropped


def _watermarks(pages: list[list[Line]]) -> set[int]:
    counts = Counter(text for lines in pages for text in {line.text for line in lines if line.rotated})
    repeated = {text for text, count in counts.items() if count >= max(3, 0.8 * len(pages))}
    stamps = [line for lines in pages for line in lines if line.rotated and line.text in repeated]
    return set(map(id, stamps)) - {id(line) for line in {line.text: line for line in reversed(stamps)}.values()}


def _title(text: str) -> str:
    return letters(re.sub(r"^\W*(\w{1,3}\.[\d.]*|[\d.]+)\s|\d", "", text))


def _entries(line: Line) -> list[re.Match[str]]:
    rows = ["\t".join(cell.text for cell in row if cell.text) for row in line.table.rows] if line.table else None
    found = [each for text in rows or [_tabbed(line)] if len(text) < 300 and (each := CONTENTS_ENTRY.fullmatch(text))]
    return found if len(found) >= 0.8 * len(rows or [""]) else []


def _contents(pages: list[list[Line]]) -> set[int]:
    """A price list looks the same, but its numbers do not rise, and its entries are not titles on other pages."""
    listed = [[(line, entries) for line in lines if (entries := _entries(line))] for lines in pages]
    if all(sum(len(entries) for _, entries in page) < 3 for page in listed):
        return set()
    entry_lines = {id(line) for page in listed for line, _ in page}
    titles = {_title(line.text) for ls in pages for line in ls if len(line.text) < 120 and id(line) not in entry_lines}
    titles.discard("")
    dropped = set()
    for lines, page in zip(pages, listed, strict=True):
        entries = [entry for _, each in page for entry in each]
        numbers = [int(entry[2]) for entry in entries if entry[2].isdecimal()]
        rises = sum(a <= b for a, b in pairwise(numbers)) >= 0.9 * (len(numbers) - 1)
        if len(entries) >= 3 and rises and sum(_title(entry[1]) in titles for entry in entries) >= 0.6 * len(entries):
            dropped |= {id(line) for line, _ in page} | {id(ln) for ln in lines if CONTENTS_TITLE.fullmatch(ln.text)}
    return dropped


def without_furniture(pages: list[list[Line]], body_size: float) -> list[list[Line]]:
    dropped = _running_lines(pages, body_size) | _watermarks(pages)
    pages = [[line for line in lines if id(line) not in dropped] for lines in pages]
    dropped = _contents(pages)
    return [[line for line in lines if id(line) not in dropped] for lines in pages]
