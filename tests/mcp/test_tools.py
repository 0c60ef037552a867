"""Every tool: it works, answers what it declares, and says what is wrong with its arguments."""
import pytest

from mcp_client import McpError
from shape import fits

CORE = """list_collections get_collection_info get_collection_stats get_database_stats list_providers list_empty_collections
create_collection delete_collection cleanup_empty_collections insert_text batch_insert_texts insert_vectors get_vector update_vector
delete_vector batch_update batch_delete search search_semantic search_hybrid search_intelligent multi_collection_search
contextual_search search_extra batch_search embed_text execute_cypher create_node create_relationship knn_search get_stats""".split()

# Each works on what `filled` has made; what it answers is checked against its schema.
WORKS = {
    "list_collections": {}, "get_collection_info": {"name": "docs"}, "get_collection_stats": {"collection": "docs"},
    "get_database_stats": {}, "list_providers": {}, "list_empty_collections": {},
    "create_collection": {"name": "new", "dimension": 3, "metric": "euclidean", "description": "of a test"},
    "delete_collection": {"name": "old"}, "cleanup_empty_collections": {"dry_run": True},
    "insert_text": {"collection_name": "docs", "text": "Ants farm aphids.", "metadata": {"kind": "ant"}},
    "batch_insert_texts": {"collection_name": "docs", "texts": ["Wasps make paper.", {"id": "t9", "text": "Flies taste with their feet."}]},
    "insert_vectors": {"collection": "vectors", "vectors": [{"id": "v9", "vector": [1, 2], "payload": {"n": 9}}]},
    "get_vector": {"collection": "vectors", "vector_id": "v1"},
    "update_vector": {"collection": "vectors", "vector_id": "v1", "metadata": {"n": 2}},
    "delete_vector": {"collection": "vectors", "vector_ids": ["v2"]},
    "batch_update": {"collection": "vectors", "updates": [{"id": "v1", "metadata": {"n": 3}}]},
    "batch_delete": {"collection": "vectors", "ids": ["v1"]},
    "search": {"collection": "docs", "query": "honey"}, "search_semantic": {"collection": "docs", "query": "honey", "max_results": 1},
    "search_hybrid": {"collection": "docs", "query": "honey", "algorithm": "weighted"},
    "search_intelligent": {"query": "honey bees"}, "multi_collection_search": {"query": "honey", "collections": ["docs"]},
    "contextual_search": {"collection": "docs", "query": "honey", "context_filters": {"kind": "bee"}},
    "search_extra": {"collection": "docs", "query": "honey", "strategies": ["basic", "hybrid", "intelligent"]},
    "batch_search": {"collection": "docs", "queries": [{"query": "honey"}, {"query": "hive"}]},
    "embed_text": {"text": "honey", "model": "bm25"},
    "execute_cypher": {"query": "MATCH (b:Bee {name: $name}) RETURN b", "params": {"name": "Maya"}},
    "create_node": {"labels": ["Bee"], "properties": {"name": "Willy"}},
    "create_relationship": {"source_id": 0, "target_id": 0, "rel_type": "GROOMS", "properties": {"daily": True}},
    "knn_search": {"label": "Bee", "vector": [1, 0], "k": 1}, "get_stats": {},
}


@pytest.fixture
def filled(mcp):
    mcp.client.ok("POST", "/data/nodes", {"labels": ["Bee"], "properties": {"name": "Maya", "scent": [1.0, 0.0]}})
    mcp.client.ok("POST", "/schema/indexes", {"label": "Bee", "properties": ["scent"], "type": "vector", "dimensions": 2})
    for name, dimension in (("docs", 64), ("old", 4), ("empty1", 4)):
        mcp.use("create_collection", name=name, dimension=dimension)
    mcp.use("create_collection", name="vectors", dimension=2, named_vectors={"image": {"dimension": 1}})
    mcp.use("insert_text", collection_name="docs", id="t1", text="Bees make honey in a hive.", metadata={"kind": "bee"})
    mcp.use("insert_text", collection_name="docs", id="t2", text="Bears like honey.", metadata={"kind": "bear"})
    mcp.use("insert_vectors", collection="vectors", vectors=[{"id": "v1", "vector": [1, 0], "named_vectors": {"image": [3]}}, {"id": "v2", "vector": [0, 1]}])
    return mcp


def test_the_list_is_whole_and_truthful(mcp):
    tools = mcp.tools()
    assert list(tools) == sorted(CORE) and set(WORKS) == set(CORE)
    for name, tool in tools.items():
        hints = tool["annotations"]
        assert tool["description"] and tool["inputSchema"]["type"] == "object" and tool["outputSchema"]["properties"], name
        assert hints["openWorldHint"] is False
        reads = name.startswith(("list", "get", "search", "embed")) or name.endswith("search")
        assert hints["readOnlyHint"] is reads, name
        assert hints["destructiveHint"] is (not reads and name not in ("create_collection", "create_relationship")), name


