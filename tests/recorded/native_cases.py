"""Requests to the native routes and to Vectorizer's."""

from seeded_data import FILTERS, KIND_A, MULTI, NEAR, OTHER, SPARSE, UUID, Case, each, varied

SELECTING = [*each("filter", *FILTERS, 3), *each("threshold", 0.2, "high"), *each("offset", 2, -1)]
SHOWING = [{"include_vectors": False}, {"include_metadata": False}, {"compact": True}]
OPTIONS = [*SELECTING, *SHOWING, *each("limit", ..., 0, "3"), *each("params", {"exact": True}, {"ef": 8}, {"ef": -1})]
QUERIES = each("query", '"honey bee" wax', "danc*", "", ..., 7)
RERANKS = each("rerank", True, {"query": "wax", "candidates": 6}, {"query": "e", "field": "no"}, {"provider": "no"})
VECTORS = each("vector", [1, 2], [], [0, 0, 0, 0], ["a", 1, 2, 3], ...)
BY_NAME = [
    {"using": k, "vector": v} for k, v in (("words", SPARSE), ("tokens", MULTI), ("bytes", [3.3, 9]), ("no", NEAR))
]
QUERY = {"query": "honey dance"}
FUSIONS = [
    *each("alpha", 0.3, 2),
    *each("algorithm", "weighted", "best"),
    {"algorithm": "rrf", "alpha": 0.9},
    {"dense_k": 2, "sparse_k": 4},
    {"query_sparse": SPARSE},
]
BATCH = [
    {"vector": NEAR, "limit": 2},
    {"vector": OTHER, "filter": KIND_A, "limit": 3},
    {"vector": [1]},
    {**QUERY, "limit": 2},
]
LONG_TEXT = "Bees dance. Flowers bloom in the spring! " * 8


def searches(prefix):
    def post(path, base, changes=()):
        # Vectorizer's routes have fewer options.
        unknown = {"offset", "params", "rerank", "using", "compact", "include_vectors", "include_metadata"}
        unknown |= {"keyword_only", "within_file", "model"}
        return varied("POST", prefix + path, base, [one for one in changes if not (prefix and unknown & one.keys())])

    near = {"vector": NEAR, "limit": 3}
    yield from post("/collections/cosine/search", near, OPTIONS + RERANKS + VECTORS)
    for name in ("euclid", "dot", "strict", "absent"):
        yield from post(f"/collections/{name}/search", near, [{"threshold": 0.5, "limit": 9}])
    yield from post("/collections/named/search", near, BY_NAME)
    for name in ("texts", "model"):
        at, named = f"/collections/{name}", {**QUERY, "collection": name, "max_results": 3}
        more = [{"keyword_only": True}, {"model": "small"}]
        yield from post(at + "/search/text", {**QUERY, "limit": 3}, OPTIONS + QUERIES + RERANKS + more)
        yield from post(
            at + "/hybrid_search", {**QUERY, "final_k": 3}, SELECTING + SHOWING + QUERIES + RERANKS + FUSIONS
        )
        files = [*each("file_path", "no.md", ...), {"within_file": True}, *SELECTING]
        yield from post(at + "/search/file", {"file_path": "f1.md", "limit": 3}, files)
        yield from post("/semantic_search", named, SELECTING + each("collection", "absent", ...))
        contexts = [{"context_weight": 0.9}, {"context_reranking": False}, *each("context_filters", ..., {"n": 5}, 1)]
        yield from post("/contextual_search", {**named, "context_filters": {"kind": "b"}}, SELECTING + contexts)
    several = {**QUERY, "collections": ["texts", "model"]}
    lists = SELECTING + each("collections", ["texts", "absent"], ["texts", "texts"], "texts")
    yield from post(
        "/multi_collection_search", {**several, "max_per_collection": 2}, [*lists, {"max_total_results": 3}]
    )
    diverse = [{"mmr_enabled": False}, *each("mmr_lambda", 0.2, 3), {"domain_expansion": False}]
    yield from post("/intelligent_search", {**several, "max_results": 4}, lists + diverse)
    batches = each("collection", "euclid", "model", "absent") + each("queries", [], [{}, 1], 101 * [{}])
    yield from post("/batch_search", {"collection": "cosine", "queries": BATCH}, batches)
    yield from post("/embed", {"text": "honey", "model": "small"}, [{"model": ..., "dimension": 8}, {"text": ...}])
    for path in (
        "/collections",
        "/collections?limit=2&offset=1",
        "/collections/named",
        "/collections/absent",
        "/stats",
    ):
        yield Case("GET", prefix + path)


