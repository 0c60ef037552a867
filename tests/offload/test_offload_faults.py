"""A bucket that fails, and a node that is killed at each step."""

import itertools
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from backup_steps import back_up, restore_over
from client import Disconnected
from cluster_nodes import Cluster
from disk_collections import metric

FETCH_ERRORS = 'waggle_offload_operations_total{operation="fetch",outcome="error"}'


@pytest.mark.parametrize("fault", ["error", "silence", "flip"])
def test_an_outage_is_a_503_for_offloaded_tenants_alone(start_world, any_bucket, fault):
    world = start_world(any_bucket, **{"server.request_timeout_ms": 4000})
    tenant, other = world.tenant(), world.tenant()
    vectors = tenant.fill()
    other.fill()
    before = tenant.points()
    tenant.offload()
    any_bucket.fault = fault
    requests = [
        lambda: tenant.search(vectors[1]),
        lambda: tenant.client().get("/collections/docs/vectors/1"),
        lambda: tenant.client().get("/collections/docs/vectors"),
        lambda: tenant.client().post("/collections/docs/points", {"points": [{"id": 1, "vector": [1] * 32}]}),
    ]
    with ThreadPoolExecutor(16) as pool:
        refused = [pool.submit(request) for request in requests * 4]
        while not all(one.done() for one in refused):
            assert other.hits(vectors[1])[0][0] == "1" and len(other.points()) == 300
    for answer in (one.result() for one in refused):
        assert (answer.status, answer.code, "Retry-After" in answer.headers) == (503, "NOT_READY", True), answer
    assert tenant.client().ok("GET", "/collections")["collections"][0]["vector_count"] == 300
    any_bucket.fault = None
    tenant.move("onload")
    assert tenant.points() == before


@pytest.mark.parametrize("fault", ["error", "flip"])
def test_a_copy_that_does_not_verify_is_not_committed(world, fault):
    tenant = world.tenant()
    tenant.fill()
    before = tenant.points()
    world.bucket.fault = fault
    assert tenant.act("offload").status == 503
    assert tenant.tier() == "disk" and tenant.points() == before
    world.bucket.fault = None
    world.wait_until_bucket_is_empty()


def test_a_lost_object_is_an_error_until_it_is_put_back_or_a_backup_is_restored(world):
    tenant = world.tenant()
    vectors = tenant.fill()
    backup = back_up(tenant.client())
    tenant.offload()
    objects = world.bucket.server.objects
    (name,) = world.bucket.objects()
    lost = name, objects.pop(name)
    message = tenant.search(vectors[1]).error["message"]
    assert "'docs'" in message and "missing" in message and metric(world.operator(), FETCH_ERRORS) == 1
    assert tenant.client().post("/hub/backups", {"name": "without points"}).status == 503
    objects.update([lost])
    assert tenant.hits(vectors[1])[0][0] == "1"
    tenant.wait_for_tier("disk")
    world.wait_until_bucket_is_empty()
    tenant.offload()
    objects.clear()
    restore_over(tenant.client(), backup_id=backup)
    assert len(tenant.points()) == tenant.usage()["vectors"] == 300


def test_a_node_without_the_bucket_says_so(world):
    tenant = world.tenant()
    vectors = tenant.fill()
    tenant.offload()
    world.node.settings = {key: value for key, value in world.node.settings.items() if not key.startswith("offload")}
    world.node.restart()
    refused = tenant.search(vectors[1])
    assert refused.status == 503 and "offload.s3.endpoint" in refused.error["message"]
    assert tenant.act("offload").status == 409


def test_an_erasure_does_not_wait_for_the_bucket(world):
    tenant = world.tenant()
    tenant.fill()
    tenant.offload()
    world.bucket.fault = "error"
    world.operator().ok("POST", "/hub/tenant/cleanup", {"tenant_id": tenant.id, "confirm": True})
    Cluster.wait_until(lambda: metric(world.operator(), "waggle_offload_garbage_objects") == 1)
    world.node.restart()
    world.bucket.fault = None
    world.wait_until_bucket_is_empty()


class Crashes:
    """A tenant whose object has two parts, and a node that is killed."""

    def __init__(self, world):
        self.world, self.node, self.tenant = world, world.node, world.tenant()
        self.vectors = self.tenant.fill(rows=4200, dimension=320)
        self.tenant.client().seal("docs")
        self.before = self.state()

    def state(self):
        return self.tenant.points(), self.tenant.usage()

    def kill_at_request(self, number, hook):
        counter = itertools.count()

        def kill(*_):
            if next(counter) == number:
                self.node.process.kill()

        setattr(self.world.bucket, hook, kill)

    def recover(self):
        self.node.kill9()
        self.node.start()
        assert self.tenant.hits(self.vectors[9])[0][0] == "9"
        self.tenant.move("onload")
        assert self.state() == self.before
        self.world.wait_until_bucket_is_empty()
        Cluster.wait_until(lambda: not any("fetched" in file.parts for file in self.tenant.files()))


def round_trip(crashes):
    """Whether the node has survived it."""
    world, tenant = crashes.world, crashes.tenant
    try:
        tenant.offload()
        tenant.move("onload")
        Cluster.wait_until(lambda: not world.bucket.objects() or not crashes.node.running)
        tenant.tier()
    except Disconnected, StopIteration:
        return False
    finally:
        world.bucket.before = world.bucket.after = lambda *_: None
    return True


@pytest.mark.full
@pytest.mark.parametrize("hook", ["before", "after"])
def test_a_kill_at_each_request_to_the_bucket(start_world, any_bucket, hook):
    crashes = Crashes(start_world(any_bucket))
    assert round_trip(crashes)
    requests = len(any_bucket.requests)
    assert requests >= 12
    for number in range(requests):
        crashes.kill_at_request(number, hook)
        round_trip(crashes)
        assert crashes.node.process.wait(10) == -9
        crashes.recover()


@pytest.mark.parametrize("kills", [4, pytest.param(40, marks=pytest.mark.full)])
def test_a_kill_at_any_time(world, kills):
    """Also between the log entries of a commit and an onload, which make no request."""
    crashes = Crashes(world)
    began = time.monotonic()
    crashes.tenant.offload()
    crashes.tenant.move("onload")
    seconds = time.monotonic() - began
    world.wait_until_bucket_is_empty()
    with ThreadPoolExecutor(1) as pool:
        for n in range(kills):
            trip = pool.submit(round_trip, crashes)
            time.sleep(seconds * (n + 0.5) / kills)
            crashes.node.process.kill()
            trip.result()
            crashes.recover()
