"""On three nodes, MERGEs and transfers keep their invariants while leaders are killed, and a tenant moves whole."""

import collections
import contextlib
import random
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from client import Client, Disconnected
from cypher_client import Cypher, RefusedError
from graph_tenants import eventually
from mock_hub import bearer
from sample_graph import assert_same, change, fill

ACCOUNTS, OPENING = 20, 1000
PAIR = "MATCH (a:Account {n: $a}), (b:Account {n: $b}) "
RECORD = "CREATE (a)-[:PAID {id: $id, amount: $amount}]->(b)"
TRANSFER = PAIR + "SET a.balance = a.balance - $amount SET b.balance = b.balance + $amount " + RECORD
MERGE = "MERGE (k:Key {n: $n}) MERGE (k)-[:HAS]->(:Leaf) CREATE (:Merged {id: $id, n: $n})"
UNWRITTEN = ("TRANSACTION_NOT_FOUND", "TRANSACTION_CONFLICT")
WRITERS = ("merge", "merge", "transfer", "retried_transfer", "transaction", "transaction")


class Bank:
    """Clients that use every node, and what they were told."""

    def __init__(self, world, cluster):
        self.cluster, self.headers = cluster, bearer(world.keys["acme"])
        self.done, self.lock = threading.Event(), threading.Lock()
        self.acknowledged, self.possible, self.progress = set(), set(), collections.Counter()
        world.graph("acme").rows(
            "UNWIND range(0, $last) AS n CREATE (:Account {n: n, balance: $opening})",
            last=ACCOUNTS - 1,
            opening=OPENING,
        )

    def work(self, kind, seed):
        rng = random.Random(seed)
        graphs = [Cypher(Client(node.listen_port, headers=self.headers)) for node in self.cluster.nodes]
        while not self.done.wait(0.01):
            a, b = rng.sample(range(ACCOUNTS), 2)
            # Both mergers want the same new key at the same time.
            params = {
                "id": str(uuid.uuid4()),
                "a": a,
                "b": b,
                "amount": rng.randrange(1, 50),
                "n": self.progress["merge"] // 2,
            }
            if self.attempt(getattr(self, kind), lambda: rng.choice(graphs), params):
                with self.lock:
                    self.progress[kind] += 1
                    if kind != "read":
                        self.acknowledged.add(params["id"])
        for graph in graphs:
            graph.client.close()

    def attempt(self, action, any_node, params):
        try:
            action(any_node, params)
            return True
        except Disconnected:
            pass
        except RefusedError as refusal:
            if refusal.response.code in UNWRITTEN:
                self.possible.discard(params["id"])
            else:
                assert refusal.response.status in (503, 504), refusal.response
        return False

    def merge(self, any_node, params):
        self.possible.add(params["id"])
        any_node().run(MERGE, params)

    def transfer(self, any_node, params, headers=None):
        self.possible.add(params["id"])
        any_node().run(TRANSFER, params, headers=headers)

    def retried_transfer(self, any_node, params):
        def send(*arguments):
            self.transfer(*arguments, {"X-Waggle-Request-Id": params["id"]})

        eventually(lambda: self.attempt(send, any_node, params))

    def transaction(self, any_node, params):
        """The client does the arithmetic, so a stale read would create or destroy money."""
        transaction = any_node().begin(PAIR + "RETURN a.balance, b.balance", params)
        ((a, b),) = transaction.first_rows
        amount = params["amount"]
        try:
            for query in ("SET a.balance = $left", "SET b.balance = $right " + RECORD):
                transaction.client = any_node().client
                transaction.run(PAIR + query, params | {"left": a - amount, "right": b + amount})
            self.possible.add(params["id"])
            if (response := transaction.commit()).status != 200:
                raise RefusedError(response)
        except Disconnected:
            for _ in range(5):  # frees the writer lock
                with contextlib.suppress(Disconnected):
                    any_node().client.delete(transaction.path)
            raise

    def read(self, any_node, _):
        with self.lock:
            earlier = len(self.acknowledged)
        query = "MATCH (a:Account) RETURN sum(a.balance), COUNT { ()-[:PAID]->() } + COUNT { (:Merged) }"
        ((total, writes),) = any_node().rows(query)
        assert total == ACCOUNTS * OPENING and writes >= earlier
        half = "MATCH (a:Account) WHERE a.n % 2 = $rest RETURN sum(a.balance)"
        snapshot = any_node().begin(half, {"rest": 0}, read_only=True)
        assert snapshot.first_rows[0][0] + snapshot.value(half, rest=1) == ACCOUNTS * OPENING
        snapshot.rollback()

    def check(self, graph):
        payments = graph.rows("MATCH (a)-[p:PAID]->(b) RETURN p.id, a.n, b.n, p.amount")
        merges = graph.rows("MATCH (m:Merged) RETURN m.id, m.n")
        ids = [row[0] for row in payments + merges]
        assert len(ids) == len(set(ids)), "a write happened twice"
        assert not self.acknowledged - set(ids), "an acknowledged write is lost"
        assert not set(ids) - self.possible, "a write happened that was refused as not written"
        balances = dict.fromkeys(range(ACCOUNTS), OPENING)
        for _, a, b, amount in payments:
            balances[a] -= amount
            balances[b] += amount
        assert dict(graph.rows("MATCH (a:Account) RETURN a.n, a.balance")) == balances
        keys = graph.rows("MATCH (k:Key) RETURN k.n, COUNT { (k)-[:HAS]->() } ORDER BY k.n")
        assert keys == [[n, 1] for n in sorted({n for _, n in merges})]
        assert len(keys) < len(merges)
        stats = graph.client.ok("GET", "/graph/stats")
        assert stats["node_count"] == ACCOUNTS + 2 * len(keys) + len(merges)
        assert stats["relationship_count"] == len(payments) + len(keys)

    @contextlib.contextmanager
    def busy(self):
        """Yields a function that waits until every kind of client has succeeded some more."""

        def advance(steps):
            def reached():
                for worker in workers:
                    assert not worker.done(), worker.result()
                return all(self.progress[kind] >= start[kind] + steps for kind in kinds)

            start = self.progress.copy()
            eventually(reached)

        kinds = (*WRITERS, "read")
        with ThreadPoolExecutor(len(kinds)) as pool:
            workers = [pool.submit(self.work, kind, seed) for seed, kind in enumerate(kinds)]
            try:
                yield advance
            finally:
                self.done.set()
        for worker in workers:
            worker.result()


