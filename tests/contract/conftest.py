import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from deployments import deployment, distributed, single  # noqa: E402,F401
from graph_commands import graph  # noqa: E402,F401
from importing import importer, shared_node  # noqa: E402,F401
from node_fixtures import file_node, make_node, node, pytest_runtest_makereport  # noqa: E402,F401
