"""Coverage counts the lines of coroutines and of killed processes, in the chosen code only."""

import signal
import subprocess

from tools.dev.coverage import report, scope
from tools.dev.coverage.command import instrumented_tree
from tools.dev.process import ROOT

PROJECT = """
project('p', 'cpp', default_options: ['cpp_std=c++20'])
executable('p', 'main.cpp', link_with: [static_library('hub', 'net/hub/ask.cpp'), static_library('o', 'other.cpp')])
"""
COROUTINE = """#include <coroutine>
#include <cstdio>
#include "../../task.hpp"
task ask(int n) {
  if (n > 5) {
    std::puts("never");
  }
  std::puts("always");
  co_return;
}
"""
TASK = """struct task { struct promise_type {
  task get_return_object() { return {}; }
  std::suspend_never initial_suspend() { return {}; }
  std::suspend_never final_suspend() noexcept { return {}; }
  void return_void() {}
  void unhandled_exception() {}
}; };
task ask(int n);
"""
MAIN = """#include <coroutine>
#include <csignal>
#include "task.hpp"
int main(int count, char**) { ask(count); std::raise(SIGUSR1); }
"""


def test_a_killed_process_counts_the_lines_of_its_coroutine(tmp_path):
    files = {"meson.build": PROJECT, "net/hub/ask.cpp": COROUTINE, "task.hpp": TASK, "main.cpp": MAIN}
    (tmp_path / "net/hub").mkdir(parents=True)
    for name, text in (files | {"other.cpp": "int other() { return 1; }"}).items():
        (tmp_path / name).write_text(text)
    tree = instrumented_tree(tmp_path)
    tree.build()
    assert subprocess.run([tree.path / "p"], check=False).returncode == -signal.SIGKILL
    assert [notes.name for notes in tree.path.rglob("*.gcno")] == ["net_hub_ask.cpp.gcno"]
    areas = report.measure(tree.path, tmp_path)
    lines = areas.pop("hub client")
    assert lines.total >= 4
    assert lines.run == lines.total - 1
    assert (tree.path / "report/missing.txt").read_text().split("net/hub/ask.cpp")[1].splitlines()[0].endswith(" 6")
    assert not lines.enough
    assert not any(area.enough for area in areas.values()), "an area without lines is no success"


def test_every_prefix_names_sources():
    for prefixes in scope.AREAS.values():
        for prefix in prefixes:
            assert list(ROOT.glob(f"{prefix}*cpp")), prefix
