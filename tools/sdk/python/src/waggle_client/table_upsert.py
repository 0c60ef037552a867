"""The operation that writes a DataFrame, an Arrow table or a Parquet file."""

import json
import logging
import os
import sys
from collections.abc import Callable
from contextlib import ExitStack, closing
from itertools import chain, islice
from typing import TYPE_CHECKING, Unpack

import numpy as np

from . import operations
from .errors import NotFoundError, TableError
from .models import TableColumns, TableResult, TableSource
from .operations import BATCH_SIZE, Plan
from .optional import require_pyarrow
from .table_layout import understand
from .table_points import Points
from .wire import Call, encode

if TYPE_CHECKING:
    from .tables import Table

_SAMPLE_ROWS = 1000
_SAMPLE_BYTES = 4 << 20
_WORD_HASHES = "bm25"
_LOG = logging.getLogger("waggle_client")


def _open(source: TableSource, notify: Callable[[str], None], files: ExitStack) -> "Table":
    require_pyarrow()
    from . import tables

    if isinstance(source, str | os.PathLike):
        return files.enter_context(closing(tables.ParquetFile(source))).table(notify)
    if "pandas" in sys.modules and isinstance(source, sys.modules["pandas"].DataFrame):
        from .pandas_frames import pandas_table

        return pandas_table(source, notify)
    if not hasattr(source, "__arrow_c_stream__"):
        raise TableError(f"A {type(source).__name__} is no table: pass a DataFrame, an Arrow table or a Parquet file")
    return tables.arrow_table(source, notify)


def _refuse_foreign_vectors(collection: str, notify: Callable[[str], None]) -> Plan[None]:
    """Where each point has a vector of the user's, a table without one has most likely lost its column."""
    try:
        found = yield from operations.get_collection(collection)
    except NotFoundError:
        notify(
            "The new collection gets the node's default embedding model. On a node without one, it matches words only"
        )
        return
    has_hashes = found["embedding_provider"] == _WORD_HASHES
    if not has_hashes and (found["embedding_provider"] != "none" or found.get("optional_vector")):
        return
    for point in (yield from operations.page(collection, limit=1, include_vectors=True)).points:
        if point.vector is None:
            return
        if has_hashes and (text := point.payload.get("content")) and isinstance(text, str):
            request = {"text": text, "model": _WORD_HASHES, "dimension": len(point.vector)}
            hashes = (yield Call("POST", "/embed", encode(request))).json()["embedding"]
            if np.allclose(hashes, point.vector, atol=1e-3):
                return
        raise TableError(
            f"The table has no vectors, and those in collection {collection!r} were not made from its texts. "
            "Pass vector_column, or vector_column=False to store the texts for keyword search"
        )


def upsert_table(
    collection: str,
    table: TableSource,
    *,
    dry_run: bool = False,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
    **columns: Unpack[TableColumns],
) -> Plan[TableResult]:
    """Like `upsert`, with one point for each row of a DataFrame, an Arrow table or the Parquet file at a path.

    Columns that are not named are recognised; if that is ambiguous, it raises TableError and writes nothing.
    `dry_run` returns the layout without writing. Needs the extra `parquet`.
    """
    if unknown := columns.keys() - TableColumns.__annotations__.keys():
        raise TypeError(f"Unknown argument {min(unknown)!r}; columns are {', '.join(TableColumns.__annotations__)}")
    notes: list[str] = []
    seen: set[str] = set()

    def notify(note: str) -> None:
        if note not in seen:
            seen.add(note)
            notes.append(note)
            _LOG.warning("upsert_table: %s", note)

    with ExitStack() as files:
        source = _open(table, notify, files)
        lines = chain.from_iterable(source.batches)
        sample, size = [], 0
        for line in islice(lines, _SAMPLE_ROWS):
            sample.append(line)
            if (size := size + len(line)) > _SAMPLE_BYTES:
                break
        layout = understand(source.names, source.given_names, list(map(json.loads, sample)), columns)
        result = TableResult(layout=layout, notes=notes)
        found_no_vector = not layout.vector_columns and columns.get("vector_column") is None
        points = Points(layout, found_no_vector, notify)
        if found_no_vector:
            yield from _refuse_foreign_vectors(collection, notify)
        if not dry_run:
            path, member = ("/insert_vectors", "vectors") if layout.vector_columns else ("/insert_texts", "texts")
            items = points.of(chain(sample, lines))
            yield from operations.write_batches(path, member, collection, items, batch_size, request_id, result)
        return result
