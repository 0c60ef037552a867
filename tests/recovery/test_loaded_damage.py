"""A segment file that is damaged while it is loaded misleads no merge and no write, and does not end the node."""

import os
import random
import struct
from functools import partial

import pytest

import shared_vectors
from cluster_nodes import Cluster
from qdrant_routes import Qdrant
from scrubbing import DOCS, change_year, count, fill, flip, overwrite, put, scrub, sections, segments, vector, where

RELOADED = "a loaded segment file is damaged"


def test_a_merge_does_not_copy_damage(node):
    client = node.client()
    fill(client)
    (path,) = change_year(node, 7)
    put(client, range(1200, 2400))
    assert not path.exists()
    assert count(client, "year", 2025) == 2400
    assert node.logged(RELOADED)[0]["file"] == str(path)
    assert count(node.restart().client(), "year", 2025) == 2400


def test_writes_by_filter_hit_no_wrong_point_and_miss_none(node):
    client = node.client()
    fill(client)
    for route, body in (
        (f"{DOCS}/vectors/delete_by_filter", where("year", 2024)),
        (f"/qdrant{DOCS}/points/delete?wait=true", where("year", 2024)),
        (f"{DOCS}/vectors/bulk_update_metadata", where("year", 2025) | {"patch": {"native": 1}}),
        (f"/qdrant{DOCS}/points/payload?wait=true", where("year", 2025) | {"payload": {"qdrant": 1}}),
    ):
        (path,) = segments(node)
        overwrite(path, path.read_bytes().index(b":2025"), b":2024")
        client.ok("POST", route, body)
        client.seal("docs")
    assert count(client, "year", 2025) == count(client, "native", 1) == count(client, "qdrant", 1) == 1200


def test_an_indexed_write_verifies_only_its_candidates(node):
    client = node.client()
    fill(client)

    def delete(n):
        return client.ok("POST", f"{DOCS}/vectors/delete_by_filter", where("n", n))["deleted"]

    assert count(client, "n", 1) == delete(1) == 1
    (path,) = change_year(node, 700)
    vectors_at = next(at for kind, at, _ in sections(path) if kind == 7)
    overwrite(path, vectors_at, bytes(4096))
    assert delete(2) == 1
    assert path.exists()
    overwrite(path, path.read_bytes().index(b"p3p4"), b"p4")
    assert delete(3) == 1
    assert [client.get(f"{DOCS}/vectors/p{n}").status for n in (3, 4)] == [404, 200]
    assert count(client, "year", 2025) == 1197


def test_a_write_verifies_other_ids_only_if_it_reads_them(node):
    client = node.client()
    fill(client, 4000)
    route = f"{DOCS}/vectors/delete_by_filter"
    assert client.ok("POST", route, where("n", 1))["deleted"] == 1
    (path,) = segments(node)
    overwrite(path, path.read_bytes().index(b"p2000p2001"), b"x")
    assert client.ok("POST", route, where("n", 2))["deleted"] == 1
    assert not node.logged(RELOADED)
    assert client.ok("POST", route, {"filter": {"must": [{"has_id": ["p2000"]}]}})["deleted"] == 1
    assert node.logged(RELOADED)


NEAR_7 = {"vector": vector(7), "limit": 3, "params": {"exact": True}}
SHOWN = {"with_payload": True, "with_vector": True}
READS_OF_7 = {
    "search": (f"{DOCS}/search", NEAR_7 | {"include_vectors": True}),
    "query": (f"/qdrant{DOCS}/points/query", {"query": vector(7), "params": {"exact": True}} | SHOWN),
    "scroll": (f"/qdrant{DOCS}/points/scroll", where("n", 7) | SHOWN),
    "ordered": (f"/qdrant{DOCS}/points/scroll", {"order_by": "n"} | SHOWN),
}


def check_damage_is_never_returned(client, route, body, damage):
    def read():
        answer = client.post(route, body)
        found = answer.json()
        return answer.code if answer.status != 200 else found.get("results") or found["result"]

    sound = read()
    damage()
    assert read() == "NOT_READY"
    assert read() == sound


@pytest.mark.parametrize("read", READS_OF_7)
def test_a_changed_payload_id_or_vector_is_never_returned(node, read):
    client = node.client()
    fill(client)
    for part in (b'5,"n":7', b"7p8p9", struct.pack("<16f", *vector(7))):
        (path,) = segments(node)
        check_damage_is_never_returned(client, *READS_OF_7[read], partial(flip, path, path.read_bytes().index(part)))
        client.seal("docs")


@pytest.mark.parametrize("name", ["dense", "tokens", "words"])
def test_a_changed_named_vector_is_never_returned(node, name):
    api = Qdrant(node.client())
    dense = {"size": 2, "distance": "Dot"}
    spaces = {"dense": dense, "tokens": dense | {"multivector_config": {"comparator": "max_sim"}}}
    api.ok("PUT", DOCS, {"vectors": spaces, "sparse_vectors": {"words": {}}})
    vectors = {"dense": [11, 12], "tokens": [[21, 22]], "words": {"indices": [1, 2], "values": [31, 32]}}
    api.ok("PUT", f"{DOCS}/points", {"points": [{"id": 1, "vector": vectors}]})
    api.client.seal("docs")
    (path,) = segments(node)
    first = {"dense": 11, "tokens": 21, "words": 31}[name]
    damage = partial(flip, path, path.read_bytes().index(struct.pack("<2f", first, first + 1)))
    query = {"query": [1, 1], "using": "dense"} | SHOWN
    check_damage_is_never_returned(api.client, f"/qdrant{DOCS}/points/query", query, damage)


