"""What each feature does in a pair.

A scenario is a generator: it prepares, yields while the data changes and other features act, and then uses what it
prepared. It receives the names of the features that have acted meanwhile.
"""

import contextlib
import tempfile
import time

from archive_steps import copy_archive, restore_cluster, wait_until_archived
from backup_steps import (
    back_up,
    back_up_to_bucket,
    cluster_job,
    ctl_ok,
    lose_backup_files,
    new_master_key,
    restore_over,
    run_job,
)
from cluster_nodes import PATIENCE, Cluster
from cypher_client import RefusedError
from disk_collections import PAGED, embeddings, metric, packed
from document_library import Library
from embedding_server import embedding
from feature_deployment import MARKER, OPERATOR, PLAN_BYTES, POINTS, Tenant
from mcp_client import CORE_PATH, Mcp
from qdrant_routes import Qdrant
from usage_history import by_day, statement
from vector_oracle import check_stored


def eventually_passes(check):
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        with contextlib.suppress(AssertionError, RefusedError):
            return check()
        time.sleep(0.05)
    return check()


def migrate(tenant, kind, **options):
    body = {"migration_type": kind, **options}
    return run_job(tenant.deployment.operator(), f"/hub/tenant/{tenant.id}/migrate", body)


def tenants(tenant):
    neighbour = Tenant(tenant.deployment, tenant.features)
    neighbour.check_empty()
    neighbour.writes = 10
    neighbour.create()
    yield
    neighbour.check()
    neighbour.clear()


def encryption(tenant):
    yield
    deployment = tenant.deployment
    tenant.client().seal("docs")
    for file in deployment.directory.rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError):
            assert "exports" in file.parts or MARKER.encode() not in file.read_bytes(), file
    for name, content in list(deployment.s3.objects.items()):
        assert "/keys/" in name or content.startswith(b"WGLFILE2") or name.endswith(".wgo"), name
        assert MARKER.encode() not in content, name


def on_disk(tenant):
    tenant.client().seal("docs")
    yield
    tenant.write()  # A seal leaves an offloaded collection in the bucket.
    tenant.client().seal("docs")
    deployment = tenant.deployment
    Cluster.wait_until(lambda: any(metric(deployment.operator(node), PAGED) for node in deployment.nodes))


def key_rotation(tenant):
    yield
    deployment = tenant.deployment
    new_master_key(deployment.key_file)
    for node in deployment.nodes:
        rotated = deployment.operator(node).ok("POST", "/cluster/encryption/rotate", {})
        assert rotated["key_id"] != rotated["previous_key_id"]


def distributed(tenant):
    yield
    tenant.check()  # One that was offloaded before it was distributed has to return first.
    tenant.wait_until_distributed()


def split(tenant):
    """The collection outgrows its shards, and is distributed or resharded."""
    yield
    api = Qdrant(tenant.client())
    large = [point | {"payload": {"text": "x" * 80_000}} for point in tenant.points(tenant.points_version)]
    api.ok("PUT", "/collections/docs/points", {"points": large})
    Cluster.wait_until(lambda: len(api.client.ok("GET", "/collections/docs")["sharding"].get("groups", [])) >= 4)
    tenant.write()


def documents(tenant):
    """The tenant's document has waited for the model since it was put."""
    yield
    tenant.deployment.model.resume()
    library = Library(tenant.client(), "library")
    Cluster.wait_until(lambda: library.texts() == {"pending": MARKER})
    library.check_vectors()
    (hit,) = library.client.ok("POST", f"{library.path}/query", {"text": "almanac", "window": 1})["results"]
    assert (hit["scores"].keys(), hit["before"], hit["after"]) == ({"vector", "text"}, [], [])
    assert [one["id"] for one in library.list("order_by=title&direction=desc")] == ["pending"]


def item_results(tenant):
    yield
    client, point = tenant.client(), tenant.points(tenant.points_version)[0]
    path, vector = f"/collections/{tenant.collection}", point["vector"][""]
    points = [{"id": "short", "vector": vector[1:]}, {"id": point["id"], "vector": vector, "payload": {"new": True}}]
    written = client.ok("POST", f"{path}/points", {"continue_on_error": True, "points": points})
    assert [row["status"] for row in written["results"]] == ["error", "ok"]
    is_new = {"must": [{"key": "new", "match": {"value": True}}]}
    queries = [{"vector": vector[1:]}, {"vector": vector, "filter": is_new}]
    failed, found = client.ok("POST", f"{path}/query/batch", {"queries": queries})["results"]
    assert (failed["code"], [hit["id"] for hit in found["results"]]) == ("DIMENSION_MISMATCH", [str(point["id"])])
    tenant.write()


