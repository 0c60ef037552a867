"""A statement needs the permission class of its plan, wherever in it the write is; the audit log records that class."""

import json

import pytest

from cypher_client import Cypher, Transaction, outcome
from graph_tenants import eventually
from identity_world import IdentityWorld
from mcp_client import Mcp
from node import Node
from sample_graph import seen

FORBIDDEN = (403, "FORBIDDEN")
STATEMENTS = {
    "R": [
        "MATCH (n) RETURN n",
        "RETURN 'CREATE (n) DELETE n' AS `SET` // DETACH DELETE n",
        "MATCH (n:CREATE {delete: 1})-[:MERGE]->() RETURN n.set",
        "CALL db.labels()",
        "CALL { MATCH (n) RETURN n } RETURN count(n)",
        "SHOW INDEXES",
    ],
    "W": [
        "CREATE ()",
        "/* MATCH */ cReAtE ()",
        "MERGE (:Bee)",
        "MATCH (n:Absent) SET n.x = 1",
        "MATCH (n:Bee) SET n:Marked",
        "MATCH (n:Bee) REMOVE n.x",
        "FOREACH (i IN [1] | FOREACH (j IN [1] | CREATE ()))",
        "CALL { CALL { CREATE () } } RETURN 1",
        "RETURN 1 AS x UNION CREATE () RETURN 2 AS x",
        "CREATE () WITH 1 AS x LIMIT 0 RETURN x",
        "CALL apoc.merge.node(['Merged'], {n: 1}) YIELD node RETURN node",
        "MATCH (n:Bee) CALL apoc.create.addLabels(n, ['Added']) YIELD node RETURN node",
        "MATCH (n:Bee) CALL apoc.merge.relationship(n, 'T', {}, {}, n) YIELD rel RETURN rel",
        "MATCH (n:Bee) CALL (n) { CALL db.create.setNodeVectorProperty(n, 'v', [1.0]) } RETURN n",
    ],
    "D": [
        "MATCH (n:Absent) DELETE n",
        "MATCH ()-[r]->() DELETE r",
        "MATCH (n:Prey) FOREACH (x IN [n] | DETACH DELETE x)",
        "CALL { MATCH (n:Prey) CALL (n) { DETACH DELETE n } } RETURN 1",
        "RETURN 1 AS x UNION MATCH (n:Prey) DETACH DELETE n RETURN 2 AS x",
    ],
}
SCHEMA_CHANGES = [
    "CREATE INDEX FOR (b:Bee) ON (b.x)",
    "CREATE CONSTRAINT FOR (b:Bee) REQUIRE b.y IS UNIQUE",
    "CREATE FULLTEXT INDEX words FOR (b:Bee) ON EACH [b.x]",
    "DROP INDEX smells",
]
# Class, function and request, in an order in which each succeeds.
ROUTES = [
    ("R", "execute_cypher", "POST", "/cypher", {"query": "RETURN 1"}),
    ("R", "execute_cypher", "POST", "/cypher/transactions", {"query": "RETURN 1"}),
    ("R", "get_node", "GET", "/data/nodes?id=0", None),
    ("R", "get_node", "GET", "/data/nodes/by-external-id?external_id=first", None),
    ("R", "knn_search", "POST", "/knn_traverse", {"label": "Bee", "vector": [1], "k": 1}),
    ("R", "get_stats", "GET", "/graph/stats", None),
    ("R", None, "GET", "/schema/labels", None),
    ("R", None, "GET", "/schema/rel_types", None),
    ("R", None, "GET", "/property_keys", None),
    ("R", None, "GET", "/schema/indexes", None),
    ("W", "create_node", "POST", "/data/nodes", {}),
    ("W", "update_node", "PUT", "/data/nodes", {"node_id": 0, "properties": {}}),
    ("W", "create_relationship", "POST", "/data/relationships", {"source_id": 0, "target_id": 0, "rel_type": "T"}),
    ("W", "ingest", "POST", "/ingest", {"nodes": [{}]}),
    ("W", None, "POST", "/schema/indexes", {"label": "Bee", "properties": ["x"]}),
    ("D", "delete_relationship", "DELETE", "/data/relationships", {"rel_id": 0}),
    ("D", "delete_node", "DELETE", "/data/nodes", {"node_id": 0, "detach": True}),
    ("D", "delete_graph", "DELETE", "/graph", None),
]


def fill(graph):
    graph.client.ok("DELETE", "/graph")
    graph.client.ok("POST", "/data/nodes", {"labels": ["Bee"], "external_id": "first", "properties": {"v": [1]}})
    graph.run("CREATE (:Prey)-[:T]->(:Prey)")
    index = {"name": "smells", "label": "Bee", "properties": ["v"], "type": "vector", "dimensions": 1}
    graph.client.ok("POST", "/schema/indexes", index)
    return seen(graph)


