"""`tenancy.encryption`: nothing of a tenant lies on the disk in clear, whatever ends the node; and what becomes of it with each of its keys."""
import hashlib
import json
import os
import secrets
import subprocess
import time

import pytest

import carried_graphs
from node import built
from test_own_stores import upsert
from traces import check, found, leave


class Place:
    """A node whose data is encrypted, and the file with the operator's key."""

    def __init__(self, start_world, tmp_path, encrypted=True, **settings):
        self.key_file = tmp_path / "operator.key"
        self.new_key()
        given = {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": str(self.key_file)} if encrypted else {}
        self.world = start_world(**{"hub.tenant_isolation": "storage", **given, **settings})
        self.node, self.data_dir = self.world.node, self.world.node.data_dir

    def new_key(self, text=None):
        text = text or secrets.token_hex(32)
        self.key_file.write_text(text + "\n")
        self.key_file.chmod(0o600)
        return text

    def home(self, who):
        return self.data_dir / self.world.users[who]

    def refuses_to_start(self):
        self.node.spawn()
        assert self.node.wait() == 1
        return self.node.log_tail()

    def wagglectl(self, *arguments, **environment):
        environment = {**os.environ, "WAGGLE_TENANCY__ENCRYPTION__KEY_FILE": str(self.key_file), **environment}
        return subprocess.run([str(built("tools/wagglectl/wagglectl")), *arguments], capture_output=True, text=True, env=environment)


@pytest.fixture
def place(start_world, tmp_path):
    return lambda **more: Place(start_world, tmp_path, **more)


@pytest.mark.parametrize("encrypted", [True, False])
def test_nothing_is_on_the_disk_in_clear(place, encrypted):
    at = place(encrypted=encrypted)
    mark = secrets.token_hex(8)
    leave(at.world.client("acme"), mark)
    while_running = found(at.data_dir, mark)
    at.node.kill9()
    after_kill = found(at.data_dir, mark)
    at.node.start()
    check(at.world.client("acme"), mark)
    assert at.node.stop() == 0
    after_stop = found(at.data_dir, mark)
    if encrypted:
        assert while_running | after_kill | after_stop == set()
    else:  # the search finds what there is
        assert {what for what, _ in while_running} == {"payload", "id", "vector"}
        assert any(len(path.split("/")) == 4 for _, path in after_stop), "no segment file was written"
    at.node.start()
    check(at.world.client("acme"), mark)
    status = at.world.service().ok("GET", "/cluster/encryption")
    assert status["enabled"] == encrypted and (status["key_id"] is not None) == encrypted
    assert f"waggle_data_encrypted {int(encrypted)}" in at.world.service().get("/metrics").text


def test_backups_are_what_they_were(place):
    at = place()
    client = at.world.client("acme")
    leave(client, "b")
    backup = client.ok("GET", "/hub/backups")["backups"][0]
    whole = client.get(f"/hub/backups/{backup['id']}/download")
    assert hashlib.sha256(whole.body).hexdigest() == backup["checksum"] and whole.body.startswith(b"\x1f\x8b")
    part = client.request("GET", f"/hub/backups/{backup['id']}/download", headers={"Range": "bytes=100-299"})
    assert part.status == 206 and part.body == whole.body[100:300]
    (stored,) = (at.data_dir / "hub_backups").rglob("*.backup.gz")
    assert whole.body[:64] not in stored.read_bytes()
    client.ok("DELETE", "/collections/docs")
    at.node.restart()
    client = at.world.client("acme")
    assert client.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})["restore_result"]["vectors_restored"] == 300
    half = len(whole.body) // 2
    path = f"/hub/backups/upload?name=again&upload=11111111-2222-4333-8444-555555555555&size={len(whole.body)}"
    for offset, piece in ((0, whole.body[:half]), (half - 10, whole.body[half - 10:])):
        answer = client.post(f"{path}&offset={offset}", piece)
        assert answer.status in (200, 202), answer
    assert answer.json()["backup"]["checksum"] == backup["checksum"]


