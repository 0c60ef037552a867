"""What counts for no quota is bounded, and a request of several steps is refused before its first."""
import pytest


def point(id):
    return {"id": id, "vector": [1, 0]}


@pytest.fixture
def client(start_world):
    """Has two points of three."""
    client = start_world(**{"quotas.defaults.vector_count": "3"}).client("acme")
    client.ok("PUT", "/collections/docs/points", {"points": [point(1), point(2)]})
    return client


def test_a_description_holds_no_data(client):
    assert client.put("/collections/docs", {"description": "x" * 4097}).code == "VALIDATION_ERROR"
    client.ok("PUT", "/collections/docs", {"description": "x" * 4096})


@pytest.mark.full
def test_snapshots_of_nothing_come_to_an_end(client):
    client.ok("POST", "/collections", {"name": "bare", "dimension": 2})
    assert [client.post("/collections/bare/snapshot").status for _ in range(1001)] == [200] * 1000 + [409]


def test_a_refused_insert_makes_no_collection(client):
    two = [point(3), point(4)]
    for path, body in (("/collections/new/points", {"points": two}), ("/insert_vectors", {"collection": "new", "vectors": two}),
                       ("/insert_texts", {"collection": "new", "texts": [{"text": "wax"}, {"text": "comb"}]})):
        assert client.post(path, body).code == "QUOTA_EXCEEDED", path
    assert client.ok("GET", "/hub/usage/statistics")["stats"]["collections_created"] == 1
    client.ok("POST", "/collections/new/points", {"points": [point(3), point(3)]})


def test_the_upserts_of_a_qdrant_batch_fit_together(client):
    def batch(*ids, first=()):
        operations = [*first, *({"upsert": {"points": [point(id)]}} for id in ids)]
        return client.post("/qdrant/collections/docs/points/batch", {"operations": operations}).status, client.ok("GET", "/collections/docs")["vector_count"]

    assert batch(3, 4) == (429, 2)
    assert batch(1, 2, 3, 3) == (200, 3)
    assert batch(4, first=[{"delete": {"points": [1]}}]) == (200, 3)
