"""MMR, discovery, weighted fusion, formulas, look-ups and matrices. test_local_mode.py checks their scores at large."""

import math

import pytest

from test_qdrant_tenants import of

POINTS = "/collections/docs/points"
EAST, NORTH, WEST = [1, 0], [0, 1], [-1, 0]
NAIVE = {"naive": {"a": 1, "b": 1, "c": 1}}
UUID = "550e8400-e29b-41d4-a716-446655440000"


def at(degrees):
    return [math.cos(math.radians(degrees)), math.sin(math.radians(degrees))]


@pytest.fixture
def fan(api):
    """The id of each point is its angle."""
    api.collection()
    api.upsert(*((n, at(n), {"half": n // 90, "n": n}) for n in (0, 5, 10, 60, 100, 170)))
    return api


def scores(api, body):
    return {p["id"]: p["score"] for p in api.ok("POST", f"{POINTS}/query", body)["points"]}


def test_mmr_skips_near_duplicates_and_keeps_scores(fan):
    def mmr(**options):
        return {"query": {"nearest": at(1), "mmr": options}, "limit": 3}

    assert fan.ids("query", mmr(diversity=0, candidates_limit=6)) == [0, 5, 10]
    assert fan.ids("query", mmr(diversity=1, candidates_limit=6)) == [0, 170, 100]
    assert fan.ids("query", mmr(diversity=1)) == [0, 10, 5]
    assert fan.ids("query", mmr(candidates_limit=0)) == []
    assert fan.ids("query", {**mmr(diversity=1, candidates_limit=6), "offset": 1, "limit": 2}) == [170, 100]
    assert fan.ids("query", {**mmr(diversity=1, candidates_limit=6), "score_threshold": 0}) == [0, 60, 10]
    assert fan.ids("query", {**mmr(diversity=1, candidates_limit=6), "prefetch": {"query": WEST, "limit": 3}})[0] == 60
    assert scores(fan, mmr(diversity=1, candidates_limit=6))[100] == pytest.approx(at(99)[0], abs=1e-6)


def test_discovery_ranks_by_pairs_first(fan):
    pair = {"positive": NORTH, "negative": EAST}
    assert fan.ids("query", {"query": {"discover": {"target": EAST, "context": pair}}}) == [60, 100, 170, 0, 5, 10]
    assert fan.ids("discover", {"target": 0, "context": [pair], "limit": 4}) == [60, 100, 170, 5]
    assert fan.ids("discover", {"context": [pair]}) == [60, 100, 170, 10, 5, 0]
    batch = fan.ok("POST", f"{POINTS}/discover/batch", {"searches": [{"target": 170, "limit": 1}]})
    assert [[p["id"] for p in found] for found in batch] == [[100]]
    assert set(scores(fan, {"query": {"context": []}}).values()) == {0}


def test_scores_stay_numbers_when_products_overflow(api):
    api.collection(distance="Dot")
    api.upsert((1, [3e38, 3e38]), (2, [-3e38, 3e38]))
    huge, pair = [3e38, 3e38], {"positive": [3e38, 3e38], "negative": [3e38, 3e38]}
    for query in (
        {"recommend": {"positive": [huge], "negative": [huge], "strategy": "sum_scores"}},
        {"discover": {"target": huge, "context": pair}},
        {"context": pair},
        {"nearest": huge, "mmr": {}},
    ):
        found = scores(api, {"query": query})
        assert len(found) == 2 and all(math.isfinite(score) for score in found.values()), query


def test_a_weight_of_zero_silences_a_list(fan):
    lists = [{"query": EAST, "limit": 1}, {"query": WEST, "limit": 1}]
    assert scores(fan, {"prefetch": lists, "query": {"rrf": {"weights": [0, 2]}}}) == pytest.approx(
        {170: 1 / 1.5, 0: 0}
    )


def formula(expression, **defaults):
    return {"prefetch": {"query": EAST, "limit": 2}, "query": {"formula": expression, "defaults": defaults}}


def test_a_zero_guards_what_follows_it(fan):
    never = {"key": "n", "match": {"value": -1}}
    assert scores(fan, formula({"mult": [never, "absent"]})) == {0: 0, 5: 0}
    assert scores(fan, formula({"div": {"left": 0, "right": 0}})) == {0: 0, 5: 0}


def test_times_are_seconds_and_distances_metres(fan):
    day = {"sum": [{"datetime_key": "made"}, {"neg": {"datetime": "2026-01-01"}}]}
    assert scores(fan, formula(day, made="2026-01-02T01:00:00+01:00"))[0] == 86400
    degree = {"geo_distance": {"origin": {"lat": 0, "lon": 0}, "to": "place"}}
    assert scores(fan, formula(degree, place={"lat": 1, "lon": 0}))[0] == pytest.approx(111195, abs=1)


def feedback(items, strategy=NAIVE):
    return {"query": {"relevance_feedback": {"target": EAST, "feedback": items, "strategy": strategy}}}


@pytest.mark.parametrize(
    "body, named",
    [
        ({"query": {"nearest": EAST, "mmr": {"diversity": 1.5}}}, "diversity"),
        ({"query": {"nearest": EAST, "mmr": {"candidates_limit": 16385}}}, "candidates_limit"),
        ({"query": {"recommend": {"positive": [0]}, "mmr": {}}}, "mmr"),
        ({"query": {"recommend": {"strategy": "sum_scores"}}}, "positive"),
        ({"query": {"discover": {"context": []}}}, "target"),
        ({"query": {"discover": {"target": 0, "context": [], "filter": {"must": []}}}}, "filter"),
        ({"query": {"context": [{"positive": 0}]}}, "context.negative"),
        ({"query": {"context": 1001 * [{"positive": 0, "negative": 5}]}}, "1000"),
        ({"query": EAST, "mmr": {"diversity": 1}}, "mmr: is unknown"),
        ({"query": {"nearest": EAST, "mmr": {"lambda": 0.1}}}, "lambda"),
        ({"query": {"recommend": {"positive": [0]}, "strategy": "best_score"}}, "strategy: is unknown"),
        ({"query": {"recommend": {"positive": [0]}}, "negative": [5]}, "negative: is unknown"),
        ({"query": {"recommend": {"positive": [0], "negatives": [5]}}}, "negatives"),
        ({"query": {"order_by": {"key": "n", "order": "desc"}}}, "direction"),
        ({"query": EAST, "prefetches": [{"query": WEST}]}, "prefetches"),
        ({"query": EAST, "group_by": "half"}, "/groups"),
        ({"prefetch": {"query": EAST}, "query": {"fusion": "rrf", "k": 60}}, "k: is unknown"),
        (formula({"gauss_decay": {"x": "n", "origin": 20}}), "origin"),
        (formula({"sum": [1], "mult": [2]}), "two operators"),
        (formula({"add": [1, 2]}), "neither an operator"),
        (feedback([]), "feedback"),
        (feedback(101 * [{"example": 0, "score": 1}]), "1 to 100 "),
        (feedback([{"example": 0}]), "score"),
        (feedback([{"example": 0, "score": 1}], {"naive": {"a": 1, "b": -1, "c": 1}}), "strategy"),
        (feedback([{"example": 0, "score": 1e300}, {"example": 5, "score": 0}]), "strategy"),
        ({"prefetch": {"query": EAST}, "query": {"rrf": {"weights": [1, 2]}}}, "got 2, expected 1"),
        (formula({"exp_decay": {"x": 1, "midpoint": 1}}), "midpoint"),
        (formula({"lin_decay": {"x": 1, "scale": 0}}), "scale"),
        (formula({"lin_decay": {"x": {"sqrt": -1}}}), "finite"),
        (formula({"datetime": "yesterday"}), "datetime"),
        (formula({"datetime_key": "n"}), "a datetime at `n`"),
        (formula({"geo_distance": {"origin": {"lat": 91, "lon": 0}, "to": "n"}}), "origin"),
    ],
)
def test_a_bad_query_is_refused_by_name(fan, body, named):
    status = 422 if named == "positive" and "recommend" in body["query"] else 400
    assert named in fan.refused("POST", f"{POINTS}/query", body, status)["status"]["error"]


def test_examples_have_to_exist_and_fit(fan):
    pair = {"positive": 0, "negative": 1234}
    fan.refused("POST", f"{POINTS}/query", {"query": {"context": pair}}, 404, "VECTOR_NOT_FOUND")
    fan.refused("POST", f"{POINTS}/discover", {"target": [1, 2, 3]}, 400, "DIMENSION_MISMATCH")
    fan.refused("POST", f"{POINTS}/discover", {"context": []})


def test_the_vectors_that_a_request_holds_are_bounded(api):
    api.collection(size=65536)
    body = {"query": {"nearest": 65536 * [1], "mmr": {"candidates_limit": 257}}}
    assert "allows 256" in api.refused("POST", f"{POINTS}/query", body)["status"]["error"]


def lookups(api, with_lookup, route="query", **query):
    body = {"group_by": "book", "with_lookup": with_lookup, **(query or {"query": EAST})}
    return {group["id"]: group.get("lookup") for group in api.ok("POST", f"{POINTS}/{route}/groups", body)["groups"]}


def make_books(api):
    api.collection()
    api.upsert(*((n, at(n), {"book": book}) for n, book in enumerate([7, "7", -1, 8, "", UUID.upper()])))
    api.ok("DELETE", "/collections/books")
    api.collection("books", size=3, distance="Dot")
    api.upsert((7, [1, 2, 3], {"title": "Bees", "year": 1}), (UUID, [4, 5, 6], {"title": "Ants"}), name="books")


def test_groups_are_joined_with_the_points_that_they_name(api):
    make_books(api)
    bees, ants = {"id": 7, "payload": {"title": "Bees", "year": 1}}, {"id": UUID, "payload": {"title": "Ants"}}
    expected = {7: bees, "7": None, -1: None, 8: None, "": None, UUID.upper(): ants}
    assert lookups(api, "books") == lookups(api, {"collection": "books"}, "search", vector=EAST) == expected
    assert lookups(api, "books", "recommend", positive=[EAST]) == expected
    parts = {"collection": "books", "with_payload": ["year"], "with_vectors": True}
    assert lookups(api, parts)[7] == {"id": 7, "payload": {"year": 1}, "vector": [1, 2, 3]}
    body = {"query": EAST, "group_by": "book"}
    api.refused("POST", f"{POINTS}/query/groups", {**body, "with_lookup": "nowhere"}, 404, "COLLECTION_NOT_FOUND")
    api.refused("POST", f"{POINTS}/query/groups", {**body, "with_lookup": {"name": "books"}})


def test_a_lookup_stays_within_the_tenant(world):
    acme, birch = of(world, "acme"), of(world, "birch")
    make_books(acme)
    birch.collection()
    birch.upsert((1, EAST, {"book": 7}))
    assert lookups(acme, "books")[7]
    for name in ("books", f"user_{world.users['acme']}:books"):
        body = {"query": EAST, "group_by": "book", "with_lookup": name}
        birch.refused("POST", f"{POINTS}/query/groups", body, 404, "COLLECTION_NOT_FOUND")


def test_both_forms_of_a_matrix(fan):
    body = {"sample": 100, "limit": 1, "filter": {"must": [{"key": "n", "range": {"gte": 10}}]}}
    cosines = pytest.approx([at(degrees)[0] for degrees in (50, 40, 40, 70)], abs=1e-6)
    offsets = fan.ok("POST", f"{POINTS}/search/matrix/offsets", body)
    assert offsets == {
        "ids": [10, 60, 100, 170],
        "offsets_row": [0, 1, 2, 3],
        "offsets_col": [1, 2, 1, 2],
        "scores": cosines,
    }
    pairs = fan.ok("POST", f"{POINTS}/search/matrix/pairs", body)["pairs"]
    assert [(p["a"], p["b"]) for p in pairs] == [(10, 60), (60, 100), (100, 60), (170, 100)]
    assert [p["score"] for p in pairs] == cosines


def test_a_matrix_is_of_a_sample(fan):
    samples = {tuple(fan.ok("POST", f"{POINTS}/search/matrix/offsets", {"sample": 3})["ids"]) for _ in range(20)}
    assert len(samples) > 1 and {len(ids) for ids in samples} == {3}
    assert fan.ok("POST", f"{POINTS}/search/matrix/pairs", {"filter": {"must": [{"has_id": [5]}]}}) == {"pairs": []}
    for body in ({"sample": 1}, {"limit": 0}, {"offset": 2}, {"sample_size": 3}):
        assert next(iter(body)) in fan.refused("POST", f"{POINTS}/search/matrix/pairs", body)["status"]["error"]
    unknown = fan.refused("POST", f"{POINTS}/search/matrix/pairs", {"using": "other"})
    assert unknown["status"]["error"] == "Wrong input: Not existing vector name error: other"
    assert unknown["details"]["field"] == "using"
    fan.upsert(*((n, at(n)) for n in range(1002)))
    assert (
        "1,000,000" in fan.refused("POST", f"{POINTS}/search/matrix/pairs", {"sample": 1002, "limit": 1000})["message"]
    )
