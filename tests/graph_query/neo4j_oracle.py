"""Neo4j with APOC Core on this machine, with the interface and the values of the driver's graph."""

import contextlib
import importlib.util
import socket
import struct
import tempfile
from pathlib import Path

from cypher_client import Answer
from cypher_driver import CypherError
from cypher_over_http import NodeGraph
from node import REPOSITORY
from packstream_values import Structure, pack, unpack_all
from ports import free_port

APOC = "org.neo4j.procedure:apoc-core:5.26.0:jar:core"
COPY_JAR = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"
HELLO, RESET, RUN, PULL, RECORD, FAILURE = "\x01", "\x0f", "\x10", "\x3f", "\x71", "\x7f"


class Neo4jGraph(NodeGraph):
    def __init__(self, port):
        self._socket = socket.create_connection(("127.0.0.1", port), 300)
        self._file = self._socket.makefile("rb")
        self._socket.sendall(bytes.fromhex("6060b01700000005") + bytes(12))
        assert self._file.read(4) == bytes([0, 0, 0, 5])
        self._ask(HELLO, {"user_agent": "waggle-tests", "scheme": "none"})

    def close(self):
        self._file.close()
        self._socket.close()

    def _ask(self, tag, *fields):
        """The rows and the summary."""
        content = pack(Structure(tag, list(fields)))
        chunks = [content[at : at + 65535] for at in range(0, len(content), 65535)]
        self._socket.sendall(b"".join(struct.pack(">H", len(chunk)) + chunk for chunk in [*chunks, b""]))
        rows = []
        while (reply := self._reply()).tag == RECORD:
            rows += reply.fields
        (summary,) = reply.fields
        if reply.tag == FAILURE:
            self._ask(RESET)
            raise CypherError({"type": summary["code"], "name": "", "message": summary["message"], "phase": ""})
        return rows, summary

    def _reply(self):
        content = b""
        while (size := struct.unpack(">H", self._file.read(2))[0]) or not content:
            content += self._file.read(size)
        return unpack_all(content)[0]

    def run(self, query, parameters=None):
        _, head = self._ask(RUN, query, parameters or {}, {})
        rows, summary = self._ask(PULL, {"n": -1})
        if "index" in query.lower().split() and summary["type"] == "s":
            self.run("CALL db.awaitIndexes()")
        return Answer(head["fields"], self._literal(rows), summary["type"], summary.get("stats", {}), None)

    def reset(self):
        """It also drops the two lookup indexes that a new database has."""
        self.run("MATCH (n) DETACH DELETE n")
        for kind, plural in (("CONSTRAINT", "CONSTRAINTS"), ("INDEX", "INDEXES")):
            for (name,) in self.rows(f"SHOW {plural} YIELD name"):
                self.run(f"DROP {kind} $name", {"name": name})


def _server_module():
    spec = importlib.util.spec_from_file_location("neo4j_server", REPOSITORY / "tools/bench/support/neo4j_server.py")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@contextlib.contextmanager
def running_neo4j():
    """Yields the port of its Bolt listener."""
    with tempfile.TemporaryDirectory() as home:
        module = _server_module()
        module.maven(home, COPY_JAR, f"-Dartifact={APOC}", "-DoutputDirectory=plugins")
        settings = {"dbms.security.procedures.unrestricted": "apoc.*"}
        server = module.Neo4jServer(Path(home), free_port(), 64, settings)
        try:
            server.wait_until_started()
            yield server.port
        finally:
            server.close()


@contextlib.contextmanager
def graph_of_neo4j():
    with running_neo4j() as port, contextlib.closing(Neo4jGraph(port)) as graph:
        yield graph
