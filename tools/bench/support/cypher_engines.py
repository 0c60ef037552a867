"""The engines of the graph benchmark behind one interface. Each works on core 0, and its client on core 1."""

import contextlib
import importlib
import json
import math
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import astuple, dataclass
from functools import cache
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
QUIET_SECONDS, QUIET_SHARE, SETTLE_SECONDS_MAX = 0.03, 0.1, 10


@dataclass(frozen=True)
class Cost:
    operations: int = 0
    seconds: float = 0.0
    cpu_seconds: float = 0.0
    client_seconds: float = 0.0
    compiler_seconds: float = 0.0  # a JVM's part of cpu_seconds, as is the next
    collector_seconds: float = 0.0

    def __add__(self, other: Cost) -> Cost:
        return Cost(*(a + b for a, b in zip(astuple(self), astuple(other), strict=True)))

    @property
    def rate(self) -> float:
        return self.operations / self.seconds

    @property
    def cpu_us(self) -> float:
        return 1e6 * self.cpu_seconds / self.operations


class Engine:
    """`worker` takes the jobs. `pid` is the process that does the work, which may be the same."""

    def __init__(self, name: str, worker: subprocess.Popen[str], pid: int) -> None:
        self.name, self.worker, self.pid = name, worker, pid
        self.jvm_seconds: Callable[[], tuple[float, float]] = lambda: (0.0, 0.0)

    def cpu_seconds(self) -> float:
        """Of all threads, by the clock that clock_getcpuclockid(3) names."""
        return time.clock_gettime(~self.pid << 3 | 2)

    def memory_mib(self, field: str) -> float:
        return int(re.findall(rf"{field}:\s+(\d+)", Path(f"/proc/{self.pid}/status").read_text())[0]) / 1024

    def settle(self) -> None:
        """Waits for work in the background, which would otherwise slow down the next engine."""
        deadline, before = time.monotonic() + SETTLE_SECONDS_MAX, -math.inf
        while (now := self.cpu_seconds()) - before > QUIET_SHARE * QUIET_SECONDS and time.monotonic() < deadline:
            before = now
            time.sleep(QUIET_SECONDS)

    def run(
        self, statement: str, parameters: list[dict[str, Any]], connections: int = 1, seconds: float = 1e9
    ) -> tuple[Cost, list[Any]]:
        """The cost, with the background work that follows, and each run's rows. Only Ladybug heeds `seconds`."""
        assert self.worker.stdin and self.worker.stdout
        job = {"statement": statement, "parameters": parameters, "connections": connections, "seconds": seconds}
        before = self.cpu_seconds(), *self.jvm_seconds()
        print(json.dumps(job), file=self.worker.stdin, flush=True)
        if not (line := self.worker.stdout.readline()):
            sys.exit(f"{self.name} failed: {statement}")
        self.settle()
        cpu, *jvm = (now - then for now, then in zip((self.cpu_seconds(), *self.jvm_seconds()), before, strict=True))
        outcome = json.loads(line)
        answers = outcome["answers"]
        return Cost(len(answers), outcome["seconds"], cpu, outcome.get("client_seconds", 0.0), *jvm), answers

    def ask(self, statement: str) -> Any:
        return self.run(statement, [{}])[1][0]


@contextlib.contextmanager
def worker(core: int, *command: str, **environment: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(
        ["taskset", "-c", str(core), *command],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        env={**os.environ, **environment},
    ) as process:
        try:
            yield process
        finally:
            process.kill()


@cache
def cypher_client() -> str:
    program = f"{ROOT}/build/cypher_client/cypher_client"
    sys.path.append(str(ROOT))
    go = importlib.import_module("tools.lint.toolchains").go()
    subprocess.run(
        ["go", "build", "-buildvcs=false", "-o", program],
        cwd=f"{ROOT}/tools/bench/cypher_client",
        env={**os.environ, **go.environment},
        check=True,
    )
    return program


@contextlib.contextmanager
def served(name: str, pid: int, url: str, key: str = "") -> Iterator[Engine]:
    with worker(1, cypher_client(), url, key) as client:
        yield Engine(name, client, pid)


@contextlib.contextmanager
def ladybug(database: Path) -> Iterator[Engine]:
    sys.path.append(f"{ROOT}/tests/support")
    packages = str(importlib.import_module("python_clients").installed("ladybug"))
    program = str(Path(__file__).with_name("ladybug_worker.py"))
    # -P keeps this folder's modules from hiding others of the same name.
    with worker(0, sys.executable, "-P", program, str(database), PYTHONPATH=packages) as process:
        yield Engine("Ladybug", process, process.pid)
