"""Cluster backups and copies in a bucket are encrypted, and the master key alone opens them."""

import hashlib
import json
import shutil

import pytest
from numpy.random import default_rng

from backup_steps import back_up_to_bucket, cluster_job, ctl, ctl_ok, lose_backup_files, new_master_key, restore_over
from cluster_nodes import Cluster
from feature_deployment import Deployment, Tenant
from node import REPOSITORY, TENANT
from s3_server import S3Server
from traces import check, found, leave

MAGIC = b"WGLFILE2"
GOLDEN = REPOSITORY / "tests/golden"
SINGLE = {"hub.tenant_isolation": "storage"}


class Site:
    """What survives the nodes: the master key, the directory of cluster backups and a bucket."""

    def __init__(self, make_node, directory, s3):
        self.make_node, self.directory, self.s3 = make_node, directory, s3
        self.key, self.share = directory / "master.key", directory / "share"
        self.settings = {**new_master_key(self.key), **s3.settings(), "backup.cluster_dir": self.share}

    def node(self, settings=SINGLE):
        return self.make_node(settings=self.settings | settings, environment=S3Server.environment)

    def rotate(self, node):
        new_master_key(self.key)
        return node.client().post("/cluster/encryption/rotate", {})

    def download(self, name):
        """Copies the bucket, and returns the path of one of the tenant's objects."""
        for key, content in list(self.s3.objects.items()):
            (self.directory / key).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / key).write_bytes(content)
        return self.directory / "waggle" / TENANT / name

    def encrypted_files(self, backup):
        return [file.read_bytes().startswith(MAGIC) for file in (self.share / backup).rglob("*.*")]


@pytest.fixture
def site(make_node, tmp_path):
    with S3Server() as s3:
        yield Site(make_node, tmp_path, s3)


@pytest.fixture
def source(site):
    node = site.node().start()
    leave(node.client(), "secret")
    return node


def lose(node):
    node.kill9()
    shutil.rmtree(node.data_dir)


def upload_and_restore(node, file, key):
    ctl_ok("backup", "upload", file, key=key, node=node)
    (uploaded,) = node.client().ok("GET", "/hub/backups")["backups"]
    restore_over(node.client(), backup_id=uploaded["id"])


def test_the_newest_master_key_restores_a_cluster_backup(site, source):
    backup = cluster_job(source.client())["backup_id"]
    assert site.encrypted_files(backup) == [True] * 3
    node = source
    for rotations in (0, 2, 1):  # The last is by a node that never had the backup's key.
        for _ in range(rotations):
            assert site.rotate(node).status == 200
        lose(node)
        node = site.node().start()
        cluster_job(node.client(), f"/{backup}/restore")
        check(node.client(), "secret")
        assert found(site.directory, "secret") == set()
    plain = site.make_node().start()
    upload_and_restore(plain, site.share / backup / "tenants" / f"{TENANT}.wgb", site.key)
    check(plain.client(), "secret")


def test_the_newest_master_key_restores_from_the_bucket(site, source):
    client = source.client()
    vectors = default_rng(1).normal(size=(700, 2048)).tolist()
    client.ok("POST", "/collections/large/points", {"points": [{"id": i, "vector": v} for i, v in enumerate(vectors)]})
    backup = back_up_to_bucket(client)
    plaintext = client.get(f"/hub/backups/{backup}/download").body
    assert len(plaintext) > 5 << 20, "it must take several parts"
    assert all(content.startswith(MAGIC) for content in list(site.s3.objects.values()))
    assert site.rotate(source).status == 200
    shutil.rmtree(source.data_dir / "_node/keys")  # like a node that joined after the rotation
    lose_backup_files([source], backup)
    assert client.get(f"/hub/backups/{backup}/download").body == plaintext
    lose(source)

    file = site.download(f"{backup}.wgb")
    assert ctl_ok("tenancy", "decrypt", file, key=site.key) == plaintext
    meta = json.loads(ctl_ok("tenancy", "decrypt", file.with_suffix(".meta.json"), key=site.key))
    assert meta["checksum"] == hashlib.sha256(plaintext).hexdigest()
    node = site.node().start()
    refused = node.client().post("/hub/backups/upload", file.read_bytes())
    assert refused.code == "INVALID_BACKUP" and "is encrypted" in refused.text
    upload_and_restore(node, file, site.key)
    check(node.client(), "secret")
    assert found(site.directory, "secret") == set()


def test_a_wrong_key_is_named(site, source):
    backup = cluster_job(source.client())["backup_id"]
    needed = source.client().ok("GET", "/cluster/encryption")["key_id"]
    new_master_key(site.key)
    for settings in (SINGLE, {"tenancy.encryption.enabled": "false", "tenancy.encryption.key_file": ""}):
        client = site.node(settings).start().client()
        configured = client.ok("GET", "/cluster/encryption")["key_id"] or "encryption is off"
        refused = client.post(f"/cluster/backups/{backup}/restore")
        assert refused.code == "CONFLICT" and needed in refused.text and configured in refused.text
    manifest = site.share / backup / "manifest.json"
    for file, key, words in (
        (manifest, site.key, needed),
        (manifest, None, "KEY_FILE"),
        (site.key, site.key, "is neither"),
        (site.share, site.key, "can't be read"),
    ):
        done = ctl("tenancy", "decrypt", file, key=key)
        assert done.returncode != 0 and not done.stdout and words in done.stderr.decode()


