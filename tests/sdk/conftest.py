import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: F401
from scenario_program import ScenarioProgram
from sdk_packages import install_python, install_typescript

# Each scenario program, as the fixture that installs its SDK and its extra arguments.
PROGRAMS = [
    pytest.param(("python_sdk",), id="python"),
    pytest.param(("python_sdk", "--async"), id="python-async"),
    pytest.param(("typescript_sdk",), id="typescript"),
]


@pytest.fixture(scope="session")
def python_sdk(tmp_path_factory):
    return install_python(tmp_path_factory.mktemp("python"))


@pytest.fixture(scope="session")
def typescript_sdk(tmp_path_factory):
    return install_typescript(tmp_path_factory.mktemp("typescript"))


@pytest.fixture(scope="module", params=PROGRAMS)
def sdk(request):
    """A running scenario program. Each test starts with `connect`, which gives it a new client."""
    fixture, *arguments = request.param
    with ScenarioProgram(request.getfixturevalue(fixture), arguments) as program:
        yield program
