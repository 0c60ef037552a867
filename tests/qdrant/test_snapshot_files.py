"""Snapshots as files: what a download holds, and what an upload may and may not change."""

import contextlib
import hashlib
import http.client
import io
import socket
import subprocess
import tarfile
import uuid

import pytest
from numpy.random import default_rng

from identity_world import IdentityWorld
from python_clients import qdrant_client
from qdrant_routes import Qdrant
from snapshot_files import FORM, all_points, download, file_of, fill_large, form, restore, upload
from vector_oracle import COLLECTION, check_searches, check_stored, random_points

SNAPSHOTS, POINTS = "/collections/docs/snapshots", "/collections/docs/points"


def names(api):
    return sorted(one["name"] for one in api.ok("GET", "/collections")["collections"])


def small(api, *ids, name="docs"):
    api.collection(name, distance="Dot")
    api.upsert(*((n, [n, 1], {"n": n}) for n in ids), name=name)


def test_the_python_client_moves_a_collection_to_another_node(make_node):
    source, target = make_node().start(), make_node().start()
    api = Qdrant(source.client())
    old, new = (
        qdrant_client().QdrantClient(url=f"http://127.0.0.1:{node.port}", prefix="qdrant", check_compatibility=False)
        for node in (source, target)
    )
    points = random_points(default_rng(1), range(60))
    api.ok("PUT", "/collections/docs", COLLECTION | {"shard_number": 2, "metadata": {"owner": "library"}})
    api.ok("PUT", POINTS, {"points": points})
    old.create_payload_index("docs", "kind", "keyword")
    snapshot, before = old.create_snapshot("docs").name, old.get_collection("docs")
    api.ok("PUT", POINTS, {"points": random_points(default_rng(2), range(30, 90))})
    old.create_payload_index("docs", "later", "integer")

    file = download(api, snapshot)
    assert download(api, snapshot) == file
    answer = new.http.snapshots_api.recover_from_uploaded_snapshot(
        "copy", wait=True, priority="snapshot", checksum=hashlib.sha256(file).hexdigest(), snapshot=io.BytesIO(file)
    )
    assert answer.result is True
    target.restart()
    copy = Qdrant(target.client())
    check_stored(copy, points, "copy")
    shown = copy.ok("GET", "/collections/copy")
    assert shown["config"] == api.ok("GET", "/collections/docs")["config"]
    assert shown["payload_schema"].keys() == before.payload_schema.keys() == {"kind"}
    restore(copy, file)
    check_searches(copy, points)


def test_a_large_file_is_streamed_and_curl_uploads_it(node, qdrant, tmp_path):
    fill_large(qdrant, default_rng(3))
    qdrant.upsert((str(uuid.UUID(int=7)), [1] * 256), ("a text", [2] * 256))
    path = f"{SNAPSHOTS}/{qdrant.ok('POST', SNAPSHOTS)['name']}"
    whole = qdrant.request("GET", path)
    assert whole.headers["Transfer-Encoding"] == "chunked" and len(whole.body) > 2**20
    head = qdrant.request("HEAD", path)
    assert (head.status, head.body) == (200, b"")
    curl, base = ["curl", "-sS", "--fail-with-body", "--noproxy", "*"], f"http://127.0.0.1:{node.port}/qdrant"
    subprocess.run([*curl, "--compressed", "-o", tmp_path / "file", base + path], check=True, timeout=60)
    assert (tmp_path / "file").read_bytes() == whole.body
    sending = [*curl, "-F", f"snapshot=@{tmp_path / 'file'}", base + "/collections/copy/snapshots/upload"]
    subprocess.run(sending, check=True, timeout=60)
    assert all_points(qdrant, "copy") == all_points(qdrant)


def test_a_snapshot_deleted_during_its_download_never_looks_complete(node, qdrant):
    fill_large(qdrant, default_rng(4), points=30000, shards=1)
    path = f"{SNAPSHOTS}/{qdrant.ok('POST', SNAPSHOTS)['name']}"
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port, timeout=60)) as slow:
        slow.connect()
        slow.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        slow.request("GET", "/qdrant" + path)
        answer = slow.getresponse()
        assert answer.status == 200
        qdrant.ok("DELETE", path)
        with pytest.raises((http.client.IncompleteRead, ConnectionError)):
            answer.read()


