import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_world import INBOUND_SECRET, World  # noqa: E402
from mock_hub import MockHub  # noqa: E402
from node import Node  # noqa: E402
from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: E402,F401
from qdrant_routes import Qdrant  # noqa: E402


@pytest.fixture
def qdrant(node):  # noqa: F811
    return Qdrant(node.client())


@pytest.fixture
def world(make_node):  # noqa: F811
    """A node in cluster mode with two tenants."""
    hub = MockHub()
    node = make_node(settings=hub.settings(**{"hub.paths.get_quota": ""}),
                     environment={**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET})
    yield World(hub, node.start())
    hub.stop()


@pytest.fixture(scope="module")
def module_node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as running:
        yield running.start()


@pytest.fixture
def api(module_node):
    """Like `qdrant`, on a node that the module's tests share. There is no collection `docs` yet."""
    shared = Qdrant(module_node.client())
    shared.ok("DELETE", "/collections/docs")
    yield shared
    shared.client.close()
