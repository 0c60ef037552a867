"""Points that end (rest.md §3 `ttl`, §5 `expiry`): from that moment on nobody sees them, whatever is asked, and later their room is free."""
import time

import pytest

from mcp_client import Mcp
from qdrant_routes import Qdrant

VECTOR = [1, 0]


def now_ms():
    return int(time.time() * 1000)


def ids_of(rows):
    return {str(row["id"]) for row in rows}


# Every way to find a point, and the ids that it shows.
ROADS = {
    "get": lambda c, q: {i for i in c.wanted if c.get(f"/collections/docs/vectors/{i}").status == 200},
    "list": lambda c, q: ids_of(c.ok("GET", "/collections/docs/vectors?limit=1000")["vectors"]),
    "search": lambda c, q: ids_of(c.ok("POST", "/collections/docs/search", {"vector": VECTOR, "limit": 1000})["results"]),
    "text": lambda c, q: ids_of(c.ok("POST", "/collections/docs/search/text", {"query": "honey", "limit": 1000})["results"]),
    "hybrid": lambda c, q: ids_of(c.ok("POST", "/collections/docs/hybrid_search", {
        "query": "honey", "dense_k": 1000, "sparse_k": 1000, "limit": 1000})["results"]),
    "retrieve": lambda c, q: ids_of(q.ok("POST", "/collections/docs/points", {"ids": c.wanted})),
    "scroll": lambda c, q: ids_of(q.ok("POST", "/collections/docs/points/scroll", {"limit": 1000})["points"]),
    "query": lambda c, q: ids_of(q.ok("POST", "/collections/docs/points/query", {"query": VECTOR, "limit": 1000})["points"]),
}
COUNTS = {
    "vector_count": lambda c, q: c.ok("GET", "/collections/docs")["vector_count"],
    "total": lambda c, q: c.ok("GET", "/collections/docs/vectors?limit=1")["total"],
    "count": lambda c, q: q.ok("POST", "/collections/docs/points/count")["count"],
    "points_count": lambda c, q: q.ok("GET", "/collections/docs")["points_count"],
}


def fill(client, count, sealed, shards=2):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": {"shard_count": shards}})
    client.wanted = [f"p{n}" for n in range(count)]
    client.ok("POST", "/collections/docs/points", {"points": [
        {"id": i, "vector": [1, n / count], "payload": {"content": f"honey {n}"}} for n, i in enumerate(client.wanted)]})
    if sealed:
        client.seal("docs")


def end(client, id, at):
    return client.ok("PATCH", f"/collections/docs/vectors/{id}/expiry", {"expires_at": at})


@pytest.mark.parametrize("sealed", [False, True])
def test_nobody_sees_a_point_after_its_end(node, sealed):
    """One ends after the other while all roads are asked in turn: an answer shows what had not ended when it was given, and nothing that had
    ended when it was asked for."""
    client, qdrant = node.client(), Qdrant(node.client())
    fill(client, 60, sealed)
    start = now_ms() + 1500
    ends = {i: start + 50 * n for n, i in enumerate(client.wanted[10:])}
    for i, at in ends.items():
        assert end(client, i, at) == {"id": i, "collection": "docs", "expires_at": at, "status": "updated"}
    if sealed:
        client.seal("docs")
    asked = 0
    while now_ms() < start + 50 * len(ends):
        for name, road in {**ROADS, **COUNTS}.items():
            before = now_ms()
            shown = road(client, qdrant)
            after = now_ms()
            least = {i for i in client.wanted if ends.get(i, after + 1) > after}
            most = {i for i in client.wanted if ends.get(i, before + 1) > before}
            if name in COUNTS:
                assert len(least) <= shown <= len(most), name
            else:
                assert least <= shown <= most, name
            asked += 1
    assert asked > 50
    assert {name: road(client, qdrant) for name, road in ROADS.items()} == {name: set(client.wanted[:10]) for name in ROADS}


def test_an_insert_says_when_its_points_end(node):
    """On every road; the answers tell of the points as if nothing more was written."""
    client, mcp, at = node.client(), Mcp(node.client()), now_ms() + 3000
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": {"shard_count": 2}})

    def pair(what, **more):
        return [{"id": f"{what} ends", "expires_at": at, **more}, {"id": f"{what} stays", **more}, {"id": f"{what} too", "expires_at": None, **more}]

    body = {"points": [*pair("upserted", vector=VECTOR), {"id": "twice", "vector": VECTOR, "expires_at": at}, {"id": "twice", "vector": VECTOR}]}
    again = {"X-Waggle-Request-Id": "one"}
    for _ in range(2):
        told = client.ok("POST", "/collections/docs/points", body, headers=again)
        assert (told["inserted"], told["updated"]) == (4, 1)
    told = client.ok("POST", "/insert", {"collection": "docs", "id": "long", "text": "honey " * 100, "chunk_size": 200, "expires_at": at})
    assert told["vectors_created"] == len(told["vector_ids"]) > 2
    assert client.ok("POST", "/insert", {"collection": "docs", "text": "honey", "expires_at": at})["vectors_created"] == 1
    for path, member, what in (("/insert_texts", "texts", {"text": "honey"}), ("/insert_vectors", "vectors", {"vector": VECTOR}),
                               ("/collections/docs/vectors", "vectors", {"embedding": VECTOR})):
        told = client.ok("POST", path, {"collection": "docs", member: pair(path, **what)})
        assert told["inserted"] == told["count"] == len(told["results"]) == 3, told
    mcp.use("insert_text", collection_name="docs", id="told ends", text="honey", expires_at=at)
    mcp.use("batch_insert_texts", collection_name="docs", texts=pair("texts", text="honey"))
    mcp.use("insert_vectors", collection="docs", vectors=pair("vectors", vector=VECTOR))
    everything = client.ok("GET", "/collections/docs/vectors?limit=1000")["total"]
    assert now_ms() < at and everything > 20
    time.sleep((at - now_ms()) / 1000 + 0.01)
    left = ids_of(client.ok("GET", "/collections/docs/vectors?limit=1000")["vectors"])
    assert len(left) == 13 and "twice" in left and all(id == "twice" or id.endswith(("stays", "too")) for id in left), left
    for path, body in (("/insert", {"text": "honey"}), ("/collections/docs/points", {"points": [{"id": 1, "vector": VECTOR}]})):
        for bad in ("soon", 0, 10 ** 18):
            (body["points"][0] if "points" in body else body)["expires_at"] = bad
            assert client.post(path, {"collection": "docs", **body}).json()["details"]["field"] == "expires_at"


