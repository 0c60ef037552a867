"""The floods of gRPC: one for each method whose route has one. The client and the requests are those of the tests."""

import contextlib
import sys
import threading
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests" / "support"))

import grpc_examples  # noqa: E402
import grpc_wire  # noqa: E402
from support import floods  # noqa: E402
from support.floods import Flood, Request  # noqa: E402

METHOD = "GRPC"  # of a request whose body is a message, with one character for each byte


def request(path: str, size: int) -> Request:
    return Request(METHOD, path, grpc_examples.example(path, "docs", size, floods.vector).decode("latin-1"))


def beside(others: Iterable[Flood]) -> Iterator[Flood]:
    by_name = {flood.name: flood for flood in others}
    for path, method in grpc_examples.METHODS.items():
        if route := by_name.get(f"{method.verb} {method.route}"):
            yield Flood(f"grpc {path}", route.function, route.writes, partial(request, path))


class Client(threading.local):
    """Each thread has a connection of its own."""

    def __init__(self, port: int, metadata: Mapping[str, str]) -> None:
        self.port, self.metadata = port, {name.lower(): value for name, value in metadata.items()}
        self.connection: grpc_wire.Connection | None = None

    def send(self, call: Request) -> int:
        """200 if it was served, and 599 otherwise."""
        with contextlib.suppress(OSError, EOFError):
            self.connection = self.connection or grpc_wire.Connection(self.port, self.metadata, read_metadata=False)
            return 200 if self.connection.call(call.target, call.body.encode("latin-1")).data else 599
        self.connection = None
        return 599
