"""Nodes that share cluster.join_secret form, grow and heal a cluster without an operator."""

import shutil
import subprocess

import pytest

from cluster_nodes import Cluster
from node import NodeFailed

# Longer than a block of SHA-256, which HMAC treats differently.
SECRET = "a secret that all nodes share " * 3
VARIABLE = "WAGGLE_CLUSTER__JOIN_SECRET"
DOCS = {"name": "docs", "dimension": 2}
POINTS = {"points": [{"id": n, "vector": [n, 1]} for n in range(50)]}


class Unattended(Cluster):
    """Nodes with the same peers and secret, none of them started."""

    def __init__(self, make_node, count, **settings):
        self.make_node, self.settings, self.nodes, self.addresses = make_node, settings, [], []
        self.headers, self.each = None, ()
        for _ in range(count):
            self.add(start=False)
        self.peers = ",".join(self.addresses)
        for node in self.nodes:
            self.configure(node)

    def configure(self, node, secret=SECRET):
        node.settings["cluster.peers"] = self.peers
        node.environment[VARIABLE] = secret
        return node

    def start(self, *nodes):
        for node in nodes:
            node.spawn()
        for node in nodes:
            node.wait_ready(120)

    def form(self):
        self.start(*reversed(self.nodes))
        return self.wait_for_voters()

    def wait_for_voters(self):
        names = sorted(node.settings["cluster.node_id"] for node in self.nodes)
        self.wait_until(lambda: sorted(m["name"] for m in self.voters()) == names)
        assert len(self.members()) == len(names)
        return self

    def wait_for_log(self, node, text):
        self.wait_until(lambda: text in node.log_tail(1000))


def has_identity(node):
    return (node.data_dir / "_node" / "peer.json").exists()


def lose_disk(node):
    node.kill9()
    shutil.rmtree(node.data_dir)


def test_nodes_form_and_grow_a_cluster(make_node):
    cluster = Unattended(make_node, 3).form()
    assert sorted(m["id"] for m in cluster.members()) == ["1", "2", "3"]
    cluster.any().ok("POST", "/collections", DOCS)
    cluster.any().ok("POST", "/collections/docs/points", POINTS)
    cluster.start(cluster.configure(cluster.add(start=False)))
    cluster.wait_for_voters()
    assert len(cluster.points(cluster.nodes[3], "docs")) == 50
    stranger = cluster.configure(cluster.add(start=False), secret=SECRET + "x")
    with pytest.raises(NodeFailed, match=r"cluster\.join_secret"):
        stranger.start()
    assert len(cluster.members()) == 4
    assert not any(SECRET in node.log_tail(1000) for node in cluster.nodes)


def test_a_misconfigured_node_is_refused_before_it_becomes_a_member(make_node, tmp_path):
    cluster = Unattended(make_node, 3).form()
    follower = next(node for node in cluster.nodes if node is not cluster.leader())
    for name in ("one", "other"):
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        files = ["-keyout", tmp_path / f"{name}.key", "-out", tmp_path / f"{name}.crt"]
        subprocess.run([*command, "-subj", "/CN=localhost", *files], check=True, capture_output=True)
    tls = {"enabled": "true", "cert_path": tmp_path / "one.crt", "key_path": tmp_path / "other.key"}
    mistakes = {
        "must authenticate clients the same way": {"auth.enabled": "true"},
        "is n2 at": {"cluster.node_id": "n2"},
        "is n3 at": {"cluster.advertise": cluster.addresses[2]},
        "key values mismatch": {f"server.tls.{key}": value for key, value in tls.items()},
    }
    for message, settings in mistakes.items():
        node = cluster.configure(cluster.add(start=False))
        node.settings |= {"cluster.peers": follower.settings["cluster.listen"], **settings}
        with pytest.raises(NodeFailed, match=message):
            node.start()
        assert len(cluster.members()) == 3
    check = subprocess.run([*node.command(), "--check-config"], env=node.environment, capture_output=True, check=False)
    assert check.returncode == 78
    assert b"key values mismatch" in check.stderr


def test_members_are_listed_during_a_failover(make_node):
    cluster = Unattended(make_node, 3).form()
    cluster.leader().kill9()
    assert len(cluster.members()) == 3


def test_a_single_peer_creates_the_cluster_and_tokens_still_work(make_node):
    cluster = Unattended(make_node, 1).form()
    token = cluster.token()
    cluster.add(token)
    cluster.wait_for_voters()
    with pytest.raises(NodeFailed, match="unknown, used or expired"):
        cluster.add(token)


