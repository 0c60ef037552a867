import json
import shutil
import sys
import tarfile
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))

from deployment import FIXTURES, Deployment

pytest.register_assert_rewrite("released_checks", "named_vector_sample", "property_graph_sample")

# They are named, not searched for, so that a missing archive fails.
ARCHIVES = [
    f"{revision}/{mode}"
    for revision in ("8520bde", "595121a", "2975cec")
    for mode in ("standalone", "multi-tenant", "tenant-databases", "encrypted")
]


@pytest.fixture(params=ARCHIVES)
def unpacked(request, tmp_path):
    """A deployment on a copy of a fixture, not started yet."""
    with tarfile.open(FIXTURES / f"{request.param}.tar.xz") as archive:
        archive.extractall(tmp_path, filter="tar")
    deployment = Deployment(tmp_path, json.loads((tmp_path / "manifest.json").read_text()))
    yield deployment
    print(deployment.node.log_tail())


@pytest.fixture
def upgraded(unpacked):
    """Today's node, running on the released data directory."""
    with unpacked:
        yield unpacked


@pytest.fixture
def fresh(unpacked):
    """Today's node, running on an empty data directory beside the released backups."""
    shutil.rmtree(unpacked.node.data_dir)
    with unpacked:
        yield unpacked
