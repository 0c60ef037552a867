"""Requests and responses as values, and their encoding."""

import json
import re
import uuid
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

import numpy as np
from numpy.typing import NDArray

from .document_models import NewDocument
from .errors import ProtocolError
from .models import Hit, Neighbour, Point, SearchResult, Sparse, StageScores, StoredPoint, StoredVector

# No collection has these names, and some are routes: DELETE /collections/cleanup deletes every empty collection.
_RESERVED_NAMES = {"", ".", "..", "aliases", "cleanup", "empty"}


@dataclass(frozen=True)
class Call:
    """A call with a `request_id` may write. One that is not `idempotent` is repeated only if it had no effect."""

    method: str
    target: str
    body: bytes | None = None
    request_id: str | None = None
    idempotent: bool = True
    headers: Mapping[str, str] = field(default_factory=dict)
    #: Work that ran out of time would do so again, so DEADLINE_EXCEEDED is not retried.
    deadline_is_final: bool = False
    #: The response reports on each item, also with the status 422, which says that none has succeeded.
    reports_items: bool = False

    def is_answered_by(self, status: int) -> bool:
        return status < 300 or (self.reports_items and status == 422)


@dataclass(frozen=True)
class Response:
    """Header names are in lower case."""

    status: int
    headers: Mapping[str, str]
    content: bytes

    def json(self) -> Any:
        try:
            return json.loads(self.content)
        except ValueError as cause:
            raise ProtocolError(f"The response is not JSON: {self.content[:100]!r}", status=self.status) from cause

    @property
    def staleness_ms(self) -> int | None:
        text = self.headers.get("x-waggle-staleness-ms", "")
        return int(text) if text.isdecimal() else None


def path_segment(value: str | int) -> str:
    """Percent-encodes a name or id for a path, including `/`, and the dots of `.` and `..`."""
    text = str(value)
    if not text:
        raise ValueError("A name or id must not be empty")
    return "%2E" * len(text) if text in (".", "..") else quote(text, safe="")


def collection_path(name: str) -> str:
    if name in _RESERVED_NAMES:
        raise ValueError(f"{name!r} cannot name a collection")
    return f"/collections/{path_segment(name)}"


def request_id_or_new(given: str | None) -> str:
    # The node takes 128 characters; the rest is for the number of a batch.
    if given is not None and not re.fullmatch(r"[!-~]{1,100}", given):
        raise ValueError("request_id must be 1 to 100 visible ASCII characters")
    return given or uuid.uuid4().hex


def without_none(members: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}


def _plain(value: object) -> Any:
    if isinstance(value, np.ndarray | np.generic):
        return value.tolist()
    if isinstance(value, Point | Sparse | NewDocument):
        return without_none(vars(value))
    if isinstance(value, Mapping):
        return dict(value)
    raise ValueError(f"A value of type {type(value).__name__} cannot be sent as JSON")


def encode(value: object) -> bytes:
    return json.dumps(value, default=_plain, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()


def _sparse(value: Mapping[str, Any]) -> Sparse:
    return Sparse(np.array(value["indices"], np.uint32), np.array(value["values"], np.float32))


def _default_vector(row: Mapping[str, Any]) -> NDArray[np.float32] | None:
    return np.array(row["vector"], np.float32) if row.get("vector") else None


def _named_vectors(row: Mapping[str, Any]) -> dict[str, StoredVector]:
    return {
        name: _sparse(value) if isinstance(value, dict) else np.array(value, np.float32)
        for name, value in row.get("named_vectors", {}).items()
    }


def read_point(row: Mapping[str, Any], staleness_ms: int | None) -> StoredPoint:
    return StoredPoint(
        id=row["id"],
        vector=_default_vector(row),
        payload=row.get("payload") or {},
        named_vectors=_named_vectors(row),
        sparse=_sparse(row["sparse"]) if "sparse" in row else None,
        version=row["version"],
        expires_at=row.get("expires_at"),
        chunk_ids=row.get("chunk_ids", []),
        staleness_ms=staleness_ms,
    )


def _neighbours(rows: Iterable[Mapping[str, Any]]) -> list[Neighbour]:
    return [Neighbour(row["id"], row.get("payload") or {}) for row in rows]


def _read_hit(row: Mapping[str, Any]) -> Hit:
    payload, scores = row.get("payload") or {}, row.get("scores")
    return Hit(
        row["id"],
        float(row["score"]),
        _default_vector(row),
        payload,
        _named_vectors(row),
        row.get("distance"),
        row.get("group"),
        StageScores(scores.get("vector"), scores.get("text"), scores.get("rerank")) if scores else None,
        _neighbours(row.get("before", ())),
        _neighbours(row.get("after", ())),
    )


def read_search(body: Mapping[str, Any], staleness_ms: int | None) -> SearchResult:
    return SearchResult([_read_hit(row) for row in body["results"]], staleness_ms, body.get("mode"))
