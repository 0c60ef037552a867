"""This build beside an earlier one: `./waggle upgrade REVISION` builds that, then `./waggle bench regression`.

A shared host changes speed by more than a regression worth finding, so both nodes run at once and take turns of a few
milliseconds. Each round starts them again, because two processes differ by where their data lies in memory.
"""

import contextlib
import itertools
import os
import shutil
import statistics
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import patch

from support import datasets, harness, turns
from support.engines import Waggle, filled, ids
from support.idle import wait_until_idle

ROUNDS, EF, WRITE_DIMENSION = 7, 96, 64
SEARCH = "/collections/c/search"


def upserts(batch: int) -> Iterator[bytes]:
    vectors = [[round((row * 31 + at * 17) % 101 / 101, 4) for at in range(WRITE_DIMENSION)] for row in range(101)]
    for first in itertools.count(0, batch):
        points = [{"id": n, "vector": vectors[n % len(vectors)]} for n in range(first, first + batch)]
        yield turns.post("/collections/w/points", {"points": points}, {})


@contextlib.contextmanager
def node_of(build: str, data_dir: str) -> Iterator[Any]:
    """A node of that build on a copy of the data, so that both builds search the same graph."""
    with harness.data_directory() as root:
        shutil.copytree(data_dir, f"{root}/data")
        with patch.object(harness, "BUILD", build):
            node = harness.Node(f"{root}/data", port=harness.free_port())
        with node:
            if build == harness.BUILD:
                node.call("POST", "/cluster/upgrade/finalize", {})
            node.call("POST", "/collections", {"name": "w", "dimension": WRITE_DIMENSION})
            yield node


def measure(nodes: list[Any], searches: dict[str, list[Any]]) -> Iterator[tuple[str, list[float]]]:
    """For each workload, each node's CPU microseconds per request."""
    tuned, default = ([turns.post(SEARCH, body, {}) for body in bodies] for bodies in searches.values())
    for name, requests, connections, each in (
        ("health", lambda: itertools.repeat(turns.get("/health")), 16, 20),
        (f"search, ef {EF}", lambda: itertools.cycle(tuned), 16, 8),
        ("search, defaults", lambda: itertools.cycle(default), 16, 8),
        ("single upserts", lambda: upserts(1), 16, 4),
        ("batches of 500", lambda: upserts(500), 1, 1),
    ):
        clients = [turns.Client(node, requests(), connections) for node in nodes]
        yield name, [cpu for cpu, _ in turns.in_turns(clients, each, harness.SECONDS)]


def compare(earlier: str, data: Any, root: str) -> None:
    engine = Waggle(root)
    with patch.object(harness, "BUILD", earlier), filled([engine], data):
        bodies = engine.bodies(EF)
    os.sched_setaffinity(0, {1})
    searches = {f"ef {EF}": bodies, "defaults": [{**body, "params": {}} for body in bodies]}
    rounds = defaultdict(list)
    for _ in range(ROUNDS):
        with node_of(earlier, f"{root}/data") as old, node_of(harness.BUILD, f"{root}/data") as new:
            for node in (old, new):
                node.call("POST", SEARCH, bodies[0])
            rounds["start and load"].append([1e6 * node.cpu_seconds() for node in (old, new)])
            wait_until_idle([old, new])
            rounds["start until idle"].append([1e6 * node.cpu_seconds() for node in (old, new)])
            recalls = {
                name: [data.recall([ids(node.call("POST", SEARCH, body)) for body in some]) for node in (old, new)]
                for name, some in searches.items()
            }
            for name, cpu in measure([old, new], searches):
                rounds[name].append(cpu)
    for name, (before, now) in recalls.items():
        print(f"recall@10 at {name}: {before:.4f} before, {now:.4f} now")
    print(f"CPU us per request     before        now   change: median of {ROUNDS} (least, most)")
    for name, pairs in rounds.items():
        before, now = map(statistics.median, zip(*pairs, strict=True))
        changes = [new_cpu / old_cpu - 1 for old_cpu, new_cpu in pairs]
        spread = f"{statistics.median(changes):+.1%} ({min(changes):+.1%}, {max(changes):+.1%})"
        print(f"{name:<18} {before:10.1f} {now:10.1f}   {spread}")


def main() -> None:
    nodes = sorted(Path(harness.ROOT).glob("build/before/*/build/release/tools/waggled/waggled"))
    if not nodes:
        print("left out: there is no earlier build; ./waggle upgrade REVISION makes one")
    for node in nodes:
        for data in datasets.chosen(("glosses-128",)):
            print(f"beside {node.parents[4].name}")
            with harness.data_directory() as root:
                compare(str(node.parents[2]), data, root)


if __name__ == "__main__":
    main()
