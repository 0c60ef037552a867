"""Decodes an HTML file by its byte order mark, its declaration or its bytes."""

import codecs
import contextlib
import re

import charset_normalizer

MARKS = {
    codecs.BOM_UTF32_LE: "utf-32",
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF8: "utf-8-sig",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
    b"<\0": "utf-16-le",
    b"\0<": "utf-16-be",
}
DECLARATION = re.compile(rb"""<(?:meta\s[^>]*?charset|\?xml\s[^>]*?encoding)\s*=\s*["']?\s*(?:x-)?([\w:.-]+)""", re.I)
# Browsers read these labels as larger encodings (WHATWG Encoding Standard).
SUPERSETS = {"ascii": "cp1252", "iso8859-1": "cp1252", "iso8859-9": "cp1254", "shift_jis": "cp932", "euc_kr": "cp949"}
SUPERSETS |= {"gb2312": "gb18030", "gbk": "gb18030"}
SAMPLE_BYTES = 256 * 1024


def _declared(data: bytes) -> str | None:
    with contextlib.suppress(LookupError, ValueError):
        if found := DECLARATION.search(data[:8192]):
            name = codecs.lookup(found[1].decode()).name
            # A declaration that could be read as ASCII is wrong if its encoding reads it differently.
            if found[0].decode(name, "replace") == found[0].decode("ascii", "replace") and not name.startswith("utf"):
                return SUPERSETS.get(name, name)
    return None


def _guessed(data: bytes) -> str:
    """Western text has few accents in a row, and statistics often mistake a short one for another Latin encoding."""
    runs = re.findall(rb"[\x80-\xff]+", data)
    if sum(len(run) for run in runs if len(run) > 2) * 4 < sum(map(len, runs)):
        return "cp1252"
    best = charset_normalizer.from_bytes(re.sub(rb"<[^<>]*>", b" ", data)[:SAMPLE_BYTES]).best()
    return str(best.encoding) if best else "cp1252"


def decode_html(data: bytes, warnings: list[str]) -> str:
    encoding = next((name for mark, name in MARKS.items() if data.startswith(mark)), None)
    if encoding is None:
        # Other encodings are hardly ever valid UTF-8, whereas editors convert files and keep their declarations.
        text = data.decode(errors="replace")
        invalid = text.count("\ufffd") - data.count("\ufffd".encode())
        beyond_ascii = len(text) - len(text.encode("ascii", "ignore"))
        encoding = "utf-8" if invalid * 4 < beyond_ascii else _declared(data)
    if encoding is None:
        encoding = "utf-8" if data.isascii() else _guessed(data)
        if encoding != "utf-8":
            warnings.append(f"The file declares no usable encoding and was read as {encoding}; save it as UTF-8")
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        warnings.append(f"Bytes that are not {encoding} were replaced; save the file as UTF-8")
        return data.decode(encoding, "replace")
