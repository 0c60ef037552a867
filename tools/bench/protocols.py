"""The node's CPU time for the same search over each protocol, without and with 200 KiB of collection metadata.

BENCH_ROWS (default 5,000) is the collection's size, and BENCH_ROUNDS (default 40) the number of rounds. BENCH_BASE
names the build directory of a baseline, which takes part in each round. Targets: every protocol takes at most 1.05
times the CPU of the native search, that one no more than in the baseline, and metadata adds at most 3 %.
"""

import contextlib
import json
import os
import random
import socket
import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import numpy
from support import grpc_calls, harness
from support.report import Report

DIMENSION, K, QUERIES, WARM_UP, CLUSTERS = 384, 10, 50, 5, 50
ROWS, ROUNDS = int(os.environ.get("BENCH_ROWS", "5000")), int(os.environ.get("BENCH_ROUNDS", "40"))
QUERY, COLLECTION = "/qdrant.Points/Query", "/qdrant/collections/docs"
METADATA = {f"key{n:04}": 89 * "x" for n in range(2000)}


@dataclass
class Series:
    """One kind of request to one node."""

    send: Callable[[bytes], bytes]
    requests: list[bytes]
    read_ids: Callable[[bytes], list[int]]
    cpu_us: dict[bool, list[float]] = field(default_factory=lambda: {False: [], True: []})  # by "has metadata"

    def measure(self, node: Any, has_metadata: bool) -> None:
        for request in self.requests[-WARM_UP:]:
            self.send(request)
        before = node.cpu_seconds()
        for request in self.requests:
            self.send(request)
        self.cpu_us[has_metadata].append(1e6 * (node.cpu_seconds() - before) / QUERIES)

    def recall(self, nearest: Any) -> float:
        found = (self.read_ids(self.send(request)) for request in self.requests)
        return sum(len(set(ids) & set(true)) for ids, true in zip(found, nearest, strict=True)) / K / QUERIES


def vectors(count: int, seed: int) -> Any:
    centres = numpy.random.default_rng(0).normal(size=(CLUSTERS, DIMENSION))
    source = numpy.random.default_rng(seed)
    found = centres[source.integers(CLUSTERS, size=count)] + source.normal(size=(count, DIMENSION))
    return (found / numpy.linalg.norm(found, axis=1, keepdims=True)).round(9)  # the digits of a float32


def fill(node: Any, rows: Any) -> None:
    node.call("PUT", COLLECTION, {"vectors": {"size": DIMENSION, "distance": "Cosine"}})
    for first in range(0, len(rows), 500):
        ids = list(range(first, min(first + 500, len(rows))))
        payloads = [{"text": 8 * f"Sentence number {n}. ", "source": f"file{n % 97}.md", "page": n % 31} for n in ids]
        node.call(
            "PUT", COLLECTION + "/points", {"batch": {"ids": ids, "vectors": rows[ids].tolist(), "payloads": payloads}}
        )
    # A build in the background would count as the searches' CPU time.
    while node.call("GET", COLLECTION)["result"]["status"] == "yellow":
        time.sleep(0.2)


def http_series(link: socket.socket, path: str, bodies: list[Any]) -> Series:
    def request(body: Any) -> bytes:
        text = json.dumps(body, separators=(",", ":"))
        head = f"POST {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
        return f"{head}Content-Length: {len(text)}\r\n\r\n{text}".encode()

    def send(data: bytes) -> bytes:
        link.sendall(data)
        head, _, body = link.recv(1 << 16).partition(b"\r\n\r\n")
        if not head.startswith(b"HTTP/1.1 200"):
            raise SystemExit(f"{path}: {body[:300]!r}")
        missing = int(head.partition(b"Content-Length: ")[2].partition(b"\r")[0]) - len(body)
        return body + link.recv(missing, socket.MSG_WAITALL) if missing else body

    def read_ids(text: bytes) -> list[int]:
        answer = json.loads(text)
        return [int(hit["id"]) for hit in answer.get("results") or answer["result"]["points"]]

    return Series(send, [request(body) for body in bodies], read_ids)


