"""Calls of MCP tools, and GraphQL operations."""

from native_cases import BATCH, BY_NAME, FUSIONS, LONG_TEXT, QUERY
from seeded_data import FILTERS, KIND_A, NEAR, OTHER, SPARSE, Case, each, varied


def mcp():
    def write(tool, base, changes=()):
        yield from varied("MCP", tool, base, changes, writes=True)
        yield Case("MCP", tool, base, writes=True, twice=True)
        yield Case("MCP", tool, base, key="reader")

    narrowed = [*each("filter", KIND_A, FILTERS[-1]), {"similarity_threshold": 0.2}, *each("query", "danc*", ...)]
    paged = [*narrowed, {"offset": 2}]
    for name in ("texts", "model", "absent"):
        base, shown = {**QUERY, "collection": name}, [*paged, {"include_vectors": True}]
        three = {**base, "max_results": 3}
        strategies = each("strategies", ["hybrid", "intelligent"], ["basic"], ["best"])
        for tool, arguments, changes in (
            ("search", {**base, "limit": 3}, shown + each("limit", 0, "2")),
            ("search_semantic", three, shown),
            ("search_hybrid", {**base, "final_k": 3}, shown + FUSIONS),
            ("search_extra", three, narrowed + strategies),
            ("contextual_search", {**three, "context_filters": {"kind": "b"}}, paged),
            ("get_collection_info", {"name": name}, []),
            ("get_collection_stats", {"collection": name}, []),
        ):
            yield from varied("MCP", tool, arguments, [] if name == "absent" else changes)
    yield from varied("MCP", "search", {"collection": "euclid", "vector": NEAR, "limit": 2}, [{"vector": [1]}, QUERY])
    yield from varied("MCP", "search", {"collection": "named", "limit": 2, "include_vectors": True}, BY_NAME)
    several, partly = {**QUERY, "collections": ["texts", "model"]}, {"collections": ["texts", "absent"]}
    yield from varied("MCP", "multi_collection_search", {**several, "max_per_collection": 2}, [*paged, partly])
    yield from varied("MCP", "search_intelligent", {**several, "max_results": 3}, [*narrowed, partly])
    yield from varied("MCP", "batch_search", {"collection": "cosine", "queries": BATCH}, [{"queries": []}])
    yield from varied(
        "MCP", "get_vector", {"collection": "cosine", "vector_id": 1}, [{"vector_id": "no"}, {"collection": "named"}]
    )
    yield from varied("MCP", "embed_text", {"text": "honey", "model": "small"}, [{"model": "no"}])
    for tool in ("list_collections", "list_empty_collections", "list_providers", "get_database_stats", "no_tool"):
        yield Case("MCP", tool, {})
    yield Case("MCP", "hybrid_search", {**QUERY, "collection": "texts", "final_k": 1})

    yield from write("create_collection", {"name": "made", "dimension": 4}, [{"name": "w"}, {"metric": "euclidean"}])
    yield from write("delete_collection", {"name": "w"}, [{"name": "absent"}])
    yield from write("cleanup_empty_collections", {"dry_run": True})
    text = {"id": "t", "text": "wax comb", "metadata": {"k": 1}}
    chunked = {"text": LONG_TEXT, "chunk_size": 128, "chunk_overlap": 16}
    yield from write("insert_text", {"collection_name": "w_texts", **text}, [chunked, {"text": ""}])
    yield from write(
        "batch_insert_texts", {"collection_name": "w_texts", "texts": [text]}, [{"texts": [text, {"text": ""}]}]
    )
    vectors = [{"id": 9, "vector": NEAR, "payload": {"k": 1.0}}, {"id": "x", "vector": [1]}]
    yield from write("insert_vectors", {"collection": "w", "vectors": vectors}, [{"vectors": vectors[1:]}])
    changes = [{"vector": OTHER}, {"vector_id": "no"}, {"collection": "w_texts", "text": "queen"}]
    yield from write("update_vector", {"collection": "w", "vector_id": 1, "metadata": {"k": 2}}, changes)
    yield from write(
        "batch_update", {"collection": "w", "updates": [{"id": n, "metadata": {"k": 2}} for n in ("1", "no")]}
    )
    yield from write("delete_vector", {"collection": "w", "vector_ids": [1, "no"]})
    yield from write("batch_delete", {"collection": "w", "ids": [1, "no"]}, [{"collection": "absent"}])


