"""The prefix changes responses, and nothing about who may do what.

tests/hub/test_isolation.py covers the routes of net/vectorizer; these tests cover the others below the prefix.
"""

import re


def operations(client):
    paths = client.ok("GET", "/openapi.json")["paths"]
    return {(method.upper(), path): one for path, methods in paths.items() for method, one in methods.items()}


def test_a_replaced_route_needs_what_its_native_route_needs(node):
    known = operations(node.client())
    replaced = [(method, path) for method, path in known if path.startswith("/vectorizer/")]
    assert len(replaced) > 15
    for method, path in replaced:
        own, native = known[method, path], known[method, path.removeprefix("/vectorizer")]
        for member in ("x-waggle-permission", "x-waggle-function"):
            assert own[member] == native[member], (method, path)


def test_every_route_answers_a_caller_alike_below_the_prefix(start_world):
    world = start_world()
    acme, birch = world.client("acme"), world.users["birch"]
    acme.ok("POST", "/insert", {"collection": "docs", "id": "docs", "text": "honeybee dance"})
    before = acme.ok("GET", "/collections/docs/vectors")
    callers = [
        world.node.client(),
        world.client(world.hub.key(birch, "READ_ONLY")),
        world.client(world.hub.key(birch, "ADMIN", functions=["health"])),
    ]
    statuses = set()
    routes = operations(acme)
    for (method, template), operation in routes.items():
        if template.startswith(("/vectorizer/", "/mcp")):
            continue
        path = re.sub(r"\{\w+\}", "docs", template)
        narrower = routes.get((method, "/vectorizer" + template), operation)
        body = narrower.get("requestBody", {}).get("content", {}).get("application/json", {}).get("example")
        for caller in callers:
            native, below = (caller.request(method, prefix + path, body) for prefix in ("", "/vectorizer"))
            assert (below.status, below.code) == (native.status, native.code), (method, path)
            statuses.add(native.status)
    assert statuses >= {200, 401, 403, 404}
    assert acme.ok("GET", "/collections/docs/vectors") == before


def test_a_search_by_text_needs_its_function(start_world):
    world = start_world()
    world.client("acme").ok("POST", "/insert", {"collection": "docs", "text": "honey"})
    for functions, code in ((["search"], "FUNCTION_NOT_ALLOWED"), (["search", "search_semantic"], None)):
        client = world.client(world.hub.key(world.users["acme"], "READ_ONLY", functions=functions))
        assert client.post("/vectorizer/collections/docs/search", {"query": "honey"}).code == code


def test_quotas_and_audit(start_world):
    client = start_world({"quotas.defaults.collection_count": "1"}).client("acme")
    client.ok("POST", "/vectorizer/collections", {"name": "first"})
    assert client.post("/vectorizer/collections", {"name": "second"}).code == "QUOTA_EXCEEDED"
    client.ok("DELETE", "/vectorizer/collections/first")
    recorded = [(one["function"], one["target"], one["status"]) for one in client.ok("GET", "/auth/audit")["entries"]]
    assert recorded[:3] == [
        ("delete_collection", "first", 200),
        ("create_collection", "second", 429),
        ("create_collection", "first", 200),
    ]


def test_paths(node):
    client = node.client()
    client.ok("POST", "/api/v1/vectorizer/collections", {"name": "docs"})
    assert client.ok("GET", "/vectorizer/collections/empty")["collections"] == ["docs"]
    assert client.ok("GET", "/vectorizer/qdrant/collections")["result"]["collections"] == [{"name": "docs"}]
    assert client.get("/vectorizer/qdrant/collections/none").json()["status"].keys() == {"error"}
    assert client.ok("GET", "/vectorizer")["name"] == "waggle"
    assert client.put("/vectorizer/stats").status == 405
    assert client.post("/vectorizer/discover", {}).status == 501
    assert client.post("/vectorizer/mcp", {}).code == "ROUTE_NOT_FOUND"
    assert client.get("/vectorizer/vectorizer/stats").code == "ROUTE_NOT_FOUND"


def test_disabled_qdrant_routes_stay_disabled(make_node):
    client = make_node(settings={"qdrant.enabled": "false"}).start().client()
    assert client.get("/vectorizer/qdrant/collections").status == 404
