"""Backups of tenants: one's own, and nobody else's."""
import gzip
import json
import random
import time

import pytest

NIL = "00000000-0000-0000-0000-000000000000"


def fill(client, name="docs", points=5):
    client.ok("POST", "/collections", {"name": name, "dimension": 2})
    client.ok("POST", f"/collections/{name}/points", {"points": [{"id": f"p{i}", "vector": [i, 1], "payload": {"of": name}} for i in range(points)]})


def create(client, **more):
    return client.ok("POST", "/hub/backups", {"name": "daily", **more})["backup"]


def without_ids(answer):
    body = answer.json()
    return answer.status, {key: value for key, value in body.items() if key != "request_id"}


def test_anothers_backup_is_not_there(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme)
    fill(birch)
    made = create(acme, user_id=world.users["acme"])
    assert made["user_id"] == world.users["acme"]
    routes = [("GET", "/hub/backups/{}"), ("GET", "/hub/backups/{}/download"), ("POST", "/hub/backups/{}/verify"), ("DELETE", "/hub/backups/{}")]
    for user in ("", f"?user_id={world.users['birch']}"):
        for method, path in routes:
            theirs, absent = (birch.request(method, path.format(id) + user) for id in (made["id"], "00000000-0000-4000-8000-000000000000"))
            assert theirs.code == "BACKUP_NOT_FOUND" and without_ids(theirs) == without_ids(absent), path
    # Naming the other user is no way to it either.
    for method, path in [*routes, ("GET", "/hub/backups")]:
        answer = birch.request(method, path.format(made["id"]) + f"?user_id={world.users['acme']}")
        assert answer.status == 404 and answer.code == "BACKUP_NOT_FOUND", path
    for body in ({"backup_id": made["id"]}, {"backup_id": made["id"], "user_id": world.users["acme"], "overwrite": True}):
        assert birch.post("/hub/backups/restore", body).code == "BACKUP_NOT_FOUND"
    assert birch.post("/hub/backups", {"name": "x", "user_id": world.users["acme"]}).code == "BACKUP_NOT_FOUND"
    assert birch.post(f"/hub/backups/upload?user_id={world.users['acme']}", b"{}").code == "BACKUP_NOT_FOUND"
    assert birch.ok("GET", "/hub/backups")["backups"] == [] and acme.ok("GET", "/hub/backups")["backups"] == [made]
    assert birch.post("/hub/backups", {"name": "x", "collections": [f"user_{world.users['acme']}:docs"]}).code == "COLLECTION_NOT_FOUND"


def test_anothers_job_is_not_there(world):
    acme, birch, service = world.client("acme"), world.client("birch"), world.service()
    fill(acme)
    begun = acme.post("/hub/backups", {"name": "daily"}, headers={"Prefer": "respond-async"})
    assert begun.status == 202
    path = begun.headers["Location"]
    for method in ("GET", "DELETE"):
        for user in ("", f"?user_id={world.users['birch']}"):
            theirs, absent = (birch.request(method, at + user) for at in (path, "/hub/jobs/00000000-0000-4000-8000-000000000000"))
            assert theirs.code == "JOB_NOT_FOUND" and without_ids(theirs) == without_ids(absent)
        assert birch.request(method, f"{path}?user_id={world.users['acme']}").code == "JOB_NOT_FOUND"
    assert birch.ok("GET", "/hub/jobs")["jobs"] == []
    for asking in (acme, service):
        (job,) = asking.ok("GET", f"/hub/jobs?user_id={world.users['acme']}")["jobs"]
        assert job["user_id"] == world.users["acme"] and path.endswith(job["id"])
    reader = world.client(world.hub.key(world.users["acme"], "READ_ONLY"))
    assert reader.get(path).status == 200 and reader.delete(path).code == "FORBIDDEN"
    # It goes with its tenant.
    service.ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    assert acme.ok("GET", "/hub/jobs")["jobs"] == []


