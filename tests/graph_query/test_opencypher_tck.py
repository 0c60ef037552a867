"""`./waggle check` leaves this file out, and says so, if the TCK's folder is absent."""

import re

import pytest

from cypher_over_http import UnsupportedError
from node import REPOSITORY
from opencypher_tck import run_all
from tools.dev.catalog import TCK_FOLDER


def published(column):
    page = (REPOSITORY / "docs/internals/graph-queries.md").read_text().partition("## Conformance")[2]
    rows = re.findall(r"^\| `?([\w/-]+)`? \| (\d+) \| (\d+) \| (\d+) \|$", page.replace(",", ""), re.MULTILINE)
    return {row[0]: (int(row[1 + ("Node", "Library").index(column)]), int(row[3])) for row in rows}


def test_a_node_passes_the_published_cases(node_graph):
    counts, failures = run_all(node_graph, TCK_FOLDER)
    assert [failure for failure in failures if not isinstance(failure[1], UnsupportedError)] == []
    assert counts == published("Node")
    passed, total = counts["All"]
    assert passed >= 0.98 * total


def test_the_library_passes_the_cases_with_test_procedures(graph):
    counts, failures = run_all(graph, TCK_FOLDER, only="Call")
    assert counts["clauses/call"] == published("Library")["clauses/call"], failures


@pytest.mark.full
def test_the_library_passes_the_published_cases(graph):
    counts, failures = run_all(graph, TCK_FOLDER)
    assert counts == published("Library"), failures
