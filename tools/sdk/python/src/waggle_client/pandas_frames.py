"""Reads a pandas DataFrame as rows of JSON.

pandas' own Arrow stream would give a column of Python objects one type: it fails on mixed cells and repeated names,
and gives each dict the keys of all the others. So such columns are converted cell by cell.
"""

import math
import uuid
from collections.abc import Iterator, Mapping
from decimal import Decimal

import numpy as np
import pandas as pd
import pyarrow as pa

from .arrow_json import NOT_FINITE, Column, Notify, objects, quote, unique_names
from .errors import TableError
from .tables import BATCH_ROWS_MAX, Table


def _cell(column: Column, value: object) -> str:
    if value is None or value is pd.NA or value is pd.NaT:
        return "null"
    if isinstance(value, str | bool):
        return quote(value)
    if isinstance(value, float):
        if not math.isfinite(value):
            column.note(NOT_FINITE)
            return "null"
        return float.__repr__(value)
    if isinstance(value, int | Decimal):
        return column.decimal(Decimal(value))
    if isinstance(value, Mapping):
        return column.mapping([_cell(column, key) for key in value], [_cell(column, item) for item in value.values()])
    if isinstance(value, np.ndarray) and value.ndim == 1 and value.dtype.kind in "fiub":
        return f"[{','.join(column.texts(pa.array(value.astype(value.dtype.newbyteorder('='), copy=False))))}]"
    if isinstance(value, np.ndarray):
        return _cell(column, list(np.asarray(value)) if value.ndim else value[()])
    if isinstance(value, list | tuple | set | frozenset):
        items = [_cell(column, item) for item in value]
        return f"[{','.join(items if isinstance(value, list | tuple) else sorted(items))}]"
    if isinstance(value, uuid.UUID | pd.Period | pd.Interval):
        return quote(str(value))
    try:
        array = pa.array([value], pa.timestamp(value.unit, value.tz) if isinstance(value, pd.Timestamp) else None)
    except (pa.ArrowException, TypeError, ValueError) as cause:
        raise TableError(f"Column {column.name!r} has a {type(value).__name__}, which JSON cannot hold") from cause
    return column.texts(array)[0]


def _texts(column: Column, values: pd.Series) -> list[str]:
    dtype = values.dtype.categories.dtype if isinstance(values.dtype, pd.CategoricalDtype) else values.dtype
    if dtype != np.dtype(object) and not isinstance(dtype, pd.PeriodDtype | pd.IntervalDtype):
        try:
            array = pa.array(values, from_pandas=True)
        except pa.ArrowException, TypeError:
            pass  # Sparse columns, for example.
        else:
            chunks = array.chunks if isinstance(array, pa.ChunkedArray) else [array]
            return [text for chunk in chunks for text in column.texts(chunk)]
    return ["null" if missing else _cell(column, value) for value, missing in zip(values, values.isna(), strict=True)]


def _label(label: object) -> str:
    return "_".join(str(part) for part in label if part != "") if isinstance(label, tuple) else str(label)


def pandas_table(frame: pd.DataFrame, notify: Notify) -> Table:
    """The index comes after the columns, under the names that it has in a Parquet file, unless it is the default."""
    given_names = [_label(label) for label in frame.columns]
    series = [frame.iloc[:, number] for number in range(len(given_names))]
    if frame.index.names != [None] or not frame.index.equals(pd.RangeIndex(len(frame))):
        for level, name in enumerate(frame.index.names):
            is_usable = name is not None and _label(name) not in given_names
            given_names.append(_label(name) if is_usable else f"__index_level_{level}__")
            series.append(frame.index.get_level_values(level).to_series())
    names = unique_names(given_names, notify)
    columns = [Column(name, notify) for name in names]

    def batches() -> Iterator[list[str]]:
        for start in range(0, len(frame), BATCH_ROWS_MAX):
            end = min(start + BATCH_ROWS_MAX, len(frame))
            texts = [_texts(column, values.iloc[start:end]) for column, values in zip(columns, series, strict=True)]
            yield objects(names, texts, end - start)

    return Table(names, batches())
