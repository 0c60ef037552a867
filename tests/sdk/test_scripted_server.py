"""What every SDK sends, and how it treats failures that a real node does not produce on demand."""

import email.utils
import socket
import threading
import time

import pytest

from scripted_http import response

KEY = "key-of-the-tests"
POINT = {"id": "a", "vector": [1, 2]}
UPSERT = {"collection": "c", "points": [POINT]}
USAGE = response({"stats": {"total_vectors": 3}})


def refusal(status, code, retry_after=None):
    body = {"code": code, "message": "Refused", "details": {"some_field": 1}, "request_id": "log-1"}
    return response(body, status, "" if retry_after is None else f"Retry-After: {retry_after}\r\n")


def accept(request):
    return response({"results": [{"status": "ok", "id": str(point["id"])} for point in request.body["points"]]})


def drop(_):
    raise ConnectionAbortedError


def cut_short(request):
    request.socket.sendall(accept(request)[:-5])
    raise ConnectionAbortedError


def request_ids(*servers):
    return [request.headers["X-Waggle-Request-Id"] for server in servers for request in server.requests]


@pytest.fixture
def refusing_url():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{unused.getsockname()[1]}"


def test_a_retry_repeats_the_request_on_the_next_endpoint(sdk, serve, refusing_url):
    servers = [serve(drop), serve(cut_short), serve(refusal(503, "NO_QUORUM"), accept)]
    for failing in servers:
        working = serve(accept)
        sdk.connect(failing.url, working.url, api_key=KEY)
        assert sdk.ok("upsert", **UPSERT)["ids"] == ["a"]
        sdk.ok("upsert", **UPSERT)
        first, retry, next_write = request_ids(failing, working)
        assert first == retry != next_write and len(failing.requests) == 1
        assert failing.requests[0].content == working.requests[0].content
        assert working.requests[0].headers["Authorization"] == f"Bearer {KEY}"
    sdk.connect(refusing_url, working.url)
    assert sdk.ok("upsert", **UPSERT)["ids"] == ["a"]


def test_a_silent_endpoint_times_out(sdk, serve):
    finished = threading.Event()
    silent, working = serve(lambda request: finished.wait(60) and drop(request)), serve(accept)
    sdk.connect(silent.url, working.url, timeout=0.3, retries=60)
    try:
        assert sdk.ok("upsert", **UPSERT)["ids"] == ["a"]
    finally:
        finished.set()
    assert len(set(request_ids(silent, working))) == 1
    assert working.requests[0].headers["X-Request-Timeout-Ms"] == "300"


def test_a_rate_limit_is_waited_for_on_the_same_endpoint(sdk, serve):
    limited, other = serve(refusal(429, "RATE_LIMIT_EXCEEDED", 1), accept), serve(accept)
    sdk.connect(limited.url, other.url)
    sdk.ok("upsert", **UPSERT)
    first, second = limited.requests
    assert second.arrived - first.arrived >= 1
    assert len(set(request_ids(limited))) == 1 and not other.requests


def test_a_retry_after_beyond_the_limit_is_reported(sdk, serve):
    for retry_after in (3600, email.utils.formatdate(time.time() + 3600, usegmt=True)):
        server = serve(refusal(429, "RATE_LIMIT_EXCEEDED", retry_after))
        sdk.connect(server.url)
        assert 3000 < sdk.fails("RateLimit", "usage")["retry_after"] <= 3600
        assert len(server.requests) == 1


