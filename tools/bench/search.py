#!/usr/bin/env python3
"""Search: a whole node over HTTP beside hnswlib, faiss and our own index in process, and with --peers beside other databases: with the
same ef, then each with the least one at which it has a recall of 0.99. Then a restart with that data. `./waggle bench search`."""
import bisect
import time

from support import datasets, peers
from support.engines import Library, Waggle, compare, filled, libraries
from support.harness import data_directory
from support.report import Report

EFS = (32, 64, 96, 128, 200, 300)
RECALL, FINE_EFS = 0.99, range(12, 404, 4)


def least_ef(engine, data):
    """With which it has that recall; the largest if none will do."""
    return FINE_EFS[bisect.bisect_left(FINE_EFS, RECALL, hi=len(FINE_EFS) - 1, key=lambda ef: data.recall(engine.found(ef)))]


def restart(report, waggle):
    waggle.node.restart()
    began = time.perf_counter()
    assert waggle.found(EFS[0])
    report.note(f"restart with {waggle.data.name}: ready after {waggle.node.seconds_to_ready:.2f} s, {len(waggle.data.queries)} answers "
                f"{time.perf_counter() - began:.2f} s later")


def main():
    report = Report("search", "Search, k 10: one core for what searches, another for the load")
    for data in datasets.chosen():
        with data_directory() as root:
            waggle = Waggle(root)
            engines = [waggle, Library(root, "ours", "waggle in process"), *libraries(root)]
            engines += peers.installed(report, root, data.metric)
            rival = next((e for e in engines if e.name == "hnswlib"), None)
            with filled(engines, data):
                for ef in EFS:
                    compare(report, engines, data, ef, beside=rival and ("x_hnswlib", lambda: rival.load(ef)))
                least = {engine: least_ef(engine, data) for engine in engines}
                compare(report, engines, data, least, beside=rival and ("x_hnswlib", lambda: rival.load(least[rival])), least_ef_for=RECALL)
                restart(report, waggle)
    report.write(x="recall_at_10", y="queries_per_s", line="engine", panel="data")


if __name__ == "__main__":
    main()
