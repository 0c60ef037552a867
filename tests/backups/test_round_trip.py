"""What is saved comes back the same."""
import gzip
import hashlib
import json
import os
import pathlib
import threading
import time
import uuid

import pytest

import saved
from saved import create, download, fill, held, restore

NIL = "00000000-0000-0000-0000-000000000000"


def test_save_erase_restore(client):
    fill(client, "docs", 700, sharding={"shard_count": 3}, description="Bienen & Honig", hnsw={"m": 8, "ef_construction": 50, "ef_search": 40},
         quantization={"type": "sq8"})
    fill(client, "euclid", 40, dimension=3, metric="euclidean", seed=2)
    client.ok("POST", "/collections", {"name": "edge", "dimension": 5, "metric": "dot"})
    names = ["docs", "edge", "euclid"]
    before = {name: held(client, name) for name in names}
    made = create(client, description="all of it")
    assert made["collections"] == names and made["vector_count"] == 740 and made["status"] == "active" and made["lsn"] > 0
    assert made["user_id"] == NIL and made["size_bytes"] > 0 and uuid.UUID(made["id"]).version == 4
    for name in names:
        client.ok("DELETE", f"/collections/{name}")
    assert client.ok("GET", "/collections")["total"] == 0
    done = restore(client, made)
    assert done["success"] and done["message"] == "Restored 3 collections with 740 vectors"
    assert done["restore_result"] == {"backup_id": made["id"], "collections_restored": names, "collections_skipped": [], "vectors_restored": 740,
                                      "errors": []}
    assert {name: held(client, name) for name in names} == before
    nearest = client.ok("POST", "/collections/docs/search", {"vector": before["docs"][0]["p-00001"][0], "limit": 1})["results"]
    assert nearest[0]["id"] == "p-00001"


def test_the_file_is_the_format_of_the_contract(node, client):
    fill(client, "docs", 120, dimension=4)
    made = create(client, name="für alle/..", collections=["docs"])
    directory = node.data_dir / "hub_backups" / NIL
    files = sorted(path.name for path in directory.iterdir())
    assert files == [made["id"] + ".backup.gz", made["id"] + ".meta.json"]
    assert all(path.stat().st_mode & 0o77 == 0 for path in [directory, *directory.iterdir()])
    data = (directory / files[0]).read_bytes()
    assert hashlib.sha256(data).hexdigest() == made["checksum"] and len(data) == made["size_bytes"] and data[4:8] == b"\0\0\0\0"
    assert json.loads((directory / files[1]).read_text()) == made
    document = saved.unpack(data)
    assert list(document) == ["info", "collections"] and document["info"]["id"] == made["id"] and document["info"]["checksum"] is None
    docs = document["collections"][0]
    assert list(docs)[-1] == "vectors" and docs["name"] == "docs" and docs["dimension"] == 4 and docs["metric"] == "Cosine"
    assert [v["id"] for v in docs["vectors"]] == sorted((v["id"] for v in docs["vectors"]), key=str.encode)
    assert docs["metadata"]["vector_count"] == 120
    assert docs["metadata"]["content_sha256"] == saved.content_sha256(docs["vectors"])


def test_a_backup_is_one_moment_though_writes_go_on(client, node):
    """Each round writes the same number to a point of each collection: a state in which they differ by more than the write on its way never was."""
    for name in ("a", "b"):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
    fill(client, "filler", 3000, dimension=32)
    stop = threading.Event()

    def write():
        mine, n = node.client(), 0
        while not stop.is_set():
            n += 1
            for name in ("a", "b"):
                mine.ok("POST", f"/collections/{name}/points", {"points": [{"id": f"p{i}", "vector": [1, n], "payload": {"n": n}} for i in range(5)]})

    writer = threading.Thread(target=write)
    writer.start()
    try:
        counts = set()
        for _ in range(6):
            document = saved.unpack(download(client, create(client, collections=["a", "b"])))
            rounds = [{v["payload"]["n"] for v in one["vectors"]} for one in document["collections"]]
            if not all(rounds):
                continue
            (a,), (b,) = rounds  # five points of one write are never of two
            assert a - b in (0, 1)
            counts.add(a)
        assert len(counts) > 2, "nothing was written meanwhile"
    finally:
        stop.set()
        writer.join()


