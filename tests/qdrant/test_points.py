"""Points: written, read, changed, deleted."""
import threading

import pytest

from qdrant_routes import Qdrant


@pytest.fixture
def docs(qdrant):
    qdrant.collection()
    return qdrant


def payload(qdrant, id):
    return qdrant.ok("GET", f"/collections/docs/points/{id}")["payload"]


def test_both_forms_of_an_upsert(docs):
    docs.upsert((1, [3, 4], {"a": 1}), ("x", [0, 2]))
    batch = {"ids": [18446744073709551615, "y"], "vectors": [[1, 0], [0, 1]], "payloads": [{"b": 2}, None]}
    done = docs.ok("PUT", "/collections/docs/points", {"batch": batch})
    assert done["status"] == "acknowledged" and done["operation_id"] > 0
    # Unit length, ids in the type that they were written in.
    assert docs.ok("POST", "/collections/docs/points", {"ids": [1, "x", 18446744073709551615, 7, "y"], "with_vector": True}) == [
        {"id": 1, "payload": {"a": 1}, "vector": [0.6, 0.8]}, {"id": "x", "payload": {}, "vector": [0, 1]},
        {"id": 18446744073709551615, "payload": {"b": 2}, "vector": [1, 0]}, {"id": "y", "payload": {}, "vector": [0, 1]}]
    assert [p["id"] for p in docs.ok("GET", "/collections/docs/points?ids=x,1,9")] == ["x", 1]
    docs.refused("GET", "/collections/docs/points/7", status=404, code="VECTOR_NOT_FOUND")
    docs.upsert(("1", [1, 0]))
    assert docs.ok("GET", "/collections/docs/points/1")["id"] == "1"


def test_vectors_are_as_written_where_length_counts(qdrant):
    qdrant.collection(distance="Dot")
    qdrant.upsert((1, [3, 4]))
    assert qdrant.ok("GET", "/collections/docs/points/1")["vector"] == [3, 4]


@pytest.mark.parametrize("body", [
    {}, {"points": 1}, {"points": [{"vector": [1, 0]}]}, {"points": [{"id": 1}]}, {"points": [{"id": -1, "vector": [1, 0]}]},
    {"points": [{"id": 1.5, "vector": [1, 0]}]}, {"points": [{"id": 1, "vector": ["a", 0]}]}, {"points": [{"id": 1, "vector": [1, 1e99]}]},
    {"points": [{"id": 1, "vector": [1, 0], "payload": 7}]}, {"batch": {"ids": [1], "vectors": []}},
    {"batch": {"ids": [1], "vectors": [[1, 0]], "payloads": []}}, {"points": [{"id": 1, "vector": [1, 0]}, {"id": 2, "vector": [0, None]}]},
])
def test_one_bad_point_and_none_is_written(docs, body):
    docs.refused("PUT", "/collections/docs/points", body)
    assert docs.ok("POST", "/collections/docs/points/count", {}) == {"count": 0}


def test_what_an_upsert_does_not_do(docs):
    points = [{"id": 1, "vector": [1, 0]}]
    docs.refused("PUT", "/collections/docs/points", {"points": points, "public_key": "k"}, 400, "UNSUPPORTED_PROVIDER")
    docs.refused("PUT", "/collections/docs/points", {"points": points, "update_mode": "insert"})
    docs.refused("PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 0, 0]}]}, 400, "DIMENSION_MISMATCH",
                 "Wrong input: Vector dimension error: expected dim: 2, got 3")
    docs.refused("PUT", "/collections/none/points", {"points": points}, 404, "COLLECTION_NOT_FOUND",
                 "Not found: Collection `none` doesn't exist!")


def test_parts_of_a_payload(docs):
    docs.upsert((1, [1, 0], {"a": {"b": 1, "c": 2}, "d": [{"e": 1, "f": 2}], "g": 3}))

    def shown(with_payload):
        return docs.ok("POST", "/collections/docs/points", {"ids": [1], "with_payload": with_payload})[0].get("payload")

    assert shown(False) is None
    assert shown(["g", "a.b"]) == {"a": {"b": 1}, "g": 3}
    assert shown({"include": ["d[].e"]}) == {"d": [{"e": 1}]}
    assert shown({"exclude": ["a.b", "d", "none"]}) == {"a": {"c": 2}, "g": 3}
    docs.refused("POST", "/collections/docs/points", {"ids": [1], "with_payload": [1]})


