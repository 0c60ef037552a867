"""Files that are damaged, that others wrote, that mean harm: what is taken is right, and what is refused is refused by name."""
import copy
import gzip
import json
import random

import pytest

import saved
from saved import create, download, fill, held, pack, restore, upload

NIL = "00000000-0000-0000-0000-000000000000"


def vectorizer_file():
    """As Vectorizer 3.x writes it: no settings, vectors in any order, and its own idea of who owns it."""
    return {"info": {"id": "a1b2c3d4-e5f6-7890-abcd-ef1234567890", "user_id": "550e8400-e29b-41d4-a716-446655440000", "name": "daily", "description": None,
                     "created_at": "2024-01-15T10:30:00Z", "collections": ["documents"], "vector_count": 2, "size_bytes": 0, "compressed": True,
                     "format_version": 1},
            "collections": [{"name": "documents", "full_name": "user_550e8400-e29b-41d4-a716-446655440000:documents", "dimension": 3, "metric": "Euclidean",
                             "vectors": [{"id": "z", "data": [1, 2, 3.5], "payload": {"a": 1}}, {"id": "a", "data": [0.1, 0.2, 0.3], "payload": None}],
                             "metadata": {}}]}


def test_a_file_of_vectorizer(client):
    for data in (pack(vectorizer_file()), json.dumps(vectorizer_file(), indent=2).encode()):
        answer = upload(client, data, name="theirs")
        assert answer.status == 200, answer
        backup = answer.json()["backup"]
        assert backup["collections"] == ["documents"] and backup["vector_count"] == 2 and backup["user_id"] == NIL
        assert restore(client, backup, overwrite=True)["success"]
        points, settings = held(client, "documents")
        assert points["z"] == ([1, 2, 3.5], {"a": 1}) and set(points) == {"a", "z"} and settings["metric"] == "Euclidean"


def test_a_vector_without_a_direction_comes_back(client):
    """No insert puts it into a collection for cosine, but others' files have it. It is as near to everything as what is at a right angle."""
    document = vectorizer_file()
    document["collections"][0].update(metric="Cosine", vectors=[{"id": "none", "data": [0, 0, 0]}, {"id": "same", "data": [1, 0, 0]},
                                                                {"id": "other", "data": [-1, 0, 0]}])
    assert restore(client, upload(client, pack(document)).json()["backup"])["success"]
    hits = client.ok("POST", "/collections/documents/search", {"vector": [1, 0, 0]})["results"]
    assert [(hit["id"], hit["score"]) for hit in hits] == [("same", 1), ("none", 0), ("other", -1)]
    again = create(client)
    client.ok("DELETE", "/collections/documents")
    assert restore(client, again)["success"] and held(client, "documents")[0]["none"][0] == [0, 0, 0]


def test_a_file_as_sdks_send_it(client):
    import base64
    answer = client.post("/hub/backups/upload", {"data": base64.b64encode(pack(vectorizer_file())).decode()})
    assert answer.status == 200 and answer.json()["backup"]["vector_count"] == 2
    assert client.post("/hub/backups/upload", {"data": "#"}).code == "VALIDATION_ERROR"


def with_change(change):
    document = vectorizer_file()
    change(document, document["collections"][0])
    return document


def set_to(**members):
    return lambda d, c: c.update(members)


HOSTILE = {
    "no collections": lambda d, c: d.pop("collections"),
    "none of them": lambda d, c: d.update(collections=[]),
    "a later version": lambda d, c: d["info"].update(format_version=4),
    "another dimension": set_to(dimension=4),
    "two dimensions": lambda d, c: c["vectors"][1].update(data=[1, 2]),
    "a text for a number": lambda d, c: c["vectors"][1].update(data=[1, 2, "3"]),
    "too large a number": lambda d, c: c["vectors"][1].update(data=[1, 2, 1e39]),
    "no id": lambda d, c: c["vectors"][1].pop("id"),
    "no vector": lambda d, c: c["vectors"][1].pop("data"),
    "an id with a line break": lambda d, c: c["vectors"][1].update(id="a\nb"),
    "a payload that is none": lambda d, c: c["vectors"][1].update(payload=[1]),
    "a path for a name": set_to(name="../../../etc/passwd"),
    "a path behind a user": set_to(name="user_550e8400-e29b-41d4-a716-446655440000:../x"),
    "no name": set_to(name=""),
    "a name twice": lambda d, c: d["collections"].append(copy.deepcopy(c)),
    "fewer vectors than said": set_to(metadata={"vector_count": 3}),
    "another content than said": set_to(metadata={"content_sha256": "0" * 64}),
}


@pytest.mark.parametrize("what", HOSTILE)
def test_hostile_content_is_refused(client, node, what):
    answer = upload(client, pack(with_change(HOSTILE[what])))
    assert answer.status == 400 and answer.code == "INVALID_BACKUP", answer
    assert answer.json()["details"]["reason"] in ("format", "checksum", "limit")
    assert client.ok("GET", "/hub/backups")["backups"] == []
    assert not list((node.data_dir / "hub_backups").glob("*/*"))


def text():
    return json.dumps(vectorizer_file())


