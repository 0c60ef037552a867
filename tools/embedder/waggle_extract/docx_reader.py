"""Reads a Word document in reading order. A footnote, a text box or a chart follows the block that anchors it."""

import re
from collections.abc import Iterator
from itertools import groupby
from typing import Any, BinaryIO

from docx.opc.constants import RELATIONSHIP_TYPE
from docx.package import Package

from .document import Document
from .docx_styles import Numbering, Styles, W, by_id, is_on, value
from .drawings import write_graphic
from .equations import omml_text
from .errors import broken
from .grid import Cell, Grid, count
from .inline import EQUATION, PLAIN, Inline, Style
from .markup_tree import Element, name_of, office_weight, parse_xml
from .numbering import labelled

CHARACTERS = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
# Properties, tracked deletions, ruby, and the copy of a drawing for old programs.
SKIPPED = {"pPr", "rPr", "sdtPr", "del", "moveFrom", "Fallback", "rt"}
CODE_STYLE = re.compile(r"\b(code|preformatted|macro)\b")


def _outermost(parent: Element, *names: str) -> Iterator[Element]:
    """Looks through content controls and tracked insertions."""
    for child in parent:
        if name_of(child) in names:
            yield child
        elif name_of(child) not in SKIPPED:
            yield from _outermost(child, *names)


def _parse(part: Any) -> Element:
    """python-docx parses only the parts that it has classes for."""
    return part.element if hasattr(part, "element") else parse_xml(part.blob)


def _form_value(field: Element) -> str:
    """A check box or a drop-down list of a legacy form has its value in no run."""
    if (box := field.find(f"{W}checkBox")) is not None:
        return "☒" if is_on(value(box, "checked") or value(box, "default")) else "☐"
    entries = [each.get(f"{W}val", "") for each in field.iter(f"{W}listEntry")]
    return "".join(entries[count(value(field, "ddList", "result"), 0) :][:1])


class _Reader:
    def __init__(self, main: Any) -> None:
        self._main = main
        self._styles = Styles(self._part(RELATIONSHIP_TYPE.STYLES))
        self._numbering = Numbering(self._part(RELATIONSHIP_TYPE.NUMBERING), self._styles)
        self._notes = {
            "footnoteReference": by_id(self._part(RELATIONSHIP_TYPE.FOOTNOTES), "footnote", "id"),
            "endnoteReference": by_id(self._part(RELATIONSHIP_TYPE.ENDNOTES), "endnote", "id"),
        }
        self._note_count = 0
        self._anchored: list[tuple[str, Element]] = []  # Only a note has a label.

    def read(self) -> Document:
        document, root = Document(), _parse(self._main)
        notes = [note for each in self._notes.values() for note in each.values()]
        document.held = sum(map(office_weight, (root, *notes)))
        self._blocks(document, root)
        if next(root.iter(f"{W}altChunk"), None) is not None:
            document.warnings.append("An inserted file was not read; open the document in Word and save it again")
        return document

    def _part(self, relationship: str) -> Element:
        try:
            return _parse(self._main.part_related_by(relationship))
        except KeyError:
            return None

    def _blocks(self, document: Document, parent: Element, is_flat: bool = False) -> None:
        """What a cell or a note anchors waits for the end of the outermost block."""
        for is_code, group in groupby(_outermost(parent, "p", "tbl"), self._is_code):
            if is_code:
                document.preformatted("\n".join(map(self._text, group)))
                continue
            for block in group:
                if name_of(block) == "p":
                    self._paragraph(document, block)
                else:
                    self._table(document, block, is_flat)
                if not is_flat:
                    self._write_anchored(document)
        if not is_flat:
            self._write_anchored(document)

    def _write_anchored(self, document: Document) -> None:
        while self._anchored:
            anchored, self._anchored = self._anchored, []
            for label, content in anchored:
                if label:
                    document.paragraph(f"{label}: {self._flat_text(content)}")
                elif name_of(content) == "txbxContent":
                    self._blocks(document, content)
                else:
                    write_graphic(document, content, self._main)

    def _is_code(self, block: Element) -> bool:
        return bool(CODE_STYLE.search(self._styles.name(block)))

    def _paragraph(self, document: Document, paragraph: Element) -> None:
        style, text = self._styles.name(paragraph), self._text(paragraph)
        # An empty or struck paragraph has a number too. One that was deleted has none.
        is_deleted = not text and paragraph.find(f"{W}pPr/{W}rPr/{W}del") is not None
        depth, label = (None if is_deleted else self._numbering.next_label(paragraph)) or (0, "")
        if style.startswith("toc ") or not text.strip():
            return
        if level := self._styles.heading_level(paragraph):
            document.heading(level, labelled(label, text))
            document.offer_title(text if style == "title" else "")
        elif label:
            document.item(text, depth, label)
        else:
            document.paragraph(text)

    def _table(self, document: Document, table: Element, is_flat: bool) -> None:
        rows = [(row, list(_outermost(row, "tc"))) for row in _outermost(table, "tr") if not value(row, "trPr", "del")]
        if all(len(cells) < 2 for _, cells in rows):  # A frame around ordinary text.
            for cell in (cell for _, cells in rows for cell in cells):
                self._blocks(document, cell, is_flat)
            return
        grid = Grid()
        for row, cells in rows:
            skipped = min(count(value(row, "trPr", "gridBefore"), 0), 63)
            grid.add_row(map(self._cell, cells), skipped, is_on(value(row, "trPr", "tblHeader")) or None)
        grid.write(document)

    def _cell(self, cell: Element) -> Cell:
        continues = value(cell, "tcPr", "vMerge") not in (None, "restart")
        return Cell(self._flat_text(cell), count(value(cell, "tcPr", "gridSpan")), continues_above=continues)

    def _flat_text(self, parent: Element) -> str:
        content = Document()
        self._blocks(content, parent, is_flat=True)
        return content.flat_text()

    def _text(self, paragraph: Element) -> str:
        inline = Inline()
        self._collect(inline, paragraph, value(paragraph, "pPr", "pStyle"), PLAIN)
        return inline.take()

    def _collect(self, inline: Inline, parent: Element, paragraph_style: str | None, style: Style) -> None:
        for child in parent:
            name = name_of(child)
            if name == "t":
                inline.add(child.text, style)
            elif name == "r":
                if not (own := self._styles.of_run(child, paragraph_style)).void:
                    self._collect(inline, child, paragraph_style, own)
            elif name in CHARACTERS:
                inline.add(CHARACTERS[name], style)
            elif name == "sym" and re.fullmatch("[0-9A-Fa-f]{1,4}", code := child.get(f"{W}char", "")):
                inline.add(chr(int(code, 16)), Style(style.script, font=child.get(f"{W}font", "")))
            elif name in ("oMath", "oMathPara"):
                inline.add(omml_text(child), EQUATION)
            elif name == "ffData":
                inline.add(_form_value(child))
            elif name in ("txbxContent", "chart", "relIds"):
                self._anchored.append(("", child))
            elif name in self._notes and (note := self._notes[name].pop(child.get(f"{W}id"), None)) is not None:
                self._note_count += 1
                self._anchored.append((f"[^{self._note_count}]", note))
                inline.add(self._anchored[-1][0])
            elif name not in SKIPPED:
                self._collect(inline, child, paragraph_style, style)


def read_docx(file: BinaryIO) -> Document:
    # Its paragraphs would leave out tracked insertions, content controls and text boxes, so this walks the XML.
    try:
        main = Package.open(file).main_document_part
    except KeyError as error:
        raise broken("The file lacks a part") from error
    return _Reader(main).read()
