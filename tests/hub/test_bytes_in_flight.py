"""A tenant's bodies wait for its share of memory and then get 429, while other tenants are served."""

import concurrent.futures
import gzip
import http.client
import re
import select
import time

import pytest

from mock_hub import bearer

MIB = 1 << 20
SEARCH = "/collections/c/search"
IMPATIENT = {"X-Request-Timeout-Ms": "1000"}


def search_body(mib):
    return b'{"vector": [1, 2]}'.ljust(mib * MIB)


def wait_until(condition):
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def metric(world, series):
    return float(re.search(rf"^{re.escape(series)} (\S+)$", world.service().get("/metrics").text, re.M)[1])


@pytest.fixture
def world(start_world):
    """The pool for bodies has 64 MiB, of which one tenant may hold 42."""
    world = start_world(**{"tenancy.memory_budget_mb": "256"})
    for tenant in ("acme", "birch"):
        world.client(tenant).ok("POST", "/collections", {"name": "c", "dimension": 2})
    return world


def begin_upload(world, mib, sent_bytes, tenant="acme"):
    connection = http.client.HTTPConnection("127.0.0.1", world.node.port, timeout=40)
    headers = {**bearer(world.keys[tenant]), "Content-Length": str(mib * MIB)}
    connection.request("POST", SEARCH, search_body(mib)[:sent_bytes], headers)
    return connection


def test_a_tenant_beyond_its_share_waits_and_is_refused(world):
    stalled = [begin_upload(world, 14, 14 * MIB - 1) for _ in range(3)]
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="requests"}') >= 42 * MIB)
    acme, body = world.client("acme"), search_body(2)
    for sent, headers in ((body, {}), (gzip.compress(body), {"Content-Encoding": "gzip"})):
        refusal = acme.post(SEARCH, sent, headers={**IMPATIENT, **headers})
        assert (refusal.status, refusal.code, refusal.headers["Retry-After"]) == (429, "CONCURRENCY_LIMIT", "1")
        assert "tenancy.memory_budget_mb" in refusal.text
    assert metric(world, 'waggle_http_memory_refusals_total{stage="body"}') == 2
    acme.ok("POST", SEARCH, {"vector": [1, 2]})
    world.client("birch").ok("POST", SEARCH, body)

    with concurrent.futures.ThreadPoolExecutor(1) as threads:
        patient = threads.submit(acme.post, SEARCH, body)
        wait_until(lambda: metric(world, "waggle_http_memory_waiting") == 1)
        for connection in stalled:
            connection.close()
        assert patient.result().status == 200
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="requests"}') == 0)


def test_slow_senders_hold_only_what_they_have_sent(world):
    stalled = [begin_upload(world, 14, 100_000) for _ in range(10)]
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="requests"}') >= 10 * 128 * 1024)
    for tenant in ("acme", "birch"):
        world.client(tenant).ok("POST", SEARCH, search_body(2))
    for connection in stalled:
        connection.close()


def test_a_slow_oversized_body_yields_only_when_another_needs_its_place(world):
    slow = begin_upload(world, 50, 100_000)
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="requests"}') > 0)
    for _ in range(6):
        assert not select.select([slow.sock], [], [], 1)[0]
        slow.send(b" " * 2048)
    other = begin_upload(world, 50, 100_000, "birch")
    refusal = slow.getresponse()
    assert refusal.status == 408
    assert b"1 MiB/s" in refusal.read()
    wait_until(lambda: metric(world, "waggle_http_memory_waiting") == 0)
    assert metric(world, 'waggle_http_memory_refusals_total{stage="body"}') == 0
    other.close()


@pytest.mark.parametrize("dimension, metadata_bytes", [(65_536, 1), pytest.param(2, 262_144, marks=pytest.mark.full)])
def test_a_text_is_charged_for_what_it_becomes(world, dimension, metadata_bytes):
    """Each chunk of 64 bytes becomes a point of 256 KiB."""
    acme = world.client("acme")
    acme.ok("POST", "/collections", {"name": "texts", "dimension": dimension, "embedding_provider": "bm25"})
    options = {"collection": "texts", "chunk_size": 64, "chunk_overlap": 0, "metadata": {"m": "a" * metadata_bytes}}
    assert acme.ok("POST", "/insert", {**options, "text": "bee " * 16 * 2})["vectors_created"] == 2
    refusal = acme.post("/insert", {**options, "text": "bee " * 16 * 400})
    assert refusal.code == "PAYLOAD_TOO_LARGE"
    assert "tenancy.memory_budget_mb" in refusal.text
    assert acme.ok("GET", "/collections/texts")["vector_count"] == 2
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="requests"}') == 0)


@pytest.mark.full
def test_an_idle_node_accepts_a_body_that_is_larger_than_its_pool(world):
    world.client("acme").ok("POST", SEARCH, search_body(100))
    dense = b'{"vector": [' + b"1," * (40 * MIB) + b"1]}"
    assert world.client("acme").post(SEARCH, dense).code == "PAYLOAD_TOO_LARGE"


@pytest.mark.full
def test_unread_responses_do_not_pile_up(world):
    for tenant, points in (("acme", 7), ("birch", 1)):
        for n in range(points):
            point = {"id": n, "vector": [1, 2], "payload": {"text": "a" * 1_000_000}}
            world.client(tenant).ok("POST", "/collections/c/points", {"points": [point]})
    connections = [http.client.HTTPConnection("127.0.0.1", world.node.port, timeout=40) for _ in range(6)]
    unread = []
    for connection in connections:
        connection.request("POST", SEARCH, search_body(0), bearer(world.keys["acme"]))
        unread.append(connection.getresponse())
    assert unread[0].status == 200
    assert {response.status for response in unread} == {200, 429}
    world.client("birch").ok("POST", SEARCH, search_body(0))
    for connection in connections:
        connection.close()
    wait_until(lambda: metric(world, 'waggle_memory_used_bytes{use="responses"}') == 0)
    world.client("acme").ok("POST", SEARCH, search_body(0))
