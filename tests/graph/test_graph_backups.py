"""Every way to copy a tenant carries its graph, value for value."""

import datetime
import gzip
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cypher_client import outcome
from graph_tenants import eventually, finished
from node import built
from sample_graph import assert_empty, assert_same, change, fill, seen

FORMATS = pytest.mark.parametrize("form", ["json", "native"])


def back_up(client, **more):
    made = client.ok("POST", "/hub/backups", {"name": "daily", **more})["backup"]
    eventually(lambda: client.ok("GET", f"/hub/backups/{made['id']}")["backup"]["status"] != "creating")
    return made["id"]


def restore(client, **body):
    response = finished(client, "/hub/backups/restore", body)
    assert response.status == 200 and response.json()["success"], response
    return response.json()["restore_result"]


def download(client, backup):
    response = client.get(f"/hub/backups/{backup}/download")
    assert response.status == 200, response
    return response.body


def upload(client, data):
    return client.ok("POST", "/hub/backups/upload", data)["backup"]["id"]


def add_collection(client):
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": "p", "vector": [1, 2]}]})


def collections(client):
    return {c["name"]: c["vector_count"] for c in client.ok("GET", "/collections")["collections"]}


@FORMATS
def test_a_restore_replaces_a_graph_only_when_told_to(world, graph, form):
    client, saved = graph.client, fill(graph)
    add_collection(client)
    backup = back_up(client, format=form)
    assert client.ok("POST", f"/hub/backups/{backup}/verify")["verified"]
    later = change(graph)
    assert ":graph" in restore(client, backup_id=backup)["collections_skipped"]
    assert_same(graph, later)
    restore(client, backup_id=backup, overwrite=True, collections=["docs"])
    assert_same(graph, later)
    restore(client, backup_id=backup, overwrite=True)
    assert_same(graph, saved)
    assert change(graph)["labels"] == later["labels"]
    client.ok("DELETE", "/graph")
    restore(client, backup_id=backup, collections=[":graph"])
    world.hibernate("acme")
    assert_same(graph, saved)
    assert collections(client) == {"docs": 1}
    assert world.usage("acme")["total_vectors"] == 1


@FORMATS
def test_a_restore_under_other_names_leaves_the_graph_alone(graph, form):
    client = graph.client
    fill(graph)
    add_collection(client)
    backup = back_up(client, format=form)
    later = change(graph)
    for overwrite in (False, True):
        response = finished(
            client, "/hub/backups/restore", {"backup_id": backup, "target_suffix": "_old", "overwrite": overwrite}
        )
        assert response.status == 200 and ":graph" in response.text, response
        assert collections(client) == {"docs": 1, "docs_old": 1}
        assert_same(graph, later)
    for rename in ({":graph": "exposed"}, {"docs": ":graph"}):
        body = {"backup_id": backup, "rename": rename, "collections": list(rename), "overwrite": True}
        response = finished(client, "/hub/backups/restore", body)
        assert response.status == 400 or not response.json()["success"], response
        assert collections(client) == {"docs": 1, "docs_old": 1}
        assert_same(graph, later)


