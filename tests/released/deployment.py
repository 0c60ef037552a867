"""A node and its loopback mock hub, configured from a fixture's manifest. The generator and the tests share it."""

import json
import time
from pathlib import Path

from mock_hub import MockHub, bearer
from node import Node

FIXTURES = Path(__file__).resolve().parents[1] / "fixtures" / "released"


def wait_for(ask, what):
    deadline = time.monotonic() + 120
    while not (answer := ask()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.02)
    return answer


def seal(client, collection):
    wait_for(lambda: client.ok("POST", f"/collections/{collection}/force-save")["flushed"], f"{collection} to seal")


class Deployment:
    """`directory` has the layout of an unpacked fixture. Both processes run inside a `with` block."""

    def __init__(self, directory, manifest):
        self.directory = directory
        self.manifest = manifest
        settings = {**manifest["settings"], "backup.cluster_dir": directory / "cluster_backups"}
        environment = {**MockHub.environment, "VECTORIZER_ADMIN_PASSWORD": manifest["root_password"]}
        self.node = Node(directory, settings, environment)
        if "encryption_key" in manifest:
            key_file = directory / "operator.key"
            key_file.touch(mode=0o600)
            key_file.write_text(manifest["encryption_key"])
            self.node.settings["tenancy.encryption.key_file"] = key_file

    def __enter__(self):
        seed_file = self.directory / "hub.yml"
        seed_file.write_text(json.dumps({"users": self.manifest["hub_users"]}))
        self.hub = MockHub(seed_file=seed_file)
        self.node.settings["hub.api_url"] = self.hub.url
        try:
            self.node.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.node.close()
        self.hub.stop()

    def client(self, key):
        return self.node.client(headers=bearer(key))

    def log_in(self, username, password):
        answer = self.node.client().ok("POST", "/auth/login", {"username": username, "password": password})
        return self.client(answer["access_token"])

    def operator(self):
        return self.log_in("root", self.manifest["root_password"])

    def tenants(self):
        """Each tenant's part of the manifest, with a client. The only tenant of a standalone node has no hub key."""
        return [
            (tenant, self.client(tenant["key"]) if "key" in tenant else self.operator())
            for tenant in self.manifest["tenants"]
        ]

    def compact(self):
        operator = self.operator()
        operator.ok("POST", "/cluster/compaction")
        wait_for(lambda: not operator.ok("GET", "/cluster/compaction")["running"], "the compaction")

    def shared_vector_files(self):
        return list(self.node.data_dir.glob("*/kv/*.vectors"))

    def run_cluster_job(self, kind, path):
        operator = self.operator()
        started = operator.post(path)
        assert started.status == 202, started

        def ended():
            jobs = operator.ok("GET", "/cluster/backups")["jobs"]
            return next((job for job in jobs if job["kind"] == kind and job["state"] != "running"), None)

        job = wait_for(ended, f"the cluster {kind}")
        assert job["state"] == "completed", job
        return job
