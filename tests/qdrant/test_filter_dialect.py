"""Filters mean what they mean in Qdrant, for rows in memory and for the indexes of sealed segments."""

import uuid

import pytest

from node import Node
from qdrant_routes import Qdrant

ONE, OTHER = uuid.UUID("9f1c2d3e-aaaa-4bbb-8ccc-0123456789ab"), uuid.UUID(int=0xABC)
PAYLOADS = {
    1: {"t": "Bumblebees visit the clover", "u": str(ONE), "a": None},
    2: {"t": "IT budget", "u": ONE.hex.upper(), "a": [None]},
    3: {"t": "ship it", "u": [str(OTHER), ONE.urn], "a": 1},
    4: {"t": "Crème brûlée in ŁÓDŹ", "u": str(OTHER), "parts": [{"n": None}, {"n": 1}]},
    5: {"t": "hive_census.csv", "u": "no uuid", "parts": [{"n": 1, "name": "Brood Frame"}]},
    6: {"t": ["red wax", "thermal lid"], "g": {"lat": 60, "lon": 177}},
    7: {"t": "alte Häuser", "g": {"lat": 60, "lon": -175}},
    8: {"t": "我们喜欢蜂蜜", "g": {"lat": 60, "lon": 10}},
}
COLLECTIONS = ("mutable", "sealed")
INDEX = "/collections/mutable/index"


def fill(qdrant, name, **settings):
    qdrant.collection(name, **settings)
    qdrant.upsert(*((n, [n, 1], payload) for n, payload in PAYLOADS.items()), name=name)


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("dialect")).start() as node:
        qdrant = Qdrant(node.client())
        for name in COLLECTIONS:
            fill(qdrant, name)
        # With this many distinct strings, a segment looks tokens up instead of testing each string.
        qdrant.upsert(*((n, [n, 1], dict.fromkeys("tu", f"{n:0300}")) for n in range(100, 1300)), name="sealed")
        qdrant.client.seal("sealed")
        yield qdrant


@pytest.fixture
def qdrant(shared):
    yield shared
    for name in COLLECTIONS:
        for key in schemas(shared, name):
            shared.ok("DELETE", f"/collections/{name}/index/{key.replace('[]', '%5B%5D')}")


def schemas(qdrant, name):
    return qdrant.ok("GET", f"/collections/{name}")["payload_schema"]


def declare(qdrant, key, schema, names=COLLECTIONS):
    for name in names:
        qdrant.ok("PUT", f"/collections/{name}/index", {"field_name": key, "field_schema": schema})


def match(key="t", **test):
    return {"key": key, "match": test}


def found(qdrant, condition, names=COLLECTIONS):
    """The matching ids of PAYLOADS, on which scroll, query and the negated filter agree in all collections."""

    def ask(name, route, clause, **more):
        return PAYLOADS.keys() & qdrant.ids(route, {"filter": {clause: [condition]}, "limit": 20, **more}, name)

    first = ask(names[0], "scroll", "must")
    for name in names:
        assert ask(name, "scroll", "must") == ask(name, "query", "must", query=[0, 1]) == first, name
        assert ask(name, "query", "must_not", query=[0, 1]) == PAYLOADS.keys() - first, name
    return sorted(first)


@pytest.mark.parametrize(
    "kind, text, wanted",
    [
        ("text", "lebee", [1]),
        ("text", "bumblebees", []),
        ("text", "clover visit", []),
        ("text", "_", [5]),
        ("phrase", "sit the clo", [1]),
        ("phrase", "it budget", []),
        ("text_any", "IT\u2003cens", [2, 5]),
    ],
)
def test_text_without_a_text_index_is_a_substring(qdrant, kind, text, wanted):
    assert found(qdrant, match(**{kind: text})) == wanted
    declare(qdrant, "t", "keyword")
    assert found(qdrant, match(**{kind: text})) == wanted


PREFIX, THE = {"tokenizer": "prefix"}, {"stopwords": {"custom": ["The"]}}


