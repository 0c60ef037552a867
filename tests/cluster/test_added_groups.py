"""A cluster grows: replication groups are added online, and a rebalance moves tenants into them."""

import shutil

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from mock_hub import MockHub
from spread_collections import groups_of, make_spread, points_of
from test_disaster_recovery import LOCAL, LocalCluster, new_tenant
from test_placement import Writers, ctl, replicas
from test_recovery import recover
from test_spread import COMPARED, ROOMY, some
from test_tenant_moves import assert_alike, home
from test_tenants_together import FAST


def add_tenants(world, count):
    for n in range(count):
        world.users[f"t{n}"] = world.hub.user(f"t{n}")
        world.keys[f"t{n}"] = world.hub.key(world.users[f"t{n}"], "ADMIN")
    for name in world.keys:
        for collection in ("docs", "old"):
            world.client(name).ok("POST", "/collections", {"name": collection, "dimension": 2})
        world.client(name).ok("POST", "/collections/old/points", some(0, 100))


def homes(world):
    return [home(world.cluster, user)[0] for user in world.users.values()]


def balance(cluster):
    return cluster.any().get("/cluster/rebalance/status").json()


def test_added_groups_hold_data_through_a_recovery(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": 1})
    first, second = cluster.nodes
    client = cluster.any()
    for body in ({}, {"total": 0}, {"total": 65}):
        assert client.post("/cluster/groups", body).code == "VALIDATION_ERROR"
    assert ctl(first, "add-groups", "--total", 3).returncode == 0
    assert client.ok("POST", "/cluster/groups", {"total": 3}) == {"total": 3}
    assert client.post("/cluster/groups", {"total": 2}).code == "CONFLICT"
    assert sorted(make_spread(cluster, client, shards=2)) == ["1", "2"]
    client.ok("POST", "/collections/docs/points?write_concern=2", some(0, 50))
    truth = points_of(client)
    for node in cluster.nodes:
        node.kill9()
    code, told = recover(second, "--yes")
    assert (code, len(told["log_ends"])) == (0, 3)
    second.start()
    assert points_of(second.client()) == truth
    second.client().ok("POST", "/collections/docs/points", some(50, 50))


def test_a_rebalance_moves_tenants_into_added_groups(company):
    world = company(**FAST, **{"cluster.groups": 1})
    cluster = world.cluster
    add_tenants(world, 0)
    cluster.any().ok("POST", "/cluster/groups", {"total": 3})
    assert homes(world) == ["0", "0"]
    assert cluster.any().ok("POST", "/cluster/rebalance", {"dry_run": True})["tenants_to_move"] == 2
    cluster.rebalance()
    assert sorted(homes(world)) == ["1", "2"]
    assert all(len(points_of(world.client(name), "old")) == 100 for name in world.keys)
    assert cluster.any().ok("POST", "/cluster/rebalance", {"dry_run": True})["tenants_to_move"] == 0
    # An id of the form that names a group, and there is no such group.
    assert world.service("00000000-0000-faff-eaf0-000000000000").get("/collections").code == "INVALID_USER_ID"


@pytest.mark.full
def test_moved_tenants_survive_a_recovery_and_a_restore_onto_other_groups(make_node):
    settings = {**LOCAL, "cluster.groups": "1"}
    old = LocalCluster(make_node, 2, settings)
    tenants = [new_tenant(old, seed, 50) for seed in (1, 2)]
    old.any().ok("POST", "/cluster/groups", {"total": 4})
    old.rebalance()
    groups = [home(old, tenant["id"])[0] for tenant in tenants]
    assert sorted(groups) == ["1", "2"]
    client = old.client(tenants[0]["key"])
    assert sorted(make_spread(old, client, "large", 3)) == list("123")
    client.ok("POST", "/collections/large/points?write_concern=2", some(0, 50))
    large = points_of(client, "large")

    def check(cluster):
        assert points_of(cluster.client(tenants[0]["key"]), "large") == large
        for tenant, count in zip(tenants, (100, 50), strict=True):
            own = cluster.client(tenant["key"])
            assert points_of(own) == tenant["truth"]
            own.ok("DELETE", "/collections/docs/vectors/p0")
            assert own.ok("GET", "/cluster/usage")["vectors"] == count - 1

    backup = old.back_up()
    saved = old.folder(old.keeper_of(backup)) / backup
    for node in old.nodes:
        node.kill9()
    new = LocalCluster(make_node, 1, settings)
    new.any().ok("POST", "/cluster/groups", {"total": 2})
    shutil.copytree(saved, new.folder(new.nodes[0]) / backup)
    assert new.restore(backup)["state"] == "completed"
    assert set(new.shards()) == {"0", "1"}
    check(new)

    assert recover(old.nodes[1], "--yes")[0] == 0
    old.nodes[1].start()
    old.wait_until(lambda: len(old.shards()) == 4)
    assert [home(old, tenant["id"])[0] for tenant in tenants] == groups
    check(old)


@pytest.mark.full
def test_a_node_misses_the_new_groups_and_the_leader_dies_during_the_rebalance(company):
    world = company(**FAST, **COMPARED, **{"cluster.groups": 1})
    cluster = world.cluster
    add_tenants(world, 4)
    cluster.nodes[2].kill9()
    cluster.any().ok("POST", "/cluster/groups", {"total": 3})
    cluster.nodes[2].start()
    cluster.any().ok("POST", "/cluster/rebalance")
    cluster.wait_until(lambda: balance(cluster).get("tenants_moved"))
    leader = cluster.leader()
    leader.kill9()
    leader.start()
    cluster.wait_until(lambda: balance(cluster).get("status") == "completed", 120)
    assert set(homes(world)) == {"1", "2"}
    assert all(len(points_of(world.client(name), "old")) == 100 for name in world.keys)
    assert_alike(cluster)


@pytest.mark.full
def test_from_one_node_with_data_to_five(make_node):
    with MockHub() as hub:
        environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        limits = {"hub.paths.get_quota": "", "limits.shard_split_points": 1000}
        settings = hub.settings(**FAST, **ROOMY, **COMPARED, **limits)
        world = World(hub, make_node(settings=dict(settings), environment=environment).start())
        add_tenants(world, 3)
        world.client("acme").ok("POST", "/collections/old/points", some(100, 1000))
        before = {name: points_of(world.client(name), "old") for name in world.keys}
        assert world.node.stop() == 0

        def next_node(settings):
            if world.node.running:
                return make_node(settings=settings, environment=environment)
            world.node.settings |= settings
            return world.node

        cluster = world.cluster = Cluster(next_node, 1, settings, headers={"x-hivehub-service": INBOUND_SECRET})
        assert set(cluster.shards()) == {"0"}
        with Writers(world, [world.node]) as writers:
            for _ in range(4):
                cluster.add(cluster.token())
            cluster.wait_until(lambda: len(cluster.voters()) == 5)
            cluster.any().ok("POST", "/cluster/groups", {"total": 6})
            cluster.any().ok("POST", "/cluster/rebalance")
            cluster.wait_until(lambda: balance(cluster).get("status") == "completed", 240)
            cluster.wait_until(lambda: groups_of(world.client("acme"), "old"), 120)
        assert not writers.failed, writers.failed[:3]
        assert sorted(homes(world)) == sorted(groups_of(world.client("acme"), "old")) == list("12345")
        three_each = sorted("12345" * 3)
        cluster.wait_until(lambda: sorted(n for nodes in replicas(cluster).values() for n in nodes) == three_each)
        writers.nodes = cluster.nodes
        writers.check()
        assert {name: points_of(world.client(name), "old") for name in world.keys} == before
        assert_alike(cluster)

        written = {name: len(before[name]) + writers.acked[name] for name in world.keys}
        assert {name: world.client(name).ok("GET", "/cluster/usage")["vectors"] for name in world.keys} == written

        def billed(name):
            return hub.control("GET", f"/usage/{world.users[name]}")["totals"].get("vectors_inserted", 0)

        cluster.wait_until(lambda: all(billed(name) >= count for name, count in written.items()))
        assert {name: billed(name) for name in written} == written