def test_an_upload_replaces_the_collection_and_keeps_its_aliases(qdrant):
    small(qdrant, 1, 2, name="source")
    qdrant.collection(size=3)
    qdrant.upsert((9, [1, 2, 3]))
    for alias, name in (("now", "docs"), ("theirs", "source")):
        action = {"create_alias": {"alias_name": alias, "collection_name": name}}
        qdrant.ok("POST", "/collections/aliases", {"actions": [action]})
    aliases = qdrant.ok("GET", "/aliases")
    restore(qdrant, file_of(qdrant, "source"), "now")
    assert all_points(qdrant) == all_points(qdrant, "now") == all_points(qdrant, "source")
    assert names(qdrant) == ["docs", "source"] and qdrant.ok("GET", "/aliases") == aliases


def test_an_upload_never_deletes_stored_snapshots(qdrant):
    small(qdrant, 1, 2)
    foreign, first = file_of(qdrant), qdrant.ok("POST", SNAPSHOTS)["name"]
    qdrant.upsert((3, [3, 1]))
    qdrant.ok("POST", SNAPSHOTS)
    stored = qdrant.ok("GET", SNAPSHOTS)
    refused = upload(qdrant, foreign)
    assert refused.status == 409 and "stored snapshots" in refused.json()["status"]["error"]
    assert qdrant.ids("scroll", {}) == [1, 2, 3]
    restore(qdrant, download(qdrant, first))
    assert qdrant.ids("scroll", {}) == [1, 2] and qdrant.ok("GET", SNAPSHOTS) == stored


def test_a_stored_snapshot_with_the_files_name_and_other_points_is_not_restored(qdrant, make_node):
    def snapshot(api, *ids):
        """One request id gives one name."""
        small(api, *ids)
        return api.client.ok("POST", "/qdrant" + SNAPSHOTS, headers={"X-Waggle-Request-Id": "one"})["result"]["name"]

    elsewhere, name = Qdrant(make_node().start().client()), snapshot(qdrant, 2)
    assert snapshot(elsewhere, 1) == name
    assert upload(qdrant, download(elsewhere, name)).status == 409 and qdrant.ids("scroll", {}) == [2]


def test_an_empty_collection_and_a_vector_dropped_after_its_snapshot(qdrant):
    qdrant.ok("PUT", "/collections/docs", {"vectors": {name: {"size": 1, "distance": "Dot"} for name in "ab"}})
    restore(qdrant, file_of(qdrant), "blank")
    assert all_points(qdrant, "blank") == []
    qdrant.upsert((1, {"a": [1], "b": [2]}))
    snapshot = qdrant.ok("POST", SNAPSHOTS)["name"]
    # The stored snapshot could no longer restore it.
    qdrant.refused("DELETE", "/collections/docs/vectors/b", status=409, code="CONFLICT")
    file = download(qdrant, snapshot)
    qdrant.ok("DELETE", f"{SNAPSHOTS}/{snapshot}")
    qdrant.ok("DELETE", "/collections/docs/vectors/b")
    assert [point["vector"] for point in all_points(qdrant)] == [{"a": [1]}]
    restore(qdrant, file, "docs")
    assert [point["vector"] for point in all_points(qdrant)] == [{"a": [1], "b": [2]}]


def tar():
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        archive.addfile(tarfile.TarInfo("config.json"))
    return out.getvalue()


