"""`wagglectl graph import` writes each record once, across retries, interruptions and repetitions."""

import json
import signal
import subprocess
import uuid

import pytest

from graph_commands import GraphCommands
from scripted_http import ScriptedServer, response

WORDS = ("--nodes", "N=n.csv", "--relationships", "R=r.csv")
UNAVAILABLE = response({"code": "NO_QUORUM"}, 503)


class Proxy(ScriptedServer):
    """Forwards to the node. `faults[n](forward)` answers the nth request that writes records, counted from 1."""

    def __init__(self, node):
        super().__init__(self.handle)
        self.node, self.faults, self.writes, self.forgets_ids = node, {}, 0, False

    def handle(self, request):
        request_id = request.headers.get("X-Waggle-Request-Id")

        def forward():
            headers = {"X-Waggle-Request-Id": str(uuid.uuid4()) if self.forgets_ids else request_id}
            client = self.node.client(headers=headers if request_id else None)
            answer = client.request(request.method, request.path, request.content or None)
            client.close()
            return response(answer.body, answer.status)

        if not request_id or request.body == {"nodes": []}:
            return forward()
        self.writes += 1
        return self.faults.get(self.writes, lambda send: send())(forward)


def lose_response(forward):
    forward()
    return UNAVAILABLE


def lose_request(_):
    return UNAVAILABLE


@pytest.fixture
def proxy(graph, shared_node):
    with Proxy(shared_node) as server:
        graph.port = server.port
        yield server


def write_ring(graph, count, kind="string"):
    graph.write("n.csv", f"id,day:{kind}\n" + "".join(f"{n},2020-01-01\n" for n in range(count)))
    graph.write("r.csv", f"src,dst,day:{kind}\n" + "".join(f"{n},{(n + 1) % count},2020-01-01\n" for n in range(count)))


def holds_ring(graph, count):
    ends = sorted((int(start), int(end)) for start, _, end, _ in graph.relationships())
    assert ends == [(n, (n + 1) % count) for n in range(count)]
    assert graph.counts() == (count, count)
    assert not list(graph.folder.glob("*.waggle-import-*"))


@pytest.mark.parametrize("kind", ["string", "date"])
def test_retries_write_nothing_twice(graph, proxy, kind):
    write_ring(graph, 6, kind)
    proxy.faults = {1: lose_response, 4: lose_request, 5: lose_response}
    report = json.loads(graph.run("graph", "import", *WORDS, "--batch", "3", "--output", "json").stdout)
    assert (report["batches"], report["retries"]) == (4, 3)
    holds_ring(graph, 6)


@pytest.mark.parametrize("fault", [lose_request, lose_response])
@pytest.mark.parametrize(
    ("write", "done"), [(1, "0 nodes and 0 relationships"), (4, "6 nodes and 3 relationships")], ids=["first", "last"]
)
def test_resume_after_a_failure(graph, proxy, fault, write, done):
    write_ring(graph, 6)
    proxy.faults = {write: fault}
    said = graph.load(*WORDS, "--batch", "3", "--retries", "0", code=1)
    assert f"has written {done}, and perhaps the next 3 records" in said
    assert "--resume" in graph.load(*WORDS, code=6)
    assert "warning" not in graph.load(*WORDS, "--resume", "--batch", "2")
    holds_ring(graph, 6)


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_resume_after_a_signal(graph, proxy, stop):
    def signal_during(forward):
        answer = forward()
        process.send_signal(stop)
        return answer

    write_ring(graph, 6)
    proxy.faults = {3: signal_during}
    command = graph.command("graph", "import", *WORDS, "--batch", "3")
    process = subprocess.Popen(command, cwd=graph.folder, stderr=subprocess.PIPE, text=True)
    said = process.communicate(timeout=120)[1]
    assert process.returncode == (-stop if stop == signal.SIGKILL else 128 + stop)
    assert stop == signal.SIGKILL or "Interrupted; the import has written 6 nodes and 3 relationships\n" in said
    graph.load(*WORDS, "--resume")
    holds_ring(graph, 6)


@pytest.mark.parametrize("others_write", [False, True])
def test_resume_when_the_node_has_forgotten_the_request(graph, proxy, others_write):
    write_ring(graph, 100)
    proxy.faults, proxy.forgets_ids = {2: lose_response}, True
    graph.load(*WORDS, "--retries", "0", code=1)
    if others_write:
        graph.rows("CREATE ()-[:OTHER]->()")
        assert "warning: r.csv:2 to r.csv:101: the graph has changed" in graph.load(*WORDS, "--resume")
    else:
        graph.load(*WORDS, "--resume")
        holds_ring(graph, 100)


