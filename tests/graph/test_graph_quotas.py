"""Quotas on nodes, relationships and bytes are exact, and the graph is billed as what it is."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from cypher_client import outcome
from graph_tenants import eventually, finished
from sample_graph import assert_empty

CHAIN = "UNWIND range(1, $n) AS i CREATE (a:Cell {i: i})-[:NEXT]->(a)"
FROM_THE_HUB = {"hub.paths.get_quota": "GET /api/internal/{service}/user/{user_id}/quota"}


def exceeded(response):
    assert outcome(response) == (429, "QUOTA_EXCEEDED"), response
    return response.json()["details"]["quota_type"]


def counts(world, who="acme"):
    stats = world.stats(who)
    found = world.graph(who).rows("RETURN COUNT { () }, COUNT { ()-->() }")[0]
    assert found == [stats["node_count"], stats["relationship_count"]]
    return tuple(found)


def test_every_way_to_grow_meets_the_limits(start_world):
    world = start_world({"quotas.defaults.node_count": 5, "quotas.defaults.relationship_count": 3})
    graph = world.graph("acme")
    assert exceeded(graph.send("UNWIND range(1, 6) AS i CREATE ()")) == "node_count"
    assert exceeded(graph.send(CHAIN, {"n": 4})) == "relationship_count"
    assert counts(world) == (0, 0)
    graph.rows(CHAIN, n=3)
    details = graph.send("CREATE (), (), ()").json()["details"]
    assert details == {"quota_type": "node_count", "limit": 5, "used": 3, "requested": 3, "remaining": 2}
    graph.run("CREATE (), ()")
    world.crash()
    graph, client = world.graph("acme"), world.client("acme")
    for query in ("CREATE ()", "MERGE (:New)", "FOREACH (i IN [1] | CREATE ())", "CALL { CREATE () } IN TRANSACTIONS"):
        assert exceeded(graph.send(query)) == "node_count"
    assert exceeded(client.post("/data/nodes", {})) == "node_count"
    assert exceeded(client.post("/ingest", {"nodes": [{}]})) == "node_count"
    link = {"source_id": 0, "target_id": 1, "rel_type": "T"}
    assert exceeded(client.post("/data/relationships", link)) == "relationship_count"
    transaction = graph.begin()
    written = transaction.send("CREATE ()")
    assert exceeded(transaction.commit() if written.status == 200 else written) == "node_count"
    assert counts(world) == (5, 3)
    # What does not grow on balance passes.
    graph.run("MERGE (c:Cell {i: 1}) SET c.seen = true")
    graph.run("MATCH (c:Cell {i: 1}) DETACH DELETE c CREATE (a)-[:OTHER]->(a)")
    graph.run("CREATE (n) DELETE n")
    assert counts(world) == (5, 3)
    world.graph("birch").rows(CHAIN, n=3)
    assert world.stats("birch")["limits"] == {"node_count": 5, "relationship_count": 3, "storage_bytes": None}


@pytest.mark.parametrize(("key", "kind"), [("graph_storage_bytes", "graph_storage"), ("storage_bytes", "storage")])
def test_bytes_are_exact(world, start_world, key, kind):
    write = "CREATE (:Cell {wax: $wax})"
    world.graph("acme").rows(write, wax="w" * 5000)
    size = world.stats("acme")["storage_bytes"]
    assert 5000 < size < 6000
    limited = start_world({f"quotas.defaults.{key}": size})
    graph = limited.graph("acme")
    assert exceeded(graph.send(write, {"wax": "w" * 5001})) == kind
    graph.rows(write, wax="w" * 5000)
    assert exceeded(graph.send("MATCH (c) SET c.wax = c.wax + 'w'")) == kind
    assert exceeded(graph.send("CREATE ()")) == kind
    assert limited.stats("acme")["storage_bytes"] == limited.usage("acme")["total_storage"] == size
    graph.run("MATCH (c) SET c.wax = 'w'")
    assert limited.stats("acme")["storage_bytes"] == size - 4999
    graph.run("CREATE ()")


def test_racing_writers_fill_the_quota_exactly(start_world):
    world = start_world({"quotas.defaults.node_count": 100, "quotas.defaults.relationship_count": 37})

    def write(graph):
        responses = [graph.send(query) for _ in range(12) for query in ("CREATE (a)-[:T]->(a)", "CREATE ()")]
        assert {outcome(response) for response in responses} <= {(200, None), (429, "QUOTA_EXCEEDED")}
        return sum(response.status == 200 for response in responses)

    with ThreadPoolExecutor(8) as pool:
        assert sum(pool.map(write, [world.graph("acme") for _ in range(8)])) == 100
    assert counts(world) == (100, 37)


def test_batches_stop_at_the_limit(start_world):
    world = start_world({"quotas.defaults.node_count": 25})
    batches = "UNWIND range(1, 100) AS i CALL { CREATE () } IN TRANSACTIONS OF 10 ROWS"
    assert exceeded(world.graph("acme").send(batches)) == "node_count"
    assert counts(world) == (20, 0)


def test_restore_and_clone_meet_the_targets_limits(start_world):
    world = start_world(FROM_THE_HUB)
    acme = world.graph("acme")
    acme.rows("UNWIND range(1, 10) AS i CREATE (a:Cell {wax: $wax})-[:NEXT]->(a)", wax="w" * 150_000)
    files = []
    for form in ("json", "native"):
        backup = acme.client.ok("POST", "/hub/backups", {"name": form, "format": form})["backup"]
        files.append(acme.client.get(f"/hub/backups/{backup['id']}/download").body)
    fitting = {"node_count": 10, "relationship_count": 10, "graph_storage_mb": 2}
    for short in (*fitting, None):
        world.users["birch"] = user = world.hub.user("target")
        world.keys["birch"] = world.hub.key(user, "ADMIN")
        limits = {name: limit - (name == short) for name, limit in fitting.items()}
        world.hub.control("POST", f"/quotas/{user}", {"limits": limits})
        birch = world.graph("birch")
        eventually(lambda: world.stats("birch")["limits"]["node_count"])
        for file in (None, *files):
            if file:
                uploaded = birch.client.ok("POST", "/hub/backups/upload", file)["backup"]
                response = finished(
                    birch.client, "/hub/backups/restore", {"backup_id": uploaded["id"], "overwrite": True}
                )
            else:
                response = world.migrate("clone")
            if short:
                assert "quota exceeded" in response.text and not response.json().get("success"), (short, response)
                assert_empty(birch)
            else:  # after the clone, each restore replaces a graph that fills the quota
                assert response.json()["success"], response
                assert counts(world, "birch") == (10, 10)
        assert short or exceeded(birch.send("CREATE ()")) == "node_count"


def test_the_graph_is_no_collection_and_has_no_vectors(start_world):
    world = start_world({"quotas.defaults.collection_count": 1, "quotas.defaults.vector_count": 1})
    for who, order in (("acme", ("graph", "docs")), ("birch", ("docs", "graph"))):
        graph = world.graph(who)
        for step in order:
            if step == "docs":
                graph.client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
                graph.client.ok("PUT", "/collections/docs/points", {"points": [{"id": "p", "vector": [1, 2]}]})
            else:
                graph.client.ok(
                    "POST", "/schema/indexes", {"label": "Cell", "properties": ["v"], "type": "vector", "dimensions": 2}
                )
                graph.run("UNWIND range(1, 20) AS i CREATE (a:Cell {v: [1, i]})-[:NEXT]->(a)")
        graph.run("MATCH (c:Cell) WITH c LIMIT 3 DETACH DELETE c")
        usage, size = world.usage(who), world.stats(who)["storage_bytes"]
        names = ("total_collections", "total_vectors", "collections_created", "vectors_inserted", "vectors_deleted")
        assert [usage[name] for name in names] == [1, 1, 1, 1, 0]
        assert usage["total_storage"] > size > 0
        graph.client.ok("DELETE", "/graph")
        after = world.usage(who)
        assert [after[name] for name in names] == [1, 1, 1, 1, 0]
        assert (after["total_storage"], after["collections_deleted"]) == (usage["total_storage"] - size, 0)


def test_usage_reports(start_world):
    world = start_world()
    world.graph("acme").rows(CHAIN, n=7)
    world.graph("acme").run("MATCH (:Cell {i: 1})-[r]->() DELETE r")
    world.client("birch").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    size = world.stats("acme")["storage_bytes"]
    assert world.node.stop() == 0
    journal = world.hub.control("GET", "/journal?operation=report_usage")["requests"]
    last = {request["body"]["tenant_id"]: request["body"] for request in journal}
    assert last[world.users["acme"]]["graph"] == {"node_count": 7, "relationship_count": 6, "storage_bytes": size}
    assert "graph" not in last[world.users["birch"]]
    acme = world.hub.control("GET", f"/usage/{world.users['acme']}")
    assert acme["present"] == {"vector_count": 0, "collection_count": 0, "storage_bytes": size}
    assert acme["totals"]["storage_added"] - acme["totals"].get("storage_freed", 0) == size
    assert acme["collections"] == [] and not acme["totals"].get("vectors_inserted")


def test_a_tenant_sees_its_own_totals(world, graph):
    graph.rows(CHAIN, n=3)
    own, other = (world.client(who).ok("GET", "/cluster/stats/self") for who in world.users)
    assert [own["tenant_id"], other["tenant_id"]] == list(world.users.values())
    assert (own["storage_bytes_used"], other["storage_bytes_used"]) == (world.stats("acme")["storage_bytes"], 0)
    assert own["storage_bytes_limit"] == 1 << 30
    assert own["requests_per_minute_limit"] == own["requests_per_hour_limit"] == 1_000_000
    assert own["requests_this_hour"] >= own["requests_this_minute"] >= 1
