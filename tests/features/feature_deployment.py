"""The nodes that a set of features needs, and a tenant on them with a model of its data."""

import contextlib
import shutil
import uuid

from numpy.random import default_rng

from backup_steps import new_master_key
from bucket_proxy import offload_settings
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from cypher_client import Cypher
from document_library import Library, SwitchedModel
from mock_hub import MockHub, bearer
from model_server import providers_setting
from node import Node
from oauth_issuer import Issuer
from ports import free_port
from qdrant_routes import Qdrant
from s3_server import S3Server
from vector_oracle import (
    COLLECTION,
    VECTORS,
    best_scores,
    check_searches,
    check_stored,
    random_points,
    random_vector,
    scores,
)

OPERATOR = {"x-hivehub-service": INBOUND_SECRET}
UNLIMITED = {f"rate_limiting.default_requests_per_{window}": 10**9 for window in ("minute", "hour", "day")}
QUANTIZED = {"quantization_config": {"scalar": {"type": "int8"}}}
POINTS = 30
PLAN_BYTES = 1 << 32
# Written into payloads and the graph, and looked for in files.
MARKER = "plaintext-marker"


class Deployment(contextlib.ExitStack):
    """`options` names the features that are part of a node's configuration."""

    def __init__(self, directory, options):
        super().__init__()
        self.directory, self.options, self.nodes = directory, options, []
        self.hub, self.s3 = self.enter_context(MockHub()), self.enter_context(S3Server())
        self.model = self.enter_context(SwitchedModel())
        self.issuer = self.enter_context(Issuer()) if "oauth" in options else None
        self.key_file = directory / "master.key"
        self.encryption = new_master_key(self.key_file)
        self.headers = None if "standalone" in options else OPERATOR

    def settings(self, options):
        by_option = {
            "standalone": {},
            "archive": {"archive.dir": self.directory / "archive", "archive.interval_seconds": 1},
            "cluster": {"cluster.listen": f"127.0.0.1:{free_port()}"},
            "encryption": self.encryption,
            "tenant_databases": {"hub.tenant_isolation": "storage"},
            "recovery": {"backup.pitr.enabled": "true"},
            "plans": {"plans.free.storage_bytes": PLAN_BYTES},
            "split": {"limits.shard_split_mb": 1},
            "model": providers_setting(self.directory, self.model.embedder()),
            "bucket": self.s3.settings(),
            "offloading": offload_settings(self.s3.port),
            "oauth": self.issuer and self.issuer.settings(),
            "shared_backups": {"backup.shared": "true", "backup.backup_dir": self.directory / "shared"},
        }
        settings = {"backup.cluster_dir": self.directory / "cluster_backups"}
        if "standalone" not in options:
            settings |= self.hub.settings(**{"hub.paths.get_quota": "", **UNLIMITED})
        if "encryption" in options and "cluster" not in options:
            settings |= by_option["tenant_databases"]
        for option in options:
            settings |= by_option[option]
        return settings

    def node(self, options, settings=None):
        environment = dict(S3Server.environment)
        if "standalone" not in options:
            environment |= {**self.hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
        directory = self.directory / f"node-{uuid.uuid4()}"
        return self.enter_context(Node(directory, self.settings(options) | (settings or {}), environment))

    def start(self):
        if "cluster" in self.options:
            common = {"cluster.groups": 3, "cluster.election_timeout_ms": 3000}
            self.nodes = Cluster(
                lambda settings: self.node(self.options, settings), 3, common, headers=self.headers
            ).nodes
        else:
            self.nodes = [self.node(self.options).start()]

    @contextlib.contextmanager
    def replacement(self, settings=None):
        """An empty single node that has only the master key and the directory of cluster backups."""
        with self.node(self.options - {"archive", "cluster", "bucket", "shared_backups"}, settings) as node:
            yield node.start()
        shutil.rmtree(node.directory)

    def operator(self, node=None):
        return (node or self.nodes[0]).client(headers=self.headers)


class Tenant:
    """Its collection `docs` and its graph are each a function of a version number, which is the whole model."""

    def __init__(self, deployment, features):
        self.deployment, self.features = deployment, features
        self.id = deployment.hub.user("tenant")
        self.key = None if "standalone" in deployment.options else deployment.hub.key(self.id, "ADMIN")
        self.points_version = self.graph_version = self.writes = 0
        self.collection = "docs"

    def client(self, node=None, **headers):
        credential = bearer(self.key) if self.key else {}
        return (node or self.deployment.nodes[-1]).client(headers=credential | headers)

    @property
    def state(self):
        return self.points_version, self.graph_version

    @state.setter
    def state(self, versions):
        self.points_version, self.graph_version = versions

    def points(self, version):
        """The next version deletes a point, adds one and overwrites the others."""
        rng = default_rng(version)
        points = random_points(rng, range(version, version + POINTS))
        for point in points:
            named = point["vector"] if "named_vectors" in self.features else {}
            point["vector"] = named | {"": random_vector(rng, "")}
            point["payload"] |= {"text": f"{MARKER} {version}"}
        return points

    def create(self):
        config = COLLECTION if "named_vectors" in self.features else {"vectors": {"": VECTORS[""]}}
        if "distributed" in self.features:
            config = config | {"shard_number": 2}
        if "quantization" in self.features:
            config = config | {"vectors": config["vectors"] | {"": VECTORS[""] | QUANTIZED}}
        if "on_disk" in self.features:
            config = config | {"vectors": config["vectors"] | {"": config["vectors"][""] | {"on_disk": True}}}
        api = Qdrant(self.client())
        api.ok("PUT", "/collections/docs", config)
        if "forks" in self.features and "distributed" not in self.features:
            self.replace_by_fork()
        if "aliases" in self.features:
            alias = {"collection_name": "docs", "alias_name": "current"}
            api.ok("POST", "/collections/aliases", {"actions": [{"create_alias": alias}]})
            self.collection = "current"
        if "distributed" in self.features:
            self.wait_until_distributed()
        if "documents" in self.features:
            self.deployment.model.stop()
            put = Library(api.client, "library").create().put("pending", MARKER, metadata={"title": "Almanac"})
            assert put["status"] == "pending"
        if "reembedding" in self.features:
            self.deployment.model.stop()
            notes = Library(api.client, "notes").create(embedding_provider="none")
            api.client.ok("POST", f"{notes.path}/points", {"points": [{"id": "note", "text": MARKER}]})
            assert api.client.post(f"{notes.path}/reembed", {"embedding_provider": "small"}).status == 503
        self.write()

    def replace_by_fork(self):
        """`docs` becomes a fork, with a segment file of a source that is gone."""
        client = self.client()
        Qdrant(client).ok("PUT", "/collections/docs/points", {"points": self.points(self.writes + 1)})
        client.seal("docs")
        client.ok("POST", "/collections/docs/rename", {"new_name": "origin"})
        client.ok("POST", "/collections/origin/fork", {"new_name": "docs"})
        client.ok("DELETE", "/collections/origin?purge=true")

    def wait_until_distributed(self):
        client = self.client()
        Cluster.wait_until(lambda: client.ok("GET", "/collections/docs")["sharding"].get("groups"))

    def offload(self):
        """Whatever can go is in the bucket afterwards."""
        operator = self.deployment.operator()

        def is_offloaded():
            answer = operator.post(f"/hub/tenant/{self.id}/offload")
            assert answer.status in (200, 409, 503), answer
            listed = answer.json().get("collections", [])
            docs = next((one for one in listed if one["name"] == "docs"), {})
            return docs.get("tier") == "bucket" or "distributed" in docs.get("reason", "")

        Cluster.wait_until(is_offloaded)

    def write(self):
        self.writes += 1
        api, points = Qdrant(self.client()), self.points(self.writes)
        api.ok("POST", "/collections/docs/points/delete", {"points": list(range(self.writes))})
        api.ok("PUT", "/collections/docs/points", {"points": points})
        if "graph" in self.features:
            graph = Cypher(api.client)
            graph.run("MATCH (n) DETACH DELETE n")
            graph.rows(
                "CREATE (:Bee {text: $text})-[:VISITS {times: $v}]->(:Flower {v: $v})", text=MARKER, v=self.writes
            )
        self.state = self.writes, self.writes

    def check(self, client=None, state=None, settings=True):
        """Compares what `client` reads with the model."""
        api = Qdrant(client or self.client())
        points_version, graph_version = state or self.state
        points, name = self.points(points_version), self.collection if settings else "docs"
        check_stored(api, points, name)
        page = api.ok("POST", f"/collections/{name}/points/scroll", {"limit": 200})["points"]
        assert [point["payload"] for point in page] == [point["payload"] for point in points]
        query = points[0]["vector"][""]
        expected = scores(points, "", query)
        hits = api.ok("POST", f"/collections/{name}/points/query", {"query": query, "limit": 5})["points"]
        assert [expected[hit["id"]] for hit in hits] == best_scores(expected, "", 5)
        if "named_vectors" in self.features:
            check_searches(api, points, name)
        if "quantization" in self.features and settings:
            assert "scalar" in api.ok("GET", f"/collections/{name}")["config"]["quantization_config"]
        if "on_disk" in self.features and settings:
            assert api.client.ok("GET", f"/collections/{name}")["on_disk"]
        if "documents" in self.features and settings:
            document = Library(api.client, "library").get("pending")
            assert (document["text"], document["status"] == "failed") == (MARKER, False), document
        if "reembedding" in self.features and settings:
            found = api.client.ok("POST", "/collections/notes/query", {"text": MARKER, "mode": "keyword"})
            assert [hit["id"] for hit in found["results"]] == ["note"]
        if "graph" in self.features:
            rows = Cypher(api.client).rows("MATCH (b:Bee)-[r:VISITS]->(f:Flower) RETURN b.text, r.times, f.v")
            assert rows == [[MARKER, graph_version, graph_version]], rows

    def check_empty(self):
        assert self.client().ok("GET", "/collections")["collections"] == []
        assert Cypher(self.client()).value("MATCH (n) RETURN count(n)") == 0

    def clear(self):
        self.client().ok("DELETE", "/collections/docs")
        if "documents" in self.features:
            self.client().delete("/collections/library")  # the target of an export has none
        if "payload_updates" in self.features:
            self.client().delete("/collections/tagged?purge=true")
        if "reembedding" in self.features:
            for name in ("notes", "notes-reembedding"):
                self.client().delete(f"/collections/{name}")
        if "graph" in self.features:
            self.client().ok("DELETE", "/graph")
