"""Every write of points treats a document's published and pending version as one thing."""

import pytest

from document_library import Library, prose
from embedding_server import embedding
from mcp_client import Mcp

ID = "7"  # Qdrant's routes can name it too
QDRANT = "/qdrant/collections/docs/points"
LENGTHS = pytest.mark.parametrize(("old", "new"), [(1, 1), (1, 9), (9, 1), (9, 12), (0, 1), (0, 9)])
SHARED = {"owner": "ann", "acl": ["ann", "bob"]}
REVOKED = {"owner": "ann", "acl": ["ann"]}


def where(key, value):
    return {"must": [{"key": key, "match": {"value": value}}]}


def edited(count):
    return prose(count) + "One more sentence.\n"


def put_versions(docs, model, old, new, metadata=SHARED):
    """A published version of `old` paragraphs, if any, and a pending one of `new`, which shares chunks with it."""
    if old:
        docs.put(ID, prose(old), metadata=SHARED)
        docs.wait()
    model.stop()
    assert docs.put(ID, edited(new), metadata=metadata)["status"] == "pending"


def publish(docs, model):
    model.resume()
    assert docs.wait()["failed"] == 0


def readers(docs):
    return {reader for hit in docs.points() for reader in hit["payload"]["acl"]}


def chunk_ids(docs):
    return [hit["id"] for hit in docs.points()]


def patch_by(selection):
    body = {"filter": selection, "patch": {"acl": ["ann"]}}
    return lambda docs: docs.client.ok("POST", f"{docs.path}/vectors/bulk_update_metadata", body)


REVOCATIONS = {
    "patch": lambda docs: docs.client.ok("PATCH", docs.url(ID), {"metadata": {"acl": ["ann"]}}),
    "by parent": patch_by(where("parent_id", ID)),
    "by reader": patch_by(where("acl", "bob")),
    "by has_id": patch_by({"must": [{"has_id": [ID]}]}),
    "metadata": lambda docs: docs.client.ok("PUT", f"{docs.path}/vectors/{ID}", {"metadata": REVOKED}),
    "batch": lambda docs: docs.client.ok(
        "POST", "/batch_update", {"collection": "docs", "updates": [{"id": ID, "payload": REVOKED}]}
    ),
    "mcp": lambda docs: Mcp(docs.client).use("update_vector", collection="docs", vector_id=ID, metadata=REVOKED),
    "qdrant set": lambda docs: docs.client.ok(
        "POST", f"{QDRANT}/payload", {"filter": where("acl", "bob"), "payload": {"acl": ["ann"]}}
    ),
    "qdrant overwrite": lambda docs: docs.client.ok("PUT", f"{QDRANT}/payload", {"points": [7], "payload": REVOKED}),
}
ERASURES = {
    "by owner": ("/collections/docs/vectors/delete_by_filter", {"filter": where("owner", "ann")}),
    "by has_id": ("/collections/docs/vectors/delete_by_filter", {"filter": {"must": [{"has_id": [ID]}]}}),
    "by id": ("/delete", {"collection": "docs", "id": ID}),
    "qdrant by owner": (f"{QDRANT}/delete", {"filter": where("owner", "ann")}),
    "qdrant by id": (f"{QDRANT}/delete", {"points": [7]}),
}


@LENGTHS
def test_a_revoked_reader_does_not_come_back(docs, model, old, new):
    for way, revoke in REVOCATIONS.items():
        put_versions(docs, model, old, new)
        revoke(docs)
        assert readers(docs) == ({"ann"} if old else set()), way
        assert docs.get(ID)["metadata"] == REVOKED, way
        publish(docs, model)
        assert (readers(docs), docs.texts()) == ({"ann"}, {ID: edited(new)}), way
        docs.check_vectors()
        docs.client.ok("DELETE", docs.url(ID))


@LENGTHS
def test_an_erased_document_does_not_come_back(docs, model, old, new):
    for way, (path, body) in ERASURES.items():
        put_versions(docs, model, old, new)
        docs.client.ok("POST", path, body)
        assert (docs.backlog()["chunks"], docs.client.get(docs.url(ID)).status) == (0, 404), way
        publish(docs, model)
        assert docs.texts() == {}, way


