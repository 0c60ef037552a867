"""A tenant's requests, and the points that it must have after them."""

import base64
import time
import uuid

import numpy as np

from client import Disconnected
from cluster_nodes import PATIENCE
from shared_vectors import DIMENSION

DOCS = "/collections/docs"


class UnavailableError(Exception):
    """A request got a server error or no response."""


class Tenant:
    """With `retries`, it repeats a request after 503 or a lost connection, as the SDKs do."""

    def __init__(self, connect, points, rng, retries=False):
        self.connect, self.points, self.retries = connect, dict(points), retries
        self.numbers = np.random.default_rng(rng.getrandbits(32))

    def call(self, method, path, body=None, client=None):
        headers, deadline = {"X-Waggle-Request-Id": str(uuid.uuid4())}, time.monotonic() + 2 * PATIENCE
        while True:
            try:
                answer = (client or self.connect)().request(method, path, body, headers)
                if answer.status < 500:
                    assert answer.status == 200, f"{method} {path}: {answer!r}"
                    return answer.json()
                passing = answer.status in (503, 504)
            except Disconnected as lost:
                answer, passing = lost, True
            if not (self.retries and passing) or time.monotonic() > deadline:
                raise UnavailableError(f"{method} {path}: {answer!r}")
            time.sleep(0.2)

    def create(self, count):
        graph = {"m": 4, "ef_construction": 16}
        self.call(
            "POST", "/collections", {"name": "docs", "dimension": DIMENSION, "metric": "euclidean", "hnsw": graph}
        )
        self.upsert([f"p{n}" for n in range(count)])
        self.seal()

    def upsert(self, ids):
        for first in range(0, len(ids), 600):
            rows = {name: self._point(name) for name in ids[first : first + 600]}
            points = [
                {"id": name, "vector": ["f32:" + base64.b64encode(vector).decode()], "payload": payload}
                for name, (vector, payload) in rows.items()
            ]
            self.call("PUT", f"{DOCS}/points", {"points": points})
            self.points |= rows

    def _point(self, name):
        """Whole numbers are short in JSON."""
        vector = self.numbers.integers(1, 99, DIMENSION).astype("<f4")
        return vector.tobytes(), {"year": int(self.numbers.integers(2024, 2027)), "text": f"about {name} " * 9}

    def sample(self, count):
        return [str(name) for name in self.numbers.choice(sorted(self.points), count, replace=False)]

    def update(self, name):
        self.call("POST", "/update", {"collection": "docs", "id": name, "metadata": {"year": 2030}})
        self.points[name] = self.points[name][0], {"year": 2030}

    def delete_year(self, year):
        """A third of the points, so that the segment is merged."""
        body = {"filter": {"must": [{"key": "year", "match": {"value": year}}]}}
        self.call("POST", f"{DOCS}/vectors/delete_by_filter", body)
        self.points = {name: point for name, point in self.points.items() if point[1]["year"] != year}

    def seal(self):
        while not self.call("POST", f"{DOCS}/force-save")["flushed"]:
            pass

    def lost(self):
        ids, query = [], ""
        while True:
            page = self.call("GET", f"{DOCS}/lost_points{query}")
            ids += page["ids"]
            if not page.get("next_cursor"):
                return ids
            query = f"?cursor={page['next_cursor']}"

    def search(self, name):
        body = {"vector": np.frombuffer(self.points[name][0], "<f4").tolist(), "limit": 1, "params": {"exact": True}}
        return [hit["id"] for hit in self.call("POST", f"{DOCS}/search", body)["results"]]

    def stored(self, name="docs", consistency="strong", client=None):
        """A listing reads the store."""
        found = {}
        while True:
            path = f"/collections/{name}/vectors?limit=1000&offset={len(found)}&consistency={consistency}"
            page = self.call("GET", path, client=client)
            found |= _points_of(page["vectors"])
            if not page["vectors"] or len(found) >= page["total"]:
                return found

    def indexed(self):
        """A filtered scroll reads the segments."""
        found, body = {}, {"filter": {"must": [{"key": "year", "range": {"gt": 0}}]}, "limit": 1000}
        while True:
            page = self.call("POST", f"/qdrant{DOCS}/points/scroll", {**body, "with_vector": True})["result"]
            found |= _points_of(page["points"])
            if page["next_page_offset"] is None:
                return found
            body["offset"] = page["next_page_offset"]

    def check(self):
        assert_same(self.stored(), self.points)
        assert_same(self.indexed(), self.points)
        for name in self.sample(5):
            assert self.search(name) == [name]


def _points_of(listed):
    return {point["id"]: (np.array(point["vector"], "<f4").tobytes(), point["payload"]) for point in listed}


def assert_same(found, expected):
    wrong = sorted(name for name in found.keys() | expected.keys() if found.get(name) != expected.get(name))
    assert not wrong, f"{len(wrong)} points differ, of {len(found)} found and {len(expected)} expected: {wrong[:5]}"
