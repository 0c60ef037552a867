"""A backup is written by a node that does not lead its tenant, and nobody notices who it was, whatever becomes of that node."""
import random
import threading
import time

import pytest

import carried_graphs
from backup_steps import back_up
from client import Disconnected
from cluster_nodes import Cluster

WRITTEN = "a backup was written for the node that leads its tenant"
POINTS, DIMENSION = 1500, 256  # more than a megabyte, from which on it is worth it


def fill(client):
    rng = random.Random(1)
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION})
    for at in range(0, POINTS, 500):
        client.ok("POST", "/collections/docs/points", {"points": [
            {"id": i, "vector": [rng.uniform(-1, 1) for _ in range(DIMENSION)], "payload": {"n": i}} for i in range(at, at + 500)]})


def add_points(client):
    """As many as an incremental backup takes a while for. The leader itself makes that."""
    rng = random.Random(2)
    points = {"points": [{"id": f"new{i}", "vector": [rng.uniform(-1, 1) for _ in range(DIMENSION)]} for i in range(1400)]}
    # On a busy machine the lead may change meanwhile, and then nobody knows whether it is there.
    Cluster.wait_until(lambda: client.request("PUT", "/collections/docs/points", points, {"X-Waggle-Request-Id": "points"}).status == 200)


def writers(cluster):
    cluster.wait_until(lambda: any(node.logged(WRITTEN, 0) for node in cluster.alive()))
    return [node for node in cluster.alive() if any(e.get("message") == WRITTEN for e in node.log_events())]


def files_of(node, kind="*"):
    return sorted((node.data_dir / "hub_backups").glob(f"*/{kind}"))


def vectors_and_payloads(cluster, node):
    return {id: (vector, payload) for id, (vector, payload, _) in cluster.points(node, "docs").items()}


@pytest.mark.parametrize("how", ["native", "json"])
@pytest.mark.parametrize("shared", [False, True])
def test_a_follower_writes_it(make_cluster, tmp_path, how, shared):
    settings = {"backup.shared": "true", "backup.backup_dir": str(tmp_path / "all")} if shared else {}
    cluster = make_cluster(**settings)
    leader = cluster.leader()
    client = leader.client()
    fill(client)
    made = client.ok("GET", f"/hub/backups/{back_up(client, format=how)}")["backup"]
    (writer,) = writers(cluster)
    assert writer is not leader and made["vector_count"] == POINTS and made["collections"] == ["docs"]
    if not shared:
        ends = "*.wgb" if how == "native" else "*.gz"
        own, copy = (file for node in cluster.nodes for file in files_of(node, ends))
        assert files_of(leader, ends) and own.read_bytes() == copy.read_bytes() and own.name == copy.name
        assert sum(len(files_of(node)) for node in cluster.nodes) == 4  # each has its description
    for node in cluster.nodes:
        assert node.client().ok("GET", "/hub/backups")["backups"] == [made]
    verdict = client.ok("POST", f"/hub/backups/{made['id']}/verify")
    assert verdict["verified"] and verdict["checksum"] == made["checksum"]
    truth = vectors_and_payloads(cluster, leader)
    client.ok("DELETE", "/collections/docs")
    assert client.ok("POST", "/hub/backups/restore", {"backup_id": made["id"]})["success"]
    assert vectors_and_payloads(cluster, leader) == truth
    client.ok("DELETE", f"/hub/backups/{made['id']}")
    assert not any(files_of(node) for node in cluster.nodes) and not list((tmp_path / "all").glob("*/*"))


def test_the_leaders_graph_reaches_every_replica(make_cluster):
    cluster = make_cluster()
    leader = cluster.leader()
    client = leader.client()
    carried_graphs.fill(client)
    made = client.ok("POST", "/hub/backups", {"name": "daily", "format": "native"})["backup"]
    assert writers(cluster)
    # With a file in the place of its segment directory the leader builds nothing that the others could fetch.
    segments = leader.data_dir / "00000000-0000-0000-0000-000000000000"
    segments.rename(leader.directory / "old_segments")
    segments.touch()
    assert client.ok("POST", "/hub/backups/restore", {"backup_id": made["id"], "overwrite": True})["success"]
    leader.kill9()
    successor = cluster.leader()
    carried_graphs.seal(successor.client())
    assert carried_graphs.has_carried(successor, carried_graphs.POINTS)


