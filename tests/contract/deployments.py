"""Fixtures for modules whose tests share one deployment and each make their own collections."""

import contextlib
import itertools

import pytest

from cluster_nodes import Cluster
from node import Node
from spread_collections import make_spread


class Deployment:
    def __init__(self, client, cluster=None):
        self.client, self.cluster = client, cluster
        self.names = (f"c{number}" for number in itertools.count())

    def create(self, dimension=2, shards=3, **settings):
        """The name of a new collection, which is distributed in a cluster."""
        name = next(self.names)
        if self.cluster:
            make_spread(self.cluster, self.client, name, shards, dimension=dimension, **settings)
        else:
            body = {"name": name, "dimension": dimension, "sharding": {"shard_count": shards}, **settings}
            self.client.ok("POST", "/collections", body)
        return name

    def points(self, name):
        """The stored payloads, by id."""
        page = self.client.ok("GET", f"/collections/{name}/vectors?limit=1000")
        return {point["id"]: point["payload"] for point in page["vectors"]}


@pytest.fixture(scope="module")
def single(tmp_path_factory):
    with contextlib.closing(Node(tmp_path_factory.mktemp("node"))) as node:
        yield Deployment(node.start().client())


@pytest.fixture(scope="module")
def distributed(tmp_path_factory):
    with contextlib.ExitStack() as stack:

        def make(settings):
            return stack.enter_context(contextlib.closing(Node(tmp_path_factory.mktemp("node"), settings)))

        cluster = Cluster(make, 3, {})
        yield Deployment(cluster.alive()[0].client(), cluster)


@pytest.fixture(scope="module", params=["single", pytest.param("distributed", marks=pytest.mark.full)])
def deployment(request):
    return request.getfixturevalue(request.param)
