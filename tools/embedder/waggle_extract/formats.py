"""Opens a file, decides its format by its content, and hands it to that format's reader."""

import mmap
import os
import re
import stat
import zipfile
from collections.abc import Callable
from typing import BinaryIO

from lxml import etree

from .docx_reader import read_docx
from .errors import ExtractError, broken, encrypted
from .html_reader import read_html
from .markdown import Document
from .pdf_reader import read_pdf
from .pptx_reader import read_pptx
from .xlsx_reader import read_xlsx

READERS: dict[str, Callable[[BinaryIO], Document]] = {
    "pdf": read_pdf,
    "docx": read_docx,
    "pptx": read_pptx,
    "html": read_html,
    "xlsx": read_xlsx,
}
OFFICE_FOLDERS = {"word": "docx", "ppt": "pptx", "xl": "xlsx"}
OLE_SIGNATURE = bytes.fromhex("d0cf11e0a1b11ae1")
HTML_TAG = re.compile(rb"<(!doctype\s+html|html|head|body|title|table|div|h1|p)[\s>]", re.I)
# What programs write when the author gave no title.
DEFAULT_TITLE = re.compile(r"untitled|Word Document|PowerPoint Presentation|Microsoft \w+ - .*", re.I)


def open_file(path: str) -> BinaryIO:
    try:
        descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK)  # Opening a pipe would wait for its writer.
    except OSError as error:
        message = f"The file cannot be opened ({error.strerror}); check its path and permissions"
        raise ExtractError("broken", message) from error
    if not stat.S_ISREG(os.fstat(descriptor).st_mode):
        raise ExtractError("broken", "This is not a regular file; name a document")
    return open(descriptor, "rb")


def real_format(file: BinaryIO, claimed: str) -> str:
    """Only HTML has no signature, so `claimed` decides only whether other text is taken for HTML."""
    start = os.pread(file.fileno(), 4096, 0)
    if start.startswith(b"PK"):
        return _office_format(file)
    if start.startswith(OLE_SIGNATURE):
        with mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
            if content.find("EncryptedPackage".encode("utf-16-le")) >= 0:
                raise encrypted()
        raise ExtractError("broken", "The file has the format of Office 97-2003; save it as DOCX, PPTX or xlsx")
    before, signature, _ = start[:1024].partition(b"%PDF-")
    if signature and not HTML_TAG.search(before):
        return "pdf"
    if claimed == "html" or HTML_TAG.search(start.replace(b"\0", b"")):
        return "html"
    raise _unknown_format() if start else ExtractError("broken", "The file has 0 bytes; copy or download it again")


def _unknown_format() -> ExtractError:
    return ExtractError("broken", "The file's content is not PDF, DOCX, PPTX, HTML or xlsx; save it as one of these")


def _office_format(file: BinaryIO) -> str:
    try:
        members = zipfile.ZipFile(file).infolist()
    except zipfile.BadZipFile as error:
        raise broken("The file's ZIP archive is damaged or incomplete") from error
    if any(member.flag_bits & 1 for member in members):
        raise encrypted()
    for member in members:
        if found := OFFICE_FOLDERS.get(member.filename.partition("/")[0]):
            return found
    raise _unknown_format()


def _office_title(file: BinaryIO) -> str:
    try:
        properties = zipfile.ZipFile(file).read("docProps/core.xml")
        return str(etree.fromstring(properties, etree.XMLParser(resolve_entities=False)).findtext("{*}title", ""))
    except (KeyError, etree.XMLSyntaxError):
        return ""


def extract(path: str, claimed: str) -> Document:
    with open_file(path) as file:
        kind = real_format(file, claimed)
        file.seek(0)
        document = READERS[kind](file)
        stated = _office_title(file) if kind in OFFICE_FOLDERS.values() else ""
    titles, document.title = (stated, document.title), ""
    for title in titles:
        if not DEFAULT_TITLE.fullmatch(title.strip()):
            document.offer_title(title)
    return document
