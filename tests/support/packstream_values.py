"""PackStream, read and written by another program than the node."""

import struct
from dataclasses import dataclass

CONSTANTS = {0xC0: None, 0xC2: False, 0xC3: True}
NUMBERS = {0xC1: ">d", 0xC8: ">b", 0xC9: ">h", 0xCA: ">i", 0xCB: ">q"}
LENGTHS = (">B", ">H", ">I")
# The marker of a value with up to 15 items, and the first of the three that a length follows.
MARKERS = {str: (0x80, 0xD0), list: (0x90, 0xD4), dict: (0xA0, 0xD8)}
SHORT = {short: kind for kind, (short, _) in MARKERS.items()}
LONG = {first + n: (kind, form) for kind, (_, first) in MARKERS.items() for n, form in enumerate(LENGTHS)}
LONG |= {0xCC + n: (bytes, form) for n, form in enumerate(LENGTHS)}


@dataclass
class Structure:
    """The tag is Bolt's letter, such as N for a node."""

    tag: str
    fields: list


def _head(kind, length):
    short, first = MARKERS[kind]
    if length < 16:
        return bytes([short + length])
    n = (length >= 1 << 8) + (length >= 1 << 16)
    return bytes([first + n]) + struct.pack(LENGTHS[n], length)


def pack(value):
    match value:
        case None:
            return b"\xc0"
        case bool():
            return b"\xc3" if value else b"\xc2"
        case int():
            return struct.pack(">b", value) if -16 <= value < 128 else b"\xcb" + struct.pack(">q", value)
        case float():
            return b"\xc1" + struct.pack(">d", value)
        case str():
            encoded = value.encode()
            return _head(str, len(encoded)) + encoded
        case bytes():
            return struct.pack(">BI", 0xCE, len(value)) + value
        case list():
            return _head(list, len(value)) + b"".join(map(pack, value))
        case dict():
            return _head(dict, len(value)) + b"".join(pack(key) + pack(item) for key, item in value.items())
        case Structure():
            return bytes([0xB0 + len(value.fields), ord(value.tag)]) + b"".join(map(pack, value.fields))
    raise TypeError(f"PackStream has no {type(value)}")


class _Reader:
    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, count):
        self.at += count
        if self.at > len(self.data):
            raise ValueError("the data ends inside a value")
        return self.data[self.at - count : self.at]

    def number(self, form):
        return struct.unpack(form, self.take(struct.calcsize(form)))[0]

    def sized(self, kind, length):
        if kind is str:
            return self.take(length).decode()
        if kind is bytes:
            return self.take(length)
        if kind is list:
            return [self.value() for _ in range(length)]
        entries = {self.value(): self.value() for _ in range(length)}
        if len(entries) != length:
            raise ValueError("a map repeats a key")
        return entries

    def value(self):
        (marker,) = self.take(1)
        high, low = marker & 0xF0, marker & 0x0F
        if marker < 0x80 or high == 0xF0:
            return marker if marker < 0x80 else marker - 256
        if high in SHORT:
            return self.sized(SHORT[high], low)
        if high == 0xB0:
            return Structure(self.take(1).decode(), self.sized(list, low))
        if marker in CONSTANTS:
            return CONSTANTS[marker]
        if marker in NUMBERS:
            return self.number(NUMBERS[marker])
        kind, form = LONG[marker]
        return self.sized(kind, self.number(form))


def unpack_all(data):
    reader, values = _Reader(data), []
    while reader.at < len(data):
        values.append(reader.value())
    return values
