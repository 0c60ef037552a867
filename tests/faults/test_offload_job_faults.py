"""Killing the job runner while a tenant is offloaded or onloaded."""

import functools

from bucket_proxy import BucketProxy
from mock_hub import MockHub
from offload_world import OffloadWorld
from s3_server import S3Server
from tests.faults.test_tenant_job_faults import Killer

NAMES = ("docs", "notes", "mail")


def test_each_move_finishes_and_leaves_no_object(make_node):
    with S3Server() as server, BucketProxy(server) as bucket, MockHub() as hub:
        world, killer = OffloadWorld(make_node, hub, bucket, 1, {}), Killer(0)
        tenant = world.tenant()
        for name in NAMES:
            tenant.fill(name, rows=3000)
        points, usage = [tenant.points(name) for name in NAMES], tenant.usage()
        for _ in killer.rounds():
            for move, tier in (("offload", "bucket"), ("onload", "disk")):
                moved = killer.during(world.node, move, functools.partial(tenant.move, move))
                assert [moved[name]["tier"] for name in NAMES] == [tier] * len(NAMES)
        assert ([tenant.points(name) for name in NAMES], tenant.usage()) == (points, usage)
        world.wait_until_bucket_is_empty()
