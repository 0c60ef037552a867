"""The workload against qdrant-edge-py, in a process of its own.

Only the library's calls are timed: not building their arguments, nor converting their results to Python's types.
"""

import contextlib
import functools
import multiprocessing
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

from support import pypi
from support.workload_corpus import DIMENSION
from support.workload_model import INDEXES, PREFETCH, RRF_K, Read, Write, keyword


def timed(calls: Sequence[Callable[[], Any]]) -> tuple[float, list[Any]]:
    before = time.process_time()
    results = [call() for call in calls]
    return time.process_time() - before, results


def answer_of(kind: str, result: Any) -> Any:
    if kind == "count":
        return result
    if kind == "facet":
        return [(hit.value, hit.count) for hit in result.hits if hit.count]
    points = result[0] if kind in ("scroll", "order") else result
    return [(p.id, getattr(p, "score", None), {k: v for k, v in p.payload.items() if k != "tenant"}) for p in points]


class Shard:
    """Tenants share it, as Qdrant advises: with a tenant index, and without a graph over all of them."""

    def __init__(self, directory: Path, has_tenants: bool) -> None:
        edge = self.edge = pypi.module("qdrant-edge", "qdrant_edge")
        config = edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(DIMENSION, edge.Distance.Cosine),
            sparse_vectors={"words": edge.EdgeSparseVectorParams()},
            hnsw_config=edge.HnswIndexConfig(0, 100, 10_000, payload_m=16) if has_tenants else None,
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 30),
            payload_memory=edge.Memory.Cached,
            max_search_threads=1,
        )
        start = edge.EdgeShard.load if directory.exists() else edge.EdgeShard.create
        directory.mkdir(exist_ok=True)
        self.shard, self.has_tenants = start(str(directory), config), has_tenants

    def create(self) -> None:
        edge = self.edge
        types = {"keyword": edge.KeywordIndexParams, "integer": edge.IntegerIndexParams}
        schemas = {key: types[name](enable_hnsw=not self.has_tenants) for key, name in INDEXES.items()}
        # No search filters by words, so graph links for each word would only slow the import.
        stemmer = edge.SnowballParams(edge.SnowballLanguage.English)
        schemas["content"] = edge.TextIndexParams(stemmer=stemmer, scoring=True, enable_hnsw=False)
        if self.has_tenants:
            schemas["tenant"] = edge.KeywordIndexParams(is_tenant=True)
        for key, schema in schemas.items():
            self.shard.update(edge.UpdateOperation.create_field_index(key, schema))

    def _matching(self, key: str, value: str) -> Any:
        return self.edge.FieldCondition(key, match=self.edge.MatchValue(value))

    def _filter(self, tenant: int | None, *conditions: Any) -> Any:
        owner = [] if tenant is None else [self._matching("tenant", str(tenant))]
        return self.edge.Filter([*owner, *conditions]) if owner or conditions else None

    def _call(self, read: Read, ef: int | None) -> Callable[[], Any]:
        edge = self.edge
        conditions = [self._matching(read.match[0], keyword(*read.match))] if read.match else []
        if read.dates:
            conditions.append(edge.FieldCondition("date", range=edge.RangeFloat(gte=read.dates[0], lt=read.dates[1])))
        where = self._filter(read.tenant, *conditions)
        page = {"limit": read.limit, "with_payload": True, "with_vector": False}
        if read.kind == "count":
            return functools.partial(self.shard.count, edge.CountRequest(True, where))
        if read.kind == "facet":
            return functools.partial(self.shard.facet, edge.FacetRequest("group", read.limit, filter=where))
        if read.kind in ("scroll", "order"):
            order = edge.OrderBy("date", edge.Direction.Desc, read.start_from) if read.kind == "order" else None
            return functools.partial(self.shard.scroll, edge.ScrollRequest(filter=where, order_by=order, **page))
        statistics = edge.SearchParams(idf=edge.IdfParams(self._filter(read.tenant))) if self.has_tenants else None
        queries = {
            "dense": {"query": edge.Query.Nearest(read.dense.tolist()), "params": edge.SearchParams(ef)},
            "sparse": {"query": edge.Query.Nearest(edge.SparseVector(**read.sparse), using="words")},
            "text": {"query": edge.TextQuery("content", read.text), "params": statistics},
        }
        if read.kind == "hybrid":
            both = [edge.Prefetch(PREFETCH, filter=where, **queries[side]) for side in ("dense", "sparse")]
            request = edge.QueryRequest(query=edge.Fusion.Rrf(RRF_K), prefetches=both, **page)
        else:
            request = edge.QueryRequest(filter=where, **queries[read.kind], **page)
        return functools.partial(self.shard.query, request)

    def read(self, reads: Sequence[Read], ef: int | None) -> tuple[float, list[Any]]:
        seconds, results = timed([self._call(read, ef) for read in reads])
        return seconds, [answer_of(reads[0].kind, result) for result in results]

    def _point(self, point: dict[str, Any], tenant: int | None) -> Any:
        vectors = {"": point["vector"][""].tolist(), "words": self.edge.SparseVector(**point["vector"]["words"])}
        owner = {} if tenant is None else {"tenant": str(tenant)}
        return self.edge.Point(point["id"], vectors, {**point["payload"], **owner})

    def write(self, write: Write) -> float:
        operation, steps = self.edge.UpdateOperation, []
        if write.delete:
            document = self._filter(write.tenant, self._matching("document", write.delete))
            steps.append(operation.delete_points_by_filter(document))
        if write.upsert:
            steps.append(operation.upsert_points([self._point(point, write.tenant) for point in write.upsert]))
        if write.review:
            steps.append(operation.set_payload(write.review, {"reviewed": True}))
        return timed([functools.partial(self.shard.update, step) for step in steps])[0]

    def settle(self) -> float:
        """What Qdrant's server does in the background."""
        return timed([self.shard.optimize, self.shard.flush])[0]


