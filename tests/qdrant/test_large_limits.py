"""A limit may be any number. Only memory bounds an answer, which is never cut short."""

import pytest

from qdrant_routes import Qdrant

HUGE, COUNT = 2**64 - 1, 10_050
NEAR = {"query": [1, 0], "params": {"exact": True}}


@pytest.fixture(scope="module")
def many(module_node):
    api = Qdrant(module_node.client())
    api.collection(distance="Dot")
    for first in range(0, COUNT, 1000):
        api.upsert(*((n, [n, 1], {"n": n}) for n in range(first, min(first + 1000, COUNT))))
    return api


@pytest.mark.parametrize(
    "path, body, results",
    [
        ("points/query", NEAR, "points"),
        ("points/query", {"prefetch": {**NEAR, "limit": HUGE}, "query": {"fusion": "rrf"}}, "points"),
        ("points/query", {"prefetch": {**NEAR, "limit": HUGE}, **NEAR}, "points"),
        ("points/scroll", {}, "points"),
        ("points/scroll", {"order_by": "n"}, "points"),
        ("points/query/groups", {**NEAR, "group_by": "n"}, "groups"),
        ("facet", {"key": "n"}, "hits"),
    ],
)
def test_any_limit_is_taken_while_the_results_fit(many, path, body, results):
    path, body = f"/collections/docs/{path}", {**body, "limit": HUGE}
    assert len(many.ok("POST", path, body)[results]) == COUNT
    assert len(many.ok("POST", path, {**body, "filter": {"must_not": {"has_id": [5]}}})[results]) == COUNT - 1


def test_a_prefetch_is_not_cut_short_either(many):
    body = {"prefetch": {**NEAR, "limit": COUNT}, "query": {"order_by": "n"}, "limit": 1}
    assert many.ids("query", body) == [0]


def test_offsets_and_lists_of_ids_have_no_fixed_bound(many):
    assert many.ids("query", {**NEAR, "offset": COUNT - 3}) == [2, 1, 0]
    assert many.ids("query", {**NEAR, "offset": 2**31}) == []
    assert many.ids("query", {**NEAR, "limit": COUNT - 7}) == list(range(COUNT - 1, 6, -1))
    assert len(many.ok("POST", "/collections/docs/points", {"ids": list(range(COUNT))})) == COUNT


def test_the_memory_budget_bounds_points_and_batches(make_node):
    api = Qdrant(make_node({"tenancy.memory_budget_mb": 64}).start().client())
    api.collection(distance="Dot")
    api.upsert(*((n, [n, 1]) for n in range(COUNT // 2)))
    api.upsert(*((n, [n, 1]) for n in range(COUNT // 2, COUNT)))
    for path, body in (
        ("query", {"prefetch": [{"limit": HUGE}] * 60, "query": {"fusion": "rrf"}}),
        ("query/batch", {"searches": [{}] * 600_000}),
    ):
        answer = api.request("POST", f"/collections/docs/points/{path}", body)
        assert answer.status in (413, 429, 503) and "memory" in answer.text, answer
    assert api.ids("query", {**NEAR, "limit": 1}) == [COUNT - 1]
