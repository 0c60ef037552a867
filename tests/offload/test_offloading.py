"""A tenant moves to the bucket and back, and cannot tell."""

import re
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest

from backup_steps import ctl_ok, new_master_key
from cluster_nodes import Cluster
from cypher_client import Cypher
from disk_collections import embeddings, metric, packed, upsert
from disk_usage import stored_bytes
from mock_hub import bearer
from qdrant_routes import Qdrant
from vector_oracle import COLLECTION, check_searches, check_stored, random_points

FILTER = {"must": [{"key": "group", "match": {"value": "g3"}}]}


def answers(tenant, vectors):
    client = tenant.client()
    text = client.ok("POST", "/collections/docs/query", {"text": "queen honey", "mode": "keyword", "limit": 20})
    return {
        "nearest": tenant.hits(vectors[7], exact=True),
        "filtered": tenant.hits(vectors[8], exact=True, filter=FILTER),
        "text": [(hit["id"], hit["score"]) for hit in text["results"]],
        "point": client.ok("GET", "/collections/docs/vectors/21"),
        "deleted": client.get("/collections/docs/vectors/3").status,
    }


def fill_with_history(tenant, **options):
    """Rows in a file, of which some are deleted or overwritten, and rows in none."""
    vectors = tenant.fill(rows=5000, **options)
    client = tenant.client()
    client.seal("docs")
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [str(n) for n in range(3, 600, 50)]})
    upsert(client, "docs", embeddings(40, 32, seed=5), first=4980)
    return vectors


@pytest.mark.parametrize(
    "options", [{}, {"on_disk": True}, {"sharding": {"shard_count": 3}}], ids=["in memory", "on disk", "three shards"]
)
def test_reads_and_usage_are_the_same_in_the_bucket_and_afterwards(start_world, any_bucket, options):
    world = start_world(any_bucket)
    tenant = world.tenant()
    vectors = fill_with_history(tenant, **options)
    before = answers(tenant, vectors), tenant.points(), tenant.usage()
    moved = tenant.offload()
    assert list(any_bucket.objects().values()) == [moved["object_bytes"]]
    Cluster.wait_until(lambda: not tenant.files())
    world.node.restart()
    assert tenant.usage() == before[2] and tenant.tier() == "bucket"
    assert (answers(tenant, vectors), tenant.points(), tenant.usage()) == before
    tenant.wait_for_tier("disk")
    world.wait_until_bucket_is_empty()
    world.node.restart()
    assert (answers(tenant, vectors), tenant.points(), tenant.usage()) == before


def test_the_graph_index_comes_back_without_a_build(world):
    tenant = world.tenant()
    vectors = fill_with_history(tenant)
    before = {file.name: file.read_bytes() for file in tenant.files()}
    tenant.offload()
    tenant.move("onload")
    assert tenant.hits(vectors[7])[0][0] == "7"
    Cluster.wait_until(lambda: len(tenant.files()) == len(before))
    assert {file.name: file.read_bytes() for file in tenant.files()} == before


@pytest.mark.parametrize("sealed", [False, True])
def test_every_kind_of_vector(world, sealed):
    tenant = world.tenant()
    api, points = Qdrant(tenant.client()), random_points(np.random.default_rng(1), range(150))
    api.ok("PUT", "/collections/docs", COLLECTION)
    api.ok("PUT", "/collections/docs/points", {"points": points})
    if sealed:
        api.client.seal("docs")
    for check in (check_searches, check_stored):
        tenant.offload()
        check(api, points)
        tenant.wait_for_tier("disk")
        check(api, points)


def test_a_write_brings_it_back_and_continues_its_versions(world):
    tenant = world.tenant()
    tenant.fill()
    client = tenant.client()
    chunks = [{"id": f"text#{n}", "vector": [n + 1] * 32, "payload": {"parent_id": "text"}} for n in range(3)]
    client.ok("POST", "/collections/docs/points", {"points": chunks})
    before, documents = tenant.points(), client.ok("GET", "/collections/docs")["document_count"]
    assert any("#" in point["id"] for point in before)
    tenant.offload()
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "~new", "vector": [1] * 32}]})
    assert tenant.tier() == "disk"
    *old, new = tenant.points()
    assert old == before and new["version"] == max(point["version"] for point in before) + 1
    tenant.offload()
    client.ok("DELETE", "/collections/docs/vectors/text")
    assert client.ok("GET", "/collections/docs")["document_count"] == documents
    assert not any("#" in point["id"] for point in tenant.points())


