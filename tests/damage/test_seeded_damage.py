"""Damage to each kind of file: see README.md."""

import contextlib
import functools
import os
import random

import pytest

from cluster_nodes import Cluster
from damage_deployment import Deployment, Template
from file_faults import FAULTS, FILES, SHARED_STORE, TENANT_STORE, files_of
from mock_hub import MockHub
from node import NodeFailed
from tenant_model import DOCS, UnavailableError, assert_same

SEED = os.environ.get("DAMAGE_SEED", "1")
STATES = ("loaded", "hibernated", "stopped")
COMMON = [kind for kind in FILES if kind not in (*TENANT_STORE, "keys")]
KINDS = {
    "single": COMMON,
    "databases": ["vectors", *TENANT_STORE],
    "cluster": COMMON,
    "encrypted": ["keys", "segment", "table", "vectors", "parity"],
}
QUICK = [
    ("single", "vectors", "zero", "stopped"),
    ("single", "segment", "truncate", "loaded"),
    ("cluster", "vectors", "zero", "loaded"),
]


def cases():
    yield from QUICK
    for shape, kinds in KINDS.items():
        for kind in kinds:
            first = random.Random(f"{SEED} {shape} {kind}").randrange(len(STATES))
            for n, fault in enumerate(FAULTS, first):
                for more in range(int(os.environ.get("DAMAGE_STATES", "1"))):
                    if (case := (shape, kind, fault, STATES[(n + more) % len(STATES)])) not in QUICK:
                        yield pytest.param(*case, marks=pytest.mark.full)


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    with MockHub() as hub:
        yield functools.cache(lambda shape: Template(hub, tmp_path_factory.mktemp(shape), shape))


def prepare(world, kind, state, rng):
    """Returns the node and the files to damage. Small files are damaged together."""
    for tenant in (world.acme, world.birch):
        tenant.upsert([f"logged{n}" for n in range(10)])
        assert tenant.search("p1") == ["p1"]
    node = world.entry = rng.choice([node for node in world.nodes if files_of(node, kind, world.tenant)])
    if state == "hibernated":
        world.operate(node, "POST", f"/hub/tenant/{world.tenant}/hibernate")
    elif state == "stopped":
        node.kill9()  # leaves writes in the WAL
    found = files_of(node, kind, world.tenant)
    if kind in ("identity", "keys", "hints"):
        return node, found
    return node, rng.choices(found, [path.stat().st_size for path in found]) if found else []


def work_unaware(world, may_lose):
    """Before anything has looked for the damage. Only a request that needs a lost vector may fail."""
    acme, refused = world.acme, set()
    for name in acme.sample(20):
        try:
            acme.update(name)
        except UnavailableError:
            if not may_lose:
                raise
            refused.add(name)
        world.birch.upsert([name])
    with contextlib.suppress(*([UnavailableError] if may_lose else [])):
        acme.search("p1")  # may be wrong until the damage is noticed, but must not end the node
    lost = set(acme.lost()) if refused else set()
    assert refused <= lost
    acme.delete_year(2024)


def salvage(world, damaged):
    """The tenant backs up the rest and overwrites what is lost. `damaged`: the points whose bytes were hit."""
    acme = world.acme
    lost = acme.lost()
    assert set(lost) <= damaged
    if lost:
        backup = acme.call("POST", "/hub/backups", {"name": "rest", "format": "native", "skip_lost": True})["backup"]
        assert backup["lost_points"] == {"docs": len(lost)}
        acme.upsert(lost)
        world.wait_until_healthy()


def work_on(world, node):
    acme = world.acme
    acme.upsert([f"late{n}" for n in range(50)])
    acme.seal()
    acme.check()
    snapshot, saved = acme.call("POST", f"{DOCS}/snapshot")["id"], dict(acme.points)
    acme.upsert(acme.sample(10))
    acme.call("POST", f"{DOCS}/snapshots/{snapshot}/restore")
    acme.points = saved
    backup = acme.call("POST", "/hub/backups", {"name": "after", "format": "native"})["backup"]["id"]
    node.restart()
    acme.call("POST", "/hub/backups/restore", {"backup_id": backup, "target_suffix": "_new"})
    assert_same(acme.stored("docs_new"), saved)
    acme.check()
    world.birch.check()


