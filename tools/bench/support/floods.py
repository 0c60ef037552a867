"""A heavy request for everything that a tenant may call, generated from the node's descriptions of itself:
/openapi.json for REST and Qdrant, tools/list for MCP, and introspection for GraphQL.

Each starts as a small example. `enlarge` scales its lists, texts and limits by the names of their members.
"""

import json
import random
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache, partial
from typing import Any, NamedTuple
from urllib.parse import urlencode

DIMENSION, VOCABULARY = 64, 5000
ITEM_LISTS = {"vectors", "points", "texts", "updates", "ids", "vector_ids", "operations"}
# `docs` holds vectors of the client's, so documents go into a collection of their own.
DOCUMENT_ROUTE = re.compile(r"/collections/\{name\}/(documents|files|reembed)")
QUERY_LISTS = {"queries", "searches"}
# MCP and GraphQL give types but no examples. A required argument that is not listed gets a value of its type.
SAMPLES: dict[str, Any] = {
    **dict.fromkeys(("collection", "collection_name", "name"), "docs"),
    **dict.fromkeys(("id", "vector_id"), "v1"),
    **dict.fromkeys(("ids", "vector_ids"), ["v1"]),
    **dict.fromkeys(("vector", "data"), [0.5]),
    **dict.fromkeys(("query", "text"), "dance"),
    "collections": ["docs"],
    "dimension": DIMENSION,
    "texts": [{"id": "v1", "text": "dance"}],
    "queries": [{"vector": [0.5]}],
    "updates": [{"id": "v1", "vector": [0.5]}],
    "vectors": [{"id": "v1", "vector": [0.5]}],
}
BY_TYPE: dict[str, Any] = {
    "integer": 1,
    "int": 1,
    "number": 1,
    "float": 1,
    "boolean": True,
    "object": {},
    "json": {},
    "array": [],
}
INTROSPECTION = """{ __schema { types {
  name kind inputFields { name type { ...T } } fields { name type { ...T } args { name type { ...T } } } } } }
fragment T on __Type { kind name ofType { kind name ofType { kind name ofType { kind name } } } }"""


class Request(NamedTuple):
    method: str
    target: str
    body: str = ""


@dataclass(frozen=True)
class Flood:
    name: str
    function: str
    writes: bool
    request: Callable[[int], Request]  # by size, in points

    def setup(self, size: int) -> list[Request]:
        """Sent before each request, so that it finds something to do again."""
        if DOCUMENT_ROUTE.search(self.name):
            document = Request("PUT", "/collections/handbook/documents/bees.md", json.dumps({"text": words(size)}))
            return [Request("DELETE", "/collections/handbook"), creation("handbook"), document]
        if "/deleted_collections/" in self.name:
            points = Request("POST", "/collections/drafts/points", upsert(size).body)
            return [
                Request("DELETE", "/collections/restored"),
                creation("drafts"),
                points,
                Request("DELETE", "/collections/drafts"),
            ]
        if self.function == "create_collection":
            return [Request("DELETE", "/collections/docs")]
        if self.function == "delete_collection":
            return [creation("docs"), upsert(size)]
        if self.function == "fork_collection":
            return [Request("DELETE", "/collections/staging")]
        if self.name.endswith("/rename"):
            return [Request("POST", "/collections/papers/rename", '{"new_name":"docs"}')]
        if self.name.endswith(("/index/{id}", "/DeleteFieldIndex")):
            return [Request("PUT", "/qdrant/collections/docs/index", '{"field_name":"kind","field_schema":"keyword"}')]
        return [upsert(size)] if re.search("(delete|move)_(vector|by)|batch_delete", self.function) else []


@cache
def vector(seed: int) -> list[float]:
    rng = random.Random(seed)
    return [round(rng.gauss(0, 1), 3) for _ in range(DIMENSION)]


