"""Idle tenants in a bucket: `./waggle bench offload`. It needs SeaweedFS, which `./waggle check --full` installs.

The bucket is behind a proxy that delays each request by 30 ms. BENCH_TENANTS (1000) have 2,000 x 384 each on three
nodes; one tenant has BENCH_ROWS (100000) x 768 on a single node.
"""

import contextlib
import importlib
import json
import os
import pathlib
import statistics
import time
from collections.abc import Iterator
from typing import Any

from many_tenants import ENVIRONMENT, OPERATOR, SETTINGS, acting, in_threads, tenant
from support import datasets, harness, pypi  # noqa: F401 - pypi puts the tests' helpers on the path
from support.engines import ids, packed
from support.report import Report

from cluster import three_nodes, wait_until

TENANTS = int(os.environ.get("BENCH_TENANTS", "1000"))
DELAY_SECONDS, SMALL_ROWS, FIRST_SEARCHES, LARGE_ROUNDS = 0.03, 2000, 30, 3


@contextlib.contextmanager
def deployment() -> Iterator[tuple[Any, list[str], dict[str, Any]]]:
    """The proxy, and the settings and other arguments of a node that offloads through it."""
    seaweed, proxies = importlib.import_module("seaweed"), importlib.import_module("bucket_proxy")
    if seaweed.program() is None:
        raise SystemExit("offload: SeaweedFS is not installed")
    with (
        harness.data_directory() as directory,
        harness.mock_hub("--service-key", ENVIRONMENT["HIVEHUB_SERVICE_API_KEY"]) as (hub, _),
        seaweed.Seaweed(pathlib.Path(directory, "seaweed"), volumes=400) as server,
        proxies.BucketProxy(server.wait_ready()) as proxy,
    ):
        proxy.delay = DELAY_SECONDS
        given = SETTINGS | proxy.settings() | {"hub.api_url": hub, "server.threads": 2}
        secret = importlib.import_module("s3_server").S3Server.environment
        settings = [f"{key}={value}" for key, value in given.items()]
        yield proxy, settings, {"environment": ENVIRONMENT | secret, "headers": OPERATOR}


def batches(rows: Any) -> list[str]:
    def point(n: int) -> dict[str, Any]:
        return {"id": n, "vector": packed(rows[n]), "payload": {"n": n, "note": f"{n:x} " * 60}}

    starts = range(0, len(rows), 500)
    return [json.dumps({"points": [point(n) for n in range(at, min(at + 500, len(rows)))]}) for at in starts]


def fill(node: Any, number: int, dimension: int, bodies: list[str]) -> None:
    node.call("POST", "/collections", {"name": "c", "dimension": dimension}, headers=acting(number))
    for body in bodies:
        while b'"error_type"' in node.call("POST", "/collections/c/points", body, raw=True, headers=acting(number)):
            time.sleep(0.2)


def move(node: Any, number: int, what: str) -> Any:
    while not (answer := node.call("POST", f"/hub/tenant/{tenant(number)}/{what}"))["done"]:
        pass
    return answer["collections"][0]


def first_search(node: Any, number: int, query: Any) -> tuple[float, list[int]]:
    began = time.perf_counter()
    body = {"vector": packed(query), "limit": datasets.K}
    found = ids(node.call("POST", "/collections/c/search", body, headers=acting(number)))
    return 1000 * (time.perf_counter() - began), found


def settled_bytes(directories: list[str]) -> list[float]:
    """When they have not shrunk for 45 s. Audit logs are left out."""

    def sizes() -> list[float]:
        audit = [pathlib.Path(one, "_node", "audit") for one in directories]
        logs = [harness.disk_mib(one) if one.exists() else 0 for one in audit]
        return [2**20 * (harness.disk_mib(one) - log) for one, log in zip(directories, logs, strict=True)]

    least, since = sizes(), time.monotonic()
    while time.monotonic() < since + 45:
        time.sleep(3)
        if sum(now := sizes()) < 0.98 * sum(least):
            least, since = now, time.monotonic()
    return sizes()


def small_tenants(report: Report) -> None:
    rows, queries = datasets.clustered(384, SMALL_ROWS)
    data = datasets.DataSet("small", rows[:SMALL_ROWS], queries)
    bodies = batches(data.rows)
    with deployment() as (proxy, settings, more), three_nodes(settings, **more) as (root, nodes):
        moved: list[Any] = []

        def work(lane: int) -> None:
            for number in range(lane, TENANTS, 4):
                fill(nodes[0], number, 384, bodies)
                moved.append(move(nodes[0], number, "offload"))

        in_threads(4, work)
        left = settled_bytes([f"{root}/n{node.number}" for node in nodes])
        report.row(
            tenants=sum(one["tier"] == "bucket" for one in moved),
            kib_left_per_tenant=max(left) / 1024 / TENANTS,
            bucket_per_billed=sum(proxy.objects().values()) / sum(one["storage_bytes"] for one in moved),
        )
        searches, onloads = [], []
        for number in range(min(FIRST_SEARCHES, TENANTS)):
            began = time.perf_counter()
            searches.append(first_search(nodes[0], number, data.queries[number]))
            move(nodes[0], number, "onload")
            onloads.append(time.perf_counter() - began)
        show_searches(report, "2,000 x 384", data, searches, onloads)


def large_tenant(report: Report) -> None:
    data = datasets.DataSet("large", *datasets.clustered(768))
    with (
        deployment() as (proxy, settings, more),
        harness.data_directory() as directory,
        harness.Node(directory, *settings, cores="0,1", **more) as node,
    ):
        fill(node, 0, 768, batches(data.rows))
        searches, onloads = [], []
        for query in data.queries[:LARGE_ROUNDS]:
            moved = move(node, 0, "offload")
            settled_bytes([directory])
            began = time.perf_counter()
            searches.append(first_search(node, 0, query))
            move(node, 0, "onload")
            onloads.append(time.perf_counter() - began)
            wait_until(lambda: not proxy.objects())
        report.note(f"the large tenant's object has {moved['object_bytes'] / moved['storage_bytes']:.2f} x its bytes")
        show_searches(report, f"{len(data.rows):,} x 768", data, searches, onloads)


def show_searches(
    report: Report, name: str, data: Any, searches: list[tuple[float, list[int]]], onloads: list[float]
) -> None:
    report.row(
        tenant=name,
        first_search_ms=statistics.median(ms for ms, _ in searches),
        slowest_ms=max(ms for ms, _ in searches),
        recall_at_10=data.recall([found for _, found in searches]),
        writable_after_s=statistics.median(onloads),
    )


def main() -> None:
    report = Report("offload", "Idle tenants in a bucket")
    if TENANTS:
        small_tenants(report)
    if os.environ.get("BENCH_ROWS") != "0":
        large_tenant(report)
    report.write()


if __name__ == "__main__":
    main()
