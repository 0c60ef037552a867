"""Reads a Word document in reading order. A footnote or a text box follows the block that anchors it."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import groupby
from typing import Any, BinaryIO

from docx.opc.constants import RELATIONSHIP_TYPE
from docx.oxml.ns import nsmap
from docx.package import Package
from lxml import etree

from .errors import ExtractError
from .markdown import Document

Element = Any  # lxml has no annotations.

W = f"{{{nsmap['w']}}}"
VALUE = f"{W}val"
CHARACTERS = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
# Properties, tracked deletions, and the copy of a drawing for old programs.
SKIPPED = {"pPr", "rPr", "sdtPr", "del", "moveFrom", "Fallback", "rt"}
CODE_STYLE = re.compile(r"\b(code|preformatted|macro)\b")


def _name(element: Element) -> str:
    return element.tag.rpartition("}")[2] if isinstance(element.tag, str) else ""


def _value(element: Element, *path: str) -> str | None:
    found = element.find("/".join(W + step for step in path))
    return None if found is None else str(found.get(VALUE, "true"))


def _outermost(parent: Element, *names: str) -> Iterator[Element]:
    """Looks through content controls and tracked insertions."""
    for child in parent:
        if _name(child) in names:
            yield child
        elif _name(child) not in SKIPPED:
            yield from _outermost(child, *names)


class _Reader:
    def __init__(self, main: Any) -> None:
        self.document = Document()
        self._main = main
        self._styles = self._part(RELATIONSHIP_TYPE.STYLES, "style", "styleId")
        self._lists = self._part(RELATIONSHIP_TYPE.NUMBERING, "num", "numId")
        self._list_formats = self._part(RELATIONSHIP_TYPE.NUMBERING, "abstractNum", "abstractNumId")
        self._notes = {
            "footnoteReference": self._part(RELATIONSHIP_TYPE.FOOTNOTES, "footnote", "id"),
            "endnoteReference": self._part(RELATIONSHIP_TYPE.ENDNOTES, "endnote", "id"),
        }
        self._note_count = 0
        self._item_counts: Counter[tuple[str, int]] = Counter()
        self._anchored: list[tuple[str, Element]] = []  # A note with its label, or a text box without one.

    def _part(self, relationship: str, tag: str, key: str) -> dict[str | None, Element]:
        try:
            root = _parse(self._main.part_related_by(relationship))
        except KeyError:
            return {}
        return {each.get(W + key): each for each in root.iterchildren(W + tag)}

    def blocks(self, parent: Element) -> None:
        for is_code, group in groupby(_outermost(parent, "p", "tbl"), self._is_code):
            if is_code:
                self.document.preformatted("\n".join(map(self._text, group)))
                self._write_anchored()
                continue
            for block in group:
                (self._paragraph if _name(block) == "p" else self._table)(block)
                self._write_anchored()

    def _write_anchored(self) -> None:
        anchored, self._anchored = self._anchored, []
        for label, content in anchored:
            if label:
                self.document.paragraph(f"{label}: {self._flat_text(content)}")
            else:
                self.blocks(content)

    def _styles_of(self, paragraph: Element) -> list[Element]:
        """Its style, and those that this is based on."""
        chain: list[Element] = []
        style = self._styles.get(_value(paragraph, "pPr", "pStyle"))
        while style is not None and style not in chain:
            chain.append(style)
            style = self._styles.get(_value(style, "basedOn"))
        return chain

    def _style_name(self, paragraph: Element) -> str:
        style = self._styles.get(_value(paragraph, "pPr", "pStyle"))
        return "" if style is None else (_value(style, "name") or "").lower()

    def _is_code(self, block: Element) -> bool:
        return bool(CODE_STYLE.search(self._style_name(block)))

    def _paragraph(self, paragraph: Element) -> None:
        style, text = self._style_name(paragraph), self._text(paragraph)
        if style.startswith("toc ") or not text.strip():
            return
        sources = [paragraph, *self._styles_of(paragraph)]

        def inherited(*path: str) -> str | None:
            return next((value for each in sources if (value := _value(each, "pPr", *path)) is not None), None)

        named = re.fullmatch(r"heading ([1-9])", style)
        level = 1 if style == "title" else int(named[1]) if named else int(inherited("outlineLvl") or 9) + 1
        if level <= 9:
            self.document.heading(level, text)
            self.document.offer_title(text if style == "title" else "")
        elif (list_id := inherited("numPr", "numId") or "0") != "0":
            depth = min(max(int(inherited("numPr", "ilvl") or 0), 0), 8)
            self.document.item(text, depth, self._marker(list_id, depth))
        else:
            self.document.paragraph(text)

    def _marker(self, list_id: str, depth: int) -> str:
        self._item_counts[list_id, depth] += 1
        for deeper in range(depth + 1, 9):
            del self._item_counts[list_id, deeper]
        instance = self._lists.get(list_id)
        formats = None if instance is None else self._list_formats.get(_value(instance, "abstractNumId"))
        level = None if formats is None else formats.find(f"{W}lvl[@{W}ilvl='{depth}']")
        if level is None or _value(level, "numFmt") in ("bullet", "none"):
            return "-"
        return f"{int(_value(level, 'start') or 1) + self._item_counts[list_id, depth] - 1}."

    def _table(self, table: Element) -> None:
        for row in _outermost(table, "tr"):
            cells = list(_outermost(row, "tc"))
            if len(cells) == 1:  # A frame around ordinary text.
                self.blocks(cells[0])
            else:
                self.document.row([self._flat_text(cell) for cell in cells])
        self.document.end_block()

    def _flat_text(self, parent: Element) -> str:
        return " ".join(self._text(paragraph) for paragraph in _outermost(parent, "p"))

    def _text(self, parent: Element) -> str:
        parts = []
        for child in parent:
            name = _name(child)
            if name == "t":
                parts.append(child.text or "")
            elif name in CHARACTERS:
                parts.append(CHARACTERS[name])
            elif name == "txbxContent":
                self._anchored.append(("", child))
            elif name in self._notes and (note := self._notes[name].pop(child.get(f"{W}id"), None)) is not None:
                self._note_count += 1
                parts.append(f"[^{self._note_count}]")
                self._anchored.append((parts[-1], note))
            elif name not in SKIPPED and not (name == "r" and _value(child, "rPr", "vanish") in ("true", "1", "on")):
                parts.append(self._text(child))
        return "".join(parts)


def _parse(part: Any) -> Element:
    """python-docx parses only the parts that it has classes for."""
    if hasattr(part, "element"):
        return part.element
    return etree.fromstring(part.blob, etree.XMLParser(resolve_entities=False))


def read_docx(file: BinaryIO) -> Document:
    # Its paragraphs would leave out tracked insertions, content controls and text boxes, so this walks the XML.
    try:
        main = Package.open(file).main_document_part
    except KeyError as error:
        message = "The file lacks a part, or is Strict Open XML; save it as an ordinary Word document"
        raise ExtractError("broken", message) from error
    reader = _Reader(main)
    reader.blocks(_parse(main))
    return reader.document
