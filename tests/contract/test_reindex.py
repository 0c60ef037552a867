"""Graphs are built again with other parameters while the old ones answer (rest.md §3)."""
import random
import time

ROWS = 6000  # enough for a graph


def graphs(node):
    return sorted(file.name.split("-", 3)[3] for file in node.data_dir.glob("*/*/*/*.segment"))


def until_built(client):
    limit = time.monotonic() + 60
    while client.ok("GET", "/indexing/progress")["is_indexing"]:
        assert time.monotonic() < limit
        time.sleep(0.05)


def test_graphs_are_built_again(node):
    client, chance = node.client(), random.Random(3)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 4, "hnsw": {"m": 8, "ef_construction": 40}})
    for first in range(0, ROWS, 1000):
        client.ok("POST", "/collections/docs/points", {"points": [
            {"id": n, "vector": [chance.random() + 0.1 for _ in range(4)]} for n in range(first, first + 1000)]})
    client.seal("docs")
    until_built(client)
    assert graphs(node) == ["m8-e40.segment"]
    told = client.ok("POST", "/collections/docs/reindex", {"m": 24, "ef_search": 77})
    assert told["state"] == "running" and told["progress"] == 0 and told["params"] == {"m": 24, "ef_construction": 40, "ef_search": 77}
    query = {"vector": [1, 0.5, 0.2, 0.1], "k": 5}
    while graphs(node) != ["m24-e40.segment"]:
        assert len(client.ok("POST", "/collections/docs/explain", query)["results"]) == 5
    until_built(client)
    trace = client.ok("POST", "/collections/docs/explain", query)["trace"]
    assert trace["graphs_walked"] == 1 and trace["ef_search"] == 77
    assert client.ok("POST", "/collections/docs/reindex", {"m": 24})["state"] == "completed"
    # What is asleep when it is asked for comes with the next search.
    client.ok("POST", "/collections/docs/reindex", {"m": 12})
    node.restart()
    client = node.client()
    client.ok("POST", "/collections/docs/explain", query)
    until_built(client)
    assert graphs(node) == ["m12-e40.segment"]
