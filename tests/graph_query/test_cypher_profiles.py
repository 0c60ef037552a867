"""What PROFILE counts for plans that must not scan."""

import pytest

from cypher_driver import PROGRAM, Graph
from node import built

PEOPLE = 3000


@pytest.fixture(scope="module")
def people():
    with Graph(built(PROGRAM)) as graph:
        for index in ("(p:P) ON p.id", "(p:P) ON p.name", "(p:P) ON (p.a, p.b)", "(h:H) ON h.id"):
            graph.run("CREATE INDEX FOR " + index)
        graph.run(
            f"CREATE (hub:Hub) WITH hub UNWIND range(1, {PEOPLE}) AS n "
            "CREATE (hub)-[:R]->(:P {id: n, name: 'p' + n, a: n / 3, b: n % 3, u: n}), (:H {id: n})"
        )
        graph.run("MATCH (p:P {id: 1}), (h:H {id: 1}) CREATE (p)-[:RARE]->(h)")
        yield graph


def operators(step):
    yield step
    for child in step["children"]:
        yield from operators(child)


@pytest.mark.parametrize(
    ("statement", "rows", "operator", "produced", "accesses_max"),
    [
        ("MATCH (p:P) WHERE p.id = 5 OR p.name = 'p7' RETURN p.id", [5, 7], "UnionOfSeeks", 2, 20),
        ("MATCH (p:P) MATCH (h:H) WHERE p.id = 5 AND h.id = 6 RETURN p.id + h.id", [11], "NodeIndexSeek", 1, 15),
        ("MATCH (p:P) WITH p WHERE p.id = 5 RETURN p.id", [5], "NodeIndexSeek", 1, 10),
        ("MATCH (p:P) WHERE p.id > 9 RETURN p.id ORDER BY p.id LIMIT 3", [10, 11, 12], "NodeIndexSeek", 4, 25),
        ("MATCH (p:P) WHERE p.id < 2000 RETURN p.id ORDER BY p.id DESC LIMIT 1", [1999], "NodeIndexSeek", 2, 20),
        ("MATCH (p:P) WHERE p.a = 4 AND p.b >= 1 RETURN p.id", [13, 14], "NodeIndexSeek", 2, 20),
        ("MATCH (p:P) WHERE p.a = 4 AND p.b IN [0, 2] RETURN p.id", [12, 14], "NodeIndexSeek", 2, 20),
        ("MATCH (p:P|H {id: 5}) RETURN p.id", [5, 5], "UnionOfSeeks", 2, 20),
        ("MATCH (hub:Hub) RETURN COUNT { (hub)-[:R]->() }", [PEOPLE], "NodeByLabelScan", 1, 5),
        ("MATCH (hub:Hub), (p:P {id: 2999}) MERGE (hub)-[r:R]->(p) RETURN type(r)", ["R"], "Merge", 1, 15),
        (
            "MATCH (hub:Hub), (p:P {id: 2999}) CALL apoc.merge.relationship(hub, 'R', {}, {}, p, {}) "
            "YIELD rel RETURN type(rel)",
            ["R"],
            "ProcedureCall",
            1,
            15,
        ),
        ("MATCH (p)-[:RARE]->() RETURN p.id", [1], "RelationshipScan", 1, 10),
    ],
)
def test_a_look_up_reads_a_few_entities(people, statement, rows, operator, produced, accesses_max):
    result = people.run("PROFILE " + statement)
    steps = list(operators(result.profile))
    assert [only for (only,) in result.rows] == rows and result.profile["rows"] == len(rows)
    assert {step["rows"] for step in steps if step["operator"] == operator} == {produced}, steps
    assert 0 < sum(step["accesses"] for step in steps) <= accesses_max, steps


def test_a_scan_is_counted(people):
    steps = list(operators(people.run("PROFILE MATCH (p:P) WHERE p.u = 5 RETURN p").profile))
    assert (steps[-1]["operator"], steps[-1]["rows"]) == ("NodeByLabelScan", PEOPLE)
    assert sum(step["accesses"] for step in steps) >= 2 * PEOPLE


def test_a_long_list_is_not_searched_for_each_row(people):
    result = people.run("MATCH (p:P) WHERE p.u IN $list RETURN count(p)", {"list": list(range(-PEOPLE, 11))})
    assert result.rows == [[10]] and result.steps < 20 * PEOPLE