def test_resume_needs_the_same_records_and_the_same_graph(graph, proxy):
    write_ring(graph, 6)
    proxy.faults = {4: lose_request}
    graph.load(*WORDS, "--batch", "3", "--retries", "0", code=1)
    original = (graph.folder / "r.csv").read_text()
    for changed in (
        original.replace("0,1,", "0,2,"),
        original.replace("5,0,", "5,1,"),
        original[: original.index("3,4")],
    ):
        graph.write("r.csv", changed)
        assert "records differ" in graph.load(*WORDS, "--resume", code=6)
    assert graph.counts() == (6, 3)
    graph.write("r.csv", original)
    graph.client.ok("DELETE", "/graph")
    assert "The graph lacks records" in graph.load(*WORDS, "--resume", code=6)
    graph.load(*WORDS, "--restart")
    holds_ring(graph, 6)


def test_a_refused_batch_can_be_repaired_and_resumed_from_a_pipe(graph):
    graph.rows("CREATE CONSTRAINT FOR (n:N) REQUIRE n.k IS UNIQUE")
    words = ("--nodes", "N=-", "--batch", "2", "--resume")
    said = graph.load(*words, stdin="k,v\n1,a\n2,b\n3,c\n1,d\n", code=6)
    assert "error: standard input:" in said
    assert "has written 2 nodes and 0 relationships\n" in said
    graph.load(*words, stdin="k,v\n1,a\n2,b\n3,c\n4,d\n")
    assert graph.rows("MATCH (n:N) RETURN n.k ORDER BY n.k") == [[1], [2], [3], [4]]


@pytest.mark.parametrize("kind", ["string", "date"])
def test_an_end_that_is_deleted_meanwhile_fails_its_batch(graph, proxy, kind):
    def delete_first(forward):
        graph.rows("MATCH (n {_id: '2'}) DELETE n")
        return forward()

    write_ring(graph, 4, kind)
    proxy.faults = {2: delete_first}
    done = subprocess.run(graph.command("graph", "import", *WORDS), cwd=graph.folder, capture_output=True, check=False)
    assert done.returncode != 0
    assert (b"error: r.csv:3: " if kind == "string" else b"error: r.csv:2 to r.csv:5: ") in done.stderr
    assert graph.counts() == (3, 0)


def test_a_response_that_is_not_the_nodes_is_no_success(graph, proxy):
    write_ring(graph, 2)
    proxy.faults = {1: lambda _: response({"status": "ok"})}
    assert "does not account for n.csv:2 to n.csv:3" in graph.load(*WORDS, code=1)


@pytest.mark.parametrize("kind", ["string", "date"])
def test_a_finished_import_is_not_repeated_unasked(graph, kind):
    write_ring(graph, 3, kind)
    graph.load(*WORDS)
    assert 'already has the id of 3 nodes, such as "0" of n.csv:2' in graph.load(*WORDS, code=6)
    assert "--yes" in graph.load(*WORDS, "--on-conflict", "match", code=2)
    holds_ring(graph, 3)
    graph.load("--relationships", "R=r.csv", "--yes")
    assert graph.counts() == (3, 6)


@pytest.mark.parametrize("kind", ["string", "date"])
@pytest.mark.parametrize("policy", ["match", "replace"])
def test_conflict_policies(graph, kind, policy):
    graph.client.ok("POST", "/ingest", {"nodes": [{"id": "a", "labels": ["Old"], "properties": {"old": 1}}]})
    graph.write("n.csv", f":ID,day:{kind}\na,2020-01-01\nb,2020-01-01\n")
    graph.load("--nodes", "New=n.csv", "--on-conflict", policy)
    new = (["New"], {"day": "2020-01-01"})
    assert graph.nodes() == {"a": new if policy == "replace" else (["Old"], {"old": 1}), "b": new}


def test_the_quota_is_checked_first_and_a_dry_run_needs_no_node(graph):
    write_ring(graph, 3)
    stats = {"node_count": 0, "relationship_count": 0, "limits": {"node_count": None, "relationship_count": 2}}
    with ScriptedServer(lambda _: response(stats)) as server:
        graph.port = server.port
        assert "its quota is 2 relationships; nothing was written" in graph.load(*WORDS, code=1)
        assert [request.method for request in server.requests] == ["GET"]
        server.answer = lambda _: b"not HTTP\r\n\r\n"
        graph.load(*WORDS, code=3)
        assert "3 nodes and 3 relationships could be imported" in graph.load(*WORDS, "--dry-run")


@pytest.mark.full
def test_a_large_import(node, tmp_path):
    graph = GraphCommands(node, tmp_path)
    write_ring(graph, 100_000)
    graph.load(*WORDS)
    assert graph.rows("MATCH (a)-->(b) WHERE b.id = (a.id + 1) % 100000 RETURN count(DISTINCT a)") == [[100_000]]
    assert graph.counts() == (100_000, 100_000)
