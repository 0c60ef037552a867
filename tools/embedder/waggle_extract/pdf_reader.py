"""Gets the lines of a PDF's pages and its outline from PDFium."""

import contextlib
import ctypes
import math
import re
from collections import defaultdict
from itertools import groupby
from typing import Any, BinaryIO

import pypdfium2
from pypdfium2 import raw

from .errors import ExtractError, broken, encrypted
from .markdown import TEXT_BYTES_MAX, Document, one_line
from .pdf_layout import HYPHEN, Bookmark, Line, write_pages

# PDFium replaces a hyphen at the end of a line, and the line break, with one of these two characters.
LINE = re.compile("[^\r\n\x02\ufffe]+[\x02\ufffe]?")
MONOSPACE_FONT = re.compile(rb"mono(?!type)|courier|consol|menlo|cmtt|sftt|typewriter", re.I)
LIGATURES = str.maketrans({"ﬀ": "ff", "ﬁ": "fi", "ﬂ": "fl", "ﬃ": "ffi", "ﬄ": "ffl"})
LEADER = re.compile(r"(?: ?\.){6,} ?")  # The dots in a table of contents.
MARGIN_SHARE = 0.08
RANGES_MAX = 50


def _is_monospace(characters: Any, index: int) -> bool:
    name = ctypes.create_string_buffer(256)
    raw.FPDFText_GetFontInfo(characters, index, name, len(name), None)
    return bool(MONOSPACE_FONT.search(name.value))


def _line(characters: Any, text: str, first: int, last: int, page_box: tuple[float, ...]) -> Line:
    """Positions are measured along and across the text's direction, so that rotated pages read like others."""
    matrix, x, y, box = raw.FS_MATRIX(), ctypes.c_double(), ctypes.c_double(), raw.FS_RECTF()
    middle = (first + last) // 2
    middle -= middle > first and raw.FPDFText_IsGenerated(characters, middle) == 1
    raw.FPDFText_GetMatrix(characters, middle, matrix)
    size = abs(raw.FPDFText_GetFontSize(characters, middle)) * math.hypot(matrix.c, matrix.d)
    angle = math.atan2(matrix.b, matrix.a)
    cos, sin = math.cos(angle), math.sin(angle)
    raw.FPDFText_GetCharOrigin(characters, first, x, y)
    raw.FPDFText_GetLooseCharBox(characters, last, box)
    _, bottom, _, top = page_box
    return Line(
        text=text,
        left=x.value * cos + y.value * sin,
        right=max(box.left * cos, box.right * cos) + max(box.top * sin, box.bottom * sin),
        y=y.value * cos - x.value * sin,
        size=max(round(size, 1), 1),
        monospace=all(_is_monospace(characters, index) for index in (first, middle, last)),
        in_margin=min(y.value - bottom, top - y.value) < (top - bottom) * MARGIN_SHARE,
    )


def _lines(page: Any) -> list[Line]:
    characters, page_box = page.get_textpage(), page.get_bbox()
    text = characters.get_text_range(errors="replace")
    lines = []
    pairs = 0  # PDFium counts UTF-16 units, of which some characters have two.
    for found in LINE.finditer(text):
        whole = found[0]
        start = found.start() + pairs + len(whole) - len(whole.lstrip())
        pairs += len(whole.encode("utf-16-le")) // 2 - len(whole)
        end = found.start() + pairs + len(whole.rstrip()) - 1
        if content := one_line(LEADER.sub(" … ", whole)).translate(LIGATURES):
            first, last = (raw.FPDFText_GetCharIndexFromTextIndex(characters.raw, index) for index in (start, end))
            content += HYPHEN if whole.endswith(("\x02", "\ufffe", HYPHEN)) else ""
            lines.append(_line(characters.raw, content, first, last, page_box))
    return lines


def _outline(pdf: Any) -> dict[int, list[Bookmark]]:
    by_page = defaultdict(list)
    for entry in pdf.get_toc():
        try:
            target, title = entry.get_dest(), one_line(entry.get_title())
        except UnicodeError:
            continue
        if title and target and (page := target.get_index()) is not None:
            mode, position = target.get_view()
            tops = {raw.PDFDEST_VIEW_XYZ: position[1:2], raw.PDFDEST_VIEW_FITH: position[:1]}.get(mode)
            by_page[page].append(Bookmark(entry.level + 1, title, tops[0] if tops and tops[0] else math.inf))
    return by_page


def _page_list(numbers: list[int]) -> str:
    runs = [[number for _, number in run] for _, run in groupby(enumerate(numbers), lambda pair: pair[1] - pair[0])]
    names = [str(run[0]) if len(run) == 1 else f"{run[0]}-{run[-1]}" for run in runs]
    more = " and others" if len(names) > RANGES_MAX else ""
    return f"{'page' if len(numbers) == 1 else 'pages'} {', '.join(names[:RANGES_MAX])}{more}"


def read_pdf(file: BinaryIO) -> Document:
    try:
        pdf = pypdfium2.PdfDocument(file)
    except pypdfium2.PdfiumError as error:
        if error.err_code in (raw.FPDF_ERR_PASSWORD, raw.FPDF_ERR_SECURITY):
            raise encrypted() from error
        raise broken("The PDF is damaged or incomplete") from error
    pages: list[list[Line]] = []
    scanned, damaged = [], []
    length = 0
    for number in range(1, len(pdf) + 1):
        try:
            page = pdf[number - 1]
            lines = _lines(page)
            if not lines and next(page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]), None):
                scanned.append(number)
            page.close()
        except pypdfium2.PdfiumError:
            lines = []
            damaged.append(number)
        pages.append(lines)
        length += sum(len(line.text) for line in lines)
        if length > 2 * TEXT_BYTES_MAX:  # Enough for the document to refuse it.
            break
    if scanned and not length:
        raise ExtractError("scanned", "The PDF has images but no text; add a text layer with an OCR program")
    if damaged and not length:
        raise broken("The PDF's pages are damaged")
    document = Document(paged=True)
    if scanned:
        document.warnings.append(f"There are images but no text on {_page_list(scanned)}; add a text layer with OCR")
    if damaged:
        document.warnings.append(f"The PDF is damaged on {_page_list(damaged)}; save or download it again")
    with contextlib.suppress(UnicodeError):
        document.offer_title(pdf.get_metadata_value("Title"))
    write_pages(document, pages, _outline(pdf))
    return document
