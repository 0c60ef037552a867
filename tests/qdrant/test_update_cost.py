"""Writes that leave a vector as it is do not link it again (ADR 0102)."""

import random
import time

import pytest

POINTS = 4500
PATH = "/qdrant/collections/c"


def rows_linked(node, builds):
    """By each build, once so many are in the log."""
    deadline = time.monotonic() + 30
    while len(events := node.logged("a build has linked")) < builds and time.monotonic() < deadline:
        time.sleep(0.02)
    return [event["rows_linked"] for event in events]


@pytest.mark.parametrize("name", ["", "dense"])
def test_unchanged_vectors_keep_their_links(make_node, name):
    node = make_node({"logging.level": "debug"}).start()
    client = node.client()
    chance = random.Random(1)
    vectors = [[chance.gauss(0, 3) for _ in range(8)] for _ in range(POINTS)]

    def named(value):
        return {name: value} if name else value

    def upsert(version):
        points = [{"id": i, "vector": named(v), "payload": {"v": version}} for i, v in enumerate(vectors)]
        client.ok("PUT", f"{PATH}/points?wait=true", {"points": points})

    def check(version):
        client.seal("c")
        for i in range(0, POINTS, 450):
            query = {"query": vectors[i], "limit": 1, "with_payload": True, **({"using": name} if name else {})}
            (hit,) = client.ok("POST", f"{PATH}/points/query", query)["result"]["points"]
            assert (hit["id"], hit["payload"]) == (i, {"v": version})
        assert sum(rows_linked(node, version + 1)) == POINTS

    client.ok("PUT", PATH, {"vectors": named({"size": 8, "distance": "Cosine"})})
    upsert(0)
    check(0)
    everything = {"must": [{"key": "v", "match": {"value": 0}}]}
    client.ok("POST", f"{PATH}/points/payload?wait=true", {"payload": {"v": 1}, "filter": everything})
    check(1)
    for first in range(0, POINTS, 500):
        ids = list(range(first, first + 500))
        client.ok("POST", f"{PATH}/points/payload?wait=true", {"payload": {"v": 2}, "points": ids})
    check(2)
    upsert(3)
    check(3)
