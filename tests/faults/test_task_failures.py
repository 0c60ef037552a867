"""An exception in any service's background task is logged and counted, and the task runs again."""

import re

import pytest

from bucket_proxy import offload_settings
from cluster_nodes import Cluster
from faults import fault_names, inject
from s3_server import KEY_ID, SECRET, S3Server

# Groups that have a sleeping task only while they have work. They get the fault too, but need not throw it.
ON_DEMAND = {"cluster_backup_calls", "job_runner", "peer_transport", "state_copy", "supervisor", "user_status"}
ON_DEMAND |= {"hub_accounts", "hub_detector", "plans"}


def failures(world):
    text = world.service().get("/metrics").text
    found = re.findall(r'^waggle_task_failures_total\{service="(\w+)"\} (\d+)', text, re.M)
    return {service: int(count) for service, count in found}


@pytest.fixture
def offloading(tmp_path):
    (file := tmp_path / "s3-credentials").touch(0o600)
    file.write_text(f"[default]\naws_access_key_id = {KEY_ID}\naws_secret_access_key = {SECRET}\n")
    with S3Server() as server:
        yield offload_settings(server.port) | {"offload.s3.credentials_file": file}


def test_every_service_survives_exceptions(company, offloading, tmp_path):
    world = company(**offloading, **{"hub.logs.enabled": "true", "archive.dir": tmp_path / "archive"})
    node = world.node
    groups = {name.removeprefix("throw ") for name in fault_names(node) if name.startswith("throw ")}
    looping = groups - ON_DEMAND
    assert looping >= {"backups", "cluster_controller", "point_expiry", "usage_reporter", "usage_writer"}
    assert failures(world) == {}

    # Only a task that was restarted can throw again. A group has a few tasks, so two rounds would not show it.
    for _ in range(4):
        before = failures(world)
        assert all(inject(node, f"throw {service}") > 0 for service in looping)
        for service in sorted(looping):
            print("waiting for", service)
            Cluster.wait_until(lambda s=service, b=before: failures(world).get(s, 0) > b.get(s, 0))
    for service in groups & ON_DEMAND:
        inject(node, f"throw {service}")

    acme = world.client("acme")
    acme.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    acme.ok("PUT", "/collections/docs/points", {"points": [{"id": "a", "vector": [1, 0]}]})
    assert acme.ok("POST", "/collections/docs/search", {"vector": [1, 0]})["results"][0]["id"] == "a"
    assert node.stop() == 0
    logged = {event["service"] for event in node.log_events() if event.get("why") == "injected fault"}
    assert logged >= looping