@pytest.mark.parametrize(
    "options, kind, cases",
    [
        ({}, "text", {"census": [5], "CLOVER visit": [1], "bumble": [], "łódź": [4], "creme": [], "_": []}),
        ({}, "text", {"lid red": [6], "lid clover": []}),
        ({}, "text_any", {"csv budget bumble": [2, 5]}),
        ({}, "phrase", {"hive census": [5], "census hive": [], "wax thermal": []}),
        ({"tokenizer": "whitespace"}, "text", {"HIVE_census.csv": [5], "census": [], "budget!": []}),
        ({"tokenizer": "multilingual"}, "text", {"蜂蜜": [8], "Census": [5]}),
        (PREFIX, "text", {"bu": [1, 2], "b bum bumble clo": [1], "bud bum": [], "bees": [], "ships": []}),
        (PREFIX, "text_any", {"bua bud buz sh": [2, 3]}),
        (PREFIX, "phrase", {"the clo": [1], "th clover": []}),
        (PREFIX | {"min_token_len": 2, "max_token_len": 4}, "text", {"b": [], "brûlure": [4], "brûx": []}),
        (PREFIX | THE, "text", {"the": [6]}),
        ({"lowercase": False}, "text", {"IT": [2], "it": [3]}),
        ({"ascii_folding": True}, "text", {"creme lodz": [4], "shíp": [3]}),
        ({"min_token_len": 3, "max_token_len": 6}, "text", {"it": [], "bumblebees": [], "brûlée": [4], "xy wax": [6]}),
        (THE, "text", {"the": [], "the budget": [2]}),
        ({"stopwords": "english"}, "text", {"the": [], "about those budget": [2], "über budget": []}),
        ({"stopwords": {"languages": ["german", "hungarian"], "custom": ["x"]}}, "text", {"über ők x budget": [2]}),
        ({"stopwords": "german", "ascii_folding": True}, "text", {"Über budget": [2]}),
        ({"stopwords": "german", "tokenizer": "multilingual"}, "text", {"Über hauser": [7]}),
        (THE, "phrase", {"visit clover": [1], "visit the clover": [1]}),
        ({"stemmer": {"type": "snowball", "language": "english"}}, "text", {"visiting bumblebee": [1]}),
        ({"stemmer": {"type": "snowball", "language": "de"}}, "text", {"Haus": [7]}),
        ({"stemmer": {"type": "none"}, "stopwords": None, "on_disk": True}, "text", {"visiting": [], "csv": [5]}),
    ],
)
def test_text_index_options(qdrant, options, kind, cases):
    declare(qdrant, "t", {"type": "text", **options})
    assert {text: found(qdrant, match(**{kind: text})) for text in cases} == cases


@pytest.mark.parametrize(
    "options, member, status",
    [
        ({"tokenizer": "ngram"}, "tokenizer", 400),
        ({"lowercase": "no"}, "lowercase", 400),
        ({"min_token_len": -1}, "min_token_len", 400),
        ({"min_token_len": 5, "max_token_len": 4}, "max_token_len", 400),
        ({"stemmer": "english"}, "stemmer.type", 400),
        ({"stemmer": {"type": "snowball", "language": "elvish"}}, "stemmer.language", 400),
        ({"stopwords": ["a"]}, "stopwords", 400),
        ({"stopwords": {"custom": [1]}}, "stopwords.custom", 400),
        ({"stopwords": "elvish"}, "stopwords", 501),
        ({"stopwords": {"languages": ["german", "tajik"]}}, "stopwords", 501),
        ({"stopwords": {"languages": "german"}}, "stopwords.languages", 400),
        ({"tokenizer": "multilingual", "lowercase": False}, "lowercase", 501),
        ({"type": "keyword", "lowercase": True}, "lowercase", 400),
        ({"type": "integer", "lookup": False, "range": False}, "lookup", 422),
    ],
)
def test_other_options_are_refused_by_name(qdrant, options, member, status):
    answer = qdrant.request("PUT", INDEX, {"field_name": "t", "field_schema": {"type": "text", **options}})
    assert answer.status == status and f"field_schema.{member}:" in answer.json()["status"]["error"]
    assert schemas(qdrant, "mutable") == {}


def test_one_filter_follows_each_declaration_and_keeps_its_native_meaning(qdrant):
    condition = match(text="it")
    for schema, wanted in (("keyword", [1, 3]), ("text", [2, 3]), ({"type": "text", "lowercase": False}, [3])):
        declare(qdrant, "t", schema)
        assert found(qdrant, condition) == wanted
        native = qdrant.client.ok(
            "POST", "/collections/sealed/search", {"vector": [0, 1], "filter": {"must": [condition]}}
        )
        assert [int(hit["id"]) for hit in native["results"]] == [2, 3]