def batch_writes(prefix):
    def post(path, base, changes=()):
        yield from varied("POST", prefix + path, base, changes, writes=True)
        yield Case("POST", prefix + path, base, writes=True, twice=True)
        yield Case("POST", prefix + path, base, key="reader")

    shapes = [{"metric": "euclidean", "quantization": {"type": "sq8"}}, {"dimension": 0}, *each("name", "w", "a/b")]
    yield from post("/collections", {"name": "made", "dimension": 4}, shapes)
    text = {"id": "t", "text": "wax comb", "metadata": {"k": 1}}
    chunked = {"text": LONG_TEXT, "chunk_size": 128, "chunk_overlap": 16}
    texts = [chunked, {**chunked, "auto_chunk": False}, {"id": "1"}, {"text": ""}, {"metadata": 3}]
    texts += [{"expires_at": 4102444800000}, *each("collection", "made", "w", "w_named")]
    yield from post("/insert", {"collection": "w_texts", **text}, texts)
    for path in ("/insert_texts", "/batch_insert"):
        lists = each("texts", [], [text, {"id": "u"}, {**text, "text": "again"}])
        yield from post(path, {"collection": "w_texts", "texts": [text]}, lists)
    one = {"id": "v", "vector": NEAR, "payload": {"k": 1.0}}
    lists = each(
        "vectors", [], [one, {"id": "x", "vector": [1]}, {**one, "vector": OTHER}], [{**one, "id": UUID.upper()}]
    )
    lists += [{"collection": "w_named", "vectors": [{"id": 1, "named_vectors": {"words": SPARSE, "tokens": MULTI}}]}]
    yield from post(
        "/insert_vectors", {"collection": "w", "vectors": [one]}, lists + each("collection", "made", "w_strict")
    )
    updates = [{"id": "1", "payload": {"k": 2}}, {"id": "2", "vector": OTHER}, {"id": "no", "payload": {}}, {"id": "5"}]
    more = [{"updates": []}, {"collection": "w_texts", "updates": [{"id": "1", "text": "queen"}]}]
    yield from post("/batch_update", {"collection": "w", "updates": updates}, more)
    yield from post(
        "/batch_delete", {"collection": "w", "ids": ["1", 2, "no", "1"]}, each("ids", [], [""], [UUID.upper()])
    )


def native_reads():
    yield from searches("")
    yield from varied(
        "POST", "/search", {"collection": "dot", "vector": NEAR, "k": 2}, [{"collection": ...}, {"where": {"n": 1}}]
    )
    yield from varied("POST", "/collections/euclid/explain", {"vector": NEAR, "k": 2}, SELECTING + VECTORS)
    yield from varied("POST", "/collections/euclid/hybrid_search", {**QUERY, "vector": NEAR, "limit": 3}, FUSIONS)
    both = {"using": "image", "vector": NEAR, "sparse_using": "words", "query_sparse": SPARSE, "limit": 3}
    yield from varied(
        "POST", "/collections/named/hybrid_search", both, [*BY_NAME, {"alpha": 0.4}, {"sparse_using": "image"}]
    )
    yield Case("POST", "/batch_search", {"collection": "named", "queries": [{**one, "limit": 2} for one in BY_NAME]})
    yield from varied("POST", "/vector", {"collection": "named", "id": "1"}, each("id", 5, "no", UUID.upper(), ...))
    for query in (
        "",
        "&offset=3",
        "&cursor=5",
        "&include_vectors=false",
        '&filter={"must":[{"has_id":[7]}]}',
        "&filter=x",
    ):
        yield Case("GET", "/collections/cosine/vectors?limit=2" + query)
    for path in (
        "empty",
        "cosine/lost_points",
        "cosine/vectors/four",
        "cosine/vectors/no",
        "cosine/snapshots",
        "model",
    ):
        yield Case("GET", "/collections/" + path)
    for body in ("{", "[]", '{"vector":[1,2,3,4],"limit":1,"limit":2}'):
        yield Case("POST", "/collections/cosine/search", body)


