"""A write that reads points to decide what it writes is applied once per request id, whatever it would find later."""

from collections import Counter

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


def check_interrupted(client, count=12_000):
    """Attempts run out of time, and after each another writer restores the vectors that it has deleted."""
    fill(client, count)
    method, route, body = REWRITES["delete vectors"]
    bare = {"filter": {"must_not": [{"has_vector": ""}]}, "limit": count, "with_payload": False}
    for request in range(10):
        deletions, partial_attempts = Counter(), 0
        for attempt in range(60):
            headers = {"X-Waggle-Request-Id": f"id-{request}", "X-Request-Timeout-Ms": str(int(10 * 1.3**attempt))}
            answer = client.request(method, POINTS + route, body, headers)
            assert answer.status in (200, 409, 503, 504), answer.text
            ids = [point["id"] for point in client.ok("POST", f"{POINTS}/scroll", bare)["result"]["points"]]
            deletions.update(ids)
            assert max(deletions.values(), default=0) <= 1
            for first in range(0, len(ids), 6000):
                points = [{"id": n, "vector": [1, 2], "payload": {"state": "old"}} for n in ids[first : first + 6000]]
                client.ok("PUT", POINTS, {"points": points})
            if answer.status == 200:
                break
            partial_attempts += 0 < len(deletions) < count
        assert len(deletions) == count
        if partial_attempts:
            return
    pytest.fail("no attempt ended between two steps")


def test_an_interrupted_request_goes_on_where_it_stopped(docs):
    check_interrupted(docs)


def test_also_where_its_shards_stopped(make_node):
    cluster = Cluster(lambda settings: make_node(settings=settings), 2, {"cluster.groups": 3})
    make_spread(cluster, cluster.any(), shards=3, metric="euclidean")
    check_interrupted(cluster.any())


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
