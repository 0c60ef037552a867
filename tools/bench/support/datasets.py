"""The vectors of the benches, with the truth about them: embeddings, WordNet's glosses as tf-idf, clusters, or a user's file. Under
cosine all are of length 1, so that dot product and distance put them in the same order, whatever an engine measures by.

Environment: BENCH_ROWS = so many rows at most, BENCH_SETS = which (`glosses-128,clustered-768`), BENCH_DATA = an HDF5 file instead."""
import os
import subprocess
import sys
import tempfile

import numpy
from support import embeddings, glosses, variables, vector_files
from support.harness import program

K = 10
NAMES = ("glosses-128", "clustered-128", "clustered-768")
ROWS = variables.whole_number("BENCH_ROWS", 0)
QUERIES = 1000


def chosen(default=NAMES):
    """The sets that this run is about, made one by one: each takes memory."""
    if path := os.environ.get("BENCH_DATA"):
        yield DataSet(os.path.splitext(os.path.basename(path))[0], *vector_files.read(path, ROWS, QUERIES))
        return
    for name in os.environ.get("BENCH_SETS", ",".join(default)).split(","):
        kind, _, dimension = name.partition("-")
        if name in embeddings.MODELS:
            yield DataSet(name, *embeddings.vectors(name, ROWS, QUERIES))
        elif kind == "glosses" and dimension.isdecimal():
            yield DataSet(name, *glosses.vectors(int(dimension), ROWS))
        elif kind in ("clustered", "million") and dimension.isdecimal():
            yield DataSet(name, *clustered(int(dimension), 1_000_000 if kind == "million" else 100_000))
        else:
            sys.exit(f"BENCH_SETS: no set '{name}'; there are {', '.join(embeddings.MODELS)}, glosses-N, clustered-N and million-N")


def clustered(dimension, rows=100_000):
    """As search_core/dataset.hpp makes them."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run([program("bench/search_core/bench-search-core"), "--rows", str(ROWS or rows), "--dimension", str(dimension),
                        "--export", directory], check=True, stdout=subprocess.DEVNULL)
        both = [glosses.read(f"{directory}/{part}.fvecs") for part in ("base", "query")]
    return [part / numpy.linalg.norm(part, axis=1, keepdims=True) for part in both]


class DataSet:
    """`values`: {name: one number for each row}, by which a search can be filtered. An `accept` is (name, share): the rows whose
    value is less."""

    def __init__(self, name, rows, queries, metric="cosine"):
        self.name, self.rows, self.queries = name, rows.astype("<f4"), queries[:QUERIES].astype("<f4")
        self.metric, self.k, self.values, self._last = metric, K, {}, {}

    def add_filter_values(self, queries=200):
        """Keeps the queries around the first one, and gives each row three values from 0 to 1. None is at a share's very edge, where
        rounding would decide."""
        centre = self.queries[0]
        self.queries = self.queries[numpy.argsort(-self.nearness(self.queries, centre))][:queries]
        near = self.nearness(self.rows, centre)
        orders = {"anywhere": numpy.random.default_rng(7).random(len(near)), "near": -near, "far": near}
        self.values = {name: (numpy.argsort(numpy.argsort(order)) + 0.5) / len(order) for name, order in orders.items()}

    def nearness(self, rows, query):
        """Higher is nearer."""
        return -numpy.square(rows - query).sum(axis=1) if self.metric == "euclidean" else rows @ query

    def accepted(self, accept):
        return self.values[accept[0]] < accept[1] if accept else numpy.ones(len(self.rows), bool)

    def last_of_truth(self, accept):
        """For each query, how near the k-th of the exact answer is. What is as near counts: texts may be alike."""
        if (accept, self.k) not in self._last:
            rows = self.rows[self.accepted(accept)]
            wanted, last = min(self.k, len(rows)), []
            offsets = numpy.einsum("ij,ij->i", rows, rows) / 2 if self.metric == "euclidean" else 0
            # The matrix product rounds too much for distances, so it only finds candidates.
            candidates = min(2 * wanted, len(rows))
            for part in numpy.array_split(self.queries, len(self.queries) // 50 + 1):
                for query, rough in zip(part, part @ rows.T - offsets):
                    last.append(numpy.sort(self.nearness(rows[numpy.argpartition(rough, -candidates)[-candidates:]], query))[-wanted])
            self._last[accept, self.k] = wanted, last
        return self._last[accept, self.k]

    def recall(self, found, accept=None):
        """Of `found`, the rows found for each query, or for the first ones."""
        mask, (wanted, last) = self.accepted(accept), self.last_of_truth(accept)
        hits = 0
        for query, least, rows in zip(self.queries, last, found):
            rows = [row for row in dict.fromkeys(rows) if row < len(mask) and mask[row]]
            hits += min(wanted, int(numpy.count_nonzero(self.nearness(self.rows[rows], query) >= least - 1e-6 * max(1, abs(least)))))
        return hits / (wanted * len(found))

    def write(self, directory):
        """As libraries read it."""
        glosses.write(f"{directory}/base.fvecs", self.rows)
        glosses.write(f"{directory}/query.fvecs", self.queries)

    def file(self, directory):
        """As `wagglectl import` reads it; ids are the rows' numbers from 0."""
        if not self.values:
            self.write(directory)
            return f"{directory}/base.fvecs"
        with open(f"{directory}/points.jsonl", "w", encoding="ascii") as f:
            for i, row in enumerate(self.rows):
                values = ",".join(f'"{name}":{value[i]:.6f}' for name, value in self.values.items())
                f.write(f'{{"id":"{i}","vector":[{",".join(f"{x:.7g}" for x in row)}],"payload":{{{values}}}}}\n')
        return f.name
