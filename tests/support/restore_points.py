"""Point-in-time recovery, as a client sees it."""

from cluster_nodes import Cluster
from spread_collections import points_of

RECOVERY = {"backup.pitr.enabled": "true"}
POINT_BYTES = 50_000


def window(client):
    return client.ok("GET", "/hub/restore-points")


def await_window(client):
    Cluster.wait_until(lambda: client.get("/hub/restore-points").json().get("earliest"))


def moment(client):
    """The newest restore point, and the points of `docs` there."""
    return window(client)["latest"], points_of(client)


def restored(client, **target):
    """The points of `docs` at an `lsn` or `at`."""
    answer = client.ok("POST", "/hub/backups/restore", {**target, "collections": ["docs"], "target_suffix": "_then"})
    assert answer["success"], answer
    points = points_of(client, "docs_then")
    client.ok("DELETE", "/collections/docs_then")
    return points


def write_large(client, count, turn=0):
    points = [
        {"id": f"large{n}", "vector": [n, turn + 1], "payload": {"fill": "x" * POINT_BYTES, "large": True}}
        for n in range(count)
    ]
    client.ok("POST", "/collections/docs/points", {"points": points})
