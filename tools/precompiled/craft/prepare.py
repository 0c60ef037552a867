#!/usr/bin/python3
"""Unpacks the pinned C-raft beside the given file, and writes that file: the library's core as one translation unit."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))

from tools.dev import debian_source
from tools.dev.process import CommandError

SHA256 = {"0.22.1": "7e45b6f24f3671c9bfd5b146814493f87cb2e560712bd469c1f5969a4b94291a"}
# Waggle has its own storage and transport, and uses the step interface only.
UNUSED = ("uv", "compress", "fixture", "legacy", "log", "snapshot", "syscall")


def prepare(version: str, unit: Path) -> None:
    source = unit.parent / f"raft-{version}"
    debian_source.unpack(debian_source.fetch("raft", version, SHA256[version]), source)
    header = (source / "include/raft.h.in").read_text().replace("@enable_v0@", "no")
    debian_source.write_if_changed(source / "include/raft.h", header)
    debian_source.write_if_changed(unit.with_name("raft.h"), f'#include "{source.name}/include/raft.h"\n')
    files = sorted(path.name for path in source.glob("src/*.c") if not path.name.startswith(UNUSED))
    debian_source.write_if_changed(unit, "".join(f'#include "{source.name}/src/{name}"\n' for name in files))


if __name__ == "__main__":
    try:
        prepare(sys.argv[1], Path(sys.argv[2]))
    except CommandError as error:
        sys.exit(str(error))
