"""What Kubernetes and a user's shell do to a node's files and environment."""

import stat
import subprocess

import pytest


def test_a_data_directory_that_was_opened_to_its_group_starts(make_world):
    world = make_world().start()
    token = world.token()
    world.node.stop()
    subprocess.run(["chmod", "-R", "g+rw", world.node.data_dir], check=True)
    world.node.start()
    assert world.client(token).get("/auth/me").status == 200
    for file in (world.node.data_dir / "_node" / "jwt_secret.key", world.credentials_file):
        assert stat.S_IMODE(file.stat().st_mode) == 0o600


@pytest.mark.parametrize(
    "environment",
    [
        {"VECTORIZER_PORT": "tcp://127.0.0.1:15002", "VECTORIZER_SERVICE_HOST": "127.0.0.1"},
        {"WAGGLE_URL": "http://127.0.0.1:15002"},
    ],
    ids=["a service named vectorizer", "the variable of the SDK examples"],
)
def test_variables_that_are_meant_for_clients_are_ignored(make_world, environment):
    assert make_world(environment=environment).start().login().status == 200
