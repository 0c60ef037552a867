"""A graph with every type of property and every kind of index, and all that a client can see of a graph."""

import math

from cypher_client import outcome
from packstream_values import Structure

SCALARS = {
    "yes": True,
    "no": False,
    "zero": 0,
    "least": -(2**63),
    "greatest": 2**63 - 1,
    "beyond_double": 2**53 + 1,
    "whole": 1.0,
    "negative_zero": -0.0,
    "third": 1 / 3,
    "huge": 1.7976931348623157e308,
    "tiny": 5e-324,
    "nan": math.nan,
    "infinity": math.inf,
    "negative_infinity": -math.inf,
    "empty": "",
    "text": 'a\0b "quoted" \\ \n\t\x7f \u2028 \ufffd \uffff é 蜂 🐝',
    "looks_like_nan": "NaN",
    "looks_like_a_date": "2024-02-29",
    "long": "wax " * 20_000,
    "date": Structure("D", [19_782]),
    "early_date": Structure("D", [-800_000]),
    "late_date": Structure("D", [300_000_000_000]),
    "local_time": Structure("t", [86_399_999_999_999]),
    "time": Structure("T", [1, -34_200]),
    "local_date_time": Structure("d", [-1, 999_999_999]),
    "date_time": Structure("I", [1_700_000_000, 123_456_789, 20_700]),
    # Both are 02:30 on the night when the clocks went back.
    "summer": Structure("i", [1_698_539_400, 0, "Europe/Berlin"]),
    "winter": Structure("i", [1_698_543_000, 0, "Europe/Berlin"]),
    "duration": Structure("E", [-14, 3, -86_401, 5]),
}
PROPERTIES = {
    **SCALARS,
    **{f"{name}s": [value, value] for name, value in SCALARS.items() if name != "long"},
    "no_items": [],
    "floats": [1.0, 0.1, -2.5e-300, math.nan],
    "integers": [1, -(2**63), 2**63 - 1],
    'key "with" `odd`.\n🐝': 1,
    "$type": "date",
    "content": "is no payload",
}
SCHEMA = (
    "CREATE CONSTRAINT bee_name FOR (b:Bee) REQUIRE b.name IS UNIQUE",
    "CREATE CONSTRAINT flight_number FOR ()-[f:FLEW]-() REQUIRE f.number IS UNIQUE",
    "CREATE INDEX bee_age FOR (b:Bee) ON (b.age, b.name)",
    "CREATE VECTOR INDEX scents FOR (b:Bee) ON (b.scent) "
    "OPTIONS {indexConfig: {`vector.dimensions`: 3, `vector.similarity_function`: 'cosine'}}",
    "CREATE VECTOR INDEX routes FOR ()-[f:FLEW]-() ON (f.route) "
    "OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}}",
    "CREATE FULLTEXT INDEX diaries FOR (b:Bee|Queen) ON EACH [b.diary, b.name]",
)
READS = {
    "nodes": "MATCH (n) RETURN n ORDER BY id(n)",
    "relationships": "MATCH ()-[r]->() RETURN r ORDER BY id(r)",
    "incoming": "MATCH (n)<-[r]-(m) RETURN id(n), id(r), id(m) ORDER BY id(r)",
    "by label": "MATCH (b:Bee) RETURN id(b) ORDER BY id(b)",
    "by range": "MATCH (b:Bee) WHERE b.age = 3 AND b.name > '' RETURN id(b) ORDER BY id(b)",
    "by name": "MATCH (b:Bee {name: 'bee 7'}) RETURN id(b)",
    "by external id": "MATCH (n {_id: 'hive'}) RETURN id(n)",
    "constraints": "SHOW CONSTRAINTS YIELD name, type, labelsOrTypes, properties RETURN * ORDER BY name",
}
SEARCHES = {
    "scents": "CALL db.index.vector.queryNodes('scents', 5, [1, 2, 3]) YIELD node AS e, score",
    "routes": "CALL db.index.vector.queryRelationships('routes', 5, [7.2, 1]) YIELD relationship AS e, score",
    "diaries": "CALL db.index.fulltext.queryNodes('diaries', 'clover') YIELD node AS e, score",
}


