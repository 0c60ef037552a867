"""A shortfall is never a success. The cases of limits, expiry and batches come from the node's own tables."""

import contextlib
import copy
import re
from urllib.parse import urlencode

import pytest

from examples import Alone, Graph, examples_of
from mcp_client import CORE_PATH, Mcp

LIMITS = {"limit", "k", "top_k", "final_k", "dense_k", "sparse_k"}
LIMITS |= {"max_results", "max_per_collection", "max_total_results"}
TOO_MANY = 1001
SECONDS = 1_900_000_000


def schemas_in(document, schema):
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        return [] if name == "Filter" else schemas_in(document, document["components"]["schemas"][name])
    return [one for each in schema["anyOf"] for one in schemas_in(document, each)] if "anyOf" in schema else [schema]


def with_member(document, schema, body, names, value):
    """For each place where the schema declares one of the names: that name, and the body with the value there."""
    for one in schemas_in(document, schema):
        if "items" in one and isinstance(body, list) and body:
            yield from ((name, [item]) for name, item in with_member(document, one["items"], body[0], names, value))
        for name, member in one.get("properties", {}).items() if isinstance(body, dict) else ():
            if name in names:
                yield name, {key: old for key, old in body.items() if key not in names} | {name: value}
            elif name in body:
                inner = with_member(document, member, body[name], names, value)
                yield from ((found, body | {name: changed}) for found, changed in inner)


def answers_with(make_node, realm, names, value):
    """The responses to every route's example with that value in one of the members."""
    with contextlib.ExitStack() as until_done:
        place = realm(make_node, until_done)
        document = place.client.ok("GET", "/openapi.json")
        for example in filter(realm.has, examples_of(document)):
            if example.body is None or example.path.startswith("/qdrant"):
                continue
            schema = example.takes["content"]["application/json"]["schema"]
            cases = list(with_member(document, schema, example.body, names, value))
            ready = place.ready(example) if cases else ()
            for name, body in cases:
                spoiled = copy.copy(example)
                spoiled.body = body
                yield example, name, spoiled.ask(*ready)[1]


@pytest.mark.parametrize("realm", [Alone, Graph], ids=lambda realm: realm.__name__)
def test_no_search_clamps_its_limit(make_node, realm):
    answers = list(answers_with(make_node, realm, LIMITS, TOO_MANY))
    # The rows of a traversal have no maximum.
    bounded = [one for one in answers if (one[0].path, one[1]) != ("/knn_traverse", "limit")]
    assert len(bounded) > (20 if realm is Alone else 0)
    refusal = re.compile("between [01] and 1000|belongs in each query")
    assert [
        (route, name, got) for route, name, got in bounded if got.status < 400 or not refusal.search(got.text)
    ] == []


@pytest.fixture(scope="module")
def many(single):
    name = single.create(shards=1)
    points = [{"id": n, "vector": [1, n], "payload": {"content": "honey"}} for n in range(TOO_MANY + 1)]
    single.client.ok("PUT", f"/collections/{name}/points", {"points": points})
    return name


def test_a_listing_that_pages_by_offset_is_whole_or_refused(single, many):
    checked = []
    for example in examples_of(single.client.ok("GET", "/openapi.json")):
        if {"limit", "offset"} <= {one["name"] for one in example.parameters}:
            answer = single.client.get(example.path.replace("{name}", many) + f"?limit={TOO_MANY}&offset=0")
            checked.append(example.path)
            if "{name}" in example.path:
                assert (answer.status, answer.json()["details"]["field"]) == (400, "limit"), example
            else:
                assert example.path.endswith("/collections") and answer.status == 200, example
    assert "/collections/{name}/vectors" in checked


