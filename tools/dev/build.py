"""The build directories: how each is configured and built."""

import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tools.dev.process import CORES, ROOT, CommandError, run_logged
from tools.dev.progress import Progress

BYTES_PER_JOB = 2 << 30
STEP = re.compile(r"\[\d+/\d+\] ")
COLOUR = re.compile(r"\x1b\[[0-9;]*[mK]")


def job_count() -> int:
    """One compiler per core, as far as the memory allows; JOBS overrides it."""
    if wanted := os.environ.get("JOBS"):
        if not wanted.isdecimal() or int(wanted) < 1:
            raise CommandError(f"JOBS must be a positive number, not '{wanted}'")
        return int(wanted)
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return max(1, min(CORES, round(memory / BYTES_PER_JOB)))


@dataclass(frozen=True)
class BuildTree:
    path: Path
    options: Sequence[str]
    env: Mapping[str, str] = field(default_factory=dict)
    source: Path = ROOT

    def configure(self) -> None:
        """Starts again when the options differ from last time, or when the last attempt was interrupted."""
        stamp, wanted = self.path / "configured-with", " ".join(self.options)
        if stamp.exists() and stamp.read_text() == wanted:
            command = ["ninja", "-C", str(self.path), "build.ninja"]
        else:
            shutil.rmtree(self.path, ignore_errors=True)
            command = ["meson", "setup", str(self.path), str(self.source), *self.options]
        log = self.path.with_suffix(".setup.log")
        if run_logged(command, log, 600, self.env) != 0:
            raise CommandError(f"cannot configure {self.path}:\n{log.read_text()[-3000:]}")
        stamp.write_text(wanted)

    def build(self, targets: Sequence[str] = ()) -> None:
        """Builds the targets, or everything. Compiler output is shown only on failure; build.log has all of it."""
        self.configure()
        jobs = job_count()
        ninja = ["ninja", "-C", str(self.path), "-j", str(jobs), *targets]
        env = {**os.environ, **self.env, "NINJA_STATUS": "[%f/%t] "}
        plan = subprocess.run([*ninja, "-n"], env=env, capture_output=True, text=True, check=False)
        progress = Progress(os.path.relpath(self.path, ROOT), plan.stdout.splitlines(), jobs, sys.stdout)
        messages = []
        with (
            (self.path / "build.log").open("w", buffering=1) as log,
            subprocess.Popen(ninja, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as child,
        ):
            try:
                for raw in child.stdout or ():
                    line = COLOUR.sub("", raw.decode(errors="replace"))
                    log.write(line)
                    if STEP.match(line):
                        progress.advance(line)
                    elif not line.startswith(("ccache ", "ninja: Entering")):
                        messages.append(line)
            except BaseException:
                child.terminate()
                raise
        progress.finish(child.returncode == 0)
        if child.returncode != 0:
            raise CommandError(f"the build failed (log: {log.name}):\n{''.join(messages[:80])}")

    def generated_sources(self) -> list[str]:
        """The targets that write unity files and other C++ text."""
        self.configure()
        files = (file for target in self.introspect("targets") for file in target["filename"])
        return [os.path.relpath(file, self.path) for file in files if file.endswith((".cpp", ".inc"))]

    def introspect(self, topic: str) -> list[dict[str, Any]]:
        return list(json.loads((self.path / "meson-info" / f"intro-{topic}.json").read_text()))


RELEASE_FILE = "tools/dev/release.ini"
RELEASE = BuildTree(ROOT / "build/release", ["--native-file", RELEASE_FILE])
_SANITIZED = ["-Doptimization=1", "-Db_lundef=false"]
TSAN = BuildTree(ROOT / "build/tsan", [*_SANITIZED, "-Db_sanitize=thread", "-Dcpp_args=-g1"])
FUZZ = BuildTree(
    ROOT / "build/fuzz",
    [*_SANITIZED, "-Db_sanitize=address,undefined", "-Dfuzzers=true"],
    {"CC": "ccache clang-22", "CXX": "ccache clang++-22"},
)
