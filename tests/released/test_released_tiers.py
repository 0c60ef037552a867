"""Today's node opens the documents, the collection on disk, the graph's embeddings and the bucket of release 0.3.0."""

import json
import tarfile

import pytest

from deployment import FIXTURES, wait_for
from disk_collections import PAGED, metric
from document_library import Library
from property_graph_sample import cypher
from released_checks import check_exact_search, check_points, check_settings
from tiered_sample import TieredDeployment


@pytest.fixture(scope="module", params=["tiered", "tiered-encrypted"])
def tiered(request, tmp_path_factory):
    directory = tmp_path_factory.mktemp(request.param)
    with tarfile.open(FIXTURES / f"2975cec/{request.param}.tar.xz") as archive:
        archive.extractall(directory, filter="tar")
    with TieredDeployment(directory, json.loads((directory / "manifest.json").read_text())) as deployment:
        yield deployment


def test_pending_documents_are_published_once_the_model_is_back(tiered):
    tenant, client = tiered.tenants()[0]
    library, expected = Library(client, "library"), tenant["expected"]["documents"]
    assert library.texts() == expected["searchable"]
    assert {one["id"]: one["status"] for one in library.list()} == {
        "kept": "ready",
        "edited": "pending",
        "new": "pending",
    }
    tiered.model.resume()
    library.wait()
    assert library.texts() == expected["searchable"] | expected["pending"]
    assert all(hit["payload"]["name"] == hit["payload"]["parent_id"] for hit in library.points())
    library.check_vectors()


def test_a_collection_on_disk_is_served_from_its_file(tiered):
    tenant, client = tiered.tenants()[0]
    for check in (check_settings, check_exact_search, check_points):
        check(client, "paged", tenant["expected"]["paged"])
    assert metric(tiered.operator(), PAGED) >= 1
    assert [
        event for event in tiered.node.log_events() if event["component"] == "shard" and event["level"] != "info"
    ] == []


def test_a_graph_has_its_embeddings(tiered):
    tenant, client = tiered.tenants()[0]
    lists = tenant["expected"]["embeddings"]
    assert cypher(client, "MATCH (p:Passage) RETURN p.e ORDER BY p.n") == [[one] for one in lists]
    nearest = "CALL db.index.vector.queryNodes('passages', 1, $v) YIELD node RETURN node.n"
    assert [cypher(client, nearest, v=lists[n]) for n in (0, 39)] == [[[0]], [[39]]]


def test_an_offloaded_tenant_comes_back_from_its_bucket(tiered):
    tenant, client = tiered.tenants()[1]
    assert tiered.tiers(tenant) == {"idle": "bucket"}
    check_exact_search(client, "idle", tenant["expected"]["idle"])
    wait_for(lambda: tiered.operator().ok("POST", f"/hub/tenant/{tenant['id']}/onload")["done"], "the onload")
    assert tiered.tiers(tenant) == {"idle": "disk"}
    for check in (check_settings, check_exact_search, check_points):
        check(client, "idle", tenant["expected"]["idle"])
