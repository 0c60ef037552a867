"""Restores, uploads, moves and deletions lose nothing that they were not asked to remove."""

import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from numpy.random import default_rng

import snapshot_files
from qdrant_routes import Qdrant
from saved import create, fill, held, restore, wait_until


def take_snapshot(client, name="docs"):
    return client.ok("POST", f"/collections/{name}/snapshot")["id"]


def snapshots(client, name="docs"):
    return client.ok("GET", f"/collections/{name}/snapshots")["snapshots"]


@contextmanager
def repeating(work):
    """Calls `work(0)`, `work(1)`, ... in another thread, at least once before the block begins."""
    done = threading.Event()

    def run():
        for n in itertools.takewhile(lambda _: not done.is_set(), itertools.count(1)):
            work(n)

    work(0)
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(run)
        try:
            yield
        finally:
            done.set()
        running.result()


def together(*calls):
    with ThreadPoolExecutor(len(calls)) as pool:
        return [future.result() for future in [pool.submit(call) for call in calls]]


@pytest.mark.parametrize("source", ["backup", "point in time"])
def test_an_overwriting_restore_keeps_the_snapshots(make_node, source):
    node = make_node({"backup.pitr.enabled": "true"}).start()
    client = node.client()
    fill(client, "docs")
    wait_until(lambda: client.ok("GET", "/hub/restore-points")["earliest"])
    wanted = {"lsn": client.ok("GET", "/hub/restore-points")["latest"]["lsn"]}
    if source == "backup":
        wanted = {"backup_id": create(client)["id"]}
    saved, states = held(client, "docs"), {}
    for id in ("late", "later"):
        client.ok("POST", "/collections/docs/points", {"points": [{"id": id, "vector": [1] * 8}]})
        states[take_snapshot(client)] = held(client, "docs")
    listed = snapshots(client)
    report = client.ok("POST", "/hub/backups/restore", {**wanted, "overwrite": True})["restore_result"]
    node.kill9()
    client = node.start().client()
    assert held(client, "docs") == saved
    assert snapshots(client) == listed and report["snapshots_kept"] == 2
    for id, state in states.items():
        client.ok("POST", f"/collections/docs/snapshots/{id}/restore")
        assert held(client, "docs") == state


