"""Master keys, cluster backup jobs and copies in a bucket, as an operator handles them."""

import secrets
import subprocess

from cluster_nodes import Cluster
from node import built


def new_master_key(file):
    """Writes one, and returns the settings of a node that uses it."""
    file.touch(mode=0o600)
    file.write_text(secrets.token_hex(32))
    return {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": file}


def ctl(*words, key=None, node=None, token=None):
    """Runs wagglectl with the master key in the file `key`. Its output is in bytes."""
    given = {
        "WAGGLE_TENANCY__ENCRYPTION__KEY_FILE": key,
        "WAGGLE_ENDPOINT": node and f"http://127.0.0.1:{node.port}",
        "WAGGLE_TOKEN": token,
    }
    environment = {name: str(value) for name, value in given.items() if value}
    command = [built("tools/wagglectl/wagglectl"), *words]
    return subprocess.run(command, env=environment, input=b"", capture_output=True, check=False)


def ctl_ok(*words, **options):
    done = ctl(*words, **options)
    assert done.returncode == 0, done
    return done.stdout


def cluster_job(operator, path="", outcome="completed"):
    """Starts a job below /cluster/backups, and returns it when it has ended."""
    started = operator.post("/cluster/backups" + path)
    assert started.status == 202, started
    job = started.json()["job"]

    def has_ended():
        job.update(next(j for j in operator.ok("GET", "/cluster/backups")["jobs"] if j["kind"] == job["kind"]))
        return job["state"] != "running"

    Cluster.wait_until(has_ended, 300)
    assert job["state"] == outcome, job
    return job


def back_up(client, **options):
    backup = client.ok("POST", "/hub/backups", {"name": "daily", **options})["backup"]["id"]
    Cluster.wait_until(lambda: client.ok("GET", f"/hub/backups/{backup}")["backup"]["status"] == "active")
    return backup


def back_up_to_bucket(client, **options):
    backup = back_up(client, **{"format": "native", **options})
    Cluster.wait_until(lambda: client.ok("GET", f"/hub/backups/{backup}")["backup"]["remote"] == "stored")
    return backup


def run_job(client, path, body):
    """Repeats the request while its job outlives the deadline."""
    while (response := client.post(path, body)).status == 504:
        pass
    assert response.status == 200 and response.json().get("success", True), response.text
    return response.json()


def restore_over(client, **source):
    return run_job(client, "/hub/backups/restore", {"overwrite": True, **source})


def lose_backup_files(nodes, backup):
    folders = {node.settings.get("backup.backup_dir", node.data_dir / "hub_backups") for node in nodes}
    files = [file for folder in folders for file in folder.glob(f"*/{backup}.wgb")]
    assert files
    for file in files:
        file.unlink()
