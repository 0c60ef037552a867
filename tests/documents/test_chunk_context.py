"""The model, the word index and the reranker read a chunk's context; hits show their scores and their neighbours."""

import json
import urllib.parse

import pytest

from document_library import Library, prose
from model_server import providers_setting, relevance
from node import REPOSITORY

GUIDE = "# Wintering\n\n" + prose(6) + "\nPut candy over the feed hole.\n"
TABLE = "| Article | Supplier | Reorder level |\n|-|-|-|\n" + "".join(
    f"| Part {n:03} | Miller No. {n % 7} | {100 + n} |\n" for n in range(60)
)


@pytest.fixture
def node(make_node, model, tmp_path):
    return make_node(providers_setting(tmp_path, model.embedder(chunk_size=400), model.reranker())).start()


def query(docs, text, **more):
    return docs.client.ok("POST", f"{docs.path}/query", {"text": text, **more})["results"]


def put_guide(docs):
    docs.put("guide", GUIDE, metadata={"file_path": "club/Varroa checklist.md", "title": "Seasons"})
    docs.put("shop", "# Shop\n\nWe sell candy.\n")
    docs.wait()


@pytest.mark.parametrize("fields", [None, {"content": 2, "tags": 1}])
def test_every_stage_reads_the_name_the_title_and_the_headings(node, model, fields):
    docs = Library(node.client()).create(**({"text_analysis": {"fields": fields}} if fields else {}))
    put_guide(docs)
    context = "Varroa checklist.md > Seasons > Wintering"
    chunks = docs.points("guide")
    assert len(chunks) > 3 and {chunk["payload"]["chunk_context"] for chunk in chunks} == {context}
    assert sum(text.startswith(context + "\n\n") for text in model.take()) == len(chunks)

    for is_sealed in (False, True):
        if is_sealed:
            docs.client.seal(docs.name)
        for words in ("varroa", "seasons", "wintering", '"seasons wintering"'):
            assert len(query(docs, words, mode="keyword", limit=50)) == len(chunks)
        assert query(docs, "club", mode="keyword") == []
        assert query(docs, "wintering candy", mode="keyword")[0]["id"] == chunks[-1]["id"]

    query(docs, "candy", mode="keyword", rerank=True)
    assert f"{context}\n\n{chunks[-1]['payload']['content']}" in model.calls[-1]["documents"]


def test_a_title_that_is_the_first_heading_stands_once(docs):
    docs.put("a", "# [Swarms](swarms.md) {#top}\n\nTraps\n-----\n\nHang them.", metadata={"title": "Swarms"})
    docs.wait()
    (chunk,) = docs.points()
    assert chunk["payload"]["chunk_context"] == chunk["payload"]["heading"] == "Swarms > Traps"


def test_each_chunk_of_a_table_has_its_header_and_whole_rows(docs):
    docs.put("stock", f"# Stock\n\n{TABLE}\n" + prose(3))
    docs.wait()
    first, *others = [chunk["payload"] for chunk in docs.points()]
    rows = [chunk for chunk in others if chunk["content"].startswith("|")]
    assert len(rows) > 3 and all(chunk["content"].endswith("\n") for chunk in [first, *rows])
    assert {chunk["chunk_context"] for chunk in rows} == {"Stock\n| Article | Supplier | Reorder level |"}
    assert first["chunk_context"] == others[-1]["chunk_context"] == "Stock"


def test_the_golden_chunks_are_written_and_read(docs):
    golden = json.loads((REPOSITORY / "tests/golden/document_chunks_v2.json").read_text())
    text, metadata = "".join(chunk["content"] for chunk in golden), {"file_path": "a/stock.md", "title": "Parts"}
    docs.put("stock", text, metadata=metadata)
    docs.wait()
    assert [chunk["payload"] for chunk in docs.points()] == golden
    assert (docs.get("stock")["text"], docs.get("stock")["metadata"]) == (text, metadata)


def test_the_member_is_reserved_in_documents_and_free_in_points(docs):
    refused = docs.client.put(docs.url("a"), {"text": "Wax.", "metadata": {"chunk_context": "x"}})
    assert refused.status == 400 and "chunk_context" in refused.json()["error"]
    point = {"id": "p", "text": "Wax.", "payload": {"chunk_context": "propolis"}}
    docs.client.ok("POST", f"{docs.path}/points", {"points": [point]})
    assert query(docs, "propolis", mode="keyword") == []


