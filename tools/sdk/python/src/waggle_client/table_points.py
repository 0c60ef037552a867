"""Turns the rows of a table into points. Columns get their roles by name; only `wagglectl import` guesses them."""

import json
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from .errors import TableError
from .models import Point, TableColumns, TableLayout

type Row = Mapping[str, Any]

_DEFAULT_NAMES = {
    "id_column": ("id", "_id"),
    "vector_column": ("vector", "embedding", "emb", "vec"),
    "text_column": ("text", "content", "page_content", "document", "body", "passage", "sentence"),
    "expiry_column": ("expires_at",),
}
# The node searches this member of a payload by words.
_CONTENT = "content"
# Changing it would make a table that is written again add points instead of replacing them.
_ID_NAMESPACE = uuid.UUID("0e472f7b-e170-49cf-934b-c25d5c688118")
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def _listed(names: Sequence[str]) -> str:
    return ", ".join(map(repr, names[:20])) + (f" and {len(names) - 20} more" if len(names) > 20 else "")


def _columns_of(argument: str, names: Sequence[str], arguments: Mapping[str, Any]) -> list[str]:
    given = arguments.get(argument)
    if given is False:
        return []
    if given is not None:
        chosen = [given] if isinstance(given, str) else list(map(str, given))
        if missing := [name for name in chosen if name not in names]:
            raise TableError(f"{argument}: the table has no column {_listed(missing)}; it has {_listed(names)}")
        return chosen
    taken = [value for value in arguments.values() if isinstance(value, str)]
    found = [name for name in names if name.strip().lower() in _DEFAULT_NAMES[argument] and name not in taken]
    if len(found) > 1:
        raise TableError(f"The table has the columns {_listed(found)}. Choose one, as with {argument}={found[0]!r}")
    # Otherwise a vector under another name would go into the payload, and the texts would be embedded again.
    if not found and argument == "vector_column":
        raise TableError(
            f"The table has no column {_listed(_DEFAULT_NAMES[argument])}. "
            f"Name one of {_listed(names)} in vector_column, or pass vector_column=False to embed the texts"
        )
    return found


def _vector_of(row: Row, columns: Sequence[str]) -> Any:
    return row[columns[0]] if len(columns) == 1 else [row[name] for name in columns]


def layout_of(names: Sequence[str], first_rows: Sequence[Row], arguments: TableColumns) -> TableLayout:
    id, vector, text, expiry = (_columns_of(argument, names, arguments) for argument in _DEFAULT_NAMES)
    if not vector and not text:
        raise TableError(f"The table has neither a vector nor a text. Name one of {_listed(names)} in text_column")
    # The most common length, so that one wrong row does not give a new collection its dimension.
    cells = (_vector_of(row, vector) for row in first_rows)
    lengths = Counter(len(cell) for cell in cells if isinstance(cell, list) and cell)
    used = {*id, *vector, *text, *expiry}
    payload = [name for name in names if name not in used]
    nested = (name for name in payload if name.lower() in ("payload", "metadata"))
    return TableLayout(
        id_column=next(iter(id), None),
        vector_columns=vector,
        dimension=lengths.most_common(1)[0][0] if lengths else None,
        text_column=next(iter(text), None),
        expiry_column=next(iter(expiry), None),
        payload_columns=payload,
        merged_column=next((name for name in nested if any(isinstance(row[name], dict) for row in first_rows)), None),
    )


