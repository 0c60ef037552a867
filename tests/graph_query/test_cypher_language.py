"""The language by example, with emphasis on what the openCypher TCK does not cover."""

import re
import uuid

import pytest

from cypher_literals import canonical

PEOPLE = """
CREATE (ada:Person:Admin {name: 'Ada', born: 1815}), (bob:Person {name: 'Bob', born: 1950}),
       (cy:Person {name: 'Cy'}), (rome:City {name: 'Rome'})
CREATE (ada)-[:KNOWS {since: 1}]->(bob), (bob)-[:KNOWS {since: 2}]->(cy), (ada)-[:LIVES_IN]->(rome)
"""


@pytest.fixture
def people(graph):
    graph.run(PEOPLE)
    return graph


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("reduce(s = 0, x IN [1, 2, 3] | s * 10 + x)", 123),
        ("reduce(x = 1, y IN [] | 2)", 1),
        ("[x IN [1, 2] | [x IN [x + 10] | x] + x]", [[11, 1], [12, 2]]),
        ("[null IN [1], 2 IN [2]]", [None, True]),
        ("-9223372036854775808 % -1", 0),
        ("9007199254740993 = 9007199254740992.0", False),
        ("9007199254740993 > 9007199254740992.0", True),
        ("9223372036854775807 < 9223372036854775808.0", True),
        ("-7 / 2", -3),
        ("1 != 2", True),
        ("1 /* one */ + // and\n 2", 3),
        ("{a: 1, a: 2}", {"a": 2}),
        ("{`a``b`: 1, größe: 2}", {"a`b": 1, "größe": 2}),
        (r"'\uD83D\uDC1D' + '\U0001F41D'", "🐝🐝"),
        ("size('e🐝é')", 3),
        ("reverse('a🐝é')", "é🐝a"),
        ("[substring('a🐝éb', 1, 2), left('🐝é', 1), right('🐝é', 1), right('ab', 9)]", ["🐝é", "🐝", "é", "ab"]),
        ("[toUpper('straße'), toLower('ΟΔΟΣ')]", ["STRASSE", "οδος"]),
        (r"trim('\u00A0 a b\u3000\n')", "a b"),
        ("[split('a,,b,', ','), split('é🐝', ''), split('', ',')]", [["a", "", "b", ""], ["é", "🐝"], [""]]),
        ("[replace('aaa', 'aa', 'b'), replace('ab', '', '-')]", ["ba", "-a-b-"]),
        (r"['a1' =~ '[a-z]\d', 'a1x' =~ '[a-z]\\d', 'É' =~ '(?i)é', 1 =~ '1']", [True, False, True, None]),
        ("['ab' =~ 'a|ab', 'a\\n' =~ 'a', '' =~ '', '🐝' =~ '.']", [True, False, True, True]),
        ("'n' + 1 + 2.5", "n12.5"),
        ("[toString(1e7), toString(0.001), toString(1e-4), toString(-0.0)]", ["1.0E7", "0.001", "1.0E-4", "-0.0"]),
        ("[toInteger(' +42 '), toInteger('9007199254740993'), toInteger('4x')]", [42, 9007199254740993, None]),
        ("[toIntegerOrNull([]), toIntegerOrNull(1e30), toFloatOrNull({}), toStringOrNull([])]", [None] * 4),
        ("toIntegerList(['1', 2.9, 'x', null])", [1, 2, None, None]),
        ("[round(2.5), round(-2.5), round(0.49999999999999994)]", [3.0, -2.0, 0.0]),
        ("[round(1.005, 2), round(-1.25, 1), round(1250, -2)]", [1.01, -1.3, 1300.0]),
        ("[sign(-3.5), abs(-2), ceil(1.1), floor(-1.1), log10(1000), degrees(pi())]", [-1, 2, 2.0, -2.0, 3.0, 180.0]),
        ("[isEmpty([]), isEmpty('a'), isEmpty({}), nullIf(1, 1), nullIf(1, null)]", [True, False, True, None, 1]),
        ("coalesce(null, 1, 1 / 0)", 1),
        ("range(9223372036854775806, 9223372036854775807, 5)", [9223372036854775806]),
        ("[1, 2, 3][-9223372036854775808..9223372036854775807]", [1, 2, 3]),
        ("[vector.similarity.cosine([1, 0], [0, 2]), vector.similarity.cosine([1, 0], [-1, 0])]", [0.5, 0.0]),
        ("vector.similarity.euclidean([0, 0], [1.0, 1])", 1 / 3),
        ("date('2024-01-31') + duration('P1M')", "2024-02-29"),
        (
            "toString(datetime('2024-01-15T10:00Z')) + ' ' + localtime('10:00:00.120')",
            "2024-01-15T10:00:00Z 10:00:00.12",
        ),
        ("date('2023-Q2-45')", "2023-05-15"),
        ("datetime({epochMillis: -1, timezone: 'Asia/Tokyo'})", "1970-01-01T08:59:59.999+09:00[Asia/Tokyo]"),
        ("datetime('+500000-07-01T12:00[Europe/Paris]').offset", "+02:00"),
        ("duration('PT0.1S') * 3", "PT0.3S"),
        ("duration('-P1DT2H')", "P-1DT-2H"),
    ],
)
def test_expression(graph, expression, expected):
    assert canonical(graph.value(f"RETURN {expression}")) == canonical(expected)


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("MATCH (n:Admin|City) RETURN n.name", [["Ada"], ["Rome"]]),
        ("MATCH (n:Person&!Admin) RETURN n.name", [["Bob"], ["Cy"]]),
        ("MATCH (n:$(['Person', 'Admin'])) RETURN n.name", [["Ada"]]),
        ("MATCH (n:$any(['City', 'Admin'])) RETURN n.name", [["Ada"], ["Rome"]]),
        ("MATCH ()-[:!KNOWS]->(n) RETURN n.name", [["Rome"]]),
        ("MATCH (:Admin)-[:$('KNOWS')*2]->(n) RETURN n.name", [["Cy"]]),
        ("MATCH (n WHERE n.born > 1900)-[r WHERE r.since = 2]->(m) RETURN m.name", [["Cy"]]),
        ("MATCH (n) WITH collect(n) AS all RETURN [x IN all WHERE x:City | x.name]", [[["Rome"]]]),
        ("MATCH (n:Admin) WITH n, 1 AS k RETURN n {.born, .absent, k, next: k + 1}",
         [[{"born": 1815, "absent": None, "k": 1, "next": 2}]]),
        ("MATCH (n:Admin) RETURN n {born: null, .*}", [[{"born": None, "name": "Ada"}]]),
        ("MATCH (n:Admin) WITH n {.born} RETURN n", [[{"born": 1815}]]),
        ("MATCH (n:Admin) RETURN [(n)-->(x) WHERE x:City|Admin | x.name]", [[["Rome"]]]),
        ("CYPHER 5 MATCH (case:Person) ORDER BY case.name DESC SKIP 1 LIMIT 1 RETURN case.name", [["Bob"]]),
        ("MATCH (a:Admin)-[:KNOWS]->(b), p = shortestPath((a)-[*]->(b)) RETURN b.name, length(p)", [["Bob", 1]]),
        ("OPTIONAL MATCH (n:None) RETURN n {.*}", [[None]]),
        ("MATCH (n:Person) RETURN n.name, COUNT { (n)-->() }", [["Ada", 2], ["Bob", 1], ["Cy", 0]]),
        ("MATCH (n:Admin) RETURN COLLECT { MATCH (n)-[*]->(m) RETURN m.name ORDER BY m.name DESC LIMIT 2 }",
         [[["Rome", "Cy"]]]),
        ("MATCH (n:Person) WHERE exists(n.born) AND NOT exists((n)<--()) RETURN n.name", [["Ada"]]),
        ("MATCH (n:Person) CALL { WITH n MATCH (n)-->(m) RETURN count(m) AS c } RETURN n.name, c",
         [["Ada", 2], ["Bob", 1], ["Cy", 0]]),
        ("MATCH (n:Admin) CALL (n) { WITH 1 AS one RETURN n.born + one AS y } RETURN y", [[1816]]),
        ("MATCH (n:Person) OPTIONAL CALL (n) { MATCH (n)-[:LIVES_IN]->(c) RETURN c.name AS city } RETURN n.name, city",
         [["Ada", "Rome"], ["Bob", None], ["Cy", None]]),
        ("CALL { RETURN 1 AS a, 2 AS b UNION RETURN 2 AS b, 1.0 AS a UNION RETURN 4 AS b, 3 AS a } RETURN a, b",
         [[1, 2], [3, 4]]),
        ("MATCH (n:City) WITH elementId(n) AS e MATCH (m) WHERE elementId(m) = e RETURN m.name", [["Rome"]]),
        ("MATCH ()-[r:LIVES_IN]->() WITH elementId(r) AS e MATCH (m) WHERE elementId(m) = e RETURN m", []),
        ("MATCH (n) WHERE id(n) IN [1, 1.0, 1.5, 'x', null, -1, 99] RETURN n.name", [["Bob"]]),
        ("MATCH (a)-[r]-() WHERE id(r) = 2 RETURN a.name", [["Ada"], ["Rome"]]),
        ("UNWIND [1, 2] AS x WITH -x AS x, count(*) AS c ORDER BY -x LIMIT 1 RETURN x", [[-1]]),
        ("UNWIND [2, 4, 4, 4, 5, 5, 7, 9] AS x RETURN stDevP(x), percentileCont(x, 0.5), percentileDisc(x, 0.9)",
         [[2.0, 4.5, 9]]),
        ("UNWIND [9223372036854775807, 9223372036854775807] AS x RETURN avg(x)", [[2.0**63]]),
        ("UNWIND [duration('P1D'), duration('P2D')] AS d RETURN sum(d), avg(d)", [["P3D", "P1DT12H"]]),
        ("CALL db.labels()", [["Admin"], ["City"], ["Person"]]),
        ("CALL db.relationshipTypes() YIELD relationshipType AS t WHERE t < 'L' RETURN t", [["KNOWS"]]),
        ("CALL db.propertyKeys", [["born"], ["name"], ["since"]]),
    ],
)  # fmt: skip
def test_query(people, query, expected):
    assert sorted(map(canonical, people.rows(query))) == sorted(map(canonical, expected))


