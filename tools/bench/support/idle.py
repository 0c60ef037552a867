"""Waits for background work, which would otherwise count as the CPU time of the next measurement."""

import sys
import time
from collections.abc import Sequence
from typing import Any

from support import variables

#: Longer than the 5 s after which a node compacts an idle shard to store its vectors once (ADR 0084).
IDLE_SECONDS = variables.whole_numbers("BENCH_IDLE_SECONDS", "7", 1)[0]
IDLE_CPU_SHARE, WAIT_SECONDS_MAX = 0.05, 1800


def wait_until_idle(nodes: Sequence[Any]) -> None:
    idle_seconds = 0
    for _ in range(WAIT_SECONDS_MAX):
        before = [node.cpu_seconds() for node in nodes]
        time.sleep(1)
        busiest = max(node.cpu_seconds() - cpu for node, cpu in zip(nodes, before, strict=True))
        idle_seconds = idle_seconds + 1 if busiest < IDLE_CPU_SHARE else 0
        if idle_seconds == IDLE_SECONDS:
            return
    sys.exit(f"a node is still busy after {WAIT_SECONDS_MAX} s without requests")