def test_wagglectl_says_what_becomes_of_the_graph(world, graph):
    def backup_command(*arguments, code=0):
        command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}", "backup"]
        environment = {**os.environ, "WAGGLE_TOKEN": world.keys["acme"]["key"]}
        done = subprocess.run([*command, *arguments], capture_output=True, text=True, env=environment, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    saved = fill(graph)
    add_collection(graph.client)
    backup = back_up(graph.client)
    drilled = backup_command("drill", backup)
    assert "1 collections with 1 vectors were restored" in drilled and "was restored and verified" in drilled
    assert "unless you pass --overwrite" in backup_command("restore", backup, code=1)
    assert collections(graph.client) == {"docs": 1}
    assert_same(graph, saved)


def test_a_backup_of_named_collections_has_no_graph(graph):
    fill(graph)
    add_collection(graph.client)
    backup = back_up(graph.client, collections=["docs"])
    assert b"clover" not in gzip.decompress(download(graph.client, backup))


@FORMATS
def test_a_file_restores_into_another_tenant(world, graph, form):
    saved, birch = fill(graph), world.graph("birch")
    data = download(graph.client, back_up(graph.client, format=form))
    restore(birch.client, backup_id=upload(birch.client, data))
    assert_same(birch, saved)
    change(birch)
    assert_same(graph, saved)


def test_incremental_backups(world, graph):
    client, birch = graph.client, world.graph("birch")
    states, backups = [fill(graph)], [back_up(client, format="native")]
    states.append(change(graph))
    backups.append(back_up(client, mode="incremental"))
    client.ok("DELETE", "/graph")
    graph.run("CREATE (:Anew {n: 1.0})")
    states.append(seen(graph))
    backups.append(back_up(client, mode="incremental"))
    assert len(download(client, backups[1])) < len(download(client, backups[0]))
    for backup, state in zip(backups, states, strict=True):
        restore(client, backup_id=backup, overwrite=True)
        assert seen(graph) == state
        restore(birch.client, backup_id=upload(birch.client, download(client, backup)), overwrite=True)
        assert seen(birch) == state
    merged = client.ok("POST", f"/hub/backups/{backups[1]}/consolidate")["backup"]["id"]
    restore(client, backup_id=merged, overwrite=True)
    assert_same(graph, states[1])


def collection_as_graph(saved):
    saved["docs"].update(name=":graph", full_name=saved[":graph"]["full_name"])
    return saved["docs"]


def graph_with_foreign_payloads(saved):
    for point in saved[":graph"]["vectors"]:
        point["payload"] = {"kind": "a"}
    return saved[":graph"]


def graph_without_a_connected_node(saved):
    points = saved[":graph"]["vectors"]
    points.remove(next(point for point in points if '"bee 7"' in json.dumps(point)))
    return saved[":graph"]


def graph_that_breaks_its_constraint(saved):
    return json.loads(json.dumps(saved[":graph"]).replace('"bee 7"', '"bee 8"'))


@pytest.mark.parametrize(
    "edit",
    [
        collection_as_graph,
        graph_with_foreign_payloads,
        graph_without_a_connected_node,
        graph_that_breaks_its_constraint,
    ],
)
def test_a_file_with_an_invalid_graph_replaces_nothing(world, graph, edit):
    client, expected = graph.client, fill(graph)
    add_collection(client)
    text = gzip.decompress(download(client, back_up(client)))

    def restore_edited(edit):
        document = json.loads(text)
        edited = edit({collection["name"]: collection for collection in document["collections"]})
        del edited["metadata"]["content_sha256"], edited["metadata"]["vector_count"]
        info = document["info"] | {"collections": [":graph"], "vector_count": len(edited["vectors"])}
        backup = upload(client, {"info": info, "collections": [edited]})
        return finished(client, "/hub/backups/restore", {"backup_id": backup, "overwrite": True}).json()

    assert restore_edited(lambda saved: saved[":graph"])["success"]
    (error,) = restore_edited(edit)["restore_result"]["errors"]
    assert error.startswith(":graph: ")
    world.hibernate("acme")
    assert_same(graph, expected)


def test_a_transaction_does_not_commit_into_a_restored_graph(graph):
    saved = fill(graph)
    backup = back_up(graph.client)
    change(graph)
    transaction = graph.begin("MATCH (d:Drone) CREATE (d)-[:LATE]->()")
    restore(graph.client, backup_id=backup, overwrite=True)
    assert outcome(transaction.commit()) in ((404, "TRANSACTION_NOT_FOUND"), (409, "TRANSACTION_CONFLICT"))
    assert_same(graph, saved)


def test_point_in_time_recovery(start_world):
    world = start_world({"backup.pitr.enabled": "true"})
    graph = world.graph("acme")

    def points():
        return world.client("acme").ok("GET", "/hub/restore-points")

    first = fill(graph)
    eventually(lambda: points()["earliest"])
    first_lsn = points()["latest"]["lsn"]
    second = change(graph)
    time.sleep(0.005)
    moment = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    time.sleep(0.005)
    graph.run("MATCH (n) DETACH DELETE n")
    graph.client.ok("DELETE", "/graph")
    world.crash()
    graph = world.graph("acme")
    restore(graph.client, at=moment)
    assert_same(graph, second)
    restore(graph.client, lsn=first_lsn, overwrite=True)
    assert_same(graph, first)
    assert_empty(world.graph("birch"))


@pytest.mark.parametrize("isolation", ["collection", pytest.param("storage", marks=pytest.mark.full)])
def test_a_clone_and_a_transfer(start_world, isolation):
    world = start_world({"hub.tenant_isolation": isolation})
    acme, birch = world.graph("acme"), world.graph("birch")
    source = fill(acme)
    assert_empty(birch)
    cloned = world.migrate("clone").json()
    assert cloned["success"] and [c["name"] for c in cloned["collections"]] == [":graph"]
    assert_same(birch, source)
    target = change(birch)
    assert_same(acme, source)
    for kind in ("clone", "transfer_ownership"):
        taken = world.migrate(kind).json()
        assert not taken["success"] and taken["collections"][0]["status"] == "skipped"
        assert_same(birch, target)
        assert_same(acme, source)
    birch.client.ok("DELETE", "/graph")
    assert world.migrate("transfer_ownership").json()["success"]
    for _ in range(2):
        assert_empty(world.graph("acme"))
        assert_same(world.graph("birch"), source)
        assert [world.usage(who)["total_storage"] for who in world.users] == [0, source["stats"]["storage_bytes"]]
        world.crash()


@pytest.mark.full
def test_copies_of_a_busy_graph_show_one_moment(world, graph):
    """Each write replaces the oldest link of a chain by a new one at its other end."""
    birch, done, size = world.graph("birch"), threading.Event(), 5000
    graph.run("CREATE CONSTRAINT FOR (l:Link) REQUIRE l.n IS UNIQUE")
    graph.rows("UNWIND range(1, $size) AS n CREATE (:Link {n: n})", size=size)
    graph.run("MATCH (a:Link), (b:Link {n: a.n + 1}) CREATE (a)-[:NEXT]->(b)")

    def write(own):
        step = "MATCH (a:Link {n: $n}), (z:Link {n: $n + $size - 1}) DETACH DELETE a "
        for n in itertools.takewhile(lambda _: not done.is_set(), itertools.count(1)):
            own.rows(step + "CREATE (z)-[:NEXT]->(:Link {n: z.n + 1})", n=n, size=size)

    def first_of_the_copy():
        ((first, last, links),) = birch.rows("MATCH (a)-->(b {n: a.n + 1}) RETURN min(a.n), max(b.n), count(*)")
        assert (last - first, links, world.stats("birch")["node_count"]) == (size - 1, size - 1, size)
        birch.client.ok("DELETE", "/graph")
        return first

    with ThreadPoolExecutor(1) as pool:
        writer, firsts = pool.submit(write, world.graph("acme")), []
        try:
            for more in ({"format": "json"}, {"format": "native"}, {"mode": "incremental"}):
                data = download(graph.client, back_up(graph.client, **more))
                restore(birch.client, backup_id=upload(birch.client, data))
                firsts.append(first_of_the_copy())
            assert world.migrate("clone").json()["success"]
            firsts.append(first_of_the_copy())
        finally:
            done.set()
    writer.result()
    assert firsts == sorted(firsts) and firsts[0] < firsts[-1]


def test_an_export(world, graph):
    saved, birch = fill(graph), world.graph("birch")
    folder = pathlib.Path(world.migrate("export").json()["export_path"])
    restore(birch.client, backup_id=upload(birch.client, (folder / "tenant.backup.gz").read_bytes()))
    assert_same(birch, saved)
    for form in ("jsonl", "npy", "fvecs"):
        folder = pathlib.Path(world.migrate("export", format=form, export_path=form).json()["export_path"])
        (listed,) = json.loads((folder / "manifest.json").read_text())["collections"]
        assert listed["name"] == ":graph"
        lines = b"".join((folder / name).read_bytes() for name in listed["files"] if name.endswith(".jsonl"))
        assert all(f'"bee {n}"'.encode() in lines for n in range(5, 30))
        assert all(json.loads(line) for line in lines.splitlines())


def test_a_cluster_backup(start_world, tmp_path):
    world = start_world({"backup.cluster_dir": tmp_path / "safe"})

    def run(kind, path):
        def ended():
            jobs = operator.ok("GET", "/cluster/backups")["jobs"]
            return next((job for job in jobs if job["kind"] == kind and job["state"] != "running"), None)

        operator = world.service()
        assert operator.post(path).status == 202
        job = eventually(ended)
        assert job["state"] == "completed", job
        return job

    states = {who: fill(world.graph(who)) for who in world.users} | {"birch": change(world.graph("birch"))}
    backup = run("backup", "/cluster/backups")["backup_id"]
    world.node.kill9()
    shutil.rmtree(world.node.data_dir)
    world.node.start()
    run("restore", f"/cluster/backups/{backup}/restore")
    for who, state in states.items():
        assert_same(world.graph(who), state)
