"""An operator's overrides of the graph's quotas, and where those quotas are shown."""

import pytest

UNUSED = {"limit": None, "used": 0, "remaining": None}


def override(world, limits):
    return world.service().put(f"/hub/tenant/{world.users['acme']}/quota", {"limits": limits})


def grow(world, who="acme"):
    return world.client(who).post("/cypher", {"query": "CREATE (a)-[:NEXT]->(a), ()"})


def quota(world, who="acme"):
    return world.client(who).ok("GET", "/hub/usage/quota")["quota"]


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("node_count", "node_count"),
        ("relationship_count", "relationship_count"),
        ("graph_storage_bytes", "graph_storage"),
    ],
)
def test_an_override_stops_the_graph(world, name, kind):
    assert grow(world).status == 200
    assert override(world, {name: 1}).status == 200
    assert grow(world).code == "QUOTA_EXCEEDED"
    world.node.restart()
    assert grow(world).json()["details"]["quota_type"] == kind
    assert [grow(world, "birch").status for _ in range(2)] == [200, 200]
    assert override(world, None).status == 200
    assert grow(world).status == 200


def test_the_graph_is_shown_with_the_other_quotas(start_world):
    world = start_world(**{"quotas.defaults.node_count": 5})
    client = world.client("acme")
    assert grow(world).status == 200
    size = client.ok("GET", "/graph/stats")["storage_bytes"]
    expected = {
        "nodes": {"limit": 6, "used": 2, "remaining": 4},
        "relationships": {"limit": 7, "used": 1, "remaining": 6},
        "storage": {"limit": None, "used": size, "remaining": None},
    }
    assert override(world, {"max_nodes": 6, "max_relationships": 7}).json()["graph"] == expected
    assert quota(world)["graph"] == expected
    assert world.service().ok("GET", f"/hub/tenant/{world.users['acme']}/stats")["quota"]["graph"] == expected
    shown = client.ok(
        "POST", "/graphql", {"query": "{ quota { graph } }"}, headers={"Content-Type": "application/json"}
    )
    assert shown["data"]["quota"]["graph"] == expected
    assert client.ok("GET", "/graph/stats")["limits"]["relationship_count"] == 7
    assert quota(world, "birch")["graph"]["relationships"] == UNUSED


def test_a_limit_that_is_not_understood_changes_nothing(world):
    assert override(world, {"vector_count": 4, "max_vectors": 4}).status == 200
    for limits, field in (
        ({"nodes": 1}, "nodes"),
        ({"vectors": 0}, "vectors"),
        ({"graph": {"node_count": 1}}, "graph"),
        ({"max_graph_storage_mb": 1}, "max_graph_storage_mb"),
        ({"node_count": -1}, "node_count"),
        ({"node_count": 1, "max_nodes": 2}, "max_nodes"),
        ({"storage": 1, "storage_bytes": 2}, "storage_bytes"),
        ({}, "limits"),
    ):
        refused = override(world, limits)
        assert refused.status == 400 and refused.json()["details"]["field"].removeprefix("limits.") == field, limits
    assert quota(world)["vectors"]["limit"] == 4 and quota(world)["graph"]["nodes"] == UNUSED
