"""A quiet tenant's searches and writes beside another tenant's flood, for each route, MCP tool, GraphQL field and
gRPC method, and for hostile Cypher statements.

BENCH_ROUTES is a regular expression that selects floods. BENCH_ROWS is the size of the flooded collection and of
the largest request. BENCH_BASE names another build directory to measure in the same run. BENCH_SECONDS (default 2)
is the length of a flood; a request that alone takes longer is made smaller. With 0, each request is only sent once.
BENCH_LAYOUT is one of LAYOUTS.
"""

import contextlib
import gc
import gzip
import http.client
import json
import math
import os
import re
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, TypeVar
from unittest.mock import patch

from many_tenants import ENVIRONMENT, OPERATOR
from support import floods, graph_floods, grpc_calls, harness
from support.flood_clients import Outcome, is_served, start_threads, start_wrk
from support.floods import Flood, Request
from support.graph_floods import TRANSACTIONS, Call
from support.report import Report

import tenants
from cluster import Member, votes, wait_until

T = TypeVar("T")
SECONDS = float(os.environ.get("BENCH_SECONDS", "2"))
ROWS = min(10_000, int(os.environ.get("BENCH_ROWS", "10000")))
QUIET_ROWS, QUERIES, SEARCHES_PER_SECOND, WRITES_PER_SECOND = min(ROWS, 2000), 20, 200, 60
CONNECTIONS_MAX, LIGHT_SECONDS = 48, 0.005
RUNAWAY_CONNECTIONS, RUNAWAY_MS = 16, max(100, int(500 * SECONDS))  # of statements that only their deadline ends
NOISY, QUIET = "acme", "birch"
TENANT_IDS = ("11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222")
LAYOUTS = {"same-group": (1, 1), "other-group": (1, 8), "three-nodes": (3, 1)}  # nodes and replication groups
LAYOUT = os.environ.get("BENCH_LAYOUT") or "same-group"
GRPC = "GRPC"  # the method of a request whose body is a message, with one character for each byte
# The ids that stand in the examples for what only a node can give out.
SNAPSHOT, BACKUP = "55555555-5555-4555-8555-555555555555", "66666666-6666-4666-8666-666666666666"
BOUNDARY = "--end-of-part"  # of a form, whose body has one character for each byte
SETTINGS = {
    **tenants.LIMITS,
    "hub.enabled": "true",
    "auth.brute_force.failures": 10_000,
    "graphql.graphiql": "true",
    "mcp.rate_limits.requests_per_minute": 10**9,
    "mcp.rate_limits.requests_per_hour": 10**9,
    "mcp.http.max_concurrent_requests_per_tenant": 1000,
}


class Tenant:
    def __init__(self, node: Any, who: str) -> None:
        self.node = node
        self.encoding = {"Accept-Encoding": "gzip"} if who == NOISY else {}
        self.headers = {
            **tenants.key(who),
            "Content-Type": "application/json",
            "Accept": "application/json, text/event-stream",
        }

    def send_on(self, connection: Any, request: Request) -> tuple[int, bytes]:
        """The status is 599 if the connection broke."""
        headers = {**self.headers, **self.encoding}
        if request.body.startswith(BOUNDARY):
            headers["Content-Type"] = f"multipart/form-data; boundary={BOUNDARY[2:]}"
        try:
            connection.request(request.method, request.target, request.body or None, headers)
            response = connection.getresponse()
            body = response.read()
            return response.status, gzip.decompress(body) if response.getheader("Content-Encoding") else body
        except OSError, http.client.HTTPException:
            connection.close()
            return 599, b""

    def send(self, request: Request) -> tuple[int, bytes]:
        with contextlib.closing(self.node.connect()) as connection:
            return self.send_on(connection, request)

    def ask(self, request: Request) -> Any:
        return self.node.call(request.method, request.target, request.body or None, headers=self.headers)

    def reset(self, rows: int, indexed: bool = True) -> None:
        for collection in self.ask(Request("GET", "/collections"))["collections"]:
            path = f"/collections/{collection['name']}"
            for snapshot in self.ask(Request("GET", f"{path}/snapshots"))["snapshots"]:  # They would outlive it.
                self.ask(Request("DELETE", f"{path}/snapshots/{snapshot['id']}"))
            self.ask(Request("DELETE", path))
        for request in (floods.creation("docs"), floods.creation("archive"), floods.upsert(rows)):
            self.ask(request)
        while indexed and not self.ask(Request("POST", "/collections/docs/force-save"))["flushed"]:
            pass


