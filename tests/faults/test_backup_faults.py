"""A backup or restore finishes when its runner is killed or it throws, while its tenant keeps writing."""

import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from faults import inject
from tests.hub.test_tenant_copies import content, drift, names
from tests.hub.test_usage_reports import report_all, stats, told_of

SAVED, POINTS = ["a", "b", "c"], 1000
TOTAL = len(SAVED) * POINTS


def populate(client):
    for name in SAVED:
        client.ok("POST", "/collections", {"name": name, "dimension": 32})
        points = [{"id": str(i), "vector": [i] + [1] * 31, "payload": {"of": name}} for i in range(POINTS)]
        client.ok("POST", f"/collections/{name}/points", {"points": points})
    return {name: content(client, name) for name in SAVED}


@contextlib.contextmanager
def writing(client):
    """Yields the ids that were acknowledged."""
    client.ok("POST", "/collections", {"name": "live", "dimension": 2})
    ended, written = threading.Event(), []

    def write():
        while not ended.wait(0.005):
            point = {"id": str(len(written)), "vector": [1, 0]}
            client.ok("POST", "/collections/live/points", {"points": [point]})
            written.append(point["id"])

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            yield written
        finally:
            ended.set()
        writer.result()


def repeated_jobs(world, fault, path, body, after):
    """Injects the fault once `after` points are done. The job may end first, so jobs are run until one starts over."""
    client, jobs = world.client("acme"), []
    for _ in range(20):
        begun = client.post(path, body, headers={"Prefer": "respond-async"})
        assert begun.status == 202, begun
        job, progress, hit, deadline = begun.json()["job"], [], False, time.monotonic() + 120
        while job["state"] == "running":
            assert time.monotonic() < deadline, job
            progress.append(job["progress"]["points_done"])
            hit = hit or (progress[-1] >= after and inject(world.node, fault))
            time.sleep(0.001)
            job = client.ok("GET", f"/hub/jobs/{job['id']}")["job"]
        assert job["state"] == "completed", job
        jobs.append(job)
        if hit and progress != sorted(progress):
            return jobs
    pytest.fail("no job was interrupted")


@pytest.mark.parametrize("fault", ["kill job_runner", "throw job_runner"])
@pytest.mark.parametrize("form", ["json", pytest.param("native", marks=pytest.mark.full)])
def test_a_backup_and_its_restore_finish_and_are_billed_once(start_world, fault, form):
    world = start_world(**{"backup.max_mb_per_second": "2", "backup.max_backups_per_user": "100"})
    acme = world.client("acme")
    before = populate(acme)
    with writing(world.client("acme")) as written:
        body = {"name": "daily", "format": form, "collections": SAVED}
        backups = [job["backup"] for job in repeated_jobs(world, fault, "/hub/backups", body, TOTAL // 4)]
        body = {"backup_id": backups[-1]["id"], "target_suffix": "_restored", "overwrite": True}
        # The first third of a restore reads the file, and the rest stages the collections.
        restores = repeated_jobs(world, fault, "/hub/backups/restore", body, TOTAL // 3 + 1)

    assert acme.ok("GET", "/hub/backups")["backups"] == backups[::-1]
    assert not list(world.node.data_dir.glob("hub_backups/*/*.part"))
    assert names(acme) == {"live", *SAVED, *(name + "_restored" for name in SAVED)}
    assert {name: content(acme, name + "_restored") for name in SAVED} == before
    assert set(content(acme, "live")) == set(written)
    assert drift(world)[world.users["acme"]] == 2 * TOTAL + len(written)

    acme = world.client("acme")  # The node was restarted.
    for name in names(acme):
        acme.ok("DELETE", f"/collections/{name}")
    counted = stats(acme)
    assert counted["vectors_inserted"] == (1 + len(restores)) * TOTAL + len(written)
    assert counted["total_storage"] == sum(backup["size_bytes"] for backup in backups)
    report_all(world)
    reported = told_of(world, "acme")
    assert (reported["overlaps"], reported["gaps"]) == (0, [])
    for counter in ("vectors_inserted", "storage_added", "storage_freed"):
        assert reported["totals"][counter] == counted[counter]


def test_a_restore_that_is_cancelled_during_a_runner_restart_is_recorded_as_cancelled(start_world):
    world = start_world(**{"backup.max_mb_per_second": "1"})
    acme = world.client("acme")
    populate(acme)
    backup = acme.post("/hub/backups", {"name": "daily"}).json()["backup"]
    for attempt in range(20):  # A restore may finish before it is cancelled.
        before = names(acme)
        body = {"backup_id": backup["id"], "target_suffix": f"_{attempt}"}
        job = acme.post("/hub/backups/restore", body, headers={"Prefer": "respond-async"}).json()["job"]
        inject(world.node, "kill job_runner")
        job = acme.ok("DELETE", f"/hub/jobs/{job['id']}")["job"]
        if job["state"] != "completed":
            break
    assert job["state"] == "cancelled", job
    assert names(acme) == before
