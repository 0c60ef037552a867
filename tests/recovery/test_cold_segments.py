"""A large collection answers before its files have been read, and a small one is packed when its writes pause."""

import numpy as np
import pytest

from backup_steps import new_master_key
from disk_collections import PAGED, embeddings, metric, packed, payload_of, recall, segment_files, upsert
from qdrant_routes import Qdrant
from scrubbing import flip
from waiting import until

ROWS, DIMENSION = 6000, 1536
POINTS, QUERIES = embeddings(ROWS, DIMENSION), embeddings(10, DIMENSION, seed=2)
READ = "waggle_block_read_bytes_total"
WAX = {"must": [{"key": "content", "match": {"text": "wax"}}]}


def fill(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "hnsw": {"m": 8, "ef_construction": 40}})
    upsert(client, "docs", POINTS)
    client.seal("docs")
    Qdrant(client).ok("PUT", "/collections/docs/index", {"field_name": "content", "field_schema": "text"})
    client.seal("docs")


def index_files(node):
    return sorted(node.data_dir.glob("*-*/*/*/*.index"))


def has_an_index_file_for_each_segment(node):
    return index_files(node) == [path.with_suffix(".index") for path in segment_files(node)]


def check(client, deleted=()):
    """Of whichever stage the collection is in."""
    wanted = [n for n in range(ROWS) if n not in deleted and "wax" in payload_of(n)["content"]]
    assert Qdrant(client).ok("POST", "/collections/docs/points/count", {"filter": WAX})["count"] == len(wanted)
    assert recall(client, "docs", POINTS, QUERIES, ~np.isin(np.arange(ROWS), deleted)) >= 0.95


@pytest.mark.parametrize("encrypted", [False, pytest.param(True, marks=pytest.mark.full)])
def test_a_load_opens_a_file_cold_and_then_reads_it_whole(make_node, tmp_path, encrypted):
    settings = new_master_key(tmp_path / "master.key") | {"hub.tenant_isolation": "storage"}
    node = make_node(settings if encrypted else {}).start()
    fill(node)
    (index,) = index_files(node)
    assert (b"nectar" in index.read_bytes()) != encrypted
    written = index.stat().st_mtime_ns
    node.client().ok("POST", "/batch_delete", {"collection": "docs", "ids": ["0", "1", "2"]})
    node.kill9()
    client = node.start().client()
    client.ok("POST", "/collections/docs/search", {"vector": packed(QUERIES[0]), "limit": 1})
    cached = metric(client, "waggle_block_cache_bytes")
    charged = metric(client, 'waggle_memory_used_bytes{use="indexes"}') - cached
    assert charged >= (POINTS.nbytes if encrypted else ROWS * DIMENSION), "the room for warming is taken at once"
    check(client, [0, 1, 2])
    assert metric(client, READ) > 0
    until(lambda: metric(client, PAGED) == 0, "the file is read whole")
    read = metric(client, READ)
    check(client, [0, 1, 2])
    assert metric(client, READ) == read
    assert index.stat().st_mtime_ns == written


@pytest.mark.full
def test_an_index_file_is_replaced_if_it_is_damaged_and_goes_with_its_segment(node):
    fill(node)
    (index,) = index_files(node)
    saved = index.read_bytes()
    for damage in (index.unlink, lambda: flip(index, 10), lambda: flip(index, len(saved) - 100)):
        node.stop()
        damage()
        client = node.start().client()
        check(client)
        client.seal("docs")
        assert index.read_bytes() == saved
    deleted = list(range(0, ROWS, 6))
    node.client().ok("POST", "/batch_delete", {"collection": "docs", "ids": [str(n) for n in deleted]})
    node.client().ok("POST", "/cluster/compaction")
    until(lambda: not index.exists() and has_an_index_file_for_each_segment(node), "the segment is rewritten")
    check(node.restart().client(), deleted)


def test_a_file_that_was_damaged_before_its_load_gives_no_wrong_answer(node):
    fill(node)
    node.stop()
    (path,) = segment_files(node)
    flip(path, path.read_bytes().index(b'{"n":3000,') + 5)
    client = node.start().client()

    def nearest():
        answer = client.post("/collections/docs/search", {"vector": packed(POINTS[3000]), "limit": 1})
        assert answer.status in (200, 503), answer
        return answer.status == 200 and answer.json()["results"][0]

    assert until(nearest, "an answer")["payload"] == payload_of(3000)
    client.seal("docs")
    assert not path.exists()
    check(client)


def test_a_quiet_small_collection_is_packed(node):
    client, random = node.client(), np.random.default_rng(1)
    vectors = embeddings(100, 384)
    texts = [" ".join(f"w{word}" for word in random.zipf(1.2, 120) % 50_000) for _ in vectors]
    client.ok("POST", "/collections", {"name": "docs", "dimension": 384})
    points = [{"id": n, "vector": packed(vectors[n]), "payload": {"content": texts[n]}} for n in range(100)]
    client.ok("POST", "/collections/docs/points", {"points": points})
    query = {"vector": packed(vectors[0]), "query": texts[1][:30]}
    before = client.ok("POST", "/collections/docs/hybrid_search", query)["results"]
    data = vectors.nbytes + sum(map(len, texts))
    uses = [f'waggle_memory_used_bytes{{use="{use}"}}' for use in ("unsealed", "indexes")]
    until(lambda: sum(metric(client, use) for use in uses) < 2 * data, "the points are packed")
    assert client.ok("POST", "/collections/docs/hybrid_search", query)["results"] == before
    assert not segment_files(node)
    client.seal("docs")
    assert len(segment_files(node)) == 1
    assert node.restart().client().ok("POST", "/collections/docs/hybrid_search", query)["results"] == before
