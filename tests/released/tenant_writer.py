"""Writes one tenant's sample data, and keeps a model of it that is built from the requests, not read back."""

import random

from deployment import seal
from named_vector_sample import SPACES, named_point
from property_graph_sample import GRAPH, change_graph, fill_graph

GRAPH_ROWS = 4200  # A segment gets a graph and quantization from 4,096 rows on.
GRAPH_DIMENSION = 64  # A compaction stores vectors once from 1 MiB on.
YEAR_2200_MS = 7_258_118_400_000
WORDS = ["honey", "pollen", "nectar", "queen", "wax"]


class TenantWriter:
    def __init__(self, name):
        self.name = name
        self.client = None
        self.collections = {}
        self._random = random.Random(name)

    def create(self, name, **settings):
        self.client.ok("POST", "/collections", {"name": name, **settings})
        self.collections[name] = {"settings": settings, "points": {}}

    def vector(self, collection):
        """Multiples of 1/8 are exact as 32-bit floats and in JSON, and they compress well. So does a constant tail."""
        dimension = self.collections[collection]["settings"]["dimension"]
        return [self._random.randint(-16, 16) / 8 if d < 8 else d / 8 for d in range(dimension)]

    def upsert(self, collection, members_by_id):
        points = {key: {"vector": self.vector(collection), **members} for key, members in members_by_id.items()}
        body = {"vectors": [{"id": key, **point} for key, point in points.items()]}
        assert self.client.ok("POST", f"/collections/{collection}/vectors", body)["inserted"] == len(points)
        for key, point in points.items():
            self.collections[collection]["points"][str(key)] = {**point, "integer_id": isinstance(key, int)}

    def upsert_named(self, numbers):
        points = {f"p{n}": named_point(self._random, n) for n in numbers}
        body = {"points": [{"id": key, **point} for key, point in points.items()]}
        self.client.ok("PUT", "/collections/named/points", body)
        self.collections["named"]["points"].update(points)

    def set_payload(self, collection, key, payload):
        """Sends the text along, because releases differ in what becomes of one that an update leaves out."""
        before = self.collections[collection]["points"][key].get("payload") or {}
        payload = payload | {name: before[name] for name in before.keys() & {"content"}}
        self.client.ok("PUT", f"/collections/{collection}/vectors/{key}", {"payload": payload})
        self.collections[collection]["points"][key]["payload"] = payload

    def delete(self, collection, key):
        self.client.ok("DELETE", f"/collections/{collection}/vectors/{key}")
        del self.collections[collection]["points"][key]

    def insert_text(self, key, text):
        self.client.ok("POST", "/insert", {"collection": "texts", "id": key, "text": text})
        # Only the node knows its built-in embedding, so this is the one value that the model takes from it.
        vector = self.client.ok("GET", f"/collections/texts/vectors/{key}")["vector"]
        self.collections["texts"]["points"][key] = {"vector": vector, "payload": {"content": text}}

    def document(self, n):
        payload = {"owner": self.name, "n": n, "content": f"{WORDS[n % 5]} of {self.name}", "big": 2**63 + n}
        members = {"payload": {**payload, "nested": {"list": [n / 4, None, True], "text": 'ü 蜂 🐝 "\\\n'}}}
        if n % 3 == 0:
            members["sparse"] = {"indices": [7, 1000 + n], "values": [n + 1, 0.5]}
        if n % 4 == 0:
            members["expires_at"] = YEAR_2200_MS + n
        return members

    def fill(self, graph_quantization):
        """Tenants use the same names and ids with different values, so a mix-up changes what they read."""
        self.create("docs", dimension=6, metric="cosine", description=self.name, sharding={"shard_count": 2})
        self.upsert("docs", {f"d{n}": self.document(n) for n in range(60)})
        self.create("texts", dimension=32, metric="cosine", embedding_provider="bm25")
        for n, word in enumerate(WORDS * 4):
            self.insert_text(f"t{n}", f"The bees of {self.name} are dancing for {word}")
        self.create(f"only_{self.name}", dimension=3, metric="dot")
        self.upsert(f"only_{self.name}", {0: {}, 2**64 - 1: {}, "Wabe ü": {}})
        self.create("empty_one", dimension=2, metric="euclidean")
        self.create("dropped", dimension=2, metric="dot")
        self.upsert("dropped", {"gone": {}})
        if graph_quantization:
            hnsw = {"m": 6, "ef_construction": 64, "ef_search": 48}
            quantization = {"type": graph_quantization}
            self.create("graph", dimension=GRAPH_DIMENSION, metric="euclidean", hnsw=hnsw, quantization=quantization)
            self.upsert("graph", {n: {} for n in range(GRAPH_ROWS)})
        self.create("named", named_vectors=SPACES)
        self.upsert_named(range(30))
        alias = {"create_alias": {"alias_name": "latest", "collection_name": "docs"}}
        self.client.ok("POST", "/qdrant/collections/aliases", {"actions": [alias]})
        for name in self.collections:
            seal(self.client, name)
        self.collections[GRAPH] = fill_graph(self.client, self.name)

    def change(self, turn):
        """Deletes, overwrites, updates and adds points on top of the sealed segments, other ones in each turn."""
        self.delete("docs", f"d{15 * turn}")
        self.upsert("docs", {f"d{15 * turn + 1}": self.document(100 + turn), f"new{turn}": self.document(120 * turn)})
        self.set_payload("docs", f"d{12 * turn}", {"owner": self.name, "n": -turn})
        self.delete("texts", f"t{turn}")
        self.insert_text(f"new{turn}", f"More honey for {self.name} in turn {turn}")
        if "graph" in self.collections:
            self.delete("graph", str(turn))
            self.upsert("graph", {10 + turn: {"payload": {"turn": turn}}, GRAPH_ROWS + turn: {}})
        if "named" in self.collections:
            self.delete("named", f"p{turn}")
            self.upsert_named([10 + turn, 100 + turn])
        if GRAPH in self.collections:
            change_graph(self.client, self.collections[GRAPH], self.name, turn)
        if self.collections.pop("dropped", None):
            self.client.ok("DELETE", "/collections/dropped")
