"""What is wrong is refused, with its place. Limits and budgets end every statement that asks too much."""

import pytest


@pytest.mark.parametrize(
    ("marked", "name", "words"),
    [
        ("MATCH (n ▶RETURN n", "UnexpectedSyntax", "Expected ')'"),
        ("MATCH (n)\n  WHERE n.é = '🐝' ▶RETRUN n", "UnexpectedSyntax", "RETRUN"),
        ("RETURN 1 +▶", "UnexpectedSyntax", "statement ends"),
        ("▶", "UnexpectedSyntax", "a clause"),
        ("RETURN ▶'abc", "UnexpectedSyntax", "never closed"),
        ("RETURN 1 ▶/* x", "UnexpectedSyntax", "never closed"),
        ("RETURN 1; ▶RETURN 2", "UnexpectedSyntax", "one statement"),
        ("RETURN ▶“a”", "InvalidUnicodeCharacter", "U+201C"),
        (r"RETURN 'a▶\uD800'", "InvalidUnicodeLiteral", "not a Unicode character"),
        ("RETURN ▶010", "InvalidNumberLiteral", "0o"),
        ("▶LOAD CSV FROM 'file:///x' AS row RETURN row", "UnexpectedSyntax", "LOAD"),
        ("RETURN 1 ▶NOT IN [2]", "UnexpectedSyntax", "NOT x IN"),
        ("MATCH ()-->▶{3,1}() RETURN 1", "InvalidRelationshipPattern", "upper bound"),
        ("CREATE CONSTRAINT ▶ON (n:A) ASSERT n.x IS UNIQUE", "UnexpectedSyntax", "REQUIRE"),
        ("CALL { CREATE () } IN TRANSACTIONS ON ERROR ▶RETRY", "UnexpectedSyntax", "FAIL"),
        ("CYPHER ▶25 RETURN 1", "UnexpectedSyntax", "only version"),
        ("CREATE ▶USER eve", "UnexpectedSyntax", "USER"),
        ("CREATE CONSTRAINT FOR (n:A) REQUIRE n.x IS ▶NOT NULL", "UnexpectedSyntax", "UNIQUE"),
        ("CREATE INDEX FOR ▶(n:A:B) ON (n.x)", "UnexpectedSyntax", "one label"),
        ("MATCH (a) RETURN ▶shortestPath((a))", "InvalidRelationshipPattern", "one new relationship"),
        ("MATCH ()-[:▶A:B]->() RETURN 1", "UnexpectedSyntax", ":A|B"),
        ("CREATE (:▶A|B)", "UnexpectedSyntax", "Only labels"),
        ("MATCH (n)\r\nRETURN ▶m", "UndefinedVariable", "`m`"),
        ("MATCH (n) CALL { RETURN ▶n AS m } RETURN m", "UndefinedVariable", "`n`"),
        ("FOREACH (x IN [1] | CREATE (n)) RETURN ▶n", "UndefinedVariable", "`n`"),
        ("MERGE (a ▶{x: b.x})-[:T]->(b)", "UndefinedVariable", "later"),
        ("WITH 1 AS x CALL { RETURN 2 AS ▶x } RETURN x", "VariableAlreadyBound", "outside"),
        ("▶MATCH (n)", "InvalidClauseComposition", "RETURN"),
        ("RETURN 1 ▶CREATE ()", "InvalidClauseComposition", "last"),
        ("FOREACH (x IN [1] | ▶MATCH (n) DELETE n)", "InvalidClauseComposition", "FOREACH"),
        ("RETURN COUNT { ▶CALL { CREATE () } RETURN 1 }", "InvalidClauseComposition", "cannot change"),
        ("CREATE () ▶CALL { CREATE () } IN TRANSACTIONS", "InvalidClauseComposition", "another write"),
        ("RETURN ▶left('a')", "InvalidNumberOfArguments", "2"),
        ("RETURN ▶$absent", "MissingParameter", "$absent"),
        ("RETURN 9223372036854775807 ▶+ 1", "IntegerOverflow", "64-bit"),
        ("RETURN -9223372036854775808 ▶/ -1", "IntegerOverflow", "64-bit"),
        ("RETURN ▶abs(-9223372036854775808)", "IntegerOverflow", "64-bit"),
        ("RETURN ▶toInteger(1e19)", "IntegerOverflow", "64-bit"),
        ("UNWIND [1, 0] AS x RETURN 1 +\n (1 ▶% x)", "DivisionByZero", "zero"),
        ("RETURN 'a' ▶=~ '('", "InvalidArgumentValue", "regular expression"),
        ("RETURN ▶date('2023-02-29')", "NumberOutOfRange", "day"),
        ("RETURN ▶date('2023-01-01T10:00')", "InvalidArgumentValue", "2023-01-01T10:00"),
        ("RETURN ▶date({year: 2023, month: 1, week: 1})", "InvalidArgumentValue", "month"),
        ("RETURN ▶date({year: 2023, mnth: 1})", "InvalidArgumentValue", "mnth"),
        ("RETURN ▶datetime({year: 2023, timezone: 'Europe/Atlantis'})", "InvalidArgumentValue", "Atlantis"),
        ("RETURN ▶datetime('2023-07-01T12:00+01:00[Europe/Paris]')", "InvalidArgumentValue", "offset"),
        ("RETURN ▶duration('P1S')", "InvalidArgumentValue", "P1S"),
        ("RETURN date('+999999999-12-31') ▶+ duration('P1D')", "NumberOutOfRange", "year"),
        ("RETURN ▶vector.similarity.cosine([1], [1, 2])", "InvalidArgumentValue", "dimension"),
        ("▶CREATE ({x: [1, 'a']})", "InvalidPropertyType", "`x`"),
        ("▶CREATE (:$(''))", "InvalidArgumentValue", "name"),
        ("CREATE (a) DELETE a ▶CREATE (a)-[:T]->()", "DeletedEntityAccess", "deleted"),
        ("OPTIONAL MATCH (a) ▶CREATE (a)-[:T]->()", "InvalidArgumentType", "NULL"),
        ("UNWIND $list AS a MATCH (▶a) RETURN a", "InvalidArgumentType", "NODE"),
    ],
)
def test_an_error_says_what_and_where(graph, marked, name, words):
    error = graph.error(marked.replace("▶", ""), {"list": [1]})
    lines = marked.partition("▶")[0].split("\n")
    assert (error.name, error.position) == (name, (len(lines), len(lines[-1]) + 1))
    assert words in error.message


