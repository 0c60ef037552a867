"""Everything that names the product's version has that of meson.build."""

import re
import subprocess

import pytest

from node import REPOSITORY, built
from tools.dev.version import COPIES, outdated_copies, project_version

VERSION = project_version()


@pytest.mark.parametrize("program", ["waggled", "wagglectl", "mock-hub"])
def test_a_program_prints_it(program):
    assert subprocess.check_output([built(f"tools/{program}/{program}"), "--version"], text=True).split()[1] == VERSION


def test_a_node_reports_it(node):
    client = node.client()
    assert client.ok("GET", "/health")["version"] == VERSION
    assert client.ok("GET", "/openapi.json")["info"]["version"] == VERSION
    assert [member["metadata"]["version"] for member in client.ok("GET", "/cluster/nodes")["nodes"]] == [VERSION]


def test_the_chart_and_the_sdks_have_it():
    assert list(outdated_copies(VERSION)) == [], "run python3 -m tools.dev.version"
    assert len(outdated_copies("0.0.0")) == len(COPIES)


def test_it_is_the_changelogs_latest_release():
    changelog = (REPOSITORY / "CHANGELOG.md").read_text()
    assert re.findall(r"^## (\S+) - (?:\d{4}-\d\d-\d\d|unreleased)$", changelog, re.MULTILINE)[0] == VERSION
