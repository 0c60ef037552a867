"""The noisy-neighbour bench has a request that works for every route, and measures over every protocol."""

import http.server
import json
import os
import re
import runpy
import subprocess
import sys
import threading

import pytest

from grpc_examples import METHODS
from node import REPOSITORY, build_dir

# These need local accounts, an MCP session, a running job, an incremental backup or point-in-time recovery.
NEEDS_MORE = r" /auth/|(GET|DELETE) /mcp|/hub/jobs/|/consolidate|/restore-points|/backups/schedule| /replication/"
NEEDS_MORE += "| /files/upload"  # a multipart body; `PUT /collections/{name}/files/{id}` does the same work
NEEDS_MORE += r"| /\.well-known/"  # an OAuth issuer
HOSTILE = [f"cypher {name}" for name in ("cartesian product", "collected product", "unbounded paths", "large write")]
CLIENTS = runpy.run_path(str(REPOSITORY / "tools/bench/support/flood_clients.py"))
GOOD = b'{"success":true,"failed":0,"errors":[],"isError":false}'
ERRORS = [
    b'{"result":{"content":[],"isError":true}}',
    b'{"jsonrpc":"2.0","id":1,"error":{"code":-32602}}',
    b'{"errors":[{"message":"no"}],"data":null}',
    b'{"success":false}',
    b'{"moved":1,"failed":2}',
    rb'{"text":"{\"failed\":2}","isError":false}',
]


def rows_of(directory, **variables):
    environment = {
        **os.environ,
        "BENCH_BASE": "",
        "BENCH_OUT": str(directory),
        "BENCH_DIR": str(directory),
        "WAGGLE_BUILD": str(build_dir()),
        **variables,
    }
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/neighbours.py"], env=environment, check=True, timeout=500)
    return {row["flood"]: row for row in json.loads((directory / "neighbours.json").read_text())["rows"]}


def names_in_the_source():
    source = "".join(path.read_text() for path in (REPOSITORY / "net").rglob("*.cpp"))
    for method, path, needs, function, handler in re.findall(
        r'\{"(\w+)", "(/.*?)", needs::(\w+), "(.*?)", (\w+)', source
    ):
        if needs != "node_operator" and function != "metrics" and handler != "not_implemented":
            yield f"{method} {path}"
            yield from (f"grpc {one.path}" for one in METHODS.values() if (one.verb, one.route) == (method, path))
    yield from (f"mcp {name}" for name in re.findall(r'\btool\{"(\w+)"', source))
    for fields in re.findall(r"^type (?:Query|Mutation) \{(.*?)^\}", source, re.M | re.S):
        yield from (f"graphql {name}" for name in re.findall(r'^  (?:".*?" )?(\w+)', fields, re.M))


def test_no_route_is_missing(tmp_path):
    rows = rows_of(tmp_path, BENCH_ROWS="20", BENCH_SECONDS="0", BENCH_ROUTES="")
    del rows["none"]
    assert set(rows) == {*names_in_the_source(), *HOSTILE}
    assert [rows[name]["status"] in (400, 504) for name in HOSTILE] == [True, True, True, False]
    assert [row for name, row in rows.items() if not row["served"] and not re.search(NEEDS_MORE, name)] == []


def test_an_error_inside_a_200_is_not_served():
    assert [body for body in (GOOD, *ERRORS) if CLIENTS["is_served"](200, body)] == [GOOD]
    assert not CLIENTS["is_served"](429, GOOD)


@pytest.mark.full
def test_wrk_finds_the_same_errors(tmp_path):
    bodies = iter(ERRORS)

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            body = next(bodies, GOOD)
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        outcome = CLIENTS["start_wrk"](server.server_port, b"GET / HTTP/1.1\r\nHost: a\r\n\r\n", tmp_path, 1, 3)()
        server.shutdown()
    assert outcome.refused == len(ERRORS) and outcome.served_per_second > 0


@pytest.mark.full
def test_floods_of_each_protocol_are_measured(tmp_path):
    names = ["POST /batch_search", "PUT /qdrant/collections/{name}/points", "mcp embed_text", "graphql vectors"]
    names += ["grpc /qdrant.Points/Query", "POST /cypher/transactions/{id}", *HOSTILE]
    names += ["DELETE /collections/{name}/snapshots/{id}"]  # each round needs a new one
    selected = "|".join(re.escape(name) + "$" for name in names)
    rows = rows_of(tmp_path, BENCH_ROWS="50", BENCH_SECONDS="1", BENCH_ROUTES=selected)
    assert set(rows) == {"none", *names}
    assert all(row["failed"] == 0 and row["recall_at_10"] >= 0.99 for row in rows.values()), rows
    assert all(rows[name]["flood_per_s"] > 0 and rows[name]["refused"] == 0 for name in names), rows
