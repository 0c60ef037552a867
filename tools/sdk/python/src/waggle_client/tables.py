"""Reads Parquet files and Arrow streams as rows of JSON, a few rows at a time."""

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from io import BufferedReader
from itertools import islice, takewhile
from pathlib import Path
from urllib.parse import unquote

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq

from .arrow_json import Column, Notify, objects, unique_names
from .errors import TableError

BATCH_ROWS_MAX = 256
_BATCH_BYTES = 1 << 20
_PROBE_ROWS = 8
_READ_BUFFER_BYTES = 64 << 10
_MICROSECONDS_AS_NANOSECONDS_MAX = 2**63 // 1000 - 1


@dataclass
class Table:
    """`names` are the members of each row."""

    names: list[str]
    batches: Iterator[list[str]]


def _batch_rows(rows: int, size: int) -> int:
    return max(1, min(BATCH_ROWS_MAX, _BATCH_BYTES * rows // max(1, size)))


@contextmanager
def reading(what: str) -> Iterator[None]:
    """Gives Arrow's errors one class and one line."""
    try:
        yield
    except TableError:
        raise
    except (pa.ArrowException, OSError, ValueError) as cause:
        reason = getattr(cause, "strerror", None) or " ".join(str(cause).split())
        raise TableError(f"Cannot read {what}: {reason}") from cause


def _range_index(schema: pa.Schema, count: int | None, notify: Notify) -> tuple[str, range] | None:
    """pandas keeps an evenly spaced index in the metadata only. Its default, 0, 1, 2 without a name, is no data."""
    try:
        (index,) = schema.pandas_metadata["index_columns"]
        name, values = index["name"], range(index["start"], index["stop"], index["step"])
    except TypeError, KeyError, ValueError:
        return None
    if name is None and (values.start, values.step) == (0, 1):
        return None
    name = "__index_level_0__" if name is None else str(name)
    if len(values) != count:  # The metadata outlives a filter or a split.
        notify(f"pandas' index {name!r} is left out: it describes {len(values)} rows, which may not be these")
        return None
    return name, values


def _table(schema: pa.Schema, batches: Iterable[pa.RecordBatch], count: int | None, notify: Notify) -> Table:
    index = _range_index(schema, count, notify)
    names = unique_names(schema.names + ([index[0]] if index else []), notify)
    columns = [Column(name, notify) for name in names[: len(schema)]]
    for column, field in zip(columns, schema, strict=True):
        extension = (field.metadata or {}).get(b"ARROW:extension:name")
        if extension and not isinstance(field.type, pa.BaseExtensionType):
            column.note_storage(extension.decode(errors="replace"))

    def rows() -> Iterator[list[str]]:
        done = 0
        for batch in batches:
            texts = []
            for column, array in zip(columns, batch.columns, strict=True):
                with reading(f"column {column.name!r}"):
                    texts.append(column.texts(array))
            if index:
                texts.append([str(value) for value in index[1][done : done + len(batch)]])
            done += len(batch)
            yield objects(names, texts, len(batch))

    return Table(names, rows())


def arrow_table(source: object, notify: Notify) -> Table:
    """`source` has the Arrow C stream interface."""
    with reading("the table"):
        reader = pa.RecordBatchReader.from_stream(source)

    def batches() -> Iterator[pa.RecordBatch]:
        with reading("the table"):
            for batch in reader:
                step = _batch_rows(len(batch), batch.get_total_buffer_size())
                yield from (batch.slice(start, step) for start in range(0, len(batch), step))

    return _table(reader.schema, batches(), getattr(source, "num_rows", None), notify)


def _check_format(file: BufferedReader) -> None:
    if not file.seekable():
        raise ValueError("Parquet is read from its end, so it cannot come from a pipe; save it to a file")
    start = file.read(64)
    if start.startswith(b"version https://git-lfs"):
        raise ValueError("it is a Git LFS pointer; `git lfs pull` fetches the data")
    if start.startswith(b"PARE"):
        raise ValueError("it is encrypted")
    if not start.startswith(b"PAR1"):
        raise ValueError("it is not a Parquet file" if start else "it is empty")
    file.seek(-4, os.SEEK_END)
    if file.read() != b"PAR1":
        raise ValueError("its end is missing, as after an interrupted download")


def _partitions_of(path: Path) -> dict[str, pa.Scalar]:
    """Hive partitioning keeps columns only in the names of the folders above a file, as in lang=de/year=2024."""
    found: dict[str, pa.Scalar] = {}
    for folder in takewhile(lambda name: "=" in name[1:], reversed(path.absolute().parent.parts)):
        name, _, text = map(unquote, folder.partition("="))
        if text == "__HIVE_DEFAULT_PARTITION__":
            found.setdefault(name, pa.scalar(None, pa.string()))
        else:
            found.setdefault(name, pa.scalar(int(text) if re.fullmatch(r"0|-?[1-9][0-9]{0,17}", text) else text))
    return found


def _row_count(metadata: pq.FileMetaData) -> int:
    """Some writers leave the footer's total at 0, and count only the rows of each group."""
    return int(metadata.num_rows or sum(metadata.row_group(n).num_rows for n in range(metadata.num_row_groups)))


def _with_constant(batches: Iterator[pa.RecordBatch], name: str, value: pa.Scalar) -> Iterator[pa.RecordBatch]:
    for batch in batches:
        yield batch.append_column(name, pa.repeat(value, len(batch)))


class ParquetFile:
    """A local file. Arrow is given the open file, because it would take some paths for URLs."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self._name = repr(os.fspath(path))
        self._partitions = _partitions_of(Path(path))
        with reading(self._name):
            self._file = open(path, "rb")  # noqa: SIM115 (closed by `close`)
            try:
                _check_format(self._file)
                self._parquet = self._open("ns")
                self.count = _row_count(self._parquet.metadata)
            except BaseException:
                self.close()
                raise

    def close(self) -> None:
        self._file.close()

    def table(self, notify: Notify) -> Table:
        with reading(self._name):
            if self._nanoseconds_overflow():
                notify("INT96 timestamps are read to the microsecond, because some are before 1678 or after 2261")
                self._parquet = self._open("us")
            schema, batches = self._parquet.schema_arrow, self._batches(self._parquet)
            for name, value in self._partitions.items():
                if name not in schema.names:
                    notify(f"column {name!r} is taken from the name of the file's folder")
                    schema = schema.append(pa.field(name, value.type))
                    batches = _with_constant(batches, name, value)
            return _table(schema, batches, self.count, notify)

    def _open(self, int96_unit: str) -> pq.ParquetFile:
        # Without a buffer size, or with pre-buffering, Arrow reads a whole row group into memory.
        return pq.ParquetFile(
            self._file,
            buffer_size=_READ_BUFFER_BYTES,
            pre_buffer=False,
            coerce_int96_timestamp_unit=int96_unit,
            page_checksum_verification=True,
            arrow_extensions_enabled=True,
        )

    def _nanoseconds_overflow(self) -> bool:
        """Spark's timestamps have a wider range than 64 bits of nanoseconds, and Arrow lets them wrap around."""
        leaves = [number for number, leaf in enumerate(self._parquet.schema) if leaf.physical_type == "INT96"]
        for leaf in leaves:
            groups = range(self._parquet.num_row_groups)
            for batch in self._open("us").reader.iter_batches(4096, groups, column_indices=[leaf], use_threads=False):
                if any(map(_beyond_nanoseconds, batch.columns)):
                    return True
        return False

    def _batches(self, parquet: pq.ParquetFile) -> Iterator[pa.RecordBatch]:
        done = 0
        for number in range(parquet.num_row_groups):
            with reading(f"row group {number + 1} of {self._name}"):
                step = _group_batch_rows(parquet, number)
                for batch in parquet.iter_batches(step, row_groups=[number], use_threads=False):
                    done += len(batch)
                    yield batch
        if done != self.count:
            raise TableError(f"Cannot read {self._name}: it declares {self.count} rows and has {done}")


def _group_batch_rows(parquet: pq.ParquetFile, number: int) -> int:
    """Encodings can shrink a value to less than a bit, so the size of some decoded rows counts, too.

    The metadata of the columns would say how many values they have, but pyarrow aborts the process if that is damaged.
    """
    group = parquet.metadata.row_group(number)
    rows = _batch_rows(group.num_rows, group.total_byte_size)
    for first in islice(parquet.iter_batches(min(rows, _PROBE_ROWS), row_groups=[number], use_threads=False), 1):
        size = sum((array.indices if pa.types.is_dictionary(array.type) else array).nbytes for array in first.columns)
        rows = min(rows, _batch_rows(len(first), size))
    return rows


def _beyond_nanoseconds(array: pa.Array) -> bool:
    if pa.types.is_timestamp(array.type):
        return bool((pc.max(pc.abs(array.view(pa.int64()))).as_py() or 0) > _MICROSECONDS_AS_NANOSECONDS_MAX)
    if pa.types.is_struct(array.type):
        return any(map(_beyond_nanoseconds, array.flatten()))
    return array.type.num_fields > 0 and _beyond_nanoseconds(array.values)
