"""Native backups: the same as those of JSON, and incremental ones that need what they add to."""
import json
import os
import random
import struct

import pytest

import native
import saved
from saved import create, download, fill, held, restore

NIL = "00000000-0000-0000-0000-000000000000"


def refused(answer, reason=None):
    assert answer.status == 400 and answer.code == "INVALID_BACKUP", answer
    assert reason in (None, answer.json()["details"]["reason"]), answer


def test_what_is_saved_comes_back(client, node):
    fill(client, "docs", 700)
    client.ok("POST", "/collections", {"name": "bare", "dimension": 3, "metric": "Euclidean"})
    before = held(client, "docs"), held(client, "bare")
    made = create(client, format="native")
    assert made["format"] == "native" and made["kind"] == "full" and made["vector_count"] == 700
    assert [f.name for f in (node.data_dir / "hub_backups" / NIL).glob("*.wgb")] == [f"{made['id']}.wgb"]
    answer = client.get(f"/hub/backups/{made['id']}/download")
    assert answer.headers["Content-Type"] == "application/octet-stream" and f"daily_{made['id']}.wgb" in answer.headers["Content-Disposition"]
    checked = client.ok("POST", f"/hub/backups/{made['id']}/verify")
    assert checked["verified"] is True and [c["vectors"] for c in checked["collections"]] == [0, 700]
    for name in ("docs", "bare"):
        client.ok("DELETE", f"/collections/{name}")
    client.ok("DELETE", f"/hub/backups/{made['id']}")
    again = saved.upload(client, answer.body, checksum=made["checksum"]).json()["backup"]
    assert again["format"] == "native" and again["vector_count"] == 700 and again["collections"] == ["bare", "docs"]
    assert restore(client, again)["success"] and (held(client, "docs"), held(client, "bare")) == before


def test_another_program_reads_it(client):
    """What the format's page says is enough."""
    fill(client, "docs", 300)
    points, _ = held(client, "docs")
    made = create(client, format="native")
    about, collections = native.read(download(client, made))
    head, found, root = collections["docs"]
    assert about["id"] == made["id"] and about["lsn"] == made["lsn"] and head["metadata"]["vector_count"] == 300
    assert {id: payload for id, (_, payload) in found.items()} == {id: payload for id, (_, payload) in points.items()}
    assert all(found[id][0] == pytest.approx(vector) for id, (vector, _) in points.items())
    checked = client.ok("POST", f"/hub/backups/{made['id']}/verify")
    assert checked["collections"] == [{"name": "docs", "ok": True, "vectors": 300, "merkle_root": root}]


def test_incremental(client, node):
    fill(client, "docs", 3000)
    fill(client, "old", 50)
    states, made = [], []

    def save(**more):
        made.append(create(client, format="native", **more))
        states.append({c["name"]: held(client, c["name"]) for c in client.ok("GET", "/collections")["collections"]})
        return made[-1]

    save()
    client.ok("POST", "/collections/docs/points", {"points": [{"id": f"n-{i}", "vector": [i + 1] * 8, "payload": {"n": i}} for i in range(20)]})
    client.ok("DELETE", "/collections/docs/vectors/p-00001")
    second = save(mode="incremental")
    assert second["kind"] == "incremental" and second["base_id"] == made[0]["id"] and second["from_lsn"] == made[0]["lsn"]
    assert second["vector_count"] == 3069 and second["size_bytes"] < made[0]["size_bytes"] / 20
    client.ok("DELETE", "/collections/old")
    fill(client, "old", 40, seed=2)
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "n-1", "vector": [0.5] * 8}]})
    save(mode="incremental")
    side = save(mode="incremental", base_id=made[0]["id"])
    assert made[2]["base_id"] == second["id"] and side["base_id"] == made[0]["id"]
    node.restart()
    client = node.client()
    roots = [client.ok("POST", f"/hub/backups/{one['id']}/verify") for one in made]
    assert all(root["verified"] for root in roots) and roots[2]["collections"] == roots[3]["collections"]
    for backup, state in zip(made, states):
        for one in client.ok("GET", "/collections")["collections"]:
            client.ok("DELETE", f"/collections/{one['name']}")
        assert restore(client, backup)["success"]
        assert {name: held(client, name) for name in state} == state
    # What others need stays.
    refusal = client.delete(f"/hub/backups/{made[0]['id']}")
    assert refusal.status == 409 and refusal.code == "CONFLICT"
    for backup in (side, made[2], second, made[0]):
        client.ok("DELETE", f"/hub/backups/{backup['id']}")


