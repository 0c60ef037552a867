"""Collections whose vectors and payloads stay on disk answer like those in memory, and may exceed the memory budget."""

import time

import numpy as np
import pytest

from backup_steps import new_master_key
from disk_collections import PAGED, embeddings, evict, metric, packed, recall, segment_files, upsert
from node import Node
from qdrant_routes import Qdrant
from scrubbing import flip, scrub
from vector_oracle import (
    COLLECTION,
    VECTORS,
    check_native_batch,
    check_native_hybrid,
    check_searches,
    check_stored,
    random_points,
    with_texts,
)
from waiting import until

ROWS, DIMENSION = 5000, 256
GRAPH = {"m": 8, "ef_construction": 40}
POINTS, QUERIES = embeddings(ROWS, DIMENSION), embeddings(30, DIMENSION, seed=2)
READ = "waggle_block_read_bytes_total"
RELOADED = "a loaded segment file is damaged"
GROUP = {"must": [{"key": "group", "match": {"value": "g3"}}]}
NEAR, OTHER = QUERIES[0].tolist(), QUERIES[1].tolist()
SHOWN = {"with_payload": True, "with_vector": True, "limit": 12}
EXACT = {"params": {"exact": True}}
CANDIDATES = {"query": NEAR, "limit": 40, **EXACT}
QDRANT_READS = {
    "query": [
        {"query": NEAR, **EXACT, **SHOWN},
        {"query": NEAR, "offset": 30, "filter": GROUP, **EXACT, **SHOWN},
        {"query": 17, **EXACT, **SHOWN},
        {"query": {"recommend": {"positive": [3, 4], "negative": [5], "strategy": "best_score"}}, **EXACT, **SHOWN},
        {"query": {"discover": {"target": 9, "context": [{"positive": 3, "negative": 4}]}}, **EXACT, **SHOWN},
        {"query": {"context": [{"positive": 3, "negative": 4}]}, **SHOWN},
        {"query": {"nearest": NEAR, "mmr": {"diversity": 0.5, "candidates_limit": 30}}, **EXACT, "limit": 8},
        {"prefetch": CANDIDATES, "query": OTHER, "limit": 8},
        {"prefetch": {"query": {"order_by": "n"}, "limit": 40}, "query": OTHER, "limit": 8},
        {"prefetch": {"filter": GROUP, "limit": 40}, "query": OTHER, "limit": 8},
        {"prefetch": [CANDIDATES, CANDIDATES | {"query": OTHER}], "query": {"fusion": "rrf"}, **SHOWN},
        {"prefetch": CANDIDATES, "query": {"formula": {"sum": ["$score", "n"]}}, **SHOWN},
        {"query": {"order_by": {"key": "n", "direction": "desc"}}, "filter": GROUP, **SHOWN},
    ],
    "query/groups": [{"query": NEAR, "group_by": "group", "group_size": 2, **EXACT, **SHOWN}],
    "scroll": [{"offset": 4000, "filter": GROUP, **SHOWN}, {"order_by": "n", **SHOWN}],
    "count": [{"filter": {"must": [{"key": "content", "match": {"text": "queen"}}]}}],
}
NATIVE_READS = {
    "search": [{"vector": NEAR, "include_vectors": True, "filter": GROUP, **EXACT}],
    "query": [
        {"text": "queen sting", "mode": "keyword", "with_vector": True},
        {"text": "sw* dro*", "mode": "keyword"},
        {"text": '"sting queen"', "mode": "keyword", "filter": GROUP},
    ],
    "hybrid_search": [{"vector": NEAR, "query": "wax swarm", "include_vectors": True, **EXACT}],
}


def encryption(directory, encrypted):
    return new_master_key(directory / "master.key") | {"hub.tenant_isolation": "storage"} if encrypted else {}


def fill(client, name="docs", **settings):
    client.ok("POST", "/collections", {"name": name, "dimension": DIMENSION, "hnsw": GRAPH, **settings})
    upsert(client, name, POINTS)
    client.seal(name)


@pytest.fixture(scope="module", params=[False, True], ids=["plain", "encrypted"])
def twins(request, tmp_path_factory):
    """The same points in `memory` and in `disk`, after a restart."""
    directory = tmp_path_factory.mktemp("twins")
    with Node(directory / "node", encryption(directory, request.param)) as node:
        client = node.start().client()
        for name in ("memory", "disk"):
            fill(client, name, on_disk=name == "disk")
            Qdrant(client).ok("PUT", f"/collections/{name}/index", {"field_name": "n", "field_schema": "integer"})
        yield node.restart()


