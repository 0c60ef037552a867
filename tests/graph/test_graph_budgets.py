"""A query that would never end is stopped with a clear error, and the other tenant is served meanwhile."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from cypher_client import outcome

DENSE = (
    "UNWIND range(1, 40) AS n CREATE (:N {n: n}) WITH count(*) AS all MATCH (a), (b) WHERE a <> b CREATE (a)-[:T]->(b)"
)
PRODUCT = "MATCH (a), (b), (c), (d), (e), (f), (g), (h) "
ENDLESS = [
    PRODUCT + "WHERE a.n + b.n + c.n + d.n + e.n + f.n + g.n + h.n < 0 RETURN a",
    "MATCH p = (:N {n: 1})-[*1..]->() WHERE length(p) < 0 RETURN p",
    "CREATE (:Partial) WITH 1 AS one " + PRODUCT + "RETURN sum(a.n * b.n * c.n * d.n * e.n * f.n * g.n * h.n % 2)",
]
HUGE = [
    PRODUCT + "RETURN a, b, c, d, e, f, g, h",
    PRODUCT + "RETURN size(collect([a, b, c, d, e, f, g, h]))",
    "MATCH p = (:N {n: 1})-[*1..]->() RETURN p ORDER BY length(p)",
    PRODUCT + "CREATE (:Partial {text: 'some wax for the comb'})",
    "RETURN reduce(text = 'x', n IN range(1, 60) | text + text)",
]


@pytest.fixture
def dense(start_world):
    world = start_world({"graph.query_memory_mb": 8, "server.threads": 1})
    world.graph("acme").run(DENSE)
    return world


def assert_unharmed(graph):
    assert graph.rows("RETURN COUNT { () }, COUNT { ()-->() }") == [[40, 40 * 39]]
    graph.run("CREATE ()")


def test_the_deadline_ends_a_query(dense):
    graph = dense.graph("acme")
    for query in ENDLESS:
        assert outcome(graph.send(query, timeout_ms=200)) == (504, "DEADLINE_EXCEEDED"), query
    assert_unharmed(graph)


def test_the_memory_budget_ends_a_query(dense):
    graph = dense.graph("acme")
    for query in HUGE:
        response = graph.send(query)
        assert outcome(response) == (400, "QUERY_LIMIT_EXCEEDED"), (query, response)
        assert response.json()["details"]["type"] == "LimitExceeded"
    assert_unharmed(graph)


def test_a_transaction_cannot_outgrow_the_budget_in_small_steps(dense):
    graph = dense.graph("acme")
    transaction = graph.begin()
    step = "UNWIND range(1, 10) AS n CREATE (:Partial {wax: $wax + n})"
    responses = (transaction.send(step, {"wax": "w" * 100_000}) for _ in range(200))
    refused = next((response for response in responses if response.status != 200), None)
    assert refused and outcome(refused) == (400, "QUERY_LIMIT_EXCEEDED")
    assert_unharmed(graph)


@pytest.mark.full
@pytest.mark.parametrize("query", ENDLESS)
def test_the_other_tenant_is_served_before_the_deadline(dense, query):
    """On one worker thread. Each round of birch starts and ends while all of acme's queries are unanswered."""
    birch = dense.graph("birch")
    with ThreadPoolExecutor(4) as pool:
        running = [pool.submit(dense.graph("acme").send, query, timeout_ms=10_000) for _ in range(4)]
        before = dense.metric("process_cpu_seconds_total")
        while dense.metric("process_cpu_seconds_total") < before + 0.5 and not running[0].done():
            birch.run("RETURN 1")
        for n in range(1, 21):
            birch.run("CREATE (:Served)")
            assert birch.value("MATCH (n) RETURN count(n)") == n
        assert not any(one.done() for one in running)
    assert {outcome(one.result()) for one in running} == {(504, "DEADLINE_EXCEEDED")}
    assert_unharmed(dense.graph("acme"))


@pytest.mark.parametrize(
    "query",
    [
        "RETURN " + "[" * 50_000 + "]" * 50_000,
        "RETURN " + "(" * 50_000 + "1" + ")" * 50_000,
        "RETURN 1" + " + 1" * 50_000,
        "CALL { " * 5_000 + "RETURN 1 AS x" + " } RETURN x" * 5_000,
        "RETURN '" + "x" * (1 << 20) + "'",
        "RETURN reduce(list = [], n IN range(1, 100000) | [list])",
    ],
    ids=["lists", "parentheses", "sum", "subqueries", "length", "computed nesting"],
)
def test_length_and_nesting_are_limited(graph, query):
    assert outcome(graph.send(query)) == (400, "QUERY_LIMIT_EXCEEDED")


def test_the_deepest_statements_that_are_allowed_run(graph):
    """The node's threads have enough stack for them."""
    assert graph.value("RETURN " + "(" * 190 + "1" + ")" * 190) == 1
    assert graph.value("WITH 1 AS x " + "WITH x + 1 AS x " * 900 + "RETURN x") == 901
    assert graph.value("CALL { " * 90 + "RETURN 1 AS x" + " } RETURN x" * 90) == 1
    graph.run("CREATE (:Start)" + "-[:T]->()" * 120)
    assert graph.value("MATCH (:Start)" + "-->()" * 120 + " RETURN count(*)") == 1
