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


def test_an_operator_imports_into_one_tenants_graph(world, tmp_path):
    tenant = ("--tenant", world.users["birch"])
    (tmp_path / "n.csv").write_text("id\nonly-birch\n")
    code, output = ctl(world, "graph", "import", str(tmp_path / "n.csv"), *tenant)
    assert code == 0, output
    assert "only-birch" in ctl(world, "cypher", "MATCH (n) RETURN n", *tenant)[1]
    assert json.loads(ctl(world, "--output", "json", "graph", "stats", *tenant)[1])["node_count"] == 1
    assert [world.client(name).ok("GET", "/graph/stats")["node_count"] for name in ("acme", "birch")] == [0, 1]
    code, output = ctl(world, "cypher", "RETURN 1")
    assert code == 1
    assert "--tenant" in output
    assert ctl(world, "cypher", "RETURN 1", "--tenant", "")[0] == 2
