"""Every access path of the graph returns only the caller's data."""

import re
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from cypher_client import Transaction, outcome
from graph_tenants import GraphTenants
from mcp_client import Mcp
from sample_graph import assert_empty

VECTOR_OPTIONS = "OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'cosine'}}"
# Both tenants have the same labels, types, keys, index names and ids. Each result must name its owner.
READS = [
    "MATCH (n:Bee) RETURN n",
    "MATCH (n) RETURN n",
    "MATCH (n:!Nothing) RETURN labels(n)",
    "MATCH (n) RETURN keys(n)",
    "MATCH ()-[r]->() RETURN type(r)",
    "MATCH ()-[r:KNOWS]-() RETURN r",
    "MATCH (n) WHERE id(n) IN range(0, 100) RETURN n",
    "MATCH (n) WHERE id(n) = $zero RETURN n",
    "MATCH (n) WHERE elementId(n) = 'n0' RETURN n",
    "MATCH ()-[r]->() WHERE id(r) = 0 RETURN r",
    "MATCH (n {_id: 'shared'}) RETURN n",
    "MATCH (n:Bee {n: 1}) RETURN n",
    "MATCH (n:Bee) WHERE n.n >= $zero RETURN n",
    "MATCH (n:Bee) WHERE n.owner STARTS WITH 'of_' RETURN n.owner",
    "MATCH p = (:Bee {n: 1})-[*0..3]-() RETURN p",
    "MATCH p = shortestPath((:Bee {n: 1})-[*]-(:Bee {n: 2})) RETURN p",
    "MATCH (a:Bee), (b:Bee) WHERE a.n = b.n RETURN a.owner, b.owner",
    "RETURN [(a)-->(b) | b.owner], COLLECT { MATCH (n) RETURN n.owner }",
    "OPTIONAL MATCH (n:`Bee`) RETURN n.`owner`",
    "MATCH (n:$($label)) RETURN n[$key]",
    "MATCH (n:$any(['Only_of_acme', 'Only_of_birch'])) RETURN labels(n)",
    "MATCH ()-[r:$any(['ONLY_of_acme', 'ONLY_of_birch'])]->() RETURN type(r)",
    "CALL { MATCH (n:Only_of_acme) RETURN n UNION MATCH (n:Only_of_birch) RETURN n } RETURN n",
    "CALL vector.knn('Bee', [1, 1], 100)",
    "CALL db.index.vector.queryNodes('scents', 100, [1, 1])",
    "CALL db.index.fulltext.queryNodes('diaries', 'clover')",
    "CALL db.labels()",
    "CALL db.relationshipTypes()",
    "CALL db.propertyKeys()",
    "CALL db.indexes()",
    "CALL db.constraints()",
    "CALL apoc.meta.data()",
    "CALL apoc.schema.nodes()",
    "SHOW INDEXES",
    "SHOW CONSTRAINTS",
]
REQUESTS = [
    *(("POST", "/cypher", {"query": query, "params": {"zero": 0, "label": "Bee", "key": "owner"}}) for query in READS),
    ("GET", "/data/nodes?id=0", None),
    ("GET", "/data/nodes/by-external-id?external_id=shared", None),
    ("POST", "/knn_traverse", {"label": "Bee", "vector": [1, 1], "k": 100, "expand": ["KNOWS"]}),
    *(("GET", path, None) for path in ("/schema/labels", "/schema/rel_types", "/property_keys", "/schema/indexes")),
]
# What would differ if a counter, a statistic, a plan or a name were shared, or if an error told of a neighbour.
PROBES = [
    *(
        ("POST", "/cypher", {"query": query})
        for query in (
            "MATCH (n) RETURN count(n)",
            "MATCH (n:Bee) RETURN count(n)",
            "MATCH ()-[r:KNOWS]->() RETURN count(r)",
            "MATCH (n) WHERE id(n) = 30 RETURN n",
            "EXPLAIN MATCH (a:Bee {n: 1})-[:KNOWS]->(b:Only_of_birch {key_of_birch: 1}) RETURN b",
            "CALL db.index.fulltext.queryNodes('index_of_birch', 'clover')",
            "CALL db.index.vector.queryNodes('index_of_birch', 1, [1, 1])",
            "CALL vector.knn('Only_of_birch', [1, 1], 1)",
            "DROP CONSTRAINT index_of_birch",
            "CREATE (:Bee {n: 1})",
            "CREATE (n:Bee {n: 30, _id: 'bee 30'})-[r:KNOWS]->(n) RETURN n, r",
            "CREATE (n:Only_of_birch {key_of_birch: 1}) RETURN n",
            "CREATE INDEX index_of_birch FOR (n:Other) ON (n.x)",
        )
    ),
    ("GET", "/data/nodes?id=31", None),
    ("GET", "/data/nodes/by-external-id?external_id=bee%2031", None),
    ("PUT", "/data/nodes", {"node_id": 31, "properties": {}}),
    ("DELETE", "/data/nodes", {"node_id": 31, "detach": True}),
    ("DELETE", "/data/relationships", {"rel_id": 31}),
    ("POST", "/data/relationships", {"source_id": 0, "target_id": 31, "rel_type": "KNOWS"}),
    ("POST", "/ingest", {"relationships": [{"src": "shared", "dst": "bee 31", "type": "KNOWS"}]}),
    ("GET", "/graph/stats", None),
]


