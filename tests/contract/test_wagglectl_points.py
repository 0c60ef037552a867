"""`wagglectl upsert` and `wagglectl query`."""

import json
import subprocess

from node import build_dir
from scripted_http import ScriptedServer, response


def ctl(port, *arguments, code=0, input=""):
    command = [build_dir() / "tools/wagglectl/wagglectl", "--endpoint", f"http://127.0.0.1:{port}", *arguments]
    done = subprocess.run(command, input=input, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    return done


def test_points_are_written_and_found(node):
    flat = ctl(node.port, "upsert", "a b", '{"id": "own", "text": "wax", "color": "red"}', code=1)
    assert "points.color: is unknown" in flat.stderr
    assert ctl(node.port, "upsert", "a b", '{"id": "own", "text": "wax"}').stdout == "1 inserted, 0 updated\n"
    ctl(node.port, "upsert", "a b", "-", "--chunk-size=128", input=json.dumps([{"id": "t", "text": "wax comb " * 40}]))
    ctl(node.port, "--dry-run", "upsert", "a b", '{"text": "wax"}', code=2)
    assert "t#2" in ctl(node.port, "--dry-run", "query", "a b", "comb").stdout
    found = ctl(node.port, "query", "a b", "wax", "--group-by", "parent_id", "--output", "json")
    assert [hit["group"] for hit in json.loads(found.stdout)["results"]] == ["own", "t"]
    for mistake in ([], ["[1, 0]"], ["--vector", "wax"]):
        assert "--vector" in ctl(node.port, "query", "a b", *mistake, code=2).stderr
    assert "--vector '[1,0,0]'" in ctl(node.port, "search", "a b", "1,0,0").stderr
    ctl(node.port, "query", "a b", "wax", "--filter", "", code=2)


def test_every_flag_of_a_query_is_sent():
    options = {"vector": [1], "using": "v", "mode": "hybrid", "alpha": 0, "filter": {}, "limit": 2, "offset": 3}
    options |= {"threshold": -0.5, "diversity": 0.25, "group_by": "g", "group_size": 4, "ef": 5}
    flags = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
    with ScriptedServer(lambda _: response({"results": []})) as server:
        ctl(server.port, "query", "--fields", "a,b.c", "c", "wax", *flags, "--rerank", "--exact", "--vectors")
    more = {"text": "wax", "with_payload": ["a", "b.c"], "rerank": True, "exact": True, "with_vector": True}
    assert [(request.path, request.body) for request in server.requests] == [("/collections/c/query", options | more)]


def test_the_candidates_of_the_reranker_can_be_set():
    with ScriptedServer(lambda _: response({"results": []})) as server:
        ctl(server.port, "query", "c", "wax", "--rerank-candidates", "80", code=2)
        ctl(server.port, "query", "c", "--rerank-candidates", "80", "wax", "--rerank")
    assert [request.body for request in server.requests] == [{"text": "wax", "rerank": {"candidates": 80}}]
