"""The baseline of the `embed` benchmark: ONNX Runtime in process, in the embedder's virtual environment.

Reads a model's name, its length limit and texts as JSON. Prints the seconds that the model alone takes for them, in
two arrangements of threads. Tokenizing, sorting all texts by length and padding happen before the clock starts.
"""

import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import numpy as np
import onnxruntime
import tokenizers

from tools.embedder.waggle_embedder.model_files import ModelFiles, locate

BATCH = 32  # As in sentence-transformers.


def feeds_of(files: ModelFiles, tokens_max: int, texts: list[str]) -> list[dict[str, Any]]:
    specification = tokenizers.Tokenizer.from_file(files.require("tokenizer.json"))
    specification.padding = tokenizers.Padding()
    specification.truncation = tokenizers.Truncation(tokens_max)
    tokenizer = specification.compile()
    texts = sorted(texts, key=lambda text: -len(tokenizer.encode(text)))
    batches = [tokenizer.encode_batch(texts[start : start + BATCH]) for start in range(0, len(texts), BATCH)]
    inputs = {"input_ids": "ids", "token_type_ids": "type_ids", "attention_mask": "attention_mask"}
    return [
        {name: np.array([getattr(each, field) for each in batch], np.int64) for name, field in inputs.items()}
        for batch in batches
    ]


def seconds(files: ModelFiles, feeds: list[dict[str, Any]], threads_per_batch: int, batches_at_once: int) -> float:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = threads_per_batch
    session = onnxruntime.InferenceSession(str(files.require("onnx/model.onnx")), options)
    session.run(None, feeds[0])
    with ThreadPoolExecutor(batches_at_once) as pool:
        began = time.perf_counter()
        for _ in pool.map(lambda feed: session.run(None, feed), feeds):
            pass
        return time.perf_counter() - began


def main() -> None:
    model, tokens_max, texts = json.load(sys.stdin)
    files = locate(model)
    feeds = feeds_of(files, tokens_max, texts)
    cores = len(os.sched_getaffinity(0))
    print(json.dumps([seconds(files, feeds, cores, 1), seconds(files, feeds, 1, cores)]))


if __name__ == "__main__":
    main()
