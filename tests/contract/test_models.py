"""Reranking, the model that a collection remembers, and searches while the provider is down."""

import json
import subprocess

import pytest

from embedding_server import embedding
from model_server import ModelServer, providers_setting, relevance
from node import built

TEXTS = {f"t{n:02}": "honey " + "wax " * (n % 7) + "comb " * n for n in range(20)}
SEARCHES = {
    "search/text": {"query": "honey wax"},
    "hybrid_search": {"query": "honey wax"},
    "search": {"vector": embedding("honey wax")},
}


@pytest.fixture
def models():
    with ModelServer() as server:
        yield server


@pytest.fixture
def start(make_node, models, tmp_path):
    def started(*rerankers):
        node = make_node(providers_setting(tmp_path, models.embedder(), *rerankers)).start()
        client = node.client()
        client.ok("POST", "/collections", {"name": "docs", "dimension": 64, "embedding_provider": "small"})
        texts = [
            {"id": key, "text": text, "metadata": {"title": key + "x" * (key == "t03")}} for key, text in TEXTS.items()
        ]
        client.ok("POST", "/insert_texts", {"collection": "docs", "texts": texts})
        return node

    return started


def hits(client, route, **body):
    results = client.ok("POST", f"/collections/docs/{route}", SEARCHES[route] | body)["results"]
    return [(hit["id"], hit["score"]) for hit in results]


@pytest.mark.parametrize("protocol", ["cohere", "tei"])
def test_every_search_orders_its_candidates_by_the_reranker(start, models, protocol):
    client = start(models.reranker(protocol, batch_max=5)).client()
    for route in SEARCHES:
        candidates = [key for key, _ in hits(client, route, limit=12)]
        expected = sorted(
            ((key, relevance("comb", TEXTS[key])) for key in candidates), key=lambda hit: (-hit[1], hit[0])
        )
        assert [key for key, _ in expected] != candidates
        rerank = {"candidates": 12, "query": "comb"}
        models.calls.clear()
        assert hits(client, route, limit=4, rerank=rerank) == expected[:4]
        sent = [call["texts" if protocol == "tei" else "documents"] for call in models.calls if "query" in call]
        assert sent == [[TEXTS[key] for key in candidates[first : first + 5]] for first in (0, 5, 10)]
        assert hits(client, route, limit=8, offset=4, rerank=rerank) == expected[4:]
        assert hits(client, route, limit=12, rerank=False) == hits(client, route, limit=12)
    assert hits(client, "search/text", limit=2, rerank=True) == [("t06", 6), ("t13", 6)]
    assert models.calls[-1].get("model") == (None if protocol == "tei" else "cross")
    assert hits(client, "search/text", limit=1, rerank={"field": "title"}) == [("t03", 1)]
    models.calls.clear()
    assert hits(client, "search", rerank={"query": "x"}, filter={"must": [{"has_id": ["none"]}]}) == []
    assert models.calls == []


def test_invalid_rerank_options_are_refused(start, models):
    client = start(models.reranker("cohere"), models.reranker("tei")).client()

    def refusal(route="search/text", **body):
        answer = client.post(f"/collections/docs/{route}", SEARCHES.get(route, SEARCHES["search"]) | body)
        assert answer.status == 400, answer
        return answer.json()

    assert refusal(rerank=True)["details"]["available"] == ["cohere", "tei"]
    assert refusal(rerank={"provider": "small"})["code"] == "UNSUPPORTED_PROVIDER"
    tei = {"provider": "tei"}
    assert refusal(rerank="tei")["details"]["field"] == "rerank"
    assert refusal(rerank=tei | {"depth": 5})["details"]["field"] == "rerank.depth"
    assert refusal(rerank=tei | {"candidates": 5}, limit=6)["details"]["field"] == "rerank.candidates"
    assert refusal(rerank=tei, offset=45)["details"]["field"] == "rerank.candidates"
    assert refusal(rerank=tei | {"candidates": 1001})["details"]["field"] == "candidates"
    assert refusal(rerank=tei | {"field": "missing"})["details"]["field"] == "rerank.field"
    assert refusal("search", rerank=tei)["details"]["field"] == "rerank.query"
    assert refusal("explain", rerank=tei)["details"]["field"] == "rerank"
    assert client.post("/collections", {"name": "c", "embedding_provider": "tei"}).code == "UNSUPPORTED_PROVIDER"
    assert not any("query" in call for call in models.calls)


