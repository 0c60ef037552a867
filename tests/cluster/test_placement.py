"""Each shard is on some of the nodes, and any node answers for all of them. Shards move, and nobody notices."""
import json
import subprocess
import threading
import time
import uuid

import pytest

from client import Disconnected
from mock_hub import bearer
from node import built
from test_shards import spread

SHARDS = "4"
DATA_SHARDS = {"1", "2", "3"}  # shard 0 is on every node


def replicas(cluster):
    """{shard: numbers of the nodes that have it}, without shard 0."""
    found = {}
    for line in cluster.any().ok("GET", "/cluster/shard-distribution")["shard_to_node"]:
        found.setdefault(line["shard_id"], set()).add(line["node_id"])
    found.pop("0")
    return found


def is_even(cluster):
    has = replicas(cluster)
    counts = [sum(str(n) in nodes for nodes in has.values()) for n in range(1, len(cluster.nodes) + 1)]
    return set(has) == DATA_SHARDS and max(counts) - min(counts) <= 1


def on_two_of_three(company, **settings):
    """Three nodes, two replicas each, shared out; a collection of each tenant."""
    world = company(**{"cluster.groups": SHARDS, "cluster.replication_factor": "2", **settings})
    cluster = world.cluster
    operator = cluster.any()
    assert replicas(cluster) == {shard: {"1", "2"} for shard in DATA_SHARDS}
    plan = operator.ok("POST", "/cluster/rebalance", {"dry_run": True})
    assert plan["shards_to_move"] == len(plan["moves"]) == 2 and {m["to"] for m in plan["moves"]} == {"3"}, plan
    assert operator.ok("POST", "/cluster/rebalance")["status"] == "running"
    cluster.wait_until(lambda: operator.ok("GET", "/cluster/rebalance/status")["status"] == "completed")
    assert is_even(cluster)
    # Who leads group 0 has seen it end; another node hears of that a moment later.
    cluster.wait_until(lambda: all(len(nodes) == 2 for nodes in replicas(cluster).values()))
    spread(world, 6)
    for name in world.keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
    return world


class Writers:
    """One for each tenant: a point after the other, through one node after the other; what is refused is kept."""

    def __init__(self, world, nodes):
        self.world, self.nodes, self.done = world, nodes, threading.Event()
        self.acked, self.failed, self.gap = {name: 0 for name in world.keys}, [], 0.0
        self.threads = [threading.Thread(target=self.write, args=(name,), daemon=True) for name in world.keys]

    def write(self, name):
        mine = [node.client(headers=bearer(self.world.keys[name])) for node in self.nodes]
        last = time.monotonic()
        while not self.done.is_set():
            n = self.acked[name] + 1
            answer = mine[n % len(mine)].post("/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]}]})
            if answer.status != 200:
                self.failed.append((name, answer))
                continue
            self.gap, last = max(self.gap, time.monotonic() - last), time.monotonic()
            self.acked[name] = n

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.done.set()
        for thread in self.threads:
            thread.join(60)

    def check(self):
        """Every node shows all that was acknowledged."""
        for node in self.nodes:
            for name, count in self.acked.items():
                mine = node.client(headers=bearer(self.world.keys[name]))
                assert mine.ok("GET", "/collections/docs")["vector_count"] == count > 0, name
                for consistency in ("eventual", "bounded:60000"):
                    self.world.cluster.wait_until(
                        lambda m=mine, c=count, how=consistency: m.ok("GET", f"/collections/docs?consistency={how}")["vector_count"] == c)


def test_any_node_answers_for_data_that_it_does_not_have(company):
    world = on_two_of_three(company)
    cluster = world.cluster
    with Writers(world, cluster.nodes) as writers:
        time.sleep(1)
    assert not writers.failed
    writers.check()
    sizes = {name: writers.acked[name] for name in world.users}
    for node in cluster.nodes:
        operator = node.client(headers=cluster.headers)
        listed = {t["tenant_id"]: t["vectors"] for t in operator.ok("GET", "/cluster/tenants")["tenants"]}
        assert listed == {world.users[name]: count for name, count in sizes.items()}
        first = operator.ok("GET", "/cluster/tenants?limit=3")
        rest = operator.ok("GET", f"/cluster/tenants?cursor={first['next_cursor']}")["tenants"]
        assert len(first["tenants"]) == 3 and [t["tenant_id"] for t in first["tenants"] + rest] == sorted(listed)
        assert operator.ok("GET", "/cluster/health")["tenant_count"] == len(listed)
        for name, user in world.users.items():
            shown = operator.ok("GET", f"/hub/tenant/{user}/stats")
            assert (shown["total_vectors"], len(shown["replicas"])) == (sizes[name], 3 if "0" in cluster.shards(user) else 2)
    # A tenant is erased through a node that never had it.
    name, user = next((name, user) for name, user in world.users.items() if "0" not in cluster.shards(user))
    away = next(n for i, n in enumerate(cluster.nodes, 1) if str(i) not in replicas(cluster)[next(iter(cluster.shards(user)))])
    receipt = away.client(headers=cluster.headers).ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True})
    assert receipt["vectors_deleted"] == sizes[name]