def test_without_a_base_all_is_saved(client):
    fill(client, "docs", 10)
    create(client)
    first = create(client, mode="incremental")
    assert first["kind"] == "full" and first["format"] == "native" and "base_id" not in first
    assert create(client, mode="incremental")["base_id"] == first["id"]


def test_old_ones_stay_while_they_are_needed(make_node):
    client = make_node({"backup.max_backups_per_user": 2}).start().client()
    fill(client, "docs", 30)
    chain = [create(client, mode="incremental") for _ in range(4)]
    assert client.ok("GET", "/hub/backups")["backups"] == chain[::-1]
    full = create(client, format="native")
    assert client.ok("GET", "/hub/backups")["backups"] == [full, *chain[::-1]]
    last = create(client, format="native")
    assert client.ok("GET", "/hub/backups")["backups"] == [last, full]


def test_incremental_ones_are_uploaded_after_what_they_add_to(client):
    fill(client, "docs", 500)
    made = [create(client, format="native")]
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "x", "vector": [1] * 8}]})
    made.append(create(client, mode="incremental"))
    before, files = held(client, "docs"), [download(client, one) for one in made]
    for path in (f"hub/backups/{made[1]['id']}", f"hub/backups/{made[0]['id']}", "collections/docs"):
        client.ok("DELETE", f"/{path}")
    refused(saved.upload(client, files[1]), "format")
    base = saved.upload(client, files[0]).json()["backup"]
    again = saved.upload(client, files[1]).json()["backup"]
    assert again["kind"] == "incremental" and again["base_id"] == base["id"] and again["vector_count"] == 501
    assert restore(client, again)["success"] and held(client, "docs") == before
    # Numbers of another life are no base.
    assert client.post("/hub/backups", {"name": "x", "mode": "incremental", "base_id": again["id"]}).code == "VALIDATION_ERROR"


@pytest.mark.parametrize("body, code", [
    ({"format": "zip"}, "VALIDATION_ERROR"), ({"format": 1}, "VALIDATION_ERROR"), ({"mode": "partial"}, "VALIDATION_ERROR"),
    ({"mode": "incremental", "format": "json"}, "VALIDATION_ERROR"), ({"format": "native", "base_id": NIL}, "VALIDATION_ERROR"),
    ({"mode": "incremental", "base_id": NIL}, "BACKUP_NOT_FOUND"), ({"mode": "incremental", "base_id": "JSON"}, "VALIDATION_ERROR")])
def test_what_is_asked_wrongly_makes_nothing(client, body, code):
    fill(client, "docs", 5)
    json_one = create(client)
    if body.get("base_id") == "JSON":
        body = {**body, "base_id": json_one["id"]}
    assert client.post("/hub/backups", {"name": "x", **body}).code == code
    assert client.ok("GET", "/hub/backups")["backups"] == [json_one]


def test_one_flipped_byte_anywhere_is_refused(client, node):
    fill(client, "docs", 200)
    before, made = held(client, "docs"), create(client, format="native")
    file = node.data_dir / "hub_backups" / NIL / f"{made['id']}.wgb"
    good = file.read_bytes()
    places = [0, 7, 8, 15, 16, len(good) - 1, *random.Random(1).sample(range(len(good)), 10)]
    for at in places:
        bad = good[:at] + bytes([good[at] ^ 1]) + good[at + 1:]
        refused(saved.upload(client, bad))
        file.write_bytes(bad)
        answer = client.post("/hub/backups/restore", {"backup_id": made["id"], "overwrite": True})
        assert answer.code == "BACKUP_CORRUPT" and made["id"] in answer.json()["message"]
        assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is False
    assert held(client, "docs") == before
    file.write_bytes(good)
    assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is True


def test_a_damaged_base_is_named(client, node):
    fill(client, "docs", 200)
    base = create(client, format="native")
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "x", "vector": [1] * 8}]})
    made = create(client, mode="incremental")
    file = node.data_dir / "hub_backups" / NIL / f"{base['id']}.wgb"
    file.write_bytes(file.read_bytes()[:-1])
    answer = client.post("/hub/backups/restore", {"backup_id": made["id"], "overwrite": True})
    assert answer.code == "BACKUP_CORRUPT" and base["id"] in answer.json()["message"]
    assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is False
    # Nor does another one add to them.
    for one in (base, made):
        assert client.post("/hub/backups", {"name": "x", "mode": "incremental", "base_id": one["id"]}).code == "VALIDATION_ERROR"
    assert create(client, mode="incremental")["kind"] == "full"