def test_the_catalog_needs_no_bucket(world):
    tenant = world.tenant()
    tenant.fill()
    client = tenant.client()
    Qdrant(client).ok("POST", "/collections/docs/snapshots")
    assert tenant.offload()["reason"] == "Its snapshots stay on disk"
    world.bucket.requests.clear()
    assert client.ok("GET", "/collections")["collections"][0]["vector_count"] == 300
    assert client.ok("GET", "/collections/docs")["vector_count"] == 300
    assert len(client.ok("GET", "/collections/docs/snapshots")["snapshots"]) == 1
    assert tenant.usage()["vectors"] == 300
    client.ok("POST", "/collections/docs/rename", {"new_name": "notes"})
    assert tenant.tier("notes") == "bucket" and not world.bucket.requests
    (snapshot,) = client.ok("GET", "/collections/notes/snapshots")["snapshots"]
    client.ok("DELETE", "/collections/notes?purge=true")
    assert not [method for method, path in world.bucket.requests if method == "GET" and "?" not in path]
    world.wait_until_bucket_is_empty()
    client.ok("DELETE", f"/collections/notes/snapshots/{snapshot['id']}")
    assert tenant.usage()["vectors"] == tenant.usage()["storage"] == 0


def test_idle_tenants_go_by_themselves(start_world, mock_bucket):
    world = start_world(mock_bucket, **{"offload.idle_seconds": 3})
    idle, busy = world.tenant(), world.tenant()
    vectors = idle.fill()
    busy.fill()
    Cluster.wait_until(lambda: busy.hits(vectors[0]) and idle.tier() == "bucket")
    assert busy.tier() == "disk"
    listed = {line["tenant_id"]: line for line in world.operator().ok("GET", "/cluster/tenants")["tenants"]}
    assert listed[idle.id]["offloaded_bytes"] == listed[idle.id]["storage_used_bytes"] > 0
    busy.wait_for_tier("bucket")
    Cluster.wait_until(lambda: metric(world.operator(), "waggle_offloaded_tenants") == 2)
    assert metric(world.operator(), 'waggle_offloaded_bytes{kind="objects"}') == sum(mock_bucket.objects().values())
    (first,) = (name for name in mock_bucket.objects() if idle.id in name)
    assert idle.hits(vectors[0])[0][0] == "0"
    Cluster.wait_until(lambda: first not in mock_bucket.objects())
    idle.wait_for_tier("bucket")


def test_what_stays_is_listed(start_world, mock_bucket):
    world = start_world(mock_bucket, **{"offload.idle_seconds": 2})
    tenant = world.tenant()
    tenant.fill()
    tenant.client().ok("POST", "/collections", {"name": "unused", "dimension": 4})
    Cypher(tenant.client()).run("CREATE (:Bee)")
    Cluster.wait_until(lambda: metric(world.operator(), "waggle_offload_blocked_tenants") == 1)
    listed = {name: (one["tier"], one.get("reason")) for name, one in tenant.move("offload").items()}
    assert listed == {
        "(graph)": ("disk", "The property graph is not offloaded"),
        "docs": ("bucket", None),
        "unused": ("disk", "It has no points"),
    }
    assert Cypher(tenant.client()).value("MATCH (n) RETURN count(n)") == 1 and tenant.tier() == "bucket"


def test_points_expire_in_the_bucket_too(world):
    tenant = world.tenant()
    vectors = tenant.fill()
    client = tenant.client()
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 3600})
    upsert(client, "docs", vectors[:10])
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 5})
    upsert(client, "docs", vectors[10:30], first=10)
    client.seal("docs")
    lasting = [point for point in tenant.points() if not 10 <= int(point["id"]) < 30]
    tenant.offload()
    Cluster.wait_until(lambda: tenant.usage()["vectors"] == 280)
    assert tenant.points() == lasting and tenant.usage()["vectors_deleted"] == 20


