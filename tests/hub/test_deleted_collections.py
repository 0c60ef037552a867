"""A deleted collection is unbilled, and can be restored by its tenant until it is purged."""

import json
import os
from datetime import datetime, timedelta

import pytest

from backup_steps import ctl, ctl_ok
from cluster_nodes import Cluster
from disk_collections import embeddings, packed, upsert

RESTORE = "/deleted_collections/docs/restore"


def fill(client, name="docs", rows=3):
    client.ok("POST", "/collections", {"name": name, "dimension": 32})
    upsert(client, name, embeddings(rows, 32))


def deleted(client):
    return client.ok("GET", "/deleted_collections")["collections"]


def used(client):
    quota = client.ok("GET", "/hub/usage/quota")["quota"]
    return [quota[name]["used"] for name in ("collections", "vectors", "storage")]


def segment_names(node):
    """Unlike `rglob`, `os.walk` passes over a folder that the node deletes meanwhile."""
    walk = ((folder, names) for folder, _, names in os.walk(node.data_dir) if "_node" not in folder)
    return {(folder, name) for folder, names in walk for name in names if name.endswith(".segment")}


@pytest.mark.parametrize("isolation", ["collection", "storage"])
def test_it_comes_back_with_its_files_after_a_crash(start_world, isolation):
    world = start_world(**{"hub.tenant_isolation": isolation})
    client = world.client("acme")
    fill(client, rows=4200)
    client.seal("docs")
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": ["0"]})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "new", "vector": [1] * 32}]})

    def contents():
        query = {"vector": packed(embeddings(1, 32)[0]), "limit": 20}
        hits = client.ok("POST", "/collections/docs/search", query)["results"]
        return hits, client.ok("GET", "/collections/docs/vectors/new"), used(client)

    before, files = contents(), segment_names(world.node)
    assert files
    assert client.ok("DELETE", "/collections/docs")["restorable_seconds"] == 7 * 86400
    assert (client.get("/collections/docs").status, used(client)) == (404, [0, 0, 0])
    world.node.kill9()
    world.node.start()
    client = world.client("acme")
    assert client.ok("GET", "/collections")["collections"] == []
    (listed,) = deleted(client)
    assert (listed["name"], [1, listed["vector_count"], listed["size_bytes"]]) == ("docs", before[2])
    kept_for = datetime.fromisoformat(listed["purge_at"]) - datetime.fromisoformat(listed["deleted_at"])
    assert kept_for == timedelta(days=7)
    assert segment_names(world.node) == files
    assert client.ok("POST", RESTORE)["vector_count"] == listed["vector_count"]
    assert (contents(), deleted(client), segment_names(world.node)) == (before, [], files)


def test_a_loaded_collection_is_restored_at_once_again_and_again(world):
    client = world.client("acme")
    fill(client, rows=1)
    for n in range(30):
        client.ok("POST", "/collections/docs/points", {"points": [{"id": f"n{n}", "vector": [n + 1] * 32}]})
        client.ok("DELETE", "/collections/docs")
        client.ok("POST", RESTORE)
        found = client.ok("POST", "/collections/docs/search", {"vector": [1] * 32, "limit": 50})["results"]
        assert len(found) == n + 2


@pytest.mark.parametrize("how", ["with the delete", "later", "time", "switched off", "erasure"])
def test_a_purge_removes_the_files(start_world, how):
    seconds = {"time": "1", "switched off": "0"}.get(how)
    world = start_world(**{"collections.keep_deleted_seconds": seconds})
    client = world.client("acme")
    fill(client)
    client.seal("docs")
    assert segment_names(world.node)
    client.ok("DELETE", "/collections/docs" + ("?purge=true" if how == "with the delete" else ""))
    if how == "later":
        assert client.ok("DELETE", "/deleted_collections/docs")["purged"] == 1
    if how == "erasure":
        world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    Cluster.wait_until(lambda: not segment_names(world.node))
    Cluster.wait_until(lambda: client.post(RESTORE).code == "COLLECTION_NOT_FOUND")
    assert (deleted(client), used(client)) == ([], [0, 0, 0])


