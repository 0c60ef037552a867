"""CPU of whole-collection work at two sizes, a factor of ten apart: `./waggle bench growth`.

BENCH_ROWS is the larger size. BENCH_BASE names another build directory to measure in the same run.
"""

import contextlib
import json
import os
import re
import time
import urllib.parse
from collections.abc import Callable
from typing import Any
from unittest.mock import patch

import numpy
from support import harness
from support.datasets import DataSet
from support.idle import wait_until_idle
from support.report import Report

ROWS = int(os.environ.get("BENCH_ROWS") or 1_000_000)
DIMENSION, PAGE, QUERIES, GROWTH_MAX = 32, 1000, 100, 12
# The compaction that stores vectors once (ADR 0084) starts some seconds after the last build. It counts for the import.
STORED_ONCE_BYTES_MIN = 8 << 20
NATIVE, QDRANT = "/collections/c", "/qdrant/collections/c/points"


def first_groups(groups: int) -> dict[str, Any]:
    """Matches that many percent of the points."""
    return {"must": [{"key": "group", "range": {"lt": groups}}]}


class Workload:
    """One collection on one node. Every step checks its result."""

    def __init__(self, node: Any, rows: int) -> None:
        self.node, self.rows = node, rows
        rng = numpy.random.default_rng(1)
        vectors = rng.normal(size=(100, DIMENSION))[rng.integers(100, size=rows + QUERIES)]
        vectors += 0.5 * rng.normal(size=vectors.shape)
        vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
        self.data = DataSet("clusters", vectors[:rows], vectors[rows:])

    def payload(self, n: int) -> dict[str, int]:
        """Ranks are distinct, and not in the order of writing."""
        return {"group": n % 100, "rank": n * 2654435761 % 2**32}

    def matches(self, groups: int) -> int:
        return self.rows // 100 * groups + min(self.rows % 100, groups)

    def settle(self) -> None:
        """Waits for the builds and compactions that a step has caused, so that they count for that step."""
        while not self.node.call("POST", f"{NATIVE}/force-save")["flushed"]:
            pass
        before = -1.0
        while (now := self.node.cpu_seconds()) - before > 0.02:
            before = now
            time.sleep(0.25)

    def load(self) -> None:
        self.node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "cosine"})
        for first in range(0, self.rows, PAGE):
            vectors = enumerate(self.data.rows[first : first + PAGE].tolist(), first)
            points = [{"id": n, "vector": vector, "payload": self.payload(n)} for n, vector in vectors]
            self.node.call("PUT", f"{NATIVE}/points", {"points": points})
        self.settle()
        if 4 * DIMENSION * self.rows >= STORED_ONCE_BYTES_MIN:
            wait_until_idle([self.node])

    def search(self, query: Any) -> list[int]:
        answer = self.node.call("POST", f"{NATIVE}/search", {"vector": query.tolist(), "limit": 10})
        return [int(hit["id"]) for hit in answer["results"]]

    def scroll(self, groups: int | None) -> None:
        body: dict[str, Any] = {"limit": PAGE, "filter": first_groups(groups) if groups else None}
        seen = 0
        with contextlib.closing(self.node.connect()) as connection:
            while body.get("offset", 0) is not None:
                page = self.node.call("POST", f"{QDRANT}/scroll", body, connection=connection)["result"]
                seen += len(page["points"])
                body["offset"] = page["next_page_offset"]
        assert seen == self.matches(groups or 100)

    def scroll_by_rank(self) -> None:
        body: dict[str, Any] = {"limit": PAGE, "order_by": {"key": "rank"}}
        seen = 0
        with contextlib.closing(self.node.connect()) as connection:
            while points := self.node.call("POST", f"{QDRANT}/scroll", body, connection=connection)["result"]["points"]:
                seen += len(points)
                body["order_by"]["start_from"] = points[-1]["order_value"] + 1
        assert seen == self.rows

    def list_points(self, groups: int | None) -> None:
        path = f"{NATIVE}/vectors?limit={PAGE}&include_vectors=false"
        if groups:
            path += "&filter=" + urllib.parse.quote(json.dumps(first_groups(groups)))
        seen, cursor = 0, ""
        with contextlib.closing(self.node.connect()) as connection:
            while cursor is not None:
                page = self.node.call("GET", f"{path}&cursor={cursor}", connection=connection)
                seen += len(page["vectors"])
                cursor = page.get("next_cursor")
        assert seen == self.matches(groups or 100)

    def count(self) -> None:
        """The filters differ, so no cached result answers. The first also builds the payload index."""
        for groups in range(1, 100, 2):
            answer = self.node.call("POST", f"{QDRANT}/count", {"filter": first_groups(groups), "exact": True})
            assert answer["result"]["count"] == self.matches(groups)

    def backup(self) -> None:
        made = self.node.call("POST", "/hub/backups", {"name": "bench"})["backup"]
        while made["status"] == "creating":
            time.sleep(0.2)
            made = self.node.call("GET", f"/hub/backups/{made['id']}")["backup"]
        assert made["vector_count"] == self.rows

    def snapshot(self) -> None:
        self.node.call("POST", f"{NATIVE}/snapshot")
        self.settle()

    def delete(self) -> None:
        answer = self.node.call("POST", f"{NATIVE}/vectors/delete_by_filter", {"filter": first_groups(20)})
        assert answer["deleted"] == self.matches(20)
        self.settle()


