"""Reads the content of an HTML page, without its scripts, styles and navigation."""

import re
from typing import Any, BinaryIO

from lxml import etree

from .errors import ExtractError, broken
from .html_encoding import decode_html
from .markdown import Document

Element = Any  # lxml has no annotations.


def _names(names: str) -> frozenset[str]:
    return frozenset(names.split())


HEADINGS = _names("h1 h2 h3 h4 h5 h6")
LISTS = _names("ul ol menu")
BLOCKS = (HEADINGS | LISTS) | _names(
    "address article aside blockquote body caption center dd details div dl dt fieldset figcaption figure footer form "
    "header hr legend li main nav p pre section summary table td th tr"
)
SKIPPED_TAGS = _names("script style noscript template title nav svg canvas iframe object video audio select textarea")
SKIPPED_ROLES = _names("navigation banner contentinfo search menu menubar toolbar")
# Permalinks, tables of contents and line numbers, as Sphinx, DocBook, MediaWiki and common themes mark them.
SKIPPED_CLASSES = _names(
    "headerlink hash-link id_link mw-editsection navheader navfooter navbar breadcrumb breadcrumbs sphinxsidebar toc "
    "toctree-wrapper list-of-tables list-of-figures list-of-examples linenos viewcode-link skip-link"
)
HIDING_STYLE = re.compile(r"display\s*:\s*none", re.I)
# Browsers show what follows these tags, and libxml2 does not.
END_TAGS = re.compile(r"</(?:body|html)\s*>", re.I)
MAIN = etree.XPath("//main | //*[@role='main']")


def _is_skipped(element: Element) -> bool:
    tag = element.tag
    if tag in SKIPPED_TAGS or not isinstance(tag, str):
        return True
    if tag in ("html", "body"):
        return False
    for name, value in element.items():
        if name == "class":
            if not SKIPPED_CLASSES.isdisjoint(value.split()):
                return True
        elif (
            (name == "role" and value in SKIPPED_ROLES)
            or (name == "hidden" and value != "until-found")
            or (name == "style" and HIDING_STYLE.search(value))
        ):
            return True
    if tag == "footer":
        return next(element.iterancestors("article", "section", "main", "blockquote", "figure"), None) is None
    if tag == "button":  # Those of an accordion are its headings.
        return next(element.iterancestors(*HEADINGS, "dt"), None) is None
    return bool(tag == "a" and element.text == "¶")


def _flat_text(element: Element, separator: str = " ") -> str:
    parts: list[str] = []

    def collect(parent: Element) -> None:
        parts.append(parent.text or "")
        for child in parent:
            if not _is_skipped(child):
                is_block = child.tag in BLOCKS
                if child.tag == "br" or (is_block and "".join(parts[-3:])[-1:] != separator):
                    parts.append(separator)
                parts.append("^" if _is_exponent(child) else "")
                collect(child)
                parts.append(separator if is_block else "")
            parts.append(child.tail or "")

    collect(element)
    return "".join(parts)


def _is_exponent(element: Element) -> bool:
    """Without a sign, 2 to the 31st would read as 231."""
    return bool(element.tag == "sup" and (element.text or "").lstrip("-−+").isdigit())


def _number(text: str | None, default: int) -> int:
    return int(text) if text and re.fullmatch(r"\d{1,9}", text) else default


class _Walker:
    """Collects inline text until a block begins or ends."""

    def __init__(self, document: Document) -> None:
        self._document = document
        self._inline: list[str] = []
        self._numbers: list[int | None] = []  # For each open list, its next number if it is ordered.
        self._marker = ""  # Of the item whose first text is still to come.

    def block(self, element: Element) -> None:
        self._flush()
        tag = element.tag
        if tag in HEADINGS:
            text = _flat_text(element)
            self._document.heading(int(tag[1]), text)
            self._document.offer_title(text if tag == "h1" else "")
        elif tag == "pre":
            self._document.preformatted(_flat_text(element, "\n"))
        elif tag == "tr" and (cells := self._data_cells(element)):
            self._document.row(cells)
        elif tag in LISTS:
            self._numbers.append(_number(element.get("start"), 1) if tag == "ol" else None)
            self._content(element)
            self._flush()
            self._numbers.pop()
        else:
            if tag == "li":
                self._marker = self._next_marker()
            self._content(element)
            self._flush()
            if tag == "li":
                self._marker = ""
        if tag == "table" or (tag in LISTS and not self._numbers):
            self._document.end_block()

    def _next_marker(self) -> str:
        number = self._numbers[-1] if self._numbers else None
        if number is None:
            return "-"
        self._numbers[-1] = number + 1
        return f"{number}."

    def _content(self, element: Element) -> None:
        self._add(element.text)
        for child in element:
            if _is_skipped(child):
                if child.tag in BLOCKS:
                    self._flush()
            elif child.tag in BLOCKS:
                self.block(child)
            elif child.tag == "br":
                self._inline.append("\n")
            else:
                self._add("^" if _is_exponent(child) else None)
                self._content(child)
            self._add(child.tail)

    def _add(self, text: str | None) -> None:
        if text:
            self._inline.append(text.replace("\n", " ").replace("\r", " "))

    def _flush(self) -> None:
        text = "".join(self._inline)
        self._inline.clear()
        if not text.strip():
            return
        if self._marker:
            self._document.item(text, max(len(self._numbers) - 1, 0), self._marker)
            self._marker = ""
        else:
            for paragraph in re.split(r"\n\s*\n", text):
                self._document.paragraph(paragraph)

    @staticmethod
    def _data_cells(row: Element) -> list[str]:
        """Empty for a row that only lays out blocks."""
        cells = [cell for cell in row.iterchildren("td", "th") if not _is_skipped(cell)]
        if len(cells) < 2 or next(row.iterdescendants("table", "pre", *HEADINGS), None) is not None:
            return []
        texts = [_flat_text(cell) for cell in cells]
        is_beside_icon = len(cells) == 2 and not texts[0].strip() and cells[0].find(".//img") is not None
        return [] if is_beside_icon else texts


def read_html(file: BinaryIO) -> Document:
    document = Document()
    text = decode_html(file.read(), document.warnings)
    if len(re.findall("[\0-\x08]", text[:4096])) > max(len(text[:4096]) // 50, 2):
        raise ExtractError("broken", "The file is binary, not HTML; save it as HTML")
    parser = etree.HTMLParser(encoding="utf-8", remove_comments=True, remove_pis=True, no_network=True, huge_tree=True)
    root = etree.fromstring(END_TAGS.sub("", text.replace("\0", "")).encode(errors="replace") or b" ", parser)
    # After a fatal error, libxml2 returns the part that it has read.
    for error in parser.error_log.filter_from_fatals():
        if error.type_name == "ERR_NO_MEMORY":
            raise MemoryError
        if error.type_name == "ERR_RESOURCE_LIMIT":
            raise broken("The file's elements are nested too deeply")
    if root is None:
        return document
    document.offer_title(root.findtext("head/title") or "")
    walker = _Walker(document)
    read: set[Element] = set()
    for main in MAIN(root):
        if not any(each in read or _is_skipped(each) for each in (main, *main.iterancestors())):
            read.add(main)
            walker.block(main)
    if not document.text():
        walker.block(root)
    return document
