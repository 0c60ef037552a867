"""A query that scores every point leaves the floats of a quantized collection on disk."""

import re
from pathlib import Path

import numpy as np

ROWS, DIMENSION = 9000, 256


def resident_segment_bytes(node):
    mappings = re.split(r"\n(?=[0-9a-f]+-[0-9a-f]+ )", Path(f"/proc/{node.process.pid}/smaps").read_text("utf-8"))
    segments = [one for one in mappings if ".segment" in one.split("\n", 1)[0]]
    assert segments
    return sum(int(re.search(r"\nRss:\s+(\d+) kB", one)[1]) * 1024 for one in segments)


def test_a_scan_releases_the_floats_that_it_read(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "quantization": {"type": "sq8"}})
    rows = np.random.default_rng(1).integers(-9, 10, size=(ROWS, DIMENSION)).tolist()
    client.ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": row} for n, row in enumerate(rows)]})
    client.seal("docs")
    before = resident_segment_bytes(node)
    query = {"recommend": {"negative": [rows[0]], "strategy": "best_score"}}
    assert len(client.ok("POST", "/qdrant/collections/docs/points/query", {"query": query})["result"]["points"]) == 10
    assert resident_segment_bytes(node) - before < 0.7 * ROWS * DIMENSION * 4