COLLECTION = (
    "{ name vectorCount documentCount config { dimension metric quantization storageType shardingEnabled shardCount "
    "graphEnabled hnswConfig { m efConstruction efSearch } } }"
)
POINT, OUTCOME = "{ id data dimension namedVectors payload }", "{ success message affectedCount }"


def graphql():
    """A body is the variable $in."""

    def write(operation, base, changes=()):
        yield from varied("GRAPHQL", operation, base, changes, writes=True)
        yield Case("GRAPHQL", operation, base, writes=True, twice=True)
        yield Case("GRAPHQL", operation, base, key="reader")

    search = "query($in: SearchInput!) { search(input: $in) { id score vector namedVectors payload } }"
    options = [*each("filter", *FILTERS, {"kind": "a"}), *each("limit", 0, -1), {"collection": "absent"}]
    ranked = [*options, {"scoreThreshold": 0.5}, {"offset": 2}, {"includeVectors": True}]
    for base in (
        {"collection": "euclid", "vector": NEAR},
        {"collection": "texts", "text": "honey dance"},
        {"collection": "model", "text": "honey dance"},
        {"collection": "named", "using": "words", "namedVector": SPARSE},
    ):
        yield from varied("GRAPHQL", search, {**base, "limit": 3}, [*ranked, {"vector": [1]}])
    page = f"query($in: VectorsInput!) {{ vectors(input: $in) {{ items {POINT} totalCount hasNextPage nextCursor }} }}"
    yield from varied(
        "GRAPHQL", page, {"collection": "dot", "limit": 2}, [*options, {"cursor": "5"}, {"includeVectors": False}]
    )
    yield Case(
        "GRAPHQL", f"{{ collections {COLLECTION} stats {{ collectionCount totalVectors }} quota {{ vectors }} }}"
    )
    for name in ("cosine", "named", "absent"):
        yield Case("GRAPHQL", f'{{ collection(name: "{name}") {COLLECTION} }}')
        for point in ("1", "no"):
            yield Case("GRAPHQL", f'{{ vector(collection: "{name}", id: "{point}") {POINT} }}')

    create = f"mutation($in: CreateCollectionInput!) {{ createCollection(input: $in) {COLLECTION} }}"
    shapes = [{"name": "w"}, {"dimension": -1}, {"metric": "DOT_PRODUCT", "hnswM": 8, "quantization": "sq8"}]
    yield from write(create, {"name": "made", "dimension": 4}, shapes)
    one = {"id": "v", "data": NEAR, "payload": {"k": 1}}
    upsert = f'mutation($in: VectorInput!) {{ upsertVector(collection: "w", input: $in) {POINT} }}'
    yield from write(upsert, one, [{"id": "1"}, {"data": [1]}, {"payload": 1}, {"publicKey": "k"}])
    upsert = f"mutation($in: UpsertVectorsInput!) {{ upsertVectors(input: $in) {OUTCOME} }}"
    lists = [*each("vectors", [], [one, {"id": "x", "data": [1]}]), {"collection": "made"}]
    yield from write(upsert, {"collection": "w", "vectors": [one]}, lists)
    for name, point in (("w", "1"), ("w", "no"), ("absent", "1")):
        at = f'collection: "{name}", id: "{point}"'
        yield from write(f"mutation($in: JSON!) {{ updatePayload({at}, payload: $in) {POINT} }}", {"k": 2})
        yield Case("GRAPHQL", f"mutation {{ deleteVector({at}) {OUTCOME} }}", writes=True)
        yield Case("GRAPHQL", f'mutation {{ deleteCollection(name: "{name}") {OUTCOME} }}', writes=True)
