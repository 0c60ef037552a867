"""Builds the instrumented programs, runs the tests, and judges the result."""

import hashlib
from collections.abc import Sequence
from pathlib import Path

from tools.dev import catalog
from tools.dev.build import RELEASE_FILE, BuildTree
from tools.dev.coverage import report, scope
from tools.dev.process import CORES, ROOT
from tools.dev.selection import BLACK_BOX, NODES
from tools.dev.suites import Tally, run_suite, run_suites

COMPILER = Path(__file__).with_name("compiler.sh")


def instrumented_tree(source: Path = ROOT) -> BuildTree:
    """The native file is named after its contents, so that a change of scope starts the build directory anew."""
    text = f"[binaries]\ncpp = ['{COMPILER}', '{scope.pattern()}']\n"
    digest = hashlib.sha256(text.encode() + COMPILER.read_bytes()).hexdigest()[:12]
    native = source / "build" / f"coverage-{digest}.ini"
    native.parent.mkdir(exist_ok=True)
    if not native.exists():
        native.write_text(text)
    options = ["--native-file", str(ROOT / RELEASE_FILE), "--native-file", str(native)]
    return BuildTree(source / "build/coverage", options, source=source)


def coverage(tests: Sequence[str]) -> Tally:
    """With `tests`, only those black-box tests run, and their counts are added to those of the last run."""
    tree = instrumented_tree()
    logs = tree.path / "suites"
    native = [suite for suite in catalog.native_suites(tree) if suite.name in scope.NATIVE_SUITES and not tests]
    tree.build(sorted({*catalog.targets_of(tree, native), *BLACK_BOX, *NODES}))
    if not tests:
        for counters in tree.path.rglob("*.gcda"):
            counters.unlink()
    tally = run_suites(native, logs, CORES)
    chosen = [*(tests or scope.BLACK_BOX_TESTS), *catalog.WITH_ONE_BUILD]
    env = {"WAGGLE_BUILD_DIR": str(tree.path), "DUMP_COVERAGE": "1"}
    tally += run_suite(catalog.pytest_suite(chosen, catalog.LONG_RUN_WORKERS + 1, env), logs)
    areas = report.measure(tree.path, ROOT)
    for area, lines in areas.items():
        print(f"{area:16}{lines}{'' if lines.enough else f'  below {scope.PERCENT_MIN} %'}")
        tally += Tally(passed=1) if lines.enough else Tally(failed=1)
    print(f"{'all':16}{report.Lines(sum(a.run for a in areas.values()), sum(a.total for a in areas.values()))}")
    print("lines that no test ran: build/coverage/report/index.html and missing.txt")
    return tally