def test_the_disk_is_freed(world):
    tenant = world.tenant()
    tenant.fill(rows=9000, dimension=384)
    tenant.client().seal("docs")
    before, billed = stored_bytes(world.node), tenant.usage()["storage"]
    assert before > billed < tenant.offload()["object_bytes"] < 1.25 * billed
    Cluster.wait_until(lambda: stored_bytes(world.node) < billed / 10, 120)


def test_objects_are_encrypted_and_erased_with_their_tenant(start_world, mock_bucket, tmp_path):
    encryption = new_master_key(tmp_path / "master.key") | {"hub.tenant_isolation": "storage"}
    world = start_world(mock_bucket, **encryption)
    tenant, other = world.tenant(), world.tenant()
    vectors = fill_with_history(tenant)
    other.fill()
    before = answers(tenant, vectors)
    for one in (tenant, other):
        one.offload()
    assert not any(b"honey" in content or b"WGLSEG" in content for content in mock_bucket.server.objects.values())
    assert answers(tenant, vectors) == before
    assert not any(b"honey" in file.read_bytes() for file in tenant.files() if "fetched" not in file.parts)
    tenant.wait_for_tier("disk")
    tenant.offload()
    folder = world.node.data_dir / tenant.id
    key = (folder / "data.key").read_bytes()
    world.operator().ok("POST", "/hub/tenant/cleanup", {"tenant_id": tenant.id, "confirm": True})
    assert [name.split("/")[2] for name in mock_bucket.objects()] == [other.id]
    assert len(other.points()) == 300 and world.node.stop() == 0
    # The entry that forgets the object may have made an empty store for the account, with a new key.
    assert {path.name for path in folder.glob("*")} <= {"kv", "data.key", "data.key.copy"}
    assert key not in [file.read_bytes() for file in folder.glob("data.key*")]


def test_only_operators_move_tenants(world):
    tenant, other = world.tenant(), world.tenant()
    tenant.fill()
    for client in (tenant.client(), other.client()):
        assert client.get(f"/hub/tenant/{tenant.id}/tiers").status == 403
        assert {client.post(f"/hub/tenant/{tenant.id}/{what}").status for what in ("offload", "onload")} == {403}
    assert world.tenant().act("offload").code == "TENANT_NOT_FOUND"
    tenant.offload()
    assert other.search(np.ones(32, "<f4")).code == "COLLECTION_NOT_FOUND" and tenant.tier() == "bucket"
    reader = world.node.client(headers=bearer(world.hub.key(tenant.id, "READ_ONLY")))
    assert len(tenant.hits(np.ones(32, "<f4"), client=reader)) == 10


def test_the_commands(world):
    tenant = world.tenant()
    tenant.fill()
    tenant.client().ok("POST", "/collections", {"name": "none", "dimension": 4})

    key = world.hub.key(world.hub.user("operator"), "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]

    def run(*words):
        return ctl_ok("tenant", *words, node=world.node, token=key).decode()

    assert re.search(r"docs +bucket +300", run("offload", tenant.id))
    assert re.search(r"none +disk .*It has no points", run("tiers", tenant.id))
    assert "OFFLOADED" in run("list")
    assert re.search(r"docs +disk +300", run("onload", tenant.id))


def test_requests_beside_offloads_lose_nothing(world):
    """Each write and search races with an offload."""
    tenant = world.tenant()
    vectors, rng, client = tenant.fill(), np.random.default_rng(0), tenant.client()
    began = time.monotonic()
    tenant.offload()
    seconds, outcomes = time.monotonic() - began, set()
    with ThreadPoolExecutor(1) as pool:
        for n in range(300, 340):
            tenant.move("onload")
            offloading = pool.submit(tenant.act, "offload")
            time.sleep(rng.uniform(0, 1.5 * seconds))
            if n % 2:
                assert tenant.hits(vectors[5], client=client)[0][0] == "5"
            client.ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": packed(-vectors[5])}]})
            outcomes.add(offloading.result().status)
    assert outcomes <= {200, 409} and len(tenant.points()) == tenant.usage()["vectors_inserted"] == 340
    tenant.wait_for_tier("disk")
    world.wait_until_bucket_is_empty()
