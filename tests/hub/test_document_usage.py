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
        ("PUT", "", {"points": [point(1, "not stored"), point(3, "comb")], "update_mode": "insert_only"}, (3, 11)),
        ("PUT", "/vectors", {"points": [point(2, "queen")]}, (4, 16)),
        ("PUT", "/vectors", {"points": [point(2, "not stored"), point(1, "drone")], "update_filter": first}, (5, 21)),
        ("POST", "/batch", {"operations": [{"upsert": {"points": [point(9, "nectar")]}}]}, (6, 27)),
    ]
    for n, (method, path, body, total) in enumerate(writes, 1):
        for _ in range(2):
            acme.ok(method, f"/qdrant{POINTS}{path}", body, headers={"X-Waggle-Request-Id": f"write-{n}"})
            assert (len(models.calls), used(world)) == (n, total), body
    stored = Qdrant(acme).ok("POST", f"{POINTS}/scroll", {"with_vector": True})["points"]
    assert [one["vector"][""] for one in stored] == [embedding(text) for text in ("drone", "queen", "comb", "nectar")]
    assert used(world, "birch") == (0, 0)


def test_skipped_points_are_not_metered_without_a_request_id(world):
    api = Qdrant(world.client("acme"))
    api.upsert((1, embedding("wax")))
    for _ in range(2):
        api.ok("PUT", POINTS, {"points": [point(1, "bee"), point(2, "comb")], "update_mode": "insert_only"})
        assert used(world) == (1, 4)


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


def test_a_conditional_write_that_cannot_be_completed_pays_for_what_it_stores(start_world, models, tmp_path):
    world = start_world(**providers_setting(tmp_path, models.embedder()), **{"durability.request_ids_mb": "1"})
    acme = world.client("acme")
    Qdrant(acme).collection(size=64, distance="Dot", sparse_vectors={"words": {}})
    acme.ok("POST", "/collections", {"name": "filler", "dimension": 1})

    def fill(request_id, count):
        body = {"points": [{"id": f"{n:0200}", "vector": [1]} for n in range(count)]}
        return acme.post("/collections/filler/points", body, headers={"X-Waggle-Request-Id": request_id}).status

    def write(n):
        body = {"points": [point(n, "bee")], "update_mode": "insert_only"}
        return acme.put(f"/qdrant{POINTS}", body, headers={"X-Waggle-Request-Id": f"write-{n}"}).status

    assert write(0) == 200
    assert [fill(f"fill-{n}", 1000) for n in range(7)][-1] == 429  # no room is left for the id that completes a write
    assert write(1) == 429
    stored = len(Qdrant(acme).ids("scroll", {}))
    assert used(world) == (stored, 3 * stored)


def test_a_conditional_write_pays_once_before_it_stores_unless_its_points_exceed_the_quota(
    start_world, models, tmp_path
):
    limits = {"hub.paths.get_quota": "", "quotas.defaults.vector_count": "2", "quotas.defaults.storage_bytes": "2000"}
    world = start_world(**providers_setting(tmp_path, models.embedder()), **limits)
    acme = world.client("acme")
    api = Qdrant(acme)
    api.ok("PUT", "/collections/docs", {"vectors": {"text": {"size": 64, "distance": "Dot"}}})
    api.upsert((1, {}), (2, {}, {"filler": "x" * 1850}))

    def write(path, n, **condition):
        body = {"points": [{"id": n, "vector": {"text": {"text": "bee", "model": "small"}}}], **condition}
        return acme.put(f"/qdrant{POINTS}{path}", body, headers={"X-Waggle-Request-Id": f"write-{n}"})

    assert (write("", 3, update_mode="insert_only").code, used(world)) == ("QUOTA_EXCEEDED", (0, 0))
    # That this one does not fit shows only after it has paid.
    first = {"must": [{"has_id": [1]}]}
    assert (write("/vectors", 1, update_filter=first).code, used(world)) == ("QUOTA_EXCEEDED", (1, 3))
    api.ok("POST", f"{POINTS}/delete", {"points": [2]})
    assert (write("/vectors", 1, update_filter=first).status, used(world), len(models.calls)) == (200, (1, 3), 2)
    assert api.ok("GET", f"{POINTS}/1")["vector"] == {"text": embedding("bee")}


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
