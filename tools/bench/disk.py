"""Disk space freed by deleting a collection, or nine tenths of its points: `./waggle bench disk`.

BENCH_ROWS is the collection's size. BENCH_BASE names another build directory to measure in the same run.
"""

import contextlib
import os
import time
from unittest.mock import patch

import numpy
from support import harness
from support.report import Report

ROWS = int(os.environ.get("BENCH_ROWS") or 32_000)
DIMENSION, BATCH, QUERIES, GOAL = 768, 500, 20, 0.9
WATCH_SECONDS = 60


def allocated_bytes(root: str) -> int:
    total = 0
    for directory, _, names in os.walk(root):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.stat(os.path.join(directory, name)).st_blocks * 512
    return total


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
            node.call("DELETE", "/collections/c")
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


def main() -> None:
    report = Report("disk", f"Until {GOAL:.0%} is freed, {WATCH_SECONDS} s at most: {ROWS:,} x {DIMENSION}")
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with patch.object(harness, "BUILD", build):
            for whole in (True, False):
                measure(report, name, whole)
    report.write()


if __name__ == "__main__":
    main()
