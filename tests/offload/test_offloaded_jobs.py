"""Backups, recovery and a cluster's replicas, with a tenant that is in the bucket."""

import time

import pytest

from backup_steps import back_up, cluster_job, restore_over, run_job
from client import Disconnected
from cluster_nodes import Cluster
from disk_collections import upsert
from offload_world import when_served
from spread_collections import groups_of


def contents(points):
    return [(point["id"], point["vector"], point["payload"]) for point in points]


@pytest.mark.parametrize("kind", ["native", "json"])
def test_a_backup_leaves_it_in_the_bucket(world, kind):
    tenant = world.tenant()
    tenant.fill(rows=1500)
    tenant.client().seal("docs")
    before = contents(tenant.points())
    tenant.offload()
    backup = back_up(tenant.client(), format=kind)
    assert tenant.tier() == "bucket"
    restore_over(tenant.client(), backup_id=backup)
    world.wait_until_bucket_is_empty()
    assert contents(tenant.points()) == before


def test_an_incremental_backup_of_it_reads_no_object(world):
    tenant = world.tenant()
    tenant.fill()
    before, base = contents(tenant.points()), back_up(tenant.client(), format="native")
    tenant.offload()
    world.bucket.fault = "error"
    increment = back_up(tenant.client(), format="native", mode="incremental", base_id=base)
    restore_over(tenant.client(), backup_id=increment)
    assert contents(tenant.points()) == before


def test_clones_and_cluster_backups_leave_it_in_the_bucket(world):
    tenant, target = world.tenant(), world.tenant()
    tenant.fill()
    before = contents(tenant.points())
    tenant.offload()
    cluster_job(world.operator())
    body = {"migration_type": "clone", "target_tenant_id": target.id}
    run_job(world.operator(), f"/hub/tenant/{tenant.id}/migrate", body)
    assert tenant.tier() == "bucket" and contents(target.points()) == before


def test_recovery_reaches_a_collection_that_was_deleted_in_the_bucket(start_world, mock_bucket):
    world = start_world(mock_bucket, **{"backup.pitr.enabled": "true"})
    tenant = world.tenant()
    vectors, client = tenant.fill(), tenant.client()
    Cluster.wait_until(lambda: client.ok("GET", "/hub/restore-points")["earliest"])
    upsert(client, "docs", vectors[:1])
    before, position = contents(tenant.points()), client.ok("GET", "/hub/restore-points")["latest"]["lsn"]
    upsert(client, "docs", -vectors[:50], first=280)
    tenant.offload()
    client.ok("DELETE", "/collections/docs?purge=true")
    world.node.restart()
    restore_over(tenant.client(), lsn=position)
    assert contents(tenant.points()) == before and len(mock_bucket.objects()) == 1
    world.node.settings["backup.pitr.enabled"] = "false"
    world.node.restart()
    world.wait_until_bucket_is_empty()


def test_replicas_share_one_object_and_survive_their_leader(start_world, any_bucket):
    world = start_world(any_bucket, nodes=3)
    tenant = world.tenant()
    vectors = tenant.fill(rows=5000)
    world.cluster.wait_for_balanced_leaders()  # Until then, the node that the test kills may have ceased to lead.

    def has_files_everywhere():
        tenant.client().seal("docs")  # Followers fetch only the present leader's files.
        time.sleep(0.5)
        return all(tenant.files(node) for node in world.nodes)

    Cluster.wait_until(has_files_everywhere)
    before = tenant.points(), tenant.usage()
    tenant.offload()
    Cluster.wait_until(lambda: not any(tenant.files(node) for node in world.nodes))
    assert len(any_bucket.objects()) == 1

    leader = world.cluster.leader_of(tenant.id)
    follower = next(node for node in world.nodes if node is not leader)
    stale = tenant.client(follower, **{"X-Waggle-Consistency": "eventual"})
    assert tenant.hits(vectors[4], client=stale)[0][0] == "4" and tenant.points(client=stale) == before[0]

    any_bucket.after = lambda *_: leader.process.kill()
    with pytest.raises(Disconnected):
        tenant.hits(vectors[4], client=tenant.client(leader))
    leader.kill9()
    any_bucket.after = lambda *_: None
    assert when_served(lambda: tenant.search(vectors[4])).json()["results"][0]["id"] == "4"
    tenant.wait_for_tier("disk")
    leader.start()
    world.wait_until_bucket_is_empty()
    assert (tenant.points(), tenant.usage()) == before
    for node in world.nodes:
        own = tenant.client(node, **{"X-Waggle-Consistency": "eventual"})
        Cluster.wait_until(lambda node=node: any("fetched" not in file.parts for file in tenant.files(node)))
        assert tenant.points(client=own) == before[0]


