"""Tenants are at home in different shards, and different nodes lead these."""
import threading
import time

import pytest
import uuid

from client import Disconnected
from mock_hub import bearer
from test_failure import write_much

SHARDS = "4"


def spread(world, tenants=8):
    """Users in at least three shards, when the nodes have shared these out: {name: its key}."""
    cluster = world.cluster
    for i in range(tenants):
        world.users[f"t{i}"] = world.hub.user(f"t{i}")
        world.keys[f"t{i}"] = world.hub.key(world.users[f"t{i}"], "ADMIN")
    cluster.wait_until(lambda: len(cluster.shards()) == int(SHARDS) and len(set(cluster.shards().values())) == 3)
    while len({shard for user in world.users.values() for shard in cluster.shards(user)}) < 3:
        assert len(world.users) < 100
        name = f"t{len(world.users)}"
        world.users[name] = world.hub.user(name)
        world.keys[name] = world.hub.key(world.users[name], "ADMIN")
    return world.keys


def test_every_node_answers_every_tenant(company):
    world = company(**{"cluster.groups": SHARDS})
    keys = spread(world)
    for n, name in enumerate(keys):
        world.cluster.nodes[n % 3].client(headers=bearer(keys[name])).ok("POST", "/collections", {"name": name, "dimension": 2})
    for node in world.cluster.nodes:
        for name in keys:
            mine = node.client(headers=bearer(keys[name]))
            assert [c["name"] for c in mine.ok("GET", "/collections")["collections"]] == [name]
            mine.ok("POST", f"/collections/{name}/points", {"points": [{"id": node.settings["cluster.node_id"], "vector": [1, 1]}]})
    operator = world.cluster.any()
    told = {t["tenant_id"]: t for t in operator.ok("GET", "/cluster/tenants")["tenants"]}
    for name, user in world.users.items():
        leader = world.cluster.leader_of(user).settings["cluster.node_id"]
        assert told[user]["leader"] == leader and told[user]["state"] == "active", (name, told[user])
        shown = operator.ok("GET", f"/hub/tenant/{user}/stats")
        assert (shown["leader"], sorted(shown["replicas"]), shown["total_vectors"]) == (leader, ["n1", "n2", "n3"], 3)
    shards = operator.ok("GET", "/cluster/shard-distribution")
    assert len(shards["shard_to_node"]) == 3 * int(SHARDS)
    assert shards["node_shard_counts"] == [{"node_id": str(i), "shard_count": int(SHARDS)} for i in (1, 2, 3)]


def test_a_dead_node_takes_no_tenant_with_it(company):
    """All write on while nodes are killed, and every acknowledged point is there once the dead are back."""
    world = company(**{"cluster.groups": SHARDS})
    keys, cluster = spread(world, 4), world.cluster
    for name, key in keys.items():
        cluster.any().request("POST", "/collections", {"name": "docs", "dimension": 2}, headers=bearer(key))
    acked, done = {name: [] for name in keys}, threading.Event()

    def write(name):
        n = 0
        while not done.is_set():
            n += 1
            point, request = {"id": n, "vector": [n, 1]}, str(uuid.uuid4())
            for attempt in range(400):
                try:
                    answer = cluster.nodes[(n + attempt) % 3].client(timeout=10, headers=bearer(keys[name])).post(
                        "/collections/docs/points", {"points": [point]}, headers={"X-Waggle-Request-Id": request})
                except (Disconnected, OSError):
                    continue
                if answer.status == 200:
                    acked[name].append(str(n))
                    break
                assert answer.status == 503, (answer.status, answer.text)

    writers = [threading.Thread(target=write, args=(name,)) for name in keys]
    for t in writers:
        t.start()
    for node in cluster.nodes:
        time.sleep(0.5)
        node.kill9()
        before = {name: len(done) for name, done in acked.items()}
        cluster.wait_until(lambda b=before: all(len(acked[name]) > b[name] + 3 for name in keys))
        node.start()
    done.set()
    for t in writers:
        t.join()
    for node in cluster.nodes:
        for name, key in keys.items():
            mine = node.client(headers=bearer(key))
            assert mine.ok("GET", "/collections/docs")["vector_count"] == len(acked[name])
            cluster.wait_until(lambda m=mine, n=name: m.ok("GET", "/collections/docs?consistency=eventual")["vector_count"] == len(acked[n]))


