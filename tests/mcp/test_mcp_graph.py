"""The graph's tools: what they write and find, their errors, and who may run which statement."""

import json

import pytest

from mcp_client import Mcp, McpError

FORBIDDEN = -32003
VECTOR_INDEX = {"label": "Bee", "properties": ["scent"], "type": "vector", "dimensions": 2}


def rows(mcp, query, **arguments):
    return mcp.use("execute_cypher", query=query, **arguments)["rows"]


def refusal(mcp, tool, **arguments):
    with pytest.raises(McpError) as error:
        mcp.ask(tool, **arguments)
    return error.value


def add_bees(mcp):
    mcp.client.ok("POST", "/schema/indexes", VECTOR_INDEX)
    maya, willy = (
        mcp.use("create_node", labels=["Bee"], properties={"name": name, "scent": scent}, external_id=name)["node_id"]
        for name, scent in (("Maya", [1.0, 0.0]), ("Willy", [0.0, 1.0]))
    )
    mcp.use("create_relationship", source_id=maya, target_id=willy, rel_type="KNOWS", properties={"since": 1975})
    return maya, willy


def test_tools_find_what_tools_have_written_in_the_graph(mcp):
    maya, willy = add_bees(mcp)
    assert rows(mcp, "MATCH (a)-[r:KNOWS]->(b) RETURN id(a), r.since, b.name") == [[maya, 1975, "Willy"]]
    again = mcp.use("create_node", labels=["Bee"], external_id="Maya", conflict_policy="match")
    assert again == {"node_id": maya, "created": False}
    stats = mcp.use("get_stats")
    assert (stats["node_count"], stats["relationship_count"]) == (2, 1)

    search = {"label": "Bee", "vector": [0.1, 0.7]}
    found = mcp.use("knn_search", **search)["results"]
    assert [hit["node"]["id"] for hit in found] == [willy, maya]
    assert found == mcp.client.ok("POST", "/knn_traverse", {**search, "k": 10})["results"]
    assert mcp.use("knn_search", **search, k=1)["results"] == mcp.use("knn_search", **search, limit=1)["results"]
    condition = {"where": "m.name = $name", "params": {"name": "Willy"}}
    (hit,) = mcp.use("knn_search", **search, expand=["(n)-[:KNOWS]->(m)"], **condition)["results"]
    assert (hit["node"]["id"], hit["m"]["id"]) == (maya, willy)

    values = [1.0, 1, 2**63 - 1, "é", None, {"a": [0.1]}]
    for name in ("params", "parameters"):
        assert json.dumps(rows(mcp, "RETURN $v", **{name: {"v": values}})) == json.dumps([[values]])


def test_errors_of_the_graph_reach_the_model(mcp):
    maya, _ = add_bees(mcp)
    for query, code, line, column in [
        ("MATCH (n)\nRETURN n n", "CYPHER_SYNTAX_ERROR", 2, 10),
        ("MATCH (n)\nRETURN m", "CYPHER_SEMANTIC_ERROR", 2, 8),
        ("UNWIND [0] AS n RETURN range(1, 2, n)", "CYPHER_RUNTIME_ERROR", 1, 24),
    ]:
        fault = mcp.fault("execute_cypher", query=query)
        position = fault["details"]["position"]
        assert (fault["code"], position["line"], position["column"]) == (code, line, column), fault
    nested = "RETURN reduce(list = [], n IN range(1, 100) | [list])"
    for code, tool, arguments in [
        ("QUERY_LIMIT_EXCEEDED", "execute_cypher", {"query": nested}),
        ("CONSTRAINT_VIOLATION", "create_node", {"labels": [], "external_id": "Maya"}),
        ("ENTITY_NOT_FOUND", "create_relationship", {"source_id": maya, "target_id": 99, "rel_type": "KNOWS"}),
        ("INDEX_NOT_FOUND", "knn_search", {"label": "Wasp", "vector": [1, 0]}),
    ]:
        assert mcp.fault(tool, **arguments)["code"] == code
    refused = refusal(mcp, "execute_cypher", query="CREATE ()", read_only=True)
    assert refused.code == FORBIDDEN and "the request is read-only" in str(refused)
    assert mcp.fault("execute_cypher", query="CREATE ()", dry_run=True)["details"]["field"] == "dry_run"
    assert mcp.use("get_stats")["node_count"] == 2


