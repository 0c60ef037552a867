"""Neo4j's unmodified Python driver, against a node that needs no key."""

import importlib
import math
import re
import time

import pytest

from bolt_nodes import bolt_driver, bolt_listener, bolt_port, bolt_uri, neo4j
from node import REPOSITORY

errors, temporal, pytz = map(importlib.import_module, ("neo4j.exceptions", "neo4j.time", "pytz"))


def value_of(runner, statement, **parameters):
    return runner.run(statement, parameters).single(strict=True)[0]


def count(driver):
    return driver.execute_query("MATCH (n) RETURN count(n)").records[0][0]


@pytest.fixture
def session(driver):
    with driver.session() as opened:
        yield opened


def test_the_guides_example(open_node, capsys):
    [example] = re.findall(r"```python\n(.*?)```", (REPOSITORY / "docs/guides/bolt.md").read_text(), re.S)
    exec(example.replace("neo4j://localhost:7687", bolt_uri(open_node, "neo4j")), {})
    assert capsys.readouterr().out == "Grace knows Mary\n"


def test_every_value_type_goes_both_ways(session):
    paris, offset = pytz.timezone("Europe/Paris"), pytz.FixedOffset(-90)
    values = {
        "null": None,
        "[true, false]": [True, False],
        "[-17, -16, 127, 128, 32768, -9223372036854775808]": [-17, -16, 127, 128, 32768, -(2**63)],
        "[1.0, -2.5e-300, 1.0 / 0]": [1.0, -2.5e-300, math.inf],
        "['', 'é\\u0000🐝']": ["", "é\0🐝"],
        "{a: [{b: []}], `c d`: {}}": {"a": [{"b": []}], "c d": {}},
        "date('1815-12-10')": temporal.Date(1815, 12, 10),
        "localtime('23:59:59.999999999')": temporal.Time(23, 59, 59, 999999999),
        "time('01:02-01:30')": temporal.Time(1, 2, tzinfo=offset),
        "localdatetime('1969-12-31T23:59:59.5')": temporal.DateTime(1969, 12, 31, 23, 59, 59, 500000000),
        "datetime('2020-02-29T01:02-01:30')": temporal.DateTime(2020, 2, 29, 1, 2, tzinfo=offset),
        "datetime('2021-07-01T12:00[Europe/Paris]')": paris.localize(temporal.DateTime(2021, 7, 1, 12)),
        "duration('P14M-3DT-0.25S')": temporal.Duration(months=14, days=-3, nanoseconds=-250000000),
    }
    for literal, value in values.items():
        written, same = session.run(f"RETURN {literal} AS v, coalesce($v = {literal}, $v IS NULL)", v=value).single()
        assert (written, type(written), same) == (value, type(value), True), literal
        assert str(written) == str(value) or isinstance(value, dict), literal
    assert math.isnan(value_of(session, "RETURN $v", v=math.nan))


def test_nodes_relationships_and_paths(session):
    session.run("CREATE (a:A:B {n: 1})-[:T {w: 0.5}]->(b)<-[:U]-(a)").consume()
    a, t, path = session.run("MATCH p = (a:A)-[t:T]->()<-[:U]-(a) RETURN a, t, p").single()
    assert (a.labels, dict(a), t.type, dict(t)) == ({"A", "B"}, {"n": 1}, "T", {"w": 0.5})
    assert path.nodes == (a, t.end_node, a) and t.start_node == a != t.end_node
    assert [(step.type, step.start_node) for step in path] == [("T", a), ("U", a)]
    assert value_of(session, "MATCH (n) WHERE elementId(n) = $id RETURN n.n", id=a.element_id) == 1


def test_summaries(driver):
    def summary(statement):
        return driver.execute_query(statement).summary

    made = summary("CREATE (a:A {x: 1})-[:T]->(:B) RETURN a")
    counters = made.counters
    assert (counters.nodes_created, counters.relationships_created) == (2, 1)
    assert (counters.labels_added, counters.properties_set, counters.contains_updates) == (2, 1, True)
    assert (made.query_type, made.database, made.server.protocol_version) == ("rw", "neo4j", (5, 4))
    assert re.fullmatch(r"Waggle/\d+\.\d+\.\d+", made.server.agent) and made.result_available_after >= 0
    read = summary("MATCH (n) RETURN n")
    assert (read.query_type, read.counters.contains_updates) == ("r", False)
    index = summary("CREATE INDEX FOR (a:A) ON (a.x)")
    assert (index.query_type, index.counters.indexes_added) == ("s", 1)
    gone = summary("MATCH (n) DETACH DELETE n")
    assert (gone.query_type, gone.counters.nodes_deleted, gone.counters.relationships_deleted) == ("w", 2, 1)


@pytest.mark.parametrize("fetch_size", [1, 7, 1000, -1])
def test_fetch_sizes_with_several_open_results(driver, fetch_size):
    numbers = "UNWIND range($low, $low + 49) AS i RETURN i"
    with driver.session(fetch_size=fetch_size) as session:
        assert session.run(numbers, low=0).value() == list(range(50))
        with session.begin_transaction() as tx:
            first, second, dropped = (tx.run(numbers, low=low) for low in (0, 100, 200))
            dropped.consume()
            assert [(a[0], b[0]) for a, b in zip(first, second, strict=True)] == [(i, i + 100) for i in range(50)]


