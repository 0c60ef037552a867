"""Times the workload's reads: the engines take turns with the same requests, and every answer is checked."""

import collections
import statistics
from collections.abc import Iterator, Sequence

from support.report import Report
from support.workload_library import Embedded
from support.workload_model import READS, TENANT_POINTS, Model, Read
from support.workload_node import Served
from support.workload_oracle import Check, Oracle, WrongAnswerError
from support.workload_tables import Figure

Engine = Served | Embedded
TURN, TUNING_READS, RECALL = 48, 192, 0.99
#: An engine that would take longer gets only a turn's first requests.
TURN_SECONDS = 0.25
EFS = (None, 128, 160, 200, 256, 320, 400, 512, 768, 1024)


class Series:
    """One engine's turns at one row."""

    def __init__(self, engine: Engine, ef: int | None) -> None:
        self.engine, self.ef = engine, ef
        self.seconds: list[float] = []
        self.recalls: list[float] = []
        self.complaints: list[str] = []

    def turn(self, reads: Sequence[Read], checks: Sequence[Check]) -> None:
        seconds, answers = self.engine.read(reads, self.ef)
        self.seconds.append(seconds / len(reads))
        for check, answer in zip(checks[: len(reads)], answers, strict=True):
            try:
                self.recalls.append(check(answer))
            except WrongAnswerError as error:
                self.recalls.append(0)
                self.complaints.append(str(error))


class Reader:
    def __init__(self, case: str, model: Model, engines: Sequence[Engine], rows: Sequence[str], report: Report) -> None:
        self.case, self.model, self.engines, self.report = case, model, engines, report
        self.oracle = Oracle(model)
        # The library has no grouped search.
        self.rows = {row: [e for e in engines if row != "grouped" or isinstance(e, Served)] for row in rows}
        self._asked: collections.Counter[str] = collections.Counter()
        self._efs: dict[tuple[str, Engine], int | None] = {}
        self._turns: dict[tuple[str, Engine], int] = {}

    def _next(self, row: str, count: int) -> list[Read]:
        self._asked[row] += count
        return [self.model.read(READS[row], n) for n in range(self._asked[row] - count, self._asked[row])]

    def warm_up(self) -> None:
        for row, engines in self.rows.items():
            first, second = self._next(row, max(2, self.model.tenants)), self._next(row, 2)
            for engine in engines:
                # The library's tenants share their indexes.
                engine.read(first if isinstance(engine, Served) else first[:2], None)
                seconds = engine.read(second, None)[0] / len(second)
                self._turns[row, engine] = max(2, int(TURN_SECONDS / max(seconds, 1e-6)))
                if row == "grouped":
                    self._efs[row, engine] = self._efs.get(("search", engine))
            if READS[row].kind in ("dense", "hybrid"):
                self._choose_ef(row)

    def _choose_ef(self, row: str) -> None:
        reads = self._next(row, TUNING_READS)
        checks = self.oracle.checks(reads)
        for engine in self.rows[row]:
            for ef in EFS:
                series = Series(engine, ef)
                series.turn(reads, checks)
                self._efs[row, engine], recall = ef, statistics.fmean(series.recalls)
                if recall >= RECALL:
                    break
                if ef is None:
                    found = f"recall {recall:.3f} for {1e6 * series.seconds[0]:.0f} µs"
                    self.report.note(f"{self.case}, {row}, {engine.name}: {found} at the default ef")

    def measure(self, state: str, rounds: int) -> Iterator[Figure]:
        """A round has a turn of each row, so all rows see the same backlog of writes."""
        rows = {row: [Series(e, self._efs.get((row, e))) for e in engines] for row, engines in self.rows.items()}
        for number in range(rounds):
            for row, all_series in rows.items():
                writes = [self.model.replace_document()] if state == "trickle" else []
                reads = self._next(row, TURN)
                checks = self.oracle.checks(reads)
                for engine in self.engines if writes else ():
                    engine.write(writes, until_idle=False)
                for series in all_series[:: -1 if number % 2 else 1]:
                    series.turn(reads[: self._turns[row, series.engine]], checks)
        return (self._figure(state, row, series) for row, all_series in rows.items() for series in all_series)

    def _figure(self, state: str, row: str, series: Series) -> Figure:
        name, points = series.engine.name, TENANT_POINTS if self.model.tenants else self.model.size
        if series.complaints:
            self.report.note(f"wrong answer: {self.case}, {state}, {row}, {name}: {series.complaints[0]}")
        seconds, recall = statistics.median(series.seconds), statistics.fmean(series.recalls)
        counts = len(series.recalls), len(series.complaints)
        return Figure(self.case, points, state, row, name, seconds, recall, series.ef, *counts)
