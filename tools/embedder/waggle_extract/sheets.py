"""What the sheets of Excel and OpenDocument have in common."""

import re
from collections.abc import Iterable

from .document import Document
from .grid import FIGURE, Cell, Grid

NUMERIC_DATE = re.compile(r"\d{1,4}([./-]) ?\d{1,2}\1 ?\d{1,4}")


def with_iso_date(shown: str, date: str) -> str:
    """Whether 01/02/26 is in January depends on the reader's locale, which the file does not state."""
    return NUMERIC_DATE.sub(date, shown, count=1)


def _has_figure(cells: list[Cell]) -> bool:
    return any(FIGURE.fullmatch(cell.text) for cell in cells)


def add_sheet(document: Document, name: str, is_hidden: bool, rows: Iterable[list[Cell]]) -> None:
    """The rows list covered cells too. After an empty row, names above figures start another table."""
    content, grid = Document(), Grid(lists_covered=True)
    undecided: list[list[Cell]] = []  # The rows without figures since the last empty one.
    has_figures = False

    def add(waiting: list[list[Cell]]) -> None:
        for each in waiting:
            grid.add_row(each)
        waiting.clear()

    for cells in rows:
        is_empty = not any(cell.text for cell in cells)
        if _has_figure(cells) or len(undecided) > 5:
            names = max((sum(bool(cell.text) for cell in each) for each in undecided), default=0)
            if names >= max(2, sum(bool(cell.text) for cell in cells)) and _has_figure(cells):
                grid.write(content)
                grid = Grid(lists_covered=True)
            add(undecided)
            grid.add_row(cells)
            has_figures = has_figures or _has_figure(cells)
        elif undecided or (is_empty and has_figures):
            undecided.append(cells)
        else:
            grid.add_row(cells)
    add(undecided)
    grid.write(content)
    if content.blocks:
        document.heading(1, name + " (hidden sheet)" * is_hidden)
        document.include(content)
