"""Migrations and owner changes go on from what a killed node has left, also one that staged its copies under a name."""

import hashlib
import re
import tarfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from scripted_http import eventually

ARCHIVE = Path(__file__).resolve().parents[1] / "fixtures" / "interrupted-migration.tar.xz"
NO_LIMITS = {f"rate_limiting.default_requests_per_{span}": 10**6 for span in ("minute", "hour", "day")}
MULTI_TENANT = {"cluster.enabled": "true", "cluster.trust": "local", **NO_LIMITS}
ACME, BIRCH = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
NAMED_COPY = f"migration-{hashlib.sha256(ACME.encode()).hexdigest()[:32]}-{1:016x}"
SIZES = {"blank": 0, "copied": 1500, "partial": 4000}


@pytest.fixture
def tenants(make_world):
    return make_world(**MULTI_TENANT).start()


def acting_for(world, tenant):
    return world.root(**{"x-hivehub-user-id": tenant})


def fill(client, name, count):
    config = {"dimension": 2, "metric": "euclidean", "description": "hives", "sharding": {"shard_count": 2}}
    client.ok("POST", "/collections", {"name": name, **config})
    for first in range(0, count, 500):
        points = [{"id": n, "vector": [1, n % 7], "payload": {"n": n % 3}} for n in range(first, first + 500)]
        client.ok("PUT", f"/collections/{name}/points", {"points": points})


def sizes(client):
    return {one["name"]: one["vector_count"] for one in client.ok("GET", "/collections")["collections"]}


def metered(client):
    stats = client.ok("GET", "/hub/usage/statistics")["stats"]
    return stats["vectors_inserted"], stats["vectors_deleted"], stats["collections_created"]


def assert_whole(client, name, count):
    pages = (client.ok("GET", f"/collections/{name}/vectors?limit=500&offset={at}") for at in range(0, count, 500))
    found = {int(one["id"]): (one["vector"], one["payload"]) for page in pages for one in page["vectors"]}
    assert found == {n: ([1, n % 7], {"n": n % 3}) for n in range(count)}
    assert client.ok("GET", f"/collections/{name}")["description"] == "hives"


@pytest.mark.parametrize(("step", "phase"), [("finish", "finished"), ("rollback", "rolled_back")])
def test_the_migration_of_an_earlier_build_comes_to_its_end(make_world, step, phase):
    world = make_world(**MULTI_TENANT)
    with tarfile.open(ARCHIVE) as archive:
        archive.extractall(world.node.directory, filter="tar")
    plan = (world.node.directory / "plan").read_text()
    operator, acme = world.start().root(), acting_for(world, ACME)
    eventually(lambda: operator.ok("GET", f"/hub/migration/{plan}")["phase"] == "executed")
    assert sizes(acme) == SIZES
    inserted, deleted, created = metered(acme)
    assert (inserted - deleted, created) == (sum(SIZES.values()), len(SIZES) + 1)  # the partial copy was made anew
    for name, count in SIZES.items():
        assert_whole(acme, name, count)
    eventually(lambda: operator.post(f"/hub/migration/{step}", {"plan_id": plan}).status in (200, 202))
    eventually(lambda: operator.ok("GET", f"/hub/migration/{plan}")["phase"] == phase)
    unowned = {one["name"]: one["vector_count"] for one in operator.ok("GET", "/hub/migration")["collections"]}
    assert (sizes(acme), unowned) == ((SIZES, {}) if step == "finish" else ({}, SIZES))


def give(world, name="docs"):
    return world.root().request("PATCH", f"/collections/user_{ACME}:{name}", {"owner_id": BIRCH})


def test_an_owner_change_removes_the_named_copy_of_an_earlier_build(tenants):
    acme, birch = acting_for(tenants, ACME), acting_for(tenants, BIRCH)
    fill(acme, "docs", 1000)
    fill(birch, NAMED_COPY, 500)
    assert give(tenants).status == 200
    assert (sizes(acme), sizes(birch)) == ({}, {"docs": 1000})
    assert_whole(birch, "docs", 1000)


def kill_during_owner_change(world, name):
    operator = world.root()

    def log_index():
        return float(re.search(r"^waggle_raft_commit_index (\S+)", operator.get("/metrics").text, re.M)[1])

    with ThreadPoolExecutor(1) as pool:
        before = log_index()
        given = pool.submit(give, world, name)
        while log_index() < before + 6 and not given.done():
            pass
        world.node.kill9()
    world.node.start()


def test_the_copy_of_a_crashed_owner_change_is_removed_without_a_retry(tenants):
    for name in ("first", "second", "third"):  # until the kill comes in time
        fill(acting_for(tenants, ACME), name, 20000)
        before = metered(acting_for(tenants, BIRCH))
        kill_during_owner_change(tenants, name)
        birch = acting_for(tenants, BIRCH)
        if name not in sizes(birch):
            break
    removed = tenants.node.logged("staged copy of an interrupted owner change was removed")
    assert (len(removed), metered(birch), sizes(acting_for(tenants, ACME))[name]) == (1, before, 20000)
    eventually(lambda: give(tenants, name).status == 200)
    assert metered(birch) == (before[0] + 20000, 0, before[2] + 1)


def test_the_new_owner_never_sees_a_partial_copy(tenants):
    birch = acting_for(tenants, BIRCH)
    fill(acting_for(tenants, ACME), "docs", 8000)
    with ThreadPoolExecutor(1) as pool:
        given = pool.submit(give, tenants)
        while not given.done():
            assert sizes(birch) in ({}, {"docs": 8000})
    assert given.result().status == 200
    assert_whole(birch, "docs", 8000)