def test_a_bad_answer_of_the_reranker_fails_the_search(start, models):
    client = start(models.reranker()).client()
    good = {"index": 0, "relevance_score": 1}
    bad_results = ([], [good], [good, good], [good, {"index": 2, "relevance_score": 1}], [good, {"index": 1}])
    bad_results += ([good, {"index": 1, "relevance_score": 1e300}], [good, 7])
    answers = [(200, {"results": results}) for results in bad_results] + [(200, b"<html>"), (200, [good]), (401, {})]
    body = SEARCHES["search"] | {"limit": 2, "rerank": {"query": "x", "candidates": 2}}
    for scripted in answers:
        models.script = [scripted]
        answer = client.post("/collections/docs/search", body)
        assert (answer.status, answer.json()["details"]["provider"]) == (503, "cohere"), scripted
    models.script = [(429, {})]
    assert len(client.ok("POST", "/collections/docs/search", body)["results"]) == 2


def test_while_the_provider_is_down_nothing_is_stored_and_keyword_search_goes_on(start, models):
    client = start().client()
    models.script = [(503, {})] * 100
    assert client.post("/insert", {"collection": "docs", "id": "new", "text": "honey"}).status == 503
    assert client.post("/collections/docs/search/text", {"query": "wax"}).status == 503
    models.calls.clear()
    found = hits(client, "search/text", query="wax", limit=50, keyword_only=True)
    assert sorted(key for key, _ in found) == [key for key, text in TEXTS.items() if "wax" in text]
    assert models.calls == [] and client.ok("GET", "/collections/docs")["vector_count"] == len(TEXTS)
    assert (
        "No reranker" in client.post("/collections/docs/search", SEARCHES["search"] | {"rerank": {"query": "x"}}).text
    )


def test_a_collection_refuses_another_model(start, models, tmp_path):
    node = start()
    client = node.client()
    client.ok("POST", "/insert", {"collection": "docs", "id": "long", "text": "honey " * 2000})
    assert client.ok("GET", "/collections/docs")["provider_model"] == "text-small"
    assert hits(client, "search/text", model="text-small") == hits(client, "search/text", model="small")
    assert client.post("/collections/docs/search/text", {"query": "x", "model": "other"}).code == "UNSUPPORTED_MODEL"
    embedding_requests = [
        ("POST", "/insert", {"collection": "docs", "text": "honey"}),
        ("POST", "/insert_texts", {"collection": "docs", "texts": [{"text": "honey"}]}),
        ("PUT", "/collections/docs/vectors/t01", {"text": "honey"}),
        ("PUT", "/collections/docs/vectors/long", {"text": "wax " * 2000}),
        ("POST", "/collections/docs/search/text", {"query": "honey"}),
        ("POST", "/collections/docs/hybrid_search", {"query": "honey"}),
        ("POST", "/semantic_search", {"collection": "docs", "query": "honey"}),
        ("POST", "/vectorizer/semantic_search", {"collection": "docs", "query": "honey"}),
    ]

    providers_setting(tmp_path, models.embedder(model="text-large"))
    node.restart()
    client = node.client()
    models.calls.clear()
    for request in embedding_requests:
        answer = client.request(*request)
        assert (answer.status, answer.code) == (400, "UNSUPPORTED_MODEL"), (request[1], answer)
        assert answer.json()["details"] == {"provider": "small", "expected": "text-small", "actual": "text-large"}
    assert models.calls == []
    assert hits(client, "search") and hits(client, "search/text", keyword_only=True)
    created = client.ok("POST", "/collections", {"name": "new", "dimension": 64, "embedding_provider": "small"})
    assert created["provider_model"] == "text-large"
    client.ok("POST", "/insert", {"collection": "new", "id": "n", "text": "honey"})
    everywhere = client.ok("POST", "/intelligent_search", {"query": "honey"})
    assert [hit["id"] for hit in everywhere["results"]] == ["n"]

    providers_setting(tmp_path, models.embedder(model="/models/small", model_aliases=["text-small"]))
    node.restart()
    for request in embedding_requests:
        node.client().ok(*request)