def test_it_moves_to_another_group_without_the_bucket(start_world, mock_bucket):
    world = start_world(mock_bucket, nodes=3, **{"cluster.groups": 4})
    tenant = world.tenant()
    tenant.fill()
    before = tenant.points()
    tenant.offload()
    mock_bucket.requests.clear()
    operator, cluster = world.operator(), world.cluster
    home = cluster.shards(tenant.id).keys()

    def begin_move():
        leaders = {node for group, node in cluster.shards().items() if group != "0"}
        others = sorted(leaders - set(cluster.shards(tenant.id).values()))
        return others and operator.post(f"/cluster/tenants/{tenant.id}/move", {"to": others[0]}).status == 202

    Cluster.wait_until(begin_move)
    Cluster.wait_until(lambda: cluster.shards(tenant.id).keys() - home)
    assert when_served(lambda: operator.get(f"/hub/tenant/{tenant.id}/tiers")).status == 200
    assert tenant.tier() == "bucket" and not mock_bucket.requests
    assert tenant.points() == before
    world.wait_until_bucket_is_empty()


def test_an_offload_that_a_new_leader_abandons_is_begun_again(start_world, mock_bucket):
    world = start_world(mock_bucket, nodes=3)
    tenant = world.tenant()
    tenant.fill()
    before = tenant.points()
    leader = world.cluster.leader_of(tenant.id)
    successor = world.operator(next(node for node in world.nodes if node is not leader))
    handover = {"replica_id": successor.ok("GET", "/cluster/role")["node_id"], "tenant_id": tenant.id}

    def hand_over(method, path):
        if method == "GET" and "?" not in path:  # the object is being verified
            mock_bucket.after = lambda *_: None
            Cluster.wait_until(lambda: successor.post("/cluster/failover", handover).status == 200)
            Cluster.wait_until(lambda: not mock_bucket.objects())

    mock_bucket.after = hand_over
    first = world.operator(leader).ok("POST", f"/hub/tenant/{tenant.id}/offload")
    assert (first["done"], first["collections"][0]["tier"]) == (False, "disk")
    tenant.offload()
    assert tenant.points() == before


def test_one_that_is_due_for_distribution_waits_until_it_has_returned(start_world, mock_bucket):
    world = start_world(mock_bucket, nodes=3)
    idle, active = world.tenant(), world.tenant()
    vectors = idle.fill(sharding={"shard_count": 2})
    active.fill(sharding={"shard_count": 2})
    before = contents(idle.points())
    idle.offload()
    world.operator().ok("POST", "/cluster/groups", {"total": 3})
    Cluster.wait_until(lambda: groups_of(active.client(), "docs"))
    time.sleep(3)  # A node looks for such collections every second.
    assert idle.tier() == "bucket" and not groups_of(idle.client(), "docs")
    # Later, and for the active tenant, a handover to a new leader may interrupt an attempt.
    lines = [line for node in world.nodes for line in node.log_path.read_text().splitlines()]
    assert not [line for line in lines if "spread over groups" in line and idle.id in line]

    def is_distributed():
        # A node that hands its leadership over right after a search leaves the return to the next search.
        assert idle.hits(vectors[4])[0][0] == "4"
        return groups_of(idle.client(), "docs")

    Cluster.wait_until(is_distributed)
    assert contents(idle.points()) == before
