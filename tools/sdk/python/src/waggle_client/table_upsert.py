"""The operation that writes a DataFrame, an Arrow table or a Parquet file."""

import json
import logging
import os
import sys
from collections.abc import Callable
from contextlib import ExitStack, closing
from itertools import chain, islice
from typing import TYPE_CHECKING, Unpack

from . import operations
from .errors import TableError
from .models import TableColumns, TableResult, TableSource
from .operations import BATCH_SIZE, Plan
from .optional import require_pyarrow
from .table_points import Points, layout_of

if TYPE_CHECKING:
    from .tables import Table

_FIRST_ROWS = 100
_LOG = logging.getLogger("waggle_client")


def _open(source: TableSource, notify: Callable[[str], None], files: ExitStack) -> Table:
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


def upsert_table(
    collection: str,
    table: TableSource,
    *,
    dry_run: bool = False,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
    **columns: Unpack[TableColumns],
) -> Plan[TableResult]:
    """Like `upsert_points`, with a point for each row of a DataFrame, an Arrow table or the Parquet file at a path.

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
        first = list(islice(lines, _FIRST_ROWS))
        result = TableResult(layout=layout_of(source.names, list(map(json.loads, first)), columns), notes=notes)
        points = Points(result.layout, notify).of(chain(first, lines))
        if not dry_run:
            yield from operations.write_points(collection, points, {}, batch_size, request_id, result)
        return result
