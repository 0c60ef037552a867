"""Killing the job runner during a job: the request still gets its answer, and the data and the accounts are right."""

import random
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from faults import inject
from node import TENANT
from tests.hub.test_cleanup import Traces, clean, found_on_disk
from tests.hub.test_migration import SIZES, Switched, statuses
from tests.hub.test_tenant_copies import ask, content, drift, fill, names, stats
from tests.hub.test_tenant_exports import checked, export, lines_of

COLLECTIONS, POINTS = 4, 1200
TOTAL = COLLECTIONS * POINTS


class Killer:
    """A job may end before a kill reaches it, so a test repeats its scenario until each job was hit."""

    def __init__(self, seed):
        self.random, self.hits = random.Random(seed), {}

    def rounds(self):
        for number in range(1, 21):
            yield number
            if all(self.hits.values()):
                return
        pytest.fail(f"a job was never interrupted: {self.hits}")

    def during(self, node, job, request):
        ended = threading.Event()

        def restarts():
            return sum("an actor failed and is restarted" in event.values() for event in node.log_events())

        def kill():
            for _ in range(3):
                while not ended.wait(0.001) and not inject(node, "kill job_runner"):
                    pass
                ended.wait(self.random.uniform(0.015, 0.05))

        before = restarts()
        with ThreadPoolExecutor(1) as pool:
            killing = pool.submit(kill)
            try:
                answer = request()
            finally:
                ended.set()
            killing.result()
        self.hits[job] = self.hits.get(job, 0) + restarts() - before
        return answer


@pytest.fixture(params=[0, *(pytest.param(seed, marks=pytest.mark.full) for seed in (1, 2, 3))])
def killer(request):
    return Killer(request.param)


def everything(client):
    return {name: content(client, name) for name in names(client)}


def populate(client):
    for n in range(COLLECTIONS):
        fill(client, POINTS, f"c{n}")
    return everything(client)


def clear(client):
    for name in names(client):
        client.ok("DELETE", f"/collections/{name}")


@pytest.mark.parametrize("kind", ["clone", "transfer_ownership"])
def test_a_copy_is_complete_and_billed_once(world, killer, kind):
    acme, birch = world.client("acme"), world.client("birch")
    for copies in killer.rounds():
        clear(acme)
        clear(birch)
        before = populate(acme)
        told = killer.during(world.node, kind, lambda: ask(world, kind))
        assert told.status == 200 and told.json()["success"], told
        assert everything(birch) == before
        assert everything(acme) == (before if kind == "clone" else {})
        billed = stats(birch)
        assert (billed["vectors_inserted"], billed["collections_created"]) == (copies * TOTAL, copies * COLLECTIONS)
    held = drift(world)
    assert (held[world.users["acme"]], held[world.users["birch"]]) == (TOTAL if kind == "clone" else 0, TOTAL)


def test_an_export_has_every_point_once(world, killer):
    before = populate(world.client("acme"))
    for _ in killer.rounds():
        told = killer.during(world.node, "export", lambda: export(world, format="jsonl"))
        assert told.status == 200 and told.json()["success"], told
        path = told.json()["export_path"]
        assert len(checked(path)["collections"]) == COLLECTIONS
        for name, points in before.items():
            lines = lines_of(path, name)
            assert len(lines) == POINTS
            assert {str(line["id"]): (line["vector"], line["payload"]) for line in lines} == points
    assert stats(world.client("acme"))["total_vectors"] == TOTAL


def test_a_collection_changes_its_owner(world, killer):
    acme, birch, operator = world.client("acme"), world.client("birch"), world.service()
    path, body = f"/collections/user_{world.users['acme']}:docs", {"owner_id": world.users["birch"]}
    for copies in killer.rounds():
        clear(birch)
        fill(acme, POINTS)
        before = everything(acme)
        killer.during(world.node, "set owner", lambda: operator.ok("PATCH", path, body))
        assert (everything(acme), everything(birch)) == ({}, before)
        assert stats(birch)["vectors_inserted"] == copies * POINTS


def test_an_erasure_leaves_nothing_and_counts_what_it_removed(world, killer):
    fill(world.client("birch"))
    kept = everything(world.client("birch"))
    for number in killer.rounds():
        gone, acme = Traces(number), world.client("acme")
        gone.leave(acme)
        acme.ok("POST", "/hub/backups", {"name": "daily"})
        vectors = stats(acme)["total_vectors"]
        told = killer.during(world.node, "erasure", lambda: clean(world, delete_backups=True))
        assert told.status == 200, told
        assert (told.json()["collections_deleted"], told.json()["vectors_deleted"]) == (2, vectors)
        assert found_on_disk(world.node, gone.all()) == set()
        assert names(acme) == set() and acme.ok("GET", "/hub/backups")["backups"] == []
    assert everything(world.client("birch")) == kept
    assert drift(world)[world.users["acme"]] == 0


def test_a_migration_executes_and_finishes(hub, make_node, no_limits, killer):
    def migrate(switched):
        plan = switched.plan()["id"]
        done = killer.during(switched.node, "execute", lambda: switched.act("execute", plan))
        assert statuses(done) == dict.fromkeys(SIZES, "completed"), done
        killer.during(switched.node, "finish", lambda: switched.act("finish", plan))
        assert switched.scan() == {} and switched.given() == switched.before
        assert stats(switched.world.client("birch"))["vectors_inserted"] == SIZES["wide"]
        assert switched.drift() == {TENANT: 0, switched.users["acme"]: 703, switched.users["birch"]: SIZES["wide"]}

    for _ in killer.rounds():
        migrate(Switched(hub, make_node(), hub.settings(**no_limits)))


def test_a_cluster_is_backed_up_and_restored(start_world, tmp_path, killer):
    safe = tmp_path / "safe"
    world = start_world(**{"backup.cluster_dir": str(safe)})
    before = {who: populate(world.client(who)) for who in world.users}

    def run(path):
        operator = world.service()
        told = operator.post(path)
        assert told.status == 202, told
        job = told.json()["job"]
        while job["state"] == "running":
            time.sleep(0.01)
            job = {one["id"]: one for one in operator.ok("GET", "/cluster/backups")["jobs"]}[job["id"]]
        assert job["state"] == "completed", job
        assert job["progress"]["tenants_done"] == job["progress"]["tenants_total"]
        return job["backup_id"]

    for _ in killer.rounds():
        backup = killer.during(world.node, "backup", lambda: run("/cluster/backups"))
        assert not list(safe.glob("*.part"))
        world.node.kill9()
        shutil.rmtree(world.node.data_dir)
        world.node.start()
        killer.during(world.node, "restore", lambda saved=backup: run(f"/cluster/backups/{saved}/restore"))
        assert {who: everything(world.client(who)) for who in world.users} == before
    assert dict.fromkeys(world.users.values(), TOTAL).items() <= drift(world).items()
