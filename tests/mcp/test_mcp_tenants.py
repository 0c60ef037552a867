"""Cluster mode: who may call which tool, whose data it sees, and how often."""
import json
import re
import threading
import time

import pytest

from mcp_client import STATELESS, Mcp, McpError
from test_tools import CORE, WORKS

CLASSES = {"create_collection": "C", "delete_collection": "C", "cleanup_empty_collections": "C", "delete_vector": "D", "batch_delete": "D",
           **dict.fromkeys(["insert_text", "batch_insert_texts", "insert_vectors", "update_vector", "batch_update", "create_node", "create_relationship"], "W")}
MAY = {"READ_ONLY": "R", "MCP": "RW", "READ_WRITE": "RWDC", "ADMIN": "RWDC"}


def fill(mcp, *names):
    for name in names:
        mcp.use("create_collection", name=name, dimension=2)
        mcp.use("insert_vectors", collection=name, vectors=[
            {"id": id, "vector": [1, 0], "payload": {"content": "honeybee dance", "kind": "a"}} for id in ("v1", "v2")])


def test_nobody_gets_through_without_a_good_key(world):
    revoked = world.hub.key(world.users["acme"], "ADMIN")
    world.hub.act("keys", revoked["id"], "revoke")
    for revision, missing in ((STATELESS, -32001), ("2025-11-25", -32002)):
        for client, code, name in ((world.node.client(), missing, "AUTH_MISSING_KEY"), (world.client(revoked), -32001, "AUTH_INVALID_KEY"),
                                   (world.client({"key": "x"}), -32001, "AUTH_INVALID_FORMAT")):
            for method in ("initialize", "ping", "tools/list", "server/discover", "tools/call"):
                answer = Mcp(client, revision).send(method)
                assert answer.status == 401 and answer.headers["WWW-Authenticate"] == "Bearer"
                assert answer.json()["error"]["code"] == code and answer.code == name, repr(answer)


@pytest.mark.parametrize("permission", MAY)
def test_a_key_sees_what_it_may_call_and_calls_nothing_else(world, permission):
    admin = Mcp(world.client("acme"))
    key = world.hub.key(world.users["acme"], permission)
    mcp = Mcp(world.client(key))
    allowed = [name for name in sorted(CORE) if CLASSES.get(name, "R") in MAY[permission]]
    if permission == "MCP":
        allowed = [name for name in allowed if name not in ("create_node", "create_relationship")]
    assert list(mcp.tools()) == allowed
    for name in CORE:
        admin.client.request("DELETE", "/collections/docs")
        fill(admin, "docs")
        arguments = json.loads(json.dumps(WORKS[name]).replace('"vectors": "', '"docs": "').replace('"vectors"}', '"docs"}'))
        try:
            mcp.ask(name, **arguments)
            assert name in allowed, name
        except McpError as e:
            assert (e.code == -32003) == (name not in allowed), f"{name}: {e}"
            if e.code == -32003:
                assert e.data["granted_permissions"] == [permission] and e.data["required_permissions"] and e.data["operation"] == name


def test_a_list_of_functions_is_a_list_of_tools(world):
    fill(Mcp(world.client("acme")), "docs")
    for permission in ("ADMIN", "MCP"):
        mcp = Mcp(world.client(world.hub.key(world.users["acme"], permission, functions=["search", "get_collection_stats", "list_collections"])))
        assert list(mcp.tools()) == ["get_collection_stats", "list_collections", "search"]
        assert mcp.use("search", collection="docs", query="dance", similarity_threshold=0)["total"] == 2
        assert mcp.use("get_collection_stats", collection="docs")["vector_count"] == 2
        with pytest.raises(McpError) as e:
            mcp.ask("search_semantic", collection="docs", query="dance")
        assert e.value.code == -32003 and e.value.data["function"] == "search_semantic"
    assert Mcp(world.client(world.hub.key(world.users["acme"], "ADMIN", functions=[]))).tools() == {}


def test_mcp_keys_work_here_only_and_make_no_collections(world):
    fill(Mcp(world.client("acme")), "docs")
    client = world.client(world.hub.key(world.users["acme"], "MCP"))
    assert client.get("/collections").code == "FORBIDDEN"
    assert client.post("/search", {"collection": "docs", "vector": [1, 0]}).code == "FORBIDDEN"
    mcp = Mcp(client)
    assert mcp.use("insert_text", collection_name="docs", text="flower")["status"] == "inserted"
    for name, arguments in (("insert_text", {"text": "x"}), ("insert_vectors", {"vectors": [{"vector": [1, 2]}]}), ("batch_insert_texts", {"texts": ["x"]})):
        with pytest.raises(McpError) as e:
            mcp.ask(name, collection="new", **arguments)
        assert e.value.code == -32007
    assert mcp.use("list_collections")["total"] == 1


def told(mcp, name, arguments, hidden):
    """What a tool says, without the name that was asked for and what differs from call to call."""
    answer = mcp.send("tools/call", {"name": name, "arguments": arguments})
    text = answer.text.replace(hidden, "NAME")
    return answer.status, re.sub(r'"(id|request_id)":("[^"]*"|\d+)', "", text)


