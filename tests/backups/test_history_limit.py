"""Deleted data does not use up `backup.pitr.max_mb_per_user`, yet the history stays bounded."""

import time

import pytest

from cluster_nodes import Cluster
from restore_points import POINT_BYTES, RECOVERY, await_window, moment, restored, window, write_large

DOCS = {"name": "docs", "dimension": 2}
POINTS = 30  # more than the limit


@pytest.fixture
def limited(make_node):
    client = make_node({**RECOVERY, "backup.pitr.max_mb_per_user": 1}).start().client()
    client.ok("POST", "/collections", DOCS)
    await_window(client)
    write_large(client, POINTS)
    return client


def test_the_window_outlives_the_replacing_emptying_and_deleting_of_a_large_collection(limited):
    earliest, (mark, points) = window(limited)["earliest"], moment(limited)
    assert limited.ok("POST", "/hub/backups/restore", {"lsn": mark["lsn"], "overwrite": True})["success"]
    everything = {"filter": {"must": [{"key": "large", "match": {"value": True}}]}}
    assert limited.ok("POST", "/collections/docs/vectors/delete_by_filter", everything)["deleted"] == POINTS
    write_large(limited, POINTS, turn=1)
    limited.ok("DELETE", "/collections/docs")
    time.sleep(1.5)  # The limit is checked twice a second.
    assert window(limited)["earliest"] == earliest
    assert restored(limited, lsn=mark["lsn"]) == points


def test_repeated_deletions_lose_only_the_oldest(limited):
    for turn in range(1, 7):
        mark, points = moment(limited)
        limited.ok("DELETE", "/collections/docs")
        limited.ok("POST", "/collections", DOCS)
        write_large(limited, POINTS, turn)
    Cluster.wait_until(lambda: window(limited)["bytes"] < 2**20 + 3 * POINTS * POINT_BYTES)
    assert restored(limited, lsn=mark["lsn"]) == points


def test_overwrites_count_against_the_limit(limited):
    earliest = window(limited)["earliest"]
    write_large(limited, POINTS, turn=1)
    Cluster.wait_until(lambda: window(limited)["earliest"] != earliest)
    assert window(limited)["bytes"] <= 2**20
