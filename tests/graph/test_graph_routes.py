"""The JSON of /cypher, and the data, ingest and schema routes."""

import json
from urllib.parse import quote

import pytest

from cypher_client import PACKSTREAM, outcome
from packstream_values import Structure, pack
from sample_graph import assert_empty, exact, seen

NAMES = ["a b", "`", "``) DETACH DELETE n //", "$x", "\\u0060", "'\"\\", "蜂 🐝", "a/b?c#%41", "MATCH"]
CONFLICT, NOT_FOUND = (409, "CONSTRAINT_VIOLATION"), (404, "ENTITY_NOT_FOUND")


@pytest.fixture
def client(graph):
    return graph.client


def cypher(client, query, **more):
    return client.ok("POST", "/cypher", {"query": query, **more})


def test_values_in_json(client):
    made = cypher(client, "CREATE p = (a:Bee {n: 1})-[r:T {w: 1.0}]->(b) RETURN a, r, p")
    bee = {"id": 0, "element_id": "n0", "labels": ["Bee"], "properties": {"n": 1}}
    other = {"id": 1, "element_id": "n1", "labels": [], "properties": {}}
    link = {"id": 0, "element_id": "r0", "type": "T", "start": 0, "end": 1, "properties": {"w": 1.0}}
    assert exact(made["rows"]) == exact([[bee, link, {"nodes": [bee, other], "relationships": [link]}]])
    assert (made["columns"], made["row_count"], made["type"]) == (["a", "r", "p"], 1, "rw")
    counted = {name: count for name, count in made["stats"].items() if count}
    assert counted == {"nodes_created": 2, "relationships_created": 1, "properties_set": 2, "labels_added": 1}
    query = """RETURN 0.0 / 0, 1 / 0.0, -1 / 0.0, 1e300,
        date('2024-02-29'), duration('P1DT2H'), datetime('2020-01-01T00:00:01[Asia/Tokyo]')"""
    texts = ["NaN", "Infinity", "-Infinity", 1e300, "2024-02-29", "P1DT2H", "2020-01-01T00:00:01+09:00[Asia/Tokyo]"]
    assert cypher(client, query)["rows"] == [texts]
    given = [1, 1.0, -(2**63), 2**63 - 1, 0.1, 'a\0"\\ 🐝', None, True, [[]], {"": {"a\n": 1}}]
    for member in ("params", "parameters"):
        assert exact(cypher(client, "RETURN $x", **{member: {"x": given}})["rows"]) == exact([[given]])
    kinds = [cypher(client, query)["type"] for query in ("RETURN 1", "CREATE ()", "CREATE INDEX FOR (b:Bee) ON (b.n)")]
    assert kinds == ["r", "w", "s"]
    for database in (None, "", "neo4j", "waggle"):
        assert cypher(client, "MATCH (b:Bee) RETURN b.n", database=database)["rows"] == [[1]]


@pytest.mark.parametrize(
    ("query", "status", "code", "phase", "position"),
    [
        ("RETURN 1,\n 'é' ) 2", 400, "CYPHER_SYNTAX_ERROR", "compile", {"line": 2, "column": 6, "offset": 16}),
        ("RETURN absent", 400, "CYPHER_SEMANTIC_ERROR", "compile", {"line": 1, "column": 8, "offset": 7}),
        ("UNWIND [0] AS n RETURN 1 / n", 400, "CYPHER_RUNTIME_ERROR", "runtime", None),
        ("CREATE (a)-[:T]->() DELETE a", 409, "CONSTRAINT_VIOLATION", "runtime", None),
    ],
)
def test_errors(client, query, status, code, phase, position):
    response = client.post("/cypher", {"query": query})
    body = response.json()
    assert outcome(response) == (status, code) and body["error"] == body["details"]
    assert (body["error"]["code"], body["error"]["query"], body["error"]["phase"]) == (code, query, phase)
    assert position is None or body["error"]["position"] == position


