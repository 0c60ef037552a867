"""An erased tenant leaves every node's disk, whatever happens to the nodes meanwhile."""
import concurrent.futures
import glob
import secrets
import shutil
import time

import pytest

from mock_hub import bearer
from test_shards import SHARDS, spread
from traces import check, found, leave


def on_every_node(world, mark):
    """Written, and in each node's memory, too."""
    leave(world.client("acme"), mark)
    for node in world.cluster.nodes:
        client = node.client(headers=bearer(world.keys["acme"]))
        world.cluster.wait_until(lambda client=client: client.get(f"/collections/docs/vectors/id-{mark}-last?consistency=eventual").status == 200)
        client.ok("POST", "/collections/docs/search?consistency=eventual", {"vector": [1, 2, 3, 4]})


def erase(world, delete_backups=True):
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True, "delete_backups": delete_backups})


def traces(world, mark):
    return [(what, path) for node in world.cluster.nodes for what, path in found(node.data_dir, mark) if what != "vector"]


@pytest.mark.parametrize("groups", [1, 4])
@pytest.mark.parametrize("comes_back", [False, True])
def test_nodes_that_restart_right_after_it_keep_nothing(company, groups, comes_back):
    world = company(**{"cluster.groups": groups})
    cluster, mark = world.cluster, secrets.token_hex(8)
    on_every_node(world, mark)
    assert all(found(node.data_dir, mark) for node in cluster.nodes)
    erase(world)
    if comes_back:
        on_every_node(world, "new")
    for node in cluster.nodes:
        node.restart()
    cluster.wait_until(lambda: not traces(world, mark))
    if comes_back:
        check(world.client("acme"), "new")


def test_a_node_that_is_away_right_after_it_needs_no_copy_of_the_state(company):
    """The others forget their logs up to the erasure, not what was written since."""
    world = company(**{"cluster.groups": 1})
    cluster = world.cluster
    on_every_node(world, "old")
    erase(world)
    away = cluster.leader()
    away.stop()
    world.node = cluster.leader()
    leave(world.client("birch"), "later")
    cluster.wait_until(lambda: not traces(world, "old"))
    client = away.start().client(headers=bearer(world.keys["birch"]))
    cluster.wait_until(lambda: client.get("/collections/docs/vectors/id-later-last?consistency=eventual").status == 200)
    assert not [event for event in away.log_events() if "copying the state" in event["message"]]


@pytest.mark.parametrize("delete_backups", [False, True])
def test_a_node_that_was_down_does_with_backups_what_the_others_did(company, delete_backups):
    world = company(**{"cluster.groups": 1})
    cluster = world.cluster
    on_every_node(world, "old")

    def files(node):
        return list(node.data_dir.rglob("*.backup.gz"))
    world.node = cluster.leader()
    cluster.wait_until(lambda: sum(bool(files(node)) for node in cluster.nodes) == 2)
    away = next(node for node in cluster.nodes if files(node) and node is not world.node)
    away.stop()
    user = world.users["acme"]
    exported = world.service().ok("POST", f"/hub/tenant/{user}/migrate", {"migration_type": "export"})
    exports = [node.data_dir / "_node" / "exports" / user for node in (world.node, away)]
    assert exported["success"]
    shutil.copytree(*exports)  # as if it had led the tenant during an export
    erase(world, delete_backups)
    assert exports[0].exists() != delete_backups
    away.start()
    cluster.wait_until(lambda: list(away.data_dir.glob("_node/erased/*")))
    assert bool(files(away)) != delete_backups
    assert exports[1].exists() != delete_backups
    assert not found(away.data_dir, "old")


def test_a_leader_that_stood_still_does_not_erase_what_came_afterwards(company):
    world = company(**{"cluster.groups": SHARDS})
    cluster = world.cluster
    spread(world)
    world.node = cluster.leader()
    name, user = next((name, user) for name, user in world.users.items() if cluster.leader_of(user) is not world.node)
    leave(world.client(name), "old")
    stands = cluster.leader_of(user)
    # A key of the tenant is refused by the node that it is shown to.
    there = stands.client(headers=bearer(world.keys[name]))
    wish = {"tenant_id": user, "confirm": True, "delete_backups": True}
    with concurrent.futures.ThreadPoolExecutor() as threads:
        erased = threads.submit(cluster.wait_until, lambda: world.service().post("/hub/tenant/cleanup", wish, headers={"X-Waggle-Request-Id": "once"}).status == 200)
        while there.get("/collections/docs").status == 200:
            pass
        # The first thing that it deletes. Path.rglob would fail at a folder that goes while it looks.
        while glob.glob(f"{stands.data_dir}/**/*.backup.gz", recursive=True) and not erased.done():
            pass
        stands.freeze()
        try:
            erased.result()
            cluster.wait_until(lambda: world.client(name).get("/collections").status == 200)
            world.client(name).ok("PUT", "/collections/new/points", {"points": [{"id": 1, "vector": [1, 2]}]})
        finally:
            stands.thaw()
    cluster.wait_until(lambda: list(stands.data_dir.glob("_node/erased/*")))
    time.sleep(2)
    cluster.wait_until(lambda: there.get("/collections/new/vectors/1?consistency=eventual").status == 200)
    assert world.client(name).ok("GET", "/collections/new")["vector_count"] == 1
    assert sum(event["message"] == "a tenant was erased" for node in cluster.nodes for event in node.log_events()) <= 1
