"""kill -9 in the middle: nothing is half there, and nothing is left of it."""
import random
import threading
import time

import pytest

from client import Disconnected
from saved import create, fill, held, restore


def killed_during(node, method, path, body, after):
    """Sends a request and kills the node so many seconds later; whether it had answered."""
    answered = []

    def ask():
        try:
            answered.append(node.client().request(method, path, body).status)
        except Disconnected:
            pass

    asking = threading.Thread(target=ask)
    asking.start()
    time.sleep(after)
    node.kill9()
    asking.join()
    return answered


def until_quiet(client, seconds=20):
    """What is left of interrupted jobs is cleared away without being asked."""
    limit = time.monotonic() + seconds
    while client.ok("GET", "/hub/usage/quota")["quota"]["storage"]["used"] != expected(client):
        assert time.monotonic() < limit, "something is left"
        time.sleep(0.1)


def expected(client):
    points = sum(c["size_bytes"] for c in client.ok("GET", "/hub/backups")["backups"])
    return points + sum(one["storage"] for one in client.ok("GET", "/hub/usage/statistics")["stats"]["collections"])


@pytest.mark.full
def test_create(node):
    client = node.client()
    fill(client, "docs", 4000, dimension=32)
    rng, kept = random.Random(3), []
    for n in range(6):
        killed_during(node, "POST", "/hub/backups", {"name": f"n{n}"}, rng.uniform(0.01, 0.6))
        client = node.start().client()
        there = client.ok("GET", "/hub/backups")["backups"]
        assert [b["id"] for b in there if b["id"] in kept] == kept[::-1]
        for backup in there:
            assert backup["status"] == "active" and client.ok("POST", f"/hub/backups/{backup['id']}/verify")["verified"]
        until_quiet(client)
        kept.append(create(client, name=f"kept{n}")["id"])
        for backup in there:
            if backup["id"] not in kept:
                client.ok("DELETE", f"/hub/backups/{backup['id']}")


def test_restore(node):
    client = node.client()
    fill(client, "docs", 3000, dimension=32)
    made, saved = create(client), held(client, "docs")
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "later", "vector": [1] * 32}]})
    later = held(client, "docs")
    rng, halves = random.Random(4), 0
    for _ in range(8):
        answered = killed_during(node, "POST", "/hub/backups/restore", {"backup_id": made["id"], "overwrite": True}, rng.uniform(0.05, 0.8))
        client = node.start().client()
        now = held(client, "docs")
        assert now in (saved, later) and (not answered or now == saved)
        halves += now == later
        until_quiet(client)
        assert [c["name"] for c in client.ok("GET", "/collections")["collections"]] == ["docs"]
        if now == saved:
            client.ok("POST", "/collections/docs/points", {"points": [{"id": "later", "vector": [1] * 32}]})
    assert halves > 0, "no restore was interrupted"
    assert restore(client, made, overwrite=True)["success"] and held(client, "docs") == saved
