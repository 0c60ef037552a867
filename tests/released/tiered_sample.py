"""What release 0.3.0 added to the stored data: documents, a collection on disk, embeddings in a graph, offloading."""

import contextlib
import random

from bucket_proxy import offload_settings
from deployment import Deployment, seal, wait_for
from document_library import Library, SwitchedModel, prose
from model_server import providers_setting
from property_graph_sample import cypher
from s3_server import S3Server
from tenant_writer import GRAPH_DIMENSION, GRAPH_ROWS, TenantWriter

PASSAGES = "CREATE VECTOR INDEX passages FOR (p:Passage) ON p.e OPTIONS {indexConfig: {`vector.dimensions`: 128}}"


class TieredDeployment(Deployment):
    """Also runs a model, and a bucket whose objects are the files in `bucket/`."""

    def __enter__(self):
        self._services = contextlib.ExitStack()
        self.model = self._services.enter_context(SwitchedModel())
        self.bucket = self._services.enter_context(S3Server())
        self.model.stop()
        folder = self.directory / "bucket"
        for file in folder.rglob("*.wgo"):
            self.bucket.objects[str(file.relative_to(folder))] = file.read_bytes()
        self.node.settings |= offload_settings(self.bucket.port)
        self.node.settings |= providers_setting(self.directory, self.model.embedder(chunk_size=400))
        self.node.environment |= S3Server.environment
        return super().__enter__()

    def __exit__(self, *_):
        super().__exit__()
        self._services.close()

    def save_bucket(self):
        for key, content in self.bucket.objects.items():
            file = self.directory / "bucket" / key
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)

    def tiers(self, tenant):
        listed = self.operator().ok("GET", f"/hub/tenant/{tenant['id']}/tiers")["collections"]
        return {one["name"]: one["tier"] for one in listed}


def fill_collection(client, owner, name, **settings):
    """A segment with a graph, then deleted, overwritten and unsealed points."""
    writer = TenantWriter(owner)
    writer.client = client
    writer.create(name, dimension=GRAPH_DIMENSION, metric="euclidean", hnsw={"m": 6}, **settings)
    writer.upsert(name, {n: {"payload": {"n": n % 100}} for n in range(GRAPH_ROWS)})
    seal(client, name)
    writer.delete(name, "1")
    writer.upsert(name, {2: {"payload": {"owner": owner}}, GRAPH_ROWS: {}})
    return writer.collections[name]


def fill_documents(client, model):
    """The model is down at the end, with an edit and a new document pending."""
    model.resume()
    library = Library(client, "library").create()
    ready = {"kept": prose(6, seed=1), "edited": prose(6, seed=2)}
    for id_, text in ready.items():
        library.put(id_, text, metadata={"name": id_})
    library.wait()
    seal(client, "library")
    model.stop()
    pending = {"edited": prose(4, seed=2) + prose(3, seed=3), "new": prose(5, seed=4)}
    for id_, text in pending.items():
        assert library.put(id_, text, metadata={"name": id_})["status"] == "pending"
    return {"searchable": ready, "pending": pending}


def fill_embeddings(client):
    """The first list needs 64-bit floats, and the others are exact in 32 bits."""
    draw = random.Random(0)
    lists = [[draw.randint(-16, 16) / (8 if n else 10) for _ in range(128)] for n in range(40)]
    cypher(client, PASSAGES)
    cypher(client, "UNWIND range(0, 39) AS n CREATE (:Passage {n: n, e: $all[n]})", all=lists)
    return lists


def populate(deployment):
    (active, client), (idle, idle_client) = deployment.tenants()
    idle["expected"] = {"idle": fill_collection(idle_client, idle["name"], "idle")}
    wait_for(lambda: deployment.operator().ok("POST", f"/hub/tenant/{idle['id']}/offload")["done"], "the offload")
    assert deployment.tiers(idle) == {"idle": "bucket"}
    active["expected"] = {
        "paged": fill_collection(client, active["name"], "paged", on_disk=True),
        "embeddings": fill_embeddings(client),
    }
    deployment.compact()
    # The restart moves everything so far into table files. The kill leaves what follows in the WAL alone.
    deployment.node.restart()
    active["expected"]["documents"] = fill_documents(deployment.tenants()[0][1], deployment.model)
    deployment.node.kill9()
    deployment.save_bucket()
