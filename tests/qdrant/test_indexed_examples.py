"""Queries by examples and random samples, on collections so large that they are not scanned."""

from collections import Counter

import numpy as np
import pytest

from qdrant_routes import Qdrant

COUNT = 9000
RANDOM = np.random.default_rng(5)
VECTORS = (RANDOM.normal(size=(COUNT, 4)) * RANDOM.uniform(0.3, 1, size=(COUNT, 1))).round(4)
LIVE = [n for n in range(COUNT) if n % 20 != 19]
UNIT = VECTORS / np.linalg.norm(VECTORS, axis=1, keepdims=True)
SIMILARITY = {
    "Cosine": lambda n: UNIT @ UNIT[n],
    "Dot": lambda n: VECTORS @ VECTORS[n],
    "Euclid": lambda n: -((VECTORS - VECTORS[n]) ** 2).sum(axis=1),
    "Manhattan": lambda n: -abs(VECTORS - VECTORS[n]).sum(axis=1),
}


@pytest.fixture(scope="module")
def cloud(module_node):
    api = Qdrant(module_node.client())
    api.ok("PUT", "/collections/docs", {"vectors": {name: {"size": 4, "distance": name} for name in SIMILARITY}})
    points = [(n, dict.fromkeys(SIMILARITY, VECTORS[n].tolist()), {"rest": n % 500}) for n in range(COUNT)]
    api.upsert(*points[:8000])
    api.client.seal("docs")
    api.upsert(*points[8000:])
    api.ok("POST", "/collections/docs/points/delete?wait=true", {"points": list(range(19, COUNT, 20))})
    return api


def sigmoid(x):
    return x / (1 + abs(x))


def queries_with_scores(metric, a, b, c):
    """Each query names all three points."""
    to_a, to_b, to_c = (SIMILARITY[metric](n) for n in (a, b, c))
    good = np.maximum(to_a, to_b)
    yield (
        {"recommend": {"positive": [a, b], "negative": [c], "strategy": "best_score"}},
        np.where(good > to_c, sigmoid(good) + 1, -sigmoid(to_c) - 1) / 2,
    )
    yield {"recommend": {"positive": [a, b], "negative": [c], "strategy": "sum_scores"}}, to_a + to_b - to_c
    yield {"recommend": {"positive": [a], "negative": [b, c], "strategy": "sum_scores"}}, to_a - to_b - to_c
    pair = {"positive": b, "negative": c}
    yield {"discover": {"target": a, "context": pair}}, np.sign(to_b - to_c) + (sigmoid(to_a) + 1) / 2
    yield (
        {"context": [pair, {"positive": a, "negative": b}]},
        sigmoid(np.minimum(0, to_b - to_c)) + sigmoid(np.minimum(0, to_a - to_b)),
    )


def below(rest):
    return {"must": [{"key": "rest", "range": {"lt": rest}}]}


@pytest.mark.parametrize("rest", [500, 250, 2])
@pytest.mark.parametrize("metric", SIMILARITY)
def test_pages_have_the_best_scores(cloud, metric, rest):
    for examples in ((0, 1, 2), (4000, 7, 8000), (11, 12, 13)):
        allowed = [n for n in LIVE if n % 500 < rest and n not in examples]
        for query, scores in queries_with_scores(metric, *examples):
            body = {"query": query, "using": metric, "filter": below(rest), "params": {"hnsw_ef": 512}}
            found = []
            for offset, limit in ((0, 10), (10, 90), (100, 200)):
                page = {**body, "offset": offset, "limit": limit}
                found += cloud.ok("POST", "/collections/docs/points/query", page)["points"]
            ids = [point["id"] for point in found]
            best = -np.sort(-scores[allowed])[:300]
            assert len(set(ids) & set(allowed)) == len(ids) == len(best), query
            assert np.allclose([point["score"] for point in found], best, atol=1e-4), query
            assert np.allclose(scores[ids], best, atol=1e-4), query
            assert cloud.ids("query", {**body, "params": {"exact": True}}) == ids[:10], query
            threshold = found[5]["score"]
            above = [point["id"] for point in found if point["score"] > threshold]
            assert cloud.ids("query", {**body, "score_threshold": threshold}) == above, query


@pytest.mark.parametrize("rest", [500, 250, 3])
def test_samples_are_uniform(cloud, rest):
    body = {"query": {"sample": "random"}, "filter": below(rest)}
    allowed = {n for n in LIVE if n % 500 < rest}
    ninths = Counter()
    for _ in range(180):
        ids = cloud.ids("query", {**body, "limit": 20})
        assert len(set(ids) & allowed) == 20
        ninths.update(n // 1000 for n in ids)
    # 400 are expected in each, with a standard deviation of 19.
    assert len(ninths) == 9 and all(270 < count < 530 for count in ninths.values()), ninths
    assert sorted(cloud.ids("query", {**body, "limit": COUNT})) == sorted(allowed)
