"""Vectors that no replica has, and what an operator learns from any node."""

import time

import pytest

from lost_vectors import check_the_rest_is_served, compact, health, lose_two, names, sample
from operator_commands import doctor, wagglectl
from shared_vectors import DIMENSION, ROWS, check, fill, links, random_rows, write
from spread_collections import make_spread
from store_tables import settled_tables


@pytest.mark.full
def test_any_node_shows_the_damage_of_another_and_its_status_without_a_quorum(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": "1"})
    rows = fill(cluster.any())
    for node in cluster.nodes:
        cluster.wait_until(lambda node=node: compact(node.client()) or links(node))
    files = [links(node)[0] for node in cluster.nodes]
    lost = [lose_two(file, rows) for file in files][0]
    for node in cluster.nodes:
        assert node.client().get(f"/collections/docs/vectors/p{lost[0]}?consistency=eventual").status == 503
    for node in cluster.nodes:
        details = " ".join(finding["detail"] for finding in doctor(node, "", "damage"))
        assert all(str(file) in details for file in files)

    leader = cluster.leader()
    (survivor,) = (node for node in cluster.nodes if node is not leader)
    leader.kill9()
    cluster.wait_until(lambda: survivor.client().ok("GET", "/health")["reason"] == "no node leads")
    status = wagglectl(survivor, "", "status")
    assert status.returncode == 1 and "NO_QUORUM" in status.stderr
    assert "no node leads" in status.stdout and "is down" in status.stdout, status


@pytest.mark.full
def test_a_distributed_collection_serves_and_backs_up_the_rest(make_cluster):
    cluster = make_cluster(2, **{"cluster.groups": "3"})
    node = cluster.nodes[0]
    client, rows = node.client(), random_rows(count=9000)
    make_spread(
        cluster, client, shards=2, dimension=DIMENSION, metric="euclidean", hnsw={"m": 4, "ef_construction": 16}
    )
    write(client, rows)
    # A node that takes over a group before it has fetched the file must build it.
    for one in cluster.nodes:
        cluster.wait_until(lambda one=one: client.seal("docs") or compact(one.client()) or len(links(one)) == 2)
    lost, same = ([n for link in links(one) for n in lose_two(link, rows)] for one in cluster.nodes)
    assert lost == same
    assert wagglectl(node, "", "scrub").returncode == 1
    check_the_rest_is_served(client, rows, lost)
    assert {"collection docs" in finding["detail"] for finding in doctor(node, "", "damage")} == {True}
    backup = client.ok("POST", "/hub/backups", {"name": "rest", "format": "json", "skip_lost": True})["backup"]
    path = f"/hub/backups/{backup['id']}"
    cluster.wait_until(lambda: client.get(path).json().get("backup", {}).get("lost_points") == {"docs": 4})
    write(client, {n: rows[n] for n in lost})
    check(client, rows)
    cluster.wait_until(lambda: health(client) == "healthy")


def test_a_replica_that_applies_nothing_is_neither_healthy_nor_ready(make_cluster):
    """One of two voters cannot leave to rebuild its store."""
    cluster = make_cluster(2, **{"cluster.groups": "1", "durability.store_vectors_once": "false"})
    leader = cluster.leader()
    ((client, data_dir),) = ((node.client(), node.data_dir) for node in cluster.nodes if node is not leader)
    fill(leader.client())
    # It compares the fetched segment with its store. After the compaction, that would cache the blocks to be damaged.
    cluster.wait_until(lambda: any(data_dir.glob("0*/*/*/*.segment")))
    time.sleep(3)  # The gauge is updated periodically.
    cluster.wait_until(lambda: sample(client, "waggle_segment_transfers_pending") == 0)
    compact(client)
    for table in settled_tables(data_dir / "_node/kv"):
        if b"raft_log" not in (content := table.read_bytes()) and len(content) > 4 << 20:
            with table.open("r+b") as file:
                file.seek(1 << 20)
                file.write(bytes(2 << 20))
    leader.client().ok("POST", "/batch_delete", {"collection": "docs", "ids": names(range(0, ROWS, 7))})
    cluster.wait_until(lambda: sample(client, "waggle_groups_stalled") == 1)
    assert {(client.get("/readyz").status, health(client)) for _ in range(20)} == {(503, "degraded")}
    assert any("group 0 applies no writes" in finding["detail"] for finding in doctor(leader, "", "damage"))


@pytest.mark.full
def test_an_idle_group_is_not_stalled(make_cluster):
    client = make_cluster(1, **{"cluster.groups": "2"}).any()
    time.sleep(65)
    assert (client.get("/readyz").status, health(client)) == (200, "healthy")