def test_a_listing_by_cursor_may_be_short_and_qdrants_routes_take_any_limit(single, many):
    first = single.client.ok("GET", f"/collections/{many}/vectors?limit=5000&cursor=")
    rest = single.client.ok("GET", f"/collections/{many}/vectors?limit=5000&cursor={first['next_cursor']}")
    assert len({point["id"] for point in first["vectors"] + rest["vectors"]}) == TOO_MANY + 1
    for route, body in (("scroll", {}), ("query", {"query": [1, 0]})):
        found = single.client.ok("POST", f"/qdrant/collections/{many}/points/{route}", {**body, "limit": 5000})
        assert len(found["result"]["points"]) == TOO_MANY + 1


def test_vectorizers_sdk_for_c_sharp_sends_0_for_no_limit(single, many):
    found = single.client.ok("POST", f"/vectorizer/collections/{many}/search", {"vector": [1, 0], "limit": 0})
    assert len(found["results"]) == 10


@pytest.mark.parametrize("path", ["/mcp", CORE_PATH])
def test_no_tool_clamps_its_limit(make_node, path):
    client = make_node(settings={"limits.max_search_limit": "20"}).start().client()
    points = [{"id": n, "vector": [1, n], "payload": {"content": "honey"}} for n in range(30)]
    client.ok("PUT", "/collections/docs/points", {"points": points})
    mcp, checked = Mcp(client, path=path), 0
    known = {"collection": "docs", "collections": ["docs"], "query": "honey", "text": "honey"}
    for name, tool in mcp.tools().items():
        arguments = tool["inputSchema"].get("properties", {})
        given = {key: value for key, value in known.items() if key in arguments}
        for limit in sorted(LIMITS & set(arguments)) if given.keys() & {"collection", "collections"} else ():
            answer = mcp.ask(name, **given, **{limit: 25})
            checked += 1
            if answer["isError"]:
                assert "and 20" in answer["content"][0]["text"], (name, limit)
            else:
                found = answer["structuredContent"]
                assert len(found.get("results", found.get("points"))) == 25, (name, limit)
    assert checked >= 2


def test_no_route_takes_an_expiry_in_seconds(make_node):
    answers = list(answers_with(make_node, Alone, {"expires_at"}, SECONDS))
    assert len(answers) > 8
    assert [(route, got) for route, _, got in answers if got.status < 400 or "milliseconds" not in got.text] == []


def test_an_expiry_in_seconds_deletes_no_point(single):
    name, mcp = single.create(), Mcp(single.client)
    point = {"id": "a", "vector": [1, 0]}
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [point]})
    assert (
        single.client.request("PATCH", f"/collections/{name}/vectors/a/expiry", {"expires_at": SECONDS}).status == 400
    )
    for tool, arguments in (
        ("insert_vectors", {"collection": name, "vectors": [point | {"expires_at": SECONDS}]}),
        ("insert_text", {"collection_name": name, "id": "a", "text": "honey", "expires_at": SECONDS}),
    ):
        assert "milliseconds" in str(mcp.fault(tool, **arguments))
    assert list(single.points(name)) == ["a"]


@pytest.mark.parametrize("member", ["write_consistency_factor", "replication_factor"])
def test_a_single_node_promises_no_second_replica(single, member):
    refused = single.client.post("/collections", {"name": "twice", "dimension": 2, member: 2})
    assert (refused.status, refused.json()["details"]["field"]) == (400, member)
    by_qdrant = {"vectors": {"size": 2, "distance": "Dot"}, member: 2}
    answer = single.client.request("PUT", f"/qdrant/collections/{member}", by_qdrant)
    assert (answer.status == 200) == (member == "replication_factor")


