"""Qdrant's own JavaScript client, unmodified, at the version that package-lock.json names."""
import pathlib
import subprocess

import pytest

from npm_packages import installed, node_js
from ports import free_port

SCRIPT = pathlib.Path(__file__).resolve().parent / "client"


@pytest.fixture(scope="session")
def client_directory():
    return installed(SCRIPT)


def run(directory, *arguments):
    done = subprocess.run([node_js(), "session.mjs", *arguments], cwd=directory, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.count(": ok\n") == 12


def test_below_a_prefix(node, client_directory):
    run(client_directory, f"http://127.0.0.1:{node.port}", "/qdrant")


def test_at_a_listener_of_its_own(make_node, client_directory):
    port = free_port()
    node = make_node(settings={"qdrant.listen": f"127.0.0.1:{port}"}).start()
    run(client_directory, f"http://127.0.0.1:{port}", "")
    assert node.client().ok("GET", "/collections")["total"] == 0
