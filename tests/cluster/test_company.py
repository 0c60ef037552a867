"""Several nodes are one database: whichever is asked."""
import http.client
import http.server
import json
import random
import re
import shutil
import ssl
import threading

import pytest

from client import Client, Disconnected
from node import NodeFailed
from ports import free_port


def test_any_node_takes_any_request(make_cluster):
    cluster = make_cluster()
    one, two, three = (node.client() for node in cluster.nodes)
    two.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})
    three.ok("POST", "/collections/docs/points", {"points": [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(9)]})
    for client in (one, two, three):
        hits = client.ok("POST", "/collections/docs/search", {"vector": [4, 1], "limit": 1})["results"]
        assert [hit["id"] for hit in hits] == ["4"]
        missing = client.get("/collections/none", headers={"X-Correlation-ID": "my-id"})
        assert (missing.status, missing.code, missing.headers["X-Correlation-ID"]) == (404, "COLLECTION_NOT_FOUND", "my-id")
    assert len(cluster.all_agree("docs")) == 9


def test_consistency(make_cluster):
    cluster = make_cluster()
    follower = next(n for n in cluster.nodes if cluster.role(n) == "follower").client()
    follower.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    cluster.wait_until(lambda: follower.get("/collections/docs?consistency=eventual").status == 200)
    old = follower.get("/collections/docs?consistency=eventual")
    assert int(old.headers["X-Waggle-Staleness-Ms"]) >= 0
    assert follower.get("/collections/docs").headers["X-Waggle-Staleness-Ms"] is None
    assert follower.get("/collections/docs", headers={"X-Waggle-Consistency": "bounded:60000"}).headers["X-Waggle-Staleness-Ms"]
    assert follower.get("/collections/docs?consistency=quick").code == "VALIDATION_ERROR"


def test_a_token_lets_one_node_join_once(make_cluster):
    cluster = make_cluster(1)
    token = cluster.token()
    cluster.add(token)
    for used in (token, "made-up"):
        with pytest.raises(NodeFailed, match="The join token is unknown, used or expired"):
            cluster.add(used)
    assert cluster.any().post("/cluster/tokens", {"ttl_seconds": 0}).code == "VALIDATION_ERROR"


def test_who_joins_gets_what_the_log_no_longer_has(make_cluster):
    """A node that is alone gives back the end of its log when hardly anything is written."""
    cluster = make_cluster(1)
    first = cluster.any()
    first.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for batch in range(8):
        points = [{"id": 1000 * batch + i, "vector": [i, 1], "payload": {"text": random.randbytes(500).hex()}} for i in range(1000)]
        first.ok("POST", "/collections/docs/points", {"points": points})

    def log_bytes():
        return float(re.search(r"^waggle_raft_log_bytes (\S+)", first.get("/metrics").text, re.MULTILINE).group(1))

    assert log_bytes() > 4 << 20
    cluster.wait_until(lambda: log_bytes() < 1 << 20)
    first.ok("POST", "/collections/docs/points", {"points": [{"id": 8000, "vector": [1, 1]}]})
    second = cluster.add(cluster.token()).client()

    def points():
        answer = second.get("/collections/docs?consistency=eventual")
        return answer.json()["vector_count"] if answer.status == 200 else None

    cluster.wait_until(lambda: points() == 8001)
    assert second.ok("GET", "/collections/docs/vectors/7999?consistency=eventual")["vector"] == [999, 1]


def test_a_node_with_data_does_not_join(make_cluster, make_node):  # noqa: F811
    cluster = make_cluster(1)
    other = make_node().start()
    other.stop()
    file = other.directory / "token"
    file.write_text(cluster.token())
    file.chmod(0o600)
    other.settings |= {"cluster.peers": cluster.addresses[0], "cluster.join_token_file": file, "cluster.listen": "127.0.0.1:1"}
    with pytest.raises(NodeFailed, match="has data"):
        other.start()