@pytest.mark.full
def test_a_node_is_drained_and_nobody_notices(company):
    world = company(**{"cluster.groups": SHARDS})
    keys, cluster = spread(world, 4), world.cluster
    for name in keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    failed, done = [], threading.Event()

    def write(name, node):
        mine, n = node.client(headers=bearer(keys[name])), 0
        while not done.is_set():
            n += 1
            answer = mine.post("/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]}]})
            if answer.status != 200:
                failed.append((name, answer))
            time.sleep(0.03)  # a tenant has 1000 requests a minute

    writers = [threading.Thread(target=write, args=(name, cluster.nodes[n % 2])) for n, name in enumerate(keys)]
    for t in writers:
        t.start()
    operator = cluster.any()
    third = operator.ok("GET", "/cluster/nodes")["nodes"][2]["id"]
    assert operator.ok("POST", f"/cluster/nodes/{third}/drain")["status"] == "removable"
    assert third not in cluster.shards().values()
    assert [m["status"] for m in cluster.members()] == ["active", "active", "draining"]
    assert cluster.nodes[2].restart()
    time.sleep(1)
    assert third not in cluster.shards().values()
    assert operator.ok("POST", f"/cluster/nodes/{third}/undrain")["status"] == "cancelled"
    cluster.wait_until(lambda: third in cluster.shards().values())
    # When nobody else may lead, somebody does all the same.
    asked = [operator.ok("POST", f"/cluster/nodes/{m['id']}/drain")["status"] for m in cluster.members()]
    assert asked[-1] == "running" and len(cluster.shards()) == int(SHARDS)
    for m in cluster.members():
        operator.ok("POST", f"/cluster/nodes/{m['id']}/undrain")
    done.set()
    for t in writers:
        t.join()
    assert not failed
    assert operator.post("/cluster/nodes/9/drain").code == "NODE_NOT_FOUND"


def test_a_tenant_is_erased_wherever_it_is_at_home(company):
    world = company(**{"cluster.groups": SHARDS, "tenancy.delete_grace_seconds": "0"})
    keys = spread(world)
    for name in keys:
        world.client(name).ok("POST", "/collections", {"name": f"own-{name}", "dimension": 2})
    for i, name in enumerate([n for n in keys if n.startswith("t")]):
        operator = world.cluster.nodes[i % 3].client(headers=world.cluster.headers)
        receipt = operator.ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users[name], "confirm": True})
        assert receipt["collections_deleted"] == 1, receipt
    for node in world.cluster.nodes:
        for name in keys:
            listed = node.client(headers=bearer(keys[name])).ok("GET", "/collections")["collections"]
            assert [c["name"] for c in listed] == ([] if name.startswith("t") else [f"own-{name}"])


@pytest.mark.full
def test_a_shard_is_copied_while_the_node_serves_the_others(company):
    """One shard's log no longer has all that a node needs, the others' have: one that joins, and one that was away."""
    world = company(**{"cluster.groups": SHARDS, "cluster.replication_factor": "4"})
    keys = spread(world, 4)
    big = next(name for name, user in world.users.items() if "0" not in world.cluster.shards(user))
    for name in keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
        world.client(name).ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    write_much(world.client(big), range(110))
    cluster = world.cluster
    fourth = cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 4)

    def has_all(points):
        for name in keys:
            mine, count = fourth.client(headers=bearer(keys[name])), points if name == big else 1
            cluster.wait_until(lambda m=mine, c=count: m.get("/collections/docs?consistency=eventual").json().get("vector_count") == c)

    has_all(110)
    fourth.kill9()
    write_much(world.client(big), range(110, 220))
    fourth.start()
    said = lambda text: [e["message"] for e in fourth.log_events()].count(text)  # noqa: E731
    cluster.wait_until(lambda: said("the copied state has taken the place of the old one"))
    has_all(220)
    assert said("listening") == 1


def test_tenants_are_copied_from_shard_to_shard(company):
    """From one leader to another one's tenant, also when the first dies over it."""
    world = company(**{"cluster.groups": SHARDS})
    spread(world)
    cluster = world.cluster
    giver, taker = next((a, b) for a in world.users for b in world.users if cluster.leader_of(world.users[a]) is not cluster.leader_of(world.users[b]))
    world.client(giver).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    world.client(giver).ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]} for n in range(5000)]})
    leader = cluster.leader_of(world.users[giver])
    body = {"migration_type": "clone", "target_tenant_id": world.users[taker]}

    def ask(node):
        try:
            return node.client(headers=cluster.headers).post(f"/hub/tenant/{world.users[giver]}/migrate", body)
        except Disconnected:
            return None

    asking = threading.Thread(target=ask, args=(leader,))
    asking.start()
    time.sleep(0.15)
    leader.kill9()
    asking.join()
    told = []

    def is_done():
        told.append(ask(cluster.alive()[0]))
        return told[-1] is not None and told[-1].status == 200
    cluster.wait_until(is_done)
    mine = cluster.alive()[0].client(headers=bearer(world.keys[taker]))
    assert mine.ok("GET", "/collections/docs")["vector_count"] == 5000, told[-1]
    assert [c["name"] for c in mine.ok("GET", "/collections")["collections"]] == ["docs"]
