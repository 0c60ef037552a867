"""Nothing that was acknowledged is lost while a majority lives, and what can't be done is said."""
import base64
import os
import random
import threading
import time

import pytest

from client import Disconnected

ROUNDS = 6


class Writer(threading.Thread):
    """One point after the other, through one node after the other. `acked`: what it was told is written."""

    def __init__(self, cluster, number, may_refuse=()):
        super().__init__(daemon=True)
        self.cluster, self.number, self.may_refuse = cluster, number, {"NO_QUORUM", "NOT_READY", *may_refuse}
        self.acked, self.refused, self.gap, self.done = {}, 0, 0.0, threading.Event()

    def run(self):
        choose, n, last = random.Random(self.number), 0, time.monotonic()
        clients = {}
        while not self.done.is_set():
            n += 1
            node = choose.choice(self.cluster.nodes)
            if not node.running:
                continue
            if clients.get(node, (None, None))[0] != node.process.pid:
                clients[node] = (node.process.pid, node.client(timeout=30))
            point = {"id": f"{self.number}-{n}", "vector": [n, self.number], "payload": {"n": n}}
            try:
                answer = clients[node][1].post("/collections/docs/points", {"points": [point]})
            except (Disconnected, AttributeError):
                clients.pop(node, None)
                continue
            if answer.status == 200:
                self.acked[point["id"]] = n
                self.gap, last = max(self.gap, time.monotonic() - last), time.monotonic()
            else:
                assert answer.code in self.may_refuse, answer
                self.refused += 1


def write_meanwhile(cluster, act, may_refuse=()):
    writers = [Writer(cluster, i, may_refuse) for i in range(3)]
    for writer in writers:
        writer.start()
    try:
        cluster.wait_until(lambda: all(writer.acked for writer in writers))
        act()
    finally:
        for writer in writers:
            writer.done.set()
    for writer in writers:
        writer.join(60)
        assert not writer.is_alive()
    return writers


def check(cluster, writers):
    truth = cluster.all_agree("docs")
    for writer in writers:
        for point, n in writer.acked.items():
            assert truth[point][1] == {"n": n}


def write_much(client, numbers):
    """660 kB a point that nothing makes smaller: 110 of them are more than a log keeps."""
    for i in numbers:
        client.ok("POST", "/collections/docs/points",
                  {"points": [{"id": f"{i}", "vector": [i, 1], "payload": {"n": i, "text": base64.b64encode(os.urandom(660_000)).decode()}}]})


def test_killed_leaders_lose_nothing(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})

    def kill_leaders():
        for _ in range(ROUNDS):
            time.sleep(0.3)
            leader = cluster.leader()
            leader.kill9()
            cluster.leader()
            time.sleep(0.2)
            leader.start()

    check(cluster, write_meanwhile(cluster, kill_leaders))


def test_a_leader_that_stood_still_answers_nothing_old(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    old = cluster.leader()
    asking = old.client()
    asking.ok("POST", "/collections/docs/points", {"points": [{"id": "x", "vector": [1, 1], "payload": {"v": 1}}]})
    old.freeze()
    try:
        rest = [n for n in cluster.nodes if n is not old]
        cluster.wait_until(lambda: any(cluster.role(n) == "leader" for n in rest))
        rest[0].client().ok("POST", "/collections/docs/points", {"points": [{"id": "x", "vector": [1, 1], "payload": {"v": 2}}]})
    finally:
        old.thaw()
    assert asking.ok("GET", "/collections/docs/vectors/x")["payload"] == {"v": 2}


def test_who_asked_a_leader_that_stands_still_is_answered_by_the_next(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    old = cluster.leader()
    asking = next(n for n in cluster.nodes if n is not old).client()
    patience = {"X-Request-Timeout-Ms": "12000"}
    old.freeze()
    try:
        asking.ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]}, headers=patience)
        asking.ok("GET", "/collections/docs/vectors/1", headers=patience)
    finally:
        old.thaw()


