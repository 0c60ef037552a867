"""Reads a message that Outlook saved ([MS-OXMSG])."""

import datetime
import io
import struct
from typing import Any, BinaryIO

import compressed_rtf
import olefile

from .code_pages import codec_of
from .document import Document
from .eml_reader import decode_text, read_eml
from .errors import encrypted
from .html_reader import parse_html
from .mail import Attachment, Message
from .rtf_html import encapsulated_html
from .rtf_reader import read_rtf

PROPERTIES = "__properties_version1.0"
# The ids of properties, from [MS-OXPROPS].
CLASS, SUBJECT, SENT, DELIVERED = 0x001A, 0x0037, 0x0039, 0x0E06
PLAIN_BODY, RTF_BODY, HTML_BODY = 0x1000, 0x1009, 0x1013
SENDER_NAME, SENDER_ADDRESSES = 0x0C1A, (0x5D01, 0x0C1F)
RECIPIENT_KIND, RECIPIENT_NAME, RECIPIENT_ADDRESSES = 0x0C15, 0x3001, (0x39FE, 0x3003)
DISPLAYED = {"To": 0x0E04, "Cc": 0x0E03, "Bcc": 0x0E02}
DATA, FILE_NAMES, MEDIA_TYPE, CONTENT_ID = 0x3701, (0x3707, 0x3704, 0x3001), 0x370E, 0x3712
INTERNET_CODE_PAGE, MESSAGE_CODE_PAGE = 0x3FDE, 0x3FFD
# What precedes the fixed-size properties.
TOP_HEADER_BYTES, EMBEDDED_HEADER_BYTES, PART_HEADER_BYTES = 32, 24, 8
EPOCH = datetime.datetime(1601, 1, 1, tzinfo=datetime.UTC)


class _Storage:
    """A message, a recipient or an attachment."""

    def __init__(self, ole: Any, path: list[str], header_bytes: int, codec: str | None = None) -> None:
        self.ole, self.path = ole, path
        table = self._stream(PROPERTIES)[header_bytes:]
        entries = struct.iter_unpack("<HHIQ", table[: len(table) // 16 * 16])
        self.numbers = {key: number & 0xFFFFFFFF if kind == 3 else number for kind, key, _, number in entries}
        page = self.numbers.get(MESSAGE_CODE_PAGE) or self.numbers.get(INTERNET_CODE_PAGE)
        self.codec = codec_of(page) if page else codec

    def _stream(self, name: str) -> bytes:
        return self.ole.openstream([*self.path, name]).read() if self.ole.exists([*self.path, name]) else b""

    def binary(self, key: int) -> bytes:
        return self._stream(f"__substg1.0_{key:04X}0102")

    def text(self, *keys: int) -> str:
        """The first of these properties that has a value."""
        for key in keys:
            wide = self._stream(f"__substg1.0_{key:04X}001F").decode("utf-16-le", "replace")
            if text := (wide or decode_text(self._stream(f"__substg1.0_{key:04X}001E"), self.codec)).rstrip("\0"):
                return text
        return ""

    def parts(self, prefix: str) -> list["_Storage"]:
        paths = sorted(path for path in self.ole.listdir(streams=False, storages=True) if path[:-1] == self.path)
        return [
            _Storage(self.ole, path, PART_HEADER_BYTES, self.codec) for path in paths if path[-1].startswith(prefix)
        ]

    def person(self, name_key: int, address_keys: tuple[int, ...]) -> str:
        """An address within Exchange means nothing to a reader."""
        name = self.text(name_key)
        address = next((each for each in map(self.text, address_keys) if "@" in each), "")
        return f"{name} <{address}>" if name and address and name != address else name or address


def _body(storage: _Storage) -> Document:
    page = storage.numbers.get(INTERNET_CODE_PAGE)
    html = storage.text(HTML_BODY) or decode_text(storage.binary(HTML_BODY), codec_of(page) if page else None)
    body, plain = parse_html(html), storage.text(PLAIN_BODY)
    if not body.blocks and (packed := storage.binary(RTF_BODY)):
        rtf = compressed_rtf.decompress(packed)
        if html := encapsulated_html(rtf):
            body = parse_html(html)
        elif b"\\fromtext" not in rtf[:200] or not plain:
            body = read_rtf(io.BytesIO(rtf))
    if not body.blocks:
        body.paragraphs(plain)
    return body


def _headers(storage: _Storage) -> dict[str, str]:
    headers = {"From": storage.person(SENDER_NAME, SENDER_ADDRESSES)}
    recipients = storage.parts("__recip_")
    for kind, (name, key) in enumerate(DISPLAYED.items(), 1):
        people = (each for each in recipients if each.numbers.get(RECIPIENT_KIND) == kind)
        headers[name] = ", ".join(p.person(RECIPIENT_NAME, RECIPIENT_ADDRESSES) for p in people) or storage.text(key)
    ticks = storage.numbers.get(SENT) or storage.numbers.get(DELIVERED)
    return headers | ({"Date": (EPOCH + datetime.timedelta(seconds=ticks // 10**7)).isoformat(" ")} if ticks else {})


def _message(storage: _Storage) -> Message:
    parts = storage.parts("__attach_")
    kind = storage.text(CLASS).lower()
    if kind.endswith(".smime") or any(each.text(MEDIA_TYPE) == "application/pgp-encrypted" for each in parts):
        raise encrypted()
    if kind.endswith(".smime.multipartsigned") and parts:  # Its only attachment is its MIME content.
        signed = read_eml(io.BytesIO(parts[0].binary(DATA)))
        return Message(storage.text(SUBJECT), _headers(storage), signed.body, signed.attachments)
    message = Message(storage.text(SUBJECT), _headers(storage), _body(storage))
    for part in parts:
        name, embedded = part.text(*FILE_NAMES), [*part.path, f"__substg1.0_{DATA:04X}000D"]
        if storage.ole.exists([*embedded, PROPERTIES]):
            inner = _message(_Storage(storage.ole, embedded, EMBEDDED_HEADER_BYTES, storage.codec))
            message.attachments.append(Attachment(name or inner.subject, inner))
        elif not (part.text(CONTENT_ID) and part.text(MEDIA_TYPE).startswith("image/")):  # A logo, most likely.
            message.attachments.append(Attachment(name, part.binary(DATA)))
    return message


def is_msg(file: BinaryIO) -> bool:
    try:
        return bool(olefile.OleFileIO(file).exists(PROPERTIES))
    except (OSError, ValueError):
        return False


def read_msg(file: BinaryIO) -> Message:
    return _message(_Storage(olefile.OleFileIO(file), [], TOP_HEADER_BYTES))
