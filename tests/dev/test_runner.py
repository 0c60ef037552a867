"""No failure of a build or of a test program is counted as a pass."""

import pytest

from tools.dev import commands
from tools.dev.build import BuildTree
from tools.dev.process import CommandError
from tools.dev.suites import Suite, Tally, run_suites, tally_of

DOCTEST = "[doctest] test cases: 9 | {} passed | {} failed | 4 skipped\n[doctest] assertions: 70 | 70 passed | 0 failed"


@pytest.mark.parametrize(
    ("output", "status", "expected"),
    [
        (DOCTEST.format(9, 0), 0, Tally(9)),
        (DOCTEST.format(7, 2), 1, Tally(7, 2)),
        (DOCTEST.format(9, 0), 66, Tally(9, 1)),
        (DOCTEST.format(0, 0), 0, Tally(0, 1)),
        ("..F\n2 failed, 30 passed, 1 skipped, 5 deselected, 3 errors in 9.1s", 1, Tally(30, 5, 1)),
        ("no tests ran in 0.1s", 5, Tally(0, 1)),
        ("12 passed, 0 failed", 0, Tally(12)),
        ("3 runs, no violation", 0, Tally(1)),
    ],
)
def test_results_are_counted(output, status, expected):
    assert tally_of(output, status) == expected


def test_a_hung_or_missing_program_fails_and_the_others_run(tmp_path):
    suites = [Suite("hung", ["sleep", "600"], seconds_max=1), Suite("missing", ["./missing"]), Suite("good", ["true"])]
    assert run_suites(suites, tmp_path, 2) == Tally(1, 2)


def test_a_build_shows_an_estimate_one_progress_line_and_only_errors(tmp_path, capsys):
    (tmp_path / "meson.build").write_text("project('p', 'c')\nexecutable('p', 'a.c', 'b.c')\n")
    (tmp_path / "a.c").write_text("int main(void) { int unused; return 0; }\n")
    (tmp_path / "b.c").write_text("int b;\n")
    tree = BuildTree(tmp_path / "build", [], source=tmp_path)
    tree.build()
    estimate, progress = capsys.readouterr().out.splitlines()
    assert "about 1 min" in estimate
    assert progress.startswith("  0% 50% 100% built in")
    assert "unused" in (tree.path / "build.log").read_text()
    (tmp_path / "b.c").write_text("int b = nowhere;\n")
    with pytest.raises(CommandError, match=r"b\.c:1.*nowhere"):
        tree.build()


def test_a_full_check_runs_all_stages_or_the_named_ones(monkeypatch):
    stages = {"first": lambda: Tally(1), "second": lambda: Tally(10, 1), "third": lambda: Tally(100)}
    monkeypatch.setattr(commands, "FULL_STAGES", stages)
    assert commands.full_check([]) == Tally(111, 1)
    assert commands.full_check(["third", "first"]) == Tally(101)
    with pytest.raises(CommandError, match="no stage 'fourth'; there are: first second third"):
        commands.full_check(["first", "fourth"])
