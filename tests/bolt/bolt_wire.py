"""A Bolt client that sends whatever a test gives it. Values are those of JSON, without floats."""

import socket
import struct

from bolt_nodes import bolt_port

MAGIC = bytes.fromhex("6060b017")
HELLO, GOODBYE, RESET, RUN, BEGIN, COMMIT, PULL, LOGON = 0x01, 0x02, 0x0F, 0x10, 0x11, 0x12, 0x3F, 0x6A
SUCCESS, RECORD, IGNORED, FAILURE = 0x70, 0x71, 0x7E, 0x7F


def pack(value):
    """Always in the widest form. `bytes` are packed already."""
    if isinstance(value, bytes):
        return value
    if isinstance(value, int):
        return struct.pack(">Bq", 0xCB, value)
    if isinstance(value, str):
        return struct.pack(">BI", 0xD2, len(value.encode())) + value.encode()
    if isinstance(value, list):
        return struct.pack(">BI", 0xD6, len(value)) + b"".join(map(pack, value))
    return struct.pack(">BI", 0xDA, len(value)) + b"".join(pack(key) + pack(item) for key, item in value.items())


def unpack(data, at):
    """The value, and where the next begins."""
    marker, at = data[at], at + 1
    if marker < 0x80 or marker >= 0xF0:
        return marker - (256 if marker >= 0xF0 else 0), at
    if marker in (0xC0, 0xC2, 0xC3):
        return None if marker == 0xC0 else marker == 0xC3, at
    if marker < 0xB0:
        kind, size = marker & 0xF0, marker & 0x0F
    else:
        family, end = marker & 0xFC, at + (1 << (marker & 3))
        size, at = int.from_bytes(data[at:end], "big", signed=family == 0xC8), end
        if family == 0xC8:
            return size, at
        kind = {0xD0: 0x80, 0xD4: 0x90, 0xD8: 0xA0}[family]
    if kind == 0x80:
        return data[at : at + size].decode(), at + size
    items = []
    for _ in range(size * (2 if kind == 0xA0 else 1)):
        item, at = unpack(data, at)
        items.append(item)
    return dict(zip(items[::2], items[1::2], strict=True)) if kind == 0xA0 else items, at


def message(tag, *fields):
    content = bytes([0xB0 + len(fields), tag]) + b"".join(map(pack, fields))
    chunks = (content[at : at + 65535] for at in range(0, len(content), 65535))
    return b"".join(struct.pack(">H", len(chunk)) + chunk for chunk in chunks) + b"\0\0"


def statement(text, **parameters):
    return message(RUN, text, parameters, {}) + message(PULL, {"n": -1})


class Wire:
    def __init__(self, node, connected=None):
        self.socket = connected or socket.create_connection(("127.0.0.1", bolt_port(node)), 120)
        self.file = self.socket.makefile("rb")
        self.send = self.socket.sendall

    def handshake(self, minor=4):
        self.send(MAGIC + bytes([0, 0, minor, 5]) + bytes(12))
        assert self.file.read(4) == bytes([0, 0, minor, 5])
        return self

    def log_on(self, key=""):
        self.handshake().send(message(HELLO, {}) + message(LOGON, {"scheme": "bearer", "credentials": key}))
        assert self.tags(2) == [SUCCESS, SUCCESS]
        return self

    def reply(self):
        """Its tag, and its field or None."""
        content = b""
        while size := struct.unpack(">H", self.file.read(2))[0]:
            content += self.file.read(size)
        return content[1], unpack(content, 2)[0] if content[2:] else None

    def tags(self, count):
        return [self.reply()[0] for _ in range(count)]

    def failure(self):
        tag, metadata = self.reply()
        assert tag == FAILURE, metadata
        return metadata

    def is_closed(self):
        """Waits for the next byte, or the end."""
        try:
            return self.file.read(1) == b""
        except ConnectionResetError:
            return True

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.file.close()
        self.socket.close()
