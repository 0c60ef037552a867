"""Search quality on WordNet: nDCG@10 and MRR@10 of words, vectors, hybrid and reranked search, each beside a reference.

The references use nothing of the node. BENCH_ROWS (default 20,000) is the number of definitions, BENCH_QUERIES (500)
that of the example sentences, and BENCH_MODES selects among words,vectors,hybrid,reranked.
The tasks on imported files are in support/; BENCH_TASKS selects among wordnet,manuals,lookalikes.
"""

import contextlib
import functools
import importlib
import json
import os
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import numpy
from numpy.typing import NDArray
from support import harness, lookalike_quality, manuals_quality, pypi, relevance
from support.embedder import BATCH, Embedder, running_embedder
from support.relevance import K, Ranking, Task
from support.report import Report

ROWS = int(os.environ.get("BENCH_ROWS", "20000"))
QUERIES = int(os.environ.get("BENCH_QUERIES", "500"))
MODEL, RERANKER = "Xenova/all-MiniLM-L6-v2", "cross-encoder/ms-marco-MiniLM-L6-v2"
CANDIDATES, TOLERANCE = 50, 0.01
# Close to Unicode's word rules for ASCII. The default of bm25s drops words of one letter, and cuts at apostrophes.
WORD = r"\w+(?:['.]\w+)*"

HYBRID = {"algorithm": "rrf", "dense_k": CANDIDATES, "sparse_k": CANDIDATES}
# Each mode's collection, route and options. With an embedding endpoint, search/text searches by vector.
REQUESTS: dict[str, tuple[str, str, dict[str, Any]]] = {
    "words": ("words", "search/text", {}),
    "vectors": ("meanings", "search/text", {}),
    "hybrid": ("meanings", "hybrid_search", HYBRID),
    "reranked": ("meanings", "hybrid_search", HYBRID | {"rerank": {"provider": "reranker", "candidates": CANDIDATES}}),
}


def best(scores: NDArray[Any]) -> Ranking:
    """Ties go by position, as the node's go by id."""
    return [int(position) for position in numpy.argsort(-scores, kind="stable")[:CANDIDATES]]


class References:
    """The rankings of each mode, under its name."""

    def __init__(self, task: Task, embedder: Embedder | None) -> None:
        self.task, self.embedder = task, embedder

    @functools.cached_property
    def words(self) -> list[Ranking]:
        bm25s, stemmer = pypi.module("bm25s", "bm25s"), importlib.import_module("Stemmer").Stemmer("english")
        options = {"token_pattern": WORD, "stopwords": [], "stemmer": stemmer, "show_progress": False}
        index = bm25s.BM25(method="lucene", k1=1.2, b=0.75)
        index.index(bm25s.tokenize(self.task.documents, **options), show_progress=False)
        rankings = []
        for terms in bm25s.tokenize(self.task.queries, return_ids=False, **options):
            # The node counts a repeated query word once (BM25's k3 = 0). bm25s has no such parameter.
            scores = index.get_scores(list(dict.fromkeys(terms)))
            rankings.append([position for position in best(scores) if scores[position] > 0])
        return rankings

    @functools.cached_property
    def vectors(self) -> list[Ranking]:
        assert self.embedder
        documents = self.embedder.vectors(self.task.documents)
        return [best(documents @ query) for query in self.embedder.vectors(self.task.queries)]

    @functools.cached_property
    def hybrid(self) -> list[Ranking]:
        return [relevance.fused(*sides)[:CANDIDATES] for sides in zip(self.vectors, self.words, strict=True)]

    @functools.cached_property
    def reranked(self) -> list[Ranking]:
        assert self.embedder
        return [
            [candidates[n] for n in self.embedder.order(query, [self.task.documents[at] for at in candidates])]
            for query, candidates in zip(self.task.queries, self.hybrid, strict=True)
        ]


def providers(embedder: Embedder, dimension: int, reranks: bool) -> list[dict[str, Any]]:
    entries: list[dict[str, Any]] = [
        {"name": "model", "url": f"{embedder.url}/v1/embeddings", "model": MODEL, "dimension": dimension}
    ]
    if reranks:
        entries.append({"name": "reranker", "type": "rerank", "url": f"{embedder.url}/v1/rerank", "model": RERANKER})
    return [entry | {"timeout_ms": 30000} for entry in entries]


