"""Backups, point-in-time recovery and shard loading after old delete records have left the change index."""

import pytest

from disk_usage import delete_points, fill_with_noise, nearest
from saved import create, held, restore, wait_until
from test_point_in_time import PITR, back, latest, until_kept


@pytest.mark.full
def test_no_delete_is_lost_by_trimming_the_change_index(make_node):
    node = make_node(PITR).start()
    client = node.client()
    fill_with_noise(client, "docs", 2600, 40)
    client.seal("docs")
    until_kept(client)
    delete_points(client, "docs", [2599])
    before, moment = held(client, "docs")[0], latest(client)
    create(client, format="native")

    delete_points(client, "docs", range(200, 2599))
    wait_until(lambda: any(e.get("message") == "the change index was trimmed" for e in node.log_events()), 120)
    # The delete records that are left are few enough to pass for all changes since the base.
    across = create(client, mode="incremental")
    delete_points(client, "docs", [199])
    after = create(client, mode="incremental")
    assert after["size_bytes"] < across["size_bytes"] / 2

    node.kill9()
    client = node.start().client()
    assert nearest(client, "docs", 300) == "p198"
    back(client, lsn=moment["lsn"], target_suffix="_past")
    assert held(client, "docs_past")[0] == before
    for backup, points in ((across, 200), (after, 199)):
        assert restore(client, backup, overwrite=True)["success"]
        assert held(client, "docs")[0] == {f"p{i}": before[f"p{i}"] for i in range(points)}
