"""A collection with every kind of named vector and no default one: its settings, its points and its checks."""

import math

import pytest

SPACES = {
    "image": {"type": "dense", "dimension": 3, "metric": "dot", "datatype": "float32"},
    "half": {"type": "dense", "dimension": 3, "metric": "euclidean", "datatype": "float16"},
    "bytes": {"type": "dense", "dimension": 3, "metric": "manhattan", "datatype": "uint8"},
    "tokens": {"type": "multi", "dimension": 3, "metric": "dot"},
    "words": {"type": "sparse"},
}
# For each name, a query and the score that it gives a stored value.
QUERIES = {
    "image": ([1, 1, 1], sum),
    "half": ([0, 0, 0], lambda vector: 1 / (1 + math.hypot(*vector))),
    "bytes": ([0, 0, 0], lambda vector: 1 / (1 + sum(vector))),
    "tokens": ([[1, 1, 1]], lambda vectors: max(map(sum, vectors))),
    "words": ({"indices": [7], "values": [2]}, lambda vector: 2 * vector["values"][0]),
}


def named_point(random, n):
    """Most points lack one vector, and every tenth has none."""

    def dense():
        return [random.randint(-16, 16) / 8 for _ in range(3)]

    vectors = {
        "image": dense(),
        "half": dense(),
        "bytes": list(random.randbytes(3)),
        "tokens": [dense() for _ in range(1 + n % 3)],
        "words": {"indices": [7, 100 + n], "values": [random.randint(1, 99), 0.5]},
    }
    kept = {name: value for at, (name, value) in enumerate(vectors.items()) if n % 10 and at != n % 7}
    return {"named_vectors": kept, "payload": {"n": n}}


def check_named_vectors(client, name, collection):
    shown = client.ok("GET", f"/collections/{name}")
    assert shown["vector_count"] == len(collection["points"])
    assert sorted(shown["named_vectors"]) == sorted(collection["settings"]["named_vectors"])
    for space, settings in collection["settings"]["named_vectors"].items():
        declared = shown["named_vectors"][space]
        declared["metric"] = declared.get("metric", "").lower().removesuffix("product")
        assert settings.items() <= declared.items()
        query, score = QUERIES[space]
        vectors = {key: point["named_vectors"].get(space) for key, point in collection["points"].items()}
        hits = client.ok("POST", f"/collections/{name}/search", {"using": space, "vector": query, "limit": 100})
        expected = {key: score(vector) for key, vector in vectors.items() if vector}
        assert {hit["id"]: hit["score"] for hit in hits["results"]} == pytest.approx(expected, abs=1e-5), space
