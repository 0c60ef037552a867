"""Compares engines at equal recall: each at the least `ef` that reaches it, in turns."""

import functools
import math
import statistics
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from support import engines
from support.rival_worker import Accept

RECALL = 0.99
#: pgvector allows no more.
EF_MAX = 1000


@dataclass
class Setting:
    engine: Any
    ef: int
    recall: float
    cpu_us: Sequence[float] = ()  # of a query, in each round

    @property
    def is_reached(self) -> bool:
        return self.recall >= RECALL

    @property
    def median_us(self) -> float:
        return statistics.median(self.cpu_us)

    def times_as_fast_as(self, other: Setting) -> float:
        """The median of each round's ratio."""
        return statistics.median(theirs / ours for ours, theirs in zip(self.cpu_us, other.cpu_us, strict=True))


def least_setting(engine: Any, data: Any, accept: Accept = None) -> Setting:
    """Within 3 % of the least `ef`, or the largest if none is enough."""

    @functools.cache
    def recall(ef: int) -> float:
        return float(data.recall(engine.found(ef, accept), accept))

    low, high = data.k - 1, data.k
    while high < EF_MAX and recall(high) < RECALL:
        low, high = high, min(3 * high, EF_MAX)
    while recall(high) >= RECALL and high - low > max(1, high // 33):
        middle = max(low + 1, int(math.sqrt(low * high)))
        low, high = (low, middle) if recall(middle) >= RECALL else (middle, high)
    return Setting(engine, high, recall(high))


def time_in_turns(settings: Sequence[Setting], accept: Accept = None) -> None:
    rounds = [[one.engine.load(one.ef, accept)[1] for one in settings] for _ in range(engines.ROUNDS)]
    for one, cpu_us in zip(settings, zip(*rounds, strict=True), strict=True):
        one.cpu_us = cpu_us


def timed(candidates: Sequence[Any], data: Any, accept: Accept = None) -> list[Setting]:
    settings = [least_setting(engine, data, accept) for engine in candidates]
    time_in_turns(settings, accept)
    return settings


def fastest(settings: Sequence[Setting]) -> Setting | None:
    """Of those that reach the recall."""
    return min((one for one in settings if one.is_reached), key=lambda one: one.median_us, default=None)