def test_a_service_names_the_user(world):
    """The requests of seed 000."""
    service, acme = world.service(), world.users["acme"]
    fill(world.client("acme"))
    fill(world.client("birch"), "theirs")
    made = create(service, user_id=acme, collections=["docs"])
    assert made["user_id"] == acme and made["collections"] == ["docs"]
    assert service.ok("GET", f"/api/hub/backups?user_id={acme}")["backups"] == [made]
    assert service.ok("GET", f"/api/hub/backups/{made['id']}?user_id={acme}")["backup"] == made
    assert service.get(f"/api/hub/backups/{made['id']}/download?user_id={acme}").headers["X-Checksum-SHA256"] == made["checksum"]
    done = service.ok("POST", "/api/hub/backups/restore", {"user_id": acme, "backup_id": made["id"], "overwrite": True})
    assert done["message"] == "Restored 1 collections with 5 vectors"
    for method, path, body in (("GET", "/hub/backups", None), ("POST", "/hub/backups", {"name": "x"}),
                               ("POST", "/hub/backups/restore", {"backup_id": made["id"]}), ("GET", f"/hub/backups/{made['id']}", None)):
        assert service.request(method, path, body).code == "TENANT_REQUIRED", path
    assert service.get("/hub/backups?user_id=me").code == "INVALID_USER_ID"
    assert service.post("/hub/backups", {"name": "x", "user_id": NIL}).code == "INVALID_USER_ID"
    assert service.get(f"/hub/backups/{made['id']}?user_id={world.users['birch']}").code == "BACKUP_NOT_FOUND"
    assert service.ok("GET", f"/hub/tenant/{acme}/stats")["backups"] == 1
    service.ok("DELETE", f"/api/hub/backups/{made['id']}?user_id={acme}")


def test_a_file_of_another_tenant_comes_back_as_ones_own(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, points=7)
    data = acme.get(f"/hub/backups/{create(acme)['id']}/download").body
    assert json.loads(gzip.decompress(data))["collections"][0]["full_name"] == f"user_{world.users['acme']}:docs"
    before = acme.ok("GET", "/collections/docs/vectors")
    backup = json.loads(birch.post("/hub/backups/upload?name=theirs", data).body)["backup"]
    assert backup["user_id"] == world.users["birch"]
    assert birch.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"], "overwrite": True})["success"]
    shown = birch.ok("GET", "/collections/docs")
    assert shown["owner_id"] == world.users["birch"] and shown["vector_count"] == 7
    birch.ok("DELETE", "/collections/docs")
    assert acme.ok("GET", "/collections/docs/vectors") == before


def test_permissions(world):
    acme = world.client("acme")
    fill(acme)
    made = create(acme)
    reader = world.client(world.hub.key(world.users["acme"], "READ_ONLY"))
    assert reader.ok("GET", "/hub/backups")["backups"] == [made] and reader.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"]
    for method, path, body in (("POST", "/hub/backups", {"name": "x"}), ("DELETE", f"/hub/backups/{made['id']}", None),
                               ("POST", "/hub/backups/restore", {"backup_id": made["id"]}), ("POST", "/hub/backups/upload", b"x")):
        assert reader.request(method, path, body).code == "FORBIDDEN"
    agent = world.client(world.hub.key(world.users["acme"], "MCP"))
    assert agent.get("/hub/backups").code == "FORBIDDEN"
    writer = world.client(world.hub.key(world.users["acme"], "READ_WRITE"))
    assert writer.delete(f"/hub/backups/{made['id']}").code == "FORBIDDEN"
    world.client(world.hub.key(world.users["acme"], "ADMIN")).ok("DELETE", f"/hub/backups/{made['id']}")


def test_asleep_and_apart(start_world):
    """A tenant that sleeps is saved without being woken, also where each has a database of its own."""
    world = start_world(**{"hub.tenant_isolation": "storage"})
    acme, service, user = world.client("acme"), world.service(), world.users["acme"]
    fill(acme, points=50)
    before = acme.ok("GET", "/collections/docs/vectors")["vectors"]
    world.node.restart()
    service, acme = world.service(), world.client("acme")
    made = create(service, user_id=user, collections=["docs"])
    assert made["vector_count"] == 50 and made["lsn"] > 0
    acme.ok("DELETE", "/collections/docs")
    assert acme.ok("POST", "/hub/backups/restore", {"backup_id": made["id"]})["success"]
    strip = [{key: value for key, value in v.items() if key != "version"} for v in before]
    assert [{key: value for key, value in v.items() if key != "version"} for v in acme.ok("GET", "/collections/docs/vectors")["vectors"]] == strip


