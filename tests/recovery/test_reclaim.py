"""Deleted data leaves the disk without further writes."""

import contextlib
import json
import math
import shutil
import subprocess
import time

import pytest

from bad_disks import TmpfsDisk
from cluster_nodes import Cluster
from disk_usage import delete_points, fill_with_noise, nearest, noise_points, stored_bytes
from node import built


@pytest.mark.parametrize("kept", [0, pytest.param(100, marks=pytest.mark.full)])
def test_deleting_frees_nine_tenths(node, kept):
    client = node.client()
    fill_with_noise(client, "other", 10, 100)
    empty = stored_bytes(node)
    fill_with_noise(client, "docs", 2000, 8000)
    client.seal("docs")
    full = stored_bytes(node)
    if kept:
        delete_points(client, "docs", range(kept, 2000))
    else:
        client.ok("DELETE", "/collections/docs?purge=true")
    Cluster.wait_until(lambda: full - stored_bytes(node) >= 0.9 * (full - empty) * (1 - kept / 2000), 120)
    node.kill9()
    client = node.start().client()
    assert nearest(client, "other", 7) == "p7"
    if kept:
        assert nearest(client, "docs", 500) == f"p{kept - 1}"


def test_segment_files_of_an_unloaded_collection_shrink(make_node):
    clock = {"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SKEW_SECONDS": "0"}
    node = make_node(environment=clock).start()
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 512, "metric": "Euclidean"})
    points = [{"id": f"p{i}", "vector": [i] * 512} for i in range(1000)]
    for point in points[20:]:
        point["expires_at"] = int(time.time() + 3600) * 1000
    client.ok("POST", "/collections/docs/points", {"points": points})
    client.seal("docs")
    node.stop()

    def segment_bytes():
        with contextlib.suppress(FileNotFoundError):
            return sum(path.stat().st_size for path in node.segment_files())
        return math.inf

    full = segment_bytes()
    # Unlike a client's delete, expiry does not load the collection.
    node.environment["CLOCK_SKEW_SECONDS"] = "7200"
    node.start()
    Cluster.wait_until(lambda: segment_bytes() < full / 10, 120)
    found = node.client().ok("POST", "/collections/docs/search", {"vector": [0] * 512, "limit": 50})["results"]
    assert {hit["id"] for hit in found} == {point["id"] for point in points[:20]}


@pytest.mark.full
def test_a_nearly_full_disk_takes_writes_again(make_node, tmp_path):
    with contextlib.closing(TmpfsDisk(tmp_path / "disk")) as disk, make_node(directory=disk.directory) as node:
        client = node.start().client()
        fill_with_noise(client, "other", 10, 100)
        fill_with_noise(client, "docs", 2500, 8000)  # too few for a segment file, whose removal alone would make room
        usage = shutil.disk_usage(disk.mount)
        disk.ballast.write_bytes(b"b" * (usage.free - usage.total * 4 // 100))

        def write():
            return client.post("/collections/other/points", {"points": noise_points([11], 100)}).status

        Cluster.wait_until(lambda: write() == 507)
        client.ok("DELETE", "/collections/docs")
        Cluster.wait_until(lambda: write() == 200, 120)
        errors = {(event["message"], event.get("code")) for event in node.log_events() if event.get("level") == "error"}
        assert errors == {("request failed", "STORAGE_FULL")}


def test_wagglectl_compact_frees_overwritten_data(node):
    client = node.client()
    fill_with_noise(client, "docs", 200, 40_000)
    client.ok("POST", "/collections/docs/points", {"points": noise_points(range(200), 100)})
    before = stored_bytes(node)
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "--output", "json"]
    report = json.loads(subprocess.check_output([*command, "compact"], timeout=120))
    assert report == client.ok("GET", "/cluster/compaction")
    assert (report["running"], report["finished"], report["error"]) == (False, 1, None)
    Cluster.wait_until(lambda: stored_bytes(node) < before / 10)
    assert nearest(node.restart().client(), "docs", 7) == "p7"
