"""/collections/{name}/points upserts vectors and texts in one request."""

import time

import pytest

from embedding_server import embedding
from model_server import ModelServer, providers_setting
from test_points_that_end import stats, until

POINTS = "/collections/docs/points"
LONG = " ".join(f"wört{n}" for n in range(200))
OWN = embedding("a vector of the client")
NEVER = 4_000_000_000_000


@pytest.fixture
def models():
    with ModelServer() as server:
        yield server


@pytest.fixture
def client(start_world, models, tmp_path):
    providers = providers_setting(tmp_path, models.embedder(chunk_size=512))
    client = start_world(**providers, **{"quotas.defaults.vector_count": "60"}).client("acme")
    for name in ("docs", "twin"):
        config = {"name": name, "dimension": 64, "embedding_provider": "small", "sharding": {"shard_count": 3}}
        client.ok("POST", "/collections", config)
    return client


def stored(client, name="docs"):
    page = client.ok("GET", f"/collections/{name}/vectors?limit=50")
    assert page["total"] == len(page["vectors"])
    return {point["id"]: (point["data"], point["payload"]) for point in page["vectors"]}


def test_a_mixed_upsert_is_stored_and_metered_once(client, models):
    points = [
        {"id": 7, "vector": OWN, "text": ""},
        {"id": "long", "text": LONG, "payload": {"n": 1}, "expires_at": NEVER},
        {"vector": OWN},
        {"text": "no id"},
        {"id": "both", "vector": OWN, "text": LONG, "payload": {"n": 2}},
    ]
    first, again = (
        client.ok("PUT", POINTS, {"points": points}, headers={"X-Waggle-Request-Id": "once"}) for _ in range(2)
    )
    assert again | {"time": 0} == first | {"time": 0}
    found, ids = stored(client), first["ids"]
    assert (first["inserted"], first["updated"], ids[:2], ids[4]) == (len(found), 0, ["7", "long"], "both")
    assert found.pop("7") == found.pop(ids[2]) == (OWN, {})
    assert found.pop("both") == (OWN, {"n": 2, "content": LONG})
    contents = [payload["content"] for _, payload in found.values()]
    assert [vector for vector, _ in found.values()] == [embedding(text) for text in contents]
    assert sorted(text for call in models.calls for text in call["input"]) == sorted(contents)
    assert found[ids[3]][1] == {"content": "no id"} and max(len(text.encode()) for text in contents) <= 512
    used = stats(client)
    assert (used["embedded_texts"], used["embedded_bytes"]) == (len(contents), len("".join(contents).encode()))
    whole = client.ok("GET", "/collections/docs/vectors/long")
    assert whole["payload"]["content"] == LONG
    now_ms = int(time.time() * 1000)
    client.ok("PUT", POINTS, {"points": [{**point, "expires_at": now_ms} for point in points[:2]]})
    until(lambda: [client.get(f"/collections/docs/vectors/{one}").status for one in ids] == [404, 404, 200, 200, 200])


def test_texts_replace_each_other_as_on_the_text_route(client):
    for options in ({"chunk_size": 128, "chunk_overlap": 0}, {"auto_chunk": False}, {}):
        texts = [{"id": "a", "text": LONG, "payload": {"filename": "a.md", "parent_id": 3}}, {"id": 5, "text": "bee"}]
        client.ok("POST", POINTS, {"points": texts, **options})
        client.ok("POST", "/insert_texts", {"collection": "twin", "texts": texts, **options})
        assert stored(client) == stored(client, "twin")
    assert "a#1" in stored(client)
    client.ok("POST", POINTS, {"points": [{"id": "a", "text": "wax", "vector": OWN}]})
    assert stored(client) == {"a": (OWN, {"content": "wax"}), "5": (embedding("bee"), {"content": "bee"})}
    text, vector = {"id": 5, "text": "comb"}, {"id": 5, "vector": OWN}
    for points, last in (([text, vector], OWN), ([vector, text], embedding("comb"))):
        client.ok("POST", POINTS, {"points": points})
        assert stored(client)["5"][0] == last
    assert "ids" not in client.ok("POST", POINTS, {"points": [vector]})


def test_a_refused_upsert_stores_and_meters_nothing(client, models):
    fine = {"id": "fine", "text": "bee"}
    for bad in (
        {"vector": 64 * [0]},
        {"text": ""},
        {"text": 5},
        {"text": 5, "vector": OWN},
        {"id": "a#1", "text": "wax"},
        {"text": "wax", "sparse": {"indices": [1], "values": [1]}},
        {"text": "wax", "vector": OWN, "payload": {"content": "comb"}},
        {"text": "wax", "payload": {"content": "comb"}},
        {"text": 2 * LONG, "payload": {"overlap_bytes": 3}},
        {"text": 2 * LONG, "payload": {"file_path": 3}},
        {"text": 2 * LONG, "payload": {"parent_id": 3, "source_parent_id": 4}},
        {"id": "neither"},
        "wax",
    ):
        for path in (POINTS, "/collections/new/points"):
            answer = client.post(path, {"points": [fine, bad]})
            assert answer.status == 400 and "(point at index 1)" in answer.json()["message"], (bad, answer)
    assert client.post(POINTS, {"points": [fine, {"vector": [1, 2]}]}).code == "DIMENSION_MISMATCH"
    assert client.post("/collections/new/points?create=false", {"points": [fine]}).status == 404
    assert (models.calls, client.get("/collections/new").status) == ([], 404)
    assert client.post(POINTS, {"points": [fine] + 60 * [{"vector": OWN}]}).code == "QUOTA_EXCEEDED"
    models.script = [(401, {})]
    assert client.post(POINTS, {"points": [{"vector": OWN}, {"text": "wax"}]}).status == 503
    assert (stored(client), stats(client)["embedded_texts"]) == ({}, 0)
    client.ok("POST", "/collections/new/points", {"points": [fine]})
    assert list(stored(client, "new")) == ["fine"]


def test_chunks_keep_the_clients_file_path(client):
    payload = {"filename": "a.md", "file_path": "docs/a.md", "content": LONG}
    client.ok("POST", POINTS, {"points": [{"id": "a", "text": LONG, "payload": payload}]})
    assert client.ok("GET", "/collections/docs/vectors/a")["payload"] == payload


def test_word_hashes_do_not_join_the_clients_vectors(client):
    def upsert(name, *points):
        return client.post(f"/collections/{name}/points", {"points": points})

    own, text = {"id": "a", "vector": [1, 2, 3], "text": "bee"}, {"id": "b", "text": "forgot vector"}
    for name in ("own", "words"):
        client.ok("POST", "/collections", {"name": name, "dimension": 3, "vector_source": "automatic"})
    assert "(point at index 1)" in upsert("own", own, text).json()["message"]
    assert upsert("own", own).status == 200
    assert upsert("own", text).json()["details"]["field"] == "vector"
    assert list(stored(client, "own")) == ["a"]
    assert [upsert("words", one).status for one in ({"text": 2 * LONG}, text, text)] == [200] * 3


def test_a_point_without_vector_and_text_is_told_both_names(client):
    answer = client.post(POINTS, {"points": [{"id": "a", "payload": {"content": "bee"}}]})
    assert answer.status == 400 and answer.json()["message"] == "vector: is required unless the point has a `text`"
