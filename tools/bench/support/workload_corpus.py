"""WordNet's definitions and example sentences as the workload needs them: texts, stems, dense and sparse vectors."""

import contextlib
import functools
import hashlib
import itertools
import os
import random
import re
import subprocess
from typing import Any

import numpy

from support import embedder, embeddings, pypi, relevance

DIMENSION, QUERIES = 384, 2000
DEFINITIONS_MAX: int | None = None
TOKEN_MODEL = "sentence-transformers/all-MiniLM-L6-v2"


def unit(vectors: Any) -> Any:
    return vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)


def token_vectors(texts: list[str]) -> Any:
    lines = "\n".join(texts).encode()
    file = embeddings.CACHE / f"tokens-{hashlib.sha256(lines).hexdigest()[:24]}.npy"
    if not file.exists():
        file.parent.mkdir(parents=True, exist_ok=True)
        unfinished = file.with_suffix(f".{os.getpid()}.npy")
        python = subprocess.check_output([embedder.PROGRAM, "--install"], text=True).strip()
        command = [python, "-P", f"{os.path.dirname(__file__)}/token_means.py", TOKEN_MODEL, str(unfinished)]
        environment = {**os.environ, "PYTHONPATH": os.path.dirname(embedder.PROGRAM)}
        subprocess.run(command, input=lines, env=environment, check=True)
        unfinished.rename(file)
    return numpy.asarray(numpy.load(file, mmap_mode="r"))


def model_vectors(texts: list[str]) -> Any:
    with contextlib.ExitStack() as stack:
        running = embedder.running_embedder(embeddings.MODELS["minilm-384"].name, precision="float32")
        return embeddings.cached("minilm-384", texts, functools.cache(lambda: stack.enter_context(running)))


def random_vectors(texts: list[str]) -> Any:
    return unit(numpy.random.default_rng(1).standard_normal((len(texts), DIMENSION), numpy.float32))


VECTORS = {"tokens": token_vectors, "minilm": model_vectors, "random": random_vectors}


class Corpus:
    """Texts by number: first the definitions, in WordNet's order, which keeps a topic together; then the queries."""

    def __init__(self, vectors: str) -> None:
        entries = list(itertools.islice(relevance.all_entries(), DEFINITIONS_MAX))
        examples = sorted({e for _, some in entries for e in some if len(e.split()) >= relevance.QUERY_WORDS_MIN})
        random.Random(1).shuffle(examples)
        originals = [definition for definition, _ in entries] + examples[:QUERIES]
        self.definitions, self.queries = len(entries), len(originals) - len(entries)
        self.vectors = VECTORS[vectors](originals)

        # Letters only, and no stem twice in a query: the engines differ in how they treat the rest.
        words = [re.findall("[a-z]+", text.lower()) for text in originals]
        distinct = list(dict.fromkeys(itertools.chain.from_iterable(words)))
        stems = pypi.module("bm25s", "Stemmer").Stemmer("english", 0).stemWords(distinct)
        numbers: dict[str, int] = {}
        term_of = {word: numbers.setdefault(stem, len(numbers)) for word, stem in zip(distinct, stems, strict=True)}
        words[len(entries) :] = [list({term_of[w]: w for w in query}.values()) for query in words[len(entries) :]]
        self.texts = [" ".join(text) for text in words]
        self.lengths = numpy.array([len(text) for text in words])
        self._index(numpy.fromiter(map(term_of.get, itertools.chain.from_iterable(words)), int), len(numbers))

    def _index(self, terms: Any, vocabulary: int) -> None:
        texts = numpy.repeat(numpy.arange(len(self.texts)), self.lengths)
        pairs, self._counts = numpy.unique(texts * vocabulary + terms, return_counts=True)
        self._texts, self._terms = numpy.divmod(pairs, vocabulary)
        frequencies = numpy.bincount(self._terms)
        self._weights = (self._counts * numpy.log(len(self.texts) / frequencies[self._terms])).astype(numpy.float32)
        self._text_starts = numpy.searchsorted(self._texts, numpy.arange(len(self.texts) + 1))
        self._by_term = numpy.argsort(self._terms)
        self._term_starts = numpy.concatenate(([0], numpy.cumsum(frequencies)))

    def sparse(self, text: int) -> tuple[Any, Any]:
        """Its terms, ascending, and their tf-idf weights."""
        part = slice(self._text_starts[text], self._text_starts[text + 1])
        return self._terms[part], self._weights[part]

    def _postings(self, term: int) -> Any:
        return self._by_term[self._term_starts[term] : self._term_starts[term + 1]]

    def occurrences(self, term: int) -> Any:
        """In each text."""
        counts, postings = numpy.zeros(len(self.texts), numpy.uint8), self._postings(term)
        counts[self._texts[postings]] = self._counts[postings]
        return counts

    def sparse_products(self, query: int) -> Any:
        """With each text."""
        products = numpy.zeros(len(self.texts), numpy.float32)
        for term, weight in zip(*self.sparse(query), strict=True):
            postings = self._postings(term)
            products[self._texts[postings]] += weight * self._weights[postings]
        return products
