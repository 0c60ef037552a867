"""Runs a scenario of browser/ against a node, and makes the data that scenarios look at."""

import json
import os
import pathlib
import shutil
import subprocess

import numpy as np

from cluster_nodes import Cluster
from identity_world import NO_BLOCKS, IdentityWorld
from mock_hub import bearer
from npm_packages import installed, node_js

HERE = pathlib.Path(__file__).resolve().parent
SCREENSHOTS = HERE.parents[1] / "build" / "console-screenshots"
MULTI_TENANT = {"auth.enabled": "true", "cluster.enabled": "true", "cluster.trust": "local", **NO_BLOCKS}
ACME = "7c9e6679-7425-40de-944b-e07fc1f90ae7"
BIRCH = "1b4e28ba-2fa1-41d2-883f-0016d3cca427"
CEDAR = "e4d909c2-90d0-4b1c-a068-ffaddf22cbd0"

TOPICS = {
    "astronomy": ["comets", "red dwarfs", "the Kuiper belt", "solar flares"],
    "biology": ["honeybees", "coral reefs", "gut bacteria", "migrating birds"],
    "computing": ["consensus", "garbage collection", "graph search", "compilers"],
    "cooking": ["sourdough", "fermentation", "cast iron", "fresh pasta"],
    "history": ["the Silk Road", "early maps", "printing", "Roman roads"],
    "music": ["counterpoint", "synthesizers", "the cello", "folk songs"],
}
TITLES = ["A short guide to {}", "What we know about {}", "Ten questions on {}", "Notes on {}", "Rethinking {}"]


def browse(scenario, node, **given):
    """`scenario` is `module.function`. Returns what the function returns."""
    chromium = next(filter(None, map(shutil.which, ("chromium-headless-shell", "chromium"))), "")
    assert chromium, "install chromium-headless-shell"
    done = subprocess.run(
        [node_js(), "run.mjs", *scenario.split(".")],
        input=json.dumps({"chromium": chromium, "url": f"http://127.0.0.1:{node.port}", **given}),
        cwd=installed(HERE / "browser"),
        env={**os.environ, "TZ": "UTC"},
        capture_output=True,
        text=True,
        timeout=550,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


def add_articles(client, count):
    """Ids from 1, and a cluster of vectors for each topic."""
    random = np.random.default_rng(5)
    centres = random.normal(size=(len(TOPICS), 32)) * np.r_[4.2, 2.2, np.full(30, 0.25)] + 3
    points = []
    for index in range(count):
        which = index % len(TOPICS)
        topic, subjects = list(TOPICS.items())[which]
        payload = {
            "content": random.choice(TITLES).format(random.choice(subjects)),
            "topic": topic,
            "year": int(random.integers(1995, 2026)),
        }
        vector = centres[which] + random.normal(size=32) * 0.6
        points.append({"id": index + 1, "vector": vector.round(4).tolist(), "payload": payload})
    client.ok("POST", "/collections", {"name": "articles", "dimension": 32, "description": "Synthetic articles"})
    for start in range(0, count, 500):
        client.ok("PUT", "/collections/articles/points", {"points": points[start : start + 500]})
    return points


def add_products(client):
    """Named vectors of every type, and no default vector."""
    spaces = {"image": {"dimension": 2, "metric": "euclidean"}, "tokens": {"type": "multi", "dimension": 2}}
    client.ok("POST", "/collections", {"name": "products", "named_vectors": {**spaces, "words": {"type": "sparse"}}})
    points = [
        {
            "id": name,
            "payload": {"price": 10 * (index + 1)},
            "named_vectors": {
                "image": [index, 1],
                "tokens": [[1, index], [index + 1, 1]],
                "words": {"indices": [index, 4_000_000_000], "values": [2, 1]},
            },
        }
        for index, name in enumerate(["lamp", "chair", "desk"])
    ]
    points.append({"id": "rug", "named_vectors": {"image": [9, 9]}})
    client.ok("PUT", "/collections/products/points", {"points": points})


def add_library(client):
    """A graph of 9 nodes and 13 relationships. Ada and Ben have three between them, and Ada has two loops."""
    query = """
        CREATE (ada:Person {name: 'Ada', born: 1985}), (ben:Person {name: 'Ben'}), (cy:Person:Editor {name: 'Cy'}),
          (bees:Book {title: 'Honeybees'}), (maps:Book {title: 'Early maps'}), (reefs:Book {title: 'Coral reefs'}),
          (biology:Topic {name: 'Biology'}), (history:Topic {name: 'History'}), (:Topic {name: 'Music'}),
          (ada)-[:KNOWS {since: 2019}]->(ben), (ben)-[:KNOWS]->(ada), (ada)-[:CITES]->(ben),
          (ada)-[:QUOTES]->(ada), (ada)-[:CORRECTS]->(ada),
          (ada)-[:WROTE]->(bees), (ben)-[:WROTE]->(maps), (ben)-[:WROTE]->(reefs),
          (cy)-[:EDITED]->(bees), (cy)-[:EDITED]->(reefs),
          (bees)-[:ABOUT]->(biology), (reefs)-[:ABOUT]->(biology), (maps)-[:ABOUT]->(history)
    """
    client.ok("POST", "/cypher", {"query": query})


class LocalCluster(Cluster):
    """Three multi-tenant nodes with local keys, and three tenants of different sizes."""

    def __init__(self, make_node, **settings):
        self.operator_token = None
        super().__init__(make_node, 3, {**MULTI_TENANT, "cluster.groups": "4", **settings})
        self.keys = {}
        for tenant, articles in ((ACME, 780), (BIRCH, 60), (CEDAR, 300)):
            body = {"name": "admin", "tenant_id": tenant, "permissions": ["ADMIN"]}
            self.keys[tenant] = self.any().ok("POST", "/auth/keys", body)["api_key"]
            add_articles(self.client(tenant), articles)
        self.wait_until(lambda: len(self.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]) == 12)
        self.wait_until(lambda: len(self.shards()) == 4)
        self.wait_until(lambda: sum(t["vectors"] for t in self.any().ok("GET", "/cluster/tenants")["tenants"]) == 1140)

    def any(self):
        self.operator_token = self.operator_token or IdentityWorld(self.nodes[0]).token()
        self.headers = bearer({"key": self.operator_token})
        return super().any()

    def client(self, tenant):
        return self.nodes[0].client(headers=bearer({"key": self.keys[tenant]}))

    def login(self):
        return list(IdentityWorld(self.nodes[0]).root_credentials())
