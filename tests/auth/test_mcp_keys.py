"""Local keys for agents: made as docs/guides/mcp.md says, good for /mcp and nothing else."""
import json
import os
import subprocess

from mcp_client import Mcp
from node import built


def test_a_key_for_an_agent(world):
    world.root().ok("POST", "/collections", {"name": "docs", "dimension": 64})
    done = subprocess.run([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{world.node.port}", "--output", "json",
                           "keys", "create", "agent", "--kind", "mcp"], capture_output=True, text=True, timeout=30,
                          env={**os.environ, "WAGGLE_TOKEN": world.token()})
    assert done.returncode == 0, done.stderr
    client = world.client(json.loads(done.stdout)["api_key"])
    mcp = Mcp(client)
    assert "insert_text" in mcp.tools() and "delete_vector" not in mcp.tools()
    assert mcp.use("insert_text", collection_name="docs", text="Bees sleep, too.")["status"] == "inserted"
    assert mcp.use("search", collection="docs", query="sleep")["total"] == 1
    assert client.get("/collections").code == "FORBIDDEN"


def test_graph_writes_let_an_agent_write_but_not_delete(make_world):
    mcp = Mcp(make_world(**{"mcp.graph_writes": "true"}).start().key_client(kind="mcp"))
    assert mcp.use("execute_cypher", query="CREATE ()")["stats"]["nodes_created"] == 1
    deletion = {"name": "execute_cypher", "arguments": {"query": "MATCH (n) DELETE n"}}
    assert mcp.send("tools/call", deletion).json()["error"]["code"] == -32003


def test_a_key_for_some_collections(world):
    for name in ("docs", "other", "notes"):
        world.root().ok("POST", "/collections", {"name": name, "dimension": 64})
        world.root().ok("POST", "/insert", {"collection": name, "id": "t", "text": "Bees sleep, too."})
    scopes = [{"collection": "docs", "permissions": ["read", "write"]}, {"collection": "notes", "permissions": ["read"]}]
    mcp = Mcp(world.key_client(kind="mcp", permissions=["MCP"], scopes=scopes))
    reader = Mcp(world.key_client(kind="mcp", permissions=["MCP"], scopes=scopes[1:]))
    writes = {name for name, tool in mcp.tools().items() if not tool["annotations"]["readOnlyHint"]}
    assert "insert_text" in writes and set(mcp.tools()) - set(reader.tools()) == writes, "what it may do nowhere isn't shown"

    def refused(tool, **arguments):
        return mcp.send("tools/call", {"name": tool, "arguments": arguments}).json()["error"]["code"]

    assert mcp.use("insert_text", collection_name="docs", text="And drones.")["status"] == "inserted"
    assert mcp.use("search", collection="notes", query="sleep")["total"] == 1
    assert refused("insert_text", collection_name="notes", text="x") == -32003
    for tool, arguments in (("execute_cypher", {"query": "RETURN 1"}), ("create_node", {"labels": []}), ("get_stats", {}),
                            ("create_relationship", {"source_id": 0, "target_id": 0, "rel_type": "T"}), ("knn_search", {"label": "L", "vector": [1]})):
        assert tool not in mcp.tools() and refused(tool, **arguments) == -32003, tool
    for tool, arguments in (("search", {"query": "sleep"}), ("insert_text", {"text": "x"}), ("get_collection_info", {}),
                            ("get_vector", {"vector_id": "t"}), ("search_extra", {"query": "sleep"})):
        assert refused(tool, collection="other", **arguments) == refused(tool, collection="none", **arguments) == -32007, tool
    assert {c["name"] for c in mcp.use("list_collections")["collections"]} == {"docs", "notes"}
    assert {hit["collection"] for hit in mcp.use("search_intelligent", query="bees sleep")["results"]} == {"docs", "notes"}
    assert {r["name"] for r in mcp.call("resources/list")["resources"]} == {"docs", "notes"}


def test_a_key_that_may_do_more_hears_of_it(world):
    root = world.root()
    key = world.key(kind="mcp", permissions=["MCP"], allowed_functions=["search"])
    client = world.client(key["api_key"])
    session, stateless = Mcp(client, "2025-11-25"), Mcp(client)
    session.open()
    assert list(session.tools()) == ["search"]
    streams = [session.listen(), stateless.stream("subscriptions/listen", {"notifications": {"toolsListChanged": True}})]
    assert streams[1].next()["method"] == "notifications/subscriptions/acknowledged"

    def usage():
        told = root.ok("GET", f"/auth/keys/{key['id']}/usage")
        return {**told, "key": {**told["key"], "allowed_functions": None}}

    used = usage()
    root.ok("PUT", f"/auth/keys/{key['id']}/permissions", {"permissions": ["MCP"], "allowed_functions": ["search", "embed_text"]})
    for stream in streams:
        assert stream.next()["method"] == "notifications/tools/list_changed"
    assert usage() == used, "listening is no use of the key"
    assert list(session.tools()) == ["embed_text", "search"]
    root.ok("DELETE", f"/auth/keys/{key['id']}")
    assert streams[0].next() is None, "it ends with its key"
    assert streams[1].next()["result"]["resultType"] == "complete"
