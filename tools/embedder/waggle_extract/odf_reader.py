"""Reads OpenDocument text, presentations and spreadsheets. A note or a frame follows the block that anchors it."""

import re
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import BinaryIO

from .document import Document, weight
from .equations import mathml_text
from .errors import encrypted
from .grid import Cell, Grid, count
from .inline import EQUATION, PLAIN, Inline, Style
from .markup_tree import Element, attribute, name_of, parse_xml
from .numbering import Counters, Level, labelled
from .odf_styles import Styles
from .reading_order import Box, in_reading_order
from .sheets import add_sheet, with_iso_date
from .slides import add_slide, shape_box

# Deleted text, comments, ruby, descriptions of pictures, and what only repeats the headings.
SKIPPED = {"tracked-changes", "annotation", "ruby-text", "title", "desc", "image", "table-of-content", "number", ""}
REPEATED_ON_SLIDES = ("footer", "header", "date-time", "page-number")
CHARACTERS = {"tab": "\t", "line-break": "\n"}
DRAWING = "{urn:oasis:names:tc:opendocument:xmlns:drawing:1.0}"
TEXT = "{urn:oasis:names:tc:opendocument:xmlns:text:1.0}"
POINTS = {"cm": 72 / 2.54, "mm": 72 / 25.4, "in": 72, "pt": 1, "pc": 12, "px": 0.75}
COLUMNS_MAX, ROWS_MAX = 16384, 1 << 20


@dataclass
class _List:
    levels: dict[int, Level]
    counters: Counters = field(default_factory=Counters)


def _box(shape: Element) -> Box:
    """A group has no position of its own."""
    placed = next((each for each in shape.iter(f"{DRAWING}*") if attribute(each, "x")), shape)
    lengths = (re.fullmatch(r"(-?\d+\.?\d*)(\w\w)", attribute(placed, name)) for name in ("x", "y", "width", "height"))
    return shape_box(*(float(found[1]) * POINTS.get(found[2], 1) if found else 0 for found in lengths))


def _rows(parent: Element, is_header: bool | None = None) -> Iterator[tuple[Element, bool | None]]:
    for child in parent:
        if name_of(child) == "table-row":
            yield child, is_header
        elif name_of(child) in ("table-header-rows", "table-rows", "table-row-group"):
            yield from _rows(child, name_of(child) == "table-header-rows" or is_header)


