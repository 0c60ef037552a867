"""The collections that the recorded requests run on. A change here invalidates every recording."""

import random
from typing import Any, NamedTuple

UUID = "6f1c2f0e-8d1b-4c57-9d0a-3b1f5a7c9e21"
WORDS = ["bee", "honey", "dance", "hive", "flower", "queen", "wax", "comb", "nectar", "dancing", "swarm", "éclair"]
NEAR, OTHER = [0.5, -0.25, 0.125, 1.0], [-0.75, 0.5, 0.3, 0.1]
SPARSE, MULTI = {"indices": [3, 1, 7], "values": [0.5, 2.0, 1.25]}, [[0.5, 0.25], [-1.0, 0.75]]
KIND_A = {"must": [{"key": "kind", "match": {"value": "a"}}]}
FILTERS = [
    KIND_A,
    {},
    {"should": [{"key": "n", "range": {"gte": 20}}, {"key": "tags", "match": {"any": ["wax"]}}]},
    {"must_not": [{"has_id": [1, 2, UUID.upper()]}], "must": [{"key": "content", "match": {"text": "honey"}}]},
    {"must": [{"key": "kind", "match": {"value": "none"}}]},
    {"must": [{"key": "kind"}]},
]
# These are created anew before each request that may write.
SCRATCH = ("w", "w_named", "w_texts", "w_strict")


class Case(NamedTuple):
    verb: str  # an HTTP method, GRPC, MCP or GRAPHQL
    target: str  # a path, a gRPC method, a tool or an operation
    body: Any = None
    writes: bool = False
    key: str = "admin"
    twice: bool = False  # sent again with the same request id


def varied(verb, target, base, changes=(), **options):
    """The request, and one more for each change. `...` removes a member."""
    for change in ({}, *changes):
        yield Case(verb, target, {k: v for k, v in {**base, **change}.items() if v is not ...}, **options)


def each(member, *values):
    return [{member: value} for value in values]


def points(count, named=False):
    draw = random.Random(65).random

    def floats(size):
        return [round(2 * draw() - 1, 3) for _ in range(size)]

    for n in range(1, count + 1):
        # Texts differ in length, so that no order depends on how a CPU rounds equal scores.
        text = " ".join(WORDS[int(draw() * len(WORDS))] for _ in range(n + 1))
        payload = {"kind": "abc"[n % 3], "n": n, "price": n * 7 % 25 + 0.5, "tags": text.split()[:2], "content": text}
        payload |= {"ref": n % 4 + 1, "file_path": f"f{n % 5}.md"}
        if n % 4 == 1:
            payload["odd"] = {"whole": 3.0, "big": 2**62 + 1, "list": [None, True, {}, [], "", 0, -1, 'q"\n']}
        vector = floats(4)
        if named:
            sparse = {"indices": [n % 4, 4 + n % 5], "values": [1.5 + x for x in floats(2)]}
            vector = {"image": vector, "bytes": [n, n * n % 31], "words": sparse, "tokens": [floats(2), floats(2)]}
            if n % 5 == 0:
                del vector["image"]
        yield {"id": {3: UUID, 4: "four"}.get(n, n), "vector": vector, "payload": payload}


NAMED_VECTORS = {
    "vectors": {
        "image": {"size": 4, "distance": "Cosine"},
        "bytes": {"size": 2, "distance": "Manhattan", "datatype": "uint8"},
        "tokens": {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}},
    },
    "sparse_vectors": {"words": {"modifier": "idf"}},
}
STRICT_MODE = {
    "enabled": True,
    "max_query_limit": 5,
    "max_timeout": 10,
    "unindexed_filtering_retrieve": False,
    "unindexed_filtering_update": False,
    "search_max_hnsw_ef": 64,
    "search_allow_exact": False,
    "search_max_oversampling": 2,
    "search_max_batchsize": 2,
    "upsert_max_batchsize": 2,
    "filter_max_conditions": 2,
    "condition_max_size": 2,
}
FIXED = ("cosine", "euclid", "dot", "named", "strict", "texts", "model")


def create(client, name):
    count, kind = 6 if name in SCRATCH else 24, name.removeprefix("w_")
    if kind in ("texts", "model"):
        provider = {"vector_source": "automatic"} if name == "texts" else {"embedding_provider": "small"}
        client.ok("POST", "/collections", {"name": name, "dimension": 64, **provider})
        texts = [
            {"id": str(p["id"]), "text": p["payload"].pop("content"), "metadata": p["payload"]} for p in points(count)
        ]
        client.ok("POST", "/insert_texts", {"collection": name, "texts": texts})
        return
    path = f"/qdrant/collections/{name}"
    plain = {"vectors": {"size": 4, "distance": kind.title() if kind in ("euclid", "dot") else "Cosine"}}
    client.ok("PUT", path, NAMED_VECTORS if kind == "named" else plain)
    client.ok("PUT", path + "/points", {"points": list(points(count, kind == "named"))})
    if kind == "strict":
        client.ok("PUT", path + "/index", {"field_name": "kind", "field_schema": "keyword"})
        client.ok("PATCH", path, {"strict_mode_config": STRICT_MODE})
    if kind == "euclid":
        client.seal(name)
