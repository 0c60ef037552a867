"""A clone that refreshes a staging tenant, and exports that leave the node."""

import hashlib
import json
import subprocess

import pytest

from operator_commands import wagglectl


class Tenant:
    def __init__(self, world, name):
        self.operator = world.root()
        self.id = self.operator.ok("POST", "/cluster/tenants", {"name": name})["tenant_id"]
        self.client = world.root(**{"x-hivehub-user-id": self.id})

    def put(self, collection, *ids, vector=(1, 0), payload=None):
        points = [{"id": id, "vector": vector, "payload": payload or {}} for id in ids]
        self.client.ok("POST", f"/collections/{collection}/points", {"points": points})

    def ids(self, collection):
        return sorted(point["id"] for point in self.client.ok("GET", f"/collections/{collection}/vectors")["vectors"])

    def alias(self, name, collection):
        action = {"create_alias": {"alias_name": name, "collection_name": collection}}
        self.client.ok("POST", "/qdrant/collections/aliases", {"actions": [action]})

    def migrate(self, kind, **more):
        return self.operator.post(f"/hub/tenant/{self.id}/migrate", {"migration_type": kind, **more})

    def clone(self, target, **more):
        done = self.migrate("clone", target_tenant_id=target.id, **more).json()
        return {one["name"]: one["status"] for one in done["collections"]}


@pytest.fixture
def live(tenants):
    return Tenant(tenants, "live")


@pytest.fixture
def staging(tenants):
    return Tenant(tenants, "staging")


def test_a_second_clone_replaces_only_when_told_to(tenants, live, staging):
    live.put("docs", "a", "b")
    live.alias("current", "docs")
    live.client.ok("POST", "/cypher", {"query": "CREATE (:Live)"})
    assert set(live.clone(staging).values()) == {"completed"}
    live.put("docs", "c")
    staging.put("docs", "test")
    staging.put("scratch", "s")
    staging.client.ok("POST", "/cypher", {"query": "CREATE (:Test)"})
    snapshot = staging.client.ok("POST", "/collections/docs/snapshot")["id"]
    assert set(live.clone(staging).values()) == {"skipped"}
    assert set(live.clone(staging, overwrite=True, dry_run=True).values()) == {"pending"}
    assert staging.ids("docs") == ["a", "b", "test"]

    done = wagglectl(tenants.node, tenants.token(), "tenant", "clone", "live", "--to", "staging", "--overwrite")
    assert done.returncode == 0, done
    assert staging.ids("current") == live.ids("docs") == ["a", "b", "c"] and staging.ids("scratch") == ["s"]
    assert staging.client.ok("POST", "/cypher", {"query": "MATCH (n) RETURN labels(n)"})["rows"] == [[["Live"]]]
    assert staging.operator.ok("GET", f"/cluster/tenants/{staging.id}")["vectors"] == 4
    staging.client.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore")
    assert staging.ids("docs") == ["a", "b", "test"]


def test_what_is_replaced_frees_its_quota(live, staging):
    live.put("docs", "a", "b")
    staging.put("docs", "x", "y", vector=(1, 2, 3))
    limits = {"vector_count": 2, "collection_count": 1}
    staging.operator.ok("PUT", f"/hub/tenant/{staging.id}/quota", {"limits": limits})
    assert live.clone(staging, overwrite=True) == {"docs": "completed"}
    live.put("docs", "c")
    assert live.migrate("clone", target_tenant_id=staging.id, overwrite=True).code == "QUOTA_EXCEEDED"
    assert staging.ids("docs") == ["a", "b"]


def test_it_replaces_nothing_through_an_alias_or_in_a_transfer(live, staging):
    live.put("docs", "a")
    staging.put("other", "x")
    staging.alias("docs", "other")
    assert live.clone(staging, overwrite=True) == {"docs": "skipped"}
    for kind, more in (("transfer_ownership", {}), ("clone", {"delete_source": True}), ("export", {})):
        assert live.migrate(kind, target_tenant_id=staging.id, overwrite=True, **more).code == "VALIDATION_ERROR"
    assert staging.ids("other") == ["x"]


def test_snapshots_that_cannot_be_kept_protect_their_collection(make_world):
    world = make_world(**{"cluster.enabled": "true", "cluster.trust": "local", "backup.enabled": "false"}).start()
    live, staging = Tenant(world, "live"), Tenant(world, "staging")
    live.put("docs", "a")
    staging.put("docs", "x")
    staging.client.ok("POST", "/collections/docs/snapshot")
    assert live.clone(staging, overwrite=True) == {"docs": "failed"} and staging.ids("docs") == ["x"]


def test_an_export_is_downloaded_and_deleted(live, staging):
    live.put("docs", *(f"p{n}" for n in range(60)), payload={"filler": "x" * 50_000})
    route = f"/hub/tenant/{live.id}/exports/" + live.migrate("export", format="jsonl").json()["export_name"]
    operator = live.operator
    (file,) = operator.ok("GET", f"{route}/manifest.json")["files"]
    whole = operator.get(f"{route}/docs.jsonl").text.encode()
    assert (len(whole), hashlib.sha256(whole).hexdigest()) == (file["size_bytes"], file["sha256"])
    part = operator.request("GET", f"{route}/docs.jsonl", None, {"Range": "bytes=5-1500000"})
    assert (part.status, part.text.encode()) == (206, whole[5:1_500_001])
    assert operator.request("GET", f"{route}/docs.jsonl", None, {"Range": f"bytes={len(whole)}-"}).status == 416

    export = route.rsplit("/", 1)[1]
    for path in (
        f"{route}/absent",
        f"{route}/..%2F{export}%2Fdocs.jsonl",
        f"{route}/docs.jsonl%00",
        f"/hub/tenant/{staging.id}/exports/{export}/docs.jsonl",
        f"/hub/tenant/{staging.id}/exports/..%2F{live.id}%2F{export}/docs.jsonl",
    ):
        assert operator.get(path).status in (400, 404), path
    assert operator.delete(f"/hub/tenant/{staging.id}/exports/..%2F{live.id}%2F{export}").status in (400, 404)
    assert live.client.get(f"{route}/docs.jsonl").code == live.client.delete(route).code == "FORBIDDEN"
    operator.ok("DELETE", route)
    assert operator.get(f"{route}/docs.jsonl").code == operator.delete(route).code == "BACKUP_NOT_FOUND"


@pytest.mark.parametrize("form", ["backup", "jsonl", "npy"])
def test_the_command_brings_an_export_here(tenants, live, tmp_path, form):
    live.put("docs", "a", "b")
    live.client.ok("POST", "/collections", {"name": "unused", "dimension": 2})
    live.client.ok("POST", "/cypher", {"query": "CREATE (:Bee)"})
    here = tmp_path / "here"
    command = ("tenant", "export", "live", "--format", form, "--to", here)
    assert wagglectl(tenants.node, tenants.token(), *command, "--dry-run").returncode == 0 and not here.exists()
    done = wagglectl(tenants.node, tenants.token(), *command)
    assert done.returncode == 0, done
    subprocess.run(["sha256sum", "--quiet", "--check", "SHA256SUMS"], cwd=here, check=True)
    assert sum(one["vector_count"] for one in json.loads((here / "manifest.json").read_text())["collections"]) >= 2
    assert all(path.stat().st_mode & 0o077 == 0 for path in (here, *here.iterdir()))
    assert wagglectl(tenants.node, tenants.token(), *command).returncode == 2
    assert list((tenants.node.data_dir / "_node/exports" / live.id).iterdir()) == []
