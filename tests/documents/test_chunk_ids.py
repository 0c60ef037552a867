"""A chunk keeps its id while its text stays, and no other text gets that id."""

import functools
import json
import random

import pytest

from document_library import Library
from node import REPOSITORY


def sections(*names):
    return "".join(f"# {name}\n\nAll about {name}.\n\n" for name in names)


def new_id(name):
    """Of a section that an edit has added, by the formula of docs/internals/formats/documents.md."""

    def fnv1a(text):
        return functools.reduce(lambda h, byte: (h ^ byte) * 0x100000001B3 % 2**64, text.encode(), 0xCBF29CE484222325)

    def fmix64(h):
        for factor in (0xFF51AFD7ED558CCD, 0xC4CEB9FE1A85EC53):
            h = (h ^ h >> 33) * factor % 2**64
        return h ^ h >> 33

    return f"d#{10**7 + fmix64((fnv1a(sections(name).strip()) + fmix64(fnv1a(name))) % 2**64) % (9 * 10**7)}"


def ids_by_heading(docs, id_="d"):
    docs.wait()
    body = {"text": "about", "mode": "keyword", "limit": 100}
    hits = docs.client.ok("POST", f"{docs.path}/query", body)["results"]
    return {hit["payload"]["heading"]: hit["id"] for hit in hits if hit["payload"]["parent_id"] == id_}


@pytest.fixture(params=["small", "none"])
def library(request, node):
    return Library(node.client()).create(embedding_provider=request.param)


def test_a_new_first_section_moves_no_citation(library):
    library.put("d", sections("wax", "comb", "honey"))
    assert ids_by_heading(library) == {"wax": "d#0", "comb": "d#1", "honey": "d#2"}
    text = sections("queens", "wax", "honey")
    library.put("d", text)
    assert ids_by_heading(library) == {"queens": new_id("queens"), "wax": "d#0", "honey": "d#2"}
    assert library.client.get(f"{library.path}/vectors/d%231").status == 404
    assert library.get("d")["text"] == text
    assert library.client.ok("GET", f"{library.path}/vectors/d")["payload"]["content"] == text
    assert not library.put("d", text)["changed"]

    body = {"text": "wax", "mode": "keyword", "window": 2}
    (hit,) = library.client.ok("POST", f"{library.path}/query", body)["results"]
    assert ([one["id"] for one in hit["before"]], [one["id"] for one in hit["after"]]) == ([new_id("queens")], ["d#2"])


def test_no_id_ever_names_two_texts(library):
    rng, names = random.Random(5), [f"part{n}" for n in range(9)]
    before, named = {}, {}
    for _ in range(40):
        chosen = rng.sample(names, rng.choice([1, 1, 2, 3, 6, 9]))
        library.put("d", sections(*chosen), metadata={"team": rng.randrange(3)})
        now = ids_by_heading(library)
        assert sorted(now) == sorted(chosen) and library.get("d")["text"] == sections(*chosen)
        assert [(one["id"], one["status"]) for one in library.list()] == [("d", "ready")]
        # The document's own id stands for all of it.
        assert all(now[name] == id_ for name, id_ in before.items() if name in now and id_ != "d")
        assert all(named.setdefault(id_, name) == name for name, id_ in now.items() if id_ != "d")
        before = now


def test_equal_texts_keep_the_ids_of_their_places(library):
    def chapters(*names):
        return "".join(f"# {name}\n\n## Notes\n\nNothing about it.\n\n" for name in names)

    library.put("d", chapters("a", "b", "c"))
    before = ids_by_heading(library)
    library.put("d", chapters("b", "c"))
    assert ids_by_heading(library) == {name: before[name] for name in ("b > Notes", "c > Notes")}


def test_ids_survive_a_restart_and_a_version_that_lost_its_readers(node, docs, model):
    docs.put("d", sections("wax", "comb"), metadata={"readers": ["ada"]})
    docs.wait()
    model.stop()
    docs.put("d", sections("queens", "comb"), metadata={"readers": ["bob"]})
    assert docs.points() == []
    docs.put("d", sections("drones", "comb"), metadata={"readers": ["bob"]})
    node.restart()
    model.resume()
    now = ids_by_heading(Library(node.client()))
    assert now == {"drones": new_id("drones"), "comb": "d#1"}


