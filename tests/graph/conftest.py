import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from cypher_client import Cypher
from graph_tenants import NO_LIMITS, GraphTenants
from mock_hub import MockHub
from node import Node
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401
from ports import free_port

ENVIRONMENT = {**MockHub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}


@pytest.fixture(scope="module")
def hub():
    with MockHub() as running:
        yield running


@pytest.fixture(scope="module")
def shared_node(hub, tmp_path_factory):
    with Node(tmp_path_factory.mktemp("shared"), hub.settings(**NO_LIMITS), ENVIRONMENT) as node:
        yield node.start()


@pytest.fixture
def world(hub, shared_node):
    """Two new tenants on a node that the tests of a file share."""
    return GraphTenants(hub, shared_node)


@pytest.fixture
def graph(world):
    return Cypher(world.client("acme"))


@pytest.fixture
def start_world(hub, make_node):  # noqa: F811
    """Two new tenants on a node of their own."""
    return lambda settings=(): GraphTenants(
        hub, make_node(hub.settings(**NO_LIMITS | dict(settings)), ENVIRONMENT).start()
    )


@pytest.fixture
def start_cluster(hub, make_node):  # noqa: F811
    """Two new tenants on three nodes, which keep their ports when they restart."""

    def member(settings):
        node = make_node(settings, ENVIRONMENT)
        node.listen_port = free_port()
        return node

    def start(settings=()):
        operator = {"x-hivehub-service": INBOUND_SECRET}
        cluster = Cluster(member, 3, hub.settings(**NO_LIMITS | dict(settings)), headers=operator)
        return GraphTenants(hub, cluster.nodes[0]), cluster

    return start
