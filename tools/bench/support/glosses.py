"""Real vectors: WordNet's glosses as tf-idf, brought to few dimensions by a truncated SVD (Halko, Martinsson & Tropp, arXiv
0909.4061, algorithm 4.4). Needs Debian's wordnet-base, and NumPy.

    python3 tools/bench/support/glosses.py DIRECTORY [DIMENSION]    writes base.fvecs and query.fvecs, rows of length 1
"""
import re
import sys

import numpy

DICTIONARY = "/usr/share/wordnet"
QUERY_EVERY = 118  # of 117,659 glosses: 998 queries; of few glosses more often
DOCUMENTS_MIN = 3  # a word of fewer glosses says nothing of others
POWER_ITERATIONS = 3
EXTRA = 16


def glosses():
    for part in ("noun", "verb", "adj", "adv"):
        with open(f"{DICTIONARY}/data.{part}", encoding="utf-8") as f:
            yield from (line.split("| ", 1)[1] for line in f if not line.startswith("  "))


class Sparse:
    """Rows of (column, value), as arrays. Every row has a value."""

    def __init__(self, starts, columns, values):
        self.starts, self.columns, self.values = starts, columns, values

    def times(self, dense):
        out = numpy.empty((len(self.starts) - 1, dense.shape[1]), numpy.float32)
        for first in range(0, len(out), 8192):
            last = min(first + 8192, len(out))
            part = slice(self.starts[first], self.starts[last])
            out[first:last] = numpy.add.reduceat(self.values[part, None] * dense[self.columns[part]],
                                                 self.starts[first:last] - self.starts[first])
        return out

    def turned(self):
        order = numpy.argsort(self.columns, kind="stable")
        rows = numpy.repeat(numpy.arange(len(self.starts) - 1), numpy.diff(self.starts))
        counts = numpy.bincount(self.columns)
        return Sparse(numpy.concatenate(([0], numpy.cumsum(counts))), rows[order], self.values[order])


def weighted(texts):
    """tf-idf, rows of length 1; glosses without a word that others have are left out."""
    words = [re.findall(r"[a-z]+", text.lower()) for text in texts]
    documents = {}
    for row in words:
        for word in set(row):
            documents[word] = documents.get(word, 0) + 1
    number = {word: i for i, word in enumerate(sorted(w for w, n in documents.items() if n >= DOCUMENTS_MIN))}
    weight = {word: numpy.log(len(words) / documents[word]) for word in number}
    starts, columns, values = [0], [], []
    for row in words:
        times = {}
        for word in row:
            if word in number:
                times[word] = times.get(word, 0) + 1
        if not times:
            continue
        of_row = numpy.array([n * weight[word] for word, n in times.items()], numpy.float32)
        values.append(of_row / max(numpy.linalg.norm(of_row), 1e-12))
        columns.extend(number[word] for word in times)
        starts.append(len(columns))
    return Sparse(numpy.array(starts), numpy.array(columns), numpy.concatenate(values))


def reduced(matrix, dimension):
    turned = matrix.turned()
    random = numpy.random.default_rng(42)
    basis = random.standard_normal((len(turned.starts) - 1, dimension + EXTRA)).astype(numpy.float32)
    for _ in range(POWER_ITERATIONS):
        basis = numpy.linalg.qr(turned.times(matrix.times(basis)))[0]
    projected = matrix.times(basis)
    _, _, turn = numpy.linalg.svd(projected.T @ projected)
    out = projected @ turn[:dimension].T
    return out / numpy.maximum(numpy.linalg.norm(out, axis=1, keepdims=True), 1e-12)


def write(path, rows):
    with open(path, "wb") as f:
        lengths = numpy.full((len(rows), 1), rows.shape[1], "<i4").view("<f4")
        f.write(numpy.hstack([lengths, rows.astype("<f4")]).tobytes())


def read(path):
    with open(path, "rb") as f:
        width = int.from_bytes(f.read(4), "little")
    return numpy.fromfile(path, "<f4").reshape(-1, 1 + width)[:, 1:]


def vectors(dimension, count=0):
    """Rows and queries, each of shape (n, dimension); of `count` glosses, 0 = all."""
    texts = list(glosses())
    rows = reduced(weighted(texts[::max(1, len(texts) // count)][:count] if count else texts), dimension)
    query = numpy.arange(len(rows)) % min(QUERY_EVERY, max(10, len(rows) // 200)) == 0
    return rows[~query], rows[query]


def main(directory, dimension=128):
    rows, queries = vectors(int(dimension))
    write(f"{directory}/base.fvecs", rows)
    write(f"{directory}/query.fvecs", queries)
    print(f"{len(rows)} glosses and {len(queries)} queries of {dimension} dimensions")


if __name__ == "__main__":
    main(*sys.argv[1:])
