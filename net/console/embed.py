"""Writes the C++ source that defines `console::files()`: embed.py FOLDER SOURCE DEPFILE."""

import hashlib
import pathlib
import sys

CONTENT_TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
}


def literal(content: bytes) -> str:
    """Adjacent string literals, one per line. An octal escape ends after three digits, unlike a hexadecimal one."""
    spelled = [chr(byte) if 0x20 <= byte < 0x7F and chr(byte) not in '"\\?' else f"\\{byte:03o}" for byte in range(256)]
    return "\n".join(
        '"' + "".join(spelled[byte] for byte in line) + '"' for line in content.splitlines(keepends=True) or [b""]
    )


def row(file: pathlib.Path) -> str:
    content = file.read_bytes()
    entity_tag = f'"{hashlib.sha256(content).hexdigest()[:32]}"'
    fields = [literal(text.encode()) for text in (file.name, CONTENT_TYPES[file.suffix], entity_tag)]
    return f"{{{', '.join(fields)}, {{\n{literal(content)}, {len(content)}}}}},\n"


def main(folder: pathlib.Path, source: pathlib.Path, depfile: pathlib.Path) -> None:
    files = sorted(file for file in folder.iterdir() if file.suffix in CONTENT_TYPES and not file.name.startswith("."))
    source.write_text(
        '#include "net/console/files.hpp"\n\n'
        "std::span<const waggle::console::file> waggle::console::files() {\n"
        f"static constexpr file all[] = {{\n{''.join(map(row, files))}}};\n"
        "return all;\n}\n"
    )
    # The folder is listed too: its time changes when a file is added or removed.
    inputs = " ".join(str(path).replace(" ", "\\ ") for path in [folder, *files])
    depfile.write_text(f"{source}: {inputs}\n")


if __name__ == "__main__":
    main(*map(pathlib.Path, sys.argv[1:]))