def test_an_operator_saves_a_suspended_tenant(world):
    user, acme, service = world.users["acme"], world.client("acme"), world.service()
    fill(acme, points=9)
    service.ok("POST", f"/hub/tenant/{user}/suspend")
    operator = world.client(world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator"))
    made = create(operator, user_id=user)
    assert made["user_id"] == user and made["vector_count"] == 9
    begun = operator.post("/hub/backups", {"name": "more", "user_id": user}, headers={"Prefer": "respond-async"})
    assert begun.status == 202 and operator.delete(f"{begun.headers['Location']}?user_id={user}").status == 200
    assert operator.ok("POST", f"/hub/backups/{made['id']}/verify?user_id={user}")["verified"]
    for refused in (acme.post("/hub/backups", {"name": "x"}), acme.get("/hub/backups"), acme.get(begun.headers["Location"]),
                    operator.post("/hub/backups/restore", {"user_id": user, "backup_id": made["id"]})):
        assert refused.status == 403 and refused.code == "TENANT_SUSPENDED"
    operator.ok("DELETE", f"/hub/backups/{made['id']}?user_id={user}")


def test_a_repeated_erasure_reports_the_backups_that_it_deleted(world):
    def erase(request_id):
        body = {"tenant_id": world.users["acme"], "confirm": True, "delete_backups": True}
        return world.service().ok("POST", "/hub/tenant/cleanup", body, headers={"X-Waggle-Request-Id": request_id})

    fill(world.client("acme"))
    for _ in range(2):
        create(world.client("acme"))
    first = erase("first")
    assert first["backups_deleted"] == 2 and erase("first") == first
    world.node.restart()
    fill(world.client("acme"))
    create(world.client("acme"))
    assert erase("first") == first
    assert erase("second")["backups_deleted"] == 1


def test_backups_outlive_their_tenant_or_go_with_it(world):
    service, user = world.service(), world.users["acme"]
    acme = world.client("acme")
    fill(acme)
    made = create(acme)
    files = world.node.data_dir / "hub_backups" / user
    assert service.ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True, "delete_backups": False})["backups_deleted"] == 0
    assert acme.ok("GET", "/collections")["total"] == 0 and acme.ok("GET", "/hub/backups")["backups"] == [made]
    assert acme.ok("POST", "/hub/backups/restore", {"backup_id": made["id"]})["restore_result"]["vectors_restored"] == 5
    assert service.ok("POST", "/hub/tenant/cleanup", {"tenant_id": user, "confirm": True})["backups_deleted"] == 1
    assert acme.ok("GET", "/hub/backups")["backups"] == [] and not files.exists()
    # HiveHub's word that a user is gone means all of it.
    fill(acme)
    create(acme)
    service.ok("POST", "/hub/events", {"events": [{"id": "gone", "type": "user.deleted", "tenant_id": user}]})
    limit = time.monotonic() + 20
    while files.exists():
        assert time.monotonic() < limit
        time.sleep(0.05)


def test_what_retention_deletes_is_on_record(start_world):
    world = start_world(**{"backup.max_backups_per_user": 2})
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme)
    made = [create(acme)["id"] for _ in range(4)]
    assert [one["id"] for one in acme.ok("GET", "/hub/backups")["backups"]] == made[:1:-1]
    limit = time.monotonic() + 10
    while len(seen := [r for r in acme.ok("GET", "/auth/audit?action=backup.delete")["entries"] if r["event"] == "BACKUP_RETIRED"]) < 2:
        assert time.monotonic() < limit, seen
        time.sleep(0.05)
    assert [r["target"] for r in seen] == made[1::-1] and {r["actor"]["kind"] for r in seen} == {"node"}
    assert birch.ok("GET", "/auth/audit?action=backup.delete")["entries"] == []


@pytest.mark.full
def test_a_large_backup_holds_up_nobody_elses(start_world):
    """Files are large from 32 MiB on."""
    world = start_world(**{"backup.max_mb_per_second": "6"})
    acme, birch, numbers = world.client("acme"), world.client("birch"), [f"{random.random():.7f}" for _ in range(300_000)]
    for client in (acme, birch):
        client.ok("POST", "/collections", {"name": "docs", "dimension": 4096})
        for at in range(0, 2200, 200):
            vectors = [",".join(["1"] * 4096 if client is acme else random.choices(numbers, k=4096)) for _ in range(200)]
            points = ",".join(f'{{"id":{at + n},"vector":[{vector}]}}' for n, vector in enumerate(vectors))
            assert client.post("/collections/docs/points", f'{{"points":[{points}]}}'.encode()).status == 200
    made = create(birch, format="native")
    assert made["size_bytes"] > 32 << 20
    job = acme.post("/hub/backups", {"name": "slow"}, headers={"Prefer": "respond-async"}).json()["job"]
    limit = time.monotonic() + 20
    while acme.ok("GET", f"/hub/jobs/{job['id']}")["job"]["progress"]["points_done"] == 0:
        assert time.monotonic() < limit
        time.sleep(0.02)
    assert birch.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"] is True
    assert acme.ok("GET", f"/hub/jobs/{job['id']}")["job"]["state"] == "running"
    assert acme.ok("DELETE", f"/hub/jobs/{job['id']}")["job"]["state"] == "cancelled"