def native_writes():
    def write(verb, path, base, changes=()):
        yield from varied(verb, path, base, changes, writes=True)
        yield Case(verb, path, base, writes=True, twice=True)

    yield from batch_writes("")
    at, one = "/collections/w", {"id": 9, "vector": NEAR, "payload": {"k": 1}}
    yield from write("POST", at + "/vectors", {"vectors": [one]})
    for verb in ("POST", "PUT"):
        lists = each("points", [], [one, {"id": 8, "vector": [1]}], [{**one, "id": 1}, {"id": 1, "vector": OTHER}])
        columns = {"points": ..., "batch": {"ids": [1, "x"], "vectors": [NEAR, OTHER], "payloads": [{"k": 1}, None]}}
        yield from write(verb, at + "/points", {"points": [one]}, [*lists, columns])
    for query in ("", "?create=true"):
        yield Case("PUT", "/collections/made/points" + query, {"points": [one]}, writes=True)
    changes = [*each("vector", OTHER, [1]), {"text": "queen"}, {"sparse": SPARSE}, {"if_version": 1}, {"payload": ...}]
    yield from write("PUT", at + "/vectors/1", {"payload": {"k": 2}}, changes)
    named = {"collection": "w_named", "named_vectors": {"image": None, "words": SPARSE}}
    yield from write("POST", "/update", {"collection": "w", "id": "2", "metadata": {"k": 2}}, [{"id": "no"}, named])
    yield from write("POST", "/delete", {"collection": "w", "id": "2"}, each("id", "no", ...))
    yield from write("PATCH", at + "/vectors/1/expiry", {"expires_at": 4102444800000}, each("expires_at", None, "soon"))
    for path in ("move", "copy"):
        targets = each("destination", "w", "w_texts", "absent")
        yield from write("POST", f"{at}/vectors/{path}", {"destination": "w_strict", "ids": ["1", "no"]}, targets)
    filters = [*each("filter", *FILTERS[1:], ...), {"dry_run": True}, {"with_results": False}]
    yield from write("POST", at + "/vectors/delete_by_filter", {"filter": KIND_A}, filters)
    patch = {"filter": KIND_A, "patch": {"n": None, "odd": {"x": 1}}}
    yield from write("POST", at + "/vectors/bulk_update_metadata", patch, [*filters, {"patch": 1}])
    yield from write("PUT", at, {"description": "d", "hnsw": {"ef_search": 50}}, [{"dimension": 5}])
    yield from write("POST", at + "/rename", {"new_name": "made"}, [{"new_name": "dot"}])
    yield from write("POST", at + "/ttl", {"ttl_secs": 86400}, [{"ttl_secs": -1}])
    yield Case("POST", at + "/reindex", {"m": 0}, writes=True)
    yield Case("POST", at + "/reencode", {"target_encoding": "zip"}, writes=True)
    for path in ("/force-save", "/snapshot", f"/snapshots/{UUID}/restore"):
        yield Case("POST", at + path, writes=True)
    for path in (at, at + "/vectors/1", at + "/vectors/no", f"{at}/snapshots/{UUID}", "/collections/cleanup"):
        yield Case("DELETE", path, writes=True)


def vectorizer():
    yield from searches("/vectorizer")
    yield Case("POST", "/vectorizer/collections/texts/search", {**QUERY, "limit": 2})
    yield from batch_writes("/vectorizer")
