"""A node with more data than its memory budget: it unloads, slows and refuses, and loses nothing."""

import concurrent.futures
import re
import time
import uuid

import pytest

BUDGET = {"tenancy.memory_budget_mb": 32}
ROWS, DIMENSION = 300, 2048
NAMES = [f"c{n}" for n in range(12)]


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


def vector(number):
    return [number] + [0] * (DIMENSION - 1)


def write(client, name, numbers):
    post(client, f"/collections/{name}/points", {"points": [{"id": f"p{n}", "vector": vector(n)} for n in numbers]})


def found(client, name):
    query = {"vector": vector(0), "limit": 1000, "include_vectors": False}
    return sorted(int(hit["id"][1:]) for hit in post(client, f"/collections/{name}/search", query)["results"])


@pytest.fixture
def crowded(make_node):
    node = make_node(BUDGET).start()
    client = node.client()
    for name in NAMES:
        client.ok("POST", "/collections", {"name": name, "dimension": DIMENSION, "metric": "euclidean"})
        for first in range(0, ROWS, 100):
            write(client, name, range(first, first + 100))
        assert len(found(client, name)) == ROWS
    eventually(lambda: actions(client, "unload") > 0)
    return node


def test_unloaded_collections_show_later_writes(crowded):
    client = crowded.client()
    for name in NAMES:
        client.ok("DELETE", f"/collections/{name}/vectors/p0")
        write(client, name, [ROWS])
        assert found(client, name) == list(range(1, ROWS + 1))
    for name in NAMES:
        client.ok("DELETE", f"/collections/{name}")
    returned = {f'waggle_memory_used_bytes{{use="{use}"}} 0' for use in ("unsealed", "indexes", "loads", "builds")}
    eventually(lambda: returned <= set(client.get("/metrics").text.splitlines()))


@pytest.mark.full
def test_busy_collections_share_the_budget_and_read_their_writes(crowded):
    def work(name, client):
        for n in range(ROWS, ROWS + 40):
            write(client, name, [n])
            assert found(client, name) == list(range(n + 1))

    with concurrent.futures.ThreadPoolExecutor(len(NAMES)) as threads:
        list(threads.map(work, NAMES, [crowded.client() for _ in NAMES]))
    crowded.kill9()
    client = crowded.start().client()
    for name in NAMES:
        assert found(client, name) == list(range(ROWS + 40))


def test_a_backlog_that_cannot_be_sealed_slows_and_then_refuses_its_writer(make_node):
    node = make_node(BUDGET).start()
    client = node.client()
    client.ok("POST", "/collections", {"name": "wide", "dimension": 65536})
    client.ok("POST", "/collections", {"name": "tiny", "dimension": DIMENSION})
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

    client.ok("POST", "/collections/tiny/points", {"points": [{"id": "p1", "vector": vector(1)}]})
    client.ok("DELETE", "/collections/tiny/vectors/p1")

    obstacle.unlink()
    post(client, "/insert", text)
    assert client.ok("GET", "/collections/wide")["vector_count"] > count
