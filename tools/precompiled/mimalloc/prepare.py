#!/usr/bin/python3
"""Unpacks the pinned mimalloc beside the given file, and writes that file: the library as one translation unit."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tools.dev import debian_source
from tools.dev.process import CommandError

SHA256 = "cbc9d207ff105ad1f0cb739c378076143a6452b8d0624309cea0abfb040e972b"
FOLDER = "mimalloc-2.0.9"


def prepare(unit: Path) -> None:
    debian_source.unpack(debian_source.fetch("mimalloc", "2.0.9+ds", SHA256, "xz"), unit.with_name(FOLDER))
    debian_source.write_if_changed(unit.with_name("mimalloc.h"), f'#include "{FOLDER}/include/mimalloc.h"\n')
    debian_source.write_if_changed(unit, f'#include "{FOLDER}/src/static.c"\n')


if __name__ == "__main__":
    try:
        prepare(Path(sys.argv[1]))
    except CommandError as error:
        sys.exit(str(error))