def test_every_read_answers_as_in_memory(twins):
    client = twins.client()
    api = Qdrant(client)

    def both(read):
        evict(twins)
        on_disk, in_memory = read("disk"), read("memory")
        assert on_disk and on_disk == in_memory

    for route, bodies in QDRANT_READS.items():
        for body in bodies:
            both(lambda name, r=route, b=body: api.ok("POST", f"/collections/{name}/points/{r}", b))
    for route, bodies in NATIVE_READS.items():
        for body in bodies:
            both(lambda name, r=route, b=body: client.ok("POST", f"/collections/{name}/{r}", b)["results"])
    both(lambda name: api.ok("POST", f"/collections/{name}/facet", {"key": "tags", "filter": GROUP}))
    few = {"sample": 20, "limit": 2, "filter": {"must": [{"key": "n", "range": {"lt": 20}}]}}
    both(lambda name: api.ok("POST", f"/collections/{name}/points/search/matrix/offsets", few))
    for hit in api.ok("POST", "/collections/disk/points/query", {"query": {"sample": "random"}, **SHOWN})["points"]:
        stored = POINTS[hit["id"]]
        np.testing.assert_allclose(hit["vector"], stored / np.linalg.norm(stored), rtol=1e-5, atol=1e-7)
    until_paged(client, 1)
    assert RELOADED not in twins.log_tail(10_000)


def test_a_search_reads_a_small_part_of_the_file(twins):
    client = twins.client()
    in_group = np.arange(ROWS) % 7 == 3
    assert recall(client, "disk", POINTS, QUERIES) >= 0.95
    assert recall(client, "disk", POINTS, QUERIES, in_group, filter=GROUP) >= 0.95
    Qdrant(client).ok("DELETE", "/collections/disk/index/n")
    client = twins.restart().client()
    client.ok("POST", "/collections/disk/search", {"vector": packed(QUERIES[0])})
    assert 0 < metric(client, READ) < POINTS.nbytes / 5
    assert metric(client, "waggle_block_cache_bytes") > 0
    Qdrant(client).ok("PUT", "/collections/disk/index", {"field_name": "n", "field_schema": "integer"})


def until_paged(client, count):
    """A replaced file stays open, and counts, until its last reader has let go of it."""
    until(lambda: metric(client, PAGED) == count, f"{count} paged segments are open")


@pytest.mark.parametrize("encrypted", [False, True])
def test_every_kind_of_vector_survives_merges_on_disk(make_node, tmp_path, encrypted):
    node = make_node(encryption(tmp_path, encrypted)).start()
    client = node.client()
    api = Qdrant(client)
    cold = VECTORS | {"tokens": VECTORS["tokens"] | {"memory": "cold"}}
    api.ok("PUT", "/collections/docs", COLLECTION | {"vectors": cold})
    points = with_texts(random_points(np.random.default_rng(4), range(600)))
    for first in (0, 300):
        api.ok("PUT", "/collections/docs/points", {"points": points[first : first + 300]})
        client.seal("docs")
    until_paged(client, 1)
    check_searches(api, points)
    check_stored(api, points)
    check_native_batch(client, points)
    check_native_hybrid(client, points)
    assert RELOADED not in node.log_tail(10_000)


def test_searches_that_share_a_scan_return_their_vectors(make_node, tmp_path):
    client = make_node(encryption(tmp_path, True)).start().client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": DIMENSION, "metric": "dot", "on_disk": True})
    upsert(client, "docs", POINTS[:100])
    client.seal("docs")
    queries = [{"vector": query, "limit": 3} for query in (NEAR, OTHER, NEAR)]
    for answer in client.ok("POST", "/batch_search", {"collection": "docs", "queries": queries})["results"]:
        assert len(answer["results"]) == 3
        for hit in answer["results"]:
            np.testing.assert_array_equal(np.float32(hit["vector"]), POINTS[int(hit["id"])])


def test_the_setting_moves_a_collection_to_disk_and_back(node):
    client = node.client()
    api = Qdrant(client)
    fill(client)

    def check(on_disk):
        client.seal("docs")
        assert client.ok("GET", "/collections/docs").get("on_disk", False) == on_disk
        assert api.ok("GET", "/collections/docs")["config"]["params"]["vectors"].get("on_disk", False) == on_disk
        until_paged(client, int(on_disk))
        assert recall(client, "docs", POINTS, QUERIES[:10]) >= 0.95

    check(False)
    assert client.ok("PUT", "/collections/docs", {"on_disk": True, "description": "cold"})["description"] == "cold"
    check(True)
    files = segment_files(node)
    api.ok("PATCH", "/collections/docs", {"vectors": {"": {"on_disk": False}}})
    check(False)
    api.ok("PATCH", "/collections/docs", {"vectors": {"": {"on_disk": True}}})
    check(True)
    assert segment_files(node) == files
    assert client.ok("POST", "/collections/docs/reencode", {"target_encoding": "fp32"})["state"] == "completed"


