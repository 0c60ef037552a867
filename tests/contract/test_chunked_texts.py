"""A text that is stored in chunks answers to the id it was inserted with."""

import random
import time

import pytest

from mcp_client import Mcp


def prose(word, count=150):
    return " ".join(f"{word}{n}" for n in range(count))


def insert(deployment, name, text, id="doc", **options):
    body = {"collection": name, "id": id, "text": text, "chunk_size": 128, "chunk_overlap": 24, **options}
    return deployment.client.ok("POST", "/insert", {"metadata": {"owner": "ann"}, **body})["vector_ids"]


def read(deployment, name):
    return deployment.client.ok("GET", f"/collections/{name}/vectors/doc")


@pytest.fixture
def name(deployment):
    """A collection with the chunked text `doc` and the short text `doc2`."""
    name = deployment.create(dimension=16, embedding_provider="bm25")
    assert len(insert(deployment, name, prose("heron"))) > 10
    insert(deployment, name, "short", id="doc2")
    return name


def test_every_protocol_reads_it(deployment, name):
    client, text = deployment.client, read(deployment, name)
    assert text["id"] == "doc" and len(text["vector"]) == 16
    assert text["payload"] == {"content": prose("heron"), "owner": "ann", "file_path": "text_input"}
    assert text["chunk_ids"] == [f"doc#{n}" for n in range(len(deployment.points(name)) - 1)]
    assert client.ok("POST", "/vector", {"collection": name, "id": "doc"}) == text
    assert Mcp(client).use("get_vector", collection=name, vector_id="doc")["payload"] == text["payload"]
    query = f'{{ vector(collection: "{name}", id: "doc") {{ payload }} }}'
    answer = client.ok("POST", "/graphql", {"query": query}, {"Content-Type": "application/json"})
    assert answer["data"]["vector"]["payload"] == text["payload"]


def test_the_content_is_exact_even_if_it_repeats_itself(single):
    name, draw = single.create(dimension=16), random.Random(7)
    for pieces in (
        ["a"],
        ["la "],
        ["a", " "],
        ["蜂", "蜜。", "é", "\n"],
        prose("w", 900).replace(" ", " ,").split(","),
    ):
        for size, overlap in ((64, 0), (64, 63), (200, 7), (2048, 256), (1500, 700)):
            text = "".join(draw.choices(pieces, k=2500))
            assert len(insert(single, name, text, chunk_size=size, chunk_overlap=overlap)) > 1
            assert read(single, name)["payload"]["content"] == text, (pieces[:4], size, overlap)


def test_ordinary_chunks_need_no_member_that_release_0_1_0_lacks(single):
    name = single.create(dimension=16)
    for overlap in (0, 256, 700):
        insert(single, name, prose("w", 2000), chunk_size=2048, chunk_overlap=overlap)
        assert not any("overlap_bytes" in payload for payload in single.points(name).values())
        assert read(single, name)["payload"]["content"] == prose("w", 2000)


def test_delete_removes_all_chunks_even_without_the_first(deployment, name):
    deployment.client.ok("DELETE", f"/collections/{name}/vectors/doc%230")
    deployment.client.ok("DELETE", f"/collections/{name}/vectors/doc")
    assert list(deployment.points(name)) == ["doc2"]
    assert deployment.client.post("/delete", {"collection": name, "id": "doc"}).code == "VECTOR_NOT_FOUND"


def test_a_batch_delete_and_its_retry_report_each_id(deployment, name):
    body = {"collection": name, "ids": ["none", "doc", "nil", "doc2"]}
    for _ in range(2):
        done = deployment.client.ok("POST", "/batch_delete", body, {"X-Waggle-Request-Id": name})
        assert [item["status"] for item in done["results"]] == ["error", "ok", "error", "ok"]
    assert deployment.points(name) == {}


def test_points_that_only_resemble_chunks_are_left_alone(deployment):
    name = deployment.create()
    points = [{"id": "doc#0", "vector": [1, 0]}, {"id": "reply", "vector": [1, 0], "payload": {"parent_id": "doc"}}]
    deployment.client.ok("PUT", f"/collections/{name}/points", {"points": points})
    assert deployment.client.delete(f"/collections/{name}/vectors/doc").status == 404
    assert len(deployment.points(name)) == 2


@pytest.mark.parametrize("prefix", ["", "/qdrant"])
def test_a_vector_under_its_id_replaces_all_chunks(deployment, prefix):
    name = deployment.create(dimension=16)
    insert(deployment, name, prose("heron"), id="7")
    deployment.client.ok("PUT", f"{prefix}/collections/{name}/points", {"points": [{"id": 7, "vector": [1] * 16}]})
    assert len(deployment.points(name)) == 1
    deployment.client.ok("DELETE", f"/collections/{name}/vectors/7")
    assert deployment.client.get(f"/collections/{name}/vectors/7").status == 404


