#!/usr/bin/env python3
"""The embedder's speed, and what int8 costs in quality: `./waggle bench embed`. BENCH_PARTS selects from two parts.

`ingest`: texts through a node and the embedder, beside ONNX Runtime alone on the same cores, both in float32.
BENCH_ROWS (4,000) of WordNet's definitions go through each in turn, in BENCH_ROUNDS (3) rounds. The node's side is
`wagglectl import` with its defaults, until the last durable write is acknowledged; the client shares the cores, too.

`precision`: an embedder in float32 and one in int8 take turns, without a node. Times are their CPU times. Quality is
that of WordNet's example sentences looking for their definitions among BENCH_ROWS.
"""

import contextlib
import json
import os
import random
import statistics
import subprocess
import sys
import textwrap
import time
from collections.abc import Callable, Sequence
from pathlib import Path

import numpy
from support import relevance
from support.embedder import BATCH, Embedder, running_embedder
from support.harness import ROOT, Node, cpu_seconds, data_directory, program
from support.report import Report

PARTS = os.environ.get("BENCH_PARTS", "ingest,precision").split(",")
ROWS = int(os.environ.get("BENCH_ROWS", "4000"))
ROUNDS = int(os.environ.get("BENCH_ROUNDS", "3"))
CORES = sorted(os.sched_getaffinity(0))
EMBEDDER = Path(ROOT, "tools/embedder")
ENGINES = ("ONNX Runtime, intra-op", "ONNX Runtime, per core", "node and embedder")
MODEL, RERANKER = json.loads((EMBEDDER / "providers.json").read_text())
PRECISIONS = ("float32", "int8")
CANDIDATES = 50
CHUNK_CHARACTERS = 800  # About 180 tokens.
RERANKED_QUERIES = 200


def write_sample(file: Path) -> list[str]:
    lines = subprocess.check_output([sys.executable, Path(ROOT, "tools/sample/wordnet.py")], text=True).splitlines()
    chosen = random.Random(1).sample(lines, min(ROWS, len(lines)))
    file.write_text("\n".join(chosen) + "\n")
    return [json.loads(line)["text"] for line in chosen]


def runtime_seconds(model: str, tokens_max: int, texts: list[str]) -> list[float]:
    python = subprocess.check_output([EMBEDDER / "waggle-embedder", "--install"], text=True).strip()
    output = subprocess.check_output(
        [python, "-m", "tools.bench.support.onnx_alone"],
        input=json.dumps([model, tokens_max, texts]).encode(),
        cwd=ROOT,
        env={**os.environ, "ORT_DISABLE_TELEMETRY": "1", "HF_HUB_DISABLE_TELEMETRY": "1"},
    )
    return list(json.loads(output))


