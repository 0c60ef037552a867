import contextlib
import pathlib
import sys
import time

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: F401
from scenario_program import ScenarioProgram
from scripted_http import ScriptedServer
from sdk_packages import install_csharp, install_go, install_python, install_rust, install_typescript
from table_session import TableSession

# Each scenario program, as the fixture that installs its SDK and its extra arguments.
PROGRAMS = [
    pytest.param(("python_sdk",), id="python"),
    pytest.param(("python_sdk", "--async"), id="python-async"),
    pytest.param(("typescript_sdk",), id="typescript"),
    pytest.param(("go_sdk",), id="go", marks=pytest.mark.full),
    pytest.param(("rust_sdk",), id="rust", marks=pytest.mark.full),
    pytest.param(("csharp_sdk",), id="csharp", marks=pytest.mark.full),
]


@pytest.fixture(scope="session")
def python_sdk(tmp_path_factory):
    return install_python(tmp_path_factory.mktemp("python"))


@pytest.fixture(scope="session")
def tables(python_sdk):
    with TableSession(python_sdk) as session:
        yield session


@pytest.fixture(scope="session")
def typescript_sdk(tmp_path_factory):
    return install_typescript(tmp_path_factory.mktemp("typescript"))


@pytest.fixture(scope="session")
def go_sdk(tmp_path_factory):
    return install_go(tmp_path_factory.mktemp("go"))


@pytest.fixture(scope="session")
def rust_sdk(tmp_path_factory):
    return install_rust(tmp_path_factory.mktemp("rust"))


@pytest.fixture(scope="session")
def csharp_sdk(tmp_path_factory):
    return install_csharp(tmp_path_factory.mktemp("csharp"))


@pytest.fixture(scope="module", params=PROGRAMS)
def sdk(request):
    """A running scenario program. Each test starts with `connect`, which gives it a new client."""
    fixture, *arguments = request.param
    with ScenarioProgram(request.getfixturevalue(fixture), arguments) as program:
        yield program


@pytest.fixture
def serve():
    """serve(*answers) starts a server that gives these in turn, and then repeats the last."""
    with contextlib.ExitStack() as servers:

        def start(*answers):
            def answer(request):
                request.arrived = time.time()
                chosen = answers[min(len(server.requests), len(answers)) - 1]
                return chosen(request) if callable(chosen) else chosen

            server = servers.enter_context(ScriptedServer(answer))
            return server

        yield start
