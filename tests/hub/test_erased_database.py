"""A tenant's own database stays removed after its erasure."""

import time

import numpy as np

SETTINGS = {"hub.tenant_isolation": "storage", "hub.usage_report_interval": "86400"}
METERING_INTERVAL_SECONDS = 1


def test_the_cpu_time_of_a_cancelled_build_does_not_bring_it_back(start_world):
    world = start_world(**SETTINGS)
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 128})
    rows = np.random.default_rng(1).integers(100, size=(40_000, 128)).tolist()
    for first in range(0, len(rows), 4000):
        points = [{"id": n, "vector": rows[n]} for n in range(first, first + 4000)]
        client.ok("POST", "/collections/docs/points", {"points": points})
    client.post("/collections/docs/force-save", {}, headers={"X-Request-Timeout-Ms": "3000"})
    world.service().ok("POST", "/hub/tenant/cleanup", {"tenant_id": world.users["acme"], "confirm": True})
    time.sleep(2 * METERING_INTERVAL_SECONDS)
    assert not (world.node.data_dir / world.users["acme"] / "kv").exists()