def test_payloads_change(docs):
    docs.upsert((1, [1, 0], {"a": {"b": 1}, "c": 1}), (2, [0, 1], {"c": 2}))
    change = "/collections/docs/points/payload"
    docs.ok("POST", change, {"payload": {"a": {"x": 1}, "c": None}, "points": [1]})
    assert payload(docs, 1) == {"a": {"x": 1}}
    docs.ok("POST", change, {"payload": {"y": 2}, "key": "a", "points": [1]})
    docs.ok("POST", change, {"payload": {"z": 3}, "key": "n.m", "points": [1]})
    assert payload(docs, 1) == {"a": {"x": 1, "y": 2}, "n": {"m": {"z": 3}}}
    docs.ok("POST", change + "/delete", {"keys": ["a.x", "n"], "points": [1]})
    assert payload(docs, 1) == {"a": {"y": 2}}
    docs.ok("PUT", change, {"payload": {"c": 9}, "filter": {"must": [{"key": "c", "match": {"value": 2}}]}})
    assert payload(docs, 2) == {"c": 9}
    docs.ok("POST", change + "/clear", {"filter": {}})
    assert payload(docs, 1) == {} == payload(docs, 2)
    docs.refused("POST", change, {"payload": {"a": 1}, "points": [1, 7]}, 404, "VECTOR_NOT_FOUND", "Not found: No point with id 7 found")
    for body in ({"points": [1]}, {"payload": {"a": 1}}, {"payload": [], "points": [1]}, {"payload": {}, "points": [1], "filter": {}},
                 {"payload": {}, "key": "", "points": [1]}, {"payload": {}, "points": [True]}):
        docs.refused("POST", change, body)


