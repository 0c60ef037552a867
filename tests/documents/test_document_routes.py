"""Putting, getting, listing and deleting documents on one node."""

import random
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from document_library import Library, paragraphs, prose
from embedding_server import embedding
from scripted_http import eventually


@pytest.mark.parametrize("count", [1, 40])
def test_a_document_of_any_length_is_put_read_and_deleted(docs, count):
    text, id_ = prose(count), "notes/летопись 1.md"
    put = docs.put(id_, text, metadata={"kind": "a", "page": 7}, source="shelf", hash="v1")
    assert (put["status"], put["changed"], put["chunks_to_embed"]) == ("pending", True, put["chunks"])
    got = docs.client.ok("GET", docs.url(id_) + "?wait_ms=20000")
    summary = {"id": id_, "status": "ready", "searchable": True, "hash": "v1", "source": "shelf"}
    summary["chunks"] = put["chunks"]
    assert got == {**summary, "chunks_to_embed": 0, "metadata": {"kind": "a", "page": 7}, "text": text}
    assert docs.list() == [summary]
    assert docs.texts() == {id_: text}
    assert {hit["payload"]["kind"] for hit in docs.points(id_)} == {"a"}
    assert docs.client.ok("POST", "/vector", {"collection": "docs", "id": id_})["payload"]["content"] == text
    docs.check_vectors()
    docs.client.ok("DELETE", docs.url(id_))
    assert (docs.list(), docs.texts(), docs.client.delete(docs.url(id_)).status) == ([], {}, 404)


def test_a_pending_version_is_invisible_on_every_read(docs, model):
    docs.put("a", "The old version.")
    docs.wait()
    model.stop(after=8)
    new = prose(60, mark="zebra ")
    docs.put_all({"a": new, "b": prose(5, 1, "zebra ")})
    eventually(lambda: "small" in docs.backlog().get("stalled", ""))
    assert 0 < docs.get("a")["chunks_to_embed"] < docs.get("a")["chunks"]
    assert {key: docs.get("a")[key] for key in ("status", "searchable", "text")} == {
        "status": "pending",
        "searchable": True,
        "text": new,
    }
    client = docs.client
    for _ in ("in memory", "sealed"):
        assert docs.texts() == {"a": "The old version."}
        assert client.ok("POST", "/collections/docs/query", {"text": "zebra", "mode": "keyword"})["results"] == []
        assert [point["id"] for point in client.ok("GET", "/collections/docs/vectors")["vectors"]] == ["a"]
        assert len(client.ok("POST", "/qdrant/collections/docs/points/scroll", {})["result"]["points"]) == 1
        assert client.ok("POST", "/qdrant/collections/docs/points/count", {})["result"]["count"] == 1
        assert client.ok("GET", "/collections/docs")["vector_count"] == 1
        assert client.get("/collections/docs/vectors/a%2300").status == 404
        client.seal("docs")
    model.resume()
    docs.wait()
    assert docs.texts() == {"a": new, "b": prose(5, 1, "zebra ")}
    docs.check_vectors()


def test_a_search_never_sees_a_mix_of_versions(node, docs):
    shared = paragraphs(10, 99)
    versions = ["\n\n".join(paragraphs(n * 7 % 30, n) + shared[: n % 3 * 5] + ["End."]) for n in range(12)]
    done = threading.Event()

    def search():
        reader, seen = Library(node.client()), set()
        while not done.is_set():
            seen.add(reader.texts().get("a"))
        return seen

    def put(seed):
        writer, rng = Library(node.client()), random.Random(seed)
        for _ in range(25):
            writer.put("a", rng.choice(versions))
            if rng.random() < 0.6:
                writer.wait()
            elif rng.random() < 0.3:
                assert writer.client.delete(writer.url("a")).status in (200, 404)

    with ThreadPoolExecutor(3) as pool:
        searching = pool.submit(search)
        try:
            list(pool.map(put, range(2)))
        finally:
            done.set()
    assert len(searching.result()) > 2 and searching.result() <= {*versions, None}
    docs.put("a", versions[5])
    assert docs.wait()["failed"] == 0 and docs.texts() == {"a": versions[5]}
    docs.check_vectors()


