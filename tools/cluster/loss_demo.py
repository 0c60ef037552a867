"""The second part of `./waggle cluster demo`: all nodes lose their disks, and come back from the archive."""

import os
import shutil
import signal
import time
from typing import Any


def lose_and_restore(cluster: Any, nodes: list[Any]) -> bool:
    """`cluster` is the module `local_cluster`. Returns whether all of Acme's points are back."""
    first = nodes[0].port

    def points() -> dict[str, int]:
        def count(name: str) -> int:
            path = f"/collections/{name}"
            return int(
                cluster.wait_until(lambda: cluster.call(first, "GET", path, key=cluster.ACME), name)["vector_count"]
            )

        return {name: count(name) for name in ("demo", "glosses")}

    def has_all(node: Any) -> bool:
        asked, status = time.time(), cluster.call(node.port, "GET", "/cluster/archive")
        return bool(status and status["state"] == "active" and asked - status["age_seconds"] > counted)

    before, counted = points(), time.time()
    cluster.wait_until(lambda: all(map(has_all, nodes)), "the archive to catch up")
    print(f"\nkilling all nodes and deleting their data; {cluster.STATE / 'archive'} remains", flush=True)
    for node in nodes:
        os.kill(node.pid(), signal.SIGKILL)
    cluster.wait_until(lambda: not any(node.pid() for node in nodes), "the nodes to end")
    for node in nodes:
        shutil.rmtree(node.directory)
    cluster.start_all(nodes, cluster.Hub())
    print("wagglectl archive restore", flush=True)
    if cluster.ctl(first, cluster.OPERATOR, "archive", "restore") != 0:
        return False
    after = points()
    print(f"Acme had {sum(before.values())} points, and has {sum(after.values())}")
    return after == before
