"""An export keeps every kind of vector, and `wagglectl import` reads it back equal."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest
from numpy.random import default_rng

from node import built
from qdrant_routes import Qdrant
from test_tenant_exports import checked, export, lines_of
from vector_oracle import COLLECTION, check_searches, check_stored, random_points

POINTS = [*random_points(default_rng(1), range(60)), {"id": 60, "vector": {}, "payload": {"n": 0}}]


def wagglectl(world, key, *arguments):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", *arguments]
    environment = {"WAGGLE_TOKEN": key["key"]}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=60, check=False)


def imported(world, file):
    return wagglectl(world, world.keys["birch"], "import", file, "--collection", "docs", "--create")


def by_route(world, form, tenant="acme"):
    return Path(export(world, tenant, format=form).json()["export_path"])


def by_wagglectl(world, form):
    key = world.hub.key(world.users["birch"], "ADMIN", key="hh_admin_" + "o" * 40, scope="operator")
    done = wagglectl(world, key, "tenant", "export", world.users["acme"], "--format", form, "--output", "json")
    assert done.returncode == 0, done.stderr
    return Path(json.loads(done.stdout)["export_path"])


def fill(world, collection, points):
    api = Qdrant(world.client("acme"))
    api.ok("PUT", "/collections/docs", collection)
    api.ok("PUT", "/collections/docs/points", {"points": points})


def check_import(world, directory):
    """The other tenant imports it, and its own export is the same."""
    done = imported(world, directory / "docs.jsonl")
    assert done.returncode == 0, done.stderr
    again = by_route(world, "jsonl", "birch")
    assert checked(again)["collections"] == checked(directory)["collections"]
    first, second = ({line["id"]: line for line in lines_of(one)} for one in (directory, again))
    assert first == second


@pytest.mark.parametrize("exported, form", [(by_route, "jsonl"), (by_wagglectl, "npy")])
def test_every_kind_of_vector(world, exported, form):
    assert any(point["vector"] and "" not in point["vector"] for point in POINTS)
    fill(world, COLLECTION | {"shard_number": 2}, POINTS)
    check_import(world, exported(world, form))
    api = Qdrant(world.client("birch"))
    check_stored(api, POINTS)
    check_searches(api, POINTS)


@pytest.mark.parametrize(
    "collection, vector",
    [
        ({"sparse_vectors": {"words": {}}}, {"words": {"indices": [7], "values": [2]}}),
        (
            {"vectors": {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}},
            [[1, 2], [3, 4]],
        ),
    ],
)
def test_a_collection_without_a_default_vector(world, collection, vector):
    fill(world, collection, [{"id": 1, "vector": vector}])
    check_import(world, by_route(world, "jsonl"))
    assert Qdrant(world.client("birch")).ok("GET", "/collections/docs/points/1")["vector"] == vector


def test_without_the_manifest_the_collection_must_exist(world, tmp_path):
    fill(world, COLLECTION, POINTS)
    file = shutil.copy(by_route(world, "jsonl") / "docs.jsonl", tmp_path)
    api = Qdrant(world.client("birch"))
    refused = imported(world, file)
    assert refused.returncode == 2
    assert "create the collection first" in refused.stderr
    api.ok("PUT", "/collections/docs", COLLECTION)
    assert imported(world, file).returncode == 0
    check_stored(api, POINTS)


def test_an_export_as_a_backup(world):
    fill(world, COLLECTION, POINTS)
    api = Qdrant(world.client("birch"))
    archive = (by_wagglectl(world, "backup") / "tenant.backup.gz").read_bytes()
    backup = api.client.ok("POST", "/hub/backups/upload", archive)["backup"]
    api.client.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"]})
    check_stored(api, POINTS)
    check_searches(api, POINTS)
