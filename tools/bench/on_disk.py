"""A collection of ten times the memory budget, plain and encrypted, beside two libraries: `./waggle bench on_disk`.

The machine would cache every file, so an engine's are evicted before each cold search, and the bytes that it reads from
the disk are counted. The budget is 288 MiB for each 1,000,000 x 768, also with BENCH_ROWS. BENCH_LIBRARIES names the
rivals; the default is `lancedb,qdrant-edge`.
"""

import contextlib
import os
import statistics
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import numpy
from support import datasets, harness
from support.disk_engines import Answer, Engine, Library, Node, Setting, evict, process_figure
from support.report import Report

QUERIES, TIMED_TO_CHOOSE = 200, 30
RECALLS = (0.95, 0.99)
EFFORTS = (10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640)
BUDGET_PER_VECTOR_BYTE = 288 * 2**20 / (1_000_000 * 768 * 4)


def read_mib(engine: Engine) -> float:
    return process_figure(engine.pid, "io", "read_bytes") / 2**20


def cold_search(engine: Engine, query: Any, setting: Setting) -> Answer:
    engine.evict()
    return engine.search(query, setting)


def median_ms(answers: Sequence[Answer]) -> float:
    return 1000 * statistics.median(one.seconds for one in answers)


def best_settings(engine: Engine, data: Any) -> dict[float, Setting]:
    """For each recall that it reaches, the setting whose cold search is the fastest."""
    queries = data.queries[:QUERIES]
    reached: dict[float, list[Setting]] = {}
    for oversampling in engine.oversamplings:
        open_recalls, before = list(RECALLS), []
        for effort in EFFORTS:
            setting = Setting(effort, oversampling)
            before.append(data.recall([engine.search(query, setting).rows for query in queries]))
            while open_recalls and before[-1] >= open_recalls[0]:
                reached.setdefault(open_recalls.pop(0), []).append(setting)
            has_stalled = effort > datasets.K * oversampling and len(before) > 2 and before[-1] <= before[-3] + 0.001
            if not open_recalls or has_stalled:
                break

    def cost(setting: Setting) -> float:
        return median_ms([cold_search(engine, query, setting) for query in data.queries[-TIMED_TO_CHOOSE:]])

    return {recall: min(settings, key=cost) for recall, settings in reached.items()}


def compare(report: Report, data: Any, aim: str, settings: dict[Engine, Setting]) -> None:
    """Each query goes to the engines in turn: first cold, and in a later pass with their files cached."""
    queries = data.queries[:QUERIES]
    for engine, setting in settings.items():  # Its own cache shall hold other queries' blocks.
        for query in data.queries[QUERIES : 2 * QUERIES]:
            engine.search(query, setting)
    before = {engine: read_mib(engine) for engine in settings}
    cold = [[cold_search(engine, query, setting) for engine, setting in settings.items()] for query in queries]
    read = {engine: read_mib(engine) - before[engine] for engine in settings}
    for _ in range(2):
        warm = [[engine.search(query, setting) for engine, setting in settings.items()] for query in queries]
    for n, (engine, setting) in enumerate(settings.items()):
        answers = [turn[n] for turn in cold]
        report.row(
            aim=aim,
            engine=engine.name,
            effort=setting.effort,
            oversampling=setting.oversampling,
            recall_at_10=data.recall([one.rows for one in answers]),
            cold_read_mib=read[engine] / len(queries),
            cold_ms=median_ms(answers),
            cold_cpu_ms=1000 * statistics.mean(one.cpu_seconds for one in answers),
            cached_ms=median_ms([turn[n] for turn in warm]),
        )


def wake(report: Report, engine: Engine, query: Any) -> None:
    os.sync()
    evict(engine.directory.rglob("*"))
    is_node = isinstance(engine, Node)
    files = list(engine.directory.rglob("*.segment" if is_node else "*"))
    engine.open()
    engine.search(query, Setting() if is_node else Setting(20, 4))
    report.row(
        engine=engine.name,
        disk_mib=harness.disk_mib(engine.directory),
        opening_reads_percent=100 * read_mib(engine) * 2**20 / sum(file.stat().st_size for file in files),
        heap_mib=process_figure(engine.pid, "status", "RssAnon") / 1024,
    )


def measure(report: Report, data: Any, directory: Path, stack: contextlib.ExitStack) -> None:
    budget_mib = round(data.rows.nbytes * BUDGET_PER_VECTOR_BYTE / 2**20)
    report.note(f"{data.name}: {len(data.rows):,} points in a budget of {budget_mib} MiB")
    nodes: list[Engine] = [Node(directory, data.rows.shape[1], budget_mib, encrypted) for encrypted in (False, True)]
    names = filter(None, os.environ.get("BENCH_LIBRARIES", "lancedb,qdrant-edge").split(","))
    engines = [*nodes, *(Library(directory, name) for name in names)]
    numpy.save(directory / "rows.npy", data.rows)

    for engine in engines:
        stack.callback(engine.close)
    with ThreadPoolExecutor(len(engines)) as all_at_once:
        list(all_at_once.map(lambda engine: engine.fill(directory / "rows.npy"), engines))
    for engine in engines:
        wake(report, engine, data.queries[-1])
    compare(report, data, "default", dict.fromkeys(nodes, Setting()))
    best = {engine: best_settings(engine, data) for engine in engines}
    for recall in RECALLS:
        compare(report, data, f"recall {recall}", {one: best[one][recall] for one in engines if recall in best[one]})


def main() -> None:
    report = Report("on_disk", "A collection of ten times the memory budget")
    for data in datasets.chosen(("million-768",)):
        with harness.data_directory() as directory, contextlib.ExitStack() as stack:
            measure(report, data, Path(directory), stack)
    report.write()


if __name__ == "__main__":
    main()
