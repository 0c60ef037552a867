"""The scrub of backups counts from their creation, not from the node's start."""

from node import built
from saved import create, fill, wait_until

HOUR = 3600


def test_a_node_that_restarts_within_the_interval_finds_a_damaged_backup(make_node, tmp_path):
    suspended = tmp_path / "suspended"
    clock = {"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SUSPENDED_FILE": str(suspended)}
    node = make_node(environment=clock).start()
    fill(node.client(), "docs")
    old = create(node.client(), format="native")["id"]
    node.environment["CLOCK_SKEW_SECONDS"] = str(169 * HOUR)
    client = node.restart().client()
    young = create(client, format="native")["id"]
    for file in node.data_dir.rglob("*.wgb"):
        file.write_bytes(file.read_bytes()[:-1])

    def states():
        return {one["id"]: one["status"] for one in node.client().ok("GET", "/hub/backups")["backups"]}

    suspended.write_bytes(bytes(HOUR + 1))
    wait_until(lambda: states()[old] == "corrupt")
    assert states()[young] == "active"
