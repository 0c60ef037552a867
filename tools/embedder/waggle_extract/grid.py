"""The table grid of all formats: it keeps each value under its column, and finds the header."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from .document import Document, Table, one_line
from .errors import TEXT_BYTES_MAX, too_large

COLUMN_SPAN_MAX = 1000
HEADER_ROWS_MAX = 4
HEADER_CHARACTERS_MAX = 2000
# An amount, a date or a time, with its signs and currency.
FIGURE = re.compile(r"[\W_]*\d[\d\W_]*")
YEARS = re.compile(r"(19|20)\d\d([-–/]\d\d(\d\d)?)?")

Slots = dict[int, str | None]  # By column. None continues the cell to its left.


@dataclass(slots=True)
class Cell:
    text: str = ""
    columns: int = 1
    rows: int = 1
    continues_above: bool = False  # Word and RTF mark the lower cells of a span, not its length.


@dataclass(slots=True)
class _Row:
    slots: Slots
    is_header: bool | None

    def values(self) -> dict[int, str]:
        return {column: text for column, text in self.slots.items() if text}

    def spread(self) -> dict[int, str]:
        """A cell's text in each of its columns."""
        texts: dict[int, str] = {}
        for column, text in sorted(self.slots.items()):
            texts[column] = text or texts.get(column - 1, "")
        return texts


def is_value(text: str) -> bool:
    """A figure that is unlikely to name a column."""
    return bool(FIGURE.fullmatch(text)) and not YEARS.fullmatch(text)


def count(text: str | None, default: int = 1) -> int:
    """A number in an attribute, which may be missing or nonsense."""
    return int(text) if text and re.fullmatch(r"\s*\d{1,9}\s*", text) else default


class Grid:
    """A value that spans rows is repeated in each. One that spans columns is in the first, unless it heads them."""

    def __init__(self, lists_covered: bool = False) -> None:
        """With `lists_covered`, a row also has a cell for each position that a span covers."""
        self.header: dict[int, str] = {}  # By column, after `write`.
        self._lists_covered = lists_covered
        self._rows: list[_Row] = []
        self._spans: list[tuple[int, Slots]] = []  # Each with the number of rows that it has yet to cover.
        self._above: Slots = {}
        self._characters = 0

    def add_row(self, cells: Iterable[Cell], skipped: int = 0, is_header: bool | None = None) -> None:
        """`is_header` is None if the file does not say."""
        slots = {column: text for _, span in self._spans for column, text in span.items()}
        self._spans = [(rows - 1, span) for rows, span in self._spans if rows > 1]
        column, has_own_text = skipped, False
        for cell in cells:
            while column in slots and not self._lists_covered:
                column += 1
            width = min(max(cell.columns, 1), COLUMN_SPAN_MAX)
            if column not in slots:
                text = cell.text and one_line(cell.text)
                has_own_text |= bool(text)
                text = text or (cell.continues_above and self._above.get(column)) or ""
                if text or width > 1 or cell.rows > 1:
                    span: Slots = dict.fromkeys(range(column, column + width), None if text else "")
                    span[column] = text
                    slots |= span
                    self._characters += len(text) * (1 + cell.continues_above)
                    if cell.rows > 1:
                        self._spans.append((cell.rows - 1, span))
            column += 1 if self._lists_covered else width
        self._above = {column: text for column, text in slots.items() if text != ""}
        if has_own_text:
            self._rows.append(_Row(self._above, is_header))
        if self._characters > TEXT_BYTES_MAX:
            raise too_large()

    def end_spans(self) -> None:
        self._spans = []

    def write(self, document: Document) -> None:
        rows = self._rows[self._write_titles(document) :]
        if not rows:
            return
        heads = _header_rows(rows)
        spread = [row.spread() for row in rows[:heads]]
        body = [row.slots for row in rows[heads:]]
        used = {column for row in rows for column, text in row.slots.items() if text}
        if len(used) * len(rows) * 3 > TEXT_BYTES_MAX:
            raise too_large()
        if heads:
            self.header = {c: " ".join(dict.fromkeys(filter(None, (each.get(c) for each in spread)))) for c in used}
            body.insert(0, dict(self.header))
        columns = sorted(used)
        document.add(Table([[slots.get(column) or "" for column in columns] for slots in body], heads > 0))

    def _write_titles(self, document: Document) -> int:
        """Rows with one text above the header are the table's title. Returns how many there are."""
        first_full = next((index for index, row in enumerate(self._rows) if len(row.values()) > 1), 0)
        for index, row in enumerate(self._rows[:first_full]):
            ((column, text),) = row.values().items()
            below = self._rows[first_full].slots
            if column > min(min(each.slots) for each in self._rows[: first_full + 2]) and (
                len(row.slots) > 1 or len(below) < 3
            ):
                return index
            document.paragraph(text)
        return first_full


def _header_rows(rows: list[_Row]) -> int:
    if len(rows) < 2 or rows[0].is_header is False or len("".join(rows[0].values().values())) > HEADER_CHARACTERS_MAX:
        return 0
    stated = next((index for index, row in enumerate(rows) if not row.is_header), 1)
    if not stated and _is_record(rows[0].values(), rows[1].values()):
        return 0
    heads = stated if 0 < stated <= HEADER_ROWS_MAX else 1
    while heads < min(HEADER_ROWS_MAX, len(rows) - 1) and _subdivides(rows[heads], rows[heads - 1]):
        heads += 1
    return heads


def _is_record(first: dict[int, str], second: dict[int, str]) -> bool:
    """A first row that is a field with its value, or like the second, would mislead as the header of the others."""
    if first[min(first)].endswith(":") and not first[max(first)].endswith(":"):
        return True
    shared = first.keys() & second.keys()
    has_values = any(is_value(first[column]) for column in shared)
    return has_values and all(bool(FIGURE.fullmatch(first[c])) == bool(FIGURE.fullmatch(second[c])) for c in shared)


def _subdivides(row: _Row, above: _Row) -> bool:
    """Whether the row only names the columns that cells of the header above span."""
    # Programs that cannot merge cells repeat the name.
    covered = (column for column, text in above.slots.items() if text in (None, above.slots.get(column - 1)))
    spanned = {column - step for column in covered for step in (0, 1)}
    own = {column: text for column, text in row.values().items() if text != above.slots.get(column)}
    names = {column for column, text in own.items() if not is_value(text)}
    is_repeated = None not in above.slots.values()  # Then every column has a name in both rows.
    fits = (column in spanned or column not in above.slots or is_repeated for column in own)
    return len(names & spanned) > 1 and names == own.keys() and all(fits)