@pytest.mark.parametrize("name", CORE)
def test_a_tool_works(filled, name):
    schema = filled.tools()[name]
    assert fits(schema["inputSchema"], WORKS[name])
    answer = filled.use(name, **WORKS[name])
    assert fits(schema["outputSchema"], answer), answer
    assert set(schema["outputSchema"]["properties"]) == set(answer), "everything that is declared is there, and nothing else"


@pytest.mark.parametrize("name", CORE)
def test_wrong_arguments_are_named(filled, name):
    schema = filled.tools()[name]["inputSchema"]
    for argument in schema.get("required", []):
        lacking = {key: value for key, value in WORKS[name].items() if key != argument}
        fault = filled.fault(name, **lacking)
        assert fault["code"] == "VALIDATION_ERROR" and fault["details"]["field"] == argument and "required" in fault["message"]
    for argument, wanted in schema["properties"].items():
        wrong = {**WORKS[name], argument: 1.5 if "object" in wanted["type"] or wanted["type"] == "boolean" else {"no": "value"}}
        fault = filled.fault(name, **wrong)
        assert fault["code"] == "VALIDATION_ERROR" and fault["details"]["field"] == argument, fault
        assert "must be" in fault["message"]


def test_batch_and_hybrid_search_by_named_vectors(mcp):
    spaces = {"image": {"dimension": 1, "metric": "dot"}, "words": {"type": "sparse"}}
    words = {"indices": [7], "values": [2]}
    assert mcp.fault("create_collection", name="named", dimension=0)["code"] == "INVALID_DIMENSION"
    mcp.use("create_collection", name="named", dimension=0, named_vectors=spaces)
    vectors = {"a": {"image": [3]}, "b": {"image": [2], "words": words}}
    mcp.use("insert_vectors", collection="named", vectors=[{"id": id, "named_vectors": named} for id, named in vectors.items()])
    queries = [{"using": "image", "vector": [1]}, {"using": "words", "vector": words}]
    answers = mcp.use("batch_search", collection="named", queries=queries)["results"]
    assert [[(hit["id"], hit["score"]) for hit in one["results"]] for one in answers] == [[("a", 3), ("b", 2)], [("b", 4)]]
    both = mcp.use("search_hybrid", collection="named", using="image", vector=[1], sparse_using="words", query_sparse=words)
    assert [hit["id"] for hit in both["results"]] == ["b", "a"]
    assert mcp.fault("search_hybrid", collection="named", using="image", query="honey")["details"]["field"] == "using"
    assert mcp.fault("search_hybrid", collection="named")["details"]["field"] == "query"


def test_tools_find_what_tools_have_written(filled):
    found = filled.use("search", collection="docs", query="honey", limit=5)
    assert [hit["id"] for hit in found["results"]] and found["total"] == 2
    assert all(set(hit) == {"id", "score", "payload"} for hit in found["results"])
    one = filled.use("search", collection="docs", query="honey", filter={"must": [{"key": "kind", "match": {"value": "bear"}}]})
    assert [hit["id"] for hit in one["results"]] == ["t2"]
    for query, ids in (('"make honey"', ["t1"]), ('"honey make"', []), ("bea*", ["t2"])):
        assert [hit["id"] for hit in filled.use("search", collection="docs", query=query)["results"]] == ids
    filled.use("update_vector", collection="docs", vector_id="t2", metadata={"kind": "bear", "seen": True})
    assert [hit["id"] for hit in filled.use("search", collection="docs", query="honey")["results"]] == [hit["id"] for hit in found["results"]]
    assert filled.use("get_vector", collection="docs", vector_id="t2")["payload"].keys() == {"content", "kind", "seen"}
    by_vector = filled.use("search", collection="vectors", vector=[1, 0], limit=1, include_vectors=True)["results"]
    assert by_vector[0]["id"] == "v1" and by_vector[0]["vector"] == [1, 0]
    assert filled.use("update_vector", collection="vectors", vector_id="v1", vector=[0, 1], metadata={"n": 1})["vector_id"] == "v1"
    shown = filled.use("get_vector", collection="vectors", vector_id="v1")
    assert shown == {"id": "v1", "data": [0, 1], "payload": {"n": 1}, "named_vectors": {"image": [3]}, "collection": "vectors"}
    assert filled.use("delete_vector", collection="vectors", vector_id="v1") == {"status": "deleted", "collection": "vectors", "count": 1}
    assert filled.use("get_collection_stats", collection="vectors")["vector_count"] == 1
    assert filled.use("get_collection_stats", collection="old")["is_empty"] is True
    extra = filled.use("search_extra", collection="docs", query="bees honey", strategies=["basic", "hybrid"])["results"]
    assert extra[0]["id"] == "t1" and extra[0]["payload"]["kind"] == "bee"


