"""Prefetches with groups, MMR of multivectors, weighted DBSF, the extremes of formulas, and shared scans."""

import math
import random
import statistics

import pytest

QUERY = "/collections/docs/points/query"


def scores_of(api, body):
    return {point["id"]: point["score"] for point in api.ok("POST", QUERY, body)["points"]}


@pytest.fixture
def pairs(api):
    api.collection(distance="Dot")
    api.upsert(*((n, [1, n], {"doc": n // 2}) for n in range(8)))
    return api


def test_a_prefetch_counts_groups_at_every_depth(pairs):
    near = {"query": [0, 1], "limit": 2}
    for prefetch in (near, {**near, "prefetch": near}):
        body = {**near, "prefetch": prefetch, "group_by": "doc", "group_size": 2, "limit": 3}
        groups = pairs.ok("POST", QUERY + "/groups", body)["groups"]
        assert [[hit["id"] for hit in group["hits"]] for group in groups] == [[7, 6], [5, 4]]


def test_mmr_runs_maxsim_from_the_candidate(api):
    vectors = {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}
    api.ok("PUT", "/collections/docs", {"vectors": {"m": vectors}})
    api.upsert((0, {"m": [[4, 0]]}), (1, {"m": [[3, 0]] * 3}), (2, {"m": [[3.5, 0]]}))
    query = {"nearest": [[1, 0]], "mmr": {"diversity": 0.5, "candidates_limit": 10}}
    assert api.ids("query", {"query": query, "using": "m"}) == [0, 2, 1]


def test_dbsf_weighs_each_prefetch(pairs):
    prefetch, expected = [{"query": [0, 1], "limit": 5}, {"query": [2, -3], "limit": 6}], {}
    for source, weight in zip(prefetch, (0.5, 3), strict=True):
        scores = scores_of(pairs, source)
        mean, deviation = statistics.mean(scores.values()), statistics.stdev(scores.values())
        for point, score in scores.items():
            expected[point] = expected.get(point, 0) + weight * (0.5 + (score - mean) / (6 * deviation))
    found = scores_of(pairs, {"prefetch": prefetch, "query": {"dbsf": {"weights": [0.5, 3]}}})
    assert found == pytest.approx(expected) and list(found) == sorted(expected, key=expected.get, reverse=True)
    for bad in ({"weights": [1]}, {"weights": [1, -1]}, {"k": 3}, 7):
        pairs.refused("POST", QUERY, {"prefetch": prefetch, "query": {"dbsf": bad}})


def test_formulas_take_extremes(pairs):
    def scored_by(formula):
        return {"prefetch": {"query": [0, 1]}, "query": {"formula": formula}}

    found = scores_of(pairs, scored_by({"acosh": {"max": [1.5, "doc", {"min": ["$score", 5]}]}}))
    assert found == pytest.approx({n: math.acosh(max(1.5, min(n, 5))) for n in range(8)})
    for bad in ({"max": []}, {"min": 1}, {"max": [1, "absent"]}, {"max": [1, {"sqrt": -1}]}, {"acosh": 0}):
        pairs.refused("POST", QUERY, scored_by(bad))


def test_a_long_batch_answers_like_its_queries_alone(api):
    rng = random.Random(3)
    api.collection(distance="Euclid")
    api.upsert(*((n, [n % 9, n // 9]) for n in range(81)))
    variants = [{}, {"score_threshold": 1}, {"with_vector": True}, {"offset": 2}, {"query": 4}, {"limit": 1}]
    searches = [{"query": [rng.randrange(9), rng.randrange(9)]} | rng.choice(variants) for _ in range(150)]
    assert api.ok("POST", QUERY + "/batch", {"searches": searches}) == [api.ok("POST", QUERY, one) for one in searches]
