"""Has a released waggled write one fixture per mode. The mock hub comes from the build in WAGGLE_BUILD_DIR."""

import argparse
import copy
import hashlib
import json
import random
import struct
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))

import tiered_sample
from deployment import FIXTURES, Deployment
from property_graph_sample import cypher
from tenant_writer import TenantWriter

# Audit files are kept forever, so that a fixture reads the same on any date.
COMMON = {"auth.enabled": "true", "audit.retain_days": "0"}
HUB = {**COMMON, "hub.enabled": "true"}
DATABASES = {**HUB, "hub.tenant_isolation": "storage"}
# Settings, and the quantization of a collection with a graph. That is most of a fixture's size, so only two have one.
MODES = {
    "standalone": (COMMON, "pq"),
    "multi-tenant": (HUB, "sq8"),
    "tenant-databases": (DATABASES, None),
    "encrypted": ({**DATABASES, "tenancy.encryption.enabled": "true"}, None),
}
TIERED_MODES = {"tiered": HUB, "tiered-encrypted": MODES["encrypted"][0]}
TENANTS = [
    {"name": "acme", "id": "11111111-1111-4111-8111-111111111111", "key": "hh_test_" + "1" * 32},
    {"name": "birch", "id": "22222222-2222-4222-8222-222222222222", "key": "hh_test_" + "2" * 32},
]
BACKUPS = {"native": {"format": "native"}, "incremental": {"mode": "incremental"}, "json": {"format": "json"}}


def new_manifest(settings, waggled):
    tenants = TENANTS if "hub.enabled" in settings else [{"name": "local"}]
    manifest = {
        "waggled_sha256": hashlib.sha256(waggled.read_bytes()).hexdigest(),
        "settings": settings,
        "root_password": "operator password of a fixture",
        "hub_users": [
            {"id": tenant["id"], "name": tenant["name"], "keys": [{"key": tenant["key"], "permissions": ["ADMIN"]}]}
            for tenant in TENANTS
        ],
        "tenants": [{**tenant, "backups": {}, "expected": {}} for tenant in tenants],
    }
    if "tenancy.encryption.enabled" in settings:
        manifest["encryption_key"] = bytes(range(32)).hex()
    return manifest


def create_credentials(operator):
    user = {"username": "annie", "password": "user password of a fixture"}
    operator.ok("POST", "/auth/users", {**user, "roles": ["ReadOnly"]})
    reader = operator.ok("POST", "/auth/keys", {"name": "reader", "permissions": ["read"]})
    revoked = operator.ok("POST", "/auth/keys", {"name": "revoked", "permissions": ["read"]})
    operator.ok("DELETE", f"/auth/keys/{revoked['id']}")
    return {"user": user, "reader_key": reader["api_key"], "revoked_key": revoked["api_key"]}


def back_up(directory, tenant, client, kind, stage):
    backup_id = client.ok("POST", "/hub/backups", {"name": kind, **BACKUPS[kind]})["backup"]["id"]
    download = client.get(f"/hub/backups/{backup_id}/download")
    assert download.status == 200, download
    file = f"downloads/{tenant['name']}.{kind}"
    (directory / "downloads").mkdir(exist_ok=True)
    (directory / file).write_bytes(download.body)
    tenant["backups"][kind] = {"id": backup_id, "file": file, "stage": stage}


def populate(deployment, quantization):
    manifest = deployment.manifest
    manifest["credentials"] = create_credentials(deployment.operator())
    writers = [TenantWriter(tenant["name"]) for tenant in manifest["tenants"]]
    for writer, (tenant, client) in zip(writers, deployment.tenants(), strict=True):
        writer.client = client
        writer.fill(quantization if writer is writers[0] else None)
        deployment.compact()
        tenant["expected"]["sealed"] = copy.deepcopy(writer.collections)
        tenant["snapshot"] = client.ok("POST", "/collections/docs/snapshot")["id"]
        back_up(deployment.directory, tenant, client, "native", "sealed")
        writer.change(1)
        tenant["expected"]["changed"] = copy.deepcopy(writer.collections)
        back_up(deployment.directory, tenant, client, "incremental", "changed")
        back_up(deployment.directory, tenant, client, "json", "changed")
    manifest["cluster_backup"] = deployment.run_cluster_job("backup", "/cluster/backups")["backup_id"]
    # The restart moves everything so far into table files. The kill leaves what follows in the WAL alone.
    deployment.node.restart()
    for writer, (tenant, client) in zip(writers, deployment.tenants(), strict=True):
        writer.client = client
        writer.change(2)
        tenant["expected"]["final"] = writer.collections
    deployment.node.kill9()
    assert deployment.shared_vector_files() or not quantization, "no vectors are stored once"


