#!/usr/bin/env python3
"""Three nodes, the leader killed: how soon searches have their recall and latency again. `./waggle bench failover`.

BENCH_ROWS (1,000,000) is the number of points. BENCH_BASE names another build directory to measure in the same run.
BENCH_PATIENCE (60) is the number of seconds after which a cluster counts as not recovered."""

import json
import os
import re
import statistics
import subprocess
import time
from typing import Any
from unittest.mock import patch

from support import datasets, harness
from support.report import Report

from cluster import three_nodes, wait_until

ROWS = int(os.environ.get("BENCH_ROWS", "1000000"))
PATIENCE = float(os.environ.get("BENCH_PATIENCE", "60"))
DIMENSION, QUERIES = 128, 200
RECALL_MIN, SLOWDOWN_MAX = 0.99, 2


def search_round(node: Any, data: Any, deadline: float) -> tuple[float, float]:
    """Recall and median milliseconds of the same queries. A failed search finds nothing."""
    connection = node.connect()
    found: list[list[int]] = []
    times = []
    for query in data.queries:
        body = json.dumps({"vector": query.tolist(), "limit": datasets.K, "include_vectors": False})
        began = time.monotonic()
        answer = node.call("POST", "/collections/c/search", body, raw=True, connection=connection)
        times.append(time.monotonic() - began)
        found.append([int(hit["id"]) for hit in json.loads(answer).get("results", [])])
        if time.monotonic() > deadline:
            break
    connection.close()
    return data.recall(found), 1000 * statistics.median(times)


def is_warm(node: Any) -> bool:
    """Also true of a build that has no segment transfer."""
    text = node.call("GET", "/metrics", raw=True).decode()
    sealed = re.findall(r'^waggle_index_points\{kind="sealed"\} (\S+)', text, re.M)
    return "waggle_segment_transfer" not in text or float(sealed[0]) == ROWS


def measure(data: Any) -> dict[str, Any]:
    with three_nodes(settings=("cluster.groups=1",)) as (root, nodes):
        nodes[0].call("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "cosine"})
        client = [harness.program("wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{nodes[0].port}"]
        command = [*client, "import", data.file(root), "--collection", "c", "--start-id", "0"]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        wait_until(lambda: nodes[0].call("POST", "/collections/c/force-save")["flushed"], 7200)
        warm_s = wait_until(lambda: all(is_warm(node) for node in nodes), 600)
        leader = next(node for node in nodes if node.leads())
        # The automatic `ef` settles meanwhile.
        settled = time.monotonic() + 4 * harness.SECONDS
        while time.monotonic() < settled:
            search_round(leader, data, settled)
        recall_before, p50_before = search_round(leader, data, time.monotonic() + PATIENCE)

        killed = time.monotonic()
        leader.process.kill()
        leader.process.wait()
        others = [node for node in nodes if node is not leader]
        wait_until(lambda: any(node.leads() for node in others))
        elected_s = time.monotonic() - killed
        leader = next(node for node in others if node.leads())
        first_round: dict[str, float] = {}
        while True:
            # With its own deadline: the recall of a round that is cut short is that of other queries.
            recall, p50 = search_round(leader, data, time.monotonic() + PATIENCE)
            seconds = time.monotonic() - killed
            first_round = first_round or {"first_round_s": seconds, "first_recall": recall, "first_p50_ms": p50}
            recovered = recall >= RECALL_MIN and p50 <= SLOWDOWN_MAX * p50_before
            if recovered or seconds > PATIENCE:
                break
        return {
            "warm_s": warm_s,
            "recall_before": recall_before,
            "p50_before_ms": p50_before,
            "elected_s": elected_s,
            **first_round,
            "recovered": "yes" if recovered else "no",
            "after_s": seconds,
            "recall_at_10": recall,
            "p50_ms": p50,
        }


def main() -> None:
    report = Report("failover", f"Searches after the leader is killed: {ROWS:,} x {DIMENSION} on three nodes")
    with patch.object(datasets, "ROWS", ROWS):
        rows, queries = datasets.clustered(DIMENSION)
    data = datasets.DataSet("clustered", rows, queries[:QUERIES])
    del rows
    data.last_of_truth(None)
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if build:
            with patch.object(harness, "BUILD", build):
                report.row(build=name, **measure(data))
    report.note(f"Recovered: a round of {QUERIES} searches ended at recall {RECALL_MIN}, within {SLOWDOWN_MAX} x p50")
    report.write()


if __name__ == "__main__":
    main()
