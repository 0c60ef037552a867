"""Screening files together finds the faults that a run on each file alone finds, and no others."""

import os
import re
import shlex
import shutil

import pytest

# It is long enough to be precompiled, and simdjson.h makes its includers' units worth merging.
SHARED = '#pragma once\n#include "src/simdjson.h"\nnamespace lib {\nstruct widget {};\nint get();\n}\n'
PADDING = "// padding\n" * 12_000
# Each file's text, and the check that must report it. The first file would hide many of them in a plain unity file.
FAULTS = {
    "neighbour": (
        '#include "src/extra.hpp"\nint divide(int);\nint call() { return divide(1); }\nstruct widget {};',
        None,
    ),
    "syntax_tree": ("double third(int n) { return n / 3; }", "bugprone-integer-division"),
    "parameter": ("int one(int n) { return 1; }", "misc-unused-parameters"),
    "reserved": ("int a__b;", "bugprone-reserved-identifier"),
    "enumeration": ("enum class colour { red };", "performance-enum-size"),
    "virtuals": ("struct a { virtual void f(); };\nstruct b : a { void f(); };", "modernize-use-override"),
    "called": ("int divide(int n) { return n ? 1 : 1 / n; }", "clang-analyzer-core.DivideZero"),
    "across_calls": (
        "int pick(int* p, int n) { if (n > 2) return 2; if (n > 1) return 1; return *p; }\n"
        "int first() { return pick(nullptr, 0); }",
        "clang-analyzer-core.NullDereference",
    ),
    "unused_using": ("using lib::get;", "misc-unused-using-decls"),
    "unused_alias": ("namespace other = lib;", "misc-unused-alias-decls"),
    "macro": ("#define TWICE(x) x * 2", "bugprone-macro-parentheses"),
    "included_source": ('#include "src/empty.c"', "bugprone-suspicious-include"),
    "forward": ("struct widget;", "bugprone-forward-declaration-namespace"),
    "test_cases": ("void\nTEST_CASE();\nint _global;", "bugprone-reserved-identifier"),
    "missing_include": ("int two() { return extra(); }", "clang-diagnostic-error"),
}
HEADER_FAULTS = {
    "syntax tree": ("inline double third(int n) { return n / 3; }", "bugprone-integer-division"),
    "macro": ("#define TWICE(x) x * 2", "bugprone-macro-parentheses"),
    "macro use": ("inline int next(int n) { return SQUARE(n++); }", "bugprone-macro-repeated-side-effects"),
    "missing include": ("inline int two() { return lib::get(); }", "clang-diagnostic-error"),
}


@pytest.fixture(autouse=True)
def libraries(project):
    project.write(".clang-format", "DisableFormat: true\n")
    project.write("tools/precompiled/core_pch.hpp", "")
    project.write("src/simdjson.h", "#pragma once\n#define SQUARE(x) ((x) * (x))\n")
    project.write("src/shared.hpp", SHARED + PADDING)


@pytest.fixture
def calls(project, tmp_path):
    """Returns the command lines of clang-tidy's runs since the last call."""
    log, wrapper = tmp_path / "calls", tmp_path / "clang-tidy-22"
    wrapper.write_text(f'#!/bin/sh\necho "$*" >>{shlex.quote(str(log))}\nexec {shutil.which(wrapper.name)} "$@"\n')
    wrapper.chmod(0o755)
    project.environment["PATH"] = f"{tmp_path}:{os.environ['PATH']}"

    def take():
        lines = log.read_text().splitlines()
        log.unlink()
        return [line for line in lines if " -- " in line]

    return take


def write_units(project, *units, first=""):
    for unit in units:
        for stem, text in unit.items():
            project.write(f"src/{stem}.cpp", f'{first}#include "src/shared.hpp"\n{text}\n')
    project.configure_units({tuple(unit): "" for unit in units})


def findings(project, *options):
    """The file and the check of each finding of a run with an empty cache."""
    shutil.rmtree(project.environment["XDG_CACHE_HOME"], ignore_errors=True)
    project.failures("src", *options)
    return set(re.findall(r"src/(\w+\.[ch]pp):\d+:\d+: error: .*\[([\w.-]+)", project.output))


def test_every_seeded_fault_is_found_both_ways(project, calls):
    project.write("src/extra.hpp", "#pragma once\nint extra();\n" + PADDING)
    project.write("src/empty.c", "")
    write_units(project, {stem: text for stem, (text, _) in FAULTS.items()})
    seeded = {(f"{stem}.cpp", check) for stem, (_, check) in FAULTS.items() if check}
    assert findings(project) == seeded
    assert ["--checks" in call for call in calls() if "src/neighbour.cpp" in call] == [True], "it was not screened"
    assert findings(project, "--thorough") == seeded


@pytest.mark.parametrize("header", ["a.hpp", "without_source.hpp"])
@pytest.mark.parametrize("fault", HEADER_FAULTS)
def test_a_fault_in_a_precompiled_header_is_found(project, fault, header):
    text, check = HEADER_FAULTS[fault]
    project.write(f"src/{header}", f'#pragma once\n#include "src/simdjson.h"\n{text}\n{PADDING}')
    write_units(project, dict.fromkeys("abc", ""), first=f'#include "src/{header}"\n')
    assert findings(project) == {(header, check)}


def test_a_fault_in_a_template_is_found_through_the_file_that_instantiates_it(project):
    project.write("src/shared.hpp", SHARED + "template <class T> double half(T n) { return n / 2; }\n" + PADDING)
    write_units(project, {"a": "double x() { return half(1); }", "b": "", "c": ""})
    assert findings(project) == {("shared.hpp", "bugprone-integer-division")}
    project.write("src/a.cpp", "")
    assert project.failures("src") == []


def test_clean_units_are_read_as_one_and_cached_by_file(project, calls):
    write_units(project, {"a": "", "b": ""}, {"c": "", "d": ""})
    assert project.failures("src") == []
    runs = calls()
    assert all("--checks" in run for run in runs)
    assert sum("bugprone-integer-division" in run for run in runs) == 1
    assert len({run.split()[-1] for run in runs}) == 2, "the sources share a layer, which their header does not get"
    project.write("src/b.cpp", "int edited;\n")
    assert project.failures("src") == []
    assert ["src/b.cpp" in run for run in calls()] == [True]
    assert project.failures("src", "--thorough") == []
    assert "clang-tidy: 5 of 5 clean (1 cached)" in project.output


def test_units_whose_names_clash_are_screened_apart(project):
    clash = "namespace { int same; }\n"
    write_units(project, {"a": clash, "b": ""}, {"c": clash, "d": FAULTS["syntax_tree"][0]})
    assert findings(project) == {("d.cpp", "bugprone-integer-division")}
    assert "lost time" not in project.output


def test_a_finding_that_only_the_unit_has_does_not_count(project):
    project.write("src/a.hpp", "#pragma once\nnamespace one { struct gadget; }\n")
    write_units(project, {"a": '#include "src/a.hpp"', "b": "namespace two { struct gadget {}; }", "c": ""})
    assert project.failures("src") == []
    assert "clean only alone: src/a.cpp\n" in project.output
