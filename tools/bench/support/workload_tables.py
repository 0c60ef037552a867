"""The workload's figures as Markdown tables, and its targets."""

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from support.workload_model import READS

WRITES = {"import": "import until indexed", "replace": "replace 200 documents", "payload": "set a key on all points"}
ENGINES = {"waggle": "Waggle", "library": "qdrant-edge", "base": "the earlier build"}
TITLES = {name: row.title for name, row in READS.items()} | WRITES
HTTP_SECONDS = 60e-6
#: What rounds to 0.99. The timed queries are not those that chose the ef.
RECALL_MIN = 0.985


@dataclass
class Figure:
    case: str
    #: Of one collection.
    points: int
    #: "idle", "trickle", "write", or "after" for the reads that check the writes.
    state: str
    row: str
    engine: str
    cpu_seconds: float
    recall: float = 1.0
    ef: int | None = None
    answers: int = 0
    wrong: int = 0


def rounded(value: float) -> str:
    return f"{value:,.0f}" if value >= 10 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def table(caption: str, columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [f"| {' | '.join(row)} |" for row in rows if any(row[1:])]
    head = [f"| {' | '.join([caption, *columns])} |", "|---|" + "---:|" * len(columns)]
    return "\n".join(head + lines) if lines else ""


class Tables:
    def __init__(self, figures: Sequence[Figure]) -> None:
        self.figures = {(f.case, f.state, f.row, f.engine): f for f in figures}
        self.cases = list(dict.fromkeys(f.case for f in figures))
        self.engines = [engine for engine in ENGINES if any(f.engine == engine for f in figures)]

    def _seconds(self, case: str, state: str, row: str, engine: str) -> float:
        figure = self.figures.get((case, state, row, engine))
        return figure.cpu_seconds if figure else math.nan

    def _limits(self, f: Figure) -> Iterator[tuple[str, float]]:
        """The most CPU that each target allows; NaN if the run lacks its baseline."""
        library, base = (self._seconds(f.case, f.state, f.row, engine) for engine in ("library", "base"))
        if f.state == "trickle":
            yield "beside writes: 1.5 × idle", 1.5 * self._seconds(f.case, "idle", f.row, "waggle")
        elif f.state == "idle":
            yield "reads: the library + 60 µs", library + HTTP_SECONDS
            if f.row == "search" and f.points >= 6000:
                yield "search: half the library", library / 2
            if f.row == "grouped":
                yield "grouped search: 4 × plain", 4 * self._seconds(f.case, "idle", "search", "waggle")
        elif f.row == "payload":
            yield "payload update: 30 % of the earlier build", 0.3 * base
        elif f.row == "import":
            yield "import: ahead of the library", library
            yield "import: 2.5 × the earlier rate", base / 2.5
        elif f.row == "replace":
            yield "replacing: a third of the earlier build", base / 3
            if f.points > 100_000:
                smaller = self._seconds("100,000 points", "write", "replace", "waggle")
                yield "replacing: 2 × that at 100,000 points", 2 * smaller

    def verdicts(self, f: Figure) -> dict[str, bool | None]:
        """Whether each target is met. None: not measured."""
        # Deleted points stay in an engine's term statistics for a while, which reorders close scores.
        right = not f.wrong and (f.recall >= RECALL_MIN or (f.row, f.state) == ("text", "trickle"))
        limits = self._limits(f) if f.engine == "waggle" else ()
        return {target: None if math.isnan(most) else right and f.cpu_seconds <= most for target, most in limits}

    def _time(self, f: Figure | None) -> str:
        if not f:
            return "–"
        text = rounded(f.cpu_seconds * (1 if f.state == "write" else 1e6)) + ("†" if f.wrong else "")
        return f"**{text}**" if False in self.verdicts(f).values() else text

    def _times(self, caption: str, state: str) -> str:
        def cell(case: str, row: str) -> str:
            found = [self.figures.get((case, state, row, engine)) for engine in self.engines]
            return " / ".join(map(self._time, found)) if any(found) else ""

        rows = ([title, *(cell(case, row) for case in self.cases)] for row, title in TITLES.items())
        return table(f"{caption}: {' / '.join(ENGINES[engine] for engine in self.engines)}", self.cases, rows)

    def _recalls(self) -> str:
        def cell(case: str, row: str) -> str:
            found = [self.figures.get((case, "idle", row, engine)) for engine in self.engines]
            texts = [f"{f.recall:.3f}" + (f" ({f.ef})" if f.ef else "") if f else "–" for f in found]
            return " / ".join(texts) if any(f and (f.recall < 0.9995 or f.ef) for f in found) else ""

        rows = ([TITLES[row], *(cell(case, row) for case in self.cases)] for row in READS)
        return table("idle recall, where below 1 (`ef`, if raised)", self.cases, rows)

    def _targets(self) -> str:
        results: dict[str, dict[str, list[bool | None]]] = {}
        for figure in self.figures.values():
            for target, met in self.verdicts(figure).items():
                results.setdefault(target, {}).setdefault(figure.case, []).append(met)

        def cell(verdicts: list[bool | None]) -> str:
            known = [met for met in verdicts if met is not None]
            if all(known):
                return "met" if known else "not measured" if verdicts else ""
            return "**missed**" + (f" in {known.count(False)} of {len(known)}" if len(known) > 1 else "")

        rows = ([target, *(cell(cases.get(case, [])) for case in self.cases)] for target, cases in results.items())
        return table("target", self.cases, rows)

    def markdown(self) -> str:
        page = [self._times("idle, CPU µs", "idle"), self._times("beside writes, CPU µs", "trickle")]
        page += [self._times("CPU seconds", "write"), self._recalls(), self._targets()]
        legend = "Bold figures miss a target."
        if any(f.wrong and f.state != "after" for f in self.figures.values()):
            legend += " † marks an engine that gave an inexact or wrong answer."
        return "\n\n".join(filter(None, ["<!-- docs/benchmarks.md -->", legend, *page])) + "\n"