@pytest.fixture(scope="module")
def local(tmp_path_factory):
    """Local keys, which unlike HiveHub's can have `write` without `delete`, and collection scopes."""
    with Node(tmp_path_factory.mktemp("local"), {"durability.fsync": "false"}) as node:
        world = IdentityWorld(node).start()
        world.admin = world.root()
        yield world


def local_key(local, **body):
    return Cypher(local.key_client(local.admin, **body))


@pytest.mark.parametrize(
    ("permissions", "classes"), [("read", "R"), ("read write", "RW"), ("read write delete", "RWD")]
)
def test_a_statement_needs_the_class_of_its_plan(local, permissions, classes):
    admin, caller = Cypher(local.admin), local_key(local, permissions=permissions.split())
    before = fill(admin)
    for needed in sorted(STATEMENTS, key=classes.__contains__):
        for query in STATEMENTS[needed]:
            expected = (200, None) if needed in classes else FORBIDDEN
            assert outcome(caller.send(query)) == expected, query
            transaction = caller.begin()
            assert outcome(transaction.send(query)) == expected, query
            transaction.rollback()
            if needed not in classes:
                assert outcome(Cypher(caller.client, "/cypher/transactions").send(query)) == FORBIDDEN, query
        assert needed in classes or seen(admin) == before
    batches = caller.send("MATCH (n) CALL (n) { DETACH DELETE n } IN TRANSACTIONS")
    assert batches.status == (200 if "D" in classes else 403)
    assert "D" in classes or "has no permission to" in batches.json()["message"]


def test_deleting_gives_no_right_to_write(local):
    admin, caller = Cypher(local.admin), local_key(local, permissions=["read", "delete"])
    before = fill(admin)
    assert outcome(caller.send("MATCH (n:Prey) DETACH DELETE n CREATE (:Smuggled)")) == FORBIDDEN
    assert seen(admin) == before


@pytest.mark.parametrize(
    ("permissions", "classes"), [("read", "R"), ("read write", "RW"), ("read write delete", "RWD")]
)
def test_a_route_needs_its_class(local, permissions, classes):
    fill(Cypher(local.admin))
    client = local_key(local, permissions=permissions.split()).client
    for needed, _, *request in ROUTES:
        assert outcome(client.request(*request)) == ((200, None) if needed in classes else FORBIDDEN), request


def test_a_reader_changes_nothing(world, graph):
    before, reader = fill(graph), world.graph(world.hub.key(world.users["acme"], "READ_ONLY"))
    for query in SCHEMA_CHANGES:
        assert outcome(reader.send(query)) == FORBIDDEN, query
    assert outcome(reader.client.delete("/schema/indexes/smells")) == FORBIDDEN
    for query in (*STATEMENTS["W"], *STATEMENTS["D"]):
        assert outcome(reader.send(query)) == FORBIDDEN, query
        assert reader.run(f"EXPLAIN {query}").stats == {}
    for query in (
        "RETURN EXISTS { CREATE () }",
        "RETURN COUNT { CALL apoc.merge.node(['X'], {n: 1}) YIELD node RETURN node }",
    ):
        assert reader.send(query).status in (400, 403), query
    for smuggled in (
        {"where": "true CREATE (:Smuggled) WITH * WHERE true"},
        {"expand": ["(n)-[:T]->(m) DETACH DELETE n WITH 1 AS x MATCH (n)-->(m)"]},
        {"return": ["n UNION CREATE (n) RETURN n"]},
        {"order_by": "1 CREATE ()"},
    ):
        response = reader.client.post("/knn_traverse", {"label": "Bee", "vector": [1], "k": 1, **smuggled})
        assert response.status in (400, 403), (smuggled, response)
    pending = graph.begin("CREATE (:Pending)")
    assert Transaction(reader.client, pending.id).commit().status in (403, 404)
    pending.rollback()
    assert seen(graph) == before


def test_a_key_calls_only_its_functions(world, graph):
    fill(graph)
    for _, function, *request in ROUTES:
        others = sorted({other for _, other, *_ in ROUTES} - {function, None})
        without = world.client(
            world.hub.key(world.users["acme"], "ADMIN", functions=others if function else ["search"])
        )
        assert outcome(without.request(*request)) == (403, "FUNCTION_NOT_ALLOWED"), request
        if function:
            only = world.client(world.hub.key(world.users["acme"], "ADMIN", functions=[function]))
            assert only.request(*request).status == 200, request


def test_a_scope_cannot_name_the_graph(local):
    fill(Cypher(local.admin))
    scopes = [{"collection": ":graph", "permissions": ["READ_WRITE"]}]
    response = local.admin.post("/auth/keys", {"name": "scoped", "permissions": ["ADMIN"], "scopes": scopes})
    if response.status == 200:
        response = local.client(response.json()["api_key"]).post(
            "/hub/backups", {"name": "b", "collections": [":graph"]}
        )
    assert response.status in (400, 403, 404), response


