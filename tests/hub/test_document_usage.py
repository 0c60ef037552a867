"""Qdrant's `Document` is embedded by the node's providers, and metered once."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from embedding_server import embedding
from model_server import ModelServer, providers_setting
from qdrant_routes import Qdrant
from test_points_that_end import stats

POINTS = "/collections/docs/points"


@pytest.fixture
def models():
    with ModelServer() as server:
        yield server


@pytest.fixture
def world(start_world, models, tmp_path):
    made = start_world(**providers_setting(tmp_path, models.embedder()))
    Qdrant(made.client("acme")).collection(size=64, distance="Dot", sparse_vectors={"words": {}})
    return made


def point(n, text, model="small"):
    return {"id": n, "vector": {"": {"text": text, "model": model}, "words": {"text": text, "model": "Qdrant/bm25"}}}


def used(world, who="acme"):
    counters = stats(world.client(who))
    return counters["embedded_texts"], counters["embedded_bytes"]


def test_writes_are_metered_once_for_what_they_embed(world, models):
    acme = world.client("acme")
    first = {"must": [{"has_id": [1]}]}
    writes = [
        ("PUT", "", {"points": [point(1, "bee"), {"id": 9, "vector": {}}, point(2, "wäx", "text-small")]}, (2, 7)),
        ("PUT", "", {"points": [point(1, "not stored"), point(3, "comb")], "update_mode": "insert_only"}, (4, 21)),
        ("PUT", "/vectors", {"points": [point(2, "queen")]}, (5, 26)),
        ("PUT", "/vectors", {"points": [point(2, "not stored"), point(1, "drone")], "update_filter": first}, (7, 41)),
        ("POST", "/batch", {"operations": [{"upsert": {"points": [point(9, "nectar")]}}]}, (8, 47)),
    ]
    for n, (method, path, body, total) in enumerate(writes, 1):
        for _ in range(2):
            acme.ok(method, f"/qdrant{POINTS}{path}", body, headers={"X-Waggle-Request-Id": f"write-{n}"})
            assert (len(models.calls), used(world)) == (n, total), body
    stored = Qdrant(acme).ok("POST", f"{POINTS}/scroll", {"with_vector": True})["points"]
    assert [one["vector"][""] for one in stored] == [embedding(text) for text in ("drone", "queen", "comb", "nectar")]
    assert used(world, "birch") == (0, 0)


def test_skipped_points_are_metered_without_a_request_id(world):
    api = Qdrant(world.client("acme"))
    api.upsert((1, embedding("wax")))
    for total in ((2, 7), (4, 14)):
        api.ok("PUT", POINTS, {"points": [point(1, "bee"), point(2, "comb")], "update_mode": "insert_only"})
        assert used(world) == total


def test_a_retry_of_an_unfinished_conditional_write_is_not_metered(world, models):
    Qdrant(world.client("acme")).upsert((1, embedding("wax")))
    body, headers = {"points": [point(1, "bee")], "update_mode": "update_only"}, {"X-Waggle-Request-Id": "once"}
    models.held, deadline = True, time.monotonic() + 20
    with ThreadPoolExecutor() as pool:
        tries = [pool.submit(world.client("acme").ok, "PUT", f"/qdrant{POINTS}", body, headers=headers) for _ in "12"]
        while len(models.calls) < 2 and time.monotonic() < deadline:
            time.sleep(0.01)
        models.go.release(2)
        for one in tries:
            one.result()
    assert (len(models.calls), used(world)) == (2, (1, 3))


def test_a_query_embeds_each_text_once(world, models):
    api = Qdrant(world.client("acme"))
    api.upsert((1, embedding("wax")), (2, embedding("honey")))
    honey = {"text": "honey", "model": "small"}
    assert api.ids("query", {"prefetch": {"query": honey}, "query": honey}) == [2, 1]
    assert ([call["input"] for call in models.calls], used(world)) == ([["honey"]], (1, 5))


def test_a_failed_write_stores_and_meters_nothing(world, models):
    api = Qdrant(world.client("acme"))
    api.collection("narrow", sparse_vectors={"words": {}})
    good = {"points": [point(1, "bee")]}
    api.refused("PUT", "/collections/narrow/points", good, code="DIMENSION_MISMATCH")
    api.refused("PUT", POINTS, {"points": [point(1, "bee"), point(2, "wax", "large")]}, code="UNSUPPORTED_MODEL")
    api.refused("PUT", POINTS, {"points": [{"id": 1, "vector": {"text": "a", "model": "small", "options": {"a": 1}}}]})
    Qdrant(world.client("birch")).refused("PUT", POINTS, good, 404, "COLLECTION_NOT_FOUND")
    assert models.calls == []
    models.script = [(401, {})]
    api.refused("PUT", POINTS, good, 503, "NOT_READY")
    assert (api.ids("scroll", {}), used(world)) == ([], (0, 0))
