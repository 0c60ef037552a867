"""What searches the same vectors in the same run: a node over HTTP, and libraries in process; peers.py has the servers of others.
Each runs on core 0 alone, with graphs of the same shape, and has a name and

    fill(data)         starts it; rows, and the values that filters ask for: the seconds until all are found through a graph
    found(ef, accept)  the rows found for each query; `accept` as in datasets.py, None = all
    load(ef, accept)   queries/s for a moment, and the CPU microseconds of each
    cpu_seconds()      since its start
    mib()              of resident memory, and how much of it was there before any data; not peers
    footprint()        MiB of the whole process and of its files; None where it has no such figure
    close()
"""
import base64
import contextlib
import copy
import math
import os
import statistics
import subprocess
import time

from support.harness import SECONDS, Node, cpu_seconds, disk_mib, posts, program, resident_mib

M, EF_CONSTRUCTION, CONNECTIONS = 16, 200, 16
ROUNDS = max(1, round(SECONDS))  # of one second each


class Waggle:
    """A node with one collection, over HTTP: 16 connections, JSON, ids and scores."""

    node, filters_differ, packs_vectors, connections = None, False, False, CONNECTIONS

    def __init__(self, directory, name="waggle over HTTP", settings=(), cores="0", **collection):
        self.directory, self.name, self.params, self.settings, self.cores = directory, name, {}, settings, cores
        self.collection = {"name": "c", "hnsw": {"m": M, "ef_construction": EF_CONSTRUCTION}, **collection}

    def fill(self, data):
        self.data, self.node = data, Node(f"{self.directory}/data", *self.settings, cores=self.cores)
        self._mib_before = self.node.rss_mib()
        self.node.call("POST", "/collections", {"metric": data.metric, **self.collection, "dimension": data.rows.shape[1]})
        return self.add(data.file(self.directory))

    def exactly(self):
        """The same node, asked to look at every row that matches."""
        other = copy.copy(self)
        other.name, other.params = "waggle, exact", {"exact": True}
        return other

    def never_again(self):
        """The same node, asked for the same rows in other words each time: what it keeps of a filter is of no use."""
        other = copy.copy(self)
        other.name, other.filters_differ = "waggle, each filter new", True
        return other

    def add(self, file):
        began = time.perf_counter()
        # On the core of whoever times searches meanwhile, who must not wait for it.
        subprocess.run(["chrt", "--idle", "0", "taskset", "-c", "1", program("wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{self.node.port}", "import", file,
                        "--collection", "c", "--start-id", "0"], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.written_seconds = time.perf_counter() - began
        while not self.node.call("POST", "/collections/c/force-save")["flushed"]:
            pass
        return time.perf_counter() - began

    def bodies(self, ef, accept=None):
        common = {"limit": self.data.k, "include_vectors": False, "include_metadata": False, "params": {"ef": ef, **self.params}}
        bodies = [{"vector": packed(query) if self.packs_vectors else [float(f"{x:.7g}") for x in query], **common} for query in self.data.queries]
        for n, body in enumerate(bodies if accept else ()):
            body["filter"] = {"must": [{"key": accept[0], "range": {"lt": accept[1], **({"gt": -1 - n} if self.filters_differ else {})}}]}
        return bodies

    def found(self, ef, accept=None):
        connection = self.node.connect()
        return [ids(self.node.call("POST", "/collections/c/search", body, connection=connection)) for body in self.bodies(ef, accept)]

    def load(self, ef, accept=None):
        load = self.node.load(self.connections, "/collections/c/search", posts(self.bodies(ef, accept)), seconds=1)
        assert not load.errors, f"{load.errors} searches failed"
        return load.rate, load.cpu_us

    def cpu_seconds(self):
        return self.node.cpu_seconds()

    def mib(self):
        return self.node.rss_mib(), self._mib_before

    def footprint(self):
        return self.node.rss_mib(), disk_mib(f"{self.directory}/data")

    def close(self):
        if self.node:
            self.node.stop()


def packed(vector):
    return ["f32:" + base64.b64encode(vector.tobytes()).decode().rstrip("=")]


def ids(answer):
    return [int(row["id"]) for row in answer["results"]]


class Library:
    """One of bench-search-core's engines, called by a loop in its own process. These versions know no filters: asked with one, it
    looks for so many more rows that enough of them match."""

    process = None

    def __init__(self, directory, engine, name=None):
        self.directory, self.engine, self.name = directory, engine, name or engine

    def fill(self, data):
        if data.metric == "dot" and self.engine != "ours":
            raise SystemExit(f"{self.name} measures Euclidean distance here; for a file with the distance ip, run the bench rivals")
        self.data = data
        data.write(self.directory)
        self.process = subprocess.Popen(["taskset", "-c", "0", program("bench/search_core/bench-search-core"), "--data", self.directory,
                                         "--serve", *(["--dot"] if data.metric == "dot" else [])], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.process.stdout.readline()
        self._mib_before = resident_mib(self.process.pid)
        return self.ask(0, 0)[0]

    def ask(self, ef, limit):
        self.process.stdin.write(f"{self.engine} {ef} {limit}\n")
        self.process.stdin.flush()
        seconds, cpu, *rows = self.process.stdout.readline().split()
        return float(seconds), float(cpu), rows

    def limit(self, accept):
        return min(len(self.data.rows), math.ceil(1.5 * self.data.k / accept[1])) if accept else self.data.k

    def found(self, ef, accept=None):
        limit = self.limit(accept)
        rows = self.ask(ef, limit)[2]
        return [list(map(int, rows[at:at + limit])) for at in range(0, len(rows), limit)]

    def load(self, ef, accept=None):
        count = seconds = cpu = 0
        while seconds < 1:
            more = self.ask(ef, self.limit(accept))
            count, seconds, cpu = count + len(self.data.queries), seconds + more[0], cpu + more[1]
        return count / seconds, 1e6 * cpu / count

    def cpu_seconds(self):
        return cpu_seconds(self.process.pid)

    def mib(self):
        """Of the index alone: the libraries copy the vectors."""
        return resident_mib(self.process.pid) - self._mib_before, 0.0

    def footprint(self):
        return resident_mib(self.process.pid), None

    def close(self):
        if self.process:
            self.process.stdin.close()
            self.process.wait()


def libraries(directory):
    """The rivals in process: those that BENCH_LIBRARIES names, else both."""
    return [Library(directory, name) for name in os.environ.get("BENCH_LIBRARIES", "hnswlib,faiss").split(",") if name]


@contextlib.contextmanager
def filled(engines, data):
    """The seconds that each took to be filled; all end with the block. Meanwhile this process, which asks them, keeps off their core."""
    seconds = []
    with contextlib.ExitStack() as open_engines:
        open_engines.callback(os.sched_setaffinity, 0, os.sched_getaffinity(0))
        os.sched_setaffinity(0, {1})
        for engine in engines:
            open_engines.callback(engine.close)
            seconds.append(engine.fill(data))
            print(f"{data.name}: {engine.name} has {len(data.rows)} rows after {seconds[-1]:.1f} s", flush=True)
        yield seconds


def compare(report, engines, data, ef, accept=None, beside=None, **about):
    """A row for each engine: recall from a first round, which warms up, then medians of rounds in which each has its turn. `beside`: a
    column's name, and a load that begins each round; the column has the rate as a multiple of that one's. `ef`: one for all, or a dict with each engine's."""
    efs = ef if isinstance(ef, dict) else dict.fromkeys(engines, ef)
    recalls = [data.recall(e.found(efs[e], accept), accept) for e in engines]
    rounds = [(beside and beside[1]()[0], [e.load(efs[e], accept) for e in engines]) for _ in range(ROUNDS)]
    for n, (e, recall) in enumerate(zip(engines, recalls)):
        rate, cpu = (statistics.median(figures) for figures in zip(*(loads[n] for _, loads in rounds)))
        ratio = {beside[0]: statistics.median(loads[n][0] / other for other, loads in rounds)} if beside else {}
        report.row(data=data.name, **about, engine=e.name, ef=efs[e], recall_at_10=recall, queries_per_s=rate, cpu_us=cpu, **ratio)
