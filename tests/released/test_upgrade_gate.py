"""A node on any release's data writes only formats of release 0.3.0 until the upgrade is finalized."""

import json
import os
import shutil
import subprocess
import time
from datetime import datetime
from pathlib import Path

import pytest

from deployment import seal, wait_for
from document_library import Library
from identity_world import IdentityWorld
from node import Node, NodeFailed, built
from operator_commands import doctor, wagglectl
from released_checks import check_deployment
from stored_formats import unreadable_by_0_3
from tenant_writer import GRAPH_DIMENSION, GRAPH_ROWS, TenantWriter

GOLDEN_FILE = Path(__file__).resolve().parents[1] / "golden" / "format_version_v1.txt"


def archives(*names):
    return pytest.mark.parametrize("unpacked", names, indirect=True)


def status(deployment):
    return deployment.operator().ok("GET", "/cluster/upgrade")


def version_file(node):
    return node.data_dir / "_node" / "format_version"


def metric(client, name):
    lines = client.get("/metrics").text.splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"waggle_upgrade_{name} "))


def write_with_a_request_id(client, name):
    client.ok("POST", "/collections", {"name": name, "dimension": 2}, {"X-Waggle-Request-Id": name})


@archives(
    "8520bde/multi-tenant", "2975cec/multi-tenant", pytest.param("595121a/tenant-databases", marks=pytest.mark.full)
)
def test_new_formats_begin_with_finalization(upgraded):
    tenant, client = upgraded.tenants()[0]
    writer = TenantWriter(tenant["name"])
    writer.client, writer.collections = client, tenant["expected"]["final"]
    writer.change(3)
    check_deployment(upgraded, "final")
    writer.create("wide", dimension=GRAPH_DIMENSION, hnsw={"m": 4, "ef_construction": 16})
    writer.upsert("wide", {n: {} for n in range(GRAPH_ROWS)})
    seal(client, "wide")
    upgraded.compact()
    client.ok("PUT", "/qdrant/collections/docs/index", {"field_name": "n", "field_schema": "integer"})
    client.ok("POST", "/collections/docs/snapshot")
    client.ok("POST", f"/collections/docs/snapshots/{tenant['snapshot']}/restore")
    client.ok("POST", "/hub/backups", {"name": "pending", "format": "native"})
    write_with_a_request_id(client, "pending")
    upgraded.node.kill9()
    assert unreadable_by_0_3(upgraded.node) == set()

    upgraded.node.start()
    assert upgraded.operator().ok("POST", "/cluster/upgrade/finalize")["state"] == "finalized"
    upgraded.compact()
    write_with_a_request_id(upgraded.tenants()[0][1], "finalized")
    upgraded.node.kill9()
    assert unreadable_by_0_3(upgraded.node) == {("log entry", 12), ("meta K", 12), ("meta C", 7), ("meta u", 9)}


@archives("2975cec/multi-tenant")
def test_chunks_get_their_context_after_finalization(upgraded):
    library = Library(upgraded.tenants()[0][1], "library").create(embedding_provider="none")

    def found_by_title():
        library.put("guide", "# Feeding\n\nSyrup.", metadata={"title": "Almanac"})
        hits = library.client.ok("POST", f"{library.path}/query", {"text": "almanac"})["results"]
        return [hit["payload"]["chunk_context"] for hit in hits]

    assert found_by_title() == []
    upgraded.operator().ok("POST", "/cluster/upgrade/finalize")
    assert found_by_title() == ["Almanac > Feeding"]


@archives("8520bde/encrypted", "2975cec/encrypted")
def test_the_state_outlives_its_file(upgraded):
    node = upgraded.node
    assert status(upgraded)["rollback_to"] == "0.3.0"
    node.kill9()
    version_file(node).write_text("20" + version_file(node).read_text()[2:])
    node.start()
    assert status(upgraded)["rollback_to"] == "0.3.0"
    upgraded.operator().ok("POST", "/cluster/upgrade/finalize")
    node.kill9()
    version_file(node).unlink()
    node.start()
    assert (status(upgraded)["state"], status(upgraded)["rollback_to"]) == ("finalized", None)