def test_malformed_requests(graph, client):
    for body in (
        *(
            b"",
            b"[]",
            b'{"query": "CREATE ()"',
            b'{"query": "CREATE ({x: \'\xff\'})"}',
            {},
            {"query": ""},
            {"query": 1},
        ),
        *({"query": "CREATE ()", "params": params} for params in ([], "x", 1)),
        *({"query": "CREATE ()", "timeout_ms": timeout} for timeout in (-1, "soon")),
        {"query": "CREATE ()", "read_only": "true"},
        {"query": "CREATE ({x: $x})"},
        {"query": "CREATE ({x: $x})", "params": {"x": 2**63}},
        {"query": "CREATE ({x: $x})", "params": {"x": 1}, "parameters": {"x": 2}},
        {"query": "CREATE (); CREATE ()"},
        b'{"query": "CREATE ()", "params": {"x": ' + b"[" * 100_000 + b"]" * 100_000 + b"}}",
    ):
        assert client.post("/cypher", body).status == 400, str(body)[:200]
    start = b"\xa2" + pack("query") + pack("CREATE ({x: $x})") + pack("params") + b"\xa1" + pack("x")
    values = (
        *(b"", b"\x01\x01", b"\x81\xff", b"\xc7", b"\xd2\xff\xff\xff\xff", b"\xd6\x7f\xff\xff\xff", b"\xa1\x01\x01"),
        *(b"\x91" * 100_000 + b"\x01", b"\xcc\x02a"),
        *map(
            pack, (Structure("N", [0, [], {}, "n0"]), Structure("D", []), Structure("D", [2**62]), Structure("t", [-1]))
        ),
        *map(pack, (Structure("i", [0, 0, "No/Zone"]), Structure("I", [0, 0, 10**6]), Structure("X", [1, 1.0, 2.0]))),
    )
    for body in (b"", pack([]), pack({}), pack({"query": 1}), *(start + value for value in values)):
        assert client.post("/cypher", body, headers={"Content-Type": PACKSTREAM}).status == 400, body[:200]
    assert_empty(graph)
    assert client.post("/cypher", start + pack(1), headers={"Content-Type": PACKSTREAM}).status == 200


def test_a_dry_run_is_refused(graph, client):
    write = {"query": "CREATE ()"}
    for path in ("/cypher", "/cypher/transactions"):
        assert client.post(path, write | {"dry_run": True}).status == 400
        assert client.post(f"{path}?dry_run=true", write).status == 400
    assert client.post("/ingest", {"nodes": [{}], "dry_run": True}).status == 400
    assert_empty(graph)


@pytest.mark.parametrize("path", ["/graph", "/schema/indexes/names"])
def test_a_delete_refuses_options_that_it_would_ignore(graph, client, path):
    graph.run("CREATE INDEX names FOR (p:Person) ON (p.name)")
    assert outcome(client.request("DELETE", path, {"label": "Other"})) == (400, "VALIDATION_ERROR")
    assert outcome(client.request("DELETE", path + "?label=Other")) == (400, "VALIDATION_ERROR")
    assert client.ok("GET", "/graph/stats")["index_count"] == 1
    client.ok("DELETE", path, {})
    assert client.ok("GET", "/graph/stats")["index_count"] == 0


def test_a_dry_run_is_refused_in_packstream(graph):
    assert graph.send("CREATE ()", dry_run=True).status == 400
    assert_empty(graph)


