"""The memory budget slows and refuses writers. tests/hub/test_unloading.py has the rest."""

import os
import re
import time
import uuid

import pytest

BUDGET = {"tenancy.memory_budget_mb": 32}


def actions(client, action):
    pattern = rf'^waggle_memory_pressure_total{{action="{action}"}} (\S+)'
    return float(re.search(pattern, client.get("/metrics").text, re.M)[1])


def eventually(condition):
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def post(client, path, body):
    """Retries after a 429."""
    deadline = time.monotonic() + 90
    while (response := client.post(path, body)).status == 429 and time.monotonic() < deadline:
        time.sleep(int(response.headers["Retry-After"]))
    assert response.status == 200, response
    return response.json()


def test_a_backlog_that_cannot_be_sealed_slows_and_then_refuses_its_writer(make_node):
    node = make_node(BUDGET).start()
    client = node.client()
    client.ok("POST", "/collections", {"name": "wide", "dimension": 65536, "embedding_provider": "bm25"})
    client.ok("POST", "/collections", {"name": "tiny", "dimension": 2})
    client.ok("POST", "/collections/wide/search", {"vector": [1] * 65536})  # loads it
    obstacle = node.data_dir / str(uuid.UUID(int=0))
    obstacle.touch()  # in the place of the segments' directory
    # A short body that becomes 40 large vectors.
    text = {"collection": "wide", "text": "bee " * 16 * 40, "chunk_size": 64, "chunk_overlap": 0}
    for _ in range(12):
        count = client.ok("GET", "/collections/wide")["vector_count"]
        if (response := client.post("/insert", text)).status != 200:
            break
    assert (response.status, response.code) == (429, "QUEUE_FULL")
    assert "tenancy.memory_budget_mb" in response.text and int(response.headers["Retry-After"]) > 0
    assert client.ok("GET", "/collections/wide")["vector_count"] == count > 0
    assert all(actions(client, action) > 0 for action in ("seal", "delay", "refuse"))
    # A deadline that is shorter than the longest delay.
    eventually(lambda: client.post("/insert", text, headers={"X-Request-Timeout-Ms": "1900"}).code == "QUEUE_FULL")

    client.ok("POST", "/collections/tiny/points", {"points": [{"id": "p1", "vector": [1, 0]}]})
    client.ok("DELETE", "/collections/tiny/vectors/p1")

    obstacle.unlink()
    post(client, "/insert", text)
    assert client.ok("GET", "/collections/wide")["vector_count"] > count


@pytest.mark.parametrize("budget_mb, decommit", [(32, "1"), pytest.param(128, "0", marks=pytest.mark.full)])
def test_an_idle_node_serves_again_after_an_import(make_node, budget_mb, decommit):
    """Without decommit the allocator keeps what was freed, which stands for any memory that cannot be reclaimed."""
    node = make_node({"tenancy.memory_budget_mb": budget_mb})
    node.environment["MIMALLOC_ALLOW_DECOMMIT"] = decommit
    client = node.start().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    points = [{"id": str(n), "vector": [1, n], "payload": {"text": os.urandom(24_000).hex()}} for n in range(600)]
    for first in range(0, len(points), 100):
        post(client, "/collections/docs/points", {"points": points[first : first + 100]})
    eventually(lambda: client.get("/collections/docs/vectors?limit=30&cursor=").status == 200)
    post(client, "/collections/docs/points", {"points": points[:100]})
    assert post(client, "/collections/docs/search", {"vector": [1, 0], "limit": 1})["results"]


@pytest.mark.full
def test_small_collections_make_room_for_an_oversized_request(make_node):
    node = make_node({"tenancy.memory_budget_mb": 128})
    node.environment["MIMALLOC_ALLOW_DECOMMIT"] = "0"
    client = node.start().client()
    points = [{"id": str(n), "vector": [1, n], "payload": {"text": "x" * 50_000}} for n in range(320)]
    for n in range(12):
        client.ok("POST", "/collections", {"name": f"c{n}", "dimension": 2})
        post(client, f"/collections/c{n}/points", {"points": points[:10]})
        post(client, f"/collections/c{n}/search", {"vector": [1, 0], "limit": 1})
    for _ in range(4):
        post(client, "/collections/c0/points", {"points": points})
    assert client.ok("GET", "/collections/c0")["vector_count"] == len(points)


def test_the_default_that_was_ignored_takes_effect_with_a_warning(make_node):
    events = make_node({"tenancy.memory_budget_mb": 1024}).start().log_events()
    assert any(event["message"] == "memory budget" and int(event["mib"]) == 1024 for event in events)
    assert any("the default that release 0.1.0 ignored" in event["message"] for event in events)
