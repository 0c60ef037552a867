"""Backups of the whole cluster, where tenants are damaged, erased, or have things that go on by themselves."""
import os
import secrets
import shutil
import subprocess
import time

import pytest

from node import built
from test_backups import fill
from test_points_that_end import stats, until


def jobs(operator):
    return {job["kind"]: job for job in operator.ok("GET", "/cluster/backups")["jobs"]}


def ended(operator, kind):
    until(lambda: jobs(operator)[kind]["state"] != "running", 120)
    return jobs(operator)[kind]


def back_up(operator):
    assert operator.post("/cluster/backups").status == 202
    return ended(operator, "backup")


def ctl(world, *arguments):
    """wagglectl with an operator's key: exit code, and what it said."""
    key = world.hub.key(world.hub.user("ops-" + secrets.token_hex(4)), "ADMIN", key="hh_admin_" + secrets.token_hex(20), scope="operator")["key"]
    done = subprocess.run([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{world.node.port}", "--yes", *arguments],
                          capture_output=True, text=True, timeout=120, env={**os.environ, "WAGGLE_TOKEN": key})
    return done.returncode, done.stdout + done.stderr


def start_anew(world):
    """An empty cluster with the same configuration."""
    world.node.kill9()
    shutil.rmtree(world.node.data_dir)
    world.node.start()


def test_who_came_back_can_be_suspended_and_erased(start_world, tmp_path):
    world = start_world(**{"backup.cluster_dir": str(tmp_path / "safe")})
    acme, birch = world.users["acme"], world.users["birch"]
    for who in ("acme", "birch"):
        fill(world.client(who))
    saved = back_up(world.service())
    start_anew(world)
    code, said = ctl(world, "cluster", "restore", saved["backup_id"])
    assert code == 0, said
    world.service().ok("POST", f"/hub/tenant/{acme}/suspend")
    assert world.client("acme").get("/collections").code == "TENANT_SUSPENDED"
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": birch, "confirm": True})
    assert world.client("birch").ok("GET", "/collections")["total"] == 0


def test_a_drill_in_a_scratch_user_takes_nothing_of_the_tenants_quota(start_world):
    world = start_world(**{"quotas.defaults.vector_count": "8"})
    client, acme, scratch = world.client("acme"), world.users["acme"], world.users["birch"]
    fill(client)
    client.ok("POST", "/hub/backups", {"name": "full", "format": "native"})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "later", "vector": [-3, 1]}]})
    made = client.ok("POST", "/hub/backups", {"name": "more", "mode": "incremental"})["backup"]
    drill = ("backup", "--user", acme, "drill", made["id"])
    code, said = ctl(world, *drill)
    assert code == 1 and "QUOTA_EXCEEDED" in said, said
    code, said = ctl(world, *drill, "--scratch-user", scratch)
    assert code == 0 and "with 6 vectors were restored and verified" in said and "6 sample searches gave the same results" in said, said
    assert world.client("birch").ok("GET", "/collections")["total"] == 0 and world.client("birch").ok("GET", "/hub/backups")["backups"] == []
    assert ctl(world, *drill, "--scratch-user", acme)[0] == 6
    assert len(client.ok("GET", "/hub/backups")["backups"]) == 2


def test_a_damaged_tenant_is_named_and_the_others_are_saved(start_world, tmp_path):
    world = start_world(**{"hub.tenant_isolation": "storage", "backup.cluster_dir": str(tmp_path / "safe"), "backup.cluster_keep": "1"})
    acme, birch = world.users["acme"], world.users["birch"]
    for who in ("acme", "birch"):
        fill(world.client(who))
    operator = world.service()
    whole = back_up(operator)
    assert whole["state"] == "completed" and whole["progress"]["tenants_missing"] == 0

    def last_success():
        return next(float(line.split()[1]) for line in operator.get("/metrics").text.splitlines() if line.startswith("waggle_cluster_backup_success_timestamp"))

    until(last_success)
    succeeded = last_success()
    world.node.kill9()
    (world.node.data_dir / acme / "kv" / "CURRENT").write_text("nonsense")
    world.node.start()
    operator = world.service()

    code, said = ctl(world, "cluster", "backup", "create")
    assert code == 1 and "incomplete" in said and acme in said and birch not in said, said
    job = jobs(operator)["backup"]
    assert job["state"] == "completed" and job["progress"]["tenants_missing"] == 1
    part = operator.ok("GET", f"/cluster/backups/{job['backup_id']}")
    assert part["tenants_missing"] == 1 and [t["tenant_id"] for t in part["tenants"] if "error" in t] == [acme]
    assert [t["vector_count"] for t in part["tenants"] if t["tenant_id"] == birch] == [5]
    until(lambda: "\nwaggle_cluster_backup_tenants_missing 1" in operator.get("/metrics").text)
    assert last_success() == succeeded  # that was none
    # One that has not all takes no place of one that has.
    assert back_up(operator)["progress"]["tenants_missing"] == 1
    there = {b["id"]: b["tenants_missing"] for b in operator.ok("GET", "/cluster/backups")["backups"]}
    assert len(there) == 2 and there[whole["backup_id"]] == 0

    start_anew(world)
    operator = world.service()
    newest = next(id for id, missing in there.items() if missing)
    assert ctl(world, "cluster", "backup", "verify", newest)[0] == 1
    code, said = ctl(world, "cluster", "restore", newest)
    assert code == 1 and acme in said and birch not in said, said
    assert world.client("birch").ok("GET", "/collections/docs")["vector_count"] == 5
    # An empty database is not theirs.
    assert world.client("acme").get("/collections").code == "TENANT_SUSPENDED"
    operator.ok("POST", f"/hub/tenant/{acme}/resume")
    with open(tmp_path / "safe" / whole["backup_id"] / "tenants" / f"{acme}.wgb", "rb") as file:
        backup = world.client("acme").post("/hub/backups/upload?name=older", file.read()).json()["backup"]
    world.client("acme").ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})
    assert world.client("acme").ok("GET", "/collections/docs")["vector_count"] == 5