class Latency(NamedTuple):
    search_ms: float
    write_ms: float
    worst_write_ms: float
    failed: int
    recall: float


class QuietTenant(Tenant):
    def __init__(self, node: Any) -> None:
        super().__init__(node, QUIET)
        self.reset(QUIET_ROWS)
        rows = {f"v{n}": floods.vector(n) for n in range(1, QUIET_ROWS + 1)}
        self.searches: list[Request] = []
        self.writes: list[Request] = []
        self.nearest: list[set[str]] = []
        for n in range(QUERIES):
            query = floods.vector(10**6 + n)
            scored = [
                (sum(a * b for a, b in zip(query, row, strict=True)) / math.hypot(*row), name)
                for name, row in rows.items()
            ]
            self.nearest.append({name for _, name in sorted(scored)[-10:]})
            self.searches.append(
                Request("POST", "/collections/docs/search", json.dumps({"vector": query, "limit": 10}))
            )
            self.writes.append(
                Request("PUT", "/collections/archive/points", json.dumps({"points": [{"id": n, "vector": query}]}))
            )

    def paced(
        self, requests: list[Request], per_second: int, ended: threading.Event
    ) -> tuple[float, float, list[tuple[int, bytes]]]:
        """The p99 and the maximum in milliseconds, counted from when each request was due, and the responses."""
        times: list[float] = []
        responses, due = [], time.perf_counter()
        with contextlib.closing(self.node.connect()) as connection:
            while not times or not ended.wait(due - time.perf_counter()):
                responses.append(self.send_on(connection, requests[len(times) % QUERIES]))
                times.append(time.perf_counter() - due)
                due += 1 / per_second
        # Requests that are overdue count with what they have waited so far.
        overdue = time.perf_counter() - due
        times += [overdue - n / per_second for n in range(int(overdue * per_second))]
        return 1000 * sorted(times)[math.ceil(0.99 * len(times)) - 1], 1000 * max(times), responses

    def measure(self, wait: Callable[[], T]) -> tuple[Latency, T]:
        """Sends requests until `wait` returns."""
        ended = threading.Event()
        gc.freeze()  # a full collection takes this client tens of milliseconds
        with ThreadPoolExecutor() as pool:
            writing = pool.submit(self.paced, self.writes, WRITES_PER_SECOND, ended)
            searching = pool.submit(self.paced, self.searches, SEARCHES_PER_SECOND, ended)
            try:
                outcome = wait()
            finally:
                ended.set()
        (search_ms, _, found), (write_ms, worst_write_ms, written) = searching.result(), writing.result()
        hits = sum(
            hit["id"] in self.nearest[n % QUERIES]
            for n, (status, body) in enumerate(found)
            if status == 200
            for hit in json.loads(body)["results"]
        )
        failed = sum(not is_served(*response) for response in found + written)
        return Latency(search_ms, write_ms, worst_write_ms, failed, hits / len(found) / 10), outcome


def grpc_floods(others: list[Flood]) -> Iterator[Flood]:
    """One for each method whose route has one."""

    def request(path: str, size: int) -> Request:
        return Request(GRPC, path, grpc_calls.example(path, "docs", size, floods.vector).decode("latin-1"))

    by_name = {flood.name: flood for flood in others}
    for path, method in grpc_calls.METHODS.items():
        if route := by_name.get(f"{method.verb} {method.route}"):
            yield Flood(f"grpc {path}", route.function, route.writes, partial(request, path))


