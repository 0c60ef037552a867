"""Facets, `order_by` and formulas answer from the payload indexes, beside writes and after a restart."""

import re
from collections import Counter

import pytest

from qdrant_routes import Qdrant

DOCS = "/collections/docs"
KEYS = {"day": "integer", "tags": "keyword", "at": "datetime", "place": "geo", "odd": "float"}
ODD = [3, [4], [5, 1], [1, 5], [2, 2], ["x", 6], [[7]], [], None, "8", 2.5, {"a": 1}, True]


def payload(n):
    fields = {
        "day": n * 31 % 17,
        "tags": [f"t{n % 5}", f"t{n % 3}", f"t{n % 5}"],
        "at": f"2026-01-{n % 28 + 1:02}",
        "place": {"lat": n % 80, "lon": n % 7},
        "odd": ODD[n % len(ODD)],
    }
    return fields | {"plain": fields}


def create(api, **options):
    api.collection(distance="Dot", **options)
    for key, schema in KEYS.items():
        api.ok("PUT", f"{DOCS}/index?wait=true", {"field_name": key, "field_schema": schema})


def parsed(api):
    return float(re.search(r"^waggle_payloads_parsed_total (\S+)", api.client.get("/metrics").text, re.M)[1])


def check_answers(api, live):
    for tag in (None, "t4"):
        accept = tag and {"must": [{"key": "tags", "match": {"value": tag}}]}
        matches = {n: fields for n, fields in live.items() if tag in (None, *fields["tags"])}
        counts = Counter(one for fields in matches.values() for one in set(fields["tags"]))
        hits = api.ok("POST", f"{DOCS}/facet", {"key": "tags", "filter": accept, "limit": 3})["hits"]
        assert [(-hit["count"], hit["value"]) for hit in hits] == sorted((-c, v) for v, c in counts.items())[:3]
        for key, start in (("day", 11), ("at", "2026-01-20")):
            pairs = [(fields[key], -n) for n, fields in matches.items() if fields[key] <= start]
            expected = [-n for _, n in sorted(pairs, reverse=True)]
            order = {"order_by": {"key": key, "direction": "desc", "start_from": start}}
            assert api.ids("scroll", order | {"filter": accept}) == expected[:10]
            assert api.ids("query", {"query": order, "filter": accept, "offset": 95}) == expected[95:105]
            every = {"limit": 5000, "filter": accept}
            assert api.ids("query", {"query": order, "prefetch": every}) == expected[:10]


@pytest.mark.parametrize("shards", [1, 3])
def test_only_new_payloads_are_parsed(node, shards):
    api, live = Qdrant(node.client()), {}

    def upsert(numbers, shift=0):
        live.update({n: payload(n + shift) for n in numbers})
        api.upsert(*((n, [1, n], live[n]) for n in numbers))

    create(api, shard_number=shards)
    upsert(range(1500))
    api.client.seal("docs")
    upsert(range(1400, 2000), shift=1)
    check_answers(api, live)
    for step in range(4):
        upsert([step, 3000 + step], shift=2)
        api.ok("POST", f"{DOCS}/points/delete?wait=true", {"points": [19 + step]})
        del live[19 + step]
        before = parsed(api)
        check_answers(api, live)
        assert parsed(api) - before <= 2 * len(KEYS)
    node.restart()
    check_answers(Qdrant(node.client()), live)


@pytest.mark.parametrize("sealed", [False, True])
def test_a_formula_scores_alike_with_and_without_an_index(api, sealed):
    points = 260
    create(api)
    api.upsert(*((n, [1, n], payload(n)) for n in range(points)))
    if sealed:
        api.client.seal("docs")
    for key in KEYS:  # A facet also indexes the newest rows.
        assert api.request("POST", f"{DOCS}/facet", {"key": key}).status == (400 if key == "place" else 200)

    def scores(formula, parses):
        query = {"formula": formula, "defaults": {"odd": -1, "plain.odd": -1}}
        body = {"prefetch": {"query": [1, 1], "limit": points}, "query": query, "limit": points}
        # A query that outlasts its turn on a worker starts again on another pool, and counts twice.
        for _ in range(100):
            before = parsed(api)
            found = api.ok("POST", f"{DOCS}/points/query", body)["points"]
            if (counted := parsed(api) - before) <= parses:
                break
        assert counted == parses
        return found

    def formulas(prefix):
        return [
            f"{prefix}day",
            f"{prefix}odd",
            {"datetime_key": f"{prefix}at"},
            {"geo_distance": {"origin": {"lat": 1, "lon": 2}, "to": f"{prefix}place"}},
            {"key": f"{prefix}tags", "match": {"value": "t2"}},
            {"key": f"{prefix}odd", "range": {"gte": 5}},
        ]

    for indexed, plain in zip(formulas(""), formulas("plain."), strict=True):
        with_several_values = 3 * points // len(ODD) if indexed == "odd" else 0
        assert scores(indexed, with_several_values) == scores(plain, points)
