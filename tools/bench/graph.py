"""Cypher on a generated social graph: Waggle beside Neo4j over Bolt, and Ladybug in process. Then the cost of
multi-tenant mode, and a GraphRAG workload beside Neo4j.

BENCH_ROWS (default 1,000,000) is the number of relationships. BENCH_SECONDS (5) is the slower server's time for all
rounds of a workload. BENCH_PARTS selects `engines`, `tenancy` or `graphrag`, which has a twentieth as many chunks.
The run fails if one of Waggle's answers differs.
"""

import contextlib
import gc
import math
import os
import random
import statistics
import sys
import time
from collections import Counter, deque
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from support import cypher_engines, graph_floods, graphrag, harness, neo4j_server, social_graph
from support.cypher_engines import Cost, Engine
from support.neo4j_server import COLLECTOR_THREADS, COMPILER_THREADS, Neo4jServer
from support.report import Report, head, shown
from support.social_graph import Parameters, Rows, SocialGraph, Workload

import tenants

RELATIONSHIPS = int(os.environ.get("BENCH_ROWS", "1000000"))
PARTS = os.environ.get("BENCH_PARTS", "engines,tenancy,graphrag").split(",")
ROUNDS, TENANCY_ROUNDS = 5, 10
TURN_SECONDS, TENANCY_TURN_SECONDS = harness.SECONDS / ROUNDS, harness.SECONDS / 50
BATCH = min(10_000, RELATIONSHIPS // 20)
WARM_COMPILER_SHARE = 0.05
WARM_UP_SECONDS = float(os.environ.get("BENCH_WARM_UP_SECONDS", 2.5 * harness.SECONDS))  # at most, for each workload
AUDIT_SECONDS = 0.6  # for which the audit log gathers records
# Neo4j's manual advises 1.2 times the store, which takes about 110 bytes for each relationship.
PAGE_CACHE_MIB = 16 + math.ceil(1.2 * 110 * RELATIONSHIPS / 2**20)
LADYBUG_SCHEMA = (
    "CREATE NODE TABLE Person(id INT64 PRIMARY KEY, name STRING, age INT64, city STRING)",
    "CREATE REL TABLE KNOWS(FROM Person TO Person, since INT64)",
    "CREATE REL TABLE LIKES(FROM Person TO Person, since INT64)",
)
Row = dict[str, Any]


class MarkdownReport(Report):
    def table(self, title: str, rows: list[Row]) -> None:
        def line(cells: list[str]) -> str:
            return "| " + " | ".join(cells) + " |"

        alignment = ["---" if isinstance(value, str) else "---:" for value in rows[0].values()]
        lines = [line([head(name) for name in rows[0]]), line(alignment)]
        lines += [line([shown(value) for value in row.values()]) for row in rows]
        print("", f"### {title}", "", *lines, "", sep="\n", flush=True)
        self.rows += [{"table": title, **row} for row in rows]


class Measured(NamedTuple):
    """The rounds of each engine."""

    ours: list[Cost]
    neo4j: list[Cost]
    ladybug: list[Cost]


def batches(rows: Rows) -> list[Parameters]:
    return [{"rows": rows[first : first + BATCH]} for first in range(0, len(rows), BATCH)]


def total(costs: list[Cost]) -> Cost:
    return sum(costs, Cost())


class Contest:
    """Gives servers the same operations in alternating order, and compares their answers with the last server's."""

    def __init__(self, graph: SocialGraph, *servers: Engine) -> None:
        self.graph, self.servers, self.rng = graph, servers, random.Random(2)
        self.order = list(servers)
        self.compared: Counter[str] = Counter()
        self.differing: Counter[str] = Counter()
        self.written: dict[Engine, Rows] = {}

    def draw(self, workload: Workload, count: int) -> list[Parameters]:
        return [workload.draw(self.rng, len(self.graph.people)) for _ in range(count)]

    def compare(
        self, engine: Engine, workload: Workload, asked: list[Parameters], answers: list[Rows], expected: list[Rows]
    ) -> None:
        wrong = workload.differences(answers, expected)
        for n in wrong[:1]:
            print(f"{engine.name}, {workload.name}, {asked[n]}: {answers[n]} instead of {expected[n]}", file=sys.stderr)
        self.compared[engine.name] += len(answers)
        self.differing[engine.name] += len(wrong)
        if workload.writes:
            self.written.setdefault(engine, []).extend(list(one.values()) for one in asked[: len(answers)])

    def round(self, workload: Workload, count: int, ladybug: Engine | None = None) -> dict[Engine, Cost]:
        """Ladybug runs as many of the operations as it can in half a turn."""
        asked = self.draw(workload, count)
        self.order.reverse()
        done = {server: server.run(workload.statement, asked, workload.connections) for server in self.order}
        if ladybug:
            statement = workload.ladybug_statement or workload.statement
            done[ladybug] = ladybug.run(statement, asked, seconds=TURN_SECONDS / 2)
        for engine, (_, answers) in done.items():
            self.compare(engine, workload, asked, answers, done[self.servers[-1]][1])
        return {engine: cost for engine, (cost, _) in done.items()}

    def calibrate(self, workload: Workload, count: int, seconds: float) -> int:
        """Runs a round, and returns how many operations should take the slowest server `seconds`."""
        slowest = min(cost.rate for cost in self.round(workload, count).values())
        return max(workload.connections, min(20 * count, round(slowest * seconds)))

    def load(self, rounds: int) -> tuple[dict[Engine, float], dict[Engine, list[Cost]]]:
        """The seconds of the whole load, and the cost of relationships in each round after a first that warms up."""
        seconds, costs = {}, {}
        for server in self.servers:
            for statement in social_graph.SCHEMA:
                server.ask(statement)
            seconds[server] = server.run(social_graph.LOAD_PEOPLE, batches(self.graph.people))[0].seconds
            costs[server] = list[Cost]()
        everything = batches(self.graph.relationships)
        for number in range(rounds + 1):
            some = everything[number * len(everything) // (rounds + 1) : (number + 1) * len(everything) // (rounds + 1)]
            self.order.reverse()
            for server in self.order:
                cost = server.run(social_graph.LOAD_RELATIONSHIPS, some)[0]
                seconds[server] += cost.seconds
                costs[server].append(replace(cost, operations=sum(len(one["rows"]) for one in some)))
        for server in self.servers:
            self.verify(server, "KNOWS", self.graph.relationships)
        return seconds, {server: measured[1:] for server, measured in costs.items()}

    def verify(self, engine: Engine, kind: str, relationships: Rows) -> None:
        found, expected = engine.ask(social_graph.CHECKSUM.format(type=kind)), social_graph.checksum(relationships)
        if found != expected:
            sys.exit(f"{engine.name} has the count and checksum {found} of {kind}, instead of {expected}")

    def verify_writes(self) -> None:
        for engine, relationships in self.written.items():
            self.verify(engine, "LIKES", relationships)


@contextlib.contextmanager
def waggle(directory: Path, hub_url: str = "") -> Iterator[tuple[Any, dict[str, Engine]]]:
    """The node, and its engine for each protocol. With a hub, it runs in multi-tenant mode."""
    bolt = f"127.0.0.1:{harness.free_port()}"
    settings: dict[str, Any] = {"bolt.listen": bolt}
    name, key = "Waggle", ""
    if hub_url:
        settings |= {"hub.enabled": "true", "hub.api_url": hub_url, **tenants.LIMITS, **graph_floods.QUOTAS}
        name, key = "multi-tenant Waggle", tenants.KEYS["acme"]
    with (
        harness.Node(
            str(directory),
            *(f"{setting}={value}" for setting, value in settings.items()),
            environment=tenants.HUB if hub_url else None,
            headers=tenants.key("acme" if hub_url else None),
            port=harness.free_port(),
        ) as node,
        cypher_engines.served(name, node.process.pid, f"bolt://{bolt}", key) as over_bolt,
        cypher_engines.served(name, node.process.pid, f"http://127.0.0.1:{node.port}", key) as over_http,
    ):
        yield node, {"HTTP": over_http, "Bolt": over_bolt}


def warm_up(contest: Contest, jvm: Neo4jServer, counts: dict[Workload, int], seconds_max: float) -> dict[Workload, int]:
    """Runs the workloads in turn, each until the JVM has stopped compiling for it. Returns the operations of a turn."""
    deadline, counts, cold = time.monotonic() + seconds_max, dict(counts), deque(counts)
    while cold and time.monotonic() < deadline:
        workload, before = cold.popleft(), jvm.thread_seconds(COMPILER_THREADS)
        previous, counts[workload] = counts[workload], contest.calibrate(workload, counts[workload], TURN_SECONDS)
        compiling = jvm.thread_seconds(COMPILER_THREADS) - before
        if counts[workload] > 1.2 * previous or compiling > WARM_COMPILER_SHARE * TURN_SECONDS:
            cold.append(workload)
    return counts


def rates(name: str, ours: list[Cost], neo4j: list[Cost], ladybug: list[Cost] | None = None) -> Row:
    ratios = [a.rate / b.rate for a, b in zip(ours, neo4j, strict=True)]
    return {
        "workload": name,
        "Waggle_per_s": total(ours).rate,
        "Neo4j_per_s": total(neo4j).rate,
        "ratio": total(ours).rate / total(neo4j).rate,
        "in_rounds": f"{min(ratios):.2f} to {max(ratios):.2f}",
        "Waggle_CPU_µs": total(ours).cpu_us,
        "Neo4j_CPU_µs": total(neo4j).cpu_us,
        **({"Ladybug_per_s": total(ladybug).rate} if ladybug else {}),
    }


def shares(name: str, ours: Cost, neo4j: Cost) -> Row:
    """What shows whether the rates are fair."""
    return {
        "workload": name,
        "operations": ours.operations,
        "Waggle_busy": ours.cpu_seconds / ours.seconds,
        "Waggle's_client_busy": ours.client_seconds / ours.seconds,
        "Neo4j_busy": neo4j.cpu_seconds / neo4j.seconds,
        "Neo4j's_client_busy": neo4j.client_seconds / neo4j.seconds,
        "Neo4j_compiling": neo4j.compiler_seconds / neo4j.cpu_seconds,
        "Neo4j_collecting": neo4j.collector_seconds / neo4j.cpu_seconds,
    }


def measure(contest: Contest, jvm: Neo4jServer, ladybug: Engine) -> Iterator[tuple[str, Measured]]:
    """Writes come last, so that all reads see the generated graph."""
    for group in (social_graph.READS, social_graph.WRITES):
        counts = warm_up(contest, jvm, {one: one.connections for one in group}, len(group) * WARM_UP_SECONDS)
        for workload in group:
            # Again, because the JVM discards compiled code when another statement takes a new branch in it.
            count = warm_up(contest, jvm, {workload: counts[workload]}, harness.SECONDS)[workload]
            contest.round(workload, workload.connections, ladybug)
            rounds = [contest.round(workload, count, ladybug) for _ in range(ROUNDS)]
            yield workload.name, Measured(*([one[engine] for one in rounds] for engine in (*contest.servers, ladybug)))
    contest.verify_writes()


def report_rates(report: MarkdownReport, measured: dict[str, Measured]) -> None:
    rows = [rates(name, *costs) for name, costs in measured.items()]
    spent = [shares(name, total(costs.ours), total(costs.neo4j)) for name, costs in measured.items()]
    report.table("Rates", rows)
    mean = statistics.geometric_mean(row["ratio"] for row in rows)
    by_cpu = statistics.geometric_mean(row["Neo4j_CPU_µs"] / row["Waggle_CPU_µs"] for row in rows)
    to_ladybug = statistics.geometric_mean(row["Waggle_per_s"] / row["Ladybug_per_s"] for row in rows)
    report.note(f"Geometric mean: {mean:.2f} x Neo4j's rate (target 2), and {by_cpu:.2f} x by CPU time.")
    if cold := [row["workload"] for row in spent if row["Neo4j_compiling"] > 2 * WARM_COMPILER_SHARE]:
        report.note(f"**Too favourable to Waggle**, since the JVM was still compiling in: {'; '.join(cold)}.")
    report.note(f"Slower than Neo4j: {'; '.join(row['workload'] for row in rows if row['ratio'] < 1) or 'none'}.")
    report.note(f"Against Ladybug in process: {to_ladybug:.2f} x.")
    report.table("Shares of time", spent)


def copy_into(ladybug: Engine, people: Path, relationships: Path) -> tuple[float, float]:
    """The seconds for each file."""
    for statement in LADYBUG_SCHEMA:
        ladybug.ask(statement)
    first, second = (
        ladybug.run(f"COPY {table} FROM {str(file)!r} (header=false)", [{}])[0].seconds
        for table, file in (("Person", people), ("KNOWS", relationships))
    )
    return first, second


def compare_engines(report: MarkdownReport, graph: SocialGraph, root: Path) -> int:
    """Returns how many of Waggle's answers differ."""
    files = graph.write_csv(root)
    offline_seconds = neo4j_server.import_offline(root / "import", *files)
    with (
        contextlib.closing(Neo4jServer(root / "neo4j", harness.free_port(), PAGE_CACHE_MIB)) as jvm,
        waggle(root / "waggle") as (_, protocols),
        cypher_engines.served("Neo4j", jvm.process.pid, f"bolt://127.0.0.1:{jvm.port}") as neo4j,
        cypher_engines.ladybug(root / "ladybug") as ladybug,
    ):
        jvm.wait_until_started()
        neo4j.jvm_seconds = lambda: (jvm.thread_seconds(COMPILER_THREADS), jvm.thread_seconds(COLLECTOR_THREADS))
        ours = protocols["Bolt"]
        contest = Contest(graph, ours, neo4j)
        load_seconds, load = contest.load(ROUNDS)
        neo4j.ask("CALL db.prepareForReplanning()")  # It samples the indexes.
        copied = copy_into(ladybug, *files)
        contest.verify(ladybug, "KNOWS", graph.relationships)
        load_seconds[ladybug] = sum(copied)
        measured = dict(measure(contest, jvm, ladybug))
        measured["bulk load"] = Measured(load[ours], load[neo4j], [Cost(len(graph.relationships), copied[1])])
        report_rates(report, measured)
        engines = [
            {
                "engine": engine.name,
                "resident_MiB": engine.memory_mib("VmRSS"),
                "peak_MiB": engine.memory_mib("VmHWM"),
                "whole_load_s": load_seconds[engine],
                "answers": contest.compared[engine.name],
                "unlike_Neo4j's": contest.differing[engine.name],
            }
            for engine in (ours, neo4j, ladybug)
        ]
        report.table("Memory, load and answers", engines)
        share = ours.memory_mib("VmRSS") / neo4j.memory_mib("VmRSS")
        report.note(f"Waggle has {share:.2f} of Neo4j's resident memory (target 0.25).")
        report.note(
            f"Neo4j {neo4j_server.VERSION} has a heap of {neo4j_server.HEAP_MIB} MiB, and a page cache of "
            f"{PAGE_CACHE_MIB} MiB for a store of {jvm.stop():.0f} MiB. "
            f"Its offline importer takes {offline_seconds:.1f} s, without indexes."
        )
        return contest.differing[ours.name]


def with_deferred_work(contest: Contest, workload: Workload) -> list[list[Cost]]:
    """Each server's rounds. Its CPU time is that of all of them, with what it does between its turns and after them."""
    count = workload.connections
    for _ in range(3):
        count = contest.calibrate(workload, count, TENANCY_TURN_SECONDS)
    time.sleep(AUDIT_SECONDS)
    before = {server: server.cpu_seconds() for server in contest.servers}
    rounds = [contest.round(workload, count) for _ in range(TENANCY_ROUNDS)]
    time.sleep(AUDIT_SECONDS)
    each = {server: (server.cpu_seconds() - before[server]) / len(rounds) for server in contest.servers}
    return [[replace(one[server], cpu_seconds=each[server]) for one in rounds] for server in contest.servers]


def tenancy_row(name: str, protocol: str, multi: list[Cost], single: list[Cost]) -> Row:
    lost = [100 * (1 - b.rate / a.rate) for a, b in zip(single, multi, strict=True)]
    quartiles = statistics.quantiles(lost)
    return {
        "workload": name,
        "protocol": protocol,
        "single-tenant_per_s": total(single).rate,
        "multi-tenant_per_s": total(multi).rate,
        "rate_lost_%": quartiles[1],
        "quartiles": f"{quartiles[0]:.1f} to {quartiles[2]:.1f}",
        "single-tenant_CPU_µs": total(single).cpu_us,
        "multi-tenant_CPU_µs": total(multi).cpu_us,
    }


def compare_modes(report: MarkdownReport, graph: SocialGraph, root: Path) -> int:
    """Returns how many answers differ between the modes."""
    seed = f"{harness.ROOT}/tools/mock-hub/example.yml"
    with (
        harness.mock_hub("--seed-file", seed, "--service-key", tenants.SERVICE_KEY) as (url, _),
        waggle(root / "multi", url) as (_, multi),
        waggle(root / "single") as (_, single),
    ):
        load = Contest(graph, multi["Bolt"], single["Bolt"]).load(TENANCY_ROUNDS)[1]
        rows, differing = [tenancy_row("bulk load", "Bolt", *load.values())], 0
        for protocol in ("Bolt", "HTTP"):
            contest = Contest(graph, multi[protocol], single[protocol])
            for workload in (*social_graph.READS, *social_graph.WRITES):
                rows.append(tenancy_row(workload.name, protocol, *with_deferred_work(contest, workload)))
            differing += contest.differing.total()
    report.table("Multi-tenant mode", rows)
    for protocol in ("HTTP", "Bolt"):
        own = [row for row in rows if row["protocol"] == protocol]
        lost = 1 - statistics.geometric_mean(1 - row["rate_lost_%"] / 100 for row in own)
        added = statistics.geometric_mean(row["multi-tenant_CPU_µs"] / row["single-tenant_CPU_µs"] for row in own) - 1
        report.note(f"Geometric mean over {protocol}: {lost:.1%} of the rate lost, {added:+.1%} CPU time (target 5%).")
    return differing


def seconds_to_first_answers(node: Any, corpus: graphrag.Corpus) -> list[float]:
    """From the start of the process: of a look-up, and of the search that follows it."""
    node.stop()
    began, seconds = time.perf_counter(), []
    node.start()
    for query in ("MATCH (c:Chunk {id: 1}) RETURN c.text", graphrag.SEARCH):
        node.call("POST", "/cypher", {"query": query, "params": {"vector": corpus.vectors[0].tolist()}})
        seconds.append(time.perf_counter() - began)
    return seconds


def compare_graphrag(report: MarkdownReport, _: SocialGraph, root: Path) -> int:
    """A wrong answer ends the run."""
    corpus = graphrag.Corpus(RELATIONSHIPS // 20)
    raw_mib = corpus.vectors.nbytes / 2**20
    with (
        contextlib.closing(
            Neo4jServer(root / "neo4j", harness.free_port(), 64 + int(1.5 * raw_mib), heap_mib=1024)
        ) as jvm,
        waggle(root / "waggle") as (node, protocols),
        cypher_engines.served("Neo4j", jvm.process.pid, f"bolt://127.0.0.1:{jvm.port}") as neo4j,
    ):
        jvm.wait_until_started()
        ours = protocols["Bolt"]
        work = graphrag.GraphRag(corpus, ours, neo4j)
        measured = {
            "load and index chunks": work.load(),
            "merge entities": work.merge(),
            "search and two hops": work.search(max(20, int(100 * harness.SECONDS))),
            "set one property": work.set_one_property(),
        }
        report.table("GraphRAG", [rates(name, costs[ours], costs[neo4j]) for name, costs in measured.items()])
        fresh_mib = graphrag.disk_mib(root / "waggle")
        time.sleep(12 * harness.SECONDS)  # An idle node drops the store's copy of sealed vectors.
        sizes = [
            {
                "engine": engine.name,
                "recall": work.recall[engine],
                "resident_MiB": engine.memory_mib("VmRSS"),
                "anonymous_MiB": engine.memory_mib("RssAnon"),
                "disk_MiB": graphrag.disk_mib(folder),
            }
            for engine, folder in ((ours, root / "waggle"), (neo4j, root / "neo4j/data"))
        ]
        report.table(f"{len(corpus.names):,} chunks with {raw_mib:.0f} MiB of vectors", sizes)
        report.note(f"Right after the last write, Waggle had {fresh_mib:.0f} MiB on disk.")
        look_up, search = seconds_to_first_answers(node, corpus)
        report.note(
            f"After a restart, Waggle answers a look-up in {look_up:.2f} s, and a search in {search:.2f} s (target 2)."
        )
    return 0


def main() -> None:
    parts = {"engines": compare_engines, "tenancy": compare_modes, "graphrag": compare_graphrag}
    if not set(PARTS) <= set(parts):
        sys.exit(f"BENCH_PARTS takes {', '.join(parts)}, with commas between them")
    cypher_engines.cypher_client()
    os.sched_setaffinity(0, {1})
    graph = SocialGraph(RELATIONSHIPS)
    gc.freeze()
    report = MarkdownReport(
        "graph",
        f"{len(graph.people):,} people, {len(graph.relationships):,} relationships, "
        f"largest degree {graph.largest_degree:,}; one core for each engine",
    )
    differing = 0
    for part in PARTS:
        with harness.data_directory() as root:
            differing += parts[part](report, graph, Path(root).resolve())
    report.write()
    if differing:
        sys.exit(f"{differing:,} of Waggle's answers differ")


if __name__ == "__main__":
    main()
