"""Losing vectors beyond what parity restores, and what a tenant and an operator then see."""

import re

import numpy as np

from cluster_nodes import Cluster

POINTS = "/qdrant/collections/docs/points"


def compact(operator):
    operator.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not operator.ok("GET", "/cluster/compaction")["running"])


def lose_two(file, rows):
    """Zeroes one number in each of two vectors that share their parity. Returns their keys in `rows`."""
    stripe, content = 256 << 10, file.read_bytes()
    first = next(at for row in rows.values() if (at := content.find(row.tobytes())) >= 0)
    lost = []
    with file.open("r+b") as out:
        for at in (first, first + stripe):
            lost += [n for n, row in rows.items() if content[at : at + 8] in row.tobytes()]
            out.seek(at)
            out.write(bytes(4))
    assert len(lost) == 2
    return lost


def lost_ids(client, limit=1000):
    ids, cursor = [], ""
    while cursor is not None:
        page = client.ok("GET", f"/collections/docs/lost_points?limit={limit}&cursor={cursor}")
        assert len(page["ids"]) <= limit
        ids += page["ids"]
        cursor = page.get("next_cursor")
    return ids


def names(numbers):
    return sorted(f"p{n}" for n in numbers)


def search(client, row, options=""):
    query = {"vector": row.tolist(), "limit": 5, "params": {"exact": True}}
    return client.post(f"/collections/docs/search{options}", query)


def check_the_rest_is_served(client, rows, lost):
    query = rows[lost[0]]
    refused = search(client, query)
    assert refused.status == 503 and "lost_points" in refused.text, refused
    assert lost_ids(client) == lost_ids(client, len(lost) // 2) == names(lost)
    partial = search(client, query, "?allow_partial=true")
    nearest = sorted(rows.keys() - lost, key=lambda n: np.linalg.norm(rows[n] - query))[:5]
    assert [hit["id"] for hit in partial.json()["results"]] == [f"p{n}" for n in nearest]
    assert partial.headers["x-waggle-lost-points"] == str(len(lost))

    only_lost = {"filter": {"must": [{"key": "n", "match": {"any": lost}}]}}
    assert client.ok("POST", f"{POINTS}/count", {})["result"]["count"] == len(rows)
    assert client.ok("POST", f"{POINTS}/count", only_lost)["result"]["count"] == len(lost)
    scrolled = client.ok("POST", f"{POINTS}/scroll", only_lost | {"limit": 1000})["result"]["points"]
    assert sorted(point["payload"]["n"] for point in scrolled) == sorted(lost)
    assert client.post(f"{POINTS}/scroll", only_lost | {"with_vector": True}).status == 503
    assert client.ok("GET", "/qdrant/collections/docs")["result"]["status"] == "red"

    page = f"/collections/docs/vectors?limit=1&offset={names(rows).index(f'p{lost[0]}')}"
    assert client.ok("GET", f"{page}&include_vectors=false")["vectors"][0]["payload"] == {"n": lost[0]}
    assert client.get(page).status == 503
    listed = client.get(page, headers={"X-Waggle-Allow-Partial": "true"})
    assert not listed.json()["vectors"][0]["vector"] and listed.headers["x-waggle-lost-points"] == "1"

    # A lost point must not pass for one that has no vector.
    without_vector = {"filter": {"must_not": [{"has_vector": ""}]}}
    assert client.post(f"{POINTS}/count", without_vector).status == 503
    assert client.post(f"{POINTS}/delete?allow_partial=true", without_vector).status == 503


def sample(operator, series):
    return float(re.search(rf"^{re.escape(series)} (\S+)", operator.get("/metrics").text, re.M)[1])


def health(client):
    return client.ok("GET", "/health")["status"]
