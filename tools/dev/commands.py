"""What `./waggle test`, `check`, `fuzz` and `upgrade` do."""

import os
import shutil
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from tools.dev import catalog, changes, tsan_tests
from tools.dev.build import FUZZ, RELEASE, RELEASE_FILE, TSAN, BuildTree
from tools.dev.catalog import UPGRADE_TESTS
from tools.dev.process import CORES, ROOT, CommandError
from tools.dev.selection import BLACK_BOX, NODES, PROGRAMS, Selection, select
from tools.dev.suites import Suite, Tally, run_suite, run_suites

LOGS = RELEASE.path / "suites"
CASE_RUNNER = "tests/contract/test_cases.py"
# A check is repeatable: the fuzzers start from one seed and make so many runs, fewer where those take too long.
FUZZ_OPTIONS = ("-seed=20261121", "-runs=60000")
FUZZ_SECONDS = 30


def test(arguments: Sequence[str], cwd: Path) -> Tally:
    chosen = Selection()
    for argument in arguments:
        chosen.update(select(argument, cwd))
    native = [
        replace(suite, name=f"{suite.name} {only}", command=[*suite.command, only]) if only else suite
        for suite in catalog.native_suites(RELEASE)
        for folder, only in sorted(chosen.native)
        if Path(suite.command[0]).parent == RELEASE.path / folder
    ]
    if targets := catalog.targets_of(RELEASE, native) + chosen.python_targets():
        RELEASE.build(targets)
    tally = run_suites(native, LOGS, CORES)
    if chosen.python:
        files = {test.partition("::")[0] for test in chosen.python}
        tally += run_suite(catalog.pytest_suite(sorted(chosen.python), min(len(files), catalog.PYTEST_WORKERS)), LOGS)
    if chosen.case_files and CASE_RUNNER not in chosen.python:
        cases = catalog.pytest_suite([CASE_RUNNER, "-k", " or ".join(chosen.case_files)], workers=1)
        tally += run_suite(replace(cases, name="contract cases"), LOGS)
    return tally


def check() -> Tally:
    RELEASE.build()
    return run_suites(catalog.native_suites(RELEASE, full=False), LOGS, CORES) + _quick_stage()


def check_changed(revision: str) -> Tally:
    """The part of `check` that the changes since the revision can affect."""
    paths = changes.changed_files(revision)
    if not paths:
        raise CommandError(f"nothing differs from {revision}; name an earlier commit, such as: --changed HEAD~1")
    chosen = changes.affected(paths)
    folders = {RELEASE.path / folder for folder, _ in chosen.native}
    native = [suite for suite in catalog.native_suites(RELEASE, full=False) if Path(suite.command[0]).parent in folders]
    files = sorted(file for file in chosen.python if not file.startswith(catalog.left_out()))
    print(f"{len(paths)} changed files affect {len(native)} C++ suites and {len(files)} Python files", flush=True)
    RELEASE.build(catalog.targets_of(RELEASE, native) + chosen.python_targets())
    return run_suites(native, LOGS, CORES) + run_suite(catalog.pytest_suite([*files, "-m", "not full"]), LOGS)


def full_check(wanted: Sequence[str]) -> Tally:
    """Runs the named stages, or all."""
    if unknown := [name for name in wanted if name not in FULL_STAGES]:
        raise CommandError(f"no stage '{unknown[0]}'; there are: {' '.join(FULL_STAGES)}")
    return sum((stage() for name, stage in FULL_STAGES.items() if name in wanted or not wanted), Tally())


def _black_box_tests(marks: str) -> list[str]:
    if not catalog.TCK_FOLDER.is_dir():
        print(f"The openCypher TCK is not run: {catalog.TCK_FOLDER} does not exist. Set OPENCYPHER_TCK to its folder.")
    return ["tests", *(f"--ignore={path}" for path in catalog.left_out()), "--durations=30", "-m", marks]


def _lint_stage() -> Tally:
    RELEASE.build(RELEASE.generated_sources())
    return run_suite(catalog.THOROUGH_LINT, LOGS)


