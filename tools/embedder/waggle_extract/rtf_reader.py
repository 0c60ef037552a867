"""Reads Rich Text Format. A footnote or a text box follows the block that anchors it."""

import itertools
import re
from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import BinaryIO

from lxml import etree

from .document import BULLET, Document, weight
from .equations import omml_text
from .grid import Cell, Grid
from .inline import EQUATION, Inline, Script, Style, script_of
from .markup_tree import Element
from .numbering import labelled
from .rtf_syntax import Control, Group, Header, destination, parse_rtf

SKIPPED = re.compile(
    "fonttbl|colortbl|stylesheet|(header|footer)[lrf]?|pict|"
    "nonshppict|fldinst|sp|shprslt|nonesttables|mmathPict|xe|tc|pn|list.*table"
)
CHARACTERS = {"tab": "\t", "line": "\n", "nestcell": " ", "~": " ", "_": "-", "emdash": "—", "endash": "–"}
CHARACTERS |= {"lquote": "‘", "rquote": "’", "ldblquote": "“", "rdblquote": "”", "bullet": "•"}
CHARACTERS |= {"emspace": " ", "enspace": " ", "qmspace": " "}
SCRIPTS = {"super": Script.RAISED, "sub": Script.LOWERED, "nosupersub": Script.NORMAL}
VOIDING = ("strike", "striked", "v", "deleted")
EDGE_TOLERANCE = 30  # In twentieths of a point.


@dataclass
class _State:
    """What a group inherits, and restores when it ends."""

    script: Script = Script.NORMAL
    voids: frozenset[str] = frozenset()
    font: int | None = None
    fallback_length: int = 1  # Of what follows a Unicode character, for old programs.
    paragraph: dict[str, int] = field(default_factory=dict)


@dataclass
class _Row:
    texts: list[str]
    edges: list[int]
    merges: list[set[str]]
    is_header: bool


def _write_table(document: Document, rows: list[_Row]) -> None:
    """RTF has no columns, only the edges of each row's cells."""
    edges: list[int] = []
    for edge in sorted({edge for row in rows for edge in row.edges}):
        if not edges or edge - edges[-1] > EDGE_TOLERANCE:
            edges.append(edge)
    grid = Grid()
    for row in rows:
        columns = [bisect_left(edges, edge - EDGE_TOLERANCE) for edge in row.edges]
        cells: list[Cell] = []
        for index, text in enumerate(row.texts):
            is_defined = index < len(row.merges)
            width, merges = (columns[index + 1] - columns[index], row.merges[index]) if is_defined else (1, set())
            if "clmrg" in merges and cells and not text.strip():
                cells[-1].columns += width
            else:
                cells.append(Cell(text, width, continues_above="clvmrg" in merges))
        grid.add_row(cells, columns[0], row.is_header or None)
    grid.write(document)


