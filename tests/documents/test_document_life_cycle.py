"""A pending document survives crashes, failovers, backups and copies, and is metered once."""

import json
from pathlib import Path

import pytest

from backup_steps import back_up, new_master_key, restore_over, run_job
from cluster_nodes import Cluster
from document_library import Library, prose
from node import REPOSITORY
from scripted_http import eventually
from spread_collections import groups_of

OLD = {"edited": prose(30) + "\n", "kept": prose(3, 1)}
NEW = {"edited": prose(30) + "\n" + prose(40, 2), "kept": prose(3, 1), "new": prose(20, 3), "short": "One chunk."}


def usage(client):
    stats = client.ok("GET", "/hub/usage/statistics")["stats"]
    return {name: stats[name] for name in ("embedded_texts", "vectors_inserted", "vectors_deleted")}


def leave_half_embedded(docs, model):
    docs.put_all(OLD)
    docs.wait()
    model.stop(after=8)
    waiting = sum(one["chunks_to_embed"] for one in docs.put_all(NEW))
    eventually(lambda: "stalled" in docs.backlog())
    assert 0 < docs.backlog()["chunks"] < waiting and docs.texts() == OLD


def check_finished(docs):
    """It only searches, so nothing but the node itself can have started the job."""
    Cluster.wait_until(lambda: docs.texts() == NEW)
    docs.check_vectors()
    assert {"documents": 0, "chunks": 0, "failed": 0}.items() <= docs.backlog().items()


def check_metered_once(docs):
    chunks = len(docs.points())
    assert usage(docs.client) == {"embedded_texts": chunks, "vectors_inserted": chunks, "vectors_deleted": 0}


@pytest.mark.parametrize("encrypted", [False, True])
def test_a_killed_node_goes_on(start_world, model, tmp_path, encrypted):
    encryption = {**new_master_key(tmp_path / "master.key"), "hub.tenant_isolation": "storage"}
    world = start_world(**(encryption if encrypted else {}))
    leave_half_embedded(Library(world.client("acme")).create(sharding={"shard_count": 3}), model)
    world.node.kill9()
    stored = b"".join(file.read_bytes() for file in world.node.directory.rglob("*") if file.is_file())
    assert not encrypted or b"One chunk." not in stored
    model.resume()
    world.node.start()
    docs = Library(world.client("acme"))
    check_finished(docs)
    check_metered_once(docs)
    assert len(model.embedded) <= len(docs.points()) + len(NEW)  # a head's vector is stored last


@pytest.mark.parametrize("shards", [1, pytest.param(3, marks=pytest.mark.full)])
def test_the_next_leader_goes_on(start_world, model, shards):
    world = start_world(3, **{"cluster.groups": 3})
    docs = Library(world.client("acme")).create(sharding={"shard_count": shards})
    if shards > 1:
        Cluster.wait_until(lambda: groups_of(docs.client))
    leave_half_embedded(docs, model)
    world.cluster.leader_of(world.users["acme"]).kill9()
    model.resume()
    world.node = world.cluster.alive()[0]
    docs = Library(world.client("acme"))
    by_words = {"text": "bee", "mode": "keyword"}
    Cluster.wait_until(lambda: docs.client.post("/collections/docs/query", by_words).status == 200)
    Cluster.wait_until(lambda: docs.client.get("/collections/docs/documents").status == 200)
    check_finished(docs)
    check_metered_once(docs)


@pytest.mark.full
def test_a_backlog_is_distributed_with_its_collection(start_world, model):
    world = start_world(3, **{"cluster.groups": 3, "limits.shard_split_mb": 1})
    docs = Library(world.client("acme")).create()
    leave_half_embedded(docs, model)
    docs.put("ballast", prose(4000, 9))
    Cluster.wait_until(lambda: groups_of(docs.client))
    Cluster.wait_until(lambda: docs.client.delete(docs.url("ballast")).status == 200)
    model.resume()
    check_finished(docs)
    for text in (prose(6), prose(3, 1) + "\n" + prose(6)):
        docs.put("titled", text, metadata={"title": "Almanac"})
        docs.wait()
    chunks = [{"id": chunk["id"], "payload": chunk["payload"]} for chunk in docs.points("titled")]
    found = docs.client.ok("POST", f"{docs.path}/query", {"text": "almanac", "mode": "keyword", "window": 1})
    after = {hit["id"]: hit["after"] for hit in found["results"]}
    assert len(chunks) > 2 and after == {one["id"]: chunks[n + 1 : n + 2] for n, one in enumerate(chunks)}


def by_backup(form):
    def save(client):
        backup = back_up(client, format=form)
        return lambda: restore_over(client, backup_id=backup)

    return save


