"""Random writes and reads get the same answers as from Qdrant's engine, with payload indexes and tokenizers, which
the client's local mode lacks. Values often have another type than their index."""

import contextlib
import uuid

import pytest

from edge_engine import EdgeCollection
from random_requests import ID_COUNT, RandomRequests

POINTS = "/collections/docs/points"
OWNERS = [uuid.UUID(int=0xABCDEF << n) for n in (8, 50, 100)]
ACCENTED = ["café", "Cafe", "crème", "Übung", "ubung", "educación", "Việt"]
WORDS = [*ACCENTED, "the", "of", "bees", "bee", "dancing", "dances", "honey-comb", "comb,", "x", "2024", "Мёд"]
INDEXES = {
    **dict.fromkeys(("colour", "tags", "parts[].kind", "label"), "keyword"),
    **dict.fromkeys(("count", "parts[].size", "year"), "integer"),
    "price": "float",
    "fresh": "bool",
    "made": "datetime",
    "place": "geo",
    "owner": "uuid",
    "note": "text",
}
TOKENIZERS = [
    {"tokenizer": "word"},
    {"tokenizer": "multilingual"},
    {"tokenizer": "whitespace", "lowercase": False},
    {"tokenizer": "prefix", "min_token_len": 2, "max_token_len": 5},
    {"ascii_folding": True, "stopwords": "english", "stemmer": {"type": "snowball", "language": "english"}},
]


class UnevenRequests(RandomRequests):
    text_matches = ("text", "text_any", "phrase")
    vocabulary = WORDS

    def owner(self):
        one = self.rng.choice(OWNERS)
        return self.rng.choice([str(one), one.hex, str(one).upper()])

    def words(self, most):
        return " ".join(self.rng.choices(self.vocabulary, k=self.rng.randint(1, most)))

    def payload(self):
        rng = self.rng
        year = rng.randint(2020, 2024)
        return super().payload() | {
            "year": rng.choice([year, year, float(year), year + 0.5, str(year), [year, "soon"], None]),
            "label": rng.choice(["a", "b", ["a", 7], 7, True]),
            "owner": rng.choice([self.owner(), self.owner(), "nobody"]),
            "title": rng.choice([self.words(8), [self.words(3), self.words(3)]]),
        }

    def condition(self, depth=0):
        rng = self.rng
        usual, year = super().condition(depth), rng.randint(2020, 2024)
        # The engine's Python binding has no slices, and reads True in a match as 1.
        if rng.random() < 0.4 and "slice" not in usual and usual.get("key") != "fresh":
            return usual
        return rng.choice(
            [
                {"key": "year", "match": {"value": year}},
                {"key": "year", "match": {rng.choice(["any", "except"]): [year, year + 1]}},
                {"key": "year", "range": {rng.choice(["gte", "lt"]): year}},
                {"key": "label", "match": {rng.choice(["any", "except"]): ["a"]}},
                {"key": "colour", "match": {"substring": rng.choice(["re", "l"])}},
                {"key": "owner", "match": {"value": self.owner()}},
                *({"key": "title", "match": {kind: self.words(2)}} for kind in self.text_matches),
            ]
        )


def payloads(api, accept):
    page = api.ok("POST", f"{POINTS}/scroll", {"filter": accept, "limit": ID_COUNT})["points"]
    return {str(point["id"]): point["payload"] for point in page}


def check_reads(api, edge, random):
    """Returns whether the filter selected some points, but not all."""
    accept = random.rng.choice([random.filter(), {"must": [random.condition()]}])
    ours, theirs = payloads(api, accept), edge.payloads(accept)
    assert ours == theirs, accept
    key = random.rng.choice(["tags", "year", "label", "owner"])
    hits = api.ok("POST", "/collections/docs/facet", {"key": key, "filter": accept, "limit": 100})["hits"]
    assert {str(hit["value"]): hit["count"] for hit in hits} == edge.facet(key, accept), (key, accept)
    vector = random.vector()
    hits = api.ok("POST", f"{POINTS}/query", {"query": vector, "filter": accept, "limit": 5})["points"]
    assert {str(hit["id"]): hit["score"] for hit in hits} == pytest.approx(edge.nearest(vector, accept, 5), abs=1e-4)
    return 0 < len(theirs) < len(random.stored)


@pytest.mark.parametrize("seed", [*range(5), *(pytest.param(n, marks=pytest.mark.full) for n in range(5, 20))])
def test_answers_agree_with_the_engine(api, tmp_path, seed):
    random = UnevenRequests(seed)
    text = {"type": "text", "phrase_matching": True, **TOKENIZERS[seed % len(TOKENIZERS)]}
    if text.get("tokenizer") == "multilingual":  # see the test below
        random.vocabulary = [word for word in WORDS if not word.isdigit()]
    edge = EdgeCollection(tmp_path / "edge", random.dimension)
    api.collection(size=random.dimension, distance="Dot", shard_number=1 + seed % 3)
    with contextlib.closing(edge.shard):
        for key, schema in {**INDEXES, "title": text}.items():
            api.ok("PUT", "/collections/docs/index", {"field_name": key, "field_schema": schema})
            edge.index(key, schema)
        selective = 0
        for turn in range(8):
            operation = random.write() if turn else {"upsert": {"points": random.points(ID_COUNT - 10)}}
            api.ok("POST", f"{POINTS}/batch", {"operations": [operation]})
            edge.write(operation)
            stored = edge.payloads({})
            assert payloads(api, {}) == stored, operation
            random.stored = [one for one in random.ids if str(one) in stored]
            selective += sum(check_reads(api, edge, random) for _ in range(12))
    assert selective > 48


def test_the_multilingual_tokenizer_keeps_the_numbers_that_the_engine_loses(api, tmp_path):
    schema = {"type": "text", "tokenizer": "multilingual"}
    points = [{"id": year, "vector": [1.0, 0.0], "payload": {"title": f"report {year}"}} for year in (2023, 2024)]
    accept = {"must": [{"key": "title", "match": {"text": "report 2024"}}]}
    api.collection()
    api.ok("PUT", "/collections/docs/index", {"field_name": "title", "field_schema": schema})
    api.ok("PUT", POINTS, {"points": points})
    edge = EdgeCollection(tmp_path / "edge", 2)
    with contextlib.closing(edge.shard):
        edge.index("title", schema)
        edge.write({"upsert": {"points": points}})
        assert (list(payloads(api, accept)), list(edge.payloads(accept))) == (["2024"], ["2023", "2024"])
