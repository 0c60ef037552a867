"""`./waggle check` leaves this file out, and says so, if the TCK's folder is absent."""

from node import REPOSITORY
from opencypher_tck import run_all
from tools.dev.catalog import TCK_FOLDER


def test_the_published_table_is_what_the_tck_gives(graph):
    table, failures = run_all(graph, TCK_FOLDER)
    assert table in (REPOSITORY / "docs/internals/graph-queries.md").read_text(), "\n".join([*failures, table])
