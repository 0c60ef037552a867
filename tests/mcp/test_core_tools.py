"""/mcp?tools=core: few tools, short results, and errors that a model can act on."""

import json

import pytest

from mcp_client import CORE_PATH, Mcp, McpError
from node import built
from test_clients import packages, run

READS = ["list_collections", "search", "get_point", "list_points"]
TOOLS = [*READS, "upsert_points", "delete_points", "create_collection", "delete_collection"]


def with_notes(client):
    core = Mcp(client, path=CORE_PATH)
    core.use("create_collection", collection="notes")
    points = [{"id": f"n{n:02}", "text": f"bee {n}", "payload": {"odd": n % 2 == 1}} for n in range(25)]
    assert core.use("upsert_points", collection="notes", points=points)["inserted"] == 25
    return core


@pytest.fixture
def core(node):
    return with_notes(node.client())


def arrays_in(schema):
    if isinstance(schema, dict):
        if "array" in schema.get("type", ""):
            yield schema
        for nested in schema.values():
            yield from arrays_in(nested)


def test_the_list_is_short_and_every_array_has_items(core, mcp):
    assert list(core.tools()) == TOOLS
    assert len(json.dumps(core.call("tools/list"), separators=(",", ":"))) < 6000, "2,000 tokens of three bytes"
    arrays = [*arrays_in(core.tools()), *arrays_in(mcp.tools())]
    assert len(arrays) > 40 and [one for one in arrays if "items" not in one] == []
    with pytest.raises(McpError, match="must be core"):
        Mcp(mcp.client, path="/mcp?tools=cor").tools()


@pytest.mark.parametrize("transport", ["http", "stdio"])
def test_an_agent_with_the_official_client(model_node, transport):
    fact = "The user is allergic to peanuts."
    calls = [
        ("create_collection", {"collection": "memory", "description": "About the user"}),
        ("upsert_points", {"collection": "memory", "points": [{"text": fact}]}),
        ("search", {"collection": "memory", "text": "which food must I avoid?", "rerank": True}),
        ("search", {"collection": "memory", "text": "which food must I avoid?", "mode": "keyword"}),
        ("list_collections", {}),
        ("search", {"collection": "memroy", "text": "food"}),
    ]
    url = f"http://127.0.0.1:{model_node.port}"
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", url, "mcp", "--tools", "core"]
    target = [url + CORE_PATH] if transport == "http" else command
    done = run("core_session.mjs", transport, *target, cwd=packages().parent, CALLS=json.dumps(calls))
    assert done.returncode == 0, done.stderr
    seen = json.loads(done.stdout)
    assert [tool["name"] for tool in seen["tools"]] == TOOLS
    assert [result["isError"] for result in seen["results"]] == [False] * 5 + [True]
    made, stored, found, by_words, listed, typo = (json.loads(r["content"][0]["text"]) for r in seen["results"])
    assert (made["model"], made["dimension"], made["description"]) == ("small", 64, "About the user")
    assert [(hit["id"], hit["payload"]) for hit in found["results"]] == [(stored["ids"][0], {"content": fact})]
    assert by_words["results"] == [] and "not meaning" in by_words["note"]
    assert listed == {"collections": [{**made, "points": 1}], "models": ["small"]}
    assert "'memroy'" in typo["message"] and "list_collections" in typo["message"]


def test_own_vectors_get_no_model(model_node):
    core = Mcp(model_node.client(), path=CORE_PATH)
    assert core.use("create_collection", collection="own", dimension=2)["model"] is None
    core.use("upsert_points", collection="own", points=[{"id": 1, "vector": [1, 0]}, {"id": 2, "vector": [0, 1]}])
    assert core.use("search", collection="own", vector=[0, 1], limit=1)["results"] == [
        {"id": "2", "score": 1, "payload": {}}
    ]
    assert core.use("get_point", collection="own", id=1) == {"id": "1", "payload": {}}
    assert core.use("get_point", collection="own", id=1, with_vector=True)["vector"] == [1, 0]
    assert "data" not in core.use("get_vector", collection="own", vector_id=1, include_vectors=False)
    core.use("delete_collection", collection="own")
    assert core.use("list_collections")["collections"] == []


