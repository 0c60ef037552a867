"""Concurrent clients read, write and compare-and-set points under partitions and kills. Porcupine checks them."""

import collections
import contextlib
import itertools
import json
import random
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from client import Client, Disconnected
from spread_collections import make_spread
from tools.lint import toolchains

pytestmark = pytest.mark.full
KEYS = ["a", "b", "c", "d"]


@pytest.fixture(scope="module")
def porcupine(tmp_path_factory):
    program = tmp_path_factory.mktemp("porcupine") / "porcupine"
    built = toolchains.go().run(Path(__file__).parent / "porcupine", "go", "build", "-buildvcs=false", "-o", program)
    assert built.returncode == 0, built.stderr
    return program


@pytest.fixture
def verdict(porcupine, tmp_path):
    def check(history):
        drawing = tmp_path / "history.html"
        print(f"{len(history)} operations; an illegal history is drawn in {drawing}")
        return subprocess.check_output([porcupine, drawing], input=json.dumps(history), text=True).strip()

    return check


class Workload:
    """Each node has two writers and a reader. The reader goes on when a partition holds the writers up."""

    def __init__(self, cluster, consistency):
        self.cluster, self.consistency = cluster, consistency
        self.history, self.values, self.done = [], itertools.count(1), threading.Event()

    @contextlib.contextmanager
    def running(self):
        clients = list(itertools.product(self.cluster.nodes, (["read"], ["read", "write", "cas"], ["write", "cas"])))
        with ThreadPoolExecutor(len(clients)) as pool:
            self.futures = [pool.submit(self.run, number, *client) for number, client in enumerate(clients)]
            try:
                yield
            finally:
                self.done.set()
                for future in self.futures:
                    future.result()

    def run(self, number, node, kinds):
        choices = random.Random(number)
        while not self.done.wait(0.01):
            key, kind = choices.choice(KEYS), choices.choice(kinds)
            if kind == "write":
                self.write(number, node, key, None)
            elif (point := self.read(number, node, key)) and kind == "cas":
                self.write(number, node, key, point)

    @staticmethod
    def send(node, *request):
        """None if the outcome is unknown."""
        if port := node.port:
            client = Client(port, 3, connect=node.machine.connect)
            with contextlib.closing(client), contextlib.suppress(Disconnected):
                answer = client.request(*request)
                assert answer.status in (200, 412, 503, 504), answer
                return answer if answer.status < 500 else None
        return None

    def record(self, **operation):
        self.history.append({**operation, "return": time.monotonic_ns()})

    def read(self, number, node, key):
        call = time.monotonic_ns()
        if not (answer := self.send(node, "GET", f"/collections/docs/vectors/{key}?consistency={self.consistency}")):
            return None
        point = answer.json()
        self.record(client=number, key=key, kind="read", value=point["payload"]["v"], outcome="ok", call=call)
        return point

    def write(self, number, node, key, expected):
        """It is repeated under its request id, as by the SDKs, so a write that is applied twice shows too."""
        value = next(self.values)
        operation, body = {"kind": "write", "call": time.monotonic_ns()}, {"payload": {"v": value}}
        if expected:
            operation |= {"kind": "cas", "expected": expected["payload"]["v"]}
            body["if_version"] = expected["version"]
        request = "PUT", f"/collections/docs/vectors/{key}", body, {"X-Waggle-Request-Id": f"write-{value}"}
        while not (answer := self.send(node, *request)) and not self.done.wait(0.05):
            pass
        outcome = {200: "ok", 412: "mismatch"}[answer.status] if answer else "unknown"
        self.record(client=number, key=key, value=value, outcome=outcome, **operation)

    def await_writes(self):
        """Returns when each key has been written several times."""
        first = len(self.history)

        def enough():
            recent = self.history[first:]
            writes = collections.Counter(op["key"] for op in recent if op["kind"] != "read" and op["outcome"] == "ok")
            return all(writes[key] >= 5 for key in KEYS) or any(future.done() for future in self.futures)

        self.cluster.wait_until(enough, 120)


@contextlib.contextmanager
def isolated(node, _):
    node.machine.pull_cable()
    yield
    node.machine.plug_in()


@contextlib.contextmanager
def unanswered(node, others):
    for other in others:
        other.machine.is_deaf_to(node.machine)
    yield
    for other in others:
        other.machine.is_deaf_to(node.machine, False)


@contextlib.contextmanager
def killed(node, _):
    node.kill9()
    yield
    node.start()


@contextlib.contextmanager
def paused(node, _):
    node.freeze()
    yield
    node.thaw()


@contextlib.contextmanager
def all_killed(node, others):
    for step in ("kill9", "spawn", "wait_ready"):
        for one in (node, *others):
            getattr(one, step)()
    yield


def history_under_faults(cluster, consistency, faults, shards=1):
    if shards > 1:
        make_spread(cluster, cluster.any(), shards=shards)
    else:
        cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    points = [{"id": key, "vector": [1, 1], "payload": {"v": 0}} for key in KEYS]
    cluster.any().ok("POST", "/collections/docs/points", {"points": points})
    cluster.all_agree("docs")
    workload = Workload(cluster, consistency)
    with workload.running():
        workload.await_writes()
        for offset, fault in itertools.product((0, 1), faults):  # first the leader, then a follower
            victim = cluster.nodes[cluster.nodes.index(cluster.leader()) - offset]
            with fault(victim, [node for node in cluster.nodes if node is not victim]):
                workload.await_writes()
            workload.await_writes()
    seen = {(operation["kind"], operation["outcome"]) for operation in workload.history}
    assert seen >= {("read", "ok"), ("write", "ok"), ("cas", "ok"), ("cas", "mismatch")}
    return workload.history


@pytest.mark.parametrize("shards", [1, 3], ids=["one-group", "distributed"])
def test_strong_reads_and_writes_are_linearizable(verdict, machines, make_cluster, shards):
    cluster = make_cluster(machines=machines, **{"cluster.groups": 3})
    faults = [isolated, killed, unanswered, paused, all_killed]
    assert verdict(history_under_faults(cluster, "strong", faults, shards)) == "Ok"


def test_eventual_reads_are_not(verdict, machines, make_cluster):
    cluster = make_cluster(machines=machines, **{"cluster.groups": 3})
    history = history_under_faults(cluster, "eventual", [isolated, killed])
    assert verdict(history) == "Illegal"
    assert verdict([operation for operation in history if operation["kind"] != "read"]) == "Ok"
