"""An id reaches its point in any spelling of a UUID, and a chunked text by the id it was inserted with."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from qdrant_routes import Qdrant

POINTS = "/collections/docs/points"
UUID = "a50e8400-e29b-41d4-a716-4466554400ff"
SIMPLE = UUID.replace("-", "")
FORMS = [UUID, UUID.upper(), SIMPLE, SIMPLE.upper(), f"{{{UUID}}}", f"urn:uuid:{UUID}"]
MIXED = UUID.capitalize()


@pytest.fixture
def docs(api):
    api.collection(distance="Dot", shard_number=4)
    return api


def store_verbatim(docs, *ids):
    """The native routes store an id as it is spelled, as Qdrant's routes did in release 0.1.0."""
    docs.client.ok("POST", POINTS, {"points": [{"id": one, "vector": [1, 0], "payload": {"as": one}} for one in ids]})


def payloads(docs, *ids):
    return [point["payload"] for point in docs.ok("POST", POINTS, {"ids": ids})]


def test_all_spellings_are_one_point(docs):
    docs.upsert(*((one, [1, 0], {"as": one}) for one in [MIXED, *FORMS]))
    assert payloads(docs, MIXED, *FORMS) == [{"as": FORMS[-1]}]
    docs.ok("PUT", POINTS, {"batch": {"ids": [SIMPLE], "vectors": [[2, 0]]}})
    docs.ok("POST", f"{POINTS}/batch", {"operations": [{"upsert": {"points": [{"id": MIXED, "vector": [3, 0]}]}}]})
    assert docs.ids("scroll", {}) == [UUID]


@pytest.mark.parametrize("written", [SIMPLE, UUID.upper()])
def test_a_new_point_keeps_its_spelling_for_the_native_routes(docs, written):
    docs.upsert((written, [1, 0]))
    docs.upsert((UUID, [2, 0]))
    assert docs.ids("scroll", {}) == [written]
    assert docs.client.ok("GET", f"/collections/docs/vectors/{written}")["id"] == written


def test_concurrent_upserts_under_different_spellings_leave_one_point(docs, module_node):
    def write(form):
        client = Qdrant(module_node.client())
        for n in range(20):
            client.upsert((form.replace("8400", f"{n:04}"), [1, 0]))

    with ThreadPoolExecutor(len(FORMS)) as pool:
        list(pool.map(write, FORMS))
    assert docs.ok("POST", f"{POINTS}/count", {}) == {"count": 20}


def test_other_ids_are_compared_exactly(docs):
    ids = ["bee", "BEE", SIMPLE[1:], SIMPLE[1:].upper(), "g" + UUID[1:], "G" + UUID[1:]]
    docs.upsert(*((one, [1, 0]) for one in ids))
    assert docs.ids("scroll", {}) == sorted(ids)


@pytest.mark.parametrize("stored, asked", [(UUID, MIXED), (MIXED, MIXED), *((one, UUID) for one in FORMS[1:])])
def test_every_route_reaches_a_stored_spelling(docs, stored, asked):
    store_verbatim(docs, stored, "B")
    assert docs.ok("GET", f"{POINTS}/{asked}")["id"] == stored
    assert [point["id"] for point in docs.ok("GET", f"{POINTS}?ids={asked}")] == [stored]
    assert docs.ids("scroll", {"offset": asked, "limit": 1}) == [stored]
    assert docs.ids("scroll", {"filter": {"must": [{"has_id": [asked]}]}}) == [stored]
    assert docs.ids("query", {"query": [1, 0], "filter": {"must_not": [{"has_id": [asked]}]}}) == ["B"]
    assert docs.ids("query", {"query": asked}) == ["B"]
    assert docs.ids("recommend", {"positive": [asked], "strategy": "best_score"}) == ["B"]
    docs.upsert((asked, [2, 0], {"a": 1}))
    docs.ok("POST", f"{POINTS}/payload", {"payload": {"b": 2}, "points": [asked]})
    docs.ok("PUT", f"{POINTS}/vectors", {"points": [{"id": asked, "vector": [3, 0]}]})
    assert docs.ok("GET", f"{POINTS}/{asked}") == {"id": stored, "payload": {"a": 1, "b": 2}, "vector": [3, 0]}
    docs.ok("POST", f"{POINTS}/delete", {"points": [asked]})
    assert docs.ids("scroll", {}) == ["B"]


def test_stored_duplicates_stay_readable_and_are_written_together(docs):
    store_verbatim(docs, *FORMS)
    assert payloads(docs, *FORMS) == [{"as": one} for one in FORMS]
    docs.ok("POST", f"{POINTS}/payload/clear", {"points": [SIMPLE]})
    assert payloads(docs, *FORMS) == [{}] * len(FORMS)
    docs.upsert((SIMPLE, [1, 1]))
    assert docs.ids("scroll", {}) == [UUID]
    store_verbatim(docs, *FORMS)
    docs.ok("POST", f"{POINTS}/delete", {"points": [SIMPLE]})
    assert docs.ids("scroll", {}) == []


@pytest.mark.parametrize("stored, asked", [("essay", "essay"), (SIMPLE, UUID)])
def test_a_chunked_text(docs, stored, asked):
    text = " ".join(f"word{n}" for n in range(1500))
    docs.client.ok("POST", "/insert_texts", {"collection": "docs", "texts": [{"id": stored, "text": text}]})
    chunks = docs.ok("POST", f"{POINTS}/count", {})
    assert chunks["count"] > 1
    docs.ok("PUT", f"{POINTS}/payload", {"payload": {"seen": True}, "points": [asked]})
    assert docs.ok("POST", f"{POINTS}/count", {"filter": {"must": {"key": "seen", "match": {"value": True}}}}) == chunks
    assert payloads(docs, asked)[0]["content"] == docs.ok("GET", f"{POINTS}/{asked}")["payload"]["content"] == text
    docs.ok("POST", f"{POINTS}/payload", {"payload": {"content": text}, "points": [asked]})
    docs.refused("POST", f"{POINTS}/payload", {"payload": {"content": "new"}, "points": [asked]})
    docs.refused("POST", f"{POINTS}/payload/delete", {"keys": ["content"], "points": [asked]})
    docs.refused("PUT", f"{POINTS}/vectors", {"points": [{"id": asked, "vector": [3, 0]}]})
    docs.ok("POST", f"{POINTS}/delete", {"points": [asked]})
    assert docs.ids("scroll", {}) == []
