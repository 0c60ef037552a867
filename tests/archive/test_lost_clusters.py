"""Every node is lost, and the archive and the master key bring everything back."""

import random
import threading
import time

import pytest

from archive_steps import as_text, restore_cluster, wait_for_restore, wait_until_archived
from archive_world import ArchiveWorld
from backup_steps import back_up_to_bucket, new_master_key, restore_over
from bucket_proxy import offload_settings
from client import Disconnected
from cluster_nodes import Cluster
from offload_world import OffloadTenant, when_served
from s3_server import S3Server
from sdk_hub import PathsHub, SdkHub, cypher, fill, insert, recount, through_gateway, until
from spread_collections import groups_of


@pytest.fixture
def encrypted(tmp_path):
    return new_master_key(tmp_path / "master.key")


def test_a_standalone_node_comes_back_after_a_clean_stop(make_node, directory):
    node = make_node({"archive.dir": directory}).start()
    fill(node.client(), "docs", 3)
    assert cypher(node.client(), "CREATE (:Bee {name: 'Maja'})").status == 200
    wait_until_archived([node])
    assert insert(node.client(), "docs", [7]).status == 200
    before = node.client().ok("GET", "/collections/docs/vectors")
    assert node.stop() == 0

    client = make_node({"archive.dir": directory}).start().client()
    refused = client.get("/collections")
    assert (refused.status, "restore it from its archive" in refused.text) == (503, True)
    restore_cluster(client)
    assert client.ok("GET", "/collections/docs/vectors") == before
    assert cypher(client, "MATCH (b:Bee) RETURN b.name").json()["rows"] == [["Maja"]]
    assert client.ok("GET", "/health")["status"] == "healthy"


@pytest.mark.parametrize(("before", "after"), [(3, 1), (1, 3)])
def test_an_encrypted_cluster_comes_back_in_another_size(start_world, any_bucket, encrypted, before, after):
    def layout(nodes):
        return {"hub.tenant_isolation": "storage" if nodes == 1 else None}

    world = start_world(before, any_bucket, **encrypted | layout(before))
    tenants = [world.tenant() for _ in range(6)]
    world.archived()
    for round_ in range(3):
        for tenant in tenants:
            tenant.write(range(15 + round_, 25 + round_)).delete([round_])
        world.archived()
    assert any("/log/" in name for name in any_bucket.files())
    if hasattr(any_bucket.server, "objects"):
        assert not any(b"secret-" in content for content in any_bucket.server.objects.values())

    world.lose_and_restore(after, **layout(after))
    for tenant in tenants:
        tenant.check()
        tenant.write([99])
    world.archived()
    world.lose_and_restore(**layout(1))
    for tenant in tenants:
        tenant.check()


def test_what_a_cluster_backup_leaves_out_comes_back_too(world):
    tenant = world.tenant()
    client = tenant.client()
    snapshot = client.ok("POST", "/collections/docs/snapshot", {})["id"]
    saved = tenant.model
    fill(client, "mistake", 4)
    client.ok("DELETE", "/collections/mistake")
    world.archived()
    retried = {"X-Waggle-Request-Id": "once"}
    body = {"points": [{"vector": [1, 2], "payload": {"text": "without an id"}}]}
    first = client.ok("POST", "/collections/docs/points", body, headers=retried)
    versions = client.ok("GET", "/collections/docs/vectors?limit=100")
    world.archived()

    world.lose_and_restore()
    client = tenant.client()
    assert client.ok("POST", "/collections/docs/points", body, headers=retried) | {"time": 0} == first | {"time": 0}
    assert client.ok("GET", "/collections/docs/vectors?limit=100") == versions
    assert client.ok("POST", "/deleted_collections/mistake/restore", {})["vector_count"] == 4
    client.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore", {})
    assert tenant.stored() == saved


def test_a_restore_to_a_time_can_itself_be_undone(world):
    tenant = world.tenant()
    early, then = tenant.model, world.archived()
    tenant.write(range(10, 30))
    younger = world.tenant()
    late, later = tenant.model, world.archived()

    world.lose_and_restore(at=then)
    tenant.check(early)
    assert younger.client().ok("GET", "/collections")["collections"] == []
    tenant.model = early
    tenant.write([50])
    world.archived()
    world.lose_and_restore()
    tenant.check()
    assert younger.client().ok("GET", "/collections")["collections"] == []
    world.lose_and_restore(at=later)
    tenant.check(late)
    younger.check()