def test_random_values_differ_from_row_to_row(graph):
    rows = graph.rows("UNWIND range(1, 50) AS i RETURN rand(), randomUUID()")
    assert len({row[0] for row in rows}) == len({row[1] for row in rows}) == 50
    assert all(0 <= fraction < 1 and uuid.UUID(text).version == 4 for fraction, text in rows)


def test_names_stay_text(graph):
    name = "a`) DETACH DELETE n //'\\ 🐝"
    graph.rows("CREATE (n:$($name))-[:$($name)]->() SET n[$name] = $name", name=name)
    assert graph.rows("MATCH (n)-[r]->() RETURN labels(n), type(r), properties(n)") == [[[name], name, {name: name}]]
    graph.rows("MATCH (n:$($name)) REMOVE n:$($name), n[$name]", name=name)
    assert graph.rows("MATCH (n)-->() RETURN labels(n), keys(n)") == [[[], []]]
    assert graph.rows("CALL db.labels()") == graph.rows("CALL db.propertyKeys()") == []


def test_foreach_sees_its_earlier_rounds(graph):
    graph.run(
        "FOREACH (x IN [1, 2, 1] | MERGE (n:N {x: x}) FOREACH (y IN [1, 2] | SET n.sum = coalesce(n.sum, 0) + y))"
    )
    assert graph.rows("MATCH (n) RETURN n.x, n.sum ORDER BY n.x") == [[1, 6], [2, 3]]