def test_changes_of_one_payload_at_the_same_time(node, docs):
    """Each is made from the one before: none is lost."""
    docs.upsert((1, [1, 0]))

    def write(worker):
        client = Qdrant(node.client())
        for n in range(10):
            client.ok("POST", "/collections/docs/points/payload", {"payload": {f"{worker}-{n}": n}, "points": [1]})

    workers = [threading.Thread(target=write, args=(worker,)) for worker in range(4)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert len(payload(docs, 1)) == 40


def test_delete(docs):
    docs.upsert(*((n, [1, n], {"even": n % 2 == 0}) for n in range(10)))
    docs.ok("POST", "/collections/docs/points/delete", {"points": [0, 1, 77]})
    docs.ok("POST", "/collections/docs/points/delete", {"filter": {"must": [{"key": "even", "match": {"value": True}}]}})
    assert docs.ids("scroll", {}) == [3, 5, 7, 9]
    for body in ({}, {"points": 3}, {"points": [3], "filter": {}}):
        docs.refused("POST", "/collections/docs/points/delete", body)
    docs.refused("POST", "/collections/docs/points/delete", {"filter": {"must": [{"key": "a"}]}}, 422)
    assert docs.ok("POST", "/collections/docs/points/count", {}) == {"count": 4}


def test_vectors_change(docs):
    docs.upsert((1, [1, 0], {"a": 1}))
    docs.ok("PUT", "/collections/docs/points/vectors", {"points": [{"id": 1, "vector": [0, 5]}]})
    assert docs.ok("GET", "/collections/docs/points/1") == {"id": 1, "payload": {"a": 1}, "vector": [0, 1]}
    docs.refused("PUT", "/collections/docs/points/vectors", {"points": [{"id": 2, "vector": [0, 5]}]}, 404, "VECTOR_NOT_FOUND")
    docs.refused("PUT", "/collections/docs/points/vectors", {"points": [{"id": 1, "vector": [5]}]}, 400, "DIMENSION_MISMATCH")
    docs.refused("POST", "/collections/docs/points/vectors/delete", {"points": [2], "vector": [""]}, 404, "VECTOR_NOT_FOUND")


def test_a_batch_is_looked_at_before_it_begins(docs):
    docs.upsert((1, [1, 0]))
    upsert = {"upsert": {"points": [{"id": 2, "vector": [0, 1]}]}}
    for bad in ({"delete": {}}, {"upsert": {"points": [{"id": 3, "vector": [1]}]}}, {"fly": {}}, {"delete_payload": {"points": [1]}},
                {"delete": {"points": [1]}, "clear_payload": {"points": [1]}}):
        answer = docs.request("POST", "/collections/docs/points/batch", {"operations": [upsert, bad]})
        assert answer.status == 400, repr(answer)
    assert docs.ok("POST", "/collections/docs/points/count", {}) == {"count": 1}
    done = docs.ok("POST", "/collections/docs/points/batch?wait=true", {"operations": [upsert, {"delete": {"points": [1]}}]})
    assert [one["status"] for one in done] == ["completed"] * 2 and done[0]["operation_id"] < done[1]["operation_id"]
    assert docs.ids("scroll", {}) == [2]


def test_scroll(docs):
    points = [(n, [1, 1], {"n": -n, "t": f"2026-01-{n:02}"}) for n in (1, 2, 10, 9, 20)] + [(word, [1, 1]) for word in ("b", "a", "3x")]
    docs.upsert(*points)
    order, offset = [], None
    while True:
        page = docs.ok("POST", "/collections/docs/points/scroll", {"limit": 3, "offset": offset, "with_payload": False})
        assert all(set(p) == {"id"} for p in page["points"])
        order += [p["id"] for p in page["points"]]
        offset = page["next_page_offset"]
        if offset is None:
            break
    assert order == [1, 2, 9, 10, 20, "3x", "a", "b"]
    assert docs.ids("scroll", {"filter": {"must": [{"key": "n", "range": {"lte": -9}}]}, "limit": 2}) == [9, 10]
    assert docs.ids("scroll", {"order_by": "n"}) == [20, 10, 9, 2, 1]
    assert docs.ids("scroll", {"order_by": {"key": "t", "direction": "desc", "start_from": "2026-01-10"}, "limit": 2}) == [10, 9]
    page = docs.ok("POST", "/collections/docs/points/scroll", {"order_by": "n", "limit": 1})
    assert page["points"][0]["order_value"] == -20 and page["next_page_offset"] is None
    for body in ({"limit": 0}, {"limit": -1}, {"offset": 1, "order_by": "n"}, {"order_by": {"key": "n", "direction": "up"}}, {"filter": {"all": []}}):
        docs.refused("POST", "/collections/docs/points/scroll", body)


def test_facet(docs):
    docs.upsert(*((n, [1, 1], {"k": value}) for n, value in enumerate(("a", "b", ["a", "b", "a"], 1, True, 1.5, None, {"a": 1}))))
    assert docs.ok("POST", "/collections/docs/facet", {"key": "k"}) == {"hits": [
        {"value": "a", "count": 2}, {"value": "b", "count": 2}, {"value": 1, "count": 1}, {"value": True, "count": 1}]}
    assert docs.ok("POST", "/collections/docs/facet", {"key": "k", "limit": 1, "filter": {"must": [{"has_id": [1]}]}}) == {
        "hits": [{"value": "b", "count": 1}]}
    docs.refused("POST", "/collections/docs/facet", {})


def test_keys_that_lead_nowhere_good_are_refused(qdrant):
    qdrant.collection()
    qdrant.upsert((1, [1, 1], {"a": [{}, {}]}))
    for key in (".".join("a" * 500_000), ".".join("a" * 64)):
        qdrant.refused("POST", "/collections/docs/points/payload", {"payload": {"x": 1}, "points": [1], "key": key})
    assert qdrant.ok("GET", "/collections/docs/points/1")["payload"] == {"a": [{}, {}]}


def test_a_batch_is_checked_before_any_of_it_is_done(qdrant):
    qdrant.collection()
    qdrant.upsert((1, [1, 1]), (2, [1, 2]))
    answer = qdrant.request("POST", "/collections/docs/points/batch", {"operations": [
        {"delete": {"points": [1]}}, {"update_vectors": {"points": [{"id": 2, "vector": [1]}]}}]})
    assert answer.status == 400
    assert qdrant.ok("POST", "/collections/docs/points/count", {"exact": True}) == {"count": 2}


def test_a_refused_upsert_names_its_point(api):
    api.collection()
    rows = {"points": [{"id": 1, "vector": [1, 0]}, {"id": 2, "vector": [1, 0, 0]}]}
    columns = {"batch": {"ids": [1, 2], "vectors": [[1, 0], [1, 0, 0]]}}
    for body in (rows, columns):
        told = api.refused("PUT", "/collections/docs/points", body, code="DIMENSION_MISMATCH",
                           sentence="Wrong input: Vector dimension error: expected dim: 2, got 3")
        assert told["message"].endswith(" (point at index 1)")
