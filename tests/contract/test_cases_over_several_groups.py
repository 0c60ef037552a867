"""The case files on three nodes, with every collection that they make spread over three replication groups."""
import pytest

from case_run import cases, runs


@pytest.fixture(scope="module")
def current(tmp_path_factory):
    yield from runs(tmp_path_factory, nodes=3, spread=True)


@pytest.mark.parametrize("path, number", cases(nodes=3, spread=True))
@pytest.mark.full
def test_case(current, path, number):
    current(path).check(number)
