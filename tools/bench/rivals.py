"""Search on real embeddings beside other libraries and, with --peers, other servers: `./waggle bench rivals`.

Recall against queries/s for k = 10 and 100, with build time, memory and disk. tools/bench/README.md has the method.
"""

import os
import sys
import tempfile
from collections.abc import Sequence
from typing import Any

from support import datasets, engines, equal_recall, harness, peers, rival_engines, variables
from support.equal_recall import Setting
from support.report import Report
from support.rival_worker import LIBRARIES

SETS = ("minilm-384", "e5-768", "million-128")
KS, TARGET_K = (10, 100), 10
#: The points of a curve, as multiples of the `ef` that gives a recall of 0.99.
CURVE = (0.25, 0.5, 1, 2)
LINKS = variables.whole_numbers("BENCH_LINKS", "16,32", least=2)
CHOSEN = [name for name in os.environ.get("BENCH_LIBRARIES", ",".join(LIBRARIES)).split(",") if name]
SERVERS = [server.name for server in (peers.Pgvector, peers.Redis, rival_engines.Chroma)]
INDEX, JSON = "Waggle in process", "Waggle, JSON"


def graphs(choice: str) -> list[tuple[str, int]]:
    """The library and M of each graph that an entry of BENCH_LIBRARIES asks for: `faiss`, or `faiss:16`."""
    name, colon, links = choice.partition(":")
    if name not in LIBRARIES:
        sys.exit(f"BENCH_LIBRARIES: no library {name}; there are {', '.join(LIBRARIES)}")
    return [(name, m) for m in ([variables.checked("BENCH_LIBRARIES", links, least=2)] if colon else LINKS)]


def chosen_servers() -> list[str]:
    if os.environ.get("BENCH_PEERS") != "1":
        if os.environ.get("BENCH_SERVERS"):
            sys.exit("BENCH_SERVERS: other servers are measured only with --peers")
        return []
    names = [name for name in os.environ.get("BENCH_SERVERS", ",".join(SERVERS)).split(",") if name]
    for name in names:
        if name not in SERVERS:
            sys.exit(f"BENCH_SERVERS: no server {name}; there are {', '.join(SERVERS)}")
    return names


def family(setting: Setting) -> str:
    return str(getattr(setting.engine, "family", setting.engine.name))


def report_ratios(report: Report, data: Any, settings: Sequence[Setting], servers: Sequence[Any]) -> None:
    by_name = {one.engine.name: one for one in settings}
    library = equal_recall.fastest([one for one in settings if family(one) in LIBRARIES])
    hnswlib = equal_recall.fastest([one for one in settings if family(one) == "hnswlib"])
    server = equal_recall.fastest([one for one in settings if one.engine in servers])
    for name, rival, target in (
        (INDEX, library, 1.2),
        (JSON, hnswlib, 3),
        (rival_engines.OverGrpc.name, hnswlib, 4),
        (JSON, server, 4),
    ):
        if rival and by_name[name].is_reached:
            ratio = by_name[name].times_as_fast_as(rival)
            verdict = {"target": float(target), "met": "yes" if ratio >= target else "no"} if data.k == TARGET_K else {}
            report.row(data=data.name, k=data.k, ours=name, against=rival.engine.name, ratio=ratio, **verdict)


def report_curves(report: Report, data: Any, settings: Sequence[Setting]) -> None:
    """Of each library, only the better graph is drawn."""
    points: list[Setting] = []
    for name in dict.fromkeys(map(family, settings)):
        own = [one for one in settings if family(one) == name]
        best = equal_recall.fastest(own) or max(own, key=lambda one: one.recall)
        for ef in sorted({min(max(data.k, round(best.ef * factor)), equal_recall.EF_MAX) for factor in CURVE}):
            points.append(best if ef == best.ef else Setting(best.engine, ef, data.recall(best.engine.found(ef))))
    equal_recall.time_in_turns([point for point in points if not point.cpu_us])
    panel = f"{data.name}, {len(data.rows):,} points, k = {data.k}"
    for one in points:
        report.row(curve=panel, engine=family(one), ef=one.ef, recall=one.recall, queries_per_s=1e6 / one.median_us)


def measure(report: Report, data: Any, root: str, chosen: Sequence[tuple[str, int]], served: Sequence[str]) -> None:
    def folder() -> str:
        return tempfile.mkdtemp(dir=root)

    grpc_port = harness.free_port()
    node = engines.Waggle(folder(), JSON, settings=[f"qdrant.grpc_listen=127.0.0.1:{grpc_port}"])
    libraries = [rival_engines.PythonLibrary(folder(), name, links) for name, links in chosen]
    available = [*peers.installed(report, folder(), data.metric), rival_engines.Chroma(folder())]
    servers = [server for server in available if server.name in served]
    others: list[Any] = [node, engines.Library(folder(), "ours", INDEX), *servers]
    with rival_engines.filled(report, others, libraries, data) as built:
        protocols = [rival_engines.with_packed_vectors(node), rival_engines.OverGrpc(node, grpc_port)]
        for data.k in KS:
            settings = equal_recall.timed([*built, *protocols], data)
            for one in settings:
                figures = {"ef": one.ef, "reached_recall": one.recall, "cpu_us": one.median_us}
                report.row(data=data.name, k=data.k, engine=one.engine.name, **figures)
            for name in (one.engine.name for one in settings if not one.is_reached):
                report.note(f"{data.name}, k = {data.k}: {name} misses a recall of {equal_recall.RECALL}")
            report_ratios(report, data, settings, servers)
            report_curves(report, data, settings)
        for engine, took in built.items():
            memory, disk = (size if size is not None else "" for size in engine.footprint())
            report.row(data=data.name, engine=engine.name, build_seconds=took, memory_mib=memory, disk_mib=disk)


def main() -> None:
    chosen = list(dict.fromkeys(graph for choice in CHOSEN for graph in graphs(choice)))
    served = chosen_servers()
    report = Report("rivals", "Recall against queries a second of one core")
    for data in datasets.chosen(SETS):
        with harness.data_directory() as root:
            measure(report, data, root, chosen, served)
        report.write(x="recall", y="queries_per_s", line="engine", panel="curve")


if __name__ == "__main__":
    main()