def settled(world):
    graph = world.graph("acme")
    eventually(lambda: graph.send("MATCH (n) RETURN count(n)").status == 200)
    return graph


def leader(world, cluster):
    """The cluster's own listing can be unavailable during an election."""

    def ask():
        with contextlib.suppress(AssertionError, Disconnected):
            return cluster.leader_of(world.users["acme"])

    return eventually(ask)


@pytest.mark.parametrize(("kills", "steps"), [(2, 3), pytest.param(20, 8, marks=pytest.mark.full)])
def test_invariants_hold_while_leaders_are_killed(start_cluster, kills, steps):
    world, cluster = start_cluster({"cluster.groups": 2})
    bank = Bank(world, cluster)
    with bank.busy() as advance:
        for _ in range(kills):
            advance(steps)
            victim = leader(world, cluster)
            victim.kill9()
            advance(steps)
            victim.start()
    bank.check(settled(world))
    for node in cluster.nodes:
        node.kill9()
    for node in cluster.nodes:
        node.start()
    bank.check(settled(world))


@pytest.mark.full
def test_invariants_hold_when_a_paused_leader_returns(start_cluster):
    """It still has its old graph in memory, and may lead again."""
    world, cluster = start_cluster({"cluster.groups": 2, "server.request_timeout_ms": 5000})
    bank = Bank(world, cluster)
    with bank.busy() as advance:
        for _ in range(6):
            advance(5)
            victim = leader(world, cluster)
            world.node = next(node for node in cluster.nodes if node is not victim)
            victim.freeze()
            try:
                probe = world.graph("acme")
                eventually(
                    lambda probe=probe: probe.send("MATCH (a:Account {n: 0}) SET a.seen = timestamp()").status == 200
                )
            finally:
                victim.thaw()
    bank.check(settled(world))


def start_balanced(start_cluster):
    world, cluster = start_cluster({"cluster.groups": 7})
    eventually(lambda: sorted(collections.Counter(cluster.shards().values()).values()) == [2, 2, 3])
    return world, cluster


def move(world, cluster, who):
    operator, user = world.service(), world.users[who]

    def begun():
        (before,) = cluster.shards(user).items() or [None]
        others = [node for group, node in cluster.shards().items() if before and group != "0" and node != before[1]]
        return others and operator.post(f"/cluster/tenants/{user}/move", {"to": others[0]}).status == 202 and before

    def ended():
        job = operator.get(f"/cluster/migrations/tenant-{user}").json()
        return job.get("state") in ("completed", "failed") and job

    group, _ = eventually(begun)
    job = eventually(ended)
    assert job["state"] == "completed" and job["shard_id"] != group, job


@pytest.mark.full
def test_a_tenant_moves_with_its_graph(start_cluster):
    world, cluster = start_balanced(start_cluster)
    birch = world.graph("birch")
    expected = fill(birch)
    move(world, cluster, "birch")
    assert_same(birch, expected)
    expected = change(birch)
    move(world, cluster, "birch")
    assert_same(birch, expected)
    bank = Bank(world, cluster)
    with bank.busy() as advance:
        for _ in range(2):
            advance(5)
            move(world, cluster, "acme")
        advance(5)
    bank.check(settled(world))


@pytest.mark.full
def test_a_move_ends_open_transactions_and_statements_in_batches(start_cluster):
    world, cluster = start_balanced(start_cluster)
    graph, count = world.graph("acme"), "MATCH (n) RETURN count(n)"
    transaction = graph.begin("CREATE (:Uncommitted)")
    endless = "UNWIND range(1, 1000000) AS n CALL (n) { CREATE () } IN TRANSACTIONS OF 1 ROW"
    with ThreadPoolExecutor(1) as pool:
        long = pool.submit(world.graph("acme").send, endless)
        eventually(lambda: graph.value(count))
        move(world, cluster, "acme")
        assert long.result().code == "CONFLICT"
    assert transaction.commit().code == "TRANSACTION_NOT_FOUND"
    assert graph.value(count) == long.result().json()["details"]["batches_committed"]
