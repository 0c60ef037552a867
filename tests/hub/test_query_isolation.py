"""The forms of a query and an upsert that the isolation matrix's one example per route does not reach."""

import itertools

import pytest

QUERIES = [{"text": "bee"}, {"vector": [1, 0]}, {"text": "bee", "vector": [1, 0]}]
STAGES = [{}, {"group_by": "parent_id"}, {"group_by": "of", "group_size": 3}, {"diversity": 0.5}]


def write(client, who):
    points = [{"id": 1, "vector": [1, 0], "text": "bee"}, {"id": "long", "text": "bee dance " * 40}]
    own, text = ({**point, "payload": {"of": who}} for point in points)
    client.post("/collections", {"name": "docs", "dimension": 2, "embedding_provider": "bm25"})  # it may exist
    client.ok("POST", "/collections/docs/points", {"points": [own]})
    client.ok("POST", "/insert_texts", {"collection": "docs", "texts": [text], "chunk_size": 128})


def test_no_mode_or_stage_sees_another_tenant(world):
    def answers(who):
        client = world.client(who)
        bodies = [query | stage for query, stage in itertools.product(QUERIES, STAGES)]
        alone = [client.ok("POST", "/collections/docs/query", body)["results"] for body in bodies]
        rows = client.ok("POST", "/collections/docs/query/batch", {"queries": bodies})["results"]
        assert [row["results"] for row in rows] == alone
        return alone

    write(world.client("acme"), "acme")
    alone = answers("acme")
    theirs = f"/collections/user_{world.users['acme']}:docs"
    assert world.client("birch").post(f"{theirs}/query", QUERIES[2]).status == 404
    world.client("birch").post(f"{theirs}/points", {"points": [{"id": "long", "text": "bee"}]})
    write(world.client("birch"), "birch")
    assert answers("acme") == alone
    for who in ("acme", "birch"):
        assert all({hit["payload"]["of"] for hit in hits} == {who} for hits in answers(who))


@pytest.mark.parametrize(
    ("route", "body", "function"),
    [
        ("query", QUERIES[0], "search_semantic"),
        ("query", QUERIES[2], "search_hybrid"),
        ("points", {"points": [{"text": "bee"}]}, "batch_insert_texts"),
        ("points", {"continue_on_error": True, "points": [{"text": "bee"}]}, "batch_insert_texts"),
    ],
)
def test_a_key_for_vectors_gains_no_function(world, route, body, function):
    write(world.client("acme"), "acme")
    for more, code in (([], "FUNCTION_NOT_ALLOWED"), ([function], None)):
        key = world.hub.key(world.users["acme"], "READ_WRITE", functions=["search", "insert_vectors", *more])
        assert world.client(key).post(f"/collections/docs/{route}", body).code == code


def test_a_delete_may_name_only_the_caller(world):
    client, own, other = world.client("acme"), world.users["acme"], world.users["birch"]
    write(client, "acme")
    body = {"collection": "docs", "ids": [1]}
    assert client.post("/batch_delete", {**body, "tenant_id": other}).status == 400
    assert client.delete(f"/collections/docs?user_id={other}").status == 400
    assert client.ok("POST", f"/batch_delete?user_id={own}", body)["deleted"] == 1
    assert world.service().ok("POST", f"/collections/docs/query?user_id={own}", QUERIES[0])["results"]
    assert world.service().ok("DELETE", f"/collections/docs?user_id={own}")["success"]
