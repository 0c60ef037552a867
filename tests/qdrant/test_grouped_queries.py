"""Groups equal those that Python forms from the whole ranking of the same query."""

import random

import pytest

from qdrant_routes import Qdrant

COUNT = 3000
NEAR = [0.1, 0.2]
PAIR = {"positive": NEAR, "negative": [40, 0]}
SPARSE = {"query": {"indices": [1], "values": [1]}, "using": "words"}
QUERIES = [
    {"query": NEAR},
    {"query": 3},
    {},
    SPARSE,
    {"query": {"order_by": {"key": "n", "direction": "desc"}}},
    {"query": NEAR, "score_threshold": 20},
    {"query": {"recommend": {"positive": [3, 9], "strategy": "best_score"}}},
    {"query": {"recommend": {"positive": [3, 9], "strategy": "sum_scores"}}},
    {"query": {"discover": {"target": NEAR, "context": PAIR}}},
    {"query": {"context": PAIR}},
    {"query": {"nearest": NEAR, "mmr": {"candidates_limit": 200}}},
    {"prefetch": [{"query": NEAR, "limit": 900}, {**SPARSE, "limit": 90}], "query": {"fusion": "rrf"}},
    # A substring, which only Qdrant's dialect of filters matches.
    {"query": NEAR, "filter": {"should": [{"key": "note", "match": {"text": "dd"}}, {"has_id": [2000]}]}},
]


def payload_of(n):
    """Points lie further from NEAR as n grows."""
    return {
        "n": n,
        "note": "odd" if n % 2 else "even",
        "scattered": n % 701,
        "huge": f'"{n // 900}\n',
        "shared": ["all", "all"] + ([n % 7, str(n % 7)] if n > 2500 else []),
        "unusable": [0.5, True, None, {}][n % 4] if n < 2700 else -(n % 90),
        "lopsided": n % 4 if n < 4 or n > 2990 else 0,
        "parts": [{"of": n // 40}, {"of": 2**64 - 1 - n % 500}],
    }


def values_of(point, key):
    payload = payload_of(point)
    value = [part["of"] for part in payload["parts"]] if key == "parts[].of" else payload.get(key)
    return dict.fromkeys(one for one in (value if isinstance(value, list) else [value]) if type(one) in (int, str))


@pytest.fixture(scope="module")
def line(module_node):
    api = Qdrant(module_node.client())
    api.collection(distance="Euclid", sparse_vectors={"words": {"modifier": "idf"}})
    order = random.Random(1).sample(range(COUNT), COUNT)
    points = [(n, {"": [1 + n / 90, 0], "words": {"indices": [1], "values": [n + 1]}}, payload_of(n)) for n in order]
    api.upsert(*points[:2000])
    api.client.seal("docs")
    api.upsert(*points[1900:])
    return api


def groups_of(api, body):
    found = api.ok("POST", "/collections/docs/points/query/groups", body)["groups"]
    return [(group["id"], [hit["id"] for hit in group["hits"]]) for group in found]


@pytest.mark.parametrize("query", QUERIES)
def test_groups_follow_the_ranking(line, query):
    query = {**query, "params": {"exact": True}}
    for limit, size in ((5, 3), (1, 1), (40, 6), (10, 1000)):
        widened = [{**source, "limit": source["limit"] * size} for source in query.get("prefetch", [])]
        ranking = line.ids("query", {**query, "prefetch": widened, "limit": COUNT})
        assert len(ranking) >= 200
        for key in ("n", "scattered", "huge", "shared", "unusable", "lopsided", "parts[].of", "absent"):
            members = {}
            for point in ranking:
                for value in values_of(point, key):
                    members.setdefault(value, []).append(point)
            expected = [(value, points[:size]) for value, points in members.items()][:limit]
            found = groups_of(line, {**query, "group_by": key, "limit": limit, "group_size": size})
            assert found == expected, (key, limit, size)


@pytest.mark.parametrize("query", [{"sample": "random"}, {"nearest": NEAR, "mmr": {}}])
def test_groups_without_a_fixed_ranking_are_full(line, query):
    groups = dict(groups_of(line, {"query": query, "group_by": "scattered", "limit": 6, "group_size": 4}))
    assert len(groups) == 6
    for value, points in groups.items():
        assert len(set(points)) == 4 and {point % 701 for point in points} == {value}


def test_values_too_long_for_a_filter(qdrant):
    qdrant.collection(distance="Euclid")
    values = [letter * 300_000 for letter in "abcd"]
    qdrant.upsert(*((n, [n, 0], {"key": values[n % 4] if n < 4 or n >= 396 else "other"}) for n in range(400)))
    found = groups_of(qdrant, {"query": NEAR, "group_by": "key", "limit": 4, "group_size": 2})
    assert [points for _, points in found] == [[n, 396 + n] for n in range(4)]


def test_a_uuid_index_hides_no_group(node):
    api, known = Qdrant(node.client()), "550e8400-e29b-41d4-a716-446655440000"
    api.collection(distance="Euclid")
    api.ok("PUT", "/collections/docs/index", {"field_name": "of", "field_schema": "uuid"})
    api.upsert(*((n, [n, 0], {"of": value}) for n, value in enumerate([known] * 900 + [known.upper(), "other"])))
    present = {"must_not": [{"is_empty": {"key": "of"}}]}
    groups = groups_of(api, {"query": NEAR, "filter": present, "group_by": "of", "group_size": 1})
    assert groups == [(known, [0]), (known.upper(), [900]), ("other", [901])]
