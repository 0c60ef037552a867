"""`./waggle test` picks the tests that its argument names, and builds only what they need."""

import pytest

from tools.dev.process import ROOT, CommandError
from tools.dev.selection import Selection, select

TEXT_SUITE = Selection(native={("tests/unit/text", "")})


@pytest.mark.parametrize(
    ("argument", "expected"),
    [
        ("tests/unit/text", TEXT_SUITE),
        ("unit/text", TEXT_SUITE),
        ("storage/text/bm25.cpp", TEXT_SUITE),
        ("tests/unit/text/test_bm25.cpp", Selection(native={("tests/unit/text", "--source-file=*/test_bm25.cpp")})),
        ("tests/unit/payload/model.cpp", Selection(native={("tests/unit/payload", "")})),
        ("rate windows: never", Selection(native={("tests/unit/auth", "--test-case=*rate windows: never*")})),
        ("tests/auth/test_login.py", Selection(python={"tests/auth/test_login.py"})),
        ("tests/tidy/test_tidy.py::test_names", Selection(python={"tests/tidy/test_tidy.py::test_names"})),
        ("include_dir*ons", Selection(python={"tests/tidy/test_tidy.py::test_include_directions"})),
        ("tests/contract/01_server.http", Selection(case_files={"01_server"})),
    ],
)
def test_an_argument_selects(argument, expected):
    assert select(argument, ROOT) == expected


def test_a_path_is_relative_to_the_callers_directory():
    assert select("text", ROOT / "tests/unit") == TEXT_SUITE


@pytest.mark.parametrize("argument", ["no such test anywhere", "LICENSE", "tests/golden", "tests/auth/test_gone.py"])
def test_selecting_nothing_is_an_error(argument):
    with pytest.raises(CommandError, match="no test matches"):
        select(argument, ROOT)


def test_only_black_box_tests_need_the_node():
    assert select("tests/tidy", ROOT).python_targets() == []
    assert "tools/waggled/waggled" in select("01_server", ROOT).python_targets()
