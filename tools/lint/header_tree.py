"""Plans a tree of precompiled headers, so that a header which many files include is parsed once.

A file gets only headers that it includes anyway. A missing include is therefore still a compile error.
"""

import functools
import operator
import os
import re
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

# The layers from the root to a leaf. Each is a list of includes, and is precompiled on top of the one before it.
Chain = tuple[tuple[str, ...], ...]

SYSTEM_INCLUDE = re.compile(r"^#include (<.+?>)", re.MULTILINE)
MACRO_OR_CONDITION = re.compile(r"^\s*#\s*(?:if|define|undef)", re.MULTILINE)
# Costs are counted in steps of about 10 ms. Our headers cost more per byte, because they instantiate templates.
PROJECT_BYTES_PER_STEP = 1000
SYSTEM_BYTES_PER_STEP = 30_000
STEPS_PER_LAYER = 60
# Precompiling a header takes this many times as long as parsing it.
PRECOMPILE_FACTOR = 1.5


@functools.cache
def in_project(file: Path) -> bool:
    return str(file).startswith(os.getcwd() + os.sep)


@functools.cache
def text_of(file: Path) -> str:
    return file.read_text(errors="replace")


@functools.cache
def _system_includes(file: Path) -> list[str]:
    return SYSTEM_INCLUDE.findall(MACRO_OR_CONDITION.split(text_of(file))[0])


@dataclass(frozen=True)
class _Reader:
    """A file to be parsed. `steps` has one bit for each step of each header that it reads."""

    path: str
    includes: dict[str, None]
    steps: int


def _readers(inputs: Mapping[str, list[Path]]) -> list[_Reader]:
    bits: dict[Path, int] = {}
    total = 0.0
    readers = []
    for path, files in inputs.items():
        itself = Path(path).absolute()
        steps = 0
        for file in files:
            if file not in bits:
                first = int(total)
                total += file.stat().st_size / (PROJECT_BYTES_PER_STEP if in_project(file) else SYSTEM_BYTES_PER_STEP)
                bits[file] = (1 << int(total)) - (1 << first)
            steps |= bits[file]
        ours = list(filter(in_project, files))
        includes = [name for file in ours for name in _system_includes(file)]
        includes += [f'"{file}"' for file in ours if file != itself and "#pragma once" in text_of(file)]
        readers.append(_Reader(path, dict.fromkeys(includes), steps & ~bits.get(itself, 0)))
    return readers


def _common_steps(readers: list[_Reader]) -> int:
    return functools.reduce(operator.and_, (reader.steps for reader in readers))


def _best_group(readers: list[_Reader], chain: Chain, done: int) -> list[_Reader]:
    """The includers of one header for which another layer saves most; empty if no layer pays."""
    present = {name for layer in chain for name in layer}
    includers = defaultdict(list)
    for reader in readers:
        for name in reader.includes:
            if name not in present:
                includers[name].append(reader)

    def saving(group: list[_Reader]) -> float:
        return (len(group) - PRECOMPILE_FACTOR) * (_common_steps(group) & ~done).bit_count()

    best = max(includers.values(), key=saving, default=[])
    return best if best and saving(best) > STEPS_PER_LAYER else []


def plan_chains(inputs: Mapping[str, list[Path]]) -> dict[str, Chain]:
    """`inputs` has all that each file reads. The files must have the same macros on their command lines."""
    chains: dict[str, Chain] = {}

    def branch(readers: list[_Reader], chain: Chain, done: int) -> None:
        while group := _best_group(readers, chain, done):
            common = (name for name in group[0].includes if all(name in reader.includes for reader in group))
            added = tuple(name for name in common if not any(name in layer for layer in chain))
            branch(group, (*chain, added), _common_steps(group))
            readers = [reader for reader in readers if reader.path not in chains]
        chains.update((reader.path, chain) for reader in readers)

    branch(_readers(inputs), (), 0)
    return chains
