"""All that a tenant has, as files on its node: POST /hub/tenant/{id}/migrate with `export` (contract tenancy.md §8)."""
import gzip
import json
import os
import pathlib
import random
import struct
import subprocess
import threading
import time
from urllib.parse import quote

import pytest

from client import Disconnected
from node import built


def fill(client, count=700, name="docs", dimension=3):
    client.ok("POST", "/collections", {"name": name, "dimension": dimension, "metric": "euclidean", "sharding": {"shard_count": 2}})
    if count:
        client.ok("PUT", f"/collections/{quote(name)}/points", {"points": [
            {"id": n if n % 2 else f"p{n}", "vector": [n / 3] * dimension, "payload": {"n": n, "text": "é\n" * (n % 3)}} for n in range(count)]})


def export(world, by="acme", **more):
    while True:
        told = world.service().post(f"/hub/tenant/{world.users[by]}/migrate", {"migration_type": "export", **more})
        if told.status != 504:
            return told


def checked(path):
    """The manifest, after every file was compared with its checksum."""
    summed = subprocess.run(["sha256sum", "--check", "--strict", "--quiet", "SHA256SUMS"], cwd=path, capture_output=True, text=True)
    assert summed.returncode == 0, summed
    with open(os.path.join(path, "manifest.json"), encoding="utf-8") as f:
        manifest = json.load(f)
    assert {f["name"] for f in manifest["files"]} | {"manifest.json", "SHA256SUMS"} == set(os.listdir(path))
    assert all(os.path.getsize(os.path.join(path, f["name"])) == f["size_bytes"] for f in manifest["files"])
    return manifest


def lines_of(path, name="docs"):
    with open(os.path.join(path, f"{name}.jsonl"), encoding="utf-8") as f:
        return [json.loads(line) for line in f.read().split("\n")[:-1]]


def stored(client, name="docs"):
    rows, offset = {}, 0
    while True:
        page = client.ok("GET", f"/collections/{name}/vectors?limit=1000&offset={offset}")
        rows |= {v["id"]: (v["vector"], v["payload"]) for v in page["vectors"]}
        offset += len(page["vectors"])
        if not page["vectors"] or offset >= page["total"]:
            return rows


def read_npy(path):
    with open(path, "rb") as f:
        assert f.read(8) == b"\x93NUMPY\x01\x00"
        length, = struct.unpack("<H", f.read(2))
        head = f.read(length)
        assert (10 + length) % 64 == 0 and head.endswith(b"\n")
        about = eval(head, {})  # as NumPy does: it is a Python dict
        assert about["descr"] == "<f4" and about["fortran_order"] is False
        rows, columns = about["shape"]
        values = struct.unpack(f"<{rows * columns}f", f.read())
    return [list(values[r * columns:(r + 1) * columns]) for r in range(rows)]


def read_fvecs(path):
    rows = []
    with open(path, "rb") as f:
        while head := f.read(4):
            dimension, = struct.unpack("<i", head)
            rows.append(list(struct.unpack(f"<{dimension}f", f.read(4 * dimension))))
    return rows


@pytest.mark.parametrize("format,read", [("jsonl", None), ("npy", read_npy), ("fvecs", read_fvecs)])
def test_files_have_all_that_the_tenant_has(world, format, read):
    acme = world.client("acme")
    fill(acme)
    fill(acme, 0, "bare")
    fill(acme, 5, ".hidden é", 2)
    fill(world.client("birch"), 9, "theirs")
    acme.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    told = export(world, format=format, export_path="first").json()
    assert told["success"] and told["message"] == "Exported 3 collections with 705 vectors", told
    assert told["export_path"].endswith(f"/{world.users['acme']}/first") and told["node_id"]
    manifest = checked(told["export_path"])
    about = {c["name"]: c for c in manifest["collections"]}
    assert (manifest["tenant_id"], manifest["format"]) == (world.users["acme"], format) and set(about) == {"docs", "bare", ".hidden é"}
    docs = about["docs"]
    assert (docs["vector_count"], docs["dimension"], docs["metric"], docs["aliases"]) == (700, 3, "Euclidean", ["now"])
    lines = lines_of(told["export_path"])
    vectors = read(os.path.join(told["export_path"], f"docs.{format}")) if read else [line["vector"] for line in lines]
    assert {str(line["id"]): (vector, line["payload"]) for line, vector in zip(lines, vectors, strict=True)} == {
        id: ([struct.unpack("<f", struct.pack("<f", x))[0] for x in vector] if read else vector, payload)
        for id, (vector, payload) in stored(acme).items()}
    assert {type(line["id"]) for line in lines} == {int, str}
    hidden = about[".hidden é"]["files"]
    assert hidden[0].startswith("#") and len(lines_of(told["export_path"], hidden[0].removesuffix(".jsonl"))) == 5
    assert oct(os.stat(told["export_path"]).st_mode)[-3:] == "700"


