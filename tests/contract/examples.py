"""The examples of the API document, and the nodes on which they mean something: what they name is there, under their names."""
import json
import urllib.parse

from archive_examples import Archived
from bucket_proxy import offload_settings
from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from identity_world import IdentityWorld
from mock_hub import MockHub, bearer
from qdrant_routes import Qdrant
from s3_server import S3Server
from snapshot_files import FORM, file_of, form
from upload_form import UPLOAD_FORM, upload_form

METHODS = {"get", "post", "put", "patch", "delete"}
ACME, ACME_KEY = "11111111-1111-4111-8111-111111111111", "hh_test_00000000000000000000000000000001"  # of the mock hub's example.yml
# What only a node gives out stands in the examples as this.
KEY, PLAN, SNAPSHOT = "hrdQ7IN3w3UW", "44444444-4444-4444-8444-444444444444", "55555555-5555-4555-8555-555555555555"
BACKUP, TRANSACTION = "66666666-6666-4666-8666-666666666666", "77777777-7777-4777-8777-777777777777"


class Example:
    """One operation of the document, as its examples say it is asked for."""

    def __init__(self, method, path, operation):
        self.method, self.path, self.function = method, path, operation["x-waggle-function"]
        self.parameters = operation.get("parameters", [])
        self.takes = operation.get("requestBody")
        as_json = self.takes and self.takes["content"].get("application/json")
        self.body = as_json.get("example") if as_json else None
        self.takes_file = bool(self.takes) and not as_json  # a text or a snapshot of `docs`, which no document can show
        self.never = operation["summary"].startswith("Always refused")  # it only says where else to look

    @property
    def missing(self):
        """What has to be said and has no example."""
        wanted = [p["name"] for p in self.parameters if p["required"] and "example" not in p]
        return wanted + (["body"] if self.takes and self.body is None and not self.never and not self.takes_file else [])

    def target(self):
        path = self.path
        for p in self.parameters:
            if p["in"] == "path":
                path = path.replace("{" + p["name"] + "}", urllib.parse.quote(p["example"], safe=""))
        query = {p["name"]: p["example"] for p in self.parameters if p["in"] == "query" and "example" in p}
        return path + ("?" + urllib.parse.urlencode(query) if query else "")

    def ask(self, client, real, headers=None):
        """(target, answer); `real` has what the examples could not know."""
        target, body = self.target(), json.dumps(self.body) if self.body is not None else None
        for said, meant in real.items():
            target, body = target.replace(said, urllib.parse.quote(meant)), body and body.replace(said, meant)
        if self.path == "/files/upload":
            body, headers = upload_form("bees.md", b"Bees dance.", collection_name=real["docs"]), UPLOAD_FORM
        elif self.path.endswith("/files/{id}"):
            body, headers = b"Bees dance.", {"Content-Type": "application/octet-stream"}
        elif self.takes_file:
            body, headers = form(("snapshot", file_of(Qdrant(client)))), FORM
        return target, client.request(self.method, target, body, {"Content-Type": "application/json", **(headers or {})})

    def is_(self, method, path):
        return (self.method, self.path) == (method, path)

    def __repr__(self):
        return f"{self.method} {self.path}"


def examples_of(document):
    return [Example(method.upper(), path, operation) for path, operations in document["paths"].items()
            for method, operation in operations.items() if method in METHODS]


class Alone:
    """A node that everybody may ask."""

    def __init__(self, make_node, _):
        self.client = make_node(settings={"graphql.graphiql": "true"}).start().client()

    @staticmethod
    def has(example):
        return not any(of.has(example) for of in REALMS[1:])

    def ready(self, example):
        """(client, what stands for names in the examples, headers), when all is there that the example names."""
        client, real, headers = self.client, {}, {}
        for name in ("docs", "archive"):
            if client.get(f"/collections/{name}").status == 404:
                client.ok("POST", "/collections", {"name": name, "dimension": 4})
        client.ok("POST", "/collections/docs/points", {"points": [
            {"id": id, "vector": [0.1, 0.2, 0.3, 0.4], "payload": {"kind": "a", "content": "honeybee dance", "file_path": path}}
            for id, path in (("v1", "bees.md"), ("v2", "ants.md"))]})
        client.delete("/collections/papers")
        if example.function == "fork_collection":
            client.delete("/collections/staging")
        if any(part in example.path for part in ("/documents", "/files/", "/reembed")):
            real["docs"] = "handbook"
            if client.get("/collections/handbook").status == 404:
                client.ok("POST", "/collections", {"name": "handbook", "embedding_provider": "bm25"})
            client.ok("PUT", "/collections/handbook/documents/bees.md", {"text": "Bees dance."})
        if example.path.startswith("/deleted_collections/"):
            client.delete("/collections/restored")
            client.ok("POST", "/collections", {"name": "drafts", "dimension": 4})
            client.ok("DELETE", "/collections/drafts")
        if example.function == "create_collection":
            client.ok("DELETE", "/collections/docs")
        if example.function in ("restore_snapshot", "delete_snapshot", "backup.download"):
            real[SNAPSHOT] = client.ok("POST", "/collections/docs/snapshot")["id"]
        if example.is_("DELETE", "/qdrant/collections/{name}/vectors/{id}"):
            for snapshot in client.ok("GET", "/collections/docs/snapshots")["snapshots"]:
                client.ok("DELETE", f"/collections/docs/snapshots/{snapshot['id']}")
        if example.takes_file and "/snapshots" in example.path:
            real["docs"] = "uploaded"
        if example.is_("DELETE", "/mcp"):
            begin = {"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {
                "protocolVersion": "2025-11-25", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}}}
            headers["Mcp-Session-Id"] = client.post("/mcp", begin, headers={"Accept": "application/json, text/event-stream"}).headers["Mcp-Session-Id"]
        return client, real, headers


