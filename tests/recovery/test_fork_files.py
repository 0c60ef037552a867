"""A fork shares its source's files, and neither collection depends on the other."""

import shutil
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest

from client import Disconnected
from cluster_nodes import Cluster
from disk_usage import stored_bytes
from node import TENANT
from shared_vectors import RAW_BYTES, check, damage, fill, links, logged, random_rows, write

FORK = "/collections/docs/fork"
ENCRYPTED = {
    "hub.tenant_isolation": "storage",
    "tenancy.encryption.enabled": "true",
    "tenancy.encryption.key_command": "printf %064d 7",
}


def compact(node):
    client = node.client()
    client.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not client.ok("GET", "/cluster/compaction")["running"])


def filled(node):
    rows = fill(node.client())
    compact(node)
    assert links(node)
    return rows


def inodes(node):
    return [file.stat().st_ino for file in node.segment_files()]


def promote(client, fork):
    """The helpers read `docs`."""
    client.ok("DELETE", "/collections/docs?purge=true")
    client.ok("POST", f"/collections/{fork}/rename", {"new_name": "docs"})


@pytest.mark.parametrize("settings", [{}, ENCRYPTED], ids=["plain", "encrypted"])
def test_forks_write_no_vectors_and_outlive_their_sources(make_node, settings):
    node = make_node(settings).start()
    rows, client = filled(node), node.client()
    before, (inode,) = stored_bytes(node), inodes(node)
    assert client.ok("POST", FORK, {"new_name": "first"})["vector_count"] == len(rows)
    client.ok("POST", "/collections/first/fork", {"new_name": "second"})
    query = {"vector": rows[7].tolist(), "limit": 10}
    hits = [client.ok("POST", f"/collections/{name}/search", query)["results"] for name in ("docs", "second")]
    assert hits[0] == hits[1]
    assert inodes(node) == [inode] * 3
    assert stored_bytes(node) - before < RAW_BYTES / 4

    client.ok("DELETE", "/collections/first?purge=true")
    promote(client, "second")
    Cluster.wait_until(lambda: len(links(node)) == 1, 120)
    node.kill9()
    client = node.start().client()
    check(client, rows)
    assert inodes(node) == [inode]
    client.ok("DELETE", "/collections/docs?purge=true")
    Cluster.wait_until(lambda: stored_bytes(node) < RAW_BYTES / 4, 120)


def test_each_side_keeps_its_points_when_the_other_rewrites_the_file(node):
    rows, client = filled(node), node.client()
    client.ok("POST", FORK, {"new_name": "fork"})
    changed = random_rows(2, 2000)
    write(client, changed)
    client.seal("docs")
    compact(node)
    check(client, rows | changed)
    promote(client, "fork")
    check(client, rows)
    write(client, changed := random_rows(3, 2000))
    client.seal("docs")
    compact(node)
    assert not [file for file in node.segment_files() if "-c0" in file.name]
    check(node.restart().client(), rows | changed)


def test_points_that_were_deleted_before_the_fork_leave_its_files(node):
    rows, client = filled(node), node.client()
    deleted = {n: rows.pop(n) for n in (5, 4000)}
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [f"p{n}" for n in deleted]})
    client.ok("POST", FORK, {"new_name": "fork"})
    promote(client, "fork")
    found = client.ok("POST", "/collections/docs/search", {"vector": deleted[5].tolist(), "limit": 1})["results"]
    assert found[0]["id"] != "p5"
    compact(node)
    assert not any(deleted[5].tobytes() in file.read_bytes() for file in node.segment_files())
    check(client, rows)


def test_a_fork_is_scrubbed_backed_up_repaired_and_rebuilt_like_any_collection(node):
    rows, client = filled(node), node.client()
    client.ok("POST", FORK, {"new_name": "fork"})
    promote(client, "fork")
    client.ok("POST", "/cluster/scrub")
    Cluster.wait_until(lambda: not client.ok("GET", "/cluster/scrub")["running"])
    assert not [event for event in node.log_events() if event["level"] in ("warn", "error") and "file" in event]
    node.stop()
    damage(node, rows[230], 65536)
    check(node.start().client(), rows)
    assert logged(node, "damaged vectors were recovered from parity")
    node.kill9()
    shutil.rmtree(node.data_dir / TENANT)
    check(node.start().client(), rows)


def fill_for_many_steps(client):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "sharding": {"shard_count": 2}})
    for first in range(0, 12_000, 3000):
        points = [{"id": f"p{n:05}", "vector": [1, n], "payload": {}} for n in range(first, first + 3000)]
        client.ok("POST", "/collections/docs/points", {"points": points})


def test_a_fork_indexes_what_its_source_had_not_without_a_search(node):
    client = node.client()
    fill_for_many_steps(client)
    client.ok("POST", FORK, {"new_name": "fork"})
    client.ok("DELETE", "/collections/docs?purge=true")
    Cluster.wait_until(lambda: list(node.data_dir.glob(f"{TENANT}/*2/*/*-m16-*.segment")))


def test_a_running_fork_is_cancelled_by_its_deletion_or_else_kept(node):
    client = node.client()
    fill_for_many_steps(client)
    with ThreadPoolExecutor(1) as pool:
        forking = pool.submit(node.client().post, FORK, {"new_name": "fork"})
        while (deleted := client.delete("/collections/fork")).status == 404:
            pass
    restored = client.post("/deleted_collections/fork/restore")
    if deleted.json()["restorable_seconds"] == 0:
        assert (forking.result().status, restored.status) == (409, 404)
    else:
        assert restored.json()["vector_count"] == 12_000
    client.ok("POST", FORK, {"new_name": "again"})


@pytest.mark.parametrize("crashes", [False, True])
def test_a_fork_under_writes_is_of_one_moment(node, crashes):
    client = node.client()
    fill_for_many_steps(client)
    ids, acknowledged, forked = [f"p{n:05}" for n in range(0, 12_000, 600)], [0], {}

    def write_round(writer, number):
        points = [{"id": one, "vector": [2, number], "payload": {"round": number}} for one in ids]
        writer.ok("POST", "/collections/docs/points", {"points": points})
        acknowledged[0] = number

    def keep_writing():
        writer = node.client()
        while len(forked) < 4:
            write_round(writer, acknowledged[0] + 1)

    def fork(name):
        least = acknowledged[0]
        node.client().ok("POST", FORK, {"new_name": name})
        forked[name] = least

    write_round(client, 1)
    with ThreadPoolExecutor(5) as pool:
        running = [pool.submit(keep_writing), *(pool.submit(fork, f"fork{n}") for n in range(4))]
        if crashes:
            Cluster.wait_until(lambda: len(client.ok("GET", "/collections")["collections"]) > 2)
            node.kill9()
        for one in running:
            assert one.exception() is None or (crashes and isinstance(one.exception(), (Disconnected, OSError)))
    client = node.start().client() if crashes else client
    names = {one["name"] for one in client.ok("GET", "/collections")["collections"]} - {"docs"}
    assert len(names) >= 2
    assert names >= forked.keys()
    for name in names:
        rounds = {client.ok("GET", f"/collections/{name}/vectors/{one}")["payload"]["round"] for one in ids}
        assert len(rounds) == 1
        assert min(rounds) >= forked.get(name, 1)
        everything = client.ok("POST", f"/qdrant/collections/{name}/points/scroll", {"limit": 12_000})
        assert np.unique([point["id"] for point in everything["result"]["points"]]).size == 12_000
