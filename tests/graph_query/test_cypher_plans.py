"""The planner's choices, as EXPLAIN and the count of steps show them."""

import pytest


@pytest.fixture
def social(graph):
    graph.run("CREATE CONSTRAINT FOR (p:Person) REQUIRE p.id IS UNIQUE")
    graph.run("CREATE INDEX FOR (p:Person) ON (p.name)")
    graph.run("CREATE INDEX FOR (p:Person) ON (p.first, p.last)")
    graph.run("CREATE INDEX FOR ()-[r:KNOWS]-() ON (r.since)")
    graph.run("UNWIND range(0, 19) AS i CREATE (:City {id: i})")
    graph.run(
        "UNWIND range(0, 499) AS i MATCH (c:City {id: i % 20}) "
        "CREATE (:Person {id: i, name: 'p' + i, first: i % 30, last: i / 30, code: i})-[:IN]->(c)"
    )
    graph.run(
        "MATCH (a:Person) UNWIND [1, 7, 50] AS k MATCH (b:Person {id: (a.id + k) % 500}) "
        "CREATE (a)-[:KNOWS {since: a.id}]->(b)"
    )
    return graph


@pytest.mark.parametrize(
    ("pattern", "operator", "details", "count"),
    [
        ("(p:Person {id: 7})", "NodeIndexSeek", "p.id = 7", 1),
        ("(p) WHERE 7 = p.id AND p:Person", "NodeIndexSeek", "7 = p.id", 1),
        ("(p:Person) WHERE p.id IN [1, 2, 2]", "NodeIndexSeek", "IN", 2),
        ("(p:Person) WHERE 10 < p.id <= 13", "NodeIndexSeek", "10 < p.id AND p.id <= 13", 3),
        ("(p:Person) WHERE p.name STARTS WITH 'p49'", "NodeIndexSeek", "STARTS WITH", 11),
        ("(p:Person {first: 1, last: 2})", "NodeIndexSeek", "first_last", 1),
        ("(p) WHERE id(p) = 3", "NodeByIdSeek", "id(p)", 1),
        ("()-[r:KNOWS {since: 3}]->()", "RelationshipIndexSeek", "since", 3),
        ("()-[r]->() WHERE id(r) = 3", "RelationshipByIdSeek", "id(r)", 1),
        ("(a:Person)-[:KNOWS]->()-[:KNOWS]->(b:Person {id: 7})", "NodeIndexSeek", "b.id", 9),
        ("(p:Person)-[:IN]->(c:City {id: 3})", "NodeByLabelScan", "c:City", 25),
    ],
)
def test_a_match_starts_where_it_is_cheapest(social, pattern, operator, details, count):
    query = f"MATCH {pattern} RETURN count(*)"
    first = social.rows(f"EXPLAIN {query}")[0]
    assert first[0] == operator
    assert details in first[1]
    result = social.run(query)
    assert result.rows == [[count]]
    # A scan takes a step to find each person, and one to count it.
    assert result.steps < 2 * 500


@pytest.mark.parametrize(
    ("query", "operator", "rows"),
    [
        ("MATCH (n) RETURN count(*)", "NodeCount", [[520]]),
        ("MATCH (n:Person) WITH count(n) + count(*) AS c WHERE c > 1 RETURN c", "NodeCount", [[1000]]),
        ("MATCH (n:Absent) RETURN count(n)", "NodeCount", [[0]]),
        ("MATCH ()<-[r]-(b) RETURN count(b)", "RelationshipCount", [[2000]]),
        ("MATCH ()-[r:IN|IN|ABSENT]->() RETURN count(r)", "RelationshipCount", [[500]]),
        ("MATCH (n:Person:City) RETURN count(*)", "NodeByLabelScan", [[0]]),
        ("MATCH (n) RETURN count(n.name)", "AllNodesScan", [[500]]),
        ("MATCH (n:City) RETURN n.name, count(*)", "NodeByLabelScan", [[None, 20]]),
        ("OPTIONAL MATCH (n:Absent) RETURN count(*)", "Optional", [[1]]),
        ("MATCH ()-[:IN]-() RETURN count(*)", "AllNodesScan", [[1000]]),
        ("MATCH (a)-->(a) RETURN count(*)", "AllNodesScan", [[0]]),
        ("MATCH ()-[:IN]->(c) RETURN count(DISTINCT c)", "AllNodesScan", [[20]]),
        ("MATCH (:Person)-[r:KNOWS]->() RETURN max(r.since), count(*)", "RelationshipScan", [[499, 1500]]),
        ("MATCH (:City)<-[r]-() RETURN count(r)", "NodeByLabelScan", [[500]]),
    ],
)
def test_counts_answer_what_they_can(social, query, operator, rows):
    assert social.operators(query)[0] == operator
    assert social.rows(query) == rows


