"""Qdrant's Python client and its integrations in LangChain, LlamaIndex, Haystack and mem0, unmodified.

Each session has a tenant's key, and talks to a follower in a cluster of three nodes.
"""

import contextlib
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from embedding_server import EmbeddingServer
from mock_hub import MockHub
from node import Node
from ports import free_port
from python_clients import installed
from qdrant_routes import Qdrant

SESSIONS = Path(__file__).resolve().with_name("frameworks")
NO_TELEMETRY = {
    "HAYSTACK_TELEMETRY_ENABLED": "False",
    "LANGSMITH_TRACING": "false",
    "DO_NOT_TRACK": "1",
    "MEM0_TELEMETRY": "False",
}


@pytest.fixture(scope="module")
def hub():
    with MockHub() as running:
        yield running


@pytest.fixture(scope="module")
def cluster(hub, tmp_path_factory):
    environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    with contextlib.ExitStack() as nodes:

        def make_node(settings):
            listener = {"qdrant.grpc_listen": f"127.0.0.1:{free_port()}"}
            return nodes.enter_context(Node(tmp_path_factory.mktemp("node"), settings | listener, environment))

        settings = hub.settings(**{"hub.paths.get_quota": ""})
        yield Cluster(make_node, 3, settings, headers={"x-hivehub-service": INBOUND_SECRET})


def client_arguments(node, protocol):
    if protocol == "rest":
        return {"url": f"http://127.0.0.1:{node.port}", "prefix": "qdrant"}
    # The REST port is the gRPC port too, so that no call can fall back to REST.
    address = node.settings["qdrant.grpc_listen"]
    port = int(address.split(":")[1])
    return {"url": f"http://{address}", "grpc_port": port, "prefer_grpc": True, "check_compatibility": False}


@pytest.mark.parametrize(
    "framework, protocol, collection",
    [
        ("qdrant_client", "rest", "qc"),
        ("qdrant_client", "grpc", "qc"),
        ("langchain", "rest", "lc"),
        ("langchain", "grpc", "lc"),
        ("llama_index", "rest", "li"),
        ("haystack", "rest", "hs"),
        ("mem0", "rest", "mem0"),
    ],
)
def test_a_session(hub, cluster, tmp_path, framework, protocol, collection):
    tenant, stranger = (hub.user(f"{who}-{framework}-{protocol}") for who in ("own", "other"))
    key, other_key = (hub.key(user, "ADMIN")["key"] for user in (tenant, stranger))
    Qdrant(cluster.nodes[0].client(headers={"api-key": key})).collection("first")  # gives the tenant its group
    leader = cluster.leader_of(tenant)
    follower = next(node for node in cluster.nodes if node is not leader)
    connection = client_arguments(follower, protocol) | {"api_key": key}
    packages = os.pathsep.join(str(installed(name)) for name in ("qdrant-client", "frameworks"))
    with EmbeddingServer() as openai:
        endpoint = {"OPENAI_BASE_URL": openai.url.removesuffix("/embeddings")}
        done = subprocess.run(
            [sys.executable, SESSIONS / f"with_{framework}.py", json.dumps(connection)],
            env={**NO_TELEMETRY, **endpoint, "PYTHONPATH": packages, "HOME": str(tmp_path)},
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
    assert done.returncode == 0, done.stdout + done.stderr
    for node in cluster.nodes:
        api = Qdrant(node.client(headers={"api-key": key}))  # a node closes one that was idle for the whole session
        assert api.ok("POST", f"/collections/{collection}/points/count", {}) == {"count": 3}
    assert Qdrant(follower.client(headers={"api-key": other_key})).ok("GET", "/collections") == {"collections": []}
