"""Without force-save, shards are sealed when their writes pause, and small changes leave large files alone."""

import contextlib
import shutil
import time

import pytest

from bad_disks import TmpfsDisk
from node import TENANT
from unsaved_points import BUILDS, SEALED, Unsaved, files, metric
from waiting import until


def test_an_import_is_built_once_and_a_replacement_leaves_its_file_alone(node):
    docs, stalls = Unsaved(node.client()), 0
    for first in range(0, 42_000, 1000):
        began = time.monotonic()
        docs.write(range(first, first + 1000))
        stalls += time.monotonic() - began > 0.9  # two such requests look like the end of the import
    if stalls:
        docs.client.seal("docs")
    docs.wait_until_sealed()
    assert 1 <= metric(docs.client, BUILDS) <= 1 + 2 * stalls
    large = files(node)[0]
    docs.write(range(4100))
    docs.wait_until_sealed()
    assert stalls or (files(node)[0] == large and len(files(node)) == 2)
    docs.check()
    node.kill9()
    docs.client = node.start().client()
    docs.check()
    assert metric(docs.client, BUILDS) == 0


def test_a_trickle_neither_prevents_a_seal_nor_costs_files(node):
    docs = Unsaved(node.client())
    docs.write(range(6000))
    until(lambda: docs.write([0]) or metric(docs.client, SEALED) >= 5999, "a seal")
    for n in range(6000, 6100):
        docs.write([n])
    docs.check()
    assert docs.client.ok("GET", docs.path)["vector_count"] == 6100
    assert metric(docs.client, BUILDS) == len(files(node)) == 1


def test_a_shard_that_crashed_unsealed_is_sealed_after_its_load(node):
    docs = Unsaved(node.client())
    docs.write(range(6000))
    node.kill9()
    docs.client = node.start().client()
    docs.check()
    docs.wait_until_sealed()
    docs.check()


@pytest.mark.full
def test_a_small_shard_is_sealed_after_a_minute_and_a_tiny_one_is_not(node):
    tiny, small = Unsaved(node.client(), "tiny"), Unsaved(node.client(), "small", note_bytes=2000)
    for one in (tiny, small):
        one.write(range(1100))
        one.check()
    small.wait_until_sealed(240)
    small.check()
    assert metric(small.client, BUILDS) == len(files(node)) == 1


@pytest.mark.full
def test_a_nearly_full_disk_gets_no_early_seal(make_node, tmp_path):
    with contextlib.closing(TmpfsDisk(tmp_path / "disk")) as disk, make_node(directory=disk.directory) as node:
        docs = Unsaved(node.start().client())
        obstacle = node.data_dir / TENANT
        obstacle.touch()  # in the place of the segments' directory
        docs.write(range(5000))
        node.stop()
        obstacle.unlink()
        docs.client = node.start().client()
        usage = shutil.disk_usage(disk.mount)
        disk.ballast.write_bytes(b"b" * (usage.free - usage.total * 3 // 100))
        docs.check()
        assert docs.client.ok("GET", docs.path)["status"] == "ready" and not files(node)
        disk.ballast.unlink()
        docs.client.ok("DELETE", f"{docs.path}/vectors/{docs.vectors.popitem()[0]}")
        docs.wait_until_sealed()
