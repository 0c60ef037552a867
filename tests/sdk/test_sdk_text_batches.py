"""Every SDK sends texts in small requests, and can repeat a call."""

import pytest

from model_server import ModelServer, providers_setting
from node import Node
from scripted_http import response


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with ModelServer() as models:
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
    models.calls = []
    return models


def texts(count):
    return [{"text": f"bee {n}"} for n in range(count)]


def embedded(models):
    return [text for call in models.calls for text in call["input"]]


def accept(request):
    return response({"results": [{"status": "ok", "id": "a"} for _ in request.body["points"]]})


@pytest.mark.parametrize(
    ("point", "count", "sizes"),
    [
        ({"text": "wax " * 25_000}, 5, [2, 2, 1]),
        ({"text": "wax " * 100_000}, 2, [1, 1]),
        ({"text": "wax " * 25_000, "vector": [1]}, 5, [5]),
        ({"text": "wax"}, 600, [500, 100]),
    ],
    ids=["long", "beyond-the-limit", "beside-a-vector", "short"],
)
def test_a_request_has_at_most_256_kib_to_embed(sdk, serve, point, count, sizes):
    server = serve(accept)
    sdk.connect(server.url)
    sdk.ok("upsert_points", collection="c", points=[point] * count, request_id="r")
    sent = [(request.headers["X-Waggle-Request-Id"], len(request.body["points"])) for request in server.requests]
    assert sent == [(f"r.{number}", size) for number, size in enumerate(sizes)]


def test_a_repeated_call_is_applied_once(sdk, models, running, request):
    call = {"collection": "c", "points": texts(100), "batch_size": 40, "request_id": request.node.name}
    ids = sdk.ok("upsert_points", **call)["ids"]
    assert sdk.ok("upsert_points", **call)["ids"] == ids
    assert len(embedded(models)) == running[0].client().ok("GET", "/collections/c")["vector_count"] == 100
    sdk.fails("Conflict", "upsert_points", **call | {"points": texts(101)[1:]})
