"""A running tools/embedder, and its client."""

import contextlib
import http.client
import json
import subprocess
import sys
from collections.abc import Iterator, Sequence
from typing import Any

import numpy
from numpy.typing import NDArray

from support import harness

PROGRAM = f"{harness.ROOT}/tools/embedder/waggle-embedder"
BATCH = 128


class Embedder:
    def __init__(self, url: str, model: str, reranker: str | None, pid: int) -> None:
        self.url, self.model, self.reranker, self.pid = url, model, reranker, pid

    def post(self, path: str, body: dict[str, Any]) -> Any:
        with contextlib.closing(http.client.HTTPConnection(self.url.removeprefix("http://"), timeout=600)) as link:
            link.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            response = link.getresponse()
            if response.status != 200:
                sys.exit(f"the embedder's {path}: {response.status} {response.read(300)!r}")
            return json.load(response)

    def vectors(self, texts: Sequence[str]) -> NDArray[numpy.float32]:
        """Rows of length 1."""
        parts = []
        for first in range(0, len(texts), BATCH):
            data = self.post("/v1/embeddings", {"model": self.model, "input": texts[first : first + BATCH]})["data"]
            rows = [row["embedding"] for row in sorted(data, key=lambda row: row["index"])]
            parts.append(numpy.array(rows, numpy.float32))
        vectors: NDArray[numpy.float32] = numpy.vstack(parts)
        vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
        return vectors

    def logits(self, query: str, texts: Sequence[str]) -> list[float]:
        results = self.post("/rerank", {"query": query, "texts": texts, "raw_scores": True})
        return [row["score"] for row in sorted(results, key=lambda row: row["index"])]

    def order(self, query: str, texts: Sequence[str]) -> list[int]:
        results = self.post("/v1/rerank", {"model": self.reranker, "query": query, "documents": texts})["results"]
        return [row["index"] for row in sorted(results, key=lambda row: (-row["relevance_score"], row["index"]))]


@contextlib.contextmanager
def running_embedder(model: str, reranker: str | None = None, precision: str | None = None) -> Iterator[Embedder]:
    command = [PROGRAM, "--port", "0", "--model", model, *(["--reranker", reranker] if reranker else ["--no-reranker"])]
    command += ["--precision", precision] if precision else []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            line = process.stdout.readline()
            if not line.startswith("listening on "):
                sys.exit("the embedder ended while starting")
            yield Embedder(line.split()[-1], model, reranker, process.pid)
        finally:
            process.terminate()