@pytest.mark.parametrize("data, reason", [
    (lambda: text().replace("3.5", "NaN").encode(), "format"),
    (lambda: text().replace("3.5", "1e999").encode(), "format"),
    (lambda: text()[:-1].encode(), "format"),
    (lambda: text().encode() + b"{}", "format"),
    (lambda: text().replace('"metadata": {}', '"metadata": ' + "[" * 100 + "]" * 100).encode(), "format"),
    (lambda: text().replace('"payload": null', '"payload": {"a": "\xff"}').encode("latin-1"), "format"),
    (lambda: b"PK\x03\x04 this is a zip", "format"),
    (lambda: b"[]", "format"),
    (lambda: b'{"info":' + b"[" * 30_000_000, "limit"),
    (lambda: pack(vectorizer_file())[:-9], "format"),
    (lambda: gzip.compress(b'{"info":{"name":"' + b"a" * 50_000_000), "limit"),
    (lambda: gzip.compress(b" " * 100_000_000 + text().encode()), "limit"),
], ids=["NaN", "infinity", "cut off", "something behind", "deep", "no UTF-8", "zip", "array", "endless value", "half a gzip", "bomb in a value", "bomb of spaces"])
def test_hostile_bytes_are_refused(client, data, reason):
    answer = upload(client, data())
    assert answer.status == 400 and answer.code == "INVALID_BACKUP", answer
    assert answer.json()["details"]["reason"] == reason
    assert client.get("/health").status == 200


def test_the_checksum_that_is_said_counts(client):
    data = pack(vectorizer_file())
    refused = upload(client, data, checksum="0" * 64)
    assert refused.code == "INVALID_BACKUP" and refused.json()["details"]["reason"] == "checksum"
    refused = client.post("/hub/backups/upload", data, headers={"X-Checksum-SHA256": "0" * 64})
    assert refused.code == "INVALID_BACKUP"
    assert client.post("/hub/backups/upload", b"").code == "INVALID_REQUEST"


def test_what_can_not_be_had_is_that_collections_error(client):
    document = vectorizer_file()
    other = copy.deepcopy(document["collections"][0])
    other.update(name="strange", metric="Hamming")
    twice = copy.deepcopy(document["collections"][0])
    twice.update(name="twice", vectors=[twice["vectors"][0], twice["vectors"][0]])
    document["collections"] += [other, twice]
    backup = upload(client, pack(document)).json()["backup"]
    done = restore(client, backup)
    result = done["restore_result"]
    assert done["success"] is False and done["message"] == "Restored 1 collections with 2 vectors with 2 errors"
    assert result["collections_restored"] == ["documents"] and len(result["errors"]) == 2
    assert result["errors"][0].startswith("strange: ") and result["errors"][1].startswith("twice: ")
    assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["documents"]


def test_one_flipped_byte_anywhere_is_refused_by_name(client, node):
    fill(client, "docs", 200)
    before, made = held(client, "docs"), create(client)
    file = node.data_dir / "hub_backups" / NIL / f"{made['id']}.backup.gz"
    good = file.read_bytes()
    assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is True
    places = [0, 3, 9, len(good) - 1, len(good) - 5, *random.Random(1).sample(range(len(good)), 12)]
    for at in places:
        file.write_bytes(good[:at] + bytes([good[at] ^ 1]) + good[at + 1:])
        for answer in (client.get(f"/hub/backups/{made['id']}/download"), client.get(f"/hub/backups/{made['id']}/download", headers={"Range": "bytes=0-1"}),
                       client.post("/hub/backups/restore", {"backup_id": made["id"], "overwrite": True})):
            assert answer.status == 500 and answer.code == "BACKUP_CORRUPT" and made["id"] in answer.json()["message"], (at, answer)
        assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is False
        assert client.ok("GET", f"/hub/backups/{made['id']}")["backup"]["status"] == "corrupt"
    assert held(client, "docs") == before
    file.write_bytes(good)
    checked = client.ok("POST", f"/hub/backups/{made['id']}/verify")
    assert checked["verified"] is True and checked["collections"] == [{"name": "docs", "ok": True, "vectors": 200}]
    assert client.ok("GET", f"/hub/backups/{made['id']}")["backup"]["status"] == "active"
    file.unlink()
    assert client.get(f"/hub/backups/{made['id']}/download").code == "BACKUP_CORRUPT"


def test_random_damage_never_gets_through(client):
    """Without a checksum that was said: gzip's own, the JSON and the hashes of the contents are left."""
    fill(client, "docs", 60, dimension=3)
    plain = gzip.decompress(download(client, create(client)))
    rng = random.Random(7)
    refused = 0
    for _ in range(60):
        at = rng.randrange(plain.index(b'"vectors"'), len(plain))
        spoiled = plain[:at] + bytes([rng.randrange(256)]) + plain[at + 1:]
        answer = upload(client, spoiled)
        if answer.status == 200:
            # What still says the same is no damage.
            assert json.loads(download(client, answer.json()["backup"]))["collections"] == json.loads(plain)["collections"]
        else:
            assert answer.code == "INVALID_BACKUP"
            refused += 1
    assert refused > 40

