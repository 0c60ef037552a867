"""A collection's text analysis: languages, accents, stop words and identifiers (docs/guides/languages.md)."""

import time

import pytest

BASIC = {"language": "english", "tokenizer": "basic", "accent_folding": False, "stop_words": False}
TEXTS = {
    "accent": "une crème brûlée à Orléans",
    "stroke": "Łódź og København",
    "greek": "η όμορφη θάλασσα",
    "arabic": "كِتَابٌ جَدِيد",
    "turkish": "İstanbul boğazı",
    "korean": "학교에서 사과를 먹었다",
    "elision": "l\u2019hôpital d'Avignon",
    "english": "o'clock c'mon",
    "code": "use read_tcp_packet() or setRetryCount, see settings.toml and XMLParser",
    "number": "version 2.718 of the URLs",
    "c": "written in C today",
    "cpp": "written in C++ today",
    "csharp": "written in C# today",
}


def create(client, texts, name="docs", **analysis):
    client.ok(
        "POST", "/collections", {"name": name, "dimension": 8, **({"text_analysis": analysis} if analysis else {})}
    )
    insert(client, texts, name)


def insert(client, texts, name="docs"):
    items = [{"id": key, "text": text} for key, text in texts.items()]
    assert client.ok("POST", "/insert_texts", {"collection": name, "texts": items})["inserted"] == len(items)


def scored(client, query, name="docs"):
    body = {"query": query, "limit": 100, "include_vectors": False}
    return [(hit["id"], hit["score"]) for hit in client.ok("POST", f"/collections/{name}/search/text", body)["results"]]


def found(client, query, name="docs"):
    return [key for key, _ in scored(client, query, name)]


def wait_until_ready(client, name="docs"):
    deadline = time.monotonic() + 120
    while client.ok("GET", f"/collections/{name}")["status"] != "ready":
        assert time.monotonic() < deadline
        time.sleep(0.02)


DEFAULT_ANSWERS = {
    "creme": ["accent"],
    "BRÛLÉE": ["accent"],
    "orle*": ["accent"],
    '"creme brulee"': ["accent"],
    '"brulee creme"': [],
    "lodz": ["stroke"],
    "kobenhavn": ["stroke"],
    "θαλασσα": ["greek"],
    "كتاب": ["arabic"],
    "istanbul": ["turkish"],
    "İSTANBUL": ["turkish"],
    "bogazi": ["turkish"],
    "학교": ["korean"],
    "학교는": ["korean"],
    "사과": ["korean"],
    "사": [],
    "hopital": ["elision"],
    "d'hôpital": ["elision"],
    '"l\'hôpital d\u2019Avignon"': ["elision"],
    "clock": [],
    "mon": [],
    "packet": ["code"],
    "retry count": ["code"],
    "settings": ["code"],
    "xml": ["code"],
    "read_tcp_packet": ["code"],
    "setretrycount": ["code"],
    "read_udp_packet": [],
    '"or setRetryCount see"': ["code"],
    "718": [],
    "ls": [],
    "C++": ["cpp", "c", "csharp"],
    "c#": ["csharp", "c", "cpp"],
    '"C++ today"': ["cpp"],
}


def test_a_new_collection_finds_other_spellings_in_memory_in_files_and_after_a_restart(node):
    client = node.client()
    create(client, TEXTS)
    assert client.ok("GET", "/collections/docs")["text_analysis"] == BASIC | {
        "tokenizer": "standard",
        "accent_folding": True,
    }
    assert {query: found(client, query) for query in DEFAULT_ANSWERS} == DEFAULT_ANSWERS
    for key, text in TEXTS.items():
        assert [hit for hit, score in scored(client, text) if score == 1] == [key]
    in_memory = {query: scored(client, query) for query in DEFAULT_ANSWERS}
    client.seal("docs")
    assert {query: scored(client, query) for query in DEFAULT_ANSWERS} == in_memory
    node.restart()
    assert {query: scored(node.client(), query) for query in DEFAULT_ANSWERS} == in_memory
    assert "failed verification" not in node.log_path.read_text()


def test_every_way_of_creating_a_collection_gives_the_default_analysis(node):
    client = node.client()
    client.ok("POST", "/insert", {"collection": "by_insert", "id": "1", "text": "crème"})
    client.ok("PUT", "/qdrant/collections/by_qdrant", {"vectors": {"size": 2, "distance": "Dot"}})
    point = {"id": 1, "vector": [1, 0], "payload": {"content": "crème"}}
    client.ok("PUT", "/qdrant/collections/by_qdrant/points", {"points": [point]})
    assert found(client, "creme", "by_insert") == found(client, "creme", "by_qdrant") == ["1"]


