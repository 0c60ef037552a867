"""Snapshots, restores and writes by filter of a collection that needs several steps."""

import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from node import built
from spread_collections import points_of
from waiting import until

COUNT, DOCS = 12_000, "/collections/docs"
MOST = {"must": [{"key": "n", "range": {"gte": 500}}]}


def fill(client, count=COUNT, text="", shards=2):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": {"shard_count": shards}})
    for first in range(0, count, 2000):
        points = [{"id": n, "vector": [n, 1], "payload": {"n": n, "text": text}} for n in range(first, first + 2000)]
        client.ok("POST", f"{DOCS}/points", {"points": points})
    return client


def listed_size(client):
    """The list has the final size from the commit on, which precedes the steps."""
    return client.ok("GET", "/collections")["collections"][0]["vector_count"]


def count(client, key="n"):
    body = {"filter": {"must": [{"key": key, "range": {"gte": 0}}]}, "exact": True}
    return client.ok("POST", f"/qdrant{DOCS}/points/count", body)["result"]["count"]


def test_searches_see_a_restore_whole_or_not_at_all(node):
    client = fill(node.client(), shards=1)  # each shard publishes its view by itself
    before, snapshot = points_of(client), client.ok("POST", f"{DOCS}/snapshot")["id"]
    client.ok("POST", f"/qdrant{DOCS}/points/payload", {"filter": MOST, "payload": {"mark": 1}})
    assert count(client, "mark") == COUNT - 500
    client.ok("POST", f"/qdrant{DOCS}/points/delete", {"filter": MOST})
    seen = [count(client)]
    with ThreadPoolExecutor() as pool:
        restore = pool.submit(node.client().ok, "POST", f"{DOCS}/snapshots/{snapshot}/restore")
        while not restore.done():
            seen.append(count(client))
        restore.result()
    assert count(client) == COUNT
    assert set(seen) <= {500, COUNT}
    assert points_of(client) == before


def test_a_retried_write_by_filter_repeats_its_answer_and_nothing_else(node):
    client = fill(node.client())
    writes = [("bulk_update_metadata", {"patch": {"mark": 1}}, "updated"), ("delete_by_filter", {}, "deleted")]
    for route, more, verb in writes:
        request = ("POST", f"{DOCS}/vectors/{route}", {"filter": MOST, **more}, {"X-Waggle-Request-Id": route})
        first = client.ok(*request)
        assert first[verb] == first["matched"] == len({one["id"] for one in first["results"]}) == COUNT - 500
        client.ok("POST", f"{DOCS}/points", {"points": [{"id": "late", "vector": [1, 1], "payload": {"n": 900}}]})
        assert client.ok(*request)["results"] == first["results"]
        assert points_of(client)["late"][1] == {"n": 900}
        client.ok("DELETE", f"{DOCS}/vectors/late")


def test_the_quota_is_asked_first_and_a_deleted_snapshot_frees_it(make_node):
    node = make_node({"quotas.defaults.storage_bytes": 1_000_000}).start()
    client = fill(node.client())  # about 390,000 bytes
    snapshot = client.ok("POST", f"{DOCS}/snapshot")["id"]
    assert client.post(f"{DOCS}/snapshot").code == "QUOTA_EXCEEDED"
    patch = {"filter": MOST, "patch": {"mark": 1, "text": "x" * 25}, "with_results": False}
    assert client.post(f"{DOCS}/vectors/bulk_update_metadata", patch).code == "QUOTA_EXCEEDED"
    assert count(client, "mark") == 0

    def ctl(*words):
        command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "--yes"]
        return subprocess.run([*command, "collections", *words], check=True, capture_output=True, text=True).stdout

    ctl("delete-snapshot", "docs", snapshot, "--dry-run")
    assert snapshot in ctl("snapshots", "docs")
    ctl("delete-snapshot", "docs", snapshot)
    done = client.ok("POST", f"{DOCS}/vectors/bulk_update_metadata", patch)
    assert (done["updated"], done["results"]) == (COUNT - 500, [])


