"""What builds, packages and starts a node runs on Debian's Python, which is older than that of the tests."""

import subprocess
import tomllib

import pytest

from tools.dev.environment import VERSION
from tools.dev.process import ROOT
from tools.lint.linters import older_targets

PATTERNS = list(older_targets(ROOT / "ruff.toml"))
# These import the embedder's packages. tests/embedder runs them in its environment.
WITH_OWN_PACKAGES = ("tests/embedder/", "tools/bench/", "tools/embedder/")
# Prints the repository's files that were loaded.
LOAD = """
import importlib, os, runpy, sys

root = os.getcwd()
sys.path.insert(0, root)
for path in sys.argv[1:]:
    folder = os.path.dirname(path)
    if os.path.exists(f"{folder}/__init__.py"):
        importlib.import_module(path.removesuffix(".py").replace("/", "."))
    else:
        sys.path.insert(0, f"{root}/{folder}")
        runpy.run_path(path)
        sys.path.pop(0)
for module in list(sys.modules.values()):
    if (getattr(module, "__file__", None) or "").startswith(f"{root}/"):
        print(os.path.relpath(module.__file__))
"""


def git(*arguments):
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).splitlines()


def python_files(*patterns):
    files = git("ls-files", "--cached", "--others", "--exclude-standard", *patterns)
    return [file for file in files if file.endswith(".py")]


def on_debians_python(program, files):
    return subprocess.check_output(["/usr/bin/python3", "-IB", "-c", program, *files], cwd=ROOT, text=True)


@pytest.mark.parametrize("pattern", PATTERNS)
def test_the_listed_files_compile(pattern):
    files = python_files(pattern)
    assert files
    on_debians_python("import sys\nfor path in sys.argv[1:]: compile(open(path, 'rb').read(), path, 'exec')", files)


def test_they_load_and_import_only_listed_files():
    listed = python_files(*PATTERNS)
    loaded = on_debians_python(LOAD, [file for file in listed if not file.startswith(WITH_OWN_PACKAGES)]).splitlines()
    assert "tools/dev/build.py" in loaded
    assert set(loaded) <= set(listed)


def test_every_script_for_debians_python_is_listed():
    assert set(git("grep", "-l", "^#!/usr/bin/python3", "*.py")) <= set(python_files(*PATTERNS))


def test_the_linters_target_the_version_of_the_tests():
    assert tomllib.loads((ROOT / "ruff.toml").read_text())["target-version"] == f"py{VERSION.replace('.', '')}"
    assert f"\npython_version = {VERSION}\n" in (ROOT / "mypy.ini").read_text()
