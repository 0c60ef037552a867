"""A declared index reads values of every type as Qdrant's engine does."""

import uuid

import pytest

from edge_engine import EdgeCollection, engine

DOCS = "/collections/docs"
ONE = uuid.UUID("9f1c2d3e-aaaa-4bbb-8ccc-0123456789ab")
NUMBERS = [2024, 2024.0, 2024.5, 3, -7.0, -0.0, 1e18, 1e19, 2**53 + 1, float(2**53)]
STRINGS = ["2024", "ab", "AB", str(ONE), ONE.hex.upper(), ONE.urn, str(uuid.UUID(int=1)), "2024-01-01T00:00:00Z"]
SCALARS = [*NUMBERS, *STRINGS, True, False, None, {"a": 1}]
ARRAYS = [[], [None], [2024, 2024.0], [3.0, 3.5, "ab"], [[2024]], [ONE.hex, ONE.urn], ["2023-05-05", 1]]
LISTS = [[2024], [0, -7, 10**18, 2**53 + 1], ["ab"], [str(ONE)], []]
MATCHES = [
    *({"value": value} for value in (2024, 0, 3, "ab", ONE.hex)),
    *({kind: values} for kind in ("any", "except") for values in LISTS),
    *({"substring": text} for text in ("b", "", "-AA")),
]
RANGES = [{"gte": 0}, {"gt": 3.2, "lt": 2024.7}, {"lte": 3}]


class Twins:
    """The same points and index in Waggle and in the engine."""

    def __init__(self, api, directory, payloads, key, schema):
        self.api, self.edge = api, EdgeCollection(directory / "edge", 2)
        api.collection(distance="Dot")
        if schema:
            api.ok("PUT", f"{DOCS}/index", {"field_name": key, "field_schema": schema})
            if "lookup" in schema:
                self.edge.update(
                    "create_field_index", key, engine().IntegerIndexParams(schema["lookup"], schema["range"])
                )
            else:
                self.edge.index(key, schema)
        self.write({"upsert": {"points": [{"id": n, "vector": [n, 1], "payload": p} for n, p in enumerate(payloads)]}})

    def write(self, operation):
        self.api.ok("POST", f"{DOCS}/points/batch", {"operations": [operation]})
        self.edge.write(operation)

    def found(self, accept):
        # The engine's numeric index loses points that it cannot hold (a UUID; 2.5 under `nested`): they match neither
        # `must` nor `must_not`. Under a negation, it tests every point.
        wanted = sorted(map(int, self.edge.payloads({"must_not": [{"must_not": [accept]}]} if accept else {})))
        assert self.api.ids("scroll", {"filter": accept, "limit": 99}) == wanted, accept
        assert self.api.ids("query", {"query": [-1, 0], "filter": accept, "limit": 99}) == wanted, accept
        return wanted

    def check(self, conditions):
        for one in conditions:
            self.found({"must_not": [one]})
            # No column answers has_vector, so each payload is tested.
            by_payload = {"should": [one, {"has_vector": "absent"}]}
            assert self.api.ids("scroll", {"filter": by_payload, "limit": 99}) == self.found({"must": [one]}), one

    def states(self):
        yield "unsealed"
        self.api.client.seal("docs")
        yield "sealed"


def mixed(api, directory, schema, values=(*SCALARS, *ARRAYS)):
    return Twins(api, directory, [{"k": value} for value in values], "k", schema)


def test_a_delete_spares_a_year_that_was_written_as_a_float(api, tmp_path):
    both = mixed(api, tmp_path, "integer", [2024, 2024.0, 2023.0, 2024.5])
    both.write({"delete": {"filter": {"must_not": [{"key": "k", "match": {"value": 2024}}]}}})
    assert both.found({}) == [0, 1]


HALF_INDEXES = [{"type": "integer", "lookup": lookup, "range": not lookup} for lookup in (True, False)]


@pytest.mark.parametrize(
    "schema", [None, "integer", *HALF_INDEXES, "float", "keyword", "bool", "uuid", "text"], ids=str
)
def test_filters(api, tmp_path, schema):
    both = mixed(api, tmp_path, schema)
    for _ in both.states():
        both.check({"key": "k", "match": test} for test in MATCHES)
        both.check({"key": "k", "range": test} for test in RANGES)
        both.check({name: {"key": "k"}} for name in ("is_null", "is_empty"))


@pytest.mark.parametrize("schema", ["integer", "keyword"])
def test_filters_on_elements(api, tmp_path, schema):
    both = Twins(api, tmp_path, [{"p": [{"k": value}]} for value in SCALARS], "p[].k", schema)
    tests = [*({"match": test} for test in MATCHES), *({"range": test} for test in RANGES)]
    both.check({"nested": {"key": "p", "filter": {"must": [{"key": "k", **test}]}}} for test in tests)
    both.check({"key": "p[].k", **test} for test in tests)


