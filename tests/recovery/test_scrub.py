"""The scrub finds damage that no request has met, and repairs it."""

import os
import re
import time

import pytest

import shared_vectors
from cluster_nodes import Cluster
from operator_commands import wagglectl
from scrubbing import change_year, count, fill, flip, scrub, segments
from store_tables import largest_table


def metric(client, name):
    return float(re.search(rf"^waggle_scrub_{name} (\S+)", client.get("/metrics").text, re.M)[1])


@pytest.mark.parametrize("loaded", [True, False])
def test_a_damaged_segment_is_rebuilt(node, loaded):
    client = node.client()
    fill(client)
    for damage in (lambda _: change_year(node, 7), lambda path: os.truncate(path, 4096), os.unlink):
        if not loaded:
            client = node.restart().client()
        (path,) = segments(node)
        damage(path)
        assert scrub(client) == {str(path): "rebuilding"}
        assert count(client, "year", 2025) == 1200
        client.seal("docs")
    assert scrub(client) == {}
    assert client.ok("GET", "/health")["status"] == "healthy"


def test_vectors_and_parity_repair_each_other(node):
    rows = shared_vectors.fill(node.client())
    node.client().ok("POST", "/cluster/compaction")
    shared_vectors.wait_until_shared(node)
    client = node.restart().client()
    (link,) = shared_vectors.links(node)
    parity = link.with_suffix(".parity")
    intact = {path: path.read_bytes() for path in (link, parity)}
    for path, damage in ((parity, flip), (link, lambda _: shared_vectors.damage(node, rows[230], 65536))):
        damage(path)
        assert scrub(client) == {str(path): "repaired"}
        assert path.read_bytes() == intact[path]
    parity.unlink()
    scrub(client)
    assert parity.read_bytes() == intact[parity]
    shared_vectors.damage(node, rows[230], 600_000)
    assert scrub(client)[str(link)] == "damaged"
    assert client.get("/health").json()["status"] == "degraded"


def test_a_damaged_table_is_named(node):
    client = node.client()
    fill(client)
    assert wagglectl(node, "", "scrub").returncode == 0
    table = largest_table(node.data_dir / "_node/kv")
    flip(table)
    done = wagglectl(node, "", "scrub")
    assert done.returncode == 1
    assert f"damaged: {table}" in done.stdout
    assert client.get("/health").json()["status"] == "degraded"


def test_a_damaged_write_ahead_log_is_replaced_before_a_start_needs_it(node):
    fill(node.client())
    flip(max(node.data_dir.glob("_node/kv/*.log")))
    scrub(node.client())
    node.kill9()
    assert count(node.start().client(), "year", 2025) == 1200


def test_scheduled_passes_repair(make_node):
    node = make_node({"durability.scrub_interval_seconds": "1"}).start()
    client = node.client()
    fill(client)
    (path,) = change_year(node, 7)
    Cluster.wait_until(lambda: metric(client, "damaged_files_total") > 0)
    assert not path.exists()


@pytest.mark.full
def test_scheduled_passes_keep_to_their_rate(make_node):
    node = make_node({"durability.scrub_interval_seconds": "1", "durability.scrub_mb_per_second": "1"}).start()
    fill(node.client(), 12_000)
    scrub(node.client())
    began = time.monotonic()
    client = node.restart().client()
    assert metric(client, "last_finished_timestamp_seconds") > 0
    Cluster.wait_until(lambda: metric(client, "passes_total") > 0)
    last_read = 1 << 20
    assert (
        2 * last_read < client.ok("GET", "/cluster/scrub")["bytes"] < (time.monotonic() - began - 1) * 2**20 + last_read
    )