def serve(pipe: Any, directory: Path, has_tenants: bool) -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    os.sched_setaffinity(0, {0})
    shard = Shard(directory, has_tenants)
    while True:
        method, arguments = pipe.recv()
        pipe.send(method(shard, *arguments))


class Embedded:
    name = "library"

    def __init__(self, directory: Path, has_tenants: bool) -> None:
        self.directory, self.has_tenants = directory, has_tenants
        self._running = contextlib.ExitStack()

    def open(self) -> None:
        context = multiprocessing.get_context("spawn")
        self.pipe, other_end = context.Pipe()
        self.process = context.Process(target=serve, args=(other_end, self.directory, self.has_tenants))
        self.process.start()
        self._running.callback(self.process.join)
        self._running.callback(self.process.kill)
        other_end.close()

    def close(self) -> None:
        self._running.close()

    def _ask(self, method: Callable[..., Any], *arguments: Any) -> Any:
        try:
            self.pipe.send((method, arguments))
            return self.pipe.recv()
        except EOFError, OSError:
            sys.exit("the library's process has ended")

    def _move_to(self, core: int) -> None:
        # A thread that ends meanwhile makes taskset fail.
        for _ in range(10):
            command = ["taskset", "-acp", str(core), str(self.process.pid)]
            if subprocess.run(command, capture_output=True, check=False).returncode == 0:
                return
        sys.exit(f"the library's process cannot be moved to core {core}")

    def create(self) -> None:
        self._ask(Shard.create)

    def read(self, reads: Sequence[Read], ef: int | None) -> tuple[float, list[Any]]:
        seconds, answers = self._ask(Shard.read, reads, ef)
        return seconds, answers

    def write(self, writes: Iterable[Write], until_idle: bool) -> float:
        """On the client's core, while the nodes write on theirs."""
        self._move_to(1)
        seconds: float = sum(self._ask(Shard.write, write) for write in writes)
        if until_idle:
            seconds += self._ask(Shard.settle)
        self._move_to(0)
        return seconds
