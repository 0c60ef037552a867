"""The scrub verifies hibernated tenants' own databases and encrypted files, and loads only what it has to repair."""

import re

from scrubbing import count, fill, flip, scrub, segments
from store_tables import largest_table
from test_encryption import Place


def test_encrypted_and_hibernated_tenants(start_world, tmp_path):
    at = Place(start_world, tmp_path)
    world, (first, second) = at.world, at.world.users
    for who in (first, second):
        fill(world.client(who), 300)
    assert world.client(first).post("/cluster/scrub").status == 403
    at.node.restart()
    operator = world.service()

    def loads():
        return float(re.search(r"^waggle_tenant_wake_seconds_count (\S+)", operator.get("/metrics").text, re.M)[1])

    before = loads()
    assert scrub(operator) == {}
    assert loads() == before
    for _ in ("hibernated", "loaded"):
        (path,) = (path for path in segments(at.node) if path.is_relative_to(at.home(first)))
        flip(path)
        assert scrub(operator) == {str(path): "rebuilding"}
        assert loads() == before + 1
        world.client(first).seal("docs")
    table = largest_table(at.home(second) / "kv")
    flip(table, 5000)
    assert scrub(operator) == {str(table): "damaged"}
    assert count(world.client(first), "year", 2025) == 300
