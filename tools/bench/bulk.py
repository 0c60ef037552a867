"""Memory of whole-collection writes, and how long they hold up another collection: `./waggle bench bulk`.

BENCH_ROWS is the size. BENCH_BASE names another build directory to measure in the same run.
"""

import os
import pathlib
import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
from unittest.mock import patch

import numpy
from support import harness
from support.datasets import DataSet
from support.report import Report

ROWS = int(os.environ.get("BENCH_ROWS") or 200_000)
DIMENSION, BATCH, QUERIES, PATH = 128, 1000, 50, "/collections/c"
REST = 25  # seconds until an idle node has returned its freed memory
# With a larger budget the allocator keeps freed pages, and a step could reuse them unseen.
BUDGET = "tenancy.memory_budget_mb=680"
MOST = {"must": [{"key": "share", "range": {"gte": 0.1}}]}


def anonymous_mib(node: Any) -> float:
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text("ascii")
    return int(status.split("RssAnon:")[1].split()[0]) / 1024


def longest_write_ms(node: Any, until: Future[Any]) -> float:
    longest = 0.0
    while not until.done():
        began = time.perf_counter()
        node.call("PUT", "/collections/other/points", {"points": [{"id": 1, "vector": [1, 0]}]})
        longest = max(longest, time.perf_counter() - began)
        time.sleep(0.01)
    return 1000 * longest


def measure(report: Report, build: str, node: Any, data: Any) -> None:
    def until_searchable(route: str, body: Any) -> Any:
        answer = node.call("POST", f"{PATH}/{route}", body)
        node.call("POST", f"{PATH}/search", {"vector": data.queries[0].tolist(), "limit": 1})
        return answer

    def step(name: str, route: str, body: Any = None, left: Any = None) -> Any:
        while not node.call("POST", f"{PATH}/force-save")["flushed"]:
            pass
        time.sleep(REST)
        steady = peak = anonymous_mib(node)
        began = time.perf_counter()
        with ThreadPoolExecutor() as pool:
            work = pool.submit(until_searchable, route, body)
            neighbour = pool.submit(longest_write_ms, node, work)
            while not work.done():
                peak = max(peak, anonymous_mib(node))
                time.sleep(0.002)
            seconds = time.perf_counter() - began
        answers = [node.call("POST", f"{PATH}/search", {"vector": one.tolist(), "limit": 10}) for one in data.queries]
        recall = data.recall([[int(hit["id"]) for hit in answer["results"]] for answer in answers], left)
        costs = {"seconds": seconds, "extra_mib": peak - steady, "longest_write_ms": neighbour.result()}
        report.row(build=build, step=name, **costs, recall_at_10=recall)
        return work.result()

    node.call("POST", "/collections", {"name": "other", "dimension": 2})
    node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "cosine"})
    for first in range(0, ROWS, BATCH):
        vectors = enumerate(data.rows[first : first + BATCH].tolist(), first)
        points = [{"id": n, "vector": vector, "payload": {"share": n % 10 / 10}} for n, vector in vectors]
        node.call("PUT", f"{PATH}/points", {"points": points})
    restore = f"snapshots/{step('snapshot', 'snapshot')['id']}/restore"
    step("restore, unchanged", restore)
    step("update by filter", "vectors/bulk_update_metadata", {"filter": MOST, "patch": {"seen": True}})
    step("restore after update", restore)
    step("delete by filter", "vectors/delete_by_filter", {"filter": MOST}, ("share", 0.1))
    step("restore after delete", restore)


def main() -> None:
    report = Report("bulk", f"Whole-collection writes on {ROWS:,} points of {DIMENSION} dimensions; filters match 90 %")
    rng = numpy.random.default_rng(1)
    vectors = rng.normal(size=(100, DIMENSION))[rng.integers(100, size=ROWS + QUERIES)]
    vectors += 0.5 * rng.normal(size=vectors.shape)
    vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
    data = DataSet("clusters", vectors[:ROWS], vectors[ROWS:])
    data.values["share"] = numpy.arange(ROWS) % 10 / 10
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with (
            patch.object(harness, "BUILD", build),
            harness.data_directory() as root,
            harness.Node(f"{root}/data", BUDGET, port=harness.free_port()) as node,
        ):
            measure(report, name, node, data)
    report.write(x="recall_at_10", y="seconds", line="step", panel="build")


if __name__ == "__main__":
    main()