@pytest.mark.full
def test_a_restore_completes_after_a_kill(node):
    client = fill(node.client(), 30_000, "x" * 1000)
    before, snapshot = points_of(client), client.ok("POST", f"{DOCS}/snapshot")["id"]
    client.ok("POST", f"{DOCS}/vectors/delete_by_filter", {"filter": MOST})
    with ThreadPoolExecutor() as pool:
        pool.submit(node.client().post, f"{DOCS}/snapshots/{snapshot}/restore")
        until(lambda: listed_size(client) > 500, "restore", step=0.005)
        node.kill9()
    client = node.start().client()
    until(lambda: client.get(DOCS).status == 200, "end of the restore")
    assert points_of(client) == before
    assert count(client) == len(before)


def test_readers_see_a_write_by_filter_whole_or_not_at_all(node):
    client = fill(node.client(), shards=1)  # each shard publishes its view and its counters by itself
    writes = [
        ("bulk_update_metadata", {"patch": {"mark": 1}}, "mark", 0, COUNT - 500),
        ("delete_by_filter", {}, "n", COUNT, 500),
    ]
    for route, more, key, before, after in writes:
        with ThreadPoolExecutor() as pool:
            work = pool.submit(node.client().ok, "POST", f"{DOCS}/vectors/{route}", {"filter": MOST, **more})
            while not work.done():
                assert count(client, key) in (before, after)
                assert listed_size(client) in (COUNT, 500)
            work.result()
        assert count(client, key) == after


def test_large_writes_by_filter_and_other_writes_wait_for_each_other(node):
    client = fill(node.client())
    with ThreadPoolExecutor() as pool:
        request = ("POST", f"{DOCS}/vectors/delete_by_filter", {"filter": MOST})
        deletes = [pool.submit(node.client().ok, *request) for _ in range(2)]
        while not all(one.done() for one in deletes):
            client.ok("POST", f"{DOCS}/points", {"points": [{"id": 1, "vector": [1, 1], "payload": {"n": 1}}]})
    assert sorted(one.result()["deleted"] for one in deletes) == [0, COUNT - 500]
    assert count(client) == 500


def test_a_search_that_names_points_sees_no_partial_restore(node):
    client = fill(node.client(), 6000, "x" * 1000, shards=1)

    def put(vectors):
        client.ok("POST", f"{DOCS}/points", {"points": [{"id": n, "vector": v} for n, v in vectors.items()]})

    # By their bytes, 0 is restored first and 999 last.
    put({1: [1, 0], 2: [0, 1], 0: [1, 0], 999: [1, 0]})
    snapshot = client.ok("POST", f"{DOCS}/snapshot")["id"]
    client.ok("POST", f"{DOCS}/vectors/delete_by_filter", {"filter": MOST})
    put({0: [0, 1], 999: [0, 1]})

    def nearest():
        searches = [{"query": n, "filter": {"must": [{"has_id": [1, 2]}]}, "limit": 1} for n in (0, 999)]
        found = client.ok("POST", f"/qdrant{DOCS}/points/query/batch", {"searches": searches})["result"]
        return [one["points"][0]["id"] for one in found]

    assert nearest() == [2, 2]
    with ThreadPoolExecutor() as pool:
        restore = pool.submit(node.client().ok, "POST", f"{DOCS}/snapshots/{snapshot}/restore")
        until(lambda: listed_size(client) == 6000, "restore", step=0.002)
        while not restore.done():
            assert nearest() in ([1, 1], [2, 2])
        restore.result()
    assert nearest() == [1, 1]


@pytest.mark.full
def test_a_committed_delete_by_filter_completes_after_a_kill(node):
    client = fill(node.client(), 30_000, "x" * 1000)
    request = ("POST", f"{DOCS}/vectors/delete_by_filter", {"filter": MOST}, {"X-Waggle-Request-Id": "once"})
    with ThreadPoolExecutor() as pool:
        pool.submit(node.client().ok, *request)
        until(lambda: listed_size(client) < 30_000, "commit", step=0.005)
        node.kill9()
    client = node.start().client()
    until(lambda: client.get(DOCS).status == 200, "end of the delete")
    assert len(points_of(client)) == count(client) == 500
    assert client.ok(*request)["deleted"] == 29_500
