"""The first requests after a hibernation, plain and encrypted, and the memory of loaded collections.

BENCH_ROWS chunks of BENCH_DIMENSION dimensions, and BENCH_COLLECTIONS small collections. BENCH_BASE names another
build directory to measure in the same run.
"""

import contextlib
import os
import re
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import numpy
from support import harness, variables
from support.chunks import MODES, compact, node_of, seal, vectors_of, write
from support.engines import packed
from support.report import Report

ROWS = variables.whole_number("BENCH_ROWS", 300_000)
DIMENSION = variables.whole_number("BENCH_DIMENSION", 384)
COLLECTIONS = variables.whole_number("BENCH_COLLECTIONS", 300)
ROUNDS, SMALL_ROWS = 5, 100
WORDS = ("water", "small", "person", "music", "plant")


def fill(node: Any, vectors: Any) -> None:
    write(node, "c", vectors, 1)
    node.call("PUT", "/qdrant/collections/c/index", {"field_name": "content", "field_schema": "text"})
    seal(node, "c")
    compact(node)


def first_request(node: Any, path: str, body: Any) -> tuple[Any, float, float]:
    """The answer, the milliseconds until it came, and the seconds until the node had nothing left to do."""
    while b'waggle_memory_used_bytes{use="indexes"} 0\n' not in node.call("GET", "/metrics", raw=True):
        time.sleep(0.2)
    time.sleep(0.5)
    began = time.perf_counter()
    answer = node.call("POST", path, body)
    answered = time.perf_counter()
    seal(node, "c")
    return answer, 1e3 * (answered - began), time.perf_counter() - began


def measure_wakes(node: Any, vectors: Any) -> dict[str, float]:
    node.command += ["--set", "tenancy.idle_hibernate_seconds=1"]
    node.restart()
    searches, counts, hits = [], [], 0
    for query, word in zip(vectors_of(ROUNDS, DIMENSION, 2), WORDS, strict=True):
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
    data = sum(write(node, f"s{n}", vectors_of(SMALL_ROWS, DIMENSION, n), n) for n in range(COLLECTIONS))
    compact(node)
    node.restart()
    before = heap_bytes(node)
    for n in range(COLLECTIONS):
        query = {"vector": packed(vectors_of(1, DIMENSION, n)[0]), "query": "water"}
        node.call("POST", f"/collections/s{n}/hybrid_search", query)
    time.sleep(rest_seconds)
    heap = heap_bytes(node) - before
    return {"heap_kib": heap / 1024 / COLLECTIONS, "heap_per_data": heap / data}


def main() -> None:
    report = Report("wake", f"{ROWS:,} chunks of {DIMENSION} dimensions with a text index, two cores")
    builds = {"this": harness.BUILD} | ({"base": base} if (base := os.environ.get("BENCH_BASE")) else {})
    vectors = vectors_of(ROWS, DIMENSION, 1)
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