@pytest.mark.parametrize("prefix", ["", "/vectorizer"])
def test_a_batch_without_a_successful_item_is_refused_with_its_report(single, prefix):
    name = single.create()
    good, bad = {"id": "a", "vector": [1, 0]}, {"id": "b", "vector": [1]}
    for route, member, succeeds, fails in (
        ("/insert_vectors", "vectors", good, bad),
        ("/insert_texts", "texts", {"id": "t", "text": "honey"}, {"id": "u", "text": ""}),
        ("/batch_update", "updates", good, {"id": "absent", "vector": [1, 0]}),
        ("/batch_search", "queries", {"vector": [1, 0]}, {"vector": [1]}),
    ):
        part = single.client.ok("POST", prefix + route, {"collection": name, member: [succeeds, fails]})
        assert [item["status"] for item in part["results"]] == ["ok", "error"]
        nothing = single.client.post(prefix + route, {"collection": name, member: [fails]})
        assert nothing.status == 422, route
        assert nothing.json().keys() > part.keys()
        assert nothing.json()["message"].endswith(part["results"][1]["error"])
        assert nothing.json()["results"][0]["error"] == part["results"][1]["error"]
    assert single.client.ok("POST", prefix + "/batch_delete", {"collection": name, "ids": ["absent"]})["deleted"] == 0


def test_copies_and_documents_without_a_successful_item_are_refused(single):
    name, other = single.create(), single.create()
    copied = single.client.post(f"/collections/{name}/vectors/copy", {"destination": other, "ids": ["absent"]})
    assert (copied.status, copied.json()["failed"]) == (422, 1)
    put = single.client.post(f"/collections/{name}/documents", {"documents": [{"id": "a", "text": ""}]})
    assert (put.status, put.json()["documents"][0]["status"]) == (422, "rejected")


def filled(deployment, *payloads):
    name = deployment.create()
    points = [{"id": n, "vector": [1, n], "payload": payload} for n, payload in enumerate(payloads)]
    deployment.client.ok("PUT", f"/collections/{name}/points", {"points": points})
    return name


def test_an_order_or_a_facet_that_the_values_cannot_give_is_refused(deployment):
    name = filled(deployment, {"title": "b", "price": 1.5, "n": 1}, {"title": "a", "price": 2.5, "n": 2})

    def ask(route, body):
        return deployment.client.post(f"/qdrant/collections/{name}/{route}", body)

    for route, body, key in (
        ("points/scroll", {"order_by": "title"}, "title"),
        ("points/query", {"query": {"order_by": {"key": "title", "direction": "desc"}}}, "title"),
        ("facet", {"key": "price"}, "price"),
    ):
        refused = ask(route, body)
        assert refused.status == 400 and f"`{key}`" in refused.text, refused
        assert ask(route, body | {"filter": {"must": [{"has_id": [7]}]}}).status == 200
    assert ask("points/scroll", {"order_by": {"key": "n", "start_from": 3}}).json()["result"]["points"] == []
    assert ask("points/query", {"query": {"order_by": "n"}, "offset": 2}).json()["result"]["points"] == []
    assert ask("facet", {"key": "absent"}).json()["result"]["hits"] == []


def test_words_are_not_sought_where_no_point_has_a_text(deployment):
    client, empty = deployment.client, deployment.create()
    elsewhere, texts = filled(deployment, {"page_content": "honey"}), filled(deployment, {"content": "honey"})
    for path, body in (
        (f"/collections/{elsewhere}/query", {"text": "honey"}),
        (f"/collections/{elsewhere}/search/text", {"query": "honey"}),
        ("/multi_collection_search", {"query": "honey", "collections": [elsewhere]}),
    ):
        refused = client.post(path, body)
        assert refused.status == 400 and "`content`" in refused.text and "`page_content`" in refused.text, refused
    for name in (empty, texts):
        assert client.ok("POST", f"/collections/{name}/query", {"text": "wax"})["results"] == []
    for route in ("/multi_collection_search", "/intelligent_search"):
        assert len(client.ok("POST", route, {"query": "honey", "collections": [elsewhere, texts]})["results"]) == 1


def test_text_fields_that_omit_the_text_are_named(single):
    name = single.create(text_analysis={"fields": {"title": 1}})
    single.client.ok("PUT", f"/collections/{name}/points", {"points": [{"id": 1, "vector": [1, 0], "text": "honey"}]})
    refused = single.client.post(f"/collections/{name}/query", {"text": "honey"})
    assert refused.status == 400 and "no point has a text in `title`" in refused.text