def test_a_bad_upload_changes_nothing(qdrant):
    small(qdrant, 1, 2, 3, name="source")
    small(qdrant, 9)
    file = file_of(qdrant, "source")
    backup = qdrant.client.ok("POST", "/hub/backups", {"name": "both", "format": "native"})["backup"]["id"]
    flipped = [file[:at] + bytes([file[at] ^ 1]) + file[at + 1 :] for at in range(0, len(file), 7)]
    cases = [
        (file, "?checksum=abc", 422, "64 hex digits"),
        (file, "?checksum=" + "g" * 64, 422, "64 hex digits"),
        (file, "?checksum=" + "3" * 64, 400, "checksum mismatch"),
        (file, "?priority=replica", 501, "priority"),
        (file, "?priority=high", 400, "priority"),
        (file, "?wait=perhaps", 400, "wait"),
        (file, "?dry_run=true", 400, "dry_run"),
        (tar(), "", 400, "Qdrant's own snapshots"),
        (b"", "", 400, "not a Waggle snapshot"),
        (file + b"x", "", 400, "has trailing data"),
        (qdrant.client.get(f"/hub/backups/{backup}/download").body, "", 400, "2 collections"),
        *((file[:size], "", 400, "is truncated") for size in range(16, len(file), 23)),
        *((damaged, "", 400, "") for damaged in flipped),
    ]
    for content, query, status, words in cases:
        for name in ("docs", "absent"):
            answer = upload(qdrant, content, name, query)
            assert answer.status == status and words in answer.json()["status"]["error"], (query, answer)
    assert upload(qdrant, file, "empty").status == 400
    assert names(qdrant) == ["docs", "source"] and qdrant.ids("scroll", {}) == [9]
    restore(qdrant, file, query="?priority=no_sync&checksum=" + hashlib.sha256(file).hexdigest().upper())
    assert qdrant.ids("scroll", {}) == [1, 2, 3]


def test_forms(qdrant):
    small(qdrant, 1)
    file, path = file_of(qdrant), "/qdrant/collections/copy/snapshots/upload"
    good = form(("snapshot", file))
    for body, headers in (
        (file, {"Content-Type": "application/octet-stream"}),
        (good, {"Content-Type": "multipart/form-data"}),
        (b"", FORM),
        (form(), FORM),
        (form(("file", file)), FORM),
        (form(("snapshot", file), ("checksum", b"3" * 64)), FORM),
        (good.replace(b'name="snapshot"; filename="a', b'filename="; name=snapshot; a'), FORM),
        *((good[:-missing], FORM) for missing in (3, 4, 20, len(good) - 30)),
    ):
        assert qdrant.client.post(path, body, headers=headers).code == "VALIDATION_ERROR", body
    assert names(qdrant) == ["docs"]
    unusual = b"preamble\r\n" + good.replace(
        b'Disposition: form-data; name="snapshot"', b"disposition:form-data;name=snapshot"
    )
    qdrant.client.ok("POST", path, unusual, {"Content-Type": 'Multipart/Form-Data; charset=utf-8; boundary="cut-here"'})
    assert all_points(qdrant, "copy") == all_points(qdrant)


def test_a_snapshot_file_is_a_native_backup(qdrant):
    small(qdrant, 1, 2)
    file, points = file_of(qdrant), all_points(qdrant)
    qdrant.ok("DELETE", "/collections/docs")
    backup = qdrant.client.ok("POST", "/hub/backups/upload", file)["backup"]["id"]
    assert qdrant.client.ok("POST", "/hub/backups/restore", {"backup_id": backup})["success"]
    assert all_points(qdrant) == points


def test_without_waiting_the_answer_is_accepted(qdrant):
    def accepted(answer):
        assert answer.status == 202 and answer.json().keys() == {"result", "status", "time"}, answer
        assert answer.json()["status"] == "accepted"

    small(qdrant, 1)
    accepted(qdrant.request("POST", SNAPSHOTS + "?wait=false"))
    (snapshot,) = (one["name"] for one in qdrant.ok("GET", SNAPSHOTS))
    qdrant.upsert((2, [2, 1]))
    accepted(qdrant.request("PUT", SNAPSHOTS + "/recover?wait=false", {"location": snapshot}))
    accepted(upload(qdrant, download(qdrant, snapshot), "copy", "?wait=false"))
    assert qdrant.ids("scroll", {}) == qdrant.ids("scroll", {}, "copy") == [1]
    accepted(qdrant.request("DELETE", f"{SNAPSHOTS}/{snapshot}?wait=false"))
    for method in ("GET", "DELETE"):
        qdrant.refused(method, f"{SNAPSHOTS}/{snapshot}?wait=false", status=404, code="SNAPSHOT_NOT_FOUND")


