"""Runs the commands of the README, the quickstart and the guides, as they stand in the Markdown.

Every `sh` block must succeed. A `json` block that follows it in the same section is its abridged output: objects may
have more fields and floats more digits. Only the port, the directories and the sample's size differ from a real run.
"""

import json
import os
import re
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir
from ports import free_port
from tools.cluster import local_cluster

# The embeddings guide needs an external endpoint; tests/contract/test_embeddings.py covers its requests.
GUIDES = ["writes", "import", "search", "languages", "vectors", "on-disk", "clients", "qdrant", "graphql", "mcp"]
GUIDES += ["vectorizer", "graph", "graph-import", "documents"]


def examples(page):
    """Yields (commands, expected output or None)."""
    for section in (REPOSITORY / page).read_text(encoding="utf-8").split("\n## "):
        blocks = re.findall(r"^```(\w*)\n(.*?)^```$", section, re.M | re.S)
        for (language, text), (next_language, output) in zip(blocks, [*blocks[1:], ("", "")], strict=False):
            if language == "sh":
                yield text, json.loads(output) if next_language == "json" else None


def needs_the_model(commands):
    """test_semantic_sample.py runs these. Here `up` starts no embedder, which would download its models."""
    return any(name in commands for name in ("/collections/dictionary", "/collections/manual", "--collection manual"))


def needs_the_cluster(commands):
    return "$ACME" in commands or "$BIRCH" in commands


def abridges(shown, actual):
    if isinstance(shown, dict):
        return isinstance(actual, dict) and all(key in actual and abridges(shown[key], actual[key]) for key in shown)
    if isinstance(shown, list):
        return isinstance(actual, list) and len(shown) == len(actual) and all(map(abridges, shown, actual, strict=True))
    return actual == (pytest.approx(shown, abs=0.001) if isinstance(shown, float) else shown)


def write_small_sample(directory):
    """Fills the sample cache of `up` with the definitions that compete in the examples; indexing all takes too long."""
    wordnet = subprocess.check_output([sys.executable, REPOSITORY / "tools/sample/wordnet.py"], text=True)
    lines = [line for line in wordnet.splitlines(keepends=True) if re.search(r"sweet|liquid|bees", line)]
    directory.mkdir(parents=True)
    (directory / "glosses.jsonl").write_text("".join(lines))
    (directory / "glosses_verbs.jsonl").write_text("".join(line for line in lines if '"pos":"verb"' in line))


class Terminal:
    """A reader's shell, in a temporary directory that looks like a built checkout."""

    seconds_max = 180

    def __init__(self, directory):
        self.directory = directory
        self.port = free_port()
        (directory / "waggle").symlink_to(REPOSITORY / "waggle")
        (directory / "build").mkdir()
        (directory / "build" / "release").symlink_to(build_dir())
        (directory / ".curlrc").write_text("fail-with-body\n")
        (directory / "exports").touch()
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(directory),
            "NO_SETUP": "1",
            "NO_BUILD": "1",
            "WAGGLE_BUILD_DIR": str(build_dir()),
            "WAGGLE_RUN_DIR": str(directory / ".waggle"),
            "WAGGLE_ENDPOINT": f"http://127.0.0.1:{self.port}",
        }

    def run(self, commands):
        commands = commands.replace(":15002", f":{self.port}")
        commands = commands.replace("./waggle up", f"./waggle up --port {self.port} --data-dir data")
        done = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", f"source ./exports\n{commands}\nexport -p >exports"],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=self.seconds_max,
            check=False,
        )
        assert done.returncode == 0, f"{commands}\n{done.stdout}\n{done.stderr}"
        return done.stdout

    def follow(self, page):
        found = list(examples(page))
        assert found, f"{page} has no commands"
        for commands, shown in found:
            if commands == "./waggle check\n":
                # The check runs this test, so it can only be looked up.
                assert re.search(r"^ +check\b", self.run("./waggle help"), re.M)
                continue
            if needs_the_model(commands) or needs_the_cluster(commands):
                continue
            output = self.run(commands.replace("up --semantic", "up"))
            assert shown is None or abridges(shown, json.loads(output)), f"{page}:\n{commands}\n{output}"


def test_commands_of_the_manual(tmp_path):
    """The pages share one test because they build on each other's data, and the sample is then loaded once."""
    write_small_sample(tmp_path / ".waggle" / "sample")
    terminal = Terminal(tmp_path)
    try:
        terminal.follow("README.md")
        terminal.follow("docs/quickstart.md")
        terminal.run("if curl -s http://127.0.0.1:15002/health; then exit 1; fi")
        terminal.run("./waggle up")
        for guide in GUIDES:
            terminal.follow(f"docs/guides/{guide}.md")
    finally:
        terminal.run("./waggle down")


def adjacent_free_ports(count):
    while (ports := [free_port() for _ in range(count)]) != list(range(ports[0], ports[0] + count)):
        pass
    return ports


def test_two_tenants_on_the_cluster_of_the_readme(tmp_path, monkeypatch):
    """`./waggle cluster up` has fixed ports and a directory in the checkout, so its program is called with others."""
    terminal, ports = Terminal(tmp_path), adjacent_free_ports(6)
    (tmp_path / "tools").symlink_to(REPOSITORY / "tools")
    (tmp_path / ".curlrc").unlink()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(local_cluster, "BUILD", build_dir())
    monkeypatch.setattr(local_cluster, "FIRST_PORT", ports[0])
    monkeypatch.setattr(local_cluster, "FIRST_PEER_PORT", ports[3])
    found = [each for each in examples("README.md") if needs_the_cluster(each[0])]
    assert "./waggle cluster up\n" in found[0][0]
    try:
        local_cluster.up(3)
        for commands, shown in found:
            local = re.sub(r":1500([234])", lambda port: f":{ports[int(port[1]) - 2]}", commands)
            output = terminal.run(local.replace("./waggle cluster up\n", ""))
            assert shown is None or abridges(shown, json.loads(output)), f"{commands}\n{output}"
        assert local_cluster.demo() == 0
    finally:
        local_cluster.down()


def test_every_page_with_commands_is_followed():
    pages = [*REPOSITORY.glob("docs/guides/*.md"), *REPOSITORY.glob("docs/reference/*.md")]
    with_commands = {f"{page.parent.name}/{page.stem}" for page in pages if any(examples(page))}
    followed_elsewhere = {"guides/embeddings", "guides/multi-tenant", "reference/configuration"}
    assert with_commands - followed_elsewhere == {f"guides/{guide}" for guide in GUIDES}


@pytest.mark.full
def test_up_shows_the_sdk_protocol(tmp_path):
    write_small_sample(tmp_path / ".waggle" / "sample")
    verbs = (tmp_path / ".waggle/sample/glosses_verbs.jsonl").read_text().count("\n")
    terminal = Terminal(tmp_path)
    try:
        for _ in range(2):
            requests, usage = terminal.run("./waggle up --hub sdk").split("/__mock/usage/")
            assert "error_type" not in requests
            assert f'"vector_count":{verbs}' in usage
            assert '"node_count":2' in usage
        assert "the other hub protocol" in terminal.run("./waggle up --hub 2>&1 || true")
    finally:
        terminal.run("./waggle down")


@pytest.mark.parametrize("actual", [{}, {"scores": []}, {"scores": [0.6]}, {"scores": [0.5, 0.5]}, {"scores": None}])
def test_wrong_output_is_noticed(actual):
    assert not abridges({"scores": [0.5]}, actual)
