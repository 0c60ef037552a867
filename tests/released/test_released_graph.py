"""A graph of format 1 gets embeddings for its lists of floats, and today's scores for its full-text index."""

import pytest

from deployment import wait_for
from property_graph_sample import INDEXES, cypher


@pytest.mark.parametrize("unpacked", ["2975cec/unfinalized"], indirect=True)
def test_lists_are_converted_without_a_write(upgraded):
    expected = upgraded.manifest["graph_lists"]
    lists = expected["lists"]

    def check():
        _, client = upgraded.tenants()[0]
        assert cypher(client, "MATCH (p:Passage) RETURN p.e ORDER BY p.n") == [[one] for one in lists]
        nearest = "CALL db.index.vector.queryNodes('passages', 1, $v) YIELD node RETURN node.n"
        assert [cypher(client, nearest, v=lists[n]) for n in (0, 99)] == [[[0]], [[99]]]
        return client.ok("GET", "/graph/stats")["storage_bytes"] - expected["bytes_without"]

    wait_for(lambda: check() < 0.7 * expected["bytes"], "the conversion")
    upgraded.node.kill9()
    upgraded.node.start()
    assert check() < 0.7 * expected["bytes"]


@pytest.mark.parametrize("unpacked", ["595121a/standalone"], indirect=True)
def test_an_old_full_text_index_scores_as_a_new_one(upgraded):
    client = upgraded.operator()
    search = "CALL db.index.fulltext.queryNodes('bee_note', 'dances rest*') YIELD node, score RETURN node.key, score"
    old = sorted(cypher(client, search))
    cypher(client, "DROP INDEX bee_note")
    cypher(client, INDEXES["bee_note"])
    assert old and sorted(cypher(client, search)) == old
