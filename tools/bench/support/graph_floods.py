"""The requests of floods on the property graph: a graph that has what the routes name, and hostile statements."""

import json
import random
from collections.abc import Callable
from functools import cache
from typing import Any

Call = tuple[str, str, str]  # method, target and body

FUNCTIONS = {
    *("execute_cypher", "knn_search", "ingest", "get_stats", "delete_graph"),
    *("create_node", "get_node", "update_node", "delete_node", "create_relationship", "delete_relationship"),
    *("get_schema", "create_graph_index", "drop_graph_index"),
}
QUOTAS = {f"quotas.defaults.{key}": 2**40 for key in ("node_count", "relationship_count", "graph_storage_bytes")}
TRANSACTIONS, INDEX = "/cypher/transactions", "/schema/indexes/names"
CLIQUE = 20  # people who all know each other
DIMENSION = 64
PRODUCT = "MATCH (a), (b), (c), (d), (e), (f), (g), (h) "
SUM = "a.age + b.age + c.age + d.age + e.age + f.age + g.age + h.age"
# None of them can finish.
RUNAWAYS = {
    "cypher cartesian product": f"{PRODUCT}WHERE ({SUM}) % 7 = 0 RETURN count(*)",
    "cypher collected product": f"{PRODUCT}RETURN size(collect([a, b, c, d, e, f, g, h]))",
    "cypher unbounded paths": "MATCH path = (:Clique)-[:KNOWS*1..]->(:Clique) RETURN max(length(path))",
}
# At the full size, it has nine tenths of the changes that a tenant's transaction may have.
LARGE_WRITE = "UNWIND range(1, $count) AS n CREATE (:Item {n: n})-[:NEXT {n: n}]->(:Item {text: toString(n)})"


def is_stopped(body: bytes) -> bool:
    """Whether a statement has ended at one of its limits."""
    return b'"code":"DEADLINE_EXCEEDED"' in body or b'"code":"QUERY_LIMIT_EXCEEDED"' in body


def vector(seed: int) -> list[float]:
    rng = random.Random(seed)
    return [round(rng.gauss(0, 1), 3) for _ in range(DIMENSION)]


def post(target: str, **body: Any) -> Call:
    return "POST", target, json.dumps(body)


@cache
def ingest(size: int) -> Call:
    """The first node, Ada, knows all others."""
    names = ["ada", *(f"p{n}" for n in range(1, max(size, CLIQUE)))]
    nodes = [
        {
            "id": name,
            "labels": ["Person", "Clique"] if n < CLIQUE else ["Person"],
            "properties": {"name": name, "age": n % 80, "embedding": vector(n)},
        }
        for n, name in enumerate(names)
    ]
    pairs = [("ada", name) for name in names[CLIQUE:]]
    pairs += [(a, b) for a in names[:CLIQUE] for b in names[:CLIQUE] if a != b]
    relationships = [{"src": a, "dst": b, "type": "KNOWS"} for a, b in pairs]
    return post("/ingest", nodes=nodes, relationships=relationships, conflict_policy="replace")


CREATE_INDEX = post("/schema/indexes", name="names", label="Person", properties=["name"])


def new_graph(size: int) -> list[Call]:
    """Its ids start from 0."""
    vectors = post("/schema/indexes", label="Person", properties=["embedding"], type="vector", dimensions=DIMENSION)
    return [("DELETE", "/graph", ""), CREATE_INDEX, vectors, ingest(size)]


def statement(size: int) -> dict[str, Any]:
    return {"query": "MATCH (a)-[:KNOWS]->(b) RETURN a.name, b ORDER BY b.name LIMIT $n", "params": {"n": size}}


def traversal(size: int) -> dict[str, Any]:
    most = min(size, 1000)
    return {"label": "Person", "vector": vector(0), "k": most, "limit": most, "expand": ["KNOWS"]}


def tool(name: str, arguments: Callable[[int], Any]) -> Callable[[int], Call]:
    return lambda size: post(
        "/mcp", jsonrpc="2.0", id=1, method="tools/call", params={"name": name, "arguments": arguments(size)}
    )


# Where the example is no heavy request, or names what the graph lacks.
REQUESTS: dict[str, Callable[[int], Call]] = {
    "POST /cypher": lambda size: post("/cypher", **statement(size)),
    f"POST {TRANSACTIONS}": lambda size: post(TRANSACTIONS, **statement(size)),
    f"POST {TRANSACTIONS}/{{id}}": lambda size: post(TRANSACTIONS + "/{id}", **statement(size)),
    f"POST {TRANSACTIONS}/{{id}}/commit": lambda _: ("POST", TRANSACTIONS + "/{id}/commit", ""),
    f"POST {TRANSACTIONS}/{{id}}/keep-alive": lambda _: ("POST", TRANSACTIONS + "/{id}/keep-alive", ""),
    f"DELETE {TRANSACTIONS}/{{id}}": lambda _: ("DELETE", TRANSACTIONS + "/{id}", ""),
    "POST /knn_traverse": lambda size: post("/knn_traverse", **traversal(size)),
    "POST /data/nodes": lambda size: post("/data/nodes", labels=["Note"], properties={"text": "dance " * size}),
    "GET /data/nodes": lambda _: ("GET", "/data/nodes?id=0", ""),
    "POST /ingest": ingest,
    "POST /schema/indexes": lambda _: CREATE_INDEX,
    "GET /schema/indexes/{name}": lambda _: ("GET", INDEX, ""),
    "DELETE /schema/indexes/{name}": lambda _: ("DELETE", INDEX, ""),
    "mcp execute_cypher": tool("execute_cypher", statement),
    "mcp knn_search": tool("knn_search", traversal),
}
SETUPS: dict[str, Callable[[int], list[Call]]] = {
    **dict.fromkeys(("delete_node", "delete_relationship", "delete_graph"), new_graph),
    "create_graph_index": lambda _: [("DELETE", INDEX, "")],
    "drop_graph_index": lambda _: [CREATE_INDEX],
}


def hostile(timeout_ms: int) -> dict[str, Callable[[int], Call]]:
    def runaway(query: str) -> Callable[[int], Call]:
        return lambda _: post("/cypher", query=query, timeout_ms=timeout_ms)

    return {
        **{name: runaway(query) for name, query in RUNAWAYS.items()},
        "cypher large write": lambda size: post("/cypher", query=LARGE_WRITE, params={"count": 3 * size}),
    }
