"""Three nodes under light load, scraped by a Prometheus with the example configuration and the shipped rules."""

import contextlib
import itertools
import re
import string
import threading
import time

import yaml

from client import Client, Disconnected
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET, World
from faultfs import FaultDisk
from mock_hub import MockHub, bearer
from monitoring_files import load, rules_of
from ports import free_port
from prometheus_server import Prometheus

SCRAPE_TOKEN = "scrape-token-of-the-tests"
INTERVAL, PENDING, WINDOW = "2s", "4s", "10s"
PATIENCE_SECONDS = 180
SETTINGS = {
    "cluster.groups": 2,
    "cluster.election_timeout_ms": 2000,
    # The nodes then call HiveHub in every window.
    "hub.cache.quota_ttl_seconds": 2,
    "hub.usage_report_interval": 10,
}


def shortened(query):
    """The same query with every range and offset cut to WINDOW. Thresholds stay as they are."""
    return re.sub(r"(\[|offset )(\d+[smhd]|\$__rate_interval)", rf"\g<1>{WINDOW}", query)


def write_configuration(directory, targets):
    rules = load("alerts.yml")
    for rule in rules_of(rules):
        rule["expr"] = shortened(rule["expr"])
        if "for" in rule:
            rule["for"] = PENDING
    configuration = load("prometheus.yml")
    del configuration["alerting"]
    configuration["global"] = {"scrape_interval": INTERVAL, "evaluation_interval": INTERVAL}
    (job,) = configuration["scrape_configs"]
    (nodes,) = job["static_configs"]
    job["scheme"], nodes["targets"] = "http", targets
    directory.mkdir()
    (directory / job["authorization"]["credentials_file"]).write_text(SCRAPE_TOKEN + "\n")
    (directory / "alerts.yml").write_text(yaml.safe_dump(rules))
    (directory / "prometheus.yml").write_text(yaml.safe_dump(configuration))
    return directory / "prometheus.yml"


class FixedPortHub(MockHub):
    """Listens on the same port after a restart."""

    def __init__(self):
        self.address = f"127.0.0.1:{free_port()}"
        super().__init__()

    def start(self):
        self.command[self.command.index("--listen") + 1] = self.address
        super().start()


class MonitoredCluster:
    def __init__(self, make_node, directory, stack):
        """`stack` is an ExitStack, which ends the load, Prometheus and the hub."""
        self.hub = stack.enter_context(FixedPortHub())
        self.disks = [FaultDisk(directory / f"node{i}") for i in range(3)]
        secrets = {**self.hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        secrets["WAGGLE_METRICS__SCRAPE_TOKEN"] = SCRAPE_TOKEN
        each = [{"directory": disk.data_dir.parent, "environment": secrets | disk.environment} for disk in self.disks]
        ports = iter([free_port() for _ in self.disks])

        def make_node_with_fixed_port(**arguments):
            node = make_node(**arguments)
            node.listen_port = next(ports)
            return node

        operator = {"x-hivehub-service": INBOUND_SECRET}
        self.cluster = Cluster(make_node_with_fixed_port, 3, self.hub.settings(**SETTINGS), headers=operator, each=each)
        self.nodes = self.cluster.nodes
        self.instances = [f"127.0.0.1:{node.port}" for node in self.nodes]
        self.world = World(self.hub, self.nodes[0])
        for tenant in self.world.users:
            self.world.client(tenant).ok("POST", "/collections", {"name": "docs", "dimension": 2})
        configuration = write_configuration(directory / "prometheus", self.instances)
        self.prometheus = stack.enter_context(Prometheus(configuration))
        self.wait_for(self.prometheus.is_ready, True)

        self._stopping = threading.Event()
        for node in self.nodes:
            thread = threading.Thread(target=self._send_load, args=(node.port,))
            thread.start()
            stack.callback(thread.join)
        stack.callback(self._stopping.set)
        self.wait_for(lambda: len(self.prometheus.query("up == 1")), 3)

    def _send_load(self, port):
        with contextlib.closing(Client(port, timeout=10)) as client:
            for n, key in enumerate(itertools.cycle(self.world.keys.values())):
                if self._stopping.wait(0.5):
                    return
                point = {"id": port * 10_000 + n, "vector": [n, 1]}
                with contextlib.suppress(Disconnected):
                    client.post("/collections/docs/points", {"points": [point]}, headers=bearer(key))
                    client.post("/collections/docs/search", {"vector": [1, n], "limit": 3}, headers=bearer(key))

    def firing(self, names):
        """Those of `names` that fire, each as (name, instance). An alert about the whole cluster has no instance."""
        alerts = self.prometheus.query('ALERTS{alertstate="firing"}')
        return {(alert["alertname"], alert.get("instance")) for alert in alerts if alert["alertname"] in names}

    def panel(self, query, instance):
        """The series that a dashboard's query returns for that node and all tenants."""
        variables = {"cluster": "production", "instance": instance, "tenant": ".+"}
        return self.prometheus.query(string.Template(shortened(query)).substitute(variables))

    @staticmethod
    def wait_for(observe, expected):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (observed := observe()) != expected:
            assert time.monotonic() < deadline, f"expected {expected}, still {observed}"
            time.sleep(0.5)
