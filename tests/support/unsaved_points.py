"""A collection that nobody force-saves, and the exact answers that it owes."""

import base64
import re

import numpy as np

from cluster_nodes import Cluster

DIMENSION = 72
BUILDS, SEALED = "waggle_index_build_seconds_count", 'waggle_index_points{kind="sealed"}'


def metric(client, series):
    return float(re.search(rf"^{re.escape(series)} (\S+)$", client.get("/metrics").text, re.M)[1])


def files(node):
    return sorted(node.data_dir.glob("*/*/*/*.segment"))


class Unsaved:
    def __init__(self, client, name="docs", note_bytes=0):
        self.client, self.path, self.note = client, f"/collections/{name}", "x" * note_bytes
        self.vectors, self.random = {}, np.random.default_rng(1)
        graph = {"m": 4, "ef_construction": 16}
        config = {"name": name, "dimension": DIMENSION, "metric": "euclidean", "hnsw": graph}
        client.ok("POST", "/collections", config)

    def write(self, numbers):
        """In one request. One large component makes 8-bit codes of the others rough."""
        rows = self.random.normal(size=(len(numbers), DIMENSION)).astype("<f4")
        rows[:, 0] += 50
        self.vectors.update(zip(numbers, rows, strict=True))
        points = [
            {"id": n, "vector": ["f32:" + base64.b64encode(row.tobytes()).decode()], "payload": {"note": self.note}}
            for n, row in zip(numbers, rows, strict=True)
        ]
        self.client.ok("PUT", f"{self.path}/points", {"points": points})

    def wait_until_sealed(self, seconds=120):
        def is_sealed():
            sealed = metric(self.client, SEALED)
            return sealed == len(self.vectors) and self.client.ok("GET", self.path)["status"] == "ready"

        Cluster.wait_until(is_sealed, seconds)

    def check(self):
        numbers, rows = np.array(list(self.vectors)), np.array(list(self.vectors.values()), "f8")
        for query in rows[:: len(rows) // 10]:
            body = {"vector": query.tolist(), "limit": 5, "params": {"exact": True}}
            found = [int(hit["id"]) for hit in self.client.ok("POST", f"{self.path}/search", body)["results"]]
            assert found == numbers[np.argsort(np.square(rows - query).sum(axis=1))[:5]].tolist()
