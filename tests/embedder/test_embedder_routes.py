"""The embedder's routes, with tiny models whose results NumPy computes."""

import base64
import gzip
import http.client
import json
import math
import os
import random
import runpy
import socket
import string
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest

import tiny_bert
from embedder_service import FOLDER, EmbedderService, wait_for
from node import Node
from python_clients import installed

EMBED, COHERE, TEI = "/v1/embeddings", "/v1/rerank", "/rerank"
COHERE_2 = "/v2/rerank"
DOCUMENTS = ["a b c", "", "z " * 500, "q r", "a b c", "蜂 x"]


@pytest.fixture(scope="module")
def models(tmp_path_factory):
    root = tmp_path_factory.mktemp("models")
    prompts = {"config_sentence_transformers.json": {"prompts": {"query": "q u ", "document": "d "}}}
    embedder = tiny_bert.write_model(root / "letters", tiny_bert.plain_files() | tiny_bert.sentence_files() | prompts)
    return ["--model", embedder, "--reranker", tiny_bert.write_model(root / "pairs", tiny_bert.plain_files())]


@pytest.fixture(scope="module")
def service(tmp_path_factory, models):
    with EmbedderService(tmp_path_factory.mktemp("service"), *models, "--threads", "2") as running:
        yield running


def random_texts(seed, count):
    chance = random.Random(seed)
    return [" ".join(chance.choices(string.ascii_lowercase, k=chance.randrange(30))) for _ in range(count)]


def assert_embeds(vectors, texts):
    np.testing.assert_allclose(vectors, [tiny_bert.embedding(text) for text in texts], atol=1e-4)


def test_health_describes_the_models(service):
    health = service.client().ok("GET", "/health")
    expected = {"model": "letters", "dimension": 16, "max_tokens": 20, "pooling": "mean", "normalized": True}
    assert health["embedding"] == expected | {"precision": "float32"}
    assert health["rerank"] == {"model": "pairs", "precision": "float32", "max_tokens": 48}


def test_concurrent_requests_get_their_own_vectors_in_order(service):
    requests = [[*random_texts(seed, 70), *DOCUMENTS] for seed in range(4)]
    with ThreadPoolExecutor(4) as pool:
        for texts, vectors in zip(requests, pool.map(service.embed, requests), strict=True):
            assert_embeds(vectors, texts)


def test_one_text_in_base64_with_its_usage(service):
    body = {"input": "a b c", "model": "letters", "encoding_format": "base64", "dimensions": 16, "user": None}
    answer = service.client().ok("POST", EMBED, body)
    assert_embeds([np.frombuffer(base64.b64decode(each["embedding"]), "<f4") for each in answer["data"]], ["a b c"])
    assert (answer["model"], answer["usage"]) == ("letters", {"prompt_tokens": 5, "total_tokens": 5})


def test_usage_counts_neither_padding_nor_what_is_cut_off(service):
    assert service.client().ok("POST", EMBED, {"input": ["a", "b c", "d " * 99]})["usage"]["total_tokens"] == 3 + 4 + 20


@pytest.mark.parametrize(("input_type", "prompt"), [("query", "q u "), ("document", "d "), (None, "")])
def test_the_input_type_chooses_the_prompt(service, input_type, prompt):
    texts = ["a b", "", "z " * 50]
    data = service.client().ok("POST", EMBED, {"input": texts, "input_type": input_type})["data"]
    assert_embeds([each["embedding"] for each in data], [prompt + text for text in texts])


def test_without_truncation_a_text_must_fit_with_its_prompt(service):
    client = service.client()
    body = {"input": ["a", "b " * 17, "c " * 17], "truncate": False}
    assert client.ok("POST", EMBED, body | {"input_type": "document"})["usage"]["total_tokens"] == 4 + 20 + 20
    refused = client.post(EMBED, body | {"input_type": "query"})
    error = refused.json()["error"]
    assert (refused.status, error["code"], error["param"]) == (400, "input_too_long", "input[1]")
    assert "'input[1]' exceeds the model's 20 tokens" in error["message"]


def test_version_2_of_coheres_rerank(service):
    client = service.client()
    body = {"model": "pairs", "query": "a b", "documents": DOCUMENTS, "top_n": 3}
    expected = client.ok("POST", COHERE, body)["results"]
    assert client.ok("POST", COHERE_2, body | {"max_tokens_per_doc": 2**63, "priority": 0})["results"] == expected
    results = client.ok("POST", COHERE_2, body | {"top_n": None, "max_tokens_per_doc": 1})["results"]
    scores = [1 / (1 + math.exp(-tiny_bert.logit("a b", document[:1]))) for document in DOCUMENTS]
    found = {each["index"]: each["relevance_score"] for each in results}
    assert found == pytest.approx(dict(enumerate(scores)), abs=1e-5)


