"""A session of Neo4j's MCP server for Cypher. The environment has NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD."""

import asyncio
import json
import os

from fastmcp import Client
from mcp_neo4j_cypher.server import create_mcp_server
from neo4j import AsyncGraphDatabase

from word_counts import embed

SCHEMA, READ, WRITE = "get_neo4j_schema", "read_neo4j_cypher", "write_neo4j_cypher"


async def answer(client, tool, **arguments):
    return json.loads((await client.call_tool(tool, arguments)).content[0].text)


async def refusal(client, tool, query):
    result = await client.call_tool(tool, {"query": query}, raise_on_error=False)
    assert result.is_error, (query, result)
    return result.content[0].text


async def writes(client):
    """The server asks EXPLAIN, without the parameters, whether a statement writes."""
    assert await answer(client, SCHEMA) == {}
    create = """CREATE (:Keeper {name: $name, age: 41})-[:KEEPS {since: date('2019-05-01')}]->(:Hive {scent: $scent}),
        (:Keeper {name: 'Cy'})"""
    counters = await answer(client, WRITE, query=create, params={"name": "Ada", "scent": embed("wax")})
    expected = {"nodes_created": 3, "relationships_created": 1, "labels_added": 3, "properties_set": 5}
    assert expected.items() <= counters.items(), counters
    counters = await answer(client, WRITE, query="MERGE (k:Keeper {name: 'Bo'}) RETURN k")
    assert counters["nodes_created"] == 1, counters
    counters = await answer(client, WRITE, query="MATCH (k {name: $name}) DELETE k", params={"name": "Cy"})
    assert counters["nodes_deleted"] == 1, counters


async def reads(client):
    query = "MATCH (k:Keeper {name: $name})-[r]->(h) RETURN k, r.since AS since, h LIMIT $count"
    found = await answer(client, READ, query=query, params={"name": "Ada", "count": 5})
    assert found == [{"k": {"name": "Ada", "age": 41}, "since": "2019-05-01", "h": {"scent": embed("wax")}}], found


async def refusals(client):
    for query in (
        "CREATE (:Wasp)",
        "MATCH (n) DETACH DELETE n",
        "MATCH (k:Keeper) CALL (k) { SET k.age = 0 } RETURN k",
        "CALL apoc.merge.node(['Wasp'], {name: 'Vespa'}) YIELD node RETURN node",
    ):
        assert "Only MATCH queries" in await refusal(client, READ, query), query
    assert "Only write queries" in await refusal(client, WRITE, "MATCH (n) RETURN n")
    assert "SyntaxError" in await refusal(client, READ, "MATCH (n RETURN n")
    assert await answer(client, READ, query="MATCH (n) RETURN count(n) AS n, sum(n.age) AS age") == [
        {"n": 3, "age": 41}
    ]


async def schema(client):
    def described(kind, indexed=False):
        return {"type": kind, "indexed": indexed}

    def keeps(direction, label):
        return {"KEEPS": {"direction": direction, "labels": [label], "properties": {"since": described("DATE")}}}

    expected = {
        "Keeper": {
            "type": "node",
            "count": 2,
            "properties": {"name": described("STRING", indexed=True), "age": described("INTEGER")},
            "relationships": keeps("out", "Hive"),
        },
        "Hive": {
            "type": "node",
            "count": 1,
            "properties": {"scent": described("LIST")},
            "relationships": keeps("in", "Keeper"),
        },
        "KEEPS": {"type": "relationship", "count": 1, "properties": {"since": described("DATE")}},
    }
    for arguments in ({}, {"sample_size": -1}):
        found = await answer(client, SCHEMA, **arguments)
        assert found == expected, found


async def main():
    login = (os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"])
    async with AsyncGraphDatabase.driver(os.environ["NEO4J_URI"], auth=login) as driver:
        await driver.execute_query("CREATE INDEX FOR (k:Keeper) ON (k.name)")
        async with Client(create_mcp_server(driver)) as client:
            assert {tool.name for tool in await client.list_tools()} == {SCHEMA, READ, WRITE}
            for part in (writes, reads, refusals, schema):
                await part(client)


asyncio.run(main())
