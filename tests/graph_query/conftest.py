import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cypher_driver import PROGRAM, Graph
from cypher_over_http import graph_of_a_new_node
from node import built


@pytest.fixture
def graph():
    with Graph(built(PROGRAM)) as running:
        yield running


@pytest.fixture(scope="module")
def node_graph():
    with graph_of_a_new_node() as running:
        yield running
