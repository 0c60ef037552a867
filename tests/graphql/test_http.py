"""GraphQL over HTTP: methods, media types and statuses; what the configuration switches off; the audits of graphql-http."""
import base64
import hashlib
import json
import pathlib
import re
import subprocess
import urllib.parse

import pytest

from graphql_client import ask, data, fill
from npm_packages import installed, node_js

HERE = pathlib.Path(__file__).resolve().parent
JSON, GRAPHQL = "application/json", "application/graphql-response+json"


def post(client, body, accept=None, content=JSON):
    headers = {**({"Content-Type": content} if content else {}), **({"Accept": accept} if accept else {})}
    return client.post("/graphql", body, headers=headers)


def get(client, accept=None, **parameters):
    return client.get("/graphql?" + urllib.parse.urlencode(parameters), headers={"Accept": accept} if accept else {})


@pytest.mark.parametrize("accept,type", [
    (None, JSON), ("*/*", JSON), ("application/*", JSON), (JSON, JSON), (GRAPHQL, GRAPHQL), (GRAPHQL + "; charset=utf-8, */*;q=0.1", GRAPHQL),
    (f"{JSON};q=0.5, {GRAPHQL};q=0.9", GRAPHQL), (f"{GRAPHQL};q=0, {JSON}", JSON), ("text/html, " + JSON, JSON)])
def test_the_answer_has_the_type_that_was_asked_for(node, accept, type):
    client = node.client()
    good, bad = post(client, {"query": "{ __typename }"}, accept), post(client, {"query": "{ wasp }"}, accept)
    assert (good.status, good.headers["Content-Type"], good.json()) == (200, type, {"data": {"__typename": "Query"}})
    assert (bad.status, bad.headers["Content-Type"]) == (200 if type == JSON else 400, type)
    error = bad.json()["errors"][0]
    assert error["message"] == "'Query' has no field 'wasp'" and error["locations"] == [{"line": 1, "column": 3}]
    assert error["extensions"] == {"code": "VALIDATION_ERROR", "status": 400, "request_id": bad.headers["X-Correlation-ID"]}
    # What was carried out is 200, whatever became of it.
    assert post(client, {"query": '{ collection(name: "x") { name } }'}, accept).status == 200


def test_requests_that_are_none(node):
    client = node.client()
    query = {"query": "{ __typename }"}
    for answer, status, code in (
            (post(client, query, "text/html"), 406, "NOT_ACCEPTABLE"),
            (post(client, query, content=None), 415, "UNSUPPORTED_MEDIA_TYPE"),
            (post(client, query, content="text/plain"), 415, "UNSUPPORTED_MEDIA_TYPE"),
            (post(client, query, content=JSON + "; charset=latin1"), 415, "UNSUPPORTED_MEDIA_TYPE"),
            (post(client, [query]), 400, "VALIDATION_ERROR"),
            (post(client, "{"), 400, "PARSE_ERROR"),
            (post(client, {}), 400, "VALIDATION_ERROR"),
            (post(client, {**query, "variables": [1]}), 400, "VALIDATION_ERROR"),
            (post(client, {**query, "operationName": 1}), 400, "VALIDATION_ERROR"),
            (post(client, {**query, "extensions": ""}), 400, "VALIDATION_ERROR"),
            (get(client), 400, "VALIDATION_ERROR"),
            (get(client, query="{ __typename }", variables="[1]"), 400, "VALIDATION_ERROR"),
            (get(client, query="mutation { __typename }"), 405, "METHOD_NOT_ALLOWED"),
            (client.put("/graphql", query), 405, "METHOD_NOT_ALLOWED")):
        assert answer.status == status, repr(answer)
        assert set(answer.json()) == {"errors"} and answer.json()["errors"][0]["extensions"]["code"] == code
        assert answer.json()["errors"][0]["extensions"]["status"] == status
    assert get(client, query="mutation { __typename }").headers["Allow"] == "POST"


