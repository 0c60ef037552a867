"""Back to any moment that is kept: what a client remembers of it comes back, whatever became of points and collections since."""
import copy
import datetime
import random
import subprocess
import time

import pytest

from node import built
from saved import fill, held
from test_jobs import begin, end_of

PITR = {"backup.pitr.enabled": "true"}


@pytest.fixture
def past(make_node):
    """A node that keeps the past, and already does so."""
    node = make_node(PITR).start()
    client = node.client()
    client.ok("POST", "/collections", {"name": "first", "dimension": 2})
    until_kept(client)
    client.ok("DELETE", "/collections/first")
    return node


def until_kept(client, seconds=20):
    limit = time.monotonic() + seconds
    while not client.ok("GET", "/hub/restore-points")["earliest"]:
        assert time.monotonic() < limit, "no history begins"
        time.sleep(0.05)


def latest(client):
    return client.ok("GET", "/hub/restore-points")["latest"]


def contents(client):
    names = [c["name"] for c in client.ok("GET", "/collections")["collections"]]
    return {name: held(client, name)[0] for name in names}


def back(client, **to):
    answer = client.ok("POST", "/hub/backups/restore", to)
    assert answer["success"], answer
    return answer["restore_result"]


class Life:
    """Random writes, and what a reader would find."""

    def __init__(self, node, seed):
        self.client, self.rng, self.now, self.seen = node.client(), random.Random(seed), {}, {}

    def step(self):
        rng, client = self.rng, self.client
        name = f"c{rng.randrange(3)}"
        points = self.now.get(name)
        dice = rng.random()
        if points is None:
            answer = client.post("/collections", {"name": name, "dimension": 2, "sharding": {"shard_count": rng.choice((1, 3))}})
            self.now[name] = {}
        elif dice < 0.5:
            some = {f"p{rng.randrange(40)}": [float(rng.randrange(100)), 1.0] for _ in range(rng.randint(1, 20))}
            payload = {"n": rng.randrange(100)}
            answer = client.post(f"/collections/{name}/points", {"points": [{"id": id, "vector": v, "payload": payload} for id, v in some.items()]})
            points |= {id: (v, payload) for id, v in some.items()}
        elif dice < 0.8 and points:
            id = rng.choice(sorted(points))
            if rng.random() < 0.5:
                answer = client.delete(f"/collections/{name}/vectors/{id}")
                del points[id]
            else:
                answer = client.put(f"/collections/{name}/vectors/{id}", {"payload": {"changed": True}})
                points[id] = (points[id][0], {"changed": True})
        elif dice < 0.9 and len(self.now) < 3:
            other = next(f"c{n}" for n in range(3) if f"c{n}" not in self.now)
            answer = client.post(f"/collections/{name}/rename", {"new_name": other})
            self.now[other] = self.now.pop(name)
        else:
            answer = client.delete(f"/collections/{name}")
            del self.now[name]
        assert answer.status in (200, 201), answer
        self.seen[latest(client)["lsn"]] = copy.deepcopy(self.now)

    def check(self, lsn):
        was = self.seen[lsn]
        result = back(self.client, lsn=lsn, target_suffix="_then")
        assert sorted(result["collections_restored"]) == sorted(name + "_then" for name in was) and result["backup_id"] is None
        for name, points in was.items():
            assert held(self.client, name + "_then")[0] == points, (lsn, name)
            self.client.ok("DELETE", f"/collections/{name}_then")


@pytest.mark.parametrize("seed", [1, 2])
def test_every_write_can_be_gone_back_to(make_node, seed):
    node = make_node(PITR).start()
    node.client().ok("POST", "/collections", {"name": "c0", "dimension": 2})
    until_kept(node.client())
    life = Life(node, seed)
    life.now["c0"] = {}
    for _ in range(4):
        for _ in range(40):
            life.step()
        node.kill9()
        life.client = node.start().client()
        for lsn in life.rng.sample(sorted(life.seen), 6):
            life.check(lsn)
        assert contents(life.client) == life.now


