"""Who owns the archive, what it costs, and what happens when it fails or loses objects."""

import shutil
import threading
import time

import pytest

from archive_steps import wait_for_restore
from cluster_nodes import Cluster
from disk_collections import embeddings, upsert
from operator_commands import doctor, wagglectl
from sdk_hub import fill

SHORT_WINDOW = {"archive.retention_seconds": 4}


def files(directory, pattern="**/*"):
    return sorted(path for path in directory.glob(pattern) if path.is_file())


def bytes_in(directory):
    def size(path):
        try:
            return path.stat().st_size
        except FileNotFoundError:
            return 0

    return sum(map(size, files(directory)))


def test_an_idle_cluster_makes_no_request_and_small_writes_share_one(start_world, mock_bucket):
    world = start_world(bucket=mock_bucket)
    tenants = [world.tenant() for _ in range(12)]
    world.archived()
    mock_bucket.requests.clear()
    for tenant in tenants:
        tenant.write([30])
    world.archived()
    puts = [path for method, path in mock_bucket.requests if method == "PUT"]
    assert puts
    assert all("/log/" in path for path in puts)
    assert len(puts) < len(tenants) / 2

    def is_quiet():
        mock_bucket.requests.clear()
        world.archived()
        world.archived()
        return not mock_bucket.requests

    Cluster.wait_until(is_quiet)


def test_an_import_is_uploaded_once_and_a_restart_or_failover_adds_nothing(start_world, directory):
    world = start_world(3)
    tenant = world.tenant(1)
    tenant.client().ok("POST", "/collections", {"name": "large", "dimension": 384})
    vectors = embeddings(6000, 384)
    for first in range(0, len(vectors), 2000):
        upsert(tenant.client(), "large", vectors[first : first + 2000], first)
        world.archived()
    billed = tenant.client().ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]
    for _ in range(2):
        leader = world.cluster.leader_of(tenant.id)
        tenant.write([5])
        leader.kill9()
        tenant.write([6])
        leader.start()
        world.archived()
    assert vectors.nbytes < bytes_in(directory) < 1.4 * billed
    world.lose_and_restore()
    assert tenant.stored() == tenant.model
    assert tenant.client().ok("GET", "/collections/large")["vector_count"] == len(vectors)


@pytest.mark.parametrize("rows", [300, 4000])
def test_overwritten_points_leave_with_the_window(start_world, directory, rows):
    world = start_world(**SHORT_WINDOW)
    tenant = world.tenant(1)
    client = tenant.client()
    client.ok("POST", "/collections", {"name": "large", "dimension": 384})
    for seed in range(4):
        upsert(client, "large", embeddings(rows, 384, seed))
        tenant.write([seed])
        too_early = world.archived()
    stray = files(directory, f"checkpoints/{tenant.id}.0/*")[0]
    timeline, sequence, _, time_ms, *_ = stray.name.split("-")
    stray = stray.with_name(f"{timeline}-{int(sequence) - 1}-0-{time_ms}-0-0")  # of an upload that a crash ended
    stray.write_bytes(b"x")
    foreign = directory / "checkpoints" / "notes.txt"
    foreign.write_text("not the archive's")
    billed = client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]
    Cluster.wait_until(lambda: bytes_in(directory) < 1.4 * billed and len(files(directory, "log/**/*")) <= 1)
    Cluster.wait_until(lambda: not stray.exists() and world.status()["earliest"] > too_early)
    assert foreign.exists()
    world.lose()
    assert world.start().operator().post("/cluster/archive/restore", {"at": too_early}).code == "VALIDATION_ERROR"
    world.lose_and_restore()
    assert tenant.stored() == tenant.model
    assert tenant.client().ok("GET", "/collections/large")["vector_count"] == rows


