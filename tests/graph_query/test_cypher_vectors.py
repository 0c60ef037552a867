"""Vector indexes. The scores are compared with those of a few lines of Python."""

import math
import random

import pytest

SEARCH = "CALL db.index.vector.queryNodes('v', $k, $q) YIELD node, score RETURN node.i, score"
KNN = "CALL vector.knn('Point', $q, $k) YIELD node, score RETURN node.i, score"


def create_index(graph, dimensions, similarity="cosine", pattern="(x:Point)", name="v"):
    graph.rows(
        f"CREATE VECTOR INDEX $name FOR {pattern} ON x.v OPTIONS "
        "{indexConfig: {`vector.dimensions`: toInteger($dimensions), `vector.similarity_function`: $similarity}}",
        name=name,
        dimensions=dimensions,
        similarity=similarity,
    )


def cosine(a, b):
    return math.fsum(x * y for x, y in zip(a, b, strict=True)) / math.hypot(*a) / math.hypot(*b)


@pytest.mark.parametrize(
    ("similarity", "search", "score_of"),
    [
        ("cosine", SEARCH, lambda a, b: (1 + cosine(a, b)) / 2),
        ("cosine", KNN, cosine),
        ("EUCLIDEAN", SEARCH, lambda a, b: 1 / (1 + math.dist(a, b) ** 2)),
        ("euclidean", KNN, lambda a, b: 1 / (1 + math.dist(a, b))),
    ],
)
def test_neighbours_and_their_scores(graph, similarity, search, score_of):
    draw = random.Random(1)
    query, *vectors = ([draw.gauss(0, 1) for _ in range(7)] for _ in range(81))
    graph.rows("UNWIND range(0, 79) AS i CREATE (:Point {i: i, v: $vectors[i]})", vectors=vectors)
    create_index(graph, 7, similarity)
    ranked = sorted(([i, score_of(query, v)] for i, v in enumerate(vectors)), key=lambda row: -row[1])
    for k in (1, 9, 80, 2**62):
        assert graph.rows(search, k=k, q=query) == [[i, pytest.approx(s, rel=1e-12)] for i, s in ranked[:k]]


@pytest.mark.parametrize(("similarity", "expected"), [("cosine", [1, 2]), ("euclidean", [1, 2, 3])])
def test_what_is_no_vector_of_the_index_is_left_out(graph, similarity, expected):
    create_index(graph, 2, similarity)
    graph.run(
        "CREATE (:Point {i: 1, v: [1, 0]}), (:Other:Point {i: 2, v: [1.0, 0.0]}), (:Point {i: 3, v: [0, 0]}), "
        "(:Other {v: [1, 0]}), (:Point), (:Point {v: 1}), (:Point {v: [1, 0, 0]}), (:Point {v: ['a', 'b']}), "
        "(:Point {v: [1e39, 0]}), (:Point {v: [0.0 / 0.0, 1]})"
    )
    assert [row[0] for row in graph.rows(SEARCH, k=99, q=[1, 0])] == expected


def test_relationships_are_searched(graph):
    create_index(graph, 1, "euclidean", "()-[x:T]-()")
    graph.run("UNWIND range(1, 5) AS i CREATE (:Point {i: i})-[:T {v: [i]}]->()-[:S {v: [4]}]->()")
    search = "CALL db.index.vector.queryRelationships('v', 2, [4]) YIELD relationship AS r, score"
    assert graph.rows(f"{search} MATCH (n)-[r]->() RETURN n.i, score") == [[4, 1.0], [3, 0.5]]
    assert "relationships" in graph.error(SEARCH, {"k": 1, "q": [1]}).message
    assert graph.error(KNN, {"k": 1, "q": [1]}).name == "NotFound"


@pytest.mark.parametrize(
    ("write", "candidates", "expected"),
    [
        ("", [7, 5], [5, 7]),
        ("", [7, 7], [0, 1]),
        ("", [7, 1000], [0, 1]),
        ("", [7, -1], [0, 1]),
        ("CREATE (:Point {i: 99, v: [0]}) WITH 1 AS done", [7, 5, 8], [99, 5]),
        ("MATCH (n {i: 0}) SET n.v = [50] WITH 1 AS done", [0, 1, 2], [1, 2]),
        ("MATCH (n {i: 5}) DELETE n WITH 1 AS done", [5, 6, 7], [6, 7]),
        ("CALL { CREATE (:Point {i: 99, v: [0.5]}) } IN TRANSACTIONS", [7, 5, 8], [0, 99]),
    ],
)
def test_proposed_candidates_are_checked_and_completed(graph, write, candidates, expected):
    graph.run("UNWIND range(0, 19) AS i CREATE (:Point {i: i, v: [i]})")
    create_index(graph, 1, "euclidean")
    result = graph.run(f"{write} {SEARCH}", {"k": 2, "q": [0]}, candidates=candidates)
    assert [row[0] for row in result.rows] == expected


