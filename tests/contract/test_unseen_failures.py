"""Dropped log lines are counted, and the error for a malformed batch item names the list."""

import json
import subprocess

import pytest

from client import Client
from lost_vectors import sample


@pytest.mark.full
def test_dropped_log_lines_are_counted(make_node):
    command = make_node({"logging.level": "debug"}).command()
    with subprocess.Popen(command, stderr=subprocess.PIPE) as process:
        try:
            client = Client(next(event["port"] for event in map(json.loads, process.stderr) if "port" in event))
            assert sample(client, "waggle_log_lines_dropped_total") == 0
            # Nobody reads the pipe any more.
            for _ in range(10_000):
                client.get("/collections")
            assert sample(client, "waggle_log_lines_dropped_total") > 0
        finally:
            process.kill()


def test_a_string_among_the_items_of_a_batch(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 8})
    for path, field in (("/insert_texts", "texts"), ("/batch_update", "updates"), ("/batch_search", "queries")):
        assert (
            f"{field}: each item must be a JSON object"
            in client.post(path, {"collection": "docs", field: ["wax"]}).text
        )