@pytest.mark.parametrize("pattern", ["checkpoints/{}.0/*", "streams/{}.0"])
def test_a_lost_object_is_uploaded_again(start_world, directory, pattern):
    world = start_world(**SHORT_WINDOW)
    tenant = world.tenant()
    world.archived()
    for path in files(directory, pattern.format(tenant.id)):
        path.unlink(missing_ok=True)
    Cluster.wait_until(lambda: world.metric("waggle_archive_repairs_total") >= 1)
    world.archived()
    world.lose_and_restore()
    tenant.check()


@pytest.mark.parametrize("damage", ["flip", "delete"])
def test_a_damaged_object_costs_one_tenant_its_last_changes(world, directory, damage):
    tenant, other = world.tenant(), world.tenant()
    saved = tenant.model
    world.archived()
    for numbers in (range(3000), [1]):  # The first is too large for a batch.
        tenant.write(numbers, "x" * 500)
        world.archived()
    world.lose()
    largest = max(files(directory, f"checkpoints/{tenant.id}.0/*"), key=lambda path: path.stat().st_size)
    content = largest.read_bytes()
    largest.unlink()
    if damage == "flip":
        largest.write_bytes(content[:-1] + bytes([content[-1] ^ 1]))

    operator = world.start().operator()
    operator.ok("POST", "/cluster/archive/restore")
    [failed] = wait_for_restore(operator)["failed"]
    assert failed["tenant_id"] == tenant.id
    other.check()
    assert tenant.client().get("/collections").code == "TENANT_UNAVAILABLE"
    assert operator.ok("GET", "/health")["status"] == "degraded"
    intact = failed["error"].split("the last earlier state is of ")[1]
    operator.ok("POST", "/cluster/archive/restore", {"tenant_id": tenant.id, "at": intact})
    assert wait_for_restore(operator)["failed"] == []
    tenant.check(saved)


@pytest.mark.parametrize("fault", ["error", "silence"])
def test_writes_go_on_during_an_outage_and_the_age_shows_it(start_world, mock_bucket, fault):
    world = start_world(bucket=mock_bucket)
    tenant = world.tenant()
    world.archived()
    mock_bucket.fault = fault
    tenant.write([30])
    younger = world.tenant()
    Cluster.wait_until(lambda: world.metric("waggle_archive_age_seconds") > 4)
    world.node.kill9()
    world.nodes[0].start()
    tenant.write([31])
    mock_bucket.fault = None
    world.archived()
    world.lose_and_restore()
    tenant.check()
    younger.check()


def test_a_new_leader_is_not_active_before_it_has_uploaded_what_it_took_over(start_world, mock_bucket):
    world = start_world(bucket=mock_bucket)
    tenant = world.tenant()
    world.archived()
    go_on, is_held = threading.Event(), threading.Event()
    mock_bucket.fault = "error"
    tenant.write([30])
    world.node.kill9()
    mock_bucket.before = lambda method, path: method != "PUT" or tenant.id not in path or is_held.set() or go_on.wait()
    mock_bucket.fault = None
    world.nodes[0].start()
    Cluster.wait_until(is_held.is_set)
    state = world.status()["state"]
    go_on.set()
    assert state == "waiting"
    world.archived()
    world.lose_and_restore()
    tenant.check()


def test_a_first_owner_object_that_arrives_late_does_not_fence_its_cluster(start_world, mock_bucket):
    held, go_on, arrived = [], threading.Event(), threading.Event()

    def reorder(method, path):
        if method == "PUT" and "/owner/" in path:
            held.append(path)
            if len(held) == 1:
                go_on.wait()
            else:
                go_on.set()
                arrived.wait()

    mock_bucket.before = reorder
    world = start_world(bucket=mock_bucket)
    Cluster.wait_until(lambda: held)
    world.node.kill9()
    world.nodes[0].start()
    Cluster.wait_until(lambda: mock_bucket.server.objects)
    arrived.set()
    tenant = world.tenant()
    world.archived()
    world.lose_and_restore()
    tenant.check()


