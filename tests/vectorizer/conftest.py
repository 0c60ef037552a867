import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_nodes import Cluster
from cluster_world import World
from mock_hub import MockHub
from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: F401

NO_LIMITS = {
    "auth.brute_force.failures": "10000",
    "rate_limiting.default_requests_per_minute": "1000000",
    "rate_limiting.default_requests_per_hour": "1000000",
    "rate_limiting.default_requests_per_day": "1000000",
    "hub.paths.get_quota": "",
}


@pytest.fixture
def start_world(make_node):  # noqa: F811
    with MockHub() as hub:

        def start(settings=None):
            made = make_node(settings=hub.settings(**NO_LIMITS, **(settings or {})), environment=hub.environment)
            return World(hub, made.start())

        yield start


@pytest.fixture(params=["standalone", "tenant", "follower"])
def endpoint(request, make_node):  # noqa: F811
    """The arguments of a scenario program: the base URL, and an API key where one is needed."""
    keys = []
    if request.param == "standalone":
        serving = make_node().start()
    elif request.param == "tenant":
        world = request.getfixturevalue("start_world")()
        serving, keys = world.node, [world.keys["acme"]["key"]]
        # The scenario asserts exact lists and counts, so it fails if anything of this shows.
        world.client("birch").ok("POST", "/insert", {"collection": "notes", "text": "bees make honey"})
    else:
        cluster = Cluster(make_node, 3, {"cluster.election_timeout_ms": 5000})
        leader = cluster.leader()
        serving = next(one for one in cluster.nodes if one is not leader)
    return [f"http://127.0.0.1:{serving.port}/vectorizer", *keys]
