"""Reads the notation in which the driver and the openCypher TCK write values."""

import re
from dataclasses import dataclass

TOKEN = re.compile(
    r"""\s*('(?:[^'\\]|\\.)*'|(?:`[^`]*`)+|-?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|-?Inf\w*|\w+|<-|->|\S)""", re.DOTALL
)
ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "b": "\b", "f": "\f"}
WORDS = {"null": None, "true": True, "false": False}


@dataclass
class Node:
    labels: frozenset
    properties: dict


@dataclass
class Relationship:
    type: str
    properties: dict


@dataclass
class Path:
    # Nodes, and between them pairs of a relationship and whether it points forward.
    elements: list


@dataclass
class Point:
    srid: int
    coordinates: list


class _Reader:
    def __init__(self, text):
        self.tokens = TOKEN.findall(text)[::-1]

    def accept(self, token):
        return bool(self.tokens) and self.tokens[-1] == token and bool(self.tokens.pop())

    def expect(self, token):
        if not self.accept(token):
            raise ValueError(f"expected {token} before {self.tokens[-1:]}")

    def name(self):
        token = self.tokens.pop()
        return token[1:-1].replace("``", "`") if token[0] == "`" else token

    def items(self, closing, read):
        found = []
        while not self.accept(closing):
            if found:
                self.expect(",")
            found.append(read())
        return found

    def entry(self):
        key = self.name()
        self.expect(":")
        return key, self.value()

    def contents(self, closing):
        labels = []
        while self.accept(":"):
            labels.append(self.name())
        properties = dict(self.items("}", self.entry)) if self.accept("{") else {}
        self.expect(closing)
        return labels, properties

    def path(self):
        elements = [self.value()]
        while not self.accept(">"):
            self.tokens.pop()
            relationship = self.value()
            elements += [(relationship, self.tokens.pop() == "->"), self.value()]
        return Path(elements)

    def value(self):
        token = self.tokens.pop()
        if token == "(":
            labels, properties = self.contents(")")
            return Node(frozenset(labels), properties)
        if token == "[" and self.tokens[-1] == ":":
            (name,), properties = self.contents("]")
            return Relationship(name, properties)
        if token == "[":
            return self.items("]", self.value)
        if token == "{":
            return dict(self.items("}", self.entry))
        if token == "point":
            self.expect("(")
            members = self.value()
            self.expect(")")
            return Point(members["srid"], [members[axis] for axis in "xyz" if axis in members])
        return self.path() if token == "<" else _scalar(token)


def _scalar(token):
    if token[0] == "'":
        return re.sub(r"\\(.)", lambda escape: ESCAPES.get(escape[1], escape[1]), token[1:-1], flags=re.DOTALL)
    if token in WORDS:
        return WORDS[token]
    return int(token) if re.fullmatch(r"-?\d+", token) else float(token)


def parse(text):
    reader = _Reader(text)
    value = reader.value()
    if reader.tokens:
        raise ValueError(f"{text!r} goes on after a value")
    return value


def canonical(value, unordered_lists=False):
    """A text that is equal for equal values. Unlike in Python, 1, 1.0 and True differ, and NaN equals itself."""

    def text(part):
        match part:
            case list():
                return "[" + ", ".join((sorted if unordered_lists else list)(map(text, part))) + "]"
            case dict():
                return "{" + ", ".join(f"{key!r}: {text(part[key])}" for key in sorted(part)) + "}"
            case Node():
                return f"({sorted(part.labels)} {text(part.properties)})"
            case Relationship():
                return f"[:{part.type!r} {text(part.properties)}]"
            case Path():
                return "<" + " ".join(map(text, part.elements)) + ">"
            case (relationship, forward):
                return text(relationship) + ("->" if forward else "<-")
            case float() if part == 0:
                return "0.0"
        return repr(part)

    return text(value)