def quota_of(tenant):
    """Exactly what it holds."""
    return POINTS + ("documents" in tenant.features) + ("reembedding" in tenant.features)


def set_quota(tenant, points):
    tenant.deployment.operator().ok("PUT", f"/hub/tenant/{tenant.id}/quota", {"limits": {"vector_count": points}})


def reembedding(tenant):
    """The collection `notes` has had an empty replacement since the model went down."""
    yield
    tenant.deployment.model.resume()
    if "quotas" in tenant.features:
        set_quota(tenant, quota_of(tenant) + 1)
    notes = Library(tenant.client(), "notes")
    notes.reembed("small")
    assert notes.client.ok("GET", f"{notes.path}/vectors/note")["vector"] == embedding(MARKER)
    if "quotas" in tenant.features:
        set_quota(tenant, quota_of(tenant))


def quotas(tenant):
    points = quota_of(tenant)

    def check_usage():
        assert tenant.client().ok("GET", "/hub/usage/quota")["quota"]["vectors"]["used"] == points

    set_quota(tenant, points)
    if "erasure" in (yield):
        set_quota(tenant, points)
    eventually_passes(check_usage)
    refused = Qdrant(tenant.client()).request("PUT", "/collections/docs/points", {"points": tenant.points(1000)[:1]})
    assert refused.code == "QUOTA_EXCEEDED", refused


def plans(tenant):
    def check_plan():
        quota = tenant.client().ok("GET", "/hub/usage/quota")["quota"]
        assert (quota["plan"], quota["storage"]["limit"]) == ("free", PLAN_BYTES)

    check_plan()
    yield
    eventually_passes(check_plan)


def narrowing(tenant):
    yield
    headers = OPERATOR | {"x-hivehub-user-id": tenant.id, "x-hivehub-permission": "READ_ONLY"}
    reader = tenant.deployment.nodes[-1].client(headers=headers)
    assert reader.delete("/collections/docs").code == "FORBIDDEN"
    tenant.check(reader)


def usage_days(tenant):
    def check_days():
        totals, told = tenant.client().ok("GET", "/hub/usage/statistics")["stats"], statement(tenant.client())
        assert told["total"]["vectors_inserted"] == totals["vectors_inserted"]
        assert told["days"][-1]["vector_count"] == totals["total_vectors"]
        assert sum(by_day(told, "vectors_inserted").values()) >= POINTS

    eventually_passes(check_days)
    yield
    eventually_passes(check_days)


def recovery(tenant):
    client = tenant.client()
    Cluster.wait_until(lambda: client.ok("GET", "/hub/restore-points")["earliest"])
    tenant.write()
    saved, position = tenant.state, client.ok("GET", "/hub/restore-points")["latest"]["lsn"]
    if "erasure" in (yield):
        refused = tenant.client().post("/hub/backups/restore", {"lsn": position, "overwrite": True})
        assert refused.code == "VALIDATION_ERROR", refused
        return
    restore_over(tenant.client(), lsn=position)
    tenant.state = saved


def snapshots(tenant):
    saved, name = tenant.points_version, Qdrant(tenant.client()).ok("POST", "/collections/docs/snapshots")["name"]
    acted = yield
    api = Qdrant(tenant.client())
    if "erasure" in acted:
        assert api.ok("GET", "/collections/docs/snapshots") == []
        return
    api.ok("PUT", "/collections/docs/snapshots/recover", {"location": name})
    tenant.points_version = saved


def archived_snapshots(tenant):
    client = tenant.client()
    payloads = [] if "quotas" in tenant.features else [{"text": MARKER}]  # That quota has no room for a point.
    client.ok("POST", "/collections", {"name": "deleted", "dimension": 2})
    for payload in payloads:
        client.ok(
            "POST", "/collections/deleted/points", {"points": [{"id": "a", "vector": [1, 0], "payload": payload}]}
        )
    path = "/collections/deleted/snapshots/" + client.ok("POST", "/collections/deleted/snapshot")["id"]
    client.ok("DELETE", "/collections/deleted")
    acted = yield
    client = tenant.client()
    if "erasure" in acted:
        assert client.get("/collections/deleted/snapshots").status == 404
        return
    client.ok("POST", f"{path}/restore")
    assert [one["payload"] for one in client.ok("GET", "/collections/deleted/vectors")["vectors"]] == payloads
    client.ok("DELETE", "/collections/deleted")
    client.ok("DELETE", path)


