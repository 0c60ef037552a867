import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cypher_driver import PROGRAM, Graph
from node import built


@pytest.fixture
def graph():
    with Graph(built(PROGRAM)) as running:
        yield running