def test_a_clause_does_not_see_its_own_writes_and_later_ones_see_all(people):
    assert people.rows("MATCH (n) CREATE (:Copy) WITH n MATCH (c:Copy) RETURN count(*)") == [[16]]
    assert people.rows("CREATE (:X) CREATE (n {x: COUNT { (:X) }}) RETURN n.x") == [[1]]


@pytest.mark.parametrize(
    "query",
    [
        "UNWIND [1, 2, 3] AS x CREATE () RETURN x",
        "UNWIND [1, 2, 3] AS x CALL { CREATE (n) RETURN n } RETURN x",
        "CREATE () RETURN 1 AS x UNION CREATE () RETURN 2 AS x UNION CREATE () RETURN 3 AS x",
    ],
)
def test_all_writes_happen_when_the_reader_stops_early(graph, query):
    assert graph.run(query, rows_max=1).rows == [[1]]
    assert graph.value("MATCH (n) RETURN count(n)") == 3


def test_counters(people):
    result = people.run("MATCH (n:Admin) SET n = {name: 'A', x: 1}, n:New:Person REMOVE n:Admin:Absent, n.absent")
    assert result.counters == {"properties_set": 3, "labels_added": 1, "labels_removed": 1}
    assert people.run("MATCH (n:Person), (m) DETACH DELETE n").counters == {
        "nodes_deleted": 3,
        "relationships_deleted": 3,
    }