@pytest.mark.full
def test_a_shard_moves_and_nobody_notices(company):
    world = on_two_of_three(company)
    cluster, operator = world.cluster, world.cluster.any()
    user = next(user for user in world.users.values() if "0" not in cluster.shards(user))
    shard = next(iter(cluster.shards(user)))

    def move(to):
        begun = operator.post(f"/cluster/tenants/{user}/move", {"to": to, "with_shard": True})
        assert begun.status == 202, begun
        job = begun.json()["job_id"]
        cluster.wait_until(lambda: operator.ok("GET", f"/cluster/migrations/{job}")["state"] == "completed")
        assert cluster.shards(user) == {shard: to} and len(replicas(cluster)[shard]) == 2

    with Writers(world, cluster.nodes) as writers:
        for _ in range(2):  # there and back: what was deleted comes again
            for to in sorted({"1", "2", "3"} - replicas(cluster)[shard]) + ["1", "2", "3"]:
                move(to)
                time.sleep(0.3)
    assert not writers.failed, writers.failed[:3]
    writers.check()
    cluster.wait_until(lambda: any("its data is deleted here" in e["message"] for n in cluster.nodes for e in n.log_events()))
    assert [m["shard_id"] for m in operator.ok("GET", "/cluster/migrations")["migrations"] if m["state"] == "running"] == []
    assert operator.delete(f"/cluster/migrations/shard-{shard}").code == "CONFLICT"  # it is done
    assert operator.get("/cluster/migrations/shard-77").code == "JOB_NOT_FOUND"
    assert operator.post(f"/cluster/tenants/{user}/move", {"to": "9", "with_shard": True}).code == "NODE_NOT_FOUND"
    assert operator.post("/cluster/tenants/nobody/move", {"to": "1"}).code == "INVALID_USER_ID"


def test_a_drained_node_has_nothing_that_others_lack(company):
    world = on_two_of_three(company)
    cluster, operator = world.cluster, world.cluster.any()
    third = cluster.nodes[2]
    with Writers(world, cluster.nodes[:2]) as writers:
        told = []
        cluster.wait_until(lambda: told.append(operator.ok("POST", "/cluster/nodes/3/drain")) or told[-1]["status"] == "removable")
        assert replicas(cluster) == {shard: {"1", "2"} for shard in DATA_SHARDS}
        operator.ok("DELETE", "/cluster/nodes/3")
        third.kill9()
        time.sleep(0.5)
    assert not writers.failed, writers.failed[:3]
    assert any(t["shards_to_move"] > 0 for t in told)
    writers.check()
    cluster.nodes.pop()
    # Nobody else has a copy of shard 0 and of the others now but these two; one of them is the last but one.
    cluster.nodes[1].kill9()
    cluster.wait_until(lambda: operator.delete("/cluster/nodes/1").code in ("CONFLICT", "NO_QUORUM"))


def test_what_a_dead_node_had_is_rebuilt_elsewhere(company):
    world = company(**{"cluster.groups": SHARDS, "cluster.replace_after_seconds": "2"})
    cluster = world.cluster
    cluster.add(cluster.token())
    cluster.wait_until(lambda: len(cluster.voters()) == 4)
    assert replicas(cluster) == {shard: {"1", "2", "3"} for shard in DATA_SHARDS}
    spread(world, 4)
    for name in world.keys:
        world.client(name).ok("POST", "/collections", {"name": "docs", "dimension": 2})
        world.client(name).ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]} for n in range(50)]})
    dead = cluster.nodes[1]
    dead.kill9()
    cluster.wait_until(lambda: replicas(cluster) == {shard: {"1", "3", "4"} for shard in DATA_SHARDS})

    def all_there(nodes):
        for node in nodes:
            for name in world.keys:
                mine = node.client(headers=bearer(world.keys[name]))
                cluster.wait_until(lambda m=mine: m.get("/collections/docs?consistency=eventual").json().get("vector_count") == 50)
                assert mine.ok("GET", "/collections/docs")["vector_count"] == 50
    all_there(cluster.alive())
    dead.start()  # the others have all that it had
    cluster.wait_until(lambda: sum("its data is deleted here" in e["message"] for e in dead.log_events()) == len(DATA_SHARDS))
    all_there(cluster.nodes)
    assert replicas(cluster) == {shard: {"1", "3", "4"} for shard in DATA_SHARDS}


