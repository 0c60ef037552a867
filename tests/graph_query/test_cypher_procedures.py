"""The procedures that LangChain, GraphRAG and other clients call."""

import pytest


@pytest.mark.parametrize("index", [None, "(n.id)", "(n.id, n.kind)", "(n.absent)"])
def test_merging_a_node(graph, index):
    if index:
        graph.run(f"CREATE INDEX FOR (n:B) ON {index}")
    graph.run("CREATE (:B {id: 1, kind: 'k'}), (:A:B {id: 1})")
    merge = (
        "UNWIND [1, 2, 1.0] AS id CALL apoc.merge.node(['A', 'B'], {kind: 'k', id: id}, {new: true}, {seen: true}) "
        "YIELD node RETURN properties(node)"
    )
    first, second = {"id": 1, "kind": "k", "new": True, "seen": True}, {"id": 2, "kind": "k", "new": True}
    assert graph.rows(merge) == [[first], [second], [first]]
    assert graph.value("MATCH (n) RETURN count(n)") == 4


def test_merging_a_node_uses_an_index(graph):
    graph.run("CREATE INDEX FOR (n:N) ON (n.i)")
    result = graph.run("UNWIND range(1, 1000) AS i CALL apoc.merge.node(['N'], {i: i % 500})")
    assert result.counters["nodes_created"] == 500
    assert result.steps < 1000 * 100


def test_merging_a_relationship(graph):
    graph.run("CREATE (a {i: 1}), (b {i: 2}), (b)-[:T {k: 1}]->(a), (a)-[:S {k: 1}]->(b)")
    result = graph.run(
        "MATCH (a {i: 1}), (b {i: 2}) UNWIND [1, 2, 1] AS k "
        "CALL apoc.merge.relationship(a, 'T', {k: k}, {n: 1}, b, {n: 2}) YIELD rel RETURN rel.k, rel.n"
    )
    assert result.rows == [[1, 2], [2, 1], [1, 2]]
    assert result.counters["relationships_created"] == 2


def test_labels_and_vectors_are_set(graph):
    graph.run(
        "CREATE (a)-[r:T]->(b) WITH * CALL db.create.setNodeVectorProperty(a, 'v', [1, 0.5]) "
        "CALL db.create.setRelationshipVectorProperty(r, 'v', [2]) CALL apoc.create.addLabels([a, b], ['X', 'Y'])"
    )
    assert graph.rows("MATCH (a:X:Y)-[r]->(:X:Y) RETURN toString(a.v[0]), a.v[1], r.v") == [["1.0", 0.5, [2.0]]]


def test_the_graph_is_described(graph):
    graph.run("CREATE (a:A {x: 1, at: datetime()})-[:T {w: 0.5}]->(:B:C), (:A {x: 1}), (a)-[:T]->(a)")
    graph.run("CREATE INDEX i FOR (n:A) ON (n.x)")
    assert sorted(graph.rows("CALL apoc.meta.data({sample: 1})")) == [
        ["A", "T", 2, "RELATIONSHIP", ["A", "B", "C"], "node", False, False, False],
        ["A", "at", 1, "DATE_TIME", [], "node", False, False, False],
        ["A", "x", 2, "INTEGER", [], "node", False, True, False],
        ["T", "w", 1, "FLOAT", [], "relationship", False, False, False],
    ]
    assert graph.rows("CALL apoc.schema.nodes()") == [["i", "A", ["x"], "RANGE", 2, 0.5]]
    assert graph.rows(
        "CALL apoc.meta.graph({sample: 1}) YIELD nodes, relationships "
        "RETURN nodes, [r IN relationships | [apoc.any.property(r, 'type'), r.count]]"
    ) == [[[{"name": "A", "count": 2}, {"name": "B", "count": 1}, {"name": "C", "count": 1}], [["T", 2]]]]
    assert graph.value("CALL apoc.schema.properties.distinct('A', 'x')") == [1]
    assert graph.value("MATCH ()-[r]->(:B) RETURN apoc.any.property(r, 'w')") == 0.5


def test_the_server_is_described(graph):
    assert graph.value("CALL db.ping()") is True
    assert graph.rows("CALL dbms.components() YIELD name, versions") == [
        ["Neo4j Kernel", ["5.26.0"]],
        ["Waggle", ["1.2.3"]],
    ]


@pytest.mark.parametrize(
    ("config", "x", "weights"),
    [("{properties: 'discard', mergeRels: true}", 1, [1]), ("{mergeRels: true}", 2, [2]), ("{}", 2, [1, 2])],
)
def test_nodes_are_merged_into_the_first(graph, config, x, weights):
    graph.run(
        "CREATE (a:A {x: 1})-[:T {w: 1}]->(c:C), (b:B {x: 2, y: 3})-[:T {w: 2}]->(c), (c)-[:T]->(b), (a)-[:S]->(b)"
    )
    result = graph.run(f"MATCH (a:A), (b:B) CALL apoc.refactor.mergeNodes([a, b, a, b], {config}) YIELD node RETURN 1")
    assert result.deletes
    assert result.counters["nodes_deleted"] == 1
    assert graph.rows(
        "MATCH (n:A:B)-[:S]->(n)-[r:T]->(:C)-[:T]->(n) WITH * ORDER BY r.w RETURN properties(n), collect(r.w)"
    ) == [[{"x": x, "y": 3}, weights]]


@pytest.mark.parametrize(
    ("query", "words"),
    [
        ("CALL apoc.merge.node(['A'], {x: null})", "`x`"),
        ("CALL apoc.merge.node(['A'], {})", "identifying"),
        ("CALL apoc.merge.node([1], {x: 1})", "STRING"),
        ("CALL apoc.merge.node(['A'])", "2 argument"),
        ("CALL apoc.merge.relationship(null, 'T', {}, {}, null)", "null"),
        ("CREATE (n) WITH n CALL db.create.setNodeVectorProperty(n, 'v', [1, 'a'])", "element 1"),
        ("CALL apoc.meta.data({includeLabels: ['A']})", "includeLabels"),
        ("CALL apoc.meta.graph({includeLabels: ['A']})", "includeLabels"),
        ("CALL apoc.refactor.mergeNodes([1])", "NODE"),
        ("CREATE (n) WITH n CALL apoc.refactor.mergeNodes([n], {properties: 'combine'})", "discard"),
        ("RETURN EXISTS { CALL apoc.merge.node(['A'], {x: 1}) }", "cannot change"),
        ("CALL apoc.load.json('file:///x')", "Unknown procedure"),
    ],
)
def test_a_wrong_call_is_refused(graph, query, words):
    assert words in graph.error(query).message