NESTINGS = {
    "parentheses": lambda n: "RETURN " + "(" * n + "1" + ")" * n,
    "lists": lambda n: "RETURN " + "[" * n + "rand()" + "]" * n,
    "negations": lambda n: "RETURN " + "NOT " * n + "true",
    "signs": lambda n: "RETURN " + "- " * n + "1",
    "sums": lambda n: "RETURN 1" + " + 1" * n,
    "keys": lambda n: "RETURN {}" + ".a" * n,
    "labels": lambda n: "MATCH (:" + "!" * n + "A) RETURN 1",
    "label groups": lambda n: "MATCH (:" + "(" * n + "A" + ")" * n + ") RETURN 1",
    "calls": lambda n: "CALL { " * n + "CREATE ()" + " }" * n,
    "loops": lambda n: "FOREACH (x IN [1] | " * n + "CREATE ()" + ")" * n,
    "subqueries": lambda n: "RETURN " + "COUNT { RETURN " * n + "1" + " }" * n,
    "patterns": lambda n: "RETURN " + "[({x: " * n + "1" + "})--() | 1]" * n,
    "clauses": lambda n: "WITH 1 AS x " * n + "RETURN x",
    "hops": lambda n: "MATCH ()" + "-->()" * n + " RETURN 1",
}


@pytest.mark.parametrize("shape", NESTINGS)
def test_nesting_is_bounded(graph, shape):
    graph.run(NESTINGS[shape](60))
    assert graph.error(NESTINGS[shape](20_000)).name == "StatementTooComplex"


def test_the_deepest_statement_runs(graph):
    innermost = "[" * 90 + "x" + "]" * 90
    query = (
        "UNWIND [1] AS x "
        + "WITH DISTINCT x " * 800
        + "CALL (*) { " * 95
        + f"CREATE ({{x: size({innermost})}})"
        + " }" * 95
    )
    assert graph.run(query).counters["nodes_created"] == 1


def test_long_and_flat_statements_run(graph):
    graph.run(" ".join(f"CREATE (n{i}:N {{i: {i}}})" for i in range(5000)))
    alternatives = " OR ".join(f"n.i = {-i}" for i in range(3000))
    assert graph.value(f"MATCH (n) WITH n LIMIT 3 WHERE {alternatives} RETURN count(n)") == 1
    assert "parameters" in graph.error("RETURN '" + "x" * 2**20 + "'").message


