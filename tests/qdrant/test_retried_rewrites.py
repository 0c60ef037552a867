"""A write that reads points to decide what it writes is applied once per request id, whatever it would find later."""

import pytest

from cluster_nodes import Cluster
from spread_collections import make_spread

POINTS = "/qdrant/collections/docs/points"
ONCE = {"X-Waggle-Request-Id": "once"}
OLD = {"must": [{"key": "state", "match": {"value": "old"}}]}
SET = {"payload": {"state": "new"}, "filter": OLD}
NEW_POINT = {"id": 0, "vector": [9, 9], "payload": {"state": "new"}}
REWRITES = {
    "set": ("POST", "/payload", SET),
    "overwrite": ("PUT", "/payload", SET),
    "delete keys": ("POST", "/payload/delete", {"keys": ["state"], "filter": OLD}),
    "clear": ("POST", "/payload/clear", {"filter": OLD}),
    "batch": ("POST", "/batch", {"operations": [{"clear_payload": {"points": [1]}}, {"set_payload": SET}]}),
    "delete vectors": ("POST", "/vectors/delete", {"vector": [""], "filter": OLD}),
    "conditional upsert": ("PUT", "", {"points": [NEW_POINT], "update_filter": OLD}),
    "conditional update": ("PUT", "/vectors", {"points": [{"id": 0, "vector": [9, 9]}], "update_filter": OLD}),
}
CREATION = {"name": "docs", "dimension": 2, "metric": "euclidean"}


def fill(client, count=3):
    for first in range(0, count, 6000):
        ids = range(first, min(count, first + 6000))
        client.ok("PUT", POINTS, {"points": [{"id": n, "vector": [1, 2], "payload": {"state": "old"}} for n in ids]})


def first_point(client):
    (point,) = client.ok("POST", POINTS, {"ids": [0], "with_vector": True, "with_payload": True})["result"]
    return point


def check_once(client, name, count=3):
    method, route, body = REWRITES[name]
    fill(client, count)
    before = first_point(client)
    answer = client.ok(method, POINTS + route, body, ONCE)["result"]
    assert first_point(client) != before
    fill(client, count)
    assert client.ok(method, POINTS + route, body, ONCE)["result"] == answer
    assert first_point(client) == before


@pytest.fixture
def docs(node):
    client = node.client()
    client.ok("POST", "/collections", CREATION)
    return client


@pytest.mark.parametrize("name", REWRITES)
def test_a_retry_keeps_what_was_written_since(docs, name):
    check_once(docs, name)


@pytest.mark.parametrize("name", ["set", "delete vectors"])
def test_also_in_many_steps(docs, name):
    check_once(docs, name, 12_000)


@pytest.mark.parametrize(("name", "count"), [("set", 30), ("set", 12_000), ("conditional upsert", 30)])
def test_also_in_a_distributed_collection(make_node, name, count):
    cluster = Cluster(lambda settings: make_node(settings=settings), 2, {"cluster.groups": 3})
    make_spread(cluster, cluster.any(), shards=2, metric="euclidean")
    check_once(cluster.any(), name, count)


def test_a_first_attempt_without_matches_counts(docs):
    docs.ok("POST", f"{POINTS}/payload", SET, ONCE)
    assert docs.post(f"{POINTS}/payload", {**SET, "payload": {"other": 1}}, headers=ONCE).status == 409
    fill(docs)
    docs.ok("POST", f"{POINTS}/payload", SET, ONCE)
    assert first_point(docs)["payload"] == {"state": "old"}


@pytest.mark.parametrize("deleted", [[1], [0, 1]])
def test_a_retry_does_not_miss_points_that_were_deleted_since(docs, deleted):
    fill(docs)
    edit = {"payload": {"state": "new"}, "points": [0, 1]}
    answer = docs.ok("POST", f"{POINTS}/payload", edit, ONCE)["result"]
    docs.ok("POST", f"{POINTS}/delete", {"points": deleted})
    assert docs.ok("POST", f"{POINTS}/payload", edit, ONCE)["result"] == answer


def test_a_conditional_upsert_still_takes_a_repeated_id_in_turns(docs):
    fill(docs)
    twice = [{"id": 0, "vector": [n, n], "payload": {"state": "old"}} for n in (3, 4)]
    docs.ok("PUT", POINTS, {"points": twice, "update_filter": OLD}, ONCE)
    assert first_point(docs)["vector"] == [4, 4]
