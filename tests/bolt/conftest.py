import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from bolt_nodes import bolt_driver, bolt_listener
from node import Node
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401


@pytest.fixture(scope="session")
def shared_node(tmp_path_factory):
    settings = {**bolt_listener(), "api.rest.max_request_size_mb": 8}
    with Node(tmp_path_factory.mktemp("node"), settings) as running:
        yield running.start()


@pytest.fixture
def open_node(shared_node):
    """A node that needs no key, with an empty graph."""
    shared_node.client().ok("DELETE", "/graph")
    return shared_node


@pytest.fixture
def driver(open_node):
    with bolt_driver(open_node) as connected:
        yield connected
