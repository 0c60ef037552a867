"""gRPC for benchmarks: the client and the example requests are those of the tests."""

import contextlib
import sys
import threading
from collections.abc import Callable, Mapping
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests" / "support"))

from grpc_examples import METHODS, example, serialized
from grpc_wire import DATA, END_HEADERS, END_STREAM, HEADERS, Connection, frame, framed

__all__ = ["METHODS", "Client", "Connection", "example", "repeater", "serialized"]


def repeater(channel: Connection, path: str) -> Callable[[bytes], bytes]:
    """Sends small messages to the channel's only method, and encodes the headers once. A server that waits longer for
    its client has colder caches, and takes more CPU time."""
    channel.call(path, b"")  # puts the headers into HPACK's table
    block = channel.encoder.encode(list({**channel.headers, ":path": path}.items()))

    def call(message: bytes) -> bytes:
        stream, channel.next_stream = channel.next_stream, channel.next_stream + 2
        head = frame(HEADERS, END_HEADERS, stream, block)
        channel.socket.sendall(head + frame(DATA, END_STREAM, stream, framed(message)))
        data = b""
        while True:
            head = channel.input.read(9)
            payload = channel.input.read(int.from_bytes(head[:3]))
            if head[3] == DATA:
                data += payload
            elif head[3] == HEADERS and head[4] & END_STREAM:
                if not data:
                    raise SystemExit(f"{path} was refused")
                return data[5:]

    return call


class Client(threading.local):
    """Each thread has a connection of its own."""

    def __init__(self, port: int, metadata: Mapping[str, str]) -> None:
        self.port, self.metadata = port, {name.lower(): value for name, value in metadata.items()}
        self.connection: Connection | None = None

    def is_served(self, path: str, message: bytes) -> bool:
        with contextlib.suppress(OSError, EOFError):
            self.connection = self.connection or Connection(self.port, self.metadata, read_metadata=False)
            return bool(self.connection.call(path, message).data)
        self.connection = None
        return False
