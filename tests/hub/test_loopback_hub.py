"""The harness starts no node whose hub is elsewhere. These tests only check configurations."""

import os

import pytest

from loopback_hub import closed_url, refuse_other_hubs
from mock_hub import MockHub
from node import FileNode


@pytest.mark.parametrize("section", ["hub", "cluster"])
def test_a_node_with_the_default_hub_is_refused(tmp_path, section):
    command = FileNode(tmp_path, f"{section}: {{enabled: true}}").command()
    environment = {**os.environ, **MockHub.environment}
    with pytest.raises(AssertionError, match="give the node a hub on loopback"):
        refuse_other_hubs(command, environment)
    with closed_url() as url:
        refuse_other_hubs(command, environment | {"HIVEHUB_API_URL": url})
    refuse_other_hubs([*command, "--set", f"{section}.enabled=false"], environment)
