"""The first requests after a hibernation, plain and encrypted, and the memory of loaded collections.

BENCH_ROWS chunks of BENCH_DIMENSION dimensions, and BENCH_COLLECTIONS small collections. BENCH_BASE names another
build directory to measure in the same run.
"""

import contextlib
import os
import re
import statistics
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest.mock import patch

import numpy
from support import harness, variables
from support.engines import packed
from support.glosses import glosses
from support.report import Report

ROWS = variables.whole_number("BENCH_ROWS", 300_000)
DIMENSION = variables.whole_number("BENCH_DIMENSION", 384)
COLLECTIONS = variables.whole_number("BENCH_COLLECTIONS", 300)
BATCH, ROUNDS, SMALL_ROWS, SENTENCES = 500, 5, 100, 10
MODES = {
    "plain": [],
    "encrypted": [
        "hub.tenant_isolation=storage",
        "tenancy.encryption.enabled=true",
        "tenancy.encryption.key_command=printf %064d 7",
    ],
}
WORDS = ("water", "small", "person", "music", "plant")
DEFINITIONS = [line.strip() for line in glosses()]


def vectors_of(rows: int, seed: int) -> Any:
    """Near a subspace of 24 dimensions, and of length 1."""
    random = numpy.random.default_rng(seed)
    basis = numpy.random.default_rng(0).standard_normal((24, DIMENSION), numpy.float32)
    vectors = random.standard_normal((rows, 24), numpy.float32) @ basis
    vectors += random.standard_normal((rows, DIMENSION), numpy.float32)
    return vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)


def write(node: Any, name: str, vectors: Any, seed: int) -> int:
    """Each chunk has ten of WordNet's definitions. Returns the bytes of the vectors and texts."""
    node.call("POST", "/collections", {"name": name, "dimension": DIMENSION})
    random, size = numpy.random.default_rng(seed), int(vectors.nbytes)
    for first in range(0, len(vectors), BATCH):
        points = []
        for n, vector in enumerate(vectors[first : first + BATCH], first):
            text = " ".join(DEFINITIONS[i] for i in random.integers(len(DEFINITIONS), size=SENTENCES))
            points.append({"id": n, "vector": packed(vector), "payload": {"content": text}})
            size += len(text)
        node.call("POST", f"/collections/{name}/points", {"points": points})
    return size


def settle(node: Any) -> None:
    while not node.call("POST", "/collections/c/force-save")["flushed"]:
        pass


def fill(node: Any, vectors: Any) -> None:
    write(node, "c", vectors, 1)
    node.call("PUT", "/qdrant/collections/c/index", {"field_name": "content", "field_schema": "text"})
    settle(node)
    node.call("POST", "/cluster/compaction")
    while node.call("GET", "/cluster/compaction")["running"]:
        time.sleep(0.2)


def first_request(node: Any, path: str, body: Any) -> tuple[Any, float, float]:
    """The answer, the milliseconds until it came, and the seconds until the node had nothing left to do."""
    while b'waggle_memory_used_bytes{use="indexes"} 0\n' not in node.call("GET", "/metrics", raw=True):
        time.sleep(0.2)
    time.sleep(0.5)
    began = time.perf_counter()
    answer = node.call("POST", path, body)
    answered = time.perf_counter()
    settle(node)
    return answer, 1e3 * (answered - began), time.perf_counter() - began


def measure_wakes(node: Any, vectors: Any) -> dict[str, float]:
    node.command += ["--set", "tenancy.idle_hibernate_seconds=1"]
    node.restart()
    searches, counts, hits = [], [], 0
    for query, word in zip(vectors_of(ROUNDS, 2), WORDS, strict=True):
        searches.append(first_request(node, "/collections/c/search", {"vector": packed(query), "limit": 10}))
        found = {int(hit["id"]) for hit in searches[-1][0]["results"]}
        hits += len(found & set(numpy.argsort(-(vectors @ query))[:10].tolist()))
        body = {"filter": {"must": [{"key": "content", "match": {"text": word}}]}}
        counts.append(first_request(node, "/qdrant/collections/c/points/count", body))
    return {
        "search_ms": statistics.median(one[1] for one in searches),
        "recall_at_10": hits / (10 * ROUNDS),
        "count_by_word_ms": statistics.median(one[1] for one in counts),
        "until_loaded_s": statistics.median(one[2] for one in searches),
    }


def heap_bytes(node: Any) -> int:
    status = Path(f"/proc/{node.process.pid}/status").read_text("ascii")
    return 1024 * int(re.findall(r"RssAnon:\s+(\d+)", status)[0])


def measure_small(node: Any) -> dict[str, float]:
    """The growth of the process, with the store's cache, once it has rested."""
    rest_seconds = 25
    data = sum(write(node, f"s{n}", vectors_of(SMALL_ROWS, n), n) for n in range(COLLECTIONS))
    node.call("POST", "/cluster/compaction")
    while node.call("GET", "/cluster/compaction")["running"]:
        time.sleep(0.2)
    node.restart()
    before = heap_bytes(node)
    for n in range(COLLECTIONS):
        node.call("POST", f"/collections/s{n}/hybrid_search", {"vector": packed(vectors_of(1, n)[0]), "query": "water"})
    time.sleep(rest_seconds)
    heap = heap_bytes(node) - before
    return {"heap_kib": heap / 1024 / COLLECTIONS, "heap_per_data": heap / data}


@contextlib.contextmanager
def node_of(build: str, mode: str) -> Iterator[Any]:
    with harness.data_directory() as root:
        with patch.object(harness, "BUILD", build):
            node = harness.Node(root, "server.threads=2", *MODES[mode], cores="0,1", port=harness.free_port())
        with node:
            yield node


def main() -> None:
    report = Report("wake", f"{ROWS:,} chunks of {DIMENSION} dimensions with a text index, two cores")
    builds = {"this": harness.BUILD} | ({"base": base} if (base := os.environ.get("BENCH_BASE")) else {})
    vectors = vectors_of(ROWS, 1)
    for name, build in builds.items() if ROWS else ():
        with contextlib.ExitStack() as stack, ThreadPoolExecutor() as pool:
            nodes = {mode: stack.enter_context(node_of(build, mode)) for mode in MODES}
            list(pool.map(lambda node: fill(node, vectors), nodes.values()))
            for mode, node in nodes.items():
                report.row(build=name, files=mode, **measure_wakes(node, vectors))
    for name, build in builds.items() if COLLECTIONS else ():
        with node_of(build, "plain") as node:
            report.row(build=name, chunks=SMALL_ROWS, **measure_small(node))
    report.write()


if __name__ == "__main__":
    main()
