"""The continuous archive: `./waggle bench archive`. It needs SeaweedFS, which `./waggle check --full` installs.

Three encrypted nodes have BENCH_TENANTS (1000) tenants with each of BENCH_POINTS (50,500) x 384. Three more, without an
archive, take the same requests in turn. Then the first are killed under writes, and three empty nodes are restored.
"""

import contextlib
import importlib
import os
import pathlib
import secrets
import threading
import time
from collections.abc import Callable
from typing import Any

from many_tenants import acting, in_threads, tenant
from offload import TENANTS, batches, deployment, fill
from support import datasets, harness
from support.engines import packed
from support.report import Report

from cluster import three_nodes, wait_until

ROWS = [int(rows) for rows in os.environ.get("BENCH_POINTS", "50,500").split(",")]
DIMENSION, WRITERS, WRITES, WRITES_PER_SECOND, IDLE_SECONDS = 384, 4, 3000, 100, 20


class Writes:
    """Two points each, to one tenant after another, at a fixed rate."""

    def __init__(self, vectors: Any) -> None:
        self.vectors = [packed(vector) for vector in vectors]
        self.acknowledged: dict[int, float] = {}

    def send(self, clusters: list[list[Any]], numbers: range) -> None:
        """Only the first cluster's acknowledgements are noted."""
        began = time.monotonic()

        def work(lane: int) -> None:
            nodes = [cluster[lane % len(cluster)] for cluster in clusters]
            connections = [node.connect() for node in nodes]
            with contextlib.suppress(OSError):
                for number in numbers[lane::WRITERS]:
                    time.sleep(max(0.0, began + (number - numbers.start) / WRITES_PER_SECOND - time.monotonic()))
                    pair = zip("ab", self.vectors[2 * number : 2 * number + 2], strict=True)
                    body = {"points": [{"id": f"{number}{half}", "vector": vector} for half, vector in pair]}
                    headers = acting(number % TENANTS)
                    for node, connection in zip(nodes, connections, strict=True):
                        answer = node.call("POST", "/collections/c/points", body, True, connection, headers)
                        if node is nodes[0] and b'"error_type"' not in answer:
                            self.acknowledged[number] = time.time()

        in_threads(WRITERS, work)


def wait_until_archived(nodes: list[Any]) -> None:
    began = time.time()

    def has_all(node: Any) -> bool:
        asked, status = time.time(), node.call("GET", "/cluster/archive")
        return bool(asked - status["age_seconds"] > began)

    while not all(map(has_all, nodes)):
        time.sleep(0.5)


def compare_cpu(clusters: list[list[Any]], work: Callable[[], None]) -> str:
    """The seconds of each cluster, until the first one's archive has the writes."""

    def spent() -> list[float]:
        return [sum(node.cpu_seconds() for node in nodes) for nodes in clusters]

    before = spent()
    work()
    time.sleep(10)  # for the indexes
    wait_until_archived(clusters[0])
    archived, plain = (end - start for end, start in zip(spent(), before, strict=True))
    return f"{plain:.1f} + {100 * (archived / plain - 1):.0f} %"


def cost_of_writes(clusters: list[list[Any]], bodies: list[str], writes: Writes) -> tuple[str, str]:
    def load(lane: int) -> None:
        for number in range(lane, TENANTS, WRITERS):
            for nodes in clusters if number // WRITERS % 2 else reversed(clusters):
                fill(nodes[lane % len(nodes)], number, DIMENSION, bodies)

    imported = compare_cpu(clusters, lambda: in_threads(WRITERS, load))
    return imported, compare_cpu(clusters, lambda: writes.send(clusters, range(WRITES)))


def kill_under_writes(nodes: list[Any], writes: Writes) -> float:
    writer = threading.Thread(target=writes.send, args=([nodes], range(WRITES, 2 * WRITES)))
    writer.start()
    time.sleep(0.6 * WRITES / WRITES_PER_SECOND)
    for node in nodes:
        node.process.kill()
    killed = time.time()
    for node in nodes:
        node.process.wait()
    writer.join()
    return killed


def restore(nodes: list[Any], query: Any) -> tuple[float, float]:
    """The seconds until the last tenant by id answers a search, and until all are back."""
    began = time.monotonic()
    nodes[0].call("POST", "/cluster/archive/restore")
    search = {"vector": packed(query), "limit": 1}
    while b'"score"' not in nodes[0].call("POST", "/collections/c/search", search, True, headers=acting(TENANTS - 1)):
        time.sleep(0.05)
    first = time.monotonic() - began
    while (state := nodes[0].call("GET", "/cluster/archive")["restore"])["running"]:
        time.sleep(0.5)
    if state["failed"] or state["damaged_objects"]:
        raise SystemExit(f"archive: the restore is incomplete: {state}")
    return first, time.monotonic() - began


def stored_ids(node: Any, number: int) -> set[str]:
    path = "/collections/c/vectors?limit=1000"
    return {str(one["id"]) for one in node.call("GET", path, headers=acting(number))["vectors"]}


def measure(report: Report, rows: int, key_file: pathlib.Path) -> None:
    vectors, queries = datasets.clustered(DIMENSION, rows + 4 * WRITES)
    bodies = batches(vectors[:rows])
    with deployment() as (proxy, given, more):
        plain = [one for one in given if not one.startswith("offload.")]
        plain += ["tenancy.encryption.enabled=true", f"tenancy.encryption.key_file={key_file}"]
        bucket = importlib.import_module("archive_steps").archive_settings(proxy.port)
        archived = plain + [f"{key}={value}" for key, value in bucket.items()]
        writes = Writes(vectors[rows:])
        with three_nodes(archived, **more) as (_, nodes):
            with three_nodes(plain, **more) as (_, others):
                cost = cost_of_writes([nodes, others], bodies, writes)
            proxy.requests.clear()
            time.sleep(IDLE_SECONDS)
            idle = [path for _, path in proxy.requests if "/checkpoints/" in path or "/log/" in path]
            stats = [nodes[0].call("GET", f"/hub/tenant/{tenant(number)}/stats") for number in range(TENANTS)]
            billed = sum(one["quota"]["storage"]["used"] for one in stats)
            report.row(
                rows=rows,
                billed_mib=billed / 2**20,
                import_cpu_s=cost[0],
                writes_cpu_s=cost[1],
                idle_requests=len(idle),
                bucket_per_billed=sum(proxy.files().values()) / billed,
            )
            killed = kill_under_writes(nodes, writes)
        with three_nodes(archived, **more) as (_, nodes):
            wait_until(lambda: nodes[0].call("GET", "/cluster/archive")["state"] == "foreign")
            first, everyone = restore(nodes, queries[0])
            stored = [stored_ids(nodes[0], number) for number in range(TENANTS)]
    halves = {n: sum(f"{n}{half}" in stored[n % TENANTS] for half in "ab") for n in range(2 * WRITES)}
    report.row(
        rows=rows,
        first_tenant_s=first,
        all_tenants_s=everyone,
        oldest_lost_write_s=max((killed - at for n, at in writes.acknowledged.items() if halves[n] < 2), default=0.0),
        half_writes=sum(count == 1 for count in halves.values()),
        imported_points_lost=sum(str(n) not in ids for ids in stored for n in range(rows)),
    )


def main() -> None:
    report = Report("archive", "The continuous archive")
    with harness.data_directory() as directory:
        key_file = pathlib.Path(directory, "master.key")
        key_file.touch(mode=0o600)
        key_file.write_text(secrets.token_hex(32))
        for rows in ROWS:
            measure(report, rows, key_file)
    report.write()


if __name__ == "__main__":
    main()
