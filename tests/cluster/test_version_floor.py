"""This release runs only beside a finalized predecessor. Older data opens once all nodes are stopped."""

import contextlib
import hashlib
import hmac
import http.client
import http.server
import json
import ssl
import subprocess
import threading
from pathlib import Path

import pytest

from cluster_nodes import Cluster
from earlier_release import BEFORE, PREVIOUS_RELEASE, mark_unfinalized, needs_earlier_release, needs_previous_release
from node import Node, NodeFailed, built
from ports import free_port
from restore_points import RECOVERY, await_window, moment, restored, window
from spread_collections import groups_of, make_spread, points_of
from test_company import tls_of
from test_tenant_moves import assert_alike

WAY_OUT = "upgrade all nodes to 0.3.0 and run `wagglectl upgrade finalize`, or stop all nodes and start them all on"
MODE = "auth.enabled=false cluster.enabled=false HiveHub=false"


def call(address, tls, name, body="", headers=None):
    """One call to a node's inter-node listener."""
    with contextlib.closing(http.client.HTTPSConnection(address, context=tls, timeout=20)) as connection:
        connection.request("POST", "/", body, {"X-Waggle-Peer-Call": name, "X-Waggle-Mode": MODE, **(headers or {})})
        answer = connection.getresponse()
        return answer.status, answer.read().decode(errors="replace")


class OldPeer:
    """A mock of a node of release 0.2.0, which does not know the call `version`. It records the calls that it gets."""

    def __init__(self, directory):
        self.pem, self.port, self.calls = directory / "old_peer.pem", free_port(), []
        make_key = ["openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"]
        self.key = subprocess.check_output(make_key, text=True)

    def join(self, cluster):
        def sign(key, text):
            return hmac.new(key.encode(), text.encode(), "sha256").hexdigest()

        token, card = cluster.token(), json.loads((cluster.nodes[0].data_dir / "_node/peer.json").read_text())
        request = {
            "token_digest": hashlib.sha256(token.encode()).hexdigest(),
            "name": "old",
            "address": f"127.0.0.1:{self.port}",
            "version": "0.1.0",
            "public_key": subprocess.check_output(["openssl", "pkey", "-pubout"], input=self.key, text=True),
            "shown": hashlib.sha256(ssl.PEM_cert_to_DER_cert(card["certificates"])).hexdigest(),
            "speaks": 17,
        }
        body = json.dumps(request)
        proof = {"X-Waggle-Join-Proof": sign(sign(token, "join"), "request\n" + body)}
        status, answer = call(cluster.addresses[0], tls_of(None, None), "join", body, proof)
        if status == 200:
            self.pem.write_text(self.key + json.loads(answer)["card"]["certificates"])
        return status, answer

    def ask(self, address, name):
        tls = tls_of(None, None)
        tls.load_cert_chain(self.pem)
        return call(address, tls, name)

    @contextlib.contextmanager
    def running(self):
        calls = self.calls

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                calls.append(self.headers["X-Waggle-Peer-Call"])
                self.send_error(404)

            def log_message(self, *_):
                pass

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.pem)
        with http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler) as server:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever).start()
            try:
                yield
            finally:
                server.shutdown()


@pytest.fixture
def old_cluster(make_cluster, tmp_path):
    """Three nodes that write the formats of a release before 0.3.0."""
    mark_unfinalized(tmp_path / "founder/data")
    old = {"program": Path(BEFORE)}
    settings = {"cluster.groups": 3, "cluster.compare_after_seconds": 2}
    cluster = make_cluster(each=[old | {"directory": tmp_path / "founder"}, old, old], **settings)
    make_spread(cluster, cluster.any())
    write(cluster.any(), range(200))
    return cluster


def write(client, ids):
    points = [{"id": n, "vector": [n, 1], "payload": {"n": n}} for n in ids]
    Cluster.wait_until(lambda: client.post("/collections/docs/points", {"points": points}).status == 200)


def files_of(node):
    return {path: path.read_bytes() for path in node.data_dir.rglob("*") if path.is_file()}


def start_all(cluster, program):
    for node in cluster.nodes:
        node.program = program
        node.spawn()
    for node in cluster.nodes:
        node.wait_ready()


def crash_all(cluster):
    for node in cluster.nodes:
        node.kill9()


def status_of(cluster):
    return cluster.any().ok("GET", "/cluster/upgrade")


def test_an_older_node_cannot_join(make_cluster, tmp_path):
    cluster = make_cluster(1)
    status, answer = OldPeer(tmp_path).join(cluster)
    assert status == 403 and WAY_OUT in answer
    assert len(cluster.members()) == 1


@needs_earlier_release
@pytest.mark.parametrize("number", [0, 2], ids=["founder", "joined"])
def test_a_node_beside_older_ones_refuses_to_start_and_changes_no_file(old_cluster, number):
    node = old_cluster.nodes[number]
    node.kill9()
    (node.data_dir / "_node/known_peers.json").unlink(missing_ok=True)  # Releases before 0.3.0 have none.
    before, node.program = files_of(node), Node.program
    with pytest.raises(NodeFailed, match=WAY_OUT):
        node.start()
    assert files_of(node) == before
    node.program = Path(BEFORE)
    write(node.start().client(), [200])
    assert len(old_cluster.all_agree("docs")) == 201


