"""Signatures that a node can demand of HiveHub: on quota leases, and on every service request."""

import base64
import json
import subprocess

import pytest

from cluster_nodes import Cluster
from cluster_world import INBOUND_SECRET
from node import NodeFailed
from operator_commands import wagglectl
from test_hub_quotas import DEFAULTS, FAST, quota
from test_limits import SIGNING_ENVIRONMENT, signed

EXPIRES, EXPIRES_UNIX = "2100-01-01T00:00:00Z", 4102444800
LIMITS = {
    "collection_count": 3,
    "vector_count": 7,
    "storage_bytes": 5000,
    "requests_per_minute": None,
    "requests_per_hour": None,
    "requests_per_day": None,
    "requests_per_month": None,
}


class Signer:
    """Follows the manual, with OpenSSL's command line."""

    def __init__(self, file):
        self.file = file
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", file], check=True)
        self.pem = subprocess.check_output(["openssl", "pkey", "-in", file, "-pubout"], text=True)
        self.raw = base64.b64encode(base64.b64decode(self.pem.splitlines()[1])[-32:]).decode()

    def lease(self, user):
        limits = ["null" if limit is None else str(limit) for limit in LIMITS.values()]
        text = self.file.with_suffix(".txt")
        text.write_text("\n".join(["WAGGLE-LEASE-V1", user, str(EXPIRES_UNIX), *limits, "", "", ""]))
        signature = subprocess.check_output(["openssl", "pkeyutl", "-sign", "-rawin", "-inkey", self.file, "-in", text])
        return {"expires_at": EXPIRES, "signature": base64.b64encode(signature).decode()}


@pytest.fixture
def signer(tmp_path):
    return Signer(tmp_path / "hub.pem")


@pytest.mark.parametrize(("form", "nested"), [("pem", False), ("raw", True)])
def test_only_a_signed_lease_sets_limits(start_world, hub, signer, tmp_path, form, nested):
    settings = {"hub.entitlement.public_key": getattr(signer, form), "hub.circuit_breaker.failures": 1000}
    world = start_world(**DEFAULTS, **settings)

    def limit_with(lease_of, **changed):
        user = hub.user("someone")
        hub.control("POST", f"/quotas/{user}", {"limits": LIMITS | changed, "lease": lease_of(user), "nested": nested})
        return quota(world.service(user))["vectors"]["limit"]

    assert limit_with(signer.lease) == 7
    for name in LIMITS:
        assert limit_with(signer.lease, **{name: 999}) == 100000, name
    for lease_of in (
        Signer(tmp_path / "other.pem").lease,
        lambda _: signer.lease(world.users["acme"]),
        lambda user: signer.lease(user) | {"expires_at": "2101-01-01T00:00:00Z"},
        lambda _: {"expires_at": EXPIRES, "signature": "AAAA"},
        lambda _: {"expires_at": EXPIRES},
        lambda _: {},
    ):
        assert limit_with(lease_of) == 100000


def test_the_last_verified_lease_stays_in_force(start_world, hub, signer):
    world = start_world(**DEFAULTS, **FAST, **{"hub.entitlement.public_key": signer.raw})
    user = world.users["acme"]
    hub.control("POST", f"/quotas/{user}", {"limits": LIMITS, "lease": signer.lease(user)})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    hub.control("POST", f"/quotas/{user}", {"limits": {"vector_count": None}})
    world.node.restart()
    assert quota(world.client("acme"))["vectors"]["limit"] == 7
    Cluster.wait_until(lambda: "does not match its signature" in world.node.log_tail())


def test_doctor_fails_while_leases_are_rejected(start_world, hub, signer, tmp_path):
    world = start_world(**DEFAULTS, **{"hub.entitlement.public_key": signer.raw})
    operator = hub.key(world.users["acme"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")["key"]
    quota(world.client("acme"))
    Cluster.wait_until(lambda: "hivehub_error" in world.service().get("/cluster/health").json())
    config, service_key = tmp_path / "node.yml", hub.environment["HIVEHUB_SERVICE_API_KEY"]
    config.touch(0o600)
    config.write_text(f"hub: {{enabled: true, api_url: '{hub.url}', service_api_key: '{service_key}'}}")
    for options in ([], ["--config", config]):
        done = wagglectl(world.node, operator, "--output", "json", "doctor", *options)
        results = {found["check"]: found["result"] for found in json.loads(done.stdout)["checks"]}
        assert (done.returncode, results["hub leases"]) == (1, "fault")


def test_an_unusable_public_key_stops_the_start(start_world):
    with pytest.raises(NodeFailed, match="must be an Ed25519 public key"):
        start_world(**{"hub.entitlement.public_key": "AAAA"})


def test_a_signing_secret_demands_signatures_of_version_2(start_world):
    assert start_world().service().get("/health").status == 200, "there is no signing secret"
    world = start_world(environment=SIGNING_ENVIRONMENT)
    assert world.service().get("/health").code == "AUTH_SIGNATURE_INVALID"
    old = world.node.client(headers=signed("GET", "/health", version=1)).get("/health")
    assert old.status == 401 and "hub.signing.accept_v1" in old.text
    for path, status in (("/health", 200), ("/other", 401)):
        headers = signed("GET", path, **{"x-hivehub-service": INBOUND_SECRET})
        assert world.node.client(headers=headers).get("/health").status == status
    assert world.client("acme").get("/health").status == 200
