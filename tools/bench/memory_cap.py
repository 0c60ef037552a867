"""Tenants load and search four times the node's memory, beside a flood of large bodies: `./waggle bench memory_cap`.

The bench kills the node when its anonymous memory passes the cap, as the kernel would. Unlike a cgroup, that does not
limit the page cache. Sizes: BENCH_CAP_MIB (1024), BENCH_TENANTS (50), BENCH_ROWS of all tenants together (4 GiB),
BENCH_BODIES (48) of BENCH_BODY_MB (30). BENCH_BASE names another build directory to measure in the same run.
"""

import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import re
import threading
import time
import uuid
from typing import Any
from unittest.mock import patch

import numpy
from support import harness
from support.report import Report

DIMENSION, BATCH, QUERIES, PATIENCE_S = 768, 250, 10, 1800
CAP_MIB = int(os.environ.get("BENCH_CAP_MIB") or 1024)
TENANTS = int(os.environ.get("BENCH_TENANTS") or 50)
ROWS = int(os.environ.get("BENCH_ROWS") or 2**30 // DIMENSION) // TENANTS
BODIES = int(os.environ.get("BENCH_BODIES") or 48)
BODY_MB = int(os.environ.get("BENCH_BODY_MB") or 30)
SERVICE_KEY, SECRET = "bench-service-key", "inbound-secret-of-the-bench-0123456789"
ENVIRONMENT = {"HIVEHUB_SERVICE_API_KEY": SERVICE_KEY, "HIVEHUB_INBOUND_SERVICE_SECRET": SECRET}
OPERATOR = {"x-hivehub-service": SECRET}
SETTINGS = [
    "server.threads=2",
    "hub.enabled=true",
    "hub.paths.get_quota=",
    "hub.paths.get_user=",
    f"tenancy.memory_budget_mb={CAP_MIB * 2 // 3}",  # the default in a cgroup of that size
    f"quotas.defaults.vector_count={10**9}",
    f"quotas.defaults.storage_bytes={2**40}",
    *(f"rate_limiting.default_requests_per_{window}={10**9}" for window in ("minute", "hour", "day")),
]


def points_body(first: int, vectors: Any) -> bytes:
    points = [{"id": str(first + n), "vector": vector} for n, vector in enumerate(vectors.tolist())]
    return json.dumps({"points": points}, separators=(",", ":")).encode()


class Workload:
    """Every tenant has the same vectors, so that the client's time goes into sending them."""

    def __init__(self) -> None:
        random = numpy.random.default_rng(1)
        vectors = (random.normal(size=(ROWS + QUERIES, 16)) @ random.normal(size=(16, DIMENSION))).round(1)
        rows, queries = vectors[:ROWS], vectors[ROWS:]
        self.batches = [points_body(at, rows[at : at + BATCH]) for at in range(0, ROWS, BATCH)]
        self.queries = [json.dumps({"vector": q.tolist(), "include_vectors": False}).encode() for q in queries]
        self.nearest = [set(map(str, ((rows - q) ** 2).sum(axis=1).argsort()[:10])) for q in queries]
        row_bytes = len(points_body(0, random.normal(size=(1, DIMENSION)).round(7)))
        self.large = points_body(0, random.normal(size=(BODY_MB * 10**6 // row_bytes, DIMENSION)).round(7))


class Run:
    def __init__(self, node: Any, workload: Workload) -> None:
        self.node, self.workload = node, workload
        self.over = threading.Event()
        self.outcomes: list[str] = []
        self.peak_mib = 0.0

    def enforce_cap(self) -> None:
        status = pathlib.Path(f"/proc/{self.node.process.pid}/status")
        while not self.over.wait(0.005):
            found = re.search(r"RssAnon:\s+(\d+)", status.read_text())
            self.peak_mib = max(self.peak_mib, int(found[1]) / 1024 if found else 0)
            if not found or self.peak_mib > CAP_MIB:
                self.node.process.kill()
                self.node.process.wait()
                self.over.set()

    def call(self, tenant: int, path: str, body: bytes | None = None) -> Any:
        """Retries until it succeeds, and notes each outcome. None if the run ends first."""
        headers = {**OPERATOR, "x-hivehub-user-id": str(uuid.UUID(int=tenant + 1, version=4))}
        deadline = time.monotonic() + PATIENCE_S
        while not self.over.is_set() and time.monotonic() < deadline:
            try:
                with contextlib.closing(self.node.connect()) as connection:
                    with contextlib.suppress(BrokenPipeError, ConnectionResetError):  # a refusal may come early
                        connection.request("POST" if body else "GET", path, body, headers)
                    response = connection.getresponse()
                    answer = json.loads(response.read())
            except OSError, http.client.HTTPException:
                self.outcomes.append("disconnected")
            else:
                if response.status in (200, 201):
                    self.outcomes.append("200")
                    return answer
                self.outcomes.append(f"{response.status} {answer.get('code')}")
                if response.status in (400, 401, 403, 404):
                    raise RuntimeError(f"{path}: {answer}")
            self.over.wait(1)
        return None

    def flood(self) -> None:
        while not self.over.is_set():
            self.call(TENANTS, "/collections/c/points", self.workload.large)

    def load(self, tenant: int) -> int:
        """Returns how many points were acknowledged."""
        for n, batch in enumerate(self.workload.batches):
            if not self.call(tenant, "/collections/c/points", batch):
                return n * BATCH
            if n % 10 == 0:
                self.call(tenant, "/collections/c/search", self.workload.queries[0])
        return ROWS

    def recall(self, tenant: int) -> float:
        hits = 0
        for query, nearest in zip(self.workload.queries, self.workload.nearest, strict=True):
            if answer := self.call(tenant, "/collections/c/search", query):
                hits += len(nearest & {hit["id"] for hit in answer["results"]})
        return hits / (10 * QUERIES)


def measure(report: Any, build: str, node: Any, workload: Workload) -> None:
    run, began = Run(node, workload), time.monotonic()
    collection = json.dumps({"name": "c", "dimension": DIMENSION, "metric": "euclidean"}).encode()
    for tenant in range(TENANTS + 1):
        run.call(tenant, "/collections", collection)
    with concurrent.futures.ThreadPoolExecutor(1 + BODIES + TENANTS) as threads:
        background = [threads.submit(run.enforce_cap), *(threads.submit(run.flood) for _ in range(BODIES))]
        try:
            acknowledged = list(threads.map(run.load, range(TENANTS)))
            recall = sum(threads.map(run.recall, range(TENANTS))) / TENANTS
        finally:
            run.over.set()
    for task in background:
        task.result()
    seconds, survived = time.monotonic() - began, node.process.poll() is None
    node.process.kill()
    node.process.wait()
    node.start()
    stored = [Run(node, workload).call(tenant, "/collections/c")["vector_count"] for tenant in range(TENANTS)]
    report.row(
        build=build,
        survived="yes" if survived else "no",
        peak_mib=run.peak_mib,
        seconds=seconds,
        acknowledged=sum(acknowledged),
        lost=sum(max(0, wanted - found) for wanted, found in zip(acknowledged, stored, strict=True)),
        recall_at_10=recall,
    )
    for outcome in sorted(set(run.outcomes)):
        report.row(build=build, outcome=outcome, requests=run.outcomes.count(outcome))


def main() -> None:
    title = f"{TENANTS} tenants of {ROWS:,} x {DIMENSION} and {BODIES} bodies of {BODY_MB} MB in {CAP_MIB:,} MiB"
    report, workload = Report("memory_cap", title), Workload()
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with (
            harness.mock_hub("--service-key", SERVICE_KEY) as (url, _),
            harness.data_directory() as directory,
            patch.object(harness, "BUILD", build),
            harness.Node(
                directory, *SETTINGS, f"hub.api_url={url}", cores="0,1", environment=ENVIRONMENT, headers=OPERATOR
            ) as node,
        ):
            measure(report, name, node, workload)
    report.write()


if __name__ == "__main__":
    main()