def test_writes_without_the_archives_settings_are_not_lost(world):
    tenant = world.tenant()
    world.archived()
    node = world.node
    place = node.settings.pop("archive.dir")
    node.restart()
    tenant.write([30])
    node.settings["archive.dir"] = place
    node.restart()
    world.archived()
    world.lose_and_restore()
    tenant.check()


def test_a_moved_tenant_keeps_its_chain(start_world, directory):
    world = start_world(3, **{"cluster.groups": 3})
    tenant = world.tenant()
    operator = world.operator()
    world.cluster.wait_for_balanced_leaders()
    for number in range(2):
        tenant.write([30 + number])
        world.archived()
        [home] = world.cluster.shards(tenant.id)
        target = next(leader for group, leader in world.cluster.shards().items() if group not in (home, 0, "0"))
        tenant.write([40 + number])
        Cluster.wait_until(
            lambda to=target: operator.post(f"/cluster/tenants/{tenant.id}/move", {"to": to}).status == 202
        )
        Cluster.wait_until(lambda home=home: home not in world.cluster.shards(tenant.id))
        tenant.write([50 + number])
    world.archived()
    assert sum(path.name.split("-")[2] == "0" for path in files(directory, f"checkpoints/{tenant.id}.0/*")) == 1
    world.lose_and_restore()
    tenant.check()


def test_a_restore_fences_the_first_cluster_and_a_claim_takes_the_archive_back(world, directory):
    tenant = world.tenant()
    world.archived()
    first = world.node
    world.start()
    world.operator().ok("POST", "/cluster/archive/restore")
    wait_for_restore(world.operator())
    world.archived()
    world.node.stop()
    before = files(directory)
    world.nodes = [first]
    tenant.write([30])
    Cluster.wait_until(lambda: world.status()["state"] == "foreign")
    assert files(directory) == before
    assert world.operator().ok("GET", "/health")["status"] == "degraded"
    assert "not empty" in world.operator().post("/cluster/archive/restore").text
    world.operator().ok("POST", "/cluster/archive/claim")
    world.archived()
    world.lose_and_restore()
    tenant.check()


def test_a_copy_of_a_data_directory_is_fenced(world):
    tenant = world.tenant()
    world.archived()
    original, copy = world.node, world.make()
    original.stop()
    shutil.copytree(original.data_dir, copy.data_dir)
    original.start()
    world.archived()
    copy.start()
    Cluster.wait_until(lambda: world.status(copy)["state"] == "foreign")
    tenant.client(copy).ok("DELETE", "/collections/docs?purge=true")
    world.archived()
    copy.stop()
    world.lose_and_restore()
    tenant.check()


def test_an_operators_mistakes_get_clear_errors(make_node, directory):
    def run(node, *words):
        done = wagglectl(node, "", "archive", *words)
        return done.returncode, done.stdout + done.stderr

    without = make_node().start()
    assert "losing the disks loses all data" in doctor(without, "", "archive")[0]["detail"]
    assert "set archive.dir or archive.s3" in run(without, "restore")[1]
    first = make_node({"archive.dir": directory}).start()
    fill(first.client(), "docs", 3)
    Cluster.wait_until(lambda: not doctor(first, "", "archive"))
    assert "has no other cluster's data" in run(first, "restore")[1]
    first.stop()

    second = make_node({"archive.dir": directory}).start()
    Cluster.wait_until(lambda: "foreign" in run(second, "status")[1])
    assert "This cluster is empty" in run(second, "claim")[1]
    assert "must be a time" in run(second, "restore", "--at", "yesterday")[1]
    assert "in the future" in run(second, "restore", "--at", time.strftime("2099-%m-01T00:00:00Z"))[1]
    assert run(second, "restore")[0] == run(second, "restore")[0] == 0
    assert second.client().ok("GET", "/collections/docs")["vector_count"] == 3

    inside = make_node(
        {"archive.dir": second.directory / "other" / "data" / "archive"}, directory=second.directory / "other"
    )
    assert inside.spawn().wait() == 78
    assert "must be outside data_dir" in inside.log_tail()
