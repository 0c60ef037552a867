"""Collections over several groups (ADR 0046): how they come to be, and that quotas, usage, isolation, backups and erasure hold for them."""
import contextlib
import os
import pathlib
import random
import secrets
import threading

import pytest

from mock_hub import bearer
from spread_collections import groups_of, make_spread, metric, points_of
from test_erasure import erase, traces
from test_placement import on_two_of_three, replicas
from test_tenant_moves import SETTINGS, assert_alike, leaders_rest, move
from test_tenants_together import FAST, insist
from traces import VECTOR, found

COMPARED = {"cluster.compare_after_seconds": "2"}
ROOMY = {"quotas.defaults.vector_count": "1000000"}


def some(first, count):
    return {"points": [{"id": f"p{n}", "vector": [n, 1], "payload": {"n": n}} for n in range(first, first + count)]}


def annexes(node, world):
    """Directories of a node that are no tenant's own."""
    return {path.name for path in node.data_dir.iterdir() if path.name.count("-") == 4 and any(files for _, _, files in os.walk(path))} - set(world.users.values())


def connections_to(node):
    """Made to any of its ports: those that are open, and those that were a moment ago."""
    own = set()
    for descriptor in pathlib.Path(f"/proc/{node.process.pid}/fd").iterdir():
        with contextlib.suppress(OSError):
            own.add(str(descriptor.readlink()))
    rows = [line.split() for line in pathlib.Path(f"/proc/{node.process.pid}/net/tcp").read_text().splitlines()[1:]]
    ports = {row[1][-4:] for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in own}
    return {frozenset(row[1:3]) for row in rows if ports & {row[1][-4:], row[2][-4:]}}


def told(world, what):
    return world.hub.control("GET", f"/usage/{world.users['acme']}")["totals"].get(what, 0)


def test_each_node_holds_its_share_and_none_when_it_is_deleted(company):
    world = on_two_of_three(company, **FAST, **COMPARED)
    cluster, client = world.cluster, world.client("acme")
    groups = make_spread(cluster, client, "large", 3)
    assert sorted(groups) == ["1", "2", "3"]
    marks = [f"mark-{secrets.token_hex(8)}" for _ in range(60)]
    # The tenant's own group remembers the ids of a request with a request id, which forwarding adds too.
    points = [{"id": n, "vector": [1, 1], "payload": {"mark": mark}} for n, mark in enumerate(marks)]
    assert client.post("/collections/large/points?write_concern=all", {"points": points}, headers={"X-Waggle-Request-Id": "marks"}).status == 200
    files = [b"".join(path.read_bytes() for path in (node.data_dir / "_node" / "kv").glob("*.log")) for node in cluster.nodes]
    assert {sum(mark.encode() in data for data in files) for mark in marks} == {2}
    assert all(any(mark.encode() not in data for mark in marks) for data in files)
    assert cluster.any().ok("GET", "/cluster/tenants")["total"] == len(world.users)
    cluster.wait_until(lambda: {node.client(headers=cluster.headers).get("/metrics").text.count("\nvectorizer_vectors_total 60\n") for node in cluster.nodes} == {1})
    client.seal("large")
    assert any(annexes(node, world) for node in cluster.nodes)
    assert_alike(cluster)
    client.ok("DELETE", "/collections/large?purge=true")
    cluster.wait_until(lambda: not any(annexes(node, world) for node in cluster.nodes))
    make_spread(cluster, client, "large", 3)
    assert not points_of(client, "large") and replicas(cluster).keys() == set(groups)