def test_the_first_node_waits_for_every_peer(make_node):
    cluster = Unattended(make_node, 3)
    first, second, third = cluster.nodes
    first.spawn()
    second.spawn()
    cluster.wait_for_log(first, f"{cluster.addresses[1]}: the node is waiting for {cluster.addresses[0]}")
    cluster.wait_for_log(first, "Connection refused")
    cluster.configure(third, secret=SECRET + "x").spawn()
    cluster.wait_for_log(first, "has another cluster.join_secret")
    assert [node.stop() for node in cluster.nodes] == [0, 0, 0]
    (last_words,) = (event["why"] for event in first.log_events() if event["message"] == "can't start")
    assert all(text in last_words for text in ("cluster.peers", *cluster.addresses))
    assert not any(has_identity(node) for node in cluster.nodes)


def test_nodes_that_disagree_about_the_first_create_no_cluster(make_node):
    cluster = Unattended(make_node, 2)
    cluster.nodes[1].settings["cluster.peers"] = ",".join(reversed(cluster.addresses))
    for node in cluster.nodes:
        node.spawn()
    for node in cluster.nodes:
        cluster.wait_for_log(node, "cluster.peers begins with")
    assert [node.stop() for node in cluster.nodes] == [0, 0]
    assert not any(has_identity(node) for node in cluster.nodes)


def test_a_peer_under_another_name_is_reported(make_node):
    cluster = Unattended(make_node, 2)
    cluster.peers = f"{cluster.addresses[0]},{cluster.addresses[1].replace('127.0.0.1', 'localhost')}"
    for node in cluster.nodes:
        cluster.configure(node).spawn()
    cluster.wait_for_log(cluster.nodes[0], f"the node advertises {cluster.addresses[1]}")
    assert [node.stop() for node in cluster.nodes] == [0, 0]
    assert not any(has_identity(node) for node in cluster.nodes)


def test_the_first_node_rejoins_after_losing_its_disk(make_node):
    cluster = Unattended(make_node, 3).form()
    first, *others = cluster.nodes
    cluster.any().ok("POST", "/collections", DOCS)
    cluster.any().ok("POST", "/collections/docs/points?write_concern=3", POINTS)
    for node in others:
        node.kill9()
    lose_disk(first)
    first.spawn()
    for address in cluster.addresses[1:]:
        cluster.wait_for_log(first, address)
    assert not has_identity(first), "it must not take silence for an empty cluster"
    cluster.start(*others)
    first.wait_ready(120)
    cluster.wait_for_voters()
    assert sorted(m["id"] for m in cluster.members()) == ["2", "3", "4"]
    # The new node votes in every group, so another may fail.
    others[0].stop()
    cluster.wait_until(lambda: first.client().post("/collections/docs/points", POINTS).status == 200)
    assert len(cluster.points(first, "docs")) == 50


@pytest.mark.full
def test_a_running_member_is_not_replaced(make_node):
    cluster = Unattended(make_node, 3).form()
    twin = cluster.configure(cluster.add(start=False))
    twin.settings |= {"cluster.node_id": "n2", "cluster.advertise": cluster.addresses[1]}
    twin.spawn()
    cluster.wait_for_log(twin, "may still be running")
    # Outlasts the time in which a member counts as still starting.
    with pytest.raises(subprocess.TimeoutExpired):
        twin.wait(15)
    assert not has_identity(twin)
    assert sorted(m["id"] for m in cluster.voters()) == ["1", "2", "3"]


@pytest.mark.full
def test_the_last_replica_of_a_group_is_not_given_up(make_node):
    cluster = Unattended(make_node, 3, **{"cluster.replication_factor": 1}).form()
    cluster.rebalance()
    node = cluster.nodes[2]
    number = node.client().ok("GET", "/cluster/role")["node_id"]
    assert any(leader == number for group, leader in cluster.shards().items() if int(group) != 0)
    lose_disk(node)
    node.spawn()
    cluster.wait_for_log(node, f"wagglectl remove {number} --force")
    assert number in [m["id"] for m in cluster.members()]


def test_peers_need_a_token_or_a_secret_of_32_bytes(make_node):
    cluster = Unattended(make_node, 1)
    node = cluster.configure(cluster.nodes[0], secret="short")
    with pytest.raises(NodeFailed, match="at least 32 bytes"):
        node.start()
    del node.environment[VARIABLE]
    with pytest.raises(NodeFailed, match=r"needs cluster\.join_token_file, or a valid cluster\.join_secret"):
        node.start()
