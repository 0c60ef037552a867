"""Snapshot requests that meet each other, writes and splits of a distributed collection."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from restore_points import write_large
from spread_collections import groups_of, make_spread, points_of
from test_resharding import EARLY_SPLITS

DOCS = "/collections/docs"


def save(client, state):
    points = [{"id": f"p{n}", "vector": [n, 1], "payload": {"state": state}} for n in range(40)]
    client.ok("POST", f"{DOCS}/points", {"points": points})
    return client.ok("POST", f"{DOCS}/snapshot")["id"]


def states(client):
    return {payload["state"] for _, payload in points_of(client).values()}


@pytest.mark.parametrize("other", ["restore", "delete", "create"])
def test_a_restore_reaches_all_shards_or_none_beside(make_cluster, other):
    cluster = make_cluster(2, **{"cluster.groups": "5"})
    client, second = cluster.nodes[0].client(), cluster.nodes[0].client()
    make_spread(cluster, client, shards=8)
    with ThreadPoolExecutor(1) as pool:
        for turn in range(40):
            old, new = save(client, "old"), save(client, "new")
            restoring = pool.submit(second.post, f"{DOCS}/snapshots/{old}/restore")
            time.sleep(turn % 10 / 4000)
            if other == "restore":
                client.ok("POST", f"{DOCS}/snapshots/{new}/restore")
            elif other == "delete":
                client.ok("DELETE", f"/qdrant{DOCS}/snapshots/{old}")
                assert (restoring.result().status, states(client)) in [(200, {"old"}), (404, {"new"})]
                continue
            else:
                taken = client.ok("POST", f"{DOCS}/snapshot")["id"]
                restoring.result()
                client.ok("POST", f"{DOCS}/snapshots/{taken}/restore")
            assert restoring.result().status == 200 and len(states(client)) == 1


@pytest.mark.full
def test_snapshots_beside_writes_and_splits_have_what_was_acknowledged(make_cluster):
    cluster = make_cluster(**EARLY_SPLITS)
    client, written, saved = cluster.any(), [], {}
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def until_split(step):
        own, deadline = cluster.leader().client(), time.monotonic() + 240
        while len(groups_of(own) or ()) < 4:
            assert time.monotonic() < deadline
            step(own)

    def write(own):
        own.ok("POST", f"{DOCS}/points", {"points": [{"id": f"w{len(written)}", "vector": [1, 1]}]})
        written.append(f"w{len(written)}")
        time.sleep(0.02)

    def snapshot(own):
        before = len(written)
        taken = own.ok("POST", f"{DOCS}/snapshot")["id"]
        saved[taken] = (before, len(written) + 1)
        time.sleep(0.05 * len(saved))  # Sooner or later the copy keeps up.

    def listing(own):
        known = set(saved)
        assert known <= {one["id"] for one in own.ok("GET", f"{DOCS}/snapshots")["snapshots"]}

    with ThreadPoolExecutor(3) as pool:
        running = [pool.submit(until_split, step) for step in (write, snapshot, listing)]
        write_large(client, 50)
    for one in running:
        one.result()
    assert set(written) <= points_of(client).keys() and saved
    for taken, (least, most) in saved.items():
        client.ok("POST", f"{DOCS}/snapshots/{taken}/restore")
        assert set(written[:least]) <= points_of(client).keys() & written <= set(written[:most])
