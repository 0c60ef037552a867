"""`wagglectl collections` in multi-tenant mode."""

import json

from test_cluster_backups import ctl


def test_an_operator_lists_one_tenants_collections(world):
    for name in world.users:
        world.client(name).ok("POST", "/collections", {"name": f"of-{name}", "dimension": 2})
    code, output = ctl(world, "--output", "json", "collections", "list", "--tenant", world.users["birch"])
    assert code == 0, output
    assert [one["name"] for one in json.loads(output)["collections"]] == ["of-birch"]


def test_an_operator_deletes_one_tenants_snapshot(world):
    client, tenant = world.client("birch"), ("--tenant", world.users["birch"])
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    snapshot = client.ok("POST", "/collections/docs/snapshot")["id"]
    delete = ("collections", "delete-snapshot", "docs", snapshot, *tenant)
    assert ctl(world, "--dry-run", *delete)[0] == 0
    assert snapshot in ctl(world, "collections", "snapshots", "docs", *tenant)[1]
    assert ctl(world, "--yes", *delete)[0] == 0
    assert client.ok("GET", "/collections/docs/snapshots")["snapshots"] == []
    assert ctl(world, "--dry-run", *delete)[0] == 5