def exact(value):
    """Compares as stored values do not in Python: 1, 1.0 and True differ, as do 0.0 and -0.0, and NaN equals itself."""
    match value:
        case list():
            return [exact(item) for item in value]
        case dict():
            return {key: exact(item) for key, item in value.items()}
        case Structure("N", [id, labels, *rest]):
            return ("N", id, sorted(labels), *exact(rest))
        case Structure():
            return (value.tag, *exact(value.fields))
    return repr(value)


def fill(graph):
    for statement in SCHEMA[::2]:
        graph.run(statement)
    graph.rows(
        """UNWIND range(0, 29) AS n
        CREATE (:Bee {name: 'bee ' + n, age: n % 5, scent: [1.0, n / 7.0, n % 4 - 1.5],
                      diary: ['found clover', 'clover and more clover', 'stayed at home'][n % 3] + ' on day ' + n})"""
    )
    graph.rows(
        """UNWIND range(0, 28) AS n MATCH (a:Bee {name: 'bee ' + n}), (b:Bee {name: 'bee ' + (n + 1)})
        CREATE (a)-[:FLEW {number: n, route: [n, 0.5]}]->(b)"""
    )
    for statement in SCHEMA[1::2]:
        graph.run(statement)
    stored = graph.rows(
        "CREATE (q:Queen:`odd ``label`` 🐝` $all)-[r:`odd type` $all]->(q), (q)-[:FLEW]->(), () "
        "RETURN properties(q), properties(r)",
        all=PROPERTIES,
    )
    assert exact(stored) == exact([[PROPERTIES, PROPERTIES]])
    graph.client.ok("POST", "/data/nodes", {"labels": ["Hive"], "external_id": "hive"})
    graph.rows("MATCH (b:Bee {name: 'bee 4'}) DETACH DELETE b")
    return seen(graph)


def change(graph):
    """Adds, alters and removes something of each kind."""
    graph.rows("MATCH (b:Bee {name: 'bee 9'}) DETACH DELETE b")
    graph.rows("MATCH (b:Bee {name: 'bee 7'}) SET b:Scout, b.scent = [1, 2, 3], b.diary = 'rain' REMOVE b.age")
    graph.rows("MATCH (h:Hive) CREATE (h)-[:HOUSES {since: date('2020-01-01')}]->(:Drone {weight: 2.0})")
    graph.rows("DROP INDEX bee_age")
    graph.rows("CREATE INDEX drone_weight FOR (d:Drone) ON (d.weight)")
    return seen(graph)


def seen(graph):
    found = {name: exact(graph.rows(query)) for name, query in READS.items()}
    for path, member in (("labels", "labels"), ("rel_types", "types"), ("indexes", "indexes")):
        found[member] = {item["name"]: item for item in graph.client.ok("GET", f"/schema/{path}")[member]}
    for name, search in SEARCHES.items():
        if name in found["indexes"]:
            found[name] = graph.rows(f"{search} RETURN id(e), round(score, 9) ORDER BY id(e)")
            assert found[name]
    stats = graph.client.ok("GET", "/graph/stats")
    found["stats"] = {name: count for name, count in stats.items() if name.endswith(("_count", "_bytes"))}
    return found


def assert_same(graph, expected):
    """It also still works: constraints hold, and a new node or relationship replaces no old one."""
    assert seen(graph) == expected
    assert exact(graph.value("MATCH (q:Queen) RETURN properties(q)")) == exact(PROPERTIES)
    for duplicate in ("(:Bee {name: 'bee 1'})", "()-[:FLEW {number: 1}]->()", "({_id: 'hive'})"):
        assert outcome(graph.send(f"CREATE {duplicate}")) == (409, "CONSTRAINT_VIOLATION")
    trial = graph.begin("CREATE (a)-[r:NEW]->(a) RETURN id(a), id(r)")
    assert trial.rollback().status == 200
    ((node, relationship),) = trial.first_rows
    assert node > graph.value("MATCH (n) RETURN max(id(n))")
    assert relationship > graph.value("MATCH ()-[r]->() RETURN max(id(r))")


def assert_empty(graph):
    found = seen(graph)
    assert not any(found.pop("stats").values())
    assert not any(found.values())