def test_only_what_has_changed_goes_to_the_model(docs, model):
    rng, parts = random.Random(1), paragraphs(120)
    docs.put("a", "\n\n".join(parts))
    docs.wait()
    assert len(model.take()) == len(docs.points())
    assert docs.put("a", "\n\n".join(parts))["changed"] is False
    for n, new in enumerate(paragraphs(18, 1)):
        at = rng.randrange(len(parts))
        parts[at : at + (n % 3 != 0)] = [[new], [parts[at] + " " + new], []][n % 3]
        docs.put("a", "\n\n".join(parts))
        docs.wait()
        assert len(model.take()) <= 3 and docs.texts() == {"a": "\n\n".join(parts)}
    docs.check_vectors()
    assert docs.put("a", "\n\n".join(parts), metadata={"kind": "b"})["status"] == "ready"
    assert {hit["payload"]["kind"] for hit in docs.points()} == {"b"} and model.take() == []


def test_another_document_lends_its_vectors_but_no_other_collection(docs, model):
    docs.put("old name", prose(20))
    docs.wait()
    first = model.take()
    assert docs.put("new name", prose(20))["status"] == "ready" and model.take() == []
    docs.check_vectors()
    other = Library(docs.client, "other").create()
    other.put("a", prose(20))
    other.wait()
    assert sorted(model.take()) == sorted(first)


def test_the_vector_of_an_edited_point_is_not_reused(docs):
    docs.put("a", "Bees dance.")
    docs.wait()
    edited = docs.points()[0]["payload"] | {"content": "Ants march."}
    docs.client.ok("POST", f"{docs.path}/points", {"points": [{"id": "a", "vector": [1] * 64, "payload": edited}]})
    docs.put("a", "Bees dance.")
    docs.wait()
    assert [hit["vector"] for hit in docs.points()] == [embedding("Bees dance.")]


def test_chunks_say_where_they_stand(docs, model):
    picture = "data:image/png;base64," + "QUJD" * 80_000
    text = (
        f"---\ntags: [a]\n---\n# Hives\n\n## Winter\n\nFeed them. ![]({picture})\n\f\f\nStill cold.\n\n## Summer\nWarm."
    )
    docs.put("a", text)
    docs.wait()
    stored = text.replace(picture, "data:image/png;base64,…")
    assert docs.get("a")["text"] == stored
    found = [hit["payload"] for hit in docs.points()]
    places = [(one["heading"], one["page"], one["line"]) for one in found]
    assert places == [("Hives > Winter", 1, 1), ("Hives > Winter", 3, 10), ("Hives > Summer", 3, 12)]
    assert all(stored.encode()[one["offset"] :].startswith(one["content"].encode()) for one in found)
    assert sorted(model.take()) == [
        "Hives > Summer\n\nWarm.",
        "Hives > Winter\n\nFeed them. ![](data:image/png;base64,…)",
        "Hives > Winter\n\nStill cold.",
    ]


def test_a_refused_text_fails_alone_and_leaves_the_old_version(docs, model):
    docs.put("bad", "The old version.")
    docs.wait()
    model.refuses = lambda text: "poison" in text
    texts = {f"good {n}": prose(3, n) for n in range(6)}
    docs.put_all({"bad": prose(4, 7) + "\nSome poison.\n\n" + prose(4, 8), **texts})
    assert docs.wait()["failed"] == 1
    assert docs.texts() == {"bad": "The old version.", **texts}
    (failed,) = docs.list("status=failed")
    assert failed["id"] == "bad" and "refused chunk" in failed["error"]
    model.take()
    model.refuses = lambda _: False
    docs.put("bad", docs.get("bad")["text"])
    assert docs.wait()["failed"] == 0 and len(model.take()) <= 2 and "poison" in docs.texts()["bad"]


