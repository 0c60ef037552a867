"""Documents, which the node embeds in the background, and changing the model of a collection."""

import hashlib
import math
from collections.abc import Iterable
from dataclasses import dataclass, fields
from os import PathLike
from pathlib import Path
from typing import Any

from .document_models import (
    Backlog,
    DocumentPage,
    DocumentPut,
    DocumentStatus,
    FileContent,
    NewDocument,
    Reembedding,
    StoredDocument,
)
from .errors import ProtocolError, RateLimitError, UnavailableError, WaggleError
from .models import BatchResult, Filter, Payload
from .operations import BATCH_SIZE, Plan, send_batches, with_params
from .retry import Settings
from .wire import Call, Response, collection_path, encode, path_segment, request_id_or_new, without_none

_BATCH_BYTES_MAX = 1 << 20
_POLL_SECONDS = 10


@dataclass
class _ReembeddingStep:
    collection: str
    state: str
    total: int
    chunks_to_embed: int
    cursor: str | None = None
    stalled: str | None = None


class _StallWatch:
    """Ends a wait when more than `retries` answers in a row are stalled and show no progress."""

    def __init__(self, collection: str, retries: int) -> None:
        self._collection, self._retries = collection, retries
        self._stalls = self._chunks = 0

    def see(self, chunks: int, stalled: str | None) -> None:
        self._stalls = self._stalls + 1 if stalled and chunks >= self._chunks else 0
        self._chunks = chunks
        if self._stalls > self._retries:
            raise UnavailableError(f"The embedding of collection {self._collection!r} is stalled: {stalled}")


def _read[T](model: type[T], response: Response, body: Any = None) -> T:
    """Members that a later node adds are left out."""
    body = response.json() if body is None else body
    names = {field.name for field in fields(model)}  # type: ignore[arg-type]
    try:
        return model(**{name: value for name, value in body.items() if name in names})
    except (AttributeError, TypeError) as cause:
        message = f"The response is not what Waggle sends: {response.content[:100]!r}"
        raise ProtocolError(message, status=response.status) from cause


def _document_path(collection: str, id: str) -> str:
    return f"{collection_path(collection)}/documents/{path_segment(id)}"


def _wait_ms(seconds: float) -> int:
    if not 0 <= seconds < math.inf:
        raise ValueError("wait must be finite, and not negative")
    return math.ceil(seconds * 1000)


def _wait_for_backlog(settings: Settings, collection: str, until_chunks: int) -> Plan[Backlog]:
    watch = _StallWatch(collection, settings.retries)
    while True:
        waiting = yield from backlog(collection, wait=_POLL_SECONDS, until_chunks=until_chunks)
        if waiting.chunks <= until_chunks:
            return waiting
        watch.see(waiting.chunks, waiting.stalled)


def _put_when_there_is_room(settings: Settings, collection: str, call: Call) -> Plan[Response]:
    outcome_unknown = had_room = False
    try:
        while True:
            try:
                return (yield call)
            except RateLimitError as refusal:
                outcome_unknown |= refusal.outcome_unknown
                if refusal.code != "QUEUE_FULL" or (refusal.retry_after or 0) > settings.max_retry_after:
                    raise
                waiting = yield from backlog(collection)
                enough = waiting.chunks_max * 3 // 4
                # The backlog may have just shrunk. If it has room twice, another queue is full.
                if had_room and waiting.chunks <= enough:
                    raise
                had_room = waiting.chunks <= enough
            if not had_room:
                yield from _wait_for_backlog(settings, collection, enough)
    except WaggleError as error:
        error.outcome_unknown |= outcome_unknown
        error.request_id = call.request_id
        raise


def _put(settings: Settings, collection: str, call: Call) -> Plan[DocumentPut]:
    response = yield from _put_when_there_is_room(settings, collection, call)
    try:
        return _read(DocumentPut, response)
    except ProtocolError as error:
        error.outcome_unknown, error.request_id = True, call.request_id
        raise


def _bytes_of(content: FileContent) -> bytes:
    if isinstance(content, PathLike):
        return Path(content).read_bytes()
    data = content.read() if hasattr(content, "read") else content
    # A string is refused because it could be the file's path as well as its text.
    if not isinstance(data, bytes | bytearray | memoryview):
        raise ValueError("content must be bytes, a pathlib.Path, or a file that is open in binary mode")
    return bytes(data)


def put_document(
    settings: Settings, collection: str, document: NewDocument, *, request_id: str | None = None
) -> Plan[DocumentPut]:
    """Returns when the text is durable, which can be before it is embedded. Waits while the backlog is full."""
    call = Call("PUT", _document_path(collection, document.id), encode(document), request_id_or_new(request_id))
    return _put(settings, collection, call)


