"""A case file on fresh nodes, its cases in order."""
import gzip
import json
import pathlib
import re
import time
import zlib

import pytest

from api_document import ApiDocument
from case_file import fill_in, read_case_file
from client import Disconnected
from cluster_nodes import Cluster
from matching import compare
from node import Node

HERE = pathlib.Path(__file__).resolve().parent
FILES = sorted(HERE.glob("*.http"))

# Contract auth.md §12: on every answer.
ALWAYS = {
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "SAMEORIGIN",
    "X-XSS-Protection": "1; mode=block",
    "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
    "Referrer-Policy": "strict-origin-when-cross-origin",
    "Permissions-Policy": "geolocation=(), microphone=(), camera=(), payment=()",
}


class FileRun:
    """A case file on its nodes, which take turns. A case is run once, after all that stand before it."""

    def __init__(self, path, directory, count=1, spread=False):
        """`spread`: collections that say nothing of it are made with shards in three groups."""
        self.path, self.spread = path, spread
        self.settings, self.cases = read_case_file(path)
        self.nodes = []

        def made(settings):
            self.nodes.append(Node(directory / f"node{len(self.nodes)}", settings))
            return self.nodes[-1]
        try:
            if count == 1:
                made(self.settings).start()
            else:
                Cluster(made, count, self.settings)
        except BaseException:
            self.close()
            raise
        self.clients = [node.client() for node in self.nodes]
        self.document = ApiDocument(self.clients[0].ok("GET", "/openapi.json"))
        self.variables = {}
        self.faults = []

    def check(self, number):
        faults, case = self.faults_of(number), self.cases[number]
        assert not faults, f"{self.path.name}:{case.line} {case.method} {case.path}\n" + "\n".join(faults)

    def faults_of(self, number):
        while len(self.faults) <= number:
            case = self.cases[len(self.faults)]
            try:
                self.faults.append(self.run(case))
            except Exception as error:
                self.faults.append([f"{type(error).__name__}: {error}"])
            for turn, node in enumerate(self.nodes):
                if not node.running:
                    self.start_again(turn)
        return self.faults[number]

    def start_again(self, turn):
        """A crash is the fault of one case; the others go on with what is on disk."""
        node = self.nodes[turn]
        code = node.wait()
        self.faults[-1].append(f"the node ended with {code}\n{node.log_tail(3)}")
        self.clients[turn] = node.start().client()

    def run(self, case):
        if not is_asked(case, len(self.nodes), self.spread):
            return []
        turn = len(self.faults) % len(self.nodes)
        headers = {key: fill_in(value, self.variables) for key, value in case.headers}
        body = fill_in(case.body, self.variables).encode("utf-8") if case.body else None
        if self.spread and (case.method, case.path) == ("POST", "/collections") and body and body.startswith(b'{"') and b"shard" not in body:
            body = b'{"sharding": {"shard_count": 3}, ' + body[1:]
        for word in case.directives:
            if word == "gzip":
                body = gzip.compress(body)
                headers["Content-Encoding"] = "gzip"
            elif word == "deflate":
                body = zlib.compress(body)
                headers["Content-Encoding"] = "deflate"
            elif word == "hex":
                body = bytes.fromhex(body.decode())
            elif word == "restart":
                self.clients[turn] = self.nodes[turn].restart().client()
            elif word not in ("alone", "one-shard"):
                raise ValueError(f"unknown directive @{word}")
        try:
            answer = self.clients[turn].request(case.method, fill_in(case.path, self.variables), body, headers)
        except Disconnected:
            time.sleep(0.2)  # a process that is ending is given the time to end
            raise
        wrong = self.check_always(case, answer) + self.check_document(case, answer)
        if answer.status != case.status:
            return wrong + [f"status {answer.status}, not {case.status}: {answer!r}"]
        wrong += self.check_head(case, answer)
        for word, argument in case.checks:
            wrong += self.check_word(word, fill_in(argument, self.variables), answer)
        if case.expected:
            expected = json.loads(fill_in(case.expected, self.variables))
            try:
                wrong += compare(expected, answer.json(), self.variables)
            except ValueError:
                wrong.append("the body is not JSON")
        return wrong + [f"the answer was {answer!r}"] if wrong else []

    def check_always(self, case, answer):
        wrong = [f"header {name} is {answer.headers[name]!r}" for name, value in ALWAYS.items()
                 if answer.headers[name] != value]
        id = answer.headers["X-Correlation-ID"]
        if not id:
            wrong.append("X-Correlation-ID is missing")
        if answer.headers["Server"]:
            wrong.append("a Server header names the product")
        if answer.status >= 400 and case.method != "HEAD":
            wrong += self.check_error_body(case, answer, id)
        return wrong

    def check_document(self, case, answer):
        """The API's own description of itself is true."""
        if case.method == "HEAD" or not (answer.headers["Content-Type"] or "").startswith("application/json") or not answer.body:
            return []
        body = gzip.decompress(answer.body) if answer.headers["Content-Encoding"] == "gzip" else answer.body
        return self.document.faults(case.method, case.path, answer.status, json.loads(body))

    def check_error_body(self, case, answer, id):
        """Contract README §7: one body for all errors."""
        expected = {"code": case.code or "<re:[A-Z_]+>", "error": "<text>", "message": "<text>", "error_type": "<text>",
                    "status_code": answer.status, "request_id": id, "details": "<object>"}
        of_statement = case.code in ("CYPHER_SYNTAX_ERROR", "CYPHER_SEMANTIC_ERROR", "CYPHER_RUNTIME_ERROR", "QUERY_LIMIT_EXCEEDED", "CONSTRAINT_VIOLATION")
        if of_statement:  # contract graph.md §2
            expected["error"] = {"code": case.code, "message": "<text>"}
        try:
            body = answer.json()
        except ValueError:
            return [f"the error is not JSON: {answer!r}"]
        wrong = compare(expected, body, {})
        kind = body.get("code", "") if case.path.startswith("/hub/") else body.get("code", "").lower()
        error = "details" if of_statement else "error_type" if case.path.startswith("/auth/") else "message"
        if not wrong and (body["error_type"] != kind or body["error"] != body[error]):
            wrong.append(f"error_type is not the lower-case code (under /hub the code), or error is not {error}")
        if answer.status == 429 and not answer.headers["Retry-After"]:
            wrong.append("429 without Retry-After")
        if re.search(r"/tmp|/data|\.cpp|127\.0\.0\.1|rocksdb", answer.text, re.I):
            wrong.append("the message names a path, an address or an inner part")
        return wrong

    def check_head(self, case, answer):
        wrong = []
        for key, value in case.expected_headers:
            value = fill_in(value, self.variables)
            found = answer.headers[key]
            if value == "<absent>":
                wrong += [f"header {key} must not be there: {found!r}"] if found is not None else []
            elif found is None:
                wrong.append(f"header {key} is missing")
            else:
                wrong += compare(value, found, self.variables, f"header {key}")
        return wrong

    @staticmethod
    def check_word(word, argument, answer):
        if word == "contains":
            return [] if argument in answer.text else [f"the body does not contain {argument!r}"]
        if word == "lacks":
            return [] if argument not in answer.text else [f"the body contains {argument!r}"]
        if word == "line":
            return [] if re.search(f"^{argument}$", answer.text, re.M) else [f"no line is {argument!r}"]
        if word == "empty":
            return [] if not answer.body else ["the body is not empty"]
        if word in ("ids", "ordered-ids"):
            ids = [r["id"] for r in answer.json()["results"]]
            expected = argument.split()
            same = ids == expected if word == "ordered-ids" else sorted(ids) == sorted(expected)
            return [] if same else [f"ids are {ids}, not {expected}"]
        raise ValueError(f"unknown check !{word}")

    def close(self):
        for node in self.nodes:
            node.close()


def is_asked(case, nodes, spread):
    """Some speak of a node that is alone, or of a collection with one shard."""
    return not (nodes > 1 and "alone" in case.directives) and not (spread and "one-shard" in case.directives)


def cases(nodes, spread=False):
    """Of all files."""
    return [pytest.param(path, number, id=f"{path.stem}-{number + 1:03d} {case.name}")
            for path in FILES for number, case in enumerate(read_case_file(path)[1]) if is_asked(case, nodes, spread)]


def runs(directories, nodes, spread=False):
    """For a fixture of a module: path → the run of that file. The nodes of the file before are stopped."""
    running = {}

    def run_of(path):
        if path not in running:
            for other in running.values():
                other.close()
            running.clear()
            running[path] = FileRun(path, directories.mktemp(path.stem), nodes, spread)
        return running[path]

    yield run_of
    for other in running.values():
        other.close()
