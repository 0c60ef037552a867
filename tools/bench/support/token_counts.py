"""Reads a model's name and texts as JSON, and prints their token counts. It needs the embedder's Python."""

import json
import sys

import tokenizers

from tools.embedder.waggle_embedder.model_files import locate


def main() -> None:
    model, texts = json.load(sys.stdin)
    specification = tokenizers.Tokenizer.from_file(locate(model).require("tokenizer.json"))
    specification.padding = None
    specification.truncation = None
    tokenizer = specification.compile()
    print(json.dumps([len(tokenizer.encode(text)) for text in texts]))


if __name__ == "__main__":
    main()
