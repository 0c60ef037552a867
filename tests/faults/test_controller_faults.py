"""The cluster controller is killed under write load: its work finishes, and no write is lost or billed twice."""

import random
import time

import pytest

from faults import inject
from spread_collections import metric
from test_placement import Writers, is_even, on_two_of_three, replicas
from test_tenant_moves import assert_alike, begin, ended, everywhere, home, moves_counted
from test_tenants_together import FAST

COMPARED = {"cluster.compare_after_seconds": "2"}


def kill_controller(cluster, node):
    """Waits for the previous restart first."""
    cluster.wait_until(lambda: inject(node, "kill cluster_controller") == 1)


def kill_controllers_until(cluster, finished):
    """The pauses grow, so that a slow machine also makes progress."""
    for attempt in range(1, 60):
        for node in cluster.nodes:
            kill_controller(cluster, node)
        if finished():
            return
        time.sleep(0.1 * attempt)
    pytest.fail("the controllers did not finish")


def failures(cluster, service):
    return metric(cluster, f'waggle_task_failures_total{{service="{service}"}}')


def assert_billed_once(world, writers):
    def billed():
        totals = {name: world.hub.control("GET", f"/usage/{user}")["totals"] for name, user in world.users.items()}
        return {name: total.get("vectors_inserted", 0) for name, total in totals.items()}

    world.cluster.wait_until(lambda: sum(billed().values()) >= sum(writers.acked.values()))
    for node in world.cluster.nodes:
        assert node.stop() == 0
    assert billed() == writers.acked


@pytest.mark.parametrize("moves", [2, pytest.param(40, marks=pytest.mark.full)])
def test_a_move_finishes_at_whichever_step_the_controller_is_killed(company, moves):
    world = everywhere(company)
    cluster, user, rng = world.cluster, world.users["acme"], random.Random(1)
    with Writers(world, cluster.nodes) as writers:
        for _ in range(moves):
            leader, before = cluster.leader(), home(cluster, user)[0]
            job = begin(cluster, user)
            # A new controller continues at once, and a step takes about a millisecond.
            for _ in range(4):
                kill_controller(cluster, leader)
                time.sleep(rng.uniform(0, 0.02))
            done = ended(cluster, job)
            assert done["state"] == "completed" and before != home(cluster, user)[0] == done["shard_id"], done
            time.sleep(0.3)  # or the supervisor would see a crash loop, and back off
    assert not writers.failed, writers.failed[:3]
    writers.check()
    cluster.wait_until(lambda: moves_counted(cluster, "completed") == moves)
    assert failures(cluster, "cluster_controller") >= moves
    assert_billed_once(world, writers)


@pytest.mark.full
def test_a_move_to_other_nodes_a_join_and_a_drain_finish_while_every_controller_is_killed(company):
    world = on_two_of_three(company, **FAST, **COMPARED)
    cluster, operator, placed = world.cluster, world.cluster.any(), replicas(world.cluster)
    with Writers(world, list(cluster.nodes)) as writers:
        job = begin(cluster, world.users["acme"])
        kill_controllers_until(cluster, lambda: operator.ok("GET", f"/cluster/migrations/{job}")["state"] != "running")
        assert ended(cluster, job)["state"] == "completed"
        kill_controllers_until(cluster, lambda: replicas(cluster) == placed)

        leader = cluster.leader()
        late = cluster.add(cluster.token(), start=False)
        late.spawn()
        cluster.wait_until(lambda: len(cluster.members()) == 4)
        kill_controller(cluster, leader)
        late.wait_ready()
        kill_controllers_until(cluster, lambda: len(cluster.voters()) == 4)

        operator.ok("POST", "/cluster/rebalance")
        kill_controllers_until(
            cluster, lambda: operator.ok("GET", "/cluster/rebalance/status")["status"] == "completed"
        )
        assert is_even(cluster)

        kill_controllers_until(cluster, lambda: operator.ok("POST", "/cluster/nodes/3/drain")["status"] == "removable")
    assert not writers.failed, writers.failed[:3]
    writers.check()
    assert_alike(cluster)
    assert_billed_once(world, writers)


@pytest.mark.full
def test_a_snapshot_transfer_that_throws_is_restarted(company):
    world = everywhere(company, **COMPARED)
    cluster, operator = world.cluster, world.cluster.any()
    shard = next(shard for shard, leader in cluster.shards().items() if shard != "0" and leader != "3")
    with Writers(world, cluster.nodes[:2]) as writers:
        assert inject(cluster.nodes[2], "throw state_copy") == 1
        begun = operator.post("/cluster/replicas/3/resync", {"shard_id": shard})
        assert ended(cluster, begun.json()["job_id"])["state"] == "completed"
    assert failures(cluster, "state_copy") == 1
    assert sum(event["message"] == "copying the state anew" for event in cluster.nodes[2].log_events()) == 2
    writers.check()
    assert_alike(cluster)
