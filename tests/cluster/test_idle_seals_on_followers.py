"""Followers fetch the files that their leader seals by itself."""

import pytest

from unsaved_points import BUILDS, Unsaved, files, metric

CASES = {"paused": (6000, 0, 900), "hibernated": (1100, 2000, 2)}


@pytest.mark.parametrize(("points", "note_bytes", "hibernate_seconds"), CASES.values(), ids=CASES)
def test_a_new_leader_has_the_file(make_cluster, points, note_bytes, hibernate_seconds):
    cluster = make_cluster(**{"cluster.groups": "1", "tenancy.idle_hibernate_seconds": str(hibernate_seconds)})
    old = cluster.leader()
    docs = Unsaved(old.client(), note_bytes=note_bytes)
    docs.write(range(points))
    docs.check()
    cluster.wait_until(lambda: all(files(node) for node in cluster.nodes))
    assert len({file.read_bytes() for node in cluster.nodes for file in files(node)}) == 1
    assert sum(metric(node.client(), BUILDS) for node in cluster.nodes) == 1
    old.kill9()
    docs.client = cluster.leader().client()
    docs.check()
