"""Generated chunks, each a vector and ten of WordNet's definitions, and the nodes that hold them."""

import contextlib
import time
from collections.abc import Iterator
from typing import Any
from unittest.mock import patch

import numpy

from support import harness
from support.engines import packed
from support.glosses import glosses

BATCH, SENTENCES = 500, 10
MODES = {
    "plain": [],
    "encrypted": [
        "hub.tenant_isolation=storage",
        "tenancy.encryption.enabled=true",
        "tenancy.encryption.key_command=printf %064d 7",
    ],
}
DEFINITIONS = [line.strip() for line in glosses()]


def vectors_of(rows: int, dimension: int, seed: int) -> Any:
    """Near a subspace of 24 dimensions, and of length 1."""
    random = numpy.random.default_rng(seed)
    basis = numpy.random.default_rng(0).standard_normal((24, dimension), numpy.float32)
    vectors = random.standard_normal((rows, 24), numpy.float32) @ basis
    vectors += random.standard_normal((rows, dimension), numpy.float32)
    return vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)


def write(node: Any, name: str, vectors: Any, seed: int) -> int:
    """Returns the bytes of the vectors and texts."""
    node.call("POST", "/collections", {"name": name, "dimension": vectors.shape[1]})
    random, size = numpy.random.default_rng(seed), int(vectors.nbytes)
    for first in range(0, len(vectors), BATCH):
        points = []
        for n, vector in enumerate(vectors[first : first + BATCH], first):
            text = " ".join(DEFINITIONS[i] for i in random.integers(len(DEFINITIONS), size=SENTENCES))
            points.append({"id": n, "vector": packed(vector), "payload": {"content": text}})
            size += len(text)
        node.call("POST", f"/collections/{name}/points", {"points": points})
    return size


def seal(node: Any, name: str) -> None:
    while not node.call("POST", f"/collections/{name}/force-save")["flushed"]:
        pass


def compact(node: Any, headers: dict[str, str] | None = None) -> None:
    node.call("POST", "/cluster/compaction", headers=headers)
    while node.call("GET", "/cluster/compaction", headers=headers)["running"]:
        time.sleep(0.2)


@contextlib.contextmanager
def node_of(build: str, mode: str, *settings: str, **more: Any) -> Iterator[Any]:
    """It has two cores."""
    with harness.data_directory() as root:
        with patch.object(harness, "BUILD", build):
            all_settings = ("server.threads=2", *MODES[mode], *settings)
            node = harness.Node(root, *all_settings, cores="0,1", port=harness.free_port(), **more)
        with node:
            yield node