def test_distributed_collections_are_gathered(start_world):
    world = start_world(3)
    tenant = world.tenant(1)
    client = tenant.client()
    client.ok("DELETE", "/collections/docs?purge=true")
    tenant.create(50, sharding={"shard_count": 4})
    Cluster.wait_until(lambda: groups_of(client))
    chunks = [{"id": f"c{n}", "vector": [1, 2], "payload": {"parent_id": f"d{n % 2}"}} for n in range(12)]
    client.ok("POST", "/collections/docs/points", {"points": chunks})
    tenant.model |= {one["id"]: one["payload"] for one in chunks}
    snapshot, saved = client.ok("POST", "/collections/docs/snapshot", {})["id"], tenant.model
    tenant.write(range(40, 60)).delete([3])
    described = client.ok("GET", "/collections/docs")
    billed = client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]
    world.archived()

    world.lose_and_restore()
    tenant.check()
    client = tenant.client()
    assert client.ok("GET", "/collections/docs")["document_count"] == described["document_count"]
    assert client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"] == billed
    tenant.write(range(55, 65))
    tenant.check()
    client.ok("POST", f"/collections/docs/snapshots/{snapshot}/restore", {})
    tenant.check(saved)


def test_offloaded_collections_and_backups_in_a_bucket_open_again(start_world, encrypted):
    with S3Server() as s3:
        buckets = s3.settings() | offload_settings(s3.port) | {"hub.tenant_isolation": "storage"}
        world = start_world(**encrypted | buckets)
        tenant = OffloadTenant(world)
        vectors = tenant.fill()
        points, hits = tenant.points(), tenant.hits(vectors[0])
        backup = back_up_to_bucket(tenant.client())
        usage = tenant.usage()
        tenant.offload()
        world.archived()

        world.lose_and_restore()
        assert (tenant.tier(), tenant.usage()) == ("bucket", usage)
        assert (tenant.hits(vectors[0]), tenant.points()) == (hits, points)
        restore_over(tenant.client(), backup_id=backup)
        erased = world.operator().ok(
            "POST", "/hub/tenant/cleanup", {"tenant_id": tenant.id, "confirm": True, "delete_backups": True}
        )
        assert erased["backups_deleted"] == 1
        Cluster.wait_until(lambda: not s3.objects)


@pytest.mark.parametrize("kind", [SdkHub, PathsHub])
def test_the_hubs_totals_converge(make_node, directory, kind):
    with kind() as running:
        world = ArchiveWorld(make_node, running, 1, {"archive.dir": directory, "hub.usage_report_interval": 10})
        kept, younger, erased = users = [running.user(name) for name in ("kept", "younger", "erased")]
        for user in (kept, erased):
            fill(through_gateway(world.node, user), "docs", 20)
        counted, then = recount(through_gateway(world.node, kept)), world.archived()
        assert insert(through_gateway(world.node, kept), "docs", range(30)).status == 200
        fill(through_gateway(world.node, younger), "docs", 5)
        world.node.restart()
        assert [running.figures(user)["vector_count"] for user in users] == [30, 5, 20]
        world.operator().ok("POST", "/hub/tenant/cleanup", {"tenant_id": erased, "confirm": True})
        world.archived()

        world.lose_and_restore(at=then)
        until(lambda: running.figures(kept) == counted)
        until(lambda: [running.figures(user)["vector_count"] for user in users] == [20, 0, 0])