def test_a_snapshots_name_cannot_be_chosen(qdrant):
    small(qdrant, 1)
    assert qdrant.refused("POST", SNAPSHOTS, {"name": "daily"})["details"]["field"] == "name"
    qdrant.refused("POST", SNAPSHOTS + "?name=daily")
    assert qdrant.ok("GET", SNAPSHOTS) == []


def test_files_are_off_with_backups(make_node):
    api = Qdrant(make_node(settings={"backup.enabled": "false"}).start().client())
    small(api, 1)
    api.refused("GET", f"{SNAPSHOTS}/{api.ok('POST', SNAPSHOTS)['name']}", status=503, code="BACKUP_DISABLED")
    assert upload(api, b"").code == "BACKUP_DISABLED"


def test_a_file_lands_with_its_uploader(world):
    acme, birch = Qdrant(world.client("acme")), Qdrant(world.client("birch"))
    owner = world.users["acme"]
    small(acme, 1)
    snapshot = acme.ok("POST", SNAPSHOTS)["name"]
    # Unlike a snapshot's file, a backup names its owner.
    backup = acme.client.ok("POST", "/hub/backups", {"name": "one", "format": "native"})["backup"]["id"]
    files = download(acme, snapshot), acme.client.get(f"/hub/backups/{backup}/download").body
    assert [owner[:8].encode() in file for file in files] == [False, True]
    acme.upsert((2, [2, 1]))
    for file in files:
        assert upload(birch, file, f"user_{owner}:docs").status == 400
        restore(birch, file)
        assert birch.client.ok("GET", "/collections/docs")["owner_id"] == world.users["birch"]
        assert birch.ids("scroll", {}) == [1] and acme.ids("scroll", {}) == [1, 2]
    birch.refused("GET", f"{SNAPSHOTS}/{snapshot}", status=404, code="SNAPSHOT_NOT_FOUND")


def test_a_key_reaches_only_the_collections_of_its_scopes(make_node):
    world = IdentityWorld(make_node()).start()
    root = Qdrant(world.root())
    small(root, 1)
    small(root, 2, name="secret")
    file, snapshot = file_of(root), root.ok("POST", "/collections/secret/snapshots")["name"]
    scopes = [{"collection": "copy", "permissions": ["READ_WRITE"]}, {"collection": "docs", "permissions": ["read"]}]
    limited = Qdrant(world.key_client(permissions=["READ_WRITE"], scopes=scopes))
    assert limited.request("GET", f"/collections/secret/snapshots/{snapshot}").status == 404
    assert [upload(limited, file, name).status for name in ("secret", "absent", "docs")] == [404, 404, 403]
    restore(limited, file, "copy")
    assert names(root) == ["copy", "docs", "secret"] and root.ids("scroll", {}, "secret") == [2]


@pytest.mark.parametrize(("quota", "limit"), [("collection_count", 1), ("vector_count", 60), ("storage_bytes", 60000)])
def test_quotas(qdrant, make_node, quota, limit):
    def file_with(points):
        qdrant.collection(f"c{points}", 256, "Dot")
        qdrant.upsert(*((n, [n] * 256) for n in range(points)), name=f"c{points}")
        return file_of(qdrant, f"c{points}")

    api = Qdrant(make_node(settings={f"quotas.defaults.{quota}": limit}).start().client())
    fits = file_with(40)
    restore(api, fits)
    restore(api, fits)  # what it replaces is not counted twice
    refusals = [upload(api, fits, "second")] + ([] if quota == "collection_count" else [upload(api, file_with(80))])
    for answer in refusals:
        assert (answer.status, answer.code) == (429, "QUOTA_EXCEEDED"), answer
    assert names(api) == ["docs"] and len(all_points(api)) == 40
