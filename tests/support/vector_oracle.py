"""A collection with one vector of each kind, and what a search of it must find, by NumPy."""

import math

import numpy as np
import pytest

VECTORS = {
    "": {"size": 8, "distance": "Cosine"},
    "half": {"size": 6, "distance": "Euclid", "datatype": "float16"},
    "bytes": {"size": 5, "distance": "Manhattan", "datatype": "uint8"},
    "tokens": {"size": 4, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}},
}
SPARSE = {"plain": {}, "words": {"modifier": "idf"}}
NAMES = [*VECTORS, *SPARSE]
COLLECTION = {"vectors": VECTORS, "sparse_vectors": SPARSE}


def random_vector(rng, name):
    if name in SPARSE:
        indices = sorted(rng.choice(40, 4, replace=False).tolist())
        return {"indices": indices, "values": rng.uniform(0.1, 2, 4).astype(np.float32).tolist()}
    if name == "bytes":
        return rng.integers(0, 256, 5).tolist()
    shape = (rng.integers(1, 4), 4) if name == "tokens" else VECTORS[name]["size"]
    return rng.normal(size=shape).astype(np.float32).tolist()


def random_points(rng, ids):
    """Each has about three quarters of the vectors."""
    return [
        {"id": i, "vector": {n: random_vector(rng, n) for n in NAMES if rng.random() < 0.75}, "payload": {"n": i % 3}}
        for i in ids
    ]


def as_stored(name, vector):
    """As Qdrant's routes show it."""
    if name == "half":
        return np.array(vector, np.float32).astype(np.float16).astype(float).tolist()
    return (np.array(vector) / np.linalg.norm(vector)).tolist() if name == "" else vector


def scores(points, name, query):
    """By id. Under Euclid and Manhattan the least is the best."""
    stored = {p["id"]: as_stored(name, p["vector"][name]) for p in points if name in p["vector"]}
    if name in SPARSE:
        return _sparse_scores(stored, query, idf=name == "words")
    q = np.array(query, float)
    measure = {
        "": lambda x: x @ q / np.linalg.norm(q),
        "half": lambda x: np.linalg.norm(x - q),
        "bytes": lambda x: np.abs(x - q).sum(),
        "tokens": lambda x: (q @ x.T).max(axis=1).sum(),
    }[name]
    return {i: float(measure(np.array(vector, float))) for i, vector in stored.items()}


def best_scores(found, name, limit):
    return sorted(found.values(), reverse=name not in ("half", "bytes"))[:limit]


def check_searches(api, points, collection="docs"):
    rng = np.random.default_rng(1)
    for name in NAMES:
        query = random_vector(rng, name)
        expected = scores(points, name, query)
        for condition in (None, {"must": {"key": "n", "match": {"value": 1}}}):
            body = {"query": query, "using": name, "limit": 7, "filter": condition, "params": {"exact": True}}
            hits = api.ok("POST", f"/collections/{collection}/points/query", body)["points"]
            matching = {i: score for i, score in expected.items() if not condition or i % 3 == 1}
            assert [hit["score"] for hit in hits] == pytest.approx(best_scores(matching, name, 7), rel=1e-4), name
            assert [hit["score"] for hit in hits] == pytest.approx([matching[hit["id"]] for hit in hits], rel=1e-4)
        counted = api.ok("POST", f"/collections/{collection}/points/count", {"filter": {"must": {"has_vector": name}}})
        assert counted["count"] == sum(name in p["vector"] for p in points)


def check_stored(api, points, collection="docs"):
    page = api.ok("POST", f"/collections/{collection}/points/scroll", {"limit": 200, "with_vector": True})["points"]
    assert [p["id"] for p in page] == [p["id"] for p in points[:200]]
    for shown, point in zip(page, points, strict=False):
        vectors = shown["vector"] if isinstance(shown["vector"], dict) else {"": shown["vector"]}
        assert vectors.keys() == point["vector"].keys()
        for name, vector in vectors.items():
            expected = as_stored(name, point["vector"][name])
            if name in SPARSE:
                assert vector["indices"] == expected["indices"]
                vector, expected = vector["values"], expected["values"]
            np.testing.assert_allclose(vector, expected, rtol=1e-6)


def with_texts(points):
    """One in eight has the phrase "sweet honey", and the others its words in the other order."""
    return [
        p | {"payload": p["payload"] | {"content": "honey sweet" if p["id"] % 8 else "sweet honey"}} for p in points
    ]


def check_native_batch(client, points):
    """Searches by each name, between searches by the default vector, which may share a pass."""
    rng, names = np.random.default_rng(2), [*NAMES, ""]
    queries = [{"vector": random_vector(rng, n), "limit": 7} | ({"using": n} if n else {}) for n in names]
    answers = client.ok("POST", "/batch_search", {"collection": "docs", "queries": queries})["results"]
    for name, query, answer in zip(names, queries, answers, strict=True):
        shown = [hit["distance" if name in ("half", "bytes") else "score"] for hit in answer["results"]]
        assert shown == pytest.approx(best_scores(scores(points, name, query["vector"]), name, 7), rel=1e-4), name


def check_native_hybrid(client, points):
    """`points` come from `with_texts`."""
    rng = np.random.default_rng(3)

    def ranked(among, name, query):
        found, sign = scores(among, name, query), 1 if name == "half" else -1
        return sorted(found, key=lambda i: sign * found[i])[:5]

    def check(body, *lists):
        hits = client.ok("POST", "/collections/docs/hybrid_search", body | {"dense_k": 5, "limit": 30})["results"]
        fused = {i: sum(1 / (61 + ids.index(i)) for ids in lists if i in ids) for ids in lists for i in ids}
        assert {int(hit["id"]): hit["score"] for hit in hits} == pytest.approx(fused, rel=1e-5), body

    with_phrase = [p for p in points if p["id"] % 8 == 0]
    # Equal texts are ranked by the bytes of their ids.
    by_text = sorted((p["id"] for p in with_phrase), key=str)
    for name, sparse_name in (("half", "words"), ("tokens", "plain"), ("", "words")):
        vector, sparse = random_vector(rng, name), random_vector(rng, sparse_name)
        dense = {"vector": vector} | ({"using": name} if name else {})
        both = dense | {"query_sparse": sparse, "sparse_using": sparse_name, "sparse_k": 5}
        check(both, ranked(points, name, vector), ranked(points, sparse_name, sparse))
        check(dense | {"query": "unheard"}, ranked(points, name, vector))
        check(dense | {"query": '"sweet honey"', "sparse_k": 3}, ranked(with_phrase, name, vector), by_text[:3])


def _sparse_scores(stored, query, idf):
    rows = {i: dict(zip(v["indices"], v["values"], strict=True)) for i, v in stored.items()}
    weights = dict(zip(query["indices"], query["values"], strict=True))
    for index in weights if idf else ():
        count = sum(index in row for row in rows.values())
        weights[index] *= math.log((len(rows) - count + 0.5) / (count + 0.5) + 1)
    return {
        i: sum(weight * row.get(index, 0) for index, weight in weights.items())
        for i, row in rows.items()
        if weights.keys() & row.keys()
    }