def test_usage_and_quotas_are_exact_while_shards_move(company):
    quota = 300
    world = on_two_of_three(company, **{"quotas.defaults.vector_count": str(quota), "hub.usage_report_interval": "10",
                                        **{f"rate_limiting.default_requests_per_{t}": "1000000" for t in ("minute", "hour", "day")}})
    cluster, operator = world.cluster, world.cluster.any()
    user = next(user for user in world.users.values() if "0" not in cluster.shards(user))
    key = next(world.keys[name] for name, one in world.users.items() if one == user)
    taken, done = [], threading.Event()

    def write(writer):
        n = 0
        while not done.is_set() or len(taken) < quota:
            n += 1
            point, request = {"id": f"{writer}-{n}", "vector": [n, 1]}, {"X-Waggle-Request-Id": str(uuid.uuid4())}
            try:
                answer = cluster.nodes[n % 3].client(headers=bearer(key)).post("/collections/docs/points", {"points": [point]}, headers=request)
            except Disconnected:
                raise AssertionError("a node is gone")
            if answer.status != 200:
                assert answer.code == "QUOTA_EXCEEDED", answer
                return
            taken.append(point["id"])

    writers = [threading.Thread(target=write, args=(i,)) for i in range(4)]
    for t in writers:
        t.start()
    for to in ("1", "2", "3", "1"):
        job = operator.post(f"/cluster/tenants/{user}/move", {"to": to, "with_shard": True}).json()["job_id"]
        cluster.wait_until(lambda j=job: operator.ok("GET", f"/cluster/migrations/{j}")["state"] == "completed")
    done.set()
    for t in writers:
        t.join(60)
    assert len(taken) == quota
    told = lambda: world.hub.control("GET", f"/usage/{user}")["totals"].get("vectors_inserted", 0)  # noqa: E731
    cluster.wait_until(lambda: told() >= quota)
    for node in cluster.nodes:
        assert node.stop() == 0
    assert told() == quota


