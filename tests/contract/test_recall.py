"""Default searches find the nearest points in data that is unfriendly to a graph."""

import random

ROWS, DIMENSION = 6000, 48


def fill(client, name, metric, vectors):
    client.ok("POST", "/collections", {"name": name, "dimension": DIMENSION, "metric": metric})
    client.ok("POST", f"/collections/{name}/points", {"batch": {"ids": list(range(ROWS)), "vectors": vectors}})
    client.seal(name)


def scores(client, name, vector, **params):
    body = {"vector": vector, "include_vectors": False, "params": params}
    return [hit["score"] for hit in client.ok("POST", f"/collections/{name}/search", body)["results"]]


def test_identical_vectors_hide_no_other_point(node):
    client, rng = node.client(), random.Random(1)
    vectors = [[round(rng.gauss(0, 1), 3) if n % 12 else 0.05 for _ in range(DIMENSION)] for n in range(ROWS)]
    fill(client, "boilerplate", "euclidean", vectors)
    assert [n for n in range(200) if scores(client, "boilerplate", vectors[n])[0] != 1] == []


def test_dot_product_with_queries_unlike_the_points(node):
    client, rng = node.client(), random.Random(2)
    fill(client, "positive", "dot", [[round(rng.random(), 3) for _ in range(DIMENSION)] for _ in range(ROWS)])
    found = 0
    for _ in range(40):
        query = [-rng.random() for _ in range(DIMENSION)]
        tenth = scores(client, "positive", query, exact=True)[-1]
        found += sum(score >= tenth for score in scores(client, "positive", query))
    assert found / 400 >= 0.95
