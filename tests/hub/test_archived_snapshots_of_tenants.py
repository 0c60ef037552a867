"""The snapshots of a deleted collection are its tenant's alone, are billed, and go with an erasure."""

from test_backups import create, fill


def delete_with_snapshot(client):
    fill(client)
    snapshot = client.ok("POST", "/collections/docs/snapshot")["id"]
    client.ok("DELETE", "/collections/docs")
    return f"/collections/docs/snapshots/{snapshot}"


def storage(client):
    return client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]


def test_only_their_tenant_finds_them_and_pays_for_them(world):
    acme, birch = world.client("acme"), world.client("birch")
    path = delete_with_snapshot(acme)
    for request in (
        ("GET", "/collections/docs/snapshots"),
        ("GET", f"/qdrant{path}"),
        ("POST", f"{path}/restore"),
        ("DELETE", path),
    ):
        assert birch.request(*request).code == "COLLECTION_NOT_FOUND"
    (listed,) = acme.ok("GET", "/collections/docs/snapshots")["snapshots"]
    assert storage(acme) == listed["size_bytes"] > 0
    acme.ok("DELETE", path)
    assert storage(acme) == 0


def test_an_erasure_removes_them_even_if_it_keeps_backups(world):
    acme, user = world.client("acme"), world.users["acme"]
    delete_with_snapshot(acme)
    fill(acme)
    backup = create(acme)
    assert len(list(world.node.data_dir.rglob("*.wgb"))) == 1
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True, "delete_backups": False})
    assert [one["id"] for one in world.service().ok("GET", f"/hub/backups?user_id={user}")["backups"]] == [backup["id"]]
    assert not list(world.node.data_dir.rglob("*.wgb"))
