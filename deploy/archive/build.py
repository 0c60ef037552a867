#!/usr/bin/python3
"""Packs a compiled build directory as a relocatable archive: the programs, their libraries, a Python and the licences.

Usage: build.py BUILD_DIR VERSION OUTPUT_DIR. deploy/package.sh calls it.
"""

import os
import platform
import re
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# These belong to the system's dynamic loader, so they cannot come from elsewhere.
GLIBC = re.compile(r"(ld-linux.*|lib(c|m|mvec|dl|rt|pthread|resolv|util|anl))\.so\.\d+")
UNUSED_PYTHON = (
    *("__pycache__", "config-*", "dist-packages", "ensurepip", "lib2to3", "sitecustomize.py", "test", "tkinter"),
    *("_curses*", "_dbm*", "_gdbm*", "_test*", "_tkinter*", "nis.*", "readline.*"),
)


def output_of(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True)


def install_product(build: Path, tree: Path) -> list[Path]:
    """Returns the programs. Service files are left out, because they hold absolute paths."""
    staging = tree.with_name("staging")
    output_of("meson", "install", "-C", build, "--no-rebuild", "--quiet", "--destdir", staging)
    tree.mkdir()
    for folder in ("bin", "share"):
        (staging / "usr" / folder).rename(tree / folder)
    (tree / "bin/waggle-embedder").symlink_to("../share/waggle/embedder/waggle-embedder")
    shutil.copy(ROOT / "LICENSE", tree)
    programs = [tree / "bin/waggled", tree / "bin/wagglectl"]
    output_of("strip", *programs)
    return programs


def install_python(tree: Path) -> tuple[list[Path], list[Path]]:
    """For the embedder and the extractor. Returns its executable files, and the system's files that it is made of."""
    interpreter, library = Path(sys.executable).resolve(), Path(sysconfig.get_path("stdlib"))
    home = tree / "python"
    (home / "bin").mkdir(parents=True)
    shutil.copy(interpreter, home / "bin/python3")
    shutil.copytree(library, home / "lib" / library.name, ignore=shutil.ignore_patterns(*UNUSED_PYTHON))
    (pip,) = Path("/usr/share/python-wheels").glob("pip-*.whl")
    shutil.copy(pip, home / "pip.whl")
    # Mozilla's authorities alone: this machine's own bundle may trust others.
    authorities = sorted(Path("/usr/share/ca-certificates/mozilla").glob("*.crt"))
    (home / "ca-certificates.crt").write_bytes(b"".join(file.read_bytes() for file in authorities))
    return [home / "bin/python3", *home.rglob("*.so")], [interpreter, library / "os.py", pip, authorities[0]]


def install_libraries(tree: Path, programs: list[Path]) -> list[Path]:
    """Returns the system's files that were copied."""
    listed = output_of("ldd", *programs)
    if "not found" in listed:
        sys.exit(f"a library is missing:\n{listed}")
    found = {name: Path(path) for name, path in re.findall(r"(\S+) => (/\S+)", listed)}
    needed = {name: debians_file(path) for name, path in found.items() if not GLIBC.fullmatch(Path(name).name)}
    folder = tree / "lib"
    folder.mkdir()
    for name, path in needed.items():
        shutil.copy(path, folder / name)
        if output_of("patchelf", "--print-rpath", path).strip():
            output_of("patchelf", "--remove-rpath", folder / name)
    # Unlike RUNPATH, a program's RPATH also holds for its libraries' libraries, and for what Python loads later.
    for program in programs:
        if program.suffix != ".so":
            rpath = "$ORIGIN/" + os.path.relpath(folder, program.parent)
            output_of("patchelf", "--force-rpath", "--set-rpath", rpath, program)
    return list(needed.values())


def owner_of(file: Path) -> str | None:
    # Debian 12 registers some files of /usr/lib under /lib.
    for path in (str(file), str(file).removeprefix("/usr")):
        owner = subprocess.run(["dpkg-query", "--search", path], capture_output=True, text=True, check=False)
        if owner.returncode == 0:
            return owner.stdout.splitlines()[-1].partition(":")[0]
    return None


def package_of(file: Path) -> str:
    return owner_of(file) or sys.exit(f"{file} belongs to no Debian package, so its licence is unknown")


def debians_file(link: Path) -> Path:
    """ldconfig points the link at the newest file beside it, which may be the C++ library of another compiler."""
    files = (link.resolve(), *link.parent.resolve().glob(f"{link.name}.*"))
    return next(filter(owner_of, files), files[0])


def compiled_in() -> set[str]:
    """Headers, static libraries and word lists end up inside the programs."""
    lists = ROOT / "tools/dev/packages"
    names = output_of(lists / "resolve.sh", lists / "build.txt").split()
    return {name for name in names if name.endswith("-dev") or name.startswith("python3-")}


def install_licences(tree: Path, build: Path, packages: set[str]) -> None:
    folder = tree / "licenses"
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")
    others = []
    for licence in build.glob("tools/precompiled/*/*-[0-9]*/LICENSE"):  # built from a pinned source package
        name, _, version = licence.parent.name.partition("-")
        packages = packages - {f"lib{name}-dev"}
        shutil.copy(licence, folder / f"{name}.copyright")
        others.append(f"{name}\t{name} {version}\n")
    for package in packages:
        shutil.copy(f"/usr/share/doc/{package}/copyright", folder / f"{package}.copyright")
    columns = "--showformat=${Package}\t${source:Package} ${source:Version}\n"
    (folder / "SOURCES").write_text(
        f"Unmodified packages of Debian {Path('/etc/debian_version').read_text().strip()}, each with its source "
        "package.\nThe sources are at https://snapshot.debian.org/package/SOURCE/VERSION/.\n\n"
        + output_of("dpkg-query", "--show", columns, *sorted(packages))
        + "".join(others)
    )


def glibc_needed(files: Iterable[Path]) -> str:
    versions = re.findall(r"Name: GLIBC_(\d+)\.(\d+)", output_of("readelf", "--version-info", "--wide", *files))
    return "{}.{}".format(*max((int(major), int(minor)) for major, minor in versions))


def main(build: Path, version: str, output: Path) -> None:
    os.umask(0o022)
    with tempfile.TemporaryDirectory(dir=output) as work:
        tree = Path(work).resolve() / "waggle"
        programs = install_product(build, tree)
        python_programs, python_files = install_python(tree)
        libraries = install_libraries(tree, programs + python_programs)
        install_licences(tree, build, {package_of(file) for file in libraries + python_files} | compiled_in())
        glibc = glibc_needed([*programs, *python_programs, *(tree / "lib").iterdir()])
        archive = output / f"waggle-{version}-linux-{platform.machine()}-glibc{glibc}.tar.gz"
        owner = ["--owner=0", "--group=0", "--numeric-owner", "--mode=go+rX,go-w"]
        output_of("tar", "--create", "--gzip", "--sort=name", *owner, "--file", archive, "-C", work, tree.name)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]))
