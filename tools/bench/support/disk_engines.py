"""What `bench on_disk` compares: a node, plain or encrypted, and the libraries of disk_worker.py."""

import contextlib
import json
import os
import re
import secrets
import subprocess
import sys
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

from support import datasets, harness, pypi
from support.engines import ids, packed


@dataclass(frozen=True)
class Setting:
    """`effort` is `ef`, or the lists to probe; 0 is the default. `oversampling` times the results are rescored."""

    effort: int = 0
    oversampling: int = 0


@dataclass
class Answer:
    rows: list[int]
    seconds: float
    cpu_seconds: float


class Engine(Protocol):
    name: str
    directory: Path
    #: Those worth trying; 0 where the engine decides.
    oversamplings: Sequence[int]

    @property
    def pid(self) -> int: ...
    def fill(self, rows: Path) -> None:
        """From a .npy file, until all are indexed. Nothing runs afterwards."""

    def open(self) -> None: ...
    def search(self, query: Any, setting: Setting) -> Answer: ...
    def evict(self) -> None:
        """Drops from the page cache what the engine keeps on disk."""

    def close(self) -> None: ...


def evict(paths: Iterable[Path | str]) -> None:
    for path in paths:
        try:
            descriptor = os.open(path, os.O_RDONLY)
        except FileNotFoundError:
            continue
        os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        os.close(descriptor)


def process_figure(pid: int, file: str, name: str) -> int:
    found = re.search(rf"^{name}:\s+(\d+)", Path(f"/proc/{pid}/{file}").read_text(), re.MULTILINE)
    return int(found[1]) if found else 0


class Node:
    """Asked over HTTP, which its times include."""

    oversamplings: Sequence[int] = (0,)

    def __init__(self, parent: Path, dimension: int, budget_mib: int, encrypted: bool) -> None:
        self.name, self.dimension = "waggle, encrypted" if encrypted else "waggle", dimension
        self.directory = parent / self.name.replace(", ", "-")
        self.settings = ["server.threads=2", f"tenancy.memory_budget_mb={budget_mib}"]
        self.node: Any = None
        if encrypted:
            key = parent / "master.key"
            key.touch(mode=0o600)
            key.write_text(secrets.token_hex(32))
            self.settings += ["tenancy.encryption.enabled=true", f"tenancy.encryption.key_file={key}"]
            self.settings += ["hub.tenant_isolation=storage"]

    @property
    def pid(self) -> int:
        return int(self.node.process.pid)

    def fill(self, rows: Path) -> None:
        self.open()
        self.node.call("POST", "/collections", {"name": "c", "dimension": self.dimension, "on_disk": True})
        control = [harness.program("wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{self.node.port}"]
        subprocess.run(
            [*control, "import", rows, "--collection", "c", "--start-id", "0"], check=True, stdout=subprocess.DEVNULL
        )
        while not self.node.call("POST", "/collections/c/force-save")["flushed"]:
            pass
        self.close()

    def open(self) -> None:
        self.node = harness.Node(str(self.directory), *self.settings, cores="0,1", port=harness.free_port())

    def search(self, query: Any, setting: Setting) -> Answer:
        body = {"vector": packed(query), "limit": datasets.K, "include_vectors": False}
        if setting.effort:
            body["params"] = {"ef": setting.effort}
        with contextlib.closing(self.node.connect()) as connection:
            connection.connect()
            began, cpu = time.perf_counter(), self.node.cpu_seconds()
            rows = ids(self.node.call("POST", "/collections/c/search", body, connection=connection))
            return Answer(rows, time.perf_counter() - began, self.node.cpu_seconds() - cpu)

    def evict(self) -> None:
        evict(self.directory.rglob("*"))

    def close(self) -> None:
        if self.node:
            self.node.stop()
        self.node = None


class Library:
    """Timed inside its process, for one query per call."""

    oversamplings: Sequence[int] = (2, 4, 8, 16)

    def __init__(self, parent: Path, name: str) -> None:
        self.name, self.directory = name, parent / name
        self.command = [
            sys.executable,
            "-P",
            str(Path(__file__).with_name("disk_worker.py")),
            name,
            str(self.directory),
        ]
        self.environment = {**os.environ, "PYTHONPATH": pypi.installed("disk-libraries")}
        self.process: Any = None
        self.cold_files: list[str] = []

    @property
    def pid(self) -> int:
        return int(self.process.pid)

    def fill(self, rows: Path) -> None:
        self.directory.mkdir()
        subprocess.run(["nice", *self.command, rows], env=self.environment, check=True)

    def answer(self) -> Any:
        return json.loads(self.process.stdout.readline() or sys.exit(f"{self.name} has ended"))

    def ask(self, *job: Any) -> Any:
        print(json.dumps(job), file=self.process.stdin, flush=True)
        return self.answer()

    def open(self) -> None:
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(self.command, env=self.environment, stdin=pipe, stdout=pipe, text=True)
        self.cold_files = self.answer()
        self.ask("open")

    def search(self, query: Any, setting: Setting) -> Answer:
        answer = self.ask("search", query.tolist(), setting.effort, setting.oversampling)
        return Answer(answer["rows"], answer["seconds"], answer["cpu"])

    def evict(self) -> None:
        self.ask("unmap")
        evict(self.cold_files)

    def close(self) -> None:
        if self.process:
            self.process.terminate()
            self.process.wait()
