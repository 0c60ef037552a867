"""A small gRPC client on a plain socket. It can send any frame, survives a fork, and costs a benchmark little."""

import importlib
import socket
import struct
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Self
from urllib.parse import unquote

import python_clients

python_clients.qdrant_client()
hpack = importlib.import_module("hpack")

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE, CONTINUATION = 0, 1, 3, 4, 6, 7, 8, 9
END_STREAM, ACK, END_HEADERS = 1, 1, 4
FRAME_BYTES, FIRST_WINDOW, WIDE_WINDOW = 16384, 65535, 1 << 30


def framed(message: bytes, compressed: bool = False) -> bytes:
    return struct.pack(">?I", compressed, len(message)) + message


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


@dataclass
class Reply:
    metadata: dict[str, str] = field(default_factory=dict)
    data: bytes = b""
    ended: bool = False
    reset: int | None = None
    window: int = FIRST_WINDOW  # what may still be sent on its stream

    @property
    def status(self) -> int:
        return int(self.metadata["grpc-status"])

    @property
    def error(self) -> str:
        return unquote(self.metadata.get("grpc-message", ""))

    @property
    def code(self) -> str | None:
        return self.metadata.get("waggle-error-code")

    @property
    def message(self) -> bytes:
        assert self.data == framed(self.data[5:]), self
        return self.data[5:]


class Connection:
    """Without `read_metadata`, a reply's only sign of success is that it has data."""

    def __init__(
        self,
        port: int,
        metadata: Mapping[str, str] | None = None,
        window: int = WIDE_WINDOW,
        read_metadata: bool = True,
        connected: socket.socket | None = None,
    ) -> None:
        self.socket = connected or socket.create_connection(("127.0.0.1", port), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.headers = {
            ":method": "POST",
            ":scheme": "http",
            ":path": "",
            ":authority": f"127.0.0.1:{port}",
            "content-type": "application/grpc",
            "te": "trailers",
            **(metadata or {}),
        }
        self.encoder, self.decoder = hpack.Encoder(), hpack.Decoder() if read_metadata else None
        self.replies: dict[int, Reply] = {}
        self.next_stream, self.window, self.received = 1, FIRST_WINDOW, 0
        self.goaway: int | None = None
        self.output = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, struct.pack(">HI", 4, window))
        self.output += frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WIDE_WINDOW))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.input.close()
        self.socket.close()

    def open(self, path: str, headers: Mapping[str, str] | None = None) -> int:
        stream, self.next_stream = self.next_stream, self.next_stream + 2
        self.replies[stream] = Reply()
        block = self.encoder.encode(list({**self.headers, ":path": path, **(headers or {})}.items()), huffman=False)
        for at in range(0, len(block), FRAME_BYTES):
            flags = END_HEADERS if at + FRAME_BYTES >= len(block) else 0
            self.output += frame(CONTINUATION if at else HEADERS, flags, stream, block[at : at + FRAME_BYTES])
        return stream

    def send(self, stream: int, data: bytes, end: bool = True) -> int:
        """Obeys flow control, and stops when the call has been answered. Returns the number of bytes sent."""
        reply, sent = self.replies[stream], 0
        while not reply.ended:
            size = min(len(data) - sent, FRAME_BYTES, reply.window, self.window)
            last = sent + size == len(data)
            if size == 0 and not last:
                self.read_frame()
                continue
            self.output += frame(DATA, END_STREAM if last and end else 0, stream, data[sent : sent + size])
            sent, reply.window, self.window = sent + size, reply.window - size, self.window - size
            if last:
                break
        return sent

    def reply(self, stream: int) -> Reply:
        while not self.replies[stream].ended:
            self.read_frame()
        return self.replies.pop(stream)

    def call(self, path: str, message: bytes, headers: Mapping[str, str] | None = None) -> Reply:
        stream = self.open(path, headers)
        self.send(stream, framed(message))
        return self.reply(stream)

    def ping(self) -> None:
        """Returns when the server has read all that was sent."""
        self.output += frame(PING, 0, 0, bytes(8))
        while self.read_frame() != PING:
            pass

    def flush(self) -> None:
        if self.output:
            output, self.output = self.output, b""
            self.socket.sendall(output)

    def read_frame(self) -> int:
        """Returns its type. EOFError at the end of the connection."""
        self.flush()
        head = self.input.read(9)
        if len(head) < 9:
            raise EOFError
        size_and_kind, flags, stream = struct.unpack(">IBI", head)
        kind, payload = int(size_and_kind & 255), self.input.read(size_and_kind >> 8)
        reply = self.replies.get(stream) or Reply()
        if kind == DATA:
            reply.data += payload
            self.received += len(payload)
            if self.received > WIDE_WINDOW // 2:
                self.output += frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", self.received))
                self.received = 0
        elif kind == HEADERS and self.decoder:
            reply.metadata.update(self.decoder.decode(payload))
        elif kind == RST_STREAM:
            reply.reset, reply.ended = int.from_bytes(payload), True
        elif kind == WINDOW_UPDATE and stream:
            reply.window += int.from_bytes(payload)
        elif kind == WINDOW_UPDATE:
            self.window += int.from_bytes(payload)
        elif kind == SETTINGS and not flags & ACK:
            self.output += frame(SETTINGS, ACK, 0)
        elif kind == GOAWAY:
            self.goaway = int.from_bytes(payload[4:8])
        reply.ended |= kind in (DATA, HEADERS) and bool(flags & END_STREAM)
        return kind
