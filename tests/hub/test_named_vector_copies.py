"""Named vectors survive encryption and every way in which a collection is copied."""

import pytest
from numpy.random import default_rng

from cluster_nodes import Cluster
from qdrant_routes import Qdrant
from vector_oracle import COLLECTION, check_searches, check_stored, random_points

POINTS = "/collections/docs/points"
ORIGINAL, LATER = (random_points(default_rng(seed), range(60)) for seed in (1, 2))


@pytest.fixture
def encrypted(start_world, tmp_path):
    key = tmp_path / "operator.key"
    key.touch(mode=0o600)
    key.write_text(bytes(range(32)).hex())
    settings = {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": key, "backup.pitr.enabled": "true"}
    world = start_world(**settings, **{"hub.tenant_isolation": "storage"})
    api = Qdrant(world.client("acme"))
    api.ok("PUT", "/collections/docs", COLLECTION | {"shard_number": 2})
    api.ok("PUT", POINTS, {"points": ORIGINAL})
    return world


def check(world, tenant="acme"):
    api = Qdrant(world.client(tenant))
    check_stored(api, ORIGINAL)
    check_searches(api, ORIGINAL)


def test_encrypted_segments_hide_the_names_and_open_after_a_kill(encrypted):
    encrypted.client("acme").seal("docs")
    encrypted.node.kill9()
    files = list(encrypted.node.data_dir.rglob("*.segment"))
    assert files
    assert not [file for file in files if b"tokens" in file.read_bytes()]
    encrypted.node.start()
    check(encrypted)


def test_a_snapshot(encrypted):
    api = Qdrant(encrypted.client("acme"))
    snapshot = api.ok("POST", "/collections/docs/snapshots")["name"]
    api.ok("PUT", POINTS, {"points": LATER})
    api.ok("PUT", "/collections/docs/snapshots/recover", {"location": snapshot})
    check(encrypted)


def test_a_point_in_time(encrypted):
    api = Qdrant(encrypted.client("acme"))
    Cluster.wait_until(lambda: api.client.ok("GET", "/hub/restore-points")["earliest"])
    latest = api.client.ok("GET", "/hub/restore-points")["latest"]
    api.ok("PUT", POINTS, {"points": LATER})
    api.ok("DELETE", "/collections/docs/vectors/half")
    api.ok("DELETE", "/collections/docs")
    api.client.ok("POST", "/hub/backups/restore", {"lsn": latest["lsn"]})
    check(encrypted)


def test_a_clone(encrypted):
    body = {"migration_type": "clone", "target_tenant_id": encrypted.users["birch"]}
    encrypted.service().ok("POST", f"/hub/tenant/{encrypted.users['acme']}/migrate", body)
    check(encrypted, "birch")


def test_graphql(world):
    client = world.client("acme", **{"Content-Type": "application/json"})

    def answer(query, **variables):
        reply = client.ok("POST", "/graphql", {"query": query, "variables": variables})
        assert "errors" not in reply
        (result,) = reply["data"].values()
        return result

    words = {"indices": [7], "values": [3]}
    answer(
        'mutation($v: JSON) { createCollection(input: {name: "docs", dimension: 0, namedVectors: $v}) { name } }',
        v={"words": {"type": "sparse"}},
    )
    answer(
        'mutation($v: JSON) { upsertVector(collection: "docs", input: {id: "a", data: [], namedVectors: $v}) { id } }',
        v={"words": words},
    )
    search = 'search(input: {collection: "docs", using: "words", namedVector: $v, includeVectors: true})'
    hits = answer(f"query($v: JSON) {{ {search} {{ id score namedVectors }} }}", v=words)
    assert hits == [{"id": "a", "score": 9, "namedVectors": {"words": words}}]
