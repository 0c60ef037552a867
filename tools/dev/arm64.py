"""`./waggle arm64`: cross-compiles on x86-64, and runs the kernels, the formats and the quickstart under qemu-user."""

import shutil
from pathlib import Path

from tools.dev import catalog, sysroot
from tools.dev.build import RELEASE, BuildTree
from tools.dev.process import CORES, ROOT
from tools.dev.selection import PROGRAMS
from tools.dev.suites import Suite, Tally, run_suite, run_suites

TRIPLET = "aarch64-linux-gnu"
SYSROOT = ROOT / "build/arm64-sysroot"
CROSS_FILE = ROOT / "build/arm64.ini"
TREE = BuildTree(ROOT / "build/arm64", ["--cross-file", str(CROSS_FILE)])
EMULATED = TREE.path / "emulated"  # the programs at their usual paths, as scripts that start the emulator
NODE_AND_CLIENT = PROGRAMS[:2]
# Of these, the test files that read golden files are run.
FORMAT_SUITES = ("log", "apply", "shard", "backups", "graph")
# Sweeps and long runs in those files. `./waggle check` runs them; the emulator takes too long.
TOO_SLOW_TO_EMULATE = (
    "every flipped bit and every cut of a segment file*",
    "a hostile file with right checksums*",
    "damage to a paged file*",
    "a shard on disk answers like its model*",
    "an encrypted build gives the bytes*",
)
QUICKSTART = "tests/docs/test_manual_commands.py::test_commands_of_the_manual"
SECONDS_MAX = 3600


def run() -> Tally:
    build()
    RELEASE.build(NODE_AND_CLIENT)
    return run_suites(unit_suites(), TREE.path / "suites", CORES) + run_suite(node_suite(), TREE.path / "suites")


def build() -> None:
    sysroot.ensure(SYSROOT, "arm64", TRIPLET)
    _write_cross_file()
    programs = [*NODE_AND_CLIENT, *map(_unit_program, ("index", *FORMAT_SUITES))]
    TREE.build(programs)
    for program in programs:
        _write_launcher(program)


def unit_suites() -> list[Suite]:
    def suite(name: str, *options: str) -> Suite:
        command = [str(EMULATED / _unit_program(name)), "--test-suite-exclude=full", *options]
        return Suite(f"arm64 {name}", command, seconds_max=SECONDS_MAX)

    def golden_tests(name: str) -> str:
        files = sorted((ROOT / "tests/unit" / name).glob("*.cpp"))
        return ",".join(f"*/{file.name}" for file in files if "golden" in file.read_text())

    kernels = suite("index", "--source-file=*kernel*,*code*,*sketch*")
    left_out = f"--test-case-exclude={','.join(TOO_SLOW_TO_EMULATE)}"
    return [kernels, *(suite(name, f"--source-file={golden_tests(name)}", left_out) for name in FORMAT_SUITES)]


def node_suite() -> Suite:
    env = {"WAGGLE_BUILD_DIR": str(EMULATED), "NATIVE_BUILD_DIR": str(RELEASE.path)}
    return catalog.pytest_suite([catalog.ARM64_TESTS, QUICKSTART], workers=1, env=env)


def _unit_program(name: str) -> str:
    return f"tests/unit/{name}/test_{name}"


def _write_cross_file() -> None:
    libraries = SYSROOT / "usr/lib" / TRIPLET
    compile_args = [f"--sysroot={SYSROOT}", "-Wno-psabi"]
    link_args = [f"--sysroot={SYSROOT}", f"-L{libraries}", f"-Wl,-rpath-link,{libraries}"]
    CROSS_FILE.write_text(f"""\
[binaries]
c = ['ccache', '{TRIPLET}-gcc']
cpp = ['ccache', '{TRIPLET}-g++']
ar = '{TRIPLET}-ar'
strip = '{TRIPLET}-strip'
pkgconfig = 'pkg-config'
pkg-config = 'pkg-config'
exe_wrapper = ['qemu-aarch64', '-L', '{SYSROOT}']

[host_machine]
system = 'linux'
cpu_family = 'aarch64'
cpu = 'aarch64'
endian = 'little'

[properties]
sys_root = '{SYSROOT}'
pkg_config_libdir = ['{libraries}/pkgconfig', '{SYSROOT}/usr/lib/pkgconfig', '{SYSROOT}/usr/share/pkgconfig']

[built-in options]
c_args = {compile_args[:1]}
cpp_args = {compile_args}
c_link_args = {link_args}
cpp_link_args = {link_args}
""")


def _write_launcher(program: str) -> None:
    launcher = EMULATED / program
    launcher.parent.mkdir(parents=True, exist_ok=True)
    # ./waggle recognizes its node by the name of the running executable.
    emulator = launcher.with_name(f"{launcher.name}-qemu")
    emulator.unlink(missing_ok=True)
    shutil.copy(shutil.which("qemu-aarch64") or "/usr/bin/qemu-aarch64", emulator)
    tree = Path(*[".."] * len(Path(program).parts))
    launcher.write_text(f"""\
#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
exec "$here/{emulator.name}" -L "$here/{tree}/../{SYSROOT.name}" "$here/{tree}/{program}" "$@"
""")
    launcher.chmod(0o755)
