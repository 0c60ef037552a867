"""Backups that are made by themselves. The hours pass by a clock that a restarted node finds later than it was."""
import json

import pytest

from node import built
from saved import create, fill, wait_until

HOUR = 3600


@pytest.fixture
def later(make_node):
    """A node, and what lets so many hours pass for it."""
    node = make_node(environment={"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SKEW_SECONDS": "0"}).start()

    def pass_hours(hours):
        node.environment["CLOCK_SKEW_SECONDS"] = str(int(node.environment["CLOCK_SKEW_SECONDS"]) + hours * HOUR)
        node.restart()
        return node.client()
    return node, pass_hours


def schedule(client):
    return client.ok("GET", "/hub/backups/schedule")["schedule"]


def runs(client, outcome):
    line = f'waggle_backup_schedule_runs_total{{outcome="{outcome}"}} '
    return next(float(text[len(line):]) for text in client.get("/metrics").body.decode().splitlines() if text.startswith(line))


def test_a_schedule_is_checked_and_shown(client):
    assert client.ok("GET", "/hub/backups/schedule")["schedule"] is None
    for wrong, field in (({}, "every_hours"), ({"every_hours": 0}, "every_hours"), ({"every_hours": 1, "daily_at": "03:00"}, "every_hours"),
                         ({"daily_at": "3:00"}, "daily_at"), ({"every_hours": 1, "mode": "some"}, "mode"), ({"every_hours": 1, "format": "tar"}, "format"),
                         ({"every_hours": 1, "mode": "incremental", "format": "json"}, "format"), ({"every_hours": 1, "full_every": 33}, "full_every"),
                         ({"every_hours": 1, "collections": []}, "collections"), ({"every_hours": 1, "keep": -1}, "keep"),
                         ({"every_hours": 1, "keep": 11}, "keep")):
        answer = client.put("/hub/backups/schedule", wrong)
        assert answer.status == 400 and answer.json()["details"]["field"] == field, (wrong, answer)
    assert schedule(client) is None
    said = {"daily_at": "03:30", "mode": "incremental", "full_every": 5, "keep": 9, "collections": ["docs"]}
    made = client.ok("PUT", "/hub/backups/schedule", said)["schedule"]
    assert made == schedule(client) and {key: made[key] for key in said} == said and made["format"] == "native" and made["last"] is None
    assert made["next_at"][11:16] >= "03:30" and made["next_at"][11:16] <= "04:00"
    client.ok("DELETE", "/hub/backups/schedule")
    client.ok("DELETE", "/hub/backups/schedule")
    assert schedule(client) is None


def test_chains_end_and_old_ones_go(later):
    node, pass_hours = later
    client = node.client()
    fill(client, "docs")
    own = create(client, "by hand")
    client.ok("PUT", "/hub/backups/schedule", {"every_hours": 2, "mode": "incremental", "full_every": 2, "keep": 2})
    kinds = []
    for n in range(5):
        client.ok("POST", "/collections/docs/points", {"points": [{"id": f"new-{n}", "vector": [n + 1] * 8}]})
        client = pass_hours(2 if n != 1 else 50)  # many were missed: one makes up for them
        count = n + 1
        wait_until(lambda client=client, count=count: (schedule(client)["last"] or {}).get("due_at", "") and runs(client, "made") == 1, 40)
        last = schedule(client)["last"]
        kinds.append(client.ok("GET", f"/hub/backups/{last['backup_id']}")["backup"]["kind"])
    assert kinds == ["full", "incremental", "full", "incremental", "full"]
    # The newest two, and what the older of them adds to.
    wait_until(lambda: len(schedule(client)["backups"]) == 3)
    there = [b["id"] for b in client.ok("GET", "/hub/backups")["backups"]]
    assert sorted(there) == sorted([own["id"], *schedule(client)["backups"]])
    client.ok("DELETE", "/hub/backups/schedule")
    client = pass_hours(48)
    assert [b["id"] for b in client.ok("GET", "/hub/backups")["backups"]] == there


def test_keep_spares_the_last_backup_of_a_collection(later):
    node, pass_hours = later
    client = node.client()
    for name in ("first", "second"):
        fill(client, name, 3)
    for name in ("first", "second", "second"):
        client.ok("PUT", "/hub/backups/schedule", {"every_hours": 2, "keep": 1, "collections": [name]})
        client = pass_hours(2)
        wait_until(lambda client=client: runs(client, "made") == 1, 40)
    wait_until(lambda: [b["collections"] for b in client.ok("GET", "/hub/backups")["backups"]] == [["second"], ["first"]])


def test_one_that_fails_says_why(later):
    node, pass_hours = later
    client = node.client()
    fill(client, "docs", 10)
    client.ok("PUT", "/hub/backups/schedule", {"every_hours": 1, "collections": ["gone"]})
    client = pass_hours(1)
    wait_until(lambda: schedule(client)["last"], 40)
    last = schedule(client)["last"]
    assert last["backup_id"] is None and last["error"]["code"] == "COLLECTION_NOT_FOUND" and "gone" in last["error"]["message"]
    assert runs(client, "failed") == 1 and runs(client, "made") == 0 and schedule(client)["next_at"] > last["ended_at"]


def test_the_command_line(client, ctl):
    assert "No backup schedule is set" in ctl("backup", "schedule")
    ctl("backup", "schedule", "--incremental", code=1)
    assert "incremental" in ctl("backup", "schedule", "--every-hours", "24", "--incremental", "--keep", "8")
    assert json.loads(ctl("backup", "schedule", "--output", "json"))["schedule"]["keep"] == 8
    for no_backup in ("schedule", ""):
        ctl("backup", "delete", no_backup, "--yes", code=2)
    ctl("backup", "schedule", "--full-every", "3")
    assert [schedule(client)[name] for name in ("every_hours", "mode", "full_every", "keep")] == [24, "incremental", 3, 8]
    ctl("backup", "schedule", "--clear", "--keep", "2")
    assert [schedule(client)[name] for name in ("every_hours", "mode", "format", "keep")] == [24, "full", "native", 2]
    ctl("backup", "schedule", "--off")
    assert schedule(client) is None