@pytest.mark.full
def test_one_that_grows_is_spread_and_nobody_notices(company):
    world = company(**SETTINGS, **COMPARED, **ROOMY, **{"limits.shard_split_points": "6000"})
    cluster, client = world.cluster, world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})
    for first in range(0, 5900, 100):
        client.ok("POST", "/collections/docs/points", some(first, 100))
    truth, old_version = points_of(client), client.ok("GET", "/collections/docs/vectors/p5899")["version"]
    done, wrong, counts = threading.Event(), [], [0, 0, 0]

    def work(lane):
        """Each has its own points, and reads what it wrote."""
        mine, rng = cluster.nodes[lane].client(headers=bearer(world.keys["acme"])), random.Random(lane)
        while not done.is_set() and not wrong:
            n = 3 * rng.randrange(1900 if rng.random() < 0.5 else 9000) + lane
            id, value = f"p{n}", ([n, 1], {"n": rng.randrange(1000)})
            if id in truth and rng.random() < 0.2:
                answers, value = [mine.delete(f"/collections/docs/vectors/{id}")], None
                del truth[id]
            else:
                answers = [mine.post("/collections/docs/points", {"points": [{"id": id, "vector": value[0], "payload": value[1]}]})]
                counts[lane] += id not in truth
                truth[id] = value
            answers += [mine.post("/collections/docs/search", {"vector": [n, 1], "limit": 1, "params": {"exact": True}}), mine.get(f"/collections/docs/vectors/{id}")]
            if [a.status for a in answers] != [200, 200, 200 if value else 404] or (answers[1].json()["results"][0]["id"] == id) != bool(value) or (
                    value and answers[2].json()["payload"] != value[1]):
                wrong.append((id, answers))
    workers = [threading.Thread(target=work, args=(lane,), daemon=True) for lane in range(3)]
    for worker in workers:
        worker.start()
    cluster.wait_until(lambda: wrong or groups_of(client))
    cluster.wait_until(lambda before=sum(counts): wrong or sum(counts) > before + 50)
    done.set()
    for worker in workers:
        worker.join()
    assert not wrong, wrong[0]
    assert sorted(groups_of(client)) == list("123456") and points_of(client) == truth
    assert client.ok("GET", "/cluster/usage")["vectors"] == len(truth)
    assert min(v["version"] for v in client.ok("GET", "/collections/docs/vectors?limit=1000")["vectors"]) > old_version
    assert metric(cluster, 'waggle_collections_spread_total{result="completed"}') == 1
    assert_alike(cluster)
    for node in cluster.nodes:
        node.kill9()
    for node in cluster.nodes:
        node.spawn()
    for node in cluster.nodes:
        node.wait_ready()
    assert points_of(world.client("acme")) == truth
    cluster.wait_until(lambda: told(world, "vectors_inserted") >= 5900 + sum(counts))
    assert told(world, "vectors_inserted") == 5900 + sum(counts)  # the copying is nobody's usage


@pytest.mark.full
def test_a_leader_that_dies_while_it_spreads_one_loses_nothing(company):
    world = company(**SETTINGS, **COMPARED, **ROOMY, **{"limits.shard_split_points": "30000"})
    cluster, names = world.cluster, []
    calls = 'waggle_shard_calls_total{result="remote"}'

    def is_cut_short():
        """It may be done before it is killed."""
        name, leader = f"docs{len(names)}", cluster.leader_of(world.users["acme"])
        names.append(name)
        client = next(node for node in cluster.nodes if node is not leader).client(headers=bearer(world.keys["acme"]))
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
        for first in range(0, 30000, 1000):
            client.ok("POST", f"/collections/{name}/points", some(first, 1000))
        before = metric(cluster, calls)
        client.ok("POST", f"/collections/{name}/points", some(30000, 1))
        cluster.wait_until(lambda: metric(cluster, calls) > before + 8)
        leader.kill9()
        cut_short = not groups_of(client, name)
        cluster.wait_until(lambda: groups_of(client, name))
        leader.start()
        assert len(points_of(client, name)) == client.ok("GET", "/cluster/usage")["vectors"] == 30001
        client.seal(name)
        client.ok("DELETE", f"/collections/{name}?purge=true")
        return cut_short
    cluster.wait_until(is_cut_short, 300)
    cluster.wait_until(lambda: not any(annexes(node, world) for node in cluster.nodes))
    assert_alike(cluster)


