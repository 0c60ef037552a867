"""Explicit transactions are serializable, batches commit one by one, and a retried write happens once."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cypher_client import Cypher, outcome

GONE, CONFLICT = (404, "TRANSACTION_NOT_FOUND"), (409, "TRANSACTION_CONFLICT")
COUNT = "MATCH (n) RETURN count(n)"


def write_and_commit(transaction, query):
    written = transaction.send(query)
    return outcome(transaction.commit() if written.status == 200 else written)


def once(name):
    return {"X-Waggle-Request-Id": name}


def test_others_see_all_of_a_transaction_or_nothing(world, graph):
    writer = graph.begin("CREATE (:Bee {n: 1})")
    writer.run("MATCH (b:Bee) CREATE (b)-[:KNOWS]->(:Bee {n: b.n + 1})")
    reader = graph.begin(COUNT)
    assert (writer.value(COUNT), graph.value(COUNT), world.stats("acme")["node_count"]) == (2, 0, 0)
    assert writer.commit().json() == {"committed": True}
    assert (reader.value(COUNT), graph.value(COUNT)) == (0, 2)
    assert reader.commit().status == 200
    assert outcome(writer.send("CREATE ()")) == outcome(writer.rollback()) == GONE
    world.hibernate("acme")
    assert graph.rows("MATCH (a)-[:KNOWS]->(b) RETURN a.n, b.n") == [[1, 2]]


def test_later_statements_undo_earlier_ones(world, graph):
    graph.run("CREATE (:Old {n: 1})-[:T]->(:Old {n: 2})")
    transaction = graph.begin("CREATE (:Brief)-[:BRIEF]->(:Kept {a: 1, b: 1})")
    transaction.run("MATCH (n:Brief) DETACH DELETE n")
    transaction.run("MATCH (n:Kept) SET n.a = 2 REMOVE n.b")
    transaction.run("MATCH (n:Old) SET n.n = n.n + 10")
    transaction.run("MATCH (n:Old {n: 11}) DETACH DELETE n")
    assert transaction.commit().status == 200
    world.hibernate("acme")
    assert graph.rows("MATCH (n) RETURN labels(n), properties(n) ORDER BY id(n)") == [
        [["Old"], {"n": 12}],
        [["Kept"], {"a": 2}],
    ]
    stats = world.stats("acme")
    assert (stats["node_count"], stats["relationship_count"]) == (2, 0)


def test_a_commit_takes_no_statement(graph):
    path = (
        "/cypher/transactions/"
        + graph.client.ok("POST", "/cypher/transactions", {"query": "CREATE ()"})["transaction_id"]
    )
    assert outcome(graph.client.post(path + "/commit", {"query": "CREATE ()"})) == (400, "VALIDATION_ERROR")
    assert graph.value(COUNT) == 0
    graph.client.ok("POST", path + "/commit", {})
    assert graph.value(COUNT) == 1


def test_a_rollback_leaves_nothing(graph):
    transaction = graph.begin("CREATE (:Ghost {pale: true})-[:HAUNTS]->()")
    assert transaction.rollback().json() == {"rolled_back": True}
    assert outcome(transaction.commit()) == GONE
    graph.run("CREATE ()")
    assert graph.value(COUNT) == 1
    for procedure in ("labels", "relationshipTypes", "propertyKeys"):
        assert graph.rows(f"CALL db.{procedure}()") == []


@pytest.mark.parametrize("failing", ["RETURN 1 / 0", "RETURN", "CREATE (:Bee {n: 1})"])
def test_a_failing_statement_rolls_back(graph, failing):
    graph.run("CREATE CONSTRAINT FOR (b:Bee) REQUIRE b.n IS UNIQUE")
    transaction = graph.begin("CREATE (:Bee {n: 1})")
    assert transaction.send(failing).status in (400, 409)
    assert outcome(transaction.commit()) == GONE
    graph.run("CREATE (:Bee {n: 1})")
    assert graph.value(COUNT) == 1


def test_a_statement_is_atomic(graph):
    assert graph.send("UNWIND [2, 1, 0] AS n CREATE ({x: 2 / n})").code == "CYPHER_RUNTIME_ERROR"
    assert graph.value(COUNT) == 0


@pytest.mark.parametrize(
    ("read", "first", "second"),
    [
        ("MATCH (d {n: 1}) RETURN d.on", "MATCH (d {n: 1}) SET d.on = 2", "MATCH (d {n: 1}) SET d.on = 3"),
        ("MATCH (d {on: 1}) RETURN count(d)", "MATCH (d {n: 1}) SET d.on = 0", "MATCH (d {n: 2}) SET d.on = 0"),
        ("MATCH (q:Queen) RETURN count(q)", "CREATE (:Queen {on: 0})", "CREATE (:Queen {on: 1})"),
    ],
    ids=["lost update", "write skew", "phantom"],
)
def test_the_second_writer_gets_a_conflict(graph, read, first, second):
    graph.run("CREATE ({n: 1, on: 1}), ({n: 2, on: 1})")
    one, other = graph.begin(read), graph.begin(read)
    assert write_and_commit(one, first) == (200, None)
    committed = graph.rows("MATCH (n) RETURN n")
    assert write_and_commit(other, second) == CONFLICT
    assert outcome(other.commit()) == GONE
    assert graph.rows("MATCH (n) RETURN n") == committed
    assert write_and_commit(graph.begin(read), second) == (200, None)


def test_a_transaction_does_not_commit_into_a_dropped_graph(graph):
    graph.run("CREATE (:Old)")
    transaction = graph.begin("MATCH (n:Old) RETURN n")
    graph.client.ok("DELETE", "/graph")
    graph.run("CREATE (:New)")
    assert write_and_commit(transaction, "MATCH (n:Old) SET n.stale = true") in (GONE, CONFLICT)
    assert graph.rows("MATCH (n) RETURN labels(n), properties(n)") == [[["New"], {}]]


def test_concurrent_increments_are_not_lost(world, graph):
    def count(own):
        for _ in range(15):
            own.run("MERGE (c:Counter) ON CREATE SET c.n = 1 ON MATCH SET c.n = c.n + 1")

    with ThreadPoolExecutor(6) as pool:
        list(pool.map(count, [world.graph("acme") for _ in range(6)]))
    assert graph.column("MATCH (c:Counter) RETURN c.n") == [90]


def test_transactions_expire(start_world):
    world = start_world({"graph.transaction_idle_seconds": 1})
    idle = world.graph("acme").begin("CREATE ()")
    time.sleep(2.5)
    assert outcome(idle.commit()) == GONE
    assert world.graph("acme").value(COUNT) == 0


def test_a_transaction_ends_at_its_own_timeout_however_busy(graph):
    busy = graph.begin("CREATE ()", transaction_timeout_ms=2000)
    deadline = time.monotonic() + 40
    while (response := busy.send(COUNT)).status == 200:
        assert time.monotonic() < deadline
        time.sleep(0.05)
    assert outcome(response) in (GONE, (504, "DEADLINE_EXCEEDED"))
    assert outcome(busy.commit()) == GONE
    assert graph.value(COUNT) == 0


def test_read_only(graph):
    for response in (graph.send("CREATE ()", read_only=True), graph.begin(read_only=True).send("CREATE ()")):
        assert outcome(response) == (403, "FORBIDDEN") and response.json()["details"]["reason"] == "read_only"
    assert graph.run(COUNT, read_only=True).rows == [[0]]


def test_batches_commit_one_by_one(graph):
    batches = "UNWIND range($last, $first, -1) AS n CALL (n) { CREATE ({x: 100 / n}) } IN TRANSACTIONS OF 10 ROWS"
    assert graph.run(batches, {"last": 25, "first": 1}).stats == {"nodes_created": 25, "properties_set": 25}
    failed = graph.send(batches, {"last": 25, "first": -5})
    assert (failed.code, failed.json()["details"]["batches_committed"]) == ("CYPHER_RUNTIME_ERROR", 2)
    assert graph.value(COUNT) == 25 + 20
    inside = Cypher(graph.client, "/cypher/transactions").send(batches, {"last": 5, "first": 1})
    assert inside.status == 400 and inside.json()["details"]["name"] == "CannotCommitInTransaction"
    deleted = graph.run("MATCH (n) CALL (n) { DETACH DELETE n } IN TRANSACTIONS OF 7 ROWS")
    assert deleted.stats == {"nodes_deleted": 45} and graph.value(COUNT) == 0


RETRIED = [
    ("/cypher", {"query": "CREATE (n {token: randomUUID()}) RETURN id(n), n.token"}, 1),
    ("/cypher", {"query": "MATCH (n:Once) DELETE n CREATE (), () RETURN 'done'"}, 1),
    ("/cypher", {"query": "CREATE (:Unique {n: 1})"}, 1),
    ("/cypher", {"query": "UNWIND range(1, 5) AS n CALL { CREATE () } IN TRANSACTIONS OF 2 ROWS"}, 5),
    ("/data/nodes", {"labels": ["Bee"]}, 1),
    ("/data/nodes", {"external_id": "x"}, 1),
    ("/ingest", {"nodes": [{"id": "a"}, {}]}, 2),
]


def timeless(response):
    assert response.status == 200, response
    return {name: member for name, member in response.json().items() if not name.endswith("_ms")}


def test_a_retry_gets_the_first_result_and_writes_nothing(start_world):
    world = start_world()
    world.graph("acme").run("CREATE CONSTRAINT FOR (u:Unique) REQUIRE u.n IS UNIQUE")
    world.graph("acme").run("CREATE (:Once)")

    def send_all():
        client = world.client("acme")
        results = [
            timeless(client.post(path, body, headers=once(f"r{n}"))) for n, (path, body, _) in enumerate(RETRIED)
        ]
        assert world.graph("acme").value(COUNT) == 1 + sum(growth for *_, growth in RETRIED)
        return results

    first = send_all()
    assert send_all() == first
    world.crash()
    assert send_all() == first
    other = world.graph("acme").send("CREATE (:Other)", headers=once("r0"))
    assert outcome(other) == (409, "CONFLICT")
    assert world.graph("acme").value("RETURN COUNT { (:Other) }") == 0


def test_simultaneous_retries_write_once(world, graph):
    graphs = [world.graph("acme") for _ in range(6)]
    with ThreadPoolExecutor(6) as pool:
        for n in range(5):
            sent = [pool.submit(own.send, "CREATE ()", headers=once(f"r{n}")) for own in graphs]
            assert {one.result().status for one in sent} == {200}
    assert graph.value(COUNT) == 5


def test_a_retried_commit_is_not_reported_as_unwritten(start_world):
    world = start_world()
    transaction = world.graph("acme").begin("CREATE ()")
    assert [transaction.commit(once("commit")).status for _ in range(2)] == [200, 200]
    world.crash()
    transaction.client = world.client("acme")
    assert transaction.commit(once("commit")).status == 200
    assert world.graph("acme").value(COUNT) == 1
