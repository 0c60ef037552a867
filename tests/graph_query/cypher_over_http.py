"""The graph of a running node, with the interface and the values of the driver's."""

import contextlib
import datetime
import tempfile

from cypher_client import Cypher, RefusedError
from cypher_driver import CypherError
from cypher_literals import Node, Path, Point, Relationship
from node import Node as Process
from packstream_values import Structure

NANOSECONDS = 10**9
DAYS_IN_400_YEARS = 146_097
PHASES = {"compile": "compile time", "runtime": "runtime"}


class UnsupportedError(Exception):
    pass


def date_text(days):
    cycles, days = divmod(days, DAYS_IN_400_YEARS)  # Python's own dates end with the year 9999
    date = datetime.date(1970, 1, 1) + datetime.timedelta(days)
    year = date.year + 400 * cycles
    return (f"{year:04}" if 0 <= year <= 9999 else f"{year:+05}") + f"-{date.month:02}-{date.day:02}"


def time_text(nanoseconds):
    seconds, fraction = divmod(nanoseconds, NANOSECONDS)
    text = f"{seconds // 3600:02}:{seconds // 60 % 60:02}"
    if seconds % 60 or fraction:
        text += f":{seconds % 60:02}"
    return text + (f".{fraction:09}".removesuffix("000").removesuffix("000") if fraction else "")


def offset_text(seconds):
    return ("+" if seconds > 0 else "-") + time_text(abs(seconds) * NANOSECONDS) if seconds else "Z"


def date_time_text(seconds, nanoseconds):
    days, seconds = divmod(seconds, 86400)
    return f"{date_text(days)}T{time_text(seconds * NANOSECONDS + nanoseconds)}"


def duration_text(months, days, seconds, nanoseconds):
    def parts(signed, units):
        text, rest = "", abs(signed)
        for letter, size in units:
            count, rest = divmod(rest, size)
            if letter == "S" and rest:
                count = f"{count}.{rest:09}".rstrip("0")
            text += f"{'-' * (signed < 0)}{count}{letter}" if count else ""
        return text

    date = parts(months, [("Y", 12), ("M", 1)]) + parts(days, [("D", 1)])
    clock = [("H", 3600 * NANOSECONDS), ("M", 60 * NANOSECONDS), ("S", NANOSECONDS)]
    time = parts(seconds * NANOSECONDS + nanoseconds, clock)
    return f"P{date}T{time}" if time else f"P{date or 'T0S'}"


class NodeGraph:
    def __init__(self, client):
        self._cypher = Cypher(client)

    def reset(self):
        self._cypher.client.ok("DELETE", "/graph")

    def add_procedure(self, name, *_):
        raise UnsupportedError(f"a node cannot be given the procedure {name}")

    def run(self, query, parameters=None):
        try:
            answer = self._cypher.run(query, parameters)
        except RefusedError as refusal:
            if refusal.response.status not in (400, 404, 409):
                raise
            error = refusal.response.json()["details"]
            raise CypherError(error | {"phase": PHASES[error["phase"]]}) from None
        answer.rows = self._literal(answer.rows)
        return answer

    def rows(self, query):
        return self.run(query).rows

    def _literal(self, value):
        """Temporal values become strings, as the TCK writes them."""
        match value:
            case list():
                return [self._literal(item) for item in value]
            case dict():
                return {key: self._literal(item) for key, item in value.items()}
            case Structure("N", [_, labels, properties, _]):
                return Node(frozenset(labels), self._literal(properties))
            case Structure("R", [_, _, _, name, properties, _, _, _]) | Structure("r", [_, name, properties, _]):
                return Relationship(name, self._literal(properties))
            case Structure("P", fields):
                nodes, relationships, steps = self._literal(fields)
                elements = [nodes[0]]
                for signed, node in zip(steps[::2], steps[1::2], strict=True):
                    elements += [(relationships[abs(signed) - 1], signed > 0), nodes[node]]
                return Path(elements)
            case Structure("D", [days]):
                return date_text(days)
            case Structure("t", [nanoseconds]):
                return time_text(nanoseconds)
            case Structure("T", [nanoseconds, offset]):
                return time_text(nanoseconds) + offset_text(offset)
            case Structure("d", [seconds, nanoseconds]):
                return date_time_text(seconds, nanoseconds)
            case Structure("I", [seconds, nanoseconds, offset]):
                return date_time_text(seconds + offset, nanoseconds) + offset_text(offset)
            case Structure("i", [seconds, nanoseconds, zone]):
                # Bolt sends no offset with a zone, and Python's zone rules differ from ICU's before 1970.
                offset = self.run("RETURN $moment.offsetSeconds", {"moment": value}).rows[0][0]
                return f"{date_time_text(seconds + offset, nanoseconds)}{offset_text(offset)}[{zone}]"
            case Structure("E", fields):
                return duration_text(*fields)
            case Structure("X" | "Y", [srid, *coordinates]):
                return Point(srid, coordinates)
            case Structure():
                raise ValueError(f"Bolt 5 has no {value}")
        return value


@contextlib.contextmanager
def graph_of_a_new_node():
    settings = {"durability.fsync": "false", "server.threads": "1"}
    with tempfile.TemporaryDirectory() as directory, Process(directory, settings) as node:
        yield NodeGraph(node.start().client())
