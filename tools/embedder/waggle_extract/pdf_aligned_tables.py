"""Finds the tables that have no borders, by the gaps that their lines share."""

from dataclasses import replace
from statistics import median

from .grid import FIGURE, Cell
from .pdf_lines import HYPHEN, LABEL, Line, PageTable, Span, joined

PROSE_CHARACTERS_MIN = 30
SPANNING_SHARE_MAX = 0.12

Column = tuple[float, float]


def _overlapping(span: Span, columns: list[Column]) -> list[int]:
    return [index for index, (left, right) in enumerate(columns) if span.left < right and left < span.right]


def _bridges(line: Line, other: Line) -> bool:
    columns = [(span.left, span.right) for span in other.spans]
    return any(len(_overlapping(span, columns)) > 1 for span in line.spans)


def _run_end(lines: list[Line], start: int, has_code: bool) -> int:
    """Where the lines end that could be one table with the line at `start`."""
    first = widest = lines[start]
    end, low = start, first.y
    for index in range(start, len(lines)):
        line = lines[index]
        step = (low - line.y) / line.size
        if line.table or line.rotated or (has_code and line.monospace) or " … " in line.text:
            break
        if line.y > first.y + line.size or step > 3 or line.size > 1.12 * max(first.size, widest.size):
            break
        if len(line.spans) > 1:
            if step > 1.8 and (_bridges(line, widest) or _bridges(widest, line)):
                break
            widest, end = max(widest, line, key=lambda each: len(each.spans)), index + 1
        elif index == start or _bridges(line, widest) or index - end > 8:
            break
        elif index == end and step < 1.45 and line.left > widest.spans[0].right:  # The rest of a cell.
            end += 1
        low = min(low, line.y)
    return end


def _rows(lines: list[Line]) -> list[tuple[float, list[Span]]]:
    rows: list[tuple[float, list[Span]]] = []
    for line in sorted(lines, key=lambda each: -each.y):
        if not rows or rows[-1][0] - line.y > 0.5 * line.size:
            rows.append((line.y, []))
        rows[-1][1].extend(line.spans)
    return rows


def _columns(rows: list[list[Span]]) -> list[Column]:
    """The fullest rows come first, so that a cell which spans columns does not fuse them."""
    columns: list[Column] = []
    for span in (span for row in sorted(rows, key=len, reverse=True) for span in row):
        match _overlapping(span, columns):
            case []:
                columns = sorted([*columns, (span.left, span.right)])
            case [index]:
                columns[index] = (min(columns[index][0], span.left), max(columns[index][1], span.right))
    # A name at the left of its column need not overlap the figures at the right.
    named = {index for span in rows[0] for index in _overlapping(span, columns)}
    filled = {index for row in rows[1:] for span in row for index in _overlapping(span, columns)}
    for index in sorted(named - filled, reverse=True):
        if index + 1 in filled - named:
            columns[index : index + 2] = [(columns[index][0], columns[index + 1][1])]
    return columns


def _continues(row: list[Cell], above: list[Cell]) -> bool:
    """Whether the row has only the wrapped ends of the cells above."""
    texts = [cell.text for cell in row if cell.text]
    if any(map(FIGURE.fullmatch, texts)) or any(
        cell.text and not over.text for cell, over in zip(row, above, strict=True)
    ):
        return False
    is_short = len(texts) < sum(bool(cell.text) for cell in above)
    return is_short and (texts[0][0].islower() or (not row[0].text and len(texts) == 1))


def _table(lines: list[Line]) -> PageTable | None:
    rows = _rows(lines)
    full = [spans for _, spans in rows if len(spans) > 1]
    columns = _columns([spans for _, spans in rows])
    if len(columns) < 2 or len(full) < (2 if len(columns) > 2 else 3) or len(full) < 0.3 * len(rows):
        return None
    grid: list[list[Cell]] = []
    misfits, above = 0, rows[0][0]
    for y, spans in rows:
        row = [Cell() for _ in columns]
        for span in spans:
            first, *others = _overlapping(span, columns) or [0]
            misfits += bool(row[first].text or (others and grid))
            row[first] = Cell(joined(row[first].text, span.text), 1 + len(others))
        for index, cell in enumerate(row):  # A span may not cover another's text.
            cell.columns = next((n for n in range(1, cell.columns) if row[index + n].text), cell.columns)
        if grid and above - y < 1.45 * lines[0].size and _continues(row, grid[-1]):
            for cell, rest in zip(grid[-1], row, strict=True):
                cell.text = joined(cell.text, rest.text) if rest.text else cell.text
        else:
            grid.append(row)
        above = y
    is_list = len(columns) == 2 and all(LABEL.fullmatch(spans[0].text) for spans in full)
    is_prose = all(median(len(spans[side].text) for spans in full) > PROSE_CHARACTERS_MIN for side in (0, -1))
    is_sparse = len(columns) > 1.5 * max(map(len, full))
    if is_list or is_prose or is_sparse or len(grid) < 2 or misfits > SPANNING_SHARE_MAX * sum(map(len, full)):
        return None
    for cell in (cell for row in grid for cell in row):
        cell.text = cell.text.replace(HYPHEN, "-")
    return PageTable(grid, columns)


def with_aligned_tables(lines: list[Line]) -> list[Line]:
    # On a typewritten page, the font does not mark code.
    has_code = not all(line.monospace for line in lines if not line.in_margin)
    result: list[Line] = []
    position = 0
    while position < len(lines):
        end = max(_run_end(lines, position, has_code), position + 1)
        # The first lines may be a running header or a caption.
        for start in range(position, min(position + 3, end - 1)):
            if len(lines[start].spans) > 1 and (table := _table(lines[start:end])):
                text = " ".join(line.text for line in lines[start:end])
                result += [*lines[position:start], replace(lines[start], text=text, in_margin=False, table=table)]
                break
        else:
            result += lines[position:end]
        position = end
    for line in result:
        line.words = []
    return result
