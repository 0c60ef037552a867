"""A chunk keeps its id while its text stays, and no other text gets that id."""

import json
import random

import pytest

from document_library import Library
from node import REPOSITORY


def sections(*names):
    return "".join(f"# {name}\n\nAll about {name}.\n\n" for name in names)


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
    assert ids_by_heading(library) == {"queens": "d#3", "wax": "d#0", "honey": "d#2"}
    assert library.client.get(f"{library.path}/vectors/d%231").status == 404
    assert library.get("d")["text"] == text
    assert library.client.ok("GET", f"{library.path}/vectors/d")["payload"]["content"] == text
    assert not library.put("d", text)["changed"]

    body = {"text": "wax", "mode": "keyword", "window": 2}
    (hit,) = library.client.ok("POST", f"{library.path}/query", body)["results"]
    assert ([one["id"] for one in hit["before"]], [one["id"] for one in hit["after"]]) == (["d#3"], ["d#2"])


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
    assert now["comb"] == "d#1" and now["drones"] not in ("d#0", "d#1")


def test_ids_survive_a_change_of_the_model(node):
    docs = Library(node.client()).create(embedding_provider="none")
    docs.put("d", sections("wax", "comb", "honey"))
    docs.put("d", sections("queens", "wax", "honey"))
    docs.reembed("small")
    assert ids_by_heading(docs) == {"queens": "d#3", "wax": "d#0", "honey": "d#2"}
    docs.put("d", sections("queens", "drones"))
    assert ids_by_heading(docs) == {"queens": "d#3", "drones": "d#4"}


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
