"""A sealed collection, damage to its segment file in place, and the scrub."""

import os
import struct

import numpy as np

from cluster_nodes import Cluster

DOCS = "/collections/docs"


def vector(n):
    return np.random.default_rng(n).integers(-99, 99, 16).tolist()


def put(client, numbers):
    points = [{"id": f"p{n}", "vector": vector(n), "payload": {"year": 2025, "n": n}} for n in numbers]
    for first in range(0, len(points), 1000):
        client.ok("PUT", f"{DOCS}/points", {"points": points[first : first + 1000]})
    client.seal("docs")


def fill(client, count=1200, **settings):
    graph = {"m": 4, "ef_construction": 16}
    config = {"name": "docs", "dimension": 16, "metric": "euclidean", "hnsw": graph}
    client.ok("POST", "/collections", config | settings)
    put(client, range(count))


def where(key, value):
    return {"filter": {"must": [{"key": key, "match": {"value": value}}]}}


def count(client, key, value):
    return client.ok("POST", f"/qdrant{DOCS}/points/count", where(key, value))["result"]["count"]


def segments(node):
    return sorted(node.data_dir.glob("*/*/*/*.segment"))


def overwrite(path, at, data):
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), data, at)


def flip(path, at=None):
    data = path.read_bytes()
    at = len(data) // 2 if at is None else at
    overwrite(path, at, bytes([data[at] ^ 1]))


def change_year(node, n):
    """One flipped bit turns the point's 2025 into 2024. Returns the files that had the point."""
    text = b'5,"n":%d}' % n
    paths = [path for path in segments(node) if text in path.read_bytes()]
    for path in paths:
        flip(path, path.read_bytes().index(text))
    return paths


def sections(path):
    """The kind, offset and size of each, over all containers (docs/internals/formats/segment.md)."""
    data, at, found = path.read_bytes(), 0, []
    while at < len(data):
        for entry in range(struct.unpack_from("<I", data, at + 52)[0]):
            kind, _, offset, size = struct.unpack_from("<IIQQ", data, at + 96 + 24 * entry)
            found.append((kind, at + offset, size))
        at = (at + offset + size + 63) // 64 * 64
    return found


def scrub(client):
    """Runs a pass, and returns the outcome by file."""
    awaited = client.ok("POST", "/cluster/scrub")["awaited"]
    Cluster.wait_until(lambda: client.ok("GET", "/cluster/scrub")["finished"] >= awaited)
    status = client.ok("GET", "/cluster/scrub")
    assert status["error"] is None
    return {found["file"]: found["outcome"] for found in status["findings"]}
