"""Full-text indexes, with the analyzers of driver.cpp. The scores are compared with those of a model in Python."""

import fnmatch
import functools
import math
import random

import pytest

SEARCH = "CALL db.index.fulltext.queryNodes('text', $q) YIELD node, score RETURN node.i, score"
FIELDS = ("title", "body")


@functools.cache
def edits(a, b):
    if not a or not b:
        return len(a + b)
    ways = [1 + edits(a[:-1], b), 1 + edits(a, b[:-1]), (a[-1] != b[-1]) + edits(a[:-1], b[:-1])]
    if len(a) > 1 and a[-2:] == b[-2:][::-1]:
        ways.append(1 + edits(a[:-2], b[:-2]))
    return min(ways)


def word_counter(word):
    """How often a list of terms has the word, the wildcard or the fuzzy word."""
    if "~" in word:
        word, limit = word.split("~")
        return lambda terms: sum(1 / (1 + edits(word, t)) for t in terms if edits(word, t) <= int(limit))
    return lambda terms: sum(fnmatch.fnmatchcase(t, word) for t in terms)


def model_scores(documents, words, fields):
    """Of one word, or of a phrase of several."""
    scores = {}
    for field in fields:
        texts = {i: d[field].split() for i, d in documents.items() if d.get(field)}
        average = sum(map(len, texts.values())) / len(texts)
        frequencies = [sum(word_counter(word)(terms) > 0 for terms in texts.values()) for word in words]
        idf = sum(math.log(1 + (len(texts) - df + 0.5) / (df + 0.5)) for df in frequencies)
        for i, terms in texts.items():
            in_a_row = sum(terms[at : at + len(words)] == words for at in range(len(terms)))
            if count := word_counter(words[0])(terms) if len(words) == 1 else in_a_row:
                bm25 = idf * count / (count + 1.2 * (0.25 + 0.75 * len(terms) / average))
                scores[i] = scores.get(i, 0) + (1 if "*" in words[0] else bm25)
    return scores


def random_word(draw):
    return "".join(draw.choices("abé", k=draw.randint(1, 4)))


def random_query(draw, documents, depth):
    """A query's text, and its scores by the model."""
    if depth == 0:
        word = random_word(draw)
        words = draw.choice(
            [[word], [word + "*"], [f"?{word[0]}*{word[-1]}"], [f"{word}~{draw.randint(0, 2)}"], [word[0], word[-1]]]
        )
        text = words[0] if len(words) == 1 else '"' + " ".join(words) + '"'
        field = draw.choice([None, None, *FIELDS])
        return (f"{field}:{text}" if field else text), model_scores(documents, words, [field] if field else FIELDS)
    signs = draw.choices(["", "", "+", "-"], k=draw.randint(1, 3))
    texts, parts = zip(*(random_query(draw, documents, draw.randrange(depth)) for _ in signs), strict=True)
    scores = {}
    for i in documents:
        found = [(sign, part.get(i)) for sign, part in zip(signs, parts, strict=True)]
        if all((score is None) == (sign == "-") for sign, score in found if sign) and any(s for _, s in found):
            scores[i] = 2 * sum(score or 0 for _, score in found)
    return "(" + " ".join(map(str.__add__, signs, texts, strict=True)) + ")^2", scores


def test_an_index_of_release_0_2_keeps_its_scores_while_the_graph_changes(graph):
    draw = random.Random(2)
    documents = {}

    def write(i):
        texts = {f: " ".join(random_word(draw) for _ in range(draw.randint(0, 20))) for f in draw.sample(FIELDS, 2)}
        documents[i] = {field: text for field, text in texts.items() if draw.random() < 0.8}
        label = draw.choice("AB")
        graph.rows(f"MERGE (n {{i: $i}}) SET n:{label}, n = $texts, n.i = $i", i=i, texts=documents[i])

    for i in range(20):
        write(i)
    graph.run("CREATE FULLTEXT INDEX text FOR (n:A|B) ON EACH [n.title, n.body]")
    with_hits = 0
    for _ in range(100):
        write(draw.randrange(30))
        if draw.random() < 0.3:
            gone = draw.choice(sorted(documents))
            del documents[gone]
            graph.rows("MATCH (n {i: $i}) " + draw.choice(["DELETE n", "REMOVE n:A:B"]), i=gone)
        query, expected = random_query(draw, documents, draw.randint(0, 2))
        rows = graph.rows(SEARCH, q=query)
        assert dict(rows) == pytest.approx(expected, rel=1e-6), query
        assert [row[1] for row in rows] == sorted((row[1] for row in rows), reverse=True)
        with_hits += bool(rows)
    assert with_hits > 50


@pytest.fixture
def library(graph):
    graph.run(
        "CREATE FULLTEXT INDEX text FOR (n:Book) ON EACH [n.title, n.tags] "
        "OPTIONS {indexConfig: {`fulltext.analyzer`: 'english', `fulltext.eventually_consistent`: true}}"
    )
    graph.run(
        "CREATE (:Book {i: 1, title: 'The red Bees'}), (:Book {i: 2, title: 'Red, the ant', tags: ['old', 'bee']}), "
        "(:Book {i: 3, title: 'Blue ants', tags: [1]}), (:Book {i: 4, title: 7}), (:Other {i: 5, title: 'red'})"
    )
    return graph


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("BEES", {1, 2}),
        ("red blue", {1, 2, 3}),
        ("red OR blue", {1, 2, 3}),
        ("red AND ant", {2}),
        ("red && !ant", {1}),
        ("red NOT ant", {1}),
        ("red and ant", {1, 2, 3}),
        ("blue OR red AND bee", {1, 2}),
        ("(blue || bee) AND ant", {2, 3}),
        ("NOT red", set()),
        ("*:* -red", {3}),
        ("the AND blue", {3}),
        ("the", set()),
        (" ", set()),
        ("red - ant!", {1, 2, 3}),
        ("blue-old", {2, 3}),
        ('"red ants"', {2}),
        ('"ant red"', set()),
        ('"old bee"', set()),
        ("tags:bee", {2}),
        ("tags:(red title:blue)", {3}),
        ("absent:red", set()),
        (r"\(blue\) \-old \/ \"", {2, 3}),
        (r"bl\*", set()),
        ("Bl*", {3}),
        ("An?", {2, 3}),
        ("Rde~1 AND ent~", {2}),
    ],
)
def test_the_syntax_of_queries(library, query, expected):
    assert {row[0] for row in library.rows(SEARCH, q=query)} == expected


