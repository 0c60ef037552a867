"""A single node that has lost vectors serves the rest, says so, and is healthy again when their points are gone."""

import json
import shutil
import uuid

import pytest

from cluster_nodes import Cluster
from lost_vectors import POINTS, check_the_rest_is_served, compact, health, lose_two, lost_ids, names, sample, search
from operator_commands import doctor, wagglectl
from shared_vectors import ROWS, check, damage, fill, links, random_rows, wait_until_shared, write


@pytest.fixture
def rows(node):
    written = fill(node.client())
    compact(node.client())
    return written


def test_the_rest_is_served_and_the_operator_is_told(node, rows):
    assert lost_ids(node.client()) == doctor(node, "", "damage") == []
    node.stop()
    (link,) = links(node)
    lost = lose_two(link, rows)
    client = node.start().client()
    check_the_rest_is_served(client, rows, lost)
    assert search(client, rows[0], "?allow_partial=perhaps").status == 400
    vector = rows[0].tolist()
    for path, body in (
        (f"{POINTS}/query", {"query": vector}),
        (f"{POINTS}/query/groups", {"query": vector, "group_by": "n"}),
        (f"{POINTS}/search/matrix/pairs", {}),
        ("/collections/docs/hybrid_search", {"query": "wax", "vector": vector}),
    ):
        assert client.post(path, body).status == 503, path
        assert client.post(f"{path}?allow_partial=true", body).headers["x-waggle-lost-points"] == "2", path
    batch = {"collection": "docs", "queries": [{"vector": vector}] * 2}
    assert "lost_points" in client.post("/batch_search", batch).text

    client = node.restart().client()
    assert health(client) == "degraded" and client.get("/readyz").status == 200
    assert sample(client, 'waggle_damage{kind="lost_vectors"}') == 1
    (finding,) = doctor(node, "", "damage")
    assert str(link) in finding["detail"] and "`wagglectl collections lost docs`" in finding["remedy"]
    assert wagglectl(node, "", "collections", "lost", "docs").stdout.split() == names(lost)
    refused = wagglectl(node, "", "query", "docs", "--vector", json.dumps(vector))
    assert refused.returncode == 1 and "--allow-partial" in refused.stderr
    partial = wagglectl(node, "", "query", "docs", "--vector", json.dumps(vector), "--allow-partial")
    assert len(partial.stdout.splitlines()) == 11 and "not searched" in partial.stderr

    client.ok("POST", f"{POINTS}/delete", {"filter": {"must": [{"key": "n", "match": {"value": lost[0]}}]}})
    del rows[lost[0]]
    assert lost_ids(client) == names(lost[1:]) and health(client) == "degraded"
    write(client, {lost[1]: rows[lost[1]]})
    check(client, rows)
    Cluster.wait_until(lambda: health(client) == "healthy")
    assert client.ok("GET", "/collections/docs")["status"] != "degraded"
    Cluster.wait_until(lambda: client.seal("docs") or sample(client, 'waggle_index_points{kind="mutable"}') == 0)
    check(node.restart().client(), rows)
    assert doctor(node, "", "damage") == []