@pytest.mark.parametrize("nodes", [1, 3])
def test_a_write_that_races_with_the_model_reaches_the_version(start_world, nodes):
    world = start_world(nodes)
    docs = Library(world.client("acme")).create()
    for n in range(8):
        docs.put(ID, prose(1 + n % 3 * 6, n), metadata=SHARED)
        if n % 2:
            docs.client.ok("POST", *ERASURES["by owner"])
        else:
            REVOCATIONS["by reader"](docs)
        assert docs.wait()["failed"] == 0 and readers(docs) == (set() if n % 2 else {"ann"})


def test_writes_by_filter_count_a_pending_version_once(docs, model):
    put_versions(docs, model, 9, 12)
    chunks, before = docs.get(ID)["chunks"], docs.points()
    path, body = ERASURES["by owner"]
    assert docs.client.ok("POST", path, {**body, "dry_run": True})["matched"] == chunks
    assert (docs.points(), docs.get(ID)["status"]) == (before, "pending")
    assert REVOCATIONS["by parent"](docs)["updated"] == chunks
    done = docs.client.ok("POST", path, body)
    assert done["deleted"] == done["matched"] == len(done["results"]) == chunks


def test_deleting_the_earlier_version_by_its_metadata_keeps_the_new_one(docs, model):
    put_versions(docs, model, 9, 12, {**SHARED, "owner": "bob"})
    docs.client.ok("POST", *ERASURES["by owner"])
    assert docs.texts() == {}
    publish(docs, model)
    assert docs.texts() == {ID: edited(12)}
    docs.check_vectors()


def test_deleting_each_chunk_by_its_id_deletes_the_pending_version(docs, model):
    put_versions(docs, model, 9, 12)
    docs.client.ok("POST", "/batch_delete", {"collection": "docs", "ids": chunk_ids(docs)})
    assert docs.client.get(docs.url(ID)).status == 404


@pytest.mark.parametrize(("acl", "meanwhile"), [(["ann", "eve"], {"ann"}), (["eve"], set())])
def test_a_put_takes_readers_away_at_once_and_adds_them_with_its_text(docs, model, acl, meanwhile):
    put_versions(docs, model, 9, 12, {"owner": "ann", "acl": acl})
    assert (readers(docs), docs.get(ID)["searchable"]) == (meanwhile, bool(meanwhile))
    publish(docs, model)
    assert (readers(docs), docs.texts()) == (set(acl), {ID: edited(12)})
    docs.check_vectors()


def test_a_write_that_publishing_would_undo_is_refused(docs, model):
    put_versions(docs, model, 9, 12)
    Library(docs.client, "other").create()
    part = {"filter": where("chunk_index", 1)}
    for method, path, body in (
        ("POST", "vectors/delete_by_filter", part),
        ("POST", "vectors/bulk_update_metadata", {**part, "patch": {"acl": []}}),
        ("PUT", f"vectors/{ID}%231", {"metadata": REVOKED}),
        ("PATCH", f"vectors/{ID}/expiry", {"expires_at": 4_000_000_000_000}),
        ("POST", "vectors/move", {"destination": "other", "ids": [ID]}),
    ):
        refused = docs.client.request(method, f"{docs.path}/{path}", body)
        assert refused.status == 409 and f"'{ID}'" in refused.text, path
    publish(docs, model)
    assert docs.texts() == {ID: edited(12)}


@pytest.mark.parametrize("way", ["patch", "filter", "update"])
def test_a_late_retry_does_not_reach_a_later_version(docs, model, way):
    put_versions(docs, model, 1, 9)
    request = {
        "patch": ("PATCH", docs.url(ID), {"metadata": REVOKED}),
        "filter": ("POST", *ERASURES["by owner"]),
        "update": ("PUT", f"{docs.path}/vectors/{ID}", {"metadata": REVOKED}),
    }[way]
    docs.client.ok(*request, headers={"X-Waggle-Request-Id": "first"})
    docs.put(ID, prose(5, 1), metadata=SHARED)
    docs.client.ok(*request, headers={"X-Waggle-Request-Id": "first"})
    assert docs.get(ID)["metadata"] == SHARED


