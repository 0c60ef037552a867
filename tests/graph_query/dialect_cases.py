"""The statements in dialect/, each with Neo4j's answer. Those of a file run in order on one graph."""

from pathlib import Path

from cypher_driver import CypherError
from cypher_literals import canonical

FILES = sorted(Path(__file__).with_name("dialect").glob("*.txt"))


def cases_of(file):
    """Pairs of a statement and its answer, which is indented below it."""
    lines = file.read_text().splitlines()
    return [(statement, answer.strip()) for statement, answer in zip(lines[::2], lines[1::2], strict=True)]


def answer_of(graph, statement):
    """The rows in any order."""
    try:
        return " ".join(sorted(map(canonical, graph.run(statement).rows))) or "no rows"
    except CypherError:
        return "error"


def differences(graph, file):
    graph.reset()
    answers = ((statement, answer_of(graph, statement), expected) for statement, expected in cases_of(file))
    return [
        f"{statement}\n  got:      {got}\n  expected: {expected}"
        for statement, got, expected in answers
        if got != expected
    ]
