"""What the methods for documents take and return."""

from dataclasses import dataclass, field
from io import Reader
from os import PathLike
from typing import Any, Literal

from .models import Payload

type DocumentStatus = Literal["ready", "pending", "failed"]
#: A file's bytes, its path, or a file that is open in binary mode.
type FileContent = bytes | bytearray | memoryview | PathLike[str] | Reader[bytes]


@dataclass
class NewDocument:
    """A text of up to 16 MiB, which the node cuts into chunks and embeds in the background."""

    id: str
    text: str
    metadata: Payload | None = None
    source: str | None = None
    #: The SHA-256 of the text by default.
    hash: str | None = None
    syntax: Literal["markdown", "plain"] | None = None


@dataclass
class DocumentPut:
    id: str
    status: Literal["ready", "pending"]
    changed: bool
    chunks: int
    chunks_to_embed: int
    #: What the node could not read of a file, such as scanned pages.
    warnings: list[str] = field(default_factory=list)


@dataclass
class StoredDocument:
    """The version that was put last. A list has no `chunks_to_embed` and `text`, and `metadata` only on request."""

    id: str
    status: DocumentStatus
    #: Whether searches see this version or an earlier one.
    searchable: bool
    hash: str
    chunks: int
    source: str | None = None
    error: str | None = None
    chunks_to_embed: int | None = None
    metadata: dict[str, Any] | None = None
    text: str | None = None


@dataclass
class DocumentPage:
    """Only the last page has no `next_cursor`; any page can be shorter than the limit."""

    documents: list[StoredDocument]
    next_cursor: str | None = None


@dataclass
class Backlog:
    """The documents and chunks that wait for the model, and the documents that have failed."""

    documents: int
    chunks: int
    failed: int
    #: Puts are refused while so many chunks wait.
    chunks_max: int
    #: Why it does not shrink.
    stalled: str | None = None


@dataclass
class Reembedding:
    """`total` counts the documents, texts and other points of the collection."""

    collection: str
    total: int