def test_points_are_listed_and_deleted(core):
    odd = {"collection": "notes", "filter": {"must": [{"key": "odd", "match": {"value": True}}]}}
    first = core.use("list_points", **odd)
    second = core.use("list_points", **odd, cursor=first["next_cursor"])
    assert [point["id"] for point in first["points"] + second["points"]] == [f"n{n:02}" for n in range(1, 25, 2)]
    assert (first["total"], first["payload_keys"], second.get("next_cursor")) == (12, ["content", "odd"], None)
    core.use("upsert_points", collection="notes", points=[{"id": "long", "text": "wasp nest " * 500}])
    assert core.use("get_point", collection="notes", id="long")["chunk_ids"][:2] == ["long#0", "long#1"]
    done = core.use("delete_points", collection="notes", ids=["long", "n01", "none"])
    assert done["deleted"] == 2 and done["errors"] == ["Point 'none' not found"]
    assert core.use("list_points", collection="notes")["total"] == 24


def test_long_payloads_are_shortened(core):
    payload = {"body": "蜂" * 5000, "numbers": list(range(5000)), "year": 2020}
    core.use("upsert_points", collection="notes", points=[{"id": "big", "text": "hornet", "payload": payload}])
    [hit] = core.use("search", collection="notes", text="hornet")["results"]
    assert hit["shortened"] and hit["payload"] == {"body": "蜂" * 682 + "…", "year": 2020, "content": "hornet"}
    assert core.use("get_point", collection="notes", id="big")["payload"] == {**payload, "content": "hornet"}
    assert len(core.use("search", collection="notes", query="bee")["results"]) == 5
    assert "payload.content" in core.use("search", collection="notes", text="2020")["note"]


def test_mistakes_are_results_that_say_what_to_do(core):
    for tool, arguments, advice in [
        ("upsert_points", {"collection": "ntoes", "points": [{"text": "x"}]}, "create_collection"),
        ("search", {"text": "bee", "filtr": {}}, "'filter'"),
        ("search", {"text": "bee", "mode": "semantic"}, "keyword"),
        ("search", {"text": "bee", "rerank": {"candidate": 9}}, "candidates"),
        ("search", {}, "text"),
        ("upsert_points", {"points": [{"id": "c"}]}, "`text` or a `vector`"),
        ("upsert_points", {"points": [{"vector": [1] * 3}, {"text": "x"}]}, "has 512"),
        ("delete_points", {"ids": ["none"]}, "'none'"),
        ("get_point", {"id": "none"}, "list_points"),
        ("delete_points", {"ids": ["none"]}, "list_points"),
        ("delete_points", {"ids": ["n01"], "dry_run": True}, "dry_run"),
        ("delete_vector", {"vector_id": "n01", "user_id": "alice"}, "user_id"),
        ("create_collection", {}, "another name"),
    ]:
        assert advice in core.fault(tool, **{"collection": "notes", **arguments})["message"], (tool, arguments)
    assert [(one["collection"], one["points"]) for one in core.use("list_collections")["collections"]] == [
        ("notes", 25)
    ]
    fault = core.fault("upsert_points", collection="notes", points=[{"text": "x", "colour": 1}])
    assert fault["details"]["field"] == "points.colour"


def test_rights_and_tenants(world):
    def agent(*permissions, **limits):
        return Mcp(world.client(world.hub.key(world.users["acme"], *permissions, **limits)), path=CORE_PATH)

    owner = with_notes(world.client("acme"))
    calls = {
        "search": {"text": "bee"},
        "get_point": {"id": "n01"},
        "list_points": {},
        "upsert_points": {"points": [{"id": "n01", "text": "bee"}]},
        "delete_points": {"ids": ["n01"]},
        "delete_collection": {},
    }
    for key, allowed in [
        (agent("READ_ONLY"), READS),
        (agent("MCP"), [*READS, "upsert_points"]),
        (agent("ADMIN", functions=["get_vector"]), ["get_point"]),
        (agent("MCP", functions=["get_vector"]), ["get_point"]),
    ]:
        assert list(key.tools()) == allowed
        for tool, arguments in calls.items():
            if tool in allowed:
                key.use(tool, collection="notes", **arguments)
                continue
            with pytest.raises(McpError, match="-32003"):
                key.ask(tool, collection="notes", **arguments)
    vectors_only = agent("ADMIN", functions=["search", "insert_vectors"])
    for tool in ("search", "upsert_points"):
        with pytest.raises(McpError, match="FUNCTION_NOT_ALLOWED"):
            vectors_only.ask(tool, collection="notes", **calls[tool])
    other = Mcp(world.client(next(name for name in world.users if name != "acme")), path=CORE_PATH)
    assert other.use("list_collections")["collections"] == []
    for tool, arguments in calls.items():
        for name in ("notes", world.client("acme").ok("GET", "/collections/notes")["full_name"]):
            assert other.fault(tool, collection=name, **arguments)["code"] == "COLLECTION_NOT_FOUND"
    assert owner.use("list_points", collection="notes")["total"] == 25
