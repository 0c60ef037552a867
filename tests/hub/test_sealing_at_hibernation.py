"""Hibernation seals the shards that are worth a file."""

import pytest

from cluster_nodes import Cluster
from test_encryption import Place
from unsaved_points import BUILDS, SEALED, Unsaved, files, metric


def fill(world):
    client = world.client("acme")
    collections = Unsaved(client, "tiny"), Unsaved(client, "small", note_bytes=2000)
    for one in collections:
        one.write(range(1100))
        one.check()
    return collections


def hibernate(world):
    operator = world.service()
    Cluster.wait_until(lambda: operator.post(f"/hub/tenant/{world.users['acme']}/hibernate").status == 200)


@pytest.mark.parametrize("encrypted", [False, True])
def test_one_file_however_often_the_tenant_hibernates(start_world, tmp_path, encrypted):
    world = Place(start_world, tmp_path).world if encrypted else start_world()
    collections = fill(world)
    for n in range(3):
        hibernate(world)
        assert metric(world.service(), BUILDS) == len(files(world.node)) == 1
        for one in collections:
            one.write([n])
            one.check()
    Cluster.wait_until(lambda: metric(world.service(), SEALED) == 1097)


def test_a_seal_that_fails_keeps_no_tenant_loaded(world):
    (world.node.data_dir / world.users["acme"]).touch()  # in the place of the segments' directory
    collections = fill(world)
    hibernate(world)
    assert world.node.logged("a segment could not be built")
    for one in collections:
        one.check()
