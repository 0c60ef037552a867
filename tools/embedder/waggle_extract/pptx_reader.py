"""Reads a presentation: of each slide the title, the shapes from top to bottom, and the notes."""

from collections.abc import Iterable
from typing import Any, BinaryIO

import pptx
from lxml import etree
from pptx.oxml.ns import qn
from pptx.shapes.group import GroupShape

from .markdown import Document

Shape = Any  # Which members a shape has depends on its kind.

TITLES = ("title", "ctrTitle")
# The date, footer and number are the same on every slide.
SKIPPED = ("dt", "ftr", "hdr", "sldNum")


def _placeholder(shape: Shape) -> str:
    kinds = shape.element.xpath("./*/p:nvPr/p:ph")
    return str(kinds[0].get("type", "obj")) if kinds else ""


def _write_text(document: Document, frame: Any, has_bullets: bool) -> None:
    for paragraph in frame.paragraphs:
        own = {each.tag for each in paragraph._p.xpath("./a:pPr/*")}
        if own & {qn("a:buChar"), qn("a:buAutoNum")} or (has_bullets and qn("a:buNone") not in own):
            document.item(paragraph.text, paragraph.level)
        else:
            document.paragraph(paragraph.text)


def _write_shapes(document: Document, shapes: Iterable[Shape]) -> None:
    for shape in sorted(shapes, key=lambda each: (_placeholder(each) not in TITLES, each.top or 0, each.left or 0)):
        kind = _placeholder(shape)
        if isinstance(shape, GroupShape):
            _write_shapes(document, shape.shapes)
        elif shape.has_text_frame and kind in TITLES:
            document.heading(1, shape.text_frame.text)
            document.offer_title(shape.text_frame.text if kind == "ctrTitle" else "")
        elif shape.has_text_frame and kind not in SKIPPED:
            _write_text(document, shape.text_frame, kind in ("body", "obj"))
        elif getattr(shape, "has_table", False):
            for row in shape.table.rows:
                document.row(cell.text for cell in row.cells)
        elif getattr(shape, "has_chart", False):
            if shape.chart.has_title:
                _write_text(document, shape.chart.chart_title.text_frame, False)
        else:
            _write_smart_art(document, shape)
        document.end_block()


def _write_smart_art(document: Document, shape: Shape) -> None:
    for relationship in shape.element.xpath(".//*[local-name()='relIds']/@r:dm"):
        data = etree.fromstring(shape.part.related_part(relationship).blob, etree.XMLParser(resolve_entities=False))
        for paragraph in data.iter(qn("a:p")):
            document.item("".join(paragraph.itertext(qn("a:t"), with_tail=False)))


def read_pptx(file: BinaryIO) -> Document:
    document = Document(paged=True)
    for index, slide in enumerate(pptx.Presentation(file).slides):
        if index:
            document.page_break()
        # A contentPart is ink, and has no position.
        _write_shapes(document, (shape for shape in slide.shapes if shape.element.tag != qn("p:contentPart")))
        if slide.has_notes_slide and (notes := slide.notes_slide.notes_text_frame) is not None:
            _write_text(document, notes, False)
    return document
