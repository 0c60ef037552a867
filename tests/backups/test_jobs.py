"""Backups and restores as jobs: how far they are, how they ended, and that nothing is left of one that was cancelled."""
import time

from saved import create, fill, held, restore
from test_interrupted import until_quiet

ASYNC = {"Prefer": "respond-async"}


def begin(client, path, body):
    answer = client.post(path, body, headers=ASYNC)
    assert answer.status == 202, answer
    job = answer.json()["job"]
    assert answer.headers["Location"] == f"/hub/jobs/{job['id']}" and answer.headers["Preference-Applied"] == "respond-async"
    return job


def end_of(client, job, seconds=60):
    limit, seen = time.monotonic() + seconds, []
    while True:
        now = client.ok("GET", f"/hub/jobs/{job['id']}")["job"]
        seen.append(now["progress"]["points_done"])
        if now["state"] != "running":
            assert seen == sorted(seen) or now["state"] != "completed", seen
            return now
        assert time.monotonic() < limit
        time.sleep(0.01)


def cancelled(client, path, body, before=lambda: None):
    """One that was cancelled in time."""
    for _ in range(10):
        before()
        job = begin(client, path, body)
        ended = client.ok("DELETE", f"/hub/jobs/{job['id']}")["job"]
        assert ended["state"] in ("cancelled", "completed") and client.ok("GET", f"/hub/jobs/{job['id']}")["job"] == ended
        if ended["state"] == "cancelled":
            return ended
    raise AssertionError("each was done before it could be cancelled")


def test_a_backup_and_its_restore(client):
    fill(client, "docs", 500)
    before = held(client, "docs")
    job = begin(client, "/hub/backups", {"name": "daily"})
    assert job["kind"] == "backup" and job["collections"] == ["docs"] and job["progress"]["points_total"] == 500
    done = end_of(client, job)
    (made,) = client.ok("GET", "/hub/backups")["backups"]
    assert done["state"] == "completed" and done["backup"] == made and done["backup_id"] == made["id"] and done["ended_at"]
    assert done["progress"] == {"points_done": 500, "points_total": 500}
    client.ok("DELETE", "/collections/docs")
    done = end_of(client, begin(client, "/hub/backups/restore", {"backup_id": made["id"]}))
    assert done["state"] == "completed" and done["restore_result"]["collections_restored"] == ["docs"] and held(client, "docs") == before
    # Whoever waits for the answer has a job, too.
    assert restore(client, made)["restore_result"]["collections_skipped"] == ["docs"]
    assert [one["kind"] for one in client.ok("GET", "/hub/jobs")["jobs"]] == ["restore", "restore", "backup"]


def test_what_can_not_begin_is_refused_at_once(client):
    fill(client, "docs", 5)
    for path, body, code in (("/hub/backups", {"name": "x", "collections": ["none"]}, "COLLECTION_NOT_FOUND"),
                             ("/hub/backups/restore", {"backup_id": "x"}, "BACKUP_NOT_FOUND")):
        assert client.post(path, body, headers=ASYNC).code == code
    for method in ("GET", "DELETE"):
        assert client.request(method, "/hub/jobs/00000000-0000-4000-8000-000000000000").code == "JOB_NOT_FOUND"
    assert client.ok("GET", "/hub/jobs")["jobs"] == []


def test_the_same_request_is_one_job(client):
    fill(client, "docs", 50)
    again = {**ASYNC, "X-Waggle-Request-Id": "one"}
    ids = {client.post("/hub/backups", {"name": "x"}, headers=again).json()["job"]["id"] for _ in range(3)}
    (made,) = client.ok("GET", "/hub/backups")["backups"]
    assert ids == {made["id"]}
    end_of(client, made)
    body = {"backup_id": made["id"], "overwrite": True}
    assert len({client.post("/hub/backups/restore", body, headers=again).json()["job"]["id"] for _ in range(3)} | ids) == 2