@archives("2975cec/multi-tenant")
def test_only_an_operator_finalizes(upgraded):
    (_, client), operator = upgraded.tenants()[0], upgraded.operator()
    token = IdentityWorld(upgraded.node).token("root", upgraded.manifest["root_password"])
    assert client.post("/cluster/upgrade/finalize").status == 403
    assert operator.post("/cluster/upgrade/finalize", {"dry_run": True}).status == 400
    assert wagglectl(upgraded.node, token, "--dry-run", "upgrade", "finalize").returncode == 2
    [finding] = doctor(upgraded.node, token, "upgrade")
    assert finding["result"] == "warning" and "rolled back to 0.3.0" in finding["detail"]
    for _ in range(2):
        assert wagglectl(upgraded.node, token, "upgrade", "finalize").stdout == "The upgrade is finalized\n"
    assert doctor(upgraded.node, token, "upgrade") == []


@archives("8520bde/multi-tenant")
def test_data_below_the_floor_has_all_features_of_the_floor_at_once(upgraded):
    tenant, client = upgraded.tenants()[0]
    client.ok("POST", "/cypher", {"query": "CREATE (:Bee {at: point({x: 1, y: 2})})"})
    client.ok("PUT", "/qdrant/collections/words", {"sparse_vectors": {"s": {}}})
    client.ok("DELETE", f"/collections/docs/snapshots/{tenant['snapshot']}")
    upgraded.operator().ok("PUT", f"/hub/tenant/{tenant['id']}/quota", {"limits": {"node_count": 5}})
    assert status(upgraded)["state"] == "pending"


def test_it_finalizes_by_itself_unless_it_is_held(tmp_path):
    with Node(tmp_path) as node:

        def upgrade(command):
            return json.loads(wagglectl(node, "", "--output", "json", "upgrade", command).stdout)

        version_file(node).parent.mkdir(parents=True)
        shutil.copy(GOLDEN_FILE, version_file(node))
        began = time.time()
        node.start()
        due = datetime.fromisoformat(upgrade("status")["finalize_at"]).timestamp()
        assert began - 1 <= due - 7 * 86_400 <= time.time()
        assert metric(node.client(), "finalize_timestamp_seconds") == int(due)
        assert upgrade("hold")["finalize_at"] is None
        node.settings["upgrade.finalize_after_seconds"] = 1
        client = node.restart().client()
        time.sleep(2.5)
        assert (metric(client, "finalized"), metric(client, "held")) == (0, 1)
        assert not upgrade("release")["held"]
        wait_for(lambda: metric(client, "finalized") == 1, "the automatic finalization")


@pytest.mark.parametrize("consent", [{"typed": b"y\n"}, {"flags": ["--yes"]}])
def test_finalize_asks(tmp_path, consent):
    with Node(tmp_path) as node:

        def finalize(typed=b"", flags=()):
            command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}"]
            keyboard, terminal = os.openpty()
            os.write(keyboard, typed)
            stdin = terminal if typed else subprocess.DEVNULL
            code = subprocess.call([*command, "upgrade", "finalize", *flags], stdin=stdin)
            os.close(keyboard)
            os.close(terminal)
            return code, client.ok("GET", "/cluster/upgrade")["state"]

        version_file(node).parent.mkdir(parents=True)
        shutil.copy(GOLDEN_FILE, version_file(node))
        client = node.start().client()
        assert finalize(b"n\n") == (1, "pending")
        assert finalize() == (2, "pending")
        client.ok("POST", "/cluster/upgrade/hold")
        assert finalize() == (2, "pending")
        assert finalize(**consent) == (0, "finalized")


def test_a_new_directory_is_finalized_and_that_of_a_later_release_is_refused(tmp_path):
    with Node(tmp_path) as node:
        assert node.start().client().ok("GET", "/cluster/upgrade")["state"] == "finalized"
        assert node.stop() == 0
        version_file(node).write_text("999 999 0 3611102983\n")
        with pytest.raises(NodeFailed, match="A later release has finalized this data"):
            node.start()
