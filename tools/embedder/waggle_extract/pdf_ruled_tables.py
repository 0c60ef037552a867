"""Finds the tables whose cells have borders."""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import reduce
from itertools import pairwise

from .grid import FIGURE, Cell
from .pdf_graphics import Graphics, Rule
from .pdf_lines import HYPHEN, Line, PageTable, Word, joined, make_line

TOLERANCE = 3.5
RULES_MAX = 400  # In each direction. More are a drawing.
CELL_CHARACTERS_MAX = 2000  # More are a frame around the page's text.

Place = tuple[int, int]  # A row and a column.


def _snapped(positions: Iterable[float]) -> list[float]:
    kept: list[float] = []
    for position in sorted(positions):
        if not kept or position - kept[-1] > TOLERANCE:
            kept.append(position)
    return kept


def _merged(rules: list[Rule]) -> list[Rule]:
    """Programs draw a border cell by cell, and some twice."""
    positions = _snapped(rule.at for rule in rules)
    merged: list[Rule] = []
    for rule in sorted(each._replace(at=positions[bisect_left(positions, each.at - TOLERANCE)]) for each in rules):
        if merged and merged[-1].at == rule.at and rule.start <= merged[-1].end + TOLERANCE:
            merged[-1] = merged[-1]._replace(end=max(merged[-1].end, rule.end))
        else:
            merged.append(rule)
    return merged


def _reaches(rule: Rule, position: float) -> bool:
    return rule.start - TOLERANCE <= position <= rule.end + TOLERANCE


def _lattices(graphics: Graphics) -> Iterator[tuple[set[Rule], set[Rule]]]:
    """The groups of horizontal and vertical rules that touch each other."""
    horizontal, vertical = _merged(graphics.horizontal), _merged(graphics.vertical)
    groups: list[tuple[set[Rule], set[Rule]]] = []
    for rule in vertical if max(len(horizontal), len(vertical)) <= RULES_MAX else ():
        across, down = {each for each in horizontal if _reaches(each, rule.at) and _reaches(rule, each.at)}, {rule}
        for group in [each for each in groups if each[0] & across]:
            groups.remove(group)
            across, down = across | group[0], down | group[1]
        groups.append((across, down))
    return (group for group in groups if group[0])


class _Lattice:
    def __init__(self, across: set[Rule], down: set[Rule]) -> None:
        # A table may have no outer border.
        ends = [min(each.start for each in across), max(each.end for each in across)]
        self.xs = _snapped([each.at for each in down] + ends)
        ends = [min(each.start for each in down), max(each.end for each in down)]
        self._depths = _snapped(-y for y in [each.at for each in across] + ends)
        self.height, self.width = len(self._depths) - 1, len(self.xs) - 1
        self._left_borders = self._borders(down, self.xs, 1, [-y for y in self._depths])
        self._top_borders = self._borders(across, self._depths, -1, self.xs)
        self.cells: dict[Place, Cell] = {}
        self._origins: dict[Place, Place] = {}
        for row in range(self.height):
            for column in range(self.width):
                if (row, column) not in self._origins:
                    self._add_cell(row, column)

    @staticmethod
    def _borders(rules: set[Rule], positions: list[float], sign: int, steps: list[float]) -> set[Place]:
        middles = [(a + b) / 2 for a, b in pairwise(steps)]
        return {
            (bisect_left(positions, sign * rule.at - TOLERANCE), step)
            for rule in rules
            for step, middle in enumerate(middles)
            if rule.start < middle < rule.end
        }

    def _add_cell(self, row: int, column: int) -> None:
        right, bottom = column + 1, row + 1
        while right < self.width and (right, row) not in self._left_borders and (row, right) not in self._origins:
            right += 1
        while bottom < self.height and all((bottom, each) not in self._top_borders for each in range(column, right)):
            bottom += 1
        self.cells[row, column] = Cell("", right - column, bottom - row)
        self._origins |= {(r, c): (row, column) for r in range(row, bottom) for c in range(column, right)}

    def cell_of(self, word: Word) -> Place | None:
        row = bisect_left(self._depths, -word.y - 0.3 * word.size) - 1
        return self._origins.get((row, bisect_left(self.xs, (word.left + word.right) / 2) - 1))


def _is_crowded(lines: list[Line]) -> bool:
    """Several figures in one cell show that the table has rules between only some rows or columns."""
    figures = sum(bool(FIGURE.fullmatch(span.text)) for line in lines for span in line.spans)
    return figures > 1 and figures >= len(lines)


def _is_table(lattice: _Lattice, contents: dict[Place, list[Line]]) -> bool:
    rows = [row for row, _ in contents]
    return (
        sum(rows.count(row) > 1 for row in set(rows)) > 1
        and len(contents) >= 0.25 * len(lattice.cells)
        and sum(map(_is_crowded, contents.values())) <= 0.1 * len(contents)
        and all(sum(len(line.text) for line in lines) < CELL_CHARACTERS_MAX for lines in contents.values())
    )


def _with_table(lines: list[Line], lattice: _Lattice) -> list[Line]:
    contents: defaultdict[Place, list[Line]] = defaultdict(list)
    rest: list[Line] = []
    first: tuple[int, Line] | None = None
    for line in lines:
        words: defaultdict[Place | None, list[Word]] = defaultdict(list)
        for word in () if line.rotated else line.words:
            words[lattice.cell_of(word)].append(word)
        outside = words.pop(None, [])
        if not words:
            rest.append(line)
            continue
        first = first or (len(rest), line)
        for place, inside in words.items():
            if place and (part := make_line(inside)).text:
                contents[place].append(part)
        if outside and (part := make_line(outside)).text:
            rest.append(part)
    if not first or not _is_table(lattice, contents):
        return lines
    for place, parts in contents.items():
        lattice.cells[place].text = reduce(joined, (part.text for part in parts)).replace(HYPHEN, "-")
    rows = [[lattice.cells.get((r, c), Cell()) for c in range(lattice.width)] for r in range(lattice.height)]
    text = " ".join(cell.text for cell in lattice.cells.values())
    table = PageTable(rows, list(pairwise(lattice.xs)))
    rest.insert(first[0], replace(first[1], text=text, spans=[], words=[], in_margin=False, table=table))
    return rest


def with_ruled_tables(lines: list[Line], graphics: Graphics) -> list[Line]:
    for across, down in _lattices(graphics):
        lattice = _Lattice(across, down)
        if lattice.height > 1 and lattice.width > 1:
            lines = _with_table(lines, lattice)
    return lines
