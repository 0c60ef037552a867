"""A full compaction, on request or after a week, takes deleted and overwritten points out of the segment files."""

import contextlib
import os
import subprocess
import time

import pytest

from node import built
from scrubbing import DOCS, vector
from waiting import until

POINTS, WEEK_SECONDS = 4200, 7 * 86400


def fill_and_change(node, **settings):
    """Two of many sealed points have a secret. One is deleted, the other overwritten."""
    client = node.client()
    graph = {"m": 4, "ef_construction": 16}
    client.ok("POST", "/collections", {"name": "docs", "dimension": 64, "hnsw": graph} | settings)
    points = [{"id": n, "vector": 4 * vector(n), "payload": {"n": n}} for n in range(POINTS)]
    points[5]["payload"] = points[6]["payload"] = {"diagnosis": "foulbrood"}
    for first in range(0, POINTS, 1000):
        client.ok("PUT", f"{DOCS}/points", {"points": points[first : first + 1000]})
    client.seal("docs")
    assert compact(node).returncode == 0  # the store now has a link to the file
    client.ok("DELETE", f"{DOCS}/vectors/5")
    client.ok("PUT", f"{DOCS}/points", {"points": [points[6] | {"payload": {}}]})
    assert files_with_secret(node)


def files_with_secret(node):
    found = []
    for path in (*node.data_dir.rglob("*.segment"), *node.data_dir.rglob("*.vectors")):
        with contextlib.suppress(FileNotFoundError):
            found += [path] if b"foulbrood" in path.read_bytes() else []
    return found


def compact(node):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "compact"]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def check_the_rest_is_there(node):
    client = node.restart().client()
    assert client.ok("GET", DOCS)["vector_count"] == POINTS - 1
    for n in (6, 7):
        query = {"vector": 4 * vector(n), "limit": 1, "params": {"exact": True}}
        assert client.ok("POST", f"{DOCS}/search", query)["results"][0]["id"] == str(n)


@pytest.mark.parametrize("state", ["loaded", "unloaded", "on_disk"])
def test_compact_rewrites_the_files(node, state):
    fill_and_change(node, on_disk=state == "on_disk")
    if state == "unloaded":
        node.restart()
    done = compact(node)
    assert done.returncode == 0, done
    assert files_with_secret(node) == []
    clean = node.segment_files()
    assert compact(node).returncode == 0
    assert node.segment_files() == clean
    check_the_rest_is_there(node)


def test_a_week_after_the_last_compaction_the_node_does_it(node):
    fill_and_change(node)
    node.restart()
    time.sleep(1.5)
    assert files_with_secret(node)
    node.stop()
    mark, long_ago = node.data_dir / "_node" / "last_compaction", time.time() - WEEK_SECONDS
    os.utime(mark, (long_ago, long_ago))
    node.start()
    until(lambda: mark.stat().st_mtime > long_ago + 1, "the compaction has ended")
    assert files_with_secret(node) == []
    assert node.client().ok("GET", "/cluster/compaction")["finished"] == 0
    check_the_rest_is_there(node)
