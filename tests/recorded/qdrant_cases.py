"""Requests to Qdrant's REST routes."""

from seeded_data import FILTERS, KIND_A, MULTI, NAMED_VECTORS, NEAR, OTHER, SPARSE, UUID, Case, each, varied

AT = "/qdrant/collections/"
NEAREST, PAIR = {"nearest": NEAR}, {"positive": 1, "negative": OTHER}
TWO = [{"query": NEAREST, "limit": 5}, {"query": {"nearest": 2}, "limit": 5, "filter": FILTERS[2]}]
FEEDBACK = {
    "target": NEAR,
    "feedback": [{"example": 1, "score": 0.9}, {"example": OTHER, "score": 0.2}],
    "strategy": {"naive": {"a": 0.7, "b": 1.1, "c": 0.3}},
}
SHOWN = [
    *each("with_payload", True, False, ["n", "odd.list"], {"exclude": ["content"]}, {"include": []}, ["a["], 1),
    *each("with_vector", True, [""], ["no"], []),
]
FILTERED = each("filter", *FILTERS)
OPTIONS = [
    *SHOWN,
    *FILTERED,
    *each("limit", ..., 0, 10**6),
    *each("offset", 2, 10**6),
    *each("params", {"exact": True}, {"hnsw_ef": 10**6}, {"quantization": {"oversampling": 3}}, {"idf": "global"}),
    {"score_threshold": 0.7},
    {"shard_key": "a"},
    {"top": 2},
]
QUESTIONS = [
    *each("query", ..., NEAR, {}, {"order_by": "price"}, {"fusion": "rrf"}, {"formula": 1.0}, {"context": []}),
    *each("query", *each("nearest", 1, UUID.upper(), "four", 99, "", [1.0], [], SPARSE, MULTI)),
    *each(
        "query", *({**NEAREST, "mmr": mmr} for mmr in ({}, {"diversity": 0.9, "candidates_limit": 8}, {"diversity": 2}))
    ),
    *each("query", {"order_by": {"key": "n", "direction": "desc", "start_from": 7}}, {"context": [PAIR]}),
    *each("query", {"discover": {"target": 2, "context": [PAIR]}}, {"recommend": {"negative": [1]}}),
    *each("query", *each("relevance_feedback", FEEDBACK, {**FEEDBACK, "feedback": []})),
    *(
        {"query": {"recommend": {"positive": [1, NEAR], "negative": [2], "strategy": strategy}}}
        for strategy in ("average_vector", "best_score", "sum_scores")
    ),
    *(
        {"prefetch": TWO, "query": query}
        for query in (
            ...,
            {"nearest": OTHER},
            *each("fusion", "rrf", "dbsf"),
            *each("rrf", {"k": 60, "weights": [0.3, 2]}, {"weights": [1]}, {"k": 0}),
            {"formula": {"sum": ["$score[0]", {"mult": [0.1, "price", KIND_A]}]}, "defaults": {"$score[0]": 0.5}},
            {"order_by": "price"},
        )
    ),
    {"prefetch": [{"prefetch": TWO, "query": {"fusion": "rrf"}, "limit": 4}], "filter": KIND_A},
    {"query": {"sample": "random"}, "filter": {"must": [{"has_id": [5]}]}, "offset": 1},
    {"query": {"order_by": "n"}, "score_threshold": 1},
    {"score_threshold": 1.0},
    *(
        {"query": {"nearest": 1}, "lookup_from": {"collection": name, "vector": "image"}}
        for name in ("named", "dot", "no")
    ),
]
BY_NAME = [
    *({"using": k, "query": {"nearest": v}} for k, v in (("words", SPARSE), ("tokens", MULTI), ("bytes", [3.3, 9]))),
    *({"using": "words", "query": {"nearest": {"indices": one, "values": [1, 2]}}} for one in ([1, 1], [1])),
    {"using": "words", "query": {"nearest": SPARSE}, "params": {"idf": {"corpus": KIND_A}}},
    {"using": "tokens", "query": {"nearest": [[1.0, 2.0], [1.0]]}},
    {"query": {"nearest": 5}},
    {"with_vector": ["words", "tokens", "words"]},
    *each("using", "no", ...),
]
GROUPED = [
    *each("group_by", "tags", "no", "a[", ...),
    *each("group_size", 0, ...),
    *each("with_lookup", "dot", "no", {"collection": "named", "with_payload": ["n"], "with_vectors": True}),
    {"filter": KIND_A, "with_payload": True},
]


