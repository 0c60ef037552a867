"""The package names whoever builds it as its maintainer."""

import subprocess

from node import REPOSITORY


def test_the_maintainer_is_the_builder_and_never_made_up(tmp_path):
    def run(*command, **variables):
        environment = {"PATH": "/usr/bin", "HOME": str(tmp_path), "GIT_CONFIG_NOSYSTEM": "1", **variables}
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        return done.stdout.strip() if done.returncode == 0 else None

    script = REPOSITORY / "deploy/maintainer.sh"
    assert run(script) is None
    run("git", "init")
    run("git", "-c", "user.name=Committer", "-c", "user.email=c@example.com", "commit", "--allow-empty", "-m", "First")
    assert run(script) == "Committer <c@example.com>"
    assert run(script, DEBEMAIL="b@example.com") is None
    run("git", "config", "user.name", "User")
    run("git", "config", "user.email", "u@example.com")
    assert run(script) == "User <u@example.com>"
    assert run(script, DEBFULLNAME="Builder", DEBEMAIL="b@example.com") == "Builder <b@example.com>"
    assert run(script, DEBEMAIL="Builder <b@example.com>") == "Builder <b@example.com>"