class Points:
    def __init__(self, layout: TableLayout, notify: Callable[[str], None]) -> None:
        self._layout, self._notify = layout, notify
        self._rows_by_id: dict[str, int] = {}
        self._members = {name: name for name in layout.payload_columns if name != layout.merged_column}
        if layout.text_column is not None and _CONTENT in self._members:
            while self._members[_CONTENT] in layout.payload_columns:
                self._members[_CONTENT] = f"source_{self._members[_CONTENT]}"
            notify(f"column {_CONTENT!r} is stored as {self._members[_CONTENT]!r}, because the text takes its name")

    def of(self, lines: Iterable[str]) -> Iterator[Point | ValueError]:
        """One item for each row: an error stands for a row that cannot be written."""
        for index, line in enumerate(lines):
            try:
                yield self._point(index, line, json.loads(line))
            except ValueError as error:
                yield error

    def _point(self, index: int, line: str, row: Row) -> Point:
        layout = self._layout
        text = None if layout.text_column is None else row[layout.text_column]
        if not isinstance(text, str | None):
            raise ValueError(f"The text in {layout.text_column!r} is not a string: {str(text)[:40]}")
        payload, expires_at = self._payload(row), self._expiry(row)
        if not layout.vector_columns:
            if not text:
                raise ValueError(f"The row has no text in {layout.text_column!r}")
            return Point(self._id(index, line, row), None, payload, expires_at=expires_at, text=text)
        vector = self._vector(row)
        if text is not None:
            payload[_CONTENT] = text
        return Point(self._id(index, line, row), vector, payload, expires_at=expires_at)

    def _vector(self, row: Row) -> list[float]:
        columns, dimension = self._layout.vector_columns, self._layout.dimension
        vector = _vector_of(row, columns)
        if not isinstance(vector, list):
            raise ValueError(f"The vector in {columns[0]!r} is not a list: {json.dumps(vector)[:40]}")
        if None in vector:
            raise ValueError(f"The vector in {columns[0]!r} has null, NaN or infinity at index {vector.index(None)}")
        if dimension and len(vector) != dimension:
            raise ValueError(f"The vector has {len(vector)} dimensions; the table's have {dimension}")
        return vector

    def _id(self, index: int, line: str, row: Row) -> str | int:
        column = self._layout.id_column
        if column is None:
            # The same table gets the same ids again, another table gets others, and equal rows stay apart.
            return str(uuid.uuid5(_ID_NAMESPACE, f"{index} {line}"))
        value = row[column]
        if isinstance(value, float) and value.is_integer() and abs(value) < 2**53:
            value = int(value)
        if isinstance(value, bool) or not isinstance(value, str | int):
            raise ValueError(f"The id in {column!r} is neither a string nor an integer: {json.dumps(value)[:40]}")
        first = self._rows_by_id.setdefault(str(value), index)
        if first != index:
            raise ValueError(f"Row {first} has the id {value!r} too. Pass another id_column, or False to generate ids")
        return str(value) if isinstance(value, int) and value < 0 else value

    def _payload(self, row: Row) -> dict[str, Any]:
        payload = {member: row[name] for name, member in self._members.items()}
        column = self._layout.merged_column
        if column is None or row[column] is None:
            return payload
        if not isinstance(row[column], dict):
            return payload | {column: row[column]}
        for name, value in row[column].items():
            if name in payload or name == column or (name == _CONTENT and self._layout.text_column is not None):
                self._notify(f"member {name!r} of column {column!r} stays inside {column!r}, because its name is taken")
                payload.setdefault(column, {})[name] = value
            else:
                payload[name] = value
        return payload

    def _expiry(self, row: Row) -> int | None:
        column = self._layout.expiry_column
        value = None if column is None else row[column]
        if value is None:
            return None
        remedy = "Pass expiry_column=False to keep it in the payload"
        milliseconds = _milliseconds(value)
        if milliseconds is None:
            raise ValueError(f"{column!r} is neither Unix milliseconds nor a time with a zone: {value!r:.40}. {remedy}")
        if milliseconds <= time.time() * 1000:
            unit = "" if isinstance(value, str) else ", as Unix milliseconds"
            raise ValueError(f"{column!r} is in the past{unit}: {value}. {remedy}")
        return milliseconds


def _milliseconds(value: object) -> int | None:
    if isinstance(value, int | float) and not isinstance(value, bool):
        return int(value)
    try:
        return (datetime.fromisoformat(str(value)) - _EPOCH) // timedelta(milliseconds=1)
    except ValueError, TypeError:  # The latter for a time without a zone.
        return None
