"""A backup that is asked for while a collection's points are being rewritten in steps."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from saved import create, held, restore

COUNT, KEPT, DOCS = 600, 10, "/collections/docs"


@pytest.mark.full
def test_a_backup_has_all_of_a_committed_delete_or_snapshot_restore(node, client):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for first in range(0, COUNT, 100):
        ids = range(first, first + 100)
        points = [{"id": n, "vector": [n, 1], "payload": {"n": n, "blob": "x" * 20_000}} for n in ids]
        client.ok("POST", f"{DOCS}/points", {"points": points})
    before, snapshot = held(client, "docs")[0], client.ok("POST", f"{DOCS}/snapshot")["id"]

    def back_up_during(route, body, size):
        with ThreadPoolExecutor() as pool:
            work = pool.submit(node.client().ok, "POST", f"{DOCS}/{route}", body)
            # The list has the final size from the commit on, which precedes the steps.
            while not work.done() and client.ok("GET", "/collections")["collections"][0]["vector_count"] != size:
                pass
            backup = create(client, format="native")
            work.result()
        return backup

    most = {"filter": {"must": [{"key": "n", "range": {"gte": KEPT}}]}}
    deleted = back_up_during("vectors/delete_by_filter", most, KEPT)
    restored = back_up_during(f"snapshots/{snapshot}/restore", None, COUNT)
    for backup, size in ((deleted, KEPT), (restored, COUNT)):
        assert restore(client, backup, overwrite=True)["success"]
        assert held(client, "docs")[0] == {key: point for key, point in before.items() if point[1]["n"] < size}
