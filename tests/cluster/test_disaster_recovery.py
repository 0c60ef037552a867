"""The whole cluster is lost, and comes back from its backup on one of another size (docs/operations/disaster-recovery.md)."""
import hashlib
import json
import pathlib
import random
import shutil
import subprocess
import threading
import time
import uuid

import pytest

import carried_graphs
from client import Disconnected
from cluster_nodes import Cluster
from mock_hub import bearer
from node import built
from spread_collections import groups_of, make_spread

LOCAL = {"auth.enabled": "true", "cluster.enabled": "true", "cluster.trust": "local", "cluster.groups": "4", "auth.brute_force.failures": "10000",
         "rate_limiting.default_requests_per_minute": "1000000", "rate_limiting.default_requests_per_hour": "1000000",
         "rate_limiting.default_requests_per_day": "1000000", "quotas.defaults.vector_count": "1000000"}


def begin(client, path="/cluster/backups"):
    """The job that works on it."""
    answer = client.post(path)
    assert answer.status == 202, repr(answer)
    return answer.json()["job"]


class LocalCluster(Cluster):
    """Nodes that know their tenants by themselves. The operator has logged in."""
    token_ = None

    @property
    def headers(self):
        if not self.token_:
            file = self.nodes[0].data_dir / "_node" / ".root_credentials"
            login = dict(line.split(": ", 1) for line in file.read_text().splitlines())
            self.token_ = self.nodes[0].client().ok("POST", "/auth/login", login)["access_token"]
        return bearer({"key": self.token_})

    @headers.setter
    def headers(self, _):
        pass

    def client(self, key, node=None):
        return (node or self.alive()[0]).client(headers=bearer({"key": key}))

    def run(self, *arguments):
        """wagglectl as the operator: exit code, and what it said."""
        done = subprocess.run([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{self.alive()[-1].port}", "--yes", *arguments],
                              capture_output=True, text=True, timeout=120, env={"WAGGLE_TOKEN": self.headers["Authorization"].split(" ")[1]})
        return done.returncode, done.stdout + done.stderr

    def wait_for_job(self, job):
        jobs = []

        def ended():
            try:
                jobs[:] = [j for j in self.any().ok("GET", "/cluster/backups")["jobs"] if j["id"] == job["id"]]
            except (AssertionError, Disconnected):
                return False
            return jobs and jobs[0]["state"] != "running"
        self.wait_until(ended)
        return jobs[0]

    def back_up(self):
        done = self.wait_for_job(begin(self.any()))
        assert done["state"] == "completed", done
        return done["backup_id"]

    def restore(self, backup):
        return self.wait_for_job(begin(self.any(), f"/cluster/backups/{backup}/restore"))

    def folder(self, node):
        return node.data_dir / "cluster_backups"

    def keeper_of(self, backup):
        return next(node for node in self.nodes if (self.folder(node) / backup).exists())

    def destroy(self):
        for node in self.alive():
            node.kill9()
        for node in self.nodes:
            shutil.rmtree(node.data_dir)


def points_of(client, collection):
    found, offset = {}, 0
    while True:
        page = client.ok("GET", f"/collections/{collection}/vectors?limit=1000&offset={offset}")
        found |= {v["id"]: (v["vector"], v["payload"]) for v in page["vectors"]}
        offset += len(page["vectors"])
        if not page["vectors"] or offset >= page["total"]:
            return found


def new_tenant(cluster, seed, points=300):
    """One with a key and a collection: {"id", "key", "truth"}."""
    rng, tenant = random.Random(seed), str(uuid.uuid4())
    key = cluster.any().ok("POST", "/auth/keys", {"name": f"t{seed}", "permissions": ["ADMIN"], "tenant_id": tenant})["api_key"]
    client = cluster.client(key)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 8, "metric": "euclidean"})
    for begin in range(0, points, 1000):
        client.ok("PUT", "/collections/docs/points", {"points": [
            {"id": f"p{i}", "vector": [rng.uniform(-1, 1) for _ in range(8)], "payload": {"n": i, "of": seed, "text": "ä\"\n" * (i % 4)}}
            for i in range(begin, min(points, begin + 1000))]})
    return {"id": tenant, "key": key, "truth": points_of(client, "docs")}


@pytest.fixture
def make_local(make_node):
    return lambda count, **settings: LocalCluster(make_node, count, {**LOCAL, **settings}, each=())