def add_graph_lists(directory, waggled):
    """Only release 0.3.0 does this: on data of 0.2.0, it stores embeddings as lists until the upgrade is finalized."""
    with tarfile.open(FIXTURES / "595121a/tenant-databases.tar.xz") as archive:
        archive.extractall(directory, filter="tar")
    deployment = Deployment(directory, json.loads((directory / "manifest.json").read_text()))
    deployment.manifest["waggled_sha256"] = hashlib.sha256(waggled.read_bytes()).hexdigest()
    deployment.node.program = waggled
    lists = [[random.gauss(0, 1) for _ in range(128)] for _ in range(100)]
    lists[1:] = [struct.unpack("128f", struct.pack("128f", *one)) for one in lists[1:]]
    with deployment:
        _, client = deployment.tenants()[0]
        before = client.ok("GET", "/graph/stats")["storage_bytes"]
        options = "OPTIONS {indexConfig: {`vector.dimensions`: 128}}"
        cypher(client, f"CREATE VECTOR INDEX passages FOR (p:Passage) ON p.e {options}")
        cypher(client, "UNWIND range(0, 99) AS n CREATE (:Passage {n: n, e: $all[n]})", all=lists)
        added = client.ok("GET", "/graph/stats")["storage_bytes"] - before
        deployment.node.kill9()
    return deployment.manifest | {"graph_lists": {"lists": lists, "bytes_without": before, "bytes": added}}


def write_fixture(directory, mode, waggled):
    """Returns the manifest."""
    if mode == "unfinalized":
        return add_graph_lists(directory, waggled)
    is_tiered = mode in TIERED_MODES
    settings, quantization = (TIERED_MODES[mode], None) if is_tiered else MODES[mode]
    kind = tiered_sample.TieredDeployment if is_tiered else Deployment
    deployment = kind(directory, new_manifest(settings, waggled))
    deployment.node.program = waggled
    with deployment:
        if is_tiered:
            tiered_sample.populate(deployment)
        else:
            populate(deployment, quantization)
    return deployment.manifest


def pack(directory, target):
    def portable(member):
        file = directory / member.name
        if file.name in ("LOCK", "LOG") or file.name.startswith("LOG.old"):
            return None
        assert not member.isfile() or bytes(directory) not in file.read_bytes(), f"{file} holds a path of this machine"
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        # With old time stamps, whatever a node prunes by the age of files happens on the first day, too.
        member.mtime = 0
        return member

    with tarfile.open(target, "x:xz") as archive:
        for name in ("manifest.json", "data", "downloads", "cluster_backups", "bucket"):
            if (directory / name).exists():
                archive.add(directory / name, name, filter=portable)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("waggled", type=Path, help="the released binary")
    parser.add_argument("output", type=Path, help="tests/fixtures/released/REVISION")
    parser.add_argument("modes", nargs="*", default=[*MODES, *TIERED_MODES], help="default: all")
    options = parser.parse_args()
    for mode in options.modes:
        if (options.output / f"{mode}.tar.xz").exists():
            parser.error(f"{options.output} has {mode} already, and fixtures are never rewritten")
    for mode in options.modes:
        with tempfile.TemporaryDirectory() as scratch:
            manifest = write_fixture(Path(scratch), mode, options.waggled.resolve())
            Path(scratch, "manifest.json").write_text(json.dumps(manifest))
            options.output.mkdir(parents=True, exist_ok=True)
            pack(Path(scratch), options.output / f"{mode}.tar.xz")


if __name__ == "__main__":
    main()
