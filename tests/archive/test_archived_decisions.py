"""Erasures, revocations and suspensions reach the archive at once, and no restore undoes them."""

import json
import shutil

import pytest

from archive_steps import restore_cluster, wait_until_archived
from backup_steps import new_master_key
from cluster_nodes import Cluster
from identity_world import IdentityWorld
from mock_hub import bearer
from sdk_hub import fill
from spread_collections import groups_of


def test_a_restore_to_an_earlier_time_obeys_later_decisions(make_node, directory):
    # No round would come in time, so only the decisions' own uploads can.
    settings = {"archive.dir": directory, "cluster.enabled": "true", "cluster.trust": "local"}
    world = IdentityWorld(make_node(settings | {"archive.interval_seconds": 1})).start()
    root = world.root()
    ids = {name: root.ok("POST", "/cluster/tenants", {"name": name})["tenant_id"] for name in ("kept", "off", "gone")}
    keys = {name: world.key(tenant_id=tenant, permissions=["ADMIN"]) for name, tenant in ids.items()}
    revoked = world.key(tenant_id=ids["kept"], permissions=["ADMIN"])
    for key in keys.values():
        fill(world.client(key["api_key"]), "docs", 3)
    root.ok("PUT", f"/hub/tenant/{ids['kept']}/quota", {"limits": {"vector_count": 77}})
    then = wait_until_archived([world.node], bearer({"key": world.token()}))
    world.node.settings["archive.interval_seconds"] = 3600
    world.node.restart()
    root = world.root()
    for answer in (
        root.delete(f"/auth/keys/{revoked['id']}"),
        root.post(f"/hub/tenant/{ids['off']}/suspend"),
        root.post("/hub/tenant/cleanup", {"tenant_id": ids["gone"], "confirm": True}),
    ):
        assert (answer.status, answer.headers["x-waggle-archived"]) == (200, "true")
    assert json.loads(answer.json()["certificate"])["archive"] == "erased"
    world.node.kill9()
    assert not list(directory.rglob(f"{ids['gone']}*"))

    world = IdentityWorld(make_node(settings)).start()
    restore_cluster(world.root(), then)
    kept = world.client(keys["kept"]["api_key"])
    assert kept.ok("GET", "/hub/usage/quota")["quota"]["vectors"]["limit"] == 77
    assert kept.ok("GET", "/collections/docs")["vector_count"] == 3
    assert world.client(revoked["api_key"]).get("/collections").status == 401
    assert world.client(keys["off"]["api_key"]).get("/collections").code == "TENANT_SUSPENDED"
    assert world.client(keys["gone"]["api_key"]).get("/collections").status == 401
    assert world.root().ok("GET", f"/hub/tenant/{ids['gone']}/stats")["total_vectors"] == 0


def test_an_erasure_destroys_every_version_of_the_key(start_world, mock_bucket):
    mock_bucket.server.versioned = True
    world = start_world(bucket=mock_bucket)
    tenant, other = world.tenant(), world.tenant()
    world.archived()
    tenant.write([30])
    then = world.archived()
    assert json.loads(tenant.erase().json()["certificate"])["archive"] == "erased"
    kept = {name for name, _ in mock_bucket.server.versions if "/streams/" in name}
    assert kept == {"waggle/archive/streams/control", f"waggle/archive/streams/{other.id}.0"}

    tenant.create(2)
    world.archived()
    world.lose_and_restore()
    tenant.check()
    world.lose_and_restore(at=then)
    assert tenant.client().ok("GET", "/collections")["collections"] == []
    other.check()


@pytest.mark.parametrize("restarts", [False, True])
def test_a_decision_during_an_outage_holds_at_once_and_says_so(start_world, mock_bucket, restarts):
    world = start_world(bucket=mock_bucket)
    tenant, suspended = world.tenant(), world.tenant()
    world.archived()
    mock_bucket.fault = "error"
    answer = world.operator().post(f"/hub/tenant/{suspended.id}/suspend")
    assert (answer.status, answer.headers["x-waggle-archived"]) == (200, "false")
    assert suspended.client().get("/collections").code == "TENANT_SUSPENDED"
    assert json.loads(tenant.erase().json()["certificate"])["archive"] == "pending"
    if restarts:
        world.node.kill9()
        world.nodes[0].start()
    mock_bucket.fault = None
    Cluster.wait_until(lambda: not any(tenant.id in name for name in mock_bucket.files()))
    world.lose_and_restore()
    assert suspended.client().get("/collections").code == "TENANT_SUSPENDED"
    assert tenant.client().ok("GET", "/collections")["collections"] == []


def test_an_erasure_reaches_the_shards_of_a_cluster_before_a_restore(start_world, directory):
    world = start_world(3)
    tenant = world.tenant(1)
    tenant.client().ok("DELETE", "/collections/docs?purge=true")
    tenant.create(20, sharding={"shard_count": 3})
    Cluster.wait_until(lambda: groups_of(tenant.client()))
    world.archived()
    world.lose_and_restore()
    assert list(directory.glob("streams/annex-*"))
    assert json.loads(tenant.erase().json()["certificate"])["archive"] == "erased"
    assert [path.name for path in directory.glob("streams/*")] == ["control"]


def test_only_the_master_key_or_its_successors_open_the_archive(start_world, tmp_path):
    key_file = tmp_path / "master.key"
    world = start_world(**new_master_key(key_file), **{"hub.tenant_isolation": "storage"})
    tenant = world.tenant()
    world.archived()
    for _ in range(2):
        new_master_key(key_file)
        world.operator().ok("POST", "/cluster/encryption/rotate")
        world.lose_and_restore()
        tenant.check()
        world.archived()
    world.lose()
    shutil.copy(key_file, tmp_path / "right.key")
    new_master_key(key_file)
    refused = world.start().operator().post("/cluster/archive/restore")
    assert (refused.status, "is encrypted with master key" in refused.text) == (409, True)
    world.lose_and_restore(**{"tenancy.encryption.key_file": tmp_path / "right.key"})
    tenant.check()
