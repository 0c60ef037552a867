"""Who pays for an import, how fast it is alone and on a shared node, and the memory of one very large page.

BENCH_ROWS is the import's size. BENCH_BASE names another build directory to measure in the same run.
"""

import contextlib
import json
import os
import re
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import patch

import numpy
from many_tenants import ENVIRONMENT, OPERATOR
from support import harness
from support.report import Report

import tenants

ROWS = int(os.environ.get("BENCH_ROWS") or 100_000)
DIMENSION, BATCH, QUERIES = 128, 1000, 20
PAGE_ROWS, PAGE_DIMENSION = min(ROWS // 10, 1000), 15_000
IMPORTER = "11111111-1111-4111-8111-111111111111"


@contextlib.contextmanager
def hub_node() -> Iterator[Any]:
    seed = f"{harness.ROOT}/tools/mock-hub/example.yml"
    hub = harness.mock_hub("--seed-file", seed, "--service-key", tenants.SERVICE_KEY)
    with hub as (url, _), harness.data_directory() as root:
        settings = {**tenants.LIMITS, "hub.enabled": "true", "hub.api_url": url, "server.threads": 2}
        given = (f"{key}={value}" for key, value in settings.items())
        with harness.Node(root, *given, cores="0,1", environment=ENVIRONMENT, headers=tenants.key("acme")) as node:
            yield node


def bodies_of(vectors: Any, batch: int = BATCH) -> Iterator[str]:
    for first in range(0, len(vectors), batch):
        rows = enumerate(vectors[first : first + batch].tolist(), first)
        yield json.dumps({"points": [{"id": n, "vector": row, "payload": {"n": n}} for n, row in rows]})


def charged_seconds(node: Any) -> float:
    text = node.call("GET", "/metrics", raw=True, headers=OPERATOR).decode()
    return max(map(float, re.findall(rf'waggle_tenant_(?:work|cpu)_seconds_total{{.*{IMPORTER}"}} (\S+)', text)))


def measure_import(vectors: Any, bodies: list[str], shared: bool) -> dict[str, float]:
    with hub_node() as node:
        node.call("POST", "/collections", {"name": "c", "dimension": DIMENSION, "metric": "Euclidean"})
        began, cpu = time.perf_counter(), node.cpu_seconds()
        for body in bodies:
            if shared:
                node.call("GET", "/collections", headers=tenants.key("birch"))
            node.call("POST", "/collections/c/points", body)
        written = time.perf_counter() - began
        while not node.call("POST", "/collections/c/force-save")["flushed"]:
            pass
        indexed, cpu, charged = time.perf_counter() - began, node.cpu_seconds() - cpu, charged_seconds(node)
        hits = 0
        for query in vectors[:QUERIES]:
            truth = set(map(str, ((vectors - query) ** 2).sum(axis=1).argsort()[:10]))
            found = node.call("POST", "/collections/c/search", {"vector": query.tolist(), "limit": 10})
            hits += len(truth & {str(hit["id"]) for hit in found["results"]})
    figures = {"written_per_s": ROWS / written, "indexed_per_s": ROWS / indexed, "cpu_seconds": cpu}
    return {**figures, "share_charged": charged / cpu, "recall_at_10": hits / (10 * QUERIES)}


def measure_page() -> dict[str, float]:
    with hub_node() as node:
        node.call("POST", "/collections", {"name": "c", "dimension": PAGE_DIMENSION})
        vectors = numpy.random.default_rng(1).standard_normal((PAGE_ROWS, PAGE_DIMENSION)).round(6)
        for body in bodies_of(vectors, 100):
            node.call("POST", "/collections/c/points", body)
        node.restart()
        node.call("GET", "/collections/c/vectors?limit=1")
        process, before = Path(f"/proc/{node.process.pid}"), node.rss_mib()
        (process / "clear_refs").write_text("5")  # resets the peak
        page = node.call("GET", f"/collections/c/vectors?limit={PAGE_ROWS}", raw=True)
        peak = int(re.findall(r"VmHWM:\s+(\d+)", (process / "status").read_text())[0]) / 1024
    return {"page_mib": len(page) / 2**20, "extra_memory_mib": peak - before}


def main() -> None:
    report = Report("tenant_costs", f"An import of {ROWS:,} x {DIMENSION} in batches of {BATCH:,}, two cores")
    random = numpy.random.default_rng(1)
    vectors = (random.standard_normal((ROWS, 16)) @ random.standard_normal((16, DIMENSION))).round(4)
    bodies = list(bodies_of(vectors))
    builds = {"this build": harness.BUILD, "base": os.environ.get("BENCH_BASE")}
    for shared in (False, True, None):
        for name in filter(builds.get, builds):
            with patch.object(harness, "BUILD", builds[name]):
                if shared is None:
                    report.row(build=name, **measure_page())
                else:
                    report.row(build=name, shared=shared, **measure_import(vectors, bodies, shared))
    report.write()


if __name__ == "__main__":
    main()