@pytest.mark.parametrize(
    ("query", "words"),
    [
        ("é [a TO b", "character"),
        ('"a b', "never closed"),
        ("(a", "never closed"),
        ("a)", "closes nothing"),
        ("AND a", "before"),
        ("a AND", "expected"),
        ("a:b:c", "expected"),
        ("a~3", "0, 1 or 2"),
        ("a*~", "both"),
        ("a^", "number"),
        ("a\\", "backslash"),
        pytest.param("(" * 10_000, "nest", id="deep"),
        pytest.param("a " * 1025, "1024", id="long"),
    ],
)
def test_a_wrong_query_is_refused(library, query, words):
    error = library.error(SEARCH, {"q": query})
    assert error.type == "ArgumentError"
    assert words in error.message


def test_the_options_of_a_search(library):
    search = "CALL db.index.fulltext.queryNodes('text', 'red bee ants', $options) YIELD node RETURN collect(node.i)"
    ranked = library.value(search, options={})
    assert len(ranked) == 3
    assert library.value(search, options={"skip": 1, "limit": 1}) == ranked[1:2]
    assert library.value(search, options={"skip": 2**63 - 1, "limit": 2**63 - 1}) == []
    assert sorted(library.value(search, options={"analyzer": "whitespace"})) == [1, 2]
    for wrong in ({"limit": -1}, {"skip": "1"}, {"analyzer": "absent"}, {"sort": 1}):
        assert next(iter(wrong)) in library.error(search, {"options": wrong}).message


def test_a_statement_finds_its_own_writes_and_a_failed_one_leaves_none(library):
    before = library.rows(SEARCH, q="red")
    write = f"CREATE (:Book {{i: 9, title: 'green red'}}) WITH 1 AS done {SEARCH}"
    assert library.error(f"{write}, 1 / (node.i - 9)", {"q": "green"}).name == "DivisionByZero"
    assert library.rows(SEARCH, q="red") == before
    assert [row[0] for row in library.rows(write, q="green")] == [9]


def test_relationships_are_searched(graph):
    graph.run("CREATE (a)-[:S {t: 'x y'}]->(a), (a)-[:T {t: 'x'}]->(a), (a)-[:U {t: 'x'}]->(a)")
    graph.run("CREATE FULLTEXT INDEX text FOR ()-[r:S|T]-() ON EACH [r.t]")
    search = "CALL db.index.fulltext.queryRelationships('text', 'x') YIELD relationship RETURN type(relationship)"
    assert graph.rows(search) == [["T"], ["S"]]


def test_an_index_is_listed(graph):
    graph.run("CREATE FULLTEXT INDEX FOR (n:B|A) ON EACH [n.y, n.x]")
    assert graph.run("CREATE FULLTEXT INDEX other IF NOT EXISTS FOR (n:A|B) ON EACH [n.x, n.y]").counters == {}
    config = {"fulltext.analyzer": "words", "fulltext.eventually_consistent": False}
    assert graph.rows("SHOW FULLTEXT INDEXES YIELD name, type, labelsOrTypes, properties, options") == [
        ["fulltext_B_y_x", "FULLTEXT", ["B", "A"], ["y", "x"], {"indexConfig": config}]
    ]
    assert graph.rows("CALL db.index.fulltext.listAvailableAnalyzers()") == [["words"], ["english"], ["whitespace"]]


@pytest.mark.parametrize(
    ("rest", "words"),
    [
        ("(n:A) ON (n.x)", "EACH"),
        ("(n:A:B) ON EACH [n.x]", "A|B"),
        ("(n:A|A) ON EACH [n.x]", "twice"),
        ("(n:A) ON EACH [n.x] OPTIONS {indexConfig: {`fulltext.analyzer`: 'absent'}}", "`absent`"),
        ("(n:A) ON EACH [n.x] OPTIONS {indexConfig: {`vector.dimensions`: 2}}", "vector.dimensions"),
    ],
)
def test_a_wrong_definition_is_refused(graph, rest, words):
    assert words in graph.error(f"CREATE FULLTEXT INDEX FOR {rest}").message


def test_postings_and_searches_spend_the_budget(library):
    text = {"text": " ".join(f"w{i}" for i in range(2000))}
    write = "UNWIND range(1, 50) AS i CREATE (:Book {title: $text})"
    assert library.error(write, text, memory_bytes=1_000_000).name == "MemoryBudgetExceeded"
    library.run(write, text)
    assert library.error(SEARCH, {"q": "w*"}, memory_bytes=1_000_000).name == "MemoryBudgetExceeded"
    for query in ("w*", "zzzzzz~2", '"w1 w2"', "w1 " * 100):
        assert library.error(SEARCH, {"q": query}, steps=1000).name == "StepBudgetExceeded"
