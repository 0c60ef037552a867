"""A collection that leaves the width of its graph walks to the node (ADR 0031)."""
import random
import re
import time

ROWS = 9000  # enough for a graph
BEGINS_WITH = 128


def sampled(client):
    """How many searches were done again, and the mean of what they had found."""
    count, total = (float(re.search(rf"^waggle_recall_sample_{name} (\S+)$", client.get("/metrics").text, re.M)[1]) for name in ("count", "sum"))
    return count, total / max(count, 1)


def test_the_node_finds_out_what_it_takes(node):
    client, chance = node.client(), random.Random(3)
    made = client.ok("POST", "/collections", {"name": "docs", "dimension": 8, "metric": "euclidean", "hnsw": {"ef_search": 0}})
    assert made["hnsw"]["ef_search"] == 0
    for first in range(0, ROWS, 3000):
        client.ok("POST", "/collections/docs/points", {"points": [
            {"id": n, "vector": [chance.random() for _ in range(8)]} for n in range(first, first + 3000)]})
    client.seal("docs")

    def query():
        return {"vector": [chance.random() for _ in range(8)], "limit": 10}

    def width(**params):
        return client.ok("POST", "/collections/docs/explain", {**query(), "params": params})["trace"]["ef_search"]

    assert width() == BEGINS_WITH
    limit = time.monotonic() + 60
    while width() == BEGINS_WITH:
        assert time.monotonic() < limit, sampled(client)
        client.ok("POST", "/collections/docs/search", query())
    # These vectors are easy.
    assert width() < BEGINS_WITH
    count, recall = sampled(client)
    assert count >= 16 and recall >= 0.95
    assert width(ef=77) == 77
    client.ok("PUT", "/collections/docs", {"hnsw": {"ef_search": 50}})
    assert width() == 50
