"""The SDKs' default retries, against a node whose embedding provider is slow or refuses."""

import time

import pytest

from model_server import ModelServer, providers_setting


class SlowModels(ModelServer):
    seconds = 0

    def answer(self, path, body):
        time.sleep(self.seconds)
        return super().answer(path, body)


@pytest.fixture
def models():
    with SlowModels() as server:
        yield server


@pytest.fixture
def start(sdk, make_node, models, tmp_path):
    def start(settings=None, **provider):
        node = make_node(providers_setting(tmp_path, models.embedder(**provider)) | (settings or {})).start()
        node.client().ok("POST", "/collections", {"name": "docs", "embedding_provider": "small"})
        sdk.connect(f"http://127.0.0.1:{node.port}")
        return node

    return start


def test_a_permanent_error_is_not_repeated(sdk, start, models):
    start()
    for refusal in [(401, {}), (429, {"error": {"code": "insufficient_quota"}}), (200, {"data": [{"embedding": [1]}]})]:
        models.calls, models.script = [], [refusal] * 2
        error = sdk.fails("Unavailable", "upsert_points", collection="docs", points=[{"id": "a", "text": "bees"}])
        assert (error["code"], len(models.calls)) == ("NOT_READY", 1)


@pytest.mark.full
def test_a_large_call_is_stored(sdk, start, models):
    node, models.seconds = start(), 0.5
    texts = [{"id": f"t{n}", "text": f"text{n:05} " * 1000} for n in range(500)]
    sdk.ok("upsert_points", collection="docs", points=texts)
    stored = node.client().ok("GET", "/collections/docs")["vector_count"]
    assert stored == sum(len(call["input"]) for call in models.calls) >= 2500


@pytest.mark.full
def test_a_call_that_takes_several_deadlines_is_stored(sdk, start, models):
    node, models.seconds = start({"server.request_timeout_ms": "3000"}, concurrency=1, batch_max=1), 0.25
    sdk.ok("upsert_points", collection="docs", points=[{"id": f"t{n}", "text": f"bee {n}"} for n in range(25)])
    assert node.client().ok("GET", "/collections/docs")["vector_count"] == 25