def ctl(node, *arguments, **more):
    return subprocess.run([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{node.port}", *map(str, arguments)],
                          capture_output=True, text=True, timeout=120, stdin=subprocess.DEVNULL, check=False, **more)


def test_the_operators_commands(make_cluster):
    cluster = make_cluster(3, **{"cluster.groups": SHARDS, "cluster.replication_factor": "2"})
    one = cluster.nodes[0]
    plan = ctl(one, "--dry-run", "rebalance")
    assert plan.stdout.split()[:3] == ["SHARD", "FROM", "TO"] and len(plan.stdout.splitlines()) == 3, plan
    assert ctl(one, "rebalance", "--status").stdout == "idle\n"
    assert ctl(one, "rebalance", "--pause").returncode == 6
    shared = ctl(one, "rebalance")
    assert shared.stdout == "replicas are distributed evenly\n", shared
    assert is_even(cluster)
    assert ctl(one, "move", uuid.uuid4(), "--to", 2).returncode == 5
    moved = ctl(one, "move", uuid.uuid4(), "--to", 2, "--with-shard")
    assert moved.returncode == 0 and "node 2 leads" in moved.stdout, moved
    drained = ctl(one, "--output", "json", "drain", 3)
    assert json.loads(drained.stdout)["status"] == "removable", drained
    assert replicas(cluster) == {shard: {"1", "2"} for shard in DATA_SHARDS}
    assert ctl(one, "drain", 3, "--undo").returncode == 0
    assert "3, led by" in ctl(one, "status").stdout
    watching = subprocess.Popen([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{one.port}", "status", "--watch", "1"],
                                stdout=subprocess.PIPE, text=True)
    shown = [watching.stdout.readline() for _ in range(30)]
    watching.kill()
    watching.communicate()
    assert sum("health" in line for line in shown) >= 2
    assert one.client().post("/cluster/nodes", {"id": "9", "address": "x", "grpc_port": 1}).code == "CONFLICT"
    assert one.client().post("/cluster/rebalance", {"pause": True, "resume": True}).code == "VALIDATION_ERROR"


def test_a_cluster_is_founded_and_joined_before_its_nodes_start(make_cluster):
    cluster = make_cluster(1)
    joining = cluster.add(start=False)
    token = joining.directory / "token"
    token.write_text(cluster.token())
    arguments = ("join", "--peer", cluster.addresses[0], "--data-dir", joining.data_dir, "--listen", cluster.addresses[1], "--join-token-file", token)
    assert ctl(cluster.nodes[0], *arguments).returncode == 2  # others can read it
    token.chmod(0o600)
    joined = ctl(cluster.nodes[0], *arguments)
    assert joined.returncode == 0 and "node 2 of a cluster" in joined.stdout, joined
    assert ctl(cluster.nodes[0], *arguments).returncode == 6
    joining.start()
    cluster.wait_until(lambda: len(cluster.voters()) == 2)
    founder = cluster.add(start=False)
    cluster.nodes.pop()
    made = ctl(cluster.nodes[0], "--output", "json", "init", "--data-dir", founder.data_dir, "--listen", cluster.addresses[2])
    assert json.loads(made.stdout)["node"] == 1, made
    assert founder.start().client().ok("GET", "/cluster/role")["role"] == "leader"


def test_one_node_of_several_goes_on_alone_with_what_it_has(make_cluster):
    cluster = make_cluster(3, **{"cluster.groups": SHARDS, "cluster.replication_factor": "2"})
    assert ctl(cluster.nodes[0], "rebalance").returncode == 0
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    left, lacks = cluster.nodes[0], [shard for shard, nodes in replicas(cluster).items() if "1" not in nodes]
    assert len(lacks) == 1
    # The map is ahead of the disk. Killed before this, the node has a replica that lags, and `recover` says where its log ends.
    cluster.wait_until(lambda: any("its data is deleted here" in e["message"] for e in left.log_events()))
    for node in cluster.nodes:
        node.kill9()
    looked = ctl(left, "--dry-run", "recover", "--data-dir", left.data_dir)
    assert f"no replica of these replication groups, whose tenants' data will be lost: {lacks[0]}." in looked.stderr, looked
    assert ctl(left, "--yes", "recover", "--data-dir", left.data_dir).returncode == 0
    cluster.nodes = [left]
    left.start().client().ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    cluster.wait_until(lambda: replicas(cluster) == {shard: {"1"} for shard in DATA_SHARDS} and len(cluster.shards()) == int(SHARDS))


def test_removing_a_node_leaves_a_majority_that_answers(make_cluster):
    cluster = make_cluster(3, **{"cluster.groups": SHARDS})
    cluster.any().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    leader = cluster.leader()
    here, away = [n for n in cluster.nodes if n is not leader]
    numbers = {n: n.client().ok("GET", "/cluster/role")["node_id"] for n in (here, away)}
    away.kill9()
    refused = leader.client().delete(f"/cluster/nodes/{numbers[here]}")
    assert refused.status == 503, refused  # the one that is left with the leader does not answer
    leader.client().ok("POST", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 1]}]})
    leader.client().ok("POST", f"/cluster/nodes/{numbers[here]}/undrain")
    # 503 says to ask again, until those that stay are known to have all of its shards.
    cluster.wait_until(lambda: leader.client().delete(f"/cluster/nodes/{numbers[away]}").status == 200)
    leader.client().ok("POST", "/collections/docs/points", {"points": [{"id": 2, "vector": [1, 1]}]})


def test_a_copy_for_a_tenant_on_other_nodes_says_what_to_do(company):
    world = on_two_of_three(company)
    cluster, has = world.cluster, replicas(world.cluster)
    home = {name: next(iter(cluster.shards(user))) for name, user in world.users.items()}
    lead = cluster.shards()
    pairs = ((a, b) for a in home for b in home if home[b] != "0" and home[a] != "0" and lead[home[a]] not in has[home[b]])
    giver, taker = next(pairs)
    world.client(taker).ok("DELETE", "/collections/docs")
    operator, wish = cluster.any(), {"migration_type": "clone", "target_tenant_id": world.users[taker]}
    refused = operator.post(f"/hub/tenant/{world.users[giver]}/migrate", wish)
    assert refused.code == "CONFLICT" and "`wagglectl move " in refused.text, refused
    tenant, to = refused.error["message"].split("`wagglectl move ")[1].split("`")[0].split(" --to ")
    operator.post(f"/cluster/tenants/{tenant}/move", {"to": to})
    cluster.wait_until(lambda: operator.post(f"/hub/tenant/{world.users[giver]}/migrate", wish).status == 200)
    assert [c["name"] for c in world.client(taker).ok("GET", "/collections")["collections"]] == ["docs"]