def test_an_index_is_listed_and_dropped(graph):
    assert graph.run("CALL db.index.vector.createNodeIndex('v', 'Point', 'v', 4096, 'euclidean')").writes
    graph.run("CREATE INDEX FOR (x:Point) ON (x.v)")
    again = "CREATE VECTOR INDEX {} FOR (n:Point) ON (n.v) OPTIONS {{indexConfig: {{`vector.dimensions`: 2}}}}"
    assert graph.run(again.format("IF NOT EXISTS")).counters == {}
    assert graph.error(again.format("")).name == "AlreadyExists"
    config = {"vector.dimensions": 4096, "vector.similarity_function": "EUCLIDEAN"}
    assert graph.rows("SHOW VECTOR INDEXES YIELD name, type, options") == [["v", "VECTOR", {"indexConfig": config}]]
    assert graph.rows("SHOW RANGE INDEXES YIELD name") == [["index_Point_v"]]
    graph.run("CALL db.awaitIndex('v', 300) CALL db.awaitIndexes()")
    graph.rows("DROP INDEX $name", name="v")
    assert graph.error("CALL db.awaitIndex('v')").name == "NotFound"


def test_a_vector_index_serves_no_seek(graph):
    create_index(graph, 1)
    graph.run("CREATE (:Point {v: [1]})")
    assert graph.value("MATCH (n:Point {v: [1]}) RETURN count(n)") == 1


def test_a_label_with_two_indexes_is_searched_by_the_one_that_fits(graph):
    create_index(graph, 1)
    graph.run("CALL db.index.vector.createNodeIndex('w', 'Point', 'w', 2, 'cosine')")
    graph.run("CREATE (:Point {i: 1, v: [1]}), (:Point {i: 2, w: [1, 0]})")
    assert graph.rows(KNN, k=5, q=[2]) == [[1, 1.0]]
    assert graph.rows(KNN, k=5, q=[-2, 0]) == [[2, -1.0]]


@pytest.mark.parametrize(
    ("call", "error_type", "words"),
    [
        ("vector.knn('Other', [1, 0], 1)", "SchemaError", "`Other`"),
        ("vector.knn('Point', [1], 1)", "ArgumentError", "2 dimensions"),
        ("vector.knn('Point', [0, 0], 1)", "ArgumentError", "above 0"),
        ("vector.knn('Point', [1, null], 1)", "ArgumentError", "element 1"),
        ("vector.knn('Point', [1e39, 1], 1)", "ArgumentError", "element 0"),
        ("vector.knn('Point', [1, 0], 0)", "ArgumentError", "1 or more"),
        ("db.index.vector.queryNodes('absent', 1, [1, 0])", "SchemaError", "`absent`"),
        ("db.index.vector.queryNodes('v', null, [1, 0])", "TypeError", "null"),
        ("db.index.fulltext.queryNodes('v', 'a')", "SchemaError", "FULLTEXT"),
    ],
)
def test_a_wrong_search_is_refused(graph, call, error_type, words):
    create_index(graph, 2)
    error = graph.error(f"CALL {call}")
    assert error.type == error_type
    assert words in error.message


@pytest.mark.parametrize(
    ("rest", "words"),
    [
        ("(n:A) ON n.v OPTIONS {indexConfig: {`vector.dimensions`: 0}}", "1 to 65536"),
        ("(n:A) ON n.v OPTIONS {indexConfig: {`vector.dimensions`: 4294967297}}", "1 to 65536"),
        ("(n:A) ON n.v OPTIONS {indexConfig: {`vector.dimensions`: '2'}}", "INTEGER"),
        ("(n:A) ON n.v OPTIONS {indexConfig: {`vector.similarity_function`: 'dot'}}", "'dot'"),
        ("(n:A) ON n.v OPTIONS {indexConfig: {`vector.hnsw.m`: 0}}", "vector.hnsw.m"),
        ("(n:A) ON n.v OPTIONS {indexConfig: {`fulltext.analyzer`: 'words'}}", "fulltext.analyzer"),
        ("(n:A) ON n.v OPTIONS {other: 1}", "`other`"),
        ("(n:A) ON n.v OPTIONS 1", "MAP"),
        ("(n:A) ON (n.v, n.w) OPTIONS {indexConfig: {`vector.dimensions`: 2}}", "one property"),
        ("(n:A|B) ON n.v", "one label"),
    ],
)
def test_a_wrong_definition_is_refused(graph, rest, words):
    assert words in graph.error(f"CREATE VECTOR INDEX FOR {rest}").message


def test_a_scan_spends_the_budget(graph):
    create_index(graph, 1000)
    graph.run("WITH range(1, 1000) AS v UNWIND range(1, 200) AS i CREATE (:Point {v: v})")
    assert graph.error(SEARCH, {"k": 1, "q": [1] * 1000}, steps=20_000).name == "StepBudgetExceeded"
