"""The exceptions of the client. An argument that it refuses before sending anything raises ValueError instead."""

from collections.abc import Mapping
from typing import Any

from .models import BatchResult, ItemFailure, Position, SearchResult


class WaggleError(Exception):
    """A failed call. `code` is the node's stable error code, or None if the node gave none."""

    def __init__(
        self, message: str, code: str | None = None, status: int | None = None, details: Mapping[str, Any] | None = None
    ) -> None:
        super().__init__(message)
        self.code = code
        self.status = status
        self.details = dict(details or {})
        #: Seconds that the node asked to wait.
        self.retry_after: float | None = None
        #: Identifies the last attempt in the node's log.
        self.correlation_id: str | None = None
        #: Whether the write may have been applied. If so, repeat the call with `request_id`.
        self.outcome_unknown = False
        self.request_id: str | None = None
        #: What a batched write had done when it ended.
        self.partial: BatchResult | None = None
        #: Where a Cypher statement failed.
        self.position: Position | None = None


class TransportError(WaggleError):
    """No endpoint responded."""


class ProtocolError(WaggleError):
    """The response is a redirect, or is not what Waggle sends."""


class InvalidRequestError(WaggleError):
    """A 4xx status that has no class of its own."""


class AuthenticationError(WaggleError):
    """401: the key is missing, unknown, revoked or expired."""


class PermissionDeniedError(WaggleError):
    """403: the key may not do this, or the tenant is suspended."""


class NotFoundError(WaggleError):
    """404: `code` says what is missing."""


class ConflictError(WaggleError):
    """409 or 412: a name is taken, a request id was reused, `if_version` does not match, or a constraint fails."""


class RateLimitError(WaggleError):
    """429 that ends by itself; see `retry_after`."""


class QuotaExceededError(WaggleError):
    """429 that lasts until the tenant frees space or gets a higher quota."""


class UnavailableError(WaggleError):
    """408, 502, 503 or 504."""


class ServerError(WaggleError):
    """Any other 5xx status, including a full disk."""


class BatchError(WaggleError):
    """Some items failed. All others succeeded: see `partial` after a write, and `results` after a batch search."""

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.failures: list[ItemFailure] = []
        self.results: list[SearchResult | None] = []


class TableError(WaggleError, ValueError):
    """A table cannot be read, or its columns do not fit the arguments. `partial` is set if rows were being written."""


def batch_error(failures: list[ItemFailure], count: int) -> BatchError:
    first = failures[0]
    error = BatchError(f"{len(failures)} of {count} items failed; item {first.index}: {first.message}")
    error.failures = failures
    return error


_BY_STATUS: dict[int, type[WaggleError]] = {
    401: AuthenticationError,
    403: PermissionDeniedError,
    404: NotFoundError,
    408: UnavailableError,
    409: ConflictError,
    412: ConflictError,
    429: RateLimitError,
    502: UnavailableError,
    503: UnavailableError,
    504: UnavailableError,
}


def error_class(status: int, code: str | None) -> type[WaggleError]:
    if code == "QUOTA_EXCEEDED":
        return QuotaExceededError
    if status < 400:
        return ProtocolError
    return _BY_STATUS.get(status, InvalidRequestError if status < 500 else ServerError)
