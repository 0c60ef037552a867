"""Reads a workbook's sheets as tables, or one of them as CSV. A formula gives the value that was saved with it."""

import csv
import datetime
import io
import re
import zipfile
from collections.abc import Iterator
from typing import Any, BinaryIO

import openpyxl

from .errors import ExtractError
from .markdown import Document

# How Office writes a control character.
ESCAPED_CHARACTER = re.compile("_x(00[01][0-9A-Fa-f])_")
FORMULA_WITHOUT_VALUE = re.compile(rb'<c (?![^>]*t="str")[^>]*><f[^>]*>[^<]*</f>(?:<v ?/>|<v></v>)?</c>')


def _cell_text(cell: Any) -> str:
    match value := cell.value:
        case None:
            return ""
        case str():
            return ESCAPED_CHARACTER.sub(lambda found: chr(int(found[1], 16)), value).replace("\0", "")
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
        row = [_cell_text(cell) for cell in cells]
        while row and not row[-1]:
            row.pop()
        if row:
            yield row


def _sheets(file: BinaryIO) -> list[Any]:
    return list(openpyxl.load_workbook(file, read_only=True, data_only=True, keep_links=False).worksheets)


def _warnings(file: BinaryIO) -> list[str]:
    """openpyxl gives either formulas or values, and a second pass of it would double the time."""
    archive = zipfile.ZipFile(file)
    for name in archive.namelist():
        if name.startswith("xl/worksheets/"):
            with archive.open(name) as part:
                while piece := part.read(1 << 20):
                    if b"</f>" in piece and FORMULA_WITHOUT_VALUE.search(piece):
                        return ["Formulas without a saved value are empty; save the file in a spreadsheet program"]
    return []


def read_xlsx(file: BinaryIO) -> Document:
    document = Document()
    for sheet in _sheets(file):
        for index, row in enumerate(_rows(sheet)):
            if index == 0:
                document.heading(1, sheet.title)
            document.row(row)
    document.warnings += _warnings(file)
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
    return output.getvalue(), _warnings(file)