class Graph:
    """A node with a small graph."""

    def __init__(self, make_node, _):
        self.client = make_node().start().client()

    @staticmethod
    def has(example):
        return example.path.startswith(("/cypher", "/data/", "/schema/")) or example.path in (
            "/graph", "/graph/stats", "/ingest", "/knn_traverse", "/property_keys")

    def ready(self, example):
        client, real = self.client, {}
        client.ok("DELETE", "/graph")
        ada = {"id": "ada", "labels": ["Person"], "properties": {"name": "Ada", "face": [0.1, 0.2, 0.3, 0.4]}}
        client.ok("POST", "/ingest", {"nodes": [ada], "relationships": [{"src": "ada", "dst": "ada", "type": "KNOWS"}]})
        client.ok("POST", "/schema/indexes", {"name": "faces", "label": "Person", "properties": ["face"], "type": "vector", "dimensions": 4})
        if "{id}" in example.path:
            real[TRANSACTION] = client.ok("POST", "/cypher/transactions", {"query": "RETURN 1"})["transaction_id"]
        return client, real, {}


class Accounts:
    """A node with local keys and users."""

    def __init__(self, make_node, _):
        self.world = IdentityWorld(make_node()).start()
        self.client = self.world.root()

    @staticmethod
    def has(example):
        return example.path.startswith("/auth/") and not SwitchedAccounts.has(example)

    def ready(self, example):
        root, real = self.client, {}
        if "/users" in example.path:
            root.delete("/auth/users/annie")
        if example.path != "/auth/users" and root.ok("GET", "/auth/users")["users"][0]["username"] != "annie":
            root.ok("POST", "/auth/users", {"username": "annie", "password": "a long password"})
        if "/keys/{id}" in example.path:
            real[KEY] = self.world.key(root)["id"]
        if example.path in ("/auth/logout", "/auth/refresh"):
            root = self.world.client(self.world.token("annie", "a long password"))
        return root, real, {}


class SwitchedAccounts(Accounts):
    """A node with a key from single-tenant mode."""

    def __init__(self, make_node, until_done):
        super().__init__(make_node, until_done)
        self.key = self.world.key()["id"]
        self.world.user("annie")
        self.world.node.settings |= {"cluster.enabled": "true", "cluster.trust": "local"}
        self.world.node.restart()
        self.client = self.world.root()

    @staticmethod
    def has(example):
        return example.function.startswith("auth.accounts.")

    def ready(self, _):
        return self.client, {KEY: self.key}, {}


class OwnTenants:
    """A node in cluster mode that knows its tenants by itself."""

    def __init__(self, make_node, _):
        self.client = IdentityWorld(make_node(settings={"cluster.enabled": "true", "cluster.trust": "local"})).start().root()

    @staticmethod
    def has(example):
        return example.path.endswith("/ip_lists") or example.function == "tenant.create"

    def ready(self, _):
        return self.client, {}, {}


class Encrypted:
    """A node in cluster mode whose data is encrypted."""

    def __init__(self, make_node, _):
        made = make_node(settings={"cluster.enabled": "true", "cluster.trust": "local", "hub.tenant_isolation": "storage",
                                   "tenancy.encryption.enabled": "true", "tenancy.encryption.key_command": "printf %064d 7"})
        made.environment["VECTORIZER_ADMIN_PASSWORD"] = password = "the first password"
        world = IdentityWorld(made).start()
        self.client = world.client(world.token("root", password))

    @staticmethod
    def has(example):
        return example.path.startswith("/cluster/encryption")

    def ready(self, _):
        return self.client, {}, {}