@pytest.mark.parametrize("values", [SCALARS, SCALARS + ARRAYS], ids=["scalars", "arrays"])
@pytest.mark.parametrize("schema", ["integer", "keyword", "bool", "uuid"])
def test_facets(api, tmp_path, schema, values):
    both = mixed(api, tmp_path, schema, values)
    for deleted, _ in enumerate(both.states(), 3):
        for accept in ({}, {"must_not": [{"has_id": [0, 13]}]}):
            hits = api.ok("POST", f"{DOCS}/facet", {"key": "k", "limit": 99, "filter": accept})["hits"]
            assert sorted((str(hit["value"]), hit["count"]) for hit in hits) == sorted(
                both.edge.facet("k", accept).items()
            )
        both.write({"delete": {"points": [deleted]}})


@pytest.mark.parametrize("schema", ["integer", "float", "datetime"])
def test_order(api, tmp_path, schema):
    both = mixed(api, tmp_path, schema)
    page, _ = both.edge.shard.scroll(engine().ScrollRequest(limit=99, order_by=engine().OrderBy("k")))
    # The engine breaks ties at random, and its float index rounds large integers.
    wanted = sorted({(float(point.order_value), point.id) for point in page})
    for _ in both.states():
        points = api.ok("POST", f"{DOCS}/points/scroll", {"order_by": "k", "limit": 99})["points"]
        assert [float(point["order_value"]) for point in points] == [value for value, _ in wanted]
        assert sorted((float(point["order_value"]), point["id"]) for point in points) == wanted
        for more in ({}, {"prefetch": {"query": [1, 0], "limit": 99}}):
            assert set(api.ids("query", {"query": {"order_by": "k"}, "limit": 99, **more})) == {n for _, n in wanted}


WORDS = (
    "café cafe cafe\u0301 educación educacion Übung ubung Việt viet Łódź łodz lodz smørre smorre œuf oeuf İzmir izmir"
)
OTHER_SCRIPTS = "мой мои ёлка елка καφές καφες שָׁלוֹם שלום كَتَبَ كتب أحمد احمد कुल कल 한국"


def test_the_multilingual_tokenizer_drops_accents(api, tmp_path):
    words = f"{WORDS} {OTHER_SCRIPTS}".split()
    schema = {"type": "text", "tokenizer": "multilingual", "phrase_matching": True}
    both = mixed(api, tmp_path, schema, [f"{word} crème" for word in words])
    for _ in both.states():
        both.check({"key": "k", "match": {"text": word}} for word in words)
        assert both.found({"must": [{"key": "k", "match": {"phrase": "cafe creme"}}]}) == [0, 1, 2]


@pytest.mark.parametrize("schema", [None, "keyword"])
def test_emptiness_is_the_same_with_and_without_an_index(api, tmp_path, schema):
    """Without one the engine has a bug here: qdrant/qdrant issue 10621."""
    Twins(api, tmp_path, [{"p": [{"q": []}, {"q": "a"}]}, {"p": [{"q": []}]}], "p[].q", schema)
    for wanted in (False, True):
        assert api.ids("scroll", {"filter": {"must": [{"key": "p[].q", "is_empty": wanted}]}}) == [int(wanted)]


@pytest.mark.parametrize("nested", [None, "p"])
def test_a_nested_index_does_not_change_what_is_empty(api, tmp_path, nested):
    """With one, the engine's `is_empty` tests each element. A `nested` condition gets that answer here."""
    elements = [[{"q": "a"}], [{"q": "a"}, {}], [{"q": "a"}, {"q": None}], [{"q": "a"}, {"q": []}], [{}], [{"q": []}]]
    both = Twins(api, tmp_path, [*({"p": one} for one in elements), {"p": []}, {"p": None}, {}], "p[].q", None)
    whole = {"must": [{"is_empty": {"key": "p[].q"}}]}
    each = {"must": [{"nested": {"key": "p", "filter": {"must": [{"is_empty": {"key": "q"}}]}}}]}
    unindexed = both.found(whole), both.found(each)
    assert unindexed == ([4, 5, 6, 7, 8], [1, 2, 3, 4, 5])

    api.ok("PUT", f"{DOCS}/index", {"field_name": "p[].q", "field_schema": {"type": "keyword", "nested": nested}})
    both.edge.update("create_field_index", "p[].q", engine().KeywordIndexParams(nested=nested))
    assert sorted(map(int, both.edge.payloads(whole))) == unindexed[1 if nested else 0]
    for _ in both.states():
        for accept, wanted in zip((whole, each), unindexed, strict=True):
            assert api.ids("scroll", {"filter": accept}) == wanted
            assert api.ids("query", {"query": [-1, 0], "filter": accept}) == wanted
            assert api.ids("scroll", {"filter": {"must_not": [accept]}}) == sorted({*range(9)} - {*wanted})


def test_options_without_an_effect_are_stored(api):
    api.collection()
    index = {"field_name": "p[].t", "field_schema": {"type": "text", "scoring": True}}
    api.ok("PUT", f"{DOCS}/index", index)
    index["field_schema"]["nested"] = "p"
    api.ok("PUT", f"{DOCS}/index", index)
    assert api.ok("GET", DOCS)["payload_schema"]["p[].t"]["params"]["nested"] == "p"