@needs_previous_release
def test_finalizing_the_previous_release_is_a_way_out(old_cluster):
    old_cluster.wait_until(lambda: old_cluster.any().post("/cluster/upgrade/finalize").status == 200)
    node = old_cluster.nodes[2]
    old_cluster.wait_until(lambda: node.client().ok("GET", "/cluster/upgrade")["state"] == "finalized")
    assert node.stop() == 0
    mark_unfinalized(node.data_dir)  # The file follows the record a second later.
    node.program = Node.program
    write(node.start().client(), [200])
    assert node.client().ok("GET", "/cluster/upgrade")["state"] == "mixed"


@needs_previous_release
def test_a_new_node_does_not_join_an_unfinalized_cluster(old_cluster):
    with pytest.raises(NodeFailed, match=f"wagglectl remove 4.*{WAY_OUT}"):
        old_cluster.add(old_cluster.token())
    old_cluster.any().ok("DELETE", "/cluster/nodes/4")


@needs_earlier_release
def test_a_stopped_cluster_of_older_data_is_raised_to_the_floor(old_cluster):
    cluster, before = old_cluster, points_of(old_cluster.any())
    crash_all(cluster)
    start_all(cluster, Node.program)
    cluster.wait_until(lambda: status_of(cluster)["state"] == "pending")
    assert (status_of(cluster)["active_protocol"], status_of(cluster)["rollback_to"]) == (19, PREVIOUS_RELEASE)
    assert points_of(cluster.any()) == before
    write(cluster.any(), range(100, 300))
    cluster.wait_until(lambda: cluster.any().post("/cluster/upgrade/finalize").status == 200)
    assert len(cluster.all_agree("docs")) == 300
    assert_alike(cluster)


@needs_earlier_release
def test_point_in_time_recovery_covers_distributed_collections_once_the_data_is_raised(old_cluster):
    cluster = old_cluster
    crash_all(cluster)
    for node in cluster.nodes:
        node.settings |= RECOVERY
    start_all(cluster, Path(BEFORE))
    await_window(cluster.any())
    cluster.any().ok("POST", "/collections", {"name": "new", "dimension": 2, "sharding": {"shard_count": 2}})
    early = window(cluster.any())["latest"]["lsn"]
    crash_all(cluster)
    start_all(cluster, Node.program)
    write(client := cluster.any(), [200])
    cluster.wait_until(lambda: groups_of(client, "new"))
    mark, points = moment(client)
    write(client, [201])
    assert restored(client, lsn=mark["lsn"]) == points
    done = client.post("/hub/backups/restore", {"lsn": early, "overwrite": True}).json()["restore_result"]
    assert done["collections_restored"] == ["new"] and "has no point-in-time recovery" in done["errors"][0]


@needs_previous_release
def test_a_raised_cluster_takes_a_late_node_of_the_previous_release_and_rolls_back_to_it(old_cluster):
    cluster = old_cluster
    crash_all(cluster)
    late = cluster.nodes.pop()
    start_all(cluster, Node.program)
    write(cluster.any(), range(100, 300))
    cluster.nodes.append(late.start())
    cluster.wait_until(lambda: late.client().ok("GET", "/cluster/upgrade")["active_protocol"] == 19)
    crash_all(cluster)
    start_all(cluster, Path(BEFORE))
    assert status_of(cluster)["state"] == "finalized"
    assert len(cluster.all_agree("docs")) == 300
    assert_alike(cluster)


@needs_previous_release
def test_an_older_member_stops_the_start_and_gets_no_entries_if_it_comes_later(old_cluster, tmp_path):
    cluster, peer = old_cluster, OldPeer(tmp_path)
    assert peer.join(cluster)[0] == 200
    cluster.wait_until(lambda: all(len(n.client().ok("GET", "/cluster/nodes")["nodes"]) == 4 for n in cluster.nodes))
    crash_all(cluster)
    cluster.nodes[0].program = Node.program
    with peer.running(), pytest.raises(NodeFailed, match=f"Node 4 .*{WAY_OUT}"):
        cluster.nodes[0].start()

    start_all(cluster, Node.program)
    peer.calls.clear()
    with peer.running():
        write(cluster.any(), [200])
        cluster.wait_until(lambda: len(peer.calls) > 5)
        status, answer = peer.ask(cluster.addresses[0], "raft")
    assert status == 403 and WAY_OUT in answer
    assert set(peer.calls) == {"version"}


@needs_previous_release
def test_the_previous_release_keeps_a_history_with_a_clock_jump(make_node):
    """This release adds a record to a change whose time lies ahead, also before the upgrade is finalized."""
    node = make_node(RECOVERY, {"LD_PRELOAD": str(built("tests/support/skewed_clock.so"))}, program=Path(BEFORE))

    def write_with(program, skew_seconds, n):
        if node.running:
            node.kill9()
        node.program, node.environment["CLOCK_SKEW_SECONDS"] = program, str(skew_seconds)
        write(client := node.start().client(), [n])
        await_window(client)
        return window(client)["latest"]["lsn"]

    programs = [Path(BEFORE), Node.program, Node.program, Path(BEFORE)]
    marks = [write_with(program, 3600 * (n == 1), n) for n, program in enumerate(programs)]
    for program in (Path(BEFORE), Node.program):
        write_with(program, 0, 9)
        assert [len(restored(node.client(), lsn=lsn)) for lsn in marks] == [1, 2, 3, 4]
        assert node.client().ok("GET", "/health")["status"] == "healthy"