class Tenants:
    """A node in cluster mode that has collections of the time before."""

    def __init__(self, make_node, until_done):
        hub = self.hub = until_done.enter_context(MockHub())
        node = make_node().start()
        node.client().ok("POST", "/insert_vectors", {"collection": "docs", "vectors": [{"id": "v1", "vector": [1, 0]}]})
        assert node.stop() == 0
        node.settings.update(hub.settings() | offload_settings(until_done.enter_context(S3Server()).port))
        node.environment.update({**hub.environment, **S3Server.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET})
        node.start()
        self.client, self.acme = node.client(headers={"x-hivehub-service": INBOUND_SECRET}), node.client(headers=bearer(ACME_KEY))

    @staticmethod
    def has(example):
        of_hub = example.path.startswith(("/hub/", "/cluster/keys", "/cluster/usage", "/cluster/costs", "/cluster/stats/self")) or example.path in ("/cluster/tenants", "/cluster/tenants/{id}")
        return (of_hub or example.function == "tenant.set_owner") and not OwnTenants.has(example)

    def ready(self, example):
        operator, real = self.client, {}
        self.acme.get("/collections")  # a tenant is known from its first request on
        operator.post(f"/hub/tenant/{ACME}/resume")
        if example.function == "tenant.migration":
            last = operator.ok("GET", "/hub/migration")["plan_id"]
            if last:
                operator.post("/hub/migration/rollback", {"plan_id": last})
            if not example.is_("POST", "/hub/migration/plan"):
                real[PLAN] = operator.ok("POST", "/hub/migration/plan", {"default_owner": ACME})["id"]
            if example.path.endswith(("/rollback", "/finish")):
                operator.ok("POST", "/hub/migration/execute", {"plan_id": real[PLAN]})
        if example.function.startswith("backup.") or example.function == "tenant.set_owner":
            if self.acme.get("/collections/docs").status == 404:
                self.acme.ok("POST", "/collections", {"name": "docs", "dimension": 2})
        if example.function.startswith("backup."):
            real[BACKUP] = self.acme.ok("POST", "/hub/backups", {"name": "one"})["backup"]["id"]
        if example.function == "tenant.migrate":
            real["22222222-2222-4222-8222-222222222222"] = self.hub.user("target")  # one that has nothing in the way
        if example.function.startswith("tenant.export."):
            real["nightly"] = operator.ok("POST", f"/hub/tenant/{ACME}/migrate", {"migration_type": "export"})["export_name"]
        own = example.function.startswith(("usage.", "keys.", "backup.", "get_stats"))
        if example.function == "tenant.set_owner":
            real["docs"] = f"user_{ACME}:docs"
        return self.acme if own else operator, real, {}


class Nodes:
    """Three nodes; two of them have shard 1."""

    def __init__(self, make_node, _):
        self.cluster = Cluster(lambda settings: make_node(settings=settings), 3, {"cluster.groups": "2", "cluster.replication_factor": "2"})

    @staticmethod
    def has(example):
        return example.path.startswith(("/cluster/", "/replication/")) and not any(realm.has(example) for realm in (Tenants, OwnTenants, Encrypted, Archived))

    @property
    def client(self):
        return self.cluster.any()

    def ready(self, example):
        for node in self.cluster.nodes:
            if not node.running:
                node.start()
        self.cluster.wait_until(self.is_quiet)
        if example.path.startswith("/cluster/backups"):
            return self.client, {BACKUP: self.back_up()}, {}
        if example.path == "/cluster/migrations/{id}":
            self.move_shard_1(to_the_dead=example.method == "DELETE")  # so that it can still be cancelled
        if example.is_("DELETE", "/cluster/nodes/{id}"):
            self.client.ok("POST", "/cluster/failover", {"replica_id": "1"})
            self.cluster.wait_until(lambda: self.client.ok("POST", "/cluster/nodes/2/drain")["status"] == "removable")
        return self.client, {"replicas/2": f"replicas/{self.replicas_of_shard_1()[0]}"}, {}

    def back_up(self):
        """The id of a backup, when nothing is at work any more."""
        def idle():
            return all(job["state"] != "running" for job in self.client.ok("GET", "/cluster/backups")["jobs"])
        self.cluster.wait_until(idle)
        made = self.client.post("/cluster/backups").json()["job"]["backup_id"]
        self.cluster.wait_until(idle)
        return made

    def replicas_of_shard_1(self):
        return [line["node_id"] for line in self.client.ok("GET", "/cluster/shard-distribution")["shard_to_node"] if line["shard_id"] == "1"]

    def is_quiet(self):
        moving = [m for m in self.client.ok("GET", "/cluster/migrations")["migrations"] if m["state"] == "running"]
        up = [node for node in self.cluster.members() if node["status"] in ("active", "draining")]
        return not moving and len(self.replicas_of_shard_1()) == 2 and len(up) == 3

    def move_shard_1(self, to_the_dead):
        tenants = (f"{n:08}-0000-4000-8000-000000000000" for n in range(1, 1000))
        at_home = next(t for t in tenants if set(self.cluster.shards(t)) == {"1"})
        there = self.replicas_of_shard_1()
        to = next(n for n in "123" if n not in there)
        if to_the_dead:
            self.client.ok("POST", "/cluster/failover", {"replica_id": there[0]})
            self.cluster.nodes[int(to) - 1].kill9()
        begun = self.client.post(f"/cluster/tenants/{at_home}/move", {"to": to, "with_shard": True})
        assert begun.status == 202, begun


REALMS = [Alone, Graph, Accounts, SwitchedAccounts, OwnTenants, Encrypted, Archived, Tenants, Nodes]