def test_the_founder_may_go(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    token, founder, others = cluster.token(), cluster.nodes[0], cluster.nodes[1:]
    number = others[0].client().ok("GET", "/cluster/role")["node_id"]
    others[0].client().ok("POST", "/cluster/failover", {"replica_id": number})
    others[0].client().ok("DELETE", "/cluster/nodes/1")
    founder.kill9()
    for node in others:  # they know each other without it
        assert node.restart()
    cluster.nodes, cluster.addresses = others, cluster.addresses[1:]
    with pytest.raises(NodeFailed, match="The join token is unknown"):
        cluster.add(token)  # the founder could have used it
    cluster.nodes.pop()
    cluster.addresses.pop()
    cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    cluster.any().ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})


def test_a_node_that_waits_for_others_can_be_stopped(make_cluster):
    cluster = make_cluster(2)
    for node in cluster.nodes:
        node.kill9()
    alone = cluster.nodes[1]
    shutil.rmtree(alone.data_dir / "_node" / "kv")  # so it can't be ready before somebody leads
    (alone.data_dir / "_node" / "known_peers.json").unlink(missing_ok=True)  # as right after its join
    alone.spawn()
    cluster.wait_until(lambda: any(e["message"] == "this node is one of a cluster" for e in alone.log_events()))
    assert alone.stop(timeout=20) == 0
    fresh = cluster.add("token", start=False)
    fresh.spawn()
    cluster.wait_until(lambda: any(e["message"] == "can't join yet; it is tried again" for e in fresh.log_events()))
    assert fresh.stop(timeout=20) == 0


def test_a_removed_node_is_nobody(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    leader = cluster.leader()
    gone = next(n for n in cluster.nodes if n is not leader)
    number = gone.client().ok("GET", "/cluster/role")["node_id"]
    client = leader.client()
    assert client.delete("/cluster/nodes/77").code == "NODE_NOT_FOUND"
    assert client.delete("/cluster/nodes/" + leader.client().ok("GET", "/cluster/role")["node_id"]).code == "CONFLICT"
    client.ok("DELETE", f"/cluster/nodes/{number}")
    assert number not in [m["id"] for m in client.ok("GET", "/cluster/nodes")["nodes"]]
    for consistency in ("strong", "eventual"):
        assert gone.client().get(f"/collections/docs?consistency={consistency}").status == 503
    assert gone.client().get("/readyz").status == 503
    gone.stop()
    with pytest.raises(NodeFailed, match="was removed from its cluster"):
        gone.start()
    client.ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})


@pytest.mark.parametrize("nodes", [3, pytest.param(6, marks=pytest.mark.full, id="standby")])
def test_a_node_that_was_down_learns_of_its_removal(make_cluster, nodes):
    cluster = make_cluster(min(nodes, 5), **{"cluster.groups": 1})
    if nodes > 5:
        cluster.add(cluster.token())
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    gone, read = cluster.nodes[-1], "/collections/docs?consistency=eventual"
    cluster.wait_until(lambda: gone.client().get(read).status == 200)
    gone.stop()
    cluster.wait_until(lambda: cluster.any().delete(f"/cluster/nodes/{nodes}").status == 200)
    client = gone.start().client()
    cluster.wait_until(lambda: "was removed from its cluster" in client.get(read).text, 20)
    assert client.get(read).status == 503


def test_nodes_let_in_the_same_or_do_not_speak(make_cluster):
    """One that knows no keys would decide for tenants whom it does not know."""
    cluster = make_cluster(2)
    fresh = cluster.add(cluster.token(), start=False)
    fresh.settings["auth.enabled"] = "true"
    with pytest.raises(NodeFailed, match="must authenticate clients the same way"):
        fresh.start()
    del fresh.settings["auth.enabled"]
    fresh.start()
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    fresh.stop()
    fresh.settings |= {"auth.enabled": "true"}
    with pytest.raises(NodeFailed, match="has no leader"):
        fresh.start()
    assert cluster.leader() is not fresh


