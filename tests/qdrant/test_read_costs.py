"""A read with an answer of fixed size reads no more rows or payloads in a larger collection."""

import json
import re
from urllib.parse import quote

import numpy as np
import pytest

from mcp_client import Mcp
from qdrant_routes import Qdrant

SIZES = {"small": 5000, "large": 15000}
NEAR = [0.3, -0.2, 0.9, 0.1]
PAIR = {"positive": NEAR, "negative": [-1, 0, 0, 0]}
SPARSE = {"query": {"indices": [7], "values": [1]}, "using": "words"}
# `@` stands for the collection. `#` stands for a document, another one each time, so that no cached result helps.
DOC = {"must": [{"key": "file_path", "match": {"value": "doc#"}}]}
POINTS = "/qdrant/collections/@/points"
NEWEST = {"key": "n", "direction": "desc"}
QUERIES = {
    "nearest": {"query": NEAR},
    "by id": {"query": 7, "offset": 20},
    "listing": {},
    "sparse": SPARSE,
    "mmr": {"query": {"nearest": NEAR, "mmr": {}}},
    "sample": {"query": {"sample": "random"}},
    "order": {"query": {"order_by": NEWEST}},
    "best score": {"query": {"recommend": {"positive": [7, 9], "negative": [8], "strategy": "best_score"}}},
    "sum of scores": {"query": {"recommend": {"positive": [7, 9], "negative": [8], "strategy": "sum_scores"}}},
    "discover": {"query": {"discover": {"target": NEAR, "context": PAIR}}},
    "context": {"query": {"context": PAIR}},
    "fusion": {"prefetch": [{"query": 7}, SPARSE], "query": {"fusion": "rrf"}},
    "formula": {"prefetch": {"query": NEAR}, "query": {"formula": {"sum": ["$score", "n"]}}},
}
FILTERED = {
    **{name: (POINTS + "/query", body) for name, body in QUERIES.items()},
    **{
        f"groups, {name}": (POINTS + "/query/groups", {**body, "offset": 0, "group_by": "file_path", "limit": 5})
        for name, body in QUERIES.items()
    },
    "count": (POINTS + "/count", {}),
    "scroll": (POINTS + "/scroll", {"offset": 100}),
    "ordered scroll": (POINTS + "/scroll", {"order_by": NEWEST}),
    "facet": ("/qdrant/collections/@/facet", {"key": "kind"}),
    "matrix": (POINTS + "/search/matrix/pairs", {}),
    "native search": ("/collections/@/search", {"vector": NEAR}),
    "native explain": ("/collections/@/explain", {"vector": NEAR}),
    "native text": ("/collections/@/search/text", {"query": "word#"}),
    "native hybrid": ("/collections/@/hybrid_search", {"query": "word#", "vector": NEAR}),
}
GRAPHQL = """query($f: JSON) { collection(name: "@") { name }
  search(input: {collection: "@", vector: [1, 0, 0, 0], filter: $f}) { id } }"""
READS = {
    **FILTERED,
    **{f"{name}, filtered": (path, {**body, "filter": DOC}) for name, (path, body) in FILTERED.items()},
    "listed ids": (POINTS + "/scroll", {"filter": {"must": [{"has_id": [7, "#"]}]}}),
    "collection info": ("/qdrant/collections/@", None),
    "native page": ("/collections/@/vectors?limit=10&offset=10", None),
    "native page, filtered": ("/collections/@/vectors?offset=5&filter=" + quote(json.dumps(DOC), safe="#"), None),
    "native file": ("/collections/@/search/file", {"file_path": "doc#"}),
    "native batch": ("/batch_search", {"collection": "@", "queries": [{"vector": NEAR, "filter": DOC}]}),
    "native intelligent": ("/intelligent_search", {"collections": ["@"], "query": "word#"}),
    "vectorizer file": ("/vectorizer/collections/@/search/file", {"file_path": "doc#"}),
    "vectorizer context": (
        "/vectorizer/contextual_search",
        {"collection": "@", "query": "word#", "context_filters": {"file_path": "doc#"}},
    ),
    "graphql": ("/graphql", {"query": GRAPHQL, "variables": {"f": DOC}}),
    "mcp": ("/mcp", {"collection": "@", "query": "word#", "filter": DOC}),
}


