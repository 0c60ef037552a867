import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cluster_world import INBOUND_SECRET, World  # noqa: E402
from mcp_client import Mcp  # noqa: E402
from mock_hub import MockHub  # noqa: E402
from model_server import ModelServer, providers_setting  # noqa: E402
from node_fixtures import make_node, node, pytest_runtest_makereport  # noqa: E402,F401
from oauth_issuer import Issuer  # noqa: E402

# Tests of other things must not meet these limits.
NO_LIMITS = {"auth.brute_force.failures": "10000", "hub.paths.get_quota": "", "quotas.defaults.collection_count": "1000000",
             "quotas.defaults.vector_count": "1000000000",
             **{f"rate_limiting.default_requests_per_{unit}": "1000000" for unit in ("minute", "hour", "day")},
             **{f"mcp.rate_limits.requests_per_{unit}": "1000000" for unit in ("minute", "hour")}}


@pytest.fixture
def mcp(node):
    """An open node, spoken to without sessions."""
    return Mcp(node.client())


@pytest.fixture
def model_node(make_node, tmp_path):
    """With an embedding model, which is not the default provider, and a reranker."""
    with ModelServer() as models:
        yield make_node(settings=providers_setting(tmp_path, models.embedder(), models.reranker())).start()


@pytest.fixture
def start_world(make_node):
    hubs = []

    def start(**settings):
        hubs.append(MockHub())
        started = make_node(settings=hubs[-1].settings(**{**NO_LIMITS, **settings}),
                            environment={**hubs[-1].environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET})
        return World(hubs[-1], started.start())

    yield start
    for hub in hubs:
        hub.stop()


@pytest.fixture
def world(start_world):
    return start_world()


@pytest.fixture(scope="session")
def issuer_process():
    with Issuer() as started:
        yield started


@pytest.fixture
def issuer(issuer_process):
    issuer_process.reset()
    return issuer_process