def fill(graph, who, bees=3):
    mark = f"of_{who}"
    for statement in (
        "CREATE CONSTRAINT numbers FOR (b:Bee) REQUIRE b.n IS UNIQUE",
        "CREATE INDEX owners FOR (b:Bee) ON (b.owner)",
        f"CREATE VECTOR INDEX scents FOR (b:Bee) ON (b.scent) {VECTOR_OPTIONS}",
        "CREATE FULLTEXT INDEX diaries FOR (b:Bee) ON EACH [b.diary]",
        f"CREATE CONSTRAINT index_{mark} FOR (n:Only_{mark}) REQUIRE n.key_{mark} IS UNIQUE",
    ):
        graph.run(statement)
    graph.client.ok("POST", "/data/nodes", {"external_id": "shared", "properties": {"owner": mark}})
    graph.rows(
        """MATCH (first {_id: 'shared'}) UNWIND range(1, $bees) AS n
        CREATE (first)<-[:KNOWS {owner: $mark}]-(:Bee {n: n, _id: 'bee ' + n, owner: $mark, scent: [1, n],
                                                       diary: ['clover', 'rain and wind'][n % 2]})""",
        bees=bees,
        mark=mark,
    )
    graph.run(f"CREATE (n:Only_{mark} {{key_{mark}: 1}})-[:ONLY_{mark}]->(n)")


def owners(text):
    return set(re.findall(r"of_(acme|birch)", text))


def answer(client, request):
    response = client.request(*request)
    return response.status, re.sub(r'"(request_id|timestamp|\w+_time_ms)":("[^"]*"|[\d.e-]+)', "", response.text)


@pytest.fixture
def both(world):
    for who in world.users:
        fill(world.graph(who), who)
    return world


def assert_own_results(client, who):
    for request in REQUESTS:
        response = client.request(*request)
        assert response.status == 200 and owners(response.text) == {who}, (request, response)


def test_every_path_finds_the_callers_data(both):
    for _ in range(2):  # the second round meets whatever is cached
        for who in both.users:
            assert_own_results(both.client(who), who)
    for who, user in both.users.items():
        both.hibernate(who)
        assert_own_results(both.service(user), who)


def test_a_tenant_without_a_graph_finds_nothing(world):
    fill(world.graph("acme"), "acme")
    assert_own_results(world.client("acme"), "acme")
    birch = world.client("birch")
    for request in REQUESTS:
        response = birch.request(*request)
        assert response.status in (200, 400, 404) and not owners(response.text), (request, response)
    assert_empty(world.graph("birch"))


def test_answers_do_not_depend_on_a_neighbour(start_world, world):
    """The same history on a node of its own, and beside a larger graph under the same names, byte for byte."""
    alone = start_world().graph("acme")
    fill(world.graph("birch"), "birch", bees=60)
    theirs = [answer(world.client("birch"), request) for request in REQUESTS]
    together = world.graph("acme")
    for graph in (alone, together):
        fill(graph, "acme")
    for request in (*REQUESTS, *PROBES):
        assert answer(together.client, request) == answer(alone.client, request), request
    together.run("MATCH (n) SET n.owner = 'of_acme'")
    together.run("MATCH (n) DETACH DELETE n")
    together.client.ok("DELETE", "/schema/indexes/diaries")
    together.client.ok("DELETE", "/graph")
    assert [answer(world.client("birch"), request) for request in REQUESTS] == theirs


