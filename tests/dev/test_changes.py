"""`./waggle check --changed` runs the tests that a change can affect."""

import subprocess

import pytest

from tools.dev import changes
from tools.dev.changes import affected, changed_files
from tools.dev.process import ROOT, CommandError
from tools.dev.selection import Selection, select

EVERYTHING = select("tests", ROOT)


def suites(*paths):
    found = affected(paths)
    return found.python | {folder for folder, _ in found.native}


@pytest.mark.parametrize(
    "path",
    ["storage/apply/records.cpp", "meson.build", "a/new/folder.cpp", "tests/golden/x", "tests/support/faultfs.c"],
)
def test_shared_and_unknown_files_affect_everything(path):
    assert affected([path]) == EVERYTHING


def test_no_change_affects_nothing():
    assert affected([]) == Selection()


@pytest.mark.parametrize(
    ("path", "runs", "spares"),
    [
        ("net/bolt/session.cpp", {"tests/unit/bolt", "tests/hub/test_isolation.py"}, {"tests/sim", "tests/unit/kv"}),
        ("docs/quickstart.md", {"tests/docs/test_manual_commands.py"}, {"tests/sim", "tests/auth/test_login.py"}),
        ("docs/guides/bolt.md", {"tests/bolt/test_bolt_python_driver.py"}, {"tests/hub/test_isolation.py"}),
        ("CHANGELOG.md", {"tests/contract/test_version.py"}, {"tests/contract/test_cases.py"}),
        ("tools/bench/graph.py", {"tests/bench/test_graph_bench.py"}, {"tests/graph_query/test_opencypher_tck.py"}),
        ("tools/lint/linters.py", {"tests/lint/test_linters.py"}, {"tests/hub/test_isolation.py"}),
        ("tests/unit/text/test_bm25.cpp", {"tests/unit/text"}, {"tests/unit/kv"}),
        ("tests/auth/test_login.py", {"tests/auth/test_login.py"}, {"tests/hub/test_isolation.py"}),
        ("tests/auth/test_deleted.py", {"tests/auth/test_login.py"}, {"tests/hub/test_isolation.py"}),
        ("tests/contract/01_server.http", {"tests/contract/test_cases.py"}, {"tests/auth/test_login.py"}),
        ("tests/support/power_cuts.py", {"tests/hub/test_power_cuts.py"}, {"tests/lint/test_linters.py"}),
        ("tests/support/ports.py", {"tests/auth/test_login.py"}, {"tests/unit/kv"}),
    ],
)
def test_a_change_runs_its_tests_and_spares_others(path, runs, spares):
    assert spares <= suites("meson.build")
    assert runs | {"tests/tidy/test_tidy.py"} <= suites(path)
    assert not spares & suites(path)


def test_every_rule_names_a_folder():
    assert [folder for folder in {**changes._FRONT_ENDS, **changes._TOOLS} if not (ROOT / folder).is_dir()] == []


def test_commits_edits_moves_and_new_files_count_as_changes(tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@t", *arguments], cwd=tmp_path, check=True)

    for name in ("edited", "moved", "same"):
        (tmp_path / name).write_text(name)
    git("init", "-q")
    git("add", ".")
    git("commit", "-qm", "first")
    git("mv", "moved", "arrived")
    git("commit", "-qm", "second")
    (tmp_path / "edited").write_text("again")
    (tmp_path / "new ü").write_text("")
    assert changed_files("HEAD", tmp_path) == ["edited", "new ü"]
    assert changed_files("HEAD~1", tmp_path) == ["arrived", "edited", "moved", "new ü"]
    with pytest.raises(CommandError, match="cannot compare with 'nowhere'"):
        changed_files("nowhere", tmp_path)