def test_a_text_beyond_the_models_window_is_read_in_parts(docs, model):
    model.refuses = lambda text: len(text.split()) > 12
    text = " ".join(f"w{n}" for n in range(45))
    docs.put("a", text)
    assert docs.wait()["failed"] == 0
    assert " ".join(part for part in model.take() if part != "test") == text
    found = docs.client.ok("POST", "/collections/docs/query", {"vector": embedding(text)})["results"]
    assert found[0]["score"] > 0.95


def test_a_provider_that_refuses_everything_fails_no_document(docs, model):
    model.refuses = lambda _: True
    docs.put("a", prose(9))
    eventually(lambda: "rejects every text" in docs.backlog().get("stalled", ""))
    model.refuses = lambda _: False
    assert docs.wait()["failed"] == 0 and docs.texts() == {"a": prose(9)}


def test_a_version_fails_by_name_if_the_chunks_that_it_keeps_are_deleted(docs, model):
    docs.put("a", prose(20))
    docs.wait()
    model.stop()
    docs.put("a", prose(21))
    docs.client.ok("DELETE", "/collections/docs/vectors/a%232")
    model.resume()
    assert docs.wait()["failed"] == 1 and "put it again" in docs.get("a")["error"]
    docs.put("a", prose(21))
    assert docs.wait()["failed"] == 0 and docs.texts() == {"a": prose(21)}


def test_the_ttl_begins_when_a_version_is_published(docs, model):
    docs.client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 2})
    docs.put("a", prose(20))
    docs.wait()
    model.stop()
    docs.put("a", prose(21))
    eventually(lambda: docs.texts() == {})
    docs.client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 3600})
    model.resume()
    assert docs.wait()["failed"] == 0 and docs.texts() == {"a": prose(21)}


def test_the_backlog_is_bounded(make_node, providers, model):
    docs = Library(make_node({**providers(), "limits.max_backlog_chunks": 10}).start().client()).create()
    model.stop()
    waiting = docs.put("a", prose(30))["chunks"]
    refused = docs.client.put(docs.url("b"), {"text": "More."})
    assert (refused.status, refused.code, refused.headers["Retry-After"]) == (429, "QUEUE_FULL", "1")
    assert {"documents": 1, "chunks": waiting, "failed": 0, "chunks_max": 10}.items() <= docs.backlog().items()
    docs.client.ok("DELETE", docs.url("a"))
    assert docs.put("b", "More.")["status"] == "pending" and docs.backlog()["chunks"] == 1


@pytest.mark.parametrize("limit", [1, 3, 100])
def test_pages_list_each_document_once(docs, model, limit):
    ids = ["a", "a b", "a!", "a/b", "ab", "b", "c", "c c", "d"]
    docs.put_all({id_: prose(1 + n % 2 * 5, n) for n, id_ in enumerate(ids[:7])})
    docs.wait()
    docs.client.ok("POST", "/collections/docs/points", {"points": [{"id": "aa", "text": "No document."}]})
    model.stop()
    pending = ["a", "a/b", "c", "c c", "d"]
    for n, id_ in enumerate(pending):
        docs.put(id_, prose(4, 20 + n), source="new")
    listed = sorted((one["id"], one["status"], one["searchable"]) for one in docs.list(limit=limit))
    assert listed == [(id_, "pending" if id_ in pending else "ready", id_ in ids[:7]) for id_ in ids]
    assert sorted(one["id"] for one in docs.list("source=new", limit)) == pending


