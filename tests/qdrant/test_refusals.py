"""A request or setting has its effect or is refused by name. These are the cases beyond the client's types."""

import pytest

DOCS = "/collections/docs"
FIRST = {"must": [{"has_id": [1]}]}
POINT = {"id": 1, "vector": {"a": [9, 9]}}
VECTORS = {"size": 2, "distance": "Dot"}


@pytest.fixture
def named(api):
    api.ok("PUT", DOCS, {"vectors": {"a": VECTORS}})
    api.upsert(*((n, {"a": [n, 0]}, {"n": n}) for n in (1, 2)))
    return api


def contents(api):
    return api.ok("GET", DOCS)["config"], api.ok("POST", f"{DOCS}/points/scroll", {"with_vector": True})


def test_has_vector_knows_the_name(named):
    before, without = contents(named), {"filter": {"must_not": [{"has_vector": "a"}]}}
    named.ok("POST", f"{DOCS}/points/delete", without)
    named.ok("POST", f"{DOCS}/points/payload/clear", without)
    named.ok("POST", f"{DOCS}/points/batch", {"operations": [{"delete": without}]})
    assert contents(named) == before
    for name, count in (("a", 2), ("", 0), ("b", 0)):
        body = {"filter": {"must": [{"has_vector": name}]}}
        assert named.ok("POST", f"{DOCS}/points/count", body) == {"count": count}
        assert len(named.ok("POST", f"{DOCS}/facet", {"key": "n", **body})["hits"]) == count
        assert len(named.ids("scroll", body)) == count
        assert len(named.ids("query", {"prefetch": body, "query": [1, 0]})) == count
        formula = {"prefetch": {}, "query": {"formula": {"has_vector": name}}, "score_threshold": 1}
        assert len(named.ids("query", formula)) == count