def test_both_rerank_protocols(service):
    client = service.client()
    logits = [tiny_bert.logit("a b", document) for document in DOCUMENTS]
    order = sorted(range(len(DOCUMENTS)), key=lambda index: -logits[index])
    raw = client.ok("POST", TEI, {"query": "a b", "texts": DOCUMENTS, "raw_scores": True, "return_text": True})
    assert [each["text"] for each in raw] == [DOCUMENTS[index] for index in order]
    assert {each["index"]: each["score"] for each in raw} == pytest.approx(dict(enumerate(logits)), abs=1e-4)

    scores = [(each["index"], pytest.approx(1 / (1 + math.exp(-each["score"])))) for each in raw]
    plain = client.ok("POST", TEI, {"query": "a b", "texts": DOCUMENTS})
    assert plain == [{"index": index, "score": score} for index, score in scores]
    best = client.ok("POST", COHERE, {"model": "pairs", "query": "a b", "documents": DOCUMENTS, "top_n": 2})
    assert best["results"] == [{"index": index, "relevance_score": score} for index, score in scores[:2]]

    body = {"query": "a", "documents": [{"text": "b"}], "return_documents": True, "top_n": 2**63}
    assert [each["document"] for each in client.ok("POST", COHERE, body)["results"]] == [{"text": "b"}]
    assert client.ok("POST", COHERE, {"query": "a", "documents": []})["results"] == []
    assert len(client.ok("POST", TEI, {"query": "a", "texts": ["b " * 44], "truncate": False})) == 1


REFUSALS = [
    (EMBED, b"", 400, "not JSON"),
    (EMBED, b'{"input": "\xff"}', 400, "UTF-8"),
    (EMBED, b'{"input": "\\ud800"}', 400, "surrogate"),
    (EMBED, b"[" * 100_000, 400, "not JSON"),
    (EMBED, ["a"], 400, "JSON object"),
    (EMBED, {}, 400, "'input' must be"),
    (EMBED, {"input": []}, 400, "non-empty"),
    (EMBED, {"input": ["a", None]}, 400, "'input[1]' must be a string"),
    (EMBED, {"input": [[1, 2]]}, 400, "token ids"),
    (EMBED, {"input": ["a"] * 2049}, 400, "at most 2048"),
    (EMBED, {"input": "a", "model": "pairs"}, 404, "'pairs' is not served here; this route serves 'letters'"),
    (EMBED, {"input": "a", "model": 1}, 400, "'model' must be a string"),
    (EMBED, {"input": "a", "dimensions": 8}, 400, "must be 16"),
    (EMBED, {"input": "a", "encoding_format": "int8"}, 400, "'float' or 'base64'"),
    (EMBED, {"input": "a", "task": "query"}, 400, "Unknown field 'task'"),
    (EMBED, {"input": "a", "input_type": "passage"}, 400, "'query' or 'document'"),
    (EMBED, {"input": "a", "truncate": "END"}, 400, "true or false"),
    (COHERE_2, {"query": "a", "documents": ["b"], "max_tokens_per_doc": 0}, 400, "positive integer"),
    (EMBED, {"input": "a" * 2**24}, 413, "larger than"),
    (COHERE, {"documents": ["a"]}, 400, "'query' must be a string"),
    (COHERE, {"query": "a", "documents": "b"}, 400, "array of strings"),
    (COHERE, {"query": "a", "documents": [{"title": "b"}]}, 400, "'documents[0]'"),
    (COHERE, {"query": "a", "documents": ["b"], "top_n": 0}, 400, "positive integer"),
    (COHERE, {"query": "a", "documents": ["b"], "top_n": True}, 400, "positive integer"),
    (COHERE, {"query": "a", "documents": ["b"], "model": "letters"}, 404, "serves 'pairs'"),
    (COHERE, {"query": "é" * 32769, "documents": ["b"]}, 400, "longer than 65536 bytes"),
    (TEI, {"query": "a", "texts": ["b"], "raw_scores": 1}, 400, "true or false"),
    (TEI, {"query": "a", "texts": ["b"], "truncation_direction": "Left"}, 400, "must be 'right'"),
    (TEI, {"query": "a", "texts": ["b", "b " * 45], "truncate": False}, 413, "text 1 exceed 48 tokens"),
    ("/embed", {"input": "a"}, 404, "The routes are"),
    ("/health", {}, 405, "GET /health"),
]


@pytest.mark.parametrize(("path", "body", "status", "message"), REFUSALS, ids=range(len(REFUSALS)))
def test_bad_requests_are_refused_in_their_protocol(service, path, body, status, message):
    response = service.client().post(path, body)
    assert response.status == status
    answer = response.json()
    if path in (COHERE, COHERE_2):
        assert message in answer["message"]
    else:
        assert message in (answer["error"] if path == TEI else answer["error"]["message"])


def test_a_compressed_body_is_refused(service):
    body = gzip.compress(b'{"input": "a"}')
    assert service.client().post(EMBED, body, headers={"Content-Encoding": "gzip"}).status == 415


