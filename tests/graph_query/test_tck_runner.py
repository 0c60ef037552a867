"""The TCK's runner notices each kind of difference, in the library and through a node."""

import pytest

from opencypher_tck import run_all

FEATURE = '''
Feature: Runner
  Scenario: Result
    Given an empty graph
    When executing query:
      """
      CREATE p = (:A {x: 1})-[:T]->() WITH p UNWIND [1, 2] AS i RETURN i, [p, 'a'] AS both
      """
    Then the result should be, in order:
      | i | both |
      | 1 | [<(:A {x: 1})-[:T]->()>, 'a'] |
      | 2 | [<(:A {x: 1})-[:T]->()>, 'a'] |
    And the side effects should be:
      | +nodes | 2 |
      | +relationships | 1 |
      | +labels | 1 |
      | +properties | 1 |

  Scenario: Error
    Given any graph
    When executing query:
      """
      RETURN x
      """
    Then a SyntaxError should be raised at compile time: UndefinedVariable
'''
FIRST_ROW = "      | 1 | [<(:A {x: 1})-[:T]->()>, 'a'] |\n"


@pytest.fixture(params=["graph", "node_graph"])
def back_end(request):
    return request.getfixturevalue(request.param)


def run_feature(graph, folder, text):
    (folder / "features/own").mkdir(parents=True)
    (folder / "features/own/runner.feature").write_text(text)
    return run_all(graph, folder)


def test_right_expectations_pass(back_end, tmp_path):
    counts, failures = run_feature(back_end, tmp_path, FEATURE)
    assert not failures
    assert counts == {"own": (2, 2), "All": (2, 2)}


@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("| i |", "| j |"),
        ("| 1 | [", "| 1.0 | ["),
        ("| 1 | [", "| true | ["),
        (FIRST_ROW, ""),
        (FIRST_ROW, FIRST_ROW * 2),
        ("UNWIND [1, 2]", "UNWIND [2, 1]"),
        ("[p, 'a']", "['a', p]"),
        ("<(:A {x: 1})", "<(:B {x: 1})"),
        ("<(:A {x: 1})", "<(:A {x: 2})"),
        ("-[:T]->()>", "<-[:T]-()>"),
        ("+nodes | 2", "+nodes | 1"),
        ("      | +properties | 1 |\n", ""),
        ("RETURN x", "RETURN 1"),
        ("SyntaxError", "TypeError"),
        ("compile time", "runtime"),
        ("UndefinedVariable", "UnexpectedSyntax"),
    ],
)
def test_a_wrong_expectation_fails(back_end, tmp_path, right, wrong):
    counts, failures = run_feature(back_end, tmp_path, FEATURE.replace(right, wrong, 1))
    assert len(failures) == 1
    assert counts["All"] == (1, 2)