def test_what_has_ended_is_not_there_for_writers(node):
    client = node.client()
    fill(client, 6, False, shards=1)
    for i in client.wanted:
        end(client, i, now_ms() - 1000)
    assert client.get("/collections/docs/vectors/p0").code == "VECTOR_NOT_FOUND"
    assert client.request("PATCH", "/collections/docs/vectors/p0/expiry", {"expires_at": None}).code == "VECTOR_NOT_FOUND"
    assert client.put("/collections/docs/vectors/p1", {"payload": {"n": 1}}).code == "VECTOR_NOT_FOUND"
    assert client.request("DELETE", "/collections/docs/vectors/p2").code == "VECTOR_NOT_FOUND"
    told = client.ok("POST", "/collections/docs/points", {"points": [{"id": "p3", "vector": VECTOR}]})
    assert (told["inserted"], told["updated"]) == (1, 0)
    told = client.ok("POST", "/collections/docs/vectors/delete_by_filter", {"filter": {"must": [{"has_id": ["p4", "p3"]}]}})
    assert told["matched"] == told["deleted"] == 1


def test_their_room_is_free_later(node):
    client = node.client()
    fill(client, 3000, True)
    before = client.ok("GET", "/collections/docs")["size"]["payload_bytes"]
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 1})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": i, "vector": VECTOR, "payload": {"content": "x" * 100}}
                                                              for i in client.wanted[:2500]]})
    limit = time.monotonic() + 30
    while client.ok("GET", "/collections/docs")["size"]["payload_bytes"] >= before / 2:
        assert time.monotonic() < limit
        time.sleep(0.1)
    assert client.ok("GET", "/collections/docs")["vector_count"] == 500
    node.restart()
    client = node.client()
    assert client.ok("GET", "/collections/docs")["vector_count"] == 500
    assert len(client.ok("POST", "/collections/docs/search", {"vector": VECTOR, "limit": 1000})["results"]) == 500


def test_an_age_limit_is_for_what_is_written_from_then_on(node):
    client = node.client()
    fill(client, 2, False, shards=1)
    assert client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 2}) == {"collection": "docs", "ttl_secs": 2, "status": "updated"}
    for i in ("renewed", "changed", "kept", "ended"):
        client.ok("POST", "/collections/docs/points", {"points": [{"id": i, "vector": VECTOR}]})
    client.ok("POST", "/insert", {"collection": "docs", "id": "text", "text": "honey"})
    end(client, "kept", None)
    client.ok("PUT", "/collections/docs/vectors/changed", {"payload": {"n": 1}})  # its end stays
    node.restart()
    client = node.client()
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "renewed", "vector": VECTOR}]})
    assert client.ok("POST", "/collections/docs/ttl", {"ttl_secs": None})["ttl_secs"] is None
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "after", "vector": VECTOR}]})
    time.sleep(2.1)
    left = ids_of(client.ok("GET", "/collections/docs/vectors")["vectors"])
    assert left == {"p0", "p1", "kept", "after"}


def test_a_restart_does_not_bring_them_back(node):
    """Segment files don't know when a row ends."""
    client = node.client()
    fill(client, 20, False)
    for i in client.wanted[:10]:
        end(client, i, now_ms() + 1200)
    client.seal("docs")
    assert node.stop() == 0
    time.sleep(1.3)
    node.start()
    client = node.client()
    assert ids_of(client.ok("POST", "/collections/docs/search", {"vector": VECTOR, "limit": 100})["results"]) == {f"p{n}" for n in range(10, 20)}


@pytest.mark.parametrize("value", [0, -1, "1", 1.5, True, 10 ** 18, "<absent>"])
def test_bad_ends(node, value):
    client = node.client()
    fill(client, 1, False)
    for method, path, member in (("POST", "/collections/docs/ttl", "ttl_secs"), ("PATCH", "/collections/docs/vectors/p0/expiry", "expires_at")):
        told = client.request(method, path, {} if value == "<absent>" else {member: value})
        assert (told.status, told.code) == (400, "VALIDATION_ERROR") and told.json()["details"]["field"] == member
        assert client.request(method, path.replace("docs", "none"), {member: 5 if member == "ttl_secs" else now_ms()}).code == "COLLECTION_NOT_FOUND"
    assert client.request("PATCH", "/collections/docs/vectors/none/expiry", {"expires_at": now_ms()}).code == "VECTOR_NOT_FOUND"
