"""A sparse search of a large segment is exact, also among ties, and where scores are zero or negative."""

import numpy as np

ROWS = 9000
QUERIES = [{0: 1}, {0: -1}, {0: 1, 1: -1e-9}, {0: 1, 1: 0.5, 2: -2, 3: 3}, {0: 0, 3: -1}, {3: 1}]


def test_ids_and_scores_equal_numpys(api):
    rng, client = np.random.default_rng(5), api.client
    # The last index is rare, and the others crowd their lists.
    matrix = rng.integers(1, 4, (ROWS, 4)) * (rng.random((ROWS, 4)) < [0.9, 0.9, 0.5, 0.02])
    ids = [f"{n:04}" for n in rng.permutation(ROWS)]
    rows = [row for row in range(ROWS) if matrix[row].any()]

    def point(row):
        (indices,) = matrix[row].nonzero()
        words = {"indices": indices.tolist(), "values": matrix[row, indices].tolist()}
        return {"id": ids[row], "named_vectors": {"words": words}, "payload": {"odd": row % 2}}

    client.ok("POST", "/collections", {"name": "docs", "named_vectors": {"words": {"type": "sparse"}}})
    client.ok("PUT", "/collections/docs/points", {"points": [point(row) for row in rows]})
    client.seal("docs")
    client.ok("POST", "/batch_delete", {"collection": "docs", "ids": [ids[row] for row in rows[::30]]})
    live = set(rows) - set(rows[::30])
    for query in QUERIES:
        indices, values = list(query), list(query.values())
        scores = (matrix[:, indices] @ values).astype(np.float32)
        ranked = sorted((row for row in live if matrix[row, indices].any()), key=lambda row: (-scores[row], ids[row]))
        for condition in (None, {"must": [{"key": "odd", "match": {"value": 1}}]}):
            body = {"using": "words", "vector": {"indices": indices, "values": values}, "filter": condition}
            hits = client.ok("POST", "/collections/docs/search", body | {"limit": 40})["results"]
            expected = [(ids[row], scores[row]) for row in ranked if not condition or row % 2][:40]
            assert [(hit["id"], np.float32(hit["score"])) for hit in hits] == expected, query
