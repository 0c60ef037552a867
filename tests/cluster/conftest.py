import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_nodes import Cluster  # noqa: E402
from cluster_world import INBOUND_SECRET, World  # noqa: E402
from machines import Network  # noqa: E402
from mock_hub import MockHub  # noqa: E402
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: E402,F401


@pytest.fixture
def machines():
    with Network(3) as network:
        yield network.machines


@pytest.fixture
def make_cluster(make_node):  # noqa: F811
    return lambda count=3, machines=None, each=(), **settings: Cluster(make_node, count, settings, machines, each=each)


@pytest.fixture
def company(make_node):  # noqa: F811
    """company(**settings) → a World of two tenants whose `cluster` has three nodes; `node` is the first of them. `program`: a waggled of another
    build."""
    with MockHub() as hub:
        def start(program=None, environment=None, **settings):
            environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET, **(environment or {})}
            cluster = Cluster(lambda settings: make_node(settings=settings, environment=environment, program=program), 3,
                              hub.settings(**{"hub.paths.get_quota": "", **settings}), headers={"x-hivehub-service": INBOUND_SECRET})
            world = World(hub, cluster.nodes[0])
            world.cluster = cluster
            return world
        yield start