class _Reader:
    def __init__(self, header: Header, note_numbers: Iterator[int]) -> None:
        self._header, self._note_numbers = header, note_numbers
        self._document, self._cell = Document(), Document()
        self._inline = Inline()
        self._label = ""
        self._skip = 0
        self._anchored: list[tuple[str, Document]] = []  # Only a note has a label.
        self._rows: list[_Row] = []
        self._texts: list[str] = []
        self._layout = _Row([], [0], [], False)  # It holds for the following rows too.
        self._merges: set[str] = set()

    def read(self, group: Group, state: _State) -> Document:
        state = self._walk(group, replace(state, paragraph={}))
        self._end_paragraph(replace(state, paragraph=state.paragraph | {"intbl": 0}))
        return self._document

    def _walk(self, group: Group, outer: _State) -> _State:
        state = replace(outer)
        for each in group:
            if isinstance(each, bytearray):
                self._add(each[self._skip :].decode(self._header.font(state.font)[1], "replace"), state)
                self._skip = 0
            elif isinstance(each, Control):
                self._skip = 0
                self._control(each, state)
            else:
                self._group(each, state)
        self._skip = 0
        return state

    def _group(self, group: Group, state: _State) -> None:
        name, is_optional = destination(group)
        if name in ("listtext", "pntext"):
            label = self._part(group, state).flat_text()
            self._label = label if re.search(r"\w", label) and label != "o" else BULLET
        elif name == "footnote":
            self._anchored.append((f"[^{next(self._note_numbers)}]", self._part(group, state)))
            self._inline.add(self._anchored[-1][0])
        elif name == "shptxt":
            self._anchored.append(("", self._part(group, state)))
        elif name == "info":
            for entry in (each for each in group if isinstance(each, list) and destination(each)[0] == "title"):
                self._document.offer_title(self._part(entry, state).flat_text())
        elif name == "moMath":
            self._inline.add(omml_text(self._equation(group, state)), EQUATION)
        elif name in ("shpinst", "moMathPara") or not (is_optional or SKIPPED.fullmatch(name)):
            self._walk(group, state)

    def _part(self, group: Group, state: _State) -> Document:
        return _Reader(self._header, self._note_numbers).read(group, replace(state, script=Script.NORMAL))

    def _equation(self, group: Group, state: _State) -> Element:
        """RTF has OMML's elements as groups, with an m before their names."""
        name = destination(group)[0]
        element = etree.Element(name[1:] if re.fullmatch("m[a-zA-Z]+", name) else "group")
        if name == "mr" or name.endswith(("Chr", "chr", "type")):
            text = self._part(group, state).flat_text()
            element.set("val", text)
            etree.SubElement(element, "t").text = text
        else:
            for child in (self._equation(each, state) for each in group if isinstance(each, list)):
                element.extend(list(child) if child.tag == "group" else [child])
        return element

    def _add(self, text: str, state: _State, in_font: bool = True) -> None:
        self._document.held += weight(text)
        self._inline.add(text, Style(state.script, bool(state.voids), self._header.font(state.font)[0] * in_font))

    def _control(self, control: Control, state: _State) -> None:
        word, number = control
        if word == "u" and number is not None:
            self._add(chr(number % 0x10000), state, in_font=number % 0x10000 > 0xFF)
            self._skip = state.fallback_length
        elif word in CHARACTERS:
            self._add(CHARACTERS[word], state, in_font=False)
        elif word in ("par", "sect", "page", "\n", "\r"):
            self._end_paragraph(state)
        elif word in SCRIPTS:
            state.script = Script.NORMAL if number == 0 else SCRIPTS[word]
        elif word in ("up", "dn"):  # In half points. Less than two points only adjusts the look.
            offset = 6 if number is None else number
            state.script = script_of((offset >= 4) * (1 if word == "up" else -1))
        elif word in VOIDING:
            state.voids = state.voids - {word} if number == 0 else state.voids | {word}
        elif word == "plain":
            state.script, state.voids, state.font = Script.NORMAL, frozenset(), None
        elif word == "f":
            state.font = number
        elif word == "uc":
            state.fallback_length = max(number or 0, 0)
        elif word == "pard":
            state.paragraph = {}
        elif word in ("s", "outlinelevel", "ilvl", "intbl"):
            state.paragraph = state.paragraph | {word: 1 if number is None else number}
        else:
            self._table_control(word, number or 0, state)

    def _table_control(self, word: str, number: int, state: _State) -> None:
        match word:
            case "trowd":
                self._layout = _Row([], [0], [], False)
            case "trleft":
                self._layout.edges[0] = number
            case "trhdr":
                self._layout.is_header = True
            case "clmrg" | "clvmrg":
                self._merges.add(word)
            case "cellx":
                self._layout.edges.append(number)
                self._layout.merges.append(self._merges)
                self._merges = set()
            case "cell":
                self._end_paragraph(replace(state, paragraph=state.paragraph | {"intbl": 1}))
                self._texts.append(self._cell.flat_text())
                self._cell = Document()
            case "row":
                self._rows.append(replace(self._layout, texts=self._texts))
                self._texts = []

    def _end_paragraph(self, state: _State) -> None:
        # A character beyond 16 bits comes as two.
        text = self._inline.take().encode("utf-16", "surrogatepass").decode("utf-16", "replace")
        label, self._label, own = self._label, "", state.paragraph
        if not own.get("intbl"):
            self._end_table()
        document = self._cell if own.get("intbl") else self._document
        style = self._header.style_names.get(own.get("s", 0), "")
        named = re.fullmatch(r"heading ([1-9])", style)
        level = 1 if style == "title" else int(named[1]) if named else own.get("outlinelevel", 9) + 1
        if style.startswith("toc ") or not text.strip():
            pass
        elif level <= 9:
            document.heading(level, labelled(label, text))
        elif label:
            document.item(text, max(own.get("ilvl", 0), 0), label)
        else:
            document.paragraph(text)
        if not own.get("intbl"):
            self._write_anchored()

    def _end_table(self) -> None:
        if self._rows:
            _write_table(self._document, self._rows)
        self._document.paragraph(" ".join([*self._texts, self._cell.flat_text()]))  # Of a row that has no end.
        self._rows, self._texts, self._cell = [], [], Document()

    def _write_anchored(self) -> None:
        for label, content in self._anchored:
            if label:
                self._document.paragraph(f"{label}: {content.flat_text()}")
            else:
                self._document.include(content)
        self._anchored = []


def read_rtf(file: BinaryIO) -> Document:
    root = parse_rtf(file.read())
    return _Reader(Header(root), itertools.count(1)).read(root, _State())