def test_overwrite_rename_and_selection(client):
    fill(client, "docs", 50)
    fill(client, "other", 10, seed=3)
    made = create(client)
    before = held(client, "docs")
    client.ok("DELETE", "/collections/docs/vectors/p-00001")
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "new", "vector": [1] * 8}]})
    changed = held(client, "docs")
    done = restore(client, made)
    assert done["restore_result"]["collections_skipped"] == ["docs", "other"] and held(client, "docs") == changed
    done = restore(client, made, collections=["docs"], rename={"docs": "copy"})
    assert done["restore_result"]["collections_restored"] == ["copy"] and held(client, "copy")[0] == before[0]
    old = client.ok("GET", "/collections/docs")["collection_id"]
    done = restore(client, made, collections=["docs"], overwrite=True)
    assert done["restore_result"]["collections_restored"] == ["docs"] and held(client, "docs") == before
    assert client.ok("GET", "/collections/docs")["collection_id"] == old
    assert client.post("/hub/backups/restore", {"backup_id": made["id"], "collections": ["none"]}).code == "COLLECTION_NOT_FOUND"
    assert client.post("/hub/backups/restore", {"backup_id": made["id"], "rename": {"docs": "other", "other": "other"}}).status == 400
    assert sorted(c["name"] for c in client.ok("GET", "/collections")["collections"]) == ["copy", "docs", "other"]


