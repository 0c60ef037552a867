"""A route names the members that it ignores, a delete refuses an owner, and a query refuses all it does not know."""

import re
from urllib.parse import unquote

import pytest

from mcp_client import Mcp

POINT = {"id": "a", "vector": [1, 0], "payload": {"content": "tea"}}
ALL = {"must": [{"has_id": ["a"]}]}


@pytest.fixture
def name(single):
    name = single.create(shards=1)
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [POINT]})
    return name


def send(single, name, line, body):
    method, path = line.replace("@", f"/collections/{name}").split()
    return single.client.request(method, path, body if "@" in line else {"collection": name, **body})


def ignored(response):
    assert response.status == 200, response
    names = [re.match(r"'(.*)' was ignored: ", text, re.S)[1] for text in response.json().get("warnings", [])]
    assert unquote(response.headers.get("X-Waggle-Ignored", "")) == ", ".join(names)
    return names


@pytest.mark.parametrize("line, body, names", [
    ("POST /insert", {"text": "likes tea", "user_id": "ann"}, ["user_id"]),
    ("POST @/search/text", {"query": "tea", "tenant": "bob", "tenantId": 0}, ["tenant", "tenantId"]),
    ("POST @/search", {"vector": [1, 0], "metadata": {"x": 1}, "metric": "l2"}, ["metadata", "metric"]),
    ("POST @/search", {"vector": [1, 0], "query": "tea", "params": {"nprobe": 8}}, ["params.nprobe", "query"]),
    ("POST @/points", {"points": [{**POINT, "color": "red", "sold": False}] * 3}, ["points.color", "points.sold"]),
    ("POST /batch_search", {"queries": [{"vector": [1, 0], "user_id": "bob"}]}, ["queries.user_id"]),
    ("GET @/vectors?tenant=bob", None, ["tenant"]),
    ("POST @/force-save", {'a"\r\nb': 1, "x" + "é" * 99: 1}, ['a"\r\nb', "x" + "é" * 31]),
    ("POST /batch_delete", {"ids": ["a"], "comment": "old", "user_id": None}, ["comment"]),
    ("POST @/search?wait=true", {"vector": [1, 0], "topK": 1, "where": {}, "user_id": "", "trace": None}, []),
    ("POST @/points", {"points": [{**POINT, "payload": {"user_id": "ann"}}], "wait": True}, []),
])  # fmt: skip
def test_ignored_members_are_named(single, name, line, body, names):
    assert ignored(send(single, name, line, body)) == names


def test_a_creation_names_chromas_settings(single):
    body = {"name": next(single.names), "metadata": {"hnsw:space": "l2"}, "quantization": {"enabled": False}}
    assert ignored(single.client.post("/collections", body)) == ["metadata"]


def test_warnings_are_bounded_and_hide_no_owner(single, name):
    many = {f"field{n}": n for n in range(500)}
    assert len(send(single, name, "POST @/search", {"vector": [1, 0], **many}).json()["warnings"]) == 17
    assert send(single, name, "POST /batch_delete", {"ids": ["a"], **many, "tenant": "bob"}).status == 400


@pytest.mark.parametrize("line", ["POST /vectorizer@/search", "POST /api/v1/vectorizer@/explain"])
def test_vectorizers_sdks_get_only_the_header(single, name, line):
    response = send(single, name, line, {"vector": [1, 0], "tenant": "bob"})
    assert response.headers["X-Waggle-Ignored"] == "tenant" and "warnings" not in response.json()


def test_a_download_is_not_changed(single, name):
    backup = single.client.ok("POST", "/hub/backups", {"name": "b", "collections": [name]})["backup"]["id"]
    path = f"/hub/backups/{backup}/download"
    assert single.client.get(f"{path}?tenant=bob").body == single.client.get(path).body


@pytest.mark.parametrize("line, body, field", [
    ("POST /batch_delete", {"ids": ["a"], "tenant": "bob"}, "tenant"),
    ("POST /vectorizer/batch_delete", {"ids": ["a"], "config": {"tenant_id": "bob"}}, "config.tenant_id"),
    ("POST /delete", {"id": "a", "userId": 0}, "userId"),
    ("POST @/vectors/delete_by_filter", {"filter": ALL, "options": {"user_id": "bob"}}, "options.user_id"),
    ("DELETE @/vectors/a?tenant=bob", None, "tenant"),
    ("DELETE @?user_id=11111111-1111-4111-8111-111111111111", None, "user_id"),
    ("DELETE @", {"agent_id": "bob"}, "agent_id"),
])  # fmt: skip
def test_a_delete_with_an_owner_is_refused(single, name, line, body, field):
    response = send(single, name, line, body)
    assert (response.status, response.json()["details"]["field"]) == (400, field)
    assert list(single.points(name)) == ["a"]


def test_a_tool_that_deletes_refuses_an_owner(single, name):
    fault = Mcp(single.client).fault("delete_vector", collection=name, vector_id="a", user_id="bob")
    assert fault["details"]["field"] == "user_id" and list(single.points(name)) == ["a"]


def test_a_statement_with_an_owner_runs_unless_it_deletes(single):
    def run(query):
        return single.client.post("/cypher", {"query": query, "user_id": "bob"})

    assert ignored(run("CREATE (:Memory)")) == ["user_id"]
    assert run("MATCH (n:Memory) DELETE n").json()["details"]["field"] == "user_id"
    fault = Mcp(single.client).fault("execute_cypher", query="MATCH (n:Memory) DELETE n", user_id="bob")
    assert fault["details"]["field"] == "user_id"
    assert run("MATCH (n:Memory) RETURN count(n)").json()["rows"] == [[1]]


@pytest.mark.parametrize("parameters, more, field, advice", [
    ("", {"top_k": 1}, "top_k", "'limit'"),
    ("", {"groupBy": "a"}, "groupBy", "'group_by'"),
    ("", {"fliter": ALL}, "fliter", "'filter'"),
    ("", {"trace": None}, "trace", "text, vector"),
    ("", {"rerank": {"candidate": 5}}, "rerank.candidate", "'candidates'"),
    ("", {"vector": {"indices": [1], "values": [1], "x": 1}}, "vector.x", "indices, values"),
    ("?nprobe=1", {}, "nprobe", "allow_partial"),
    ("?user_id=bob", {}, "user_id", "filter"),
])  # fmt: skip
def test_a_query_refuses_what_it_does_not_know(single, name, parameters, more, field, advice):
    assert ignored(send(single, name, "POST @/query?allow_partial=true&consistency=strong", {"text": "tea"})) == []
    details = send(single, name, f"POST @/query{parameters}", {"text": "tea", **more}).json()["details"]
    assert details["field"] == field and advice in details["reason"]