def test_concurrent_queries(both):
    done = threading.Event()

    def write(who):
        graph = both.graph(who)
        while not done.wait(0.01):
            graph.rows("MATCH (a:Bee {n: 1}) CREATE (a)-[:KNOWS]->(:Larva {owner: $mark})", mark=f"of_{who}")
            assert graph.column("MATCH (l:Larva) WITH l, l.owner AS owner DETACH DELETE l RETURN owner") == [
                f"of_{who}"
            ]

    with ThreadPoolExecutor(6) as pool:
        writers = [pool.submit(write, who) for who in both.users]
        try:
            list(pool.map(lambda who: assert_own_results(both.client(who), who), [*both.users] * 2))
        finally:
            done.set()
    for writer in writers:
        writer.result()


def test_no_name_selects_another_tenant(both):
    graph, acme = both.graph("birch"), both.users["acme"]
    for prefix in (f"user_{acme}:", f"{acme}:", f"{acme}.", f"../{acme}/"):
        assert graph.rows(f"MATCH (n:`{prefix}Bee`) RETURN n") == []
        assert graph.rows("MATCH (n) WHERE elementId(n) = $id RETURN n", id=f"{prefix}n0") == []
        assert graph.send(
            "CALL db.index.fulltext.queryNodes($name, 'clover')", {"name": f"{prefix}diaries"}
        ).status in (400, 404)
        assert graph.value(f"CREATE (n:`{prefix}Bee`) RETURN labels(n)") == [f"{prefix}Bee"]
    for database in (acme, f"user_{acme}", "system", ":graph"):
        assert graph.send("MATCH (n) RETURN n", database=database).status in (400, 404)
    for statement in (f"USE `{acme}` MATCH (n) RETURN n", "SHOW USERS", "CREATE DATABASE x"):
        assert graph.send(statement).status == 400
    assert graph.rows("SHOW DATABASES YIELD name, aliases") == [["neo4j", ["waggle"]]]
    response = graph.send("MATCH (n) RETURN n", headers={"x-hivehub-user-id": acme})
    assert "acme" not in owners(response.body.decode(errors="replace"))
    assert both.stats("acme")["node_count"] == 5


def test_anothers_transaction_does_not_exist(both):
    own = both.graph("acme").begin("CREATE (:Pending)")
    birch = both.graph("birch")
    birch.run("CREATE ()")
    absent = birch.begin()
    assert absent.rollback().status == 200

    def attempts(id):
        transaction = Transaction(birch.client, id)
        kept = birch.client.post(f"{transaction.path}/keep-alive")
        for response in (kept, transaction.send("MATCH (n) RETURN n"), transaction.commit(), transaction.rollback()):
            assert outcome(response) == (404, "TRANSACTION_NOT_FOUND")
            yield response.json()["message"].replace(id, "ID")

    assert list(attempts(own.id)) == list(attempts(absent.id))
    assert own.commit().status == 200
    assert [both.graph(who).value("RETURN COUNT { (:Pending) }") for who in both.users] == [1, 0]


def test_request_ids_belong_to_their_tenant(both):
    same = {"X-Waggle-Request-Id": "same"}
    for who in both.users:
        copied = both.graph(who).run("MATCH (b:Bee {n: 1}) CREATE (:Copy) RETURN b.owner", headers=same)
        assert copied.rows == [[f"of_{who}"]]
        assert both.graph(who).value("RETURN COUNT { (:Copy) }") == 1


def test_mcp_tools(both):
    for who in both.users:
        agent = Mcp(both.client(who))
        assert owners(str(agent.use("execute_cypher", query="MATCH (n) RETURN n"))) == {who}
        assert owners(str(agent.use("knn_search", label="Bee", vector=[1, 1], k=10))) == {who}


def test_an_operator_must_name_the_tenant(both):
    for request in REQUESTS[-8:]:
        assert both.service().request(*request).code == "TENANT_REQUIRED", request


def test_many_tenants_under_the_same_names(hub, shared_node):
    graphs = [GraphTenants(hub, shared_node).graph(who) for _ in range(10) for who in ("acme", "birch")]
    for n, graph in enumerate(graphs):
        # The same statement below meets these names in a different order of first use.
        graph.run(f"CREATE (:Pad{' :Pad'.join(map(str, range(n + 1)))}), (:Bee {{pad{n}: 0, n: {n}}})")
    assert [graph.value("MATCH (b:Bee) RETURN b.n") for graph in graphs] == list(range(20))
