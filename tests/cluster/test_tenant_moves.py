"""A tenant moves by itself, into a shard that another node leads. Its neighbours stay; nothing is lost, done twice or billed twice."""
import random
import re
import secrets
import socket
import threading
import time

import pytest
import uuid

from mock_hub import bearer
from spread_collections import metric
from test_comparison import lines
from test_placement import Writers, ctl, on_two_of_three, replicas
from test_tenants_together import FAST, insist
from test_zones import hash_as_release_0_2
from traces import found, leave

# So many that each node leads some beside shard 0.
SETTINGS = {**FAST, "cluster.groups": "7"}
# A group of two replicas loses its leader when either stalls for an election timeout, and the writes in flight get 503.
OUTLASTS_STALLS = {"cluster.election_timeout_ms": "3000"}


def everywhere(company, **settings):
    """Three nodes that have every shard; a collection of each tenant."""
    world = company(**SETTINGS, **settings)
    cluster = world.cluster
    cluster.wait_until(lambda: leaders_rest(cluster))
    for name in world.keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    return world


def home(cluster, user):
    """Its shard, and who leads that."""
    found_ = []
    cluster.wait_until(lambda: found_.extend(cluster.shards(user).items()) or found_)
    return found_[0]


def elsewhere(cluster, user):
    """A node that does not lead the tenant, and leads a shard that can take it."""
    now = home(cluster, user)[1]
    return random.choice(sorted({node for shard, node in cluster.shards().items() if shard != "0" and node != now}))


def ended(cluster, job):
    shown = {}

    def is_over():
        answer = cluster.any().get(f"/cluster/migrations/{job}")
        shown.update(answer.json() if answer.status == 200 else {})
        return shown.get("state") in ("completed", "failed")
    cluster.wait_until(is_over)
    return shown


def begin(cluster, user):
    """Its job. Replicas may still be going back from the move before."""
    begun = []

    def ask():
        answer = cluster.any().post(f"/cluster/tenants/{user}/move", {"to": elsewhere(cluster, user)})
        assert answer.status in (202, 409, 503), answer
        if answer.status == 202:
            begun.append(answer.json()["job_id"])
        return begun
    cluster.wait_until(ask)
    assert begun[0] == f"tenant-{user}"
    return begun[0]


def leaders_rest(cluster):
    """Every shard is led, and nobody leads so many that it would hand one over."""
    leaders = list(cluster.shards().values())
    counts = [leaders.count(str(number)) for number in range(1, len(cluster.nodes) + 1)]
    return len(leaders) == int(SETTINGS["cluster.groups"]) and max(counts) - min(counts) <= 1


def move(cluster, user):
    done = ended(cluster, begin(cluster, user))
    assert done["state"] == "completed" and home(cluster, user)[0] == done["shard_id"], done
    return done


def moves_counted(cluster, state):
    return metric(cluster, f'waggle_moves_total{{result="{state}"}}')


def assert_alike(cluster):
    """The replicas of every shard are compared from now on, and none differs."""
    since = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + 1))
    cluster.wait_until(lambda: all((line["compared_at"] or "") > since for line in lines(cluster)))
    assert not [line for line in lines(cluster) if line["differs"]]


def test_it_moves_and_nobody_notices(company):
    world = everywhere(company, **{"cluster.compare_after_seconds": "2"})
    cluster, user = world.cluster, world.users["acme"]
    neighbour = next(u for u in (str(uuid.uuid4()) for _ in range(1000)) if home(cluster, u)[0] == home(cluster, user)[0])
    first = home(cluster, user)[0]
    with Writers(world, cluster.nodes) as writers:
        for _ in range(6):
            before = home(cluster, user)
            done = move(cluster, user)
            assert (done["tenant_id"], done["from"]) == (user, before[1]) and done["shard_id"] != before[0] and done["cutover_ms"] >= 0
            time.sleep(0.3)
    assert not writers.failed, writers.failed[:3]
    assert home(cluster, neighbour)[0] == first
    writers.check()
    assert moves_counted(cluster, "completed") == 6 and moves_counted(cluster, "failed") == 0
    assert metric(cluster, "waggle_move_cutover_seconds_count") == 6
    assert_alike(cluster)
    last = home(cluster, user)[0]
    for node in cluster.nodes:
        node.kill9()
    for node in cluster.nodes:
        node.spawn()
    for node in cluster.nodes:
        node.wait_ready()
    assert home(cluster, user)[0] == last
    writers.check()
    assert cluster.any().delete(f"/cluster/migrations/tenant-{user}").code == "CONFLICT"
    assert cluster.any().get(f"/cluster/migrations/tenant-{neighbour}").code == "JOB_NOT_FOUND"
    assert [m["tenant_id"] for m in cluster.any().ok("GET", "/cluster/migrations")["migrations"] if m["tenant_id"]] == [user]


