"""`Qdrant/bm25` makes the vectors that Qdrant's engine makes. tests/hub/test_document_usage.py has the providers."""

import random

import pytest

from edge_engine import engine, text_options
from node import REPOSITORY

POINTS = "/collections/docs/points"
TEXTS = [
    "",
    "the of and",
    "Bees aren't wasps: they'll dance, DANCED and won; you've seen bee after bee's honey-comb in 2024 (v1.2)",
    "Dass unsere Bienen über die Straße fliegen, ist für Imker schön",
    "Ils ont été voir les abeilles à l'école; café crème",
    "Vosotros sois las abejas; é bom estar e ser açúcar",
    "Пчелы танцуют и собирают нектар ΟΔΟΣ İstanbul 蜜蜂 🐝 a_b\tc\u00a0d ½ x²",
]
OPTIONS = [
    {},
    {"k": 2, "b": 0.3, "avg_len": 7.5},
    {"k": 0, "b": 1},
    *({"language": name} for name in ("german", "french", "spanish", "portuguese", "russian", "de")),
    {"tokenizer": "whitespace"},
    {"tokenizer": "prefix"},
    {"tokenizer": "prefix", "min_token_len": 2, "max_token_len": 4},
    {"lowercase": False, "min_token_len": 3, "max_token_len": 6},
    {"ascii_folding": True, "language": "french"},
    {"stemmer": {"type": "none"}, "stopwords": {"custom": ["Bees"]}},
    {"stemmer": {"type": "snowball", "language": "italian"}, "stopwords": "german"},
]


def document(text, **options):
    return {"text": text, "model": "Qdrant/bm25", "options": options}


def weights(vector):
    return dict(zip(vector.indices, vector.values, strict=True))


@pytest.fixture
def docs(api):
    api.collection(distance="Dot", sparse_vectors={"words": {}})
    return api


def compare_with_engine(docs, texts, options):
    model = engine().Bm25(engine().Bm25Config(**text_options(options)))
    column = [document(text, **options) for text in texts]
    docs.ok("PUT", POINTS, {"batch": {"ids": list(range(len(texts))), "vectors": {"words": column}}})
    expected = [weights(model.embed_document(text)) for text in texts]
    stored = docs.ok("POST", f"{POINTS}/scroll", {"with_vector": True, "limit": len(texts)})["points"]
    for point, theirs, asked in zip(stored, expected, column, strict=True):
        ours = point["vector"]["words"]
        assert dict(zip(ours["indices"], ours["values"], strict=True)) == pytest.approx(theirs), asked
        query = weights(model.embed_query(asked["text"]))
        sums = {n: sum(value * one.get(at, 0) for at, value in query.items()) for n, one in enumerate(expected)}
        hits = docs.ok("POST", f"{POINTS}/query", {"query": asked, "using": "words", "limit": len(texts)})["points"]
        assert {hit["id"]: hit["score"] for hit in hits} == pytest.approx({n: s for n, s in sums.items() if s}, 1e-4)


@pytest.mark.parametrize("options", OPTIONS, ids=str)
def test_vectors_equal_the_engines(docs, options):
    compare_with_engine(docs, TEXTS, options)


def test_every_character_is_folded_as_by_the_engine(docs):
    codes = [*range(0x80, 0x3400), *range(0xA000, 0xAC00), *range(0xF900, 0x10000), *range(0x1D400, 0x1F200)]
    words = [f"{code}x{chr(code)}" for code in codes]
    texts = [" ".join(words[start : start + 500]) for start in range(0, len(words), 500)]
    options = {"tokenizer": "whitespace", "lowercase": False, "ascii_folding": True, "stemmer": {"type": "none"}}
    compare_with_engine(docs, texts, options)


# Letters and suffixes around the rules that Snowball has changed since Qdrant's stemmers were generated.
WORD_PARTS = {
    "danish": "a e i y æ ø å 1 1 2 - é q x s t r n g er et hed ig lig løst gd A ll",
    "finnish": "a e i y ä ö å 1 1 2 - é q x s t n ssa ksi kse ni an ine mpi tta kin A den siin",
    "french": "a e i u y ë ï gu guë s es ment ement ique ité if euse ir it is ière er é ç nn t qu H par aux",
    "russian": "ё ё а е и о я н нн т л в ся ем ет ого ейш ость ь й ми вш",
}