def test_what_is_anothers_is_what_is_not_there(world):
    acme, birch = Mcp(world.client("acme")), Mcp(world.client("birch"))
    fill(acme, "theirs")
    before = acme.client.ok("GET", "/collections/theirs/vectors")
    checked = 0
    for name in CORE:
        named = json.dumps(WORKS[name])
        if not re.search(r'"(docs|vectors|old)"[}\],]', named) or name.startswith(("insert", "batch_insert")):
            continue  # names no collection, or would make one of its own
        about = lambda collection: json.loads(re.sub(r'"(docs|vectors|old)"(?=[}\],])', json.dumps(collection), named))
        absent = told(birch, name, about("absent"), "absent")
        assert "NAME" in absent[1], name
        for other in ("theirs", f"user_{world.users['acme']}:theirs"):
            assert told(birch, name, about(other), other) == absent, name
        checked += 1
    assert checked > 12
    assert acme.client.ok("GET", "/collections/theirs/vectors") == before
    assert birch.use("list_collections")["total"] == 0 and birch.call("resources/list")["resources"] == []
    assert birch.use("search_intelligent", query="honeybee dance")["total"] == 0
    with pytest.raises(McpError):
        birch.call("resources/read", {"uri": "waggle://collections/theirs"})


def test_a_session_belongs_to_its_key(world):
    mine = Mcp(world.client("acme"), "2025-11-25")
    mine.open()
    other_key = Mcp(world.client(world.hub.key(world.users["acme"], "ADMIN")), "2025-11-25")
    other_tenant = Mcp(world.client("birch"), "2025-11-25")
    never = Mcp(world.client("birch"), "2025-11-25")
    never.session = "A" * 22
    for stranger in (other_key, other_tenant):
        stranger.session = mine.session
    bodies = [re.sub(r'"request_id":"[^"]*"', "", mcp.send("ping").text) for mcp in (other_key, other_tenant, never)]
    assert "SESSION_NOT_FOUND" in bodies[0] and bodies[0] == bodies[1] == bodies[2]
    assert other_tenant.client.delete("/mcp", headers={"Mcp-Session-Id": mine.session}).status == 404
    assert mine.call("ping") == {}
    world.hub.act("users", world.users["acme"], "suspend")
    world.node.restart()
    assert Mcp(world.client("acme"), "2025-11-25").send("ping").json()["error"]["code"] == -32006


def test_tool_calls_have_limits_of_their_own(start_world):
    world = start_world(**{"mcp.rate_limits.requests_per_minute": "3"})
    mcp = Mcp(world.client("acme"))
    for _ in range(3):
        mcp.use("list_collections")
    with pytest.raises(McpError) as e:
        mcp.ask("list_collections")
    assert e.value.code == -32004 and e.value.data["limit"] == 3 and e.value.data["retry_after_seconds"] > 0
    assert {"window", "reset_at"} <= e.value.data.keys()
    assert mcp.tools() and mcp.client.get("/collections").status == 200, "everything else goes on"
    assert Mcp(world.client("birch")).use("list_collections")["total"] == 0


def test_quotas_hold_here_too(start_world):
    world = start_world(**{"quotas.defaults.collection_count": "1"})
    mcp = Mcp(world.client("acme"))
    mcp.use("create_collection", name="one", dimension=2)
    with pytest.raises(McpError) as e:
        mcp.ask("create_collection", name="two", dimension=2)
    assert e.value.code == -32005 and e.value.data["quota_type"] == "collection_count"
    assert {"limit", "used", "requested", "current_bytes", "quota_bytes", "requested_bytes", "available_bytes"} <= e.value.data.keys()


def test_calls_are_recorded_as_what_they_do(world):
    fill(Mcp(world.client("acme")), "docs")
    Mcp(world.client("acme")).use("get_collection_stats", collection="docs")
    for _ in range(100):  # what only reads is written within a second
        entries = world.client("acme").ok("GET", "/auth/audit")["entries"]
        calls = {e["function"]: e for e in entries if e.get("protocol") == "mcp"}
        if "get_collection_stats" in calls:
            break
        time.sleep(0.1)
    assert calls["get_collection_stats"]["target"] == "docs" and calls["create_collection"]["result"] == "ok", entries[:3]


def test_a_refused_call_is_recorded_with_its_collection(world):
    with pytest.raises(McpError):
        Mcp(world.client(world.hub.key(world.users["acme"], "READ_ONLY"))).ask("insert_text", collection="docs", text="private")
    found = [record for record in map(json.loads, world.node.audit_lines()) if record.get("function") == "insert_text"]
    assert [(r["result"], r["target"]) for r in found] == [("denied", "docs")]


def test_many_at_once(world):
    mcp = Mcp(world.client("acme"))
    fill(mcp, "docs")
    failed = []

    def work():
        own = Mcp(world.client("acme"))
        for _ in range(20):
            try:
                own.use("search", collection="docs", vector=[1, 0])
            except McpError as e:
                if e.code != -32008:
                    failed.append(e)
    threads = [threading.Thread(target=work) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert not failed


def test_a_client_can_ask_for_unreserved_error_codes(world):
    def code(client, numbering, method, **params):
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        headers = Mcp(client, "2025-11-25").headers(method, params)
        return client.post(f"/mcp?error_codes={numbering}", body, headers=headers).json()["error"]["code"]

    acme = world.client("acme")
    assert code(world.node.client(), "unreserved", "ping") == -31002
    assert code(acme, "unreserved", "tools/call", name="get_collection_info", arguments={"name": "none"}) == -31007
    assert code(acme, "unreserved", "resources/read", uri="waggle://none") == -32002
    assert code(acme, "unreserved", "no/method") == -32601
    assert code(acme, "other", "ping") == -32600
