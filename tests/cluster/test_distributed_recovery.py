"""Point-in-time recovery and snapshots of collections that are distributed, split and resharded."""

import os
import secrets
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster_nodes import Cluster
from restore_points import RECOVERY, await_window, moment, restored, window, write_large
from spread_collections import groups_of, make_spread, points_of
from test_encryption_on_nodes import encrypted
from test_erasure import erase, traces
from test_resharding import EARLY_SPLITS, SMALL_SHARDS
from test_spread import COMPARED, annexes, some
from test_tenant_moves import assert_alike

DOCS = "/collections/docs"


def await_shards(client, count):
    Cluster.wait_until(lambda: len(groups_of(client) or ()) == count, 120)


def change(client, turn):
    """Inserts, overwrites and deletes."""
    points = [{"id": f"p{n}", "vector": [n, 1], "payload": {"turn": turn}} for n in range(5 * turn, 5 * turn + 20)]
    client.ok("POST", f"{DOCS}/points", {"points": points})
    client.ok("DELETE", f"{DOCS}/vectors/p{5 * turn}")


def live_through_splits(client):
    """Returns moments of a collection with one, two and four shards."""
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    await_window(client)
    moments = []
    for large, shards in ((1, 0), (25, 2), (50, 4)):
        write_large(client, large, shards)
        await_shards(client, shards)
        for _ in range(2):
            change(client, len(moments))
            moments.append(moment(client))
    return moments


def test_it_is_restored_across_splits_a_deletion_and_a_failover(make_cluster):
    cluster = make_cluster(**RECOVERY, **EARLY_SPLITS)
    moments = live_through_splits(cluster.any())
    cluster.any().ok("DELETE", DOCS)
    cluster.leader().kill9()
    client = cluster.any()
    await_window(client)
    for mark, points in moments:
        assert restored(client, lsn=mark["lsn"]) == points
    mark, points = moments[-1]
    assert client.ok("POST", "/hub/backups/restore", {"at": mark["at"]})["success"]
    await_shards(client, 4)
    assert points_of(client) == points


def test_snapshots_follow_both_splits_and_are_billed_as_before(company):
    client = company(**SMALL_SHARDS).client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    saved = {client.ok("POST", f"{DOCS}/snapshot")["id"]: {}}
    client.ok("POST", f"{DOCS}/points", some(0, 2100))  # more than one page

    def used():
        return client.ok("GET", "/cluster/usage")["storage"]["used_bytes"]

    for large, shards in ((25, 2), (50, 4)):
        change(client, shards)
        saved[client.ok("POST", f"{DOCS}/snapshot")["id"]] = points_of(client)
        listed = client.ok("GET", f"{DOCS}/snapshots")
        write_large(client, large)
        billed = used()
        await_shards(client, shards)
        assert (client.ok("GET", f"{DOCS}/snapshots"), used()) == (listed, billed)
    for snapshot, points in reversed(saved.items()):
        client.ok("POST", f"{DOCS}/snapshots/{snapshot}/restore")
        assert points_of(client) == points
        client.ok("DELETE", f"/qdrant{DOCS}/snapshots/{snapshot}")
    assert used() == 0


@pytest.mark.full
def test_snapshots_are_taken_and_deleted_during_splits(company):
    world = company(**RECOVERY, **SMALL_SHARDS, **COMPARED)
    client, saved, turn = world.client("acme"), [], 0
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    write_large(client, 50)
    while len(groups_of(client) or ()) < 4:
        assert turn < 100
        turn += 1
        change(client, turn)
        saved.append((client.ok("POST", f"{DOCS}/snapshot")["id"], points_of(client)))
        if len(saved) > 2:
            client.ok("DELETE", f"/qdrant{DOCS}/snapshots/{saved.pop(1)[0]}")
        time.sleep(0.05 * turn)  # Sooner or later the copy keeps up.
    assert {one["id"] for one in client.ok("GET", f"{DOCS}/snapshots")["snapshots"]} == set(dict(saved))
    for snapshot, points in saved:
        client.ok("POST", f"{DOCS}/snapshots/{snapshot}/restore")
        assert points_of(client) == points
    assert_alike(world.cluster)


@pytest.mark.full
def test_encrypted_history_outlives_the_cleanup_of_old_shards_and_an_overwrite(company, tmp_path):
    world = company(**RECOVERY, **SMALL_SHARDS, **COMPARED, **encrypted(tmp_path))
    client = world.client("acme")
    moments = live_through_splits(client)
    # The cleanup is a change of its own.
    world.cluster.wait_until(lambda: window(client)["latest"] != moments[-1][0], 180)
    snapshot = client.ok("POST", f"{DOCS}/snapshot")["id"]
    assert client.ok("POST", "/hub/backups/restore", {"lsn": moments[2][0]["lsn"], "overwrite": True})["success"]
    await_shards(client, 2)
    assert points_of(client) == moments[2][1]
    client.ok("POST", f"{DOCS}/snapshots/{snapshot}/restore")
    assert points_of(client) == moments[-1][1]
    for mark, points in moments:
        assert restored(client, lsn=mark["lsn"]) == points
    assert_alike(world.cluster)