@pytest.mark.parametrize(
    ("status", "code", "kind", "attempts", "unknown"),
    [
        (400, "VALIDATION_ERROR", "InvalidRequest", 1, False),
        (401, "AUTH_INVALID_KEY", "Authentication", 1, False),
        (403, "FORBIDDEN", "PermissionDenied", 1, False),
        (404, "COLLECTION_NOT_FOUND", "NotFound", 1, False),
        (408, "REQUEST_TIMEOUT", "Unavailable", 2, False),
        (409, "CONFLICT", "Conflict", 1, False),
        (429, "QUOTA_EXCEEDED", "QuotaExceeded", 1, False),
        (429, "AUTH_RATE_LIMIT", "RateLimit", 1, False),
        (429, "QUEUE_FULL", "RateLimit", 2, False),
        (500, "INTERNAL_ERROR", "Server", 1, True),
        (501, "NOT_IMPLEMENTED", "Server", 1, False),
        (503, "HUB_DISABLED", "Unavailable", 1, True),
        (504, "DEADLINE_EXCEEDED", "Unavailable", 2, True),
        (507, "STORAGE_FULL", "Server", 1, True),
    ],
)
def test_errors(sdk, serve, status, code, kind, attempts, unknown):
    server = serve(refusal(status, code, 0))
    sdk.connect(server.url, retries=1)
    error = sdk.fails(kind, "upsert", **UPSERT)
    assert (error["status"], error["code"], error["message"]) == (status, code, "Refused")
    assert (error["details"], error["correlation_id"]) == ({"some_field": 1}, "log-1")
    assert (len(server.requests), error["outcome_unknown"]) == (attempts, unknown)


def test_responses_that_are_not_waggles(sdk, serve):
    server = serve(response(b"<h1>Bad gateway</h1>", 502), response(b"<h1>Hello</h1>"), response({"results": []}))
    sdk.connect(server.url, retries=0)
    assert sdk.fails("Unavailable", "usage")["code"] is None
    sdk.fails("Protocol", "usage")
    assert sdk.fails("Protocol", "upsert", **UPSERT)["outcome_unknown"]


def test_an_unknown_outcome_is_reported_and_can_be_settled(sdk, serve, refusing_url):
    sdk.connect(refusing_url, retries=0)
    assert not sdk.fails("Transport", "upsert", **UPSERT)["outcome_unknown"]
    server = serve(drop, refusal(429, "QUEUE_FULL"), accept)
    sdk.connect(server.url, retries=1)
    error = sdk.fails("RateLimit", "upsert", **UPSERT)
    assert error["outcome_unknown"]
    sdk.ok("upsert", **UPSERT, request_id=error["request_id"])
    assert request_ids(server) == request_ids(server)[:1] * 3


def test_a_redirect_is_not_followed(sdk, serve):
    unlisted = serve(USAGE)
    sdk.connect(serve(response(b"", 307, f"Location: {unlisted.url}/hub/usage/statistics\r\n")).url, api_key=KEY)
    assert sdk.fails("Protocol", "usage")["status"] == 307
    for path in (unlisted.url, f"@127.0.0.1:{unlisted.port}/"):
        sdk.fails("Argument", "request", method="GET", path=path)
    assert not unlisted.requests


def test_the_quota_has_the_graph_if_the_server_sends_it(sdk, serve):
    def limits(*names):
        return {name: {"limit": 9, "used": used, "remaining": 9 - used} for used, name in enumerate(names, 1)}

    older = {"tenant_id": "t", "rate_limits": {}, **limits("collections", "vectors", "storage", "monthly")}
    graph = limits("nodes", "relationships", "storage")
    sdk.connect(serve(response({"quota": {**older, "graph": graph}}), response({"quota": older})).url)
    assert sdk.ok("quota")["graph"] == graph
    assert sdk.ok("quota").get("graph") is None


def test_no_cookie_is_kept(sdk, serve):
    counters = ["total_collections", "total_vectors", "total_storage", "api_requests", "search_count"]
    counters += ["vectors_inserted", "vectors_deleted", "bytes_in", "bytes_out", "cpu_us"]
    stats = {"user_id": "acme", **dict.fromkeys(counters, 3)}
    server = serve(response({"stats": stats}, 200, "Set-Cookie: session=acme; Path=/\r\n"))
    sdk.connect(server.url, api_key=KEY)
    sdk.ok("usage")
    sdk.ok("usage")
    assert [request.headers.get("Cookie") for request in server.requests] == [None, None]