def test_counts_include_the_writes_of_the_statement(social):
    query = "CREATE (c:City) WITH c CALL (c) { MATCH (n:City) RETURN count(n) AS n } "
    assert social.rows(query + "CALL (c) { MATCH (c:City) RETURN count(c) AS one } RETURN n, one") == [[21, 1]]


def test_a_seek_finds_only_what_is_equal(graph):
    graph.run("CREATE INDEX FOR (n:N) ON (n.x)")
    graph.run("UNWIND [0.0 / 0.0, [0.0 / 0.0], 1, [1]] AS x CREATE (:N {x: x})")
    query = "UNWIND [0.0 / 0.0, [0.0 / 0.0], [null], 1.0, [1.0]] AS x MATCH (n:N {x: x}) RETURN n.x"
    assert graph.operators(query) == ["Unwind", "NodeIndexSeek", "Project"]
    assert graph.rows(query) == [[1], [[1]]]


def test_a_filter_comes_as_soon_as_its_variables_are_bound(social):
    operators = social.operators(
        "MATCH (a:Person)-[:KNOWS]->(b)-[:KNOWS]->(c) WHERE a.code = 1 AND b.code <> 2 RETURN c"
    )
    assert operators == ["NodeByLabelScan", "Filter", "Expand", "Filter", "Expand", "Project"]


def test_an_equality_between_two_parts_is_a_hash_join_unless_an_index_serves_it(social):
    query = "MATCH (a:Person), (b:Person) WHERE a.code = b.code + 1 RETURN count(*)"
    assert "HashJoin" in social.operators(query)
    result = social.run(query)
    assert result.rows == [[499]]
    assert result.steps < 500 * 500 / 10
    operators = social.operators("MATCH (c:City), (p:Person) WHERE p.id = c.id RETURN p")
    assert "NodeIndexSeek" in operators
    assert "HashJoin" not in operators


def test_merge_uses_an_index_that_is_still_empty(graph):
    graph.run("CREATE INDEX FOR (n:N) ON (n.i)")
    result = graph.run("UNWIND range(1, 1000) AS i MERGE (:N {i: i % 500})")
    assert result.counters["nodes_created"] == 500
    assert result.steps < 1000 * 100


def test_a_limit_ends_the_search(social):
    assert social.run("MATCH (a)-[*]->(b) RETURN b.id LIMIT 3").steps < 200


def test_a_condition_on_every_step_prunes_the_search(social):
    query = "MATCH p = (:Person {id: 0})-[:KNOWS*]->() WHERE all(n IN nodes(p) WHERE n.id < 5) RETURN count(*)"
    assert social.run(query, steps=10_000).rows == [[4]]


def test_explain_needs_no_parameters_and_changes_nothing(graph):
    result = graph.run("EXPLAIN UNWIND $rows AS row MERGE (n:N {id: row.id})")
    assert result.columns == ["operator", "details", "estimated_rows"]
    assert [row[:2] for row in result.rows] == [
        ["Unwind", "$rows AS row"],
        ["Merge", ""],
        ["  NodeByLabelScan", "n:N"],
        ["  Filter", "n.id = row.id"],
    ]
    assert graph.value("MATCH (n) RETURN count(n)") == 0


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("MATCH (:Person {id: 0})-[:KNOWS*]-(b) RETURN count(DISTINCT b)", 500),
        ("MATCH (:Person {id: 0})-[:KNOWS*..30]->()-[:IN]->(c) WITH DISTINCT c RETURN count(*)", 20),
        ("MATCH (a:Person {id: 0}) WHERE NOT (a)-[:KNOWS*]-(:City) RETURN a.id", 0),
    ],
)
def test_trails_are_not_enumerated_when_only_their_ends_matter(social, query, expected):
    assert social.run(query, steps=100_000).rows == [[expected]]
