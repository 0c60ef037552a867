"""Reads the content of an HTML page."""

import re
from dataclasses import replace
from typing import BinaryIO

from lxml import etree

from .document import BULLET, Document
from .equations import mathml_text
from .errors import ExtractError, broken
from .grid import Cell, Grid, count
from .html_content import HEADINGS, select_content
from .html_encoding import decode_html
from .inline import EQUATION, PLAIN, Inline, Script, Style
from .markup_tree import Element
from .numbering import numeral

LISTS = frozenset(("ul", "ol", "menu"))
BLOCK = re.compile(
    "address|article|aside|blockquote|body|caption|center|d[dlt]|details|div|fieldset|figcaption|figure|footer|form"
    "|h[1-6r]|header|legend|li|main|menu|nav|[ou]l|p|pre|section|summary|t[dhr]|table|tbody|tfoot|thead"
)
SCRIPTS = {"sup": Script.RAISED, "super": Script.RAISED, "sub": Script.LOWERED}
STRUCK_TAGS = ("del", "s", "strike")
STRUCK_STYLE = re.compile(r"text-decoration(-line)?\s*:[^;]*line-through", re.I)
SCRIPT_STYLE = re.compile(r"vertical-align\s*:\s*(super|sub)\b")
SYMBOL_FONT = re.compile(r"font-family\s*:\s*[\"']?(symbol|wingdings)[\"']?\s*(?:[;,]|$)", re.I)
# Browsers show what follows these tags, and libxml2 does not.
END_TAGS = re.compile(r"</(?:body|html)\s*>", re.I)
# In XHTML these are empty. In HTML they would take the rest of the page for their content.
SELF_CLOSED = re.compile(r"<(script|style|title|textarea|iframe)\b([^<>]*)/>", re.I)
CELL_CHARACTERS_MAX = 2000  # A longer one is a column of the page's layout.
ROW_SPAN_MAX = 65534


def _style(element: Element, outer: Style) -> Style:
    tag, css = element.tag, element.get("style", "")
    if not css and tag not in SCRIPTS and tag not in STRUCK_TAGS and tag != "font":
        return outer
    script, font = SCRIPT_STYLE.search(css), SYMBOL_FONT.search(css)
    return replace(
        outer,
        script=SCRIPTS.get(script[1] if script and not BLOCK.fullmatch(tag) else tag, outer.script),
        void=outer.void or tag in STRUCK_TAGS or bool(STRUCK_STYLE.search(css)),
        font=font[1] if font else element.get("face", "" if "font-family" in css else outer.font),
    )


def _cells(row: Element) -> list[Element]:
    return list(row.iterchildren("td", "th"))


def _is_layout(row: Element) -> bool:
    """Whether the row only places blocks on the page."""
    cells = _cells(row)
    if not cells or row.xpath("*[not(self::td or self::th)]//td"):
        return True
    if next(row.iterdescendants("table", "h1", "h2"), None) is not None:
        return not row.xpath("../tr[1]/th | ../../thead")
    if row.xpath("../tr[1]/th[2] | ../../thead"):
        return False
    if next(row.iterdescendants("pre", *HEADINGS), None) is not None:
        return True
    texts = ["".join(cell.itertext()).strip() for cell in cells]
    if len(cells) == 2 and not texts[0] and cells[0].find(".//img") is not None:
        return True  # A note beside its icon.
    is_alone = len(cells) == 1 and not row.xpath("../tr[position() < 4]/*[2]")
    return is_alone or max(map(len, texts)) > CELL_CHARACTERS_MAX


def _is_header(row: Element) -> bool | None:
    cells = [cell for cell in _cells(row) if cell.tag == "th" or "".join(cell.itertext()).strip()]
    if row.getparent().tag == "thead" or all(cell.tag == "th" for cell in cells):
        return True
    return False if cells[0].tag == "th" else None


