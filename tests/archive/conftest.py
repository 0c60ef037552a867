import contextlib
import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

import seaweed
from archive_steps import archive_settings
from archive_world import ArchiveWorld
from bucket_proxy import BucketProxy
from node_fixtures import make_node, pytest_runtest_makereport  # noqa: F401
from s3_server import S3Server
from sdk_hub import PathsHub

NEEDS_SEAWEED = pytest.mark.skipif(seaweed.program() is None, reason="needs SeaweedFS, which check --full installs")


@pytest.fixture
def hub():
    with PathsHub() as running:
        yield running


@pytest.fixture
def directory(tmp_path):
    return tmp_path / "archive"


@pytest.fixture
def mock_bucket():
    with S3Server() as server, BucketProxy(server) as proxy:
        server.page_size = 7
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
def start_world(make_node, hub, directory):  # noqa: F811
    """start_world(nodes=1, bucket=None, **settings); without a bucket the archive is in `directory`."""

    def start(nodes=1, bucket=None, **settings):
        place = archive_settings(bucket.port) if bucket else {"archive.dir": directory}
        return ArchiveWorld(make_node, hub, nodes, place | {"hub.paths.get_quota": ""} | settings)

    return start


@pytest.fixture
def world(start_world):
    return start_world()
