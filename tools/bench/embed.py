#!/usr/bin/env python3
"""Ingest of texts through a node and the embedder, beside ONNX Runtime alone on the same cores: `./waggle bench embed`.

BENCH_ROWS (4,000) of WordNet's definitions go through each in turn, in BENCH_ROUNDS (3) rounds. The node's side is
`wagglectl import` with its defaults, until the last durable write is acknowledged; the client shares the cores, too.
"""

import contextlib
import json
import os
import random
import statistics
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from support.harness import ROOT, Node, data_directory, program
from support.report import Report

ROWS = int(os.environ.get("BENCH_ROWS", "4000"))
ROUNDS = int(os.environ.get("BENCH_ROUNDS", "3"))
CORES = sorted(os.sched_getaffinity(0))
EMBEDDER = Path(ROOT, "tools/embedder")
ENGINES = ("ONNX Runtime, intra-op", "ONNX Runtime, per core", "node and embedder")


@contextlib.contextmanager
def embedder() -> Iterator[str]:
    """Its URL."""
    command = [str(EMBEDDER / "waggle-embedder"), "--port", "0", "--no-reranker"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            announcement = process.stdout.readline()
            if not announcement:
                sys.exit("the embedder ended while starting")
            yield announcement.split()[-1]
        finally:
            process.terminate()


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


def main() -> None:
    with data_directory() as directory, embedder() as url:
        with urllib.request.urlopen(f"{url}/health") as response:
            model = json.load(response)["embedding"]
        report = Report("embed", f"Ingest of texts with {model['model']} on {len(CORES)} cores")
        file, providers = Path(directory, "texts.jsonl"), Path(directory, "providers.json")
        texts = write_sample(file)
        providers.write_text((EMBEDDER / "providers.json").read_text().replace("http://127.0.0.1:15020", url))
        settings = (f"embedding.providers_file={providers}", f"server.threads={len(CORES)}")
        with Node(f"{directory}/data", *settings, cores=",".join(map(str, CORES))) as node:
            rounds = [
                [
                    *runtime_seconds(model["model"], model["max_tokens"], texts),
                    ingest_seconds(node, model["dimension"], file, len(texts)),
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
    report.write()


if __name__ == "__main__":
    main()