# A text, and a query with another form of one of its words.
INFLECTIONS = {
    "arabic": ("الكتب الجديدة", "كتب"),
    "danish": ("de gamle husene", "hus"),
    "dutch": ("de oude boeken", "boek"),
    "finnish": ("vanhoissa taloissa", "talo"),
    "french": ("des chevaux blancs", "cheval"),
    "german": ("die grünen Bäume", "Baum"),
    "greek": ("οι μεγάλοι δρόμοι", "δρόμος"),
    "hungarian": ("a házakban", "ház"),
    "italian": ("nell'albergo vicino", "alberghi"),
    "portuguese": ("as meninas", "menino"),
    "russian": ("в старых домах", "дом"),
    "spanish": ("las canciones", "cancion"),
    "swedish": ("de stora bilarna", "bil"),
    "turkish": ("eski kitaplarımız", "KİTAP"),
}


def test_a_language_finds_inflected_words(node):
    client = node.client()
    create(client, {language: text for language, (text, _) in INFLECTIONS.items()}, "unstemmed", language="none")
    for language, (text, query) in INFLECTIONS.items():
        create(client, {"hit": text, "other": "zzz"}, language, language=language)
        assert found(client, query, language) == ["hit"], language
        assert found(client, query, "unstemmed") == [], language


def test_every_language_that_the_error_lists_is_accepted(node):
    client = node.client()
    refused = client.post("/collections", {"name": "docs", "text_analysis": {"language": "klingon"}})
    listed = refused.json()["message"].split("one of ")[1].split(", which")[0].split(", ")
    assert len(listed) >= 30 and {*INFLECTIONS, "korean", "none"} < set(listed)
    for language in listed:
        create(client, TEXTS, language, language=language)
        assert [key for key, score in scored(client, TEXTS["accent"], language) if score == 1] == ["accent"]


def test_turkish_tells_the_two_letters_i_apart(node):
    client = node.client()
    texts = {"warm": "ILIK su", "marrow": "İLİK suyu", "city": "Ankara'dan geldi"}
    create(client, texts, language="turkish", accent_folding=False)
    assert [found(client, query) for query in ("ılık", "ilik", "ankara")] == [["warm"], ["marrow"], ["city"]]


def test_accents_can_matter(node):
    client = node.client()
    create(client, {"year": "ett år", "are": "ett ar"}, language="swedish", accent_folding=False)
    assert (found(client, "år"), found(client, "ar")) == (["year"], ["are"])


def test_a_query_without_accents_and_one_with_another_ending_both_match(node):
    client = node.client()
    create(client, {"hit": "une ville aimée"}, language="french")
    assert found(client, "aimee") == found(client, "aimer") == ["hit"]


def test_the_code_tokenizer_splits_queries_too(node):
    client = node.client()
    texts = {"snake": "fn get_user_name()", "camel": "getUserName()", "hash": "sha256sum", "get": "get it"}
    create(client, texts, tokenizer="code")
    assert found(client, "getUserName") == ["camel", "snake", "get"]
    assert found(client, "get_user_name") == ["snake", "camel", "get"]
    assert found(client, "256") == found(client, "sha") == ["hash"]


@pytest.mark.parametrize("stop_words", [True, ["Der", "die", "für"]])
def test_stop_words_count_only_in_phrases(node, stop_words):
    client = node.client()
    create(client, {"dog": "der Hund für die Jagd", "cat": "die Katze"}, language="german", stop_words=stop_words)
    assert client.ok("GET", "/collections/docs")["text_analysis"]["stop_words"] == stop_words
    assert found(client, "die") == found(client, "FÜR") == []
    assert found(client, "die Jagd") == found(client, '"für die"') == ["dog"]
    assert scored(client, "die Katze") == [("cat", 1)]


@pytest.mark.parametrize(
    ("analysis", "field"),
    [
        ("german", "text_analysis"),
        ({"langauge": "german"}, "text_analysis.langauge"),
        ({"stemmer": "german"}, "text_analysis.stemmer"),
        ({"language": "de"}, "text_analysis.language"),
        ({"language": 7}, "text_analysis.language"),
        ({"tokenizer": "word"}, "text_analysis.tokenizer"),
        ({"accent_folding": "yes"}, "text_analysis.accent_folding"),
        ({"stop_words": "german"}, "text_analysis.stop_words"),
        ({"language": "tamil", "stop_words": True}, "text_analysis.stop_words"),
        ({"stop_words": ["a"] * 1001}, "text_analysis.stop_words"),
        ({"stop_words": ["a", "two words"]}, "text_analysis.stop_words[1]"),
        ({"stop_words": [7]}, "text_analysis.stop_words[0]"),
    ],
)
def test_invalid_settings_change_nothing(node, analysis, field):
    client = node.client()
    create(client, {"a": "text"})
    before = client.ok("GET", "/collections/docs")
    for path, more in (("/collections", {"name": "other"}), ("/collections/docs/reindex", {"m": 20})):
        answer = client.post(path, {"text_analysis": analysis, **more})
        assert (answer.status, answer.json()["details"]["field"]) == (400, field), answer
    after = client.ok("GET", "/collections/docs")
    assert (after["text_analysis"], after["hnsw"]) == (before["text_analysis"], before["hnsw"])
    assert client.get("/collections/other").status == 404


