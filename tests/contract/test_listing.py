"""Pages in the order of ids, over several shards and over sealed and unsealed rows."""

import json
import urllib.parse

EVEN = {"must": [{"key": "even", "match": {"value": True}}]}


def create(node, shards):
    client = node.client()
    client.ok("POST", "/collections", {"name": "c", "dimension": 2, "sharding": {"shard_count": shards}})
    return client


def upsert(client, numbers):
    for at in range(0, len(numbers), 1000):
        points = [{"id": n, "vector": [n, 1], "payload": {"even": n % 2 == 0}} for n in numbers[at : at + 1000]]
        client.ok("PUT", "/collections/c/points", {"points": points})


def test_offsets_over_shards(node):
    client = create(node, 3)
    upsert(client, range(17_000))  # more than are skipped in one step
    ids = sorted(map(str, range(17_000)))
    for offset in (0, 1, 16_384, 16_385, 16_990, 16_995, 17_000, 10**9):
        page = client.ok("GET", f"/collections/c/vectors?limit=10&offset={offset}")
        assert [point["id"] for point in page["vectors"]] == ids[offset : offset + 10]
        assert ("next_cursor" in page) == (offset + 10 < len(ids))


def test_each_api_pages_in_its_own_order(node):
    client = create(node, 2)
    upsert(client, range(2999, -1, -1))
    client.seal("c")
    upsert(client, range(2900, 3100))
    even = list(range(0, 3100, 2))

    seen, body = [], {"limit": 170, "filter": EVEN}
    while body.get("offset", 0) is not None:
        page = client.ok("POST", "/qdrant/collections/c/points/scroll", body)["result"]
        seen += [point["id"] for point in page["points"]]
        body["offset"] = page["next_page_offset"]
    assert seen == even

    seen, cursor = [], ""
    path = "/collections/c/vectors?limit=170&filter=" + urllib.parse.quote(json.dumps(EVEN))
    while cursor is not None:
        page = client.ok("GET", f"{path}&cursor={cursor}")
        assert page["total"] == len(even)
        seen += [point["id"] for point in page["vectors"]]
        cursor = page.get("next_cursor")
    assert seen == sorted(map(str, even))