def test_a_setting_that_is_no_boolean_is_refused(node):
    client = node.client()
    config = {"name": "docs", "dimension": 2}
    assert client.post("/collections", config | {"on_disk": "yes"}).code == "VALIDATION_ERROR"
    client.ok("POST", "/collections", config | {"on_disk": True})
    assert client.put("/collections/docs", {"on_disk": 0}).code == "VALIDATION_ERROR"
    assert client.ok("GET", "/collections/docs")["on_disk"]


def test_writes_by_filter_work_on_disk(node):
    client = node.client()
    api = Qdrant(client)
    fill(client, on_disk=True)
    api.ok("POST", "/collections/docs/points/payload", {"filter": GROUP, "payload": {"group": "moved"}})
    api.ok("POST", "/collections/docs/points/delete", {"filter": {"must": [{"key": "n", "range": {"gte": 3000}}]}})
    client.seal("docs")
    moved = {"must": [{"key": "group", "match": {"value": "moved"}}]}
    client = node.restart().client()
    assert Qdrant(client).ok("POST", "/collections/docs/points/count", {"filter": moved})["count"] == 429
    assert recall(client, "docs", POINTS[:3000], QUERIES[:10]) >= 0.95


@pytest.mark.parametrize("encrypted", [False, True])
@pytest.mark.parametrize("found_by", ["search", "scrub"])
def test_a_damaged_block_is_never_served_and_the_file_is_rebuilt(make_node, tmp_path, encrypted, found_by):
    node = make_node(encryption(tmp_path, encrypted)).start()
    fill(node.client(), on_disk=True)
    everything = {"vector": NEAR, "limit": 3, **EXACT}
    sound = node.client().ok("POST", "/collections/docs/search", everything)["results"]
    node.stop()
    (path,) = segment_files(node)
    flip(path)  # among the vectors
    client = node.start().client()
    if found_by == "scrub":
        assert list(scrub(client).values()) == ["rebuilding"]
    else:
        answer = client.post("/collections/docs/search", everything)
        assert answer.code == "NOT_READY" if answer.status != 200 else answer.json()["results"] == sound
        assert node.logged(RELOADED)[0]["file"] == str(path)
    assert client.ok("POST", "/collections/docs/search", everything)["results"] == sound
    client.seal("docs")
    assert not path.exists()
    until_paged(client, 1)


@pytest.mark.parametrize(
    ("rows", "encrypted"),
    [(7000, False), *(pytest.param(22_000, encrypted, marks=pytest.mark.full) for encrypted in (False, True))],
)
def test_the_node_moves_a_collection_to_disk_instead_of_refusing_it(make_node, tmp_path, rows, encrypted):
    budget_mb = 32
    node = make_node({"tenancy.memory_budget_mb": budget_mb, **encryption(tmp_path, encrypted)}).start()
    client = node.client()
    vectors, queries = embeddings(rows, 1536), embeddings(10, 1536, seed=2)
    assert vectors.nbytes > budget_mb << 20
    client.ok("POST", "/collections", {"name": "docs", "dimension": 1536, "hnsw": GRAPH})
    client.ok("POST", "/collections/docs/search", {"vector": packed(queries[0])})
    upsert(client, "docs", vectors, batch=200)
    client.seal("docs")
    assert node.logged("move to disk")
    for _ in range(2):
        assert recall(client, "docs", vectors, queries) >= 0.9
        until_paged(client, len(segment_files(node)))
        assert metric(client, 'waggle_memory_used_bytes{use="indexes"}') < (budget_mb << 20) / 2
        client = node.restart().client()
    assert "on_disk" not in client.ok("GET", "/collections/docs")


@pytest.mark.full
@pytest.mark.parametrize("pause", [0, 0.4], ids=["busy", "each idle for over a second"])
def test_of_collections_that_grow_side_by_side_one_moves_to_disk(make_node, pause):
    """Each alone takes less than half of the budget."""
    node = make_node({"tenancy.memory_budget_mb": 32}).start()
    client = node.client()
    vectors, names, step = embeddings(6000, 1536), ("a", "b", "c", "d"), 100
    for name in names:
        client.ok("POST", "/collections", {"name": name, "dimension": 1536, "hnsw": GRAPH})
    for first in range(0, len(vectors), step):
        for name in names:
            upsert(client, name, vectors[first : first + step], first)
            client.post(f"/collections/{name}/search", {"vector": packed(vectors[0])})
            time.sleep(pause)
        if "move to disk" in node.log_tail():
            break
    assert node.logged("move to disk")
    until(lambda: client.post("/collections/a/search", {"vector": packed(vectors[0])}).status == 200, "a search")
    assert recall(client, "a", vectors[: first + step], vectors[:3]) >= 0.9
