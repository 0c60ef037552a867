"""Named dense, sparse and multi-vectors give NumPy's answers in memory, in segment files and after a restore."""

import numpy as np
import pytest

from node import REPOSITORY
from qdrant_routes import Qdrant
from vector_oracle import COLLECTION, best_scores, check_searches, check_stored, random_points, random_vector, scores

POINTS = "/collections/docs/points"


def load(api, count=120, **settings):
    points = random_points(np.random.default_rng(count), range(count))
    api.ok("PUT", "/collections/docs", COLLECTION | settings)
    for at in range(0, count, 1000):
        api.ok("PUT", POINTS, {"points": points[at : at + 1000]})
    return points


@pytest.mark.parametrize("shards", [1, 3])
def test_in_memory_in_files_and_after_a_restart(node, qdrant, shards):
    points = load(qdrant, shard_number=shards)
    check_searches(qdrant, points)
    qdrant.client.seal("docs")
    assert node.segment_files()
    qdrant.ok("POST", POINTS + "/delete", {"points": list(range(0, 120, 10))})
    changed = random_points(np.random.default_rng(2), range(1, 120, 10))
    qdrant.ok("PUT", POINTS, {"points": changed})
    points = [p for p in ({p["id"]: p for p in points + changed}).values() if p["id"] % 10]
    for api in (qdrant, None):
        api = api or Qdrant(node.restart().client())
        check_searches(api, points)
        check_stored(api, points)
    assert "failed verification" not in node.log_tail(1000)


def test_each_dense_vector_gets_a_graph(qdrant):
    points = load(qdrant, 6000)
    qdrant.client.seal("docs")
    assert qdrant.ok("GET", "/collections/docs")["indexed_vectors_count"] == 6000
    rng = np.random.default_rng(3)
    for name in ("", "half", "bytes"):
        found = 0
        for _ in range(10):
            query = random_vector(rng, name)
            expected = scores(points, name, query)
            best = best_scores(expected, name, 10)
            hits = qdrant.ok("POST", POINTS + "/query", {"query": query, "using": name})["points"]
            found += sum(expected[hit["id"]] in best for hit in hits)
        assert found >= 97, name


@pytest.mark.parametrize("how", ["native", "json"])
def test_a_backup_brings_all_vectors_back(qdrant, how):
    points = load(qdrant)
    made = qdrant.client.ok("POST", "/hub/backups", {"name": "all", "format": how})["backup"]
    before = qdrant.ok("GET", "/collections/docs")["config"]
    qdrant.ok("DELETE", "/collections/docs")
    qdrant.client.ok("POST", "/hub/backups/restore", {"backup_id": made["id"]})
    assert qdrant.ok("GET", "/collections/docs")["config"] == before
    check_searches(qdrant, points)
    check_stored(qdrant, points)


@pytest.mark.parametrize("name", ["backup_v3.wgb", "backup_json_v2.json.gz"])
def test_the_golden_backups_are_restored(qdrant, name):
    uploaded = qdrant.client.post("/hub/backups/upload?name=golden", (REPOSITORY / "tests/golden" / name).read_bytes())
    qdrant.client.ok("POST", "/hub/backups/restore", {"backup_id": uploaded.json()["backup"]["id"]})
    points = random_points(np.random.default_rng(12), range(12))
    check_searches(qdrant, points)
    check_stored(qdrant, points)


def test_one_vector_is_updated_or_deleted_and_the_others_stay(api):
    points = load(api)
    sparse = {"indices": [3], "values": [2.0]}
    api.ok("PUT", POINTS + "/vectors", {"points": [{"id": 0, "vector": {"plain": sparse}}]})
    api.ok("POST", POINTS + "/vectors/delete", {"vector": ["", "tokens"], "points": [1]})
    api.ok(
        "POST",
        POINTS + "/vectors/delete",
        {"vector": ["half"], "filter": {"must": {"key": "n", "match": {"value": 2}}}},
    )
    points[0]["vector"]["plain"] = sparse
    for point, name in [(points[1], ""), (points[1], "tokens"), *((p, "half") for p in points[2::3])]:
        point["vector"].pop(name, None)
    check_stored(api, points)
    check_searches(api, points)