def test_without_a_majority(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    cluster.any().ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    cluster.all_agree("docs")
    last, *others = cluster.nodes
    for node in others:
        node.kill9()
    client = last.client()
    cluster.wait_until(lambda: cluster.role(last) == "follower")
    for refused in (client.post("/collections/docs/points", {"points": [{"id": 2, "vector": [1, 1]}]}),
                    client.get("/collections/docs/vectors/1")):
        assert (refused.status, refused.code) == (503, "NO_QUORUM")
        assert int(refused.headers["Retry-After"]) >= 1
    assert client.get("/collections/docs/vectors/1?consistency=eventual").status == 200
    cluster.wait_until(lambda: sorted(m["status"] for m in client.ok("GET", "/cluster/nodes")["nodes"]) == ["active", "down", "down"])
    assert client.ok("GET", "/cluster/health")["nodes_healthy"] == 0
    last.kill9()
    last.start()  # alone it serves what it has
    assert last.client().get("/collections/docs/vectors/1?consistency=eventual").status == 200
    others[0].start()
    cluster.leader()
    last.client().ok("POST", "/collections/docs/points", {"points": [{"id": 3, "vector": [1, 1]}]})
    others[1].start()
    assert set(cluster.all_agree("docs")) - {"2"} == {"1", "3"}


def test_write_concern(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    others = [n for n in cluster.nodes if n is not cluster.leader()]
    points = lambda i: {"points": [{"id": i, "vector": [i, 1]}]}  # noqa: E731
    for i, wanted in enumerate(("majority", "all", "1", "2", "3")):
        others[0].client().ok("POST", f"/collections/docs/points?write_concern={wanted}", points(i))
        cluster.leader().client().ok("POST", "/collections/docs/points", points(i), headers={"X-Waggle-Write-Concern": wanted})
    for wanted in ("0", "-1", "most", "", "2x"):
        assert others[0].client().post(f"/collections/docs/points?write_concern={wanted}", points(9)).code == "VALIDATION_ERROR"
    assert others[0].client().post("/collections/docs/points?write_concern=4", points(9)).code == "NO_QUORUM"
    others[0].client().ok("DELETE", "/collections/cleanup?dry_run=true&write_concern=all")
    others[1].freeze()
    try:
        client = cluster.leader().client()
        refused = client.post("/collections/docs/points?write_concern=3", points(7), headers={"X-Request-Timeout-Ms": "1500"})
        assert (refused.status, refused.code) == (503, "NO_QUORUM")
        assert client.get("/collections/docs/vectors/7").status == 200  # as the answer says
        assert client.get("/collections/docs/vectors/9").status == 404
        cluster.wait_until(lambda: client.post("/collections/docs/points?write_concern=all", points(8)).status == 200)
        client.ok("POST", "/collections/docs/points?write_concern=2", points(10))
    finally:
        others[1].thaw()


def test_a_collection_may_ask_for_more_copies(make_cluster):
    cluster = make_cluster()
    client = cluster.leader().client()
    refused = client.post("/collections", {"name": "more-than-there-are", "dimension": 2, "write_consistency_factor": 4})
    assert refused.json()["details"]["field"] == "write_consistency_factor"
    for name, factor in (("plain", 1), ("careful", 3)):
        client.ok("POST", "/collections", {"name": name, "dimension": 2, "write_consistency_factor": factor})
        client.ok("POST", f"/collections/{name}/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    other = next(n for n in cluster.nodes if n is not cluster.leader())
    other.freeze()
    try:
        answers = {name: client.post(f"/collections/{name}/points", {"points": [{"id": 2, "vector": [1, 1]}]},
                                     headers={"X-Request-Timeout-Ms": "1500"}).status for name in ("plain", "careful")}
        assert answers == {"plain": 200, "careful": 503}
    finally:
        other.thaw()


def test_another_leads_and_no_request_fails(make_cluster):
    cluster = make_cluster()
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def hand_over():
        for _ in range(ROUNDS):
            leader = cluster.leader()
            to = next(n for n in cluster.nodes if n is not leader)
            number = to.client().ok("GET", "/cluster/role")["node_id"]
            told = to.client().ok("POST", "/cluster/failover", {"replica_id": number})
            assert told["promoted_replica_id"] == number
            cluster.wait_until(lambda to=to: cluster.role(to) == "leader")
            time.sleep(0.2)

    writers = write_meanwhile(cluster, hand_over)
    check(cluster, writers)
    assert [w.refused for w in writers] == [0, 0, 0]


@pytest.mark.parametrize("groups", ["1", "3"])
@pytest.mark.full
def test_a_node_that_needs_more_than_the_log(make_cluster, groups):
    """The log reaches back 64 MiB: who joins later, or was away for longer, gets the state itself."""
    cluster = make_cluster(2, **{"cluster.groups": groups})
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})

    write_much(cluster.leader().client(), range(110))
    third = cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 3)
    assert third.logged("the copied state has taken the place of the old one")
    assert len(cluster.points(third, "docs", "eventual")) == 110
    away = next(n for n in cluster.nodes if cluster.role(n) == "follower")
    away.kill9()
    write_much(cluster.leader().client(), range(110, 220))
    away.start()
    # It begins again with the copy, in the same process, and on the same port.
    ports = lambda: [e["port"] for e in away.log_events() if e["message"] == "listening"]  # noqa: E731
    written = 0
    while len(ports()) < 2:  # nobody waits for it with his writes
        cluster.leader().client().ok("POST", "/collections/docs/points", {"points": [{"id": f"late {written}", "vector": [-9, 1]}]})
        written += 1
        time.sleep(.02)
    assert set(ports()) == {away.port}
    cluster.wait_until(lambda: len(cluster.points(away, "docs", "eventual")) == 220 + written)
    hits = away.client().ok("POST", "/collections/docs/search?consistency=eventual",
                            {"vector": [150, 1], "limit": 1, "include_vectors": False})["results"]
    assert [hit["id"] for hit in hits] == ["150"]
