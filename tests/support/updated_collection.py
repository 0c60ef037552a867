"""A collection whose payload updates are large enough to keep their rows, and a model of it."""

import collections

import numpy as np

from cluster_nodes import Cluster
from disk_collections import embeddings, packed, payload_of
from qdrant_routes import Qdrant

DOCS = "/collections/docs"
ROWS, DIMENSION = 4800, 1024
EVERYTHING = {"must": [{"key": "n", "range": {"gte": 0}}]}


def payload_files(node):
    return sorted(node.data_dir.glob("*-*/*/*/*.payloads"))


def groups(*numbers):
    return {"must": [{"key": "group", "match": {"any": [f"g{n}" for n in numbers]}}]}


class UpdatedCollection:
    def __init__(self, client, named=False):
        """With `named`, every other point has a second vector."""
        self.client, self.named, self.vectors, self.payloads = client, named, {}, {}
        space = {"size": DIMENSION, "distance": "Euclid"}
        vectors = {"": space, "short": {"size": 16, "distance": "Euclid"}} if named else space
        self.api.ok("PUT", DOCS, {"vectors": vectors, "hnsw_config": {"m": 8, "ef_construct": 32}})
        for key, schema in (("tag", "keyword"), ("n", "integer")):
            self.api.ok("PUT", f"{DOCS}/index", {"field_name": key, "field_schema": schema})
        self.upsert(range(ROWS), seed=1)
        client.seal("docs")

    @property
    def api(self):
        return Qdrant(self.client)

    def upsert(self, ids, seed):
        points = []
        for n, vector in zip(ids, embeddings(len(ids), DIMENSION, seed), strict=True):
            self.vectors[n], self.payloads[n] = vector, payload_of(n) | {"tag": "first"}
            short = {"short": vector[:16].tolist()} if n % 2 else {}
            sent = {"": packed(vector)} | short if self.named else packed(vector)
            points.append({"id": n, "vector": sent, "payload": self.payloads[n]})
        for first in range(0, len(points), 200):
            self.api.ok("PUT", f"{DOCS}/points", {"points": points[first : first + 200]})

    def delete(self, ids):
        self.api.ok("POST", f"{DOCS}/points/delete", {"points": list(ids)})
        for n in ids:
            self.vectors.pop(n, None)
            self.payloads.pop(n, None)

    def set(self, changes, *numbers, qdrant=False):
        """On the points of these groups, or on all."""
        chosen = groups(*numbers) if numbers else EVERYTHING
        if qdrant:
            self.api.ok("POST", f"{DOCS}/points/payload", {"filter": chosen, "payload": changes})
        else:
            body = {"filter": chosen, "patch": changes, "with_results": False}
            self.client.ok("POST", f"{DOCS}/vectors/bulk_update_metadata", body)
        for n, payload in self.payloads.items():
            if not numbers or n % 7 in numbers:
                self.payloads[n] = payload | changes

    def wait_until_ready(self):
        self.api.ok("POST", f"{DOCS}/points/count", {"filter": EVERYTHING})
        Cluster.wait_until(lambda: self.client.ok("GET", DOCS)["status"] == "ready")

    def check(self, client=None):
        api = Qdrant(client or self.client)
        listed = api.ok("POST", f"{DOCS}/points/scroll", {"filter": EVERYTHING, "limit": 10_000})["points"]
        assert [(point["id"], point["payload"]) for point in listed] == sorted(self.payloads.items())
        tags = collections.Counter(payload["tag"] for payload in self.payloads.values())
        facets = api.ok("POST", f"{DOCS}/facet", {"key": "tag", "limit": 100})["hits"]
        assert {hit["value"]: hit["count"] for hit in facets} == tags
        for tag in tags:
            self.check_searches(api, tag)

    def check_searches(self, api, tag):
        tagged = {"must": [{"key": "tag", "match": {"value": tag}}]}
        ids = sorted(n for n, payload in self.payloads.items() if payload["tag"] == tag)
        assert api.ok("POST", f"{DOCS}/points/count", {"filter": tagged})["count"] == len(ids)
        newest = {"filter": tagged, "order_by": {"key": "n", "direction": "desc"}, "limit": 3}
        assert api.ids("scroll", newest) == ids[::-1][:3]
        words = {"text": "wax", "mode": "keyword", "filter": tagged, "limit": 5}
        for hit in api.client.ok("POST", f"{DOCS}/query", words)["results"]:
            assert hit["payload"] == self.payloads[int(hit["id"])]
            assert "wax" in hit["payload"]["content"]
        for n in ids[:: len(ids) // 4 + 1]:
            queries = [{"query": packed(self.vectors[n])}]
            if self.named and n % 2:
                queries.append({"query": self.vectors[n][:16].tolist(), "using": "short"})
            for query in queries:
                more = {"filter": tagged, "limit": 1, "with_payload": True, "with_vector": True}
                (hit,) = api.ok("POST", f"{DOCS}/points/query", query | more | {"params": {"exact": True}})["points"]
                stored = api.client.ok("GET", f"{DOCS}/vectors/{n}")
                assert (hit["id"], hit["payload"], hit["version"]) == (n, self.payloads[n], stored["version"])
                shown = hit["vector"][""] if isinstance(hit["vector"], dict) else hit["vector"]
                for vector in (shown, stored["vector"]):
                    assert np.array_equal(np.array(vector, "<f4"), self.vectors[n])