def test_collection_goes_by_three_names_and_tools_by_old_ones(filled):
    for name in ("collection", "collection_name", "name"):
        assert filled.use("search", **{name: "docs"}, query="honey")["total"] == 2
        assert filled.use("get_collection_info", **{name: "docs"})["name"] == "docs"
        assert filled.use("insert_text", **{name: "docs"}, id="t3", text="x")["collection"] == "docs"
    for old, new, arguments in (("semantic_search", "search_semantic", {"collection": "docs", "query": "honey"}),
                                ("hybrid_search", "search_hybrid", {"collection": "docs", "query": "honey"}),
                                ("intelligent_search", "search_intelligent", {"query": "honey"})):
        assert filled.use(old, **arguments) == filled.use(new, **arguments)
        assert old not in filled.tools()
    assert filled.use("insert_texts", collection="docs", texts=["y"])["count"] == 1
    assert filled.use("delete_vectors", collection="docs", vector_ids=["t3"])["count"] == 1


def test_what_a_model_can_mend_is_an_answer(filled):
    wrong_size = filled.fault("search", collection="vectors", vector=[1, 2, 3])
    assert wrong_size["code"] == "DIMENSION_MISMATCH" and wrong_size["details"] == {"expected": 2, "actual": 3}
    assert filled.fault("get_vector", collection="vectors", vector_id="none")["code"] == "VECTOR_NOT_FOUND"
    assert filled.fault("create_collection", name="docs", dimension=2)["code"] == "COLLECTION_ALREADY_EXISTS"
    assert filled.fault("create_collection", name="g", dimension=2, graph={"enabled": True})["code"] == "NOT_IMPLEMENTED"
    nothing = filled.fault("delete_vector", collection="vectors", vector_ids=["no", "none"])
    assert nothing["details"] == {"failed": 2}
    assert filled.fault("search", collection="docs", query="x", filter={"must": 1})["details"]["field"] == "filter.must"
    some = filled.use("batch_delete", collection="vectors", ids=["v1", "none"])
    assert some["success"] is False and some["count"] == 2 and some["failed"] == 1
    assert filled.fault("search", collection="docs", query="x", limit=101)["message"] == "limit: must be at most 100"
    assert filled.fault("search", collection="docs")["details"]["field"] == "query"


def test_what_is_not_there(filled):
    with pytest.raises(McpError) as unknown:
        filled.ask("no_such_tool")
    assert unknown.value.code == -32602
    with pytest.raises(McpError) as missing:
        filled.ask("search", collection="none", query="x")
    assert missing.value.code == -32007 and missing.value.status == 200
    assert missing.value.data["collection"] == "none" and missing.value.data["code"] == "COLLECTION_NOT_FOUND"
    assert missing.value.data["request_id"]


def test_long_lists_end_early(filled):
    text = "honey " + "x" * 200_000
    for n in range(8):
        filled.use("insert_text", collection_name="docs", id=f"long{n}", text=text, auto_chunk=False)
    filled.use("create_collection", name="payloads", dimension=2)
    for n in range(8):
        filled.use("insert_vectors", collection="payloads", vectors=[{"id": str(n), "vector": [1, n], "payload": {"long": "x" * 200_000}}])
    found = filled.use("search", collection="payloads", vector=[1, 0], limit=8, similarity_threshold=-1)
    assert found["truncated"] is True and 5 <= len(found["results"]) < 8 and found["total"] == 8


def test_no_name_means_another_route(filled):
    """`DELETE /collections/cleanup` and `GET /collections/empty` are other things than collections."""
    for tool, arguments in (("delete_collection", {"name": "cleanup"}), ("get_collection_info", {"name": "empty"})):
        with pytest.raises(McpError) as refused:
            filled.use(tool, **arguments)
        assert refused.value.data["code"] == "COLLECTION_NOT_FOUND"
    assert "empty1" in filled.use("list_empty_collections")["collections"]


def test_search_extra_returns_results_beyond_a_mebibyte(mcp):
    for n in range(40):
        mcp.client.ok("POST", "/insert", {"collection": "large", "text": f"bee {n}", "metadata": {"pad": "x" * 30_000}})
    found = mcp.use("search_extra", collection="large", query="bee", strategies=["basic"], max_results=40)
    assert len(found["results"]) == 40 and "truncated" not in found