@pytest.mark.parametrize("count", [1, 9])
def test_length_changes_no_result(docs, count):
    text, point = prose(count), f"{docs.path}/vectors/{ID}"
    docs.put(ID, text, metadata=SHARED, source="shelf")
    docs.wait()
    for method, path, body, metadata in (
        ("PUT", point, {"metadata": {"a": 1}}, {"a": 1}),
        ("PUT", point, {"payload": {"b": 1}}, {"b": 1}),
        ("PATCH", docs.url(ID), {"metadata": {"b": None, "c": 1}}, {"c": 1}),
        ("PUT", f"{QDRANT}/payload", {"filter": where("c", 1), "payload": {"d": 1}}, {"d": 1}),
        ("POST", f"{QDRANT}/payload/clear", {"points": [7]}, {}),
    ):
        docs.client.ok(method, path, body)
        got = docs.get(ID)
        assert (got["status"], got["metadata"], got["text"], got["source"]) == ("ready", metadata, text, "shelf"), body
    read = docs.client.ok("GET", point)
    docs.client.ok("PUT", point, {"vector": read["vector"], "payload": read["payload"] | {"e": 1}})
    assert docs.client.put(point, {"metadata": {}, "if_version": read["version"]}).status == 412
    every = {"filter": where("parent_id", ID)}
    for method, path, body in (
        ("PUT", point, {"text": "Ants."}),
        ("PUT", point, {"payload": {"content": "Ants."}}),
        ("PUT", point, {"vector": embedding("ants")}),
        ("PATCH", docs.url(ID), {"metadata": {"line": 99}}),
        ("POST", f"{docs.path}/vectors/bulk_update_metadata", {**every, "patch": {"document_hash": None}}),
        ("POST", f"{QDRANT}/payload/delete", {"points": [7], "keys": ["parent_id"]}),
    ):
        assert docs.client.request(method, path, body).status == 400, body
    assert ([one["id"] for one in docs.list()], docs.get(ID)["metadata"]) == ([ID], {"e": 1})
    docs.client.ok("DELETE", docs.url(ID))
    assert docs.client.request("PATCH", docs.url(ID), {"metadata": {}}).status == 404


def test_a_put_changes_only_the_metadata_that_it_names(docs, model):
    put_versions(docs, model, 1, 9)
    for members, metadata in (
        ({}, SHARED),
        ({"metadata_patch": {"owner": None, "kind": "a"}}, {"acl": SHARED["acl"], "kind": "a"}),
        ({"metadata": {}}, {}),
    ):
        docs.put(ID, prose(3, len(metadata)), **members)
        publish(docs, model)
        assert docs.get(ID)["metadata"] == metadata
    assert docs.client.put(docs.url(ID), {"text": "x", "metadata": {}, "metadata_patch": {}}).status == 400
    for id_, metadata in ((ID, {"kind": "a"}), ("new", {"acl": ["ann"], "kind": "a"})):
        docs.put(id_, "Wax.", metadata_patch={"kind": "a"}, initial_metadata={"acl": ["ann"]})
        assert docs.get(id_)["metadata"] == metadata


def test_hits_do_not_show_a_documents_source(docs):
    docs.put(ID, "Bees dance.", source="/home/ann/bees.md")
    docs.wait()
    for path, body in (
        (f"{docs.path}/query", {"text": "bees"}),
        (f"{docs.path}/query", {"text": "bees", "group_by": "parent_id"}),
        (f"{docs.path}/search/text", {"query": "bees"}),
        (f"{QDRANT}/query", {"query": embedding("bees"), "with_payload": True}),
    ):
        found = docs.client.post(path, body).text
        assert "Bees dance." in found and "/home/ann" not in found, path
    assert docs.get(ID)["source"] == "/home/ann/bees.md"