def point_of(n, vector):
    payload = {"n": n, "file_path": f"doc{n // 20}", "kind": n % 5, "content": f"word{n // 20}"}
    return n, {"": vector, "words": {"indices": [n // 20], "values": [n + 1]}}, payload


@pytest.fixture(scope="module")
def client(module_node):
    """Each collection has sealed, mutable and overwritten rows."""
    api = Qdrant(module_node.client())
    for name, size in SIZES.items():
        api.collection(name, 4, sparse_vectors={"words": {}})
        for key, schema in (("file_path", "keyword"), ("n", "integer"), ("kind", "integer"), ("content", "text")):
            api.ok("PUT", f"/collections/{name}/index", {"field_name": key, "field_schema": schema})
        points = [point_of(*one) for one in enumerate(np.random.default_rng(2).normal(size=(size, 4)).tolist())]
        for start in range(0, size * 4 // 5, 2000):
            api.upsert(*points[start : start + 2000], name=name)
        api.client.seal(name)
        api.upsert(*points[size * 4 // 5 - 100 :], name=name)
    return api.client


def work_done(client):
    found = re.findall(r"^waggle_(?:rows_read|payloads_parsed)_total (\S+)", client.get("/metrics").text, re.MULTILINE)
    assert len(found) == 2
    return sum(map(float, found))


def cost_of(client, read, name, document):
    path, body = json.loads(json.dumps(read).replace("@", name).replace("#", str(document)))
    before = work_done(client)
    if path == "/mcp":
        Mcp(client).use("search", **body)
    else:
        answer = client.ok("GET" if body is None else "POST", path, body, {"Content-Type": "application/json"})
        assert not answer.get("errors")
    return work_done(client) - before


@pytest.mark.parametrize("name", READS)
def test_cost_does_not_grow(client, name):
    # The first requests may build an index, or find that a new segment's is still being built.
    for document in range(7, 200):
        small, large = (cost_of(client, READS[name], collection, document) for collection in SIZES)
        if large < min(small + 200, 1000):
            return
    pytest.fail(f"read {small} rows of the small collection and {large} of the large one")


def test_a_scan_shows_in_the_counters(client):
    exact = (POINTS + "/query", {**QUERIES["best score"], "params": {"exact": True}})
    assert cost_of(client, exact, "large", 0) >= SIZES["large"]


def test_points_of_an_index_are_counted_exactly(qdrant):
    qdrant.collection()
    for key, schema in (("tag", "keyword"), ("body", "text")):
        qdrant.ok("PUT", "/collections/docs/index", {"field_name": key, "field_schema": schema})
    values = ["a", ["a", "b"], "", None, [], [None]]
    points = [(n, [1, n], dict.fromkeys(("tag", "body"), values[n % 7]) if n % 7 < 6 else {}) for n in range(2000)]
    qdrant.upsert(*points[:1200])
    qdrant.client.seal("docs")
    qdrant.upsert(*points[1100:])
    qdrant.ok("POST", "/collections/docs/points/delete?wait=true", {"points": list(range(0, 2000, 9))})
    expected = sum(n % 7 < 3 and n % 9 != 0 for n in range(2000))
    for _ in range(2):
        schema = qdrant.ok("GET", "/collections/docs")["payload_schema"]
        assert (schema["tag"]["points"], schema["body"]["points"]) == (expected, expected)
        # A filter merges the blocks of a mutable segment's index.
        assert qdrant.ids("scroll", {"filter": {"must": [{"key": "tag", "match": {"value": "b"}}]}})
