"""Groups inputs of similar length, because every row of a batch costs as much as its longest."""

from collections.abc import Sequence

# Larger batches are no faster on a CPU, and other requests would wait longer for a worker.
BATCH_TOKENS_MAX = 512
# About what it costs to start another batch.
PADDING_TOKENS_MAX = 32


def batches_by_length(lengths: Sequence[int], may_pad: bool = True) -> list[list[int]]:
    """The positions in `lengths`, longest first. An input above BATCH_TOKENS_MAX is a batch of its own."""
    padding_max = PADDING_TOKENS_MAX if may_pad else 0
    batches: list[list[int]] = []
    width = padding = 0
    for position in sorted(range(len(lengths)), key=lambda each: -lengths[each]):
        padding += width - lengths[position]
        if not batches or (len(batches[-1]) + 1) * width > BATCH_TOKENS_MAX or padding > padding_max:
            batches.append([])
            width, padding = lengths[position], 0
        batches[-1].append(position)
    return batches
