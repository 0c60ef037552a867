"""A library that keeps its vectors on disk, in a process of its own: disk_worker.py LIBRARY DIRECTORY [ROWS.npy].

With rows, it builds its index in the directory and ends. Without, it opens the index and answers each line of JSON with
one. The vectors have length 1. Both libraries hold one bit per dimension in memory, and rescore from the disk.
"""

import ctypes
import importlib
import json
import mmap
import sys
import time
from pathlib import Path
from typing import Any

import numpy

K = 10


class Lance:
    """Inverted lists over RaBitQ codes, which its cache keeps. `effort` is the number of lists that it probes."""

    def __init__(self, directory: Path) -> None:
        self.database = importlib.import_module("lancedb").connect(directory)

    def build(self, rows: Any) -> None:
        arrow = importlib.import_module("pyarrow")
        vectors = arrow.FixedSizeListArray.from_arrays(arrow.array(rows.reshape(-1)), rows.shape[1])
        table = self.database.create_table("c", arrow.table({"id": numpy.arange(len(rows)), "vector": vectors}))
        index = importlib.import_module("lancedb.index").IvfRq("l2", round(len(rows) ** 0.5), 1, sample_rate=64)
        table.create_index("vector", config=index)

    def open(self) -> None:
        self.table = self.database.open_table("c")

    def search(self, query: Any, effort: int, oversampling: int) -> list[int]:
        request = self.table.search(query).nprobes(effort).refine_factor(oversampling)
        return list(request.select(["id", "_distance"]).limit(K).to_arrow()["id"].to_pylist())

    @staticmethod
    def is_cold(_: str) -> bool:
        return True


class QdrantEdge:
    """One segment, with its default graph and rotated 1-bit codes in memory. `effort` is `ef`."""

    def __init__(self, directory: Path) -> None:
        self.edge, self.directory = importlib.import_module("qdrant_edge"), str(directory)

    def build(self, rows: Any) -> None:
        edge = self.edge
        config = edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(rows.shape[1], edge.Distance.Dot, memory=edge.Memory.Cold),
            quantization_config=edge.TurboQuantQuantizationConfig(
                bits=edge.TurboQuantBitSize.Bits1, memory=edge.Memory.Pinned
            ),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 30),
        )
        shard = edge.EdgeShard.create(self.directory, config)
        for first in range(0, len(rows), 1000):
            points = [edge.Point(n, vector) for n, vector in enumerate(rows[first : first + 1000].tolist(), first)]
            shard.update(edge.UpdateOperation.upsert_points(points))
        shard.optimize()
        shard.flush()
        shard.close()

    def open(self) -> None:
        self.shard = self.edge.EdgeShard.load(self.directory)

    def search(self, query: Any, effort: int, oversampling: int) -> list[int]:
        edge = self.edge
        rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=oversampling)
        options = {
            "with_vector": False,
            "with_payload": False,
            "params": edge.SearchParams(effort, quantization=rescoring),
        }
        return [hit.id for hit in self.shard.query(edge.QueryRequest(K, query=edge.Query.Nearest(query), **options))]

    @staticmethod
    def is_cold(path: str) -> bool:
        """The graph and the codes count as its memory, also where they are mapped."""
        return path.endswith("/matrix.dat")


LIBRARIES: dict[str, type[Lance] | type[QdrantEdge]] = {"lancedb": Lance, "qdrant-edge": QdrantEdge}


def unmap(paths: set[str]) -> None:
    """The kernel evicts no page that a process has mapped."""
    madvise = ctypes.CDLL(None).madvise
    for line in Path("/proc/self/maps").read_text().splitlines():
        addresses, *_, path = line.split(maxsplit=5)
        if path in paths:
            begin, end = (int(address, 16) for address in addresses.split("-"))
            madvise(ctypes.c_void_p(begin), ctypes.c_size_t(end - begin), mmap.MADV_DONTNEED)


def main(name: str, folder: str, rows: str | None = None) -> None:
    directory = Path(folder).resolve()
    library = LIBRARIES[name](directory)
    if rows:
        library.build(numpy.load(rows, mmap_mode="r"))
        return
    cold = {str(path) for path in directory.rglob("*") if library.is_cold(str(path))}
    print(json.dumps(sorted(cold)), flush=True)
    calls: dict[str, Any] = {"open": library.open, "search": library.search, "unmap": lambda: unmap(cold)}
    for line in sys.stdin:
        call, *arguments = json.loads(line)
        began, cpu = time.perf_counter(), time.process_time()
        found = calls[call](*arguments)
        answer = {"rows": found, "seconds": time.perf_counter() - began, "cpu": time.process_time() - cpu}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
