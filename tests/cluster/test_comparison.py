"""Replicas that should be alike are compared; one that is not is named, and an operator has it copy the state anew."""
import subprocess
import time

import pytest

from mock_hub import bearer
from node import built
from test_placement import SHARDS, Writers, ctl
from test_shards import spread


def spoil(node):
    """The node's copy says something else than it was told."""
    told = subprocess.run([str(built("tests/support/spoil-state")), str(node.data_dir), "right", "wrong"], capture_output=True, text=True, check=True)
    assert int(told.stdout) > 0


def lines(cluster):
    return cluster.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]


def payload(client):
    answer = client.get("/collections/docs/vectors/1?consistency=eventual")
    return answer.json()["payload"]["text"] if answer.status == 200 else None


@pytest.mark.parametrize("led", [False, True])
def test_a_replica_that_differs_is_named_and_mended(company, led):
    world = company(**{"cluster.compare_after_seconds": "2", "cluster.groups": SHARDS})
    spread(world, 4)
    cluster = world.cluster
    name, user = next((name, user) for name, user in world.users.items() if "0" not in cluster.shards(user))
    client = world.client(name)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for text in ("older", "right"):  # what was overwritten is remembered in another way by who has built files
        points = [{"id": n, "vector": [1, n], "payload": {"text": text}} for n in range(1, 1500)]
        client.ok("POST", "/collections/docs/points", {"points": points})
    shard = next(iter(cluster.shards(user)))

    def compared_since(before):
        mine = [line for line in lines(cluster) if line["shard_id"] == shard]
        return all(line["compared_at"] and line["compared_at"] > before for line in mine) and mine
    cluster.wait_until(lambda: compared_since(""))
    assert not any(line["differs"] for line in lines(cluster))

    bad = cluster.leader_of(user)
    if not led:
        bad = next(n for n in cluster.nodes if n is not bad)
    mine = lambda: bad.client(headers=bearer(world.keys[name]))
    cluster.wait_until(lambda: payload(mine()) == "right")
    number = next(m["id"] for m in cluster.members() if m["name"] == bad.settings["cluster.node_id"])
    bad.stop()
    spoil(bad)
    bad.start()
    if led:
        cluster.wait_until(lambda: cluster.any().post(f"/cluster/tenants/{user}/move", {"to": str(number), "with_shard": True}).status == 202)
        cluster.wait_until(lambda: cluster.leader_of(user) is bad)
    cluster.wait_until(lambda: [line["node_id"] for line in lines(cluster) if line["differs"]] == [str(number)])
    assert payload(mine()) == "wrong"
    assert cluster.any().post(f"/cluster/replicas/{number}/resync", {"shard_id": shard}).status == 202
    cluster.wait_until(lambda: payload(mine()) == "right")
    cluster.wait_until(lambda: not any(line["differs"] for line in lines(cluster)))
    # Nothing is lost, and the node goes on with the others.
    world.client(name).ok("POST", "/collections/docs/points", {"points": [{"id": 2000, "vector": [1, 1], "payload": {"text": "later"}}]})
    cluster.wait_until(lambda: mine().get("/collections/docs/vectors/2000?consistency=eventual").status == 200)


def test_writes_that_the_copy_of_their_leader_interrupts_are_told_to_come_again(company):
    world = company(**{"cluster.groups": SHARDS})
    cluster, begun = world.cluster, 0
    cluster.wait_until(lambda: len(cluster.shards()) == int(SHARDS))
    user = next(u for u in (world.hub.user(f"user{n}") for n in range(100)) if set(cluster.shards(u)) - {"0"})  # for a copy of shard 0 a node restarts
    world.keys = {"writer": world.hub.key(user, "ADMIN")}
    world.client("writer").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    with Writers(world, cluster.nodes) as writers:
        for _ in range(8):
            for shard, leader in cluster.shards(user).items():
                begun += cluster.any().post(f"/cluster/replicas/{leader}/resync", {"shard_id": shard}).status == 202
            time.sleep(1)
        so_far = writers.acked["writer"]
        cluster.wait_until(lambda: writers.acked["writer"] > so_far + 10)  # the last one is not in doubt
    assert begun > 0 and {answer.status for _, answer in writers.failed} <= {503}, writers.failed[:3]
    writers.check()


def test_an_operator_has_a_node_copy_its_state_anew(make_cluster):
    cluster = make_cluster(**{"cluster.compare_after_seconds": "0"})
    client = cluster.leader().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1], "payload": {"text": "right"}}]})
    cluster.all_agree("docs")
    bad = next(n for n in cluster.nodes if n is not cluster.leader())
    number = next(m["id"] for m in cluster.members() if m["name"] == bad.settings["cluster.node_id"])
    bad.stop()
    spoil(bad)
    bad.start()
    cluster.wait_until(lambda: cluster.role(bad) == "follower")
    assert payload(bad.client()) == "wrong"
    operator = cluster.leader().client()
    assert operator.post(f"/cluster/replicas/{number}/resync", {"shard_id": "77"}).code == "VALIDATION_ERROR"
    assert operator.post("/cluster/replicas/9/resync").code == "NODE_NOT_FOUND"
    assert operator.get("/cluster/migrations/resync-9").code == "JOB_NOT_FOUND"
    # Refused as long as the node, which has just started, doesn't know who leads each shard.
    cluster.wait_until(lambda: "has rebuilt its replicas" in ctl(cluster.leader(), "resync", number).stdout)
    cluster.wait_until(lambda: payload(bad.client()) == "right")
    operator.ok("POST", "/collections/docs/points", {"points": [{"id": 2, "vector": [1, 1], "payload": {"text": "later"}}]})
    cluster.all_agree("docs")