def test_another_tenant_cannot_reach_it(world):
    client, stranger = world.client("acme"), world.client("birch")
    fill(client)
    client.ok("DELETE", "/collections/docs")
    (listed,) = deleted(client)
    assert deleted(stranger) == []
    for name in ("docs", f"user_{world.users['acme']}:docs"):
        assert stranger.post(f"/deleted_collections/{name}/restore", {"id": listed["id"]}).status in (400, 403, 404)
        assert stranger.delete(f"/deleted_collections/{name}?id={listed['id']}").status in (400, 403, 404)
    assert deleted(client) == [listed]


def test_its_snapshot_is_stored_and_billed_once(world):
    client = world.client("acme")
    fill(client, rows=50)
    points_only = used(client)
    snapshot = "/collections/docs/snapshots/" + client.ok("POST", "/collections/docs/snapshot")["id"]
    client.ok("DELETE", "/collections/docs")
    archived = used(client)[2]
    client.ok("POST", RESTORE)
    assert used(client)[2] == points_only[2] + archived
    client.ok("POST", f"{snapshot}/restore")
    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", snapshot)
    client.ok("POST", RESTORE)
    assert (client.ok("GET", "/collections/docs/snapshots")["snapshots"], used(client)) == ([], points_only)


def test_a_repeated_restore_is_billed_once(world):
    client = world.client("acme")
    fill(client)
    before = used(client)
    client.ok("DELETE", "/collections/docs")
    first, again = (client.ok("POST", RESTORE, headers={"X-Waggle-Request-Id": "undo-1"}) for _ in range(2))
    assert (again, used(client)) == (first, before)


def test_bad_input_changes_nothing(world):
    client = world.client("acme")
    fill(client)
    assert client.delete("/collections/docs?purge=yes").status == 400
    client.ok("DELETE", "/collections/docs")
    for body in ({"id": "1"}, {"id": ""}, {"id": "0" * 16}, {"new_name": ""}, {"new_name": "a/b"}, {"name": "x"}):
        assert client.post(RESTORE, body).status == 400, body
    for query, status in (("id=", 400), ("id=x", 400), ("ids=1", 400), ("id=" + "f" * 16, 404)):
        assert client.delete(f"/deleted_collections/docs?{query}").status == status, query
    assert len(deleted(client)) == 1


def test_wagglectl_picks_among_several_of_a_name(world):
    client, as_acme = world.client("acme"), {"node": world.node, "token": world.keys["acme"]["key"]}
    for rows in (1, 2, 3):
        fill(client, rows=rows)
        assert b"collections restore" in ctl("collections", "delete", "docs", "--yes", **as_acme).stderr
    listed = json.loads(ctl_ok("collections", "deleted", "--output", "json", **as_acme))["collections"]
    assert [one["vector_count"] for one in listed] == [3, 2, 1]
    assert listed[0]["id"].encode() in ctl_ok("collections", "deleted", **as_acme)
    assert b"with 3 vectors" in ctl_ok("collections", "restore", "docs", "--dry-run", **as_acme)
    assert ctl_ok("collections", "restore", "docs", **as_acme) == b"restored 'docs' with 3 vectors\n"
    assert b"new name" in ctl("collections", "restore", "docs", **as_acme).stderr
    restored = ctl_ok("collections", "restore", "docs", "--id", listed[2]["id"], "--as", "first", **as_acme)
    assert restored == b"restored 'first' with 1 vectors\n"
    for refused in (["docs"], ["docs", "--yes", "--id", ""], ["first", "--yes"]):
        assert ctl("collections", "purge", *refused, **as_acme).returncode != 0
    assert len(deleted(client)) == 1
    ctl_ok("collections", "purge", "docs", "--yes", **as_acme)
    ctl_ok("collections", "delete", "first", "--purge", "--yes", **as_acme)
    assert (deleted(client), used(client)[:2]) == ([], [1, 3])
