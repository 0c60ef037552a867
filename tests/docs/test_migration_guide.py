"""The migrations to multi-tenant mode, from Qdrant and from Vectorizer."""

import http.server
import json
import re
import threading
import urllib.parse

import pytest

import python_clients
from manual import block
from scenes import ACME, BIRCH, UUID, call, contents, key_in, log_in_as_root, refusal, start_node, tenant_key, write


def test_from_one_tenant_to_many(shell):
    start_node(shell, "--set auth.enabled=true")
    log_in_as_root(shell)
    old_key = key_in(shell.output("wagglectl keys create old --permission READ_WRITE"))
    write(shell, "docs", "a", key=old_key)
    write(shell, "notes", "b", key=old_key)
    shell.run(f"wagglectl keys revoke {shell.ctl('keys list')['keys'][0]['id']}")
    shell.stop_last_job()

    shell.write("config.yml", block("authentication", "trust: local"))
    start_node(shell)
    shell.run(f"TENANT={ACME} TARGET={BIRCH}")

    def plan_id():
        (found,) = set(re.findall(UUID, shell.last_output)) - {ACME, BIRCH}
        return found

    shell.run(block("tenants", "migrate scan"), replace={"PLAN_ID": plan_id})
    assert contents(shell, tenant_key(shell, ACME)) == {"notes": ["b"]}
    assert contents(shell, tenant_key(shell, BIRCH)) == {"docs": ["a"]}
    assert refusal(shell, "/collections", old_key) == "AUTH_INVALID_KEY"


@pytest.mark.full
@pytest.mark.filterwarnings("ignore:Api key is used with an insecure connection")
def test_from_qdrant(shell):
    """The source is the client's own embedded Qdrant."""
    qdrant = python_clients.qdrant_client()
    models = qdrant.models
    source = qdrant.QdrantClient(path=str(shell.directory / "qdrant"))
    dense = {"image": models.VectorParams(size=2, distance="Dot")}
    source.create_collection("items", dense, sparse_vectors_config={"words": models.SparseVectorParams()})
    points = [
        models.PointStruct(id=n, vector={"image": [n, 1], "words": {"indices": [n], "values": [2]}}, payload={"n": n})
        for n in range(600)
    ]
    source.upsert("items", points)
    alias = models.CreateAlias(collection_name="items", alias_name="current")
    source.update_collection_aliases([models.CreateAliasOperation(create_alias=alias)])
    expected = source.scroll("items", limit=1000, with_vectors=True)
    source.close()

    shell.write("config.yml", block("authentication", "trust: local"))
    start_node(shell)
    log_in_as_root(shell)
    key = tenant_key(shell, ACME)
    shell.run(f"export KEY={key}")
    embedded = {'url="http://qdrant.example.com:6333"': 'path="qdrant"'}
    shell.python(block("migration", "source.migrate"), path=python_clients.installed("qdrant-client"), replace=embedded)
    url = shell.local("http://127.0.0.1:15002")
    target = qdrant.QdrantClient(url=url, prefix="qdrant", api_key=key, check_compatibility=False)
    assert target.scroll("current", limit=1000, with_vectors=True) == expected
    target.close()


POINTS = [{"id": f"p{n:03}", "vector": [n, 1], "payload": {"n": 2**60 + n} if n else None} for n in range(120)]


class VectorizerListing(http.server.BaseHTTPRequestHandler):
    """Vectorizer's GET /collections/{name}/vectors, which returns at most 50 points."""

    def do_GET(self):
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query))
        offset, limit = int(query["offset"]), min(int(query["limit"]), 50)
        page = {"vectors": POINTS[offset : offset + limit], "total": len(POINTS), "limit": limit, "offset": offset}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(page).encode())


def test_from_vectorizer(shell):
    with http.server.HTTPServer(("127.0.0.1", 0), VectorizerListing) as source:
        threading.Thread(target=source.serve_forever, daemon=True).start()
        address = {"vectorizer.example.com:15002": f"127.0.0.1:{source.server_port}"}
        shell.python(block("migration", "urlopen"), replace=address)
        source.shutdown()
    start_node(shell)
    shell.run(block("migration", "wagglectl import"))
    copied = call(shell, "/collections/documents/vectors?limit=1000")["vectors"]
    assert {point["id"]: (point["vector"], point["payload"] or None) for point in copied} == {
        point["id"]: (point["vector"], point["payload"]) for point in POINTS
    }
