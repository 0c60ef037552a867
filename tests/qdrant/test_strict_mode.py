"""A collection's strict mode refuses what it names, and nothing else."""

import pytest

from qdrant_routes import Qdrant

DOCS, POINTS = "/collections/docs", "/collections/docs/points"
NEAR = {"query": [1, 0]}
RED = {"key": "colour", "match": {"value": "red"}}
PLACE = {"lat": 1, "lon": 1}


@pytest.fixture
def docs(api):
    api.collection()
    api.upsert(*((n, [n, 1], {"colour": "red", "n": n}) for n in range(3)))
    return api


def restrict(api, **settings):
    assert api.ok("PATCH", DOCS, {"strict_mode_config": {"enabled": True, **settings}}) is True


def shown(api):
    return api.ok("GET", DOCS)["config"].get("strict_mode_config")


def refusing_setting(api, method, path, body):
    told = api.refused(method, path, body)
    setting = told["details"]["field"].removeprefix("strict_mode_config.")
    assert setting in told["status"]["error"]
    return setting


def points(count):
    return [{"id": n, "vector": [1, n]} for n in range(count)]


def must(*conditions):
    return {"filter": {"must": list(conditions)}}


def nested(*conditions):
    return {"nested": {"key": "parts", **must(*conditions)}}


# The setting at 2, the route, and a body for each size.
LIMITS = [
    ("max_query_limit", "POST /points/query", lambda n: {**NEAR, "limit": n}),
    ("max_query_limit", "POST /points/query", lambda n: {**NEAR, "limit": 1, "prefetch": [{**NEAR, "limit": n}]}),
    ("max_query_limit", "POST /points/query/batch", lambda n: {"searches": [{**NEAR, "limit": n}]}),
    ("max_query_limit", "POST /points/query/groups", lambda n: {**NEAR, "group_by": "n", "limit": 1, "group_size": n}),
    ("max_query_limit", "POST /points/search", lambda n: {"vector": [1, 0], "limit": n}),
    ("max_query_limit", "POST /points/recommend", lambda n: {"positive": [1], "limit": n}),
    ("max_query_limit", "POST /points/discover", lambda n: {"target": 1, "limit": n}),
    ("max_query_limit", "POST /points/scroll", lambda n: {"limit": n}),
    ("max_query_limit", "POST /facet", lambda n: {"key": "n", "limit": n}),
    ("max_query_limit", "POST /points/search/matrix/pairs", lambda n: {"sample": n, "limit": 1}),
    ("max_timeout", "POST /points/query?timeout={}", lambda n: NEAR),
    ("search_max_hnsw_ef", "POST /points/query", lambda n: {**NEAR, "params": {"hnsw_ef": n}}),
    (
        "search_max_oversampling",
        "POST /points/query",
        lambda n: {**NEAR, "params": {"quantization": {"oversampling": n}}},
    ),
    ("search_max_batchsize", "POST /points/query/batch", lambda n: {"searches": n * [NEAR]}),
    ("upsert_max_batchsize", "PUT /points", lambda n: {"points": points(n)}),
    ("upsert_max_batchsize", "PUT /points", lambda n: {"batch": {"ids": list(range(n)), "vectors": n * [[1, 0]]}}),
    ("upsert_max_batchsize", "PUT /points/vectors", lambda n: {"points": points(n)}),
    ("filter_max_conditions", "POST /points/count", lambda n: must(RED, nested(*(n - 1) * [RED]))),
    ("filter_max_conditions", "POST /points/payload/clear", lambda n: must({"should": n * [RED]})),
    ("condition_max_size", "POST /points/scroll", lambda n: must({"has_id": list(range(n))})),
    ("condition_max_size", "POST /points/delete", lambda n: must({"key": "n", "match": {"any": list(range(n))}})),
]


@pytest.mark.parametrize("setting, route, body", LIMITS)
def test_a_limit_holds_exactly(docs, setting, route, body):
    method, path = route.split()
    restrict(docs, **{setting: 2})
    assert refusing_setting(docs, method, DOCS + path.format(3), body(3)) == setting
    docs.ok(method, DOCS + path.format(2), body(2))
    restrict(docs, enabled=False)
    docs.ok(method, DOCS + path.format(3), body(3))


