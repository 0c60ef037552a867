"""Deployments that are filled once, and copied for each case."""

import contextlib
import random
import secrets
import subprocess
import time

from client import Disconnected
from cluster_nodes import PATIENCE, Cluster
from cluster_world import INBOUND_SECRET, World
from mock_hub import bearer
from node import Node
from ports import free_port
from shared_vectors import ROWS, has_parity, links
from tenant_model import Tenant

OPERATOR = {"x-hivehub-service": INBOUND_SECRET}
SETTINGS = {
    "hub.paths.get_quota": "",
    **{f"rate_limiting.default_requests_per_{span}": 1_000_000 for span in ("minute", "hour", "day")},
}


class Template:
    """acme has vectors that are stored once, a backup, and fresh points. birch is small."""

    def __init__(self, hub, directory, shape):
        self.nodes, self.points = [], {}
        environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        with contextlib.ExitStack() as stack:

            def make(settings):
                self.nodes.append(stack.enter_context(Node(directory / str(len(self.nodes)), settings, environment)))
                return self.nodes[-1]

            settings = hub.settings(**SETTINGS)
            if shape == "encrypted":
                (key := directory / "master.key").touch(0o600)
                key.write_text(secrets.token_hex(32))
                settings |= {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": key}
            if shape in ("cluster", "encrypted"):
                Cluster(make, 3, {**settings, "cluster.groups": 2}, headers=OPERATOR)
            else:
                make(settings | ({"hub.tenant_isolation": "storage"} if shape == "databases" else {})).start()
            self.world = World(hub, self.nodes[0])
            self._fill()
            for node in self.nodes:
                assert node.stop() == 0

    def _fill(self):
        rng = random.Random(1)
        acme, birch = (Tenant(lambda who=who: self.world.client(who), {}, rng, True) for who in ("acme", "birch"))
        birch.create(40)
        acme.create(ROWS)

        def has_parity_everywhere():
            acme.seal()  # A new cluster is still spreading its leaders, and followers fetch only their leader's files.
            time.sleep(0.5)
            return all(any(map(has_parity, links(node))) for node in self.nodes)

        Cluster.wait_until(has_parity_everywhere, 180)
        acme.upsert([f"fresh{n}" for n in range(20)])
        self.backup = acme.call("POST", "/hub/backups", {"name": "before", "format": "native"})["backup"]["id"]
        self.points = {"acme": acme.points, "birch": birch.points}


class Deployment:
    def __init__(self, template, make_node, rng):
        self.template, self.nodes = template, []
        self.tenant = template.world.users["acme"]
        for original in template.nodes:
            node = make_node(settings=original.settings, environment=original.environment)
            node.listen_port = free_port()
            subprocess.run(["cp", "-a", original.data_dir, node.data_dir], check=True)  # keeps the hard links
            self.nodes.append(node.start())
        self.entry = self.nodes[0]
        self.acme, self.birch = (
            Tenant(lambda who=who: self.client(self.entry, who), points, rng, retries=len(self.nodes) > 1)
            for who, points in template.points.items()
        )

    def client(self, node, who="acme"):
        return node.client(headers=bearer(self.template.world.keys[who]))

    def operate(self, node, method, path):
        return self.acme.call(method, path, client=lambda: node.client(headers=OPERATOR))

    def scrub(self, node):
        """Stands for the scheduled pass. A node that replaces its store restarts, and forgets the request."""
        awaited = self.operate(node, "POST", "/cluster/scrub")["awaited"]

        def has_ended():
            status = self.operate(node, "GET", "/cluster/scrub")
            return status["finished"] >= awaited or not status["running"]

        Cluster.wait_until(has_ended)

    def wait_until_healthy(self):
        def is_healthy(node):
            assert node.running, node.log_tail()
            with contextlib.suppress(Disconnected):
                return node.client(headers=OPERATOR).get("/health").json().get("status") == "healthy"
            return False

        Cluster.wait_until(lambda: all(map(is_healthy, self.nodes)), 2 * PATIENCE)
