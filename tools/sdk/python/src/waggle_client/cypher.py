"""Cypher statements on the tenant's graph."""

import math
from collections.abc import Mapping
from dataclasses import fields
from typing import Any

from .errors import ProtocolError
from .models import Counters, CypherResult
from .operations import Plan
from .wire import Call, Response, encode, request_id_or_new, without_none


def _read_result(response: Response, request_id: str | None) -> CypherResult:
    try:
        body = response.json()
        counters = Counters(*(body["stats"].get(counter.name, 0) for counter in fields(Counters)))
        return CypherResult(body["columns"], body["rows"], counters)
    except (ProtocolError, AttributeError, KeyError, TypeError) as cause:
        message = f"The response is not a statement's result: {response.content[:100]!r}"
        error = ProtocolError(message, status=response.status)
        error.outcome_unknown, error.request_id = request_id is not None, request_id
        raise error from cause


def cypher(
    query: str,
    params: Mapping[str, Any] | None = None,
    *,
    timeout: float | None = None,
    read_only: bool = False,
    request_id: str | None = None,
) -> Plan[CypherResult]:
    """Runs one statement as one transaction. The node stops it after `timeout` seconds.

    With `read_only`, a statement that writes raises PermissionDeniedError. An error in the statement has a `position`.
    """
    if timeout is not None and not 0 < timeout < math.inf:
        raise ValueError("timeout must be positive and finite")
    timeout_ms = None if timeout is None else max(1, round(timeout * 1000))
    body = without_none({"query": query, "params": params, "timeout_ms": timeout_ms, "read_only": read_only or None})
    request_id = None if read_only else request_id_or_new(request_id)
    response = yield Call("POST", "/cypher", encode(body), request_id, deadline_is_final=True)
    return _read_result(response, request_id)