def test_lines_can_be_imported(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, 50)
    acme.ok("PATCH", "/collections/docs/vectors/1/expiry", {"expires_at": 4102444800000})
    path = export(world, format="jsonl").json()["export_path"]
    birch.ok("POST", "/collections", {"name": "docs", "dimension": 3, "metric": "euclidean"})
    told = subprocess.run([built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "import",
                           os.path.join(path, "docs.jsonl"), "--collection", "docs"], capture_output=True, text=True,
                          env={"WAGGLE_TOKEN": world.keys["birch"]["key"]})
    assert told.returncode == 0, told
    assert stored(birch) == stored(acme)
    again = lines_of(export(world, by="birch", format="jsonl").json()["export_path"])
    assert [line["id"] for line in again if line.get("expires_at") == 4102444800000] == ["1"]


def test_a_backup_is_what_comes_without_a_format(world):
    """And a restore takes it, also as somebody else's."""
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme)
    fill(acme, 5, "small")
    told = export(world).json()
    manifest = checked(told["export_path"])
    assert manifest["format"] == "backup" and [f["name"] for f in manifest["files"]] == ["tenant.backup.gz"]
    with open(os.path.join(told["export_path"], "tenant.backup.gz"), "rb") as f:
        packed = f.read()
    document = json.loads(gzip.decompress(packed))
    assert document["info"]["vector_count"] == 705 and [c["name"] for c in document["collections"]] == ["docs", "small"]
    backup = birch.ok("POST", "/hub/backups/upload", packed)["backup"]
    assert birch.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})["restore_result"]["vectors_restored"] == 705
    assert stored(birch) == stored(acme) and stored(birch, "small") == stored(acme, "small")


def test_an_export_stays_below_its_directory(world):
    acme = world.client("acme")
    fill(acme, 3)
    for name in ("", ".", "..", "../x", "/etc", "a/b", "a\\b", ".hidden", "x.part", "é", "a b", "a" * 101):
        refused = export(world, export_path=name)
        assert refused.code == "VALIDATION_ERROR" and refused.error["details"]["field"] == "export_path", refused
    assert export(world, format="csv").code == export(world, delete_source=True).code == "VALIDATION_ERROR"
    assert acme.post(f"/hub/tenant/{world.users['acme']}/migrate", {"migration_type": "export"}).code == "FORBIDDEN"
    planned = export(world, export_path="one", dry_run=True).json()
    assert planned["message"] == "Would export 1 collections with 3 vectors" and not os.path.exists(planned["export_path"])
    first = export(world, export_path="one").json()
    assert first["export_path"] == planned["export_path"]
    assert export(world, export_path="one").code == "CONFLICT" and checked(first["export_path"])
    # Another tenant's of that name is another one.
    fill(world.client("birch"), 4)
    other = export(world, by="birch", export_path="one").json()
    assert other["vectors_migrated"] == 4 and other["export_path"] != first["export_path"]


def test_a_directory_that_takes_nothing(start_world, tmp_path):
    (tmp_path / "file").write_text("")
    world = start_world(**{"tenancy.export_dir": str(tmp_path / "file")})
    fill(world.client("acme"), 3)
    told = export(world).json()
    assert not told["success"] and "export_path" not in told and told["collections"][0]["error"].startswith("INTERNAL_ERROR: The node can't write"), told