class _Reader:
    def __init__(self, archive: zipfile.ZipFile) -> None:
        self._archive = archive
        self._root = parse_xml(archive.read("content.xml"))
        self._styles = Styles(*(each for each in (self._part("styles.xml"), self._root) if each is not None))
        self._outline = Counters()
        self._lists: dict[str, _List] = {}  # By id, and the last one of each style by the style's name.
        self._anchored: list[tuple[str, Element]] = []  # Only a note has a label.
        self._note_count = 0

    def read(self) -> Document:
        body = self._root.find("{*}body/*")
        kind = name_of(body)
        document = Document(paged=kind in ("presentation", "drawing"))
        if document.paged:
            for number, page in enumerate(body.iterchildren("{*}page"), 1):
                self._slide(document, number, page)
        elif kind == "spreadsheet":
            for table in body.iterchildren("{*}table"):
                is_hidden = self._styles.properties(table).get("display") == "false"
                add_sheet(document, attribute(table, "name"), is_hidden, (cells for cells, _ in self._cells(table)))
                self._write_anchored(document)
        else:
            self._blocks(document, body)
        document.held = sum(weight(text) for text in body.xpath(".//t:*/text()", namespaces={"t": TEXT[1:-1]}))
        if (meta := self._part("meta.xml")) is not None:
            titles, document.title = (meta.findtext("*/{*}title", ""), document.title), ""
            for title in titles:
                document.offer_title(title)
        return document

    def _part(self, name: str) -> Element:
        try:
            return parse_xml(self._archive.read(name))
        except KeyError:
            return None

    def _slide(self, document: Document, number: int, page: Element) -> None:
        content, title, parts = Document(), "", []
        for shape in page.iterchildren(f"{DRAWING}*"):
            part, kind = Document(), attribute(shape, "class")
            part.end_list()
            if kind not in REPEATED_ON_SLIDES:
                self._blocks(part, shape)
            if kind == "title":
                title += f" {part.flat_text()}"
            elif part.blocks:
                parts.append((_box(shape), part))
        for part in in_reading_order(parts):
            content.include(part)
        for frame in page.iterfind("{*}notes/{*}frame"):
            if attribute(frame, "class") not in REPEATED_ON_SLIDES:
                self._blocks(content, frame)
        add_slide(document, number, title, self._styles.properties(page).get("visibility") == "hidden", content)

    def _blocks(self, document: Document, parent: Element, style: Style = PLAIN, is_flat: bool = False) -> None:
        for child in parent:
            self._block(document, child, style, is_flat)
            if not is_flat:
                self._write_anchored(document)

    def _block(self, document: Document, element: Element, style: Style, is_flat: bool) -> None:
        match name := name_of(element):
            case "p" | "h":
                self._paragraph(document, element, style)
            case "list":
                self._list(document, element, style, self._continued(element), 0)
                document.end_list()
            case "table":
                self._table(document, element, is_flat)
            case "object":
                self._object(document, element)
            case _ if name not in SKIPPED and attribute(element, "display") != "none":
                self._blocks(document, element, style, is_flat)

    def _write_anchored(self, document: Document) -> None:
        while self._anchored:
            anchored, self._anchored = self._anchored, []
            for label, content in anchored:
                if label:
                    document.paragraph(f"{label}: {self._flat_text(content)}")
                else:
                    self._blocks(document, content)

    def _paragraph(self, document: Document, element: Element, style: Style, label: str = "", depth: int = 0) -> None:
        inline = Inline()
        self._collect(inline, element, self._styles.of_text(element, style))
        text, names = inline.take(), self._styles.lineage(attribute(element, "style-name"))
        if name_of(element) == "h":
            level = count(attribute(element, "outline-level"))
            if not label and attribute(element, "is-list-header") != "true":
                label = self._outline.next_label(self._styles.outline, level - 1)
            document.heading(level, text.strip() and labelled(label, text))
        elif "Title" in names:
            document.heading(1, text)
            document.offer_title(text)
        elif "Preformatted_20_Text" in names:
            document.preformatted(text)
        elif label:
            document.item(text, depth, label)
        else:
            document.paragraph(text)

    def _continued(self, element: Element) -> _List:
        name = attribute(element, "style-name")
        continues = name if attribute(element, "continue-numbering") == "true" else ""
        earlier = self._lists.get(attribute(element, "continue-list") or continues or "/")
        found = _List(self._styles.lists.get(name, {}), earlier.counters if earlier else Counters())
        self._lists[name] = self._lists[attribute(element, "id")] = found
        return found

    def _list(self, document: Document, element: Element, style: Style, owner: _List, depth: int) -> None:
        for item in element:
            for index, child in enumerate(each for each in item if name_of(each) not in ("soft-page-break", "number")):
                if name_of(child) == "list":
                    self._list(document, child, style, owner, depth + 1)
                elif index == 0 and name_of(item) == "list-item":
                    start = attribute(item, "start-value")
                    label = owner.counters.next_label(owner.levels, depth, count(start) if start else None)
                    self._paragraph(document, child, style, label, depth)
                else:
                    self._block(document, child, style, is_flat=True)

    def _table(self, document: Document, table: Element, is_flat: bool = False) -> None:
        if table.find(".//{*}table-row/*[2]") is None:  # A frame around ordinary text.
            self._blocks(document, table, is_flat=is_flat)
            return
        grid = Grid(lists_covered=True)
        for cells, is_header in self._cells(table):
            grid.add_row(cells, is_header=is_header)
        grid.write(document)

    def _cells(self, table: Element) -> Iterator[tuple[list[Cell], bool | None]]:
        """A sheet ends with an empty row that is repeated a million times."""
        for row, is_header in _rows(table):
            cells: list[Cell] = []
            empty = 0
            for element in row:
                cell, times = self._cell(element), count(attribute(element, "number-columns-repeated"))
                if cell.text:
                    cells += [Cell()] * min(empty, COLUMNS_MAX) + [cell] * min(times, COLUMNS_MAX)
                empty = 0 if cell.text else empty + times
            for _ in range(min(count(attribute(row, "number-rows-repeated")), ROWS_MAX if cells else 100)):
                yield cells, is_header

    def _cell(self, element: Element) -> Cell:
        text = self._flat_text(element, self._styles.of_text(element, PLAIN)) if len(element) else ""
        if date := attribute(element, "date-value"):
            text = with_iso_date(text, date[:10])
        columns, rows = (count(attribute(element, f"number-{each}-spanned")) for each in ("columns", "rows"))
        return Cell(text, columns, rows)

    def _embedded(self, reference: Element) -> Element:
        return self._part(f"{attribute(reference, 'href').removeprefix('./').rstrip('/')}/content.xml")

    def _object(self, document: Document, reference: Element) -> None:
        """A formula, or a chart with its titles and its data."""
        root = self._embedded(reference)
        if root is not None and name_of(root) == "math":
            document.paragraph(mathml_text(root))
        elif root is not None:
            for each in root.iter("{*}object"):  # An object could name itself.
                each.attrib.clear()
            for title in root.iterfind(".//{*}title/{*}p"):
                self._paragraph(document, title, PLAIN)
            for table in root.iter("{*}table"):
                self._table(document, table)

    def _flat_text(self, parent: Element, style: Style = PLAIN) -> str:
        content = Document()
        for child in parent:
            if name_of(child) == "frame":
                self._anchored.append(("", child))
            else:
                self._block(content, child, style, is_flat=True)
        return content.flat_text()

    def _collect(self, inline: Inline, parent: Element, style: Style) -> None:
        inline.add(re.sub(r"[\n\t ]+", " ", parent.text or ""), style)
        for child in parent:
            name = name_of(child)
            if name == "s":
                inline.add(" " * min(count(attribute(child, "c")), 200), style)
            elif name in CHARACTERS:
                inline.add(CHARACTERS[name], style)
            elif name == "note":
                self._note_count += 1
                self._anchored += [(f"[^{self._note_count}]", body) for body in child.iterchildren("{*}note-body")]
                inline.add(f"[^{self._note_count}]")
            elif name and child.tag.startswith(DRAWING):
                self._drawing(inline, child)
            elif name not in SKIPPED or child.tag == f"{TEXT}title":
                self._collect(inline, child, self._styles.of_text(child, style))
            inline.add(re.sub(r"[\n\t ]+", " ", child.tail or ""), style)

    def _drawing(self, inline: Inline, shape: Element) -> None:
        reference = shape.find("{*}object")
        root = None if reference is None else self._embedded(reference)
        if root is not None and name_of(root) == "math":
            inline.add(mathml_text(root), EQUATION)
        else:
            self._anchored.append(("", shape))


def read_odf(file: BinaryIO) -> Document:
    archive = zipfile.ZipFile(file)
    manifest = "META-INF/manifest.xml"
    if manifest in archive.namelist() and b"encryption-data" in archive.read(manifest):
        raise encrypted()
    return _Reader(archive).read()
