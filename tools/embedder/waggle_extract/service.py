"""The extractor as an HTTP service. Each connection gets a process, because `run_limited` allows no threads."""

import contextlib
import ctypes
import fcntl
import hmac
import json
import os
import select
import signal
import socket
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from http.server import BaseHTTPRequestHandler
from typing import BinaryIO, NoReturn

from .errors import ExtractError
from .formats import MEDIA_TYPES
from .isolation import Limits, run_limited

HEAD_SECONDS_MAX, TRANSFER_SECONDS_MAX = 5, 30
BLOCK_BYTES = 1 << 16
PR_SET_DUMPABLE, MFD_CLOEXEC = 4, 1
LIBC = ctypes.CDLL(None, use_errno=True)
STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)


@dataclass(frozen=True)
class Service:
    read: Callable[[str, str], bytes]  # The answer for a path and a claimed format.
    limits: Limits
    api_key: str | None
    workers: int


def _memory_file() -> int:
    """A Python that was built for an old glibc, such as conda-forge's, has no `os.memfd_create`."""
    descriptor: int = LIBC.memfd_create(b"upload", MFD_CLOEXEC)
    if descriptor < 0:
        raise OSError(ctypes.get_errno(), "memfd_create failed")
    return descriptor


class Exchange(BaseHTTPRequestHandler):
    """One request. SIGALRM ends the process if its client stalls."""

    protocol_version = "HTTP/1.1"

    def __init__(self, connection: socket.socket, service: Service) -> None:
        self.service = service
        signal.alarm(HEAD_SECONDS_MAX)
        super().__init__(connection, ("", 0), None)  # type: ignore[arg-type]

    def log_message(self, *_: object) -> None:
        """A request line is the client's text, and the node logs what fails."""

    def do_GET(self) -> None:
        if self.path == "/health":
            self._answer(200, b'{"status": "ok"}')
        else:
            self._refuse_route()

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not (length.isascii() and length.isdigit() and len(length) < 16):
            self._refuse(411, "Send the file as the body, with a Content-Length")
        elif not self._has_key():
            self._receive(int(length), None)
            self._refuse(401, "Send the extractor's API key as 'Authorization: Bearer KEY'")
        elif self.path != "/v1/extract":
            self._receive(int(length), None)
            self._refuse_route()
        else:
            signal.alarm(TRANSFER_SECONDS_MAX)
            try:
                answer = self._extract(int(length))
            except ExtractError as error:
                answer = json.dumps({"error": str(error), "reason": error.reason}).encode()
            self._answer(200, answer)

    def _has_key(self) -> bool:
        presented = self.headers.get("Authorization", "").encode(errors="replace")
        return not self.service.api_key or hmac.compare_digest(presented, f"Bearer {self.service.api_key}".encode())

    def _receive(self, length: int, file: BinaryIO | None) -> None:
        """A body that is refused is read too, or its client would see a reset instead of the answer."""
        while length:
            if not (block := self.rfile.read(min(length, BLOCK_BYTES))):
                raise ConnectionError
            length -= len(block)
            if file:
                file.write(block)

    def _extract(self, length: int) -> bytes:
        limits = self.service.limits
        if length > limits.memory_mb << 20:
            self._receive(length, None)
            message = f"The file is larger than {limits.memory_mb} MiB; split it, or raise --memory-mb"
            raise ExtractError("too_large", message)
        with open(_memory_file(), "wb") as file:
            self._receive(length, file)
            file.flush()
            signal.alarm(0)
            claimed = MEDIA_TYPES.get(self.headers.get_content_type(), "")
            self._end_with_client()
            return run_limited(partial(self._parse, f"/proc/self/fd/{file.fileno()}", claimed), limits)

    def _parse(self, path: str, claimed: str) -> bytes:
        os.close(self.connection.fileno())  # This is the parser's process, which needs no connection.
        return self.service.read(path, claimed)

    def _end_with_client(self) -> None:
        """SIGIO ends this process and its parser when the client hangs up, so abandoned work holds no worker."""
        fcntl.fcntl(self.connection, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(self.connection, fcntl.F_SETFL, os.O_ASYNC)
        if select.select([self.connection], [], [], 0)[0]:
            raise ConnectionError

    def _refuse_route(self) -> None:
        self._refuse(404, "The routes are POST /v1/extract and GET /health")

    def _refuse(self, status: int, message: str) -> None:
        self._answer(status, json.dumps({"error": message}).encode())

    def _answer(self, status: int, body: bytes) -> None:
        fcntl.fcntl(self.connection, fcntl.F_SETFL, 0)
        signal.alarm(TRANSFER_SECONDS_MAX)
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)


def _be_worker(connection: socket.socket, service: Service) -> NoReturn:
    try:
        os.setpgid(0, 0)
        for number in (*STOP_SIGNALS, signal.SIGALRM, signal.SIGIO):
            signal.signal(number, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        Exchange(connection, service)
    except ConnectionError:
        pass
    except Exception as error:  # Its message might quote a file.
        print(f"waggle-extract: a request failed: {type(error).__name__}", file=sys.stderr, flush=True)
    finally:
        os._exit(0)


def _reap(workers: set[int], workers_max: int) -> None:
    """Returns when another worker may start."""
    while workers and (ended := os.waitpid(-1, os.WNOHANG if len(workers) < workers_max else 0)[0]):
        workers.discard(ended)


def listen(listener: socket.socket, service: Service) -> NoReturn:
    """Connections beyond `service.workers` wait in the listener's backlog. A stop ends those in progress."""
    # Otherwise one file's parser could read another's file through /proc, since they have the same user.
    LIBC.prctl(PR_SET_DUMPABLE, *[ctypes.c_ulong(0)] * 4)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    for number in STOP_SIGNALS:
        signal.signal(number, lambda *_: sys.exit(0))
    host, port = listener.getsockname()[:2]
    print(f"listening on http://{f'[{host}]' if ':' in host else host}:{port}", flush=True)
    workers: set[int] = set()
    try:
        while True:
            _reap(workers, service.workers)
            with contextlib.suppress(ConnectionError), listener.accept()[0] as connection:
                # A stop must find every worker in the set, and in its own process group.
                signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
                if (worker := os.fork()) == 0:
                    listener.close()
                    _be_worker(connection, service)
                os.setpgid(worker, worker)
                workers.add(worker)
                signal.pthread_sigmask(signal.SIG_UNBLOCK, STOP_SIGNALS)
    finally:
        for worker in workers:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(worker, signal.SIGKILL)
