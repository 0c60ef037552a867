"""Today's node opens the data directories of released versions, and goes on writing to them."""

import array
import subprocess

import pytest

from deployment import seal, wait_for
from node import built
from released_checks import check_deployment, check_points, scores_of
from tenant_writer import TenantWriter

STORED_ONCE = [f"{release}/{mode}" for release in ("595121a", "2975cec") for mode in ("standalone", "multi-tenant")]


def test_every_point_is_served_from_the_released_files(upgraded):
    check_deployment(upgraded, "final")
    assert upgraded.node.stop() == 0
    # A node rebuilds a segment that it cannot read. Its answers are right then, and only this warning tells.
    events = upgraded.node.log_events()
    assert [event for event in events if event["component"] == "shard" and event["level"] != "info"] == []


@pytest.mark.parametrize("unpacked", ["8520bde/standalone", "8520bde/multi-tenant", *STORED_ONCE], indirect=True)
def test_the_released_graph_finds_the_nearest_points(unpacked):
    segment = max(unpacked.node.data_dir.rglob("*.segment"), key=lambda path: path.stat().st_size)
    written = segment.stat().st_mtime
    with unpacked:
        tenant, client = unpacked.tenants()[0]
        graph = tenant["expected"]["final"]["graph"]
        right = 0
        for n in range(100, 120):
            query = graph["points"][str(n)]["vector"]
            answer = client.ok("POST", "/collections/graph/explain", {"vector": query, "k": 5})
            assert "walk" in [run["plan"] for run in answer["trace"]["runs"]]
            scores = scores_of(graph, query)
            fifth_best = sorted(scores.values())[-5]
            right += sum(scores[hit["id"]] >= fifth_best for hit in answer["results"])
    assert right >= 90
    assert segment.stat().st_mtime == written


@pytest.mark.parametrize("unpacked", STORED_ONCE, indirect=True)
def test_released_parity_recovers_vectors_that_are_stored_once(unpacked):
    collection = unpacked.manifest["tenants"][0]["expected"]["final"]["graph"]
    vector = array.array("f", collection["points"]["2000"]["vector"]).tobytes()
    (file,) = unpacked.shared_vector_files()
    assert file.stat().st_nlink == 2
    content = file.read_bytes()
    assert vector in content
    file.write_bytes(content.replace(vector, bytes(len(vector))))
    with unpacked:
        check_points(unpacked.tenants()[0][1], "graph", collection)
        assert unpacked.node.logged("damaged vectors were recovered from parity")


def test_a_released_snapshot_restores(upgraded):
    for tenant, client in upgraded.tenants():
        client.ok("POST", f"/collections/docs/snapshots/{tenant['snapshot']}/restore")
        check_points(client, "docs", tenant["expected"]["sealed"]["docs"])


def test_new_writes_join_the_released_data_and_survive_a_restart(upgraded):
    for tenant, client in upgraded.tenants():
        writer = TenantWriter(tenant["name"])
        writer.client, writer.collections = client, tenant["expected"]["final"]
        writer.change(3)
        writer.create("added", dimension=2, metric="dot")
        writer.upsert("added", {"first": {}})
        texts = writer.collections["texts"]["points"]
        writer.insert_text("again", texts["t0"]["payload"]["content"])
        assert texts["again"]["vector"] == pytest.approx(texts["t0"]["vector"]), "the built-in embedding has changed"
        seal(client, "docs")
    upgraded.node.restart()
    check_deployment(upgraded, "final")
    assert upgraded.node.stop() == 0
    wagglectl = built("tools/wagglectl/wagglectl")
    subprocess.run([wagglectl, "audit", "verify", "--dir", upgraded.node.audit_dir], check=True)


@pytest.mark.parametrize(
    "unpacked",
    ["8520bde/standalone", "8520bde/multi-tenant", "8520bde/tenant-databases", "8520bde/encrypted"],
    indirect=True,
)
def test_a_collection_keeps_its_text_analysis_until_it_is_reindexed(upgraded):
    _, client = upgraded.tenants()[0]
    client.ok("POST", "/insert", {"collection": "texts", "id": "accent", "text": "crème"})

    def found(query):
        return {hit["id"] for hit in client.ok("POST", "/collections/texts/search/text", {"query": query})["results"]}

    dancing = found("dances")
    assert dancing and not found("creme")
    assert client.ok("GET", "/collections/texts")["text_analysis"]["tokenizer"] == "basic"
    client.ok("POST", "/collections/texts/reindex", {"text_analysis": {"tokenizer": None, "accent_folding": None}})
    wait_for(lambda: found("creme") == {"accent"}, "the reindex")
    assert found("dances") == dancing