def queries():
    """(collection, body), which gRPC sends too."""
    base = {"query": NEAREST, "limit": 3}
    for name, body, changes in (
        ("cosine", base, OPTIONS + QUESTIONS),
        ("euclid", base, QUESTIONS),
        ("strict", base, OPTIONS + QUESTIONS),
        ("named", {**base, "using": "image", "with_vector": True}, BY_NAME),
        ("absent", base, [{"limit": 0}, {"shard_key": "a"}]),
    ):
        yield from ((name, case.body) for case in varied("", "", body, changes))


def qdrant_reads():
    yield from (Case("POST", f"{AT}{name}/points/query", body) for name, body in queries())
    forms = {
        "query": ({"query": NEAREST}, [{"group_by": "kind"}, {"timeout": 20}, {"timeout": 0}]),
        "search": ({"vector": NEAR}, OPTIONS + each("vector", {"name": "", "vector": OTHER}, 1, ...)),
        "recommend": (
            {"positive": [1, OTHER], "negative": [2]},
            [*each("strategy", "best_score", "no"), {"positive": []}],
        ),
        "discover": ({"target": 2, "context": [PAIR]}, [{"target": ...}, {"target": ..., "context": []}]),
    }
    for name in ("dot", "strict"):
        at = f"{AT}{name}/points"
        for form, (question, changes) in forms.items():
            one = {**question, "limit": 2}
            yield from varied("POST", f"{at}/{form}", one, changes)
            lists = each("searches", [], 3 * [one], [one, {**one, "limit": 0}], [1], ...)
            yield from varied("POST", f"{at}/{form}/batch", {"searches": [one, {**one, "filter": KIND_A}]}, lists)
            if form != "discover":
                yield from varied("POST", f"{at}/{form}/groups", {**one, "group_by": "ref", "group_size": 2}, GROUPED)
        yield from varied(
            "POST", at, {"ids": [5, UUID.upper(), 99, 5]}, SHOWN + each("ids", [], [-1], [1, 2, 5, 6, 7, 8], ...)
        )
        pages = [*each("offset", 7, UUID), *each("order_by", "price", "a["), {"order_by": "n", "offset": 1}]
        yield from varied("POST", at + "/scroll", {"limit": 2}, SHOWN + FILTERED + pages + each("limit", 0, 6, ...))
        yield from varied("POST", at + "/count", {}, FILTERED + each("exact", True, False))
        facets = [*each("key", "tags", "ref", "a[", ...), *each("limit", 0, 1, 9), {"exact": True}]
        yield from varied("POST", f"{AT}{name}/facet", {"key": "kind"}, FILTERED + facets)
        for form in ("pairs", "offsets"):
            yield from varied(
                "POST", f"{at}/search/matrix/{form}", {"sample": 50, "limit": 1, "filter": KIND_A}, [{"sample": 1}]
            )
    for path in (
        "/points/1",
        "/points/99",
        "/points/1?with_vector=false",
        "/points?ids=1,four",
        "/exists",
        "/aliases",
        "/snapshots",
    ):
        yield Case("GET", f"{AT}named{path}")
    for path in ("collections", "aliases", "collections/named", "collections/strict", "collections/absent"):
        yield Case("GET", "/qdrant/" + path)


WRITE_ROUTES = {
    "upsert": ("PUT", ""),
    "delete": ("POST", "/delete"),
    "update_vectors": ("PUT", "/vectors"),
    "delete_vectors": ("POST", "/vectors/delete"),
    "set_payload": ("POST", "/payload"),
    "overwrite_payload": ("PUT", "/payload"),
    "delete_payload": ("POST", "/payload/delete"),
    "clear_payload": ("POST", "/payload/clear"),
}
NEW = {"id": 9, "vector": NEAR, "payload": {"k": [1.0, 1e-7, 1e22, -3, None, "é\n", {}]}}
OPERATIONS = [
    {"upsert": {"points": [NEW]}},
    {"set_payload": {"payload": {"z": 1}, "points": [9]}},
    {"delete": {"filter": KIND_A}},
]
BATCHES = [
    OPERATIONS,
    [],
    [OPERATIONS[0], {"clear_payload": {"points": [99]}}, OPERATIONS[2]],
    [OPERATIONS[0], {"upsert": {"points": [{"id": 8, "vector": [1.0]}]}}],
]


