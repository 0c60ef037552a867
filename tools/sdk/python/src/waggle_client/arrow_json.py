"""Turns Arrow arrays into one JSON text for each element, and says where JSON cannot hold a value as it is."""

import base64
import json
import math
import uuid
from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, datetime, timedelta, tzinfo
from decimal import Decimal
from itertools import accumulate, pairwise
from typing import Any, NoReturn
from zoneinfo import ZoneInfo

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc

from .errors import TableError

#: Is told, in a sentence, of a change that a user might not expect. The same sentence can come many times.
Notify = Callable[[str], None]

quote: Callable[[str | bool], str] = json.JSONEncoder(ensure_ascii=False).encode

NOT_FINITE = "has NaN or infinity, which became null"
_DIGITS = {"s": 0, "ms": 3, "us": 6, "ns": 9}
_DAY_SECONDS = 86_400
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_LISTS = (pa.ListType, pa.LargeListType, pa.FixedSizeListType, pa.ListViewType, pa.LargeListViewType)
_STRINGS = (pa.string(), pa.large_string(), pa.string_view())
_BINARIES = (pa.binary(), pa.large_binary(), pa.binary_view())


def unique_names(names: Sequence[str], notify: Notify) -> list[str]:
    """Numbers the repetitions of a name, since an object has each member once."""
    taken, result = set(names), dict[str, None]()
    for name in names:
        new, number = name, 1
        while new in result or (new != name and new in taken):
            number += 1
            new = f"{name}_{number}"
        if new != name:
            notify(f"the name {name!r} is repeated; the repetition is called {new!r}")
        result[new] = None
    return list(result)


def objects(names: Sequence[str], columns: Sequence[Sequence[str]], count: int) -> list[str]:
    """Joins columns of JSON texts into `count` objects."""
    keys = [f"{quote(name)}:" for name in names]
    rows = zip(*columns, strict=True) if columns else [()] * count
    return ["{" + ",".join(map(str.__add__, keys, row, strict=True)) + "}" for row in rows]


def _each(values: Iterable[Any], text: Callable[[Any], str]) -> list[str]:
    return ["null" if value is None else text(value) for value in values]


def _with_nulls(array: pa.Array, texts: list[str]) -> list[str]:
    if array.null_count:
        for index in pc.indices_nonzero(array.is_null()).to_pylist():
            texts[index] = "null"
    return texts


def _ticks(array: pa.Array) -> list[int | None]:
    # Python's own time types have neither nanoseconds nor Arrow's range.
    ticks: list[int | None] = array.view(pa.int32() if array.type.bit_width == 32 else pa.int64()).to_pylist()
    return ticks


def _fraction(ticks: int, unit: str) -> str:
    return f".{ticks:0{_DIGITS[unit]}}".rstrip("0") if ticks else ""


def _date(days: int) -> str:
    return str(np.datetime64(days, "D"))


def _time(ticks: int, unit: str) -> str:
    seconds, rest = divmod(ticks, 10 ** _DIGITS[unit])
    return f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}{_fraction(rest, unit)}"


def _seconds(ticks: int, unit: str) -> str:
    seconds, rest = divmod(abs(ticks), 10 ** _DIGITS[unit])
    return f"{seconds}{_fraction(rest, unit)}S"


def _interval(value: pa.MonthDayNano) -> str:
    return f'"P{value.months}M{value.days}DT{"-" * (value.nanoseconds < 0)}{_seconds(value.nanoseconds, "ns")}"'


def _offset_minutes(seconds: int, zone: tzinfo) -> int:
    """0 where RFC 3339 cannot express the offset, as with local mean time: the instant is then given in UTC."""
    try:
        offset = (_EPOCH + timedelta(seconds=seconds)).astimezone(zone).utcoffset() or timedelta()
    except OverflowError:
        return 0
    minutes, rest = divmod(offset, timedelta(minutes=1))
    return 0 if rest else minutes


