"""Writers that touch different data neither wait nor fail, and long work can be stopped or done in batches."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Client
from cypher_client import Cypher, outcome
from graph_tenants import eventually
from mock_hub import bearer

OK, CONFLICT = (200, None), (409, "TRANSACTION_CONFLICT")
COUNT = "MATCH (n) RETURN count(n)"
ENDLESS = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH sum(a % (b + 1)) AS total "


def named(id):
    return {"X-Correlation-ID": id}


def stop(client, id):
    return client.ok("DELETE", f"/cypher/statements/{id}")["stopped"]


def test_open_transactions_on_different_nodes_all_commit(world, graph):
    graph.run("CREATE CONSTRAINT FOR (b:Bee) REQUIRE b.n IS UNIQUE")
    graph.run("UNWIND range(0, 99) AS n CREATE (:Bee {n: n})")
    statement = "MERGE (b:Bee {{n: $n}}) CREATE (b)-[r:T{0} {{p{0}: 1}}]->(c:L{0}) RETURN id(r), id(c), randomUUID()"
    transactions = [graph.begin(statement.format(n), {"n": 96 + n}) for n in range(8)]
    for n in range(70):
        transactions[0].rows("MATCH (b:Bee {n: $n}) RETURN b", n=n)
    graph.run("MATCH (b:Bee {n: 80}) SET b.other = true CREATE (:Other)")
    assert [outcome(one.commit()) for one in reversed(transactions)] == [OK] * 8
    expected = [[96 + n, f"T{n}", [f"p{n}"], [f"L{n}"], *one.first_rows[0][:2]] for n, one in enumerate(transactions)]
    for _ in range(2):
        assert (
            graph.rows("MATCH (b)-[r]->(c) RETURN b.n, type(r), keys(r), labels(c), id(r), id(c) ORDER BY b.n")
            == expected
        )
        world.hibernate("acme")


def test_changes_of_one_node_commit_unless_they_have_returned_it(graph):
    graph.run("CREATE (:Counter {n: 0})")
    add = "MATCH (c:Counter) SET c.n = c.n + 1"
    blind, watching = [graph.begin(add) for _ in range(3)], graph.begin(add + " RETURN c.n")
    assert [outcome(one.commit()) for one in (*blind, watching)] == [OK, OK, OK, CONFLICT]
    assert graph.value("MATCH (c:Counter) RETURN c.n") == 3


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("CREATE (:Bee {n: 2})", "CREATE (:Bee {n: 2})"),
        ("MERGE (:Wasp {n: 2})", "MERGE (:Wasp {n: 2})"),
        ("MATCH (b:Bee {n: 1}) DELETE b", "MATCH (b:Bee {n: 1}) CREATE (b)-[:T]->()"),
        ("MATCH (b:Bee {n: 1}) CREATE (b)-[:T]->()", "MATCH (b:Bee {n: 1}) DELETE b"),
        ("CREATE (:Ant {n: 1}), (:Ant {n: 1})", "CREATE CONSTRAINT FOR (a:Ant) REQUIRE a.n IS UNIQUE"),
        ("CREATE CONSTRAINT FOR (a:Ant) REQUIRE a.n IS UNIQUE", "CREATE (:Ant {n: 1}), (:Ant {n: 1})"),
        ("CREATE INDEX same FOR (a:Ant) ON (a.n)", "CREATE INDEX same FOR (a:Ant) ON (a.m)"),
    ],
)
def test_what_cannot_both_hold_is_a_conflict(graph, first, second):
    graph.run("CREATE CONSTRAINT FOR (b:Bee) REQUIRE b.n IS UNIQUE")
    graph.run("CREATE (:Bee {n: 1})")
    both = graph.begin(first), graph.begin(second)
    assert [outcome(one.commit()) for one in both] == [OK, CONFLICT]


def test_a_deleted_node_may_lose_its_relationships_later(graph):
    graph.run("CREATE (:A)-[:T]->(:B)")
    assert outcome(graph.begin("MATCH (a:A) DELETE a").commit()) == (409, "CONSTRAINT_VIOLATION")
    transaction = graph.begin("MATCH (a:A) DELETE a")
    transaction.run("MATCH (:B)<-[r]-() DELETE r")
    assert outcome(transaction.commit()) == OK
    assert graph.column("MATCH (n) RETURN labels(n)") == [["B"]]


@pytest.mark.parametrize("write", ["CREATE (:Late)", "CALL (total) { CREATE (:Late) } IN TRANSACTIONS"])
def test_a_long_statement_lets_others_write_until_its_key_stops_it(world, graph, write):
    other_key = world.client(world.hub.key(world.users["acme"], "ADMIN"))
    with ThreadPoolExecutor(1) as pool:
        long = pool.submit(world.graph("acme").send, ENDLESS + write, headers=named("long"))
        for _ in range(50):
            graph.run("CREATE (:Early)")
            assert not any(stop(client, "long") for client in (world.client("birch"), other_key))
        assert not stop(graph.client, "another")
        eventually(lambda: stop(graph.client, "long") or long.done())
        assert outcome(long.result()) == (409, "CONFLICT") and long.result().json()["details"]["name"] == "Terminated"
    assert graph.value(COUNT) == 50 and not stop(graph.client, "long")


@pytest.mark.parametrize(
    "slow",
    [
        "MATCH (c:Counter) UNWIND range(1, 999) AS a UNWIND range(1, 999) AS b WITH c, max(b) AS m SET c.n = c.n + 60",
        "UNWIND range(1, 60) AS n CALL (n) { MATCH (c:Counter) SET c.n = c.n + 1 } IN TRANSACTIONS OF 3 ROWS",
    ],
)
def test_a_long_statement_is_not_starved_by_short_ones_on_its_data(world, graph, slow):
    graph.run("CREATE (:Counter {n: 0})")
    with ThreadPoolExecutor(2) as pool:
        long, short = [pool.submit(world.graph("acme").run, slow) for _ in range(2)], 0
        while not all(one.done() for one in long):
            graph.run("MATCH (c:Counter) SET c.n = c.n + 1")
            short += 1
        assert all(one.result().stats for one in long)
    assert graph.value("MATCH (c:Counter) RETURN c.n") == 120 + short


def test_batches_keep_their_names_beside_a_writer_of_new_ones(world, graph):
    batches = """UNWIND range(1, 150) AS n CALL (n) {
      CREATE (a) WITH a CALL apoc.merge.relationship(a, 'T' + n, {}, {}, a, {}) YIELD rel RETURN rel
    } IN TRANSACTIONS OF 2 ROWS RETURN type(rel)"""
    with ThreadPoolExecutor(1) as pool:
        long, count = pool.submit(world.graph("acme").column, batches), 0
        while not long.done():
            graph.run(f"CREATE (:L{count})")
            count += 1
        assert long.result() == [f"T{n}" for n in range(1, 151)]
    assert graph.column("MATCH ()-[r]->() RETURN type(r) ORDER BY id(r)") == long.result()


def test_each_batch_has_a_deadline_through_any_node(start_cluster):
    world, cluster = start_cluster({"server.request_timeout_ms": 3000, "cluster.groups": 3})
    cluster.wait_for_balanced_leaders()
    world.graph("acme").run("CREATE ()")
    follower = next(node for node in cluster.nodes if node is not cluster.leader_of(world.users["acme"]))
    graph = Cypher(Client(follower.port, headers=bearer(world.keys["acme"])))
    slow = "UNWIND range(1, 100000) AS n CALL (n) { CREATE () } IN TRANSACTIONS OF 1 ROW"
    timed = graph.send(slow, timeout_ms=1500)
    assert outcome(timed) == (504, "DEADLINE_EXCEEDED")
    graph.run("MATCH (n) DELETE n")
    slow = slow.replace("()", "({at: datetime.realtime().epochMillis})")
    with ThreadPoolExecutor(1) as pool:
        long, watcher = pool.submit(graph.send, slow, headers=named("long")), world.graph("acme")
        eventually(lambda: long.done() or watcher.value("MATCH (n) RETURN coalesce(max(n.at) - min(n.at), 0)") > 4000)
        assert stop(watcher.client, "long"), long.result()
        details = long.result().json()["details"]
    assert (details["name"], details["batches_committed"]) == (
        "Terminated",
        watcher.value("MATCH (n) WHERE n.at IS NOT NULL RETURN count(n)"),
    )


ENDLESS_BATCHES = "UNWIND range(1, 1000000) AS n CALL (n) { CREATE () } IN TRANSACTIONS OF 1 ROW"


def test_a_suspension_ends_a_statement_in_batches(world, graph):
    with ThreadPoolExecutor(1) as pool:
        long = pool.submit(world.graph("acme").send, ENDLESS_BATCHES)
        eventually(lambda: graph.value(COUNT))
        world.service().ok("POST", f"/hub/tenant/{world.users['acme']}/suspend")
        assert long.result().status == 403 and long.result().json()["details"]["batches_committed"] > 0


@pytest.mark.full
def test_a_node_of_any_degree_and_a_whole_graph_can_be_deleted(start_world):
    world = start_world()
    graph = world.graph("acme")
    graph.run("CREATE (:Hub) WITH 1 AS one UNWIND range(1, 20000) AS n CREATE (:Leaf)")
    link = "MATCH (h:Hub), (l:Leaf) UNWIND range(1, 6) AS n CALL (h, l) { CREATE (h)-[:T]->(l) } IN TRANSACTIONS"
    graph.run(link)
    assert graph.run("MATCH (h:Hub) DETACH DELETE h").stats == {"nodes_deleted": 1, "relationships_deleted": 120_000}
    graph.run("CREATE (:Hub)")
    graph.run(link)
    assert graph.run("MATCH (n) DETACH DELETE n").stats == {"nodes_deleted": 20_001, "relationships_deleted": 120_000}
    world.crash()
    assert (world.stats("acme")["node_count"], world.stats("acme")["relationship_count"]) == (0, 0)
