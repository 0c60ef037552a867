"""One vector library in a process of its own: rival_worker.py LIBRARY LINKS METRIC DIRECTORY.

It builds on the directory's rows.npy and values.npz, and prints the CPU seconds, or the library's refusal.
Then it answers each line of JSON with one.
All queries go into one call on one thread, so that Python's cost per call is not counted.
"""

import ctypes
import importlib
import json
import signal
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Protocol

import numpy

EF_CONSTRUCTION = 200
#: A payload key and the value that it must be below.
Accept = tuple[str, float] | None
#: Prepared outside the timing; returns a row of ids for each query.
Search = Callable[[], Any]


class Index(Protocol):
    def searching(self, queries: Any, k: int, ef: int, accept: Accept) -> Search: ...
    def save(self, path: str) -> None: ...


class Hnswlib:
    def __init__(self, library: Any, rows: Any, links: int, metric: str, _: Path) -> None:
        self.index = library.Index("l2" if metric == "euclidean" else "ip", rows.shape[1])
        self.index.init_index(len(rows), links, EF_CONSTRUCTION)
        self.index.add_items(rows, num_threads=1)

    def searching(self, queries: Any, k: int, ef: int, _: Accept) -> Search:
        self.index.set_ef(ef)
        return lambda: self.index.knn_query(queries, k, num_threads=1)[0]

    def save(self, path: str) -> None:
        self.index.save_index(path)


class Faiss:
    """HNSW over 8-bit codes, with the best candidates rescored by their floats."""

    def __init__(self, library: Any, rows: Any, links: int, metric: str, _: Path) -> None:
        self.faiss = library
        kind = library.METRIC_L2 if metric == "euclidean" else library.METRIC_INNER_PRODUCT
        self.index = library.index_factory(rows.shape[1], f"HNSW{links},SQ8,RFlat", kind)
        self.graph = library.downcast_index(self.index.base_index).hnsw
        self.graph.efConstruction, self.index.k_factor = EF_CONSTRUCTION, 1.5
        self.index.train(rows)
        self.index.add(rows)

    def searching(self, queries: Any, k: int, ef: int, _: Accept) -> Search:
        self.graph.efSearch = ef
        return lambda: self.index.search(queries, k)[1]

    def save(self, path: str) -> None:
        self.faiss.write_index(self.index, path)


class Usearch:
    """Half precision, since it does not rescore 8-bit results. Numbers too large for that stay floats."""

    def __init__(self, library: Any, rows: Any, links: int, metric: str, _: Path) -> None:
        self.index = library.Index(
            ndim=rows.shape[1],
            metric="l2sq" if metric == "euclidean" else "ip",
            dtype="f16" if max(rows.max(), -rows.min()) <= numpy.finfo("f2").max else "f32",
            connectivity=links,
            expansion_add=EF_CONSTRUCTION,
        )
        self.index.add(numpy.arange(len(rows)), rows, threads=1)

    def searching(self, queries: Any, k: int, ef: int, _: Accept) -> Search:
        self.index.expansion_search = ef
        return lambda: self.index.search(queries, k, threads=1).keys

    def save(self, path: str) -> None:
        self.index.save(path)


class SymphonyQG:
    """Its degree counts all links of a row, of which HNSW has twice M.

    Unit vectors are compared by distance too: the order is the same, and its inner product has a much lower recall.
    """

    def __init__(self, library: Any, rows: Any, links: int, metric: str, _: Path) -> None:
        kind = "ip" if metric == "dot" else "l2"
        self.index = library.SymqgIndex(rows.shape[1], max_degree=2 * links, metric=kind, seed=1)
        self.index.add(rows, num_threads=1)

    def searching(self, queries: Any, k: int, ef: int, _: Accept) -> Search:
        return lambda: self.index.search(queries, k, ef, num_threads=1)[0]

    def save(self, path: str) -> None:
        self.index.save(path)


class QdrantEdge:
    """Qdrant's advice for speed: one segment, 8-bit codes in memory, and payload indexes before the graph."""

    def __init__(self, library: Any, rows: Any, links: int, metric: str, directory: Path) -> None:
        edge = self.edge = library
        config = edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(
                rows.shape[1], edge.Distance.Euclid if metric == "euclidean" else edge.Distance.Dot
            ),
            hnsw_config=edge.HnswIndexConfig(links, EF_CONSTRUCTION, 10_000, max_indexing_threads=1),
            quantization_config=edge.ScalarQuantizationConfig(edge.ScalarType.Int8, always_ram=True),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 30),
            max_search_threads=1,
        )
        (directory / "index").mkdir()
        self.shard = edge.EdgeShard.create(str(directory / "index"), config)
        values = dict(numpy.load(directory / "values.npz"))
        for key in values:
            self.shard.update(edge.UpdateOperation.create_field_index(key, edge.PayloadSchemaType.Float))
        for first in range(0, len(rows), 1000):
            points = [
                edge.Point(n, vector, {key: float(value[n]) for key, value in values.items()})
                for n, vector in enumerate(rows[first : first + 1000].tolist(), first)
            ]
            self.shard.update(edge.UpdateOperation.upsert_points(points))
        self.shard.optimize()
        self.shard.flush()

    def searching(self, queries: Any, k: int, ef: int, accept: Accept) -> Search:
        edge = self.edge

        def new_filter(n: int) -> Any:
            return accept and edge.Filter(
                [edge.FieldCondition(accept[0], range=edge.RangeFloat(gt=-1 - n, lt=accept[1]))]
            )

        params = edge.SearchParams(ef, quantization=edge.QuantizationSearchParams(rescore=True, oversampling=1.5))
        options = {"with_vector": False, "with_payload": False, "params": params}
        batch = edge.QueryBatchRequest(
            [
                edge.QueryRequest(k, query=edge.Query.Nearest(query), filter=new_filter(n), **options)
                for n, query in enumerate(queries.tolist())
            ]
        )
        return lambda: self.shard.query_batch(batch)

    def save(self, _: str) -> None:
        self.shard.flush()


LIBRARIES: dict[str, tuple[str, Callable[[Any, Any, int, str, Path], Index]]] = {
    "hnswlib": ("hnswlib", Hnswlib),
    "faiss": ("faiss", Faiss),
    "usearch": ("usearch.index", Usearch),
    "SymphonyQG": ("rabitqlib", SymphonyQG),
    "qdrant-edge": ("qdrant_edge", QdrantEdge),
}


def main(name: str, links: str, metric: str, folder: str) -> None:
    module, make = LIBRARIES[name]
    library, directory = importlib.import_module(module), Path(folder)
    queries, rows = numpy.load(directory / "queries.npy"), numpy.load(directory / "rows.npy")
    began = time.process_time()
    try:
        index = make(library, rows, int(links), metric, directory)
    except (ValueError, RuntimeError) as refusal:
        print(json.dumps(str(refusal)))
        return
    seconds = time.process_time() - began
    del rows
    index.save(str(directory / "index"))
    ctypes.CDLL(None).malloc_trim(0)
    print(json.dumps(seconds), flush=True)
    for line in sys.stdin:
        job = json.loads(line)
        search = index.searching(queries, job["k"], job["ef"], job["accept"])
        began, cpu = time.perf_counter(), time.process_time()
        found = search()
        answer: dict[str, Any] = {"cpu": time.process_time() - cpu, "seconds": time.perf_counter() - began}
        if job["with_rows"]:
            answer["rows"] = [[hit.id for hit in hits] for hits in found] if isinstance(found, list) else found.tolist()
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    main(*sys.argv[1:])
