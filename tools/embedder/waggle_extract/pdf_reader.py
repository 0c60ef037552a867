"""Reads a PDF: its text layer, and by OCR the pages that have none to speak of."""

import contextlib
import math
from collections import defaultdict
from typing import Any, BinaryIO

import pypdfium2
from pypdfium2 import raw

from .document import Document, one_line
from .errors import TEXT_BYTES_MAX, broken, encrypted, too_large
from .ocr import IMAGE_SIDE_MAX
from .pdf_aligned_tables import with_aligned_tables
from .pdf_forms import add_entries
from .pdf_graphics import read_graphics
from .pdf_headings import Bookmark
from .pdf_layout import write_pages
from .pdf_lines import Line
from .pdf_ruled_tables import with_ruled_tables
from .pdf_text import read_text
from .scans import page_list, read_scans

STAMP_CHARACTERS_MAX = 200
LABEL_CHARACTERS_MAX = 16  # The node takes 64 bytes.
OUTLINED_PATHS_MIN = 100  # Text that was converted to curves.
GARBLED_SHARE, GARBLED_CHARACTERS_MIN = 0.25, 40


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


def _labels(pdf: Any) -> list[str]:
    try:
        labels = [one_line(pdf.get_page_label(index))[:LABEL_CHARACTERS_MAX] for index in range(len(pdf))]
    except UnicodeError:
        return []
    return labels if any(label not in ("", str(number)) for number, label in enumerate(labels, 1)) else []


class _Pages:
    """The lists have the numbers of pages."""

    def __init__(self) -> None:
        self.lines: list[list[Line]] = []
        self.scanned: list[int] = []
        self.partly_garbled: list[int] = []
        self.damaged: list[int] = []

    def read(self, pdf: Any, number: int) -> None:
        try:
            with contextlib.closing(pdf[number - 1]) as page:
                self.lines.append(self._lines(page, number))
        except pypdfium2.PdfiumError:
            self.lines.append([])
            self.damaged.append(number)

    def _lines(self, page: Any, number: int) -> list[Line]:
        graphics = read_graphics(page)
        text = read_text(page, graphics.horizontal)
        if text.garbled > GARBLED_SHARE * text.characters:
            self.scanned.append(number)
            return with_aligned_tables(text.legible)
        if text.garbled >= GARBLED_CHARACTERS_MIN:
            self.partly_garbled.append(number)
        is_picture = graphics.image_area > 0.5 * math.prod(page.get_size())
        is_drawn = not text.characters and (graphics.image_area or graphics.paths >= OUTLINED_PATHS_MIN)
        if is_drawn or (is_picture and text.characters < STAMP_CHARACTERS_MAX):
            self.scanned.append(number)
        add_entries(page, text.lines)
        return with_aligned_tables(with_ruled_tables(text.lines, graphics) if text.is_upright else text.lines)


def _picture(pdf: Any, number: int) -> Any:
    with contextlib.closing(pdf[number - 1]) as page:
        return page.render(scale=IMAGE_SIDE_MAX / max(page.get_size()), may_draw_forms=False).to_pil()


def read_pdf(file: BinaryIO) -> Document:
    try:
        pdf = pypdfium2.PdfDocument(file)
    except pypdfium2.PdfiumError as error:
        if error.err_code in (raw.FPDF_ERR_PASSWORD, raw.FPDF_ERR_SECURITY):
            raise encrypted() from error
        raise broken("The PDF is damaged or incomplete") from error
    pdf.init_forms()
    document, pages, length = Document(paged=True), _Pages(), 0
    for number in range(1, len(pdf) + 1):
        pages.read(pdf, number)
        length += sum(len(line.text) for line in pages.lines[-1])
        if length > 2 * TEXT_BYTES_MAX:
            raise too_large()
    if pages.damaged and not length and not pages.scanned:
        raise broken("The PDF's pages are damaged")
    with contextlib.suppress(UnicodeError):
        document.offer_title(pdf.get_metadata_value("Title"))
    if pdf.get_formtype() == raw.FORMTYPE_XFA_FULL:
        document.warnings.append("The PDF is an XFA form, whose content was not read; print it to a new PDF")
    # The process for OCR shares the file's position, so nothing is read from the file after it.
    outline, document.page_labels = _outline(pdf), _labels(pdf)
    scans = read_scans(pages.scanned, lambda number: _picture(pdf, number), pages.lines)
    scans.report(document, has_text=any(pages.lines))
    if pages.partly_garbled:
        where = page_list(pages.partly_garbled)
        document.warnings.append(f"A font on {where} does not say what its characters are; export the PDF again")
    if pages.damaged:
        document.warnings.append(f"The PDF is damaged on {page_list(pages.damaged)}; save or download it again")
    write_pages(document, pages.lines, outline)
    return document
