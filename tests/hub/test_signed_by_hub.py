"""The signature that a node can demand of every service request."""

from cluster_world import INBOUND_SECRET
from test_limits import SIGNING_ENVIRONMENT, signed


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
