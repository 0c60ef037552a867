"""A batch is checked whole and then does what its operations do alone. Repeating a write changes nothing."""

import pytest

DOCS, POINTS = "/collections/docs", "/collections/docs/points"
UUID = "550e8400-e29b-41d4-a716-446655440000"
MARK = {"set_payload": {"points": [1], "payload": {"marked": True}}}
MARKED = {"must": [{"key": "marked", "match": {"value": True}}]}


@pytest.fixture
def docs(api):
    api.collection(distance="Dot")
    api.upsert(*((n, [n, 1], {"n": n}) for n in range(3)))
    return api


def upsert(point, payload=None, **more):
    return {"upsert": {"points": [{"id": point, "vector": [9, 9], "payload": payload}], **more}}


def state(api):
    points = api.ok("POST", f"{POINTS}/scroll", {"with_vector": True})["points"]
    return {point["id"]: (point["vector"], point["payload"]) for point in points}


def test_each_operation_sees_the_earlier_ones(docs):
    operations = [
        upsert(UUID.upper(), {"marked": True}),
        upsert(UUID, {"skipped": True}, update_mode="insert_only"),
        MARK,
        {"update_vectors": {"points": [{"id": n, "vector": [5, 5]} for n in (0, UUID)], "update_filter": MARKED}},
        {"overwrite_payload": {"points": [UUID], "payload": {"a": 1, "b": 2}}},
        {"delete": {"filter": MARKED, "wait": True}},
        {"delete_payload": {"filter": {}, "keys": ["a"]}},
        {"clear_payload": {"points": [2]}},
        {"delete_vectors": {"points": [2], "vector": [""]}},
    ]
    done = docs.ok("POST", f"{POINTS}/batch", {"operations": operations})
    assert [one["status"] for one in done] == 5 * ["acknowledged"] + ["completed"] + 3 * ["acknowledged"]
    assert state(docs) == {0: ([0, 1], {"n": 0}), 2: ({}, {}), UUID.upper(): ([5, 5], {"b": 2})}


@pytest.mark.parametrize(
    "limits, last",
    [
        ({"max_points_count": 3}, upsert(9)),
        ({"max_timeout": 5}, upsert(9, timeout=6)),
        ({}, upsert(9, timeout="soon")),
        ({}, {"upsert": {"points": [{"id": 9, "vector": {"text": "bee", "model": "absent"}}]}}),
    ],
)
def test_a_refusal_of_the_last_operation_writes_nothing(docs, limits, last):
    docs.ok("PATCH", DOCS, {"strict_mode_config": {"enabled": True, **limits}})
    before = state(docs)
    assert docs.request("POST", f"{POINTS}/batch", {"operations": [MARK, last]}).status == 400
    assert state(docs) == before


def test_a_batch_may_make_room_in_a_full_collection(docs):
    docs.ok("PATCH", DOCS, {"strict_mode_config": {"enabled": True, "max_points_count": 3}})
    docs.refused("POST", f"{POINTS}/batch", {"operations": [{"delete": {"points": [77]}}, upsert(8)]})
    docs.ok("POST", f"{POINTS}/batch", {"operations": [{"delete": {"points": [0]}}, upsert(9)]})
    assert list(state(docs)) == [1, 2, 9]


def test_a_replayed_batch_does_not_undo_later_writes(docs):
    def send():
        body = {"operations": [upsert(9), MARK, {"delete": {"points": [0]}}, upsert(9)]}
        return docs.client.ok("POST", f"/qdrant{POINTS}/batch", body, headers={"X-Waggle-Request-Id": "b"})["result"]

    first = send()
    docs.upsert(*((n, [7, 7], {}) for n in (0, 1, 9)))
    later = state(docs)
    assert (send(), state(docs)) == (first, later)


@pytest.mark.parametrize(
    "key, left",
    [("l[0]", [{"a": 1}, [2], 3]), ("l[1][0]", [{"a": 1}, [2], 3]), ("l[0].a", [{}, [2], 3]), ("l[]", [])],
)
def test_deleting_a_key_twice_deletes_no_more(docs, key, left):
    docs.upsert((0, [1, 1], {"l": [{"a": 1}, [2], 3], "gone": 1}))
    for _ in range(2):
        docs.ok("POST", f"{POINTS}/payload/delete", {"points": [0], "keys": [key, "gone"]})
        assert state(docs)[0][1] == {"l": left}