class GraphFlood(Flood):
    def setup(self, size: int) -> list[Request]:
        return [Request(*call) for call in graph_floods.SETUPS.get(self.function, lambda _: [])(size)]


def with_graph(found: list[Flood]) -> Iterator[Flood]:
    """Adapts those of the property graph, and adds the hostile statements if the node has Cypher."""

    def requests(calls: Callable[[int], Call]) -> Callable[[int], Request]:
        return lambda size: Request(*calls(size))

    for one in found:
        if one.function not in graph_floods.FUNCTIONS:
            yield one
            continue
        yield GraphFlood(one.name, one.function, one.writes, requests(graph_floods.REQUESTS.get(one.name, one.request)))
        if one.name == "POST /cypher":
            for name, calls in graph_floods.hostile(RUNAWAY_MS).items():
                yield GraphFlood(name, one.function, name not in graph_floods.RUNAWAYS, requests(calls))


class Trial(NamedTuple):
    size: int
    status: int
    served: bool
    seconds: float


class NoisyTenant(Tenant):
    def __init__(self, node: Any, directory: str, grpc_port: int | None) -> None:
        super().__init__(node, NOISY)
        self.grpc = grpc_calls.Client(grpc_port, tenants.key(NOISY)) if grpc_port else None
        self.directory = Path(directory)
        self.changed, self.has_graph = True, False

    def send(self, request: Request) -> tuple[int, bytes]:
        if self.grpc and request.method == GRPC:
            return 200 if self.grpc.is_served(request.target, request.body.encode("latin-1")) else 599, b""
        return super().send(request)

    def all_floods(self) -> list[Flood]:
        found = list(with_graph(list(floods.discover(self.ask))))
        return [*found, *grpc_floods(found)] if self.grpc else found

    def restore_data(self, flood: Flood) -> None:
        if not isinstance(flood, GraphFlood):
            if self.changed:
                self.reset(ROWS, indexed=not flood.writes)
        elif self.changed or not self.has_graph:
            self.reset(1)
            for call in graph_floods.new_graph(ROWS):
                self.ask(Request(*call))
            self.has_graph = True
        self.changed = flood.writes

    def snapshot_form(self) -> str:
        """The collection as a file to upload. A stored snapshot would make the upload a restore, so none is left."""
        snapshots = "/qdrant/collections/docs/snapshots"
        stored = f"{snapshots}/{self.ask(Request('POST', snapshots))['result']['name']}"
        file = self.send(Request("GET", stored))[1].decode("latin-1")
        self.ask(Request("DELETE", stored))
        return f'{BOUNDARY}\r\nContent-Disposition: form-data; name="snapshot"\r\n\r\n{file}\r\n{BOUNDARY}--\r\n'

    def resolve(self, request: Request) -> Request:
        """Creates the snapshot, backup or transaction that the example names, and fills in its id."""
        method, target, body = request
        if target.endswith("/snapshots/upload"):
            return Request(method, target, self.snapshot_form())
        real = {"hh_live_" + 32 * "0": tenants.KEYS[NOISY]}
        if SNAPSHOT in target + body:
            real[SNAPSHOT] = self.ask(Request("POST", "/collections/docs/snapshot"))["id"]
        if BACKUP in target + body:
            real[BACKUP] = self.ask(Request("POST", "/hub/backups", '{"name":"flood"}'))["backup"]["id"]
            if "/jobs/" in target and (jobs := self.ask(Request("GET", "/hub/jobs"))["jobs"]):
                real[BACKUP] = jobs[0]["id"]
        if target.startswith(TRANSACTIONS + "/"):
            first = "CREATE (:Note)" if target.endswith("/commit") else "RETURN 1"
            real["{id}"] = self.ask(Request(*graph_floods.post(TRANSACTIONS, query=first)))["transaction_id"]
        for example, given in real.items():
            target, body = target.replace(example, given), body.replace(example, given)
        return Request(method, target, body)

    def attempt(self, flood: Flood, request: Request) -> tuple[int, bool]:
        """The status, and whether it was served. It leaves no transaction open, since their number is limited."""
        status, body = self.send(request)
        if request.target.startswith(TRANSACTIONS) and request.body and status == 200:
            begun = "/" + json.loads(body)["transaction_id"] if request.target == TRANSACTIONS else ""
            self.send(Request("DELETE", request.target + begun))
        if request.target.endswith("/keep-alive"):
            self.send(Request("DELETE", request.target.removesuffix("/keep-alive")))
        return status, is_served(status, body) or (
            flood.name in graph_floods.RUNAWAYS and graph_floods.is_stopped(body)
        )

    def heaviest(self, flood: Flood) -> Trial:
        """Shrinks the request until the node serves it in time."""
        self.restore_data(flood)
        size = ROWS
        while True:
            example = flood.request(size)
            setup, resolved = flood.setup(size), self.resolve(example)
            began = time.perf_counter()
            for request in setup:
                self.send(request)
            trial = Trial(size, *self.attempt(flood, resolved), time.perf_counter() - began)
            excess = trial.seconds / SECONDS if SECONDS else 0.0
            if (trial.served and excess <= 1) or example == flood.request(1):
                return trial
            size = max(1, size // max(2, math.ceil(excess)))

    def send_round(self, flood: Flood, setup: list[Request], example: Request) -> bool:
        for request in setup:
            self.send(request)
        return self.attempt(flood, self.resolve(example))[1]

    def start(self, flood: Flood, trial: Trial, seconds: float) -> tuple[int, Callable[[], Outcome]]:
        """The number of connections, and a function that waits for the flood's end."""
        self.restore_data(flood)
        setup, example = flood.setup(trial.size), flood.request(trial.size)
        one_round = partial(self.send_round, flood, setup, example)
        if setup or flood.function in ("delete_snapshot", "upload_snapshot", "backup.delete"):
            # Concurrent rounds would undo each other's setup.
            return 1, start_threads(one_round, 1, seconds)
        if flood.name in graph_floods.RUNAWAYS:
            return RUNAWAY_CONNECTIONS, start_threads(one_round, RUNAWAY_CONNECTIONS, seconds)
        if example.target.startswith(TRANSACTIONS):
            return 2, start_threads(one_round, 2, seconds)
        request = self.resolve(example)
        if trial.seconds > LIGHT_SECONDS or request.method == GRPC:  # wrk has no HTTP/2
            threads = max(2, min(CONNECTIONS_MAX, int(SECONDS / 2 / trial.seconds)))
            return threads, start_threads(lambda: is_served(*self.send(request)), threads, seconds)
        headers = {**self.headers, "Host": "127.0.0.1", "Content-Length": len(request.body)}
        head = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        whole = f"{request.method} {request.target} HTTP/1.1\r\n{head}\r\n{request.body}".encode()
        return CONNECTIONS_MAX, start_wrk(self.node.port, whole, self.directory, CONNECTIONS_MAX, seconds)


def measure(noisy: NoisyTenant, quiet: QuietTenant, alone: Latency, flood: Flood, trial: Trial) -> dict[str, Any]:
    settle_seconds = CONNECTIONS_MAX * min(trial.seconds, LIGHT_SECONDS)  # for the requests that wrk abandons
    connections, finish = noisy.start(flood, trial, SECONDS / 2)
    rate_alone = finish().served_per_second
    time.sleep(settle_seconds)
    beside, (rate, refused) = quiet.measure(noisy.start(flood, trial, SECONDS)[1])
    time.sleep(settle_seconds)
    kept = rate / rate_alone if rate_alone else 0.0
    targets = {
        "search": beside.search_ms <= max(2 * alone.search_ms, 5),
        "write": beside.write_ms <= 30 and beside.worst_write_ms <= 100,
        "rate": kept >= 0.6,
        "errors": beside.failed == 0,
    }
    return {
        "connections": connections,
        **columns(beside),
        "flood_per_s": rate,
        "rate_kept": kept,
        "refused": refused,
        "misses": " ".join(name for name, met in targets.items() if not met) or "-",
    }


def columns(latency: Latency) -> dict[str, Any]:
    return dict(
        zip(("search_p99_ms", "write_p99_ms", "worst_write_ms", "failed", "recall_at_10"), latency, strict=True)
    )


def start_nodes(stack: contextlib.ExitStack, root: str, settings: list[str], own: list[str]) -> Any:
    """Returns the leader of both tenants, which alone has the settings `own`."""
    count, groups = LAYOUTS[LAYOUT]
    more: dict[str, Any] = {"environment": ENVIRONMENT, "headers": OPERATOR}
    if count == groups == 1:
        return stack.enter_context(harness.Node(f"{root}/data", *settings, *own, port=harness.free_port(), **more))
    settings = [*settings, f"cluster.groups={groups}"]
    first = stack.enter_context(Member(root, 1, settings=[*settings, *own], **more))
    for task in Path(f"/proc/{first.process.pid}/task").iterdir():
        os.sched_setaffinity(int(task.name), {0})
    for number in range(2, count + 1):
        stack.enter_context(Member(root, number, first, settings, **more))
        wait_until(lambda number=number: votes([first]) == number)
    places = (first.call("GET", f"/cluster/shard-distribution?tenant_id={one}") for one in TENANT_IDS)
    assert len({place["shard_to_node"][0]["shard_id"] for place in places}) == min(groups, 2)
    return first


@contextlib.contextmanager
def tenants_on(build: str) -> Iterator[tuple[NoisyTenant, QuietTenant]]:
    hub = harness.mock_hub(
        "--seed-file", f"{harness.ROOT}/tools/mock-hub/example.yml", "--service-key", tenants.SERVICE_KEY
    )
    with hub as (url, _), harness.data_directory() as root, contextlib.ExitStack() as stack:
        settings = [f"{key}={value}" for key, value in {**SETTINGS, "hub.api_url": url}.items()]
        grpc_port, own = None, []
        if build == harness.BUILD:  # another build may have no gRPC and no graph
            grpc_port = harness.free_port()
            own = [f"qdrant.grpc_listen=127.0.0.1:{grpc_port}"]
            settings += [f"{key}={value}" for key, value in graph_floods.QUOTAS.items()]
        with patch.object(harness, "BUILD", build):
            node = start_nodes(stack, root, settings, own)
        yield NoisyTenant(node, root, grpc_port), QuietTenant(node)


def main() -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # the node has core 0
    report = Report("neighbours", f"A quiet tenant beside floods of {ROWS:,} x {floods.DIMENSION}, one core, {LAYOUT}")
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with tenants_on(build) as (noisy, quiet):
            alone = quiet.measure(partial(time.sleep, 5 * SECONDS))[0]
            report.row(build=name, **columns(alone), flood="none")
            # Reads come first, so that they share one indexed collection. A graph would add to every backup.
            for flood in sorted(noisy.all_floods(), key=lambda one: (isinstance(one, GraphFlood), one.writes)):
                if not re.search(os.environ.get("BENCH_ROUTES", ""), flood.name):
                    continue
                trial = noisy.heaviest(flood)
                figures: dict[str, Any] = {"served": trial.served, "status": trial.status}
                if trial.served and SECONDS:
                    figures = measure(noisy, quiet, alone, flood, trial)
                report.row(build=name, size=trial.size, **figures, flood=flood.name)
    report.note("Targets: search p99 within 2 x or 5 ms, write p99 30 ms and worst 100 ms, 0.6 of the flood's rate.")
    report.write()


if __name__ == "__main__":
    main()
