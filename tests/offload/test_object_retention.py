"""An object stays in the bucket for as long as anybody may need it."""

import shutil
import time

from bucket_proxy import LEASE
from cluster_nodes import Cluster
from node import REPOSITORY
from offload_world import when_served
from operator_commands import wagglectl

DEFAULT_RETENTION = {"offload.retention_seconds": None}
SWEEPS_SECONDS = 3


def test_the_survivor_of_a_cluster_finds_what_the_others_had_onloaded(start_world, mock_bucket):
    world = start_world(mock_bucket, nodes=3, **DEFAULT_RETENTION)
    tenant = world.tenant()
    vectors = tenant.fill()
    before = tenant.points()
    tenant.offload()
    leader = world.cluster.leader_of(tenant.id)
    survivor = next(node for node in world.nodes if node is not leader)
    stale = tenant.client(survivor, **{"X-Waggle-Consistency": "eventual"})

    def reads_the_object():
        mock_bucket.requests.clear()
        return tenant.search(vectors[4], client=stale).status == 200 and mock_bucket.requests

    Cluster.wait_until(reads_the_object)
    survivor.kill9()
    assert when_served(lambda: tenant.search(vectors[4])).status == 200
    when_served(lambda: tenant.act("onload"))
    time.sleep(SWEEPS_SECONDS)
    for node in world.nodes:
        node.kill9()
    assert wagglectl(survivor, "", "recover", "--data-dir", str(survivor.data_dir)).returncode == 0
    survivor.start()
    assert when_served(lambda: tenant.search(vectors[4])).status == 200
    assert tenant.points() == before


def test_a_copy_of_the_data_directory_leaves_the_object_to_the_original(start_world, mock_bucket, make_node):
    retention = 4
    world = start_world(mock_bucket, **{"offload.retention_seconds": retention})
    tenant, original = world.tenant(), world.node
    vectors = tenant.fill()
    before = tenant.points()
    tenant.offload()
    original.stop()
    copy = make_node(settings=original.settings, environment=original.environment)
    shutil.copytree(original.data_dir, copy.data_dir, dirs_exist_ok=True)
    original.start()
    copy.start()
    assert tenant.hits(vectors[4], client=tenant.client(copy))[0][0] == "4"
    tiers = f"/hub/tenant/{tenant.id}/tiers"
    Cluster.wait_until(lambda: world.operator(copy).ok("GET", tiers)["collections"][0]["tier"] == "disk")
    time.sleep(retention + SWEEPS_SECONDS)
    assert tenant.tier() == "bucket" and tenant.points() == before
    world.wait_until_bucket_is_empty()


def test_the_format_of_a_lease(world):
    tenant, files = world.tenant(), world.bucket.server.objects
    tenant.fill()
    tenant.offload()
    (name,) = world.bucket.objects()
    Cluster.wait_until(lambda: name + LEASE in files)
    assert abs(int(files[name + LEASE]) / 1000 - time.time()) < 60
    world.node.settings["offload.retention_seconds"] = 3600
    world.node.restart()
    tenant.move("onload")
    world.node.settings["offload.retention_seconds"] = 1
    for lease in (b"v2", (REPOSITORY / "tests/golden/offload_lease_v1.txt").read_bytes()):
        files[name + LEASE] = lease
        world.node.restart()
        time.sleep(SWEEPS_SECONDS)
        assert name in files


def test_an_erasure_does_not_wait_for_the_retention(start_world, mock_bucket):
    world = start_world(mock_bucket, **DEFAULT_RETENTION)
    served, during_outage = world.tenant(), world.tenant()
    for tenant in (served, during_outage):
        tenant.fill()
        tenant.offload()
        tenant.move("onload")
        tenant.offload()
    time.sleep(SWEEPS_SECONDS)
    assert len(mock_bucket.objects()) == 4
    world.operator().ok("POST", "/hub/tenant/cleanup", {"tenant_id": served.id, "confirm": True})
    assert {name.split("/")[2] for name in mock_bucket.files()} == {during_outage.id}
    mock_bucket.fault = "error"
    world.operator().ok("POST", "/hub/tenant/cleanup", {"tenant_id": during_outage.id, "confirm": True})
    mock_bucket.fault = None
    world.wait_until_bucket_is_empty()
