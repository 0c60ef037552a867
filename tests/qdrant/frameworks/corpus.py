"""What the framework sessions share: a few texts, an embedding of them, and the client's arguments."""

import json
import sys

CONNECTION = json.loads(sys.argv[1])
VOCABULARY = ["bees", "honey", "wax", "ants", "leaves", "queen"]
TEXTS = {
    "bees make honey": {"animal": "bee", "year": 2020},
    "bees love honey honey": {"animal": "bee", "year": 2021},
    "bees make wax": {"animal": "bee", "year": 2022},
    "ants cut leaves": {"animal": "ant", "year": 2023},
}


def embed(text):
    return [text.split().count(word) + 0.01 for word in VOCABULARY]


def word_counts(text):
    """A sparse embedding: its indices and values."""
    indices = [index for index, word in enumerate(VOCABULARY) if word in text.split()]
    return indices, [float(text.split().count(VOCABULARY[index])) for index in indices]
