"""A large update of payloads writes no vector and no segment, and answers like any other."""

import random
import shutil

import pytest

from backup_steps import back_up, new_master_key, restore_over
from cluster_nodes import Cluster
from disk_collections import PAGED, metric, segment_files
from node import TENANT
from scrubbing import flip, scrub
from shared_vectors import links, logged, wait_until_shared
from updated_collection import DIMENSION, DOCS, ROWS, UpdatedCollection, payload_files

VECTOR_BYTES = 4 * ROWS * DIMENSION


def compact(client):
    client.ok("POST", "/cluster/compaction")
    Cluster.wait_until(lambda: not client.ok("GET", "/cluster/compaction")["running"])


def updated(node, **options):
    docs = UpdatedCollection(node.client(), **options)
    compact(docs.client)
    docs.set({"tag": "second"})
    docs.wait_until_ready()
    assert payload_files(node)
    return docs


def crash(node, docs):
    node.kill9()
    docs.client = node.start().client()


@pytest.mark.parametrize("shape", ["plain", "encrypted", "named"])
def test_the_segment_stays_and_no_vector_is_written(make_node, tmp_path, shape):
    encryption = new_master_key(tmp_path / "master.key") | {"hub.tenant_isolation": "storage"}
    node = make_node(encryption if shape == "encrypted" else {}).start()
    docs = UpdatedCollection(node.client(), named=shape == "named")
    compact(docs.client)
    docs.upsert(range(ROWS, ROWS + 20), seed=2)
    files, before = segment_files(node), metric(docs.client, "waggle_wal_bytes_total")
    docs.set({"tag": "nectarine"})
    docs.wait_until_ready()
    assert metric(docs.client, "waggle_wal_bytes_total") - before < VECTOR_BYTES / 4
    (payloads,) = payload_files(node)
    assert (b"nectarine" in payloads.read_bytes()) != (shape == "encrypted")
    docs.check()
    docs.set({"tag": "third"}, 0, 1, 2, 3, qdrant=True)
    docs.delete(range(0, ROWS, 40))
    docs.upsert(range(1, ROWS, 100), seed=3)
    docs.check()
    written = payloads.stat().st_mtime_ns
    crash(node, docs)
    docs.check()
    docs.wait_until_ready()
    assert (segment_files(node), payloads.stat().st_mtime_ns) == (files, written)
    assert docs.api.ok("GET", DOCS)["indexed_vectors_count"] > 0.95 * ROWS

    docs.client.seal("docs")
    assert not payload_files(node)
    docs.check()
    crash(node, docs)
    docs.check()


def test_a_compaction_takes_the_former_payloads_off_the_disk(node):
    docs = updated(node)
    docs.set({"tag": "third"})
    compact(docs.client)
    wait_until_shared(node)
    for file in node.segment_files():
        assert b'"tag":"third"' in file.read_bytes()
        assert b'"tag":"first"' not in file.read_bytes()
    assert not payload_files(node)
    docs.check()


def test_another_text_is_indexed_anew(node):
    docs = updated(node)
    docs.set({"content": "wax heather"}, 0, 1, 2, 3)
    docs.check()
    found = docs.client.ok("POST", f"{DOCS}/query", {"text": "heather", "mode": "keyword", "limit": 100})["results"]
    assert {int(hit["id"]) % 7 for hit in found} <= {0, 1, 2, 3}
    assert len(found) == 100


def test_many_deletes_still_free_the_segment(node):
    docs = updated(node)
    (file,) = segment_files(node)
    docs.delete(range(0, ROWS, 2))
    Cluster.wait_until(lambda: not file.exists() and not payload_files(node))
    docs.check()


def test_a_damaged_or_lost_file_gives_no_wrong_answer(node):
    docs = updated(node)
    (payloads,) = payload_files(node)
    saved = payloads.read_bytes()
    for damage in (payloads.unlink, lambda: flip(payloads, 10), lambda: flip(payloads, len(saved) - 100)):
        node.stop()
        damage()
        docs.client = node.start().client()
        docs.check()
        assert payloads.read_bytes() == saved
    flip(payloads, saved.index(b"second"))
    scrub(docs.client)
    Cluster.wait_until(lambda: payloads.read_bytes() == saved)
    assert logged(node, "a payload file failed verification; its points are read again")
    docs.check()
    node.kill9()
    shutil.rmtree(node.data_dir / TENANT)
    docs.client = node.start().client()
    docs.check()


def test_updated_points_survive_the_loss_of_the_stores_link(node):
    docs = UpdatedCollection(node.client())
    compact(docs.client)
    docs.api.ok("POST", f"{DOCS}/points/payload", {"points": [3], "payload": {"tag": "alone"}})
    docs.payloads[3] |= {"tag": "alone"}
    node.stop()
    for link in links(node):
        link.unlink()
    docs.client = node.start().client()
    docs.set({"tag": "second"}, 0, 1, 2, 4, 5)
    docs.check()
    Cluster.wait_until(lambda: docs.client.ok("GET", "/health")["status"] == "healthy")
    crash(node, docs)
    docs.check()


def test_a_fork_links_the_payload_file(node):
    docs = updated(node)
    (inode,) = [file.stat().st_ino for file in payload_files(node)]
    docs.client.ok("POST", f"{DOCS}/fork", {"new_name": "fork"})
    docs.client.ok("DELETE", f"{DOCS}?purge=true")
    docs.client.ok("POST", "/collections/fork/rename", {"new_name": "docs"})
    docs.check()
    Cluster.wait_until(lambda: [file.stat().st_ino for file in payload_files(node)] == [inode])


def test_a_backup_and_a_move_to_disk_have_the_updates(node):
    docs = updated(node)
    backup = back_up(docs.client)
    docs.api.ok("PATCH", DOCS, {"vectors": {"": {"on_disk": True}}})
    Cluster.wait_until(lambda: metric(docs.client, PAGED) and not payload_files(node))
    docs.check()
    restore_over(docs.client, backup_id=backup)
    docs.check()


@pytest.mark.full
@pytest.mark.timeout(600)
@pytest.mark.parametrize("seed", [1, 2])
def test_random_writes_agree_with_the_model(node, seed):
    chance, docs = random.Random(seed), updated(node, named=seed == 2)
    ids = range(ROWS + 600)
    actions = [
        lambda n: docs.set({"tag": f"t{n}"}, *chance.sample(range(7), chance.randint(1, 7)), qdrant=n % 2 == 0),
        lambda n: docs.set({"tag": f"t{n}"}, *chance.sample(range(7), 5)),
        lambda n: docs.upsert(chance.sample(ids, chance.choice([5, 300, 1500])), seed=n + 10),
        lambda _: docs.delete(chance.sample(ids, chance.choice([5, 300]))),
        lambda _: crash(node, docs),
        lambda _: chance.random() < 0.3 and docs.client.seal("docs"),
    ]
    for n in range(40):
        chance.choice(actions)(n)
        docs.check()