def test_damage_is_not_taken_for_a_wrong_key(site, source):
    client = source.client()
    backup = cluster_job(client)["backup_id"]
    for name in ("manifest.json", f"tenants/{TENANT}.wgb"):
        file = site.share / backup / name
        whole = file.read_bytes()
        flipped = [whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :] for at in (0, 8, 24, 60, 127, 200)]
        for damaged in (*flipped, whole[:50], whole[:-10]):
            file.write_bytes(damaged)
            if name == "manifest.json":
                assert client.post(f"/cluster/backups/{backup}/verify").code == "BACKUP_CORRUPT"
            else:
                assert "is damaged" in str(cluster_job(client, f"/{backup}/verify", "failed"))
        file.write_bytes(whole)


def test_a_rotation_fails_until_the_bucket_has_its_link(site, source):
    backup = back_up_to_bucket(source.client())
    site.s3.policy = lambda *_: (403, "AccessDenied")
    refused = site.rotate(source)
    assert refused.code == "CONFLICT" and "backup.s3 still need the old one" in refused.text
    assert ctl("tenancy", "decrypt", site.download(f"{backup}.wgb"), key=site.key).returncode == 1
    source.kill9()
    site.s3.policy = lambda *_: None
    ctl_ok("tenancy", "rotate-key", node=source.start())
    ctl_ok("tenancy", "decrypt", site.download(f"{backup}.wgb"), key=site.key)


def test_plaintext_backups_are_read_by_an_encrypted_node(site):
    node = site.node()
    encryption = {key: node.settings.pop(key) for key in list(node.settings) if key.startswith("tenancy.encryption.")}
    client = node.start().client()
    leave(client, "secret")
    of_cluster, in_bucket = cluster_job(client)["backup_id"], back_up_to_bucket(client)
    assert site.encrypted_files(of_cluster) == [False] * 3
    assert not [key for key, content in list(site.s3.objects.items()) if content.startswith(MAGIC) or "/keys/" in key]

    assert node.stop() == 0
    ctl_ok("tenancy", "encrypt", "--data-dir", node.data_dir, key=site.key)
    node.settings |= encryption
    client = node.start().client()
    assert site.download(f"{back_up_to_bucket(client)}.wgb").read_bytes().startswith(MAGIC)
    assert site.encrypted_files(cluster_job(client)["backup_id"]).count(True) == 3
    client.ok("DELETE", "/collections/docs")
    lose_backup_files([node], in_bucket)
    restore_over(client, backup_id=in_bucket)
    check(client, "secret")
    replacement = site.node().start().client()
    cluster_job(replacement, f"/{of_cluster}/restore")
    check(replacement, "secret")


@pytest.mark.parametrize(
    ("key", "other"),
    [
        ("tenancy.export_dir", "backup.cluster_dir"),
        ("tenancy.export_dir", "backup.backup_dir"),
        ("backup.cluster_dir", "data_dir"),
    ],
)
def test_directories_that_are_encrypted_differently_must_differ(site, key, other):
    node = site.node()
    directory = node.data_dir if other == "data_dir" else site.directory / "both"
    node.settings |= {key: f"{directory}/", other: directory}
    assert node.spawn().wait() == 78 and f"must differ from {other}" in node.log_tail()


def test_the_golden_files(tmp_path):
    key, golden = tmp_path / "master.key", GOLDEN / "encrypted_v2"
    key.touch(mode=0o600)
    for master in (bytes(range(32)), bytes(range(1, 33))):  # before and after a rotation
        key.write_text(master.hex())
        manifest = json.loads(ctl_ok("tenancy", "decrypt", golden / "backup/manifest.bin", key=key))
        assert manifest["format"] == "waggle-cluster-backup"
    assert ctl_ok("tenancy", "decrypt", golden / "_node/jwt_secret.key", key=key) == b"golden" * 6 + b"\n"


@pytest.mark.full
@pytest.mark.parametrize("shared", [True, False], ids=["shared directory", "own directories"])
def test_a_cluster_backup_needs_only_one_of_the_nodes_master_keys(tmp_path, shared):
    class OwnKeys(Deployment):
        def node(self, options, settings=None):
            node = super().node(options, settings)
            node.settings |= new_master_key(node.directory / "master.key")
            node.settings["cluster.groups"] = 6  # each node leads two, so one with tenants
            if self.inherited:
                node.settings |= self.inherited.pop()
            elif not shared:
                node.settings["backup.cluster_dir"] = node.directory / "cluster_backups"
            return node

    with OwnKeys(tmp_path, {"cluster", "encryption"}) as deployment:
        deployment.inherited = []
        deployment.start()
        operator = deployment.operator()

        def leaders(query=""):
            replicas = operator.ok("GET", "/cluster/shard-distribution" + query)["shard_to_node"]
            return {replica["node_id"] for replica in replicas if replica["role"] == "leader"}

        Cluster.wait_until(lambda: len(leaders()) == 3)
        tenants = {}
        while len(tenants) < 3:
            tenant = Tenant(deployment, ["graph"])
            tenant.create()
            tenants |= dict.fromkeys(leaders(f"?tenant_id={tenant.id}"), tenant)
        backup = cluster_job(operator)["backup_id"]
        maker = deployment.nodes[int(operator.ok("GET", f"/cluster/backups/{backup}")["node_id"]) - 1]
        for node in deployment.nodes:
            lose(node)
        deployment.inherited = [
            {key: maker.settings[key] for key in ("tenancy.encryption.key_file", "backup.cluster_dir")}
        ]
        deployment.start()
        operator = deployment.operator()
        Cluster.wait_until(lambda: len(leaders()) == 3)
        cluster_job(operator, f"/{backup}/restore")
        for tenant in tenants.values():
            tenant.check()