def test_backups_of_the_cluster_leave_no_plaintext(place):
    """Nothing else is left by making them, whether they come to their end or not."""
    at = place()
    mark, operator, folder = secrets.token_hex(8), at.world.service(), at.data_dir / "cluster_backups"
    leave(at.world.client("acme"), mark, 5000)

    def end():
        while (job := operator.ok("GET", "/cluster/backups")["jobs"][0])["state"] == "running":
            time.sleep(0.02)
        return job

    operator.post("/cluster/backups")
    made = end()
    assert made["state"] == "completed" and found(folder, mark) == set()
    states = set()
    for n in range(8):
        operator.post("/cluster/backups")
        time.sleep(0.01 * n)
        operator.post("/cluster/backups/cancel")
        job = end()
        states.add(job["state"])
        if job["state"] == "completed":
            operator.ok("DELETE", f"/cluster/backups/{job['backup_id']}")
        assert [path.name for path in folder.iterdir()] == [made["backup_id"]]
    assert "cancelled" in states
    at.node.restart()  # it refuses to, where something lies in clear that should not
    operator = at.world.service()
    assert operator.post(f"/cluster/backups/{made['backup_id']}/verify").status == 202
    while (job := next(j for j in operator.ok("GET", "/cluster/backups")["jobs"] if j["kind"] == "verify"))["state"] == "running":
        time.sleep(0.02)
    assert job["state"] == "completed"
    assert found(at.data_dir, mark) == set()
    assert at.world.client("acme").ok("GET", "/collections/docs")["vector_count"] == 5001


def test_the_operators_key_changes_while_the_node_serves(place):
    at = place()
    leave(at.world.client("acme"), "r")
    old = at.key_file.read_text().strip()
    service = at.world.service()
    before = service.ok("GET", "/cluster/encryption")["key_id"]
    new = at.new_key()
    key = at.world.hub.key(at.world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]
    asked = at.wagglectl("tenancy", "rotate-key", "--output", "json", "--endpoint", f"http://127.0.0.1:{at.node.port}", WAGGLE_TOKEN=key)
    assert asked.returncode == 0, asked.stderr
    told = json.loads(asked.stdout)
    assert told["previous_key_id"] == before != told["key_id"] and told["data_keys"] == 2
    assert service.ok("GET", "/cluster/encryption")["key_id"] == told["key_id"]
    leave(at.world.client("birch"), "s")  # a tenant that comes later
    at.node.restart()
    check(at.world.client("acme"), "r")
    check(at.world.client("birch"), "s")
    at.node.stop()
    at.new_key(old)
    said = at.refuses_to_start()
    assert told["key_id"] in said and before in said
    at.new_key(new)
    at.node.start()
    check(at.world.client("acme"), "r")


def test_a_key_from_a_command(place, tmp_path):
    at = place()
    leave(at.world.client("acme"), "c")
    at.node.stop()
    del at.node.settings["tenancy.encryption.key_file"]
    at.node.settings["tenancy.encryption.key_command"] = f"cat {at.key_file}"
    at.node.start()
    check(at.world.client("acme"), "c")
    at.node.stop()
    for command, why in (("exit 3", "failed"), ("echo short", "32 bytes")):
        at.node.settings["tenancy.encryption.key_command"] = command
        assert why in at.refuses_to_start()


def test_without_the_right_key_nothing_starts(place):
    at = place()
    leave(at.world.client("acme"), "w")
    at.node.stop()
    right = at.key_file.read_text().strip()
    at.new_key()
    assert "is encrypted with the key" in at.refuses_to_start()
    at.key_file.chmod(0o644)
    assert "chmod 600" in at.refuses_to_start()
    at.new_key(right)
    encryption = {key: at.node.settings.pop(key) for key in ("tenancy.encryption.enabled", "tenancy.encryption.key_file")}
    assert "is encrypted" in at.refuses_to_start()
    at.node.settings |= encryption
    done = at.wagglectl("usage", "--data-dir", str(at.data_dir), "--output", "json")
    assert done.returncode == 0, done.stderr
    at.node.start()
    check(at.world.client("acme"), "w")


