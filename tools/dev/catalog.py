"""The suites there are, and the command that runs each."""

import os
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from tools.dev import instrumented_caf
from tools.dev.build import FUZZ, RELEASE, TSAN, BuildTree
from tools.dev.process import CORES, ROOT
from tools.dev.suites import Suite

# Black-box tests mostly wait. tests/support/ports.py has port ranges for 16 workers.
PYTEST_WORKERS = min(16, 3 * CORES)
# The long runs keep the cores busy, and more of them at once starve the nodes' low-priority index builds.
LONG_RUN_WORKERS = min(16, CORES + 1)
PYTEST_SECONDS_MAX = 5400
LONG_RUNS_SECONDS_MAX = 4 * 3600
UPGRADE_TESTS = (
    "tests/cluster/test_mixed_versions.py",
    "tests/cluster/test_version_floor.py",
    "tests/released/test_rollback.py",
    "tests/recovery/test_stuck_node.py",
    "tests/qdrant_grpc/test_grpc_upgrade.py",
)
ARM64_TESTS = "tests/arm64"
# These need a second build, which only their own command makes.
WITH_ONE_BUILD = [f"--ignore={path}" for path in (*UPGRADE_TESTS, ARM64_TESTS)]
# The openCypher TCK is not part of this repository.
TCK_FOLDER = Path(os.environ.get("OPENCYPHER_TCK", ROOT.parent / "shared/tck"))
TCK_TESTS = "tests/graph_query/test_opencypher_tck.py"
# The suites in which threads meet.
TSAN_SUITES = ("runtime", "auth")
# Links to the nodes of the TSAN tree, and to the other programs of the release.
TSAN_PROGRAMS = TSAN.path / "programs"

THOROUGH_LINT = Suite("linters", [sys.executable, "-m", "tools.lint", "--thorough"], seconds_max=LONG_RUNS_SECONDS_MAX)


def left_out() -> tuple[str, ...]:
    """The Python tests that a check cannot run."""
    return (*UPGRADE_TESTS, ARM64_TESTS, *(() if TCK_FOLDER.is_dir() else (TCK_TESTS,)))


def native_suites(tree: BuildTree, full: bool = True) -> list[Suite]:
    """Meson's tests, those with the longest time limit first. Long runs are in a Meson or doctest suite named full."""
    tree.configure()
    suites = []
    for test in sorted(tree.introspect("tests"), key=lambda test: -test["timeout"]):
        is_doctest = Path(test["cmd"][0]).is_relative_to(tree.path / "tests/unit")
        options = ["--test-suite-exclude=full"] if is_doctest and not full else []
        if full or "waggle:full" not in test["suite"]:
            suites.append(Suite(test["name"], [*test["cmd"], *options], test["env"]))
    return suites


def targets_of(tree: BuildTree, suites: Sequence[Suite]) -> list[str]:
    """Their programs, and the programs that these start."""
    files = {target["id"]: target["filename"][0] for target in tree.introspect("targets")}
    programs = {suite.command[0] for suite in suites}
    needed = {files[id_] for test in tree.introspect("tests") if test["cmd"][0] in programs for id_ in test["depends"]}
    return sorted(os.path.relpath(file, tree.path) for file in programs | needed)


def pytest_suite(
    arguments: Sequence[str], workers: int = PYTEST_WORKERS, env: Mapping[str, str] | None = None
) -> Suite:
    parallel = ["-n", str(workers), "--dist", "loadfile"] if workers > 1 else []
    report = f"--junitxml={RELEASE.path}/suites/pytest.xml"
    return Suite(
        "pytest",
        [sys.executable, "-m", "pytest", "-q", "--color=no", *parallel, report, *arguments],
        {"WAGGLE_BUILD_DIR": str(RELEASE.path), **(env or {})},
        PYTEST_SECONDS_MAX,
    )


def tsan_suites() -> list[Suite]:
    suites = {suite.name: suite for suite in native_suites(TSAN)}
    return [replace(suites[name], name=f"tsan {name}", env=_tsan_env("exitcode=66")) for name in TSAN_SUITES]


def tsan_server_suite(reports: Path, tests: Sequence[str]) -> Suite:
    """Tests kill their nodes, so reports go into files, and not into an exit status."""
    env = {"WAGGLE_BUILD_DIR": str(TSAN_PROGRAMS), **_tsan_env(f"exitcode=0 log_path={reports}/node")}
    suite = pytest_suite([*tests, "-m", "not full"], LONG_RUN_WORKERS, env)
    # Instrumented nodes saturate the cores and would starve each other's background pools, which run at nice 10.
    return replace(suite, name="tsan server", command=["nice", "-n", "10", *suite.command])


def _tsan_env(options: str) -> dict[str, str]:
    return {
        "TSAN_OPTIONS": f"{options} suppressions={ROOT}/tests/support/tsan.supp",
        "LD_LIBRARY_PATH": str(instrumented_caf.ensure_built()),
    }


def fuzz_suites(corpus: Path, seconds: int, options: Sequence[str] = ()) -> list[Suite]:
    """New inputs go into a folder per target in `corpus`."""
    FUZZ.configure()
    suites = []
    for target in FUZZ.introspect("targets"):
        name = target["name"]
        if target["type"] != "executable" or not name.startswith("fuzz"):
            continue
        (corpus / name).mkdir(parents=True, exist_ok=True)
        inputs = [str(folder) for folder in (corpus / name, ROOT / "tests/fuzz/corpus" / name) if folder.is_dir()]
        limits = [f"-max_total_time={seconds}", "-rss_limit_mb=2048", f"-artifact_prefix={FUZZ.path}/suites/{name}-"]
        suites.append(Suite(name, [target["filename"][0], *limits, *options, *inputs], seconds_max=seconds + 300))
    return suites