def test_no_segment_file_hides_the_loss(node, rows):
    node.stop()
    damage(node, rows[0], 1 << 20)
    client = node.start().client()
    lost = list(range((1 << 20) // rows[0].nbytes + 1))
    more = {ROWS + n: row for n, row in random_rows(2, 600).items()}
    assert search(client, rows[0]).status == 503
    write(client, more)
    client.seal("docs")
    assert sample(client, 'waggle_index_points{kind="sealed"}') == len(more)
    node.kill9()
    client = node.start().client()
    check_the_rest_is_served(client, rows | more, lost)
    client.ok("DELETE", "/collections/docs")
    Cluster.wait_until(lambda: health(client) == "healthy")


def test_a_backup_leaves_out_lost_points_on_request(node, rows):
    complete = node.client().ok("POST", "/hub/backups", {"name": "complete", "format": "native"})["backup"]
    node.stop()
    node.settings["backup.max_backups_per_user"] = 1
    lost = lose_two(links(node)[0], rows)
    client = node.start().client()
    refused = client.post("/hub/backups", {"name": "all", "format": "native"})
    assert refused.status >= 500 and "skip_lost" in refused.text, refused
    made = wagglectl(node, "", "--output", "json", "backup", "create", "rest", "--format", "native", "--skip-lost")
    assert made.returncode == 0 and "left out" in made.stderr, made
    backup = client.ok("GET", f"/hub/backups/{json.loads(made.stdout)['backup']['id']}")["backup"]
    assert (backup["lost_points"], backup["vector_count"]) == ({"docs": 2}, ROWS - 2)
    assert client.get(f"/hub/backups/{complete['id']}").status == 200, "retention must spare it"
    listed = wagglectl(node, "", "backup", "list").stdout.splitlines()
    assert [line.split()[-1] for line in listed if "partial" in line] == ["rest"]
    drill = wagglectl(node, "", "backup", "drill", backup["id"])
    assert drill.returncode == 0 and "not compared" in drill.stderr, drill
    for option in ({"base_id": backup["id"]}, {"skip_lost": True}):
        assert client.post("/hub/backups", {"name": "more", "mode": "incremental"} | option).status == 400
    client.ok("POST", "/hub/backups/restore", {"backup_id": backup["id"], "overwrite": True})
    check(client, {n: row for n, row in rows.items() if n not in lost})
    Cluster.wait_until(lambda: health(client) == "healthy")


@pytest.mark.full
def test_damage_is_named_and_spares_the_restore_of_other_collections(make_node):
    node = make_node({"backup.pitr.enabled": "true"}).start()
    client = node.client()
    rows = fill(client)
    compact(client)
    client.ok("POST", "/collections", {"name": "t", "dimension": 2})
    client.ok("PUT", "/collections/t/points", {"points": [{"id": "a", "vector": [1, 2]}]})
    lose_two(links(node)[0], rows)
    restore = ["backup", "restore", "--at", client.ok("GET", "/hub/restore-points")["latest"]["at"], "--suffix", "_a"]
    for command in (restore, ["cluster", "backup", "create"]):
        failed = wagglectl(node, "", *command)
        assert failed.returncode == 1 and "damage" in failed.stdout + failed.stderr, failed
    assert wagglectl(node, "", *restore, "--collections", "t").returncode == 0
    assert client.ok("GET", "/collections/t_a")["vector_count"] == 1
    assert client.ok("GET", "/hub/jobs")["jobs"][0]["collections"] == ["t", "t_a"]


def test_lost_points_with_uuids_can_be_overwritten_and_deleted(node):
    client = node.client()
    rows = {str(uuid.UUID(int=n)): row[:80] for n, row in random_rows().items()}
    points = [{"id": key, "vector": row.tolist()} for key, row in rows.items()]
    client.ok("PUT", "/qdrant/collections/docs", {"vectors": {"size": 80, "distance": "Dot"}})
    for first in range(0, ROWS, 600):
        client.ok("PUT", POINTS, {"points": points[first : first + 600]})
    client.seal("docs")
    compact(client)
    kept, deleted = lose_two(links(node)[0], rows)
    assert lost_ids(client) == [kept, deleted]
    client.ok("PUT", POINTS, {"points": [{"id": kept, "vector": rows[kept].tolist()}]})
    client.ok("POST", f"{POINTS}/delete", {"points": [deleted]})
    assert lost_ids(client) == []


@pytest.mark.parametrize(
    "fault", ["merged", *(pytest.param(one, marks=pytest.mark.full) for one in ("deleted", "replaced", "stopped"))]
)
def test_a_link_is_restored_from_the_segments(node, rows, fault):
    (link,), (segment,) = links(node), node.segment_files()
    link.unlink()
    if fault == "replaced":
        link.write_bytes(bytes(segment.stat().st_size))
    if fault == "stopped":
        wait_until_shared(node.restart())
    client = node.client()
    if fault == "merged":
        client.ok("POST", "/batch_delete", {"collection": "docs", "ids": ["p0"]})
        del rows[0]
        more = {ROWS + n: row for n, row in random_rows(2).items()}
        write(client, more)
        client.seal("docs")
        assert not segment.exists()
        rows |= more
    check(client, rows)
    wait_until_shared(node)
    Cluster.wait_until(lambda: health(client) == "healthy")
    assert sample(client, "waggle_damage_found_total") > 0
    node.kill9()
    shutil.rmtree(segment.parent)
    assert lost_ids(node.start().client()) == []
    check(node.client(), rows)


@pytest.mark.full
def test_a_loaded_shard_gets_its_vectors_back_with_the_file(node, rows):
    node.stop()
    (link,) = links(node)
    intact = link.read_bytes()
    lose_two(link, rows)
    client = node.start().client()
    assert search(client, rows[0]).status == 503
    with link.open("r+b") as file:
        file.write(intact)
    Cluster.wait_until(lambda: search(client, rows[0]).status == 200)
    assert search(client, rows[0]).json()["results"][0]["id"] == "p0"
    Cluster.wait_until(lambda: health(client) == "healthy")