def test_a_long_chain_is_followed(graph):
    graph.run(
        "UNWIND range(0, 20000) AS i CREATE (n {i: i}) WITH collect(n) AS nodes "
        "UNWIND range(1, 20000) AS i WITH nodes[i - 1] AS a, nodes[i] AS b CREATE (a)-[:NEXT]->(b)"
    )
    assert graph.value("MATCH ({i: 0})-[*]-(n) RETURN count(n)") == 20000
    assert graph.value("MATCH p = shortestPath(({i: 0})-[*]->({i: 20000})) RETURN length(p)") == 20000


@pytest.fixture
def dense(graph):
    graph.run(
        "UNWIND range(1, 20) AS i CREATE ({i: i}) WITH count(*) AS c MATCH (a), (b) WHERE a <> b CREATE (a)-[:T]->(b)"
    )
    return graph


ENDLESS = [
    "MATCH (a), (b), (c), (d), (e), (f), (g), (h), (i), (j) RETURN count(*)",
    "MATCH ({i: 1})-[*1..]-(n) RETURN count(*)",
    "MATCH p = shortestPath(({i: 1})-[*]-({i: 2})) WHERE length(p) > 100 RETURN p",
    "UNWIND range(0, 9223372036854775807) AS x RETURN max(x)",
    "WITH range(1, 1000) AS l RETURN any(a IN l WHERE any(b IN l WHERE any(c IN l WHERE -1 IN l)))",
    "WITH range(1, 1000) AS l FOREACH (a IN l | FOREACH (b IN l | FOREACH (c IN l | FOREACH (d IN l | DELETE null))))",
    "RETURN '" + "a" * 60 + "' =~ '(a*)*[bc]'",
    pytest.param("RETURN '" + "a" * 900_000 + "' =~ '(?:(?=.*)a)*+[bc]'", id="a lookahead that reads a long text"),
]


@pytest.mark.parametrize("query", ENDLESS)
def test_endless_work_stops_at_the_deadline_or_the_last_step(dense, query):
    assert dense.error(query, timeout_ms=50).type == "Timeout"
    assert dense.error(query, steps=100_000).name == "StepBudgetExceeded"


@pytest.mark.parametrize(
    "query",
    [
        "RETURN range(0, 9223372036854775807)",
        "RETURN range(-9223372036854775808, 9223372036854775807)",
        "RETURN reduce(s = 'x', i IN range(1, 80) | s + s)",
        "RETURN reduce(s = [1], i IN range(1, 80) | s + s)",
        "RETURN reduce(s = 'xx', i IN range(1, 8) | replace(s, 'x', s))",
        "UNWIND range(1, 9999999999) AS x RETURN collect(x)",
        "UNWIND range(1, 9999999999) AS x RETURN count(DISTINCT x)",
        "UNWIND range(1, 9999999999) AS x RETURN x, count(*)",
        "UNWIND range(1, 9999999999) AS x RETURN x ORDER BY x",
        "UNWIND range(1, 9999999999) AS x WITH DISTINCT x RETURN count(*)",
        "UNWIND range(1, 9999999999) AS x CREATE ()",
        "RETURN COLLECT { UNWIND range(1, 9999999999) AS x RETURN x }",
        "WITH range(1, 1000) AS l FOREACH (a IN l | FOREACH (b IN l | FOREACH (c IN l | CREATE ())))",
        "MATCH p = ()-[*]-() RETURN collect(p)",
    ],
)
def test_memory_is_bounded(dense, query):
    assert dense.error(query, memory_bytes=200_000).name == "MemoryBudgetExceeded"


@pytest.mark.parametrize("step", ["[a]", "{x: a}", "[a, a]"])
def test_a_value_cannot_outgrow_the_limits_by_sharing_or_nesting(graph, step):
    assert graph.error(f"RETURN size([reduce(a = 1, i IN range(1, 1000) | {step})])").name == "ValueTooLarge"


@pytest.mark.parametrize(
    "query",
    [
        "UNWIND range(1, $n) AS x WITH toString(x) + 'x' AS s WHERE size([s, s]) = 2 RETURN count(s), max(s)",
        "UNWIND range(1, $n) AS x RETURN x ORDER BY x DESC LIMIT 5",
        "UNWIND range(1, $n) AS x RETURN x % 3, sum(x)",
    ],
)
def test_streaming_takes_no_more_memory_for_more_rows(graph, query):
    few, many = (graph.run(query, {"n": n}).peak_bytes for n in (100, 20_000))
    assert 0 < many <= few * 1.1
