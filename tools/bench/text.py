#!/usr/bin/env python3
"""Searches by words, phrases, beginnings of words and sparse vectors over HTTP, and hybrid searches beside their parts. Real texts:
WordNet's glosses, with their tf-idf as sparse vectors. `./waggle bench text`; needs NumPy.

BENCH_ROWS: so many glosses only."""
import collections
import json
import os
import random
import re

from support import glosses
from support.harness import Node, data_directory
from support.report import Report

QUERIES, K, PART_K, DIMENSION, BATCH = 1000, 10, 20, 128, 500


def texts():
    """Glosses that have a word which others have, too: the others have no vector."""
    out = [text.strip() for text in glosses.glosses()]
    words = [set(re.findall(r"[a-z]+", text.lower())) for text in out]
    documents = collections.Counter(word for row in words for word in row)
    kept = [text for text, row in zip(out, words) if any(documents[word] >= glosses.DOCUMENTS_MIN for word in row)]
    return kept[:int(os.environ.get("BENCH_ROWS", len(kept)))]


def load(node, rows, vectors, sparse):
    node.call("POST", "/collections", {"name": "c", "dimension": vectors.shape[1], "metric": "cosine"})
    connection = node.connect()
    for first in range(0, len(rows), BATCH):
        points = [{"id": str(i), "vector": [round(float(x), 5) for x in vectors[i]], "payload": {"content": rows[i]}, "sparse": sparse(i)}
                  for i in range(first, min(first + BATCH, len(rows)))]
        node.call("POST", "/collections/c/vectors", {"vectors": points}, connection=connection)
    while not node.call("POST", "/collections/c/force-save")["flushed"]:
        pass


def requests(path, bodies):
    return path, 'wrk.method = "POST"\nlocal b = {' + ",".join(json.dumps(json.dumps(b)) for b in bodies) + """}
local n = 0
request = function()
  n = n % #b + 1
  return wrk.format(nil, nil, nil, b[n])
end
"""


def read():
    """Texts, their vectors, and a function of a row to its sparse vector."""
    rows = texts()
    matrix = glosses.weighted(rows)
    assert len(matrix.starts) == len(rows) + 1

    def sparse(i):
        part = slice(matrix.starts[i], matrix.starts[i + 1])
        pairs = sorted(zip(matrix.columns[part].tolist(), matrix.values[part].tolist()))
        return {"indices": [column for column, _ in pairs], "values": [round(value, 5) for _, value in pairs]}

    return rows, glosses.reduced(matrix, DIMENSION), sparse


def few_words(chance, text):
    words = text.replace('"', "").replace("*", "").split()
    length = min(len(words), chance.randint(2, 6))
    first = chance.randint(0, len(words) - length)
    return " ".join(words[first:first + length])


def ask(node, rows, vectors, sparse):
    chance = random.Random(7)
    asked = chance.sample(range(len(rows)), QUERIES)
    plain = [few_words(chance, rows[i]) for i in asked]
    phrases = ['"' + " ".join(text.split()[:2]) + '" ' + text for text in plain]
    begun = [re.sub(r"(\w{1,4})\w*\W*$", r"\1*", text) for text in plain]
    near = [[round(float(x), 5) for x in vectors[i]] for i in asked]

    report = Report("text", f"{len(rows)} glosses, {QUERIES} queries of 2 to 6 words in a row, {K} results with their texts, one connection, one core")

    def show(what, path, bodies):
        measured = node.load(1, *requests(path, [{"include_vectors": False, **b} for b in bodies]))
        report.row(search=what, p50_us=measured.p50_us, p99=measured.p99, queries_per_s=measured.rate, cpu_us=measured.cpu_us)
        return measured.p50_us

    text, hybrid, dense = "/collections/c/search/text", "/collections/c/hybrid_search", "/collections/c/search"
    show("words", text, [{"query": q, "limit": K} for q in plain])
    show("words, one phrase of two", text, [{"query": q, "limit": K} for q in phrases])
    show("words, the last one begun", text, [{"query": q, "limit": K} for q in begun])
    parts = show(f"words, {PART_K} results", text, [{"query": q, "limit": PART_K} for q in plain])
    parts += show(f"vector, {PART_K} results", dense, [{"vector": v, "limit": PART_K} for v in near])
    both = show("hybrid of these two", hybrid, [{"query": q, "vector": v, "limit": K} for q, v in zip(plain, near)])
    show("vector, 1 result", dense, [{"vector": v, "limit": 1} for v in near])
    show("hybrid of that and sparse vectors", hybrid,
         [{"query": "x", "vector": v, "dense_k": 1, "query_sparse": sparse(i), "limit": K} for v, i in zip(near, asked)])
    report.note(f"hybrid: {both / parts:.2f} of the sum of its parts")
    report.write()


def main():
    data = read()
    with data_directory() as root, Node(f"{root}/data") as node:
        load(node, *data)
        ask(node, *data)


if __name__ == "__main__":
    main()