@pytest.mark.parametrize("year", [2024, 2024.0])
def test_equal_numbers_are_equal_except_in_qdrants_dialect(deployment, year):
    client = deployment.client
    name = filled(deployment, {"year": 2024}, {"year": 2024.0}, {"year": 2024.5}, {"year": 2023})

    def natively(clause, match):
        body = {"vector": [1, 0], "filter": {clause: [{"key": "year", "match": match}]}}
        return sorted(hit["id"] for hit in client.ok("POST", f"/collections/{name}/query", body)["results"])

    of_2024 = {"filter": {"must": [{"key": "year", "match": {"value": 2024}}]}}
    for _ in range(2):  # Neither dialect gets the other's cached rows.
        assert natively("must", {"value": year}) == natively("must", {"any": [year]}) == ["0", "1"]
        assert natively("must_not", {"value": year}) == natively("must", {"except": [year]}) == ["2", "3"]
        assert client.ok("POST", f"/qdrant/collections/{name}/points/count", of_2024)["result"]["count"] == 1
    groups = client.ok("POST", f"/collections/{name}/query", {"vector": [1, 0], "group_by": "year", "group_size": 2})
    assert [hit["group"] for hit in groups["results"]] == [2024, 2024, 2024.5, 2023]
    assert len(client.ok("POST", f"/collections/{name}/query", {"vector": [1, 0], "group_by": "year"})["results"]) == 3
    others = {"filter": {"must_not": [{"key": "year", "match": {"value": year}}]}}
    client.ok("POST", f"/collections/{name}/vectors/delete_by_filter", others)
    assert sorted(deployment.points(name)) == ["0", "1"]


def test_no_route_takes_an_expiry_in_the_past(make_node):
    answers = list(answers_with(make_node, Alone, {"expires_at"}, 1_700_000_000_000))
    assert len(answers) > 8
    assert [(route, got) for route, _, got in answers if got.status < 400 or "in the past" not in got.text] == []


def test_a_point_that_is_written_back_keeps_its_expiry(deployment):
    client, name, year_2100 = deployment.client, deployment.create(), 4_102_444_800_000
    path = f"/collections/{name}"
    points = [{"id": id_, "vector": [1, 0], "payload": {"n": 1}} for id_ in "ab"]
    points[0]["expires_at"] = year_2100
    client.ok("PUT", f"{path}/points", {"points": points})
    read = client.ok("GET", f"{path}/vectors/a")
    assert read["expires_at"] == year_2100
    client.ok("PUT", f"{path}/points", {"points": [read]})
    client.ok("PUT", f"{path}/vectors/a", read)
    for other in (year_2100 + 1, None):
        assert "/expiry" in client.put(f"{path}/vectors/a", read | {"expires_at": other}).json()["message"]
    for query in ({}, {"include_vectors": "false"}, {"filter": '{"must": {"key": "n", "match": {"value": 1}}}'}):
        listed = client.ok("GET", f"{path}/vectors?{urlencode(query)}")["vectors"]
        assert [point.get("expires_at") for point in listed] == [year_2100, None], query
    for below in ("/vectors", "/vectors/a"):
        answer = client.get(f"/vectorizer{path}{below}")
        assert answer.status == 200 and "expires_at" not in answer.text


@pytest.mark.parametrize("bounds", [{}, {"gt": None}, {"gte": 0}])
def test_a_count_that_excludes_nothing_deletes_nothing(single, bounds):
    name = filled(single, {"tone": "warm"}, {})
    body = {"filter": {"must": [{"key": "tone", "values_count": bounds}]}}
    assert single.client.post(f"/collections/{name}/vectors/delete_by_filter", body).status == 400
    assert len(single.client.ok("POST", f"/collections/{name}/query", {"vector": [1, 0], **body})["results"]) == 2


def test_a_deletion_below_points_names_the_native_route(single):
    assert "DELETE /collections/{name}/vectors/{id}" in single.client.delete("/collections/c/points/a").text
    assert "POST /batch_delete" in single.client.delete("/collections/c/points").text
