"""Decides from a table's names and first rows which columns hold ids, vectors and texts. Refuses to guess."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal, TypeAlias

from .errors import TableError
from .models import TableColumns, TableLayout

Row: TypeAlias = Mapping[str, Any]

_ID_NAMES = {"id", "_id"}
_TEXT_NAMES = {"text", "content", "page_content", "document", "body", "passage", "sentence"}
_VECTOR_WORDS = {"vector", "vectors", "vec", "embedding", "embeddings", "emb"}
# These name a vector only if they hold lists of numbers, and no other column does so by its name.
_VAGUE_VECTOR_NAMES = {"values", "data"}
_COMPONENT_PREFIXES = {"", "v", "dim"}
_NUMBER_TYPES = {int, float}
_NUMBER = re.compile(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?", re.ASCII)
_JSON_TYPES = {str: "string", bool: "boolean", int: "integer", float: "number", list: "array", dict: "object"}
_NAMES_SHOWN_MAX = 20
# Shorter lists of integers are more often labels or positions than quantized vectors.
_INTEGER_VECTOR_LENGTH_MIN = 16


def _listed(names: Iterable[str]) -> str:
    quoted = [repr(name) for name in names]
    more = f" and {len(quoted) - _NAMES_SHOWN_MAX} more" if len(quoted) > _NAMES_SHOWN_MAX else ""
    return ", ".join(quoted[:_NAMES_SHOWN_MAX]) + more


def _numbers(cell: object) -> list[Any] | None:
    """The cell as a list of numbers and nulls. A string can have a list as JSON, NumPy or PostgreSQL print it."""
    if isinstance(cell, str):
        text = cell.strip()
        if text[:1] + text[-1:] not in ("[]", "()", "{}"):
            return None
        words = re.split(r"\s*,\s*|\s+", re.sub(r"np\.float\d+\(([^()]*)\)", r"\1", text[1:-1].strip()))
        cell = [word if not _NUMBER.fullmatch(word) else float(word) for word in words]
        cell = [None if word in ("nan", "NaN", "null") else word for word in cell]
    return cell if isinstance(cell, list) and cell and set(map(type, cell)) <= {*_NUMBER_TYPES, type(None)} else None


def vector_of(row: Row, columns: Sequence[str]) -> list[float]:
    """Raises ValueError with the reason if the row has no usable vector."""
    cell = row[columns[0]] if len(columns) == 1 else [row[name] for name in columns]
    where = repr(columns[0]) if len(columns) == 1 else f"{columns[0]!r} to {columns[-1]!r}"
    if cell in (None, "", []):
        raise ValueError(f"The row has no vector in {where}")
    numbers = _numbers(cell)
    if numbers is None and isinstance(cell, str) and "..." in cell:
        raise ValueError(f"The vector in {where} was cut short with '...' when it was printed")
    if numbers is None:
        raise ValueError(f"The vector in {where} is not a list of numbers: {str(cell)[:40]}")
    if None in numbers:
        raise ValueError(f"The vector in {where} has null, NaN or infinity at index {numbers.index(None)}")
    return numbers


def looks_like_vector(cell: object) -> bool:
    """Also true for what would not do as one, such as a matrix, or a list that NumPy has cut short."""
    if isinstance(cell, list) and cell and isinstance(cell[0], list):
        return looks_like_vector(cell[0])
    numbers = _numbers(cell.replace("...", "0") if isinstance(cell, str) else cell) or []
    has_fractions = any(isinstance(number, float) and not number.is_integer() for number in numbers)
    return len(numbers) >= (2 if has_fractions else _INTEGER_VECTOR_LENGTH_MIN)


def _says_vector(name: str) -> bool:
    return any(word.lower() in _VECTOR_WORDS for word in re.findall(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])", name))


class _Sample:
    def __init__(self, names: Sequence[str], given_names: Sequence[str], rows: Sequence[Row]) -> None:
        self.names, self.rows = names, rows
        self.given = {name: given.strip() for name, given in zip(names, given_names, strict=True)}
        self.values = {name: [row[name] for row in rows if row[name] is not None] for name in names}
        self.types = {name: set(map(type, values)) for name, values in self.values.items()}

    def called(self, known: Iterable[str]) -> list[str]:
        return [name for name in self.names if self.given[name].lower() in known]

    def check(self, argument: str, names: Iterable[str]) -> None:
        if missing := [name for name in names if name not in self.given]:
            raise TableError(f"{argument}: the table has no column {_listed(missing)}; it has {_listed(self.names)}")

    def one(self, argument: str, given: str | Literal[False] | None, candidates: Sequence[str]) -> str | None:
        if given is False:
            return None
        if given is not None:
            self.check(argument, [given])
            return given
        if len(candidates) > 1:
            raise TableError(
                f"Columns {_listed(candidates)} could each be the {argument.removesuffix('_column')}. "
                f"Choose one, as with {argument}={candidates[0]!r}; the others stay in the payload"
            )
        return candidates[0] if candidates else None

    def numbered(self, free: Sequence[str]) -> dict[str, list[tuple[int, str]]]:
        """Columns of numbers whose names differ only by a final number, by their prefix and in the order of that."""
        groups = defaultdict(list)
        for name in free:
            if match := re.fullmatch(r"(.*?)[-_. \[]?([0-9]{1,6})\]?", self.given[name]):
                groups[match[1].lower()].append((int(match[2]), name))
        return {
            prefix: sorted(group)
            for prefix, group in groups.items()
            if len(group) > 1 and any(self.types[name] & _NUMBER_TYPES for _, name in group)
        }


def _argument(columns: Sequence[str]) -> str:
    return (
        f"vector_column={columns[0]!r}" if len(columns) == 1 else f"vector_column=[{columns[0]!r}, …, {columns[-1]!r}]"
    )


def _recognised_vector(sample: _Sample, free: Sequence[str]) -> list[str]:
    """No columns only if nothing in the table looks like a vector."""
    lists = [name for name in free if any(map(_numbers, sample.values[name]))]
    named = [[name] for name in free if sample.given[name].lower() in _VECTOR_WORDS]
    named += [[name] for name in lists if _says_vector(name) and [name] not in named]
    suspects = [[name] for name in free if any(map(looks_like_vector, sample.values[name]))]
    suspects += [[name] for name in free if _says_vector(name) and sample.types[name] <= {list}]
    for prefix, group in sample.numbered(free).items():
        first, columns = group[0][0], [name for _, name in group]
        if first <= 1 and (prefix in _COMPONENT_PREFIXES or _says_vector(prefix)):
            if [number for number, _ in group] != list(range(first, first + len(group))):
                raise TableError(
                    f"Columns {_listed(columns)} look like a vector, but a number is missing or repeated. "
                    "List the vector's columns in vector_column"
                )
            named.append(columns)
        elif first <= 1 and len(group) > 2 and any(float in sample.types[name] for name in columns):
            suspects.append(columns)
    named = named or [[name] for name in lists if sample.given[name].lower() in _VAGUE_VECTOR_NAMES]
    if len(named) > 1:
        choices = " or ".join(map(_argument, named))
        raise TableError(f"The table has several vectors. Choose {choices}; the others stay in the payload")
    if suspects and not named:
        choices = " or ".join(dict.fromkeys(map(_argument, suspects)))
        raise TableError(
            f"Column {suspects[0][0]!r} looks like a vector, but its name does not say so. "
            f"Pass {choices}, or vector_column=False to embed the texts"
        )
    return named[0] if named else []


def _dimension(sample: _Sample, columns: Sequence[str]) -> int | None:
    """The most common length, so that one wrong row does not give a new collection its dimension."""
    lengths, reason = Counter[int](), None
    for row in sample.rows:
        try:
            lengths[len(vector_of(row, columns))] += 1
        except ValueError as error:
            if any(row[name] is not None for name in columns):
                reason = reason or str(error)
    if reason and not lengths:
        raise TableError(f"{reason}. Name another column in vector_column, or pass vector_column=False")
    return lengths.most_common(1)[0][0] if lengths else None


def _json_type(types: set[type]) -> str:
    return " or ".join(sorted(_JSON_TYPES[kind] for kind in (types - {int} if float in types else types))) or "null"


def understand(
    names: Sequence[str], given_names: Sequence[str], rows: Sequence[Row], columns: TableColumns
) -> TableLayout:
    sample = _Sample(names, given_names, rows)
    # A column that an argument names is not recognised as something else.
    named = [value for value in columns.values() if isinstance(value, str)]
    given_vector = columns.get("vector_column")
    if given_vector is not None and given_vector is not False:
        vector = [given_vector] if isinstance(given_vector, str) else [str(name) for name in given_vector]
        sample.check("vector_column", vector)
        named += vector
    else:
        vector = []

    def unnamed(candidates: Iterable[str]) -> list[str]:
        return [name for name in candidates if name not in named]

    id_column = sample.one("id_column", columns.get("id_column"), unnamed(sample.called(_ID_NAMES)))
    texts = [name for name in unnamed(sample.called(_TEXT_NAMES)) if str in (sample.types[name] or {str})]
    text = sample.one("text_column", columns.get("text_column"), texts)
    expiry = sample.one("expiry_column", columns.get("expiry_column"), unnamed(sample.called({"expires_at"})))
    if given_vector is None:
        vector = _recognised_vector(sample, [name for name in names if name not in (id_column, text, expiry)])
    if not vector and text is None:
        raise TableError(
            f"The table has neither a vector nor a text. Name one of {_listed(names)} in vector_column or text_column"
        )
    used = {id_column, text, expiry, *vector}
    payload = {name: _json_type(sample.types[name]) for name in names if name not in used}
    nested = [name for name in sample.called({"payload", "metadata"}) if payload.get(name) == "object"]
    return TableLayout(
        id_column=id_column,
        vector_columns=vector,
        dimension=_dimension(sample, vector) if vector else None,
        text_column=text,
        expiry_column=expiry,
        payload_columns=payload,
        merged_column=nested[0] if nested else None,
    )
