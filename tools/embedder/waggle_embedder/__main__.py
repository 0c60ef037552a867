"""Serves an embedding model (OpenAI's protocol) and a reranker (Cohere's and TEI's protocols)."""

import argparse
import asyncio
import ipaddress
import logging
import os
import signal
import socket
import sys
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar, get_args

from aiohttp import web

from .errors import DownloadError, ModelError
from .model_files import ModelFiles, locate
from .models import Embedder, Model, Reranker
from .quantization import Precision
from .routes import Routes
from .workers import Workers

DRAIN_SECONDS_MAX = 10
EXIT_TEMPORARY = 75  # EX_TEMPFAIL of sysexits.h
EXIT_CONFIGURATION = 78  # EX_CONFIG of sysexits.h
STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)

log = logging.getLogger(__package__)

Loaded = TypeVar("Loaded", bound=Model)


def between(low: int, high: int) -> Callable[[str], int]:
    def integer(text: str) -> int:
        if not low <= int(text) <= high:
            raise argparse.ArgumentTypeError(f"must be {low} to {high}")
        return int(text)

    return integer


def api_key(path: str) -> str:
    try:
        key = Path(path).read_bytes().strip()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"cannot read {path}: {error.strerror}") from error
    if not key or not all(32 < byte < 127 for byte in key):
        raise argparse.ArgumentTypeError(f"{path} must hold one key of visible ASCII characters")
    return key.decode()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "waggle-embedder",
        description=__doc__,
        epilog="A MODEL is a folder, or a repository on the Hugging Face Hub: OWNER/NAME or OWNER/NAME@REVISION. "
        "--install, as the only argument, just installs the Python packages.",
        allow_abbrev=False,
    )

    def option(name: str, metavar: str, default: object, parse: Callable[[str], object], text: str) -> None:
        parser.add_argument(name, metavar=metavar, default=default, type=parse, help=f"{text} (default: {default})")

    option("--model", "MODEL", "Xenova/all-MiniLM-L6-v2", str, "the embedding model")
    option("--reranker", "MODEL", "cross-encoder/ms-marco-MiniLM-L6-v2", str, "the cross-encoder")
    parser.add_argument("--no-reranker", action="store_true", help="serve embeddings only")
    parser.add_argument(
        "--precision",
        choices=get_args(Precision),
        help="of both models (default: int8 for the default models if the processor gains from it, otherwise float32)",
    )
    option("--host", "ADDRESS", "127.0.0.1", ipaddress.ip_address, "the IP address to listen on")
    option("--port", "PORT", 15020, between(0, 65535), "the port; 0 takes any free one")
    parser.add_argument(
        "--api-key-file", metavar="FILE", dest="api_key", type=api_key, help="require this bearer token"
    )
    option("--threads", "N", len(os.sched_getaffinity(0)), between(1, 1024), "batches that run at once")
    option("--max-requests", "N", 64, between(1, 4096), "requests in progress; more get status 429")
    parser.add_argument("--check", action="store_true", help="download and load the models, then exit")
    options = parser.parse_args()
    if not options.host.is_loopback and not options.api_key:
        parser.error(f"--host {options.host} is not a loopback address, so it needs --api-key-file")
    return options


def load(kind: Callable[[ModelFiles, Precision | None], Loaded], name: str, precision: Precision | None) -> Loaded:
    try:
        model = kind(locate(name), precision)
    except Exception as error:  # ONNX Runtime, safetensors and the Hub's client have no common base class.
        cause = error if isinstance(error, ModelError) else f"{type(error).__name__}: {error}"
        log.error("cannot load model '%s': %s", name, cause)
        sys.exit(EXIT_TEMPORARY if isinstance(error, DownloadError) else EXIT_CONFIGURATION)
    log.info("loaded %s", ", ".join(f"{key} {value}" for key, value in model.describe().items()))
    return model


def listen(options: argparse.Namespace) -> socket.socket:
    family = socket.AF_INET6 if options.host.version == 6 else socket.AF_INET
    # A cluster may give its pods addresses of either family, so :: also accepts IPv4.
    both = family == socket.AF_INET6 and options.host.is_unspecified
    try:
        return socket.create_server((str(options.host), options.port), family=family, dualstack_ipv6=both)
    except OSError as error:
        log.error("cannot listen on port %d: %s", options.port, error.strerror)
        sys.exit(1)


async def serve(routes: Routes, listener: socket.socket) -> None:
    stop = asyncio.Event()
    for number in STOP_SIGNALS:
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    runner = web.AppRunner(
        routes.application(),
        access_log=None,
        auto_decompress=False,
        handler_cancellation=True,  # The work of a client that has given up is dropped.
        shutdown_timeout=1,
    )
    await runner.setup()
    site = web.SockSite(runner, listener)
    await site.start()
    host, port = listener.getsockname()[:2]
    print(f"listening on http://{f'[{host}]' if ':' in host else host}:{port}", flush=True)
    await stop.wait()
    log.info("stopping")
    await site.stop()
    await routes.drain(DRAIN_SECONDS_MAX)
    await runner.cleanup()


def main() -> None:
    for number in STOP_SIGNALS:
        signal.signal(number, lambda *_: sys.exit(0))
    options = parse_options()
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
    log.setLevel(logging.INFO)
    embedder = load(Embedder, options.model, options.precision)
    reranker = None if options.no_reranker else load(Reranker, options.reranker, options.precision)
    if options.check:
        return
    workers = Workers(options.threads)
    try:
        asyncio.run(serve(Routes(embedder, reranker, workers, options.max_requests, options.api_key), listen(options)))
    finally:
        workers.close()


if __name__ == "__main__":
    main()
