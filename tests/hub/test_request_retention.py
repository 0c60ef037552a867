"""One tenant's writes cannot make the node forget another's request ids."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from node import built

DOCS = {"name": "docs", "dimension": 2}


def upsert(client, request_id, ids):
    body = {"points": [{"id": point, "vector": [1, 1]} for point in ids]}
    return client.post("/collections/docs/points", body, headers={"X-Waggle-Request-Id": request_id})


def pay(client, request_id="payment"):
    return client.post("/cypher", {"query": "CREATE (:Payment)"}, headers={"X-Waggle-Request-Id": request_id})


def payments(client):
    return client.ok("POST", "/cypher", {"query": "MATCH (p:Payment) RETURN count(p)"})["rows"][0][0]


@pytest.mark.full
def test_a_retry_after_many_other_writes_is_applied_once(make_node):
    node = make_node({"durability.fsync": "false"}).start()
    node.client().ok("POST", "/collections", DOCS)
    assert pay(node.client()).status == 200

    def write(lane):
        client = node.client()
        return {upsert(client, f"{lane}-{n}", [lane]).status for n in range(8400)}

    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(write, range(8))) == [{200}] * 8
    assert pay(node.client()).status == 200
    assert payments(node.client()) == 1


@pytest.mark.parametrize("isolation", ["collection", pytest.param("storage", marks=pytest.mark.full)])
def test_a_tenant_at_its_bound_is_refused_and_forgets_nothing(start_world, isolation):
    clock = {"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SKEW_SECONDS": "0"}
    world = start_world(clock, **{"durability.request_ids_mb": "1", "hub.tenant_isolation": isolation})
    acme = world.client("acme")
    acme.ok("POST", "/collections", DOCS)
    assert pay(acme).status == 200
    ids = [f"{n:0200}" for n in range(1000)]
    assert [upsert(acme, f"fill-{n}", ids).status for n in range(7)] == [200] * 6 + [429]

    world.node.kill9()
    world.node.environment["CLOCK_SKEW_SECONDS"] = "3600"
    world.node.start()
    acme = world.client("acme")
    refused = pay(acme, "another")
    assert refused.code == "RATE_LIMIT_EXCEEDED" and "durability.request_ids_mb" in refused.text
    assert pay(acme).status == pay(world.client("birch")).status == 200
    assert payments(acme) == 1