def test_the_model_learns_how_many_batches_were_committed(mcp):
    query = "UNWIND [1, 2, 0] AS n CALL (n) { CREATE ({share: 1 / n}) } IN TRANSACTIONS OF 1 ROW"
    assert mcp.fault("execute_cypher", query=query)["details"]["batches_committed"] == 2


def test_a_large_result_ends_early(mcp):
    params = {"text": "x" * 200_000}
    result = mcp.use("execute_cypher", query="UNWIND range(1, 8) AS n RETURN n, $text", params=params)
    assert ([n for n, _ in result["rows"]], result["row_count"], result["truncated"]) == ([1, 2, 3, 4, 5], 8, True)
    result = mcp.use("execute_cypher", query="RETURN [n IN range(1, 8) | $text]", params=params)
    assert (result["rows"], result["row_count"], result["truncated"]) == ([], 1, True)


def test_a_statement_needs_the_class_of_what_it_does(world):
    admin = Mcp(world.client("acme"))
    statements = {"R": "MATCH (n) RETURN n", "W": "MATCH (n) SET n.seen = true", "D": "MATCH (n) DETACH DELETE n"}
    after = {"R": [[None]], "W": [[True]], "D": []}
    for permission, classes in (("READ_ONLY", "R"), ("MCP", "R"), ("READ_WRITE", "RWD")):
        client = world.client(world.hub.key(world.users["acme"], permission))
        for needed, query in statements.items():
            rows(admin, "MATCH (n) DELETE n")
            rows(admin, "CREATE ()")
            if needed in classes:
                rows(Mcp(client), query)
            else:
                assert refusal(Mcp(client), "execute_cypher", query=query).code == FORBIDDEN, (permission, needed)
            assert rows(admin, "MATCH (n) RETURN n.seen") == after[needed if needed in classes else "R"]

    agent = world.client(world.hub.key(world.users["acme"], "MCP", functions=["execute_cypher"]))
    assert list(Mcp(agent).tools()) == ["execute_cypher"]
    assert refusal(Mcp(agent), "execute_cypher", query=statements["D"]).code == FORBIDDEN
    assert refusal(Mcp(agent), "get_stats").data["function"] == "get_stats"
    assert agent.post("/cypher", {"query": "RETURN 1"}).code == "FORBIDDEN"


def test_another_tenants_graph_is_not_there(world):
    acme, birch = Mcp(world.client("acme")), Mcp(world.client("birch"))
    calls = [
        ("execute_cypher", {"query": "MATCH (n) RETURN n"}),
        ("execute_cypher", {"query": "MATCH (n) WHERE id(n) = 0 SET n.name = 'taken' RETURN n"}),
        ("execute_cypher", {"query": "CALL db.labels()"}),
        ("create_relationship", {"source_id": 0, "target_id": 1, "rel_type": "KNOWS"}),
        ("knn_search", {"label": "Bee", "vector": [1, 0]}),
        ("get_stats", {}),
    ]
    before = [birch.ask(tool, **arguments) for tool, arguments in calls]
    assert add_bees(acme) == (0, 1)
    assert [birch.ask(tool, **arguments) for tool, arguments in calls] == before
    assert birch.use("create_node", labels=["Bee"], external_id="Maya") == {"node_id": 0, "created": True}
    assert rows(acme, "MATCH (a)-->(b) RETURN a.name, b.name") == [["Maya", "Willy"]]


def test_a_repeated_call_writes_once(mcp):
    call = {"name": "execute_cypher", "arguments": {"query": "CREATE (n) RETURN id(n)"}}
    body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
    headers = {**Mcp(mcp.client, "2025-11-25").headers("tools/call", call), "X-Waggle-Request-Id": "once"}
    first, second = (mcp.client.post("/mcp", body, headers=headers).json()["result"] for _ in range(2))
    assert first == second and first["structuredContent"]["rows"] == [[0]]
    assert mcp.use("get_stats")["node_count"] == 1
