"""Office's "Strict" files differ from its usual ones in their namespaces, which the libraries do not know."""

import io
import re
import zipfile
from typing import BinaryIO

STRICT = re.compile(rb"http://purl\.oclc\.org/ooxml/(\w+)/")
RELATIONSHIPS = "_rels/.rels"


def as_transitional(file: BinaryIO) -> BinaryIO:
    archive = zipfile.ZipFile(file)
    if RELATIONSHIPS not in archive.namelist() or not STRICT.search(archive.read(RELATIONSHIPS)):
        file.seek(0)
        return file
    copy = io.BytesIO()
    with zipfile.ZipFile(copy, "w") as converted:
        for name in archive.namelist():
            data = archive.read(name) if name.endswith((".xml", ".rels")) else b""
            converted.writestr(name, STRICT.sub(rb"http://schemas.openxmlformats.org/\1/2006/", data))
    copy.seek(0)
    return copy