def test_a_deletion_with_too_many_names_is_refused_whole(api):
    names = [f"{n:0200}" for n in range(18)]
    api.ok("PUT", "/collections/docs", {"sparse_vectors": {name: {} for name in names}})
    sparse = {"indices": [3], "values": [2.0]}
    api.ok("PUT", POINTS, {"points": [{"id": 1, "vector": dict.fromkeys(names, sparse)}]})
    for target in ({"points": [1]}, {"filter": {}}):
        refused = api.refused("POST", POINTS + "/vectors/delete", {"vector": names, **target})
        assert "too many names" in refused["status"]["error"]
    api.ok("POST", POINTS + "/vectors/delete", {"vector": names[1:], "points": [1]})
    assert api.ok("GET", POINTS + "/1")["vector"] == {names[0]: sparse}


def test_a_dropped_name_starts_empty_when_it_is_declared_again(api):
    load(api)
    before = api.client.ok("GET", "/collections/docs")["size"]
    api.ok("DELETE", "/collections/docs/vectors/half")
    after = api.client.ok("GET", "/collections/docs")["size"]
    assert after["total_bytes"] - after["index_bytes"] < before["total_bytes"] - before["index_bytes"]
    api.ok("PUT", "/collections/docs/vectors/half", {"dense": {"size": 6, "distance": "Euclid", "datatype": "float16"}})
    assert api.ok("POST", POINTS + "/query", {"query": [0] * 6, "using": "half"})["points"] == []


@pytest.mark.parametrize(
    ("vector", "status", "words"),
    [
        ({"nope": [1]}, 400, "nope"),
        ({"half": [1, 2]}, 400, "expected dim: 6, got 2 for vector 'half'"),
        ({"half": [1e6] * 6}, 400, "65504"),
        ({"plain": [1, 2]}, 400, "plain"),
        ({"plain": {"indices": [1, 1], "values": [1, 2]}}, 422, "unique"),
        ({"tokens": [[1, 2, 3, 4], [1]]}, 422, "same dimension"),
    ],
)
def test_a_wrong_vector_is_named_and_nothing_of_its_batch_is_written(api, vector, status, words):
    api.ok("PUT", "/collections/docs", COLLECTION)
    batch = {"points": [{"id": 1, "vector": {}}, {"id": 2, "vector": vector}]}
    refused = api.client.request("PUT", "/qdrant" + POINTS, batch)
    assert refused.status == status
    assert words in refused.json()["status"]["error"]
    assert api.ok("POST", POINTS + "/count", {})["count"] == 0


@pytest.mark.parametrize(
    ("condition", "written"),
    [
        ({"update_mode": "insert_only"}, [2]),
        ({"update_mode": "update_only"}, [0, 1]),
        ({"update_filter": {"must": {"key": "n", "match": {"value": 1}}}}, [1, 2]),
    ],
)
def test_a_conditional_upsert_skips_the_other_points(api, condition, written):
    load(api, 2)
    api.ok("PUT", POINTS, {"points": [{"id": i, "vector": {}, "payload": {"new": True}} for i in range(3)]} | condition)
    assert [p["id"] for p in api.ok("POST", POINTS + "/scroll", {})["points"] if "new" in p["payload"]] == written


def test_the_native_routes(node):
    client = node.client()
    spaces = {"image": {"dimension": 2, "metric": "manhattan"}, "words": {"type": "sparse"}}
    assert client.ok("POST", "/collections", {"name": "docs", "named_vectors": spaces})["dimension"] == 0
    vectors = {"image": [1, 2], "words": {"indices": [7], "values": [3]}}
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "a", "named_vectors": vectors}]})
    (hit,) = client.ok("POST", "/collections/docs/search", {"using": "image", "vector": [0, 0]})["results"]
    assert (hit["distance"], hit["score"], hit["named_vectors"]) == (3, 0.25, vectors)
    assert "no default vector" in client.post("/collections/docs/search", {"vector": [0, 0]}).text
    updated = client.ok("PUT", "/collections/docs/vectors/a", {"named_vectors": {"image": None}})
    assert updated["named_vectors"] == {"words": vectors["words"]}