def test_three_nodes_come_back_as_one(make_local):
    old = make_local(3)
    acme, birch, cedar = (new_tenant(old, seed) for seed in (1, 2, 3))
    root, mine = old.any(), old.client(acme["key"])
    mine.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    mine.ok("POST", "/collections", {"name": "live", "dimension": 2})
    root.ok("PUT", f"/hub/tenant/{acme['id']}/quota", {"limits": {"vector_count": 54321}})
    lists = {"allowlist": ["127.0.0.0/8"], "blocklist": ["127.0.0.9"]}
    root.ok("PUT", f"/hub/tenant/{acme['id']}/ip_lists", lists)
    root.ok("POST", "/auth/users", {"username": "annie", "password": "a password of the tests", "roles": ["User"], "tenant_id": acme["id"]})
    root.ok("POST", f"/hub/tenant/{birch['id']}/suspend")
    root.ok("POST", f"/hub/tenant/{cedar['id']}/hibernate")
    revoked = root.ok("POST", "/auth/keys", {"name": "gone", "permissions": ["ADMIN"], "tenant_id": acme["id"]})
    root.ok("DELETE", f"/auth/keys/{revoked['id']}")

    for _ in range(50):
        mine.ok("POST", "/collections/docs/search", {"vector": [0] * 8, "limit": 1})
    time.sleep(2)  # what was read is written down every second
    usage = mine.ok("GET", "/hub/usage/statistics")["stats"]
    written, stop = [], threading.Event()

    def write():
        client = old.client(acme["key"], old.nodes[1])
        while not stop.is_set():
            client.ok("PUT", "/collections/live/points", {"points": [{"id": str(len(written)), "vector": [len(written), 1]}]})
            written.append(str(len(written)))

    writer = threading.Thread(target=write)
    writer.start()
    old.wait_until(lambda: len(written) > 20)
    before = len(written)
    code, said = old.run("cluster", "backup", "create", "--output", "json")
    assert code == 0, said
    backup = json.loads(said)["backup_id"]
    stop.set()
    writer.join()
    assert acme["key"] not in (old.keeper_of(backup).data_dir / "cluster_backups" / backup / "control.wgc").read_text()
    assert old.client(acme["key"]).get("/cluster/backups").code == "FORBIDDEN"
    assert old.client(acme["key"]).post(f"/cluster/backups/{backup}/restore").code == "FORBIDDEN"
    assert old.run("cluster", "backup", "verify", backup)[0] == 0
    code, said = old.run("cluster", "restore", backup)
    assert code == 6 and "not empty" in said, said

    safe = old.nodes[0].directory.parent / "elsewhere"
    shutil.copytree(old.folder(old.keeper_of(backup)) / backup, safe / backup)
    old.destroy()
    new = make_local(1)
    assert new.client(acme["key"]).get("/collections").status == 401
    shutil.copytree(safe / backup, new.folder(new.nodes[0]) / backup)
    code, said = new.run("cluster", "restore", str(safe / backup) + "/")
    assert code == 0, said

    root, mine = new.any(), new.client(acme["key"])
    assert points_of(mine, "docs") == acme["truth"] == points_of(mine, "now")
    live = points_of(mine, "live")
    assert live.keys() >= set(written[:before]) and live.keys() <= set(written)
    assert {c["name"] for c in mine.ok("GET", "/collections")["collections"]} == {"docs", "live"}
    assert points_of(new.client(cedar["key"]), "docs") == cedar["truth"] != acme["truth"]
    assert new.client(birch["key"]).get("/collections").code == "TENANT_SUSPENDED"
    root.ok("POST", f"/hub/tenant/{birch['id']}/resume")
    assert points_of(new.client(birch["key"]), "docs") == birch["truth"]
    assert root.ok("GET", f"/hub/tenant/{acme['id']}/ip_lists") == {"tenant_id": acme["id"], **lists}
    assert "54321" in mine.get("/hub/usage/quota").text
    assert new.client(revoked["api_key"]).get("/collections").status == 401
    assert new.nodes[0].client().post("/auth/login", {"username": "annie", "password": "a password of the tests"}).status == 200
    now = mine.ok("GET", "/hub/usage/statistics")["stats"]
    assert now["api_requests"] >= usage["api_requests"] > 50 and now["search_count"] == usage["search_count"] == 50
    mine.ok("PUT", "/collections/docs/points", {"points": [{"id": "later", "vector": [0] * 8}]})
    new.nodes[0].restart()
    assert len(points_of(new.client(acme["key"]), "docs")) == len(acme["truth"]) + 1