def test_many_equal_chunks_get_different_ids(library):
    library.put("d", sections("wax", "comb"))
    text = sections(*["queens"] * 300)
    library.put("d", text)
    library.wait()
    assert (library.get("d")["chunks"], library.get("d")["text"]) == (300, text)
    assert not library.put("d", text)["changed"]


def test_a_restore_gives_no_id_to_another_text(library):
    library.put("d", sections("wax", "comb"))
    library.wait()
    snapshot = library.client.ok("POST", f"{library.path}/snapshot", {})["id"]
    library.put("d", sections("wax", "comb", "honey"))
    before = ids_by_heading(library)
    library.client.ok("POST", f"{library.path}/snapshots/{snapshot}/restore", {})
    library.put("d", sections("queens", "wax", "comb", "honey"))
    assert ids_by_heading(library) == before | {"queens": new_id("queens")}


def test_a_document_without_its_first_chunks_has_failed_and_keeps_its_readers(library):
    for id_ in "abcde":
        library.put(id_, sections("wax", "comb", "honey"), metadata={"readers": ["ada", "bob"]})
    library.wait()
    for chunk in ("b%230", "d%230", "d%231", "e%230"):
        library.client.ok("DELETE", f"{library.path}/vectors/{chunk}")
    for limit in (1, 2, 100):
        listed = [(one["id"], one["status"]) for one in library.list(limit=limit)]
        assert listed == [(id_, "failed" if id_ in "bde" else "ready") for id_ in "abcde"]
    patched = library.client.ok("PATCH", library.url("d"), {"metadata": {"readers": ["ada"]}})
    assert (patched["status"], patched["metadata"]) == ("failed", {"readers": ["ada"]})
    library.put("d", sections("wax", "comb", "honey"))
    assert ids_by_heading(library) == {"wax": new_id("wax"), "comb": new_id("comb"), "honey": "d#2"}
    assert (library.get("d")["status"], library.get("d")["metadata"]) == ("ready", {"readers": ["ada"]})


def test_pages_of_documents_that_all_lack_their_first_chunks(library):
    for id_ in "abcdefg":
        library.put(id_, sections("wax", "comb", "honey"))
        library.wait()
        library.client.ok("DELETE", f"{library.path}/vectors/{id_}%230")
    assert [one["id"] for one in library.list(limit=2)] == list("abcdefg")


def test_ids_survive_a_change_of_the_model(node):
    docs = Library(node.client()).create(embedding_provider="none")
    docs.put("d", sections("wax", "comb", "honey"))
    docs.put("d", sections("queens", "wax", "honey"))
    docs.reembed("small")
    assert ids_by_heading(docs) == {"queens": new_id("queens"), "wax": "d#0", "honey": "d#2"}
    docs.put("d", sections("queens", "drones"))
    assert ids_by_heading(docs) == {"queens": new_id("queens"), "drones": new_id("drones")}


def test_a_listing_has_a_document_once_though_its_first_chunk_changes(library):
    for id_ in "abc":
        library.put(id_, sections("wax", "comb"))
    library.wait()
    first = library.client.ok("GET", f"{library.path}/documents?limit=1")
    library.put("a", sections("queens", "comb"))
    library.wait()
    rest = library.client.ok("GET", f"{library.path}/documents?cursor={first['next_cursor']}")
    assert [one["id"] for one in first["documents"] + rest["documents"]] == list("abc")


def test_the_golden_chunks_of_an_edited_document(docs):
    docs.put("d", sections("wax", "comb") + "\f")
    docs.wait()
    docs.put("d", sections("queens") + "\f" + sections("wax"), page_labels=["iv", "1"])
    docs.wait()
    golden = json.loads((REPOSITORY / "tests/golden/document_edited_v2.json").read_text())
    assert [{"id": chunk["id"], "payload": chunk["payload"]} for chunk in docs.points()] == golden