def test_a_client_that_leaves_frees_its_place(service):
    client = service.client()
    with socket.create_connection(("127.0.0.1", service.port)) as connection:
        connection.sendall(b"POST /v1/embeddings HTTP/1.1\r\nHost: embedder\r\nContent-Length: 9\r\n\r\n{")
        wait_for(lambda: client.ok("GET", "/health")["requests_in_flight"] == 1)
    wait_for(lambda: client.ok("GET", "/health")["requests_in_flight"] == 0, 20)
    assert "Traceback" not in service.log()


def test_the_key_the_request_limit_and_sigterm(models, tmp_path):
    (tmp_path / "key").write_text("sesame\n")
    key = {"Authorization": "Bearer sesame"}
    options = ["--api-key-file", tmp_path / "key", "--max-requests", "1", "--threads", "1"]
    with EmbedderService(tmp_path, *models, *options) as service:
        client = service.client()

        def in_flight():
            return client.ok("GET", "/health")["requests_in_flight"]

        for headers in ({}, {"Authorization": "Bearer sésame"}, {"Authorization": "sesame"}):
            assert [client.post(path, {}, headers=headers).status for path in (EMBED, COHERE, TEI)] == [401] * 3

        body = json.dumps({"input": "a b"}).encode()
        slow = http.client.HTTPConnection("127.0.0.1", service.port, timeout=300)
        slow.request("POST", EMBED, body[:-1], {**key, "Content-Length": str(len(body))})
        wait_for(in_flight)
        refused = client.post(EMBED, body, headers=key)
        assert (refused.status, refused.headers["Retry-After"]) == (429, "1")

        service.process.terminate()
        wait_for(lambda: "stopping" in service.log())
        assert client.post(EMBED, body, headers=key).status == 503
        slow.send(body[-1:])
        assert_embeds([json.load(slow.getresponse())["data"][0]["embedding"]], ["a b"])
        slow.close()
        assert service.process.wait(120) == 0
        assert "sesame" not in service.log() and "Traceback" not in service.log()


def test_batches_hold_every_input_once_and_little_padding():
    batching = runpy.run_path(str(FOLDER / "waggle_embedder/batching.py"))
    chance = random.Random(1)
    lengths = [int(chance.lognormvariate(3, 0.8)) for _ in range(500)] + [0, 2000]
    batches = batching["batches_by_length"](lengths)
    assert sorted(position for batch in batches for position in batch) == list(range(len(lengths)))
    padded = [len(batch) * max(lengths[position] for position in batch) for batch in batches]
    assert all(size <= 512 or len(batch) == 1 for size, batch in zip(padded, batches, strict=True))
    assert sum(padded) < 1.1 * sum(lengths)
    assert len(batches) < len(lengths) / 8
    unpadded = batching["batches_by_length"](lengths, may_pad=False)
    assert sorted(position for batch in unpadded for position in batch) == list(range(len(lengths)))
    assert all(len({lengths[position] for position in batch}) == 1 for batch in unpadded)
    assert len(unpadded) < len(lengths) / 4


def test_a_node_searches_through_the_shipped_providers_file(service, tmp_path):
    providers = json.loads((FOLDER / "providers.json").read_text().replace("http://127.0.0.1:15020", service.url))
    providers[0] |= {"model": "letters", "dimension": 16}
    (tmp_path / "providers.json").write_text(json.dumps(providers))
    with Node(tmp_path, {"embedding.providers_file": tmp_path / "providers.json"}) as node:
        client = node.start().client()
        assert client.post("/collections", {"name": "c", "dimension": 16, "embedding_provider": "minilm"}).status < 300
        texts = ["a b c", "x y", "q"]
        for text in texts:
            assert client.post("/insert", {"collection": "c", "text": text}).status < 300
        found = client.ok("POST", "/collections/c/search/text", {"query": "x y z"})["results"]
    cosines = {text: tiny_bert.embedding("d " + text) @ tiny_bert.embedding("q u x y z") for text in texts}
    assert {hit["payload"]["content"]: hit["score"] for hit in found} == pytest.approx(cosines, abs=1e-3)


@pytest.mark.full
def test_the_openai_client(service):
    program = """if True:
        import json, sys, openai
        embeddings = openai.OpenAI(base_url=sys.argv[1], api_key="unused").embeddings
        default = embeddings.create(model="letters", input=["a b", "c"])
        floats = embeddings.create(model="letters", input=["a b", "c"], encoding_format="float")
        vectors = [each.embedding for each in default.data + floats.data]
        try:
            embeddings.create(model="text-embedding-3-small", input="a")
        except openai.NotFoundError as error:
            print(json.dumps([vectors, default.usage.total_tokens, error.code]))
    """
    environment = {**os.environ, "PYTHONPATH": str(installed("openai"))}
    output = subprocess.check_output([sys.executable, "-c", program, f"{service.url}/v1"], env=environment, timeout=300)
    vectors, tokens, code = json.loads(output)
    assert_embeds(vectors, ["a b", "c"] * 2)
    assert (tokens, code) == (7, "model_not_found")
