"""Scores, thresholds and the variants of a query."""
import math

import pytest


def scores(qdrant, path, body):
    found = qdrant.ok("POST", f"/collections/docs/points/{path}", body)
    return {p["id"]: p["score"] for p in (found["points"] if isinstance(found, dict) else found)}


def near(told, wanted):
    assert list(told) == list(wanted)
    assert all(math.isclose(told[id], score, abs_tol=1e-5) for id, score in wanted.items()), told


@pytest.fixture
def plane(qdrant):
    """Points on a line: id n at (n, 0), and one far off."""
    qdrant.collection(distance="Euclid")
    qdrant.upsert(*((n, [n, 0], {"n": n, "side": "left" if n < 3 else "right"}) for n in range(6)), ("far", [0, 100]))
    return qdrant


def test_cosine_and_dot_descend(qdrant):
    for distance, best in (("Cosine", 1), ("Dot", 10)):
        qdrant.collection(distance=distance)
        qdrant.upsert((1, [5, 0]), (2, [1, 1]), (3, [-1, 0]))
        found = scores(qdrant, "search", {"vector": [2, 0], "limit": 3})
        assert list(found) == [1, 2, 3] and math.isclose(found[1], best)
        assert list(scores(qdrant, "search", {"vector": [2, 0], "score_threshold": 0.5})) == [1, 2]
        qdrant.ok("DELETE", "/collections/docs")


def test_distances_ascend_and_bound_from_above(plane):
    near(scores(plane, "search", {"vector": [1, 0], "limit": 3}), {1: 0, 0: 1, 2: 1})
    near(scores(plane, "search", {"vector": [1, 0], "score_threshold": 2}), {1: 0, 0: 1, 2: 1})
    near(scores(plane, "search", {"vector": [5, 0], "limit": 2, "offset": 1}), {4: 1, 3: 2})
    right = {"must": [{"key": "side", "match": {"value": "right"}}]}
    near(scores(plane, "search", {"vector": [0, 0], "filter": right, "limit": 2, "params": {"exact": True}}), {3: 3, 4: 4})


def test_what_a_hit_shows(plane):
    hit, = plane.ok("POST", "/collections/docs/points/search", {"vector": [0, 0], "limit": 1})
    assert set(hit) == {"id", "version", "score"}
    hit, = plane.ok("POST", "/collections/docs/points/search", {"vector": [0, 0], "limit": 1, "with_payload": ["n"], "with_vector": True})
    assert hit["payload"] == {"n": 0} and hit["vector"] == [0, 0]


def test_query_by_id_leaves_that_point_out(plane):
    near(scores(plane, "query", {"query": 2, "limit": 2}), {1: 1, 3: 1})
    plane.refused("POST", "/collections/docs/points/query", {"query": 99}, 404, "VECTOR_NOT_FOUND", "Not found: No point with id 99 found")


def test_vectors_of_another_collection(plane):
    plane.collection("other", distance="Euclid")
    plane.upsert((2, [5, 0]), name="other")
    near(scores(plane, "query", {"query": 2, "lookup_from": {"collection": "other"}, "limit": 2}), {5: 0, 4: 1})
    plane.refused("POST", "/collections/docs/points/query", {"query": 2, "lookup_from": {"collection": "none"}}, 404,
                  "COLLECTION_NOT_FOUND", "Not found: Collection none not found")
    plane.refused("POST", "/collections/docs/points/query", {"query": [1, 0], "lookup_from": {"collection": "none"}}, 404, "COLLECTION_NOT_FOUND")


def test_recommend(plane):
    near(scores(plane, "recommend", {"positive": [3, 5], "limit": 2}), {4: 0, 2: 2})
    near(scores(plane, "query", {"query": {"recommend": {"positive": [3], "negative": [4]}}, "limit": 1}), {2: 0})
    best = scores(plane, "recommend", {"positive": [0], "negative": [5], "strategy": "best_score"})
    assert list(best) == [1, 2, "far", 3, 4]
    assert best[1] > 0 > best[4]
    plane.refused("POST", "/collections/docs/points/recommend", {"positive": []}, 422)
    plane.refused("POST", "/collections/docs/points/recommend", {"positive": [1], "strategy": "worst"})


def test_fusion(plane):
    prefetch = [{"query": [0, 0], "limit": 3}, {"query": [3, 0], "limit": 3}]  # 0 1 2 and 3 2 4
    near(scores(plane, "query", {"prefetch": prefetch, "query": {"fusion": "rrf"}}),
         {2: 1 / 4 + 1 / 3, 0: 1 / 2, 3: 1 / 2, 1: 1 / 3, 4: 1 / 4})
    near(scores(plane, "query", {"prefetch": prefetch, "query": {"rrf": {"k": 10}}, "limit": 1}), {2: 1 / 12 + 1 / 11})
    spread = scores(plane, "query", {"prefetch": prefetch[:1], "query": {"fusion": "dbsf"}})
    near(spread, {0: 0.5 + 1 / 6, 1: 0.5, 2: 0.5 - 1 / 6})
    plane.refused("POST", "/collections/docs/points/query", {"query": {"fusion": "rrf"}})
    plane.refused("POST", "/collections/docs/points/query", {"prefetch": prefetch, "query": {"fusion": "sum"}})


def test_a_filter_holds_inside_too(plane):
    right = {"must": [{"key": "side", "match": {"value": "right"}}]}
    body = {"prefetch": {"query": [0, 0], "limit": 2}, "query": {"fusion": "rrf"}, "filter": right}
    assert list(scores(plane, "query", body)) == [3, 4]


