"""Which points a read returns and in what order: pages, ties, thresholds and zero vectors."""

import random

import pytest

POINTS = "/collections/docs/points"
PREFETCH = [{"query": [1, 2], "limit": 30}, {"query": [2, 1], "limit": 30}]


def pages(api, path, body, size, total):
    return [one for at in range(0, total, size) for one in api.ids(path, {**body, "limit": size, "offset": at})]


@pytest.mark.parametrize("distance", ["Cosine", "Euclid", "Dot"])
def test_pages_of_ties(api, distance):
    api.collection(distance=distance, shard_number=2)
    ids = [*range(1, 23), "a", "1x"]
    api.upsert(*((one, [1, 2], {"n": [1, 2]}) for one in ids))
    for path, body, examples in (
        ("search", {"vector": [1, 2]}, set()),
        ("query", {}, set()),
        ("query", {"query": 10}, {10}),
        ("query", {"query": 10, "lookup_from": {"collection": "docs"}}, {10}),
        ("recommend", {"positive": [2, 11], "negative": [3]}, {2, 11, 3}),
        ("recommend", {"positive": [2], "strategy": "best_score"}, {2}),
        ("query", {"query": {"order_by": "n"}}, set()),
        *(
            ("query", {"prefetch": PREFETCH, "query": query}, set())
            for query in ([1, 2], {"fusion": "rrf"}, {"fusion": "dbsf"}, {"formula": 1}, {"order_by": "n"})
        ),
    ):
        paged = pages(api, path, body, 4, 28)
        assert sorted(paged, key=str) == sorted(set(ids) - examples, key=str), body
        assert paged == api.ids(path, {**body, "limit": 30}), body


def test_pages_over_a_graph(api):
    """The graph is so sparse that searches of different depths disagree."""
    draw = random.Random(1)
    vectors = [[draw.randint(-99, 99) for _ in range(24)] for _ in range(6000)]
    api.collection(size=24, hnsw_config={"m": 4, "ef_construct": 8})
    for at in range(0, len(vectors), 1000):
        api.upsert(*enumerate(vectors[at : at + 1000], at))
    api.client.seal("docs")
    assert api.ok("GET", "/collections/docs")["indexed_vectors_count"] == len(vectors)
    narrow = {"params": {"hnsw_ef": 8}}
    for n in range(5):
        prefetch = [{"query": vectors[n + k], "limit": 40, **narrow} for k in (10, 20)]
        for body in ({"query": vectors[n]}, {"query": n + 5}, {"prefetch": prefetch, "query": {"fusion": "rrf"}}):
            assert len(set(pages(api, "query", {**body, **narrow}, 5, 40))) == 40
    assert sorted(pages(api, "query", {"query": vectors[99], **narrow}, 500, 6500)) == list(range(len(vectors)))


def test_an_offset_does_not_shorten_a_sample(api):
    api.collection()
    api.upsert(*((n, [1, n]) for n in range(20)))
    assert sorted(api.ids("query", {"query": {"sample": "random"}, "offset": 5, "limit": 20})) == list(range(20))


def test_a_scroll_lists_a_point_once_per_value(api):
    def scroll(limit=10, **order):
        found = api.ok("POST", f"{POINTS}/scroll", {"order_by": {"key": "n", **order}, "limit": limit})
        return [(point["id"], point["order_value"]) for point in found["points"]]

    api.collection()
    api.upsert((1, [1, 0], {"n": [3, 1, 3]}), (2, [1, 0], {"n": 2}), (3, [1, 0], {"n": [4, 5]}))
    assert scroll() == [(1, 1), (2, 2), (1, 3), (3, 4), (3, 5)]
    assert scroll(2, direction="desc") == [(3, 5), (3, 4)]
    assert scroll(2, start_from=2) == [(2, 2), (1, 3)]


def test_facet_ties_ascend_by_value(api):
    values = ["\n", "a", "a b", -10, -1, 9, 10, 2**64 - 1, False, True]
    api.collection()
    api.upsert(*((n, [1, 0], {"n": value}) for n, value in enumerate(reversed(values))))
    assert [hit["value"] for hit in api.ok("POST", "/collections/docs/facet", {"key": "n"})["hits"]] == values


@pytest.mark.parametrize("distance, threshold", [("Dot", 0), ("Cosine", 0), ("Euclid", 5)])
def test_a_threshold_is_exclusive_except_after_a_fusion(api, distance, threshold):
    api.collection(distance=distance)
    api.upsert((1, [3, 0]), (2, [0, 4]))
    near = {"query": [3, 0]}
    for body in (near, {"prefetch": near, **near}, {"query": {"recommend": {"positive": [[3, 0]]}}}):
        assert api.ids("query", {**body, "score_threshold": threshold}) == [1]
    assert api.ids("query", {"prefetch": near, "query": {"rrf": {"weights": None}}, "score_threshold": 0.5}) == [1]


def test_a_zero_vector_scores_zero_under_cosine(api):
    def scores(**body):
        return [(point["id"], point["score"]) for point in api.ok("POST", f"{POINTS}/query", body)["points"]]

    api.collection()
    api.upsert((1, [0, 0]), (2, [1, 0]), (3, [-1, 0]), (4, [1, 1]))
    api.ok("PUT", f"{POINTS}/vectors", {"points": [{"id": 4, "vector": [0, 0]}]})
    for _ in ("in memory", "in a segment"):
        assert api.ok("GET", f"{POINTS}/1")["vector"] == [0, 0]
        assert scores(query=[1, 0]) == scores(query=[1, 0], prefetch={}) == [(2, 1), (1, 0), (4, 0), (3, -1)]
        assert scores(query=[0, 0]) == [(1, 0), (2, 0), (3, 0), (4, 0)]
        api.client.seal("docs")


def test_an_example_of_any_step_is_found_by_none(api):
    api.collection(distance="Dot")
    api.upsert(*((n, [n, 1]) for n in range(1, 7)))
    fused = {"prefetch": [{"query": 6, "limit": 2}, {"query": 5, "limit": 2}], "query": {"fusion": "rrf"}}
    assert api.ids("query", fused) == [4, 3]
    assert api.ids("query", {"prefetch": {"query": [1, 0], "limit": 2}, "query": 6}) == [5, 4]
    assert api.ids("query", {**fused, "filter": {"must_not": [{"has_id": [4]}]}}) == [3, 2]
