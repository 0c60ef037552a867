"""Orders the boxes on a slide or a scan by recursive XY-cut: what is closer together is read together."""

from collections.abc import Callable
from typing import NamedTuple, TypeVar

T = TypeVar("T")


class Box(NamedTuple):
    """`top` is less than `bottom`."""

    left: float
    top: float
    right: float
    bottom: float


def _widest_cut(boxes: list[tuple[Box, T]], axis: int) -> tuple[float, list[tuple[Box, T]], list[tuple[Box, T]]]:
    """The gap, which is negative if there is none, and the boxes on either side."""
    boxes = sorted(boxes, key=lambda pair: pair[0][axis])
    widest, where, reach = -1.0, 0, boxes[0][0][axis + 2]
    for index, (box, _) in enumerate(boxes[1:], 1):
        if box[axis] - reach > widest:
            widest, where = box[axis] - reach, index
        reach = max(reach, box[axis + 2])
    return widest if where else -1, boxes[:where], boxes[where:]


def in_reading_order(boxes: list[tuple[Box, T]], is_column: Callable[[list[T]], bool] | None = None) -> list[T]:
    """With `is_column`, what stands side by side is read row by row, unless it holds for both sides."""
    ordered: list[T] = []
    pending = [boxes] if boxes else []
    while pending:
        group = pending.pop()
        across, left, right = _widest_cut(group, 0)
        down, upper, lower = _widest_cut(group, 1)
        if is_column is None:
            prefers_columns = across > down
        else:
            prefers_columns = across >= 0 and all(is_column([item for _, item in side]) for side in (left, right))
        if across >= 0 and (prefers_columns or down < 0):
            pending += [right, left]
        elif down >= 0:
            pending += [lower, upper]
        else:
            ordered += [item for _, item in sorted(group, key=lambda pair: (pair[0].top, pair[0].left))]
    return ordered
