"""A quiet tenant's searches and writes beside another tenant's flood, for each route, MCP tool and GraphQL field.

BENCH_ROUTES is a regular expression that selects floods. BENCH_ROWS is the size of the flooded collection and of
the largest request. BENCH_BASE names another build directory to measure in the same run. With BENCH_SECONDS=0 each
request is only sent once.
"""

import contextlib
import json
import math
import os
import re
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple
from unittest.mock import patch

import tenants
from support import floods, harness
from support.floods import Flood, Request
from support.report import Report

ROWS = min(10_000, int(os.environ.get("BENCH_ROWS", "10000")))
QUIET_ROWS, QUERIES, SEARCHES_PER_SECOND, WRITES_PER_SECOND = min(ROWS, 2000), 20, 100, 40
CONNECTIONS_MAX = 48
NOISY, QUIET = "acme", "birch"
# The ids that stand in the examples for what only a node can give out.
SNAPSHOT, BACKUP = "55555555-5555-4555-8555-555555555555", "66666666-6666-4666-8666-666666666666"
SETTINGS = {
    **tenants.LIMITS,
    "hub.enabled": "true",
    "auth.brute_force.failures": 10_000,
    "graphql.graphiql": "true",
    "mcp.rate_limits.requests_per_minute": 10**9,
    "mcp.rate_limits.requests_per_hour": 10**9,
    "mcp.http.max_concurrent_requests_per_tenant": CONNECTIONS_MAX,
}
WRK_SCRIPT = """local all, n = {}, 0
function init(files) for i, name in ipairs(files) do all[i] = io.open(name, "rb"):read("*a") end end
function request() n = n % #all + 1 return all[n] end
"""


class Tenant:
    def __init__(self, node: Any, who: str) -> None:
        self.node = node
        self.headers = {**tenants.key(who), "Content-Type": "application/json", "Accept": "application/json, text/event-stream"}

    def send_on(self, connection: Any, request: Request) -> tuple[int, bytes]:
        """The status is 599 if the connection broke."""
        try:
            connection.request(request.method, request.target, request.body or None, self.headers)
            response = connection.getresponse()
            return response.status, response.read()
        except OSError:
            connection.close()
            return 599, b""

    def send(self, request: Request) -> tuple[int, bytes]:
        with contextlib.closing(self.node.connect()) as connection:
            return self.send_on(connection, request)

    def ask(self, request: Request) -> Any:
        return self.node.call(request.method, request.target, request.body or None, headers=self.headers)

    def reset(self, rows: int) -> None:
        for collection in self.ask(Request("GET", "/collections"))["collections"]:
            self.ask(Request("DELETE", f"/collections/{collection['name']}"))
        for request in (floods.creation("docs"), floods.creation("archive"), floods.upsert(rows)):
            self.ask(request)
        while not self.ask(Request("POST", "/collections/docs/force-save"))["flushed"]:
            pass


