"""A point's content and vector stand for all of its present text."""

import json
import subprocess

import pytest

from document_library import Library
from embedding_server import embedding
from node import built

WORDS = [f"w{n}" for n in range(60)]


def writes_of(text):
    document = {"text": text, "model": "small"}
    return [
        ("POST", "/collections/docs/points", {"points": [{"id": "a", "text": text}, {"id": "b", "text": "short"}]}),
        ("POST", "/insert", {"collection": "docs", "id": "a", "text": text}),
        ("PUT", "/collections/docs/vectors/a", {"text": text}),
        ("PUT", "/qdrant/collections/docs/points", {"points": [{"id": 1, "vector": document}]}),
        ("POST", "/embed", document),
    ]


@pytest.mark.parametrize("window", [{"no_truncation_body": {"truncate": False}}, {"max_tokens": 32}])
def test_the_model_reads_all_of_a_stored_text(make_node, providers, model, window):
    client = Library(make_node(providers(**window)).start().client()).create().client
    if "no_truncation_body" in window:
        model.refuses = lambda text: len(text.split()) > 30
    for request in writes_of(" ".join(WORDS)):
        client.ok(*request)
        read = [word for part in model.take() for word in part.split()[:30] if word != "short"]
        assert read == WORDS, request[1]
    found = client.ok("POST", "/collections/docs/query", {"vector": embedding(" ".join(WORDS)), "limit": 2})["results"]
    assert [hit["score"] > 0.95 for hit in found] == [True, True]
    assert client.ok("GET", "/collections/docs/vectors/b")["vector"] == embedding("short")


def test_an_update_of_the_payload_keeps_the_text(docs):
    docs.client.ok("POST", f"{docs.path}/points", {"points": [{"id": "a", "text": "Bees.", "payload": {"n": 1}}]})
    point = docs.client.ok("PUT", f"{docs.path}/vectors/a", {"payload": {"m": 2}})
    assert (point["payload"], point["vector"]) == ({"m": 2, "content": "Bees."}, embedding("Bees."))
    assert docs.client.ok("PUT", f"{docs.path}/vectors/a", {"payload": {"content": None}})["payload"] == {}


def test_updates_that_keep_the_text_do_not_fail_each_other(docs):
    docs.client.ok("POST", f"{docs.path}/points", {"points": [{"id": "a", "text": "Bees."}]})
    updates = [{"id": "a", "text": "Ants."}, {"id": "a", "payload": {"n": 1}}, {"id": "a", "metadata": {"n": 2}}]
    done = docs.client.ok("POST", "/batch_update", {"collection": "docs", "updates": updates})
    assert [item["status"] for item in done["results"]] == ["ok"] * 3
    point = docs.client.ok("GET", f"{docs.path}/vectors/a")
    assert (point["payload"], point["vector"]) == ({"n": 2, "content": "Ants."}, embedding("Ants."))


def test_a_payload_route_does_not_part_a_text_from_its_vector(docs):
    docs.client.ok("POST", f"{docs.path}/points", {"points": [{"id": 1, "text": "Bees."}]})
    for method in ("POST", "PUT"):
        body = {"points": [1], "payload": {"content": "Ants."}}
        assert docs.client.request(method, "/qdrant/collections/docs/points/payload", body).status == 400
    assert docs.client.ok("GET", f"{docs.path}/vectors/1")["payload"] == {"content": "Bees."}


def test_an_edited_text_field_is_joined_and_embedded_again(node, tmp_path):
    file = tmp_path / "faq.jsonl"
    file.write_text(json.dumps({"id": 1, "question": "How do I pay?", "answer": "By card."}) + "\n")
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "import", file]
    command += ["--collection", "faq", "--create", "--embedding-provider", "small"]
    subprocess.run([*command, "--text-field", "question", "--text-field", "answer"], check=True, timeout=120)
    client, path = node.client(), "/collections/faq/vectors/1"
    for member, answer in (("metadata", "In cash."), ("payload", "With honey.")):
        kept = client.ok("GET", path)["payload"] if member == "payload" else {"question": "How do I pay?"}
        point = client.ok("PUT", path, {member: {**kept, "answer": answer}})
        text = f"How do I pay?\n\n{answer}"
        assert (point["payload"]["content"], point["vector"]) == (text, embedding(text))
    every = {"filter": {"must": [{"has_id": [1]}]}}
    for route, member in (
        ("/collections/faq/vectors/bulk_update_metadata", "patch"),
        ("/qdrant/collections/faq/points/payload", "payload"),
    ):
        assert "text field" in client.post(route, {**every, member: {"answer": "Never."}}).text
        client.ok("POST", route, {**every, member: {"views": 3}})
    assert client.ok("GET", path)["payload"] == {**point["payload"], "views": 3}
