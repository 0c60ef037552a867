"""`tenancy.encryption` where several nodes are one database: each has keys of its own, and an erased tenant's go on all of them."""
import os
import secrets
import shutil
import subprocess

import pytest

from client import Disconnected
from mock_hub import bearer
from node import NodeFailed, built
from traces import check, found, leave


def encrypted(tmp_path):
    file = tmp_path / "operator.key"
    file.write_text(secrets.token_hex(32) + "\n")
    file.chmod(0o600)
    return {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": str(file)}


def keys(world, name):
    """The tenant's key as each node has it; none: it has none."""
    files = [node.data_dir / world.users[name] / "data.key" for node in world.cluster.nodes]
    return [file.read_bytes() if file.exists() else None for file in files]


def shown_everywhere(world, name, mark):
    """Each node's own copy can be read."""
    for node in world.cluster.nodes:
        client = node.client(headers=bearer(world.keys[name]))
        world.cluster.wait_until(lambda client=client: client.get(f"/collections/docs/vectors/id-{mark}-last?consistency=eventual").status == 200)


@pytest.mark.parametrize("groups", [1, 4])
def test_no_node_has_anything_in_clear(company, tmp_path, groups):
    world = company(**encrypted(tmp_path), **{"cluster.groups": groups})
    mark = secrets.token_hex(8)
    leave(world.client("acme"), mark)
    shown_everywhere(world, "acme", mark)
    nodes = world.cluster.nodes
    assert [found(node.data_dir, mark) for node in nodes] == [set()] * 3
    assert None not in keys(world, "acme") and len(set(keys(world, "acme"))) == 3
    cards = [(node.data_dir / "_node" / "peer.json").read_bytes() for node in nodes]
    assert all(card.startswith(b"sealed ") and b"PRIVATE KEY" not in card for card in cards)
    for node in nodes:
        node.kill9()
    assert [found(node.data_dir, mark) for node in nodes] == [set()] * 3
    for node in nodes:
        node.spawn()
    for node in nodes:
        node.wait_ready()
    check(world.client("acme"), mark)
    shown_everywhere(world, "acme", mark)


def test_an_erased_tenants_keys_go_on_every_node(company, tmp_path):
    world = company(**encrypted(tmp_path))
    leave(world.client("acme"), "old")
    leave(world.client("birch"), "kept")
    shown_everywhere(world, "acme", "old")
    before, others = keys(world, "acme"), keys(world, "birch")
    operator = world.service()
    told = operator.ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    assert told["erase_mode"] == "crypto_shred"
    leave(world.client("acme"), "new")  # at once: the others may not have heard of the erasure yet
    shown_everywhere(world, "acme", "new")
    after = keys(world, "acme")
    assert None not in after and not set(after) & set(before)
    assert keys(world, "birch") == others
    for node in world.cluster.nodes:
        node.restart()
    check(world.client("acme"), "new")
    check(world.client("birch"), "kept")
    operator = world.service()
    operator.ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    world.cluster.wait_until(lambda: keys(world, "acme") == [None] * 3)
    assert keys(world, "birch") == others


@pytest.mark.parametrize("groups", [1, 4])
def test_a_state_that_is_copied_comes_under_keys_of_its_own(company, tmp_path, groups):
    """A node in clear and two encrypted ones are one cluster, so encryption comes to a running one node by node."""
    world = company(**{"cluster.groups": groups})
    cluster = world.cluster
    mark = secrets.token_hex(8)  # a short one also occurs in ciphertext, by chance
    leave(world.client("acme"), mark)
    shown_everywhere(world, "acme", mark)
    for _ in range(2):
        cluster.rebalance()
        leader = cluster.leader()
        gone = next(n for n in cluster.nodes if n is not leader and "tenancy.encryption.enabled" not in n.settings)
        number = next(m["id"] for m in cluster.members() if m["name"] == gone.settings["cluster.node_id"])
        gone.stop()
        gone.settings |= encrypted(tmp_path)
        with pytest.raises(NodeFailed, match="is not encrypted"):
            gone.start()
        cluster.wait_until(lambda: leader.client(headers=cluster.headers).delete(f"/cluster/nodes/{number}").status == 200)
        shutil.rmtree(gone.data_dir)
        token = gone.directory / "token"
        token.write_text(cluster.token())
        token.chmod(0o600)
        gone.settings |= {"cluster.peers": cluster.addresses[cluster.nodes.index(leader)], "cluster.join_token_file": token}
        gone.start()
        cluster.wait_until(lambda: len(cluster.voters()) == 3)
    shown_everywhere(world, "acme", mark)
    (clear,) = (node for node in cluster.nodes if "tenancy.encryption.enabled" not in node.settings)
    assert [found(node.data_dir, mark) for node in cluster.nodes if node is not clear] == [set(), set()]
    assert found(clear.data_dir, mark)
    check(world.client("acme"), mark)


@pytest.mark.full
def test_a_damaged_key_is_mended_from_the_others(company, tmp_path):
    world = company(**encrypted(tmp_path), **{"cluster.groups": 4})
    cluster = world.cluster
    for name in ("acme", "birch"):
        leave(world.client(name), name)
    hurt, well = sorted(("acme", "birch"), key=lambda name: "0" in cluster.shards(world.users[name]))
    shown_everywhere(world, hurt, hurt)
    bad = next(n for n in cluster.nodes if n not in (cluster.leader(), cluster.leader_of(world.users[hurt])))
    number = next(m["id"] for m in cluster.members() if m["name"] == bad.settings["cluster.node_id"])
    bad.stop()
    key = bad.data_dir / world.users[hurt] / "data.key"
    for file in key.parent.glob("data.key*"):
        file.write_text("nonsense")
    bad.start()

    def own(id):
        try:
            return bad.client(headers=bearer(world.keys[hurt])).get(f"/collections/docs/vectors/{id}?consistency=eventual").status
        except Disconnected:  # shard 0 is exchanged while it starts again
            return None
    assert own(f"id-{hurt}-last") >= 500
    world.client(hurt).ok("POST", "/collections/docs/points", {"points": [{"id": "later", "vector": [1, 2, 3, 4]}]})
    check(world.client(well), well)
    shard = next(iter(cluster.shards(world.users[hurt])))
    cluster.wait_until(lambda: cluster.leader().client(headers=cluster.headers).post(f"/cluster/replicas/{number}/resync", {"shard_id": shard}).status == 202)

    def is_mended():
        try:
            return key.read_bytes() != b"nonsense"
        except FileNotFoundError:  # the folder is being exchanged
            return False
    cluster.wait_until(is_mended)  # a read may succeed before that, and the next one fail
    cluster.wait_until(lambda: own("later") == 200)
    assert own(f"id-{hurt}-last") == 200


def test_one_of_three_goes_on_alone(company, tmp_path):
    settings = encrypted(tmp_path)
    world = company(**settings)
    cluster = world.cluster
    leave(world.client("acme"), "r")
    shown_everywhere(world, "acme", "r")
    left = cluster.nodes[1]
    for node in cluster.nodes:
        node.kill9()
    recover = [str(built("tools/wagglectl/wagglectl")), "--yes", "recover", "--data-dir", str(left.data_dir)]
    assert "is encrypted" in subprocess.run(recover, capture_output=True, text=True).stderr
    key = {"WAGGLE_TENANCY__ENCRYPTION__KEY_FILE": settings["tenancy.encryption.key_file"]}
    done = subprocess.run(recover, capture_output=True, text=True, env={**os.environ, **key})
    assert done.returncode == 0, done.stderr
    cluster.nodes = [left]
    left.start()
    world.node = left
    check(world.client("acme"), "r")


def test_each_node_takes_its_own_operators_key(company, tmp_path):
    """The one that is asked, whichever leads."""
    world = company(**encrypted(tmp_path))
    leave(world.client("acme"), "k")
    ids = set()
    for node in world.cluster.nodes:
        operator = node.client(headers=world.cluster.headers)
        before = operator.ok("GET", "/cluster/encryption")["key_id"]
        file = tmp_path / "operator.key"
        file.write_text(secrets.token_hex(32) + "\n")
        told = operator.ok("POST", "/cluster/encryption/rotate", {})
        assert told["previous_key_id"] == before != told["key_id"] == operator.ok("GET", "/cluster/encryption")["key_id"]
        ids.add(told["key_id"])
        node.restart()
    assert len(ids) == 3