REFUSALS = [
    ("PATCH ", {"sparse_vectors_config": {"words": {}}}, "sparse_vectors_config"),
    ("PUT /index", {"field_name": "t", "field_schema": {"type": "text", "stop_words": "english"}}, "stop_words"),
    ("POST /points/delete", {"filter": {}, "shard_key": 0}, "shard_key"),
    ("POST /points/delete", {"filter": {}, "shardKey": "eu"}, "shardKey"),
    ("POST /points/delete?shard_key=eu", {"filter": {}}, "shard_key"),
    ("POST /points/delete", {"filter": {}, "dryRun": True}, "dryRun"),
    ("POST /points/delete", {"filter": {}, "limit": 1}, "limit"),
    ("POST /points/delete", {"filter": {}, "user_id": "ann"}, "user_id"),
    ("POST /points/query", {"query": [1, 0], "user_id": "ann"}, "user_id"),
    ("PUT /points", {"points": [{**POINT, "title": "lost"}]}, "title"),
    ("POST /points/delete", {"filter": {}, "ids": [1]}, "ids"),
    ("POST /points/delete", {"points": [1, 2], "where": FIRST}, "where"),
    ("DELETE ?dry_run=true", None, "dry_run"),
    ("DELETE ", {"filter": FIRST}, "filter"),
    ("POST /points/batch", {"operations": [{"delete": {"filter": {}}}], "shard_key": "eu"}, "shard_key"),
    (
        "POST /points/batch",
        {"operations": [{"delete": {"points": [1]}}, {"clear_payload": {"points": [2], "keys": ["x"]}}]},
        "keys",
    ),
    ("PUT /points/payload", {"payload": {}, "points": [1], "key": "part"}, "key"),
    *(("POST /points/scroll", {name: FIRST}, name) for name in ("filters", "scroll_filter", "Filter", "fitler")),
    ("POST /points/count", FIRST, "must"),
    ("POST /points/count?filter=n", {}, "filter"),
    ("POST /points", {"ids": [1, 2], "filter": FIRST}, "filter"),
    ("POST /points/search", {"vector": [1, 0], "params": {"filter": FIRST}}, "filter"),
    ("POST /points/search", {"vector": [1, 0], "scoreThreshold": 5}, "scoreThreshold"),
    ("POST /points/query", {"vector": [1, 0]}, "vector"),
    ("POST /points/query", {"query": [1, 0], "prefetch": {"query_filter": FIRST}}, "query_filter"),
    ("POST /points/query/batch", {"searches": [{}], "filter": FIRST}, "filter"),
    ("POST /points/query", {"query": {"nearest": [1, 0], "order_by": "n"}}, "order_by"),
    ("POST /points/query", {"query": {"order_by": "n"}, "score_threshold": 5}, "score_threshold"),
    ("POST /points/query", {"prefetch": {"query": [1, 0]}}, "prefetch"),
    ("POST /points/query/groups", {"query": [1, 0], "group_by": "n", "offset": 1}, "offset"),
    ("POST /points/query", {"with_vector": ["nope"]}, "nope"),
    ("POST /points/scroll", {"with_vector": ["nope"]}, "nope"),
    ("POST /points", {"ids": [1], "with_vector": ["nope"]}, "nope"),
    ("POST /points/scroll", {"with_payload": {"include": ["n"], "exclude": ["n"]}}, "exclude"),
    ("PUT /points", {"points": [{"id": 1, "vector": [9, 9]}]}, "`a`"),
    ("PUT /points", {"batch": {"ids": [1], "vectors": [[9, 9]]}}, "`a`"),
    ("PUT /points/vectors", {"points": [{"id": 1, "vector": [9, 9]}]}, "`a`"),
    ("PUT /points/vectors", {"points": [{**POINT, "payload": {"n": 9}}]}, "payload"),
    ("PUT /points", {"batch": {"ids": [1], "vectors": {"a": [[9, 9]], "nope": [[9, 9]]}}}, "nope"),
    ("PUT /points", {"batch": {"ids": [], "vectors": {"a": []}}, "points": [POINT]}, "batch"),
    ("PATCH ", {"hnsw_config": {"m": 32}, "vectors": {"nope": {}}}, "nope"),
    ("PATCH ", {"vectors": {"a": {"size": 3}}}, "size"),
    ("PUT _new", {"vectors": {**VECTORS, "dtype": "uint8"}}, "dtype"),
    ("PUT _new", {"vectors": VECTORS, "hnsw_config": {"ef_construction": 64}}, "'ef_construct'"),
    ("PUT _new", {"vectors": VECTORS, "init_from": {"collection": "docs"}}, "init_from"),
    ("PUT _other", {"config": {"params": {"vectors": VECTORS, "sparse_vectors": {"": {}}}}}, "sparse_vectors"),
]


@pytest.mark.parametrize("route, body, member", REFUSALS)
def test_refused_by_name_and_without_effect(named, route, body, member):
    method, path = route.split(" ")
    before = contents(named)
    response = named.request(method, DOCS + path, body)
    assert response.status in (400, 501), repr(response)
    assert member in response.json()["status"]["error"]
    assert contents(named) == before


def test_unset_members_are_accepted(named):
    unset = {"shard_key": None, "of_a_later_client": None}
    assert named.ids("query", {"filter": FIRST, **unset}) == [1]
    named.ok("POST", f"{DOCS}/points/payload", {"payload": {"shard_key": 1, "where": 2}, "points": [2], **unset})
    named.ok("POST", f"{DOCS}/points/delete", {"filter": FIRST, "wait": True, **unset})
    assert named.ids("scroll", unset) == [2]
    assert named.ok(
        "PATCH", DOCS, {"strict_mode_config": {"enabled": False}, "params": {"write_consistency_factor": 1}}
    )


def test_a_get_leaves_out_what_is_not_wanted(named):
    assert named.ok("GET", f"{DOCS}/points?ids=1&with_payload=false&with_vector=false") == [{"id": 1}]


def test_settings_in_params_apply(api):
    api.ok("PUT", DOCS, {"config": {"params": {"vectors": VECTORS, "shard_number": 2}}})
    api.ok("PATCH", DOCS, {"params": {"on_disk_payload": False}})
    params = api.ok("GET", DOCS)["config"]["params"]
    assert (params["shard_number"], params["on_disk_payload"]) == (2, False)
