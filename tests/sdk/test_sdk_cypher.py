"""Every SDK's `cypher`: against a node, and against a scripted server for what a node does not produce on demand."""

import json

import pytest

from node import Node
from scripted_http import response

EMPTY = {"columns": [], "rows": [], "stats": {"nodes_created": 1}}
VALUES = {
    "wholeFloat": 1.0,
    "large_float": 1e18,
    "huge": 1e300,
    "tiny": 5e-324,
    "one": 1,
    "extremes": [-(2**63), 2**53 + 1, 2**63 - 1],
    "nested": {"someKey": [2.0, 2, None, True], "other_key": None, "vector": []},
    "text": 'é 🐝 "1.0" \\ 12345678901234567890',
}


@pytest.fixture(scope="module")
def graph_node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        yield node.start()


@pytest.fixture
def plain(sdk, graph_node):
    """Connects the SDK to a node with an empty graph."""
    sdk.connect(f"http://127.0.0.1:{graph_node.port}")
    client = graph_node.client()
    client.ok("DELETE", "/graph")
    return client


def rows_of(plain, query):
    return plain.ok("POST", "/cypher", {"query": query})["rows"]


def refusal(status, code):
    return response({"code": code, "message": "Refused", "details": {}}, status)


def test_a_write_and_its_counters(sdk, plain):
    query = "CREATE p = (a:Bee:Queen {bornIn: $year})-[:LEADS {since_day: 3}]->(:Swarm) RETURN a AS theQueen, p"
    result = sdk.ok("cypher", query=query, params={"year": 2025})
    assert result["columns"] == ["theQueen", "p"]
    assert result["rows"] == rows_of(plain, "MATCH p = (a)-->() RETURN a, p")
    assert result["rows"][0][0]["properties"] == {"bornIn": 2025}
    changed = {"nodes_created": 2, "relationships_created": 1, "properties_set": 2, "labels_added": 3}
    unchanged = plain.ok("POST", "/cypher", {"query": "RETURN 1"})["stats"]
    assert result["counters"] == unchanged | changed
    assert sdk.ok("cypher", query="MATCH (n:Wasp) RETURN n") == {"columns": ["n"], "rows": [], "counters": unchanged}


def test_values_come_back_as_they_were_sent(sdk, plain):
    query = "CREATE (:Numbers {f: $all.wholeFloat, i: $all.extremes}) RETURN $all, $all.wholeFloat / 2, $all.one / 2"
    assert sdk.ok("cypher", query=query, params={"all": VALUES})["rows"] == [[VALUES, 0.5, 0]]
    assert json.dumps(rows_of(plain, "MATCH (n) RETURN n.f, n.i")) == json.dumps([[1.0, VALUES["extremes"]]])
    sdk.fails("InvalidRequest", "cypher", query="RETURN $n", params={"n": 2**63})


def test_errors_have_their_position(sdk, plain):
    error = sdk.fails("InvalidRequest", "cypher", query="WITH 1 AS a\nRETURN '🐝', b")
    assert (error["code"], error["position"]) == ("CYPHER_SEMANTIC_ERROR", {"line": 2, "column": 13, "offset": 27})
    assert "`b`" in error["message"] and not error["outcome_unknown"]
    sdk.ok("cypher", query="CREATE CONSTRAINT FOR (b:Bee) REQUIRE b.name IS UNIQUE")
    twins = "CREATE (:Bee {name: 'a'}), (:Bee {name: 'a'})"
    assert sdk.fails("Conflict", "cypher", query=twins)["code"] == "CONSTRAINT_VIOLATION"
    assert sdk.fails("PermissionDenied", "cypher", query="CREATE ()", read_only=True)["position"] is None
    assert sdk.ok("cypher", query="MATCH (n) RETURN count(n)", read_only=True)["rows"] == [[0]]


def test_a_lost_response_writes_once(sdk, plain, serve):
    def relay(request):
        headers = {"X-Waggle-Request-Id": request.headers["X-Waggle-Request-Id"]}
        return response(plain.ok("POST", "/cypher", request.content, headers=headers))

    def relay_and_drop(request):
        relay(request)
        raise ConnectionAbortedError

    front = serve(relay_and_drop, relay, relay_and_drop, relay)
    sdk.connect(front.url)
    query = "CREATE (n:Bee) RETURN id(n)"
    first = sdk.ok("cypher", query=query)
    error = sdk.fails("Transport", "cypher", {"retries": 0}, query=query)
    assert error["outcome_unknown"]
    second = sdk.ok("cypher", query=query, request_id=error["request_id"])
    assert first["rows"] + second["rows"] == rows_of(plain, "MATCH (n) RETURN id(n) ORDER BY id(n)")
    assert (len(front.requests), first["counters"]["nodes_created"]) == (4, 1)


def test_a_timeout_stops_the_statement(sdk, plain):
    endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN sum(a % b)"
    assert sdk.fails("Unavailable", "cypher", query=endless, timeout=0.05)["code"] == "DEADLINE_EXCEEDED"


def test_scripted_request_keeps_types_and_names(sdk, serve):
    server = serve(response(EMPTY))
    sdk.connect(server.url)
    sdk.ok("cypher", query="q", params=VALUES, timeout=0.25, read_only=True)
    sdk.ok("cypher", query="q")
    read, write = server.requests
    expected = {"query": "q", "params": VALUES, "timeout_ms": 250, "read_only": True}
    # As text, because Python holds 1 and 1.0 equal.
    assert json.dumps(read.body, sort_keys=True) == json.dumps(expected, sort_keys=True)
    assert write.body == {"query": "q"}
    assert "X-Waggle-Request-Id" in write.headers and "X-Waggle-Request-Id" not in read.headers


def test_scripted_deadline_is_not_retried(sdk, serve):
    server = serve(refusal(503, "NO_QUORUM"), refusal(504, "DEADLINE_EXCEEDED"))
    sdk.connect(server.url)
    assert sdk.fails("Unavailable", "cypher", query="q")["outcome_unknown"]
    first, retry = server.requests
    assert (first.content, first.headers["X-Waggle-Request-Id"]) == (
        retry.content,
        retry.headers["X-Waggle-Request-Id"],
    )
    assert not sdk.fails("Unavailable", "cypher", query="q", read_only=True)["outcome_unknown"]
    assert len(server.requests) == 3


def test_scripted_response_that_is_no_result(sdk, serve):
    for body in (b"<h1>Hello</h1>", b"null", {"results": []}):
        sdk.connect(serve(response(body)).url)
        error = sdk.fails("Protocol", "cypher", query="q")
        assert error["outcome_unknown"] and error["request_id"]
