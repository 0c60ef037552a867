"""After a restart, the indexing status is `completed` only when the segments are built."""

import time

from node import TENANT

STATUS = {
    "/collections/docs": lambda answer: answer["indexing_status"]["status"],
    "/collections": lambda answer: answer["collections"][0]["indexing_status"]["status"],
    "/indexing/progress": lambda answer: answer["overall_status"],
}


def fill(client):
    client.ok(
        "POST",
        "/collections",
        {"name": "docs", "dimension": 2, "metric": "euclidean", "hnsw": {"m": 4, "ef_construction": 8}},
    )
    for first in range(0, 9000, 1000):
        points = [{"id": n, "vector": [n % 97, n // 97]} for n in range(first, first + 1000)]
        client.ok("PUT", "/collections/docs/points", {"points": points})


def check_build_resumes(node, path):
    client, deadline = node.client(), time.monotonic() + 60
    assert STATUS[path](client.ok("GET", path)) == "indexing"
    while STATUS[path](client.ok("GET", path)) != "completed":
        assert time.monotonic() < deadline
        time.sleep(0.02)
    assert node.segment_files()


def test_a_build_that_never_finished(node):
    obstacle = node.data_dir / TENANT  # a file in place of the segments' directory makes every build fail
    obstacle.touch()
    fill(node.client())
    node.kill9()
    obstacle.unlink()
    check_build_resumes(node.start(), "/collections/docs")
    client = node.restart().client()
    for path, status in STATUS.items():
        assert status(client.ok("GET", path)) == "completed"
    assert client.ok("GET", "/collections/docs")["size"]["index_bytes"] == 0, "a built collection is not loaded"


def test_segment_files_that_are_gone(node):
    fill(node.client())
    for path in STATUS:
        node.client().seal("docs")
        node.stop()
        for file in node.segment_files():
            file.unlink()
        check_build_resumes(node.start(), path)
