"""Disk space freed by deleting a collection, or nine tenths of its points: `./waggle bench disk`.

Also counts the elections that large batches cause on three nodes with the default election timeout.
BENCH_ROWS is the collection's size, and BENCH_BATCH_ROWS a batch's (10,000, which is 102 MB of JSON).
BENCH_BASE names another build directory to measure in the same run.
"""

import contextlib
import os
import re
import time
from typing import Any
from unittest.mock import patch

import numpy
from support import harness
from support.report import Report

from cluster import three_nodes, wait_until

ROWS = int(os.environ.get("BENCH_ROWS") or 32_000)
DIMENSION, BATCH, QUERIES, GOAL = 768, 500, 20, 0.9
WATCH_SECONDS = 60
LARGE_ROWS = int(os.environ.get("BENCH_BATCH_ROWS") or 10_000)
LARGE_DIMENSION, LARGE_TRIES = 1280, 4


def allocated_bytes(root: str) -> int:
    blocks = {}  # by inode, so that hard links count once
    for directory, _, names in os.walk(root):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                status = os.stat(os.path.join(directory, name))
                blocks[status.st_ino] = status.st_blocks
    return 512 * sum(blocks.values())


def measure(report: Report, build: str, whole: bool) -> None:
    vectors = numpy.random.default_rng(1).standard_normal((ROWS, DIMENSION)).round(6)
    with harness.data_directory() as root, harness.Node(root) as node:
        node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "Euclidean"})
        empty = allocated_bytes(root)
        batches = [range(first, min(first + BATCH, ROWS)) for first in range(0, ROWS, BATCH)]
        for ids in batches:
            node.call(
                "POST",
                "/collections/c/points",
                {"points": [{"id": f"p{i}", "vector": vectors[i].tolist()} for i in ids]},
            )
        while not node.call("POST", "/collections/c/force-save")["flushed"]:
            pass
        full = allocated_bytes(root)
        if whole:
            node.call("DELETE", "/collections/c?purge=true")
        else:
            for ids in batches:
                node.call("POST", "/batch_delete", {"collection": "c", "ids": [f"p{i}" for i in ids if i % 10]})
        deleted = (full - empty) * (1 if whole else 0.9)
        began = time.monotonic()
        while (freed := full - allocated_bytes(root)) < GOAL * deleted and time.monotonic() - began < WATCH_SECONDS:
            time.sleep(0.5)
        row = {"deleted_mib": deleted / 2**20, "share_freed": freed / deleted, "seconds": time.monotonic() - began}
        if not whole:
            hits = 0
            for query in vectors[:QUERIES]:
                truth = {f"p{10 * i}" for i in ((vectors[::10] - query) ** 2).sum(axis=1).argsort()[:10]}
                found = node.call("POST", "/collections/c/search", {"vector": query.tolist(), "limit": 10})
                hits += len(truth & {hit["id"] for hit in found["results"]})
            row["recall_at_10"] = hits / (10 * QUERIES)
        report.row(build=build, deleted="the collection" if whole else "9 of 10 points", **row)


def newest_term(nodes: list[Any]) -> int:
    texts = (node.call("GET", "/metrics", raw=True).decode() for node in nodes)
    return max(int(re.findall(r"^waggle_raft_term (\d+)", text, re.M)[0]) for text in texts)


def large_body() -> str:
    """Eight bytes per number."""
    digits = numpy.random.default_rng(1).integers(10_000, 100_000, (LARGE_ROWS, LARGE_DIMENSION))
    vectors = (",0.".join(map(str, row.tolist())) for row in digits)
    return '{"points":[' + ",".join(f'{{"id":"p{i}","vector":[0.{v}]}}' for i, v in enumerate(vectors)) + "]}"


def send_large_batch(body: str) -> tuple[bool, int, float]:
    """To a new cluster: whether it was acknowledged, the elections until all nodes had it, and its latency."""
    with three_nodes(settings=("cluster.groups=1",)) as (_, nodes):
        nodes[0].call("POST", "/collections", {"name": "c", "dimension": LARGE_DIMENSION, "metric": "Euclidean"})
        leader = next(node for node in nodes if node.leads())
        term, began = newest_term(nodes), time.monotonic()
        with contextlib.closing(leader.connect()) as connection:
            connection.request("POST", "/collections/c/points", body)
            response = connection.getresponse()
            response.read()
        seconds = time.monotonic() - began
        if response.status == 200:
            last = f"/collections/c/vectors/p{LARGE_ROWS - 1}?consistency=eventual"
            wait_until(lambda: all(b'"vector":' in node.call("GET", last, raw=True) for node in nodes))
        return response.status == 200, newest_term(nodes) - term, seconds


def measure_large_batches(report: Report, build: str) -> None:
    body = large_body()
    written, elections, seconds = zip(*(send_large_batch(body) for _ in range(LARGE_TRIES)), strict=True)
    report.row(
        build=build,
        batch_mb=len(body) / 1e6,
        tries=LARGE_TRIES,
        written=sum(written),
        elections=sum(elections),
        slowest_s=max(seconds),
    )


def main() -> None:
    report = Report("disk", f"Until {GOAL:.0%} is freed, {WATCH_SECONDS} s at most: {ROWS:,} x {DIMENSION}")
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with patch.object(harness, "BUILD", build):
            for whole in (True, False):
                measure(report, name, whole)
            measure_large_batches(report, name)
    report.write()


if __name__ == "__main__":
    main()