def test_exact_search(docs):
    restrict(docs, search_allow_exact=False)
    for path, body in (("/points/query", {**NEAR, "params": {"exact": True}}), ("/points/count", {})):
        assert refusing_setting(docs, "POST", DOCS + path, body) == "search_allow_exact"
    assert docs.ok("POST", f"{POINTS}/count", {"exact": False}) == {"count": 3}
    assert len(docs.ids("query", NEAR)) == 3


def scored_by(expression):
    return {"prefetch": NEAR, "query": {"formula": {"mult": [0, expression]}}}


@pytest.mark.parametrize(
    "body, key, unfit, fit",
    [
        (must(RED), "colour", "text", "keyword"),
        ({"prefetch": must(RED), **NEAR}, "colour", "integer", "keyword"),
        (must(nested(RED)), "parts[].colour", "bool", "keyword"),
        (must({"key": "n", "range": {"gt": 1}}), "n", {"type": "integer", "range": False}, "float"),
        (must({"key": "n", "match": {"any": [1]}}), "n", {"type": "integer", "lookup": False}, "integer"),
        (must({"key": "t", "range": {"gt": "2026-01-01"}}), "t", "float", "datetime"),
        (must({"key": "t", "match": {"phrase": "a b"}}), "t", "text", {"type": "text", "phrase_matching": True}),
        (must({"key": "g", "geo_radius": {"center": PLACE, "radius": 1}}), "g", "float", "geo"),
        (scored_by({"exp_decay": {"x": "n"}}), "n", "keyword", "integer"),
        (scored_by({"geo_distance": {"origin": PLACE, "to": "g"}}), "g", "keyword", "geo"),
        (scored_by(RED), "colour", "geo", "keyword"),
        ({"group_by": "n"}, "n", "float", "integer"),
    ],
)
def test_a_read_needs_an_index_of_the_right_type(docs, body, key, unfit, fit):
    restrict(docs, unindexed_filtering_retrieve=False)
    path = f"{POINTS}/query" + "/groups" * ("group_by" in body)
    assert f'"{key}"' in docs.refused("POST", path, body)["status"]["error"]
    docs.ok("PUT", f"{DOCS}/index", {"field_name": key, "field_schema": unfit})
    assert refusing_setting(docs, "POST", path, body) == "unindexed_filtering_retrieve"
    docs.ok("PUT", f"{DOCS}/index", {"field_name": key, "field_schema": fit})
    docs.ok("POST", path, body)


def test_nothing_of_a_batch_with_a_forbidden_operation_is_written(docs):
    restrict(docs, unindexed_filtering_update=False)
    batch = {"operations": [{"delete": {"points": [0]}}, {"delete": must(RED)}]}
    assert refusing_setting(docs, "POST", f"{POINTS}/batch", batch) == "unindexed_filtering_update"
    assert docs.ids("scroll", must(RED)) == [0, 1, 2]


@pytest.mark.parametrize(
    "setting, reached",
    [("max_points_count", 3), ("max_collection_vector_size_bytes", 24), ("max_collection_payload_size_bytes", 66)],
)
def test_a_full_collection_takes_writes_again_after_a_delete(docs, setting, reached):
    new = {"points": [{"id": 9, "vector": [1, 0]}]}
    restrict(docs, **{setting: reached})
    assert refusing_setting(docs, "PUT", POINTS, new) == setting
    docs.ok("POST", f"{POINTS}/delete", {"points": [0]})
    docs.ok("PUT", POINTS, new)


def test_a_long_nested_path_is_not_copied_for_every_condition(docs):
    restrict(docs)
    body = must({"nested": {"key": 100_000 * "k", **must(*100 * [RED])}})
    assert "1 MiB of nested paths" in docs.refused("POST", f"{POINTS}/count", body)["message"]


def test_the_number_of_indexes(docs):
    restrict(docs, max_payload_index_count=1)
    for schema in ("integer", "float"):
        docs.ok("PUT", f"{DOCS}/index", {"field_name": "n", "field_schema": schema})
    another = {"field_name": "colour", "field_schema": "keyword"}
    assert refusing_setting(docs, "PUT", f"{DOCS}/index", another) == "max_payload_index_count"


