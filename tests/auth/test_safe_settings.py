"""The defaults are the safe ones, and a node is not open where its configuration or its data say otherwise."""

import pytest

from cluster_world import INBOUND_SECRET
from mcp_client import Mcp
from node import NodeFailed

SCRAPE_TOKEN = "scrape-token-of-the-tests"
METRICS = ("/metrics", "/prometheus/metrics", "/qdrant/metrics")


@pytest.mark.parametrize("auth", ["true", "false"])
def test_a_scrape_token_closes_the_metrics(make_node, auth):
    node = make_node({"auth.enabled": auth}, {"WAGGLE_METRICS__SCRAPE_TOKEN": SCRAPE_TOKEN}).start()
    for path in METRICS:
        assert node.client().get(path).status == 401
        assert node.client(headers={"Authorization": f"Bearer {SCRAPE_TOKEN}x"}).get(path).status == 401
        assert node.client(headers={"Authorization": f"Bearer {SCRAPE_TOKEN}"}).get(path).status == 200
    assert node.client().get("/health").status == 200


def test_beside_a_scrape_token_only_an_administrator_reads_the_metrics(make_world):
    world = make_world({"WAGGLE_METRICS__SCRAPE_TOKEN": SCRAPE_TOKEN}).start()
    assert world.root().get("/metrics").status == 200
    assert world.key_client(permissions=["READ_WRITE"]).get("/metrics").status == 403


def restart_with(node, settings):
    if node.running:
        node.stop()
    node.settings, node.environment = {"logging.format": "json", **settings}, {}
    return node.start()


def test_data_with_accounts_is_open_only_on_request(world):
    world.root().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for settings in ({}, {"hub.enabled": "false"}):
        with pytest.raises(NodeFailed, match="has accounts, but no authentication"):
            restart_with(world.node, settings)
    restart_with(world.node, {"auth.enabled": "false"}).client().ok("GET", "/collections/docs")


def test_data_with_tenants_is_open_only_on_request(make_node, hub):
    node = make_node(hub.settings(), {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}).start()
    tenant = node.client(headers={"x-hivehub-service": INBOUND_SECRET, "x-hivehub-user-id": hub.user("acme")})
    tenant.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    with pytest.raises(NodeFailed, match="has tenants, but no authentication"):
        restart_with(node, {})
    restart_with(node, {"hub.enabled": "false"}).client().ok("GET", "/collections")


def test_an_mcp_key_does_not_write_to_the_graph(world):
    world.root().ok("POST", "/collections", {"name": "docs", "dimension": 64})
    agent, writer = Mcp(world.key_client(kind="mcp")), Mcp(world.key_client(permissions=["MCP", "write"]))
    node = writer.use("create_node", labels=["Bee"])["node_id"]
    assert set(writer.tools()) - set(agent.tools()) == {"create_node", "create_relationship"}
    for name, arguments in (
        ("create_node", {"labels": ["Wasp"]}),
        ("create_relationship", {"source_id": node, "target_id": node, "rel_type": "KNOWS"}),
        ("execute_cypher", {"query": "CREATE ()"}),
        ("execute_cypher", {"query": "MATCH (n) SET n.age = 1"}),
    ):
        assert agent.send("tools/call", {"name": name, "arguments": arguments}).json()["error"]["code"] == -32003
    assert agent.use("execute_cypher", query="MATCH (n) RETURN n")["row_count"] == 1
    assert agent.use("insert_text", collection_name="docs", text="Bees sleep, too.")["status"] == "inserted"


def test_without_the_console_only_the_login_is_public(tenants):
    assert tenants.client().get("/ui").status == 200
    tenants.node.settings["console.enabled"] = "false"
    tenants.node.restart()
    root, stranger = tenants.root(), tenants.client()
    paths = root.ok("GET", "/openapi.json")["paths"]
    assert "/ui" not in paths and root.get("/ui").status == 404
    for path in ("/ui", "/ui/index.html", *paths):
        expected = 404 if path.startswith("/.well-known/") else 401
        assert stranger.get(path.replace("{", "").replace("}", "")).status == expected, path
