"""The official clients against a real node: the conformance suites of both eras, and a session of the TypeScript SDK."""
import json
import os
import re
import subprocess

import pytest

from node import REPOSITORY, built
from npm_packages import installed, node_js

SCRIPTS = REPOSITORY / "tests" / "mcp" / "clients"

# Scenarios of things that this server has; README.md says why not the others.
SESSION_ERA = ["server-initialize", "ping", "tools-list", "resources-list", "server-sse-multiple-streams", "dns-rebinding-protection"]
STATELESS_ERA = ["server-stateless", "tools-list", "resources-list", "server-sse-multiple-streams", "sep-2164-resource-not-found",
                 "dns-rebinding-protection", "http-header-validation", "caching"]
# These call tools of their own: for them there is a node that has those, and nothing else that the product has not.
TOOLS = ["tools-call-simple-text", "tools-call-error", "tools-call-with-progress"]
# Single checks that need what this server does not have.
NOT_APPLICABLE = """server:
  - server-stateless:sep-2575-server-rejects-undeclared-capability
  - server-stateless:sep-2575-missing-capability-http-400
  - server-stateless:sep-2575-http-server-no-independent-requests-on-stream
  - caching:sep-2549-prompts-list-caching-hints
"""
# And those that call a tool of the suite: the node that has those passes them.
WITH_FIXTURE_TOOLS = """  - server-stateless:sep-2575-server-no-log-without-loglevel
  - server-stateless:sep-2575-server-sends-tools-list-changed-on-subscription
"""


def packages():
    return installed(SCRIPTS) / "node_modules"


def run(*arguments, cwd, **environment):
    return subprocess.run([node_js(), *map(str, arguments)], cwd=cwd, capture_output=True, text=True, timeout=120,
                          env={**os.environ, **environment})


@pytest.fixture
def filled(node):
    node.client().ok("POST", "/collections", {"name": "docs", "dimension": 4})
    return node


@pytest.fixture
def fixture_node(make_node):
    node = make_node()
    node.program = "tests/mcp/fixture_node/fixture_node"
    return node.start()


def conform(node, tmp_path, suite, scenario, *options):
    done = run(packages() / suite / "dist" / "index.js", "server", "--url", f"http://127.0.0.1:{node.port}/mcp", "--scenario", scenario, *options,
               cwd=tmp_path)
    assert done.returncode == 0 and re.search(r"Passed: [1-9]\d*/", done.stdout), done.stdout + done.stderr
    return done.stdout


def conform_stateless(node, tmp_path, scenario, not_applicable=NOT_APPLICABLE):
    baseline = tmp_path / "baseline.yml"
    baseline.write_text(not_applicable)
    return conform(node, tmp_path, "conformance-2026", scenario, "--spec-version", "2026-07-28", "--expected-failures", baseline)


@pytest.mark.parametrize("scenario", SESSION_ERA)
def test_conformance_with_sessions(filled, tmp_path, scenario):
    conform(filled, tmp_path, "conformance-2025", scenario)


def test_the_life_of_a_session(filled, tmp_path):
    conform(filled, tmp_path, "conformance-2026", "server-session-lifecycle", "--spec-version", "2025-11-25")


@pytest.mark.parametrize("scenario", STATELESS_ERA)
def test_conformance_without_sessions(filled, tmp_path, scenario):
    conform_stateless(filled, tmp_path, scenario, NOT_APPLICABLE + WITH_FIXTURE_TOOLS)


@pytest.mark.parametrize("scenario", [*TOOLS, "server-sse-polling"])
def test_conformance_of_tools_with_sessions(fixture_node, tmp_path, scenario):
    conform(fixture_node, tmp_path, "conformance-2025", scenario)


@pytest.mark.parametrize("scenario", [*TOOLS, "server-stateless"])
def test_conformance_of_tools_without_sessions(fixture_node, tmp_path, scenario):
    conform_stateless(fixture_node, tmp_path, scenario)


def check_session(seen):
    assert seen["server"]["name"] == "waggle-server" and len(seen["tools"]) > 20
    assert seen["found"][0]["id"] == "dance" and [c["name"] for c in seen["collections"]] == ["bees"]
    assert seen["failure"]["isError"] is True and seen["refusal"] == -32007
    assert seen["resources"] == ["waggle://collections/bees"] and seen["read"] == 3


def session(*arguments, **environment):
    done = run(packages().parent / "session.mjs", *arguments, cwd=packages().parent, **environment)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_a_session_of_the_typescript_client(node):
    seen = session("http", f"http://127.0.0.1:{node.port}/mcp")
    check_session(seen)
    assert seen["session"]


def test_the_same_through_wagglectl(node):
    check_session(session("stdio", built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "mcp"))


def test_the_same_with_a_key(world):
    key = world.keys["acme"]["key"]
    check_session(session("http", f"http://127.0.0.1:{world.node.port}/mcp", WAGGLE_TOKEN=key))
    check_session(session("stdio", built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "mcp", WAGGLE_TOKEN=key))


def test_stdio_answers_while_a_tool_works(fixture_node):
    agent = subprocess.Popen([str(built("tools/wagglectl/wagglectl")), "--endpoint", f"http://127.0.0.1:{fixture_node.port}", "mcp"],
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def send(method, number=None, **params):
        message = {"jsonrpc": "2.0", "method": method, "params": params, **({} if number is None else {"id": number})}
        print(json.dumps(message), file=agent.stdin, flush=True)

    send("initialize", 1, protocolVersion="2025-11-25", capabilities={}, clientInfo={"name": "t", "version": "1"})
    assert json.loads(agent.stdout.readline())["id"] == 1
    send("tools/call", 2, name="test_reconnection", arguments={})
    send("ping", 3)
    assert json.loads(agent.stdout.readline()) == {"jsonrpc": "2.0", "id": 3, "result": {}}
    agent.stdin.close()
    assert json.loads(agent.stdout.readline())["id"] == 2, "what was asked for is answered before it ends"
    assert agent.wait(10) == 0
