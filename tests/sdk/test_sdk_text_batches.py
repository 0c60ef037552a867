"""Every SDK sizes its requests of texts by the time that they take, and can still repeat a call."""

import time

import pytest

from model_server import ModelServer, providers_setting
from node import Node
from scripted_http import response

CALLS = [("upsert_texts", "texts"), ("upsert_points", "points")]


class PacedModels(ModelServer):
    seconds_per_text = 0

    def answer(self, path, body):
        time.sleep(self.seconds_per_text * len(body["input"]))
        return super().answer(path, body)


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with PacedModels() as models:
        settings = providers_setting(tmp_path_factory.mktemp("models"), models.embedder(concurrency=1))
        with Node(tmp_path_factory.mktemp("node"), settings) as node:
            yield node.start(), models


@pytest.fixture
def models(sdk, running):
    """Connects the SDK to a node whose collection `c` is empty."""
    node, models = running
    node.client().delete("/collections/c")
    node.client().ok("POST", "/collections", {"name": "c", "embedding_provider": "small"})
    sdk.connect(f"http://127.0.0.1:{node.port}")
    models.calls, models.seconds_per_text = [], 0
    return models


def texts(count):
    return [{"text": f"bee {n}"} for n in range(count)]


def embedded(models):
    return [text for call in models.calls for text in call["input"]]


def items_of(request):
    return request.body.get("texts") or request.body["points"]


def accept(request):
    ids = [item.get("text", "vector") for item in items_of(request)]
    return response({"status": "acknowledged", "ids": ids, "results": [{"status": "ok", "id": id} for id in ids]})


def sizes(server):
    return [len(items_of(request)) for request in server.requests]


def request_ids(server):
    return [request.headers["X-Waggle-Request-Id"] for request in server.requests]


@pytest.mark.parametrize(("op", "member"), CALLS)
def test_requests_start_small_and_grow(sdk, serve, op, member):
    server = serve(accept)
    sdk.connect(server.url)
    result = sdk.ok(op, collection="c", request_id="r", **{member: texts(1000)})
    assert result["ids"] == [text["text"] for text in texts(1000)]
    assert sizes(server) == [32, 128, 340, 500]
    assert request_ids(server) == ["r.0", "r.1", "r.2", "r.3"]


def test_a_text_beside_a_vector_is_no_work(sdk, serve):
    server = serve(accept)
    sdk.connect(server.url)
    sdk.ok("upsert_points", collection="c", points=[{**text, "vector": [1]} for text in texts(600)])
    assert sizes(server) == [500, 100]


def test_a_text_beyond_the_budget_is_sent_alone(sdk, serve):
    server = serve(accept)
    sdk.connect(server.url)
    sdk.ok("upsert_texts", collection="c", texts=[{"text": "wax " * 50_000}] * 2)
    assert sizes(server) == [1, 1]


def test_a_retry_is_not_cut_again_and_its_time_shrinks_the_next_request(sdk, serve):
    def late(_):
        time.sleep(1.4)
        return response({"code": "DEADLINE_EXCEEDED"}, 504)

    server = serve(late, accept)
    sdk.connect(server.url, timeout=4)
    sdk.ok("upsert_texts", collection="c", texts=texts(64), request_id="r")
    assert (sizes(server)[:3], request_ids(server)[:3]) == ([32, 32, 8], ["r.0", "r.0", "r.1"])


def test_the_wait_for_a_rate_limit_shrinks_nothing(sdk, serve):
    server = serve(response({"code": "RATE_LIMIT_EXCEEDED"}, 429, "Retry-After: 2\r\n"), accept)
    sdk.connect(server.url, timeout=6)
    sdk.ok("upsert_texts", collection="c", texts=texts(64))
    assert sizes(server) == [32, 32, 32]


@pytest.mark.parametrize(("op", "member"), CALLS)
def test_a_repeated_call_is_applied_once_though_its_times_differ(sdk, models, running, request, op, member):
    call = {"collection": "c", member: texts(100), "request_id": request.node.name}
    models.seconds_per_text = 0.01  # The first call is too slow to grow its requests, unlike its replay.
    ids = sdk.ok(op, {"timeout": 3}, **call)["ids"]
    assert sdk.ok(op, **call)["ids"] == ids
    assert len(embedded(models)) == running[0].client().ok("GET", "/collections/c")["vector_count"] == 100
    sdk.fails("Conflict", op, **call | {member: texts(101)[1:]})


@pytest.mark.full
def test_a_slow_model_needs_no_retry(sdk, models):
    models.seconds_per_text = 1 / 50
    sdk.ok("upsert_texts", {"timeout": 4, "retries": 0}, collection="c", texts=texts(250))
    assert embedded(models) == [text["text"] for text in texts(250)]
