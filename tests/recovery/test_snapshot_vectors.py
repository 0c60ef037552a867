"""A snapshot refers to the vectors in its collection's files, and keeps them when those are replaced."""

import shutil

import pytest

from backup_steps import new_master_key
from cluster_nodes import Cluster
from disk_usage import stored_bytes
from node import TENANT
from shared_vectors import RAW_BYTES, check, damage, fill, links, random_rows, wait_until_shared, write

DOCS = "/collections/docs"


def compact(client):
    client.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not client.ok("GET", "/cluster/compaction")["running"])


def with_snapshot(node):
    client = node.client()
    rows = fill(client)
    compact(client)
    before = stored_bytes(node)
    path = f"{DOCS}/snapshots/" + client.ok("POST", f"{DOCS}/snapshot")["id"]
    assert stored_bytes(node) - before < RAW_BYTES / 4
    return client, rows, path


@pytest.mark.parametrize("encrypted", [False, True])
def test_it_writes_no_vectors_and_outlives_its_file(make_node, tmp_path, encrypted):
    settings = new_master_key(tmp_path / "master.key") | {"hub.tenant_isolation": "storage"}
    node = make_node(settings if encrypted else {}).start()
    client, rows, path = with_snapshot(node)
    (link,) = links(node)
    write(client, random_rows(2, 2000))
    client.seal("docs")
    compact(client)
    wait_until_shared(node)
    assert not link.exists()
    assert stored_bytes(node) < 1.8 * RAW_BYTES, "only the overwritten vectors are copied"
    node.kill9()
    shutil.rmtree(node.data_dir / TENANT / f"{1:016x}")
    client = node.start().client()
    client.ok("POST", f"{path}/restore")
    check(client, rows)


def test_it_keeps_the_file_when_no_point_needs_that(node):
    client, rows, path = with_snapshot(node)
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [f"p{n}" for n in rows]})
    client.seal("docs")
    compact(client)
    Cluster.wait_until(lambda: not links(node), 120)
    client = node.restart().client()
    client.ok("POST", f"{path}/restore")
    check(client, rows)


def test_its_lost_vectors_are_named_and_nothing_is_restored(node):
    _, rows, path = with_snapshot(node)
    node.stop()
    damage(node, rows[0], 1 << 20)
    client = node.start().client()
    changed = random_rows(2, 500)
    write(client, changed)
    refused = client.post(f"{path}/restore")
    assert (refused.status, "restore another snapshot or a backup" in refused.text) == (503, True), refused
    client.ok("DELETE", path)
    Cluster.wait_until(lambda: client.post(f"{DOCS}/search", {"vector": rows[0].tolist()}).status == 200)
    check(client, rows | changed)
    Cluster.wait_until(lambda: client.ok("GET", "/health")["status"] == "healthy")