def test_a_hit_shows_the_score_of_each_stage(docs):
    put_guide(docs)
    alone = {mode: query(docs, "candy", mode=mode, limit=20) for mode in ("semantic", "keyword")}
    assert not any("scores" in hit for hits in alone.values() for hit in hits)
    vector, text = ({hit["id"]: hit["score"] for hit in hits} for hits in alone.values())
    for hit in query(docs, "candy", limit=20):
        assert hit["scores"] == {"vector": vector[hit["id"]]} | ({"text": text[hit["id"]]} if hit["id"] in text else {})
    for hit in query(docs, "candy", mode="keyword", rerank=True):
        score = relevance("candy", hit["payload"]["chunk_context"] + hit["payload"]["content"])
        assert (hit["score"], hit["scores"]) == (score, {"text": text[hit["id"]], "rerank": score})


def mcp_search(docs, **arguments):
    call = {"name": "search", "arguments": {"collection": docs.name, **arguments}}
    body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
    answer = docs.client.ok("POST", "/mcp?tools=core", body, {"Accept": "application/json, text/event-stream"})
    return json.loads(answer["result"]["content"][0]["text"])["results"]


@pytest.mark.parametrize("grouping", [{}, {"group_by": "parent_id"}])
def test_a_threshold_bounds_the_rerankers_score(docs, grouping):
    docs.put_all({"none": "Candies.", "one": "Candy.", "three": "Candy, honey, jelly."})
    docs.wait()
    for search in (lambda **more: query(docs, "candy", **more), lambda **more: mcp_search(docs, text="candy", **more)):
        found = {least: search(rerank=True, threshold=least, **grouping) for least in (0, 1, 3, 4)}
        assert {least: [hit["score"] for hit in hits] for least, hits in found.items()} == {
            0: [3, 1, 0],
            1: [3, 1],
            3: [3],
            4: [],
        }
        assert search(threshold=0.99) and not search(threshold=1.01)


@pytest.mark.parametrize("prefix", ["", "/vectorizer"])
def test_vectorizers_cross_encoder_is_the_reranker(docs, prefix):
    docs.put_all({"one": "Candy.", "three": "Candy, honey, jelly."})
    docs.wait()
    body = {"collection": docs.name, "query": "candy", "similarity_threshold": 0}
    for reranks, ids in ((False, ["one", "three"]), (True, ["three", "one"])):
        found = docs.client.ok("POST", f"{prefix}/semantic_search", body | {"cross_encoder_reranking": reranks})
        assert [hit["id"] for hit in found["results"]] == ids


@pytest.mark.parametrize("options", [{"mode": "keyword"}, {}, {"rerank": True}, {"group_by": "parent_id"}])
def test_a_hit_brings_its_neighbours(docs, options):
    docs.put("long", prose(40), source="/home/keeper/long.md")
    docs.put("short", "Part of one chunk.")
    docs.wait()
    chunks = [{"id": chunk["id"], "payload": chunk["payload"]} for chunk in docs.points("long")]
    hits = query(docs, "part", window=2, limit=40, **options)
    assert len(chunks) > 11 and len(hits) > 1
    for hit in hits:
        at, around = hit["payload"]["chunk_index"], chunks if hit["id"] != "short" else []
        assert (hit["before"], hit["after"]) == (around[max(at - 2, 0) : at], around[at + 1 : at + 3])
    assert not any("before" in hit for hit in query(docs, "part", **options))


def test_the_filter_and_the_selection_hold_for_neighbours(docs):
    docs.put("long", prose(20))
    docs.wait()
    shown = {"must": [{"key": "chunk_index", "match": {"any": [2, 3, 5]}}]}
    hits = {hit["id"]: hit for hit in query(docs, "part", window=2, filter=shown, with_payload=["chunk_index"])}
    assert hits["long#3"]["before"] == [{"id": "long#2", "payload": {"chunk_index": 2}}]
    assert hits["long#3"]["after"] == [{"id": "long#5", "payload": {"chunk_index": 5}}]
    assert docs.client.post(f"{docs.path}/query", {"text": "part", "window": 6}).status == 400


def test_documents_are_listed_by_their_metadata(docs, model):
    for n in range(7):
        docs.put(f"d{n}", prose(3, n) + "\f", metadata={"year": 2020 + n})
    docs.wait()
    model.stop()
    docs.put("d0", "Changed.", metadata={"year": 2030})
    recent = urllib.parse.quote(json.dumps({"must": [{"key": "year", "range": {"gte": 2025}}]}))
    listed = docs.list(f"filter={recent}&with_metadata=true", limit=2)
    assert [(one["id"], one["metadata"]) for one in listed] == [
        ("d0", {"year": 2030}),
        ("d5", {"year": 2025}),
        ("d6", {"year": 2026}),
    ]
    assert not any("metadata" in one for one in docs.list())
    assert docs.client.get(f"{docs.path}/documents?filter=year").status == 400