def test_it_has_all_that_was_acknowledged(make_cluster):
    """Though another node writes it while writes go on."""
    cluster = make_cluster()
    client = cluster.leader().client()
    fill(client)
    client.ok("POST", "/collections", {"name": "live", "dimension": 2})
    written, stop = [], threading.Event()

    def write():
        own = cluster.leader().client()
        while not stop.is_set():
            own.ok("PUT", "/collections/live/points", {"points": [{"id": str(len(written)), "vector": [len(written), 1]}]})
            written.append(str(len(written)))

    writer = threading.Thread(target=write)
    writer.start()
    try:
        for n in range(5):
            cluster.wait_until(lambda n=n: len(written) > 20 * n)
            before = len(written)
            made = client.ok("POST", "/hub/backups", {"name": f"n{n}", "format": "native"})["backup"]
            assert before <= made["vector_count"] - POINTS <= len(written) + 1
            assert client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"]
    finally:
        stop.set()
        writer.join()
    assert writers(cluster) and cluster.leader() not in writers(cluster)


def begin_slowly(cluster, folder=None):
    """A backup that takes some seconds: its job, and the follower that writes it. `folder`: of all nodes; then nobody can tell who that is."""
    leader = cluster.leader()
    client = leader.client()
    fill(client)
    job = client.post("/hub/backups", {"name": "daily"}, headers={"Prefer": "respond-async"}).json()["job"]
    if folder:
        cluster.wait_until(lambda: list(folder.glob("*/*.part")))
        return client, job, None
    at_work = []
    cluster.wait_until(lambda: at_work.extend(n for n in cluster.nodes if files_of(n, "*.part")) or at_work)
    assert at_work[0] is not leader
    return client, job, at_work[0]


def test_a_follower_that_dies_is_replaced(make_cluster):
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})
    client, job, writer = begin_slowly(cluster)
    writer.kill9()
    cluster.wait_until(lambda: client.ok("GET", f"/hub/jobs/{job['id']}")["job"]["state"] != "running")
    ended = client.ok("GET", f"/hub/jobs/{job['id']}")["job"]
    assert ended["state"] == "completed", ended
    made = ended["backup"]
    assert made["vector_count"] == POINTS and client.ok("POST", f"/hub/backups/{made['id']}/verify")["verified"]
    assert sum(len(files_of(node, "*.gz")) for node in cluster.alive()) == 2
    writer.start()
    assert writer.client().ok("GET", "/hub/backups")["backups"] == [made]


@pytest.mark.parametrize("shared", [False, True])
@pytest.mark.full
def test_a_follower_that_stood_still_replaces_nothing(make_cluster, tmp_path, shared):
    folder = tmp_path / "all"
    settings = {"backup.shared": "true", "backup.backup_dir": str(folder)} if shared else {}
    cluster = make_cluster(**{"backup.max_mb_per_second": "1", **settings})
    client, job, writer = begin_slowly(cluster, folder if shared else None)
    late = [writer] if writer else [node for node in cluster.nodes if node is not cluster.leader()][:1]
    for node in late:
        node.freeze()
    try:
        cluster.wait_until(lambda: client.ok("GET", f"/hub/jobs/{job['id']}")["job"]["state"] != "running")
    finally:
        for node in late:
            node.thaw()
    made = client.ok("GET", f"/hub/jobs/{job['id']}")["job"]["backup"]
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "later", "vector": [1] * DIMENSION}]})
    time.sleep(8)  # it comes to its end, too
    for node in cluster.nodes:
        assert node.client().ok("POST", f"/hub/backups/{made['id']}/verify")["verified"]
        assert node.client().ok("GET", "/hub/backups")["backups"] == [made]


def test_cancelled_nothing_is_left_of_it_anywhere(make_cluster):
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})
    client, job, _ = begin_slowly(cluster)
    began = time.monotonic()
    assert client.ok("DELETE", f"/hub/jobs/{job['id']}")["job"]["state"] == "cancelled" and time.monotonic() - began < 5
    assert client.ok("GET", "/hub/backups")["backups"] == [] and not any(files_of(node) for node in cluster.nodes)


