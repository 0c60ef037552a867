"""A graph stays in format 1 until the upgrade is finalized. Then its lists of floats become embeddings, unchanged."""

import numpy as np
import pytest

from cypher_client import Cypher

ALL = "MATCH (c:Passage) RETURN c.e ORDER BY c.n"


@pytest.mark.parametrize("unpacked", ["595121a/standalone", "595121a/encrypted"], indirect=True)
def test_lists_are_converted_after_finalization(upgraded):
    def graph():
        return Cypher(upgraded.tenants()[0][1])

    def stored_bytes():
        return graph().client.ok("GET", "/graph/stats")["storage_bytes"]

    def check():
        assert graph().column(ALL) == lists
        nearest = "CALL db.index.vector.queryNodes('passages', 1, $v) YIELD node RETURN node.n"
        assert [graph().value(nearest, v=lists[n]) for n in (0, 99)] == [0, 99]

    rng = np.random.default_rng(1)
    lists = [rng.normal(size=128).astype("f4" if n else "f8").tolist() for n in range(100)]
    empty = stored_bytes()
    graph().run("CREATE VECTOR INDEX passages FOR (c:Passage) ON c.e OPTIONS {indexConfig: {`vector.dimensions`: 128}}")
    graph().rows("UNWIND range(0, 99) AS n CREATE (:Passage {n: n, e: $all[n]})", all=lists)
    for newer in ("CREATE ({p: point({x: 1, y: 2})})", "CREATE TEXT INDEX FOR (c:Passage) ON c.t"):
        refused = graph().send(newer)
        assert refused.status == 409 and "finalize" in refused.text, refused
    as_lists = stored_bytes() - empty
    upgraded.node.restart()
    check()

    upgraded.operator().ok("POST", "/cluster/upgrade/finalize")
    graph().run("CREATE ({p: point({x: 1, y: 2})})")
    assert stored_bytes() - empty < 0.7 * as_lists
    check()
    upgraded.node.kill9()
    upgraded.node.start()
    check()
