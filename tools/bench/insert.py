#!/usr/bin/env python3
"""Durable inserts over HTTP until the graph finds them, beside the time in which libraries build theirs from memory, and with --peers
beside other databases; then how late searches are answered while points keep coming. `./waggle bench insert`."""
import threading
import time

from support import datasets, peers
from support.engines import Library, Waggle, filled, ids, libraries
from support.harness import SECONDS, data_directory
from support.report import Report

EF, PER_SECOND = 128, 100


def paced(report, waggle, what, going, rows=0):
    """`rows` are written and linked meanwhile."""
    bodies = waggle.bodies(EF)
    times, answers = waggle.node.paced("/collections/c/search", bodies, PER_SECOND, going)
    recall = waggle.data.recall([ids(answer) for answer in answers[:len(bodies)]])
    report.row(data=waggle.data.name, searches=what, count=len(times), recall_at_10=recall,
               p50_ms=1000 * sorted(times)[len(times) // 2], p99_ms=1000 * sorted(times)[len(times) * 99 // 100], written_per_s=rows * PER_SECOND / len(times))


def meanwhile(report, waggle, root):
    """All points are written once more, so what is nearest stays the same."""
    end = time.perf_counter() + 2 * SECONDS
    paced(report, waggle, "alone", lambda: time.perf_counter() < end)
    writing = threading.Thread(target=waggle.add, args=(waggle.data.file(root),))
    writing.start()
    paced(report, waggle, "while points come", writing.is_alive, len(waggle.data.rows))
    writing.join()


def main():
    report = Report("insert", f"Inserts until a graph finds them, on one core; recall with ef {EF}")
    for data in datasets.chosen():
        with data_directory() as root:
            waggle = Waggle(root)
            engines = [Library(root, "ours", "waggle in process"), *libraries(root),
                       *peers.installed(report, root, data.metric), waggle]
            for engine in engines:  # one after the other: none works on in the background while the next one builds
                with filled([engine], data) as (seconds,):
                    cpu = engine.cpu_seconds()
                    report.row(data=data.name, engine=engine.name, recall_at_10=data.recall(engine.found(EF)),
                               rows_per_s=len(data.rows) / seconds, cpu_us=1e6 * cpu / len(data.rows))
                    if engine is waggle:
                        meanwhile(report, waggle, root)
    report.write(x="recall_at_10", y="rows_per_s", line="engine", panel="data")


if __name__ == "__main__":
    main()
