"""Nodes that offload tenants to a bucket, and what a tenant can see of its data."""

import os
import time
from pathlib import Path

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from disk_collections import embeddings, packed, upsert
from mock_hub import bearer
from s3_server import S3Server

OPERATOR = {"x-hivehub-service": INBOUND_SECRET}
UNLIMITED = {f"rate_limiting.default_requests_per_{window}": 10**9 for window in ("minute", "hour", "day")}
BILLED = ("vectors_inserted", "vectors_deleted", "storage_added", "storage_freed")


class OffloadWorld:
    def __init__(self, make_node, hub, bucket, nodes, settings):
        self.hub, self.bucket = hub, bucket
        common = hub.settings(**{"hub.paths.get_quota": "", **UNLIMITED}) | bucket.settings()
        common |= {"offload.retention_seconds": 1} | settings
        common = {key: value for key, value in common.items() if value is not None}
        environment = {**hub.environment, **S3Server.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}

        def make(settings=None):
            return make_node(settings=common | (settings or {}), environment=environment)

        groups = {"cluster.groups": settings.get("cluster.groups", 2)}
        self.cluster = Cluster(make, nodes, groups, headers=OPERATOR) if nodes > 1 else None
        self.nodes = self.cluster.nodes if self.cluster else [make().start()]

    @property
    def node(self):
        return next(node for node in self.nodes if node.running)

    def operator(self, node=None):
        return (node or self.node).client(headers=OPERATOR)

    def tenant(self):
        return OffloadTenant(self)

    def wait_until_bucket_is_empty(self):
        Cluster.wait_until(lambda: not self.bucket.files() and not self.bucket.uploads())


class OffloadTenant:
    def __init__(self, world):
        self.world, self.id = world, world.hub.user("tenant")
        self.key = world.hub.key(self.id, "ADMIN")

    def client(self, node=None, **headers):
        return (node or self.world.node).client(headers=bearer(self.key) | headers)

    def fill(self, name="docs", rows=300, dimension=32, **options):
        self.client().ok("POST", "/collections", {"name": name, "dimension": dimension, **options})
        vectors = embeddings(rows, dimension)
        upsert(self.client(), name, vectors)
        return vectors

    def act(self, what):
        return self.world.operator().post(f"/hub/tenant/{self.id}/{what}")

    def move(self, what):
        """Returns the tiers by collection once `offload` or `onload` is done."""
        while True:
            answer = self.act(what)
            assert answer.status == 200, answer
            if answer.json()["done"]:
                return {one["name"]: one for one in answer.json()["collections"]}

    def offload(self, name="docs"):
        moved = self.move("offload")[name]
        assert moved["tier"] == "bucket", moved
        return moved

    def tier(self, name="docs"):
        listed = self.world.operator().ok("GET", f"/hub/tenant/{self.id}/tiers")["collections"]
        return next(one["tier"] for one in listed if one["name"] == name)

    def wait_for_tier(self, tier, name="docs"):
        Cluster.wait_until(lambda: self.tier(name) == tier)

    def points(self, name="docs", client=None):
        """With their versions."""
        client, found = client or self.client(), []
        while page := client.ok("GET", f"/collections/{name}/vectors?limit=1000&offset={len(found)}")["vectors"]:
            found += page
        return found

    def search(self, vector, name="docs", client=None, **more):
        body = {"vector": packed(vector), "limit": 10, **more}
        return (client or self.client()).post(f"/collections/{name}/search", body)

    def hits(self, vector, name="docs", client=None, **more):
        answer = self.search(vector, name, client, **more)
        assert answer.status == 200, answer
        return [(hit["id"], hit["score"], hit["payload"]) for hit in answer.json()["results"]]

    def usage(self):
        """What it holds and what its writes are billed."""
        client = self.client()
        statistics = client.ok("GET", "/hub/usage/statistics")["stats"]
        quota = client.ok("GET", "/hub/usage/quota")["quota"]
        return {name: statistics[name] for name in BILLED} | {
            name: quota[name]["used"] for name in ("vectors", "storage")
        }

    def files(self, node=None):
        """Unlike `rglob`, `os.walk` passes over a folder that the node deletes meanwhile."""
        folders = os.walk((node or self.world.node).data_dir / self.id)
        return sorted(Path(folder, name) for folder, _, names in folders for name in names if name.endswith(".segment"))


def when_served(request):
    """Repeats a request after a 503, as clients do."""
    deadline = time.monotonic() + 60
    while (answer := request()).status == 503:
        assert time.monotonic() < deadline, answer
        time.sleep(0.05)
    return answer
