"""The served document and its page. test_examples.py asks every route in it."""
import pathlib
import re
import subprocess

import pytest

from npm_packages import installed, node_js

METHODS = {"get", "post", "put", "patch", "delete"}


def routes(document):
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            if method in METHODS:
                yield method.upper(), path, operation


def test_the_document_describes_itself(node):
    client = node.client()
    document = client.ok("GET", "/openapi.json")
    ids = [operation["operationId"] for _, _, operation in routes(document)]
    assert len(ids) == len(set(ids))
    for method, path, operation in routes(document):
        assert operation["summary"], path
        named = re.findall(r"\{(\w+)\}", path)
        assert [p["name"] for p in operation.get("parameters", []) if p["in"] == "path"] == named, path
        assert {"200", "202", "204"} & operation["responses"].keys(), path
    partial = {path for _, path, one in routes(document) if any(p["name"] == "allow_partial" for p in one["parameters"])}
    assert {"/search", "/qdrant/collections/{name}/points/scroll"} <= partial and "/batch_delete" not in partial
    error = document["components"]["schemas"]["Error"]
    answer = client.get("/collections/none").json()
    assert set(error["required"]) <= answer.keys()


@pytest.mark.parametrize("prefix", ["/mcp", "/graphql", "/qdrant"])
def test_protocols_named_are_served(node, prefix):
    """GET / says which protocols there are: those, and no others."""
    client = node.client()
    named = prefix[1:] in client.ok("GET", "/")["api"]
    served = client.post(prefix, {}).status != 404 or client.get(prefix).status != 404
    assert named == served


def test_the_page_lists_every_route(node):
    client = node.client()
    page = client.get("/docs").text
    for _, path, _ in routes(client.ok("GET", "/openapi.json")):
        assert path in page, path


def test_a_public_linter_finds_nothing(node, tmp_path):
    document = tmp_path / "openapi.json"
    document.write_text(node.client().get("/openapi.json").text)
    done = subprocess.run([node_js(), "lint.mjs", document], cwd=installed(pathlib.Path(__file__).resolve().parent / "linter"),
                          capture_output=True, text=True, timeout=120)
    assert done.returncode == 0 and done.stdout == "", done.stdout + done.stderr
