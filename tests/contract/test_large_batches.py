"""Batches that are read beside the workers, and that a shard takes in over several turns."""
import concurrent.futures
import random
import re

import pytest

ROWS, DIMENSION = 800, 256


def points(version):
    return [{"id": n, "vector": [n + 1] * DIMENSION, "payload": {"version": version}} for n in range(ROWS)]


def test_searches_see_a_batch_whole_or_not_at_all(node):
    """Also while segments are built, each of which is a reason for a new view."""
    client = node.client()
    client.ok("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "euclidean"})
    client.ok("POST", "/collections/c/points", {"points": points(0)})

    def versions(asking):
        hits = asking.ok("POST", "/collections/c/search", {"vector": [0] * DIMENSION, "limit": 1000, "include_vectors": False})["results"]
        assert len(hits) == ROWS
        return {hit["payload"]["version"] for hit in hits}

    def write(writer):
        for version in range(1, 25):
            writer.ok("POST", "/collections/c/points", {"points": points(version)})
            assert versions(writer) == {version}

    def save(saver):
        while not writing.done():
            saver.ok("POST", "/collections/c/force-save")

    with concurrent.futures.ThreadPoolExecutor() as threads:
        writing = threads.submit(write, node.client())
        saving = threads.submit(save, node.client())
        while not writing.done():
            assert len(versions(client)) == 1
    writing.result()
    saving.result()
    assert not [event for event in node.log_events() if event["level"] == "error"]


@pytest.mark.parametrize("path", ["/insert_vectors", "/collections/c/points"])
def test_a_large_body_is_refused_as_a_small_one(node, path):
    for padding in ("", " " * 200_000):
        assert node.client().post(path, '{"collection": "c", "points": [' + padding).code == "PARSE_ERROR"
        assert node.client().post(path, '{"collection": "c", "points": 1}' + padding).code == "VALIDATION_ERROR"


def test_a_large_batch_without_ids_is_written_once(node):
    client = node.client(headers={"X-Waggle-Request-Id": "once"})
    body = {"collection": "c", "vectors": [{"vector": point["vector"]} for point in points(0)]}
    for _ in range(2):
        assert client.ok("POST", "/insert_vectors", body)["successful_operations"] == ROWS
    assert client.ok("GET", "/collections/c")["vector_count"] == ROWS


@pytest.mark.parametrize("searched, behind_another, stalls", ((True, False, 1), (False, False, 0), (True, True, 0)))
def test_large_writes_wait_only_for_their_own_graph_and_where_somebody_searches(make_node, searched, behind_another, stalls):
    """These graphs take over ten times as long as the writes. None of those is refused, and small ones don't wait."""
    client = make_node({"server.threads": 2}).start().client()  # one builds
    for name in ("c", "another"):
        client.ok("POST", "/collections", {"name": name, "dimension": 16, "hnsw": {"m": 128, "ef_construction": 4096}})
    chance = random.Random(1)
    rows = [{"vector": chance.choices(range(100), k=16)} for _ in range(17_000)]
    for first in range(0, 9000 if behind_another else 0, 1000):
        client.ok("POST", "/collections/another/search", rows[0])  # or its build would wait for a pause
        client.ok("POST", "/collections/another/vectors", {"vectors": rows[first:first + 1000]})

    def stalls_after(some):
        if searched:
            client.ok("POST", "/collections/c/search", {"vector": [1] * 16})
        client.ok("POST", "/collections/c/vectors", {"vectors": some})
        return int(re.search(r"^waggle_write_stalls_total (\d+)$", client.get("/metrics").text, re.M)[1])

    assert {stalls_after(rows[first:first + 1000]) for first in range(0, 17_000, 1000)} == {0}
    assert stalls_after(rows[:10]) == 0
    assert stalls_after(rows[:100]) == stalls
    assert client.ok("GET", "/collections/c")["vector_count"] == 17_110


@pytest.mark.parametrize("dimension, metadata_bytes, chunks", [(8, 1_000_000, 40_000), (65_536, 1, 40_000), (65_536, 500_000, 400)],
                         ids=["by its metadata", "by its vectors", "by both together"])
def test_a_text_that_grows_beyond_one_write_is_refused(node, dimension, metadata_bytes, chunks):
    """The first two would take 40 and 10 GB. The last packs so well that it once got into the log, which no node could read after that."""
    client = node.client()
    client.ok("POST", "/collections", {"name": "c", "dimension": dimension, "embedding_provider": "bm25"})
    text = {"collection": "c", "text": "bee " * 16 * chunks, "chunk_size": 64, "chunk_overlap": 0, "metadata": {"m": "a" * metadata_bytes}}
    assert client.post("/insert", text).code == "PAYLOAD_TOO_LARGE"
    client.ok("POST", "/insert", {"collection": "c", "text": "bee"})
    node.restart()
    assert node.client().ok("GET", "/collections/c")["vector_count"] == 1


@pytest.fixture
def one_large_point(node):
    client = node.client()
    for name in ("c", "other"):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
    client.ok("POST", "/collections/c/points", {"points": [{"id": n, "vector": [1, 1], "payload": {"n": n}} for n in range(10_000)]})
    client.ok("POST", "/collections/c/points", {"points": [{"id": 1, "vector": [1, 1], "payload": {"large": "a" * 1_000_000}}]})
    return client


@pytest.mark.parametrize("path, body", [
    ("/batch_update", {"collection": "c", "updates": [{"id": 1, "vector": [1, 2]}] * 10_000}),
    ("/batch_update", {"collection": "c", "updates": [{"id": 1, "text": "a"}] * 10_000}),
    ("/collections/c/vectors/copy", {"destination": "other", "ids": [1] * 10_000}),
    ("/collections/c/vectors/bulk_update_metadata", {"filter": {"must": {"key": "n", "range": {"gte": 0}}}, "patch": {"large": "a" * 1_000_000}})],
    ids=["update", "update by text", "copy", "patch"])
def test_a_small_write_that_would_change_10_gb_changes_nothing(node, one_large_point, path, body):
    def state(client):
        return client.ok("GET", "/collections/c/vectors?limit=20")["vectors"], client.ok("GET", "/collections/other")["vector_count"]
    before = state(one_large_point)
    assert one_large_point.post(path, body).code == "PAYLOAD_TOO_LARGE"
    assert state(one_large_point) == before
    node.kill9()
    assert state(node.start().client()) == before


def test_large_writes_that_are_applied_one_after_the_other_all_happen(node, one_large_point):
    """Each fills a batch of the state machine, and the others are committed meanwhile."""
    def write(n):
        updates = [{"id": 1, "vector": [1, 2]}] * 70 + [{"id": 100 + n, "payload": {"done": True}}]
        return node.client().ok("POST", "/batch_update", {"collection": "c", "updates": updates})["updated"]

    with concurrent.futures.ThreadPoolExecutor(6) as threads:
        assert list(threads.map(write, range(6))) == [71] * 6
    assert [one_large_point.ok("GET", f"/collections/c/vectors/{100 + n}")["payload"] for n in range(6)] == [{"done": True}] * 6
