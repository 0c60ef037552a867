"""Prints the text of a PDF, Office, OpenDocument, RTF, HTML, EPUB, mail, notebook or image file as Markdown."""

import argparse
import ipaddress
import json
import math
import signal
import socket
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from . import TEXT_VERSION
from .errors import ExtractError
from .formats import claimed_by, extract, open_file, real_format
from .isolation import Limits, run_limited
from .markdown import to_markdown
from .service import Service, listen
from .strict_ooxml import as_transitional
from .xlsx_reader import sheet_as_csv

EXIT_BAD_FILE = 65  # EX_DATAERR of sysexits.h
# The readers recurse, and libxml2 nests elements 2,048 deep.
RECURSION_DEPTH_MAX = 10_000
# A node waits 30 s for an upload's text, and should get the pages that OCR has read by then.
SERVICE_OCR_SECONDS = 20


def positive(parse: Callable[[str], float]) -> Callable[[str], float]:
    def number(text: str) -> float:
        if not 0 < parse(text) <= 10**6:
            raise argparse.ArgumentTypeError("must be above 0 and at most 1000000")
        return parse(text)

    return number


def api_key(path: str) -> str:
    try:
        key = Path(path).read_bytes().strip()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"cannot read {path}: {error.strerror}") from error
    if not key or not all(32 < byte < 127 for byte in key):
        raise argparse.ArgumentTypeError(f"{path} must hold one key of visible ASCII characters")
    return key.decode()


def check_service_options(parser: argparse.ArgumentParser, options: argparse.Namespace) -> None:
    for name in ("host", "port", "api_key_file", "workers"):
        if not options.listen and getattr(options, name) != parser.get_default(name):
            parser.error(f"--{name.replace('_', '-')} needs --listen")
    if not 0 <= options.port <= 65535:
        parser.error("--port must be 0 to 65535")
    if not options.host.is_loopback and not options.api_key_file:
        parser.error(f"--host {options.host} is not a loopback address, so it needs --api-key-file")


def parse_options() -> argparse.Namespace:
    epilog = "--install, as the only argument, installs the Python packages."
    parser = argparse.ArgumentParser("waggle-extract", description=__doc__, epilog=epilog, allow_abbrev=False)
    add = parser.add_argument
    add("file", metavar="FILE", nargs="?")
    add("--serve", action="store_true", help="instead of FILE: answer each JSON line on stdin with one on stdout")
    add("--csv", action="store_true", help="print one sheet of an xlsx or xlsm file as CSV")
    add("--sheet", metavar="NAME", help="the sheet for --csv, if several have data")
    add("--timeout-seconds", metavar="N", type=positive(float), default=120, help="for each file (default: 120)")
    add("--memory-mb", metavar="N", type=positive(int), default=1024, help="for each file (default: 1024)")
    ocr_help = f"for each file; 0 turns OCR off (default: until the timeout; {SERVICE_OCR_SECONDS} with --listen)"
    add("--ocr-seconds", metavar="N", type=float, help=ocr_help)
    add("--listen", action="store_true", help="instead of FILE: answer POST /v1/extract, for a node's uploads")
    loopback = ipaddress.ip_address("127.0.0.1")
    add("--host", metavar="ADDRESS", type=ipaddress.ip_address, default=loopback, help="(default: 127.0.0.1)")
    add("--port", type=int, default=15021, help="0 takes any free one (default: 15021)")
    add("--api-key-file", metavar="FILE", type=api_key, help="require this bearer token")
    add("--workers", metavar="N", type=positive(int), default=2, help="files that are read at once (default: 2)")
    options = parser.parse_args()
    if options.serve + options.listen + (options.file is not None) != 1 or (options.csv and options.file is None):
        parser.error("give FILE, --csv FILE, --serve or --listen")
    check_service_options(parser, options)
    if options.sheet is not None and not options.csv:
        parser.error("--sheet needs --csv")
    if options.ocr_seconds is None:
        options.ocr_seconds = SERVICE_OCR_SECONDS if options.listen else math.inf
    if not options.ocr_seconds >= 0:
        parser.error("--ocr-seconds must be 0 or more")
    return options


def encoded(answer: dict[str, object]) -> bytes:
    return json.dumps(answer, ensure_ascii=False).encode()


def text_answer(path: str, claimed: str) -> bytes:
    document = extract(path, claimed)
    optional = {"title": document.title, "page_labels": document.page_labels, "warnings": document.warnings}
    return encoded({"text": to_markdown(document), "paged": document.paged} | {k: v for k, v in optional.items() if v})


def csv_answer(path: str, sheet: str | None) -> bytes:
    with open_file(path) as file:
        if (kind := real_format(file, "xlsx")) != "xlsx":
            raise ExtractError("broken", f"The file's content is {kind.upper()}, not a workbook; save it as xlsx")
        text, warnings = sheet_as_csv(as_transitional(file), sheet)
    return encoded({"text": text, "warnings": warnings})


def answer_to(line: bytes, limits: Limits) -> bytes:
    try:
        request = json.loads(line.decode(errors="surrogateescape"))  # A file's name need not be UTF-8.
    except (ValueError, RecursionError):
        request = None
    try:
        if not isinstance(request, dict) or not isinstance(request.get("path"), str):
            raise ExtractError("broken", "The request is invalid; send a JSON object with 'path' and 'format'")
        return run_limited(partial(text_answer, request["path"], request.get("format", "")), limits)
    except ExtractError as error:
        return encoded({"error": str(error), "reason": error.reason})


def write(output: bytes) -> None:
    sys.stdout.buffer.write(output)
    sys.stdout.buffer.flush()


def serve(limits: Limits) -> None:
    write(encoded({"ready": True, "version": TEXT_VERSION}) + b"\n")
    for line in sys.stdin.buffer:
        write(answer_to(line, limits) + b"\n")


def open_listener(options: argparse.Namespace) -> socket.socket:
    family = socket.AF_INET6 if options.host.version == 6 else socket.AF_INET
    both = family == socket.AF_INET6 and options.host.is_unspecified
    try:
        return socket.create_server((str(options.host), options.port), family=family, dualstack_ipv6=both)
    except OSError as error:
        sys.exit(f"waggle-extract: cannot listen on port {options.port}: {error.strerror}")


def print_file(options: argparse.Namespace, limits: Limits) -> None:
    path = options.file
    claimed = claimed_by(path)
    job = partial(csv_answer, path, options.sheet) if options.csv else partial(text_answer, path, claimed)
    prefix = f"waggle-extract: {path if path.isprintable() else repr(path)}:"
    try:
        answer = json.loads(run_limited(job, limits))
    except ExtractError as error:
        print(prefix, error, file=sys.stderr)
        sys.exit(EXIT_BAD_FILE)
    for warning in answer.get("warnings", []):
        print(prefix, "warning:", warning, file=sys.stderr)
    write(answer["text"].encode() + (b"\n" if answer["text"] and not options.csv else b""))


def main() -> None:
    for number in (signal.SIGINT, signal.SIGPIPE):
        signal.signal(number, signal.SIG_DFL)
    sys.setrecursionlimit(RECURSION_DEPTH_MAX)
    options = parse_options()
    limits = Limits(options.timeout_seconds, options.memory_mb, options.ocr_seconds)
    if options.serve:
        serve(limits)
    elif options.listen:
        listen(open_listener(options), Service(text_answer, limits, options.api_key_file, options.workers))
    else:
        print_file(options, limits)


if __name__ == "__main__":
    main()
