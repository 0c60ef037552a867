"""The audit log outlives its node."""

import json

from cluster_nodes import Cluster
from operator_commands import wagglectl

OPERATOR_KEY = "hh_admin_" + "o" * 40


def download(world, directory, *words):
    done = wagglectl(world.node, OPERATOR_KEY, "archive", "audit", "--to", str(directory), *words)
    return done, sorted(directory.iterdir())


def deletions(logs):
    lines = [line for log in logs for file in log.iterdir() for line in file.read_text().splitlines()]
    return sorted(record["target"] for record in map(json.loads, lines) if record.get("method") == "DELETE")


def test_the_records_of_lost_nodes_are_downloaded_and_verify(world, directory, tmp_path):
    tenant = world.tenant()
    world.hub.key(tenant.id, "ADMIN", key=OPERATOR_KEY, scope="operator")
    world.archived()
    tenant.client().ok("DELETE", "/collections/docs")
    world.node.restart()  # A stop uploads at once.
    uploaded = set(directory.glob("audit/*/*/*"))
    tenant.client().ok("POST", "/collections", {"name": "second", "dimension": 2})
    tenant.client().ok("DELETE", "/collections/second")
    Cluster.wait_until(lambda: set(directory.glob("audit/*/*/0*")) > uploaded)
    assert not [path for path in directory.glob("audit/*/*/0*") if tenant.id.encode() in path.read_bytes()]
    world.lose_and_restore()

    done, logs = download(world, tmp_path / "all")
    assert (done.returncode, deletions(logs)) == (0, ["docs", "second"])
    for log in logs:
        assert wagglectl(world.node, "", "audit", "verify", "--dir", str(log)).returncode == 0
    assert download(world, tmp_path / "none", "--from", "2999-01-01")[1] == []
    assert "must be a day" in download(world, tmp_path / "bad", "--from", "Monday")[0].stderr

    min(uploaded).write_bytes(b"damaged")
    done, logs = download(world, tmp_path / "rest")
    assert (done.returncode, deletions(logs)) == (1, ["second"])


def test_days_beyond_the_retention_leave_the_archive(world, directory):
    old, foreign = (directory / "audit" / "2020-01-01" / name for name in (f"{'a' * 16}/{0:020}", "notes.txt"))
    old.parent.mkdir(parents=True)
    for path in (old, foreign):
        path.write_text("x")
    Cluster.wait_until(lambda: not old.exists())
    assert foreign.exists()
    assert list(directory.glob("audit/*/*/0*"))