def test_a_tenant_is_served_before_the_others_are_back(start_world, mock_bucket):
    world = start_world(bucket=mock_bucket)
    tenants = sorted((world.tenant() for _ in range(7)), key=lambda tenant: tenant.id)
    world.archived()
    world.lose()
    last, go_on = tenants[-1], threading.Event()
    mock_bucket.before = lambda method, path: (
        "/checkpoints/" not in path or "control" in path or last.id in path or go_on.wait()
    )
    operator = world.start().operator()
    operator.ok("POST", "/cluster/archive/restore")
    last.check()
    assert world.status()["restore"]["tenants_left"] == len(tenants) - 1
    waiting = tenants[0].client().get("/collections", headers={"X-Request-Timeout-Ms": "400"})
    assert (waiting.status, waiting.code) == (503, "NOT_READY")
    go_on.set()
    assert wait_for_restore(operator)["failed"] == []
    for tenant in tenants:
        tenant.check()


def test_one_tenant_goes_back_in_time_beside_its_present(world):
    tenant, other = world.tenant(), world.tenant()
    world.archived()
    saved, then = tenant.write([30]).model, world.archived()
    tenant.client().ok("DELETE", "/collections/docs?purge=true")
    tenant.create(2)
    body = {"user_id": tenant.id, "at": then, "from_archive": True, "target_suffix": "_old"}
    assert tenant.client().post("/hub/backups/restore", body).status == 403
    operator = through_gateway(world.node, tenant.id)
    assert operator.ok("POST", "/hub/backups/restore", body)["success"]
    assert (tenant.stored("docs_old"), tenant.stored()) == (saved, tenant.model)
    other.check()
    for at in (as_text(time.time() + 60), "2020-01-01T00:00:00Z"):
        assert operator.post("/hub/backups/restore", body | {"at": at}).code == "VALIDATION_ERROR"


def write_until(stop, tenant, log):
    """Each write gives all of its points one number, so a half of one shows."""
    number = 0
    while not stop.is_set():
        number += 1
        size = 700 if number % 9 == 0 else 5  # The large ones are staged in several entries.
        points = [{"id": f"p{n}", "vector": [1, 2], "payload": {"write": number}} for n in range(size)]
        try:
            node = random.choice([node for node in tenant.world.nodes if node.running and node.port] or [None])
            if node and tenant.client(node).post("/collections/docs/points", {"points": points}).status == 200:
                log.append((time.time(), number))
        except Disconnected, OSError:
            pass
        time.sleep(0.03)


@pytest.mark.parametrize("seed", [1, *(pytest.param(n, marks=pytest.mark.full) for n in range(2, 7))])
def test_kills_during_uploads_collection_and_the_restore_lose_nothing(start_world, any_bucket, encrypted, seed):
    chance = random.Random(seed)
    world = start_world(3, any_bucket, **encrypted, **{"archive.retention_seconds": 8})
    any_bucket.delay = 0.01
    logs = {world.tenant(1): [] for _ in range(4)}
    stop = threading.Event()
    writers = [threading.Thread(target=write_until, args=(stop, *one)) for one in logs.items()]
    for writer in writers:
        writer.start()

    def kill_during_a_request():
        seen = len(any_bucket.requests) + chance.randrange(1, 12)
        Cluster.wait_until(lambda: len(any_bucket.requests) >= seen)
        node = chance.choice(world.nodes)
        node.kill9()
        node.start()

    try:
        for _ in range(4):
            kill_during_a_request()
        counts = {tenant: len(log) for tenant, log in logs.items()}
        Cluster.wait_until(lambda: all(len(log) > counts[tenant] for tenant, log in logs.items()))
        began = time.time()
        world.archived()
        world.lose()
    finally:
        stop.set()
        for writer in writers:
            writer.join()

    world.start(3)
    assert when_served(lambda: world.operator().post("/cluster/archive/restore")).status == 200
    for _ in range(2):
        kill_during_a_request()
    assert wait_for_restore(world.operator())["failed"] == []
    for tenant, log in logs.items():
        assert when_served(lambda tenant=tenant: tenant.client().get("/collections")).status == 200
        writes = {name: payload["write"] for name, payload in tenant.stored().items()}
        assert writes["p0"] >= max(number for at, number in log if at < began)
        assert len({writes[f"p{n}"] for n in range(5)}) == 1
        rest = [number for name, number in writes.items() if int(name[1:]) >= 5]
        assert (len(rest), len(set(rest))) in ((0, 0), (695, 1))
        assert writes["p0"] % 9 != 0 or set(rest) == {writes["p0"]}