def test_every_read_shows_the_write_before_it_and_is_billed_once(company):
    world = everywhere(company)
    cluster, user, done, wrong = world.cluster, world.users["acme"], threading.Event(), []
    clients = [node.client(headers=bearer(world.keys["acme"])) for node in cluster.nodes]
    searches = []

    def write_and_search():
        while not done.is_set() and not wrong:
            n = len(searches)
            written = clients[n % 3].put("/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1], "payload": {"n": n}}]})
            read = clients[n // 3 % 3].post("/collections/docs/search", {"vector": [1, 1], "limit": 1})
            searches.append(n)
            if (written.status, read.status) != (200, 200) or read.json()["results"][0]["payload"]["n"] != n:
                wrong.append((n, written, read))
    client = threading.Thread(target=write_and_search)
    client.start()
    for _ in range(8):
        move(cluster, user)
    done.set()
    client.join()
    assert not wrong and len(searches) > 20
    told = lambda: world.hub.control("GET", f"/usage/{user}")["totals"]  # noqa: E731
    cluster.wait_until(lambda: told().get("search_count", 0) >= len(searches))
    for node in cluster.nodes:
        assert node.stop() == 0
    assert (told()["search_count"], told()["vectors_inserted"]) == (len(searches), 1)


def test_a_month_goes_on_where_it_comes_back(company):
    world = everywhere(company, **{"quotas.defaults.requests_per_month": "31"})
    cluster, user, client = world.cluster, world.users["acme"], world.client("acme")
    first, taken = home(cluster, user)[1], 1  # it has made a collection
    for to in (elsewhere(cluster, user), first, None):
        taken += sum(client.get("/collections").status == 200 for _ in range(12))
        time.sleep(1.5)  # they are written down
        if to:
            assert ended(cluster, cluster.any().post(f"/cluster/tenants/{user}/move", {"to": to}).json()["job_id"])["state"] == "completed"
    assert taken == 31


def test_its_data_travel_to_other_nodes_and_leave_the_old_ones(company):
    world = on_two_of_three(company, **FAST, **OUTLASTS_STALLS, **{"cluster.compare_after_seconds": "2"})
    cluster, has = world.cluster, replicas(world.cluster)
    name, user = next(iter(world.users.items()))
    with Writers(world, cluster.nodes) as writers:
        nodes = []
        for _ in range(4):
            nodes.append(has[move(cluster, user)["shard_id"]])
            world.client(name).seal("docs")  # files, too
    assert len({frozenset(n) for n in nodes}) > 1 and not writers.failed, writers.failed[:3]
    cluster.wait_until(lambda: replicas(cluster) == has)
    writers.check()
    assert_alike(cluster)
    listed = {t["tenant_id"]: t["vectors"] for t in cluster.any().ok("GET", "/cluster/tenants")["tenants"]}
    assert listed == {world.users[n]: count for n, count in writers.acked.items()}
    for number, node in enumerate(cluster.nodes, 1):
        if str(number) not in nodes[-1]:
            cluster.wait_until(lambda n=node: not (n.data_dir / user).exists())
    assert world.client(name).ok("POST", "/collections/docs/search", {"vector": [1, 1], "limit": 3})["results"]


def test_one_that_is_cancelled_stays_and_the_replicas_go_back(company):
    world = on_two_of_three(company, **FAST, **OUTLASTS_STALLS)
    cluster, has, user = world.cluster, replicas(world.cluster), next(iter(world.users.values()))

    def is_cancelled():
        """Only while replicas are on their way is there time for it."""
        before, job = home(cluster, user)[0], begin(cluster, user)
        cancelled = cluster.any().delete(f"/cluster/migrations/{job}")
        done = ended(cluster, job)
        if cancelled.status < 300:
            assert (done["state"], done["reason"], home(cluster, user)[0]) == ("failed", "The move was cancelled", before)
        else:
            assert (cancelled.status, done["state"]) == (409, "completed"), (cancelled, done)
        return cancelled.status < 300
    with Writers(world, cluster.nodes) as writers:
        cluster.wait_until(is_cancelled)
        cluster.wait_until(lambda: moves_counted(cluster, "failed") == 1)
        cluster.wait_until(lambda: replicas(cluster) == has)
    assert not writers.failed, writers.failed[:3]
    writers.check()


def test_it_leaves_shard_0(company):
    world = company(**SETTINGS, **{"cluster.compare_after_seconds": "2"})
    cluster = world.cluster
    hash_as_release_0_2(cluster)
    cluster.wait_until(lambda: leaders_rest(cluster))
    user = next(u for u in (world.hub.user(f"user{n}") for n in range(1000)) if home(cluster, u)[0] == "0")
    world.keys = {"first": world.hub.key(user, "ADMIN")}
    world.client("first").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    with Writers(world, cluster.nodes) as writers:
        assert move(cluster, user)["shard_id"] != "0"
        time.sleep(0.3)
    assert not writers.failed, writers.failed[:3]
    writers.check()
    assert_alike(cluster)


def test_a_node_that_comes_later_gets_it_once(company):
    """By the logs it would play the old shard's writes over the new one's, or take in a tenant without data."""
    world = everywhere(company, **{"cluster.replication_factor": "4", "cluster.compare_after_seconds": "2"})
    cluster, user, client = world.cluster, world.users["acme"], world.client("acme")
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1], "payload": {"text": "old"}} for n in range(10)]})
    move(cluster, user)
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1], "payload": {"text": "new"}}]})
    late = cluster.add(cluster.token())
    cluster.wait_until(lambda: all(len(nodes) == 4 for nodes in replicas(cluster).values()) and len(cluster.voters()) == 4)
    assert_alike(cluster)
    mine = late.client(headers=bearer(world.keys["acme"]))
    assert [mine.ok("GET", f"/collections/docs/vectors/{n}?consistency=eventual")["payload"]["text"] for n in (0, 1)] == ["old", "new"]


