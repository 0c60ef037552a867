import pathlib
import subprocess
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from grpc_nodes import grpc_listener
from node import Node, built
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401


@pytest.fixture(scope="module")
def module_node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node"), grpc_listener()) as running:
        yield running.start()


@pytest.fixture(scope="module")
def translate():
    """translate(command, method, argument) returns the answer of translate.cpp."""
    program = built("tests/qdrant_grpc/grpc-translate")
    with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8") as process:

        def ask(command, path, argument=""):
            print(command, path, argument, file=process.stdin, flush=True)
            return process.stdout.readline()

        yield ask
    assert process.returncode == 0
