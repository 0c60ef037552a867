"""Snapshots outlive their collection."""

import hashlib

import pytest

from saved import create, fill, held

QDRANT = "/qdrant/collections/docs/snapshots"


def snapshot(client):
    return client.ok("POST", "/collections/docs/snapshot")["id"]


def listed(client):
    return [one["id"] for one in client.ok("GET", "/collections/docs/snapshots")["snapshots"]]


def test_they_are_listed_restored_and_deleted_after_their_collection(node, client, ctl):
    fill(client, "docs", 30, sharding={"shard_count": 2})
    before, first = held(client, "docs"), snapshot(client)
    client.ok("DELETE", "/collections/docs/vectors/7")
    later, second = held(client, "docs"), snapshot(client)
    client.ok("DELETE", "/collections/docs")
    node.kill9()
    client = node.start().client()
    assert client.get("/collections/docs").status == 404
    assert listed(client) == [first, second] and first in ctl("collections", "snapshots", "docs")
    for one, expected in ((first, before), (second, later)):
        client.ok("POST", f"/collections/docs/snapshots/{one}/restore")
        assert held(client, "docs") == expected
    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", f"/collections/docs/snapshots/{first}")
    assert client.post(f"/collections/docs/snapshots/{first}/restore").status == 404
    ctl("--yes", "collections", "delete-snapshot", "docs", second)
    assert client.get("/collections/docs/snapshots").code == "COLLECTION_NOT_FOUND"
    assert client.ok("GET", "/hub/backups")["backups"] == []


def test_qdrants_routes_find_them_from_a_new_collection_of_that_name(client):
    fill(client, "docs", 30)
    before, old = held(client, "docs"), client.ok("POST", QDRANT)["result"]
    client.ok("DELETE", "/qdrant/collections/docs")
    fill(client, "docs", 5, seed=2)
    replaced, new = held(client, "docs")[0], snapshot(client)
    shown = client.ok("GET", QDRANT)["result"]
    assert [one["name"] for one in shown] == [old["name"], new]
    file = client.get(f"{QDRANT}/{old['name']}").body
    assert hashlib.sha256(file).hexdigest() == old["checksum"] == shown[0]["checksum"]
    client.ok("PUT", f"{QDRANT}/recover", {"location": old["name"], "checksum": old["checksum"]})
    assert held(client, "docs") == before
    client.ok("PUT", f"{QDRANT}/recover", {"location": new})
    assert held(client, "docs")[0] == replaced
    client.ok("DELETE", f"{QDRANT}/{old['name']}")
    assert listed(client) == [new]


def test_retention_neither_deletes_nor_counts_them(make_node):
    client = make_node({"backup.max_backups_per_user": 1}).start().client()
    fill(client, "docs", 3)
    first, snapshots = create(client), [snapshot(client), snapshot(client)]
    client.ok("DELETE", "/collections/docs")
    assert client.get(f"/hub/backups/{first['id']}").status == 200
    fill(client, "docs", 3)
    lookalike = create(client, f"snapshot {snapshots[0]}")
    create(client)
    assert listed(client) == snapshots
    assert {client.get(f"/hub/backups/{one['id']}").status for one in (first, lookalike)} == {404}


def test_a_tenant_at_its_quota_can_delete_the_collection(make_node):
    client = make_node({"quotas.defaults.storage_bytes": 50_000}).start().client()
    fill(client, "docs", 100)
    only = snapshot(client)
    assert client.post("/collections/docs/snapshot").code == "QUOTA_EXCEEDED"
    client.ok("DELETE", "/collections/docs")
    assert listed(client) == [only]


@pytest.mark.parametrize("snapshots", [0, 1])
def test_a_repeated_delete_spares_a_new_collection_of_that_name(client, snapshots):
    fill(client, "docs", 3)
    for _ in range(snapshots):
        snapshot(client)
    headers = {"X-Waggle-Request-Id": "once"}
    first, again = (client.request("DELETE", "/collections/docs", headers=headers) for _ in range(2))
    assert first.status == 200 and first.json() == again.json()
    fill(client, "docs", 3)
    assert client.request("DELETE", "/collections/docs", headers=headers).status == 200
    assert client.get("/collections/docs").status == 200


def test_without_backups_the_collection_stays_until_its_snapshots_are_deleted(make_node):
    client = make_node({"backup.enabled": "false"}).start().client()
    fill(client, "docs", 3)
    only = snapshot(client)
    refused = client.delete("/collections/docs")
    assert refused.status == 409 and "backup.enabled" in refused.text, refused
    client.ok("DELETE", f"/collections/docs/snapshots/{only}")
    client.ok("DELETE", "/collections/docs")