def check_old_backup(world, may_fail):
    body = {"backup_id": world.template.backup, "target_suffix": "_old"}
    if not may_fail:
        world.acme.call("POST", "/hub/backups/restore", body)
    elif world.client(world.entry).post("/hub/backups/restore", body).status != 200:
        assert world.client(world.entry).get("/collections/docs_old").status == 404
        return
    assert_same(world.acme.stored("docs_old"), world.template.points["acme"])


def check_replicas(world):
    for node in world.nodes:
        for who, tenant in (("acme", world.acme), ("birch", world.birch)):
            read = functools.partial(tenant.stored, "docs", "eventual", functools.partial(world.client, node, who))
            Cluster.wait_until(lambda read=read, tenant=tenant: read() == tenant.points)


def hit_points(world, before, path):
    """Rows are in the order of their writes."""
    after, hit, at = path.read_bytes() if path.exists() else before, set(), 0
    for name, (vector, _) in world.template.points["acme"].items():
        if name.startswith("p"):
            at = before.index(vector, at)
            if after[at : at + len(vector)] != vector:
                hit.add(name)
    return hit


@pytest.mark.parametrize(("shape", "kind", "fault", "state"), list(cases()))
def test_damage(template, make_node, shape, kind, fault, state):
    rng = random.Random(f"{SEED} {shape} {kind} {fault} {state}")
    world, alone = Deployment(template(shape), make_node, rng), len(template(shape).nodes) == 1
    node, paths = prepare(world, kind, state, rng)
    if not paths:
        pytest.skip("a closed database has an empty WAL")
    before = {path: path.read_bytes() for path in paths}
    for path in paths:
        FAULTS[fault](path, rng)
    print(f"{fault}: {paths}")
    may_lose = alone and kind in ("segment", "vectors") and fault in ("zero", "truncate")
    damaged = hit_points(world, before[paths[0]], paths[0]) if may_lose else set()
    try:
        if state == "stopped":
            node.start()
        work_unaware(world, may_lose)
        world.scrub(node)
        if alone:
            salvage(world, damaged)
        work_on(world, node)
    except NodeFailed, UnavailableError:
        if not alone or kind not in SHARED_STORE | TENANT_STORE:
            raise
        check_store_is_reported(world, node, paths[0], kind)
        return
    if kind.startswith("backup"):
        check_old_backup(world, may_fail=alone)
    if kind in ("identity", "keys"):
        assert {path: path.read_bytes() for path in paths} == before
    if not alone:
        check_replicas(world)
    if not alone or kind not in SHARED_STORE | TENANT_STORE:
        world.wait_until_healthy()


def check_store_is_reported(world, node, path, kind):
    # Nothing records the number of the newest WAL.
    name = str(path.with_stem("*")) if kind.endswith("wal") and not list(path.parent.glob("*.log")) else path.name

    def is_named():
        lines = node.log_path.read_text(errors="replace").splitlines()
        return any(name in line and "runbooks.md" in line for line in lines)

    Cluster.wait_until(is_named, 20)
    if kind in TENANT_STORE:
        world.birch.upsert(["beside"])
        node.restart()
        world.birch.upsert(["after"])
        world.birch.check()


@pytest.mark.parametrize(
    "shape", ["single", "cluster", *(pytest.param(one, marks=pytest.mark.full) for one in ("databases", "encrypted"))]
)
def test_every_file_is_of_a_kind_that_is_damaged(template, shape):
    made = template(shape)
    for node in made.nodes:
        known = {path for kind in FILES for user in made.world.users.values() for path in files_of(node, kind, user)}
        assert {path for path in node.data_dir.rglob("*") if path.is_file() and path.stat().st_size} == known
