"""Copies of backups in a bucket: of a server that checks every signature and fails on purpose, and of a real one where it is installed."""
import hashlib
import json

import pytest

import seaweed
from s3_server import BUCKET, S3Server
from saved import create, download, fill, held, restore, wait_until
from test_native import NIL

MIB = 1 << 20


@pytest.fixture
def s3():
    with S3Server() as server:
        yield server


def start(make_node, s3, **more):
    return make_node(settings=s3.settings(**more), environment=S3Server.environment).start()


def fill_large(client, vectors=3000):
    """More than one part."""
    fill(client, "large", vectors, dimension=512)


def stored(client, made):
    return wait_until(lambda: client.ok("GET", f"/hub/backups/{made['id']}")["backup"].get("remote") == "stored", 60)


def keys_of(*backups):
    return {f"waggle/{NIL}/{b['id']}{end}" for b in backups for end in (".wgb" if b["format"] == "native" else ".backup.gz", ".meta.json")}


def test_each_backup_is_there_too_and_comes_back(make_node, s3):
    node = start(make_node, s3)
    client = node.client()
    fill_large(client)
    made = create(client, format="native")
    assert made["remote"] == "pending" and made["size_bytes"] > 5 * MIB
    small = create(client, collections=["large"], format="native", mode="incremental")
    for one in (made, small):
        stored(client, one)
    assert set(s3.objects) == keys_of(made, small) and not s3.uploads and not s3.refused
    data = s3.objects[f"waggle/{NIL}/{made['id']}.wgb"]
    assert hashlib.sha256(data).hexdigest() == made["checksum"] and s3.largest == 5 * MIB
    assert json.loads(s3.objects[f"waggle/{NIL}/{made['id']}.meta.json"])["checksum"] == made["checksum"]
    # Lost here, then damaged here: the one in the bucket takes its place.
    before = held(client, "large")
    file = node.data_dir / "hub_backups" / NIL / f"{made['id']}.wgb"
    file.unlink()
    assert download(client, made) == data and file.read_bytes() == data
    file.write_bytes(data[:1000] + b"?" + data[1001:])
    client.ok("DELETE", "/collections/large")
    assert restore(client, made)["success"] and held(client, "large") == before
    # It is damaged there, too.
    s3.objects[f"waggle/{NIL}/{made['id']}.wgb"] = data[:-1]
    file.unlink()
    assert client.get(f"/hub/backups/{made['id']}/download").code == "BACKUP_CORRUPT"
    client.ok("DELETE", f"/hub/backups/{small['id']}")
    client.ok("DELETE", f"/hub/backups/{made['id']}")
    wait_until(lambda: not s3.objects)


def test_a_bucket_that_fails_now_and_then(make_node, s3):
    client = start(make_node, s3).client()
    fill_large(client)
    s3.faults.extend([500, "reset", 0.5, 500, 0, 500, "reset", 0, 500])
    stored(client, made := create(client, format="native"))
    assert hashlib.sha256(s3.objects[f"waggle/{NIL}/{made['id']}.wgb"]).hexdigest() == made["checksum"]
    assert not s3.faults and not s3.uploads and not s3.refused


def test_a_bucket_that_is_away(make_node, s3):
    """Backups are made and come back all the same; what waits is told, outlives the node, and goes when the bucket is back."""
    node = start(make_node, s3)
    client = node.client()
    fill(client, "docs")
    stored(client, old := create(client))
    s3.down = True
    made = create(client)
    client.ok("DELETE", f"/hub/backups/{old['id']}")
    client.ok("DELETE", "/collections/docs")
    assert restore(client, made)["success"]
    wait_until(lambda: any(e.get("backup") == made["id"] or e.get("backup") == old["id"] for e in node.log_events() if "bucket" in e["message"]), 30)
    assert client.ok("GET", f"/hub/backups/{made['id']}")["backup"]["remote"] == "pending"
    assert b"\nwaggle_backup_users_unsent 1\n" in client.get("/metrics").body
    node.kill9()
    s3.down = False
    stored(node.start().client(), made)
    wait_until(lambda: set(s3.objects) == keys_of(made))


@pytest.mark.full
def test_what_a_crash_leaves_there_is_given_up(make_node, s3):
    node = start(make_node, s3)
    client = node.client()
    fill_large(client)
    s3.faults.extend([0, 0, 0, 60])  # the second part is never answered
    made = create(client, format="native")
    wait_until(lambda: s3.uploads and not s3.faults)
    node.kill9()
    (begun,) = s3.uploads
    stored(node.start().client(), made)
    assert not s3.uploads and ("DELETE", f"waggle/{NIL}/{made['id']}.wgb", {"uploadId": begun}) in s3.seen


def test_a_wrong_key_is_told(make_node, s3):
    node = make_node(settings=s3.settings(), environment={**S3Server.environment, "AWS_SECRET_ACCESS_KEY": "another"}).start()
    fill(node.client(), "docs")
    create(node.client())
    wait_until(lambda: any("SignatureDoesNotMatch" in str(e.get("why")) for e in node.log_events()), 30)
    assert not s3.objects and "another" not in node.log_path.read_text()


@pytest.mark.skipif(seaweed.program() is None, reason="needs `weed` of SeaweedFS: on PATH, in $WEED, or put into build/ by ./waggle check --full")
@pytest.mark.full
def test_a_real_bucket(make_node, tmp_path):
    with seaweed.Seaweed(tmp_path / "seaweed").wait_ready() as weed:
        node = start(make_node, weed)
        client = node.client()
        fill_large(client)
        before = held(client, "large")
        stored(client, made := create(client, format="native"))
        path = f"/{BUCKET}/waggle/{NIL}/{made['id']}.wgb"
        status, data = weed.request("GET", path)
        assert status == 200 and hashlib.sha256(data).hexdigest() == made["checksum"]
        (node.data_dir / "hub_backups" / NIL / f"{made['id']}.wgb").unlink()
        client.ok("DELETE", "/collections/large")
        assert restore(client, made)["success"] and held(client, "large") == before
        client.ok("DELETE", f"/hub/backups/{made['id']}")
        wait_until(lambda: weed.request("GET", path)[0] == 404)