def test_all_that_a_collection_has(client):
    """Ends of points, an age limit, further names, declared indexes."""
    def now():
        return int(time.time() * 1000)

    def saved_now():
        return saved.unpack(download(client, create(client)))["collections"][0]

    fill(client, "docs", 30)
    client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 3600})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "aging", "vector": [1] * 8}]})
    client.ok("PATCH", "/collections/docs/vectors/p-00001/expiry", {"expires_at": now() + 3_600_000})
    client.ok("PATCH", "/collections/docs/vectors/p-00002/expiry", {"expires_at": now() + 200})
    client.ok("PUT", "/qdrant/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    client.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "latest", "collection_name": "docs"}}]})
    time.sleep(0.3)
    before = saved_now()
    ends = {v["id"]: v.get("expires_at") for v in before["vectors"]}
    assert "p-00002" not in ends and ends["p-00001"] and ends["aging"] and ends["p-00003"] is None and len(ends) == 30
    assert before["metadata"]["config"]["ttl"] == 3600 and before["metadata"]["config"]["payload_indexes"] == ["n"]
    assert before["metadata"]["content_sha256"] == saved.content_sha256(before["vectors"])
    (made, *_) = client.ok("GET", "/hub/backups")["backups"]
    assert restore(client, made, overwrite=True)["success"] and saved_now() == before
    assert client.ok("GET", "/collections/latest")["vector_count"] == 30
    client.ok("DELETE", "/collections/docs")
    assert restore(client, made)["success"] and saved_now() == before
    assert client.ok("GET", "/collections/latest")["vector_count"] == 30


def test_names_in_use_stay(client):
    """What the backup calls its collections is less than what they are called now."""
    def alias(name, collection):
        client.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": name, "collection_name": collection}}]})

    def leads_to(name):
        return client.ok("GET", f"/collections/{name}")["name"]

    fill(client, "docs", 5)
    fill(client, "other", 5)
    for name in ("latest", "stable", "word"):
        alias(name, "docs")
    made = create(client, collections=["docs"])
    alias("latest", "other")
    alias("new", "docs")
    client.ok("POST", "/qdrant/collections/aliases", {"actions": [{"delete_alias": {"alias_name": "word"}}]})
    fill(client, "word", 1)
    now = {"latest": "other", "new": "docs", "stable": "docs", "word": "word"}
    assert restore(client, made, overwrite=True)["success"] and {name: leads_to(name) for name in now} == now
    # An alias is no collection that could be replaced.
    told = restore(client, made, overwrite=True, rename={"docs": "latest"})
    assert not told["success"] and told["restore_result"]["errors"][0].startswith("latest: "), told
    assert {name: leads_to(name) for name in now} == now
    client.ok("DELETE", "/collections/docs")
    assert restore(client, made)["success"] and leads_to("stable") == "docs" and leads_to("latest") == "other" and leads_to("word") == "word"


def test_searches_never_miss_a_collection_that_is_replaced(client, node):
    fill(client, "docs", 400)
    made = create(client)
    stop, seen = threading.Event(), []

    def search():
        mine = node.client()
        while not stop.is_set():
            answer = mine.post("/collections/docs/search", {"vector": [1] * 8, "limit": 3})
            seen.append((answer.status, len(answer.json().get("results", []))))

    reader = threading.Thread(target=search)
    reader.start()
    for _ in range(5):
        assert restore(client, made, overwrite=True)["success"]
    stop.set()
    reader.join()
    assert len(seen) > 20 and set(seen) == {(200, 3)}


def test_list_get_delete(client, node):
    assert client.ok("GET", "/hub/backups") == {"success": True, "message": "Found 0 backups", "backups": []}
    assert client.post("/hub/backups", {"name": "x"}).json()["message"] == "No collections to backup"
    fill(client, "docs", 5)
    made = [create(client, name=f"n{i}") for i in range(3)]
    for path in ("/hub/backups", "/api/hub/backups", f"/api/v1/hub/backups?user_id={NIL}"):
        assert client.ok("GET", path)["backups"] == made[::-1]
    assert client.ok("GET", f"/hub/backups/{made[0]['id']}")["backup"] == made[0]
    gone = client.ok("DELETE", f"/hub/backups/{made[0]['id']}")
    assert gone["message"] == f"Backup {made[0]['id']} deleted successfully"
    for method, path in (("GET", ""), ("DELETE", ""), ("GET", "/download"), ("POST", "/verify")):
        assert client.request(method, f"/hub/backups/{made[0]['id']}{path}").code == "BACKUP_NOT_FOUND"
    assert len(list((node.data_dir / "hub_backups" / NIL).iterdir())) == 4
    node.restart()
    assert node.client().ok("GET", "/hub/backups")["backups"] == made[:0:-1]


@pytest.mark.parametrize("body, code", [
    ({}, "VALIDATION_ERROR"), ({"name": ""}, "VALIDATION_ERROR"), ({"name": "x" * 129}, "VALIDATION_ERROR"), ({"name": "a\nb"}, "VALIDATION_ERROR"),
    ({"name": 7}, "VALIDATION_ERROR"), ({"name": "x", "collections": "docs"}, "VALIDATION_ERROR"), ({"name": "x", "collections": [1]}, "VALIDATION_ERROR"),
    ({"name": "x", "collections": ["docs", "none"]}, "COLLECTION_NOT_FOUND"), ({"name": "x", "user_id": "me"}, "INVALID_USER_ID"),
    ({"name": "x", "user_id": str(uuid.UUID(int=5))}, "BACKUP_NOT_FOUND")])
def test_what_is_asked_wrongly_makes_nothing(client, body, code):
    fill(client, "docs", 5)
    assert client.post("/hub/backups", body).code == code
    assert client.ok("GET", "/hub/backups")["backups"] == []


def test_download_in_parts(client):
    fill(client, "docs", 200)
    made = create(client, name="a b/ü")
    path = f"/hub/backups/{made['id']}/download"
    whole = client.get(path)
    assert whole.headers["Content-Type"] == "application/gzip" and whole.headers["X-Checksum-SHA256"] == made["checksum"]
    assert whole.headers["Content-Disposition"] == f'attachment; filename="a_b____{made["id"]}.backup.gz"'
    data, size = whole.body, made["size_bytes"]
    assert hashlib.sha256(data).hexdigest() == made["checksum"]
    for asked, begin, end in (("0-99", 0, 100), ("100-", 100, size), ("-7", size - 7, size), (f"10-{size * 2}", 10, size)):
        part = client.get(path, headers={"Range": f"bytes={asked}"})
        assert part.status == 206 and part.body == data[begin:end], asked
        assert part.headers["Content-Range"] == f"bytes {begin}-{end - 1}/{size}"
    assert client.get(path, headers={"Range": f"bytes={size}-"}).status == 416
    assert client.get(path, headers={"Range": "bytes=0-9", "If-Range": '"another"'}).status == 200
    assert client.get(path, headers={"Range": "bytes=0-9", "If-Range": whole.headers["ETag"]}).status == 206
    head = client.request("HEAD", path)
    assert head.status == 200 and head.body == b"" and head.headers["Content-Length"] == str(size)


def test_a_large_file_comes_piece_by_piece(make_node):
    client = make_node({"backup.compression_enabled": "false"}).start().client()
    fill(client, "docs", 3000, dimension=128)
    made = create(client)
    assert made["size_bytes"] > 3 << 20
    data = download(client, made)
    assert hashlib.sha256(data).hexdigest() == made["checksum"]
    part = client.get(f"/hub/backups/{made['id']}/download", headers={"Range": "bytes=5-2500000"})
    assert part.status == 206 and part.body == data[5:2500001]


def test_upload_what_was_downloaded(client):
    fill(client, "docs", 100)
    before, made = held(client, "docs"), create(client)
    data = download(client, made)
    client.ok("DELETE", "/collections/docs")
    client.ok("DELETE", f"/hub/backups/{made['id']}")
    answer = saved.upload(client, data, name="back", checksum=made["checksum"])
    assert answer.status == 200, answer
    again = answer.json()["backup"]
    assert again["id"] != made["id"] and again["name"] == "back" and again["checksum"] == made["checksum"] and again["vector_count"] == 100
    assert restore(client, again)["success"] and held(client, "docs") == before
    assert download(client, again) == data


def test_too_many_and_no_compression(make_node):
    node = make_node({"backup.max_backups_per_user": 2, "backup.compression_enabled": "false"}).start()
    client = node.client()
    fill(client, "docs", 20)
    made = [create(client, name=f"n{i}") for i in range(4)]
    assert client.ok("GET", "/hub/backups")["backups"] == made[:1:-1]
    data = download(client, made[3])
    assert made[3]["compressed"] is False and json.loads(data)["collections"][0]["name"] == "docs"
    before = held(client, "docs")
    assert restore(client, made[2], overwrite=True)["success"] and held(client, "docs") == before
    assert saved.upload(client, data).status == 200 and saved.upload(client, gzip.compress(data)).json()["backup"]["compressed"] is True


def test_turned_off(make_node):
    client = make_node({"backup.enabled": "false"}).start().client()
    for method, path in (("GET", "/hub/backups"), ("POST", "/hub/backups/restore"), ("GET", "/hub/backups/x"), ("POST", "/hub/backups/upload")):
        answer = client.request(method, path, {"backup_id": "x"} if method == "POST" else None)
        assert answer.status == 503 and answer.code == "BACKUP_DISABLED", answer
    assert client.ok("GET", "/health")["backup"] == {"enabled": False}


def test_quotas(make_node):
    """Backups take of the storage, and a restore is measured by what it adds."""
    node = make_node({"quotas.defaults.storage_bytes": 60000, "quotas.defaults.vector_count": 150, "quotas.defaults.collection_count": 1}).start()
    client = node.client()

    def used():
        return client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]

    fill(client, "docs", 100, dimension=4)
    alone = used()
    made = create(client)
    assert used() == alone + made["size_bytes"]
    assert restore(client, made, overwrite=True)["success"] and used() == alone + made["size_bytes"]
    refused = client.post("/hub/backups/restore", {"backup_id": made["id"], "rename": {"docs": "copy"}})
    assert refused.status == 429 and refused.json()["details"]["quota_type"] == "collection_count"
    while (answer := client.post("/hub/backups", {"name": "more"})).status == 200:
        assert used() <= 60000
    assert answer.code == "QUOTA_EXCEEDED" and answer.json()["message"] == "Storage quota exceeded. Cannot create backup."
    kept = client.ok("GET", "/hub/backups")["backups"]
    assert used() == alone + sum(b["size_bytes"] for b in kept)
    for backup in kept:
        client.ok("DELETE", f"/hub/backups/{backup['id']}")
    assert used() == alone
    node.restart()
    assert node.client().ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"] == alone


