"""Reads a Jupyter notebook: its prose, its code, and the text and tables that the code printed."""

import json
import re
from typing import Any, BinaryIO

from .document import Document
from .errors import broken
from .html_reader import parse_html

TERMINAL_CODE = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
OVERWRITTEN = re.compile(r"^[^\n]*\r(?!\n)", re.M)  # The earlier states of a progress bar.
OBJECT_NAME = re.compile(r"<[^\n]*>")  # What stands in for a plot or a widget.


def _text(value: str | list[str] | None) -> str:
    return "".join(value or "")


def _write_output(document: Document, output: dict[str, Any]) -> None:
    data = output.get("data", {})
    if "text/markdown" in data:
        document.markup(_text(data["text/markdown"]))
    elif (page := parse_html(_text(data.get("text/html")))).blocks:
        document.include(page, below_level=6)
    elif output.get("output_type") == "error":
        document.preformatted(f"{output.get('ename', '')}: {output.get('evalue', '')}")
    elif not OBJECT_NAME.fullmatch(plain := _text(data.get("text/plain"))):
        document.preformatted(OVERWRITTEN.sub("", TERMINAL_CODE.sub("", plain or _text(output.get("text")))))


def read_notebook(file: BinaryIO) -> Document:
    try:
        notebook = json.load(file)
    except ValueError as error:
        raise broken("The notebook is not valid JSON") from error
    if not isinstance(notebook, dict) or not isinstance(notebook.get("cells"), list):
        raise broken("The file is not a notebook of format 4")
    document = Document()
    document.offer_title(str(notebook.get("metadata", {}).get("title", "")))
    for cell in notebook["cells"]:
        source = _text(cell.get("source"))
        if cell.get("cell_type") == "markdown":
            document.markup(source)
            document.offer_title(found[1] if (found := re.match(r"\s*# (.*)", source)) else "")
        else:
            document.preformatted(source)
        for output in cell.get("outputs", []):
            _write_output(document, output)
    return document
