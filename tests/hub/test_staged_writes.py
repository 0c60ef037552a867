"""Large writes on a shared node are staged in small entries, and still happen whole, once and within the quota."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Disconnected
from spread_collections import points_of
from unsaved_points import metric

DOCS = "/collections/docs"
COUNT = 3000
STAGED = "waggle_staged_writes_total"


def points(mark, count=COUNT, first=0):
    return {"points": [{"id": n, "vector": [n, 1], "payload": {"mark": mark}} for n in range(first, first + count)]}


def marks(client):
    """Of one page, which is one moment's."""
    return [point["payload"].get("mark") for point in client.ok("GET", f"{DOCS}/vectors?limit=1000")["vectors"]]


def counted(client, mark):
    has_mark = {"filter": {"must": [{"key": "mark", "match": {"value": mark}}]}}
    return client.ok("POST", f"/qdrant{DOCS}/points/count", has_mark)["result"]["count"]


def shared(start_world, shards=1, **settings):
    world = start_world(**settings)
    for name in ("birch", "acme"):
        sharding = {"shard_count": shards}
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": sharding})
    return world, world.client("acme")


def test_a_lone_tenant_writes_single_entries(world):
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", f"{DOCS}/points", points(1))
    assert metric(world.service(), STAGED) == 0
    world.client("birch").ok("GET", "/collections")
    client.ok("POST", f"{DOCS}/points", points(2))
    client.ok("POST", f"{DOCS}/points", points(3, 100))
    assert metric(world.service(), STAGED) == 1


@pytest.mark.parametrize("kind", ["upsert", "payload"])
def test_no_read_sees_a_part(start_world, kind):
    world, client = shared(start_world)
    client.ok("POST", f"{DOCS}/points", points(0))

    def write():
        mine = world.client("acme")
        for mark in range(1, 7):
            if kind == "upsert":
                mine.ok("POST", f"{DOCS}/points", points(mark))
            else:
                edit = {"points": list(range(COUNT)), "payload": {"mark": mark}}
                mine.ok("PUT", f"/qdrant{DOCS}/points/payload?wait=true", edit)
            assert counted(mine, mark) == COUNT

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(write)
        while not writing.done():
            seen = marks(client)
            assert len(set(seen)) == 1
            assert counted(client, seen[0]) in (0, COUNT)
            some = client.ok("POST", f"/qdrant{DOCS}/points", {"ids": list(range(COUNT))})["result"]
            assert len({point["payload"]["mark"] for point in some}) == 1
        writing.result()
    assert set(marks(client)) == {6}


@pytest.mark.parametrize("shards", [1, 3])
def test_concurrent_writers_take_turns(start_world, shards):
    world, client = shared(start_world, shards)

    def write(number):
        mine = world.client("acme")
        count = 1000 if number < 3 else 1
        for turn in range(4):
            mine.ok("POST", f"{DOCS}/points", points(turn, count, 1000 * number))

    with ThreadPoolExecutor(6) as pool:
        list(pool.map(write, range(6)))
    assert counted(client, 3) == len(points_of(client)) == 3003
    assert metric(world.service(), STAGED) == 12
    assert client.ok("GET", "/cluster/usage")["vectors"] == 3003


def test_quota_and_request_id(start_world):
    world, client = shared(start_world, **{"quotas.defaults.vector_count": COUNT})
    assert client.post(f"{DOCS}/points", points(1, COUNT + 1)).code == "QUOTA_EXCEEDED"
    assert marks(client) == []
    once = {"X-Waggle-Request-Id": "once"}
    client.ok("POST", f"{DOCS}/points", points(1), once)
    client.ok("POST", f"{DOCS}/points", points(2))
    client.ok("POST", f"{DOCS}/points", points(1), once)
    assert counted(client, 2) == COUNT
    client.ok("POST", f"/qdrant{DOCS}/points/delete?wait=true", {"points": list(range(1, COUNT))})
    assert marks(client) == [2]
    assert client.ok("GET", "/cluster/usage")["vectors"] == 1
    assert metric(world.service(), STAGED) == 5


