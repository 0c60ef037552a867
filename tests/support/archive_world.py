"""Nodes with an archive that can all be lost, and tenants with a model of their points."""

import shutil
import uuid

from archive_steps import restore_cluster, wait_until_archived
from cluster_nodes import Cluster
from mock_hub import bearer
from offload_world import OPERATOR, UNLIMITED, when_served
from s3_server import S3Server
from sdk_hub import ENVIRONMENT
from spread_collections import points_of


class ArchiveWorld:
    def __init__(self, make_node, hub, nodes, settings):
        self.make_node, self.hub, self.cluster, self.nodes = make_node, hub, None, []
        self.settings = hub.settings(**{"archive.interval_seconds": 1, **UNLIMITED})
        self.settings |= settings
        self.start(nodes)

    def make(self, settings=None):
        merged = {key: value for key, value in (self.settings | (settings or {})).items() if value is not None}
        return self.make_node(settings=merged, environment=ENVIRONMENT | S3Server.environment)

    def start(self, nodes=1, **settings):
        """On empty disks."""
        self.settings |= settings
        groups = {"cluster.groups": self.settings.pop("cluster.groups", 3), "cluster.election_timeout_ms": 1500}
        self.cluster = Cluster(self.make, nodes, groups, headers=OPERATOR) if nodes > 1 else None
        self.nodes = self.cluster.nodes if self.cluster else [self.make().start()]
        return self

    def lose(self):
        for node in self.nodes:
            if node.running:
                node.kill9()
            shutil.rmtree(node.data_dir)

    def lose_and_restore(self, nodes=1, at=None, **settings):
        self.lose()
        restore_cluster(self.start(nodes, **settings).operator(), at)

    @property
    def node(self):
        return next(node for node in self.nodes if node.running)

    def operator(self, node=None):
        return (node or self.node).client(headers=OPERATOR)

    def status(self, node=None):
        return self.operator(node).ok("GET", "/cluster/archive")

    def archived(self):
        return wait_until_archived(self.nodes, OPERATOR)

    def metric(self, name):
        pages = [self.operator(node).get("/metrics").text for node in self.nodes if node.running]
        return sum(
            float(line.split()[1]) for page in pages for line in page.splitlines() if line.startswith(name + " ")
        )

    def tenant(self, points=20):
        return ArchivedTenant(self).create(points)


class ArchivedTenant:
    """`model` has the payloads of the collection `docs` by id."""

    def __init__(self, world):
        self.world, self.id = world, world.hub.user("tenant")
        self.key = world.hub.key(self.id, "ADMIN")
        self.model = {}

    def client(self, node=None):
        return (node or self.world.node).client(headers=bearer(self.key))

    def create(self, points, **options):
        body = {"name": "docs", "dimension": 2, **options}
        answer = when_served(lambda: self.client().post("/collections", body))
        assert answer.status == 200, answer
        self.model = {}
        return self.write(range(points))

    def write(self, numbers, text=None, client=None):
        payloads = {f"p{n}": {"text": text or f"secret-{uuid.uuid4()}"} for n in numbers}
        points = [{"id": name, "vector": [1, 2], "payload": payload} for name, payload in payloads.items()]
        client = client or self.client()
        answer = when_served(lambda: client.post("/collections/docs/points", {"points": points}))
        assert answer.status == 200, answer
        self.model = self.model | payloads
        return self

    def delete(self, numbers):
        ids = [f"p{n}" for n in numbers]
        self.client().ok("POST", "/batch_delete", {"collection": "docs", "ids": ids})
        self.model = {name: payload for name, payload in self.model.items() if name not in ids}

    def stored(self, name="docs"):
        return {name: payload for name, (_, payload) in points_of(self.client(), name).items()}

    def check(self, model=None):
        model = self.model if model is None else model
        assert self.stored() == model
        assert self.client().ok("GET", "/hub/usage/quota")["quota"]["vectors"]["used"] == len(model)
        hits = self.client().ok("POST", "/collections/docs/search", {"vector": [1, 2], "limit": 5})["results"]
        assert len(hits) == min(5, len(model))
        assert all(hit["payload"] == model[hit["id"]] for hit in hits)

    def erase(self):
        return self.world.operator().post("/hub/tenant/cleanup", {"tenant_id": self.id, "confirm": True})
