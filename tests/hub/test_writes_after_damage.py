"""On a single node, damage fails only the requests that need what was lost."""

import pytest

from cluster_nodes import Cluster
from damaged_points import (
    LOST,
    NEW,
    ROWS,
    STORE_DAMAGE,
    VECTORS,
    compact,
    create,
    fill,
    halve,
    is_healthy,
    lose_vectors,
    share,
    vector_of,
)
from node import NodeFailed
from shared_vectors import write

PITR = {"backup.pitr.enabled": "true"}
APART = {"hub.tenant_isolation": "storage"}
RUNBOOK = "runbooks.md#the-store-is-damaged"


def damaged(world):
    """Nothing has read the lost vectors yet."""
    create(world.client("birch"), "docs")
    acme = world.client("acme")
    fill(acme)
    share(world.node, world.service())
    lose_vectors(world.node)
    return acme


def crash(world):
    """The other tenant can write before and after."""
    write(world.client("birch"), {0: NEW})
    world.node.kill9()
    world.node.start()
    write(world.client("birch"), {1: NEW})
    assert vector_of(world.client("birch"), 0) == NEW.tolist()
    return world.client("acme")


@pytest.mark.parametrize("settings", [{}, APART], ids=["shared", "own database"])
def test_only_writes_that_need_a_lost_vector_fail(start_world, settings):
    world = start_world(**settings)
    acme = damaged(world)
    create(acme, "sound")
    transfer = {"destination": "sound", "ids": ["p100", "p1"]}
    for method, path, body in (
        ("POST", "/update", {"collection": "docs", "id": "p1", "payload": {"new": 1}}),
        ("POST", "/update", {"collection": "docs", "id": "p1", "metadata": {"new": 1}}),
        ("PATCH", "/collections/docs/vectors/p1/expiry", {"expires_at": None}),
        ("POST", "/collections/docs/vectors/copy", transfer),
        ("POST", "/collections/docs/vectors/move", transfer),
    ):
        answer = acme.request(method, path, body)
        assert (answer.status, answer.code) == (503, "TENANT_UNAVAILABLE"), answer
        assert "damage" in answer.text and ".vectors" not in answer.text
    acme.ok("PUT", "/collections/docs/vectors/p100", {"payload": {"new": 1}})
    acme.ok("PUT", "/collections/docs/vectors/p2", {"vector": NEW.tolist()})
    acme = crash(world)
    assert [acme.ok("GET", f"/collections/{name}")["vector_count"] for name in ("docs", "sound")] == [ROWS, 0]
    assert [vector_of(acme, n) for n in (1, 2, 100)] == [None, NEW.tolist(), VECTORS[100].tolist()]
    acme.ok("DELETE", "/collections/docs")
    Cluster.wait_until(lambda: is_healthy(world.service()))


def test_a_snapshot_that_meets_lost_vectors_is_quarantined(world):
    snapshot = damaged(world).ok("POST", "/collections/docs/snapshot")["id"]
    acme = crash(world)
    assert world.node.logged("records with lost vectors are quarantined", 60)[0]["in"] == "a snapshot"
    write(acme, dict.fromkeys(LOST, NEW))
    refused = acme.post(f"/collections/docs/snapshots/{snapshot}/restore")
    assert refused.status == 503 and "'p0' were lost" in refused.text, refused
    assert vector_of(acme, 0) == NEW.tolist()
    assert not is_healthy(world.service())
    acme.ok("DELETE", f"/collections/docs/snapshots/{snapshot}")
    Cluster.wait_until(lambda: is_healthy(world.service()))


def test_an_earlier_snapshot_restores_lost_vectors(world):
    acme = world.client("acme")
    fill(acme)
    snapshot = acme.ok("POST", "/collections/docs/snapshot")["id"]
    acme.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")  # waits until it is copied
    share(world.node, world.service())
    lose_vectors(world.node)
    acme.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert [vector_of(acme, n) for n in LOST] == [VECTORS[n].tolist() for n in LOST]
    Cluster.wait_until(lambda: is_healthy(world.service()))