@pytest.mark.full
def test_quotas_and_usage_are_exact_while_nodes_die(company):
    quota, writers, each = 300, 8, 60
    world = company(**SETTINGS, **{"quotas.defaults.vector_count": str(quota)})
    cluster, headers, taken = world.cluster, bearer(world.keys["acme"]), []
    make_spread(cluster, world.client("acme"), shards=6)
    world.client("acme").ok("POST", "/collections", {"name": "small", "dimension": 2})

    def write(writer):
        nodes = cluster.nodes[writer % 3:] + cluster.nodes[:writer % 3]
        taken.extend(insist(nodes, headers, {"id": f"{writer}-{i}", "vector": [i, 1]}) for i in range(each))
    threads = [threading.Thread(target=write, args=(n,), daemon=True) for n in range(writers)]
    for thread in threads:
        thread.start()
    for victim in (lambda: cluster.leader_of(world.users["acme"]), lambda: random.choice(cluster.nodes)):
        cluster.wait_until(lambda before=len(taken): len(taken) > before + quota // 4 or len(taken) == writers * each)
        node = victim()
        node.kill9()
        node.start()
    for thread in threads:
        thread.join()
    client = world.client("acme")
    assert len(taken) == writers * each and sum(status < 300 for status in taken) == quota == len(points_of(client))
    assert client.ok("GET", "/cluster/usage")["vectors"] == quota
    # Room that one shard has got back is another collection's to the last point.
    gone = list(points_of(client))[:40]
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": gone})
    refused = client.post("/collections/small/points", some(0, 41))
    assert refused.code == "QUOTA_EXCEEDED" and refused.json()["details"]["remaining"] == 40, refused
    client.ok("POST", "/collections/small/points", some(0, 40))
    assert client.post("/collections/docs/points", some(0, 1)).code == "QUOTA_EXCEEDED"
    kept = next(iter(points_of(client)))
    client.ok("POST", "/collections/docs/points", {"points": [{"id": kept, "vector": [7, 7]}]})
    assert metric(cluster, 'waggle_quota_leases_total{event="recalled"}') > 0
    cluster.wait_until(lambda: told(world, "vectors_inserted") >= quota + 40)
    for node in cluster.nodes:
        assert node.stop() == 0
    assert (told(world, "vectors_inserted"), told(world, "vectors_deleted")) == (quota + 40, 40)


def test_a_limit_that_comes_down_holds_for_what_was_promised(company):
    world = company(**SETTINGS, **ROOMY)
    client = world.client("acme")
    make_spread(world.cluster, client)
    client.ok("POST", "/collections/docs/points", some(0, 50))
    world.service().ok("PUT", f"/hub/tenant/{world.users['acme']}/quota", {"limits": {"vector_count": 55}})
    assert [client.post("/collections/docs/points", some(n, 1)).status for n in range(50, 60)] == [200] * 5 + [429] * 5


def test_a_parent_is_one_document_in_however_many_shards(company):
    world = company(**SETTINGS, **ROOMY)
    client = world.client("acme")
    make_spread(world.cluster, client, shards=2)
    children = [f"a{n}" for n in range(20)]
    client.ok("POST", "/collections/docs/points", {"points": [{"id": id, "vector": [1, 2], "payload": {"parent_id": id[0]}} for id in [*children, "b#0", "b#1"]]})
    assert client.ok("GET", "/collections/docs")["document_count"] == 2
    for id in children:
        assert [one["document_count"] for one in client.ok("GET", "/collections")["collections"]] == [2]
        client.ok("DELETE", f"/collections/docs/vectors/{id}")
    assert client.ok("GET", "/collections/docs")["document_count"] == 1


def test_a_write_that_some_shards_refuse_says_so(company):
    world = company(**SETTINGS, **ROOMY)
    client, once = world.client("acme"), {"X-Waggle-Request-Id": "once"}
    make_spread(world.cluster, client, shards=6)
    client.ok("POST", "/collections/docs/points", some(0, 50))
    quota = f"/hub/tenant/{world.users['acme']}/quota"
    world.service().ok("PUT", quota, {"limits": {"vector_count": 50}})
    batch = {"points": [{"id": f"p{n}", "vector": [7, 7]} for n in range(51)]}
    refused = client.post("/collections/docs/points", batch, headers=once)
    assert refused.code == "QUOTA_EXCEEDED" and refused.json()["details"]["limit"] == 50 and "other shards are written" in refused.json()["message"], refused
    assert 0 < sum(vector == [7, 7] for vector, _ in points_of(client).values()) < 50
    world.service().ok("PUT", quota, {"limits": {"vector_count": 51}})
    assert client.post("/collections/docs/points", batch, headers=once).status == 200
    assert [vector for vector, _ in points_of(client).values()] == [[7, 7]] * 51


def test_a_repeated_request_gets_its_first_answer_when_it_was_spread_between(company):
    world = company(**SETTINGS, **ROOMY, **{"limits.shard_split_points": "1000"})
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def insert(key):
        batch = {"collection": "docs", "vectors": [{"id": f"{key}{n}", "embedding": [n, 1]} for n in range(20)]}
        answer = client.post("/insert_vectors", batch, headers={"X-Waggle-Request-Id": key}).json()
        assert answer["inserted"] == 20
        return answer["results"]
    before = insert("before")
    client.ok("POST", "/collections/docs/points", some(0, 1000))
    world.cluster.wait_until(lambda: groups_of(client))
    assert insert("before") == before and insert("after") == insert("after")
    assert len(points_of(client)) == 1040


def test_a_repeated_move_deletes_no_point_that_it_has_not_moved(company):
    world = company(**SETTINGS, **ROOMY)
    client, once = world.client("acme"), {"X-Waggle-Request-Id": "once"}
    make_spread(world.cluster, client)
    client.ok("POST", "/collections", {"name": "small", "dimension": 2})
    client.ok("POST", "/collections/small/points", some(0, 5))
    wish = {"destination": "docs", "ids": ["p1", "p2"]}
    assert client.post("/collections/small/vectors/move", wish, headers=once).json()["moved"] == 2
    client.ok("POST", "/collections/small/points", {"points": [{"id": "p1", "vector": [9, 9]}]})
    again = client.post("/collections/small/vectors/move", wish, headers=once).json()
    assert [row["status"] for row in again["results"]] == ["dst_insert_failed", "ok"]
    assert points_of(client, "small")["p1"][0] == [9, 9] and points_of(client)["p1"][0] == [1, 1]


@pytest.mark.full
def test_searches_over_many_shards_keep_their_connections(company):
    world = company(**SETTINGS, **ROOMY)
    cluster, client = world.cluster, world.client("acme")
    make_spread(cluster, client, shards=64)
    client.ok("POST", "/collections/docs/points", some(0, 200))
    cluster.wait_until(lambda: leaders_rest(cluster))
    calls = 'waggle_shard_calls_total{result="remote"}'
    called, connected = metric(cluster, calls), set().union(*map(connections_to, cluster.nodes))
    for _ in range(100):
        client.ok("POST", "/collections/docs/search", {"vector": [1, 1]})
    assert len(set().union(*map(connections_to, cluster.nodes)) - connected) < 100
    assert metric(cluster, calls) > called + 3000


def test_nodes_that_stand_still_or_die(company):
    world = company(**SETTINGS)
    cluster, headers = world.cluster, bearer(world.keys["acme"])
    make_spread(cluster, world.client("acme"), shards=6)
    cluster.wait_until(lambda: leaders_rest(cluster))
    home = cluster.leader_of(world.users["acme"])
    client, others = home.client(headers=headers), [node for node in cluster.nodes if node is not home]
    client.ok("POST", "/collections/docs/points", some(0, 100))
    others[0].freeze()
    try:
        client.ok("POST", "/collections/docs/points", some(100, 100))
        assert len(client.ok("POST", "/collections/docs/search", {"vector": [1, 1], "limit": 500})["results"]) == 200
    finally:
        others[0].thaw()
    client.ok("POST", "/collections/docs/points?write_concern=3", some(200, 100))
    for node in cluster.nodes:
        mine = node.client(headers=headers)
        cluster.wait_until(lambda mine=mine: len(points_of(mine, consistency="eventual")) == 300)
    for node in others:
        node.kill9()
    old = client.post("/collections/docs/search?consistency=eventual", {"vector": [1, 1], "limit": 500})
    assert len(old.json()["results"]) == 300 and "X-Waggle-Staleness-Ms" in old.headers
    soon = {"X-Request-Timeout-Ms": "1500"}
    assert client.post("/collections/docs/points", some(300, 100), headers=soon).status in (503, 504)
    assert client.post("/collections/docs/search", {"vector": [1, 1]}, headers=soon).status in (503, 504)
    for node in others:
        node.start()
    # Whatever of that write has happened is counted.
    cluster.wait_until(lambda: client.get("/collections/docs").status == 200 and client.ok("GET", "/cluster/usage")["vectors"] == len(points_of(client)))


def test_its_tenant_moves(company):
    world = company(**SETTINGS, **COMPARED)
    cluster, client = world.cluster, world.client("acme")
    cluster.wait_until(lambda: leaders_rest(cluster))
    make_spread(cluster, client)
    for round in range(3):
        client.ok("POST", "/collections/docs/points", some(100 * round, 100))
        move(cluster, world.users["acme"])
    assert len(points_of(client)) == client.ok("GET", "/cluster/usage")["vectors"] == 300
    assert_alike(cluster)


def test_nobody_can_be_an_annex(company):
    world = company(**SETTINGS)
    cluster = world.cluster
    for name in world.keys:
        make_spread(cluster, world.client(name))
        world.client(name).ok("POST", "/collections/docs/points", {"points": [{"id": f"{name}{n}", "vector": [1, n]} for n in range(40)]})
        world.client(name).seal("docs")
    for name in world.keys:
        hits = world.client(name).ok("POST", "/collections/docs/search", {"vector": [1, 1], "limit": 100})["results"]
        assert {hit["id"] for hit in hits} == {f"{name}{n}" for n in range(40)}
    hidden = set().union(*(annexes(node, world) for node in cluster.nodes))
    assert len(hidden) == 8
    pages = [cluster.any().get(path).text for path in ("/cluster/tenants", "/metrics")]
    for annex in hidden:
        for answer in (world.service(annex).get("/collections"), world.service().get(f"/collections?user_id={annex}"), world.service().get(f"/hub/tenant/{annex}/stats"),
                       world.service().post("/hub/tenant/cleanup", {"tenant_id": annex, "confirm": True}),
                       world.service().request("PATCH", f"/collections/user_{world.users['acme']}:docs", {"owner_id": annex}),
                       world.service().request("PATCH", f"/collections/user_{annex}:0000000000000002", {"owner_id": world.users["acme"]})):
            assert answer.code in ("INVALID_USER_ID", "TENANT_REQUIRED"), answer
        assert not any(annex in page for page in pages)


@pytest.mark.full
def test_backups_have_all_of_it(company):
    world = on_two_of_three(company, **FAST, **ROOMY)
    cluster, client = world.cluster, world.client("acme")
    make_spread(cluster, client, "large", dimension=64)
    wide = lambda first, count, value: {"points": [{"id": n, "vector": [value, n] * 32} for n in range(first, first + count)]}  # noqa: E731
    for first in range(0, 6000, 1000):
        client.ok("POST", "/collections/large/points", wide(first, 1000, 1))
    make = lambda **more: client.ok("POST", "/hub/backups", {"name": "one", **more})["backup"]  # noqa: E731
    saved = [(make(), points_of(client, "large")), (make(format="native"), points_of(client, "large"))]
    client.ok("POST", "/collections/large/points", wide(5900, 200, 2))
    client.ok("POST", "/batch_delete", {"collection": "large", "ids": list(range(50))})
    now = points_of(client, "large")
    saved.append((make(mode="incremental"), now))
    assert saved[2][0]["size_bytes"] < saved[1][0]["size_bytes"] / 5
    for backup, truth in saved:
        assert client.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"], "overwrite": True})["success"]
        cluster.wait_until(lambda: groups_of(client, "large"))
        assert points_of(client, "large") == truth
    assert client.ok("GET", "/cluster/usage")["vectors"] == len(now)


def test_another_tenant_gets_it(company):
    world = company(**SETTINGS)
    cluster, acme, birch = world.cluster, world.client("acme"), world.client("birch")
    for name in ("given", "copied"):
        make_spread(cluster, acme, name)
        acme.ok("POST", f"/collections/{name}/points", some(0, 300))
    truth = points_of(acme, "given")
    world.service().ok("PATCH", f"/collections/user_{world.users['acme']}:given", {"owner_id": world.users["birch"]})
    begun = world.service().post(f"/hub/tenant/{world.users['acme']}/migrate", {"migration_type": "transfer_ownership", "target_tenant_id": world.users["birch"]})
    assert begun.status < 300, begun
    cluster.wait_until(lambda: not acme.ok("GET", "/collections")["collections"])
    for name in ("given", "copied"):
        cluster.wait_until(lambda name=name: groups_of(birch, name))
        assert points_of(birch, name) == truth
    assert (acme.ok("GET", "/cluster/usage")["vectors"], birch.ok("GET", "/cluster/usage")["vectors"]) == (0, 600)


def test_an_erased_tenant_leaves_the_other_groups_too(company):
    world = company(**SETTINGS)
    cluster, client, mark = world.cluster, world.client("acme"), secrets.token_hex(8)
    for name in ("deleted_before", "docs"):
        make_spread(cluster, client, name, 3, dimension=4)
        client.ok("POST", f"/collections/{name}/points", {"points": [{"id": f"id-{mark}-{n}", "vector": VECTOR, "payload": {"note": f"payload-{mark}"}} for n in range(50)]})
        client.seal(name)
    client.ok("DELETE", "/collections/deleted_before")
    assert all(found(node.data_dir, mark) for node in cluster.nodes)
    erase(world)
    cluster.wait_until(lambda: not traces(world, mark))
    make_spread(cluster, client, "docs", 6)
    client.ok("POST", "/collections/docs/points", some(0, 30))
    assert len(points_of(client)) == client.ok("GET", "/cluster/usage")["vectors"] == 30
