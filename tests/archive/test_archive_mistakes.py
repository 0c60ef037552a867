"""A share that is not mounted, and a new cluster with the wrong settings."""

import json

from archive_steps import restore_cluster, wait_until_archived
from cluster_nodes import Cluster
from identity_world import IdentityWorld
from mock_hub import bearer
from operator_commands import wagglectl
from sdk_hub import fill


def test_an_unmounted_share_is_a_failure_and_gets_the_decisions_when_it_returns(world, directory):
    kept, suspended, erased = (world.tenant() for _ in range(3))
    operator = world.hub.key(kept.id, "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]
    world.archived()
    away = directory.rename(directory.with_name("away"))
    directory.mkdir()
    kept.write([30])
    Cluster.wait_until(lambda: world.status()["state"] == "failing")
    assert "not in the archive yet" in wagglectl(world.node, operator, "tenant", "suspend", suspended.id).stderr
    assert json.loads(erased.erase().json()["certificate"])["archive"] == "pending"
    world.node.restart()
    Cluster.wait_until(lambda: world.status()["state"] == "failing")
    assert not list(directory.glob("owner/*"))

    directory.rename(directory.with_name("under"))
    away.rename(directory)
    world.archived()
    world.lose_and_restore()
    kept.check()
    assert suspended.client().get("/collections").code == "TENANT_SUSPENDED"
    assert erased.client().ok("GET", "/collections")["collections"] == []


def test_a_claim_begins_an_archive_at_another_location(world, tmp_path):
    tenant = world.tenant()
    world.archived()
    world.settings["archive.dir"] = world.node.settings["archive.dir"] = tmp_path / "other"
    world.node.restart()
    Cluster.wait_until(lambda: "archive claim" in (world.status()["problem"] or ""))
    world.operator().ok("POST", "/cluster/archive/claim")
    world.archived()
    world.lose_and_restore()
    tenant.check()


def test_a_mistyped_path_is_not_created(make_node, tmp_path):
    client = make_node({"archive.dir": tmp_path / "mtn" / "archive"}).start().client()
    Cluster.wait_until(lambda: "does not exist" in (client.ok("GET", "/cluster/archive")["problem"] or ""))
    assert not (tmp_path / "mtn").exists()


def test_tenants_need_multi_tenant_mode_and_their_keys_wait_for_the_restore(make_node, directory):
    archive = {"archive.dir": directory, "archive.interval_seconds": 1}
    settings = archive | {"cluster.enabled": "true", "cluster.trust": "local"}
    world = IdentityWorld(make_node(settings)).start()
    tenant = world.root().ok("POST", "/cluster/tenants", {"name": "acme"})["tenant_id"]
    key = world.key(tenant_id=tenant, permissions=["ADMIN"])["api_key"]
    fill(world.client(key), "docs", 3)
    wait_until_archived([world.node], bearer({"key": world.token()}))
    world.node.kill9()

    assert "multi-tenant mode" in make_node(archive).start().client().post("/cluster/archive/restore").text
    world = IdentityWorld(make_node(settings)).start()
    assert {world.client(key).get("/collections").code for _ in range(30)} == {"NOT_READY"}
    restore_cluster(world.root())
    assert world.client(key).ok("GET", "/collections/docs")["vector_count"] == 3