@pytest.mark.parametrize("use", ["download", "restore"])
def test_a_file_that_rots_after_it_was_found_whole_is_refused(client, node, use):
    fill(client, "docs", 200)
    made = create(client, format="native")
    assert client.get(f"/hub/backups/{made['id']}/download").status == 200
    file = node.data_dir / "hub_backups" / NIL / f"{made['id']}.wgb"
    before, data = file.stat(), bytearray(file.read_bytes())
    data[len(data) // 2] ^= 1
    file.write_bytes(data)
    os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))
    answer = (client.get(f"/hub/backups/{made['id']}/download") if use == "download"
              else client.post("/hub/backups/restore", {"backup_id": made["id"], "overwrite": True}))
    assert answer.code == "BACKUP_CORRUPT"


def entry(id, vector, payload=b"", flags=0):
    body = bytes([flags, len(id)]) + id + struct.pack(f"<{len(vector)}f", *vector) + payload
    return bytes([len(body)]) + body


def made_by_hand(entries, dimension=2, name="docs", count=None, more=()):
    leaves, at = [], 0
    while at < len(entries):
        leaf, at = native.text(entries, at)
        leaves.append(leaf)
    head = {"name": name, "dimension": dimension, "metric": "Cosine", "metadata": {"vector_count": len(leaves) if count is None else count},
            "state": {"collection": 1, "shards": [1]}}
    end = struct.pack("<Q", len(leaves)) + native.merkle_root(leaves)
    return native.pack([(native.ABOUT, b'{"id":"x"}'), (native.COLLECTION, json.dumps(head).encode()), (native.ENTRIES, entries),
                        (native.COLLECTION_END, end), *more])


A, B = entry(b"a", (1, 2)), entry(b"b", (3, 4), b'{"k":1}')
HOSTILE = {
    "another order": made_by_hand(B + A),
    "an id twice": made_by_hand(A + A),
    "not a number": made_by_hand(entry(b"a", (float("nan"), 1))),
    "infinity": made_by_hand(entry(b"a", (float("inf"), 1))),
    "another dimension": made_by_hand(A, dimension=3),
    "no dimension": made_by_hand(A, dimension=0),
    "a payload that is none": made_by_hand(entry(b"a", (1, 2), b"[1]")),
    "a payload with spaces": made_by_hand(entry(b"a", (1, 2), b'{"k": 1}')),
    "an id with a line break": made_by_hand(entry(b"a\n", (1, 2))),
    "an integer that is none": made_by_hand(entry(b"a", (1, 2), flags=1)),
    "an unknown flag": made_by_hand(entry(b"a", (1, 2), flags=16)),
    "deleted from nothing": made_by_hand(b"\x03\x08\x01a"),
    "a path for a name": made_by_hand(A, name="../../../etc/passwd"),
    "more vectors than there are": made_by_hand(A, count=2),
    "no collections": native.pack([(native.ABOUT, b"{}")]),
    "the end of none": native.pack([(native.ABOUT, b"{}"), (native.COLLECTION_END, b"\0" * 40)]),
    "a collection without an end": made_by_hand(A, more=[(native.COLLECTION, b"{}")]),
    "something behind": made_by_hand(A) + b"\0",
    "a later version": b"WGLBAK\r\n\x05\0\0\0" + struct.pack("<I", native.crc32c(b"WGLBAK\r\n\x05\0\0\0")) + made_by_hand(A)[16:],
}


def test_a_file_made_by_hand(client):
    answer = saved.upload(client, made_by_hand(A + B))
    assert answer.status == 200, answer
    assert restore(client, answer.json()["backup"])["success"]
    assert held(client, "docs")[0] == {"a": ([1, 2], {}), "b": ([3, 4], {"k": 1})}


@pytest.mark.parametrize("what", HOSTILE)
def test_hostile_content_is_refused(client, node, what):
    refused(saved.upload(client, HOSTILE[what]))
    assert client.ok("GET", "/hub/backups")["backups"] == []
    assert not list((node.data_dir / "hub_backups").glob("*/*"))


def test_from_the_command_line(client, ctl):
    fill(client, "docs", 1500)
    before = held(client, "docs")
    assert "native" in ctl("backup", "create", "first", "--format", "native")
    assert "incremental" in ctl("backup", "create", "second", "--incremental")
    second, first = client.ok("GET", "/hub/backups")["backups"]
    assert second["base_id"] == first["id"]
    ctl("backup", "create", "third", "--base", first["id"])
    assert "were restored and verified" in ctl("backup", "drill", second["id"])
    client.ok("DELETE", "/collections/docs")
    ctl("backup", "restore", second["id"])
    assert held(client, "docs") == before
