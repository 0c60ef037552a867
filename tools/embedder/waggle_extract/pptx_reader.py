"""Reads a presentation: of each slide the title, the shapes in reading order, and the notes."""

import re
from collections import defaultdict
from collections.abc import Iterable
from typing import Any, BinaryIO

import pptx
from pptx.shapes.group import GroupShape

from .document import BULLET, Document
from .drawings import A, flat_text, paragraph_text, write_graphic
from .grid import Cell, Grid, count
from .markup_tree import Element, attribute, name_of, office_weight
from .numbering import Counters, Level
from .reading_order import in_reading_order
from .slides import add_slide, shape_box

Shape = Any  # Which members a shape has depends on its kind.

EMUS_PER_POINT = 12700
TITLES = ("title", "ctrTitle")
# The date, footer and number are the same on every slide.
SKIPPED = ("dt", "ftr", "hdr", "sldNum")
NUMBER_FORMS = {"alphaLc": "a", "alphaUc": "A", "romanLc": "i", "romanUc": "I"}
NUMBER_TEMPLATES = {"ParenBoth": "({})", "ParenR": "{})", "Plain": "{}"}


def _placeholder(shape: Shape) -> str:
    kinds = shape.element.xpath("./*/p:nvPr/p:ph")
    return str(kinds[0].get("type", "obj")) if kinds else ""


def _has_bullets(placeholder: Shape) -> bool:
    """A layout turns them off for captions, and for the heads of columns."""
    inherited = placeholder.part.slide_layout.placeholders.get(placeholder.placeholder_format.idx)
    return inherited is None or inherited.element.find(f".//{A}lvl1pPr/{A}buNone") is None


def _choose_alternatives(root: Element) -> None:
    """PowerPoint wraps a shape that holds an equation in an AlternateContent, which python-pptx does not enter."""
    for wrapper in list(root.iter("{*}AlternateContent")):
        for child in wrapper.findall("{*}Choice[1]/*"):
            wrapper.addprevious(child)
        wrapper.getparent().remove(wrapper)
    for ink in list(root.iter("{*}contentPart")):  # It has no position.
        ink.getparent().remove(ink)


def _number_level(numbering: Element, depth: int) -> Level:
    scheme = numbering.get("type", "")
    template = NUMBER_TEMPLATES.get(re.sub("^[a-z]+([LU]c)?", "", scheme), "{}.").format(f"%{depth + 1}")
    return Level(NUMBER_FORMS.get(scheme[:7], "1"), template, count(numbering.get("startAt")))


def _write_text(document: Document, body: Element, has_bullets: bool) -> None:
    counters = Counters()
    levels: defaultdict[int, Level] = defaultdict(Level)
    for paragraph in body.iter(f"{A}p"):
        if not (text := paragraph_text(paragraph)).strip():
            continue
        depth = min(count(attribute(paragraph.find(f"{A}pPr"), "lvl"), 0), 8)
        own = {name_of(each): each for each in paragraph.iterfind(f"{A}pPr/*")}
        level = _number_level(own["buAutoNum"], depth) if "buAutoNum" in own else Level()
        # Any other paragraph of the same depth ends a numbered list.
        restart, levels[depth] = None if levels[depth] == level else level.start, level
        label = counters.next_label(levels, depth, restart)
        if label != BULLET or "buChar" in own or (has_bullets and "buNone" not in own):
            document.item(text, depth, label)
        else:
            document.paragraph(text)
    document.end_list()


def _write_table(document: Document, table: Element) -> None:
    grid = Grid(lists_covered=True)
    has_header = attribute(table.find(f"{A}tblPr"), "firstRow") in ("1", "true")
    for index, row in enumerate(table.iterchildren(f"{A}tr")):
        cells = (Cell(flat_text(c), count(c.get("gridSpan")), count(c.get("rowSpan"))) for c in row.iter(f"{A}tc"))
        grid.add_row(cells, is_header=(has_header and not index) or None)
    grid.write(document)


def _write_shapes(document: Document, shapes: Iterable[Shape]) -> None:
    parts = []
    for shape in shapes:
        content, kind = Document(), _placeholder(shape)
        if isinstance(shape, GroupShape):
            _write_shapes(content, shape.shapes)
        elif not shape.has_text_frame:
            for each in shape.element.iter(f"{A}tbl", "{*}chart", "{*}relIds"):
                if name_of(each) == "tbl":
                    _write_table(content, each)
                else:
                    write_graphic(content, each, shape.part)
        elif kind not in SKIPPED:
            content.end_list()
            _write_text(content, shape.element, kind in ("body", "obj") and _has_bullets(shape))
        if content.blocks:
            lengths = (shape.left, shape.top, shape.width, shape.height)
            parts.append((shape_box(*((each or 0) / EMUS_PER_POINT for each in lengths)), content))
    for content in in_reading_order(parts):
        document.include(content)


def read_pptx(file: BinaryIO) -> Document:
    document = Document(paged=True)
    for number, slide in enumerate(pptx.Presentation(file).slides, 1):
        content = Document()
        _choose_alternatives(slide.element)
        shapes = list(slide.shapes)
        repeated = sum(office_weight(shape.element) for shape in shapes if _placeholder(shape) in SKIPPED)
        content.held = office_weight(slide.element) - repeated
        titles = [shape for shape in shapes if shape.has_text_frame and _placeholder(shape) in TITLES]
        title = " ".join(flat_text(shape.element) for shape in titles)
        document.offer_title(title if "ctrTitle" in map(_placeholder, titles) else "")
        _write_shapes(content, (shape for shape in shapes if shape not in titles))
        if slide.has_notes_slide:
            _choose_alternatives(slide.notes_slide.element)
            if (notes := slide.notes_slide.notes_placeholder) is not None:
                _write_text(content, notes.element, False)
        add_slide(document, number, title, slide.element.get("show") in ("0", "false"), content)
    return document