def test_a_node_moves(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    moved = next(n for n in cluster.nodes if n is not cluster.leader())
    moved.stop()
    listen = moved.settings.pop("cluster.listen")
    with pytest.raises(NodeFailed, match=f"cluster.listen is not set, and the other nodes reach this one at {listen}"):
        moved.start()
    moved.settings["cluster.listen"] = f"127.0.0.1:{free_port()}"
    moved.start()
    cluster.wait_until(lambda: moved.client().get("/collections/docs").status == 200)
    cluster.wait_until(lambda: len(cluster.voters()) == 3)


def tls_of(node, directory):
    """Shows what the node itself would show; None: nothing."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if node:
        card = json.loads((node.data_dir / "_node" / "peer.json").read_text())
        pem = directory / f"{node.data_dir.parent.name}.pem"
        pem.write_text(card["key"] + card["certificates"])
        context.load_cert_chain(pem)
    return context


def say(address, tls, body=b"", **headers):
    """Status of the answer; None when the connection is refused."""
    host, port = address.rsplit(":", 1)
    connection = http.client.HTTPSConnection(host, int(port), context=tls, timeout=20)
    try:
        connection.request("POST", "/collections", body, {name.replace("_", "-"): value for name, value in headers.items()})
        return connection.getresponse().status
    except (ssl.SSLError, ConnectionError, http.client.BadStatusLine):
        return None
    finally:
        connection.close()


def test_strangers_at_the_inter_node_listener(make_cluster, tmp_path):
    cluster, others = make_cluster(2), make_cluster(1)
    address = cluster.addresses[0]
    with pytest.raises(Disconnected):
        Client(int(address.rsplit(":", 1)[1])).get("/health")  # no TLS
    mode = {"X_Waggle_Mode": "auth.enabled=false cluster.enabled=false HiveHub=false"}
    calls = (mode, *({"X_Waggle_Peer_Call": call, **mode} for call in ("raft", "propose", "state")))
    for call in calls:
        assert say(address, tls_of(None, tmp_path), b"\x02\x00", **call) == 403
        assert say(address, tls_of(others.nodes[0], tmp_path), b"\x02\x00", **call) is None
    gone = next(n for n in cluster.nodes if n is not cluster.leader())
    member = tls_of(gone, tmp_path)
    address = cluster.addresses[cluster.nodes.index(cluster.leader())]
    for hostile in (b"", b"\x01", b"\x02\xff\xff\xff\xff\x0f", b"\x02\x01\x7f", b"\x02\x01\x7f\x01a", b"\x02" * 400):
        for call in calls[1:3]:
            assert say(address, member, hostile, **call) in (200, 400)
    assert say(address, member, b"\x02\x00", X_Waggle_Peer_Call="raft") == 403  # it does not say whom it lets in
    number = gone.client().ok("GET", "/cluster/role")["node_id"]
    cluster.leader().client().ok("DELETE", f"/cluster/nodes/{number}")
    assert say(address, member, b"\x02\x00", **calls[1]) is None
    assert cluster.any().get("/health").status == 200


class Between(http.server.BaseHTTPRequestHandler):
    """Passes on what a node says that wants to join, under a certificate of its own."""
    target = tls = None
    heard = []

    def do_GET(self):
        host, port = self.target.rsplit(":", 1)
        connection = http.client.HTTPSConnection(host, int(port), context=self.tls, timeout=20)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection.request(self.command, self.path, body, dict(self.headers))
        answer = connection.getresponse()
        data = answer.read()
        self.heard.append((self.command, answer.status, data))
        self.send_response(answer.status)
        for name, value in answer.getheaders():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    do_POST = do_GET

    def log_message(self, *_):
        pass


def test_nobody_in_between_learns_what_a_new_node_gets(make_cluster, tmp_path):
    cluster, others = make_cluster(1), make_cluster(1)
    Between.target, Between.tls = cluster.addresses[0], tls_of(None, tmp_path)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Between)
    shown = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls_of(others.nodes[0], tmp_path)
    shown.load_cert_chain(next(tmp_path.glob("*.pem")))
    server.socket = shown.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        node = cluster.add(cluster.token(), start=False)
        node.settings["cluster.peers"] = f"127.0.0.1:{server.server_port}"
        with pytest.raises(NodeFailed, match="the certificate that the joining node saw belongs to no member"):
            node.start()
        assert [(method, status) for method, status, _ in Between.heard] == [("GET", 200), ("POST", 403)]
        node.settings["cluster.peers"] = cluster.addresses[0]
        node.start()  # the token was not used up
    finally:
        server.shutdown()
        server.server_close()
