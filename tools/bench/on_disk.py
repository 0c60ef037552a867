"""A collection of ten times the memory budget, plain and encrypted: `./waggle bench on_disk`.

The machine would cache every file, so the node's are evicted before each search, and the bytes that it reads from the
disk are counted. The budget is 288 MiB for each 1,000,000 x 768, also with BENCH_ROWS.
"""

import os
import pathlib
import re
import secrets
import statistics
import time
from typing import Any

from support import datasets, harness
from support.engines import Waggle, ids, packed
from support.report import Report

QUERIES = 200
BUDGET_PER_VECTOR_BYTE = 288 * 2**20 / (1_000_000 * 768 * 4)


def evict(directory: pathlib.Path) -> None:
    for path in directory.rglob("*"):
        try:
            descriptor = os.open(path, os.O_RDONLY)
        except FileNotFoundError:
            continue
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)


def process_figure(pid: int, file: str, name: str) -> int:
    found = re.search(rf"^{name}:\s+(\d+)", pathlib.Path(f"/proc/{pid}/{file}").read_text(), re.MULTILINE)
    return int(found[1]) if found else 0


def search(node: Any, queries: Any, evicted: pathlib.Path | None) -> tuple[list[list[int]], dict[str, float]]:
    """The ids for each query, and what one search costs."""
    connection, found, seconds = node.connect(), [], []
    read, cpu = process_figure(node.process.pid, "io", "read_bytes"), node.cpu_seconds()
    for query in queries:
        if evicted:
            evict(evicted)
        began = time.perf_counter()
        body = {"vector": packed(query), "limit": datasets.K, "include_vectors": False}
        found.append(ids(node.call("POST", "/collections/c/search", body, connection=connection)))
        seconds.append(time.perf_counter() - began)
    return found, {
        "read_mib": (process_figure(node.process.pid, "io", "read_bytes") - read) / 2**20 / len(queries),
        "cpu_ms": 1000 * (node.cpu_seconds() - cpu) / len(queries),
        "median_ms": 1000 * statistics.median(seconds),
    }


def measure(report: Any, engine: Any, data: Any) -> None:
    import_seconds = engine.fill(data)
    node, directory = engine.node, pathlib.Path(engine.directory, "data")
    node.stop()
    os.sync()
    evict(directory)
    files = list(directory.glob("*-*/*/*/*.segment"))
    node.start()
    _, first = search(node, data.queries[-1:], None)
    report.row(
        engine=engine.name,
        import_s=import_seconds,
        segments=len(files),
        opening_reads_percent=100 * first["read_mib"] * 2**20 / sum(file.stat().st_size for file in files),
        first_search_ms=first["median_ms"],
        heap_mib=process_figure(node.process.pid, "status", "RssAnon") / 1024,
    )
    for cache, evicted in (("evicted", directory), ("filled", None)):
        if not evicted:
            search(node, data.queries[:QUERIES], None)
        found, costs = search(node, data.queries[:QUERIES], evicted)
        report.row(engine=engine.name, page_cache=cache, recall_at_10=data.recall(found), **costs)


def main() -> None:
    report = Report("on_disk", "A collection of ten times the memory budget")
    for data in datasets.chosen(("million-768",)):
        budget_mib = round(data.rows.nbytes * BUDGET_PER_VECTOR_BYTE / 2**20)
        report.note(f"{data.name}: {len(data.rows):,} points in a budget of {budget_mib} MiB")
        for name in ("waggle", "waggle, encrypted"):
            with harness.data_directory() as directory:
                settings = ["server.threads=2", f"tenancy.memory_budget_mb={budget_mib}"]
                if name.endswith("encrypted"):
                    key = pathlib.Path(directory, "master.key")
                    key.touch(mode=0o600)
                    key.write_text(secrets.token_hex(32))
                    settings += ["tenancy.encryption.enabled=true", f"tenancy.encryption.key_file={key}"]
                    settings += ["hub.tenant_isolation=storage"]
                engine = Waggle(directory, name, settings, cores="0,1", on_disk=True)
                try:
                    measure(report, engine, data)
                finally:
                    engine.close()
    report.write()


if __name__ == "__main__":
    main()
