"""A limit may be any number. An answer of more than 10,000 results is refused, never cut short."""

import pytest

from qdrant_routes import Qdrant

HUGE, COUNT = 2**64 - 1, 10_001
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
    assert many.refused("POST", path, body)["details"]["field"].endswith("limit")
    assert len(many.ok("POST", path, {**body, "filter": {"must_not": {"has_id": [5]}}})[results]) == COUNT - 1


def test_a_prefetch_is_not_cut_short_either(many):
    body = {"prefetch": {**NEAR, "limit": COUNT}, "query": {"order_by": "n"}, "limit": 1}
    assert many.refused("POST", "/collections/docs/points/query", body)["details"]["field"] == "prefetch.limit"
