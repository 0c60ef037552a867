"""The HDF5 files of ann-benchmarks and VIBE: `train` has the rows, `test` the queries, and `distance` the metric."""

import importlib
import sys
from typing import Any

import numpy

METRICS = {"angular": "cosine", "cosine": "cosine", "normalized": "cosine", "euclidean": "euclidean", "ip": "dot"}


def read(path: str, rows_max: int, queries_max: int) -> tuple[Any, Any, str]:
    """Rows, queries and metric. The file's own neighbours are not used, since they hold only for all of its rows."""
    h5py = importlib.import_module("h5py")
    try:
        with h5py.File(path, "r") as file:
            distance = file.attrs.get("distance", "")
            distance = distance.decode() if isinstance(distance, bytes) else str(distance)
            if distance not in METRICS:
                sys.exit(f"{path}: its distance is '{distance}', not one of {', '.join(METRICS)}")
            if any(getattr(file.get(name), "ndim", 0) != 2 for name in ("train", "test")):
                sys.exit(f"{path}: it needs the matrices 'train' and 'test'")
            parts = [file["train"][: rows_max or None].astype("<f4"), file["test"][:queries_max].astype("<f4")]
    except (OSError, ValueError) as error:
        sys.exit(f"{path}: cannot be read as HDF5: {error}")
    if parts[0].shape[1] != parts[1].shape[1] or not all(part.size and numpy.isfinite(part).all() for part in parts):
        sys.exit(f"{path}: 'train' and 'test' need finite vectors of one dimension")
    if METRICS[distance] == "cosine":
        for part in parts:
            if not part.any(axis=1).all():
                sys.exit(f"{path}: it has a zero vector, whose cosine is undefined")
            part /= numpy.maximum(numpy.linalg.norm(part, axis=1, keepdims=True), 1e-30)
    return parts[0], parts[1], METRICS[distance]