def test_a_cancelled_backup_vanishes(client, node):
    fill(client, "docs", 4000, dimension=32)
    kept = create(client)
    ended = cancelled(client, "/hub/backups", {"name": "never"})
    assert "backup" not in ended and "error" not in ended
    assert [b for b in client.ok("GET", "/hub/backups")["backups"] if b["id"] == ended["backup_id"]] == []
    files = {file.name.split(".")[0] for file in (node.data_dir / "hub_backups").glob("*/*")}
    assert kept["id"] in files and ended["backup_id"] not in files
    until_quiet(client, 0)


def test_a_cancelled_restore_leaves_all_as_it_was(client):
    for name in ("bees", "docs"):
        fill(client, name, 2000, dimension=32)
    made = create(client)
    now = []

    def change():
        for name in ("bees", "docs"):
            client.ok("POST", f"/collections/{name}/points", {"points": [{"id": "later", "vector": [1] * 32}]})
        now[:] = [held(client, name) for name in ("bees", "docs")]

    cancelled(client, "/hub/backups/restore", {"backup_id": made["id"], "overwrite": True}, change)
    assert [held(client, name) for name in ("bees", "docs")] == now
    until_quiet(client, 0)
    assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["bees", "docs"]


def test_a_name_that_is_taken_meanwhile_stays_with_whoever_took_it(client):
    fill(client, "docs", 5000, dimension=32)
    made = create(client)
    for _ in range(10):
        client.ok("DELETE", "/collections/docs")
        job = begin(client, "/hub/backups/restore", {"backup_id": made["id"]})
        # Of its three passes the first one is over: it has seen that the name is free.
        while (now := client.ok("GET", f"/hub/jobs/{job['id']}")["job"])["state"] == "running" and now["progress"]["points_done"] < 2000:
            pass
        if client.post("/collections", {"name": "docs", "dimension": 2}).status == 200:
            break
    else:
        raise AssertionError("each was restored before somebody else could take its name")
    ended = end_of(client, job)
    assert ended["state"] == "failed" and ended["restore_result"]["errors"][0].startswith("docs: "), ended
    shown = client.ok("GET", "/collections/docs")
    assert (shown["dimension"], shown["vector_count"]) == (2, 0)
    until_quiet(client, 0)


def test_one_that_a_crash_interrupts_has_failed(client, node):
    fill(client, "docs", 4000, dimension=32)
    job = begin(client, "/hub/backups", {"name": "never"})
    node.kill9()
    ended = end_of(node.start().client(), job)
    assert ended["state"] == "completed" or ended["error"]["code"] == "SHUTTING_DOWN"


def test_old_ones_are_forgotten(client):
    fill(client, "docs", 1)
    made = [create(client, name=f"n{n}")["id"] for n in range(23)]
    assert [job["id"] for job in client.ok("GET", "/hub/jobs")["jobs"]] == made[:2:-1]


def test_from_the_command_line(client, ctl):
    fill(client, "docs", 4000, dimension=32)
    begun = ctl("backup", "create", "daily", "--no-wait")
    (job,) = client.ok("GET", "/hub/jobs")["jobs"]
    assert job["id"] in begun and job["id"] in ctl("backup", "jobs")
    end_of(client, job)
    assert "completed" in ctl("backup", "job", job["id"]) and "completed" in ctl("backup", "job", job["id"], "--cancel", code=1)
    begun = ctl("backup", "restore", job["backup_id"], "--overwrite", "--yes", "--no-wait")
    restored = client.ok("GET", "/hub/jobs")["jobs"][0]
    assert restored["id"] in begun and end_of(client, restored)["state"] == "completed"
    assert "JOB_NOT_FOUND" in ctl("backup", "job", "00000000-0000-4000-8000-000000000000", code=5)


def test_it_reads_no_faster_than_it_may(make_node):
    client = make_node({"backup.max_mb_per_second": 1}).start().client()
    fill(client, "docs", 500, dimension=512)
    began = time.monotonic()
    create(client)
    assert time.monotonic() - began > 1.9  # a megabyte of vectors, twice
    job = begin(client, "/hub/backups", {"name": "never"})
    began = time.monotonic()
    assert client.ok("DELETE", f"/hub/jobs/{job['id']}")["job"]["state"] == "cancelled" and time.monotonic() - began < 1
