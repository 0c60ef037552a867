"""A RAG collection as applications use it, beside qdrant-edge-py: `./waggle bench workload`.

tools/bench/README.md has the method and the variables. A wrong answer of this build fails the run.
"""

import contextlib
import dataclasses
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# Before NumPy loads: its threads would spin on the engines' core.
os.environ["OPENBLAS_NUM_THREADS"] = "1"

from support import harness, variables
from support.report import Report
from support.workload_corpus import VECTORS, Corpus
from support.workload_library import Embedded
from support.workload_model import CHUNKS, READS, TENANT_POINTS, Model, Write
from support.workload_node import Served
from support.workload_reads import Engine, Reader
from support.workload_tables import ENGINES, TITLES, Figure, Tables

REPLACED_DOCUMENTS = 200


def chosen(variable: str, known: Iterable[str], default: str | None = None) -> list[str]:
    words = os.environ.get(variable, default or ",".join(known)).split(",")
    if unknown := [word for word in words if word not in known]:
        sys.exit(f"{variable}: there is no '{unknown[0]}'; there are {', '.join(known)}")
    return [name for name in known if name in words]


class Options:
    def __init__(self) -> None:
        self.builds = {"waggle": harness.BUILD, "base": os.environ.get("BENCH_BASE", "")}
        self.engines = chosen("BENCH_ENGINES", ENGINES, None if self.builds["base"] else "waggle,library")
        if "base" in self.engines and not Path(self.builds["base"], "tools/waggled/waggled").is_file():
            sys.exit("BENCH_BASE: it must name a build directory with tools/waggled/waggled")
        self.sizes = [size for size in variables.whole_numbers("BENCH_SIZES", "1000,6000,100000,1000000", 0) if size]
        if any(size % CHUNKS for size in self.sizes):
            sys.exit(f"BENCH_SIZES: a size must be a multiple of {CHUNKS}, the chunks of a document")
        self.tenants = variables.whole_number("BENCH_TENANTS", 1000)
        self.parts = chosen("BENCH_PARTS", [*TITLES, "reads", "trickle"])
        self.reads = [row for row in READS if row in self.parts or "reads" in self.parts]
        self.rounds = variables.checked("BENCH_ROUNDS", os.environ.get("BENCH_ROUNDS", "7"), 1)
        self.vectors = chosen("BENCH_VECTORS", VECTORS, "tokens")[0]
        self.keep = os.environ.get("BENCH_KEEP")


def copy(source: Path, target: Path) -> None:
    """Keeps the holes of sparse files, and leaves no partial copy under the target's name."""
    unfinished = target.with_suffix(f".{os.getpid()}")
    target.parent.mkdir(parents=True, exist_ok=True)
    subprocess.run(["cp", "-aH", source, unfinished], check=True)
    unfinished.rename(target)


class Case:
    """One size, or the tenants."""

    def __init__(self, options: Options, corpus: Corpus, points: int, tenants: int) -> None:
        self.options, self.points = options, points
        self.name = f"{tenants:,} tenants" if tenants else f"{points:,} points"
        self.model = Model(corpus, points * (tenants or 1), tenants, REPLACED_DOCUMENTS + options.rounds * len(READS))

    def _engine(self, name: str, root: Path) -> Engine:
        if name == "library":
            return Embedded(root / name, self.model.tenants > 0)
        return Served(name, self.options.builds[name], root / name, self.model.owners())

    def _kept(self, engine: Engine) -> Path | None:
        name = f"{engine.name}-{self.options.vectors}-{self.model.tenants or 1}x{self.points}"
        return Path(self.options.keep, name) if self.options.keep else None

    def _write(self, row: str, engines: Sequence[Engine], writes: Callable[[], Iterable[Write]]) -> list[Figure]:
        def work(engine: Engine) -> Figure:
            if row == "import":
                engine.create()
            return Figure(self.name, self.points, "write", row, engine.name, engine.write(writes(), until_idle=True))

        threads = ThreadPoolExecutor()
        try:
            return list(threads.map(work, engines))
        finally:
            # After an interrupt, closing the engines ends the threads.
            threads.shutdown(wait=False)

    def _fill(self, engines: Sequence[Engine], stack: contextlib.ExitStack) -> Iterator[Figure]:
        empty = []
        for engine in engines:
            if "import" not in self.options.parts and (kept := self._kept(engine)) and kept.exists():
                copy(kept, engine.directory)
            else:
                empty.append(engine)
            stack.callback(engine.close)
            engine.open()
        yield from self._write("import", empty, self.model.imports)
        for engine in engines:
            if (kept := self._kept(engine)) and not kept.exists():
                engine.close()
                copy(engine.directory, kept)
                engine.open()

    def run(self, report: Report) -> Iterator[Figure]:
        options, model = self.options, self.model
        with harness.data_directory() as root, contextlib.ExitStack() as stack:
            engines = [self._engine(name, Path(root)) for name in options.engines]
            yield from self._fill(engines, stack)
            if options.keep:
                for engine in engines:
                    engine.read([model.read(READS["search"], n) for n in range(model.tenants or 1)], None)
                self._write("load", engines, list)
            reader = Reader(self.name, model, engines, options.reads, report)
            reader.warm_up()
            yield from reader.measure("idle", options.rounds)
            has_writes = "replace" in options.parts or "payload" in options.parts
            if "trickle" in options.parts:
                yield from reader.measure("trickle", options.rounds)
                self._write("rest", engines if has_writes else [], list)
            if "replace" in options.parts:
                replacements = [model.replace_document() for _ in range(REPLACED_DOCUMENTS)]
                yield from self._write("replace", engines, replacements.copy)
            if "payload" in options.parts:
                yield from self._write("payload", engines, model.review_all().copy)
            if has_writes:
                yield from reader.measure("after", 1)


def progress(f: Figure) -> str:
    where = f"{f.case:17}{f.state:8}{f.row:12}{f.engine:8}"
    if f.state == "write":
        return f"{where}{f.cpu_seconds:10.2f} s"
    checked = f"recall {f.recall:.3f}, ef {f.ef or 'default'}, {f.wrong} of {f.answers} wrong"
    return f"{where}{1e6 * f.cpu_seconds:10,.0f} µs  {checked}"


def main() -> None:
    options, began = Options(), time.monotonic()
    report = Report("workload", f"A RAG collection with vectors of the kind '{options.vectors}', CPU time on one core")
    corpus, figures = Corpus(options.vectors), []
    os.sched_setaffinity(0, {1})
    cases = [(size, 0) for size in options.sizes] + [(TENANT_POINTS, options.tenants)] * bool(options.tenants)
    try:
        for points, tenants in cases:
            for figure in Case(options, corpus, points, tenants).run(report):
                figures.append(figure)
                print(f"{time.monotonic() - began:5.0f} s  {progress(figure)}", flush=True)
    finally:
        # An interrupted run keeps what it has measured.
        tables = Tables(figures)
        report.rows = [{**dataclasses.asdict(figure), "targets": tables.verdicts(figure)} for figure in figures]
        Path(report.directory, "workload.md").write_text(tables.markdown(), "utf-8")
        print(f"\n{tables.markdown()}")
        report.write()
    if wrong := sum(figure.wrong for figure in figures if figure.engine == "waggle"):
        sys.exit(f"Waggle gave {wrong} wrong answers")


if __name__ == "__main__":
    main()
