"""Writes a message, whichever file it came from: its subject, its addresses, its body, and its attachments."""

import io
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from typing import BinaryIO

from .document import Document, one_line
from .errors import ExtractError
from .html_encoding import decode_html
from .isolation import refusal_for

ATTACHMENTS_MAX = 50  # In one file, with those of the messages inside it.
NESTING_MAX = 4
TEXT_ENDINGS = (".txt", ".text", ".md", ".csv", ".tsv", ".log", ".ics", ".vcf", ".json", ".xml")

Read = Callable[[BinaryIO, str, "Attachments"], Document]  # Reads a file of any format, with its name.


@dataclass
class Attachment:
    name: str
    content: "bytes | str | Message"


@dataclass
class Message:
    subject: str
    headers: dict[str, str]
    body: Document
    attachments: list[Attachment] = field(default_factory=list)


class Attachments:
    """Reads those of one file, within its bounds."""

    def __init__(self, read: Read) -> None:
        self._read = read
        self._count = self._depth = 0

    def write(self, message: Message) -> Document:
        document = Document()
        document.offer_title(message.subject)
        document.heading(1, message.subject)
        document.paragraph("\n".join(f"{name}: {one_line(text)}" for name, text in message.headers.items() if text))
        document.include(message.body, below_level=1)
        for index, attachment in enumerate(message.attachments):
            if self._count >= ATTACHMENTS_MAX or self._depth >= NESTING_MAX:
                left = len(message.attachments) - index
                document.warnings.append(
                    f"Attachments were not read ({left}), as a file may have {ATTACHMENTS_MAX}, in messages "
                    f"{NESTING_MAX} deep; save them as files"
                )
                break
            self._add(document, attachment)
        return document

    def _add(self, document: Document, attachment: Attachment) -> None:
        name = one_line(attachment.name)[:200] or "unnamed"
        self._count += 1
        self._depth += 1
        try:
            part = self._content(name, attachment.content)
        except Exception as error:  # One bad attachment must not cost the message.
            refusal = error if isinstance(error, ExtractError) else refusal_for(error)
            document.warnings.append(f"The attachment {name!r} was not read: {refusal}")
            return
        finally:
            self._depth -= 1
        part.warnings = [f"In the attachment {name!r}: {warning}" for warning in part.warnings]
        part.held = 0  # Its own warnings tell of that.
        if part.blocks:
            document.heading(2, f"Attachment: {name}")
        document.include(part, below_level=2)

    def _content(self, name: str, content: "bytes | str | Message") -> Document:
        if isinstance(content, Message):
            return self.write(content)
        if isinstance(content, bytes) and PurePosixPath(name).suffix.lower() not in TEXT_ENDINGS:
            return self._read(io.BytesIO(content), name, self)
        part = Document()
        part.paragraphs(content if isinstance(content, str) else decode_html(content, part.warnings))
        return part