def test_what_is_written_meanwhile_is_there_whole_or_not_at_all(world):
    acme = world.client("acme")
    fill(acme, 2000)
    fill(acme, 0, "pairs")
    stop, written = threading.Event(), []

    def write():
        client = world.client("acme")
        while not stop.is_set():
            n = len(written) + 1
            client.ok("POST", "/collections/pairs/points", {"points": [{"id": f"{n}{side}", "vector": [n, 1, 1]} for side in "ab"]})
            written.append(n)

    writer = threading.Thread(target=write)
    writer.start()
    while len(written) < 20:
        time.sleep(0.01)
    told = export(world, format="jsonl").json()
    stop.set()
    writer.join()
    there = {line["id"] for line in lines_of(told["export_path"], "pairs")}
    assert there == {f"{n}{side}" for n in range(1, len(there) // 2 + 1) for side in "ab"} and len(there) >= 40


@pytest.mark.parametrize("seed", range(3))
def test_a_killed_export_goes_on(world, seed):
    acme = world.client("acme")
    for n in range(4):
        fill(acme, 2000, f"c{n}")
    rng, body = random.Random(seed), {"migration_type": "export", "format": "npy", "export_path": "one"}

    def begin():
        try:
            world.service().post(f"/hub/tenant/{world.users['acme']}/migrate", body)
        except Disconnected:
            pass

    asking = threading.Thread(target=begin)
    asking.start()
    time.sleep(rng.uniform(0.005, 0.15))
    world.node.kill9()
    asking.join()
    world.node.start()
    told = export(world, format="npy", export_path="one")
    directory = os.path.join(world.node.data_dir, "_node", "exports", world.users["acme"])
    assert told.status == 200 and told.json()["vectors_migrated"] == 8000 or told.code == "CONFLICT", told  # answered before the end
    assert os.listdir(directory) == ["one"]
    assert sum(c["vector_count"] for c in checked(os.path.join(directory, "one"))["collections"]) == 8000


def test_another_jobs_files_are_left_alone(world):
    """They came while the export was at work, or its node was away."""
    acme = world.client("acme")
    fill(acme, 5000)
    directory = pathlib.Path(world.node.data_dir, "_node", "exports", world.users["acme"])

    def begin():
        try:
            export(world, format="npy", export_path="one")
        except Disconnected:
            pass

    asking = threading.Thread(target=begin)
    asking.start()
    until = time.monotonic() + 20
    while not (directory / "one.part").exists():
        assert time.monotonic() < until
    world.node.kill9()
    asking.join()
    if (directory / "one").exists():
        pytest.skip("it was done before the node could be killed")
    (directory / "one").mkdir()
    (directory / "one" / "manifest.json").write_text('{"job_id": "another"}')
    world.node.start()
    told = export(world, format="npy", export_path="one").json()
    assert told.get("code") == "CONFLICT" or [c["error"] for c in told["collections"]] == ["CONFLICT: An export with that name exists; choose another export_path"], told
    assert os.listdir(directory / "one") == ["manifest.json"] and os.listdir(directory) == ["one"]


def test_it_is_on_record(world):
    fill(world.client("acme"), 3)
    export(world, export_path="one")
    until = time.monotonic() + 10
    while True:  # the node's own records are written a moment later
        told = [e for e in world.service().ok("GET", "/auth/audit?limit=100")["entries"] if e.get("function") == "tenant.migrate"]
        if len(told) == 2 or time.monotonic() > until:
            break
        time.sleep(0.1)
    assert {e.get("event"): e.get("reason") for e in told}["TENANT_COPIED"] == "export to one: 1 of 1 collections, 3 vectors", told
    assert {(e["target"], e["status"]) for e in told} == {(world.users["acme"], 200)}, told
    assert 'waggle_tenant_copies_total{type="export",result="complete"} 1' in world.service().get("/metrics").text


def test_the_command_line(world):
    fill(world.client("acme"), 3)
    key = world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]
    told = subprocess.run([built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "tenant", "export",
                           world.users["acme"], "--format", "fvecs", "--name", "one"], capture_output=True, text=True, env={"WAGGLE_TOKEN": key})
    assert told.returncode == 0 and "Exported 1 collections with 3 vectors" in told.stdout, told
    assert checked(told.stdout.strip().rsplit(": ", 1)[1])["format"] == "fvecs"
