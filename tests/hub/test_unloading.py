"""Two tenants with more data than the memory budget: collections are unloaded, and every read stays exact."""

import concurrent.futures
import time

import pytest

from test_encryption import Place

ROWS, DIMENSION = 300, 2048
# Both tenants use the same names, and their own ids.
COLLECTIONS = [(tenant, f"c{n}") for n in range(6) for tenant in ("acme", "birch")]


def metric(operator, series):
    lines = operator.get("/metrics").text.splitlines()
    return next(float(line.split()[-1]) for line in lines if line.startswith(series))


def used(operator, use):
    return metric(operator, f'waggle_memory_used_bytes{{use="{use}"}}')


def eventually(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def vector(number):
    return [number] + [0] * (DIMENSION - 1)


class Collection:
    def __init__(self, world, tenant, name):
        self.client, self.tenant, self.name = world.client(tenant), tenant, name

    def post(self, action, body):
        """Retries after a 429, and accepts no other failure."""
        path, deadline = f"/collections/{self.name}/{action}", time.monotonic() + 120
        while (response := self.client.post(path, body)).status == 429 and time.monotonic() < deadline:
            assert "tenancy.memory_budget_mb" in response.text
            time.sleep(int(response.headers["Retry-After"]))
        assert response.status == 200, response
        return response.json()

    def write(self, numbers):
        self.post("points", {"points": [{"id": f"{self.tenant}-{n}", "vector": vector(n)} for n in numbers]})

    def check(self, numbers):
        hits = self.post("search", {"vector": vector(0), "limit": 1000, "include_vectors": False})["results"]
        assert sorted(hit["id"] for hit in hits) == sorted(f"{self.tenant}-{n}" for n in numbers)

    def churn(self, rounds):
        for n in range(rounds):
            self.client.ok("DELETE", f"/collections/{self.name}/vectors/{self.tenant}-{n}")
            self.write([ROWS + n])
            self.check(range(n + 1, ROWS + n + 1))


@pytest.fixture
def crowd(start_world, tmp_path):
    def fill(encrypted):
        budget = {"tenancy.memory_budget_mb": "32"}
        world = Place(start_world, tmp_path, **budget).world if encrypted else start_world(**budget)
        operator, collections = world.service(), [Collection(world, *one) for one in COLLECTIONS]
        for one in collections:
            one.client.ok("POST", "/collections", {"name": one.name, "dimension": DIMENSION, "metric": "euclidean"})
            for first in range(0, ROWS, 100):
                one.write(range(first, first + 100))
            one.check(range(ROWS))
            if encrypted:
                one.post("force-save", None)
            if encrypted and one is collections[0]:  # sealing frees nothing: the file is decrypted into memory
                eventually(lambda: used(operator, "indexes") >= ROWS * DIMENSION * 4)
        eventually(lambda: metric(operator, 'waggle_memory_pressure_total{action="unload"}') > 0)
        return world, collections

    return fill


@pytest.mark.parametrize("encrypted", [False, True])
def test_unloaded_collections_show_later_writes_and_return_their_memory(crowd, encrypted):
    world, collections = crowd(encrypted)
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        list(threads.map(lambda one: one.churn(2), collections))
    for one in collections:
        one.client.ok("DELETE", f"/collections/{one.name}")
    operator = world.service()
    eventually(lambda: all(used(operator, use) == 0 for use in ("unsealed", "indexes", "loads", "builds")))
    assert world.node.stop() == 0


@pytest.mark.full
def test_busy_collections_share_the_budget_and_survive_a_crash(crowd):
    world, collections = crowd(encrypted=False)
    with concurrent.futures.ThreadPoolExecutor(len(collections)) as threads:
        list(threads.map(lambda one: one.churn(40), collections))
    world.node.kill9()
    world.node.start()
    for one in COLLECTIONS:
        Collection(world, *one).check(range(40, ROWS + 40))