@pytest.mark.parametrize(
    ("query", "writes", "deletes"),
    [
        ("MATCH (n) RETURN 'CREATE DELETE'", False, False),
        ("EXPLAIN CREATE (n) DELETE n", False, False),
        ("MATCH (n:None) REMOVE n.x", True, False),
        ("MERGE ()", True, False),
        ("CALL apoc.merge.node(['A'], {x: 1})", True, False),
        ("CALL apoc.meta.data()", False, False),
        ("FOREACH (n IN [] | DELETE n)", False, True),
        ("RETURN 1 AS x UNION CALL { CALL { CREATE (n) DELETE n } } RETURN 1 AS x", True, True),
        ("CREATE INDEX FOR (n:N) ON (n.x)", True, False),
        ("DROP INDEX absent IF EXISTS", False, True),
    ],
)
def test_permissions_follow_what_a_statement_can_do(graph, query, writes, deletes):
    result = graph.run(query)
    assert (result.writes, result.deletes) == (writes, deletes)


def test_items_that_set_properties_of_one_variable_read_it_first(graph):
    graph.run("CREATE (:N {a: 1, b: 2})")
    assert graph.rows("MATCH (n) SET n.a = n.b, n.b = n.a RETURN n.a, n.b") == [[2, 1]]
    assert graph.rows("MATCH (n) SET n.a = 5 SET n.b = n.a, n:M, n.c = n.b RETURN n.b, n.c") == [[5, 5]]


def test_the_last_of_equal_keys_is_created(graph):
    result = graph.run("CREATE (n {a: 1, b: 2, a: null, b: 3}) RETURN properties(n)")
    assert (result.rows, result.counters["properties_set"]) == ([[{"b": 3}]], 1)


def test_merge_refuses_nan(graph):
    assert "NaN" in graph.error("MERGE (:N {x: 0.0 / 0.0})").message


def test_shortest_paths_are_expressions_too(graph):
    graph.run("CREATE (a:A)-[:T]->()-[:T]->(b:B), (a)-[:T]->()-[:T]->(b)")
    assert graph.rows(
        "MATCH (a:A), (b:B) RETURN length(shortestPath((a)-[*]->(b))), shortestPath((b)-[*]->(a)), "
        "size(allShortestPaths((a)-[*]-(b)))"
    ) == [[2, None, 2]]


def test_batches_before_a_failure_stay(graph):
    query = "UNWIND [1, 2, 3, 4, 5, 0, 7] AS x CALL (x) { CREATE ({x: x, y: 1 / x}) } IN TRANSACTIONS OF 2 ROWS"
    assert graph.error(query, in_transaction=True).name == "CannotCommitInTransaction"
    assert graph.value("MATCH (n) RETURN count(n)") == 0
    assert graph.error(query).name == "DivisionByZero"
    assert graph.value("MATCH (n) RETURN collect(n.x)") == [1, 2, 3, 4]


