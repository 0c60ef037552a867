"""clang-tidy gets its flags from a unity build, and its cache never hides a finding."""

import pytest

from lint_project import Project

FAILED = ["clang-tidy src/new.cpp"]
# This is clean while `number` is a double. The old header has a finding of its own.
SOURCE = """#include "src/old.hpp"
#ifdef INTEGERS
#define number int
#endif
double quarter(number n) { return n / 4; }
"""
CHANGES = {
    "source": lambda project: project.write("src/new.cpp", SOURCE.replace("ifdef", "ifndef")),
    "header": lambda project: project.write("src/old.hpp", "using number = int;\n"),
    "shadowing header": lambda project: project.write("src/src/old.hpp", "using number = int;\n"),
    "flags": lambda project: project.configure("-DINTEGERS"),
    "configuration": lambda project: project.write(".clang-tidy", "Checks: -*,modernize-use-trailing-*\n"),
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_invalidates_the_cache(project, change):
    project.write("src/new.cpp", SOURCE)
    assert project.failures() == []
    CHANGES[change](project)
    assert project.failures() == FAILED


def test_another_clone_gets_passes_and_failures_from_the_cache(project, tmp_path):
    project.write("src/new.cpp", SOURCE.replace("ifdef", "ifndef"))
    project.write("src/new.hpp", "#pragma once\n#include <cstddef>\n")
    project.commit()
    assert project.failures() == FAILED
    assert "cached" not in project.output
    clone = Project(tmp_path / "clone")
    project.git("clone", ".", clone.root)
    clone.configure()
    assert clone.failures() == FAILED
    assert "clang-tidy: 1 of 2 clean (2 cached)" in clone.output


@pytest.mark.parametrize("pch", ["-fpch-preprocess -include pch.hpp -Wno-restrict", "-include-pch pch.hpp.pch"])
def test_sources_and_headers_get_their_targets_flags_without_the_precompiled_header(project, pch):
    project.configure(f"{pch} -DANSWER=42")
    for path in ("src/new.cpp", "src/new.hpp"):
        project.write(path, "static_assert(ANSWER == 42);\n")
    assert project.failures() == []
    assert "clang-tidy: 2 of 2 clean" in project.output


def test_a_finding_in_a_sources_own_header_fails_both(project):
    project.write("src/new.cpp", '#include "src/new.hpp"\n')
    project.write("src/new.hpp", "#pragma once\ninline double third(int n) { return n / 3; }\n")
    assert project.failures() == [*FAILED, "clang-tidy src/new.hpp"]


def test_a_compile_error_counts_even_inside_an_old_header(project):
    project.write("src/new.cpp", SOURCE)
    project.write("src/old.hpp", "using number = double;\nstatic_assert(false);\n")
    assert project.failures() == FAILED