def test_an_invalid_document_fails_alone(docs):
    invalid = [
        {"id": "a#1", "text": "x"},
        {"id": "x" * 248, "text": "x"},
        {"text": "x"},
        {"id": "blank", "text": " \n"},
        {"id": "long", "text": "x " * (2**23 + 1)},
        {"id": "member", "text": "x", "metadata": {"chunk_index": 1}},
        {"id": "paged", "text": "x\fy", "metadata": {"page": 1}},
        {"id": "syntax", "text": "x", "syntax": "html"},
    ]
    body = {"documents": [*invalid, {"id": "x" * 247, "text": prose(9)}]}
    answers = docs.client.ok("POST", "/collections/docs/documents", body)["documents"]
    assert [one["status"] for one in answers] == ["rejected"] * len(invalid) + ["pending"]
    docs.wait()
    assert docs.texts() == {"x" * 247: prose(9)}
    for wrong in ([{"id": "a", "text": "x"}] * 2, [{"id": "a", "text": "x", "user_id": "ann"}]):
        assert docs.client.post("/collections/docs/documents", {"documents": wrong}).code == "VALIDATION_ERROR"


def test_a_late_retry_does_not_undo_a_later_put(docs):
    def put_first():
        docs.client.ok("PUT", docs.url("a"), {"text": "First."}, headers={"X-Waggle-Request-Id": "first"})

    put_first()
    docs.put("a", "Second.")
    put_first()
    docs.wait()
    assert docs.texts() == {"a": "Second."}


def test_without_a_model_a_document_is_ready_at_once(node):
    words = Library(node.client()).create(embedding_provider="bm25", dimension=64)
    assert words.put("a", "# Bees\n\nThey dance.\n\n# Ants\n\nThey march.")["status"] == "ready"
    (hit,) = words.client.ok("POST", "/collections/docs/query", {"text": "marching"})["results"]
    assert (hit["id"], hit["payload"]["heading"]) == ("a#1", "Ants")
    own = Library(node.client(), "own").create(embedding_provider="bm25", dimension=2, vector_source="client")
    own.client.ok("POST", "/collections/own/points", {"points": [{"id": 1, "vector": [1, 0]}]})
    assert "vectors of your own" in own.client.put(own.url("a"), {"text": "Bees."}).text


@pytest.mark.parametrize("earlier", [False, True])
def test_a_pending_version_does_not_replace_a_later_point(docs, model, earlier):
    def write_point(text):
        docs.client.ok("POST", f"{docs.path}/points", {"points": [{"id": "a", "vector": embedding(text)}]})

    if earlier:
        write_point("earlier")
    model.stop()
    docs.put("a", prose(9))
    write_point("later")
    model.resume()
    docs.wait()
    assert docs.client.get(docs.url("a")).status == 404
    assert docs.client.ok("POST", "/vector", {"collection": "docs", "id": "a"})["vector"] == embedding("later")
    docs.put("a", prose(9))
    docs.wait()
    assert docs.texts() == {"a": prose(9)}


def test_a_document_that_has_lost_chunks_says_so_and_can_be_deleted(docs):
    docs.put("a", prose(9))
    docs.wait()
    docs.client.ok("DELETE", f"{docs.path}/vectors/a%231")
    assert docs.get("a")["status"] == "failed" and "text" not in docs.get("a")
    docs.client.ok("DELETE", f"{docs.path}/vectors/a%230")
    docs.client.ok("DELETE", docs.url("a"))
    assert docs.points() == []


def test_the_list_notices_deleted_and_overwritten_chunks(docs):
    texts = {f"d{n}": prose(9, n) for n in range(7)}
    docs.put_all(texts)
    docs.wait()
    docs.client.ok("DELETE", f"{docs.path}/vectors/d2%231")
    overwrite = {"points": [{"id": "d5#1", "vector": [1] * 64}]}
    docs.client.ok("POST", f"{docs.path}/points", overwrite)
    assert [one["id"] for one in docs.list("status=failed")] == ["d2", "d5"]
    docs.put_all(texts)
    docs.wait()
    assert (docs.list("status=failed"), docs.texts()) == ([], texts)
