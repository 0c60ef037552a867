"""Prints the text of a PDF, DOCX, PPTX, HTML or xlsx file as Markdown."""

import argparse
import json
import signal
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from .errors import ExtractError
from .formats import extract, open_file, real_format
from .isolation import Limits, run_limited
from .xlsx_reader import sheet_as_csv

EXIT_BAD_FILE = 65  # EX_DATAERR of sysexits.h
# The readers recurse, and libxml2 nests elements 2,048 deep.
RECURSION_DEPTH_MAX = 10_000


def positive(parse: Callable[[str], float]) -> Callable[[str], float]:
    def number(text: str) -> float:
        if not 0 < parse(text) <= 10**6:
            raise argparse.ArgumentTypeError("must be above 0 and at most 1000000")
        return parse(text)

    return number


def parse_options() -> argparse.Namespace:
    epilog = "--install, as the only argument, installs the Python packages."
    parser = argparse.ArgumentParser("waggle-extract", description=__doc__, epilog=epilog, allow_abbrev=False)
    add = parser.add_argument
    add("file", metavar="FILE", nargs="?")
    add("--serve", action="store_true", help="instead of FILE: answer each JSON line on stdin with one on stdout")
    add("--csv", action="store_true", help="print one sheet of an xlsx file as CSV")
    add("--sheet", metavar="NAME", help="the sheet for --csv, if several have data")
    add("--timeout-seconds", metavar="N", type=positive(float), default=120, help="for each file (default: 120)")
    add("--memory-mb", metavar="N", type=positive(int), default=1024, help="for each file (default: 1024)")
    options = parser.parse_args()
    if options.serve == (options.file is not None) or (options.serve and options.csv):
        parser.error("give FILE, --csv FILE or --serve")
    if options.sheet is not None and not options.csv:
        parser.error("--sheet needs --csv")
    return options


def encoded(answer: dict[str, object]) -> bytes:
    return json.dumps(answer, ensure_ascii=False).encode()


def text_answer(path: str, claimed: str) -> bytes:
    document = extract(path, claimed)
    optional = {"title": document.title, "warnings": document.warnings}
    return encoded({"text": document.text(), "paged": document.paged} | {k: v for k, v in optional.items() if v})


def csv_answer(path: str, sheet: str | None) -> bytes:
    with open_file(path) as file:
        if (kind := real_format(file, "xlsx")) != "xlsx":
            raise ExtractError("broken", f"The file's content is {kind.upper()}, not a workbook; save it as xlsx")
        text, warnings = sheet_as_csv(file, sheet)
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
    write(encoded({"ready": True}) + b"\n")
    for line in sys.stdin.buffer:
        write(answer_to(line, limits) + b"\n")


def print_file(options: argparse.Namespace, limits: Limits) -> None:
    path = options.file
    claimed = "html" if Path(path).suffix.lower() in (".html", ".htm", ".xhtml") else ""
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
    limits = Limits(options.timeout_seconds, options.memory_mb)
    if options.serve:
        serve(limits)
    else:
        print_file(options, limits)


if __name__ == "__main__":
    main()
