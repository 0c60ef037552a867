"""Writes a tenant's property graph along with a model of it, and compares a node's graph with such a model."""

import math

GRAPH = ":graph"
INDEXES = {
    "bee_key": "CREATE CONSTRAINT bee_key FOR (b:Bee) REQUIRE b.key IS UNIQUE",
    "bee_age": "CREATE INDEX bee_age FOR (b:Bee) ON (b.age)",
    "bee_note": "CREATE FULLTEXT INDEX bee_note FOR (b:Bee) ON EACH [b.note] "
    "OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}",
    "bee_place": "CREATE VECTOR INDEX bee_place FOR (b:Bee) ON b.place "
    "OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}}",
}
# Each property is named after the function that makes its value from the text.
TEMPORAL = {
    "date": "2031-04-02",
    "localtime": "10:11:12",
    "time": "10:11:12+02:00",
    "localdatetime": "2031-04-02T10:11:12",
    "datetime": "2031-04-02T10:11:12.123456789+02:00",
    "duration": "P1M2DT3S",
}


def cypher(client, query, **params):
    return client.ok("POST", "/cypher", {"query": query, "params": params})["rows"]


def add_bees(client, graph, owner, numbers):
    """Each feeds b0, which therefore has a loop. Only the ids are taken from the node."""
    times = ", ".join(f"b.{name} = {name}('{text}')" for name, text in TEMPORAL.items())
    for n in numbers:
        labels = ["Bee", "Scout"] if n % 3 else ["Bee"]
        bee = {"key": f"b{n}", "owner": owner, "age": n, "big": 2**62 + n, "odd": n % 2 == 1, "tags": ["ü 蜂 🐝", ""]}
        bee |= {"note": "dancing" if n % 4 else "resting", "place": [n / 4, 0.5]}
        create = f"CREATE (b:{':'.join(labels)}) SET b = $bee, {times} WITH b MATCH (first:Bee {{key: 'b0'}})"
        link = "CREATE (b)-[r:FEEDS {grams: $grams}]->(first) RETURN id(b), id(r)"
        [[node_id, relationship_id]] = cypher(client, f"{create} {link}", bee=bee, grams=n / 8)
        graph["nodes"][f"b{n}"] = [node_id, labels, bee | TEMPORAL]
        graph["relationships"][f"b{n}"] = [relationship_id, "FEEDS", "b0", {"grams": n / 8}]


def fill_graph(client, owner):
    graph = {"nodes": {}, "relationships": {}}
    for statement in INDEXES.values():
        cypher(client, statement)
    add_bees(client, graph, owner, range(16))
    return graph


def change_graph(client, graph, owner, turn):
    deleted, changed = f"b{turn}", f"b{5 + turn}"
    cypher(client, "MATCH (b:Bee {key: $key}) DETACH DELETE b", key=deleted)
    del graph["nodes"][deleted], graph["relationships"][deleted]
    update = {"age": 50 + turn, "note": "asleep", "place": [-turn / 16, 0.5]}
    statement = "MATCH (b:Bee {key: $key})-[r]->() SET b:Worker, b += $update REMOVE b.tags DELETE r"
    cypher(client, statement, key=changed, update=update)
    _, labels, properties = graph["nodes"][changed]
    labels.append("Worker")
    properties.update(update)
    del properties["tags"], graph["relationships"][changed]
    add_bees(client, graph, owner, [100 + turn])


def check_graph(client, graph):
    def keys(query):
        return [key for (key,) in cypher(client, query)]

    nodes = cypher(client, "MATCH (n) RETURN id(n), labels(n), properties(n) ORDER BY id(n)")
    assert [[id_, sorted(labels), properties] for id_, labels, properties in nodes] == sorted(graph["nodes"].values())
    relationships = cypher(client, "MATCH (a)-[r]->(b) RETURN a.key, [id(r), type(r), b.key, properties(r)]")
    assert sorted(map(tuple, relationships)) == sorted(graph["relationships"].items())
    bees = {key: properties for key, (_, _, properties) in sorted(graph["nodes"].items())}
    # JSON shows a temporal value and its text alike.
    typed = " AND ".join(f"b.{name} = {name}('{text}')" for name, text in TEMPORAL.items())
    assert sorted(keys(f"MATCH (b) WHERE {typed} RETURN b.key")) == list(bees)
    assert sorted(keys("SHOW INDEXES YIELD name")) == sorted(INDEXES)
    young = keys("MATCH (b:Bee) WHERE b.age < 9 RETURN b.key")
    assert sorted(young) == [key for key in bees if bees[key]["age"] < 9]
    dancing = keys("CALL db.index.fulltext.queryNodes('bee_note', 'dances') YIELD node RETURN node.key")
    assert sorted(dancing) == [key for key in bees if bees[key]["note"] == "dancing"]
    nearest = keys("CALL db.index.vector.queryNodes('bee_place', 6, [0.0, 0.5]) YIELD node RETURN node.key")
    assert nearest == sorted(bees, key=lambda key: math.dist(bees[key]["place"], [0, 0.5]))[:6]
    duplicate = client.post("/cypher", {"query": "CREATE (:Bee {key: 'b0'})"})
    assert duplicate.code == "CONSTRAINT_VIOLATION", duplicate
