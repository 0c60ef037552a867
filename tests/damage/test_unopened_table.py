"""A node that cannot open its store names the file that is damaged."""

import pytest

from node import Node, NodeFailed


def test_a_table_with_damaged_properties_is_named_and_not_the_manifest(tmp_path):
    with Node(tmp_path) as node:
        node.start().client().ok("POST", "/collections", {"name": "docs", "dimension": 2})
        node.restart()
        node.stop()
        table = max(tmp_path.rglob("*.sst"))
        content = table.read_bytes()
        # The names of a table's properties are sorted, and each is stored without the prefix of the one before it.
        assert b"mparator" in content
        table.write_bytes(content.replace(b"mparator", bytes(8)))
        with pytest.raises(NodeFailed, match=f"the store is damaged in [^ ]*{table.name}"):
            node.start()
