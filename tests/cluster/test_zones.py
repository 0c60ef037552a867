"""Replicas lie in different zones, and group 0 has no tenants and at most five voters."""

import json

import pytest

from test_placement import ctl, replicas


def hash_as_release_0_2(cluster):
    """Makes a cluster without data one that hashes tenants over all groups. Its `peer.json` is the only difference."""
    for node in cluster.nodes:
        node.stop()
        file = node.data_dir / "_node" / "peer.json"
        card = json.loads(file.read_text())
        del card["skips_group_0"]
        file.write_text(json.dumps(card))
        file.with_name("peer.json.copy").unlink()
    for node in cluster.nodes:
        node.start()
    cluster.leader()


def test_a_rebalance_empties_group_0_of_an_older_cluster(company):
    world = company(**{"cluster.groups": 2})
    cluster = world.cluster
    hash_as_release_0_2(cluster)
    cluster.wait_until(lambda: len(cluster.shards()) == 2)
    user = next(u for u in (world.hub.user(f"t{n}") for n in range(100)) if "0" in cluster.shards(u))
    client = world.client(world.hub.key(user, "ADMIN"))
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "a", "vector": [1, 0]}]})
    cluster.rebalance()
    assert set(cluster.shards(user)) == {"1"}
    assert client.ok("GET", "/collections/docs/vectors/a")["vector"] == [1, 0]


def test_group_0_has_no_tenants(company):
    world = company(**{"cluster.groups": 2})
    for n in range(8):
        user = world.hub.user(f"t{n}")
        world.client(world.hub.key(user, "ADMIN")).ok("POST", "/collections", {"name": "docs", "dimension": 2})
        assert set(world.cluster.shards(user)) == {"1"}
    whole = world.service().ok("GET", "/cluster/costs")
    assert len(whole["tenants"]) == 8
    assert whole["nodes_missing"] == []
    world.cluster.nodes[2].kill9()
    world.cluster.wait_until(lambda: world.service().get("/cluster/costs").json().get("nodes_missing") == ["n3"])


@pytest.mark.full
def test_six_nodes_lose_a_zone(make_cluster):
    zones = dict(zip("123456", "aabbcc", strict=True))
    cluster = make_cluster(1, **{"cluster.groups": 3, "cluster.zone": "a"})
    for zone in "abbcc":
        cluster.settings["cluster.zone"] = zone
        cluster.add(cluster.token())
        cluster.wait_until(lambda: len(cluster.voters()) == len(cluster.nodes))

    def zones_of(nodes):
        return "".join(sorted(zones[node] for node in nodes))

    def voters():
        return {node["id"] for node in cluster.members() if node["voter"]}

    cluster.wait_until(lambda: all(zones_of(nodes) == "abc" for nodes in replicas(cluster).values()))
    cluster.wait_until(lambda: len(voters()) == 5)
    assert {node["id"]: node["zone"] for node in cluster.members()} == zones
    (standby,) = set(zones) - voters()
    cluster.any().ok("POST", "/cluster/failover", {"replica_id": standby})
    assert cluster.leader() is cluster.nodes[int(standby) - 1]
    cluster.wait_until(lambda: len(voters()) == 5)
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for node in cluster.nodes[:2]:
        node.kill9()
    point = {"points": [{"id": 1, "vector": [1, 1]}]}
    cluster.wait_until(lambda: cluster.any().post("/collections/docs/points", point).status == 200)


def test_four_nodes_lose_the_zone_that_has_two(make_cluster):
    cluster = make_cluster(1, **{"cluster.groups": 1, "cluster.zone": "a"})
    for zone in "abc":
        cluster.settings["cluster.zone"] = zone
        cluster.add(cluster.token())
    # A node states its zone a moment after it has joined.
    cluster.wait_until(lambda: [node.get("zone") for node in cluster.members() if node["voter"]] == ["a", "b", "c"])
    assert ctl(cluster.nodes[0], "members").stdout.split()[8:10] == ["ZONE", "VOTER"]
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for node in cluster.nodes[:2]:
        node.kill9()
    point = {"points": [{"id": 1, "vector": [1, 1]}]}
    cluster.wait_until(lambda: cluster.any().post("/collections/docs/points", point).status == 200)
