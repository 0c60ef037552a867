"""Backup, erasure, restore: a tenant with a random history has what it had, though writes go on and nodes are killed."""
import concurrent.futures
import random
import threading
import time

import pytest

from client import Disconnected
from cluster_world import INBOUND_SECRET, World
from mock_hub import MockHub

RATES = {f"rate_limiting.default_requests_per_{window}": "1000000" for window in ("minute", "hour", "day")}


@pytest.fixture
def hub():
    with MockHub() as running:
        yield running


def alone(hub, make_node, **settings):
    environment = {**hub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
    return World(hub, make_node(hub.settings(**{"hub.paths.get_quota": "", **RATES, **settings}), environment).start())


def insist(make_client, method, path, body=None, id=None):
    """The answer, whatever happens to the nodes. With an `id` it happens once."""
    end = time.monotonic() + 90
    while True:
        try:
            answer = make_client().request(method, path, body, {"X-Waggle-Request-Id": id} if id else None)
            if answer.status == 200:
                return answer.json()
        except (Disconnected, OSError, AssertionError) as gone:
            answer = gone
        assert time.monotonic() < end, repr(answer)
        time.sleep(0.1)


def held(client):
    return {v["id"]: (v["vector"], v["payload"]) for v in insist(client, "GET", "/collections/docs/vectors?limit=1000")["vectors"]}


def write(client, rng, states):
    """One more step of a history. `states`: what there was behind each."""
    now, step = dict(states[-1]), len(states)
    ids = [f"p{n}" for n in rng.sample(range(500), rng.randrange(1, 40))]
    if step > 1 and rng.random() < 0.3:
        insist(client, "POST", "/batch_delete", {"collection": "docs", "ids": ids}, f"w{step}")
        now = {id: point for id, point in now.items() if id not in ids}
    else:
        now |= {id: ([rng.randrange(1, 99) for _ in range(8)], {"step": step}) for id in ids}
        insist(client, "PUT", "/collections/docs/points", {"points": [{"id": id, "vector": now[id][0], "payload": now[id][1]} for id in ids]}, f"w{step}")
    states.append(now)


@pytest.mark.parametrize("nodes, seed, how", [(1, 1, "json"), (1, 2, "native"), (3, 3, "json"), (3, 4, "native")])
def test_it_comes_back_as_it_was(company, hub, make_node, nodes, seed, how):
    world = company(**{"cluster.groups": 4, **RATES}) if nodes == 3 else alone(hub, make_node)
    user, rng, states, saved = world.users["acme"], random.Random(seed), [{}], threading.Event()

    def acme():
        return world.client("acme")

    def keep_writing():
        own = random.Random(-seed)
        while not saved.wait(0.02):
            write(acme, own, states)

    def while_its_node_is_killed(*request):
        victim = world.cluster.leader_of(user) if nodes == 3 else world.node
        answer = threads.submit(insist, *request)
        time.sleep(rng.uniform(0, 0.03))
        victim.kill9()
        victim.start()
        return answer.result()

    for _ in range(30):
        write(acme, rng, states)
    with concurrent.futures.ThreadPoolExecutor() as threads:
        writer = threads.submit(keep_writing)
        try:
            made = while_its_node_is_killed(acme, "POST", "/hub/backups", {"name": "daily", "format": how}, "save")["backup"]
        finally:
            saved.set()
        writer.result()
        erased = while_its_node_is_killed(world.service, "POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True, "delete_backups": False}, "erase")
        assert erased["vectors_deleted"] == len(states[-1]) and '"generation":1,' in erased["certificate"]
        assert insist(acme, "GET", "/collections")["total"] == 0
        restore = acme, "POST", "/hub/backups/restore", {"backup_id": made["id"], "overwrite": True}
        assert while_its_node_is_killed(*restore)["success"]
    back = held(acme)
    assert back in states[30:] and len(back) == made["vector_count"]


def test_it_moves_between_nodes_that_keep_tenants_apart_in_other_ways(hub, make_node):
    shared, own = (alone(hub, make_node, **{"hub.tenant_isolation": mode}) for mode in ("collection", "storage"))
    rng, states = random.Random(5), [{}]
    for old, new in ((shared, own), (own, shared)):
        here, there = (world.client(shared.keys["acme"]) for world in (old, new))
        for _ in range(10):
            write(lambda: here, rng, states)
        made = here.ok("POST", "/hub/backups", {"name": "move", "format": "native"})["backup"]
        came = there.ok("POST", "/hub/backups/upload", here.get(f"/hub/backups/{made['id']}/download").body)["backup"]
        assert there.ok("POST", "/hub/backups/restore", {"backup_id": came["id"]})["success"]
        old.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": shared.users["acme"], "confirm": True, "delete_backups": True})
        assert held(lambda: there) == states[-1]