def test_searches_see_what_a_read_recovered_from_parity(node):
    client = node.client()
    rows = shared_vectors.fill(client)
    client.ok("POST", "/cluster/compaction")
    shared_vectors.wait_until_shared(node)
    shared_vectors.damage(node, rows[230], 4096)
    client.ok("GET", f"{DOCS}/vectors/p230")
    query = {"vector": rows[230].tolist(), "limit": 1, "params": {"exact": True}}
    (hit,) = client.ok("POST", f"{DOCS}/search", query)["results"]
    assert (hit["id"], hit["score"]) == ("p230", 1)


@pytest.mark.parametrize("quantization", ["none", "sq8"])
def test_a_truncated_file_reloads_its_collection(node, quantization):
    client = node.client()
    fill(client, 4200, quantization={"type": quantization})
    query = {"vector": vector(4100), "limit": 5, "params": {"exact": True}}
    before = client.ok("POST", f"{DOCS}/search", query)["results"]
    (path,) = segments(node)
    os.truncate(path, path.stat().st_size // 3)
    refused = client.post(f"{DOCS}/search", query)
    assert (refused.status, refused.code) == (503, "NOT_READY")
    assert path.name not in refused.text
    Cluster.wait_until(lambda: not path.exists())  # without another request
    assert node.logged(RELOADED)[0]["file"] == str(path)
    assert client.ok("POST", f"{DOCS}/search", query)["results"] == before


def fill_all_sections(api):
    dense = {"size": 16, "distance": "Cosine"}
    vectors = {"": dense, "tokens": dense | {"multivector_config": {"comparator": "max_sim"}}}
    graph = {"m": 4, "ef_construct": 16}
    api.ok("PUT", DOCS, {"vectors": vectors, "sparse_vectors": {"words": {}}, "hnsw_config": graph})
    points = [
        {
            "id": n,
            "vector": {"": v, "tokens": [v] * (1 + n % 2), "words": {"indices": [n % 5, 9], "values": [1, n]}},
            "payload": {"n": n, "half": n % 2, "few": n % 7, "content": f"honey bee{n % 3} hive{n % 50}"},
        }
        for n, v in enumerate(map(vector, range(8000)))
    ]
    for first in range(0, len(points), 1000):
        api.ok("PUT", f"{DOCS}/points", {"points": points[first : first + 1000]})
    api.client.seal("docs")


def all_reads():
    points, shown = f"/qdrant{DOCS}/points", {"with_payload": True, "with_vector": True}
    reads = [
        (f"{points}/query", {"query": vector(1), "params": {"hnsw_ef": 10}} | more)
        for more in ({}, shown, where("half", 1), where("few", 1))
    ]
    reads += [(f"{DOCS}/search/text", {"query": text}) for text in ("honey bee1 hive7", '"honey bee1"', "hiv*")]
    return reads + [
        (f"{points}/query", {"query": {"indices": [1, 9], "values": [1, 1]}, "using": "words"} | shown),
        (f"{points}/query", {"query": [vector(1)], "using": "tokens"} | shown),
        (f"{points}/scroll", {"offset": 100} | shown),
        (f"{points}/scroll", {"order_by": "n"}),
        (f"/qdrant{DOCS}/facet", {"key": "few"}),
    ]


@pytest.mark.parametrize(
    ("kinds", "shares"),
    [({2, 12, 14, 15}, [0.05]), pytest.param(range(20), [0, 0.01, 1], marks=pytest.mark.full)],
    ids=["offsets-and-links", "all"],
)
def test_no_bytes_in_a_loaded_file_end_the_node(make_node, kinds, shares):
    """A share of 0 zeroes the section; the others overwrite that share of its bytes at random."""
    node = make_node({"durability.store_vectors_once": "false"}).start()
    client, chance = node.client(), random.Random(1)
    fill_all_sections(Qdrant(client))
    for route, body in all_reads():
        client.ok("POST", route, body)
    for number, share in ((n, s) for n, one in enumerate(sections(*segments(node))) if one[0] in kinds for s in shares):
        client = node.restart().client()  # without what earlier reads have cached
        client.ok("POST", *all_reads()[0])
        client.seal("docs")
        (path,) = segments(node)
        kind, at, size = sections(path)[number]
        intact = path.read_bytes()[at : at + size]
        damaged = bytearray(intact if share else size)
        for place in chance.sample(range(size), int(size * share)):
            damaged[place] = chance.randrange(256)
        overwrite(path, at, damaged)
        for route, body in chance.sample(all_reads(), len(all_reads())):
            assert client.post(route, body).status in (200, 500, 503), (kind, share, route)
        scrub(client)
        assert count(client, "half", 1) == 4000
        client.seal("docs")
