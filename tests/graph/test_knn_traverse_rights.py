"""With knn_search alone, a key reads only what is connected to the hits."""

import pytest

from cypher_client import outcome
from mcp_client import Mcp, McpError

SEARCH = {"label": "Bee", "vector": [1, 0], "k": 1}
CONNECTED = [
    {"expand": ["VISITS", "odd`]->, type"]},
    {"expand": ["(f:Flower)<-[:VISITS]-(n)", "(f)-[:GROWS_IN]->(g)"]},
    {"expand": ["(f)-[:GROWS_IN]->(g), (n)-->(f) WHERE f.name = $name"], "params": {"name": "rose"}},
    {"expand": ["p = (n)-[*1..3]-(far) // any direction"], "return": ["length(p) AS hops, far.name"]},
    {"expand": ["(n)-[r]->()", "(a)-[r]->(b)"]},
    {"expand": ["(n)-->(f) WITH n, score, collect(f) AS flowers UNWIND flowers AS one MATCH (one)-->(g)"]},
    {"expand": ["p = shortestPath((n)-[*]-(g:Garden {name: 'south'}))"]},
    {"expand": ["p = shortestPath((n)-[*]-(s:Salary))"]},
    {"expand": ["(n)-->(s:Salary) WHERE date(s.name) IS NULL"]},
    {"where": "(n)-[:VISITS]->(:Flower) AND EXISTS { MATCH (n)-->(f) WHERE (f)-->() }"},
    {"return": ["[(n)-->(f) | f.name] AS names"], "order_by": "COUNT { (node)--() } DESC, n.name"},
]
BEYOND = [
    {"expand": ["(s:Salary)"]},
    {"expand": ["(n)-->(f), (s:Salary)"]},
    {"expand": ["(s:Salary), (s)-[*0..1]-(t)"]},
    {"expand": ["(n) MATCH (s) WHERE id(s) = id(n) + 3"]},
    {"expand": ["(n) WITH score MATCH (n:Salary)"]},
    {"expand": ["(n) CALL { MATCH (n:Salary) RETURN n AS s }"]},
    {"expand": ["(n) WITH *, [] AS r MATCH (s)-[r*0..]->(t)"]},
    {"expand": ["(n) CALL db.labels() YIELD label"]},
    {"expand": ["(n) RETURN n, score UNION MATCH (n:Salary) WITH n, 1 AS score"]},
    {"expand": ["(n) /*", "(n) */ MATCH (s:Salary)"]},
    {"expand": ["p = shortestPath((n)-[*]-(s:Salary)) WHERE size(s.name) > 1"]},
    {"where": "EXISTS { (s:Salary) WHERE s.name STARTS WITH 'con' }"},
    {"where": "(:Salary)-[*0..]-()"},
    {"where": "true MATCH (s:Salary)", "return": ["s"]},
    {"return": ["COLLECT { MATCH (s:Salary) RETURN s.name } AS names"]},
    {"order_by": "COUNT { (:Salary) }"},
]


@pytest.fixture
def client_with(world, graph):
    graph.run("""CREATE (:Bee {name: 'a', scent: [1.0, 0.0]})-[:VISITS]->(:Flower {name: 'rose'})
        -[:GROWS_IN]->(:Garden {name: 'south'}), (:Salary {name: 'confidential'})-[:PAID]->()""")
    index = {"label": "Bee", "properties": ["scent"], "type": "vector", "dimensions": 2}
    graph.client.ok("POST", "/schema/indexes", index)
    return lambda *functions: world.client(world.hub.key(world.users["acme"], "READ_ONLY", functions=functions))


def test_patterns_that_start_at_a_hit_need_no_more(client_with, graph):
    searcher = client_with("knn_search")
    for members in CONNECTED:
        found = searcher.ok("POST", "/knn_traverse", SEARCH | members)["results"]
        assert found and found == graph.client.ok("POST", "/knn_traverse", SEARCH | members)["results"], members
        assert "confidential" not in str(found)


def test_anything_else_needs_execute_cypher(client_with):
    searcher, reader = client_with("knn_search"), client_with("knn_search", "execute_cypher")
    for members in BEYOND:
        reader.ok("POST", "/knn_traverse", SEARCH | members)
    for members in BEYOND:
        assert outcome(searcher.post("/knn_traverse", SEARCH | members)) == (403, "FUNCTION_NOT_ALLOWED"), members
    assert "confidential" in str(Mcp(reader).use("knn_search", **SEARCH, **BEYOND[0]))
    with pytest.raises(McpError):
        Mcp(searcher).ask("knn_search", **SEARCH, **BEYOND[0])


def test_a_parameter_is_no_starting_point(client_with):
    searcher = client_with("knn_search")
    for value in (None, [], [1], 1, 3, {"id": 3}):
        for pattern in ("(x)-[*0..1]-(s)", "(s)-[x]-(t)"):
            members = {"expand": [f"(n) WITH *, $x AS x MATCH {pattern}"], "params": {"x": value, "__rows": [[3, 1]]}}
            response = searcher.post("/knn_traverse", SEARCH | members)
            assert response.status in (200, 400) and "confidential" not in response.text, members