def words(count: int, first: int = 0) -> str:
    distinct = min(count, VOCABULARY)
    return "honeybee dance" + "".join(f" w{(first + n) % VOCABULARY}" for n in range(distinct)) * (count // distinct)


def creation(name: str) -> Request:
    return Request(
        "POST", "/collections", json.dumps({"name": name, "dimension": DIMENSION, "embedding_provider": "bm25"})
    )


@cache
def upsert(size: int) -> Request:
    points = [
        {
            "id": f"v{n}",
            "vector": vector(n),
            "payload": {"kind": "a", "content": words(20, n), "file_path": ("ants.md", "bees.md")[n % 2]},
        }
        for n in range(1, size + 1)
    ]
    return Request("POST", "/collections/docs/points", json.dumps({"points": points}))


def enlarge(value: Any, size: int, name: str = "", item: int = 0) -> Any:
    """`item` counts from 1 inside a list that was enlarged. Lists and texts in there stay short."""
    if isinstance(value, dict):
        return {key: enlarge(member, size, key, item) for key, member in value.items()}
    if isinstance(value, list) and value:
        if isinstance(value[0], float):
            return vector(item)
        if name in QUERY_LISTS:
            return [enlarge({**value[-1], "limit": 1}, size, "", n + 1) for n in range(min(size, 100))]
        if name == "context":
            return [enlarge(pair, size, "", item) for pair in value]
        if name in ITEM_LISTS and not item:
            return [enlarge(value[0], size, "id", n + 1) for n in range(size)]
    if name == "id" and item:
        return item if isinstance(value, int) else f"v{item}"
    if name in ("limit", "k"):
        return min(size, 1000)
    if name in ("text", "query") and isinstance(value, str) and value != "v1":
        return words(30 if item else 500 * size if name == "text" else size, item)
    return value


def rest_request(method: str, path: str, operation: Any, size: int) -> Request:
    query = {}
    if route := DOCUMENT_ROUTE.match(path):
        path = path.replace("{name}", "handbook").replace("{id}", "bees.md")
        if route[1] == "files":
            return Request(method, path, words(500 * size))
    for parameter in operation["parameters"]:
        name = parameter["name"]
        if parameter["in"] == "path":
            path = path.replace("{" + name + "}", parameter["example"])
        elif "example" in parameter or name == "limit":
            query[name] = parameter.get("example", min(size, 1000))
    body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("example")
    function = operation["x-waggle-function"]
    takes_width = "search" in function and not path.startswith("/vectorizer/")
    if body and takes_width and body.keys() & {"query", "vector"}:
        ef = min(size, 4096)
        refuses_aliases = re.fullmatch("/collections/[^/]+/query", path)
        width: dict[str, Any] = {"ef": ef} if refuses_aliases else {"params": {"hnsw_ef": ef}}
        body = {**body, "k" if "k" in body else "limit": 1, **width}
    if function == "backup.upload":
        body = {"collections": [enlarge({**body["collections"][0], "dimension": DIMENSION}, size)]}
    elif function != "graphql":
        body = enlarge(body, size)
    return Request(method, path + ("?" + urlencode(query) if query else ""), "" if body is None else json.dumps(body))


def rest_floods(document: Any) -> Iterator[Flood]:
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            function, permission = operation["x-waggle-function"], operation["x-waggle-permission"]
            if permission != "O" and function != "metrics":
                request = partial(rest_request, method.upper(), path, operation)
                yield Flood(f"{method.upper()} {path}", function, permission in "WDC", request)


def rpc(method: str, params: Any) -> Request:
    return Request("POST", "/mcp", json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}))


def tool_request(tool: Any, size: int) -> Request:
    schema, arguments = tool["inputSchema"], {}
    for name, member in schema.get("properties", {}).items():
        if name in (*schema.get("required", ()), "query", "text"):
            arguments[name] = enlarge(SAMPLES.get(name, BY_TYPE.get(str(member["type"]), "a")), size, name)
        elif member["type"] == "integer" and "maximum" in member:
            arguments[name] = min(size, member["maximum"])
        elif name == "model":
            arguments[name] = "bm25"
        elif name == "include_vectors":
            arguments[name] = True
    return rpc("tools/call", {"name": tool["name"], "arguments": arguments})


class GraphqlSchema:
    def __init__(self, introspected: Any) -> None:
        self.types = {one["name"]: one for one in introspected["data"]["__schema"]["types"]}

    def notation(self, of: Any) -> str:
        return str(of["name"] or {"LIST": "[{}]", "NON_NULL": "{}!"}[of["kind"]].format(self.notation(of["ofType"])))

    def named(self, of: Any) -> Any:
        return self.types[self.notation(of).strip("[]!")]

    def selection(self, of: Any) -> str:
        fields = self.named(of)["fields"]
        return "{" + " ".join(one["name"] + self.selection(one["type"]) for one in fields) + "}" if fields else ""

    def inputs(self, declared: Any) -> dict[str, Any]:
        values: dict[str, Any] = {}
        for one in declared:
            name, named = one["name"], self.named(one["type"])
            if named["inputFields"] and one["type"]["kind"] == "NON_NULL":
                inner = self.inputs(named["inputFields"])
                values[name] = [inner] if "[" in self.notation(one["type"]) else inner
            elif one["type"]["kind"] == "NON_NULL" or name in ("limit", "vector", "includeVectors"):
                values[name] = SAMPLES.get(name, BY_TYPE.get(named["name"].lower(), "a"))
        return values

    def request(self, kind: str, field: Any, size: int) -> Request:
        declared = ",".join(f"${one['name']}:{self.notation(one['type'])}" for one in field["args"])
        passed = ",".join(f"{one['name']}:${one['name']}" for one in field["args"])
        query = f"{kind}({declared}){{{field['name']}({passed}){self.selection(field['type'])}}}".replace("()", "")
        return Request(
            "POST", "/graphql", json.dumps({"query": query, "variables": enlarge(self.inputs(field["args"]), size)})
        )

    def floods(self) -> Iterator[Flood]:
        for kind in ("query", "mutation"):
            for field in self.types[kind.title()]["fields"]:
                function = re.sub("([A-Z])", r"_\1", field["name"]).lower()
                yield Flood(
                    f"graphql {field['name']}", function, kind == "mutation", partial(self.request, kind, field)
                )


def discover(ask: Callable[[Request], Any]) -> Iterator[Flood]:
    yield from rest_floods(ask(Request("GET", "/openapi.json")))
    for tool in ask(rpc("tools/list", {}))["result"]["tools"]:
        writes = not tool.get("annotations", {}).get("readOnlyHint")
        yield Flood(f"mcp {tool['name']}", tool["name"], writes, partial(tool_request, tool))
    yield from GraphqlSchema(ask(Request("POST", "/graphql", json.dumps({"query": INTROSPECTION})))).floods()
