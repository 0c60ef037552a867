"""A large offloaded collection is searched before it has been downloaded."""

import numpy as np
import pytest

from backup_steps import new_master_key
from cluster_nodes import Cluster
from disk_collections import embeddings, metric, recall, upsert
from offload_world import when_served
from qdrant_routes import Qdrant

ROWS, DIMENSION = 6000, 768
FILTER = {"must": [{"key": "group", "match": {"value": "g3"}}]}
DOWNLOAD_REQUEST_BYTES = 2 << 20


def offload_large(world, **options):
    """Afterwards the bucket answers all but the requests of a whole download."""
    tenant = world.tenant()
    vectors = tenant.fill(rows=ROWS, dimension=DIMENSION, **options)
    client = tenant.client()
    Qdrant(client).ok("PUT", "/collections/docs/index", {"field_name": "group", "field_schema": "keyword"})
    client.seal("docs")
    client.ok("DELETE", "/collections/docs/vectors/3")
    upsert(client, "docs", embeddings(20, DIMENSION, seed=5), first=ROWS)
    before = answers(tenant, vectors)
    moved = tenant.offload()
    world.bucket.range_bytes_max, world.bucket.served_bytes = DOWNLOAD_REQUEST_BYTES - 1, 0
    return tenant, vectors, before, moved


def answers(tenant, vectors):
    client = tenant.client()
    text = client.ok("POST", "/collections/docs/query", {"text": "queen honey", "mode": "keyword", "limit": 20})
    api, everything = Qdrant(client), {"with_vector": True, "with_payload": True}
    return {
        "nearest": tenant.hits(vectors[7])[0],
        "deleted": tenant.hits(vectors[3], exact=True),
        "filtered": tenant.hits(vectors[10], filter=FILTER)[0],
        "text": [(hit["id"], hit["score"]) for hit in text["results"]],
        "by id": api.ok(
            "POST", "/collections/docs/points/query", {"query": 9, "params": {"exact": True}, **everything}
        ),
        "scroll": api.ok("POST", "/collections/docs/points/scroll", {"filter": FILTER, **everything}),
    }


@pytest.mark.parametrize("shape", ["in memory", "on disk", "encrypted"])
def test_its_answers_are_the_same(start_world, any_bucket, tmp_path, shape):
    encryption = new_master_key(tmp_path / "key") | {"hub.tenant_isolation": "storage"}
    world = start_world(any_bucket, **(encryption if shape == "encrypted" else {}))
    tenant, vectors, before, moved = offload_large(world, on_disk=shape == "on disk")
    assert moved["object_bytes"] < 1.25 * moved["storage_bytes"]
    assert tenant.hits(vectors[7])[0] == before["nearest"]
    assert any_bucket.served_bytes < moved["object_bytes"] / 3
    queries = embeddings(10, DIMENSION, seed=9)
    everything = np.concatenate([vectors, embeddings(20, DIMENSION, seed=5)])
    assert recall(tenant.client(), "docs", everything, queries) >= 0.95
    assert answers(tenant, vectors) == before
    assert tenant.tier() == "bucket"
    any_bucket.range_bytes_max = None
    tenant.wait_for_tier("disk")
    world.wait_until_bucket_is_empty()
    world.node.restart()
    assert answers(tenant, vectors) == before


@pytest.mark.parametrize("fault", ["error", "flip", "silence"])
def test_a_bucket_that_fails_meanwhile_gives_no_wrong_answer(world, fault):
    other = world.tenant()
    small = other.fill()
    tenant, vectors, before, _ = offload_large(world)
    assert tenant.hits(vectors[7])[0] == before["nearest"]
    world.bucket.fault = fault
    refused = tenant.search(vectors[3], exact=True)
    assert (refused.status, refused.code, "Retry-After" in refused.headers) == (503, "NOT_READY", True), refused
    assert other.hits(small[1])[0][0] == "1"
    assert world.operator().ok("GET", "/health")["status"] == "healthy"
    world.bucket.fault = world.bucket.range_bytes_max = None
    assert when_served(lambda: tenant.search(vectors[3], exact=True)).status == 200
    assert answers(tenant, vectors) == before
    tenant.wait_for_tier("disk")
    Cluster.wait_until(lambda: metric(world.operator(), "waggle_paged_segments") == 0)