@pytest.mark.full
def test_a_new_leader_gets_no_file_that_the_old_one_ordered(make_cluster):
    """The same full backup is asked of both, and what was written between is in it. What the old one ordered is given up, and takes nothing along."""
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})
    old = cluster.leader()
    fill(old.client())
    same = {"X-Waggle-Request-Id": "11111111-2222-4333-8444-666666666666", "Prefer": "respond-async"}
    old.client().post("/hub/backups", {"name": "daily"}, headers=same)
    others = [node for node in cluster.nodes if node is not old]
    cluster.wait_until(lambda: any(files_of(node, "*.part") for node in others))
    old.kill9()
    cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
    new = next(node for node in others if cluster.role(node) == "leader")
    client = new.client()
    cluster.wait_until(lambda: client.post("/collections/docs/points", {"points": [{"id": "later", "vector": [1] * DIMENSION}]}).status == 200)

    def made():
        client.post("/hub/backups", {"name": "daily"}, headers=same)
        return [b for b in client.ok("GET", "/hub/backups")["backups"] if b["status"] == "active"]

    cluster.wait_until(made)
    (one,) = made()
    assert one["vector_count"] == POINTS + 1
    time.sleep(17)  # by then nobody works for the old one any more
    for node in others:
        (file,) = files_of(node, "*.gz")
        assert file.name.startswith(one["id"]) and len(files_of(node)) == 2
        assert node.client().ok("POST", f"/hub/backups/{one['id']}/verify")["verified"]


def test_when_the_lead_changes_in_the_middle_one_backup_is_made(make_cluster):
    """The same one is asked of both nodes, as a schedule does."""
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})
    old = cluster.leader()
    fill(old.client())
    base = old.client().ok("POST", "/hub/backups", {"name": "sunday", "format": "native"})["backup"]
    add_points(old.client())
    same = {"X-Waggle-Request-Id": "11111111-2222-4333-8444-555555555555"}
    wish = {"name": "monday", "mode": "incremental"}

    def ask(node):
        try:
            node.client().post("/hub/backups", wish, headers=same)
        except Disconnected:
            pass

    asking = threading.Thread(target=ask, args=(old,))
    asking.start()
    cluster.wait_until(lambda: files_of(old, "*.part"))
    old.freeze()
    try:
        others = [node for node in cluster.nodes if node is not old]
        cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
        new = next(node for node in others if cluster.role(node) == "leader")
        second = threading.Thread(target=ask, args=(new,))
        second.start()
        cluster.wait_until(lambda: files_of(new, "*.part"))
    finally:
        old.thaw()  # both are at work on it now
    asking.join()
    second.join()
    client = new.client()

    def made():
        return [b for b in client.ok("GET", "/hub/backups")["backups"] if b["id"] != base["id"]]

    cluster.wait_until(lambda: made() and made()[0]["status"] == "active")
    (one,) = made()
    time.sleep(3)  # the old leader has come to its end, too
    assert made() == [one] and one["base_id"] == base["id"]
    for node in cluster.nodes:
        assert node.client().ok("POST", f"/hub/backups/{one['id']}/verify")["verified"]
        assert not files_of(node, "*.part")
    used = client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"]
    held = sum(c["storage"] for c in client.ok("GET", "/hub/usage/statistics")["stats"]["collections"])
    assert used == held + base["size_bytes"] + one["size_bytes"]


@pytest.mark.parametrize("new_one_ends_first", [False, True])
def test_a_job_that_begins_on_record_too_late_takes_nothing_away(make_cluster, new_one_ends_first):
    """The old leader wants to write down that it begins. When that gets into the log, another one leads, which makes the same backup, or has made it."""
    cluster = make_cluster(**{"cluster.election_timeout_ms": 1500}, **({} if new_one_ends_first else {"backup.max_mb_per_second": "1"}))
    fill(cluster.any())
    base = cluster.any().ok("POST", "/hub/backups", {"name": "sunday", "format": "native"})["backup"]
    add_points(cluster.any())
    old = cluster.leader()
    others = [node for node in cluster.nodes if node is not old]

    def ask(node, path, body, headers):
        try:
            node.client().post(path, body, headers=headers)
        except Disconnected:
            pass

    def begin(*what):
        asking = threading.Thread(target=ask, args=what)
        asking.start()
        return asking

    def is_waiting():
        return 'vectorizer_upsert_queue_depth{collection=""} 0' not in old.client().get("/metrics").text

    wish = "/hub/backups", {"name": "monday", "mode": "incremental"}, {"X-Waggle-Request-Id": "11111111-2222-4333-8444-555555555555"}
    for node in others:
        node.freeze()
    try:
        # Nobody else has this one, and what comes after it has to wait.
        threads = [begin(old, "/collections/docs/points", {"points": [{"id": "last", "vector": [1] * DIMENSION}]}, {})]
        time.sleep(0.2)
        threads.append(begin(old, *wish))
        cluster.wait_until(lambda: is_waiting() and files_of(old, "*.part"))
        old.freeze()
        for node in others:
            node.thaw()
        cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
        new = next(node for node in others if cluster.role(node) == "leader")
        threads.append(begin(new, *wish))
        wanted = "completed" if new_one_ends_first else "running"
        cluster.wait_until(lambda: any(job["state"] == wanted and job["backup_id"] != base["id"] for job in new.client().ok("GET", "/hub/jobs")["jobs"]))
    finally:
        for node in cluster.nodes:
            node.thaw()
    for thread in threads:
        thread.join()
    time.sleep(1)  # nothing is cleared away by anybody
    made = []

    def ready():
        made[:] = [b for b in new.client().ok("GET", "/hub/backups")["backups"] if b["id"] != base["id"]]
        return all(b["status"] != "creating" for b in made)
    cluster.wait_until(ready)
    assert [(b["status"], b["base_id"]) for b in made] == [("active", base["id"])]
    assert new.client().ok("POST", f"/hub/backups/{made[0]['id']}/verify")["verified"]


