"""A real power cut loses no acknowledged write and changes no bill, in both layouts, plain and encrypted."""

import time
import uuid

import pytest

from backup_steps import new_master_key
from cluster_world import INBOUND_SECRET, World
from cypher_client import Cypher
from ports import free_port
from power_cuts import CuttableDisk
from test_admin import recount
from test_own_stores import Flood, ids_in, upsert


@pytest.fixture(params=["collection-plain", "collection-encrypted", "storage-plain", "storage-encrypted"])
def world(request, hub, make_node, no_limits, tmp_path, monkeypatch):
    layout, files = request.param.split("-")
    settings = no_limits | {"hub.tenant_isolation": layout}
    if files == "encrypted":
        settings |= new_master_key(tmp_path / "master.key")
        monkeypatch.setenv("WAGGLE_TENANCY__ENCRYPTION__KEY_FILE", str(tmp_path / "master.key"))  # for wagglectl
    if request.param == "collection-encrypted":  # only a member of a cluster encrypts a shared database
        settings["cluster.listen"] = f"127.0.0.1:{free_port()}"
    environment = hub.environment | {"HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    node = make_node(hub.settings(**settings), environment)
    disk = CuttableDisk(node)
    try:
        world = World(hub, node.start())
        world.disk = disk
        yield world
    finally:
        disk.close()


def cut_and_start(world):
    # A later entry syncs what the shared database says about the earlier ones.
    world.client("birch").ok("POST", "/collections", {"name": uuid.uuid4().hex, "dimension": 4})
    world.disk.cut()
    world.node.start()


def fill(client, prefix, count):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 4})
    ids = {f"{prefix}{n}" for n in range(count)}
    assert upsert(client, sorted(ids)).status == 200
    return ids


def billed(world, who):
    """What HiveHub was told in the end. The node is stopped, and its accounts match its points."""
    assert world.node.stop() == 0
    code, said = recount(world.node)
    assert code == 0, said
    totals = world.hub.control("GET", f"/usage/{world.users[who]}")["totals"]
    return totals["collections_created"], totals["vectors_inserted"], totals["vectors_deleted"]


def test_a_new_tenant_keeps_its_points_and_its_graph(world):
    ids = fill(world.client("acme"), "p", 100)
    Cypher(world.client("acme")).run("CREATE (:Bee {name: 'a'})-[:FOLLOWS]->(:Bee {name: 'b'})")
    cut_and_start(world)
    client = world.client("acme")
    assert ids_in(client) == ids
    assert Cypher(client).run("MATCH (a)-[:FOLLOWS]->(b) RETURN a.name, b.name").rows == [["a", "b"]]
    assert upsert(client, ["later"]).status == 200
    assert billed(world, "acme") == (1, 101, 0)


def test_a_tenant_whose_first_write_was_refused_keeps_the_next(world):
    client = world.client("acme")
    client.request("DELETE", "/collections/docs", headers={"X-Request-Id": str(uuid.uuid4())})
    ids = fill(client, "p", 10)
    cut_and_start(world)
    assert ids_in(world.client("acme")) == ids
    assert billed(world, "acme") == (1, 10, 0)


def test_an_erased_tenant_that_returns_keeps_only_its_new_points(world):
    fill(world.client("acme"), "old", 30)
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    ids = fill(world.client("acme"), "new", 20)
    cut_and_start(world)
    assert ids_in(world.client("acme")) == ids
    assert billed(world, "acme") == (2, 50, 30)


def test_the_first_start_leaves_no_file_unsynced(world):
    identity = world.node.data_dir / "_node" / "cluster_id"
    written = identity.read_text()
    world.disk.cut()
    assert identity.read_text() == written
    world.node.start()
    assert fill(world.client("acme"), "p", 1) == ids_in(world.client("acme"))


def test_cuts_under_load_with_segment_files(world):
    held = {who: fill(world.client(who), "first", 50) for who in world.users}
    for turn in range(2):
        floods = {who: Flood(world, who, turn) for who in held}
        for flood in floods.values():
            flood.start()
        world.client("acme").seal("docs")
        while any(flood.is_alive() and len(flood.acked) < 50 for flood in floods.values()):
            time.sleep(0.01)
        world.disk.cut()
        for flood in floods.values():
            flood.join()
        world.node.start()
        for who, flood in floods.items():
            acknowledged, held[who] = held[who] | flood.acked, ids_in(world.client(who))
            assert flood.acked
            assert held[who] in (acknowledged, acknowledged | flood.open)
    assert billed(world, "acme") == (1, len(held["acme"]), 0)