def test_failed_items_survive_the_failure_of_a_later_batch(sdk, serve):
    rows = [{"status": "ok", "id": "a"}, {"status": "error", "error": "Too short", "code": "DIMENSION_MISMATCH"}]
    server = serve(response({"results": rows}), refusal(429, "QUOTA_EXCEEDED", 60))
    sdk.connect(server.url)
    partial = sdk.fails("QuotaExceeded", "upsert", collection="c", points=[POINT] * 6, batch_size=2)["partial"]
    assert partial["ids"] == ["a", None, None, None]
    assert partial["failures"] == [{"index": 1, "code": "DIMENSION_MISMATCH", "message": "Too short"}]
    assert len(set(request_ids(server))) == 2


def test_an_item_that_json_cannot_hold_fails_alone(sdk, serve):
    server = serve(accept)
    sdk.connect(server.url)
    beyond_float32 = {"id": "b", "vector": [1e300, 0]}
    error = sdk.fails("Batch", "upsert", collection="c", points=[beyond_float32, POINT])
    assert [failure["index"] for failure in error["failures"]] == [0] and error["partial"]["ids"] == [None, "a"]


def test_large_items_make_smaller_batches(sdk, serve):
    server = serve(accept)
    sdk.connect(server.url)
    sdk.ok("upsert", collection="c", points=[{**POINT, "payload": {"text": "x" * (3 << 20)}}] * 3)
    assert [len(request.body["points"]) for request in server.requests] == [2, 1]


def test_options_become_headers(sdk, serve):
    server = serve(response({"results": [], "mode": "semantic"}, headers="X-Waggle-Staleness-Ms: 12\r\n"), accept)
    sdk.connect(f"{server.url}/prefix/", api_key=KEY, write_concern="all")
    found = sdk.ok("query", {"consistency": "bounded:50", "api_key": "other"}, collection="a/b c", vector=[1])
    assert found == {"hits": [], "staleness_ms": 12, "mode": "semantic"}
    sdk.ok("upsert", collection="c", points=[{**POINT, "id": 2**64 - 1}])
    read, write = server.requests
    assert read.path == "/prefix/collections/a%2Fb%20c/query"
    assert (read.headers["X-Waggle-Consistency"], read.headers["Authorization"]) == ("bounded:50", "Bearer other")
    assert (write.headers["X-Waggle-Write-Concern"], write.headers["Authorization"]) == ("all", f"Bearer {KEY}")
    assert write.body["points"][0]["id"] == 2**64 - 1


def test_a_short_page_does_not_end_a_scroll(sdk, serve):
    last = response({"vectors": [{"id": "a", "version": 1}]})
    server = serve(response({"vectors": [], "next_cursor": "x+/="}), last)
    sdk.connect(server.url)
    assert [point["id"] for point in sdk.ok("scroll", collection="c")] == ["a"]
    assert "cursor=&" in server.requests[0].path and "cursor=x%2B%2F%3D&" in server.requests[1].path


def test_another_route_is_repeated_only_if_that_is_safe(sdk, serve):
    done = response({"id": 2**64 - 1})
    server = serve(refusal(429, "QUEUE_FULL"), drop, drop, done)
    sdk.connect(server.url)
    call = {"method": "POST", "path": "/auth/keys", "body": {"someName": 1}, "params": {"a": "b&c"}}
    assert sdk.fails("Transport", "request", **call)["outcome_unknown"] and len(server.requests) == 2
    assert sdk.ok("request", **call, idempotent=True) == {"status": 200, "body": {"id": 2**64 - 1}}
    assert (server.requests[-1].path, server.requests[-1].body) == ("/auth/keys?a=b%26c", {"someName": 1})


def test_the_http_library_does_not_repeat_a_write_without_a_body(sdk, serve):
    server = serve(response({}), drop, response({}))
    sdk.connect(server.url)
    sdk.ok("request", method="GET", path="/health")  # Libraries suspect a reused connection of having been stale.
    assert sdk.fails("Transport", "request", method="POST", path="/collections/c/snapshot")["outcome_unknown"]
    assert len(server.requests) == 2


