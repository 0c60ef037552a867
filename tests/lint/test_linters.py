"""Each linter fails on a new file with a fault of its kind."""

import pytest

from lint_project import INTEGER_DIVISION, OLD_FILES


@pytest.mark.parametrize(
    ("linter", "path", "text", "finding"),
    [
        ("clang-format", "src/new.cpp", "int   one();\n", "clang-format-violations"),
        ("clang-tidy", "src/new.cpp", INTEGER_DIVISION, "bugprone-integer-division"),
        ("clang-tidy", "tests/new.hpp", "#pragma once\n" + INTEGER_DIVISION, "bugprone-integer-division"),
        ("clang-tidy", "src/new.cpp", '#include "absent.hpp"\n', "file not found"),
        ("ruff-check", "tests/new.py", "import os\n", "F401"),
        ("ruff-format", "tests/new.py", "count = ( 1 )\n", "+count = 1"),
        ("shellcheck", "tests/new.sh", "# shellcheck shell=sh\nls $1\n", "SC2086"),
        ("shellcheck", "new script", "#!/usr/bin/env bash\nls $1\n", "SC2086"),
    ],
)
def test_a_fault_fails_its_linter(project, linter, path, text, finding):
    project.write(path, text)
    assert project.failures() == [f"{linter} {path}"]
    assert finding in project.output


def test_mypy_is_strict_on_new_source_but_not_on_tests_or_old_imports(project):
    for path in ("src/new.py", "tests/new.py"):
        project.write(path, "def same(x):\n    return x\n")
    project.write("other/new.py", "count = 1\n")
    project.write("src/caller.py", "import old\n\nold.untyped(1)\n")
    assert project.failures() == ["mypy src/new.py"]
    assert "no-untyped-def" in project.output
    assert "mypy: 2 of 3 clean" in project.output


def test_fix_rewrites_only_new_files_among_the_named_paths(project):
    project.write("src/new.cpp", "int   one();\n")
    project.write("tests/new.py", "import os\ncount=1\n")
    assert project.failures("--fix", "tests") == []
    assert project.failures() == ["clang-format src/new.cpp"]
    assert project.failures("--fix") == []
    assert project.read("src/new.cpp") == "int one();\n"
    assert {path: project.read(path) for path in OLD_FILES} == OLD_FILES


def test_a_linter_that_cannot_run_fails(project):
    project.write("src/new.cpp", "int one();\n")
    assert project.failures("--build-dir", "absent") == ["clang-tidy (not run)"]
    project.write(".clang-tidy", "Checks: bugprone-misspelt\n")
    assert project.failures() == ["clang-tidy (not run)"]


def test_a_file_for_debians_python_is_checked_against_that_version(project):
    for path in ("tools/lint/process.py", "tools/lint/newer.py"):
        project.write(path, "from itertools import batched\n\nprint(batched)\n")
    project.write("tools/sample/syntax.py", "type Count = int\n")
    failed = project.failures()
    assert {"mypy tools/lint/process.py", "ruff-check tools/sample/syntax.py"} <= set(failed)
    assert not [line for line in failed if "newer" in line]
