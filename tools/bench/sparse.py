"""Sparse and hybrid queries on Qdrant's query route, beside Qdrant's engine as a library (qdrant-edge-py).

Waggle's CPU time is that of a whole request over HTTP. The library's is that of a call in this process, with a request
that was built before. BENCH_ROWS (default 50,000) is the number of points.
"""

import contextlib
import functools
import importlib
import itertools
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy
from support import harness, sparse_sets, turns
from support.report import Report
from support.sparse_sets import SparseSet

K, PREFETCH, ROUNDS, CONNECTIONS, BATCH = 10, 20, 9, 10, 500
M, EF_CONSTRUCTION, EFS, RECALL = 16, 200, (20, 32, 48, 64, 96, 128, 192, 256, 400), 0.99
ROWS = int(os.environ.get("BENCH_ROWS", "50000"))
COLLECTION = "/qdrant/collections/c"


@functools.cache
def qdrant_edge() -> Any:
    sys.path.append(f"{harness.ROOT}/tests/support")
    sys.path.append(str(importlib.import_module("python_clients").installed("qdrant-edge")))
    return importlib.import_module("qdrant_edge")


def batches(data: SparseSet) -> Iterator[dict[int, dict[str, Any]]]:
    """The vectors of each point, by id and name."""
    for first in range(0, len(data.rows), BATCH):
        ids = range(first, min(first + BATCH, len(data.rows)))
        if data.dense_rows is None:
            yield {i: {"words": data.rows[i]} for i in ids}
        else:
            yield {i: {"words": data.rows[i], "dense": data.dense_rows[i].tolist()} for i in ids}


class Served:
    """A node. A request with an `ef` is hybrid."""

    name = "waggle over HTTP"

    def __init__(self, node: Any, data: SparseSet) -> None:
        self.node, self.data = node, data
        dense = {} if data.dense_rows is None else {"dense": {"size": sparse_sets.DIMENSION, "distance": "Cosine"}}
        sparse = {"words": {"modifier": "idf"} if data.idf else {}}
        graph = {"m": M, "ef_construct": EF_CONSTRUCTION}
        node.call("PUT", COLLECTION, {"vectors": dense, "sparse_vectors": sparse, "hnsw_config": graph})
        for batch in batches(data):
            points = [{"id": i, "vector": vectors} for i, vectors in batch.items()]
            node.call("PUT", f"{COLLECTION}/points?wait=true", {"points": points})
        while not node.call("POST", "/collections/c/force-save")["flushed"]:
            pass

    def request(self, query: int, ef: int | None) -> Any:
        words = {"query": self.data.queries[query], "using": "words"}
        if ef is None:
            return {**words, "limit": K}
        dense = {"query": self.data.dense_queries[query].tolist(), "using": "dense", "params": {"hnsw_ef": ef}}
        prefetch = [{**one, "limit": PREFETCH} for one in (dense, words)]
        return {"prefetch": prefetch, "query": {"fusion": "rrf"}, "limit": K}

    def ids(self, request: Any) -> list[int]:
        return [hit["id"] for hit in self.node.call("POST", f"{COLLECTION}/points/query", request)["result"]["points"]]

    def cpu_seconds(self, requests: list[Any]) -> float:
        posts = [turns.post(f"{COLLECTION}/points/query", request, {}) for request in requests]
        client = turns.Client(self.node, itertools.cycle(posts), CONNECTIONS)
        client.turn(1)
        before = self.node.cpu_seconds()
        client.turn(len(requests) // CONNECTIONS)
        spent = self.node.cpu_seconds() - before
        for connection in client.sockets:
            connection.close()
        return float(spent)


class Embedded:
    """The library, with one optimized segment and one search thread."""

    name = "qdrant-edge in process"

    def __init__(self, directory: Path, data: SparseSet) -> None:
        edge, self.data = qdrant_edge(), data
        dense = edge.EdgeVectorParams(sparse_sets.DIMENSION, edge.Distance.Cosine)
        config = edge.EdgeConfig(
            vectors={} if data.dense_rows is None else {"dense": dense},
            sparse_vectors={"words": edge.EdgeSparseVectorParams(modifier=edge.Modifier.Idf if data.idf else None)},
            hnsw_config=edge.HnswIndexConfig(M, EF_CONSTRUCTION, full_scan_threshold=10),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, indexing_threshold=10),
            max_search_threads=1,
        )
        directory.mkdir()
        self.shard = edge.EdgeShard.create(str(directory), config)
        for batch in batches(data):
            points = [edge.Point(i, {**v, "words": edge.SparseVector(**v["words"])}) for i, v in batch.items()]
            self.shard.update(edge.UpdateOperation.upsert_points(points))
        self.shard.optimize()
        self.shard.flush()

    def close(self) -> None:
        self.shard.close()

    def request(self, query: int, ef: int | None) -> Any:
        edge = qdrant_edge()
        bare = {"with_payload": False, "with_vector": False}
        words = edge.Query.Nearest(edge.SparseVector(**self.data.queries[query]), using="words")
        if ef is None:
            return edge.QueryRequest(K, query=words, **bare)
        dense = edge.Query.Nearest(self.data.dense_queries[query].tolist(), using="dense")
        both = [edge.Prefetch(PREFETCH, dense, params=edge.SearchParams(hnsw_ef=ef)), edge.Prefetch(PREFETCH, words)]
        return edge.QueryRequest(K, query=edge.Fusion.Rrf(2), prefetches=both, **bare)

    def ids(self, request: Any) -> list[int]:
        return [hit.id for hit in self.shard.query(request)]

    def cpu_seconds(self, requests: list[Any]) -> float:
        before = time.process_time()
        for request in requests:
            self.shard.query(request)
        return time.process_time() - before