def test_settings_are_merged_shown_and_kept(make_node):
    node = make_node().start()
    api = Qdrant(node.client())
    api.collection(strict_mode_config={"enabled": True, "max_query_limit": 1, "max_timeout": None})
    assert shown(api) == {"enabled": True, "max_query_limit": 1}
    api.ok("PATCH", DOCS, {"strict_mode_config": {"max_timeout": 5}})
    assert node.stop() == 0
    api = Qdrant(node.start().client())
    assert refusing_setting(api, "POST", f"{POINTS}/query", NEAR) == "max_query_limit"
    api.ok("PATCH", DOCS, {"strict_mode_config": {"max_query_limit": None}})
    assert shown(api) == {"enabled": True, "max_timeout": 5} and api.ids("query", NEAR) == []
    api.ok("PATCH", DOCS, {"strict_mode_config": {"enabled": None, "max_timeout": None}})
    assert not shown(api)


def test_a_limit_that_would_not_hold_is_refused(docs):
    def change(**settings):
        return "PATCH", DOCS, {"strict_mode_config": settings}

    for bad in ({"max_query_limit": 0}, {"max_timeout": "5"}, {"search_allow_exact": 0}, {"max_query_limits": 1}):
        assert next(iter(bad)) in docs.refused(*change(enabled=True, **bad))["status"]["error"]
    docs.ok(*change(max_resident_memory_percent=10))
    told = docs.refused(*change(enabled=True), 501, "NOT_IMPLEMENTED")
    assert "max_resident_memory_percent" in told["status"]["error"]
    assert shown(docs) == {"max_resident_memory_percent": 10}


def test_a_search_needs_a_filter_where_the_collection_asks_for_no_global_graph(docs):
    query = f"{POINTS}/query"
    docs.ok("PATCH", DOCS, {"hnsw_config": {"m": 0, "payload_m": 16}})
    restrict(docs, search_allow_exact=False)
    for body in (NEAR, {**NEAR, **must(RED)}, {"prefetch": NEAR, "query": {"fusion": "rrf"}}):
        assert refusing_setting(docs, "POST", query, body) == "search_allow_exact"
    assert refusing_setting(docs, "POST", f"{query}/batch", {"searches": [NEAR]}) == "search_allow_exact"
    assert docs.ids("query", {}) == docs.ids("scroll", {}) == [0, 1, 2]
    docs.ok("PUT", f"{DOCS}/index", {"field_name": "colour", "field_schema": "keyword"})
    assert len(docs.ids("query", {**NEAR, **must(RED)})) == 3
    assert refusing_setting(docs, "POST", query, NEAR) == "search_allow_exact"
    docs.ok("PATCH", DOCS, {"hnsw_config": {"m": 16}})
    assert len(docs.ids("query", NEAR)) == 3


def test_reads_must_name_their_tenants(docs):
    restrict(docs, require_tenant_filter=True)
    assert docs.ids("scroll", {}) == [0, 1, 2]
    docs.ok("PUT", f"{DOCS}/index", {"field_name": "colour", "field_schema": {"type": "keyword", "is_tenant": True}})
    others, some = ({"key": "colour", "match": {kind: ["red"]}} for kind in ("except", "any"))
    unbounded = [{}, {"filter": {"must_not": [RED]}}, must(others), must(nested(RED)), must({**RED, "key": "n"})]
    reads = {"points/query": NEAR, "points/query/groups": {**NEAR, "group_by": "n"}, "facet": {"key": "n"}}
    for route in (*reads, "points/scroll", "points/count", "points/search/matrix/pairs"):
        path, body = f"{DOCS}/{route}", reads.get(route, {})
        assert {refusing_setting(docs, "POST", path, body | one) for one in unbounded} == {"require_tenant_filter"}
        for condition in (RED, some):
            docs.ok("POST", path, body | must(condition))
    fused = {"query": {"fusion": "rrf"}, "prefetch": [NEAR | must(RED), NEAR]}
    assert refusing_setting(docs, "POST", f"{POINTS}/query", fused) == "require_tenant_filter"
    for body in (fused | must(RED), fused | {"prefetch": NEAR | must(RED)}):
        assert len(docs.ids("query", body)) == 3
    assert len(docs.ok("POST", POINTS, {"ids": [1]})) == 1


def test_a_step_is_judged_as_it_was_sent(docs):
    restrict(docs, filter_max_conditions=1, search_max_hnsw_ef=10**6)
    assert sorted(docs.ids("query", {"query": 1, **must(RED), "prefetch": NEAR | must(RED)})) == [0, 2]
    wide = {**NEAR, "params": {"hnsw_ef": 10**6 + 1}}
    assert refusing_setting(docs, "POST", f"{POINTS}/query", wide) == "search_max_hnsw_ef"
