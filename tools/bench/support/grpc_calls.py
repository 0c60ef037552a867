"""gRPC for benchmarks: the client and the example requests are those of the tests."""

import contextlib
import sys
import threading
from collections.abc import Mapping
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests" / "support"))

from grpc_examples import METHODS, example, serialized
from grpc_wire import Connection

__all__ = ["METHODS", "Client", "Connection", "example", "serialized"]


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
