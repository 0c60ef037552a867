"""Neural embeddings of real texts. Rows are WordNet's definitions, and queries its example sentences.

They are cached in parts, so an interrupted run continues and a larger one reuses a smaller one's.
"""

import contextlib
import functools
import hashlib
import json
import os
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy
from numpy.typing import NDArray

from support import harness, relevance
from support.embedder import Embedder, running_embedder


@dataclass
class Model:
    name: str
    default_rows: int
    #: What the model was trained to see before a text.
    row_prefix: str = ""
    query_prefix: str = ""


MODELS = {
    "minilm-384": Model("Xenova/all-MiniLM-L6-v2", sys.maxsize),
    "e5-768": Model("intfloat/e5-base-v2", 20_000, "passage: ", "query: "),
}
CACHE = Path(os.environ.get("BENCH_CACHE", f"{harness.ROOT}/build/bench/embeddings"))
PART = 1000

Vectors = NDArray[numpy.float32]


def cached(name: str, texts: Sequence[str], embedder: Callable[[], Embedder]) -> Vectors:
    parts = []
    for first in range(0, len(texts), PART):
        part = texts[first : first + PART]
        digest = hashlib.sha256(json.dumps([MODELS[name].name, part]).encode()).hexdigest()[:24]
        file = CACHE / name / f"{digest}.npy"
        if not file.exists():
            if first % (10 * PART) == 0:
                print(f"{name}: embedding text {first + 1:,} of {len(texts):,}", flush=True)
            file.parent.mkdir(parents=True, exist_ok=True)
            unfinished = file.with_suffix(f".{os.getpid()}.npy")
            numpy.save(unfinished, embedder().vectors(part))
            unfinished.rename(file)
        parts.append(numpy.load(file))
    return numpy.vstack(parts)


def vectors(name: str, rows: int, queries: int) -> tuple[Vectors, Vectors]:
    """At most so many rows (0: the set's default) and queries."""
    model = MODELS[name]
    task = relevance.wordnet(sys.maxsize, queries)
    with contextlib.ExitStack() as stack:
        embedder = functools.cache(lambda: stack.enter_context(running_embedder(model.name, precision="float32")))
        asked = cached(name, [model.query_prefix + text for text in task.queries], embedder)
        texts = [model.row_prefix + text for text in task.documents[: rows or model.default_rows]]
        return cached(name, texts, embedder), asked
