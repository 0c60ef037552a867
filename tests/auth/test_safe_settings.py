"""The settings whose released default is unsafe: `doctor` names them, and the shipped configurations change them."""

import base64

import pytest
import yaml

from cluster_world import INBOUND_SECRET
from mcp_client import Mcp
from node import REPOSITORY
from operator_commands import doctor

SAFE = {"hub.signing.accept_v1": "false", "hub.signing.accept_unsigned": "false", "mcp.graph_writes": "false"}
BYTES_32 = base64.b64encode(bytes(range(32))).decode()


def test_doctor_names_unsafe_defaults(make_world, hub):
    world = make_world({**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}, **hub.settings()).start()

    def named():
        findings = doctor(world.node, world.token(), "settings")
        assert all(finding["result"] == "warning" for finding in findings)
        return {finding["detail"].split(":")[0] for finding in findings}

    assert named() == {"hub.signing.secrets", "hub.entitlement.public_key", "mcp.graph_writes"}
    world.node.environment["HIVEHUB_SIGNING_SECRET"] = BYTES_32
    world.node.restart()
    assert named() == {*SAFE, "hub.entitlement.public_key"}
    world.node.settings |= {**SAFE, "hub.entitlement.public_key": BYTES_32}
    world.node.restart()
    assert named() == set()


@pytest.mark.parametrize(
    "file", ["config/waggled.yml", "config/local-auth.yml", "container/waggled.yml", "kubernetes/waggle.yaml"]
)
def test_shipped_configurations_are_safe(file):
    documents = list(yaml.safe_load_all((REPOSITORY / "deploy" / file).read_text()))
    embedded = [yaml.safe_load(one["data"]["waggled.yml"]) for one in documents if one.get("kind") == "ConfigMap"]
    (config,) = embedded or documents
    assert config["hub"]["signing"] == {"accept_v1": False, "accept_unsigned": False}
    assert config["mcp"]["graph_writes"] is False


def test_an_mcp_key_without_graph_writes(make_world):
    world = make_world(**SAFE).start()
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
        assert stranger.get(path.replace("{", "").replace("}", "")).status == 401, path
