"""A search for one point, where codes can't tell which it is: enough rows get exact distances."""
import random

import pytest

ROWS, DIMENSION = 9000, 32  # enough for a graph


def draw(chance, around=None, spread=1):
    return [round(x + chance.gauss(0, spread), 4) for x in around or [0] * DIMENSION]


def alike(chance):
    vectors = [draw(chance) for _ in range(40)]
    return 9 * vectors, vectors


def far_out(chance):
    """Their codes are cut."""
    centres = [draw(chance, spread=6) for _ in range(2)]
    return [draw(chance, c) for c in 14 * centres], [draw(chance, c) for c in 40 * centres]


@pytest.mark.parametrize("metric, make", [("cosine", alike), ("euclidean", far_out)])
def test_it_is_that_of_an_exact_search(node, metric, make):
    client, chance = node.client(), random.Random(1)
    rows, queries = make(chance)
    rows += [draw(chance) for _ in range(ROWS - len(rows))]
    chance.shuffle(rows)
    client.ok("POST", "/collections", {"name": metric, "dimension": DIMENSION, "metric": metric})
    client.ok("POST", f"/collections/{metric}/points", {"points": [{"id": f"{ROWS - n:05}", "vector": row} for n, row in enumerate(rows)]})
    client.seal(metric)
    assert client.ok("POST", f"/collections/{metric}/explain", {"vector": queries[0], "limit": 1})["trace"]["visited_nodes"] > 0

    def nearest(**params):
        return [client.ok("POST", f"/collections/{metric}/search", {"vector": q, "limit": 1, "params": params})["results"][0]["id"] for q in queries]

    assert nearest(ef=400) == nearest(exact=True)
