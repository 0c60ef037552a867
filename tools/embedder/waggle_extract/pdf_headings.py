"""Finds the headings among a PDF's lines: by its outline, or else by their look."""

import re
from collections import Counter
from dataclasses import dataclass, replace
from functools import reduce
from itertools import groupby

from .pdf_lines import BULLET, HYPHEN, Line, joined, letters

# What a heading has before the title of its bookmark, such as "Chapter 3" or "A.1".
LABEL = re.compile(r"(chapter|appendix|part|section)?([a-z]|[ivx]+)?\d*")
SECTION_NUMBER = re.compile(r"(?:\d{1,2}|[A-Z](?=\.\d)|[IVX]+(?=\.))((?:\.\d{1,2})*)\.? (?=[^\W\d])")
CAPTION = re.compile(r"(fig(ure|\.)|table|tab\.|listing|algorithm) ?\d", re.I)
HEADING_LINES_MAX = 3
UNSEEN_BOOKMARKS_MAX = 5  # On one page. More belong to pages that were cut out of the file.


@dataclass(frozen=True)
class Bookmark:
    level: int
    title: str
    y: float


def _heading(lines: list[Line], level: int) -> Line:
    return replace(lines[0], text=reduce(joined, (line.text for line in lines)).replace(HYPHEN, "-"), level=level)


def _mark_bookmark(lines: list[Line], bookmark: Bookmark) -> bool:
    """Makes a heading of the lines that spell the title, if there are any."""
    title, spellings = letters(bookmark.title), [letters(line.text) for line in lines]
    matches = []
    for start, line in enumerate(lines):
        for end in range(start + 1, min(start + HEADING_LINES_MAX, len(lines)) + 1):
            spelled = "".join(spellings[start:end])
            if lines[end - 1].level or lines[end - 1].table or not title or not spellings[start]:
                break
            label = spelled.removesuffix(title)
            is_own_label = len(label) < len(spellings[start]) or line.size >= lines[end - 1].size
            if label != spelled and (found := LABEL.fullmatch(label)) and (found[1] or is_own_label):
                matches.append((line.y > bookmark.y + 2 * line.size, -lines[end - 1].size, start, end))
                break
    if matches:
        *_, start, end = min(matches)
        lines[start:end] = [_heading(lines[start:end], bookmark.level)]
    return bool(matches)


def _mark_outline(lines: list[Line], bookmarks: list[Bookmark]) -> None:
    """A title that is not on the page is inserted where its bookmark points."""
    page = letters("".join(line.text for line in lines))
    unseen = [each for each in bookmarks if letters(each.title) not in page or not _mark_bookmark(lines, each)]
    for bookmark in unseen if len(unseen) <= UNSEEN_BOOKMARKS_MAX else ():
        below = (index for index, line in enumerate(lines) if line.y <= bookmark.y and not line.level)
        lines.insert(next(below, len(lines)), Line(bookmark.title, level=bookmark.level))


def _is_section_title(run: list[Line], above: Line | None, below: Line | None) -> bool:
    """For lines of the body's size: they are bold or have a section's number, and stand apart."""
    first, text = run[0], " ".join(line.text for line in run)
    if len(text) > 120 or text[-1] in f".,;:{HYPHEN}" or text[0].islower() or BULLET.match(text) or not below:
        return False
    if above and 0 <= above.y - first.y < 1.4 * first.size and above.size <= 1.1 * first.size:
        return False
    number = SECTION_NUMBER.match(text)
    is_apart = run[-1].y - below.y > 1.5 * first.size and not SECTION_NUMBER.match(below.text)
    return first.bold or bool(number and (number[1] or text.isupper()) and is_apart and len(text) < 70)


def _runs(lines: list[Line]) -> list[list[Line]]:
    """The lines that look alike and follow each other closely."""
    runs: list[list[Line]] = []
    for _, group in groupby(lines, lambda line: (line.size, line.bold, line.rotated, line.table is None)):
        runs.append([])
        for line in group:
            if runs[-1] and not -0.5 * line.size < runs[-1][-1].y - line.y < 1.6 * line.size:
                runs.append([])
            runs[-1].append(line)
    return runs


def _mark_by_look(pages: list[list[Line]], body_size: float) -> None:
    def place(line: Line) -> tuple[str, int]:
        return (re.sub(r"^\d+ | \d+$", "", line.text) if line.is_row else line.text), round(line.y / 4)

    counts = Counter(each for lines in pages for each in set(map(place, lines)))
    bold = sum(len(line.text) * (1 if line.bold else -1) for lines in pages for line in lines)
    headings: list[Line] = []
    for lines in pages:
        runs, marked = _runs(lines), []
        for index, run in enumerate(runs):
            first, heading = run[0], _heading(run[:HEADING_LINES_MAX], 1)
            is_repeated = counts[place(first)] >= max(3, 0.3 * len(pages))
            is_other = first.rotated or first.table or is_repeated or CAPTION.match(first.text)
            if not is_other and len(run) <= HEADING_LINES_MAX and re.search(r"[^\W\d]{2}", heading.text):
                above, below = runs[index - 1][-1] if index else None, next(iter(runs[index + 1 :]), [None])[0]
                may_be_title = first.size >= 0.95 * body_size and not first.is_row and not (first.bold and bold > 0)
                is_large = first.size >= 1.15 * body_size and len(heading.text) <= 200
                if is_large or (may_be_title and _is_section_title(run, above, below)):
                    headings.append(heading)
                    run = [heading]
            marked += run
        lines[:] = marked
    sizes = sorted({round(line.size) for line in headings}, reverse=True)
    depths = [found[1].count(".") if (found := SECTION_NUMBER.match(line.text)) else 0 for line in headings]
    # Within one size, 2.1 is below 2.
    ranks = sorted({(sizes.index(round(line.size)), depth) for line, depth in zip(headings, depths, strict=True)})
    for line, depth in zip(headings, depths, strict=True):
        line.level = ranks.index((sizes.index(round(line.size)), depth)) + 1


def mark_headings(pages: list[list[Line]], outline: dict[int, list[Bookmark]], body_size: float) -> None:
    for index, lines in enumerate(pages):
        if index in outline:
            _mark_outline(lines, outline[index])
    if not any(line.level for lines in pages for line in lines):
        _mark_by_look(pages, body_size)