def test_without_anybody_who_can_be_read_there_is_none(start_world):
    world = start_world(**{"hub.tenant_isolation": "storage"})
    fill(world.client("acme"))
    world.node.kill9()
    (world.node.data_dir / world.users["acme"] / "kv" / "CURRENT").write_text("nonsense")
    world.node.start()
    job = back_up(world.service())
    assert job["state"] == "failed" and world.users["acme"] in job["error"]["message"]
    assert world.service().ok("GET", "/cluster/backups")["backups"] == []


@pytest.mark.parametrize("isolation", ["collection", pytest.param("storage", marks=pytest.mark.full)])
def test_a_tenant_that_is_erased_meanwhile_is_not_in_it(start_world, tmp_path, isolation):
    safe = tmp_path / "safe"
    world = start_world(**{"hub.tenant_isolation": isolation, "backup.cluster_dir": str(safe)})
    acme, operator, in_the_middle = world.users["acme"], world.service(), 0

    def leave(client, count):
        client.ok("POST", "/collections", {"name": "docs", "dimension": 1024})
        for at in range(0, count, 500):
            client.ok("PUT", "/collections/docs/points", {"points": [
                {"id": str(n), "vector": [n % 7 + 1] + [1] * 1023, "payload": {"of": "acme-is-gone"}} for n in range(at, at + 500)]})

    leave(world.client("birch"), 12000)  # the backup is not done with them when the other one goes
    for _ in range(4):
        leave(world.client("acme"), 4000)
        job = operator.post("/cluster/backups").json()["job"]
        file = safe / f"{job['id']}.part" / "tenants" / f"{acme}.wgb"
        until(lambda: file.exists() or jobs(operator)["backup"]["state"] != "running")
        in_the_middle += jobs(operator)["backup"]["state"] == "running"
        gone = operator.post("/hub/tenant/cleanup", {"tenant_id": acme, "confirm": True})
        assert gone.status == 200 and gone.json()["vectors_deleted"] == 4000, gone
        assert not (world.node.data_dir / acme).exists()
        job = ended(operator, "backup")
        assert job["state"] == "completed", job
        in_it = {t["tenant_id"]: t for t in operator.ok("GET", f"/cluster/backups/{job['backup_id']}")["tenants"]}
        assert in_it[world.users["birch"]]["vector_count"] == 12000 and not list(safe.glob("*.part"))
        if in_it.get(acme, {}).get("vector_count", 0) == 0:
            assert not (safe / job["backup_id"] / "tenants" / f"{acme}.wgb").exists()
            break
        operator.ok("DELETE", f"/cluster/backups/{job['backup_id']}")  # it was done before the erasure had begun
    else:
        pytest.fail("no erasure came in the middle")
    assert in_the_middle


def test_nothing_goes_on_by_itself_until_all_is_back(start_world, tmp_path):
    """Backups by schedules wait, and points that have ended stay: a restore compares them with what was saved."""
    world = start_world({"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SKEW_SECONDS": "0"},
                        **{"backup.cluster_dir": str(tmp_path / "safe"), "hub.tenant_isolation": "collection"})
    world.users |= {f"t{n}": world.hub.user(f"t{n}") for n in range(10)}
    world.keys |= {name: world.hub.key(user, "ADMIN") for name, user in world.users.items() if name not in world.keys}
    soon = int(time.time() * 1000) + 3_600_000
    for name in world.users:
        client = world.client(name)
        fill(client, points=3000)
        for n in range(3):
            client.ok("PATCH", f"/collections/docs/vectors/p{n}/expiry", {"expires_at": soon})
        client.ok("PUT", "/hub/backups/schedule", {"every_hours": 1})
    backup = back_up(world.service())["backup_id"]
    world.node.environment["CLOCK_SKEW_SECONDS"] = "7200"
    start_anew(world)
    operator = world.service()
    assert operator.post(f"/cluster/backups/{backup}/restore").status == 202
    def held():
        told = [operator.get(f"/hub/tenant/{user}/stats") for user in world.users.values()]
        return [answer.json()["total_vectors"] if answer.status == 200 else 0 for answer in told]  # 404: not here yet

    def saved():
        return [len(list((world.node.data_dir / "hub_backups" / user).glob("*.wgb"))) for user in world.users.values()]

    until(lambda: any(held()), 60)
    operator.ok("POST", "/cluster/backups/cancel")
    assert jobs(operator)["restore"]["state"] == "cancelled", "it was too quick to be seen in the middle"
    back = held()
    assert set(back) == {0, 3000}
    time.sleep(8)  # schedules are looked at every five seconds
    assert held() == back and not any(saved())
    assert operator.post(f"/cluster/backups/{backup}/restore").status == 202
    assert ended(operator, "restore")["state"] == "completed"
    until(lambda: all(saved()) and held() == [2997] * len(world.users), 90)
    assert stats(world.client("acme"))["total_vectors"] == 2997