def test_large_parameters_and_results(session):
    rows = [{"id": i, "text": "é" * 1000} for i in range(1000)]
    assert session.run("UNWIND $rows AS row RETURN row", rows=rows).value() == rows
    assert value_of(session, "RETURN $text", text="x" * 3_000_000) == "x" * 3_000_000
    with pytest.raises(errors.ClientError, match="RUN is larger than 8"):
        session.run("RETURN size($text)", text="x" * 9_000_000)
    assert value_of(session, "RETURN 1") == 1


def test_a_transaction_is_isolated_and_atomic(driver, session):
    for end, left in (("rollback", 0), ("close", 0), ("commit", 2)):
        tx = session.begin_transaction(metadata={"app": "test"}, timeout=300)
        tx.run("CREATE ()")
        tx.run("CREATE ()")
        assert (value_of(tx, "MATCH (n) RETURN count(n)"), count(driver)) == (2, 0)
        getattr(tx, end)()
        assert count(driver) == left
    with pytest.raises(errors.ClientError, match="zero"), session.begin_transaction() as tx:
        tx.run("CREATE ()")
        tx.run("RETURN 1 / $zero", zero=0)
    with driver.session(bookmarks=session.last_bookmarks()) as later:
        assert session.last_bookmarks() and later.execute_read(value_of, "MATCH (n) RETURN count(n)") == 2


def test_a_conflict_is_retried(open_node):
    seen = []

    def increment(tx):
        seen.append(value_of(tx, "MATCH (c) RETURN c.n"))
        if len(seen) == 1:
            driver.execute_query("MATCH (c) SET c.n = 10")
        return value_of(tx, "MATCH (c) SET c.n = $n RETURN c.n", n=seen[-1] + 1)

    with bolt_driver(open_node, initial_retry_delay=0.01) as driver, driver.session() as session:
        session.run("CREATE ({n: 0})").consume()
        assert (session.execute_write(increment), seen) == (11, [0, 10])


def test_errors_have_the_drivers_classes(driver, session):
    session.run("CREATE CONSTRAINT one FOR (a:A) REQUIRE a.id IS UNIQUE").consume()
    session.run("CREATE (:A {id: 1})-[:T]->()").consume()
    for statement, kind, code in [
        ("RETURN", errors.CypherSyntaxError, "Statement.SyntaxError"),
        ("RETURN nothing", errors.CypherSyntaxError, "Statement.SyntaxError"),
        ("RETURN $absent", errors.ClientError, "Statement.ParameterMissing"),
        ("CREATE ({a: {b: 1}})", errors.CypherTypeError, "Statement.TypeError"),
        ("CREATE (:A {id: 1})", errors.ConstraintError, "Schema.ConstraintValidationFailed"),
        ("MATCH (a:A) DELETE a", errors.ConstraintError, "Schema.ConstraintValidationFailed"),
        ("CALL no.such()", errors.ClientError, "Procedure.ProcedureNotFound"),
        ("CALL db.index.vector.queryNodes('absent', 1, [1.0])", errors.ClientError, "Schema.IndexNotFound"),
        ("RETURN range(1, 1000000000000)", errors.ClientError, "General.TransactionOutOfMemoryError"),
    ]:
        with pytest.raises(kind) as raised:
            session.run(statement).consume()
        assert (raised.value.code, raised.value.is_retryable()) == ("Neo.ClientError." + code, False), statement
    with pytest.raises(errors.ClientError, match="parameter is not valid"):
        session.run("RETURN $point", point=neo4j.spatial.WGS84Point((0, 91)))
    with pytest.raises(errors.ClientError, match="AccessMode"):
        session.execute_read(value_of, "CREATE (n) RETURN n")
    with pytest.raises(errors.ClientError, match="DatabaseNotFound"):
        driver.execute_query("RETURN 1", database_="other")
    with pytest.raises(errors.Forbidden, match="Impersonation"):
        driver.execute_query("RETURN 1", impersonated_user_="other")
    with pytest.raises(errors.DatabaseError, match="IndexDropFailed"):
        driver.execute_query("DROP INDEX absent")
    batches = "UNWIND [1, 2] AS i CALL { CREATE () } IN TRANSACTIONS OF 1 ROW"
    with pytest.raises(errors.DatabaseError, match="in an implicit transaction"):
        driver.execute_query(batches)
    assert count(driver) == 2 and session.run(batches).consume().counters.nodes_created == 2


def test_timeouts(driver, session):
    endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b RETURN count(*)"
    with pytest.raises(errors.ClientError, match="TransactionTimedOut"):
        session.run(neo4j.Query(endless, timeout=0.05)).consume()
    with pytest.raises(errors.ClientError, match="TransactionTimedOut"), session.begin_transaction(timeout=0.2) as tx:
        tx.run("CREATE ()")
        time.sleep(0.3)
    assert count(driver) == 0


def test_routing_uses_the_address_that_the_driver_was_given(open_node):
    with neo4j.GraphDatabase.driver(f"neo4j://localhost:{bolt_port(open_node)}", auth=("neo4j", "any text")) as driver:
        assert driver.verify_authentication()
        for role in ("w", "r"):
            summary = driver.execute_query("RETURN 1", routing_=role, database_="waggle").summary
            assert (summary.server.address.port, summary.database) == (bolt_port(open_node), "waggle")


def test_the_agent_and_the_advertised_address_can_be_set(make_node, open_node):
    settings = {"bolt.agent": "Neo4j/5.26.0", "bolt.advertise": f"127.0.0.1:{bolt_port(open_node)}"}
    node = make_node({**bolt_listener(), **settings}).start()
    with bolt_driver(node) as direct, bolt_driver(node, scheme="neo4j") as routed:
        assert direct.get_server_info().agent == "Neo4j/5.26.0"
        assert routed.get_server_info().address.port == bolt_port(open_node)
