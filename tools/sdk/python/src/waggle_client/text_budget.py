"""Cuts a batch of texts into requests that the model finishes well within the deadline. Does no I/O."""

from collections.abc import Sequence

_BUDGETS = [4096 * 4**level for level in range(7)]
_FIRST_LEVEL = 1
_TEXT_WORK_MIN = 512
_WANTED_SHARE = 1 / 3


def work_of_text(encoded: bytes) -> int:
    """In bytes. A short text costs the model more than its length suggests."""
    return max(len(encoded), _TEXT_WORK_MIN)


def _fitting(works: Sequence[int], budget: int) -> int:
    total = 0
    for count, work in enumerate(works):
        if total and work and total + work > budget:
            return count
        total += work
    return len(works)


class TextBudget:
    """The work that one request may have, in one call.

    A repeated call must cut its requests as the first did, whatever their times were. So there are only a few budgets,
    and if the node knows a request id with another body, the others are tried until it replays the request.
    """

    def __init__(self) -> None:
        self._level = _FIRST_LEVEL
        self._is_repeat = False

    def cuts(self, works: Sequence[int]) -> dict[int, int]:
        """The numbers of items that the next request can have, with their levels. The current budget's comes first."""
        found: dict[int, int] = {}
        for level in sorted(range(len(_BUDGETS)), key=lambda level: abs(level - self._level)):
            found.setdefault(_fitting(works, _BUDGETS[level]), level)
        return found

    def record(self, level: int, work: int, deadline_share: float) -> None:
        """A request that was cut at this level has been answered."""
        self._is_repeat |= level != self._level
        self._level = level
        allowed, budget = work * _WANTED_SHARE, _BUDGETS[level]
        if work and deadline_share > _WANTED_SHARE:
            while self._level > 0 and _BUDGETS[self._level] * deadline_share > allowed:
                self._level -= 1
        # The time of a replay, or of a request that is far from full, says little about the model.
        elif not self._is_repeat and 2 * work > budget and 4 * budget * deadline_share <= allowed:
            self._level = min(level + 1, len(_BUDGETS) - 1)