def test_misplaced_settings_are_refused(node):
    client = node.client()
    assert "text_analysis" in client.post("/collections", {"name": "docs", "language": "german"}).json()["message"]
    create(client, {"a": "text"})
    assert "reindex" in client.put("/collections/docs", {"text_analysis": {"language": "german"}}).json()["message"]
    client.ok("PUT", "/collections/docs", {"text_analysis": client.ok("GET", "/collections/docs")["text_analysis"]})


def test_a_reindex_gives_the_scores_of_a_new_collection_and_searches_go_on(node):
    client = node.client()
    words = ("Bäume", "Häuser", "Gärten", "Flüsse", "Wälder", "Städte", "Dörfer")
    texts = {f"t{n}": f"{words[n % 7]} und {words[n % 5]} Nummer{n % 50} " + "grün " * (n % 3) for n in range(900)}
    keys = list(texts)
    create(client, {key: texts[key] for key in keys[:800]}, **BASIC)
    client.seal("docs")
    insert(client, {key: texts[key] for key in keys[800:]})
    create(client, texts, "twin", language="german")
    for name in ("docs", "twin"):
        client.ok("POST", "/batch_delete", {"collection": name, "ids": keys[::9]})
    same = sorted(found(client, "Nummer7"))
    assert found(client, "Baum") == [] and len(same) == 16

    assert client.ok("POST", "/collections/docs/reindex", {"ef_search": 50})["state"] == "completed"
    assert client.ok("GET", "/collections/docs")["text_analysis"] == BASIC
    request = (
        "POST",
        "/collections/docs/reindex",
        {"text_analysis": {"language": "german", "tokenizer": None, "accent_folding": None}, "m": 20},
    )
    assert client.ok(*request, headers={"X-Waggle-Request-Id": "once"})["state"] == "running"
    queries = ("Baum", "Haus grun", '"Gärten und" Nummer7', "stad*")
    deadline = time.monotonic() + 120
    while [scored(client, query) for query in queries] != [scored(client, query, "twin") for query in queries]:
        assert sorted(found(client, "Nummer7")) == same
        assert time.monotonic() < deadline
    wait_until_ready(client)
    assert client.ok("GET", "/collections/docs")["hnsw"]["m"] == 20
    again = client.ok(*request)
    assert (again["state"], again["text_analysis"]["language"]) == ("completed", "german")
    node.restart()
    assert scored(node.client(), "Baum") == scored(node.client(), "Baum", "twin") != []


def test_a_backup_keeps_the_analysis(node):
    client = node.client()
    create(client, {"hit": "die grünen Bäume"}, language="german", stop_words=["die"])
    before = client.ok("GET", "/collections/docs")["text_analysis"]
    backup = client.ok("POST", "/hub/backups", {"name": "one"})["backup"]["id"]
    client.ok("DELETE", "/collections/docs")
    client.ok("POST", "/hub/backups/restore", {"backup_id": backup})
    assert client.ok("GET", "/collections/docs")["text_analysis"] == before
    assert (found(client, "Baum"), found(client, "die")) == (["hit"], [])


@pytest.mark.parametrize(
    ("options", "text", "matching", "other"),
    [
        (
            {"tokenizer": "code"},
            "call parseHTTPHeader(utf8) in C++",
            ["http header", "parse_header", "8", "C++"],
            ["C", "C#"],
        ),
        ({"language": "turkish"}, "ILIK İzmir kitapları", ["ılık", "izmir", "KİTAP"], ["ilik"]),
        ({"language": "korean"}, "학교에서는 고양이가 잔다", ["학교", "학교를", "고양이"], ["학"]),
        (
            {"language": "french", "tokenizer": "whitespace"},
            "l'avion des chevaux",
            ["avion", "d'avions", "cheval"],
            ["l"],
        ),
    ],
)
def test_a_payload_text_index_takes_a_language_and_the_code_tokenizer(node, options, text, matching, other):
    client, docs = node.client(), "/qdrant/collections/docs"
    client.ok("PUT", docs, {"vectors": {"size": 2, "distance": "Dot"}})
    schema = {"type": "text", **options}
    client.ok("PUT", f"{docs}/index", {"field_name": "t", "field_schema": schema})
    client.ok("PUT", f"{docs}/points", {"points": [{"id": 1, "vector": [1, 0], "payload": {"t": text}}]})

    def count(query):
        body = {"filter": {"must": [{"key": "t", "match": {"text": query}}]}}
        return client.ok("POST", f"{docs}/points/count", body)["result"]["count"]

    for _ in ("in memory", "in a file"):
        assert [query for query in matching + other if count(query)] == matching
        client.seal("docs")
    shown = client.ok("GET", docs)["result"]["payload_schema"]["t"]
    assert shown["waggle_params"] == schema and "params" not in shown
