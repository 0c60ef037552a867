"""The arithmetic of 8-bit inference: which processors gain from it, and how weights are rounded."""

from pathlib import Path
from typing import Literal

import numpy as np
from numpy.typing import NDArray

Precision = Literal["int8", "float32"]

# x86-64's AVX2, which every processor with VNNI also has, and arm64's dot product instructions.
INT8_FLAGS = frozenset({"avx2", "asimddp"})


def processor_gains_from_int8(cpuinfo: Path = Path("/proc/cpuinfo")) -> bool:
    """Decided by flags and not by timing, so that a machine gives the same vectors after every start."""
    try:
        return not INT8_FLAGS.isdisjoint(cpuinfo.read_text().split())
    except OSError:
        return False


def quantize_weights(weights: NDArray[np.float32]) -> tuple[NDArray[np.int8], NDArray[np.float32]]:
    """Rounds a matrix of inputs by outputs, and returns it with the scale of each column.

    Without VNNI, x86-64 adds the products of rows 2i and 2i + 1 in 16 bits, and saturates (VPMADDUBSW). Inputs are 0 to
    255, so the sum fits if the two rounded weights add up to at most 128. That costs less than the usual 7-bit weights,
    and makes the integer products exact, and thus the same, on every processor.
    """
    pairs = weights[:-1:2] + weights[1::2]
    largest = np.maximum(np.abs(weights).max(axis=0), np.abs(pairs).max(axis=0, initial=0))
    scales = np.where(largest == 0, np.float32(1), largest / np.float32(127))
    return np.rint(weights / scales).astype(np.int8), scales


def smoothing_factors(input_ranges: NDArray[np.float32], weights: NDArray[np.float32]) -> NDArray[np.float32]:
    """What to divide each input by, and to multiply its row of `weights` with, so that both lose alike in rounding.

    A few of BERT's channels are many times larger than the rest, above all in [CLS] and [SEP], and would take the whole
    range of a token's eight bits. This is SmoothQuant (Xiao et al. 2023) with a strength of 0.5.
    """
    # A channel that happens to be small in the sample is not magnified for it.
    ranges = np.maximum(input_ranges, np.median(input_ranges))
    ratios = np.maximum(ranges, 1e-3) / np.maximum(np.abs(weights).max(axis=1), 1e-3)
    factors: NDArray[np.float32] = np.sqrt(ratios)
    return factors