@pytest.mark.full
def test_a_restore_point_has_each_clients_writes_without_a_gap(make_cluster):
    cluster, done, acknowledged = make_cluster(**RECOVERY, **EARLY_SPLITS), threading.Event(), [0, 0, 0]
    client, seen = cluster.any(), []
    make_spread(cluster, client, shards=2)
    await_window(client)

    def write(lane):
        own = cluster.nodes[lane].client()
        while not done.is_set():
            point = {"id": f"{lane}-{acknowledged[lane]}", "vector": [1, 1]}
            own.ok("POST", f"{DOCS}/points", {"points": [point]})
            acknowledged[lane] += 1

    def is_resharded():
        resharded = len(groups_of(client)) == 4
        seen.append((list(acknowledged), window(client)["latest"]["lsn"], list(acknowledged)))
        return resharded

    with ThreadPoolExecutor(3) as pool:
        writers = pool.map(write, range(3))
        try:
            write_large(client, 50)
            cluster.wait_until(is_resharded, 120)
        finally:
            done.set()
        list(writers)
    for before, lsn, after in seen[:: -1 - len(seen) // 8]:
        ids = restored(client, lsn=lsn)
        for lane in range(3):
            numbers = sorted(int(name[2:]) for name in ids if name.startswith(f"{lane}-"))
            assert numbers == list(range(len(numbers))) and before[lane] <= len(numbers) <= after[lane] + 1


@pytest.mark.full
def test_the_limit_counts_the_shards_history_but_not_their_deletion(make_cluster):
    cluster = make_cluster(**RECOVERY, **{"backup.pitr.max_mb_per_user": 2})
    client, at = cluster.any(), {}
    make_spread(cluster, client, shards=2)
    await_window(client)
    for turn, count in enumerate((60, 24, 24, 24)):
        write_large(client, count, turn)
        mark, points = moment(client)
        at[mark["lsn"]] = points
    *_, expired, earliest, _ = at
    cluster.wait_until(lambda: window(client)["earliest"]["lsn"] == earliest)
    time.sleep(3)  # The shards trim, but not too much.
    client.ok("DELETE", DOCS)
    time.sleep(3)  # The deletion moves nothing.
    assert client.post("/hub/backups/restore", {"lsn": expired}).code == "VALIDATION_ERROR"
    assert restored(client, lsn=earliest) == at[earliest]


@pytest.mark.full
def test_erasure_removes_the_shards_that_the_window_keeps(company):
    world = company(**RECOVERY, **SMALL_SHARDS)
    cluster, client, secret = world.cluster, world.client("acme"), secrets.token_hex(8)
    make_spread(cluster, client, shards=2)
    await_window(client)
    for x in (1, 2):
        client.ok(
            "POST", f"{DOCS}/points", {"points": [{"id": f"id-{secret}-{n}", "vector": [x, 1]} for n in range(50)]}
        )
    client.seal("docs")
    mark, points = moment(client)
    client.ok("DELETE", f"{DOCS}?purge=true")
    cluster.wait_until(lambda: not any(annexes(node, world) for node in cluster.nodes))
    assert restored(client, lsn=mark["lsn"]) == points
    erase(world)
    cluster.wait_until(lambda: not traces(world, secret))
    assert window(client)["earliest"] is None


def restart_with(cluster, settings):
    for node in cluster.nodes:
        node.settings |= settings
        node.restart()
    return cluster.any()


@pytest.mark.full
def test_the_window_covers_existing_shards_whenever_it_is_enabled(make_cluster):
    cluster = make_cluster()
    make_spread(cluster, cluster.any())
    for turn in (0, 2):
        change(cluster.any(), turn)
        client = restart_with(cluster, RECOVERY)
        await_window(client)
        points = points_of(client)
        change(client, turn + 1)
        assert restored(client, lsn=window(client)["earliest"]["lsn"]) == points
        restart_with(cluster, {"backup.pitr.enabled": "false"})
        cluster.wait_until(lambda: cluster.any().get("/hub/restore-points").json().get("window_hours") == 0)


@pytest.mark.full
def test_vectors_that_are_stored_once_outlive_their_segments(make_cluster):
    count = 10_000
    cluster = make_cluster(**RECOVERY, **{"cluster.groups": 3, "limits.shard_split_points": count})
    client = cluster.any()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 16, "metric": "euclidean"})
    await_window(client)

    def write(first, turn):
        points = [{"id": n, "vector": [n] + [turn] * 15} for n in range(first, first + 1000)]
        client.ok("POST", f"{DOCS}/points", {"points": points})

    def has_files(suffix):
        return any(
            name.endswith(suffix) for node in cluster.nodes for _, _, names in os.walk(node.data_dir) for name in names
        )

    def compact():
        for own in (node.client() for node in cluster.nodes):
            own.ok("POST", "/cluster/compaction")
            cluster.wait_until(lambda own=own: not own.ok("GET", "/cluster/compaction")["running"])

    for first in range(0, count, 1000):
        write(first, 1)
    client.seal("docs")
    compact()
    assert has_files(".vectors") and has_files(".segment")
    moments, snapshot = [moment(client)], client.ok("POST", f"{DOCS}/snapshot")["id"]
    write(count - 500, 2)
    await_shards(client, 2)
    client.seal("docs")
    compact()
    moments.append(moment(client))
    client.ok("POST", f"{DOCS}/snapshots/{snapshot}/restore")  # It is large, so it goes in steps.
    moments.append(moment(client))
    assert moments[2][1] == moments[0][1]
    client.ok("DELETE", f"{DOCS}?purge=true")
    cluster.wait_until(lambda: not has_files(".segment"))
    compact()
    await_window(restart_with(cluster, {}))
    for mark, points in moments:
        assert restored(cluster.any(), lsn=mark["lsn"]) == points
