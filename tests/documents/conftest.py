import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from document_library import Library, SwitchedModel
from mock_hub import MockHub
from model_server import providers_setting
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401

NO_RATE_LIMITS = {f"rate_limiting.default_requests_per_{span}": 10**9 for span in ("minute", "hour", "day")}


@pytest.fixture
def model():
    with SwitchedModel() as server:
        yield server


@pytest.fixture
def providers(model, tmp_path):
    """providers(**fields) → the setting for a node whose provider `small` is the model."""
    return lambda **fields: providers_setting(tmp_path, model.embedder(**{"chunk_size": 400, **fields}))


@pytest.fixture
def node(make_node, providers):  # noqa: F811
    return make_node(providers()).start()


@pytest.fixture
def docs(node):
    return Library(node.client()).create()


@pytest.fixture
def start_world(make_node, providers):  # noqa: F811
    """start_world(nodes, **settings) → two tenants; with several nodes, it has a `cluster`."""
    with MockHub() as hub:
        environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}

        def start(nodes=1, **more):
            settings = hub.settings(**{"hub.paths.get_quota": "", **NO_RATE_LIMITS, **providers(), **more})
            if nodes == 1:
                return World(hub, make_node(settings, environment).start())
            operator = {"x-hivehub-service": INBOUND_SECRET}
            cluster = Cluster(lambda settings: make_node(settings, environment), nodes, settings, headers=operator)
            world = World(hub, cluster.nodes[0])
            world.cluster = cluster
            return world

        yield start