def deleted_collections(tenant):
    """One has been deleted all along, and `docs` is deleted and restored after the others have acted."""
    client = tenant.client()
    points = [] if "quotas" in tenant.features else [{"id": "a", "vector": [1, 0], "payload": {"text": MARKER}}]
    shards = {"sharding": {"shard_count": 2}} if "distributed" in tenant.features else {}
    client.ok("POST", "/collections", {"name": "old", "dimension": 2, **shards})
    for point in points:
        client.ok("POST", "/collections/old/points", {"points": [point]})
    client.ok("DELETE", "/collections/old")
    acted = yield
    client = tenant.client()
    if "erasure" in acted:
        assert client.ok("GET", "/deleted_collections")["collections"] == []
    else:
        client.ok("POST", "/deleted_collections/old/restore")
        stored = client.ok("GET", "/collections/old/vectors")["vectors"]
        assert [one["payload"] for one in stored] == [one["payload"] for one in points]
        client.ok("DELETE", "/collections/old?purge=true")
    client.ok("DELETE", "/collections/docs")
    client.ok("POST", "/deleted_collections/docs/restore")


def forks(tenant):
    """`docs` is a fork itself, and is forked again."""
    yield
    client = tenant.client()
    if "quotas" in tenant.features:
        set_quota(tenant, quota_of(tenant) + POINTS)
    forked = client.post(f"/collections/{tenant.collection}/fork", {"new_name": "fork"})
    if forked.status == 409:
        assert {"distributed", "split"} & set(tenant.features)
    else:
        points = tenant.points(tenant.points_version)
        tenant.write()
        check_stored(Qdrant(client), points, "fork")
        client.ok("DELETE", "/collections/fork?purge=true")
    if "quotas" in tenant.features:
        set_quota(tenant, quota_of(tenant))


def payload_updates(tenant):
    """Just large enough to run in steps, and so to keep its rows. That quota has no room for it."""
    api, path, count = Qdrant(tenant.client()), "/collections/tagged", 1100 * ("quotas" not in tenant.features)
    api.ok("PUT", path, {"vectors": {"size": 2048, "distance": "Euclid"}})
    points = [
        {"id": n, "vector": packed(vector), "payload": {"n": n}} for n, vector in enumerate(embeddings(count, 2048))
    ]
    for first in range(0, count, 100):
        api.ok("PUT", f"{path}/points", {"points": points[first : first + 100]})
    api.client.seal("tagged")
    everything = {"must": [{"key": "n", "range": {"gte": 0}}]}
    api.ok("POST", f"{path}/points/payload", {"filter": everything, "payload": {"text": MARKER}})
    if "erasure" in (yield):
        assert tenant.client().get(path).status == 404
        return
    api, marked = Qdrant(tenant.client()), {"must": [{"key": "text", "match": {"value": MARKER}}]}
    assert api.ok("POST", f"{path}/points/count", {"filter": marked})["count"] == count
    for point in points[::500]:
        (hit,) = api.ok("POST", f"{path}/points/query", {"query": point["vector"], "limit": 1, "with_payload": True})[
            "points"
        ]
        assert hit["payload"] == point["payload"] | {"text": MARKER}


def backups(tenant):
    saved, backup = tenant.state, back_up(tenant.client(), format="json")
    yield
    restore_over(tenant.client(), backup_id=backup)
    tenant.state = saved


def incremental_backups(tenant):
    base = back_up(tenant.client(), format="native")
    yield
    saved, increment = tenant.state, back_up(tenant.client(), format="native", mode="incremental", base_id=base)
    tenant.write()
    restore_over(tenant.client(), backup_id=increment)
    tenant.state = saved


def bucket(tenant):
    saved, backup = tenant.state, back_up_to_bucket(tenant.client())
    yield
    lose_backup_files(tenant.deployment.nodes, backup)
    restore_over(tenant.client(), backup_id=backup)
    tenant.state = saved


def cluster_backups(tenant):
    deployment = tenant.deployment
    saved, backup = tenant.state, cluster_job(deployment.operator())["backup_id"]
    yield
    with deployment.replacement() as node:
        cluster_job(deployment.operator(node), f"/{backup}/restore")
        tenant.check(tenant.client(node), saved)
    deployment.operator().ok("DELETE", f"/cluster/backups/{backup}")


