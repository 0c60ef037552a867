"""Replicas lie in different zones, and group 0 has no tenants and at most five voters."""

import pytest

from test_placement import replicas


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
