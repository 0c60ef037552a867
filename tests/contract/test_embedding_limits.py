"""Batch limits, rejections, rate limits and options of embedding services."""

import json
import subprocess
import time

import pytest

from embedding_server import DIMENSION, EmbeddingServer, embedding
from node import Node, built

KEY = "sk-only-for-the-provider"


def configure(directory, server, **members):
    key, providers = directory / "key", directory / "providers.json"
    key.write_text(KEY)
    key.chmod(0o600)
    provider = {
        "name": "small",
        "url": server.url,
        "model": "text-small",
        "dimension": DIMENSION,
        "api_key_file": str(key),
        **members,
    }
    providers.write_text(json.dumps([provider]))
    return {"embedding.providers_file": providers}


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    directory = tmp_path_factory.mktemp("embedding_limits")
    with EmbeddingServer() as server, Node(directory, configure(directory, server)) as node:
        client = node.start().client()
        client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "embedding_provider": "small"})
        yield node, server


@pytest.fixture
def client(running):
    return running[0].client()


@pytest.fixture
def server(running):
    running[1].calls.clear()
    running[1].script.clear()
    return running[1]


def insert(client, texts):
    items = [{"id": f"t{n}", "text": text} for n, text in enumerate(texts)]
    return client.post("/insert_texts", {"collection": "docs", "texts": items, "auto_chunk": False})


def test_batches_are_limited_by_count_and_bytes(client, server):
    assert insert(client, ["bees"] * 33).status == 200
    assert insert(client, ["x" * size for size in (100_000, 100_000, 100_000, 300_000, 1)]).status == 200
    assert [len(batch) for batch in server.inputs()] == [32, 1, 2, 1, 1, 1]
    assert "dimensions" not in server.calls[0]["body"]


@pytest.mark.parametrize(
    ("status", "body", "logged"),
    [
        (400, {"error": {"message": f"too many tokens for {KEY}"}}, "too many tokens for ***"),
        (413, b"body too large", "body too large"),
        (422, {"error": "batch too large", "input": "private words"}, "batch too large"),
    ],
)
def test_rejected_input_is_the_callers_error(running, client, server, status, body, logged):
    server.script.append((status, body))
    answer = insert(client, ["private words"])
    assert (answer.status, answer.code) == (400, "VALIDATION_ERROR")
    assert "Retry-After" not in answer.headers
    assert answer.json()["details"]["provider"] == "small"
    assert server.inputs() == [["private words"], ["test"]]  # no retry, and one probe
    deadline = time.monotonic() + 10
    while not any(event.get("why") == logged for event in running[0].log_events()):
        assert time.monotonic() < deadline, "the provider's reason is not logged"
        time.sleep(0.01)


def test_a_search_of_all_collections_survives_one_rejection(client, server):
    insert(client, ["bees"])
    client.ok("POST", "/collections", {"name": "plain", "embedding_provider": "none"})
    client.ok("POST", "/insert", {"collection": "plain", "id": "found", "text": "bees"})
    server.script.append((400, {}))
    answer = client.ok("POST", "/intelligent_search", {"query": "bees"})
    assert [hit["id"] for hit in answer["results"]] == ["found"]
    assert [one["code"] for one in answer["metadata"]["left_out"]] == ["VALIDATION_ERROR"]


def test_only_the_refused_batch_is_repeated_after_the_wait(client, server):
    server.script += [None, (429, {}, {"Retry-After": "1"}), (503, {})]
    started = time.monotonic()
    assert insert(client, [f"word{n}" for n in range(33)]).status == 200
    assert time.monotonic() - started >= 1
    assert server.inputs()[1:] == [["word32"]] * 3
    assert client.ok("GET", "/collections/docs/vectors/t32")["vector"] == embedding("word32")


def test_a_wait_beyond_the_deadline_is_passed_on(make_node, server, tmp_path):
    """On a node of its own, whose calls are then held back."""
    client = make_node(configure(tmp_path, server)).start().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "embedding_provider": "small"})
    server.script.append((429, {}, {"Retry-After": "120"}))
    answer = insert(client, ["bees"])
    assert (answer.status, answer.headers["Retry-After"], len(server.calls)) == (503, "120", 1)


def test_shortened_vectors_and_a_key_header(make_node, server, tmp_path):
    settings = configure(tmp_path, server, dimension=16, send_dimensions=True, api_key_header="api-key")
    answer = make_node(settings).start().client().ok("POST", "/embed", {"text": "wax", "model": "small"})
    assert answer["embedding"] == embedding("wax", 16)
    headers = server.calls[0]["headers"]
    assert (headers["api-key"], headers["Authorization"]) == (KEY, None)


@pytest.mark.parametrize("status", [400, 401, 404, 500])
@pytest.mark.parametrize(
    "quote",
    [
        "Zelda's account balance 4711 caf\u00e9",
        "...elda\\'s account\nbalance 4711 caf\\xe9",
        "WmVsZGEncyBhY2NvdW50",
        "['zel', '##da'] [4062, 2850]",
    ],
)
def test_the_reason_is_logged_without_the_tenants_text(running, client, server, status, quote):
    def reasons():
        return [event["why"] for event in running[0].log_events() if "512 tokens" in event.get("why", "")]

    before = len(reasons())
    server.script += [(status, {"error": {"code": "invalid_value", "message": f"Limit is 512 tokens: {quote}"}})] * 3
    assert insert(client, ["Zelda's account balance 4711 caf\u00e9"]).status in (400, 503)
    deadline = time.monotonic() + 10
    while len(reasons()) == before:
        assert time.monotonic() < deadline, "the provider's reason is not logged"
        time.sleep(0.01)
    assert reasons()[-1].rstrip(")").endswith("invalid_value limit is 512 tokens ***")


def test_a_new_connection_that_drops_is_retried(make_node, tmp_path):
    with EmbeddingServer() as server:
        server.mode = "reset"
        server.script += [None, (200, {"data": [{"embedding": embedding("wax")}]})]
        client = make_node(configure(tmp_path, server)).start().client()
        assert client.ok("POST", "/embed", {"text": "wax", "model": "small"})["embedding"] == embedding("wax")
        assert server.connections == 2


def test_body_members_are_added_and_omitted(make_node, server, tmp_path):
    settings = configure(tmp_path, server, extra_body={"encoding_format": None, "options": {"truncate": True}})
    make_node(settings).start().client().ok("POST", "/embed", {"text": "wax", "model": "small"})
    assert server.calls[0]["body"] == {"input": ["wax"], "model": "text-small", "options": {"truncate": True}}


def test_an_import_ends_at_a_permanent_error(running, server, tmp_path):
    server.script += [(401, {})] * 2
    file = tmp_path / "texts.jsonl"
    file.write_text('{"id": "a", "text": "bees"}\n')
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{running[0].port}"]
    command += ["import", file, "--collection", "docs"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert "it answered status 401" in done.stderr
    assert done.returncode != 0 and len(server.calls) == 1
