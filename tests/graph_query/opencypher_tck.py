"""Runs the openCypher Technology Compatibility Kit through a node, and prints the cases that pass, by folder.

Results, side effects, and the type, name and phase of errors are compared. FOLDER holds `features` and `graphs`.
"""

import argparse
import collections
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from cypher_driver import PROGRAM, CypherError, Graph
from cypher_literals import canonical, parse
from cypher_over_http import UnsupportedError, graph_of_a_new_node
from node import built
from python_clients import installed


class MismatchError(Exception):
    pass


def require_equal(what, actual, expected):
    if actual != expected:
        raise MismatchError(f"{what}: expected {expected}, got {actual}")


def contents(graph):
    """What the TCK counts as side effects, read by queries and not taken from the engine's counters."""
    rows = graph.rows(
        "MATCH (n) RETURN 'nodes' AS kind, id(n) AS id, properties(n) AS properties, labels(n) AS labels UNION ALL "
        "MATCH ()-[r]->() RETURN 'relationships' AS kind, id(r) AS id, properties(r) AS properties, [] AS labels"
    )
    found = {"nodes": set(), "relationships": set(), "labels": set(), "properties": set()}
    for kind, id, properties, labels in rows:
        found[kind].add(id)
        found["labels"].update(labels)
        found["properties"].update((kind, id, key, canonical(value)) for key, value in properties.items())
    return found


class Scenario:
    def __init__(self, graph, folder):
        self.graph, self.folder = graph, folder
        self.parameters = {}
        self.outcome = self.effects = None
        graph.reset()

    def run_step(self, step):
        argument = step.get("argument", {})
        table = [[cell["value"] for cell in row["cells"]] for row in argument.get("dataTable", {}).get("rows", [])]
        given = argument["docString"]["content"] if "docString" in argument else table
        for pattern, action in (
            (r"an empty graph|any graph", lambda _: None),
            (r"the (\S+) graph", self.load_graph),
            (r"having executed:", self.graph.run),
            (r"parameters are:", self.set_parameters),
            (r"there exists a procedure ([\w.]+)\((.*)\) :: \((.*)\) ?:", self.add_procedure),
            (r"executing query:", self.execute),
            (r"executing control query:", self.execute_control_query),
            (r"the result should be(.*)", self.check_result),
            (r"an? (\w+) should be raised at (.*): (.*)", self.check_error),
            (r"no side effects#?|the side effects should be:", self.check_effects),
        ):
            if found := re.fullmatch(pattern, step["text"]):
                return action(given, *found.groups())
        raise ValueError(f"unknown step: {step['text']}")

    def load_graph(self, _, name):
        self.graph.run((self.folder / "graphs" / name / f"{name}.cypher").read_text(encoding="utf-8"))

    def set_parameters(self, table):
        self.parameters = {name: parse(text) for name, text in table}

    def add_procedure(self, table, name, *signatures):
        inputs, outputs = (re.findall(r"(\w+) :: (\w+)", signature) for signature in signatures)
        self.graph.add_procedure(name, inputs, outputs, [list(map(parse, row)) for row in table[1:]])

    def execute(self, query):
        before = contents(self.graph)
        try:
            self.outcome = self.graph.run(query, self.parameters)
        except CypherError as error:
            self.outcome = error
        after = contents(self.graph)
        self.effects = {f"+{kind}": len(after[kind] - before[kind]) for kind in before}
        self.effects |= {f"-{kind}": len(before[kind] - after[kind]) for kind in before}

    def execute_control_query(self, query):
        self.outcome = self.graph.run(query, self.parameters)

    def check_result(self, table, manner):
        if isinstance(self.outcome, CypherError):
            raise self.outcome
        if table:
            require_equal("columns", self.outcome.columns, table[0])

        def texts(rows):
            lines = [[canonical(cell, "ignoring element order" in manner) for cell in row] for row in rows]
            return lines if ", in order" in manner else sorted(lines)

        require_equal("rows", texts(self.outcome.rows), texts(map(parse, row) for row in table[1:]))

    def check_error(self, _, kind, phase, name):
        error = self.outcome
        if not isinstance(error, CypherError):
            raise MismatchError(f"expected {kind} {name}, got {error.rows}")
        expected = kind, error.phase if phase == "any time" else phase, error.name if name == "*" else name
        require_equal(error.message, (error.type, error.phase, error.name), expected)
        self.check_effects([])

    def check_effects(self, table):
        expected = {name: int(count) for name, count in table if int(count)}
        require_equal("side effects", {name: count for name, count in self.effects.items() if count}, expected)


def cases_of(file):
    directory = str(installed("gherkin"))
    if directory not in sys.path:
        sys.path.insert(0, directory)
    from gherkin.parser import Parser
    from gherkin.pickles.compiler import Compiler

    return Compiler().compile({**Parser().parse(file.read_text(encoding="utf-8")), "uri": file.name})


def run_all(graph, folder, only=""):
    """The numbers of passed and of all cases by folder, and a name and an error for each case that fails."""
    if not (folder / "features").is_dir():
        raise FileNotFoundError(f"{folder} is not the TCK's folder: it has no `features`")
    total, passed, failures = collections.Counter(), collections.Counter(), []
    for file in sorted((folder / "features").rglob(f"*{only}*.feature" if only else "*.feature")):
        group = file.parent.relative_to(folder / "features").as_posix()
        for case in cases_of(file):
            total[group] += 1
            scenario = Scenario(graph, folder)
            try:
                for step in case["steps"]:
                    scenario.run_step(step)
                passed[group] += 1
            except (MismatchError, CypherError, UnsupportedError) as error:
                failures.append((f"{file.stem} {case['name']}", error))
    counts = {group: (passed[group], total[group]) for group in sorted(total)}
    return counts | {"All": (passed.total(), total.total())}, failures


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", metavar="FOLDER", type=pathlib.Path)
    parser.add_argument("--only", default="", help="a part of the names of the feature files to run")
    parser.add_argument(
        "--library", dest="in_process", action="store_true", help="use the library's test program, and no node"
    )
    arguments = parser.parse_args()
    with Graph(built(PROGRAM)) if arguments.in_process else graph_of_a_new_node() as graph:
        counts, failures = run_all(graph, arguments.folder, arguments.only)
    for name, error in failures:
        print(f"{name}: {error}")
    for group, (passed, total) in counts.items():
        print(f"{group:<36}{passed:>6,} of {total:,}")
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
