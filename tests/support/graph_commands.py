"""Runs `wagglectl cypher` and `wagglectl graph` against a node, and reads its graph back over REST."""

import json
import subprocess

import pytest

from node import built


def exact(value):
    """For comparisons in which 1, 1.0 and True differ."""
    return json.dumps(value, sort_keys=True)


class GraphCommands:
    """Commands run in `folder`."""

    def __init__(self, node, folder):
        self.client = node.client()
        self.port = node.port
        self.folder = folder

    def write(self, name, content):
        (self.folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return name

    def command(self, *words):
        return [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{self.port}", *words]

    def run(self, *words, code=0, stdin=""):
        command = self.command(*words)
        done = subprocess.run(command, cwd=self.folder, input=stdin.encode(), capture_output=True, check=False)
        done.stdout, done.stderr = done.stdout.decode(), done.stderr.decode()
        assert done.returncode == code, done.stderr + done.stdout
        return done

    def load(self, *words, code=0, stdin=""):
        """Standard error and standard output of an import."""
        done = self.run("graph", "import", *words, code=code, stdin=stdin)
        return done.stderr + done.stdout

    def rows(self, query):
        return self.client.ok("POST", "/cypher", {"query": query})["rows"]

    def counts(self):
        stats = self.client.ok("GET", "/graph/stats")
        return stats["node_count"], stats["relationship_count"]

    def nodes(self):
        """The labels and the other properties of each external id."""
        found = [node for (node,) in self.rows("MATCH (n) RETURN n")]
        by_id = {node["properties"].pop("_id"): (sorted(node["labels"]), node["properties"]) for node in found}
        assert len(by_id) == len(found)
        return by_id

    def relationships(self):
        return sorted(self.rows("MATCH (a)-[r]->(b) RETURN a._id, type(r), b._id, properties(r)"), key=exact)


@pytest.fixture
def graph(shared_node, tmp_path):
    """An empty graph."""
    made = GraphCommands(shared_node, tmp_path)
    made.client.ok("DELETE", "/graph")
    yield made
    made.client.close()
