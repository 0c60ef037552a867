"""A listing of documents in the order of a member of their metadata. SQLite is the oracle."""

import json
import random
import sqlite3

import pytest

from document_library import Library


@pytest.mark.parametrize("direction", ["asc", "desc"])
@pytest.mark.parametrize("key", ["size", "title", "dates.saved"])
def test_pages_follow_the_order(node, key, direction):
    docs, rng = Library(node.client()).create(embedding_provider="none"), random.Random(3)

    def metadata():
        saved = f"2026-0{rng.randint(1, 9)}-01T{rng.randint(10, 20)}:00:00+0{rng.randint(0, 9)}:00"
        whole = {"size": rng.choice([-1.5, 9, 10, 2**63 - 1, 2**63 - 2]), "title": rng.choice(["a", "B", "c", "é"])}
        return {name: one for name, one in (whole | {"dates": {"saved": saved}}).items() if rng.random() < 0.9}

    documents = [{"id": f"d{n}", "text": "Wax.", "metadata": metadata()} for n in range(1100)]
    for first in range(0, len(documents), 550):
        docs.client.ok("POST", f"{docs.path}/documents", {"documents": documents[first : first + 550]})
    oracle = sqlite3.connect(":memory:")
    oracle.execute("CREATE TABLE documents (id, metadata)")
    oracle.executemany("INSERT INTO documents VALUES (?, ?)", [(d["id"], json.dumps(d["metadata"])) for d in documents])
    value = f"json_extract(metadata, '$.{key}')"
    value = f"julianday({value})" if key == "dates.saved" else f"{value} COLLATE NOCASE"
    expected = [
        id_ for (id_,) in oracle.execute(f"SELECT id FROM documents ORDER BY {value} {direction} NULLS LAST, id")
    ]
    oracle.close()
    assert [one["id"] for one in docs.list(f"order_by={key}&direction={direction}", limit=170)] == expected


def test_a_pending_version_has_its_new_place(docs, model):
    for n in range(4):
        docs.put(f"d{n}", "Wax.", metadata={"n": n}, source=f"s{n % 2}")
    docs.wait()
    model.stop()
    docs.put("d0", "Comb.", metadata={"n": 9}, source="s0")
    docs.put("new", "Honey.", metadata={"n": 1.5}, source="s0")
    assert [one["id"] for one in docs.list("order_by=n", limit=2)] == ["d1", "new", "d2", "d3", "d0"]
    assert [one["id"] for one in docs.list("order_by=n&source=s0", limit=2)] == ["new", "d2", "d0"]
    assert [one["id"] for one in docs.list("order_by=id&direction=desc", limit=2)] == ["new", "d3", "d2", "d1", "d0"]
    cursor = docs.client.ok("GET", f"{docs.path}/documents?order_by=n&limit=1")["next_cursor"]
    for other in ("", "order_by=m", "order_by=n&direction=desc"):
        assert docs.client.get(f"{docs.path}/documents?cursor={cursor}&{other}").json()["details"]["field"] == "cursor"


@pytest.mark.parametrize(
    ("query", "field"),
    [
        ("order_by=", "order_by"),
        ("direction=desc", "direction"),
        ("order_by=n&direction=down", "direction"),
        ("order_by=n&cursor=ZDE", "cursor"),
    ],
)
def test_a_wrong_order_is_refused(docs, query, field):
    refused = docs.client.get(f"{docs.path}/documents?{query}")
    assert (refused.status, refused.json()["details"]["field"]) == (400, field)
