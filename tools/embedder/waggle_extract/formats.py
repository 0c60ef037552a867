"""Opens a file, decides its format by its content, and hands it to that format's reader."""

import os
import re
import stat
import zipfile
from collections.abc import Callable
from pathlib import PurePath
from typing import BinaryIO

from lxml import etree

from .document import Document
from .docx_reader import read_docx
from .eml_reader import read_eml
from .epub_reader import read_epub
from .errors import ExtractError, broken, encrypted
from .html_reader import read_html
from .image_reader import read_image
from .mail import Attachments, Message
from .markup_tree import parse_xml
from .msg_reader import is_msg, read_msg
from .notebook_reader import read_notebook
from .odf_reader import read_odf
from .pdf_reader import read_pdf
from .pptx_reader import read_pptx
from .rtf_reader import read_rtf
from .strict_ooxml import as_transitional
from .xlsx_reader import read_xlsx

READERS: dict[str, Callable[[BinaryIO], Document | Message]] = {
    "pdf": read_pdf,
    "docx": read_docx,
    "pptx": read_pptx,
    "xlsx": read_xlsx,
    "html": read_html,
    "odf": read_odf,
    "rtf": read_rtf,
    "epub": read_epub,
    "eml": read_eml,
    "msg": read_msg,
    "ipynb": read_notebook,
    "image": read_image,
}
SIGNATURES = {b"%PDF-": "pdf", b"{\\rtf": "rtf"}
SIGNATURES |= dict.fromkeys((b"II*\0", b"MM\0*", b"II+\0", b"MM\0+", b"\x89PNG\r\n", b"\xff\xd8\xff"), "image")
# The formats that have no signature.
ENDINGS = {".html": "html", ".htm": "html", ".xhtml": "html", ".eml": "eml", ".ipynb": "ipynb"}
MEDIA_TYPES = {"text/html": "html", "message/rfc822": "eml", "application/x-ipynb+json": "ipynb"}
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


def claimed_by(name: str) -> str:
    return ENDINGS.get(PurePath(name).suffix.lower(), "")


def real_format(file: BinaryIO, claimed: str) -> str:
    """`claimed` decides only among the formats that have no signature."""
    start = file.read(4096)
    if not start and claimed != "html":
        raise ExtractError("broken", "The file has 0 bytes; copy or download it again")
    if start.startswith(b"PK"):
        return _zip_format(file)
    if start.startswith(OLE_SIGNATURE):
        return _ole_format(file)
    if found := next((kind for signature, kind in SIGNATURES.items() if start.startswith(signature)), None):
        return found
    if claimed in ("eml", "ipynb"):
        return claimed
    before, signature, _ = start[:1024].partition(b"%PDF-")
    if signature and not HTML_TAG.search(before):
        return "pdf"
    if claimed == "html" or HTML_TAG.search(start.replace(b"\0", b"")):
        return "html"
    raise _unknown_format()


def _unknown_format() -> ExtractError:
    message = "The file's content is not PDF, HTML, or another format that can be read; save it as one of these"
    return ExtractError("broken", message)


def _ole_format(file: BinaryIO) -> str:
    if is_msg(file):
        return "msg"
    file.seek(0)
    if "EncryptedPackage".encode("utf-16-le") in file.read():
        raise encrypted()
    raise ExtractError("broken", "The file has the format of Office 97-2003; save it as DOCX, PPTX or xlsx")


def _zip_format(file: BinaryIO) -> str:
    try:
        members = zipfile.ZipFile(file).infolist()
    except zipfile.BadZipFile as error:
        raise broken("The file's ZIP archive is damaged or incomplete") from error
    names = [member.filename for member in members]
    if any(member.flag_bits & 1 for member in members) or "encrypted-package" in names:
        raise encrypted()
    if "META-INF/container.xml" in names:
        return "epub"
    if "content.xml" in names:
        return "odf"
    for name in names:
        if found := OFFICE_FOLDERS.get(name.partition("/")[0]):
            return found
    raise _unknown_format()


def _office_title(file: BinaryIO) -> str:
    try:
        return str(parse_xml(zipfile.ZipFile(file).read("docProps/core.xml")).findtext("{*}title", ""))
    except (KeyError, etree.XMLSyntaxError):
        return ""


def _read(file: BinaryIO, claimed: str, attachments: Attachments) -> Document:
    kind = real_format(file, claimed)
    file.seek(0)
    content = READERS[kind](as_transitional(file) if kind in OFFICE_FOLDERS.values() else file)
    document = attachments.write(content) if isinstance(content, Message) else content
    document.check_coverage()
    titles, document.title = (_office_title(file) if kind in OFFICE_FOLDERS.values() else "", document.title), ""
    for title in titles:
        if not DEFAULT_TITLE.fullmatch(title.strip()):
            document.offer_title(title)
    return document


def extract(path: str, claimed: str) -> Document:
    attachments = Attachments(lambda attached, name, outer: _read(attached, claimed_by(name), outer))
    with open_file(path) as file:
        return _read(file, claimed, attachments)
