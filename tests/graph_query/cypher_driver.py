"""A graph in the process that driver.cpp makes."""

import json
import subprocess
from dataclasses import dataclass

from cypher_literals import parse

PROGRAM = "tests/graph_query/cypher-driver"


class CypherError(Exception):
    def __init__(self, answer):
        super().__init__(f"{answer['type']} at {answer['phase']}: {answer['name']}: {answer['message']}")
        self.type, self.name, self.message, self.phase = (answer[key] for key in ("type", "name", "message", "phase"))
        self.position = answer.get("line"), answer.get("column")


@dataclass
class Result:
    columns: list
    rows: list
    counters: dict
    writes: bool
    deletes: bool
    steps: int
    peak_bytes: int
    profile: dict | None


class Graph:
    def __init__(self, program):
        self._process = subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def __enter__(self):
        return self

    def __exit__(self, *error):
        self._process.kill()
        self._process.communicate()

    def _ask(self, request):
        self._process.stdin.write(json.dumps(request).encode() + b"\n")
        self._process.stdin.flush()
        line = self._process.stdout.readline()
        if not line:
            raise ChildProcessError(f"the driver ended with {self._process.wait()} at {str(request)[:500]}")
        return json.loads(line)

    def reset(self):
        self._ask({})

    def add_procedure(self, name, inputs, outputs, rows):
        """Fields are pairs of a name and a type. A row has the inputs, then the outputs."""
        self._ask({"procedure": name, "inputs": inputs, "outputs": outputs, "rows": rows})

    def run(self, query, parameters=None, **options):
        """The options are timeout_ms, memory_bytes, steps, rows_max, in_transaction and candidates."""
        answer = self._ask({"query": query, "parameters": parameters or {}, **options})
        if "message" in answer:
            raise CypherError(answer)
        answer["rows"] = [[parse(cell) for cell in row] for row in answer["rows"]]
        answer["profile"] = parse(answer["profile"])
        answer["counters"] = {name: count for name, count in answer["counters"].items() if count}
        return Result(**answer)

    def rows(self, query, **parameters):
        return self.run(query, parameters).rows

    def value(self, query, **parameters):
        ((only,),) = self.rows(query, **parameters)
        return only

    def error(self, query, parameters=None, **options):
        try:
            result = self.run(query, parameters, **options)
        except CypherError as error:
            return error
        raise AssertionError(f"{query[:200]} returned {result.rows[:5]}")

    def operators(self, query):
        return [row[0].strip() for row in self.rows(f"EXPLAIN {query}")]
