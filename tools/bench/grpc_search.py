"""The same query over Qdrant's gRPC and REST APIs: the node's CPU time for each, at 768 dimensions.

BENCH_ROWS (default 5,000) is the size of the larger collection. The smaller one shows what the protocols cost.
"""

import json
import os
import statistics
from collections.abc import Callable
from typing import Any

import numpy
from support import grpc_calls, harness
from support.report import Report

DIMENSION, K, QUERIES, ROUNDS, CLUSTERS = 768, 10, 200, 9, 50
ROWS = int(os.environ.get("BENCH_ROWS", "5000"))
QUERY = "/qdrant.Points/Query"


def vectors(count: int, seed: int) -> Any:
    centres = numpy.random.default_rng(0).normal(size=(CLUSTERS, DIMENSION))
    source = numpy.random.default_rng(seed)
    found = centres[source.integers(CLUSTERS, size=count)] + source.normal(size=(count, DIMENSION))
    return (found / numpy.linalg.norm(found, axis=1, keepdims=True)).astype("<f4")


def fill(node: Any, name: str, rows: Any) -> None:
    node.call("PUT", f"/qdrant/collections/{name}", {"vectors": {"size": DIMENSION, "distance": "Dot"}})
    for first in range(0, len(rows), 500):
        some = rows[first : first + 500]
        batch = {"ids": list(range(first, first + len(some))), "vectors": some.tolist()}
        node.call("PUT", f"/qdrant/collections/{name}/points?wait=true", {"batch": batch})
    while not node.call("POST", f"/collections/{name}/force-save")["flushed"]:
        pass


def cpu_us(node: Any, send: Callable[[bytes], bytes], requests: list[bytes]) -> tuple[float, list[bytes]]:
    before = node.cpu_seconds()
    responses = [send(request) for request in requests]
    return 1e6 * (node.cpu_seconds() - before) / len(requests), responses


def compare(report: Report, node: Any, grpc_port: int, count: int) -> None:
    name, rows, queries = f"c{count}", vectors(count, 1), vectors(QUERIES, 2)
    fill(node, name, rows)
    nearest = numpy.argsort(-queries @ rows.T, axis=1)[:, :K]
    rest = node.connect()
    # Qdrant's Python client writes each float32 as the double that it is, in up to 17 digits.
    bodies = [json.dumps({"query": one, "limit": K}, separators=(",", ":")).encode() for one in queries.tolist()]
    messages = [
        grpc_calls.serialized(
            QUERY, {"collection_name": name, "query": {"nearest": {"dense": {"data": one}}}, "limit": K}
        )
        for one in queries.tolist()
    ]

    def send_json(body: bytes) -> bytes:
        return bytes(node.call("POST", f"/qdrant/collections/{name}/points/query", body, raw=True, connection=rest))

    def recall(found: list[list[int]]) -> float:
        return sum(len(set(ids) & set(true)) for ids, true in zip(found, nearest, strict=True)) / K / QUERIES

    times = []
    with grpc_calls.Connection(grpc_port, read_metadata=False) as channel:
        for _ in range(1 + ROUNDS):
            json_us, texts = cpu_us(node, send_json, bodies)
            grpc_us, replies = cpu_us(node, lambda message: channel.call(QUERY, message).message, messages)
            times.append((json_us, grpc_us, grpc_us / json_us))
    json_us, grpc_us, ratio = map(statistics.median, zip(*times[1:], strict=True))
    by_json = [[hit["id"] for hit in json.loads(text)["result"]["points"]] for text in texts]
    by_grpc = [[hit.id.num for hit in grpc_calls.METHODS[QUERY].response(reply).result] for reply in replies]
    report.row(points=count, cpu_us=json_us, of_json=1.0, recall_at_10=recall(by_json), protocol="JSON")
    report.row(points=count, cpu_us=grpc_us, of_json=ratio, recall_at_10=recall(by_grpc), protocol="gRPC")


def main() -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # the node has core 0
    report = Report("grpc_search", f"One query at a time, {DIMENSION} dimensions, one core; medians of {ROUNDS} rounds")
    port = harness.free_port()
    with harness.data_directory() as root, harness.Node(f"{root}/data", f"qdrant.grpc_listen=127.0.0.1:{port}") as node:
        for count in (100, ROWS):
            compare(report, node, port, count)
    report.write()


if __name__ == "__main__":
    main()