def _native_stage() -> Tally:
    RELEASE.build()
    return run_suites(catalog.native_suites(RELEASE), LOGS, CORES)


def _quick_stage() -> Tally:
    RELEASE.build()
    return run_suite(catalog.pytest_suite(_black_box_tests("not full")), LOGS)


def _long_stage() -> Tally:
    RELEASE.build()
    suite = catalog.pytest_suite(_black_box_tests("full"), catalog.LONG_RUN_WORKERS)
    return run_suite(replace(suite, name="pytest full", seconds_max=catalog.LONG_RUNS_SECONDS_MAX), LOGS)


def _tsan_stage() -> Tally:
    return _build_and_run(TSAN, catalog.tsan_suites()) + tsan(tsan_tests.FOLDERS)


def _fuzz_stage() -> Tally:
    corpus = FUZZ.path / "corpus-of-check"
    shutil.rmtree(corpus, ignore_errors=True)
    return _build_and_run(FUZZ, catalog.fuzz_suites(corpus, FUZZ_SECONDS, FUZZ_OPTIONS))


FULL_STAGES = {
    "lint": _lint_stage,
    "native": _native_stage,
    "quick": _quick_stage,
    "long": _long_stage,
    "tsan": _tsan_stage,
    "fuzz": _fuzz_stage,
}


def fuzz(seconds: int) -> Tally:
    return _build_and_run(FUZZ, catalog.fuzz_suites(FUZZ.path / "corpus", seconds))


def tsan(tests: Sequence[str]) -> Tally:
    """Black-box tests against an instrumented node. Each node process that reports anything is a failure."""
    RELEASE.build(BLACK_BOX)
    TSAN.build(NODES)
    for program in {*BLACK_BOX, *NODES}:
        link = catalog.TSAN_PROGRAMS / program
        link.parent.mkdir(parents=True, exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to((TSAN if program in NODES else RELEASE).path / program)
    reports = TSAN.path / "reports"
    shutil.rmtree(reports, ignore_errors=True)
    reports.mkdir()
    chosen = [*(tests or tsan_tests.FOLDERS), *tsan_tests.DESELECTIONS, *catalog.WITH_ONE_BUILD]
    tally = run_suite(catalog.tsan_server_suite(reports, chosen), TSAN.path / "suites")
    texts = [file.read_text(errors="replace") for file in reports.iterdir()]
    if texts:
        print(f"{len(texts)} nodes wrote reports into {reports}:")
        print(*sorted({line for text in texts for line in text.splitlines() if line.startswith("SUMMARY")}), sep="\n")
    return tally + Tally(failed=len(texts))


def upgrade(revision: str) -> Tally:
    env = {"WAGGLE_BEFORE": str(_node_of(revision))}
    RELEASE.build(PROGRAMS)
    return run_suite(catalog.pytest_suite([*UPGRADE_TESTS], workers=1, env=env), LOGS)


def _build_and_run(tree: BuildTree, suites: Sequence[Suite]) -> Tally:
    tree.build(catalog.targets_of(tree, suites))
    return run_suites(suites, tree.path / "suites", CORES)


def _node_of(revision: str) -> Path:
    """The waggled of another commit, built once."""
    query = ["git", "rev-parse", "--short=7", "--verify", "--quiet", f"{revision}^{{commit}}"]
    commit = subprocess.run(query, cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()
    if not commit:
        raise CommandError(f"there is no commit '{revision}'")
    source = ROOT / "build/before" / commit
    node = source / "build/release" / PROGRAMS[0]
    if not node.exists():
        source.mkdir(parents=True, exist_ok=True)
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-x"], cwd=source, input=archive, check=True)
        native = source / RELEASE_FILE
        options = ["--native-file", str(native)] if native.exists() else ["--buildtype=release", "-Dwerror=false"]
        # Without the ceiling that node would report this checkout's commit as its own.
        env = {"GIT_CEILING_DIRECTORIES": str(source.parent)}
        # Debian's compiler built the releases, and it builds every commit.
        env["PATH"] = f"/usr/bin:{os.environ['PATH']}"
        BuildTree(source / "build/release", options, env, source).build(PROGRAMS[:2])
    return node
