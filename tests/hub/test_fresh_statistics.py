"""Usage statistics count every answered request, also while others flush the meter."""

import threading
from concurrent.futures import ThreadPoolExecutor

from qdrant_routes import Qdrant
from test_points_that_end import stats

RATES = {f"rate_limiting.default_requests_per_{span}": 10**6 for span in ("minute", "hour", "day")}


def test_a_search_is_counted_at_once(start_world):
    world, finished = start_world(**RATES, **{"hub.paths.get_quota": ""}), threading.Event()
    client = world.client("acme")
    api = Qdrant(client)
    api.collection(size=2)

    def poll(own):
        while not finished.is_set():
            stats(own)

    with ThreadPoolExecutor() as pool:
        pollers = [pool.submit(poll, world.client("acme")) for _ in range(3)]
        try:
            for count in range(1, 301):
                api.ids("query", {"query": [1, 0]})
                assert stats(client)["search_count"] == count
        finally:
            finished.set()
        for one in pollers:
            one.result()
