"""Filters read the payload indexes of points that were never force-saved."""

import math
import re

import pytest

from qdrant_routes import Qdrant

DOCS = "/collections/docs"
POINTS = 900


def parsed(api):
    return float(re.search(r"^waggle_payloads_parsed_total (\S+)", api.client.get("/metrics").text, re.M)[1])


def chunk(n):
    """Only odd points have the dense vector, so the spaces number their rows differently."""
    vectors = {"words": {"indices": [1, 2 + n % 2], "values": [n + 1, 1]}} | ({"dense": [n, 1]} if n % 2 else {})
    return n, vectors, {"doc": n // 10}


def in_document(doc):
    return {"filter": {"must": [{"key": "doc", "match": {"value": doc}}]}}


def read_document(api, doc):
    ids, where = list(range(10 * doc, 10 * doc + 10)), in_document(doc)
    assert api.ok("POST", f"{DOCS}/points/count", where)["count"] == 10
    assert api.ids("scroll", where) == ids
    assert api.ids("query", where | {"using": "dense", "query": [1, 0]}) == ids[::-2]
    assert api.ids("query", where | {"using": "words", "query": {"indices": [1], "values": [1]}}) == ids[::-1]


def create(api):
    vectors = {"dense": {"size": 2, "distance": "Dot"}}
    api.ok("PUT", DOCS, {"vectors": vectors, "sparse_vectors": {"words": {"modifier": "idf"}}})


@pytest.mark.parametrize("declared", ["first", "later", "before a restart", "never"])
def test_reads_and_deletes_parse_only_new_payloads(node, declared):
    api, index = Qdrant(node.client()), {"field_name": "doc", "field_schema": "integer"}
    create(api)
    if declared in ("first", "before a restart"):
        api.ok("PUT", f"{DOCS}/index", index)
    api.upsert(*map(chunk, range(POINTS)))
    if declared == "later":
        api.ok("PUT", f"{DOCS}/index", index)
    if declared == "before a restart":
        api = Qdrant(node.restart().client())
    read_document(api, 0)
    first_use = parsed(api)
    assert first_use <= 3 * (128 if declared == "first" else POINTS)
    assert first_use >= (POINTS if declared == "never" else 0)
    for doc in range(1, 11):
        api.ok("POST", f"{DOCS}/points/delete?wait=true", in_document(doc))
        assert api.ids("scroll", in_document(doc)) == []
        api.upsert(*map(chunk, range(10 * doc, 10 * doc + 10)))
        read_document(api, doc)
    assert parsed(api) - first_use <= 3 * 100


def test_the_writer_leaves_most_named_vectors_to_their_readers(node):
    api, names, points = Qdrant(node.client()), [f"v{n}" for n in range(10)], 128
    api.ok("PUT", DOCS, {"vectors": {name: {"size": 2, "distance": "Dot"} for name in names}})
    api.ok("PUT", f"{DOCS}/index", {"field_name": "doc", "field_schema": "integer"})
    api.upsert(*((n, {name: [n, 1] for name in names}, {"doc": n // 2}) for n in range(points)))
    for name in names:
        assert api.ids("query", in_document(3) | {"using": name, "query": [1, 0]}) == [7, 6]
    assert parsed(api) >= (len(names) - 4) * points


@pytest.mark.parametrize("sealed", [False, True])
def test_idf_follows_each_delete(qdrant, sealed):
    create(qdrant)
    qdrant.upsert(*map(chunk, range(POINTS)))
    if sealed:
        qdrant.client.seal("docs")
    live = set(range(POINTS))
    for gone in ([0], [1, 2, 4], range(100, 200), [6], [7]):
        qdrant.ok("POST", f"{DOCS}/points/delete?wait=true", {"points": list(gone)})
        live -= set(gone)
        even = sum(n % 2 == 0 for n in live)
        query = {"using": "words", "query": {"indices": [2], "values": [1]}, "limit": 1}
        (hit,) = qdrant.ok("POST", f"{DOCS}/points/query", query)["points"]
        assert hit["score"] == pytest.approx(math.log((len(live) - even + 0.5) / (even + 0.5) + 1))
