"""Reads a message in the Internet's format (RFC 5322 and MIME)."""

import contextlib
import email
import email.policy
import email.utils
import mimetypes
import re
from email.message import EmailMessage
from typing import Any, BinaryIO

import chardet

from .document import Document
from .errors import ExtractError, encrypted
from .html_encoding import decode_html
from .html_reader import parse_html
from .mail import Attachment, Message

PROTECTED = ("multipart/encrypted", "application/pkcs7-mime", "application/x-pkcs7-mime")
SIGNATURE = re.compile(r"application/(x-)?(pkcs7|pgp)-signature")
BODIES = ("text/plain", "text/html")


def decode_text(data: bytes, charset: str | None) -> str:
    """Mail often names no charset, or a wrong one."""
    # Browsers and mail programs take Latin-1 for Windows-1252.
    for name in ("cp1252" if charset == "iso-8859-1" else charset or "utf-8", "utf-8"):
        with contextlib.suppress(LookupError, ValueError):
            return data.decode(name)
    return data.decode(chardet.detect(data, prefer_superset=True, compat_names=False)["encoding"] or "utf-8", "replace")


def _header(message: EmailMessage, name: str) -> str:
    """Parsed as plain text, because the parser of addresses drops those that it finds malformed."""
    values = (str(text) for key, text in message.raw_items() if key.lower() == name.lower())
    raw = decode_text(", ".join(values).encode(errors="surrogateescape"), None)
    return str(email.policy.default.header_factory("subject", " ".join(raw.split())))


def _date(message: EmailMessage) -> str:
    text = _header(message, "Date")
    try:
        return email.utils.parsedate_to_datetime(text).isoformat(" ")
    except (ValueError, OverflowError):
        return text


def _text(part: Any) -> str:
    text = re.sub("\r\n?", "\n", decode_text(part.get_payload(decode=True) or b"", part.get_content_charset()))
    if str(part.get_param("format", "")).lower() == "flowed":  # RFC 3676
        text = re.sub(r"(?<!^--) \n(?!\n)>*", "" if part.get_param("delsp") == "yes" else " ", text, flags=re.M)
    return text


def _collect(message: Message, part: Any) -> None:
    kind, name = part.get_content_type(), part.get_filename() or ""
    is_attached = part.get_content_disposition() == "attachment"
    if kind in ("message/rfc822", "message/global") and part.is_multipart():
        for inner in part.get_payload():
            try:
                content = parse_message(inner)
                message.attachments.append(Attachment(name or content.subject, content))
            except ExtractError as error:
                message.body.warnings.append(f"An attached message was not read: {error}")
    elif kind == "multipart/alternative" and part.is_multipart():
        # The last is the richest. Only HTML has tables, and shows what is struck out.
        for alternative in sorted(part.get_payload(), key=_is_body)[::-1]:
            before = len(message.body.blocks)
            _collect(message, alternative)
            if len(message.body.blocks) > before:
                break
    elif part.is_multipart():
        for each in part.get_payload():
            _collect(message, each)
    elif kind == "text/html" and not is_attached:
        message.body.include(parse_html(_text(part)))
    elif kind.startswith(("text/", "multipart/")) and not is_attached and not name:
        message.body.paragraphs(_text(part))
    elif kind == "text/plain" and (not name or name.lower().endswith(".txt")):
        message.attachments.append(Attachment(name, _text(part)))
    elif not SIGNATURE.fullmatch(kind) and (is_attached or not (kind.startswith("image/") and "Content-ID" in part)):
        name = name or f"unnamed{mimetypes.guess_extension(kind) or ''}"
        message.attachments.append(Attachment(name, part.get_payload(decode=True) or b""))


def _is_body(part: EmailMessage) -> bool:
    return part.is_multipart() or part.get_content_type() in BODIES


def parse_message(source: EmailMessage) -> Message:
    if source.get_content_type() in PROTECTED:
        raise encrypted()
    headers = {name: _header(source, name) for name in ("From", "To", "Cc", "Bcc")} | {"Date": _date(source)}
    message = Message(_header(source, "Subject"), headers, Document())
    _collect(message, source)
    return message


def read_eml(file: BinaryIO) -> Message:
    data = file.read()
    if b"\0" in data[:4]:  # An editor saved it as UTF-16.
        data = decode_html(data, []).encode()
    source = email.message_from_bytes(data.removeprefix(b"\xef\xbb\xbf").lstrip(), policy=email.policy.default)
    if not source.keys():
        raise ExtractError("broken", "The file has no mail headers; save the message as .eml again")
    return parse_message(source)
