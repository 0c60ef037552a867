"""Nodes on machines of their own, whose cables are pulled: the same promises as on one machine."""
import time

import pytest

from test_failure import check, write_meanwhile, write_much


def test_pulled_cables(make_cluster, machines):
    cluster = make_cluster(machines=machines)
    assert sorted(m["address"] for m in cluster.members()) == [m.address for m in machines]
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})

    def pull_cables():
        for _ in range(3):
            time.sleep(0.3)
            leader = cluster.leader()
            leader.machine.pull_cable()
            others = [n for n in cluster.nodes if n is not leader]
            cluster.wait_until(lambda others=others: any(cluster.role(n) == "leader" for n in others))
            alone = leader.client(timeout=20)
            assert alone.get("/collections/docs").code == "NO_QUORUM"
            assert alone.get("/collections/docs?consistency=eventual").status == 200
            leader.machine.plug_in()
            time.sleep(0.3)

    check(cluster, write_meanwhile(cluster, pull_cables))


def test_a_leader_that_is_heard_and_hears_nothing(make_cluster, machines):
    cluster = make_cluster(machines=machines)
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})

    def block_one_way():
        time.sleep(0.3)
        leader = cluster.leader()
        others = [n for n in cluster.nodes if n is not leader]
        for node in others:
            node.machine.is_deaf_to(leader.machine)
        cluster.wait_until(lambda: any(cluster.role(n) == "leader" for n in others))
        for node in others:
            node.machine.is_deaf_to(leader.machine, False)

    check(cluster, write_meanwhile(cluster, block_one_way))


@pytest.mark.full
def test_a_copy_of_the_state_outlives_a_line_that_breaks(make_cluster, machines):
    cluster = make_cluster(2, machines=machines[:2], **{"cluster.copy_mb_per_second": "12"})
    client = cluster.any()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    write_much(client, range(110))
    third = cluster.add(cluster.token(), start=False, machine=machines[2])
    third.spawn()
    said = lambda text: sum(text in e["message"] for e in third.log_events())  # noqa: E731
    cluster.wait_until(lambda: said("copying the state"))
    time.sleep(1)
    third.machine.pull_cable()
    time.sleep(2)
    third.machine.plug_in()
    third.wait_ready()
    assert third.logged("the copied state has taken the place of the old one")
    assert said("copying the state") == 1 and said("the copied state has taken the place of the old one") == 1
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    assert len(cluster.points(third, "docs", "eventual")) == 110