def test_a_damaged_key_is_its_tenants_own_trouble(place):
    at = place()
    leave(at.world.client("acme"), "a")
    leave(at.world.client("birch"), "b")
    at.node.stop()
    for file in at.home("acme").glob("data.key*"):
        file.write_text("nonsense")
    at.node.start()
    assert at.world.client("acme").get("/collections").code == "TENANT_UNAVAILABLE"
    check(at.world.client("birch"), "b")
    told = at.world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": at.world.users["acme"], "confirm": True})
    assert told["erase_mode"] == "crypto_shred"
    leave(at.world.client("acme"), "n")
    check(at.world.client("acme"), "n")


def test_erasure_destroys_the_key_first(place, tmp_path):
    at = place()
    mark = secrets.token_hex(8)
    leave(at.world.client("acme"), mark)
    leave(at.world.client("birch"), "kept")
    at.node.restart()
    at.world.client("acme").ok("GET", "/collections")
    key, seen = at.home("acme") / "data.key", tmp_path / "the same file"
    os.link(key, seen)  # what is written to it is seen here, too
    wrapped = key.read_bytes()
    told = at.world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": at.world.users["acme"], "confirm": True, "mode": "crypto_shred", "delete_backups": False})
    assert told["erase_mode"] == "crypto_shred" and told["vectors_deleted"] == 301
    assert len(seen.read_bytes()) == len(wrapped) and wrapped[20:60] not in seen.read_bytes()
    assert not at.home("acme").exists()
    for _ in range(2):
        assert at.world.client("acme").ok("GET", "/collections")["collections"] == []
        check(at.world.client("birch"), "kept")
        at.node.kill9()
        at.node.start()
    # Its backup is under the node's key, and stays until it is deleted.
    backup = at.world.client("acme").ok("GET", "/hub/backups")["backups"][0]
    assert at.world.client("acme").ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})["restore_result"]["vectors_restored"] == 300


def test_data_of_before_is_encrypted_while_the_node_stands(place):
    at = place(encrypted=False)
    mark = secrets.token_hex(8)
    leave(at.world.client("acme"), mark)
    leave(at.world.client("birch"), "b")
    busy = at.wagglectl("tenancy", "encrypt", "--data-dir", str(at.data_dir))
    assert busy.returncode != 0 and "stop the node" in busy.stderr
    at.node.stop()
    at.node.settings.update({"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": str(at.key_file)})
    assert "tenancy encrypt" in at.refuses_to_start()
    assert found(at.data_dir, mark)
    for pause in (0.02, 0.05):  # killed in between, it is done again
        run = subprocess.Popen([str(built("tools/wagglectl/wagglectl")), "tenancy", "encrypt", "--data-dir", str(at.data_dir)],
                               env={**os.environ, "WAGGLE_TENANCY__ENCRYPTION__KEY_FILE": str(at.key_file)})
        time.sleep(pause)
        run.kill()
        run.wait()
    done = at.wagglectl("tenancy", "encrypt", "--data-dir", str(at.data_dir))
    assert done.returncode == 0, done.stderr
    assert found(at.data_dir, mark) == set()
    at.node.start()
    check(at.world.client("acme"), mark)
    check(at.world.client("birch"), "b")
    backup = at.world.client("acme").ok("GET", "/hub/backups")["backups"][0]
    assert at.world.client("acme").ok("POST", f"/hub/backups/{backup['id']}/verify")["verified"]
    at.node.stop()
    assert "already" in at.wagglectl("tenancy", "encrypt", "--data-dir", str(at.data_dir)).stdout


def test_a_backup_has_the_graph_of_a_sealed_segment(place):
    at = place()
    client = at.world.client("acme")
    carried_graphs.fill(client)
    made = client.ok("POST", "/hub/backups", {"name": "daily", "format": "native"})["backup"]
    assert client.ok("POST", "/hub/backups/restore", {"backup_id": made["id"], "overwrite": True})["success"]
    carried_graphs.seal(client)
    assert carried_graphs.has_carried(at.node, carried_graphs.POINTS)
