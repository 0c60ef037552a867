"""Runs `wagglectl import` on files that a test writes, and reads back what the node then holds."""

import itertools
import json
import os
import subprocess

import pytest

from node import Node, built

VECTORS = {"ant": [0.5, -1.25, 2], "bee": [0.75, 0.125, -3]}
TEXTS = {"ant": "digs tunnels", "bee": "süßer Honig"}
_numbers = itertools.count()


def jsonl(*records):
    return "".join(json.dumps(record) + "\n" for record in records)


class Importer:
    """Imports into one collection that no other test uses. Commands run in `folder`."""

    def __init__(self, node, folder):
        self.node = node
        self.client = node.client()
        self.folder = folder
        self.collection = f"c{next(_numbers)}"
        self.environment = {}

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return name

    def command(self, *words):
        endpoint = f"http://127.0.0.1:{self.node.port}"
        program = built("tools/wagglectl/wagglectl")
        return [program, "--endpoint", endpoint, "import", *words, "--collection", self.collection, "--create"]

    def run(self, *words, code=0, stdin=b""):
        """Standard error and standard output."""
        environment = os.environ | self.environment
        done = subprocess.run(
            self.command(*words), cwd=self.folder, env=environment, input=stdin, capture_output=True, check=False
        )
        said = (done.stderr + done.stdout).decode()
        assert done.returncode == code, said
        return said

    def load(self, name, content, *words, code=0):
        return self.run(self.write(name, content), *words, code=code)

    def refusal(self, name, content, *words, code=1):
        """The message, which a dry run gives as well. Nothing is created."""
        said = self.load(name, content, *words, code=code)
        assert self.run(name, *words, "--dry-run", code=code) == said
        assert self.facts() is None
        return said

    def facts(self):
        response = self.client.get(f"/collections/{self.collection}")
        return None if response.status == 404 else response.json()

    def points(self):
        page = self.client.ok("GET", f"/collections/{self.collection}/vectors?include_vectors=true&limit=50")
        assert page["total"] <= 50
        return {point["id"]: point for point in page["vectors"]}

    def point(self, id_):
        return self.client.ok("POST", "/vector", {"collection": self.collection, "id": id_})

    def vectors(self):
        return {id_: point["vector"] for id_, point in self.points().items()}

    def payloads(self):
        return {id_: point["payload"] for id_, point in self.points().items()}

    def matching(self, key, value):
        body = {"filter": {"must": [{"key": key, "match": {"value": value}}]}}
        found = self.client.ok("POST", f"/qdrant/collections/{self.collection}/points/scroll", body)
        return sorted(point["id"] for point in found["result"]["points"])

    def holds_the_insects(self, **more):
        assert self.vectors() == VECTORS
        assert self.payloads() == {id_: {"content": text, **more} for id_, text in TEXTS.items()}


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        yield node.start()


@pytest.fixture
def importer(shared_node, tmp_path):
    (tmp_path / "files").mkdir()
    made = Importer(shared_node, tmp_path / "files")
    yield made
    made.client.delete(f"/collections/{made.collection}")
    made.client.close()