def right_rows(scores: Any) -> set[int]:
    """The K best, and those that tie with the last of them."""
    least = numpy.partition(scores, -K)[-K]
    return set(map(int, numpy.flatnonzero((scores > 0) & (scores >= least * (1 - 1e-6)))))


def tuned(engine: Any, truth: list[set[int]], efs: tuple[int | None, ...]) -> tuple[int | None, float, list[Any]]:
    """The least `ef` that reaches RECALL, or else the last; its recall, and its requests."""
    for ef in efs:
        requests = [engine.request(query, ef) for query in range(len(truth))]
        found = sum(len(right & set(engine.ids(request))) for request, right in zip(requests, truth, strict=True))
        recall = found / sum(min(K, len(right)) for right in truth)
        if recall >= RECALL:
            break
    return ef, recall, requests


def compare(
    report: Report, search: str, engines: list[Any], scores: Callable[[int], Any], efs: tuple[int | None, ...]
) -> None:
    """The last engine is the baseline."""
    truth = [right_rows(scores(query)) for query in range(sparse_sets.QUERIES)]
    settings = {engine: tuned(engine, truth, efs) for engine in engines}
    times: dict[Any, list[float]] = {engine: [] for engine in engines}
    for number in range(ROUNDS):
        for engine in engines[:: -1 if number % 2 else 1]:
            times[engine].append(1e6 * engine.cpu_seconds(settings[engine][2]) / len(truth))
    for engine, (ef, recall, _) in settings.items():
        ratios = [own / baseline for own, baseline in zip(times[engine], times[engines[-1]], strict=True)]
        report.row(
            search=search,
            engine=engine.name,
            ef=ef or 0,
            recall_at_10=recall,
            cpu_us=statistics.median(times[engine]),
            of_baseline=statistics.median(ratios),
            least=min(ratios),
            most=max(ratios),
        )


def main() -> None:
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})  # the node has core 0
    report = Report("sparse", f"{ROWS:,} points, {sparse_sets.QUERIES} queries, one core; medians of {ROUNDS} rounds")
    for make in (sparse_sets.bm25_glosses, sparse_sets.splade_like):
        data = make(ROWS)
        with (
            harness.data_directory() as root,
            harness.Node(f"{root}/data") as node,
            contextlib.closing(Embedded(Path(root, "edge"), data)) as library,
        ):
            engines = [Served(node, data), library]
            compare(report, f"sparse, {data.name}", engines, data.scores, (None,))
            if data.dense_rows is not None:
                fused = functools.partial(data.fused_scores, depth=PREFETCH)
                compare(report, f"hybrid, {data.name}", engines, fused, EFS)
            info = library.shard.info()
            report.note(f"{data.name}: the library has indexed {info.indexed_vectors_count:,} vectors")
    report.write(x="recall_at_10", y="cpu_us", line="engine", panel="search")


if __name__ == "__main__":
    main()