def test_a_key_for_some_collections_has_no_graph(local):
    admin = Cypher(local.admin)
    before = fill(admin)
    admin.client.post("/collections", {"name": "docs", "dimension": 2})
    scopes = [{"collection": "docs", "permissions": ["READ_WRITE"]}]
    scoped = local_key(local, permissions=["ADMIN"], scopes=scopes).client
    for _, _, *request in ROUTES:
        assert outcome(scoped.request(*request)) == FORBIDDEN, request
    whole = admin.client.ok("POST", "/hub/backups", {"name": "whole"})["backup"]["id"]
    assert scoped.get(f"/hub/backups/{whole}/download").status in (403, 404)
    assert scoped.post("/hub/backups", {"name": "own", "collections": [":graph"]}).status in (400, 403, 404)
    assert ":graph" not in scoped.post("/hub/backups", {"name": "own"}).json().get("backup", {}).get("collections", [])
    admin.run("CREATE (:Later)")
    scoped.post("/hub/backups/restore", {"backup_id": whole, "overwrite": True})
    assert admin.run("MATCH (n:Later) DELETE n").stats == {"nodes_deleted": 1}
    assert seen(admin)["nodes"] == before["nodes"]


def test_mcp_gives_no_way_around(local):
    admin = Cypher(local.admin)
    before = fill(admin)
    scopes = [{"collection": "docs", "permissions": ["READ_WRITE"]}]
    for key, refused in (
        ({"permissions": ["read"]}, "WD"),
        ({"permissions": ["read", "write"]}, "D"),
        ({"permissions": ["MCP"]}, "WD"),
        ({"permissions": ["ADMIN"], "scopes": scopes}, "RWD"),
    ):
        agent = Mcp(local_key(local, **key).client)
        for query in (query for needed in refused for query in STATEMENTS[needed]):
            response = agent.send("tools/call", {"name": "execute_cypher", "arguments": {"query": query}})
            assert "FORBIDDEN" in response.text, (key, query, response)
    assert seen(admin) == before


def test_a_suspended_tenant(world, graph):
    before, user = fill(graph), world.users["acme"]
    pending = graph.begin("CREATE (:Pending)")
    world.service().ok("POST", f"/hub/tenant/{user}/suspend")
    for response in (
        *(graph.client.request(*request) for _, _, *request in ROUTES),
        pending.send("RETURN 1"),
        pending.commit(),
    ):
        assert outcome(response) == (403, "TENANT_SUSPENDED")
    key = world.hub.key(world.hub.user("operator"), "ADMIN", key="hh_admin_" + "7" * 32, scope="operator")
    operator = Cypher(world.client(key, **{"x-hivehub-user-id": user}))
    assert operator.value("MATCH (n) RETURN count(n)") == 3
    for query in ("CREATE ()", "MATCH (n:Prey) DETACH DELETE n CREATE ()"):
        assert outcome(operator.send(query)) == (403, "TENANT_SUSPENDED"), query
    world.service().ok("POST", f"/hub/tenant/{user}/resume")
    pending.rollback()
    assert seen(graph) == before


def test_audit_records(world, graph):
    fill(graph)
    reader, expected = world.graph(world.hub.key(world.users["acme"], "READ_ONLY")), {}

    def recorded(*record):
        name = f"audit-{len(expected)}"
        expected[name] = record
        return {"X-Correlation-ID": name}

    graph.run("MATCH (n {secret: 'audit-secret'}) RETURN n", headers=recorded("execute_cypher", "R", "read", 200))
    graph.run("CREATE (:Gone {x: $x})", {"x": "audit-secret"}, headers=recorded("execute_cypher", "W", "write", 200))
    graph.run("MATCH (n:Gone) DELETE n", headers=recorded("execute_cypher", "D", "delete", 200))
    reader.send("CREATE ()", headers=recorded("execute_cypher", "W", "write", 403))
    transaction = graph.begin("CREATE ()", headers=recorded("execute_cypher", "W", "write", 200))
    assert transaction.commit(recorded("execute_cypher", "W", "write", 200)).status == 200
    for needed, function, *request in ROUTES:
        if function:
            graph.client.ok(
                *request, recorded(function, needed, {"R": "read", "W": "write", "D": "delete"}[needed], 200)
            )

    def records():
        found = [r for r in map(json.loads, world.node.audit_lines()) if r.get("correlation_id") in expected]
        return len(found) >= len(expected) and found

    found = eventually(records)
    assert {r["correlation_id"]: (r["function"], r["class"], r["action"], r["status"]) for r in found} == expected
    assert len(found) == len(expected) and {r["tenant_id"] for r in found} == {world.users["acme"]}
    assert "audit-secret" not in "".join(world.node.audit_lines()) + world.node.log_path.read_text()