def load(node: harness.Node, name: str, config: dict[str, Any], documents: Sequence[str]) -> None:
    """An id is a position, padded so that ids sort as positions do."""
    node.call("POST", "/collections", {"name": name, "metric": "cosine", **config})
    for first in range(0, len(documents), BATCH):
        texts = [{"id": f"{at:06}", "text": text} for at, text in enumerate(documents[first : first + BATCH], first)]
        answer = node.call("POST", "/insert_texts", {"collection": name, "texts": texts})
        if answer["failed"]:
            sys.exit(f"texts were refused: {answer['errors'][:3]}")
    # Points outside a graph are searched exactly, which would flatter the node.
    while not node.call("POST", f"/collections/{name}/force-save")["flushed"]:
        time.sleep(0.1)
    while node.call("GET", f"/collections/{name}")["status"] == "indexing":
        time.sleep(0.1)


def searched(node: harness.Node, mode: str, queries: Sequence[str]) -> list[Ranking]:
    collection, route, options = REQUESTS[mode]
    body = {"limit": K, "include_vectors": False, **options}
    answers = (node.call("POST", f"/collections/{collection}/{route}", {"query": query, **body}) for query in queries)
    return [[int(hit["id"]) for hit in answer["results"]] for answer in answers]


def compare(report: Report, mode: str, ours: list[Ranking], reference: list[Ranking], answers: list[int]) -> bool:
    ndcg, mrr = relevance.measures(ours, answers)
    reference_ndcg, reference_mrr = relevance.measures(reference, answers)
    within = max(abs(ndcg - reference_ndcg), abs(mrr - reference_mrr)) <= TOLERANCE
    report.row(
        search=mode,
        ndcg_at_10=ndcg,
        reference_ndcg=reference_ndcg,
        mrr_at_10=mrr,
        reference_mrr=reference_mrr,
        same_top10=sum(a == b[:K] for a, b in zip(ours, reference, strict=True)) / len(answers),
        within="yes" if within else "NO",
    )
    return within


def wordnet() -> None:
    modes = os.environ.get("BENCH_MODES", ",".join(REQUESTS)).split(",")
    if not set(modes) <= REQUESTS.keys():
        sys.exit(f"BENCH_MODES takes some of {','.join(REQUESTS)}")
    task = relevance.wordnet(ROWS, QUERIES)
    if not task.queries:
        sys.exit("no example sentence is in this sample; raise BENCH_ROWS or BENCH_QUERIES")
    with contextlib.ExitStack() as stack:
        root = stack.enter_context(harness.data_directory())
        embedder, settings = None, []
        collections: dict[str, dict[str, Any]] = {"words": {"embedding_provider": "none"}} if "words" in modes else {}
        if set(modes) != {"words"}:
            embedder = stack.enter_context(running_embedder(MODEL, RERANKER if "reranked" in modes else None))
            dimension = embedder.vectors(task.queries[:1]).shape[1]
            Path(root, "providers.json").write_text(json.dumps(providers(embedder, dimension, "reranked" in modes)))
            settings.append(f"embedding.providers_file={root}/providers.json")
            collections["meanings"] = {"embedding_provider": "model", "dimension": dimension}
        node = stack.enter_context(harness.Node(f"{root}/data", *settings))
        report = Report(
            "quality", f"{len(task.queries)} example sentences, {len(task.documents)} definitions of WordNet"
        )
        for name, config in collections.items():
            load(node, name, config, task.documents)
        references, missed = References(task, embedder), []
        for mode in modes:
            if not compare(report, mode, searched(node, mode, task.queries), getattr(references, mode), task.answers):
                missed.append(mode)
    verdict = f"missed by {', '.join(missed)}" if missed else f"met by {', '.join(modes)}"
    report.note(f"within {TOLERANCE} of the reference: {verdict}")
    report.write()


def main() -> None:
    tasks = {"wordnet": wordnet, "manuals": manuals_quality.run, "lookalikes": lookalike_quality.run}
    chosen = os.environ.get("BENCH_TASKS", ",".join(tasks)).split(",")
    if not set(chosen) <= tasks.keys():
        sys.exit(f"BENCH_TASKS takes some of {','.join(tasks)}")
    for name in chosen:
        tasks[name]()


if __name__ == "__main__":
    main()
