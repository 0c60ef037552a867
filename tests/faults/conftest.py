import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cluster"))  # its modules import each other

from node import Node
from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: F401
from tests.cluster.conftest import company, make_cluster  # noqa: F401
from tests.hub.conftest import hub, make_hub, no_limits, start_world, world  # noqa: F401


@pytest.fixture(autouse=True, scope="module")
def nodes_take_faults():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Node, "program", "tests/faults/waggled-faults")
        yield
