"""Reads a workbook's sheets as tables, or one of them as CSV. A formula gives the value that was saved with it."""

import csv
import datetime
import io
import re
from collections.abc import Iterator
from functools import partial
from typing import Any, BinaryIO

import openpyxl
from openpyxl.cell.rich_text import CellRichText
from openpyxl.utils import range_boundaries
from openpyxl.worksheet import _read_only, _reader

from .document import Document, weight
from .errors import ExtractError
from .grid import Cell
from .inline import Inline, Script, Style
from .number_formats import shown_number
from .sheets import add_sheet, with_iso_date

# How Office writes a control character.
ESCAPED_CHARACTER = re.compile("_x(00[01][0-9A-Fa-f])_")
FORMULA_WITHOUT_VALUE = re.compile(rb'<c (?![^>]*t="str")[^>]*><f[^>]*>[^<]*</f>(?:<v ?/>|<v></v>)?</c>')
MERGED_RANGE = re.compile(rb"""mergeCell ref=["']([A-Z]+\d+:[A-Z]+\d+)["']""")
SCRIPTS = {"superscript": Script.RAISED, "subscript": Script.LOWERED}
UNSAVED_FORMULAS = "Formulas without a saved value are empty; save the file in a spreadsheet program"
EMPTY = Cell()

Spans = dict[tuple[int, int], tuple[int, int]]  # The columns and rows of a merged range, by its first row and column.


def _unescaped(text: str) -> str:
    return ESCAPED_CHARACTER.sub(lambda found: chr(int(found[1], 16)), text).replace("\0", "")


def _raw_text(cell: Any) -> str:
    """For records, whose values programs read."""
    match value := cell.value:
        case None:
            return ""
        case str():
            return _unescaped(value)
        case bool():
            return "true" if value else "false"
        case int() | float() if abs(value) < 1e18 and value == int(value):
            # Postal codes and article numbers get their leading zeros from a format such as 00000.
            digits = cell.number_format or ""
            return str(int(value)).zfill(0 if digits.strip("0") else len(digits))
        case datetime.datetime() if value.time() == datetime.time() and "h" not in cell.number_format.lower():
            return value.date().isoformat()
        case datetime.date() | datetime.time():
            return value.isoformat()
        case datetime.timedelta():
            minutes, seconds = divmod(round(abs(value.total_seconds())), 60)
            return f"{'-' if value.days < 0 else ''}{minutes // 60:02}:{minutes % 60:02}:{seconds:02}"
    return str(value)


def _rows(sheet: Any) -> Iterator[list[str]]:
    """Those with a value, up to their last one."""
    sheet.reset_dimensions()  # Some programs state a wrong size.
    for cells in sheet.iter_rows():
        row = [_raw_text(cell) for cell in cells]
        while row and not row[-1]:
            row.pop()
        if row:
            yield row


def _rich_text(cell: Any) -> str:
    inline = Inline()
    for run in cell.value:
        if isinstance(run, str):
            inline.add(run, Style(void=bool(cell.font.strike)))
        else:
            script = SCRIPTS.get(run.font.vertAlign, Script.NORMAL)
            inline.add(run.text, Style(script, bool(run.font.strike), run.font.rFont or ""))
    return _unescaped(inline.take())


def _shown_text(cell: Any) -> str:
    match value := cell.value:
        case CellRichText():
            return _rich_text(cell)
        case _ if cell.font.strike:
            return ""
        case str() | bool() | datetime.timedelta():
            return _raw_text(cell)
        case datetime.date():
            return with_iso_date(shown_number(value, cell.number_format), value.isoformat()[:10])
    return shown_number(value, cell.number_format)


def _shown_rows(document: Document, sheet: Any, spans: Spans) -> Iterator[list[Cell]]:
    sheet.reset_dimensions()
    for row, cells in enumerate(sheet.iter_rows(), 1):
        document.held += sum(weight(cell.value) for cell in cells if isinstance(cell.value, str))
        yield [
            EMPTY if cell.value is None else Cell(_shown_text(cell), *spans.get((row, column), (1, 1)))
            for column, cell in enumerate(cells, 1)
        ]


def _sheets(file: BinaryIO, rich_text: bool = False) -> list[Any]:
    # When it streams, openpyxl passes `rich_text` on for shared strings, but not for those that are in their cells.
    _read_only.WorkSheetParser = partial(_reader.WorkSheetParser, rich_text=rich_text)
    book = openpyxl.load_workbook(file, read_only=True, data_only=True, keep_links=False, rich_text=rich_text)
    return list(book.worksheets)


def _scan(sheet: Any) -> tuple[Spans, list[str]]:
    """The merged ranges and the warnings. A streaming openpyxl tells of neither, and any other needs much memory."""
    spans: Spans = {}
    has_unsaved, tail = False, b""
    with sheet._get_source() as part:
        while piece := part.read(1 << 20):
            piece, tail = tail + piece, piece[-4096:]
            has_unsaved |= b"</f>" in piece and bool(FORMULA_WITHOUT_VALUE.search(piece))
            for reference in MERGED_RANGE.findall(piece):
                left, top, right, bottom = range_boundaries(reference.decode())
                spans[top, left] = (right - left + 1, bottom - top + 1)
    return spans, [UNSAVED_FORMULAS] * has_unsaved


def read_xlsx(file: BinaryIO) -> Document:
    document = Document()
    for sheet in _sheets(file, rich_text=True):
        spans, warnings = _scan(sheet)
        document.warnings = document.warnings or warnings
        add_sheet(document, sheet.title, sheet.sheet_state != "visible", _shown_rows(document, sheet, spans))
    return document


def _choose(sheets: list[Any], name: str | None) -> Any:
    if name is None:
        sheets = [sheet for sheet in sheets if next(_rows(sheet), None)]
        if len(sheets) < 2:
            return sheets[0] if sheets else None
        problem = "Several sheets have data"
    else:
        for sheet in sheets:
            if sheet.title.casefold() == name.casefold():
                return sheet
        problem = f"There is no sheet {name!r}"
    raise ExtractError("broken", f"{problem}; choose one with --sheet: {', '.join(repr(s.title) for s in sheets)}")


def sheet_as_csv(file: BinaryIO, name: str | None) -> tuple[str, list[str]]:
    """The CSV and the warnings. Every record has the same number of fields."""
    sheet = _choose(_sheets(file), name)
    # A string for each row takes a fraction of the memory of one for each cell.
    rows = ["\0".join(row) for row in _rows(sheet)] if sheet else []
    width = max((row.count("\0") + 1 for row in rows), default=0)
    margin = min((len(row) - len(row.lstrip("\0")) for row in rows), default=0)
    output = io.StringIO(newline="")
    csv.writer(output).writerows((row.split("\0") + [""] * width)[margin:width] for row in rows)
    return output.getvalue(), _scan(sheet)[1] if sheet else []