class Latency(NamedTuple):
    search_ms: float
    write_ms: float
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
            scored = [(sum(a * b for a, b in zip(query, row, strict=True)) / math.hypot(*row), name) for name, row in rows.items()]
            self.nearest.append({name for _, name in sorted(scored)[-10:]})
            self.searches.append(Request("POST", "/collections/docs/search", json.dumps({"vector": query, "limit": 10})))
            self.writes.append(Request("PUT", "/collections/archive/points", json.dumps({"points": [{"id": n, "vector": query}]})))

    def paced(self, requests: list[Request], per_second: int, seconds: float) -> tuple[float, list[tuple[int, bytes]]]:
        """The p99 in milliseconds, counted from when each request was due, and the responses."""
        times, responses, began = [], [], time.perf_counter()
        with contextlib.closing(self.node.connect()) as connection:
            for n in range(math.ceil(seconds * per_second)):
                due = began + n / per_second
                time.sleep(max(0.0, due - time.perf_counter()))
                responses.append(self.send_on(connection, requests[n % QUERIES]))
                times.append(time.perf_counter() - due)
        return 1000 * sorted(times)[len(times) * 99 // 100], responses

    def measure(self, seconds: float) -> Latency:
        with ThreadPoolExecutor() as pool:
            writing = pool.submit(self.paced, self.writes, WRITES_PER_SECOND, seconds)
            search_ms, found = self.paced(self.searches, SEARCHES_PER_SECOND, seconds)
            write_ms, written = writing.result()
        hits = sum(
            hit["id"] in self.nearest[n % QUERIES]
            for n, (status, body) in enumerate(found) if status == 200
            for hit in json.loads(body)["results"]
        )
        return Latency(search_ms, write_ms, sum(status != 200 for status, _ in found + written), hits / len(found) / 10)


class Trial(NamedTuple):
    size: int
    status: int
    served: bool
    seconds: float


class NoisyTenant(Tenant):
    def __init__(self, node: Any, directory: str) -> None:
        super().__init__(node, NOISY)
        self.directory = Path(directory)
        self.changed = True

    def prepare(self, flood: Flood, size: int) -> list[Request]:
        """Restores the tenant's data, and returns one round of the flood."""
        if self.changed:
            self.reset(ROWS)
        self.changed = flood.writes
        method, target, body = flood.request(size)
        real = {"hh_live_" + 32 * "0": tenants.KEYS[NOISY]}
        if SNAPSHOT in target + body:
            real[SNAPSHOT] = self.ask(Request("POST", "/collections/docs/snapshot"))["id"]
        if BACKUP in target + body:
            real[BACKUP] = self.ask(Request("POST", "/hub/backups", '{"name":"flood"}'))["backup"]["id"]
            if "/jobs/" in target and (jobs := self.ask(Request("GET", "/hub/jobs"))["jobs"]):
                real[BACKUP] = jobs[0]["id"]
        for example, given in real.items():
            target, body = target.replace(example, given), body.replace(example, given)
        return [*flood.setup(size), Request(method, target, body)]

    def heaviest(self, flood: Flood) -> Trial:
        """Shrinks the request until the node serves it."""
        size = ROWS
        while True:
            requests = self.prepare(flood, size)
            began = time.perf_counter()
            status, body = [self.send(request) for request in requests][-1]
            trial = Trial(size, status, flood.is_served(status, body), time.perf_counter() - began)
            if trial.served or size == 1 or flood.request(size) == flood.request(1):
                return trial
            size //= 2

    def start(self, requests: list[Request], connections: int, seconds: int) -> subprocess.Popen[str]:
        script, files = self.directory / "flood.lua", []
        script.write_text(WRK_SCRIPT)
        for n, (method, target, body) in enumerate(requests):
            headers = {**self.headers, "Host": "127.0.0.1", "Accept-Encoding": "gzip", "Content-Length": len(body)}
            head = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
            files.append(self.directory / f"request-{n}")
            files[-1].write_bytes(f"{method} {target} HTTP/1.1\r\n{head}\r\n{body}".encode())
        # wrk shares a core with the quiet client, whose waiting would count as the node's.
        command = ["nice", "wrk", "-t1", f"-c{connections}", f"-d{seconds}s", "--timeout", "60s", "-s", str(script)]
        command += [f"http://127.0.0.1:{self.node.port}", "--", *map(str, files)]
        return subprocess.Popen(command, stdout=subprocess.PIPE, text=True)

    def finish(self, load: subprocess.Popen[str]) -> tuple[int, int]:
        """The numbers of served and refused requests, once the node has worked off what wrk left behind."""
        output = load.communicate()[0]
        answered = int(re.findall(r"(\d+) requests in", output)[0])
        refused = sum(map(int, re.findall(r"Non-2xx or 3xx responses: (\d+)", output)))
        for _ in range(400):
            before = self.node.cpu_seconds()
            time.sleep(0.3)
            if self.node.cpu_seconds() - before < 0.01:
                break
        return answered - refused, refused


def measure(noisy: NoisyTenant, quiet: QuietTenant, alone: Latency, flood: Flood, trial: Trial) -> dict[str, Any]:
    # Slow requests get fewer connections and more time, so that they end before their deadline and can be counted.
    connections = max(2, min(CONNECTIONS_MAX, int(harness.SECONDS / 3 / trial.seconds)))
    seconds = math.ceil(max(harness.SECONDS, 3 * connections * trial.seconds))
    with noisy.start(noisy.prepare(flood, trial.size), connections, seconds) as load:
        served_alone, _ = noisy.finish(load)
    with noisy.start(noisy.prepare(flood, trial.size), connections, seconds) as load:
        time.sleep(0.1 * seconds)
        beside = quiet.measure(0.9 * seconds)
        served, refused = noisy.finish(load)
    kept = served / max(1, served_alone)
    targets = {
        "search": beside.search_ms <= max(2 * alone.search_ms, 5),
        "write": beside.write_ms <= 3 * alone.write_ms,
        "rate": kept >= 0.8,
        "errors": beside.failed == 0,
    }
    return {
        "connections": connections,
        **columns(beside),
        "flood_per_s": served / seconds,
        "rate_kept": kept,
        "refused": refused,
        "misses": " ".join(name for name, met in targets.items() if not met) or "-",
    }


def columns(latency: Latency) -> dict[str, Any]:
    return dict(zip(("search_p99_ms", "write_p99_ms", "failed", "recall_at_10"), latency, strict=True))


@contextlib.contextmanager
def tenants_on(build: str) -> Iterator[tuple[NoisyTenant, QuietTenant]]:
    hub = harness.mock_hub("--seed-file", f"{harness.ROOT}/tools/mock-hub/example.yml", "--service-key", tenants.SERVICE_KEY)
    with hub as (url, _), harness.data_directory() as root:
        settings = [f"{key}={value}" for key, value in {**SETTINGS, "hub.api_url": url}.items()]
        with patch.object(harness, "BUILD", build):
            node = harness.Node(f"{root}/data", *settings, environment=tenants.HUB, headers=tenants.key(QUIET), port=harness.free_port())
        with node:
            yield NoisyTenant(node, root), QuietTenant(node)


def main() -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # the node has core 0
    report = Report("neighbours", f"A quiet tenant beside floods of {ROWS:,} x {floods.DIMENSION}, one core")
    for name, build in (("this build", harness.BUILD), ("base", os.environ.get("BENCH_BASE"))):
        if not build:
            continue
        with tenants_on(build) as (noisy, quiet):
            alone = quiet.measure(max(0.1, 2 * harness.SECONDS))
            report.row(build=name, **columns(alone), flood="none")
            for flood in floods.discover(noisy.ask):
                if not re.search(os.environ.get("BENCH_ROUTES", ""), flood.name):
                    continue
                trial = noisy.heaviest(flood)
                figures: dict[str, Any] = {"served": trial.served, "status": trial.status}
                if trial.served and harness.SECONDS:
                    figures = measure(noisy, quiet, alone, flood, trial)
                report.row(build=name, size=trial.size, **figures, flood=flood.name)
    report.note("Targets: search p99 within 2 x or 5 ms, write p99 within 3 x, and the flood keeps 0.8 of its rate.")
    report.write()


if __name__ == "__main__":
    main()