def test_nodes_and_relationships(graph, client):
    properties = {"n": 1, "w": 1.0, "tags": ["a"], "none": []}
    a = client.ok("POST", "/data/nodes", {"labels": ["Bee", "Scout"], "properties": properties, "external_id": "a"})[
        "node_id"
    ]
    b = client.ok("POST", "/data/nodes", {})["node_id"]
    node = client.ok("GET", f"/data/nodes?id={a}")["node"]
    assert sorted(node["labels"]) == ["Bee", "Scout"] and exact(node["properties"]) == exact(properties | {"_id": "a"})
    client.ok("PUT", "/data/nodes", {"node_id": a, "properties": {"m": 2}})
    assert client.ok("GET", "/data/nodes/by-external-id?external_id=a")["node"]["properties"] == {"m": 2, "_id": "a"}
    link = {"source_id": a, "target_id": b, "rel_type": "KNOWS", "properties": {"since": 3}}
    first, second = (client.ok("POST", "/data/relationships", link)["rel_id"] for _ in range(2))
    client.ok("DELETE", "/data/relationships", {"rel_id": first})
    assert graph.rows("MATCH (a)-[r:KNOWS]->(b) RETURN id(a), id(r), r.since, id(b)") == [[a, second, 3, b]]
    connected = client.request("DELETE", "/data/nodes", {"node_id": a})
    assert outcome(connected) == CONFLICT and "'detach'" in connected.json()["message"]
    client.ok("DELETE", "/data/nodes", {"node_id": a, "detach": True})
    for request in (
        ("GET", f"/data/nodes?id={a}"),
        ("GET", f"/data/nodes?id={2**63 - 1}"),
        ("GET", "/data/nodes/by-external-id?external_id=a"),
        ("PUT", "/data/nodes", {"node_id": a, "properties": {}}),
        ("DELETE", "/data/nodes", {"node_id": a}),
        ("POST", "/data/relationships", link),
        ("DELETE", "/data/relationships", {"rel_id": second}),
    ):
        assert outcome(client.request(*request)) == NOT_FOUND, request
    assert graph.column("MATCH (n) RETURN id(n)") == [b]


def test_conflict_policies(graph, client):
    def create(policy, **properties):
        body = {"labels": ["Bee"], "properties": properties, "external_id": 7, "conflict_policy": policy}
        return client.post("/data/nodes", body)

    first = create("error", a=1).json()
    assert (
        first["created"]
        and outcome(create("error")) == outcome(client.post("/data/nodes", {"external_id": 7})) == CONFLICT
    )
    for policy, expected in (("match", {"a": 1}), ("replace", {"b": 2})):
        again = create(policy, b=2).json()
        assert (again["node_id"], again["created"]) == (first["node_id"], False)
        assert graph.value("MATCH (n) RETURN properties(n)") == expected | {"_id": 7}
    assert client.ok("GET", "/data/nodes/by-external-id?external_id=7")["node"]["id"] == first["node_id"]
    assert client.ok("POST", "/data/nodes", {"external_id": "7"})["created"]


@pytest.mark.parametrize("name", NAMES)
def test_names_stay_text(graph, client, name):
    node = client.ok("POST", "/data/nodes", {"labels": [name], "properties": {name: [1.0]}, "external_id": name})[
        "node_id"
    ]
    client.ok("POST", "/data/relationships", {"source_id": node, "target_id": node, "rel_type": name})
    client.ok(
        "POST", "/ingest", {"relationships": [{"src": name, "dst": name, "type": name, "properties": {name: name}}]}
    )
    index = {"name": name, "label": name, "properties": [name], "type": "vector", "dimensions": 1}
    assert client.ok("POST", "/schema/indexes", index)["name"] == name
    assert client.ok("GET", f"/data/nodes/by-external-id?external_id={quote(name, safe='')}")["node"]["labels"] == [
        name
    ]
    assert client.ok("GET", "/schema/labels")["labels"] == [{"name": name, "count": 1}]
    assert client.ok("GET", "/schema/rel_types")["types"] == [{"name": name, "count": 2}]
    assert set(client.ok("GET", "/property_keys")["property_keys"]) == {name, "_id"}
    assert client.ok("POST", "/knn_traverse", {"label": name, "vector": [1], "k": 1})["nodes"][0]["id"] == node
    client.ok("DELETE", f"/schema/indexes/{quote(name, safe='')}")
    assert name not in graph.column("SHOW INDEXES YIELD name")


