"""In a unity file, a source's file-local functions are visible to the sources after it. A clash of two variables or
types is a compile error, but two functions of one name become overloads, and a call may silently get the other."""

import collections
import json
import pathlib
import re
import subprocess

from test_tidy import ROOT, product_sources, text_of, tracked


def unity_files():
    for path in tracked("meson.build"):
        for sources in re.findall(r"\.unity\.cpp', input: \[(.*?)\]", text_of(path), re.S):
            yield [str(pathlib.Path(path).parent / name) for name in re.findall(r"'(.*?)'", sources)]


def accidental_overloads(root, sources, units):
    command = ["ctags-universal", "--output-format=json", "--kinds-c++=fp", "-f", "-", *sources]
    local, declared_in = collections.defaultdict(set), collections.defaultdict(set)
    for tag in map(json.loads, subprocess.check_output(command, cwd=root, text=True).splitlines()):
        if tag.get("scopeKind", "namespace") == "namespace" and not tag["name"].startswith("operator"):
            declared_in[tag["name"]].add(tag["path"])
            if "__anon" in tag.get("scope", ""):
                local[tag["path"]].add(tag["name"])
    return [
        f"{name}() of {source} is a candidate for a call in {later}: rename it"
        for unit in units
        for at, source in enumerate(unit)
        for name in sorted(local[source])
        for later in unit[at + 1 :]
        if any(path == later or path.endswith(".hpp") for path in declared_in[name])
        and re.search(rf"(?<![\w.:>]){name}\(", (pathlib.Path(root) / later).read_text())
    ]


def test_no_file_local_function_overloads_another():
    units = list(unity_files())
    assert len(units) > 50
    problems = accidental_overloads(ROOT, product_sources(), units)
    assert not problems, "\n".join(problems)


def test_an_accidental_overload_is_found(tmp_path):
    (tmp_path / "a.cpp").write_text("namespace { int twice(int n) { return 2 * n; } }\n")
    (tmp_path / "b.cpp").write_text("namespace { long twice(long n) { return 2 * n; } }\nlong b = twice(1);\n")
    assert len(accidental_overloads(tmp_path, ["a.cpp", "b.cpp"], [["a.cpp", "b.cpp"]])) == 1
    assert accidental_overloads(tmp_path, ["a.cpp", "b.cpp"], [["a.cpp"], ["b.cpp"]]) == []