def test_queries_by_get(node):
    client = node.client()
    fill(client)
    text = "query A($name: String!) { collection(name: $name) { name } } query B { __typename }"
    found = get(client, query=text, operationName="A", variables='{"name": "docs"}', extensions="{}")
    assert found.json() == {"data": {"collection": {"name": "docs"}}}
    assert get(client, query=text, operationName="B").json() == {"data": {"__typename": "Query"}}


def test_the_standard_introspection_query_and_its_switch(make_node):
    query = (HERE / "introspection.graphql").read_text()
    open_node = make_node().start()
    schema = data(open_node.client(), query)["__schema"]
    types = {type["name"]: type for type in schema["types"]}
    assert schema["queryType"]["name"] == "Query" and schema["subscriptionType"] is None
    assert {"collections", "collection", "vector", "vectors", "query", "search", "stats", "quota"} == {f["name"] for f in types["Query"]["fields"]}
    limit = next(f for f in types["SearchInput"]["inputFields"] if f["name"] == "limit")
    assert (limit["type"], limit["defaultValue"]) == ({"kind": "SCALAR", "name": "Int", "ofType": None}, "10")
    closed = make_node(settings={"graphql.introspection": "false"}).start().client()
    assert ask(closed, query)["errors"][0]["message"] == "Introspection is switched off"
    assert data(closed, "{ __typename }") == {"__typename": "Query"}


def test_limits_are_those_of_the_configuration(make_node):
    client = make_node(settings={"graphql.max_depth": "3", "graphql.max_complexity": "20"}).start().client()
    fill(client)
    deep = "{ collections { config { hnswConfig { m } } } }"
    assert ask(client, deep)["errors"][0]["message"] == "The operation is too deep: more than 3"
    page = '{ vectors(input: {collection: "docs", limit: %d}) { items { id data } } }'
    assert len(data(client, page % 60)["vectors"]["items"]) == 3
    assert ask(client, page % 70)["errors"][0]["message"] == "The operation is too complex: more than 20"


def test_it_can_be_switched_off(make_node):
    client = make_node(settings={"graphql.enabled": "false", "graphql.graphiql": "true"}).start().client()
    for answer in (post(client, {"query": "{ __typename }"}), client.get("/graphql"), client.get("/graphiql")):
        assert answer.status == 404 and answer.code == "ROUTE_NOT_FOUND"
    assert client.ok("GET", "/")["api"] == ["rest", "qdrant", "mcp"]


def test_the_page(make_node):
    assert make_node().start().client().get("/graphiql").status == 404
    answer = make_node(settings={"graphql.graphiql": "true"}).start().client().get("/graphiql")
    assert answer.status == 200 and answer.headers["Content-Type"].startswith("text/html")
    policies = answer.headers.get_all("Content-Security-Policy")
    assert len(policies) == 1 and "default-src 'none'" in policies[0]
    # The policy lets its own script and style in, and there are no others.
    for tag in ("script", "style"):
        inside = re.findall(rf"<{tag}>(.*?)</{tag}>", answer.text, re.S)
        assert len(inside) == 1 and answer.text.count("<" + tag) == 1
        digest = base64.urlsafe_b64encode(hashlib.sha256(inside[0].encode()).digest()).decode()
        assert f"{tag}-src 'sha256-{digest}'" in policies[0]
    assert not re.search(r"src=|href=|https?:", answer.text)


def test_the_pages_script_is_one(make_node, tmp_path):
    page = make_node(settings={"graphql.graphiql": "true"}).start().client().get("/graphiql").text
    script = tmp_path / "page.mjs"
    script.write_text(re.search(r"<script>(.*?)</script>", page, re.S)[1])
    subprocess.run([node_js(), "--check", script], check=True, timeout=60)


def test_the_audits_of_graphql_http(node):
    """Every MUST, SHOULD and MAY."""
    place = installed(HERE / "audit")
    done = subprocess.run([node_js(), "audit.js", f"http://127.0.0.1:{node.port}/graphql"], cwd=place, check=True, timeout=120, capture_output=True)
    found = json.loads(done.stdout)
    assert len(found) > 50
    assert [audit for audit in found if audit["status"] != "ok"] == []
