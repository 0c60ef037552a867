"""Upgrades under load, rolls back to the real previous release, upgrades again and finalizes."""

import contextlib
import itertools
import shutil
import subprocess
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

import pytest

from client import Client, Disconnected
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from deployment import seal, wait_for
from earlier_release import BEFORE, PREVIOUS_RELEASE, PREVIOUS_REVISION, needs_previous_release
from mock_hub import bearer
from node import Node, built
from released_checks import check_deployment
from spread_collections import make_spread
from tenant_writer import TenantWriter
from test_released_backups import restore_from_nothing

pytestmark = needs_previous_release
OLD, NEW = BEFORE, Node.program
MODES = ("standalone", "multi-tenant", "tenant-databases", "encrypted")
NO_LIMITS = {f"rate_limiting.default_requests_per_{span}": 1_000_000 for span in ("minute", "hour", "day")}


class Load:
    """Adds points to a collection and to its model. It repeats each request, by id, until a node acknowledges it."""

    def __init__(self, nodes, credential, points):
        self.nodes, self.credential, self.points = itertools.cycle(nodes), credential, points
        self.done = threading.Event()
        self.correlation_ids = set()

    def run(self):
        while not self.done.wait(0.02):
            key, vector = str(uuid.uuid4()), [len(self.points) / 8, 1]
            wait_for(lambda key=key, vector=vector: self.write(key, vector), "a write")
            self.points[key] = {"vector": vector}

    def write(self, key, vector):
        if not (port := next(self.nodes).port):
            return False
        headers = bearer(self.credential) | {"X-Waggle-Request-Id": key}
        with contextlib.closing(Client(port, headers=headers)) as client, contextlib.suppress(Disconnected):
            answer = client.post("/collections/load/points", {"points": [{"id": key, "vector": vector}]})
            assert answer.status in (200, 503, 504), answer
            if answer.status == 200:
                self.correlation_ids.add(answer.headers["X-Correlation-Id"])
            return answer.status == 200
        return False


class Journey:
    """Changes the nodes' program. Each step leaves data, keys and backups, which the next step's program must serve."""

    def __init__(self, deployment, nodes, stage, turns):
        self.deployment, self.nodes, self.stage, self.turns = deployment, nodes, stage, iter(turns)
        self.tenant = deployment.manifest["tenants"][0]
        self.writer = TenantWriter(self.tenant["name"])
        self.writer.collections = self.tenant["expected"][stage]
        self.writer.collections["load"] = {"settings": {"dimension": 2, "metric": "euclidean"}, "points": {}}
        root = {"username": "root", "password": deployment.manifest["root_password"]}
        credential = self.tenant.get("key") or nodes[0].client().ok("POST", "/auth/login", root)["access_token"]
        self.load = Load(nodes, credential, self.writer.collections["load"]["points"])
        self.keys = {}

    def client(self):
        return self.deployment.client(self.load.credential)

    def status(self):
        return self.deployment.operator().ok("GET", "/cluster/upgrade")

    @contextlib.contextmanager
    def step(self):
        self.load.done.clear()
        with ThreadPoolExecutor(1) as pool:
            self.writing = pool.submit(self.load.run)
            try:
                self.await_writes()
                yield
                self.await_writes()
            finally:
                self.load.done.set()
            self.writing.result()
        self.check()
        self.replace_key()
        seal(self.client(), "load")

    def await_writes(self):
        wanted = len(self.load.points) + 10
        wait_for(lambda: len(self.load.points) >= wanted or self.writing.done(), "writes")

    def install(self, program, nodes=None):
        """A crash is the harder case: the other program gets a log to replay."""
        for node in nodes or self.nodes:
            node.kill9()
            node.program = program
            node.start()
            self.await_writes()

    def replace_key(self):
        operator = self.deployment.operator()
        rights = {"permissions": ["read"]} | ({"operator": True} if "key" in self.tenant else {})
        for status in (200, 401):
            key = operator.ok("POST", "/auth/keys", {"name": f"key{len(self.keys)}", **rights})
            self.keys[key["api_key"]] = status
        operator.ok("DELETE", f"/auth/keys/{key['id']}")

    def change(self):
        self.writer.client = self.client()
        self.writer.change(next(self.turns))
        seal(self.writer.client, "docs")

    def check(self):
        wait_for(lambda: all(node.client().get("/readyz").status != 503 for node in self.nodes), "a leader")
        check_deployment(self.deployment, self.stage)
        newest = dict(list(self.keys.items())[-2:])  # More failures would get the address blocked.
        assert {key: self.deployment.client(key).get("/auth/me").status for key in newest} == newest

    def check_audit_logs(self, wagglectl):
        for node in self.nodes:
            subprocess.run([wagglectl, "audit", "verify", "--dir", node.audit_dir], check=True)
        if "key" in self.tenant:  # Only multi-tenant mode audits writes.

            def unrecorded():
                log = "".join(file.read_text() for node in self.nodes for file in node.audit_dir.glob("*.jsonl"))
                return [one for one in self.load.correlation_ids if one not in log]

            wait_for(lambda: not unrecorded(), "the audit records of all acknowledged writes")

    def go_there_and_back_again(self):
        with self.step():
            self.install(NEW)
        wait_for(lambda: self.status()["state"] == "pending", "all nodes' versions")
        assert self.status()["rollback_to"] == PREVIOUS_RELEASE
        self.change()
        self.deployment.compact()
        backup = self.client().ok("POST", "/hub/backups", {"name": "new", "format": "native"})["backup"]["id"]
        cluster_backup = self.deployment.run_cluster_job("backup", "/cluster/backups")["backup_id"]
        backed_up = set(self.load.points)

        with self.step():
            self.install(OLD)
        self.check_audit_logs(Path(OLD).parents[1] / "wagglectl/wagglectl")
        self.deployment.run_cluster_job("verify", f"/cluster/backups/{cluster_backup}/verify")
        restore_from_nothing(self.client(), backup)
        for key in set(self.load.points) - backed_up:
            del self.load.points[key]
        self.check()

        second_attempt = time.time()
        with self.step():
            self.install(NEW)
        due = datetime.fromisoformat(wait_for(lambda: self.status()["finalize_at"], "the schedule"))
        assert due.timestamp() >= second_attempt + 7 * 86_400 - 1

        with self.step():
            assert self.deployment.operator().ok("POST", "/cluster/upgrade/finalize")["state"] == "finalized"
        with self.step():
            self.install(NEW)
        assert self.status()["state"] == "finalized"
        self.check_audit_logs(built("tools/wagglectl/wagglectl"))