def updates():
    """(collection, operation, body), which gRPC sends too."""
    selectors = [
        *each("points", [], [1, 99], ...),
        *({"points": ..., "filter": one} for one in (*FILTERS[:3], FILTERS[-1])),
    ]
    ids, old = {"points": [1, UUID.upper()]}, [{"id": n, "vector": OTHER} for n in (1, UUID.upper())]
    wrong = each(
        "points", [], [NEW, {"id": 8, "vector": [1.0]}], [{"id": "", "vector": NEAR}], [{"id": 1, "vector": []}]
    )
    conditions = [{"update_filter": KIND_A}, *each("update_mode", "insert_only", "update_only")]
    columns = {"points": ..., "batch": {"ids": [1, 9], "vectors": [NEAR, OTHER], "payloads": [{"k": 1}, {}]}}
    vectors = [{"words": SPARSE, "tokens": MULTI, "bytes": [1.5, 300]}, {}, {"no": NEAR}, {"image": SPARSE}, NEAR]
    vectors += [{"words": {"indices": [1, 1], "values": [1, 2]}}, {"tokens": [[1.0, 2.0], [1.0]]}]
    named = [{"points": [{"id": 1, "vector": one}]} for one in vectors]
    for name, operation, base, changes in (
        ("w", "upsert", {"points": [NEW, *old]}, [*wrong, *conditions, columns, {"shard_key": "a"}]),
        (
            "w",
            "update_vectors",
            {"points": old},
            [*wrong, conditions[0], {"points": [*old, {"id": 99, "vector": NEAR}]}],
        ),
        ("w_named", "upsert", named[0], named[1:]),
        ("w_named", "update_vectors", named[0], named[1:]),
        ("w", "delete", ids, selectors),
        ("w_named", "delete_vectors", {**ids, "vector": ["image", "words"]}, selectors + each("vector", [], ["no"])),
        ("w", "set_payload", {**ids, "payload": {"n": None}}, [*selectors, *each("key", "odd", "a["), {"payload": {}}]),
        ("w", "overwrite_payload", {**ids, "payload": {"k": 1}}, [*selectors, {"key": "odd"}]),
        ("w", "delete_payload", {**ids, "keys": ["n", "odd.list"]}, selectors + each("keys", [], ["a["])),
        ("w", "clear_payload", ids, selectors),
        ("w_strict", "upsert", {"points": old}, [{"points": [NEW, *old]}, {"update_filter": FILTERS[2]}]),
        ("w_strict", "delete", ids, selectors),
        ("absent", "upsert", {"points": old}, []),
    ):
        yield from ((name, operation, case.body) for case in varied("", "", base, changes))


def qdrant_writes():
    repeated = set()
    for name, operation, body in updates():
        verb, path = WRITE_ROUTES[operation]
        yield Case(verb, f"{AT}{name}/points{path}?wait=true", body, writes=True)
        if operation not in repeated:
            repeated.add(operation)
            yield Case(verb, f"{AT}{name}/points{path}", body, writes=True, twice=True)
    for operations in (*BATCHES, [{"no": {}}]):
        yield Case("POST", AT + "w/points/batch", {"operations": operations}, writes=True)
    for options in ({"twice": True}, {"key": "reader"}, {"key": "by_id"}):
        yield Case("POST", AT + "w/points/batch", {"operations": OPERATIONS[::2]}, writes=True, **options)
    yield Case("POST", AT + "w/points/delete", {"filter": KIND_A}, writes=True, key="by_id")
    for verb, path, body in (
        ("PUT", "made", NAMED_VECTORS),
        ("PUT", "w", NAMED_VECTORS),
        ("PATCH", "w", {"metadata": {"owner": "library"}}),
        ("DELETE", "w", None),
        ("PUT", "w/index", {"field_name": "n", "field_schema": "integer"}),
        ("DELETE", "w_strict/index/kind", None),
        ("POST", "aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "w"}}]}),
        ("PUT", "w/vectors/words", {"sparse": {}}),
        ("DELETE", "w_named/vectors/words", None),
    ):
        yield Case(verb, AT + path, body, writes=True)
