"""The mean of a model's token embeddings for each line of standard input: token_means.py MODEL FILE.npy.

It runs in the embedder's Python. Without the transformer's layers, all of WordNet takes seconds.
"""

import importlib
import sys

import numpy


def main(model: str, output: str) -> None:
    files = importlib.import_module("waggle_embedder.model_files").locate(model)
    weights = importlib.import_module("safetensors").safe_open(files.require("model.safetensors"), "np")
    table = weights.get_tensor("embeddings.word_embeddings.weight")
    settings = importlib.import_module("tokenizers").Tokenizer.from_file(files.require("tokenizer.json"))
    settings.padding = None
    tokenizer = settings.compile()
    # The first and last tokens are the same in every text.
    vectors = numpy.array([table[tokenizer.encode(line).ids[1:-1]].sum(axis=0) for line in sys.stdin])
    vectors /= numpy.linalg.norm(vectors, axis=1, keepdims=True)
    numpy.save(output, vectors)


if __name__ == "__main__":
    main(*sys.argv[1:])
