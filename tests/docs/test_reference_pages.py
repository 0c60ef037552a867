"""The tables in docs/reference agree with the code, and the tool that updates them notices each kind of change."""

import re

import pytest
import source_tables
from markdown_tables import Table, refresh
from update_reference import REFERENCE, readers

from node import Node, build_dir

PAGES = readers(build_dir())
HEADER = ("Key", "Default", "Description")
PAGE = "| Key | Default | Description |\n|---|---|---|\n{}\n| Other | Table |\n|---|---|\n| `a` | kept |\n"


@pytest.mark.parametrize("name", PAGES)
def test_page_is_current(name):
    page = (REFERENCE / f"{name}.md").read_text(encoding="utf-8")
    current, undescribed = refresh(page, PAGES[name]())
    assert page.splitlines() == current.splitlines(), f"run tools/docs/update_reference.py {name}"
    assert not undescribed, f"describe these rows in docs/reference/{name}.md"


def test_source_readers_find_what_a_node_serves(tmp_path):
    node = Node(tmp_path)
    try:
        client = node.start().client()
        paths = client.get("/openapi.json").json()["paths"]
        exposed = re.findall(r"^# TYPE (\w+) (\w+)$", client.get("/metrics").text, re.M)
    finally:
        node.close()
    served = {f"{method.upper()} {path}" for path, methods in paths.items() for method in methods}
    assert served
    assert served <= set(source_tables.routes().rows)
    assert exposed
    assert set(exposed) <= {(name, cells[0]) for name, cells in source_tables.metrics().rows.items()}


def test_changed_value_is_rewritten_and_description_kept():
    page = PAGE.format("| `a` | 1 | x \\| y |\n")
    assert refresh(page, Table(HEADER, {"a": ["2"]})) == (PAGE.format("| `a` | 2 | x \\| y |\n"), [])


def test_obsolete_row_is_dropped_and_new_row_needs_a_description():
    table = Table(HEADER, {"b": ["2"]})
    updated = PAGE.format("| `b` | 2 |  |\n")
    assert refresh(PAGE.format("| `a` | 1 | x |\n"), table) == (updated, ["b"])
    assert refresh(updated, table) == (updated, ["b"])


def test_reader_that_finds_nothing_does_not_empty_the_page():
    with pytest.raises(ValueError, match="found no 'Key' rows"):
        refresh(PAGE.format("| `a` | 1 | x |\n"), Table(HEADER, {}))
