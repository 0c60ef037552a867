"""A stand-in for an embedding model, for the sessions of the GraphRAG libraries."""

import math

WORDS = ("bees", "honey", "wax", "ants")
# A node stores short lists of floats in another way than embeddings.
DIMENSIONS = 96


def embed(text):
    counts = [float(text.lower().count(word)) for word in WORDS]
    return counts + [2**-6] * (DIMENSIONS - len(WORDS))


def is_score(score, first, second):
    """Whether it is the cosine of the two texts, which Neo4j maps to the range from 0 to 1."""
    a, b = embed(first), embed(second)
    cosine = sum(x * y for x, y in zip(a, b, strict=True)) / (math.hypot(*a) * math.hypot(*b))
    return math.isclose(score, (1 + cosine) / 2, rel_tol=1e-5)
