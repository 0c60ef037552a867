"""Turns the rows of a table into points or texts, as its layout says."""

import json
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from .errors import TableError
from .models import Point, TableLayout, Text
from .table_layout import Row, looks_like_vector, vector_of

# The node searches this member of a payload by words.
_CONTENT = "content"
# Changing it would make a table that is written again add points instead of replacing them.
_ID_NAMESPACE = uuid.UUID("0e472f7b-e170-49cf-934b-c25d5c688118")
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class Points:
    """With `expects_no_vector`, a vector that appears after the sample ends the call, since texts are embedded."""

    def __init__(self, layout: TableLayout, expects_no_vector: bool, notify: Callable[[str], None]) -> None:
        self._layout, self._notify = layout, notify
        self._dimension = layout.dimension
        self._rows_by_id: dict[str, int] = {}
        self._unseen = [name for name, kind in layout.payload_columns.items() if expects_no_vector and kind == "null"]
        self._members = {name: name for name in layout.payload_columns if name != layout.merged_column}
        if layout.text_column is not None and _CONTENT in self._members:
            while self._members[_CONTENT] in layout.payload_columns:
                self._members[_CONTENT] = f"source_{self._members[_CONTENT]}"
            notify(f"column {_CONTENT!r} is stored as {self._members[_CONTENT]!r}, because the text takes its name")

    def of(self, lines: Iterable[str]) -> Iterator[Point | Text | ValueError]:
        """One item for each row: an error stands for a row that cannot be written."""
        for index, line in enumerate(lines):
            row = json.loads(line)
            for name in self._unseen:
                if looks_like_vector(row[name]):
                    raise TableError(
                        f"Column {name!r} looks like a vector in row {index}, though it was empty in the first rows. "
                        f"Pass vector_column={name!r}, or vector_column=False to embed the texts"
                    )
            try:
                yield self._item(index, line, row)
            except ValueError as error:
                yield error

    def _item(self, index: int, line: str, row: Row) -> Point | Text:
        layout = self._layout
        text = None if layout.text_column is None else row[layout.text_column]
        if not isinstance(text, str | None):
            raise ValueError(f"The text in {layout.text_column!r} is not a string: {str(text)[:40]}")
        payload, expires_at = self._payload(row), self._expiry(row)
        if not layout.vector_columns:
            if not text:
                raise ValueError(f"The row has no text in {layout.text_column!r}")
            return Text(self._id(index, line, row), text, payload, expires_at)
        vector = vector_of(row, layout.vector_columns)
        self._dimension = self._dimension or len(vector)
        if len(vector) != self._dimension:
            raise ValueError(f"The vector has {len(vector)} dimensions; the table's have {self._dimension}")
        if text is not None:
            payload[_CONTENT] = text
        return Point(self._id(index, line, row), vector, payload, expires_at=expires_at)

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
    except (ValueError, TypeError):  # The latter for a time without a zone.
        return None
