"""Reads an EPUB's chapters in the order of its spine."""

import io
import posixpath
import zipfile
from typing import BinaryIO
from urllib.parse import unquote

from .document import Document
from .errors import ExtractError
from .html_reader import read_html
from .markup_tree import parse_xml

ENCRYPTION = "META-INF/encryption.xml"


def read_epub(file: BinaryIO) -> Document:
    archive, document = zipfile.ZipFile(file), Document()
    names = set(archive.namelist())
    package_path = parse_xml(archive.read("META-INF/container.xml")).find(".//{*}rootfile").get("full-path")
    package = parse_xml(archive.read(package_path))
    document.offer_title(package.findtext("{*}metadata//{*}title", ""))
    # Books without DRM list their fonts there.
    ciphers = parse_xml(archive.read(ENCRYPTION)).iter("{*}CipherReference") if ENCRYPTION in names else ()
    locked = {unquote(each.get("URI", "")) for each in ciphers}
    items = {item.get("id"): item for item in package.iterfind("{*}manifest/{*}item")}
    for reference in dict.fromkeys(each.get("idref") for each in package.iterfind("{*}spine/{*}itemref")):
        item = items.get(reference, {})
        path = posixpath.normpath(posixpath.join(posixpath.dirname(package_path), unquote(item.get("href", ""))))
        if path in locked:
            raise ExtractError("encrypted", "The book is protected by DRM; use a copy without it")
        if path not in names:
            document.warnings.append(f"The book lacks its part {reference!r}; download it again")
        elif "html" in item.get("media-type", "") and "nav" not in item.get("properties", "").split():
            document.include(read_html(io.BytesIO(archive.read(path))))
    return document
