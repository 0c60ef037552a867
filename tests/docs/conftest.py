import pathlib
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests" / "support"), str(ROOT / "tools" / "docs")]
pytest.register_assert_rewrite("reader_shell", "scenes")

from reader_shell import Shell, port_map  # noqa: E402


@pytest.fixture
def make_shell(tmp_path):
    """make_shell(name) opens a terminal on a machine of its own. pytest shows the logs if the test fails."""
    ports, shells = port_map(), []

    def make(name):
        shells.append(Shell(tmp_path / name, ports))
        return shells[-1]

    yield make
    for each in shells:
        each.close()
        print(each.logs())


@pytest.fixture
def shell(make_shell):
    return make_shell("machine")