def archive(tenant):
    deployment = tenant.deployment
    saved, then = tenant.state, wait_until_archived(deployment.nodes, deployment.headers)
    is_erased = "erasure" in (yield)
    wait_until_archived(deployment.nodes, deployment.headers)
    for state, at in [(tenant.state, None)] + ([] if is_erased else [(saved, then)]):
        # A restore takes its archive over, and may read offloaded objects but must not delete them.
        with tempfile.TemporaryDirectory() as copy:
            copy_archive(deployment.directory / "archive", copy)
            with deployment.replacement({"archive.dir": copy}) as node:
                restore_cluster(deployment.operator(node), at)
                tenant.check(tenant.client(node), state)


def stale_reads(tenant):
    def check_replicas():
        for node in tenant.deployment.nodes:
            tenant.check(tenant.client(node, **{"X-Waggle-Consistency": "eventual"}))

    eventually_passes(check_replicas)  # Whatever the replicas cache now must not outlive the other feature's changes.
    yield
    eventually_passes(check_replicas)


def clone(tenant):
    yield
    target = Tenant(tenant.deployment, tenant.features)
    migrate(tenant, "clone", target_tenant_id=target.id)
    tenant.check(target.client())
    target.clear()


def overwriting_clone(tenant):
    target = Tenant(tenant.deployment, tenant.features)
    migrate(tenant, "clone", target_tenant_id=target.id)
    yield
    migrate(tenant, "clone", target_tenant_id=target.id, overwrite=True)
    tenant.check(target.client())
    target.clear()


def tenant_names(tenant):
    name, path = f"{MARKER} {tenant.id}", f"/cluster/tenants/{tenant.id}"
    tenant.deployment.operator().ok("PATCH", path, {"name": name})
    is_erased = "erasure" in (yield)
    assert tenant.deployment.operator().ok("GET", path)["name"] == (None if is_erased else name)


def hub_account(tenant):
    path, project = f"/hub/tenant/{tenant.id}", "77777777-7777-4777-8777-777777777777"
    tenant.deployment.operator().ok("PUT", f"{path}/project", {"project_id": project})
    yield
    assert tenant.deployment.operator().ok("GET", f"{path}/project")["project_id"] == project
    eventually_passes(lambda: tenant.deployment.operator().ok("POST", f"{path}/reconcile"))


def transfer(tenant):
    yield
    target = Tenant(tenant.deployment, tenant.features)
    migrate(tenant, "transfer_ownership", target_tenant_id=target.id)
    tenant.check(target.client())
    tenant.check_empty()
    migrate(target, "transfer_ownership", target_tenant_id=tenant.id)
    target.check_empty()


def export(tenant):
    yield
    library = Library(tenant.client(), "library")
    is_pending = "documents" in tenant.features and library.get("pending")["status"] == "pending"
    if is_pending:  # JSON Lines cannot hold it.
        library.client.ok("DELETE", library.url("pending"))
    path = migrate(tenant, "export", format="jsonl")["export_path"]
    if is_pending:
        library.put("pending", MARKER, metadata={"title": "Almanac"})
    target = Tenant(tenant.deployment, tenant.features)
    as_target = {"node": tenant.deployment.nodes[0], "token": target.key["key"]}
    ctl_ok("import", path, "--collection", "docs", "--create", **as_target)
    if "graph" in tenant.features:
        ctl_ok("graph", "import", path, **as_target)
    tenant.check(target.client(), settings=False)
    target.clear()


def erasure(tenant):
    yield
    run_job(tenant.deployment.operator(), "/hub/tenant/cleanup", {"tenant_id": tenant.id, "confirm": True})
    tenant.check_empty()
    tenant.create()


def hibernation(tenant):
    def hibernate():
        tenant.deployment.operator().ok("POST", f"/hub/tenant/{tenant.id}/hibernate")

    tenant.client().seal("docs")
    eventually_passes(hibernate)
    yield
    eventually_passes(hibernate)


def offloading(tenant):
    yield
    tenant.offload()


def oauth(tenant):
    headers = {"Authorization": "Bearer " + tenant.deployment.issuer.token(tenant_id=tenant.id, scope="waggle:read")}
    yield
    page = Mcp(tenant.client(**headers), path=CORE_PATH).use("list_points", collection=tenant.collection, limit=POINTS)
    expected = tenant.points(tenant.points_version)
    assert {str(point["id"]) for point in page["points"]} == {str(point["id"]) for point in expected}


def crash(tenant):
    yield
    nodes = tenant.deployment.nodes
    for node in nodes:
        node.kill9()
    for node in nodes:
        node.spawn()
    for node in nodes:
        node.wait_ready()
    for node in nodes:
        Cluster.wait_until(lambda node=node: tenant.deployment.operator(node).get("/readyz").status == 200)
