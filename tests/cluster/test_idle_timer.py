"""The timer that hibernates idle tenants leaves a tenant alone while one of its requests waits."""

import signal
import time
from concurrent.futures import ThreadPoolExecutor


def test_a_write_that_outlasts_the_idle_time_completes(make_cluster):
    settings = {"cluster.groups": "1", "cluster.election_timeout_ms": "10000", "tenancy.idle_hibernate_seconds": "1"}
    cluster = make_cluster(**settings)
    leader = cluster.leader()
    followers = [node for node in cluster.nodes if node is not leader]
    client = leader.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    with ThreadPoolExecutor(1) as pool:
        try:
            for node in followers:
                node.process.send_signal(signal.SIGSTOP)
            write = pool.submit(client.ok, "PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 2]}]})
            time.sleep(2.5)
        finally:
            for node in followers:
                node.process.send_signal(signal.SIGCONT)
        write.result()
    assert not [event for event in leader.log_events() if event.get("message") == "tenant actor ended"]