@pytest.mark.parametrize("language", WORD_PARTS)
def test_stems_equal_the_engines(docs, language):
    rng, parts = random.Random(1), WORD_PARTS[language].split()
    words = ["".join(rng.choices(parts, k=rng.randint(1, 5))) for _ in range(10_000)]
    texts = [" ".join(words[start : start + 500]) for start in range(0, len(words), 500)]
    texts.append("ambiguë ambiguës aiguë naïve maïs Noël ещё зелёный vitamin11 malli2000")
    compare_with_engine(docs, texts, {"language": language, "tokenizer": "whitespace", "lowercase": False})


def test_a_long_text(docs):
    compare_with_engine(docs, [(REPOSITORY / "LICENSE").read_text()], {})


def test_documents_stand_wherever_vectors_do(docs):
    def point(n, text):
        return {"id": n, "vector": {"": [n, 1], "words": document(text)}, "payload": {"odd": n % 2}}

    operations = [
        {"upsert": {"points": [point(1, "honey bee"), point(2, "wax")]}},
        {"upsert": {"points": [point(1, "skipped"), point(3, "queen bee")], "update_mode": "insert_only"}},
        {"update_vectors": {"points": [{"id": 2, "vector": {"words": document("honey comb wax")}}]}},
    ]
    docs.ok("POST", f"{POINTS}/batch", {"operations": operations})
    honey = {"query": {"nearest": document("honey")}, "using": "words"}
    assert docs.ids("query", honey) == [1, 2]
    assert docs.ids("query", {"prefetch": honey, "query": [1, 0]}) == [2, 1]
    liked = {"positive": [document("bees")], "negative": [document("honey")]}
    assert docs.ids("query", {"query": {"recommend": liked}, "using": "words", "limit": 1}) == [3]
    groups = docs.ok("POST", f"{POINTS}/query/groups", {**honey, "group_by": "odd"})["groups"]
    assert [group["id"] for group in groups] == [1, 0]
    answers = docs.ok("POST", f"{POINTS}/query/batch", {"searches": [honey, {**honey, "query": document("queens")}]})
    assert [[hit["id"] for hit in one["points"]] for one in answers] == [[1, 2], [3]]


@pytest.mark.parametrize(
    "name, given, status, named",
    [
        ("", document("a"), 400, "sparse"),
        ("other", document("a"), 400, "other"),
        ("words", {"text": "a", "model": "unknown"}, 400, "Qdrant/bm25"),
        ("words", {"image": "a", "model": "bm25"}, 501, "image"),
        ("words", {"text": "a", "model": "bm25", "options": [1]}, 400, "options"),
        ("words", document(7), 400, "text"),
        ("words", document("a" * (2**20 + 1)), 413, "max_payload_kb"),
        ("words", document("a", b=2), 400, "options.b"),
        ("words", document("a", avg_len=0), 400, "options.avg_len"),
        ("words", document("a", k1=1), 400, "options.k1"),
        ("words", document("a", language="klingon"), 400, "options.language"),
        ("words", document("a", tokenizer="letters"), 400, "options.tokenizer"),
    ],
)
def test_a_bad_document_fails_the_whole_request(docs, name, given, status, named):
    upserts = [{"upsert": {"points": [{"id": 1, "vector": vector}]}} for vector in ([1, 0], {name: given})]
    for path, body in (("batch", {"operations": upserts}), ("query", {"query": given, "using": name})):
        answer = docs.request("POST", f"{POINTS}/{path}", body)
        assert answer.status == status and named in answer.json()["status"]["error"], answer
    assert docs.ids("scroll", {}) == []


def test_a_text_without_a_model_is_told_so(docs):
    for vector in ({"text": "a"}, {"words": {"text": "a"}}):
        answer = docs.request("PUT", POINTS, {"points": [{"id": 1, "vector": vector}]})
        assert answer.status == 400 and "vector.model: is required" in answer.json()["status"]["error"], answer


def test_strict_mode_limits_the_vectors_of_documents(api):
    strict = {"enabled": True, "sparse_config": {"words": {"max_length": 2}}}
    api.collection(sparse_vectors={"words": {}, "free": {}}, strict_mode_config=strict)
    two, three = document("the bee, the bees and the wax"), document("bee wax comb")
    fits = {"points": [{"id": 1, "vector": {"words": two, "free": three}}]}
    long = {"points": [{"id": 1, "vector": {"words": three}}]}
    batch = {"operations": [{"upsert": fits}, {"upsert": long}]}
    for method, path, body in (("PUT", "", long), ("PUT", "/vectors", long), ("POST", "/batch", batch)):
        assert "limit of 2 indices, but 3" in api.refused(method, POINTS + path, body)["message"]
    assert api.ids("scroll", {}) == []
    api.ok("PUT", POINTS, fits)
