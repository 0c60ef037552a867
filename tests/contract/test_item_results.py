"""`/query/batch` and `/points` with `continue_on_error`, on a single node and in a distributed collection."""

import uuid

WORDS = ["honey bee", "bee dance", "wax comb", "queen bee wax"]


def test_each_query_of_a_batch_has_the_result_that_it_has_alone(deployment):
    client, path = deployment.client, f"/collections/{deployment.create()}"
    points = [{"id": n, "vector": [n, 9], "text": WORDS[n % 4], "payload": {"k": n % 3}} for n in range(30)]
    client.ok("POST", f"{path}/points", {"points": points})
    queries = [
        {"vector": [1, 0], "limit": 3},
        {"vector": [0, 1], "offset": 2, "with_vector": True, "exact": True},
        {"vector": [1, 1], "filter": {"must": [{"key": "k", "match": {"value": 1}}]}, "with_payload": ["k"]},
        {"vector": [1, 1], "group_by": "k", "group_size": 2},
        {"vector": [1, 1], "diversity": 0.5},
        {"text": "wax"},
        {"text": "bee", "vector": [1, 0], "alpha": 0.3},
    ]
    rows = client.ok("POST", f"{path}/query/batch", {"queries": queries})["results"]
    for index, (query, row) in enumerate(zip(queries, rows, strict=True)):
        alone = client.ok("POST", f"{path}/query", query)
        assert alone["results"]
        assert row == {"index": index, "status": "ok", "results": alone["results"], "mode": alone["mode"]}


def test_a_retry_repeats_the_results_and_writes_nothing_more(deployment):
    name = deployment.create()
    points = [{"vector": [1, n]} if n % 3 else {"id": n, "vector": [n]} for n in range(12)]
    body, headers = {"continue_on_error": True, "points": points}, {"X-Waggle-Request-Id": str(uuid.uuid4())}
    first, again = (
        deployment.client.post(f"/collections/{name}/points", body, headers=headers).json() for _ in range(2)
    )
    assert first["results"] == again["results"]
    assert [row["id"] for row in first["results"] if row["status"] == "error"] == ["0", "3", "6", "9"]
    assert set(deployment.points(name)) == {row["id"] for row in first["results"] if row["status"] == "ok"}
    assert (first["inserted"], first["failed"]) == (8, 4)


def test_texts_in_a_collection_of_an_earlier_release(single):
    name = single.create(embedding_provider="bm25", vector_source="automatic")

    def statuses(*points):
        answer = single.client.ok("POST", f"/collections/{name}/points", {"continue_on_error": True, "points": points})
        return [row["status"] for row in answer["results"]]

    text = {"id": "text", "text": "bee"}
    assert statuses(text, {"id": "own", "vector": [1, 0]}) == ["error", "ok"]
    assert statuses(text) == ["ok"]
    rows = single.client.ok(
        "POST", f"/collections/{name}/query/batch", {"queries": [{"vector": [1, 1]}, {"text": "bee"}]}
    )
    assert [[hit["id"] for hit in row["results"]] for row in rows["results"]] == [["own"], ["text"]]