def test_a_flipped_byte_is_named_before_anything_changes(make_local):
    old = make_local(1)
    tenants = [new_tenant(old, seed, 50) for seed in (1, 2, 3, 4)]
    backup = old.back_up()
    safe = old.nodes[0].directory / "safe"
    shutil.copytree(old.folder(old.nodes[0]) / backup, safe)
    old.destroy()
    new = make_local(3)
    new.wait_until(lambda: len(set(new.shards().values())) > 1)  # so that files have to be fetched
    there = new.folder(new.nodes[2]) / backup  # any node will do
    shutil.copytree(safe, there)
    users = new.any().ok("GET", "/auth/users")
    files = [path for path in there.rglob("*") if path.is_file()]
    assert {path.suffix for path in files} == {".json", ".wgc", ".wgb"} and len(files) == 6
    for path in files:
        good = path.read_bytes()
        at = random.Random(path.name).randrange(len(good))
        path.write_bytes(good[:at] + bytes([good[at] ^ 1]) + good[at + 1:])
        code, said = new.run("cluster", "restore", backup)
        assert code != 0 and path.name in said, said
        path.write_bytes(good)
        assert new.any().ok("GET", "/auth/users") == users and new.any().ok("GET", "/cluster/tenants")["tenants"] == []
        assert all(new.client(t["key"]).get("/collections").status == 401 for t in tenants)
    path.unlink()
    code, said = new.run("cluster", "restore", backup)
    assert code != 0 and path.name in said, said
    path.write_bytes(good)
    assert new.restore(backup)["state"] == "completed"
    assert all(points_of(new.client(t["key"]), "docs") == t["truth"] for t in tenants)
    assert not [path for node in new.nodes for path in new.folder(node).glob("*.part")]


def test_an_erasure_that_went_on_comes_to_its_end(make_local, tmp_path):
    shared = {"backup.cluster_dir": str(tmp_path / "shared")}
    old, gone = make_local(1, **shared), str(uuid.uuid4())
    backup = old.back_up()
    control, manifest = (tmp_path / "shared" / backup / name for name in ("control.wgc", "manifest.json"))
    standing = json.dumps({"state": "deleting", "since_ms": 1, "deletions": 0})
    control.write_text(control.read_text() + json.dumps({"space": "tenants", "key": gone, "value": standing}) + "\n")
    told = json.loads(manifest.read_text())
    del told["sha256"]
    told["control"] |= {"size_bytes": control.stat().st_size, "sha256": hashlib.sha256(control.read_bytes()).hexdigest()}
    text = json.dumps(told, separators=(",", ":"))
    manifest.write_text(f'{text[:-1]},"sha256":"{hashlib.sha256(text.encode()).hexdigest()}"}}\n')
    old.destroy()
    new = make_local(1, **shared)
    assert new.restore(backup)["state"] == "completed"
    new.wait_until(lambda: any(e["message"] == "a tenant was erased" and e["tenant"] == gone for e in new.nodes[0].log_events()))


@pytest.mark.full
def test_a_restore_goes_on_after_kill_9(make_local, tmp_path):
    shared = {"backup.cluster_dir": str(tmp_path / "shared")}
    old = make_local(1, **shared)
    tenants = [new_tenant(old, seed, 2000) for seed in range(8)]
    backup = old.back_up()
    old.destroy()
    new = make_local(3, **shared)
    rng, broken = random.Random(7), 0
    for _ in range(4):
        job = begin(new.any(), f"/cluster/backups/{backup}/restore")
        time.sleep(rng.uniform(0.1, 1.2) if broken else 0.02)  # a fast machine is done in half a second
        victim = new.nodes[int(job["node_id"]) - 1]
        victim.kill9()
        new.wait_until(lambda: any(new.role(node) == "leader" for node in new.alive()))
        victim.start()
        done = new.wait_for_job(job)
        broken += done["state"] == "failed"
        if done["state"] == "completed":
            break
        assert done["error"]["code"] == "SHUTTING_DOWN", done
        if new.any().ok("GET", "/cluster/tenants")["tenants"]:
            assert new.any().post("/cluster/backups").status == 409, "half a cluster is not saved"
    assert broken
    if done["state"] != "completed":
        assert new.restore(backup)["state"] == "completed"
    for node in new.nodes:
        for tenant in tenants:
            assert points_of(new.client(tenant["key"], node), "docs") == tenant["truth"]
    assert not list(pathlib.Path(shared["backup.cluster_dir"]).glob("*.part"))