class _Walker:
    """Collects inline text until a block begins or ends."""

    def __init__(self, document: Document) -> None:
        self._document = document
        self._inline = Inline()
        self._lists: list[tuple[Element, int]] = []  # Each open list, with its last number.
        self._marker = ""  # Of the item whose first text is still to come.
        self._grid: Grid | None = None

    def read(self, element: Element, style: Style = PLAIN) -> None:
        self._container(element, style)
        self._end_table()

    def _block(self, element: Element, style: Style) -> None:
        self._flush()
        tag = element.tag
        if tag in HEADINGS:
            text = _flat_text(element, style)
            self._end_table()
            self._document.heading(int(tag[1]), text)
            self._document.offer_title(text if tag == "h1" else "")
        elif tag == "pre":
            self._end_table()
            self._preformatted(element, style)
            self._document.preformatted(self._inline.take())
        elif tag == "tr" and not _is_layout(element):
            self._grid = self._grid or Grid()
            self._grid.add_row((_cell(each, style) for each in _cells(element)), is_header=_is_header(element))
        else:
            self._container(element, style)

    def _container(self, element: Element, style: Style) -> None:
        tag = element.tag
        if tag == "table":
            self._end_table()
        elif tag in LISTS:
            is_reversed = element.get("reversed") is not None
            start = count(element.get("start"), len(element.findall("li")) if is_reversed else 1)
            self._lists.append((element, start + 1 if is_reversed else start - 1))
        elif tag == "li":
            self._marker = self._next_marker(element)
        self._content(element, style)
        self._flush()
        if tag == "table":
            self._end_table()
        elif tag in ("thead", "tbody") and self._grid:
            self._grid.end_spans()
        elif tag == "li":
            self._marker = ""
        elif tag in LISTS:
            self._lists.pop()
            if not self._lists:
                self._document.end_list()

    def _next_marker(self, item: Element) -> str:
        if not self._lists or self._lists[-1][0].tag != "ol":
            return BULLET
        owner, last = self._lists[-1]
        number = count(item.get("value"), last + (1 if owner.get("reversed") is None else -1))
        self._lists[-1] = (owner, number)
        return f"{numeral(number, owner.get('type', '1'))}."

    def _content(self, element: Element, style: Style) -> None:
        self._add(element.text, style)
        for child in element:
            if BLOCK.fullmatch(child.tag):
                self._block(child, _style(child, style))
            elif child.tag == "br":
                self._inline.add("\n")
            elif child.tag.rpartition(":")[2] == "math":
                self._inline.add(mathml_text(child), replace(EQUATION, void=style.void))
            else:
                self._content(child, _style(child, style))
            self._add(child.tail, style)

    def _preformatted(self, element: Element, style: Style) -> None:
        self._inline.add(element.text, style)
        for child in element:
            self._preformatted(child, _style(child, style))
            # Some highlighters make a block of each line.
            is_open_line = BLOCK.fullmatch(child.tag) and not (child.tail or "").startswith("\n")
            if child.tag == "br" or (is_open_line and not child.xpath("*[last()][self::br or self::div]")):
                self._inline.add("" if "".join(child.itertext()).endswith("\n") else "\n")
            self._inline.add(child.tail, style)

    def _add(self, text: str | None, style: Style) -> None:
        if text:
            self._inline.add(text.replace("\n", " ").replace("\r", " "), style)

    def _flush(self) -> None:
        text = self._inline.take()
        if not text.strip():
            return
        self._end_table()
        if self._marker:
            self._document.item(text, max(len(self._lists) - 1, 0), self._marker)
            self._marker = ""
        else:
            self._document.paragraphs(text)

    def _end_table(self) -> None:
        if self._grid:
            self._grid.write(self._document)
            self._grid = None


def _flat_text(element: Element, style: Style) -> str:
    content = Document()
    _Walker(content).read(element, style)
    return content.flat_text()


def _cell(cell: Element, style: Style) -> Cell:
    text = _flat_text(cell, _style(cell, style))
    return Cell(text, count(cell.get("colspan")), count(cell.get("rowspan")) or ROW_SPAN_MAX)


def parse_html(text: str) -> Document:
    document = Document()
    text = SELF_CLOSED.sub(r"<\1\2></\1>", END_TAGS.sub("", text.replace("\0", "")))
    parser = etree.HTMLParser(encoding="utf-8", remove_comments=True, remove_pis=True, no_network=True, huge_tree=True)
    root = etree.fromstring(text.encode(errors="replace") or b" ", parser)
    # After a fatal error, libxml2 returns the part that it has read.
    for error in parser.error_log.filter_from_fatals():
        if error.type_name == "ERR_NO_MEMORY":
            raise MemoryError
        if error.type_name == "ERR_RESOURCE_LIMIT":
            raise broken("The file's elements are nested too deeply")
    if root is not None:
        document.offer_title(root.findtext("head/title") or "")
        parts, document.held = select_content(root)
        for part in parts:
            _Walker(document).read(part)
    return document


def read_html(file: BinaryIO) -> Document:
    warnings: list[str] = []
    text = decode_html(file.read(), warnings)
    if len(re.findall("[\0-\x08]", text[:4096])) > max(len(text[:4096]) // 50, 2):
        raise ExtractError("broken", "The file is binary, not HTML; save it as HTML")
    document = parse_html(text)
    document.warnings += warnings
    return document