def measure(rows: int) -> tuple[dict[str, float], float]:
    """The node's CPU seconds for each step, and recall@10 after the restart."""
    with harness.data_directory() as root, harness.Node(f"{root}/data", port=harness.free_port()) as node:
        work = Workload(node, rows)

        def cpu_of(step: Callable[[], None]) -> float:
            before = node.cpu_seconds()
            step()
            return float(node.cpu_seconds() - before)

        cpu = {"import": cpu_of(work.load)}
        metrics = node.call("GET", "/metrics", raw=True).decode()
        (builds,) = re.findall(r'waggle_class_cpu_seconds_total{class="build"} (\S+)', metrics)
        cpu["import, without builds"] = cpu["import"] - float(builds)
        node.restart()
        work.search(work.data.queries[0])
        work.settle()
        cpu["restart"] = node.cpu_seconds()
        cpu["filtered count"] = cpu_of(work.count)
        cpu["scroll"] = cpu_of(lambda: work.scroll(None))
        cpu["filtered scroll"] = cpu_of(lambda: work.scroll(50))
        cpu["scroll with order_by"] = cpu_of(work.scroll_by_rank)
        cpu["native pages"] = cpu_of(lambda: work.list_points(None))
        cpu["filtered native pages"] = cpu_of(lambda: work.list_points(50))
        recall = work.data.recall([work.search(query) for query in work.data.queries])
        work.settle()
        cpu["backup"] = cpu_of(work.backup)
        cpu["snapshot"] = cpu_of(work.snapshot)
        cpu["delete by filter"] = cpu_of(work.delete)
        return cpu, recall


def main() -> None:
    report = Report("growth", f"CPU seconds at {ROWS // 10:,} and {ROWS:,} points of {DIMENSION} dimensions, one core")
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with patch.object(harness, "BUILD", build):
            (small, small_recall), (large, large_recall) = measure(ROWS // 10), measure(ROWS)
        for step, seconds in small.items():
            report.row(build=name, step=step, small_s=seconds, large_s=large[step], growth=large[step] / seconds)
        report.row(build=name, points=ROWS // 10, recall_at_10=small_recall)
        report.row(build=name, points=ROWS, recall_at_10=large_recall)
        above = [step for step, seconds in small.items() if large[step] > GROWTH_MAX * seconds]
        report.note(f"{name}, above {GROWTH_MAX} x: {'; '.join(above) or 'none'}")
    report.write()


if __name__ == "__main__":
    main()
