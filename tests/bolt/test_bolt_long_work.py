"""RESET and a closed socket stop a statement, and pulling a result keeps its transaction open."""

import time

import pytest

from bolt_nodes import bolt_driver, bolt_listener, neo4j
from bolt_wire import HELLO, IGNORED, RECORD, RESET, SUCCESS, Wire, message, statement
from cluster_nodes import Cluster
from cypher_client import Cypher

ENDLESS = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH sum(a % (b + 1)) AS total CREATE (:Late)"
BATCHES = "UNWIND range(1, 1000000) AS n CALL (n) { CREATE (:Batch) } IN TRANSACTIONS OF 1 ROW"


def check_reset(node):
    with Wire(node).log_on() as wire:
        wire.send(statement(ENDLESS))
        time.sleep(0.3)
        wire.send(message(RESET))
        assert wire.failure()["code"] == "Neo.ClientError.Transaction.Terminated"
        assert wire.tags(2) == [IGNORED, SUCCESS]
        wire.send(statement("MATCH (n:Late) RETURN count(n)"))
        assert [wire.reply() for _ in range(3)][1] == (RECORD, [0])


def test_reset_stops_a_statement(open_node):
    check_reset(open_node)


@pytest.mark.parametrize(
    ("hello", "hints"),
    [
        ({"user_agent": "neo4j-python/6"}, {"connection.recv_timeout_seconds": 120}),
        ({"user_agent": "Go Driver/5"}, {}),
        ({"user_agent": "own", "bolt_agent": {"product": "neo4j-go/5"}}, {}),
    ],
)
def test_drivers_are_told_a_receive_timeout(open_node, hello, hints):
    with Wire(open_node).handshake() as wire:
        wire.send(message(HELLO, hello))
        assert wire.reply()[1]["hints"] == hints


def test_reset_finds_the_leader(make_node):
    cluster = Cluster(lambda settings: make_node(settings | bolt_listener()), 3)
    for node in cluster.nodes:
        check_reset(node)


def test_a_closed_socket_stops_a_statement(open_node):
    graph = Cypher(open_node.client())

    def count():
        return graph.value("MATCH (n:Batch) RETURN count(n)")

    def stands_still():
        before = count()
        time.sleep(1)
        return count() == before

    with Wire(open_node).log_on() as wire:
        wire.send(statement(BATCHES))
        Cluster.wait_until(count)
    Cluster.wait_until(stands_still)
    assert count() < 1_000_000


def test_pulling_is_activity(make_node):
    node = make_node(bolt_listener() | {"graph.transaction_idle_seconds": 3}).start()
    with bolt_driver(node) as driver, driver.session(fetch_size=1) as session:
        with session.begin_transaction() as transaction:
            for _ in transaction.run("CREATE () WITH 1 AS one UNWIND range(1, 50) AS n RETURN n"):
                time.sleep(0.1)
        assert session.run("MATCH (n) RETURN count(n)").single()[0] == 1


@pytest.mark.full
def test_a_silent_wait_has_empty_chunks(open_node):
    with Wire(open_node).log_on() as wire:
        wire.send(statement(ENDLESS))
        assert wire.file.read(2) == bytes(2)
        wire.send(message(RESET))
        assert wire.failure()["code"] == "Neo.ClientError.Transaction.Terminated"


def test_drivers_retry_a_true_conflict(driver):
    attempts = []

    def double(transaction):
        seen = transaction.run("MATCH (c:Counter) RETURN c.n").single()[0]
        if not attempts:
            driver.execute_query("MATCH (c:Counter) SET c.n = 5")
        attempts.append(seen)
        transaction.run("MATCH (c:Counter) SET c.n = $n", n=2 * seen)

    driver.execute_query("CREATE (:Counter {n: 1})")
    with driver.session(database="Neo4j") as session:
        session.execute_write(double)
    assert attempts == [1, 5] and driver.execute_query("MATCH (c) RETURN c.n").records[0][0] == 10


def test_profiles_points_bytes_and_schema_errors(driver):
    values = {"p": neo4j.spatial.WGS84Point((1.5, 2.5, 3.0)), "b": b"\0\xff" * 200, "e": [0.5] * 64}
    driver.execute_query("CREATE INDEX one FOR (b:Bee) ON b.n")
    driver.execute_query("UNWIND range(1, 9) AS n CREATE (b:Bee {n: n}) SET b += $values", values=values)
    records, summary, _ = driver.execute_query("PROFILE MATCH (b:Bee {n: 3}) RETURN b")
    assert dict(records[0]["b"]) == values | {"n": 3}
    as_list = "UNWIND $b AS x RETURN collect(x), $b[1], $b[..1], [y IN $b | y], -1 IN $b"
    assert list(driver.execute_query(as_list, b=b"\0\xff").records[0]) == [[0, -1], -1, [0], [0, -1], True]
    step = summary.profile
    while step["children"]:
        (step,) = step["children"]
    assert (step["operatorType"], step["rows"]) == ("NodeIndexSeek", 1) and 0 < step["dbHits"] < 9
    for again, code in (
        ("INDEX one FOR (b:Bee) ON b.n", "EquivalentSchemaRuleAlreadyExists"),
        ("INDEX FOR (b:Bee) ON b.n", "EquivalentSchemaRuleAlreadyExists"),
        ("INDEX two FOR (b:Bee) ON b.n", "IndexAlreadyExists"),
        ("INDEX one FOR (b:Bee) ON b.m", "IndexWithNameAlreadyExists"),
    ):
        with pytest.raises(neo4j.exceptions.ClientError) as refused:
            driver.execute_query("CREATE " + again)
        assert refused.value.code == "Neo.ClientError.Schema." + code