@pytest.mark.parametrize(
    ("more", "why"),
    [
        ({"type": "ranker"}, "type must be embedding, rerank or extract"),
        ({"protocol": "openai"}, "protocol must be cohere or tei"),
        ({"type": "embedding", "dimension": 2}, "protocol must be openai"),
        ({"dimension": 2}, "dimension does not apply to a reranker"),
        ({"concurrency": 0}, "concurrency must be an integer between 1 and 4096"),
        ({"type": "embedding", "protocol": "openai", "dimension": 2, "model_aliases": [1]}, "an array of strings"),
    ],
)
def test_invalid_providers_stop_the_node(models, tmp_path, more, why):
    [(key, file)] = providers_setting(tmp_path, models.reranker() | more).items()
    command = [
        built("tools/waggled/waggled"),
        "--check-config",
        "--data-dir",
        tmp_path / "data",
        "--set",
        f"{key}={file}",
    ]
    checked = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert checked.returncode == 78 and why in checked.stderr, checked


def test_the_command_line_creates_with_a_provider_and_a_language_and_searches(start, models, tmp_path):
    node = start(models.reranker())
    source = tmp_path / "texts.csv"
    source.write_text("id,text\na,die Bäume\nb,Baumhaus mit Baumstamm\n")

    def run(*arguments):
        command = [
            built("tools/wagglectl/wagglectl"),
            "--endpoint",
            f"http://127.0.0.1:{node.port}",
            "--output",
            "json",
        ]
        return subprocess.run([*command, *arguments], capture_output=True, text=True, timeout=120, check=False)

    def found(*arguments):
        return [hit["id"] for hit in json.loads(run("search", "trees", "--text", "Baum", *arguments).stdout)["results"]]

    load = ("import", source, "--collection", "trees", "--create")
    for _ in ("new", "existing"):
        assert run(*load, "--embedding-provider", "small", "--language", "german").returncode == 0
    assert node.client().ok("GET", "/collections/trees/vectors/a")["vector"] == embedding("die Bäume")
    assert found("--mode", "keyword") == ["a"]
    assert found("--rerank") == ["b", "a"]
    assert run("import", source, "--collection", "words", "--create").returncode == 0
    assert node.client().ok("GET", "/collections/words")["embedding_provider"] == "small"
    made = json.loads(run("collections", "create", "c", "--embedding-provider", "small", "--language", "dutch").stdout)
    assert (made["dimension"], made["text_analysis"]["language"]) == (64, "dutch")
    for other in (("--embedding-provider", "bm25"), ("--language", "french")):
        refused = run(*load, *other)
        assert refused.returncode == 6 and f"omit {other[0]}" in refused.stdout + refused.stderr


def test_chunks_have_the_size_that_the_provider_asks_for(make_node, models, tmp_path):
    client = make_node(providers_setting(tmp_path, models.embedder(chunk_size=200))).start().client()
    client.ok("POST", "/collections", {"name": "docs", "embedding_provider": "small"})
    text = " ".join(f"word{n}" for n in range(200))

    def longest_embedded(path, body):
        models.calls.clear()
        client.ok("POST", path, {"collection": "docs", **body})
        return max(len(chunk) for call in models.calls for chunk in call["input"])

    assert 150 < longest_embedded("/insert", {"text": text}) <= 200
    assert 150 < longest_embedded("/insert_texts", {"texts": [{"text": text}]}) <= 200
    assert 400 < longest_embedded("/insert", {"text": text, "chunk_size": 500}) <= 500
    client.ok("POST", "/collections", {"name": "words", "embedding_provider": "none"})
    assert not client.ok("POST", "/insert", {"collection": "words", "text": text})["chunked"]