def test_every_option_reaches_the_node_under_its_name(sdk, serve):
    index = {"dimension": 2, "metric": "manhattan", "datatype": "float16", "quantization": {"type": "sq8"}}
    index["hnsw"] = {"m": 8, "ef_construction": 50, "ef_search": 60}
    config = {"name": "c", "description": "d", "embedding_provider": "bm25", "write_consistency_factor": 2, **index}
    config |= {"sharding": {"shard_count": 2}, "named_vectors": {"a": index, "b": {"type": "sparse", "idf": True}}}
    sparse = {"indices": [1], "values": [0.5]}
    point = {**POINT, "payload": {"a": None}, "sparse": sparse, "expires_at": 2**42}
    upsert = {"points": [point, {"id": 1, "text": "t"}], "auto_chunk": False, "chunk_size": 9, "chunk_overlap": 0}
    query = {"text": "q", "vector": [1], "using": "a", "sparse": sparse, "alpha": 0, "threshold": 0}
    server = serve(refusal(400, "VALIDATION_ERROR"))
    sdk.connect(server.url)
    sdk.fails("InvalidRequest", "create_collection", **config)
    sdk.fails("InvalidRequest", "upsert_points", collection="c", **upsert)
    sdk.fails("InvalidRequest", "search_batch", collection="c", queries=[query])
    bodies = [config, {**upsert, "continue_on_error": True}, {"queries": [query]}]
    assert [request.body for request in server.requests] == bodies


def test_an_update_sends_empty_and_zero_values(sdk, serve):
    server = serve(response({"id": "a", "version": 1}))
    sdk.connect(server.url)
    change = {"collection": "c", "id": "a", "payload": {}, "if_version": 0, "named_vectors": {"gone": None}}
    sdk.ok("update", **change)
    assert server.requests[0].body == change


@pytest.mark.full
@pytest.mark.parametrize("sdk", [("go_sdk",), ("csharp_sdk",)], ids=["go", "csharp"], indirect=True)
def test_cancelling_ends_an_attempt_and_a_wait(sdk, serve):
    finished = threading.Event()
    silent = serve(lambda request: finished.wait(600) and drop(request))
    try:
        for server in (silent, serve(refusal(429, "RATE_LIMIT_EXCEEDED", 3600))):
            sdk.connect(server.url, timeout=3600, max_retry_after=3600)
            sdk.fails("Cancelled", "upsert", cancel_after=0.5, **UPSERT)
            assert len(server.requests) <= 1
    finally:
        finished.set()


def test_a_name_never_selects_another_route(sdk, serve):
    server = serve(response({}))
    sdk.connect(server.url)
    for name in ("", ".", "..", "cleanup"):
        sdk.fails("Argument", "delete_collection", name=name)
    sdk.fails("Argument", "request", method="DELETE", path="/collections/c/vectors/..")
    assert not server.requests
    # An SDK whose HTTP library removes encoded dots must refuse them.
    reply = sdk.step("request", method="DELETE", segments=["collections", "c", "vectors", ".."])
    expected = [] if reply.get("error", {}).get("kind") == "Argument" else ["/collections/c/vectors/%2E%2E"]
    assert [request.path for request in server.requests] == expected


def test_invalid_settings_are_refused_without_showing_the_key(sdk, refusing_url):
    for endpoints in ([], ["127.0.0.1:1"], [refusing_url.replace("//", "//user:secret@")], [f"{refusing_url}?a"]):
        assert "secret" not in sdk.fails("Argument", "connect", endpoints=endpoints)["message"]
    for options in ({"api_key": "secret\n"}, {"consistency": "leader"}, {"retries": -1}, {"write_concern": "some"}):
        assert "secret" not in sdk.fails("Argument", "connect", options, endpoints=[refusing_url])["message"]
