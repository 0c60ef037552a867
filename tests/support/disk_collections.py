"""Collections that are on disk: their points, and what a node says about them."""

import base64
import os
import time

import numpy as np

WORDS = ("bee", "hive", "dance", "honey", "nectar", "queen", "drone", "comb", "wax", "swarm", "pollen", "sting")
PAGED = "waggle_paged_segments"


def embeddings(rows, dimension, seed=1):
    """Like a model's: far fewer directions matter than there are dimensions."""
    rng = np.random.default_rng(seed)
    basis = np.random.default_rng(0).normal(size=(24, dimension))
    return (rng.normal(size=(rows, 24)) @ basis + rng.normal(size=(rows, dimension))).astype("<f4")


def packed(vector):
    return ["f32:" + base64.b64encode(vector.tobytes()).decode().rstrip("=")]


def payload_of(n):
    words = np.random.default_rng(n).choice(WORDS, 3 + n % 20)
    return {"n": n, "group": f"g{n % 7}", "tags": [f"t{n % 3}", f"t{n % 5}"], "content": " ".join(words)}


def upsert(client, name, vectors, first=0, batch=500):
    """Retries after a 429, as clients do, and returns how often."""
    refusals = 0
    for start in range(0, len(vectors), batch):
        deadline = time.monotonic() + 240
        rows = enumerate(vectors[start : start + batch], first + start)
        body = {"points": [{"id": n, "vector": packed(vector), "payload": payload_of(n)} for n, vector in rows]}
        while (answer := client.post(f"/collections/{name}/points", body)).status == 429:
            assert time.monotonic() < deadline, answer
            refusals += 1
            time.sleep(0.2)
        assert answer.status == 200, answer
    return refusals


def recall(client, name, vectors, queries, matching=None, **more):
    """At 10, under the cosine metric. `matching` has a flag for each point."""
    unit = vectors / np.linalg.norm(vectors, axis=1, keepdims=True)
    found = 0
    for query in queries:
        scores = np.where(matching if matching is not None else True, unit @ query, -np.inf)
        hits = client.ok("POST", f"/collections/{name}/search", {"vector": packed(query), "limit": 10, **more})
        found += len({int(hit["id"]) for hit in hits["results"]} & set(np.argsort(-scores)[:10].tolist()))
    return found / (10 * len(queries))


def metric(client, series):
    lines = client.get("/metrics").text.splitlines()
    return float(next(line for line in lines if line.startswith(series + " ")).split()[-1])


def segment_files(node):
    return sorted(node.data_dir.glob("*-*/*/*/*.segment"))


def evict(node):
    """Drops its segment files from the page cache, as far as nothing maps their pages."""
    for path in segment_files(node):
        descriptor = os.open(path, os.O_RDONLY)
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)
