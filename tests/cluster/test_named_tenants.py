"""Tenants' names and exports on three nodes."""

import shutil
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from test_disaster_recovery import LOCAL, LocalCluster

TENANTS = "/cluster/tenants"


@pytest.fixture
def make_local(make_node):
    return lambda count, **settings: LocalCluster(make_node, count, LOCAL | settings)


def names(client):
    return {row["tenant_id"]: row["name"] for row in client.ok("GET", TENANTS)["tenants"]}


def operator_key(cluster):
    body = {"name": "backend", "operator": True, "permissions": ["ADMIN"]}
    return cluster.any().ok("POST", "/auth/keys", body)["api_key"]


@pytest.mark.parametrize("replicas", [1, 3])
def test_every_node_knows_a_new_tenant_at_once(make_local, replicas):
    cluster = make_local(3, **{"cluster.replication_factor": replicas})
    cluster.rebalance()
    key = operator_key(cluster)
    clients = [cluster.client(key, node) for node in cluster.nodes]
    for n in range(12):
        tenant = clients[n % 3].ok("POST", TENANTS, {"name": f"t{n}"})["tenant_id"]
        for client in clients:
            assert names(client)[tenant] == client.ok("GET", f"/hub/tenant/{tenant}/stats")["name"] == f"t{n}"
            assert client.get(f"/collections?user_id={tenant}").status == 200
    for client in clients:
        assert client.get("/collections?user_id=99999999-9999-4999-8999-999999999999").code == "TENANT_NOT_FOUND"


def test_a_tenant_is_active_wherever_it_is_led(make_local):
    cluster = make_local(3, **{"cluster.groups": 3})
    cluster.wait_for_balanced_leaders()
    operator = cluster.any()
    for n in range(24):
        tenant = operator.ok("POST", TENANTS, {"name": f"t{n}"})["tenant_id"]
        operator.ok("POST", f"/collections/docs/points?user_id={tenant}", {"points": [{"id": 1, "vector": [1, 0]}]})
        assert operator.ok("GET", f"{TENANTS}/{tenant}")["state"] == "active"
    rows = operator.ok("GET", TENANTS)["tenants"]
    assert {row["state"] for row in rows} == {"active"} and len({row["leader"] for row in rows}) > 1


def test_one_of_many_concurrent_requests_gets_a_name(make_local):
    cluster = make_local(3)
    key = operator_key(cluster)
    others = [cluster.any().ok("POST", TENANTS, {"name": f"t{n}"})["tenant_id"] for n in range(4)]

    def ask(n, method, path, body, headers=None):
        return cluster.client(key, cluster.nodes[n % 3]).request(method, path, body, headers)

    def take(n, name):
        return ask(n, *(("PATCH", f"{TENANTS}/{others[n]}") if n < 4 else ("POST", TENANTS)), {"name": name}).status

    with ThreadPoolExecutor(12) as pool:
        for name in "abcde":
            assert sorted(pool.map(take, range(12), name * 12)) == [200] + [409] * 11
        retries = pool.map(lambda n: ask(n, "POST", TENANTS, {"name": "f"}, {"X-Waggle-Request-Id": "f"}), range(12))
        assert len({answer.json()["tenant_id"] for answer in retries}) == 1
        distinct = pool.map(lambda n: ask(n, "POST", TENANTS, {"name": f"g{n}"}), range(48))
        assert [answer.text for answer in distinct if answer.status != 200] == []


def test_tenants_are_created_while_their_group_loses_its_leader(make_local):
    cluster = make_local(3, **{"cluster.groups": 2})
    cluster.wait_for_balanced_leaders()
    control, other = (cluster.nodes[int(leader) - 1] for _, leader in sorted(cluster.shards().items()))
    key, created, ended = operator_key(cluster), [], threading.Event()

    def create(lane):
        client = cluster.client(key, control)
        while not ended.is_set():
            created.append(client.ok("POST", TENANTS, {"name": f"{lane}-{len(created)}"})["tenant_id"])

    with ThreadPoolExecutor(6) as pool:
        lanes = [pool.submit(create, lane) for lane in range(6)]
        try:
            cluster.wait_until(lambda: len(created) > 20)
            other.kill9()
            before = len(created)
            cluster.wait_until(lambda: len(created) > before + 20 or any(lane.done() for lane in lanes))
        finally:
            ended.set()
    for lane in lanes:
        lane.result()
    assert len(set(created)) == cluster.client(key, control).ok("GET", TENANTS)["total"]


def test_names_and_exports_survive_a_move_a_failover_and_a_restore(make_local):
    cluster = make_local(3)
    key = operator_key(cluster)
    retry = ("POST", TENANTS, {"name": "acme", "limits": {"vector_count": 7}}, {"X-Waggle-Request-Id": "1"})
    acme = cluster.any().request(*retry).json()["tenant_id"]
    idle = cluster.any().ok("POST", TENANTS, {"name": "idle"})["tenant_id"]
    points = [{"id": n, "vector": [1, n], "payload": {"filler": "x" * 500_000}} for n in range(5)]
    cluster.any().ok("POST", f"/collections/docs/points?user_id={acme}", {"points": points})
    body = {"migration_type": "export", "format": "jsonl", "export_path": "nightly"}
    exported = cluster.any().ok("POST", f"/hub/tenant/{acme}/migrate", body)
    writer, route = cluster.leader_of(acme), f"/hub/tenant/{acme}/exports/nightly"
    with open(f"{exported['export_path']}/docs.jsonl") as file:
        expected = file.read()

    code, said = cluster.run("move", "acme", "--to", str((cluster.nodes.index(writer) + 1) % 3 + 1))
    assert code == 0, said
    for node in cluster.nodes:
        assert cluster.client(key, node).get(f"{route}/docs.jsonl").text == expected
    writer.kill9()
    cluster.wait_until(lambda: cluster.client(key).get(f"{route}/docs.jsonl").code == "NOT_READY")
    writer.start()
    cluster.wait_until(lambda: cluster.client(key).delete(route).status == 200)
    cluster.wait_until(lambda: cluster.client(key).get(f"{route}/docs.jsonl").code == "BACKUP_NOT_FOUND")

    backup = cluster.back_up()
    saved = cluster.folder(cluster.keeper_of(backup)) / backup
    cluster.leader().kill9()
    cluster.wait_until(lambda: cluster.client(key).request(*retry).json().get("tenant_id") == acme)
    assert cluster.client(key).post(TENANTS, {"name": "idle"}).status == 409

    new = make_local(1)
    shutil.copytree(saved, new.folder(new.nodes[0]) / backup)
    assert new.restore(backup)["state"] == "completed"
    restored = new.client(key)
    assert names(restored) == {acme: "acme", idle: "idle"}
    assert restored.ok("GET", f"/hub/tenant/{idle}/stats")["name"] == "idle"
    assert restored.ok("GET", f"{TENANTS}/{acme}")["quota"]["vectors"]["limit"] == 7
    assert restored.post(TENANTS, {"name": "idle"}).status == 409