def test_a_clients_own_children_outlive_their_parent(deployment):
    name = deployment.create()
    child = {"id": "doc#0", "vector": [1, 0], "payload": {"parent_id": "doc", "chunk_index": 0, "content": "a"}}
    for point in (child, {"id": "doc", "vector": [1, 0]}):
        deployment.client.ok("PUT", f"/collections/{name}/points", {"points": [point]})
    deployment.client.ok("DELETE", f"/collections/{name}/vectors/doc")
    assert list(deployment.points(name)) == ["doc#0"]


@pytest.mark.parametrize("member", ["metadata", "payload"])
def test_new_metadata_reaches_every_chunk(deployment, name, member):
    before, path = deployment.points(name), f"/collections/{name}/vectors/doc"
    update = {member: {"owner": "bob"}, "if_version": read(deployment, name)["version"]}
    assert deployment.client.ok("PUT", path, update)["payload"]["content"] == prose("heron")
    assert deployment.points(name) == {id: {**old, "owner": "bob"} if "#" in id else old for id, old in before.items()}
    assert deployment.client.put(path, update).status == 412
    assert deployment.client.put(path, read(deployment, name)).status == 200


def test_a_new_text_replaces_all_chunks(deployment, name):
    updates = [{"id": "doc", "text": prose("stork", 40)}, {"id": "none", "payload": {}}, {"id": "doc2", "text": "b"}]
    done = deployment.client.ok("POST", "/batch_update", {"collection": name, "updates": updates})
    assert [item["status"] for item in done["results"]] == ["ok", "error", "ok"]
    assert read(deployment, name)["payload"]["content"] == prose("stork", 40)
    assert all(len(p["content"]) <= 128 and p["owner"] == "ann" for p in deployment.points(name).values())
    deployment.client.ok("POST", "/update", {"collection": name, "id": "doc", "text": "tiny"})
    assert list(deployment.points(name)) == ["doc", "doc2"]


def test_what_cannot_apply_to_chunks_is_refused(deployment, name):
    updates = {
        "vector": {"vector": [1] * 16},
        "content": {"payload": {"content": "x"}},
        "if_version": {"text": "x", "if_version": 1},
    }
    for field, update in updates.items():
        refused = deployment.client.put(f"/collections/{name}/vectors/doc", update)
        assert refused.status == 400 and refused.error["details"]["field"] == field


def test_expiry_covers_every_chunk(deployment, name):
    past = int(time.time() * 1000) - 60_000
    deployment.client.ok("PATCH", f"/collections/{name}/vectors/doc/expiry", {"expires_at": past})
    assert list(deployment.points(name)) == ["doc2"]
    assert deployment.client.get(f"/collections/{name}/vectors/doc").status == 404


@pytest.mark.parametrize("verb", ["move", "copy"])
def test_a_transfer_replaces_what_the_destination_has_under_the_id(deployment, name, verb):
    before, destination = deployment.points(name), deployment.create(dimension=16, shards=2, embedding_provider="bm25")
    for id in ("doc", "doc2"):
        insert(deployment, destination, prose("older", 300), id=id)
    body = {"destination": destination, "ids": ["none", "doc", "nil", "doc2"]}
    for _ in range(2):
        done = deployment.client.ok("POST", f"/collections/{name}/vectors/{verb}", body, {"X-Waggle-Request-Id": name})
        assert [item["status"] for item in done["results"]] == ["missing_in_src", "ok"] * 2
        assert deployment.points(destination) == before
        assert deployment.points(name) == ({} if verb == "move" else before)


def test_a_copy_between_different_shard_counts_reports_the_right_ids(single):
    source, destination = single.create(shards=5), single.create(shards=1)
    single.client.ok(
        "PUT", f"/collections/{source}/points", {"points": [{"id": n, "vector": [1, n]} for n in range(10)]}
    )
    done = single.client.ok(
        "POST", f"/collections/{source}/vectors/copy", {"destination": destination, "ids": list(range(20))}
    )
    assert [item["status"] for item in done["results"]] == ["ok"] * 10 + ["missing_in_src"] * 10


def test_the_users_own_parent_id_is_kept(single):
    name = single.create(dimension=16)
    insert(single, name, prose("heron"), metadata={"parent_id": "folder", "chunk_index": 7})
    payload = read(single, name)["payload"]
    assert (payload["source_parent_id"], payload["source_chunk_index"]) == ("folder", 7)
    refused = single.client.put(f"/collections/{name}/vectors/doc", {"metadata": {"parent_id": "other"}})
    assert refused.status == 400 and "source_parent_id" in refused.text
