"""Writes the rows of a Parquet file to standard output as JSON Lines. `wagglectl import` reads Parquet through this.

Exit codes: 1 if the file cannot be read or the output cannot be written, 2 for wrong arguments, 3 without pyarrow.
"""

import argparse
import functools
import signal
import sys
from contextlib import closing
from typing import NoReturn

from .errors import TableError
from .optional import require_pyarrow


def _say(line: str) -> None:
    # Arrow quotes bytes of a damaged file in its errors.
    print("".join(letter if letter.isprintable() else "?" for letter in line), file=sys.stderr, flush=True)


@functools.cache
def _note_once(note: str) -> None:
    _say(f"note: {note}")


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        _say(f"{message}; usage: {self.prog} [--count] FILE")
        sys.exit(2)


def _write(path: str, count_only: bool) -> None:
    from .tables import ParquetFile

    # sys.stdout has the locale's encoding, and would report a failed write once more at exit.
    with open(1, "wb", closefd=False) as output, closing(ParquetFile(path)) as file:
        if count_only:
            output.write(b"%d\n" % file.count)
            return
        for rows in file.table(_note_once).batches:
            output.write("".join(f"{row}\n" for row in rows).encode())


def main() -> int:
    parser = _Parser(prog="python3 -m waggle_client.parquet", description=__doc__)
    parser.add_argument("--count", action="store_true", help="print only the number of rows")
    parser.add_argument("file", metavar="FILE")
    arguments = parser.parse_args()
    # Like other filters, it ends without a word when it is interrupted or its reader has had enough.
    for name in ("SIGINT", "SIGPIPE"):
        if hasattr(signal, name):
            signal.signal(getattr(signal, name), signal.SIG_DFL)
    try:
        require_pyarrow()
    except ImportError as error:
        _say(str(error))
        return 3
    try:
        _write(arguments.file, arguments.count)
    except TableError as error:
        _say(str(error))
        return 1
    except OSError as error:
        _say(f"Cannot write the rows: {error.strerror}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