def _timestamp(ticks: int, unit: str, zone: tzinfo | None) -> str:
    second, suffix = 10 ** _DIGITS[unit], ""
    if zone is not None:
        minutes = _offset_minutes(ticks // second, zone)
        ticks += minutes * 60 * second
        suffix = f"{'-' if minutes < 0 else '+'}{abs(minutes) // 60:02}:{abs(minutes) % 60:02}" if minutes else "Z"
    days, rest = divmod(ticks, _DAY_SECONDS * second)
    return f'"{_date(days)}T{_time(rest, unit)}{suffix}"'


def _refuse_constant(name: str) -> NoReturn:
    raise ValueError(name)


class Column:
    """Converts the values of one column, whose name stands in notes and errors."""

    def __init__(self, name: str, notify: Notify) -> None:
        self.name = name
        self._notify = notify

    def note(self, what: str) -> None:
        self._notify(f"column {self.name!r} {what}")

    def texts(self, array: pa.Array) -> list[str]:
        kind, types = array.type, pa.types
        if isinstance(kind, pa.BaseExtensionType):
            return self._extension(array)
        if types.is_null(kind) or types.is_boolean(kind) or types.is_integer(kind):
            return list(array.cast(pa.string()).fill_null("null").to_numpy(zero_copy_only=False))
        if types.is_floating(kind):
            return self._floats(array)
        if types.is_decimal(kind):
            return _each(array.to_pylist(), self.decimal)
        if kind in _STRINGS:
            return _each(self._strings(array), quote)
        if kind in _BINARIES or types.is_fixed_size_binary(kind):
            return _each(array.to_pylist(), self._base64)
        if types.is_map(kind):
            return self._maps(array)
        if isinstance(kind, _LISTS):
            items = self.texts(array.flatten())
            ends = accumulate(pc.list_value_length(array).fill_null(0).to_pylist(), initial=0)
            return _with_nulls(array, [f"[{','.join(items[start:end])}]" for start, end in pairwise(ends)])
        if types.is_struct(kind):
            names = unique_names(
                [field.name for field in kind], lambda what: self.note(f"has a struct in which {what}")
            )
            return _with_nulls(array, objects(names, [self.texts(child) for child in array.flatten()], len(array)))
        if types.is_dictionary(kind):
            # Arrow cannot select from string views, which Polars' categories are.
            is_view = types.is_string_view(kind.value_type)
            entries = array.dictionary.cast(pa.large_string()) if is_view else array.dictionary
            return self.texts(entries.take(array.indices))
        if types.is_run_end_encoded(kind):
            return self.texts(pc.run_end_decode(array))
        if types.is_union(kind):
            return _each((scalar.value for scalar in array), lambda value: self.texts(pa.repeat(value, 1))[0])
        return self._temporal(array)

    def decimal(self, value: Decimal) -> str:
        """A number if readers of JSON, which have 64-bit integers and doubles, get the same digits back."""
        if not value.is_finite():
            self.note(NOT_FINITE)
            return "null"
        if value == value.to_integral_value() and -(2**63) <= value < 2**64:
            return str(int(value))
        if Decimal(shortest := repr(float(value))) == value:
            return shortest
        self.note("has numbers with more digits than 64 bits hold, which became strings")
        return f'"{value:f}"'

    def _floats(self, array: pa.Array) -> list[str]:
        # The node keeps float32. The shortest form of a float16, 0.1 for 0.0999756, would be another number there.
        if pa.types.is_float16(array.type):
            array = array.cast(pa.float32())
        values = array.fill_null(0).to_numpy()
        strings = array.cast(pa.string())
        texts: list[str] = strings.fill_null("null").to_numpy(zero_copy_only=False).tolist()
        finite = np.isfinite(values)
        for index in np.flatnonzero(~finite):
            self.note(NOT_FINITE)
            texts[index] = "null"
        values = np.where(finite, values, 0)
        # Arrow writes 2020.0 as 2020, which is what a filter matches, but has an exponent from 1e10 on.
        if values.dtype == np.float64:
            for index in np.flatnonzero((abs(values) >= 1e10) & (abs(values) <= 2**53) & (values == np.floor(values))):
                texts[index] = str(int(values[index]))
        # A reader that parses a double and then narrows it rounds twice, which goes wrong for this one float32.
        for index in np.flatnonzero(abs(values) == np.uint32(0x15AE43FD).view(np.float32)):
            texts[index] = repr(float(values[index]))
        for index in np.flatnonzero((values == 0) & np.signbit(values)):
            texts[index] = "-0.0"
        return texts

    def _strings(self, array: pa.Array) -> list[str | None]:
        try:
            strings: list[str | None] = array.to_pylist()
        except UnicodeDecodeError as cause:
            raise TableError(f"Column {self.name!r} has a string that is not UTF-8: {cause.object[:40]!r}") from cause
        return strings

    def _base64(self, value: bytes) -> str:
        self.note("has binary values, which became base64")
        return f'"{base64.b64encode(value).decode()}"'

    def mapping(self, keys: Sequence[str], items: Sequence[str]) -> str:
        """An object, from the JSON texts of its keys and values."""
        names = [key if key.startswith('"') else quote(key) for key in keys]
        if len(set(names)) == len(names):
            return "{" + ",".join(f"{name}:{item}" for name, item in zip(names, items, strict=True)) + "}"
        self.note("has maps with a repeated key, which became lists of keys and values")
        return f"[{','.join(objects(['key', 'value'], [keys, items], len(keys)))}]"

    def _maps(self, array: pa.Array) -> list[str]:
        first, *ends = array.offsets.to_pylist()
        ends = [0, *(end - first for end in ends)]
        keys, items = (self.texts(child) for child in array.values.slice(first, ends[-1]).flatten())
        return _with_nulls(array, [self.mapping(keys[start:end], items[start:end]) for start, end in pairwise(ends)])

    def _temporal(self, array: pa.Array) -> list[str]:
        kind = array.type
        if pa.types.is_timestamp(kind):
            zone = self._zone(kind.tz) if kind.tz else None
            return _each(_ticks(array), lambda ticks: _timestamp(ticks, kind.unit, zone))
        if pa.types.is_date(kind):
            day = 1 if pa.types.is_date32(kind) else _DAY_SECONDS * 1000
            return _each(_ticks(array), lambda ticks: f'"{_date(ticks // day)}"')
        if pa.types.is_time(kind):
            return _each(_ticks(array), lambda ticks: f'"{_time(ticks, kind.unit)}"')
        if pa.types.is_duration(kind):
            return _each(_ticks(array), lambda ticks: f'"{"-" * (ticks < 0)}PT{_seconds(ticks, kind.unit)}"')
        if kind == pa.month_day_nano_interval():
            return _each(array.to_pylist(), _interval)
        raise TableError(f"Column {self.name!r} has the type {kind}, which cannot be written as JSON")

    def _zone(self, name: str) -> tzinfo:
        try:
            if name[0] in "+-":
                return datetime.strptime(name, "%z").tzinfo or UTC
            return UTC if name == "UTC" else ZoneInfo(name)
        except KeyError, ValueError, OSError:
            self.note(f"has the unknown time zone {name!r}; its times are given in UTC")
            return UTC

    def _extension(self, array: pa.Array) -> list[str]:
        name = array.type.extension_name
        if name == "arrow.uuid":
            return _each(array.storage.to_pylist(), lambda value: f'"{uuid.UUID(bytes=value)}"')
        if name == "arrow.bool8":
            return self.texts(array.storage.cast(pa.bool_()))
        if name == "arrow.json":
            return _each(self._strings(array.storage), self._json)
        if name == "arrow.fixed_shape_tensor":
            return self._tensors(array)
        self.note_storage(name)
        return self.texts(array.storage)

    def note_storage(self, extension: str) -> None:
        self.note(f"has the extension type {extension!r}, whose values are given as they are stored")

    def _json(self, text: str) -> str:
        try:
            json.loads(text, parse_constant=_refuse_constant)
        except ValueError, RecursionError:
            self.note("has invalid JSON, which became strings")
            return quote(text)
        return text.strip().replace("\n", " ").replace("\r", " ")  # Valid JSON has these only between its tokens.

    def _tensors(self, array: pa.Array) -> list[str]:
        shape, size = array.type.shape, math.prod(array.type.shape)
        order = np.arange(size).reshape(shape).transpose(array.type.permutation or range(len(shape)))
        template = json.dumps(np.zeros(order.shape, int).tolist(), separators=(",", ":")).replace("0", "%s")
        items, places = self.texts(array.storage.flatten()), list(map(int, order.ravel()))
        texts, start = [], 0
        for valid in array.is_valid().to_pylist():
            texts.append(template % tuple(items[start + place] for place in places) if valid else "null")
            start += size * valid
        return texts
