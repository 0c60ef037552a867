"""More engines with the interface of engines.py: libraries from PyPI, Chroma, and a node's other protocols."""

import base64
import collections
import contextlib
import copy
import http.client
import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import numpy

from support import engines, harness, peers, pypi
from support.report import Report
from support.rival_worker import Accept

Rows = list[list[int]]
#: Queries a second, and CPU microseconds of each.
Load = tuple[float, float]
#: A library builds on the clients' core, and yields to them.
BESIDE_OTHER_BUILDS = ("chrt", "--idle", "0", "taskset", "-c", "1")
#: With fewer, the narrowest filter matches nothing.
ROWS_MIN = 1000
GRAPH_ROWS_MIN = 4096


class RefusedError(Exception):
    """A library does not support this dimension or graph."""


class PythonLibrary:
    def __init__(self, directory: str, library: str, links: int) -> None:
        self.directory, self.family, self.links = Path(directory), library, links
        self.name = f"{library}, M {links}"
        self.process: subprocess.Popen[str] | None = None

    def fill(self, data: Any) -> float:
        self.data = data
        numpy.save(self.directory / "rows.npy", data.rows)
        numpy.save(self.directory / "queries.npy", data.queries)
        numpy.savez(self.directory / "values.npz", **data.values)
        worker = [sys.executable, "-P", str(Path(__file__).with_name("rival_worker.py"))]
        environment = {**os.environ, "PYTHONPATH": pypi.installed("vector-libraries"), "OMP_NUM_THREADS": "1"}
        self.process = subprocess.Popen(
            [*BESIDE_OTHER_BUILDS, *worker, self.family, str(self.links), data.metric, str(self.directory)],
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        seconds: float | str = self.answer()
        (self.directory / "rows.npy").unlink()
        if isinstance(seconds, str):
            raise RefusedError(seconds)
        subprocess.run(["taskset", "-acp", "0", str(self.process.pid)], check=True, stdout=subprocess.DEVNULL)
        return seconds

    def answer(self) -> Any:
        assert self.process and self.process.stdout
        return json.loads(self.process.stdout.readline() or sys.exit(f"{self.name} has ended"))

    def ask(self, ef: int, accept: Accept, with_rows: bool) -> Any:
        assert self.process
        job = {"k": self.data.k, "ef": ef, "accept": accept, "with_rows": with_rows}
        print(json.dumps(job), file=self.process.stdin, flush=True)
        return self.answer()

    def found(self, ef: int, accept: Accept = None) -> Rows:
        return [[row for row in rows if row >= 0] for rows in self.ask(ef, accept, True)["rows"]]

    def load(self, ef: int, accept: Accept = None) -> Load:
        count, seconds, cpu = 0, 0.0, 0.0
        while seconds < 1:
            more = self.ask(ef, accept, False)
            count, seconds, cpu = count + len(self.data.queries), seconds + more["seconds"], cpu + more["cpu"]
        return count / seconds, 1e6 * cpu / count

    def footprint(self) -> tuple[float, float]:
        assert self.process
        return harness.resident_mib(self.process.pid), harness.disk_mib(self.directory / "index")

    def close(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()


@contextlib.contextmanager
def filled(
    report: Report, others: Sequence[Any], libraries: Sequence[PythonLibrary], data: Any
) -> Iterator[dict[Any, float]]:
    """The build time of each engine that accepts the data. The libraries build meanwhile, on the other core."""

    def build() -> dict[Any, float]:
        seconds = {}
        for library in libraries:
            try:
                seconds[library] = library.fill(data)
                print(f"{data.name}: {library.name} has {count} rows after {seconds[library]:.1f} s", flush=True)
            except RefusedError as refusal:
                report.note(f"left out: {library.name} ({refusal})")
        return seconds

    count = len(data.rows)
    if count < ROWS_MIN:
        sys.exit(f"{data.name}: it has {count} rows, and a comparison needs at least {ROWS_MIN:,}")
    if count < GRAPH_ROWS_MIN:
        report.note(f"{data.name}: below {GRAPH_ROWS_MIN:,} rows a node builds no graph, and searches exactly")
    pypi.installed("vector-libraries")
    with ThreadPoolExecutor(1) as builder, contextlib.ExitStack() as stack:
        for library in libraries:
            stack.callback(library.close)
        built = builder.submit(build)
        yield dict(zip(others, stack.enter_context(engines.filled(others, data)), strict=True)) | built.result()


class Chroma(peers.Server):
    """Its server over HTTP. It reads `ef_search` when it loads an index, so a new value takes a restart."""

    name = "Chroma"
    COLLECTIONS = "/api/v2/tenants/default_tenant/databases/default_database/collections"

    def __init__(self, directory: str) -> None:
        self.directory, self.port, self.ef = f"{directory}/chroma", harness.free_port(), 100

    def serve(self) -> None:
        program = "import sys, chromadb_rust_bindings as chroma; chroma.cli(['chroma', *sys.argv[1:]])"
        environment = ["env", f"PYTHONPATH={pypi.installed('chroma')}", "ANONYMIZED_TELEMETRY=False"]
        options = ["run", "--path", self.directory, "--host", "127.0.0.1", "--port", str(self.port)]
        self.start([*environment, sys.executable, "-c", program, *options], f"{self.directory}.log")

    def call(self, method: str, path: str, body: Any) -> Any:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)) as link:
            link.request(method, path, json.dumps(body), {"Content-Type": "application/json"})
            response = link.getresponse()
            if response.status not in (200, 201):
                sys.exit(f"Chroma: {method} {path}: {response.status} {response.read(300)!r}")
            return json.load(response)

    def fill(self, data: Any) -> float:
        self.data = data
        self.serve()
        space = "l2" if data.metric == "euclidean" else "ip"
        hnsw = {"space": space, "max_neighbors": engines.M, "ef_construction": engines.EF_CONSTRUCTION}
        created = self.call("POST", self.COLLECTIONS, {"name": "points", "configuration": {"hnsw": hnsw}})
        self.path = f"{self.COLLECTIONS}/{created['id']}"
        began = time.perf_counter()
        for first in range(0, len(data.rows), 5000):
            rows = data.rows[first : first + 5000]
            vectors = [base64.b64encode(row.tobytes()).decode() for row in rows]
            self.call(
                "POST", f"{self.path}/add", {"ids": [str(first + n) for n in range(len(rows))], "embeddings": vectors}
            )
        return time.perf_counter() - began

    def bodies(self, ef: int) -> list[dict[str, Any]]:
        common = {"n_results": self.data.k, "include": ["distances"]}
        bodies = [{"query_embeddings": [[float(f"{x:.7g}") for x in query]], **common} for query in self.data.queries]
        if ef != self.ef:
            self.call("PUT", self.path, {"new_configuration": {"hnsw": {"ef_search": ef}}})
            self.close()
            self.serve()
            self.call("POST", f"{self.path}/query", bodies[0])
            self.ef = ef
        return bodies

    def found(self, ef: int, _: Accept = None) -> Rows:
        return [list(map(int, self.call("POST", f"{self.path}/query", body)["ids"][0])) for body in self.bodies(ef)]

    def load(self, ef: int, _: Accept = None) -> Load:
        script, headers = harness.posts(self.bodies(ef)), {"Content-Type": "application/json"}
        load = harness.http_load(self, engines.CONNECTIONS, f"{self.path}/query", script, headers, seconds=1)
        assert not load.errors, f"{load.errors} searches failed"
        return load.rate, load.cpu_us

    def footprint(self) -> tuple[float, float]:
        assert self.process
        return harness.resident_mib(self.process.pid), harness.disk_mib(self.directory)