def test_nested_uses_the_index_of_the_full_path(qdrant):
    condition = {"nested": {"key": "parts", "filter": {"must": [match("name", text="frame")]}}}
    declare(qdrant, "name", "text")
    assert found(qdrant, condition) == []
    declare(qdrant, "parts[].name", "text")
    assert found(qdrant, condition) == [5]


def test_a_uuid_index_matches_any_spelling(qdrant):
    assert found(qdrant, match("u", value=str(ONE))) == [1]
    declare(qdrant, "u", "uuid")
    for spelling in (str(ONE).upper(), ONE.hex, ONE.urn, f"{{{ONE}}}"):
        assert found(qdrant, match("u", value=spelling)) == [1, 2, 3]
    assert found(qdrant, match("u", any=[ONE.hex, OTHER.hex])) == [1, 2, 3, 4]
    assert found(qdrant, match("u", **{"except": [ONE.hex]})) == [3, 4]
    assert found(qdrant, match("u", value="no uuid")) == [5]


def test_null_in_an_array(qdrant):
    assert found(qdrant, {"is_null": {"key": "a"}}) == [1, 2]
    assert found(qdrant, {"key": "a", "is_null": True}) == [1, 2]
    declare(qdrant, "a", "integer")
    assert found(qdrant, {"is_null": {"key": "a"}}) == [1, 2]


def test_both_spellings_of_emptiness_agree(qdrant):
    assert found(qdrant, {"is_empty": {"key": "parts[].n"}}) == [1, 2, 3, 6, 7, 8]
    assert found(qdrant, {"key": "parts[].n", "is_empty": True}) == [1, 2, 3, 6, 7, 8]
    assert found(qdrant, {"key": "parts[].n", "is_null": False}) == [1, 2, 3, 5, 6, 7, 8]


def test_a_delete_removes_what_a_read_finds(qdrant):
    fill(qdrant, "deleted")
    declare(qdrant, "t", {"type": "text", **PREFIX}, ["deleted"])
    qdrant.ok("POST", "/collections/deleted/points/delete", {"filter": {"must_not": [match(text="bu")]}})
    assert qdrant.ids("scroll", {}, "deleted") == [1, 2]


def band(*longitudes):
    ring = [{"lat": 50, "lon": lon} for lon in longitudes] + [{"lat": 70, "lon": lon} for lon in reversed(longitudes)]
    return {"key": "g", "geo_polygon": {"exterior": {"points": [*ring, ring[0]]}}}


def test_a_polygon_across_the_antimeridian_is_refused_with_remedies_that_work(qdrant):
    for mount, route in (("/qdrant", "points/search"), ("", "search")):
        body = {"vector": [0, 1], "limit": 9, "filter": {"must": [band(170, -160)]}}
        answer = qdrant.client.request("POST", f"{mount}/collections/mutable/{route}", body)
        assert answer.status == 400 and "antimeridian" in answer.text
    assert found(qdrant, {"should": [band(170, 180), band(-180, -160)]}) == [6, 7]
    assert found(qdrant, band(-160, 0, 170)) == [8]
    assert found(qdrant, band(-180, 180)) == [6, 7, 8]


@pytest.mark.parametrize("shards", [1, 3])
def test_a_snapshot_restores_its_indexes(node, shards):
    qdrant, names = Qdrant(node.client()), ["docs"]
    fill(qdrant, "docs", shard_number=shards)
    bare = qdrant.ok("POST", "/collections/docs/snapshots")
    declare(qdrant, "t", {"type": "text", **PREFIX}, names)
    indexed, before = qdrant.ok("POST", "/collections/docs/snapshots"), schemas(qdrant, "docs")
    qdrant.ok("DELETE", "/collections/docs/index/t")
    declare(qdrant, "u", "uuid", names)
    qdrant.ok("PATCH", "/collections/docs", {"metadata": {"team": "apiary"}})
    qdrant.ok("POST", "/collections/docs/points/delete", {"points": [1]})
    node.restart()
    qdrant = Qdrant(node.client())
    assert qdrant.ids("scroll", {"filter": {"must": [match(text="BU")]}}) == []

    qdrant.ok("PUT", "/collections/docs/snapshots/recover", {"location": indexed["name"]})
    assert schemas(qdrant, "docs") == before
    assert found(qdrant, match(text="BU"), names) == [1, 2]
    assert qdrant.ok("GET", "/collections/docs")["config"]["metadata"] == {"team": "apiary"}
    qdrant.client.ok("POST", f"/collections/docs/snapshots/{bare['name']}/restore")
    assert schemas(qdrant, "docs") == {}
