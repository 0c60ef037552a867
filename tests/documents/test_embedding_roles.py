"""A provider's prefixes and members tell its model whether a text is a query or a document."""

import json

import pytest

from document_library import Library
from embedding_server import embedding
from model_server import ModelServer, providers_setting

ROLES = {
    "query_prefix": "query: ",
    "document_prefix": "passage: ",
    "query_body": {"input_type": "query"},
    "document_body": {"input_type": "document"},
    "no_truncation_body": {"truncate": False},
    "extra_body": {"truncate": True},
}
DOCUMENT = {"text": "bee", "model": "small"}
WRITES = [
    ("POST", "/collections/docs/points", {"points": [{"id": "a", "text": "bee"}]}),
    ("POST", "/insert", {"collection": "docs", "text": "bee"}),
    ("PUT", "/collections/docs/vectors/a", {"text": "bee"}),
    ("PUT", "/qdrant/collections/docs/points", {"points": [{"id": 1, "vector": DOCUMENT}]}),
]
READS = [
    ("POST", "/collections/docs/query", {"text": "bee"}),
    ("POST", "/collections/docs/search/text", {"query": "bee"}),
    ("POST", "/qdrant/collections/docs/points/query", {"query": DOCUMENT}),
]


def sent_by(client, model, requests):
    model.calls.clear()
    for request in requests:
        client.ok(*request)
    return [(call["input"], call.get("input_type"), call["truncate"]) for call in model.calls]


def test_every_route_says_the_role(make_node, providers, model):
    docs = Library(make_node(providers(**ROLES)).start().client()).create()
    assert sent_by(docs.client, model, WRITES) == [(["passage: bee"], "document", False)] * len(WRITES)
    assert sent_by(docs.client, model, READS) == [(["query: bee"], "query", True)] * len(READS)
    put = [("PUT", docs.url("b"), {"text": "wax"}), ("GET", docs.url("b") + "?wait_ms=20000")]
    assert sent_by(docs.client, model, put) == [(["passage: wax"], "document", False)]
    for role, text in (({}, "bee"), ({"input_type": "query"}, "query: bee")):
        assert docs.client.ok("POST", "/embed", DOCUMENT | role)["embedding"] == embedding(text)


def test_a_collection_keeps_the_roles_that_it_was_created_with(make_node, providers, model):
    node = make_node(providers(extra_body=ROLES["extra_body"])).start()
    Library(node.client()).create()
    providers(**ROLES)
    node.restart()
    node.client().ok("PUT", "/qdrant/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    assert sent_by(node.client(), model, WRITES) == [(["bee"], None, False)] * len(WRITES)
    assert sent_by(node.client(), model, READS) == [(["bee"], None, True)] * len(READS)
    node.client().ok("DELETE", "/collections/docs")
    Library(node.client()).create()
    providers(**ROLES | {"query_prefix": "other: "})
    node.restart()
    node.client().ok("PUT", "/qdrant/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    assert sent_by(node.client(), model, READS[:1]) == [(["query: bee"], "query", True)]


@pytest.mark.parametrize("field", [{"query_body": {"model": "x"}}, {"document_prefix": 1}, {"max_tokens": 8}])
def test_a_wrong_field_stops_the_node(make_node, providers, field):
    node = make_node(providers(**field)).spawn()
    assert node.wait() == 78 and next(iter(field)) in node.log_tail()


def test_a_reranker_may_answer_as_voyage_does(make_node, tmp_path):
    with ModelServer() as models:
        client = make_node(providers_setting(tmp_path, models.reranker())).start().client()
        client.ok("POST", "/collections/docs/points", {"points": [{"id": "a", "text": "bee"}]})
        models.script.append((200, json.dumps({"data": [{"index": 0, "relevance_score": 0.25}]}).encode()))
        found = client.ok("POST", "/collections/docs/query", {"text": "bee", "rerank": True})
        assert [hit["score"] for hit in found["results"]] == [0.25]
