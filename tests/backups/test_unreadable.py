"""A collection that can't be read fails the backup, and whoever asked hears which one it is."""
import subprocess

from node import built
from saved import create


def test_it_is_named(node):
    client = node.client()
    for name, text in (("bees", "x"), ("docs", "y" * 57)):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
        client.ok("POST", f"/collections/{name}/points", {"points": [{"id": n, "vector": [n, 1], "payload": {"n": text}} for n in range(20)]})
    assert node.stop() == 0
    # A payload has its length before it: 65, which is an A.
    subprocess.run([built("tests/support/spoil-state"), node.data_dir, 'A{"n":"y', 'B{"n":"y'], check=True)
    client = node.start().client()
    refused = client.post("/hub/backups", {"name": "daily"})
    assert refused.status == 500 and refused.code == "BACKUP_CREATE_ERROR" and refused.json()["details"] == {"collection": "docs"}
    assert refused.json()["message"] == "The backup could not be made: Collection 'docs' can't be read: its data is damaged on disk"
    begun = client.post("/hub/backups", {"name": "daily"}, headers={"Prefer": "respond-async"}).json()["job"]
    while (job := client.ok("GET", f"/hub/jobs/{begun['id']}")["job"])["state"] == "running":
        pass
    assert job["state"] == "failed" and job["error"] == {"code": refused.code, "message": refused.json()["message"]}
    assert not [b for b in client.ok("GET", "/hub/backups")["backups"] if b["status"] != "failed"]
    assert create(client, collections=["bees"])["vector_count"] == 20