@pytest.mark.parametrize("bad", [0, 1], ids=["division", "constraint"])
@pytest.mark.parametrize(("mode", "kept"), [("CONTINUE", [1, 2, 5]), ("BREAK", [1, 2])])
def test_a_batch_that_fails_can_be_rolled_back_alone(graph, bad, mode, kept):
    graph.run("CREATE CONSTRAINT FOR (n:N) REQUIRE n.x IS UNIQUE")
    graph.run("CREATE (:Sum {total: 0})")
    result = graph.run(
        f"MATCH (s:Sum) UNWIND [1, 2, 3, {bad}, 5] AS x "
        "CALL (s, x) { SET s.total = s.total + x CREATE (s)-[:T]->(n:N {x: x, y: 1 / x}) RETURN n.x AS made } "
        f"IN TRANSACTIONS OF 2 ROWS ON ERROR {mode} RETURN x, made"
    )
    assert result.rows == [[1, 1], [2, 2], [3, None], [bad, None], [5, 5 if 5 in kept else None]]
    assert result.counters["nodes_created"] == len(kept)
    assert graph.rows("MATCH (s:Sum)-->(n) RETURN s.total, collect(n.x)") == [[sum(kept), kept]]
    assert graph.value("MATCH (n:N) WHERE n.x >= 0 RETURN count(n)") == len(kept)


def test_a_limit_ends_all_batches(graph):
    query = "UNWIND [1, 2] AS x CALL { CREATE ({l: range(1, 100000)}) } IN TRANSACTIONS ON ERROR CONTINUE"
    assert graph.error(query, memory_bytes=100_000).type == "LimitExceeded"


def test_indexes_and_constraints_are_listed_and_dropped(graph):
    assert graph.run("CREATE INDEX FOR (n:A) ON (n.x, n.y)").counters == {"indexes_added": 1}
    assert graph.run("CREATE RANGE INDEX other IF NOT EXISTS FOR (n:A) ON (n.x, n.y)").counters == {}
    graph.rows("CREATE CONSTRAINT $name FOR ()-[r:T]-() REQUIRE r.id IS UNIQUE", name="one id")
    assert [row[:9] for row in graph.rows("SHOW INDEXES")] == [
        ["index_A_x_y", "RANGE", "NODE", ["A"], ["x", "y"], None, "ONLINE", 100.0, {"indexConfig": {}}],
        ["one id", "RANGE", "RELATIONSHIP", ["T"], ["id"], "one id", "ONLINE", 100.0, {"indexConfig": {}}],
    ]
    assert graph.rows("SHOW CONSTRAINTS YIELD name, type RETURN type, name") == [["RELATIONSHIP_UNIQUENESS", "one id"]]
    assert graph.rows("SHOW INDEXES YIELD type, name AS n ORDER BY n DESC LIMIT 1") == [["RANGE", "one id"]]
    assert graph.error("CREATE INDEX `one id` FOR (n:B) ON (n.x)").name == "AlreadyExists"
    assert graph.error("CREATE CONSTRAINT IF NOT EXISTS FOR (n:A) REQUIRE (n.x, n.y) IS UNIQUE").name == "AlreadyExists"
    assert "DROP CONSTRAINT" in graph.error("DROP INDEX `one id`").message
    assert graph.error("DROP CONSTRAINT index_A_x_y").name == "NotFound"
    assert graph.run("DROP CONSTRAINT `one id`").counters == {"constraints_removed": 1}
    assert graph.rows("SHOW INDEXES YIELD name WHERE name <> ''") == [["index_A_x_y"]]


@pytest.mark.parametrize(
    "violation",
    [
        "CREATE (:U {id: 1.0})",
        "CREATE (:U {id: 7}), (:U {id: 7})",
        "MATCH (n:U {id: 2}) SET n.id = 1",
        "MATCH (n:Other) SET n:U",
        "MERGE (:U {id: 1, x: 1})",
        "CREATE CONSTRAINT FOR (n:U) REQUIRE n.same IS UNIQUE",
    ],
)
def test_a_uniqueness_constraint_holds(graph, violation):
    graph.run("CREATE CONSTRAINT one FOR (n:U) REQUIRE n.id IS UNIQUE")
    graph.run("CREATE (:U {id: 1, same: 0}), (:U {id: 2, same: 0}), (:U), (:U), (:Other {id: 1})")
    error = graph.error(violation)
    assert error.name == "UniquenessViolation"
    assert re.fullmatch(r"Node\(\d\) already exists with label `U` and property `\w+` = [\d.]+", error.message)
    # It is checked when the statement ends, so values can be swapped.
    assert graph.value("MATCH (n:U) SET n.id = 3 - n.id RETURN collect(n.id)") == [2, 1]
