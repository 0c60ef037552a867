#!/usr/bin/env python3
"""Three nodes that are one database, beside one node alone: writes that go on when the leader dies or hands over or their tenant moves, what replication
costs and a collection over several groups, how fast a new node catches up, what a cluster costs that does nothing. `./waggle bench cluster`; BENCH_KILLS (30),
BENCH_ELECTION_TIMEOUT_MS (600, as `./waggle cluster up` has it; a node's default is 1500)."""
import contextlib
import itertools
import os
import random
import signal
import threading
import time

from many_tenants import ENVIRONMENT, OPERATOR, SERVICE_KEY, SETTINGS, acting, tenant
from support.harness import Node, data_directory, free_port, mock_hub
from support.turns import Client, get, in_turns, post

KILLS, HANDOVERS = int(os.environ.get("BENCH_KILLS", "30")), 20
BATCH, DIMENSION, ROUNDS = 200, 128, 8
IDLE_SECONDS = 10
TIMEOUT_MS = int(os.environ.get("BENCH_ELECTION_TIMEOUT_MS", "600"))
QUICK = (f"cluster.election_timeout_ms={TIMEOUT_MS}", f"cluster.heartbeat_ms={TIMEOUT_MS // 6}")


class Member(Node):
    """One of a cluster; number 1 founds it, the others join it."""

    def __init__(self, root, number, founder=None, settings=QUICK, **more):
        self.number, self.peer_port = number, free_port()
        settings = [f"cluster.listen=127.0.0.1:{self.peer_port}", f"cluster.node_id=n{number}", *settings]
        if founder:
            token = f"{root}/{number}.token"
            with open(token, "w", encoding="ascii", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
                file.write(founder.call("POST", "/cluster/tokens")["token"])
            settings += [f"cluster.peers=127.0.0.1:{founder.peer_port}", f"cluster.join_token_file={token}"]
        super().__init__(f"{root}/n{number}", *settings, cores="0,1", port=free_port(), **more)

    def leads(self):
        return self.call("GET", "/cluster/role")["role"] == "leader"


def wait_until(true, seconds=60):
    began = time.monotonic()
    while not true():
        assert time.monotonic() - began < seconds, "not in time"
        time.sleep(0.01)
    return time.monotonic() - began


def votes(nodes):
    return sum(n["status"] == "active" for n in nodes[0].call("GET", "/cluster/nodes")["nodes"])


@contextlib.contextmanager
def three_nodes(settings=QUICK, **more):
    with data_directory() as root:
        nodes = [Member(root, 1, settings=settings, **more)]
        try:
            for number in (2, 3):
                nodes.append(Member(root, number, nodes[0], settings, **more))
                wait_until(lambda: votes(nodes) == len(nodes))
            yield root, nodes
        finally:
            for node in nodes:
                if node.process.poll() is None:
                    node.stop()


class Stream(threading.Thread):
    """Asks one thing after another, of one node after another; knows its longest pause between two good answers."""

    def __init__(self, nodes, ask, headers=None):
        super().__init__()
        self.headers = headers
        self.nodes, self.ask, self.pause, self.failed, self.good, self.ended = nodes, ask, 0.0, 0, 0, False
        self.start()

    def run(self):
        last, i = time.monotonic(), 0
        connections = {n.port: n.connect() for n in self.nodes}
        while not self.ended:
            node, i = self.nodes[i % len(self.nodes)], i + 1
            method, path, body = self.ask(i)
            try:
                node.call(method, path, body, connection=connections[node.port], headers=self.headers)
                self.good += 1
                self.pause, last = max(self.pause, time.monotonic() - last), time.monotonic()
            except (OSError, SystemExit) as why:
                print(f"failed: {why}")
                self.failed += 1
                connections[node.port] = node.connect()

    def end(self):
        self.ended = True
        self.join()
        return self


def one_point(i):
    return "POST", "/collections/k/points", {"points": [{"id": f"{time.time_ns()}-{i}", "vector": [i, 1]}]}


def old_list(_):
    return "GET", "/collections/k?consistency=eventual", None


def interrupted(nodes, interrupt, times):
    """The longest pause of writes and of eventual reads around each interruption, in ms, and how many requests failed."""
    pauses, reads, failed, acked = [], [], 0, 0
    for _ in range(times):
        leader = next(n for n in nodes if n.leads())
        others = [n for n in nodes if n is not leader]
        writer, reader = Stream(others, one_point), Stream(others, old_list)
        time.sleep(0.5)
        mend = interrupt(leader, others)
        time.sleep(2.5)
        for stream, into in ((writer.end(), pauses), (reader.end(), reads)):
            into.append(1000 * stream.pause)
            failed += stream.failed
        acked += writer.good
        mend()
        wait_until(lambda: votes(others) == len(nodes))
    count = nodes[0].call("GET", "/collections/k")["vector_count"]
    return sorted(pauses), sorted(reads), failed, acked, count


def kill(leader, _):
    leader.process.send_signal(signal.SIGKILL)
    leader.process.wait()
    return leader.start


def hand_over(leader, others):
    members = leader.call("GET", "/cluster/nodes")["nodes"]
    to = next(m["id"] for m in members if m["name"] != f"n{leader.number}")
    leader.call("POST", "/cluster/failover", {"replica_id": to})
    return lambda: None


def vectors(rng, first, count):
    return {"points": [{"id": str(i), "vector": [round(rng.random(), 3) for _ in range(DIMENSION)]} for i in range(first, first + count)]}


def batches_per_second(node, name, seconds=2.0):
    rng, connections, done = random.Random(3), 4, []
    batches = [vectors(rng, BATCH * i, BATCH) for i in range(connections)]

    def work(mine):
        connection, end = node.connect(), time.monotonic() + seconds
        while time.monotonic() < end:
            node.call("PUT", f"/collections/{name}/points", mine, connection=connection)
            done.append(1)

    threads = [threading.Thread(target=work, args=(b,)) for b in batches]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    return len(done) / seconds


def median(values):
    return sorted(values)[len(values) // 2]


def replication_costs(nodes, alone):
    leader = next(n for n in nodes if n.leads())
    for node in (leader, alone):
        node.call("POST", "/collections", {"name": "b", "dimension": DIMENSION})
    pairs = [(batches_per_second(alone, "b"), batches_per_second(leader, "b")) for _ in range(ROUNDS)]
    ratio = median([three / one for one, three in pairs])
    print(f"batches of {BATCH} x {DIMENSION}, durable: {BATCH * median([p[0] for p in pairs]):.0f} points/s alone, "
          f"{BATCH * median([p[1] for p in pairs]):.0f} with three nodes on the same two cores: {100 * ratio:.0f} % (target 45 %)")


def eventual_reads(nodes, alone):
    leader = next(n for n in nodes if n.leads())
    follower = next(n for n in nodes if n is not leader)
    searches = [post("/collections/r/search?consistency=eventual", {"vector": p["vector"], "limit": 10}, {})
                for p in vectors(random.Random(4), 0, 50)["points"]]
    for node in (leader, alone):  # never overwritten: all have the same rows
        node.call("POST", "/collections", {"name": "r", "dimension": DIMENSION})
        node.call("PUT", "/collections/r/points", vectors(random.Random(3), 0, 1000))
    time.sleep(5)
    for what, requests in (("description", [get("/collections/r?consistency=eventual")]), ("search", searches)):
        (_, ones), (_, others) = in_turns([Client(node, itertools.cycle(requests), 1) for node in (alone, follower)], 100, 2 * ROUNDS)
        ratio = median([other / one for one, other in zip(ones, others)])
        print(f"an eventual {what}: p50 {median(ones):.0f} us alone, {median(others):.0f} us at a follower: "
              f"{100 * (ratio - 1):+.1f} % in the same turn (target +5 %)")


def catch_up(root, nodes):
    """Once the log has it all; written again, it no longer reaches back, and a new node needs a copy of the state."""
    rng = random.Random(5)
    leader = next(n for n in nodes if n.leads())
    leader.call("POST", "/collections", {"name": "big", "dimension": DIMENSION})
    for way in ("the log", "a copy of the state"):
        for at in range(0, 100_000, 1000):
            leader.call("PUT", "/collections/big/points", vectors(rng, at, 1000))
        while not leader.call("POST", "/collections/big/force-save")["flushed"]:  # or its graphs take one of the two cores
            pass
        began = time.monotonic()
        nodes.append(Member(root, len(nodes) + 1, leader))
        wait_until(lambda: votes(nodes) == len(nodes))
        assert nodes[-1].call("GET", "/collections/big?consistency=eventual")["vector_count"] == 100_000
        seconds = time.monotonic() - began
        copied = b"waggle_replication_state_bytes_total 0" not in leader.call("GET", "/metrics", raw=True)
        assert copied == (way != "the log")
        print(f"by {way} a new node has 100,000 x {DIMENSION}, votes and answers after {seconds:.1f} s (target 5)")


def tenant_moves(nodes):
    """One that writes all the time, and has 10,000 points beside."""
    first, user, rng = nodes[0], tenant(1), random.Random(6)
    first.call("POST", "/collections", {"name": "k", "dimension": 2, "metric": "euclidean"}, headers=acting(1))
    first.call("POST", "/collections", {"name": "more", "dimension": DIMENSION}, headers=acting(1))
    for at in range(0, 10_000, 1000):
        first.call("PUT", "/collections/more/points", vectors(rng, at, 1000), headers=acting(1))
    while not first.call("POST", "/collections/more/force-save", headers=acting(1))["flushed"]:
        pass

    def leaders(of=""):
        lines = first.call("GET", "/cluster/shard-distribution" + of)["shard_to_node"]
        return {line["node_id"] for line in lines if line["role"] == "leader" and (of or line["shard_id"] != "0")}
    wait_until(lambda: len(leaders()) == 3)
    pauses, failed, acked = [], 0, 0
    for _ in range(HANDOVERS):
        writer = Stream(nodes, one_point, acting(1))
        time.sleep(0.3)
        to = rng.choice(sorted(leaders() - leaders(f"?tenant_id={user}")))
        job = first.call("POST", f"/cluster/tenants/{user}/move", {"to": to})["job_id"]
        time.sleep(1)
        assert job == f"tenant-{user}" and first.call("GET", f"/cluster/migrations/{job}")["state"] == "completed"
        pauses.append(1000 * writer.end().pause)
        failed, acked = failed + writer.failed, acked + writer.good
    assert first.call("GET", "/collections/k", headers=acting(1))["vector_count"] == acked
    print(f"a tenant moved {HANDOVERS} times under load: writes pause {median(pauses):.0f} ms, at most {max(pauses):.0f} (target 100); "
          f"{failed} of {acked} requests failed")


def spread_costs(nodes):
    """The same points in a collection at home and in one over four groups. All nodes share two cores, so this is the price and none of the gain."""
    leader, rng, count = next(n for n in nodes if n.leads()), random.Random(7), 40_000
    for name, shards in (("home", 1), ("spread", 4)):
        for suffix in ("", "_written"):
            leader.call("POST", "/collections", {"name": name + suffix, "dimension": DIMENSION, "sharding": {"shard_count": shards}})
    centres = [[rng.gauss(0, 1) for _ in range(DIMENSION)] for _ in range(100)]
    near = lambda: [round(x + rng.gauss(0, 0.5), 3) for x in rng.choice(centres)]  # noqa: E731
    for at in range(0, count, 1000):
        points = {"points": [{"id": str(i), "vector": near()} for i in range(at, at + 1000)]}
        for name in ("home", "spread"):
            leader.call("PUT", f"/collections/{name}/points", points)
    for name in ("home", "spread"):
        while not leader.call("POST", f"/collections/{name}/force-save")["flushed"]:
            pass
    assert len(leader.call("GET", "/collections/spread")["sharding"]["groups"]) == 4
    queries = [near() for _ in range(100)]
    found = lambda name, **more: [{hit["id"] for hit in leader.call("POST", f"/collections/{name}/search", {"vector": q, **more})["results"]} for q in queries]  # noqa: E731
    truth = found("home", params={"exact": True})
    recalls = [sum(len(a & b) for a, b in zip(truth, found(name))) / (10 * len(queries)) for name in ("home", "spread")]
    clients = [Client(leader, itertools.cycle([post(f"/collections/{name}/search", {"vector": q}, {}) for q in queries]), 1) for name in ("home", "spread")]
    (_, home), (_, spread) = in_turns(clients, 100, ROUNDS)
    print(f"a search in {count} x {DIMENSION}: p50 {median(home):.0f} us at home (recall@10 {recalls[0]:.3f}), {median(spread):.0f} us over four groups ({recalls[1]:.3f})")
    pairs = [(batches_per_second(leader, "home_written"), batches_per_second(leader, "spread_written")) for _ in range(ROUNDS // 2)]
    print(f"batches of {BATCH} x {DIMENSION} over four groups: {100 * median([far / near for near, far in pairs]):.0f} % of "
          f"{BATCH * median([p[0] for p in pairs]):.0f} points/s at home")


def idle(nodes):
    time.sleep(30)  # leaders spread
    before = [n.cpu_seconds() for n in nodes]
    time.sleep(IDLE_SECONDS)
    shares = [100 * (n.cpu_seconds() - b) / IDLE_SECONDS for n, b in zip(nodes, before)]
    print("doing nothing with 64 groups and default timeouts: " + ", ".join(f"{s:.1f} %" for s in shares) + " of a core (target 2 % each)")


def main():
    with three_nodes(["cluster.groups=64"]) as (_, nodes):
        idle(nodes)
    with three_nodes() as (root, nodes):
        nodes[0].call("POST", "/collections", {"name": "k", "dimension": 2, "metric": "euclidean"})
        time.sleep(1)  # until eventual reads find it
        for name, interrupt, times in (("killed", kill, KILLS), ("handed over", hand_over, HANDOVERS)):
            pauses, reads, failed, acked, _ = interrupted(nodes, interrupt, times)
            print(f"leader {name} {times} times under load, election timeout {TIMEOUT_MS} ms: writes pause "
                  f"{median(pauses):.0f} ms, at most {pauses[-1]:.0f}; eventual reads at most {reads[-1]:.0f}; {failed} of {acked} requests failed")
        with Node(f"{root}/alone", cores="0,1", port=15889) as alone:
            replication_costs(nodes, alone)
            eventual_reads(nodes, alone)
    with three_nodes() as (root, nodes):
        catch_up(root, nodes)
    with three_nodes() as (_, nodes):
        spread_costs(nodes)
    with mock_hub("--service-key", SERVICE_KEY) as (url, _):
        settings = [*QUICK, *(f"{k}={v}" for k, v in {**SETTINGS, "hub.api_url": url}.items())]
        with three_nodes(settings, environment=ENVIRONMENT, headers=OPERATOR) as (_, nodes):
            tenant_moves(nodes)


if __name__ == "__main__":
    main()
