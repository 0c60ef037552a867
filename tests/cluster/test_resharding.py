"""A distributed collection splits again when its shards outgrow the limits."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from mock_hub import bearer
from spread_collections import groups_of, make_spread, metric, points_of
from test_spread import COMPARED, ROOMY, some, told
from test_tenant_moves import assert_alike
from test_tenants_together import FAST, insist

EARLY_SPLITS = {"cluster.groups": 3, "limits.shard_split_mb": 1}
SMALL_SHARDS = {**FAST, **ROOMY, **EARLY_SPLITS}
# Too much for two such shards.
LARGE = [{"id": f"large{n}", "vector": [-n, 5], "payload": {"fill": "x" * 50_000}} for n in range(50)]


def test_it_splits_by_bytes_while_it_is_read_and_written(company):
    world = company(**SMALL_SHARDS)
    cluster, client = world.cluster, world.client("acme")
    make_spread(cluster, client, shards=2, metric="euclidean")

    def insert_once():
        batch = {"collection": "docs", "vectors": [{"id": f"once{n}", "embedding": [-n, 9]} for n in range(20)]}
        return client.post("/insert_vectors", batch, headers={"X-Waggle-Request-Id": "once"}).json()["results"]

    first_answer, truth = insert_once(), points_of(client)
    truth |= {point["id"]: (point["vector"], point["payload"]) for point in LARGE}
    written = []

    def write_until_split():
        n = len(written)
        client.ok("POST", "/collections/docs/points", some(n, 1))
        written.append(n)
        if n > 0:
            client.ok("DELETE", f"/collections/docs/vectors/p{n - 1}")
        hits = client.ok("POST", "/collections/docs/search", {"vector": [n, 1], "limit": 1})["results"]
        assert hits[0]["id"] == f"p{n}"
        return len(groups_of(client)) > 2

    client.ok("POST", "/collections/docs/points", {"points": LARGE})
    cluster.wait_until(write_until_split, 120)
    assert write_until_split() and sorted(groups_of(client)) == list("1122")
    assert insert_once() == first_answer
    truth[f"p{written[-1]}"] = ([written[-1], 1], {"n": written[-1]})
    assert points_of(client) == truth
    assert client.ok("GET", "/cluster/usage")["vectors"] == len(truth)


def test_a_partial_write_that_is_retried_after_a_split_applies_once(company):
    world = company(**SMALL_SHARDS)
    client, once = world.client("acme"), {"X-Waggle-Request-Id": "once"}
    path, quota = "/collections/docs/points", f"/hub/tenant/{world.users['acme']}/quota"
    make_spread(world.cluster, client, shards=2, metric="euclidean")
    client.ok("POST", path, some(0, 50))
    # Only the shard of the one new point refuses its part.
    world.service().ok("PUT", quota, {"limits": {"vector_count": 50}})
    batch = {"points": [{"id": f"p{n}", "vector": [7, 7]} for n in range(51)]}
    assert client.post(path, batch, headers=once).code == "QUOTA_EXCEEDED"
    deleted, changed, *_ = (name for name, (vector, _) in points_of(client).items() if vector == [7, 7])
    world.service().ok("PUT", quota, {"limits": {"vector_count": 1000}})
    client.ok("DELETE", f"/collections/docs/vectors/{deleted}")
    client.ok("POST", path, {"points": [{"id": changed, "vector": [8, 8]}, *LARGE]})
    world.cluster.wait_until(lambda: len(groups_of(client)) == 4, 120)

    assert client.post(path, some(0, 51), headers=once).code == "CONFLICT"
    truth = {point["id"]: point["vector"] for point in batch["points"] + LARGE if point["id"] != deleted}
    for _ in range(2):
        assert client.post(path, batch, headers=once).status == 200
        assert {name: vector for name, (vector, _) in points_of(client).items()} == truth | {changed: [8, 8]}
    usage = client.ok("GET", "/hub/usage/statistics")["stats"]
    assert (usage["vectors_inserted"], usage["vectors_deleted"]) == (101, 1)


@pytest.mark.full
def test_writes_by_filter_succeed_across_both_cutovers(company):
    world = company(**SMALL_SHARDS)
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    native, qdrant = "/collections/docs/vectors", "/qdrant/collections/docs/points"
    done = threading.Event()

    def write(lane, path, member):
        """Patches the lane's own points through `member`, or else deletes them."""
        client = world.cluster.nodes[lane % 3].client(headers=bearer(world.keys["acme"]))
        own = {"must": [{"key": "n", "range": {"gte": 10 * lane, "lt": 10 * lane + 10}}]}
        turn = 0
        while turn == 0 or not done.is_set():
            if turn == 0 or not member:
                client.ok("POST", "/collections/docs/points", some(10 * lane, 10))
            turn += 1
            client.ok("POST", path, {"filter": own} | ({member: {"turn": turn}} if member else {}))
            missed = {**own, "must_not": [{"key": "turn", "match": {"value": turn}}]}
            assert client.ok("POST", qdrant + "/count", {"filter": missed})["result"]["count"] == 0

    lanes = [
        (native + "/bulk_update_metadata", "patch"),
        (qdrant + "/payload", "payload"),
        (native + "/delete_by_filter", None),
        (qdrant + "/delete", None),
    ]
    with ThreadPoolExecutor(len(lanes)) as pool:
        writers = [pool.submit(write, lane, *how) for lane, how in enumerate(lanes)]
        try:
            client = world.client("acme")
            client.ok("POST", "/collections/docs/points", {"points": LARGE})
            world.cluster.wait_until(lambda: len(groups_of(client) or ()) == 4, 120)  # from one shard by way of two
        finally:
            done.set()
        for writer in writers:
            writer.result()
    assert client.ok("GET", "/cluster/usage")["vectors"] == len(LARGE) + 20


@pytest.mark.full
def test_a_leader_that_dies_during_a_split_loses_nothing(company):
    count = 20_000
    world = company(**FAST, **ROOMY, **COMPARED, **{"cluster.groups": 4, "limits.shard_split_points": count // 2})
    cluster, headers, inserted = world.cluster, bearer(world.keys["acme"]), []

    def calls():
        return sum(metric(cluster, f'waggle_shard_calls_total{{result="{where}"}}') for where in ("local", "remote"))

    def is_interrupted():
        """The split may finish before the kill."""
        client = world.client("acme")
        make_spread(cluster, client, shards=2)
        for first in range(0, count, 1000):
            client.ok("POST", "/collections/docs/points", some(first, 1000))
        leader = cluster.leader_of(world.users["acme"])
        others = [node for node in cluster.nodes if node is not leader]
        client = others[0].client(headers=headers)
        client.ok("POST", "/collections/docs/points", some(count, 2))
        before = calls()
        cluster.wait_until(lambda: calls() > before + 40)
        with ThreadPoolExecutor(2) as pool:
            statuses = pool.map(lambda point: insist(others, headers, point), some(count + 2, 198)["points"])
            leader.kill9()
            interrupted = len(groups_of(client)) == 2
            assert set(statuses) == {200}
        cluster.wait_until(lambda: len(groups_of(client)) == 3, 120)
        leader.start()
        inserted.append(count + 200)
        assert set(points_of(client)) == {f"p{n}" for n in range(count + 200)}
        assert client.ok("GET", "/cluster/usage")["vectors"] == count + 200
        assert_alike(cluster)
        client.ok("DELETE", "/collections/docs")
        return interrupted

    cluster.wait_until(is_interrupted, 300)
    cluster.wait_until(lambda: told(world, "vectors_inserted") >= sum(inserted))
    assert told(world, "vectors_inserted") == sum(inserted)