def ingest_seconds(node: Node, dimension: int, file: Path, count: int) -> float:
    node.call("POST", "/collections", {"name": "texts", "dimension": dimension, "embedding_provider": "minilm"})
    command = [program("wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "import", str(file)]
    began = time.perf_counter()
    subprocess.run([*command, "--collection", "texts"], stdout=subprocess.DEVNULL, check=True)
    seconds = time.perf_counter() - began
    stored = node.call("GET", "/collections/texts")["vector_count"]
    if stored != count:
        sys.exit(f"the node stored {stored} of {count} texts")
    node.call("DELETE", "/collections/texts")
    return seconds


def ingest(report: Report) -> None:
    with data_directory() as directory, running_embedder(MODEL["model"], precision="float32") as embedder:
        file, providers = Path(directory, "texts.jsonl"), Path(directory, "providers.json")
        texts = write_sample(file)
        providers.write_text((EMBEDDER / "providers.json").read_text().replace("http://127.0.0.1:15020", embedder.url))
        settings = (f"embedding.providers_file={providers}", f"server.threads={len(CORES)}")
        with Node(f"{directory}/data", *settings, cores=",".join(map(str, CORES))) as node:
            rounds = [
                [
                    *runtime_seconds(MODEL["model"], MODEL["max_tokens"], texts),
                    ingest_seconds(node, MODEL["dimension"], file, len(texts)),
                ]
                for _ in range(ROUNDS)
            ]
    for number, engine in enumerate(ENGINES):
        report.row(
            engine=engine,
            texts=len(texts),
            texts_per_s=statistics.median(len(texts) / seconds[number] for seconds in rounds),
            of_runtime=statistics.median(min(seconds[:2]) / seconds[number] for seconds in rounds),
        )
    report.note("`of runtime` is the median of each round's ratio to the faster ONNX Runtime; the target is 0.8")


def in_turns[Item, Result](
    sides: Sequence[Embedder], job: Callable[[Embedder, Item], Result], items: Sequence[Item]
) -> tuple[list[list[Result]], list[float]]:
    """Each side's results and CPU seconds. Short turns give both the same share of the machine's other load."""
    before = [cpu_seconds(side.pid) for side in sides]
    results = [[job(side, item) for side in sides] for item in items]
    seconds = [cpu_seconds(side.pid) - began for side, began in zip(sides, before, strict=True)]
    return [list(of_side) for of_side in zip(*results, strict=True)], seconds


def slices(texts: Sequence[str], size: int) -> list[Sequence[str]]:
    return [texts[start : start + size] for start in range(0, len(texts), size)]


def compare_precisions(report: Report, sides: Sequence[Embedder]) -> None:
    task = relevance.wordnet(ROWS, ROWS)

    def speed(work: str, count: int, seconds: list[float]) -> None:
        times = {f"{name}_ms": 1000 * each / count for name, each in zip(PRECISIONS, seconds, strict=True)}
        report.row(work=work, count=count, **times, gain=seconds[0] / seconds[1])

    def embed(work: str, texts: Sequence[str], size: int) -> list[numpy.ndarray]:
        parts, seconds = in_turns(sides, Embedder.vectors, slices(texts, size))
        speed(work, len(texts), seconds)
        return [numpy.vstack(of_side) for of_side in parts]

    def quality(search: str, rankings: Sequence[relevance.Ranking]) -> None:
        ndcg, mrr = relevance.measures(rankings, task.answers[: len(rankings)])
        report.row(search=search, queries=len(rankings), ndcg_at_10=ndcg, mrr_at_10=mrr)

    chunks = textwrap.wrap(". ".join(task.documents), CHUNK_CHARACTERS)[: ROUNDS * CANDIDATES]
    documents = embed("a definition", task.documents, BATCH)
    queries = embed("an example", task.queries, BATCH)
    long = embed("a chunk", chunks, 10)
    requests = [(task.queries[number], part) for number, part in enumerate(slices(chunks, 10))]
    long_logits, seconds = in_turns(sides, lambda side, request: side.logits(*request), requests)
    speed("a reranked chunk", len(chunks), seconds)

    pairs = {"float32": (0, 0), "int8": (1, 1), "int8 query, float32 text": (1, 0)}
    found = {
        name: numpy.argsort(-queries[asked] @ documents[stored].T)[:, : relevance.K].tolist()
        for name, (asked, stored) in pairs.items()
    }
    for name, rankings in found.items():
        quality(name, rankings)
    candidates = found["float32"][:RERANKED_QUERIES]
    requests = [
        (query, [task.documents[each] for each in rows]) for query, rows in zip(task.queries, candidates, strict=False)
    ]
    orders, _ = in_turns(sides, lambda side, request: side.order(*request), requests)
    for name, of_side in zip(PRECISIONS, orders, strict=True):
        reranked = [[rows[each] for each in order] for rows, order in zip(candidates, of_side, strict=True)]
        quality(f"reranked in {name}", reranked)

    for name, (exact, rounded) in (("definitions", documents), ("examples", queries), ("chunks", long)):
        cosines = (exact * rounded).sum(axis=1)
        report.row(texts=name, mean_cosine=float(cosines.mean()), lowest_cosine=float(cosines.min()))
    errors = numpy.abs(numpy.concatenate(long_logits[0]) - numpy.concatenate(long_logits[1]))
    report.row(logits="chunks", mean_difference=float(errors.mean()), largest_difference=float(errors.max()))


def main() -> None:
    if unknown := set(PARTS) - {"ingest", "precision"}:
        sys.exit(f"BENCH_PARTS has {', '.join(sorted(unknown))}; the parts are ingest and precision")
    report = Report("embed", f"{MODEL['model']} and {RERANKER['model']} on {len(CORES)} cores")
    if "ingest" in PARTS:
        ingest(report)
    if "precision" in PARTS:
        with contextlib.ExitStack() as stack:
            starts = (running_embedder(MODEL["model"], RERANKER["model"], precision) for precision in PRECISIONS)
            compare_precisions(report, [stack.enter_context(start) for start in starts])
    report.write()


if __name__ == "__main__":
    main()