@pytest.mark.full
def test_nothing_is_lost_whoever_dies_meanwhile(company):
    world = everywhere(company, **{"cluster.compare_after_seconds": "2"})
    cluster, user, headers = world.cluster, world.users["acme"], bearer(world.keys["acme"])
    done, taken, rng = threading.Event(), [], random.Random(1)

    def write():
        while not done.is_set():
            taken.append(insist(cluster.nodes, headers, {"id": len(taken), "vector": [len(taken), 1]}))
    writer = threading.Thread(target=write)
    writer.start()
    try:
        for _ in range(12):
            victim = rng.choice([cluster.leader(), cluster.leader_of(user), rng.choice(cluster.nodes)])
            job = begin(cluster, user)
            time.sleep(rng.uniform(0, 0.08))
            victim.kill9()
            ended(cluster, job)
            victim.start()
            cluster.wait_until(lambda: leaders_rest(cluster))
        move(cluster, user)
    finally:
        done.set()
        writer.join()
    assert set(taken) == {200}
    assert_alike(cluster)
    for node in cluster.nodes:
        assert node.client(headers=headers).ok("GET", "/collections/docs?consistency=eventual")["vector_count"] == len(taken)
    assert world.client("acme").ok("GET", "/cluster/usage")["vectors"] == len(taken)


def test_it_stays_while_a_request_does_not_end_or_a_node_is_missing(company):
    world = everywhere(company)
    cluster, user = world.cluster, world.users["acme"]
    first, operator = home(cluster, user), cluster.leader()
    credential = {"WAGGLE_TOKEN": world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]}
    with socket.create_connection(("127.0.0.1", cluster.leader_of(user).port)) as slow:
        body = b'{"points":[{"id":1,"vector":[1,1]}]}'
        slow.sendall(f"PUT /collections/docs/points HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {world.keys['acme']['key']}\r\n"
                     f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body[:5])
        refused = ctl(operator, "move", user, "--to", elsewhere(cluster, user), env=credential)
        assert refused.returncode == 1 and "is still answering a request of the tenant" in refused.stderr, refused
        slow.sendall(body[5:])
        assert slow.recv(100).startswith(b"HTTP/1.1 200")
    assert home(cluster, user)[0] == first[0]
    to = elsewhere(cluster, user)
    moved = ctl(operator, "move", user, "--to", to, env=credential)
    assert (moved.returncode, moved.stdout) == (0, f"node {to} leads the tenant\n"), moved
    away = next(n for n in cluster.nodes[1:] if n is not operator)
    away.kill9()
    cluster.wait_until(lambda: len(cluster.voters()) == 2 and len(cluster.shards()) == 7 and len(set(cluster.shards().values())) == 2)
    cluster.wait_until(lambda: "does not answer" in cluster.any().post(f"/cluster/tenants/{user}/move", {"to": elsewhere(cluster, user)}).text)


def test_one_that_has_moved_is_erased_from_both_logs(company):
    world = company(**SETTINGS)
    cluster, user, mark = world.cluster, world.users["acme"], secrets.token_hex(8)
    cluster.wait_until(lambda: {node for shard, node in cluster.shards().items() if shard != "0"} == {"1", "2", "3"})
    leave(world.client("acme"), mark)
    move(cluster, user)
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True, "delete_backups": True})
    cluster.wait_until(lambda: not [path for node in cluster.nodes for what, path in found(node.data_dir, mark) if what != "vector"])