def by_increment(client):
    base = back_up(client, format="native")
    Library(client).put("short", "Another chunk.")
    Library(client).put("short", NEW["short"])
    backup = back_up(client, format="native", mode="incremental", base_id=base)
    return lambda: restore_over(client, backup_id=backup)


def by_snapshot(client):
    snapshot = client.ok("POST", "/collections/docs/snapshot")["id"]
    return lambda: client.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")


def by_history(client):
    position = client.ok("GET", "/hub/restore-points")["latest"]["lsn"]
    return lambda: restore_over(client, lsn=position)


WAYS = {"native": by_backup("native"), "json": by_backup("json"), "increment": by_increment}
WAYS |= {"snapshot": by_snapshot, "history": by_history}


@pytest.mark.parametrize("way", WAYS)
def test_a_restore_brings_the_backlog_back(start_world, model, way):
    client = start_world(**{"backup.pitr.enabled": "true"}).client("acme")
    docs = Library(client).create()
    eventually(lambda: client.ok("GET", "/hub/restore-points")["earliest"])
    leave_half_embedded(docs, model)
    restore = WAYS[way](client)
    for id_ in NEW:
        client.ok("DELETE", docs.url(id_))
    restore()
    assert docs.texts() == OLD
    model.resume()
    check_finished(docs)


@pytest.mark.parametrize("name", ["backup_v4.wgb", "backup_json_v3.json.gz"])
def test_the_golden_backups_have_a_backlog(node, name):
    client = node.client()
    uploaded = client.post("/hub/backups/upload?name=golden", (REPOSITORY / "tests/golden" / name).read_bytes())
    restore_over(client, backup_id=uploaded.json()["backup"]["id"])
    docs = Library(client)
    Cluster.wait_until(lambda: docs.texts() == {"a": prose(12), "failed": "The old version."})
    docs.check_vectors()
    assert [one["id"] for one in docs.list("status=failed")] == ["failed"]


def migrate(world, **body):
    return run_job(world.service(), f"/hub/tenant/{world.users['acme']}/migrate", body)


def test_a_clone_has_the_backlog_and_an_export_of_points_is_refused(start_world, model):
    world = start_world()
    docs = Library(world.client("acme")).create()
    leave_half_embedded(docs, model)
    export = {"migration_type": "export", "format": "npy"}
    refused = world.service().post(f"/hub/tenant/{world.users['acme']}/migrate", export)
    assert not refused.json().get("success") and "pending or failed documents" in refused.text
    migrate(world, migration_type="clone", target_tenant_id=world.users["birch"])
    model.resume()
    check_finished(Library(world.client("birch")))
    check_finished(docs)
    (lines,) = (file.read_text().splitlines() for file in Path(migrate(world, **export)["export_path"]).glob("*.jsonl"))
    assert sorted(json.loads(line)["id"] for line in lines) == sorted(hit["id"] for hit in docs.points())


def test_the_quota_is_decided_when_a_document_is_put(start_world, model):
    world = start_world()
    docs = Library(world.client("acme")).create()

    def set_limit(points):
        world.service().ok("PUT", f"/hub/tenant/{world.users['acme']}/quota", {"limits": {"vector_count": points}})

    model.stop()
    chunks = docs.put("a", prose(20))["chunks"]
    set_limit(chunks + 1)
    assert docs.client.put(docs.url("b"), {"text": prose(9, 1)}).code == "QUOTA_EXCEEDED"
    assert [one["id"] for one in docs.list()] == ["a"]
    set_limit(1)
    model.resume()
    assert docs.wait()["failed"] == 0 and docs.texts() == {"a": prose(20)}


def test_tenants_share_no_vectors_and_a_suspended_or_erased_one_is_not_embedded(start_world, model):
    world = start_world()
    acme, birch = (Library(world.client(who)).create() for who in ("acme", "birch"))
    operator, tenant = world.service(), f"/hub/tenant/{world.users['acme']}"
    acme.put("a", "Bees dance.")
    acme.wait()
    assert (birch.list(), birch.put("a", "Bees dance.")["status"]) == ([], "pending")
    birch.wait()

    def stays_unembedded(act, text):
        model.stop()
        acme.put("b", text)
        eventually(lambda: "stalled" in acme.backlog())
        act()
        model.stop(after=0)
        birch.put("b", text + " Birch.")
        eventually(lambda: "stalled" in birch.backlog())
        model.resume()
        birch.wait()
        return text not in model.embedded

    assert stays_unembedded(lambda: operator.ok("POST", f"{tenant}/suspend", {}), "Suspended.")
    operator.ok("POST", f"{tenant}/resume", {})
    Cluster.wait_until(lambda: acme.texts().get("b") == "Suspended.")
    erase = {"tenant_id": world.users["acme"], "confirm": True}
    assert stays_unembedded(lambda: run_job(operator, "/hub/tenant/cleanup", erase), "Erased.")