def all_series(
    node: Any, link: socket.socket, channel: Any, queries: Any, payloads: bool
) -> Iterator[tuple[str, Series]]:
    shown = {"limit": K, "with_payload": payloads}
    native = {"limit": K, "include_metadata": payloads, "include_vectors": False, "compact": True}
    yield "native", http_series(link, "/collections/docs/search", [{"vector": one, **native} for one in queries])
    if "/collections/{name}/query" in node.call("GET", "/openapi.json")["paths"]:
        yield (
            "native /query",
            http_series(link, "/collections/docs/query", [{"vector": one, **shown} for one in queries]),
        )
    yield "Qdrant REST", http_series(link, COLLECTION + "/points/query", [{"query": one, **shown} for one in queries])
    options = {"collection_name": "docs", "limit": K, "with_payload": {"enable": payloads}}
    messages = [
        grpc_calls.serialized(QUERY, {"query": {"nearest": {"dense": {"data": one}}}, **options}) for one in queries
    ]

    def read_ids(reply: bytes) -> list[int]:
        return [hit.id.num for hit in grpc_calls.METHODS[QUERY].response(reply).result]

    yield "gRPC", Series(grpc_calls.repeater(channel, QUERY), messages, read_ids)


@contextlib.contextmanager
def serving(build: str, rows: Any, queries: Any) -> Iterator[tuple[Any, dict[tuple[bool, str], Series]]]:
    harness.BUILD, port = build, harness.free_port()
    listener = f"qdrant.grpc_listen=127.0.0.1:{port}"
    with harness.data_directory() as root, harness.Node(f"{root}/data", listener, port=harness.free_port()) as node:
        fill(node, rows)
        link = socket.create_connection(("127.0.0.1", node.port))
        with link, grpc_calls.Connection(port, read_metadata=False) as channel:
            kinds = {shown: all_series(node, link, channel, queries.tolist(), shown) for shown in (False, True)}
            yield node, {(shown, name): one for shown, series in kinds.items() for name, one in series}


def ratio(times: list[float], others: list[float]) -> float:
    return statistics.median(one / other for one, other in zip(times, others, strict=True))


def main() -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # the nodes have core 0
    report = Report("protocols", f"One search at a time, {ROWS:,} x {DIMENSION}, one core; medians of {ROUNDS} rounds")
    rows, queries = vectors(ROWS, 1), vectors(QUERIES, 2)
    nearest, order = numpy.argsort(-queries @ rows.T, axis=1)[:, :K], random.Random(0)
    builds = {"this": harness.BUILD, "baseline": os.environ.get("BENCH_BASE")}
    with contextlib.ExitStack() as stack:
        nodes = {name: stack.enter_context(serving(build, rows, queries)) for name, build in builds.items() if build}
        turns = [(node, one) for node, series in nodes.values() for one in series.values()]
        for has_metadata in ROUNDS * (True, False):
            for node, _ in nodes.values():
                node.call("PATCH", COLLECTION, {"metadata": {"notes": METADATA if has_metadata else None}})
            for node, one in order.sample(turns, len(turns)):
                one.measure(node, has_metadata)
        for build, (_, series) in nodes.items():
            for (payloads, protocol), one in series.items():
                times, earlier = one.cpu_us[False], nodes.get("baseline", nodes[build])[1]
                report.row(
                    search=f"{protocol}, {'payloads' if payloads else 'ids'}",
                    cpu_us=statistics.median(times),
                    of_native=ratio(times, series[payloads, "native"].cpu_us[False]),
                    of_baseline_native=ratio(times, earlier[payloads, "native"].cpu_us[False]),
                    with_metadata=ratio(one.cpu_us[True], times),
                    recall_at_10=one.recall(nearest),
                    build=build,
                )
    report.write()


if __name__ == "__main__":
    main()
