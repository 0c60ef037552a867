"""A settled collection has its vectors on disk once, and loses none to merges, restarts or a damaged block."""

import shutil

import numpy as np
import pytest

from cluster_nodes import Cluster
from disk_usage import stored_bytes
from node import TENANT
from qdrant_routes import Qdrant
from shared_vectors import RAW_BYTES, ROWS, check, damage, fill, links, logged, random_rows, wait_until_shared, write

SETTING = "durability.store_vectors_once"


def compact(node):
    client = node.client()
    client.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not client.ok("GET", "/cluster/compaction")["running"])


@pytest.fixture
def rows(node):
    written = fill(node.client())
    compact(node)
    assert links(node)
    return written


def test_existing_data_shrinks_without_a_request_and_can_be_stored_twice_again(make_node):
    node = make_node({SETTING: "false"}).start()
    rows = fill(node.client())
    compact(node)
    assert stored_bytes(node) > 2 * RAW_BYTES
    del node.settings[SETTING]
    node.restart()
    Cluster.wait_until(lambda: stored_bytes(node) < 1.15 * RAW_BYTES, 120)
    node.kill9()
    check(node.start().client(), rows)
    node.settings[SETTING] = "false"
    node.restart()
    Cluster.wait_until(lambda: not links(node), 120)
    node.kill9()
    shutil.rmtree(node.data_dir / TENANT)
    check(node.start().client(), rows)


def test_merges_and_deletes_free_the_replaced_file(node, rows):
    client = node.client()
    snapshot = Qdrant(client).ok("POST", "/collections/docs/snapshots")["name"]
    changed = random_rows(2, 1000)
    write(client, changed)
    client.seal("docs")
    check(client, rows | changed)
    wait_until_shared(node)
    node.kill9()
    client = node.start().client()
    check(client, rows | changed)
    Qdrant(client).ok("PUT", "/collections/docs/snapshots/recover", {"location": snapshot})
    check(client, rows)
    client.ok("DELETE", "/collections/docs?purge=true")
    client.ok("DELETE", f"/collections/docs/snapshots/{snapshot}")
    Cluster.wait_until(lambda: stored_bytes(node) < RAW_BYTES / 10, 120)


def test_lost_segment_files_are_rebuilt(node, rows):
    node.kill9()
    shutil.rmtree(node.data_dir / TENANT)
    check(node.start().client(), rows)


def test_a_copy_of_the_directory_without_hard_links_shrinks_again(node, rows):
    node.stop()
    shutil.copytree(node.data_dir.rename(node.directory / "original"), node.data_dir)
    check(node.start().client(), rows)
    wait_until_shared(node)
    check(node.client(), rows)


def test_a_damaged_block_is_recovered_from_parity(node, rows):
    node.stop()
    damage(node, rows[230], 65536)
    check(node.start().client(), rows)
    assert node.logged("damaged vectors were recovered from parity")
    node.client().seal("docs")
    compact(node)
    check(node.restart().client(), rows)
    assert not logged(node, "damaged vectors were recovered from parity")


def test_lost_vectors_are_named_and_can_be_written_again_or_deleted(node, rows):
    node.stop()
    damage(node, rows[0], 1 << 20)
    client = node.start().client()
    for refused in (
        client.post("/collections/docs/search", {"vector": rows[0].tolist()}),
        client.get("/collections/docs/vectors/p1"),
        client.request("PATCH", "/collections/docs/vectors/p1/expiry", {"expires_at": None}),
        client.post("/update", {"collection": "docs", "id": "p1", "metadata": {"new": 1}}),
        client.post("/qdrant/collections/docs/points/payload?wait=true", {"points": ["p1"], "payload": {"new": 1}}),
        client.post("/qdrant/collections/docs/snapshots"),
    ):
        assert refused.status == 503, refused
        assert ".vectors" not in refused.text
    assert client.ok("GET", "/collections/docs")["status"] == "degraded"
    assert [event["file"] for event in node.logged("vectors in a file are damaged")] == [str(links(node)[0])]
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [f"p{n}" for n in range(100, 200)]})
    rows = {n: row for n, row in rows.items() if not 100 <= n < 200}
    write(client, {n: row for n, row in rows.items() if n < 500})
    Cluster.wait_until(lambda: client.post("/collections/docs/search", {"vector": rows[0].tolist()}).status == 200)
    check(client, rows)
    Cluster.wait_until(lambda: client.put("/collections/docs/vectors/p1", {"payload": {"new": 1}}).status == 200)


def test_named_vectors_and_multivectors(node):
    api, random = Qdrant(node.client()), np.random.default_rng(1)
    shapes = {"z": (64,), "": (32,), "a": (48,), "tokens": (3, 16)}
    vectors = {name: {"size": shape[-1], "distance": "Dot"} for name, shape in shapes.items()}
    vectors["tokens"]["multivector_config"] = {"comparator": "max_sim"}
    api.ok("PUT", "/collections/docs", {"vectors": vectors})
    points = [
        {name: random.normal(size=shape).astype("<f4") for name, shape in shapes.items() if random.random() < 0.8}
        | {"z": random.normal(size=64).astype("<f4")}
        for _ in range(ROWS)
    ]
    for first in range(0, ROWS, 600):
        batch = [{"id": n, "vector": {k: v.tolist() for k, v in points[n].items()}} for n in range(first, first + 600)]
        api.ok("PUT", "/collections/docs/points", {"points": batch})
    api.client.seal("docs")
    compact(node)
    node.stop()
    assert sum(file.stat().st_size for file in node.data_dir.glob("_node/kv/*.sst")) < 120 * ROWS
    shutil.rmtree(node.data_dir / TENANT)
    wanted = {"ids": list(range(0, ROWS, 10)), "with_vector": True}
    found = Qdrant(node.start().client()).ok("POST", "/collections/docs/points", wanted)
    shown = [{name: np.array(vector, "<f4") for name, vector in one["vector"].items()} for one in found]
    np.testing.assert_equal(shown, points[::10])
