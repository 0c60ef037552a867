"""Sparse vectors with exact answers: WordNet's glosses weighted for BM25, and generated ones like SPLADE's."""

import re
from collections import Counter
from dataclasses import dataclass
from typing import Any

import numpy

from support import glosses  # type: ignore[import-not-found, unused-ignore]

Vector = dict[str, list[Any]]

QUERIES, DIMENSION = 500, 128
BM25_K1, BM25_B = 1.2, 0.75
VOCABULARY, TOPICS, TOPIC_TERMS = 30_522, 500, 300


@dataclass
class SparseSet:
    """With `idf`, an engine weights each query by inverse document frequency."""

    name: str
    rows: list[Vector]
    queries: list[Vector]
    idf: bool
    dense_rows: Any = None
    dense_queries: Any = None

    def __post_init__(self) -> None:
        starts = numpy.cumsum([0] + [len(row["indices"]) for row in self.rows])
        indices, values = (numpy.concatenate([row[part] for row in self.rows]) for part in ("indices", "values"))
        self._lists = glosses.Sparse(starts, indices, values).turned()

    def scores(self, query: int) -> Any:
        """The exact score of every row."""
        lists, sums = self._lists, numpy.zeros(len(self.rows))
        for index, weight in zip(self.queries[query]["indices"], self.queries[query]["values"], strict=True):
            if index + 1 < len(lists.starts):
                part = slice(lists.starts[index], lists.starts[index + 1])
                count = part.stop - part.start
                idf = numpy.log((len(sums) - count + 0.5) / (count + 0.5) + 1) if self.idf else 1
                sums[lists.columns[part]] += weight * idf * lists.values[part]
        return sums

    def fused_scores(self, query: int, depth: int) -> Any:
        """Qdrant's reciprocal rank fusion of the exact `depth` best rows by each vector."""
        fused = numpy.zeros(len(self.rows))
        for scores in (self.dense_rows @ self.dense_queries[query], self.scores(query)):
            best = numpy.argpartition(-scores, depth)[:depth]
            best = best[numpy.argsort(-scores[best])]
            best = best[scores[best] > 0]
            fused[best] += 1 / (2 + numpy.arange(len(best)))
        return fused


def _vector(weights: dict[int, float]) -> Vector:
    indices = sorted(weights)
    return {"indices": indices, "values": [round(weights[index], 6) for index in indices]}


def bm25_glosses(count: int) -> SparseSet:
    """No stop word is removed. A query is 2 to 6 consecutive words of a gloss that is no row, and its dense vector."""
    source = numpy.random.default_rng(1)
    texts = list(glosses.glosses())
    texts = [texts[i] for i in source.permutation(len(texts))[: count + QUERIES]]
    words = [re.findall(r"[a-z]+", text.lower()) for text in texts]
    documents = Counter(word for row in words for word in set(row))
    # The others have no dense vector.
    kept = [i for i, row in enumerate(words) if any(documents[word] >= glosses.DOCUMENTS_MIN for word in row)]
    dense = glosses.reduced(glosses.weighted(texts), DIMENSION)
    # Equal scores would leave a fusion of ranks without a single exact answer, so both vectors get a little noise.
    dense = dense + source.normal(scale=0.001, size=dense.shape)
    dense = (dense / numpy.linalg.norm(dense, axis=1, keepdims=True)).round(6)
    number = {word: i for i, word in enumerate(sorted(documents))}
    mean_length = sum(map(len, words)) / len(words)

    def row(text: list[str]) -> Vector:
        saturation = BM25_K1 * (1 - BM25_B + BM25_B * len(text) / mean_length)
        scale = (BM25_K1 + 1) * source.uniform(0.99, 1.01)
        return _vector({number[word]: scale * n / (n + saturation) for word, n in Counter(text).items()})

    def query(text: list[str]) -> Vector:
        length = min(len(text), int(source.integers(2, 7)))
        first = source.integers(len(text) - length + 1)
        return _vector({number[word]: 1.0 for word in text[first : first + length]})

    rows, queries = [row(words[i]) for i in kept[QUERIES:]], [query(words[i]) for i in kept[:QUERIES]]
    return SparseSet("glosses", rows, queries, True, dense[QUERIES:], dense[:QUERIES])


def splade_like(count: int) -> SparseSet:
    """Half of a vector's terms are drawn by Zipf's law. The rest, with more weight, are its topic's."""
    source = numpy.random.default_rng(2)
    shares = numpy.cumsum(1 / (numpy.arange(VOCABULARY) + 10))
    topics = source.integers(VOCABULARY, size=(TOPICS, TOPIC_TERMS))

    def vector(terms: int) -> Vector:
        common = numpy.searchsorted(shares, shares[-1] * source.random(terms // 2))
        own = source.choice(topics[source.integers(TOPICS)], terms // 2)
        weights = numpy.log1p(source.exponential(numpy.repeat([0.5, 2], terms // 2))) + 0.01
        return _vector(dict(zip([*common.tolist(), *own.tolist()], weights.tolist(), strict=True)))

    return SparseSet("generated", [vector(128) for _ in range(count)], [vector(32) for _ in range(QUERIES)], False)
