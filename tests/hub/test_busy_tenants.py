"""A busy tenant's handlers leave the workers, and respond as they did there."""

import gzip
import json
import pathlib
from concurrent.futures import ThreadPoolExecutor

import pytest

JSON = {"Content-Type": "application/json", "Accept": "application/json, text/event-stream"}
QUERIES = {"collection": "docs", "queries": [{"vector": [1] * 32, "limit": 100}] * 20}
TOOL_CALL = {
    "jsonrpc": "2.0",
    "id": 1,
    "method": "tools/call",
    "params": {"name": "batch_search", "arguments": QUERIES, "_meta": {"progressToken": 1}},
}


def points(who, first, count):
    return {
        "points": [
            {"id": n, "vector": [1 / (1 + n + at) for at in range(32)], "payload": {"of": who}}
            for n in range(first, first + count)
        ]
    }


@pytest.fixture
def filled(world):
    for who in ("acme", "birch"):
        world.client(who).ok("POST", "/collections", {"name": "docs", "dimension": 32})
        world.client(who).ok("PUT", "/collections/docs/points", points(who, 0, 100))
    return world


def test_large_requests_and_responses_go_through_the_bulk_pool(filled):
    def bulk_cpu_ns():
        threads = pathlib.Path(f"/proc/{filled.node.process.pid}/task").iterdir()
        return sum(
            int((t / "schedstat").read_text().split()[0])
            for t in threads
            if (t / "comm").read_text().startswith("bulk")
        )

    acme, before = filled.client("acme"), bulk_cpu_ns()
    assert acme.ok("PUT", "/collections/docs/points", points("acme", 100, 2000))["inserted"] == 2000
    page = "/collections/docs/vectors?limit=500"
    packed = acme.get(page, headers={"Accept-Encoding": "gzip"})
    assert packed.headers.get_all("Content-Encoding") == ["gzip"]
    assert packed.headers.get_all("Vary") == ["Accept-Encoding"]
    assert json.loads(gzip.decompress(packed.body)) == acme.ok("GET", page)
    assert bulk_cpu_ns() > before


def test_a_tool_on_the_pool_still_streams_its_progress(filled):
    response = filled.client("acme").post("/mcp", json.dumps(TOOL_CALL).ljust(1_100_000), headers=JSON)
    *progress, last = [json.loads(line[5:]) for line in response.text.splitlines() if line.startswith("data:")]
    assert {event["method"] for event in progress} == {"notifications/progress"}
    assert json.loads(last["result"]["content"][0]["text"])["succeeded"] == 20


def test_two_busy_tenants_each_get_their_own_data_over_every_protocol(filled):
    reads = [
        ("/batch_search", QUERIES),
        ("/qdrant/collections/docs/points/scroll", {"limit": 100}),
        ("/graphql", {"query": '{ vectors(input: {collection: "docs"}) { items { data payload } } }'}),
        ("/mcp", TOOL_CALL),
    ]

    def work(n):
        who, other = ("acme", "birch") if n % 2 else ("birch", "acme")
        client = filled.client(who)
        client.ok("PUT", "/collections/docs/points", points(who, 100 * (n + 1), 100))
        for path, body in reads:
            response = client.post(path, body, headers=JSON)
            assert response.status == 200 and who in response.text and other not in response.text, response

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(work, range(16)))
    assert [filled.client(who).ok("GET", "/collections/docs")["vector_count"] for who in ("acme", "birch")] == [
        900,
        900,
    ]
    assert filled.node.stop() == 0