def test_the_implicit_tenant_and_the_schedule(make_cluster, make_node, tmp_path):
    """Without tenants, too; and nobody has to ask for a backup."""
    shared = {"backup.cluster_dir": str(tmp_path / "shared"), "backup.cluster_keep": "2"}
    node = make_node(settings={**shared, "backup.cluster_every_hours": "1"}).start()
    client = node.client()

    def backups():
        return [b["id"] for b in client.ok("GET", "/cluster/backups")["backups"]]

    Cluster.wait_until(backups)
    client.ok("POST", "/collections", {"name": "docs", "dimension": 4})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": i, "vector": [i, 1, 2, 3], "payload": {"n": i}} for i in range(200)]})
    truth = points_of(client, "docs")
    for _ in range(3):
        Cluster.wait_until(lambda: client.post("/cluster/backups").status == 202)
    Cluster.wait_until(lambda: len(backups()) == 2 and all(j["state"] == "completed" for j in client.ok("GET", "/cluster/backups")["jobs"]))
    newest = backups()[0]
    text = client.get("/metrics").text
    assert "\nwaggle_cluster_backup_failed 0" in text and "\nwaggle_cluster_backup_overdue 0" in text
    node.kill9()

    cluster = make_cluster(3, **shared)
    other = begin(cluster.any())
    cluster.wait_until(lambda: len(cluster.any().ok("GET", "/cluster/backups")["backups"]) == 3)
    assert cluster.any().ok("GET", f"/cluster/backups/{newest}")["vector_count"] == 200
    cluster.wait_until(lambda: cluster.any().post(f"/cluster/backups/{newest}/restore").status == 202)
    cluster.wait_until(lambda: all(j["state"] == "completed" for j in cluster.any().ok("GET", "/cluster/backups")["jobs"]))
    assert points_of(cluster.any(), "docs") == truth
    cluster.all_agree("docs")
    cluster.any().ok("DELETE", f"/cluster/backups/{other['backup_id']}")
    assert len(cluster.any().ok("GET", "/cluster/backups")["backups"]) == 2


def test_graphs_come_back(make_node, tmp_path):
    def wait_for(client, job):
        Cluster.wait_until(lambda: any(j["id"] == job["id"] and j["state"] == "completed" for j in client.ok("GET", "/cluster/backups")["jobs"]))
        return job["backup_id"]

    old, new = (make_node({"backup.cluster_dir": str(tmp_path / "shared")}).start() for _ in range(2))
    carried_graphs.fill(old.client())
    backup = wait_for(old.client(), begin(old.client()))
    wait_for(new.client(), begin(new.client(), f"/cluster/backups/{backup}/restore"))
    carried_graphs.seal(new.client())
    assert carried_graphs.has_carried(new, carried_graphs.POINTS)


def test_hivehub_is_not_told_twice(company, tmp_path):
    settings = {"backup.cluster_dir": str(tmp_path / "shared"), "hub.usage_report_interval": "10"}
    old = company(**settings)
    client, user = old.client("acme"), old.users["acme"]
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": str(i), "vector": [i, 1]} for i in range(70)]})
    told = lambda: old.hub.control("GET", f"/usage/{user}")["totals"].get("vectors_inserted", 0)  # noqa: E731
    old.cluster.wait_until(lambda: told() == 70)
    operator = old.service()
    job = begin(operator)
    old.cluster.wait_until(lambda: operator.ok("GET", "/cluster/backups")["jobs"][0]["state"] == "completed")
    for node in old.cluster.nodes:
        node.kill9()
    new = company(**settings)
    new.users, new.keys = old.users, old.keys
    operator = new.service()
    begin(operator, f"/cluster/backups/{job['backup_id']}/restore")
    new.cluster.wait_until(lambda: operator.ok("GET", "/cluster/backups")["jobs"][-1]["state"] == "completed")
    client = new.client("acme")
    assert client.ok("GET", "/collections/docs")["vector_count"] == 70
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "later", "vector": [0, 1]}]})
    new.cluster.wait_until(lambda: told() > 70)
    for node in new.cluster.nodes:
        assert node.stop() == 0
    assert told() == 71


def test_a_collection_over_several_groups_comes_back(make_local):
    old = make_local(3)
    acme = new_tenant(old, 1)
    make_spread(old, old.client(acme["key"]), "large")
    old.client(acme["key"]).ok("PUT", "/collections/large/points", {"points": [{"id": n, "vector": [n, 1], "payload": {"n": n}} for n in range(2000)]})
    truth, backup = points_of(old.client(acme["key"]), "large"), old.back_up()
    safe = old.nodes[0].directory.parent / "elsewhere"
    shutil.copytree(old.folder(old.keeper_of(backup)) / backup, safe / backup)
    old.destroy()
    new = make_local(2)
    shutil.copytree(safe / backup, new.folder(new.leader()) / backup)
    code, said = new.run("cluster", "restore", backup)
    assert code == 0, said
    new.wait_until(lambda: groups_of(new.client(acme["key"]), "large"))
    assert points_of(new.client(acme["key"]), "large") == truth and len(truth) == 2000