def test_rescoring(plane):
    near(scores(plane, "query", {"prefetch": {"query": [0, 0], "limit": 3}, "query": [5, 0]}), {2: 3, 1: 4, 0: 5})


def formula(expression, **more):
    return {"prefetch": {"query": [0, 0], "limit": 3}, "query": {"formula": expression, **more}}


@pytest.mark.parametrize("expression, wanted", [
    ("$score", {2: 2, 1: 1, 0: 0}),
    ({"sum": ["$score", "n", 1]}, {2: 5, 1: 3, 0: 1}),
    ({"mult": [2, {"neg": "n"}]}, {0: 0, 1: -2, 2: -4}),
    ({"mult": [7, {"key": "n", "match": {"value": 1}}]}, {1: 7, 0: 0, 2: 0}),
    ({"div": {"left": 1, "right": "n", "by_zero_default": 9}}, {0: 9, 1: 1, 2: 0.5}),
    ({"pow": {"base": "n", "exponent": 3}}, {2: 8, 1: 1, 0: 0}),
    ({"sum": [{"sqrt": 4}, {"abs": -1}, {"exp": 0}, {"log10": 100}, {"ln": 1}, "$score[0]", "$score[1]"]}, {2: 8, 1: 7, 0: 6}),
])
def test_formulas(plane, expression, wanted):
    near(scores(plane, "query", formula(expression)), wanted)


def test_formulas_without_a_value(plane):
    plane.refused("POST", "/collections/docs/points/query", formula("missing"))
    near(scores(plane, "query", formula({"sum": ["missing", "n"]}, defaults={"missing": 5})), {2: 7, 1: 6, 0: 5})
    for expression in ({"ln": 0}, {"div": {"left": 1, "right": 0}}, {"sum": 1}, "$score[x]", {"key": "n"}, None):
        plane.refused("POST", "/collections/docs/points/query", formula(expression))


def test_orders_and_samples(plane):
    assert plane.ids("query", {"limit": 3}) == [0, 1, 2]
    assert plane.ids("query", {"query": {"order_by": {"key": "n", "direction": "desc"}}, "limit": 2}) == [5, 4]
    assert sorted(map(str, plane.ids("query", {"query": {"sample": "random"}}))) == ["0", "1", "2", "3", "4", "5", "far"]
    samples = {tuple(plane.ids("query", {"query": {"sample": "random"}, "limit": 1})) for _ in range(200)}
    assert len(samples) > 1


def test_groups(plane):
    found = plane.ok("POST", "/collections/docs/points/search/groups", {"vector": [0, 0], "group_by": "side", "group_size": 2})
    assert [(g["id"], [h["id"] for h in g["hits"]]) for g in found["groups"]] == [("left", [0, 1]), ("right", [3, 4])]
    plane.upsert(*((1000 + n, [0, 0], {"side": "left"}) for n in range(500)))
    found = plane.ok("POST", "/collections/docs/points/query/groups", {"query": [0, 0], "group_by": "side", "limit": 2, "group_size": 1})
    assert [g["id"] for g in found["groups"]] == ["left", "right"]
    plane.refused("POST", "/collections/docs/points/search/groups", {"vector": [0, 0]})


def test_batches(plane):
    lists = plane.ok("POST", "/collections/docs/points/search/batch", {"searches": [{"vector": [n, 0], "limit": 1} for n in range(4)]})
    assert [one[0]["id"] for one in lists] == [0, 1, 2, 3]
    lists = plane.ok("POST", "/collections/docs/points/query/batch", {"searches": [{"query": 1, "limit": 1}, {"query": [9, 0], "limit": 1}]})
    assert [one["points"][0]["id"] for one in lists] == [0, 5]
    plane.refused("POST", "/collections/docs/points/search/batch", {"searches": [{"vector": [1, 0]}, {"vector": [1]}]}, 400, "DIMENSION_MISMATCH")


@pytest.mark.parametrize("body, status, code", [
    ({}, 400, "VALIDATION_ERROR"), ({"vector": "a"}, 400, "VALIDATION_ERROR"), ({"vector": [1]}, 400, "DIMENSION_MISMATCH"),
    ({"vector": [1, 0], "limit": 0}, 400, "VALIDATION_ERROR"), ({"vector": [1, 0], "offset": 2**31 + 1}, 400, "VALIDATION_ERROR"),
    ({"vector": [1, 0], "filter": {"may": []}}, 400, "VALIDATION_ERROR"), ({"vector": [1, 0], "with_payload": 1}, 400, "VALIDATION_ERROR"),
    ({"vector": {"indices": [1], "values": [1]}}, 400, "VALIDATION_ERROR"), ("[", 400, "PARSE_ERROR"), ("", 400, "PARSE_ERROR"),
    ({"vector": [1, 0], "timeout": "soon"}, 400, "VALIDATION_ERROR"),
])
def test_bad_searches(plane, body, status, code):
    plane.refused("POST", "/collections/docs/points/search", body, status, code)


@pytest.mark.parametrize("query, status, code", [
    ({"fly": 1}, 400, "VALIDATION_ERROR"), ({"discover": {}}, 400, "VALIDATION_ERROR"), ({"context": 1}, 400, "VALIDATION_ERROR"),
    ({"nearest": [1, 0], "mmr": 1}, 400, "VALIDATION_ERROR"), ({"indices": [1], "values": [1]}, 400, "VALIDATION_ERROR"),
    ([[1, 0], [0, 1]], 400, "VALIDATION_ERROR"), (True, 400, "VALIDATION_ERROR"), ({"formula": "$score"}, 400, "VALIDATION_ERROR"),
])
def test_bad_queries(plane, query, status, code):
    plane.refused("POST", "/collections/docs/points/query", {"query": query}, status, code)