def test_invalid_data_changes_nothing(graph, client):
    client.ok("POST", "/data/nodes", {"external_id": "a"})
    before, link = seen(graph), {"source_id": 0, "target_id": 0, "rel_type": "T"}
    properties = [
        [],
        "x",
        {"x": {"a": 1}},
        {"x": [[1]]},
        {"x": [1, "a"]},
        {"x": [None]},
        {"x": 2**64 - 1},
        {"x" * 20_000: 1},
    ]
    for method, path, body in (
        *(("POST", "/data/nodes", {"properties": wrong}) for wrong in properties),
        *(("PUT", "/data/nodes", {"node_id": 0, "properties": wrong}) for wrong in properties),
        *(("POST", "/data/relationships", link | {"properties": wrong}) for wrong in properties),
        *(("POST", "/data/nodes", {"labels": wrong}) for wrong in ({}, [1], [""], [None], ["x" * 20_000])),
        *(("POST", "/data/nodes", {"external_id": wrong}) for wrong in (1.5, True, [], {})),
        ("POST", "/data/nodes", {"external_id": "b", "conflict_policy": "ignore"}),
        ("POST", "/data/nodes", {"external_id": "b", "properties": {"_id": "c"}}),
        *(
            ("POST", "/data/relationships", link | wrong)
            for wrong in ({"rel_type": ""}, {"rel_type": None}, {"source_id": 0.5})
        ),
        *(
            ("DELETE", "/data/nodes", wrong)
            for wrong in ({}, {"node_id": None}, {"node_id": 0.5}, {"node_id": 0, "dry_run": True})
        ),
        ("PUT", "/data/nodes", {"node_id": 0}),
        ("DELETE", "/data/relationships", {}),
        ("DELETE", "/graph?dry_run=true", None),
        *(
            ("GET", f"/data/nodes{wrong}", None)
            for wrong in ("", "?id=", "?id=0x", "?id=1e3", f"?id={2**64}", "/by-external-id")
        ),
    ):
        response = client.request(method, path, body)
        assert response.status == 400, (method, path, str(body)[:200], response)
    assert seen(graph) == before


def test_ingest(graph, client):
    bare = client.ok("POST", "/data/nodes", {})["node_id"]
    nodes = [{"id": id, "labels": ["Bee"], "properties": {"n": n}} for n, id in enumerate((1, "1", "x"))]
    links = [{"src": 1, "dst": "1", "type": "A", "properties": {"w": 0.5}}, {"src": "x", "dst": bare, "type": "B"}]
    done = client.ok("POST", "/ingest", {"nodes": nodes, "relationships": links, "batch_size": 1})
    assert (done["nodes_ingested"], done["relationships_ingested"]) == (3, 2)
    query = "MATCH (a)-[r]->(b) RETURN a._id, type(r), r.w, b._id ORDER BY type(r)"
    assert graph.rows(query) == [[1, "A", 0.5, "1"], ["x", "B", None, None]]
    before = seen(graph)
    for field, status, body in (
        ("nodes[1]", 409, {"nodes": [{"id": "new"}, {"id": "x"}]}),
        ("nodes[1]", 409, {"nodes": [{"id": "new"}, {"id": "new"}]}),
        ("nodes[1]", 400, {"nodes": [{}, {"properties": {"x": {}}}]}),
        ("nodes[2]", 400, {"nodes": [{}, {}, 3]}),
        ("relationships[1].src", None, {"nodes": [{}], "relationships": [links[0], links[0] | {"src": "absent"}]}),
        ("relationships[0].dst", None, {"relationships": [links[0] | {"dst": 2}]}),  # node 2 has an external id
        ("relationships[0].type", 400, {"relationships": [{"src": 1, "dst": 1}]}),
    ):
        response = client.post("/ingest", body | {"batch_size": 1})
        assert response.status in ((status,) if status else (400, 404)), (body, response)
        assert field in json.dumps(response.json()["details"]), (body, response)
    assert seen(graph) == before
    client.ok("POST", "/ingest", {"nodes": [{"id": "x", "properties": {"m": 1}}], "conflict_policy": "match"})
    assert seen(graph) == before
    client.ok("POST", "/ingest", {"nodes": [{"id": "x", "properties": {"m": 1}}], "conflict_policy": "replace"})
    assert graph.rows("MATCH (a {_id: 'x'})-->() RETURN properties(a)") == [[{"_id": "x", "m": 1}]]