def put(node, collection, id):
    node.client().ok("PUT", f"/collections/{collection}/points", {"points": [{"id": id, "vector": [1, 1]}]})


def let_lead(cluster, node):
    client = node.client()
    client.ok("POST", "/cluster/failover", {"replica_id": client.ok("GET", "/cluster/role")["node_id"]})
    cluster.wait_until(lambda: cluster.role(node) == "leader")


def saved_notes(cluster):
    """A backup of a small collection, and one who leads beside one who does not."""
    old = cluster.leader()
    fill(old.client())
    old.client().ok("POST", "/collections", {"name": "notes", "dimension": 2})
    put(old, "notes", "first")
    made = old.client().ok("POST", "/hub/backups", {"name": "notes", "collections": ["notes"]})["backup"]
    return made, old, next(node for node in cluster.nodes if node is not old)


def test_a_restore_that_another_leader_has_done_is_not_done_again(make_cluster):
    """The old leader still waits for its turn with it when it gets the lead back. What was written after the restore stays."""
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})
    made, old, new = saved_notes(cluster)
    same = {"X-Waggle-Request-Id": "11111111-2222-4333-8444-777777777777", "Prefer": "respond-async"}
    wish = {"backup_id": made["id"], "overwrite": True}
    old.client().post("/hub/backups", {"name": "all"}, headers={"Prefer": "respond-async"})  # takes some seconds
    answers = []
    asking = threading.Thread(target=lambda: answers.append(old.client().post("/hub/backups/restore", wish, headers=same)))
    asking.start()
    time.sleep(0.2)
    old.freeze()  # a planned handover would wait for the backup
    try:
        cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in cluster.nodes if node is not old))
    finally:
        old.thaw()

    def restored():
        job = new.client().post("/hub/backups/restore", wish, headers=same).json().get("job")
        return job and job["state"] == "completed"

    cluster.wait_until(restored)
    put(new, "notes", "later")
    assert not answers  # it waits
    let_lead(cluster, old)
    asking.join()
    cluster.wait_until(lambda: all(job["state"] != "running" for job in old.client().ok("GET", "/hub/jobs")["jobs"]))
    assert answers[0].code == "CONFLICT", answers[0].text
    assert set(cluster.points(old, "notes")) == {"first", "later"}


def test_a_restore_whose_node_lost_the_lead_replaces_nothing(make_cluster):
    """Its owner was told that it has failed, and has written since."""
    cluster = make_cluster(**{"backup.max_mb_per_second": "1"})  # so the restore is still reading when its node is frozen
    _, old, _ = saved_notes(cluster)
    made = old.client().ok("POST", "/hub/backups", {"name": "all"})["backup"]
    job = old.client().post("/hub/backups/restore", {"backup_id": made["id"], "overwrite": True}, headers={"Prefer": "respond-async"}).json()["job"]
    old.freeze()
    try:
        others = [node for node in cluster.nodes if node is not old]
        cluster.wait_until(lambda: any(cluster.role(node) == "leader" for node in others))
        new = next(node for node in others if cluster.role(node) == "leader")
        cluster.wait_until(lambda: new.client().ok("GET", f"/hub/jobs/{job['id']}")["job"]["state"] == "failed")
        put(new, "notes", "later")
    finally:
        old.thaw()
    cluster.wait_until(lambda: any(e.get("message") == "a backup was not restored" for e in old.log_events()))
    assert set(cluster.points(new, "notes")) == {"first", "later"}
