"""A backup, restore, transfer or erasure survives a drain, an orderly stop, a failover, a move and leader balancing."""

import concurrent.futures
import itertools
import time

import pytest

from mock_hub import bearer
from test_backups_by_replicas import POINTS, fill
from test_tenant_moves import SETTINGS, leaders_rest, move

WAITS = "a handover waits for a job"
RESUMED = "a suspended job starts again"
ASYNC = {"Prefer": "respond-async"}
# The election timeout keeps a busy machine from adding unplanned changes of leader.
SLOW_JOBS = {**SETTINGS, "cluster.groups": 2, "backup.max_mb_per_second": 1, "cluster.election_timeout_ms": 3000}
NO_PATIENCE = {"cluster.handover_wait_seconds": 0, "server.drain_seconds": 0}
# Handovers come on a beat of 0.5 s. A short job that begins right after one would always end before the next.
PAUSES = [step * 0.19 % 0.5 for step in range(30)]


def full(*values):
    return pytest.param(*values, marks=pytest.mark.full)


def times_logged(cluster, words):
    return sum(len(node.logged(words, 0)) for node in cluster.nodes)


class Handover:
    """Takes a tenant from its leader. The world's clients use another node."""

    def __init__(self, world, name="acme"):
        self.world, self.cluster, self.tenant = world, world.cluster, world.users[name]
        self.old = self.cluster.leader_of(self.tenant)
        world.node = next(node for node in self.cluster.nodes if node is not self.old)

    def number(self, node):
        return str(self.cluster.nodes.index(node) + 1)

    def drain(self):
        path = f"/cluster/nodes/{self.number(self.old)}"
        self.world.service().ok("POST", f"{path}/drain")
        self.cluster.wait_until(lambda: self.cluster.leader_of(self.tenant) is not self.old)
        self.world.service().ok("POST", f"{path}/undrain")

    def stop(self):
        assert self.old.stop() == 0

    def failover(self):
        body = {"replica_id": self.number(self.world.node), "tenant_id": self.tenant}
        self.cluster.wait_until(lambda: self.world.service().post("/cluster/failover", body).status == 200)

    def move(self):
        self.cluster.wait_until(lambda: leaders_rest(self.cluster))  # another node needs a group to move it to
        move(self.cluster, self.tenant)


def assert_completes(cluster, client, job):
    def now():
        return client.ok("GET", f"/hub/jobs/{job}")["job"]

    cluster.wait_until(lambda: now()["state"] != "running", 180)
    assert now()["state"] == "completed", now()


def start_backup(client, **options):
    return client.post("/hub/backups", {"name": "daily", **options}, headers=ASYNC).json()["job"]["id"]


@pytest.mark.parametrize(
    ("how", "patient"),
    [
        ("drain", False),
        full("drain", True),
        full("stop", True),
        full("stop", False),
        full("failover", False),
        full("move", True),
        full("move", False),
    ],
)
def test_a_backup_and_its_restore_survive(company, how, patient):
    world = company(**SLOW_JOBS | (SETTINGS if how == "move" else {}) | ({} if patient else NO_PATIENCE))
    cluster = world.cluster
    fill(world.client("acme"))
    world.client("acme").ok("POST", "/collections", {"name": "left_out", "dimension": 2})

    def survives(start):
        """Repeats the job until the handover has come in its middle. Each of them must complete."""
        for pause in PAUSES:
            handover, event = Handover(world), WAITS if patient else RESUMED
            before, client = times_logged(cluster, event), world.client("acme")
            time.sleep(pause)
            job = start(client)
            getattr(handover, how)()
            assert "failed" not in {one["status"] for one in client.ok("GET", "/hub/backups")["backups"]}
            assert_completes(cluster, client, job)
            met = times_logged(cluster, event) > before
            if how == "stop":
                handover.old.start()
            if met:
                return job
        pytest.fail("no handover met the job")

    backup = survives(lambda client: start_backup(client, description="of docs", collections=["docs"]))
    made = world.client("acme").ok("GET", f"/hub/backups/{backup}")["backup"]
    assert (made["name"], made["description"], made["collections"]) == ("daily", "of docs", ["docs"])

    restore = {"backup_id": backup, "rename": {"docs": "copy"}, "overwrite": True}
    survives(lambda client: client.post("/hub/backups/restore", restore, headers=ASYNC).json()["job"]["id"])
    assert world.client("acme").ok("GET", "/collections/copy")["vector_count"] == POINTS
    assert world.client("acme").ok("GET", "/cluster/usage")["vectors"] == 2 * POINTS


def transfer(world, name):
    target = world.hub.user(f"heir-of-{name}")
    body = {"migration_type": "transfer_ownership", "target_tenant_id": target}
    world.service().ok("POST", f"/hub/tenant/{world.users[name]}/migrate", body)
    heir = world.node.client(headers=bearer(world.hub.key(target, "ADMIN")))
    assert heir.ok("GET", "/collections/docs")["vector_count"] == POINTS
    assert not world.client(name).ok("GET", "/collections")["collections"]


def erasure(world, name):
    done = world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users[name], "confirm": True})
    assert done["vectors_deleted"] == POINTS


@pytest.mark.parametrize("job", [transfer, erasure])
@pytest.mark.parametrize(("how", "patient"), [("stop", True), full("drain", True), full("drain", False)])
def test_a_request_for_a_job_is_answered(company, job, how, patient):
    world = company(**SLOW_JOBS | ({} if patient else NO_PATIENCE))
    for attempt in itertools.count():
        assert attempt < 40, "no handover met the job"
        name = f"tenant{attempt}"
        world.users[name] = world.hub.user(name)
        world.keys[name] = world.hub.key(world.users[name], "ADMIN")
        fill(world.client(name))
        handover = Handover(world, name)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(job, world, name)
            # The job's first step is a log entry.
            before = log_entries(world)
            world.cluster.wait_until(lambda: log_entries(world) > before + 1 or running.done())  # noqa: B023
            getattr(handover, how)()
            running.result()
        if times_logged(world.cluster, WAITS):
            return
        if how == "stop":
            handover.old.start()


def log_entries(world):
    lines = world.service().get("/metrics").text.splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith("waggle_raft_commit_index"))


@pytest.mark.full
def test_balancing_waits_for_jobs_without_limit(company):
    world = company(**SLOW_JOBS | NO_PATIENCE | {"cluster.groups": 4})
    cluster, operator = world.cluster, world.service()
    for number in "23":
        operator.ok("POST", f"/cluster/nodes/{number}/drain")
    cluster.wait_until(lambda: list(cluster.shards().values()) == ["1"] * 4)
    tenants = {}
    for user in (world.hub.user(f"user{n}") for n in range(100)):
        tenants.setdefault(*cluster.shards(user), user)
    clients = [world.client(world.hub.key(user, "ADMIN")) for user in tenants.values()]
    for client in clients:
        fill(client)
    jobs = [start_backup(client) for client in clients]
    for number in "23":
        operator.ok("POST", f"/cluster/nodes/{number}/undrain")
    for client, job in zip(clients, jobs, strict=True):
        assert_completes(cluster, client, job)
    assert times_logged(cluster, WAITS)
    assert not times_logged(cluster, RESUMED)
    cluster.wait_until(lambda: len(set(cluster.shards().values())) == 3)