def with_packed_vectors(node: Any) -> Any:
    """The same filled node, with the query vector in base64."""
    other = copy.copy(node)
    other.name, other.packs_vectors = "Waggle, JSON with base64", True
    return other


class OverGrpc:
    """A filled node, by Qdrant's Query method. Calls overlap on 16 connections."""

    name, METHOD = "Waggle, gRPC", "/qdrant.Points/Query"

    def __init__(self, served: Any, port: int) -> None:
        self.served, self.port, self.footprint = served, port, served.footprint
        self.grpc = pypi.module("qdrant-client", "support.grpc_calls")

    def messages(self, ef: int) -> list[bytes]:
        common = {"collection_name": "c", "limit": self.served.data.k, "params": {"hnsw_ef": ef}}
        queries = ({"nearest": {"dense": {"data": query}}} for query in self.served.data.queries.tolist())
        return [self.grpc.serialized(self.METHOD, {"query": query, **common}) for query in queries]

    def replies(self, messages: list[bytes]) -> list[bytes]:
        framed = sys.modules["grpc_wire"].framed
        replies: list[bytes] = []
        with contextlib.ExitStack() as stack:
            connect = self.grpc.Connection
            links = [stack.enter_context(connect(self.port, read_metadata=False)) for _ in range(engines.CONNECTIONS)]
            waiting: collections.deque[tuple[Any, int]] = collections.deque()
            for n, message in enumerate(messages):
                link = links[n % len(links)]
                if n >= len(links):
                    replies.append(link.reply(waiting.popleft()[1]).message)
                waiting.append((link, link.open(self.METHOD)))
                link.send(waiting[-1][1], framed(message))
                link.flush()
            return replies + [link.reply(stream).message for link, stream in waiting]

    def found(self, ef: int, _: Accept = None) -> Rows:
        responses = map(self.grpc.METHODS[self.METHOD].response, self.replies(self.messages(ef)))
        return [[int(hit.id.uuid or hit.id.num) for hit in response.result] for response in responses]

    def load(self, ef: int, _: Accept = None) -> Load:
        messages, count = self.messages(ef), 0
        began, cpu = time.perf_counter(), self.served.cpu_seconds()
        while time.perf_counter() < began + 1:
            count += len(self.replies(messages))
        return count / (time.perf_counter() - began), 1e6 * (self.served.cpu_seconds() - cpu) / count