def test_from_the_command_line(client, ctl, tmp_path):
    fill(client, "docs", 30)
    before = held(client, "docs")
    ctl("backup", "create", "daily", "--description", "x")
    (made,) = client.ok("GET", "/hub/backups")["backups"]
    assert made["id"] in ctl("backup", "list") and "is intact" in ctl("backup", "verify", made["id"])
    drilled = ctl("backup", "drill", made["id"])
    assert "were restored and verified" in drilled and "8 sample searches gave the same results as the original\n" in drilled
    assert "drill" not in ctl("collections", "deleted")
    # What was written since explains what is found now.
    extra = [{"id": f"x{n}", "vector": v["vector"]} for n, v in enumerate(client.ok("GET", "/collections/docs/vectors?limit=30")["vectors"] * 12)]
    client.ok("POST", "/collections/docs/points", {"points": extra})
    assert "0 sample searches gave the same results as the original, 8 differed" in ctl("backup", "drill", made["id"])
    assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["docs"]
    file = str(tmp_path / "daily.gz")
    ctl("backup", "download", made["id"], file)
    assert pathlib.Path(file).read_bytes() == download(client, made)
    client.ok("DELETE", "/collections/docs")
    ctl("backup", "delete", made["id"], "--yes")
    ctl("backup", "restore", made["id"], code=5)
    again = json.loads(ctl("backup", "upload", file, "--name", "again", "--output", "json"))["backup"]
    ctl("backup", "restore", again["id"])
    assert held(client, "docs") == before
    os.truncate(file, 100)
    ctl("backup", "upload", file, code=1)