def test_lost_points_can_be_replaced_with_point_in_time_recovery(start_world):
    world = start_world(**PITR)
    acme = damaged(world)
    Cluster.wait_until(lambda: acme.get("/hub/restore-points").json().get("latest"))
    before = acme.ok("GET", "/hub/restore-points")["latest"]["lsn"]
    write(acme, dict.fromkeys(LOST[1:], NEW))
    acme.ok("DELETE", "/collections/docs/vectors/p0")
    after = acme.ok("GET", "/hub/restore-points")["latest"]["lsn"]
    write(acme, {100: NEW})
    acme = crash(world)
    assert not acme.post("/hub/backups/restore", {"lsn": before, "target_suffix": "_before"}).json().get("success")
    assert acme.get("/collections/docs_before").status == 404
    assert acme.ok("POST", "/hub/backups/restore", {"lsn": after, "target_suffix": "_after"})["success"]
    assert [vector_of(acme, n, "docs_after") for n in (0, 1, 100)] == [None, NEW.tolist(), VECTORS[100].tolist()]
    Cluster.wait_until(lambda: is_healthy(world.service()))


def write_tables_and_wal(world):
    for who in ("acme", "birch"):
        create(world.client(who), "docs")
        write(world.client(who), {5: NEW})
    compact(world.service())
    write(world.client("acme"), {6: NEW})


@pytest.mark.parametrize("kind", STORE_DAMAGE)
def test_damage_to_the_shared_store_names_the_file_and_the_runbook(world, kind):
    write_tables_and_wal(world)
    world.node.stop()
    harm, name = STORE_DAMAGE[kind]
    harm(world.node.data_dir / "_node" / "kv")
    with pytest.raises(NodeFailed):
        world.node.start()
    why = world.node.logged("can't start")[0]["why"]
    assert name in why and RUNBOOK in why
    with pytest.raises(NodeFailed, match=RUNBOOK):
        world.node.start()


def test_a_write_that_meets_a_damaged_table_fails_alone(world):
    for who in ("acme", "birch"):
        create(world.client(who), "docs")
        write(world.client(who), {n: VECTORS[n] + (who == "birch") for n in range(1000)})
    compact(world.service())
    world.node.stop()
    for table in world.node.data_dir.glob("_node/kv/*.sst"):
        if b"rocksdb" in (data := table.read_bytes()) and b"raft_log" not in data:
            for n in range(500, 505):
                data = data.replace(VECTORS[n].tobytes()[40:48], bytes(8))
            table.write_bytes(data)
    world.node.start()
    refused = world.client("acme").request("DELETE", "/collections/docs/vectors/p502")
    assert refused.status >= 500, refused
    assert world.node.logged("the store is damaged")[0]["file"].endswith(".sst")
    crash(world).ok("DELETE", "/collections/docs")


@pytest.mark.parametrize(
    "kind", [pytest.param(kind, marks=[] if "wal" in kind else pytest.mark.full) for kind in STORE_DAMAGE]
)
def test_damage_to_a_tenants_database_stays_there(start_world, kind):
    world = start_world(**APART)
    write_tables_and_wal(world)
    world.node.stop()
    STORE_DAMAGE[kind][0](world.node.data_dir / world.users["acme"] / "kv")
    world.node.start()
    assert world.client("acme").get("/collections/docs/vectors/p6").code == "TENANT_UNAVAILABLE"
    compact(world.service())
    crash(world)


@pytest.mark.parametrize(
    "harm",
    [
        lambda path: halve(max(path.glob("*.sst"), key=lambda file: file.stat().st_size)),
        lambda path: path.rename(path.with_name("gone")),
    ],
    ids=["truncated", "gone"],
)
def test_damage_to_an_open_tenant_database_stays_there(start_world, harm):
    world = start_world(**APART)
    write_tables_and_wal(world)
    write(world.client("acme"), {n: VECTORS[n] for n in range(1000)})
    world.node.restart()  # the block cache would hide the damage
    create(world.client("acme"), "opened")
    harm(world.node.data_dir / world.users["acme"] / "kv")
    compact(world.service())
    assert world.node.logged("the tenant is quarantined")
    crash(world)
    assert "a log write failed" not in world.node.log_path.read_text()
