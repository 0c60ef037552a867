import contextlib
import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import seaweed
from bucket_proxy import BucketProxy
from mock_hub import MockHub
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401
from offload_world import OffloadWorld
from s3_server import S3Server

NEEDS_SEAWEED = pytest.mark.skipif(seaweed.program() is None, reason="needs SeaweedFS, which check --full installs")


@pytest.fixture
def mock_bucket():
    with S3Server() as server, BucketProxy(server) as proxy:
        yield proxy
        assert not server.refused


@pytest.fixture(params=["mock", pytest.param("seaweed", marks=[pytest.mark.full, NEEDS_SEAWEED])])
def any_bucket(request, tmp_path):
    with contextlib.ExitStack() as stack:
        if request.param == "mock":
            yield request.getfixturevalue("mock_bucket")
        else:
            server = stack.enter_context(seaweed.Seaweed(tmp_path / "seaweed")).wait_ready()
            yield stack.enter_context(BucketProxy(server))


@pytest.fixture
def start_world(make_node):  # noqa: F811
    """start_world(bucket, nodes=1, **settings)"""
    with MockHub() as hub:
        yield lambda bucket, nodes=1, **settings: OffloadWorld(make_node, hub, bucket, nodes, settings)


@pytest.fixture
def world(start_world, mock_bucket):
    return start_world(mock_bucket)
