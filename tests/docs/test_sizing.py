"""The formulas of the sizing page agree with what a node uses."""

import re

import numpy as np
import pytest

from manual import block
from node import Node
from reader_shell import wait_until
from scenes import ACME_KEY, call, start_with_hub, write
from store_tables import settled_tables

FORMULAS = block("sizing", "def point_bytes")
ID_AND_PAYLOAD = 16 + 100
SEGMENT_POINTS = 8192


def formula(name):
    names = {}
    exec(FORMULAS.text, names)
    return names[name]


def metric(client, series):
    return float(re.search(rf"^{series} (\S+)$", client.get("/metrics").text, re.M)[1])


def fill(client, count, dimension, quantization):
    settings = {"quantization": {"type": quantization}, "hnsw_config": {"ef_construction": 32}}
    client.ok("POST", "/collections", {"name": "docs", "dimension": dimension, **settings})
    random = np.random.default_rng(1)
    # Clustered like embeddings, because on pure noise a segment falls back to finer codes.
    topics = random.normal(size=(64, 16))[random.integers(64, size=count)] + random.normal(size=(count, 16))
    vectors = (topics @ random.normal(size=(16, dimension))).round(4)
    for start in range(0, count, 1024):  # a smaller last batch could become a segment of its own
        batch = [
            {"id": f"p{n:015}", "vector": vectors[n].tolist(), "payload": {"k": random.bytes(46).hex()}}
            for n in range(start, min(count, start + 1024))
        ]
        client.ok("PUT", "/collections/docs/points", {"points": batch})
    client.ok("POST", "/collections/docs/search", {"vector": [1] * dimension})


def is_close_above(estimate, measured):
    """The formulas allow for the wider links of the largest segments, 32 bytes more than here."""
    return measured <= estimate <= measured * 1.03 + 45


def test_the_example(shell):
    shell.python(FORMULAS, block("sizing", "peak_searches"))


@pytest.mark.full
@pytest.mark.parametrize(("dimension", "quantization"), [(64, "none"), (256, "none"), (768, "sq8"), (256, "binary")])
def test_indexed_points(tmp_path, dimension, quantization):
    heap, mapped, disk = formula("point_bytes")(dimension, ID_AND_PAYLOAD, quantization)
    with Node(tmp_path) as node:
        client = node.start().client()
        fill(client, SEGMENT_POINTS, dimension, quantization)
        client.seal("docs")
        client = node.restart().client()
        client.ok("POST", "/collections/docs/search", {"vector": [1] * dimension})
        for series, estimate in {
            'waggle_memory_used_bytes{use="indexes"}': heap,
            "waggle_tenant_memory_bytes{.*}": heap + mapped,
        }.items():
            wait_until(lambda series=series: metric(client, series))
            assert is_close_above(estimate, metric(client, series) / SEGMENT_POINTS), series

        # The store's files also hold the log until the node truncates it.
        def stored():
            client.ok("POST", "/cluster/compaction")
            wait_until(lambda: not client.ok("GET", "/cluster/compaction")["running"])
            tables = sum(settled_tables(node.data_dir / "_node/kv").values())
            return (tables + sum(path.stat().st_size for path in node.segment_files())) / SEGMENT_POINTS

        wait_until(lambda: is_close_above(disk, stored()))


def test_unsealed_points(tmp_path):
    with Node(tmp_path) as node:
        client = node.start().client()
        fill(client, 512, 128, "none")
        estimate, series = formula("unsealed_bytes")(128, ID_AND_PAYLOAD), 'waggle_memory_used_bytes{use="unsealed"}'
        wait_until(lambda: is_close_above(estimate, metric(client, series) / 512))


def test_audit_records(shell):
    start_with_hub(shell)
    write(shell, "docs", "a", key=ACME_KEY)
    call(shell, "/collections/docs/search", ACME_KEY, {"vector": [1, 0]})
    shell.stop_last_job()
    record = shell.output("""grep -h '"function":"search"' data-hub/_node/audit/*.jsonl""")
    assert len(record) == pytest.approx(formula("AUDIT_BYTES"), rel=0.15)
