"""Decides where each attempt of a call goes, and whether another follows. Does no I/O."""

import random
import re
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from email.utils import mktime_tz, parsedate_tz
from urllib.parse import urlsplit

from .errors import ProtocolError, RateLimitError, TransportError, UnavailableError, WaggleError, error_class
from .models import Position
from .wire import Call, Response

# These share a status with transient errors, but waiting does not fix their cause.
_PERMANENT_CODES = {"AUTH_RATE_LIMIT", "BACKUP_DISABLED", "HUB_DISABLED"}
_BACKOFF_FIRST_SECONDS = 0.1
_BACKOFF_MAX_SECONDS = 2.0


class Endpoints:
    """The nodes that the user listed. Calls stay with one until it fails."""

    def __init__(self, urls: str | Sequence[str]) -> None:
        self.urls = [url.rstrip("/") for url in ([urls] if isinstance(urls, str) else urls)]
        self.current = 0
        if not self.urls:
            raise ValueError("Give at least one endpoint")
        for url in self.urls:
            parts = urlsplit(url)
            has_extras = "@" in parts.netloc or re.search(r"[?#\s]", url)
            if parts.scheme not in ("http", "https") or not parts.hostname or parts.port == 0 or has_extras:
                raise ValueError("An endpoint must be an http or https URL without credentials, query or fragment")


@dataclass(frozen=True)
class Settings:
    api_key: str | None = field(repr=False)
    consistency: str
    write_concern: int | str | None
    timeout: float
    retries: int
    max_retry_after: float
    tenant: str | None = None

    def __post_init__(self) -> None:
        # The HTTP library would quote an invalid key in its error.
        if self.api_key is not None and not re.fullmatch(r"[!-~]+", self.api_key):
            raise ValueError("api_key must consist of visible ASCII characters")
        if not re.fullmatch(r"strong|eventual|bounded:[0-9]+", self.consistency):
            raise ValueError("consistency must be strong, eventual or bounded:<milliseconds>")
        if self.write_concern is not None and not re.fullmatch(r"majority|all|[1-9][0-9]*", str(self.write_concern)):
            raise ValueError("write_concern must be majority, all or a number of replicas")
        if self.timeout <= 0 or self.retries < 0 or self.max_retry_after < 0:
            raise ValueError("timeout must be positive, and retries and max_retry_after must not be negative")


def _retry_after(text: str) -> float | None:
    if text.isdecimal():
        return float(text)
    date = parsedate_tz(text)
    return max(0.0, mktime_tz(date) - time.time()) if date else None


def error_of(response: Response) -> WaggleError:
    try:
        body = response.json()
    except ProtocolError:  # A proxy's error page.
        body = None
    members = body if isinstance(body, dict) else {}
    code = members["code"] if isinstance(members.get("code"), str) else None
    details = members["details"] if isinstance(members.get("details"), dict) else None
    message = members.get("message") or f"HTTP {response.status}: {response.content[:200].decode(errors='replace')}"
    if response.status < 400:
        message = f"HTTP {response.status}: redirects are not followed; list the node itself as an endpoint"
    error = error_class(response.status, code)(str(message), code, response.status, details)
    error.retry_after = _retry_after(response.headers.get("retry-after", ""))
    error.correlation_id = members.get("request_id")
    match error.details.get("position"):
        case {"line": int(line), "column": int(column), "offset": int(offset)}:
            error.position = Position(line, column, offset)
    return error


class Attempts:
    """The attempts of one call. All have the same body and request id, so the node applies a write once."""

    def __init__(self, call: Call, settings: Settings, endpoints: Endpoints) -> None:
        self._call, self._settings, self._endpoints = call, settings, endpoints
        self._endpoint = endpoints.current
        self._retried = 0
        self._outcome_unknown = False
        self.headers = {
            "content-type": "application/json",
            "x-request-timeout-ms": str(max(1, round(settings.timeout * 1000))),
            "x-waggle-consistency": settings.consistency,
        }
        if settings.api_key:
            self.headers["authorization"] = f"Bearer {settings.api_key}"
        if settings.tenant:
            self.headers["x-hivehub-user-id"] = str(settings.tenant)
        if call.request_id:
            self.headers["x-waggle-request-id"] = call.request_id
            if settings.write_concern:
                self.headers["x-waggle-write-concern"] = str(settings.write_concern)
        self.headers |= {name.lower(): value for name, value in call.headers.items()}

    @property
    def url(self) -> str:
        return self._endpoints.urls[self._endpoint] + self._call.target

    def after_response(self, response: Response) -> float:
        """Returns the seconds to wait before the next attempt, or raises the response's error."""
        return self._after(error_of(response), may_have_run=response.status >= 500 and response.status != 501)

    def after_no_response(self, cause: Exception, connected: bool) -> float:
        error = TransportError(f"No response from {self._endpoints.urls[self._endpoint]}: {cause!r}")
        error.__cause__ = cause
        return self._after(error, may_have_run=connected)

    def _after(self, error: WaggleError, may_have_run: bool) -> float:
        # A later refusal says nothing about an earlier attempt.
        self._outcome_unknown |= may_have_run and self._call.request_id is not None
        error.outcome_unknown, error.request_id = self._outcome_unknown, self._call.request_id
        node_failed = isinstance(error, TransportError | UnavailableError)
        transient = (node_failed or isinstance(error, RateLimitError)) and error.code not in _PERMANENT_CODES
        if node_failed and transient:
            self._endpoint = self._endpoints.current = (self._endpoint + 1) % len(self._endpoints.urls)
        asked = error.retry_after or 0.0
        if not transient or (may_have_run and not self._call.idempotent):
            raise error
        if self._call.deadline_is_final and error.code == "DEADLINE_EXCEEDED":
            raise error
        if self._retried >= self._settings.retries or asked > self._settings.max_retry_after:
            raise error
        backoff = min(_BACKOFF_MAX_SECONDS, _BACKOFF_FIRST_SECONDS * 2.0 ** min(self._retried, 10))
        self._retried += 1
        return asked + backoff * random.uniform(0.5, 1)