def test_indexes(graph, client):
    graph.run("CREATE (:Bee {n: 1, twice: 1}), (:Bee {n: 2, twice: 1})")
    definitions = [
        {"name": "numbers", "properties": ["n"], "type": "range", "entity": "node", "unique": True},
        {"name": "pairs", "properties": ["a", "b"], "type": "range", "entity": "relationship", "unique": False},
        {"name": "scents", "properties": ["v"], "type": "vector", "dimensions": 3, "similarity": "euclidean"},
        {"name": "words", "properties": ["a", "b"], "type": "fulltext"},
    ]
    for definition in definitions:
        client.ok("POST", "/schema/indexes", definition | {"label": "Bee"})
    listed = {index["name"]: index for index in client.ok("GET", "/schema/indexes")["indexes"]}
    assert all(
        (definition | {"labels": ["Bee"]}).items() <= listed[definition["name"]].items() for definition in definitions
    )
    assert outcome(graph.send("CREATE (:Bee {n: 1.0})")) == CONFLICT
    valid = {"label": "Bee", "properties": ["x"]}
    for taken in ({"name": "numbers"}, {"properties": ["twice"], "unique": True}):
        assert outcome(client.post("/schema/indexes", valid | taken)) == CONFLICT
    for wrong in (
        *(
            {"label": ""},
            {"properties": []},
            {"properties": ["x", "x"]},
            {"properties": [1]},
            {"type": "point"},
            {"entity": "path"},
        ),
        *(
            {"type": "vector", **more}
            for more in ({"dimensions": 0}, {"dimensions": 2**32 + 2}, {"dimensions": 2, "unique": True})
        ),
        {"type": "vector", "dimensions": 2, "similarity": "manhattan"},
        {"type": "vector", "dimensions": 2, "properties": ["x", "y"]},
        {"type": "fulltext", "analyzer": "absent"},
        {"dimensions": 2},
    ):
        assert client.post("/schema/indexes", valid | wrong).status == 400, wrong
    assert client.ok("GET", "/graph/stats")["index_count"] == len(definitions)
    for name in listed:
        client.ok("DELETE", f"/schema/indexes/{name}")
        assert outcome(client.delete(f"/schema/indexes/{name}")) == (404, "INDEX_NOT_FOUND")
    graph.run("CREATE (:Bee {n: 1})")


def test_full_text_search_follows_changes(graph):
    graph.run("CREATE FULLTEXT INDEX diaries FOR (b:Bee) ON EACH [b.diary]")
    diaries = ["Clover, clover and clover", "a long flight over one field of clover in the evening sun", "rain"]
    graph.rows("UNWIND range(0, 2) AS n CREATE (:Bee {n: n, diary: $diaries[n]})", diaries=diaries)
    search = "CALL db.index.fulltext.queryNodes('diaries', 'CLOVER') YIELD node RETURN node.n"
    assert graph.column(search) == [0, 1]
    transaction = graph.begin("MATCH (a {n: 0}), (b {n: 2}) DELETE a SET b.diary = 'clover'")
    assert (transaction.column(search), graph.column(search)) == ([2, 1], [0, 1])
    assert transaction.commit().status == 200
    assert graph.column(search) == [2, 1]