def test_a_large_snapshot_follows_into_other_shards_and_is_billed_once(node, client, ctl):
    api = Qdrant(client)
    api.collection("docs", 256, "Dot", shard_number=2)
    backup = create(client)
    api.ok("DELETE", "/collections/docs")
    snapshot_files.fill_large(api, default_rng(1), shards=3)
    api.ok("PUT", "/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    points, snapshot = snapshot_files.all_points(api), take_snapshot(client)
    assert "1 snapshots were kept" in ctl("backup", "restore", backup["id"], "--overwrite", "--yes")
    assert snapshot_files.all_points(api) == []
    client.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert snapshot_files.all_points(api) == points
    assert len(api.ok("POST", "/collections/docs/points", {"ids": list(range(50))})) == 50
    assert list(api.ok("GET", "/collections/docs")["payload_schema"]) == ["n"]
    assert node.stop() == 0
    ctl("usage", "--data-dir", node.data_dir)  # fails if the account differs from a recount


@pytest.mark.parametrize("earlier", [{"dimension": 3}, {"dimension": 8, "datatype": "uint8"}])
def test_a_collection_that_cannot_hold_the_snapshots_replaces_nothing(client, earlier):
    client.ok("POST", "/collections", {"name": "docs", **earlier})
    fill(client, "other", 5)
    backup = create(client)
    client.ok("DELETE", "/collections/docs")
    fill(client, "docs", 5)
    snapshot, before = take_snapshot(client), held(client, "docs")
    report = restore(client, backup, overwrite=True)["restore_result"]
    assert report["collections_restored"] == ["other"] and snapshot in report["errors"][0]
    assert held(client, "docs") == before
    client.ok("DELETE", f"/collections/docs/snapshots/{snapshot}")
    assert restore(client, backup, overwrite=True)["success"]


def test_snapshots_made_and_deleted_during_restores(node, client):
    fill(client, "docs", 20)
    backup, other, expected, deleted = create(client), node.client(), [take_snapshot(client)], set()

    def churn():
        for n in range(4):
            if (made := other.post("/collections/docs/snapshot")).status == 200:
                expected.append(made.json()["id"])
            if n % 2 and other.request("DELETE", f"/collections/docs/snapshots/{expected[0]}").status == 200:
                deleted.add(expected.pop(0))

    for _ in range(10):
        answer, _ = together(lambda: restore(client, backup, overwrite=True), churn)
        assert answer["success"], answer
        present = {one["id"] for one in snapshots(client)}
        assert present >= set(expected) and not present & deleted


@pytest.mark.parametrize("vector", ["a", "b"])
def test_a_vector_is_not_dropped_behind_a_snapshot(node, client, vector):
    api, space = Qdrant(node.client()), {"size": 2, "distance": "Dot"}
    for _ in range(20):
        api.ok("PUT", "/collections/docs", {"vectors": dict.fromkeys({"a", vector}, space)})
        api.upsert((1, {vector: [1, 2]}))
        _, dropped = together(
            lambda: take_snapshot(client), lambda: api.request("DELETE", f"/collections/docs/vectors/{vector}")
        )
        if dropped.status == 200:
            assert client.ok("GET", "/collections/docs")["updated_at"] <= snapshots(client)[0]["created_at"]
        else:
            assert dropped.status == 409 and snapshot_files.all_points(api)[0]["vector"] == {vector: [1, 2]}
        client.ok("DELETE", f"/collections/docs/snapshots/{snapshots(client)[0]['id']}")
        api.ok("DELETE", "/collections/docs")


def test_the_cleanup_spares_a_collection_that_gets_a_snapshot_meanwhile(node, client):
    other = node.client()
    for round in range(5):
        names = [f"r{round}-{n}" for n in range(10)]
        for name in names:
            client.ok("POST", "/collections", {"name": name, "dimension": 2})

        def save(names=names):
            return [name for name in reversed(names) if other.post(f"/collections/{name}/snapshot").status == 200]

        _, saved = together(lambda: client.ok("DELETE", "/collections/cleanup"), save)
        assert all(snapshots(client, name) for name in saved)


@pytest.mark.parametrize("datatype", ["uint8", "float16"])
@pytest.mark.parametrize("named", [False, True])
def test_a_move_rounds_no_vector(client, datatype, named):
    def shaped(value):
        return {"a": value, "b": value} if named else value

    def vectors(name):
        return {point["id"]: point["vector"] for point in snapshot_files.all_points(api, name)}

    api, space = Qdrant(client), {"size": 2, "distance": "Dot"}
    narrow = space | {"datatype": datatype}
    api.ok("PUT", "/collections/docs", {"vectors": shaped(space)})
    api.ok("PUT", "/collections/small", {"vectors": {"a": space, "b": narrow} if named else narrow})
    api.upsert((1, shaped([0.6, -0.8])), (2, shaped([3, 4])))
    api.upsert((1, shaped([9, 9])), name="small")
    body = {"destination": "small", "ids": ["1", "2"]}
    lossy, exact = client.ok("POST", "/collections/docs/vectors/move", body)["results"]
    assert (lossy["status"], exact["status"]) == ("dst_insert_failed", "ok") and "round" in lossy["error"]
    assert vectors("docs") == {1: shaped([0.6, -0.8])}
    assert vectors("small") == {1: shaped([9, 9]), 2: shaped([3, 4])}
    assert client.ok("POST", "/collections/docs/vectors/copy", body)["copied"] == 1


@pytest.mark.parametrize("stored", [False, True])
def test_an_upload_discards_no_write_made_meanwhile(node, client, stored):
    api, writer, written = Qdrant(client), node.client(), []
    snapshot_files.fill_large(api, default_rng(2), points=2000)
    file = snapshot_files.download(api, take_snapshot(client)) if stored else snapshot_files.file_of(api)

    def write(n):
        point = {"id": 5000 + n, "vector": [1] * 256}
        if writer.post("/collections/docs/points", {"points": [point]}).status == 200:
            written.append(point["id"])

    # On a busy machine, an upload may fit between two writes.
    for _ in range(10):
        written.clear()
        with repeating(write):
            answer = snapshot_files.upload(api, file)
        if answer.status != 200:
            break
    assert answer.status == 409 and "written to during the upload" in answer.text
    assert {point["id"] for point in snapshot_files.all_points(api)} >= set(written)
    snapshot_files.restore(api, file)
    assert len(snapshot_files.all_points(api)) == 2000