def test_by_time(past):
    client = past.client()
    fill(client, "docs", 30)
    before = held(client, "docs")[0]
    time.sleep(0.05)
    at = datetime.datetime.now(datetime.timezone.utc)
    time.sleep(0.05)
    client.ok("DELETE", "/collections/docs")
    fill(client, "docs", 5, seed=2)
    assert back(client, at=at.isoformat())["collections_skipped"] == ["docs"]
    assert back(client, at=at.isoformat(), overwrite=True)["vectors_restored"] == 30 and held(client, "docs")[0] == before
    # What took its place is not lost either.
    points = client.ok("GET", "/hub/restore-points")
    lsns = [mark["lsn"] for mark in points["marks"]]
    assert lsns == sorted(set(lsns)) and points["earliest"]["lsn"] <= lsns[0] and lsns[-1] == points["latest"]["lsn"] and points["bytes"] > 0
    assert back(client, at=points["marks"][-2]["at"], target_suffix="_2")["vectors_restored"] == 5
    assert back(client, lsn=points["latest"]["lsn"], target_suffix="_3", collections=["docs"])["vectors_restored"] == 30


def test_what_is_not_kept_is_refused(past, make_node):
    client = past.client()
    points = client.ok("GET", "/hub/restore-points")
    for to in ({"lsn": points["latest"]["lsn"] + 1000}, {"at": "2001-01-01T00:00:00Z"}, {"at": "2999-01-01T00:00:00Z"}):
        answer = client.post("/hub/backups/restore", to)
        assert answer.status == 400 and answer.code == "VALIDATION_ERROR", answer
        assert answer.error["details"]["earliest"] == points["earliest"] and answer.error["details"]["latest"] == points["latest"]
        assert f"which is {points['earliest'][next(iter(to))]} to " in answer.text
    for body in ({"at": "yesterday"}, {"at": "2999-01-01T00:00:00Z", "lsn": 1}, {"lsn": 1, "backup_id": "x"}, {"lsn": -1}, {}):
        assert client.post("/hub/backups/restore", body).code == "VALIDATION_ERROR"
    off = make_node().start().client()
    off.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    assert off.ok("GET", "/hub/restore-points")["earliest"] is None
    assert off.post("/hub/backups/restore", {"lsn": 1}).error["details"]["earliest"] is None


def test_as_a_job_while_others_write(past):
    client, other = past.client(), past.client()
    fill(client, "docs", 2000)
    before = held(client, "docs")[0]
    lsn = latest(client)["lsn"]
    client.ok("DELETE", "/collections/docs")
    job = begin(client, "/hub/backups/restore", {"lsn": lsn})
    assert job["backup_id"] is None and job["collections"] == ["docs"]
    other.ok("POST", "/collections", {"name": "new", "dimension": 2})
    other.ok("POST", "/collections/new/points", {"points": [{"id": n, "vector": [n, 1]} for n in range(50)]})
    done = end_of(client, job)
    assert done["state"] == "completed" and done["restore_result"]["lsn"] == lsn and done["progress"] == {"points_done": 2000, "points_total": 2000}
    assert held(client, "docs")[0] == before and len(held(client, "new")[0]) == 50


def test_turned_off_it_is_gone(past):
    client = past.client()
    fill(client, "docs", 100)
    client.ok("DELETE", "/collections/docs")
    assert client.ok("GET", "/hub/restore-points")["bytes"] > 0
    assert past.stop() == 0
    past.settings = {key: value for key, value in past.settings.items() if key not in PITR}
    client = past.start().client()
    limit = time.monotonic() + 20
    while client.ok("GET", "/hub/restore-points")["earliest"]:
        assert time.monotonic() < limit
        time.sleep(0.05)
    assert client.post("/hub/backups/restore", {"lsn": 5}).code == "VALIDATION_ERROR"


def test_wagglectl(past):
    def ctl(*arguments, code=0):
        done = subprocess.run([built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{past.port}", *arguments], capture_output=True, text=True,
                              timeout=60)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    client = past.client()
    fill(client, "docs", 20)
    at = latest(client)
    client.ok("DELETE", "/collections/docs")
    assert at["at"] in ctl("backup", "restore-points") and "24 hours" in ctl("backup", "restore-points")
    assert "docs_old" in ctl("backup", "restore", "--at", at["at"], "--suffix", "_old")
    assert "20" in ctl("backup", "restore", "--lsn", str(at["lsn"]))
    assert held(client, "docs")[0] == held(client, "docs_old")[0]
    assert "--at" in ctl("backup", "restore", code=2)
    assert "outside the range available" in ctl("backup", "restore", "--lsn", "999999", code=1)
