"""The graph is stored as the collection `:graph`, which no route for collections sees or reaches."""

import json
import re
from urllib.parse import quote

import pytest

import graphql_client
from mcp_client import Mcp
from sample_graph import assert_empty, assert_same, fill

LISTINGS = [
    "/collections",
    "/collections/empty",
    "/indexing/progress",
    "/qdrant/aliases",
    "/qdrant/collections",
    "/qdrant/telemetry",
    "/stats",
    "/vectorizer/collections",
    "/vectorizer/stats",
]
VARYING = r'"(request_id|timestamp|time|\w+_ms|uptime\w*|\w+_at|last_updated)": ?("[^"]*"|[\d.e-]+)'


def steady(response):
    return response.status, re.sub(VARYING, "", response.text)


def spellings(world, name):
    user = world.users["acme"]
    return [name, f"user_{user}:{name}", f"{user}:{name}", f"user_{user}{name}"]


def collection_routes(client):
    """From the node's own document, so that new routes join. Backups list the graph on purpose."""
    for path, operations in client.ok("GET", "/openapi.json")["paths"].items():
        for method, operation in operations.items():
            if not isinstance(operation, dict) or path.startswith(("/hub/backups", "/auth", "/schema")):
                continue
            example = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("example")
            if "{name}" in path or '"docs"' in json.dumps(example):
                yield method.upper(), path, example


def test_every_route_treats_it_as_absent(world, graph):
    expected, client = fill(graph), graph.client
    routes = list(collection_routes(client))
    assert len(routes) > 80

    def ask(method, path, example, name):
        path = re.sub(r"\{\w+\}", "0", path.replace("{name}", quote(name)))
        body = json.loads(json.dumps(example).replace('"docs"', json.dumps(name))) if example else None
        status, text = steady(client.request(method, path, body))
        return status, text.replace(":graph", ":grape").replace("%3Agraph", "%3Agrape")

    for route in routes:
        for hidden, absent in zip(spellings(world, ":graph")[:3], spellings(world, ":grape"), strict=False):
            assert ask(*route, hidden) == ask(*route, absent), (route, hidden)
    world.hibernate("acme")
    assert_same(graph, expected)


def test_listings_and_totals_do_not_change(world, graph):
    client, operator, user = graph.client, world.service(), world.users["acme"]
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/insert", {"collection": "docs", "id": "a", "text": "clover is no payload"})

    def listed():
        everything = {"query": "clover payload", "max_results": 50}
        own = operator.ok("GET", f"/hub/tenant/{user}/stats")
        quota = client.ok("GET", "/hub/usage/quota")["quota"]
        return {
            **{path: re.sub(r'"vector_count_history":\[.*?\]', "", steady(client.get(path))[1]) for path in LISTINGS},
            "search": steady(client.post("/intelligent_search", everything)),
            "status": client.ok("GET", "/status")["collections_count"],
            "graphql": graphql_client.data(client, "{ collections { name } stats { collectionCount totalVectors } }"),
            "mcp": re.sub(VARYING, "", json.dumps(Mcp(client).use("list_collections"))),
            "resources": Mcp(client).call("resources/list"),
            "quota": (quota["collections"]["used"], quota["vectors"]["used"]),
            "usage": [c["name"] for c in world.usage("acme")["collections"]],
            "operator": {name: value for name, value in own.items() if re.search("collection|vector", name)},
        }

    client.seal("docs")
    listed()  # its search loads the collection, which changes the sizes
    before = listed()
    fill(graph)
    after = listed()
    for name in before:
        assert after[name] == before[name], name


def test_cleaning_up_empty_collections_spares_an_empty_graph(graph):
    graph.run("CREATE INDEX kept FOR (b:Bee) ON (b.n)")
    assert ":graph" not in graph.client.delete("/collections/cleanup").text
    assert graph.column("SHOW INDEXES YIELD name") == ["kept"]


@pytest.mark.parametrize("has_graph", [True, False])
def test_nothing_can_take_its_name_or_point_at_it(world, graph, has_graph):
    client, expected = graph.client, has_graph and fill(graph)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 1})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "p", "vector": [1]}]})
    for name in spellings(world, ":graph")[:3]:
        aliases = [{"alias_name": "peek", "collection_name": name}, {"alias_name": name, "collection_name": "docs"}]
        for method, path, body in (
            ("POST", "/collections", {"name": name, "dimension": 1}),
            ("POST", "/insert", {"collection": name, "text": "wax"}),
            ("PUT", f"/qdrant/collections/{quote(name)}", {"vectors": {"size": 1, "distance": "Dot"}}),
            ("POST", "/collections/docs/rename", {"new_name": name}),
            ("POST", "/collections/docs/vectors/copy", {"destination": name, "ids": ["p"]}),
            ("POST", "/collections/docs/vectors/move", {"destination": name, "ids": ["p"]}),
            ("POST", "/qdrant/collections/docs/points/query", {"query": 0, "lookup_from": {"collection": name}}),
            *(("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": alias}]}) for alias in aliases),
        ):
            response = client.request(method, path, body)
            assert response.status in (400, 404), (path, body, response)
    owner = {"owner_id": world.users["birch"]}
    assert world.service().request("PATCH", f"/collections/user_{world.users['acme']}::graph", owner).status in (
        400,
        404,
    )
    assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["docs"]
    assert_empty(world.graph("birch"))
    if has_graph:
        assert_same(graph, expected)
    else:
        assert_empty(graph)


def test_graphql_and_mcp_treat_it_as_absent(graph):
    client, expected = graph.client, fill(graph)
    agent = Mcp(client)
    given = {
        "id": "0",
        "ids": ["0"],
        "vector_id": "0",
        "vector_ids": ["0"],
        "query": "clover",
        "vector": [1],
        "text": "wax",
    }
    tools = {name: tool["inputSchema"]["properties"] for name, tool in agent.tools().items()}

    def called(tool, arguments):
        body = agent.send("tools/call", {"name": tool, "arguments": arguments}).json()
        return json.dumps(body["error"]) if "error" in body else body["result"]["content"][0]["text"]

    def answers(name):
        for operation in (
            "query($n: String!) { collection(name: $n) { name vectorCount } }",
            "query($n: String!) { vectors(input: {collection: $n}) { items { id payload } } }",
            "mutation($n: String!) { deleteCollection(name: $n) { success } }",
        ):
            found = graphql_client.ask(client, operation, {"n": name})
            assert "data" in found, found
            yield re.sub(VARYING, "", json.dumps(found))
        named = {"collection": name, "name": name, "collections": [name]}
        for tool, accepted in tools.items():
            if named.keys() & accepted.keys():
                arguments = {key: value for key, value in (named | given).items() if key in accepted}
                yield tool + re.sub(VARYING, "", called(tool, arguments))

    hidden = [text.replace(":graph", ":grape") for text in answers(":graph")]
    assert hidden == list(answers(":grape")) and len(hidden) > 12
    assert_same(graph, expected)
