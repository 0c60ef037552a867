"""Waiting for the archive, copying it, and restoring a cluster from it."""

import contextlib
import datetime
import os
import pathlib
import time

from cluster_nodes import Cluster
from s3_server import BUCKET, REGION


def archive_settings(port):
    """The node also needs `S3Server.environment`."""
    keys = {"region": REGION, "bucket": BUCKET, "endpoint": f"http://127.0.0.1:{port}"}
    return {f"archive.s3.{name}": value for name, value in keys.items()}


def as_text(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).isoformat(timespec="milliseconds")


def wait_until_archived(nodes, headers=None):
    """Returns a time at which the archive has all that was acknowledged before the call, and nothing later."""
    began = time.time()

    def has_all(client):
        asked = time.time()
        status = client.ok("GET", "/cluster/archive")
        return status["state"] == "active" and asked - status["age_seconds"] > began

    clients = [node.client(headers=headers) for node in nodes if node.running]
    Cluster.wait_until(lambda: all(has_all(client) for client in clients))
    time.sleep(0.005)  # States have times in whole milliseconds.
    at = as_text(time.time())
    time.sleep(0.005)
    return at


def copy_archive(source, target):
    """Of a running cluster. Batches come first, since they name checkpoints as their parents."""
    for top in ("log", "checkpoints", "streams", "keys", "owner"):
        for folder, _, names in os.walk(source / top):
            copy = pathlib.Path(target, os.path.relpath(folder, source))
            copy.mkdir(parents=True, exist_ok=True)
            for name in names:
                with contextlib.suppress(FileNotFoundError):
                    (copy / name).write_bytes(pathlib.Path(folder, name).read_bytes())


def wait_for_restore(operator):
    Cluster.wait_until(lambda: not operator.ok("GET", "/cluster/archive")["restore"]["running"])
    return operator.ok("GET", "/cluster/archive")["restore"]


def restore_cluster(operator, at=None):
    operator.ok("POST", "/cluster/archive/restore", {"at": at} if at else {})
    restore = wait_for_restore(operator)
    assert (restore["failed"], restore["damaged_objects"]) == ([], [])
