"""Runs clang-tidy on each source and on each header without one, and drops the findings inside exempt headers."""

import os
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import TemporaryDirectory

from .compile_flags import CompileFlags
from .precompiled import PrecompiledHeaders, uses_coroutines
from .process import Result, failure_of, locate, output_of, run
from .tidy_cache import CacheEntry, scan_inputs

PROGRAM = "clang-tidy-22"
# The deep mode doubles the time of a file with coroutines, by following calls into Asio and CAF.
SHALLOW_ANALYSIS = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"]
FINDING_START = re.compile(r"^(?=\S[^:\n]*:\d+:\d+: (?:error|warning): )", re.MULTILINE)


def findings_in(output: str, paths: list[str]) -> str:
    # A header filter is not enough: clang-tidy reports a filtered header's finding if a note points to the source.
    findings = FINDING_START.split(output)
    return "".join(finding for finding in findings if os.path.normpath(finding.partition(":")[0]) in paths).strip()


def clang_tidy(paths: list[str], build_dir: Path) -> Iterator[Result]:
    if not paths:
        return
    database = CompileFlags(build_dir)
    flags = {path: database.of(path) for path in paths}
    inputs = scan_inputs(flags)
    output_of(PROGRAM, "--verify-config", "--config-file=.clang-tidy")
    shared_inputs = [Path(locate(PROGRAM)).resolve(), Path(".clang-tidy")]

    def lint(path: str) -> Result:
        command = [PROGRAM, "--quiet", "--config-file=.clang-tidy", path, "--", *flags[path]]
        if uses_coroutines(inputs.get(path, [])):
            command += SHALLOW_ANALYSIS
        entry = CacheEntry(command, shared_inputs + inputs[path], build_dir) if path in inputs else None
        if entry and (cached := entry.load()) is not None:
            return Result(path, findings_in(cached, paths), cached=True)
        done = run(*command, *precompiled.flags_for(flags[path], inputs.get(path, [])))
        # A crash, or a compile error in any header, means that the file has not been checked.
        has_findings = done.returncode == 1 and FINDING_START.search(done.stdout)
        if (done.returncode != 0 and not has_findings) or "[clang-diagnostic-error]" in done.stdout:
            return Result(path, failure_of(done))
        output = done.stdout.replace(os.getcwd() + os.sep, "")
        if entry:
            entry.store(output)
        return Result(path, findings_in(output, paths))

    # A source's findings include those in its header, which is therefore not parsed a second time.
    headers = {path: str(Path(path).with_suffix(".hpp")) for path in paths if path.endswith(".cpp")}
    covered = {
        path: own for path, own in headers.items() if own in paths and Path(own).absolute() in inputs.get(path, [])
    }
    with TemporaryDirectory() as folder, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        precompiled = PrecompiledHeaders(Path(folder))
        for result in pool.map(lint, [path for path in paths if path not in covered.values()]):
            yield result
            if header := covered.get(result.path):
                yield Result(header, findings_in(result.findings, [header]), result.cached)
