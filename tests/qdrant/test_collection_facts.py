"""What programs and migration tools read about a collection: its settings, shards and snapshot checksums."""

import hashlib

import pytest

from qdrant_routes import Qdrant

DOCS = "/collections/docs"


def test_null_leaves_a_required_setting_at_its_default(api):
    api.collection()
    plain = api.ok("GET", DOCS)["config"]
    api.ok("DELETE", DOCS)
    parts = {"hnsw_config": "hnsw_config", "optimizers_config": "optimizer_config", "wal_config": "wal_config"}
    api.collection(**{asked: dict.fromkeys(plain[shown]) for asked, shown in parts.items()})
    assert api.ok("GET", DOCS)["config"] == plain


def test_a_collection_needs_no_vectors(api):
    api.ok("PUT", DOCS, {})
    api.upsert((1, {}, {"n": 1}))
    assert (api.ok("GET", DOCS)["config"]["params"]["vectors"], api.ids("scroll", {})) == ({}, [1])


@pytest.mark.parametrize("of_vector", [False, True])
@pytest.mark.parametrize(
    "asked, used",
    [
        ({"turbo": {}}, "scalar"),
        ({"turbo": {"bits": "bits1_5"}}, "binary"),
        ({"binary": {"encoding": "two_bits"}}, "binary"),
    ],
)
def test_a_foreign_quantization_gets_the_nearest_and_a_warning(api, asked, used, of_vector):
    def body(quantization, **vector):
        setting = {"quantization_config": quantization}
        return {"vectors": {"": vector | setting}} if of_vector else {"vectors": {"": vector}, **setting}

    api.ok("PUT", DOCS, body(asked, size=2, distance="Dot"))
    shown = api.ok("GET", DOCS)
    config = shown["config"]["params"]["vectors"][""] if of_vector else shown["config"]
    assert list(config["quantization_config"]) == [used] and used in shown["warnings"][0]["message"]
    api.ok("PATCH", DOCS, body(config["quantization_config"]))
    assert "warnings" not in api.ok("GET", DOCS)


def test_shards_are_listed_with_their_points(api):
    api.collection(shard_number=3)
    api.upsert(*((n, [n, 1]) for n in range(60)))
    shown = api.ok("GET", f"{DOCS}/cluster")
    shards = shown.pop("local_shards")
    assert shown == {"peer_id": 1, "shard_count": 3, "remote_shards": [], "shard_transfers": []}
    assert [(one["shard_id"], one["state"]) for one in shards] == [(n, "Active") for n in range(3)]
    assert sum(one["points_count"] for one in shards) == 60 and all(one["points_count"] for one in shards)


def test_a_snapshots_checksum_is_that_of_its_file(node):
    api = Qdrant(node.client())
    api.collection()
    api.upsert(*((n, [n, 1], {"blob": str(n) * 500_000}) for n in range(6)))
    made = api.ok("POST", f"{DOCS}/snapshots")

    def checksum():
        (listed,) = api.ok("GET", f"{DOCS}/snapshots")
        file = api.request("GET", f"{DOCS}/snapshots/{made['name']}").body
        assert listed["checksum"] == hashlib.sha256(file).hexdigest()
        return listed["checksum"]

    api.upsert((9, [1, 0]))
    node.restart()
    api = Qdrant(node.client())
    assert checksum() == made["checksum"]
    api.refused("PUT", f"{DOCS}/snapshots/recover", {"location": made["name"], "checksum": "0" * 64})
    assert 9 in api.ids("scroll", {"with_payload": False})
    api.ok("PUT", f"{DOCS}/snapshots/recover", {"location": made["name"], "checksum": made["checksum"].upper()})
    assert 9 not in api.ids("scroll", {"with_payload": False})
    api.ok("PATCH", DOCS, {"metadata": {"in": "the file"}})
    assert checksum() != made["checksum"]
