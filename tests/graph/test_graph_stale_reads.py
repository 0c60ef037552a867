"""Reads of the graph that accept stale data are served without a quorum."""

import pytest

from graph_tenants import eventually

EVENTUAL = {"X-Waggle-Consistency": "eventual"}
NAMES = {"query": "MATCH (b:Bee) RETURN b.name, b.created_at"}


@pytest.mark.parametrize("survivor", ["follower", pytest.param("leader", marks=pytest.mark.full)])
def test_the_last_node_serves_stale_reads_and_nothing_else(start_cluster, survivor):
    world, cluster = start_cluster({"cluster.groups": 1, "cluster.election_timeout_ms": 1500})
    leader = cluster.leader()
    world.node = next(node for node in cluster.nodes if (node is leader) == (survivor == "leader"))
    acme, birch = (world.client(name, **EVENTUAL) for name in ("acme", "birch"))
    # The option changes nothing for a write.
    acme.ok("POST", "/cypher?write_concern=all", {"query": "CREATE (:Bee {name: 'Ada'})"})
    # Once a later write shows on this node, it has applied that one.
    acme.ok("POST", "/collections", {"name": "later", "dimension": 2})
    eventually(lambda: acme.get("/collections/later").status == 200)
    assert birch.ok("POST", "/cypher", NAMES)["rows"] == []
    for node in cluster.nodes:
        if node is not world.node:
            node.kill9()
    eventually(lambda: cluster.role(world.node) != "leader")

    answer = acme.post("/cypher", NAMES)
    assert answer.json().get("rows") == [["Ada", None]], answer
    assert "X-Waggle-Staleness-Ms" in answer.headers
    assert birch.ok("POST", "/cypher", NAMES)["rows"] == []
    assert acme.ok("POST", "/cypher", {"query": "RETURN 'set'", "read_only": True})["rows"] == [["set"]]
    for path in ("/schema/labels", "/data/nodes?id=0", "/schema/labels?consistency=bounded:600000"):
        assert "Bee" in str(acme.ok("GET", path))
    acme.ok("GET", "/graph/stats")

    for path, body in [
        ("/cypher?consistency=strong", NAMES),
        ("/cypher?consistency=bounded:1", NAMES),
        ("/cypher/transactions", NAMES),
        # They would change nothing here, which only the leader can know.
        ("/cypher", {"query": "merge (:Bee {name: 'Ada'})"}),
        ("/cypher", {"query": "CALL apoc.merge.node(['Bee'], {name: 'Ada'})"}),
    ]:
        assert acme.post(path, body, headers={"X-Request-Timeout-Ms": "300"}).status in (503, 504), (path, body)