def test_a_killed_node_has_all_or_nothing(start_world):
    world, client = shared(start_world, **{"durability.stage_writes": "always"})
    began = time.monotonic()
    client.ok("POST", f"{DOCS}/points", points(0))
    seconds = time.monotonic() - began

    def write(mine, mark):
        with contextlib.suppress(Disconnected):
            return mine.ok("POST", f"{DOCS}/points", points(mark))

    for mark in range(1, 5):
        with ThreadPoolExecutor() as pool:
            writing = pool.submit(write, client, mark)
            time.sleep(seconds * (mark + 1) / 5)
            world.node.kill9()
        world.node.start()
        client = world.client("acme")
        assert counted(client, mark) in ((COUNT,) if writing.result() else (0, COUNT))
        assert len(set(marks(client))) == 1
        client.ok("POST", f"{DOCS}/points", points(0))
    assert client.ok("GET", "/cluster/usage")["vectors"] == COUNT


@pytest.mark.parametrize("change", ["replace", "delete"])
def test_a_small_request_about_a_text_of_many_chunks(start_world, change):
    world, client = shared(start_world)
    text = {"collection": "texts", "id": "long", "chunk_size": 64, "chunk_overlap": 0}
    client.ok("POST", "/collections", {"name": "texts", "dimension": 8, "embedding_provider": "bm25"})
    chunks = client.ok("POST", "/insert", {**text, "text": " ".join(f"word{n}" for n in range(6000))})["vector_ids"]
    assert len(chunks) > 512
    before = metric(world.service(), STAGED)
    for _ in range(2):
        if change == "replace":
            client.ok("POST", "/insert", {**text, "text": "short"})
        else:
            client.ok("POST", "/batch_delete", {"collection": "texts", "ids": ["long"]})
        assert metric(world.service(), STAGED) == before + 1
    assert client.ok("GET", "/collections/texts")["vector_count"] == (change == "replace")


def test_large_rows_among_small_ones_are_searchable_at_once(start_world):
    _, client = shared(start_world)
    for turn in range(3):
        texts = [f"turn{turn} row{n} " + "filler " * (10_000 * (n % 2)) for n in range(6)]
        rows = [{"id": n, "vector": [n, 1], "payload": {"content": text}} for n, text in enumerate(texts)]
        client.ok("POST", f"{DOCS}/points", {"points": rows})
        found = client.ok("POST", f"{DOCS}/search/text", {"query": f"turn{turn}", "limit": 10})["results"]
        assert sorted(int(hit["id"]) for hit in found) == list(range(6))


def test_a_graph_commit(start_world):
    world, client = shared(start_world)
    create = "UNWIND range(1, 2000) AS n CREATE (:A {n: n})-[:TO]->(:B {n: n})"
    count = {"query": "MATCH (n) RETURN count(n)"}
    with ThreadPoolExecutor() as pool:
        writes = [pool.submit(world.client("acme").ok, "POST", "/cypher", {"query": create}) for _ in range(2)]
        while not all(write.done() for write in writes):
            assert client.ok("POST", "/cypher", count)["rows"][0][0] % 4000 == 0
        for write in writes:
            write.result()
    assert metric(world.service(), STAGED) >= 2
    world.node.restart()
    pairs = {"query": "MATCH (a:A)-[:TO]->(b:B) WHERE a.n = b.n RETURN count(*)"}
    assert world.client("acme").ok("POST", "/cypher", pairs)["rows"] == [[4000]]


def test_a_long_move_takes_several_entries_and_happens_once(start_world):
    world, client = shared(start_world, **{"quotas.defaults.vector_count": COUNT})
    client.ok("POST", "/collections", {"name": "archive", "dimension": 2})
    client.ok("POST", f"{DOCS}/points", points(1))
    move = {"destination": "archive", "ids": [*map(str, range(COUNT - 1)), "absent"]}
    once = {"X-Waggle-Request-Id": "once"}
    entries = metric(world.service(), "waggle_log_entries_total")
    first = client.ok("POST", f"{DOCS}/vectors/move", move, once)
    assert metric(world.service(), "waggle_log_entries_total") - entries >= COUNT // 256
    assert [row["status"] for row in first["results"]] == ["ok"] * (COUNT - 1) + ["missing_in_src"]
    assert client.ok("POST", f"{DOCS}/vectors/move", move, once) == first
    assert marks(client) == [1]
    assert len(points_of(client, "archive")) == COUNT - 1
    assert client.ok("GET", "/cluster/usage")["vectors"] == COUNT
