"""A version that a client has read before a restore never matches after it."""

import pytest

from saved import create, restore

POINT = "/collections/docs/vectors/a"


@pytest.mark.parametrize("deletes_first", [False, True])
def test_a_stale_version_does_not_overwrite_a_restored_point(client, deletes_first):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": "a", "vector": [1, 2]}]})
    seen = [client.ok("GET", POINT)["version"]]
    client.ok("PUT", POINT, {"payload": {"n": 1}})
    backup = create(client)
    for _ in range(2):
        if deletes_first:
            client.ok("DELETE", "/collections/docs")
        assert restore(client, backup, overwrite=True)["success"]
        for stale in seen:
            assert client.put(POINT, {"payload": {"n": 2}, "if_version": stale}).status == 412
        seen.append(client.ok("GET", POINT)["version"])
    assert seen[-1] < 2**53
    client.ok("PUT", POINT, {"payload": {"n": 2}, "if_version": seen[-1]})