@pytest.mark.parametrize("unpacked", [f"{PREVIOUS_REVISION}/{mode}" for mode in MODES], indirect=True)
def test_a_single_node(unpacked):
    unpacked.node.program = OLD
    unpacked.node.settings["backup.pitr.enabled"] = "true"
    if "hub.enabled" in unpacked.node.settings:
        unpacked.node.settings |= NO_LIMITS
    with unpacked:
        journey = Journey(unpacked, [unpacked.node], "final", [3])
        journey.client().ok("POST", "/collections", {"name": "load", "dimension": 2, "metric": "euclidean"})
        journey.go_there_and_back_again()


@pytest.fixture
def cluster(unpacked):
    """Three nodes of the earlier release, into which its cluster backup is restored."""
    template = unpacked.node
    shutil.rmtree(template.data_dir)
    with unpacked, contextlib.ExitStack() as nodes:
        template.close()

        def make_node(settings):
            environment = template.environment | {"HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
            node = Node(unpacked.directory / settings["cluster.node_id"], settings, environment)
            node.program = OLD
            return nodes.enter_context(node)

        settings = template.settings | NO_LIMITS | {"cluster.groups": 3, "cluster.compare_after_seconds": 2}
        settings["cluster.election_timeout_ms"] = 1500
        cluster = Cluster(make_node, 3, settings, headers={"x-hivehub-service": INBOUND_SECRET})
        cluster.rebalance()
        unpacked.node = cluster.nodes[0]
        unpacked.run_cluster_job("restore", f"/cluster/backups/{unpacked.manifest['cluster_backup']}/restore")
        yield cluster


@pytest.mark.parametrize("unpacked", [f"{PREVIOUS_REVISION}/multi-tenant"], indirect=True)
def test_a_cluster(unpacked, cluster):
    journey = Journey(unpacked, cluster.nodes, "changed", [2, 3])
    make_spread(cluster, journey.client(), "load", 3, metric="euclidean")
    with journey.step():
        journey.install(NEW, cluster.nodes[:2])
    journey.change()
    wait_for(lambda: journey.status()["older_nodes"] == ["3"], "the nodes' versions")
    refused = cluster.any().post("/cluster/upgrade/finalize")
    assert refused.status == 409 and "node 3 runs an earlier version" in refused.text, refused
    journey.go_there_and_back_again()

    def replicas():
        return cluster.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]

    now = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + 1))
    wait_for(lambda: all((line["compared_at"] or "") > now for line in replicas()), "a comparison of the replicas")
    assert not any(line["differs"] for line in replicas())
