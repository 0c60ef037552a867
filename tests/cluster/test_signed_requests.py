"""A signed service request counts once in a cluster, whichever node it is sent to."""

import itertools
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "hub"))

from test_limits import SIGNING_ENVIRONMENT, signed


def test_no_other_node_answers_a_signed_read_again(company):
    # The fixture's operator does not sign. A signature that is sent is checked all the same.
    world = company(environment=SIGNING_ENVIRONMENT, **{"hub.signing.accept_unsigned": "true"})
    world.client("acme").ok("POST", "/collections", {"name": "docs", "dimension": 2})
    for first, other in itertools.permutations(world.cluster.nodes, 2):
        headers = signed("GET", "/collections/docs", user=world.users["acme"])
        assert first.client().get("/collections/docs", headers=headers).status == 200
        again = other.client().get("/collections/docs", headers=headers | {"X-Waggle-Consistency": "eventual"})
        assert again.status == 401
        assert "Duplicate request nonce" in again.text
        # A request that succeeds keeps the address from being blocked.
        for node in world.cluster.nodes:
            node.client().ok("GET", "/health", headers=signed("GET", "/health"))