def _form(**parts: bytes) -> tuple[bytes, str]:
    """The boundary is not random, because a repeated request id needs the same body."""
    boundary = hashlib.sha256(b"".join(parts.values())).hexdigest()
    head = f'--{boundary}\r\nContent-Disposition: form-data; name="{{}}"\r\n\r\n'
    body = b"".join(head.format(name).encode() + part + b"\r\n" for name, part in parts.items())
    return body + f"--{boundary}--\r\n".encode(), f"multipart/form-data; boundary={boundary}"


def put_file(
    settings: Settings,
    collection: str,
    id: str,
    content: FileContent,
    *,
    metadata: Payload | None = None,
    source: str | None = None,
    replace: bool = True,
    request_id: str | None = None,
) -> Plan[DocumentPut]:
    """Like `put_document`, for a file that the node reads; see `warnings`. The ending of `id` chooses the format.

    Without `replace`, raises ConflictError if the id has other content.
    """
    target = with_params(
        f"{collection_path(collection)}/files/{path_segment(id)}", {"source": source, "replace": replace}
    )
    body, media_type = _bytes_of(content), "application/octet-stream"
    if metadata is not None:
        body, media_type = _form(metadata=encode(metadata), file=body)
    call = Call("PUT", target, body, request_id_or_new(request_id), headers={"content-type": media_type})
    return _put(settings, collection, call)


def put_documents(
    settings: Settings,
    collection: str,
    documents: Iterable[NewDocument],
    *,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
) -> Plan[BatchResult]:
    """Like `put_document`, for any number. Raises BatchError at the end if some were rejected."""

    def post(path: str, body: bytes, batch_id: str) -> Plan[Response]:
        return _put_when_there_is_room(settings, collection, Call("POST", path, body, batch_id, reports_items=True))

    path = f"{collection_path(collection)}/documents"
    return send_batches(path, {}, "documents", documents, batch_size, request_id, post=post, bytes_max=_BATCH_BYTES_MAX)


def patch_document(
    collection: str, id: str, metadata: Payload, *, request_id: str | None = None
) -> Plan[StoredDocument]:
    """Merges `metadata` into the document's, where None removes a member. Returns the document without its text."""
    call = Call("PATCH", _document_path(collection, id), encode({"metadata": metadata}), request_id_or_new(request_id))
    return _read(StoredDocument, (yield call))


def get_document(collection: str, id: str, *, with_text: bool = True, wait: float = 0) -> Plan[StoredDocument]:
    """Waits up to `wait` seconds while the document is pending. Raises NotFoundError if there is none."""
    params = {"with_text": with_text, "wait_ms": _wait_ms(wait)}
    return _read(StoredDocument, (yield Call("GET", with_params(_document_path(collection, id), params))))


def page_documents(
    collection: str,
    *,
    cursor: str | None = None,
    limit: int = 100,
    source: str | None = None,
    status: DocumentStatus | None = None,
    filter: Filter | None = None,
    order_by: str | None = None,
    descending: bool = False,
    with_metadata: bool = False,
) -> Plan[DocumentPage]:
    """Reads one page of documents, without their texts. `filter` and `order_by` go by their metadata."""
    selection = {"source": source, "status": status, "filter": filter}
    order = {"order_by": order_by, "direction": "desc" if descending else None}
    params = {"cursor": cursor, "limit": limit, **selection, **order, "with_metadata": with_metadata}
    response = yield Call("GET", with_params(f"{collection_path(collection)}/documents", params))
    page = _read(DocumentPage, response)
    return DocumentPage([_read(StoredDocument, response, row) for row in page.documents], page.next_cursor)


def delete_document(collection: str, id: str, *, request_id: str | None = None) -> Plan[None]:
    """Deletes a document, with a pending version. Raises NotFoundError if there is none."""
    yield Call("DELETE", _document_path(collection, id), None, request_id_or_new(request_id))


def backlog(collection: str, *, wait: float = 0, until_chunks: int = 0) -> Plan[Backlog]:
    """What waits for the model, after up to `wait` seconds in which more than `until_chunks` chunks do."""
    params = {"wait_ms": _wait_ms(wait), "until_chunks": until_chunks}
    return _read(Backlog, (yield Call("GET", with_params(f"{collection_path(collection)}/backlog", params))))


def wait_until_embedded(settings: Settings, collection: str) -> Plan[Backlog]:
    """Returns when no document is pending; see `failed`. Raises UnavailableError if the embedding stays stalled."""
    return _wait_for_backlog(settings, collection, 0)


def reembed(settings: Settings, collection: str, provider: str) -> Plan[Reembedding]:
    """Embeds a collection again with another provider, while searches go on. Another call continues it."""
    path = f"{collection_path(collection)}/reembed"
    watch, cursor = _StallWatch(collection, settings.retries), None
    while True:
        body = encode(without_none({"embedding_provider": provider, "cursor": cursor}))
        step = _read(_ReembeddingStep, (yield Call("POST", path, body, request_id_or_new(None))))
        if step.state == "completed":
            return Reembedding(step.collection, step.total)
        watch.see(step.chunks_to_embed, step.stalled)
        cursor = step.cursor
