"""Backups that come in pieces: each may come again, none is lost, and what was given up is cleared away."""
import json

from saved import create, download, fill, held, restore


def sender(node, data, key="friday"):
    """Sends a third of the file."""
    ends = [len(data) * n // 3 for n in range(4)]

    def send(n, **headers):
        path = f"/hub/backups/upload?upload={key}&offset={ends[n]}&size={len(data)}&name=theirs"
        return node.client().post(path, data[ends[n]:ends[n + 1]], headers=headers)
    return send


def parts(node):
    return [file.name for file in (node.data_dir / "hub_backups").glob("*/*.part")]


def test_in_pieces(client, node):
    fill(client, "docs", 300)
    before = held(client, "docs")
    data = download(client, create(client))
    send = sender(node, data)
    refused = send(1)
    assert refused.code == "CONFLICT" and refused.json()["details"] == {"received": 0}
    for n in (0, 0, 1, 0, 1):  # an answer may be lost
        assert send(n).json()["received"] == len(data) * (n + 1) // 3
    node.restart()
    made = send(2).json()["backup"]
    assert made["name"] == "theirs" and made["vector_count"] == 300 and send(2).json()["backup"] == made
    client = node.client()
    assert len(client.ok("GET", "/hub/backups")["backups"]) == 2 and parts(node) == [] and download(client, made) == data
    client.ok("DELETE", "/collections/docs")
    assert restore(client, made)["success"] and held(client, "docs") == before


def test_one_at_a_time_and_none_too_large(make_node):
    node = make_node({"backup.max_upload_mb": 1}).start()
    first, second = (sender(node, bytes(3000), key) for key in "ab")
    assert first(0).status == second(0).status == 200 and len(parts(node)) == 1
    assert first(1).code == "CONFLICT" and second(1).status == 200
    # What is no backup leaves nothing.
    assert second(2).code == "INVALID_BACKUP" and parts(node) == [] and node.client().ok("GET", "/hub/backups")["backups"] == []
    job = [second(n, Prefer="respond-async") for n in range(3)][-1].json()["job"]
    while (now := node.client().ok("GET", f"/hub/jobs/{job['id']}")["job"])["state"] == "running":
        pass
    assert now["error"]["code"] == "INVALID_BACKUP" and parts(node) == []
    assert sender(node, bytes(2 << 20))(0).code == "PAYLOAD_TOO_LARGE" and sender(node, b"x")(0).code == "INVALID_REQUEST"
    for query in ("offset=5&size=4", "offset=x&size=4", "size=0", "size=1"):
        assert node.client().post(f"/hub/backups/upload?upload=c&{query}", b"xx").code == "VALIDATION_ERROR", query


def test_duplicate_ids_are_reported_at_the_upload(client, ctl, tmp_path):
    def file_of(**collections):
        return json.dumps({"collections": [{"name": name, "dimension": 2, "metric": "Cosine", "vectors": [{"id": f"p{n}", "data": [n, 1]} for n in ids]}
                                           for name, ids in collections.items()]})

    assert "warnings" not in client.ok("POST", "/hub/backups/upload", file_of(one=[2, 1], two=[1, 2]))["backup"]
    file = tmp_path / "twice.json"
    file.write_text(file_of(twice=[*range(1200), 7], good=[7]))
    warning = "Collection 'twice' has the id 'p7' more than once and cannot be restored"
    made = client.ok("POST", "/hub/backups/upload", file.read_bytes())["backup"]
    assert made["warnings"] == [warning] and warning in ctl("backup", "upload", str(file))
    assert restore(client, made)["restore_result"]["collections_restored"] == ["good"]


def test_a_large_file_from_the_command_line(client, ctl, tmp_path):
    points = [{"id": f"p{n:02}", "data": [n, 1], "payload": {"text": f"{n:02}" * 450_000}} for n in range(40)]
    file = tmp_path / "large.json"
    file.write_text(json.dumps({"collections": [{"name": "docs", "dimension": 2, "metric": "Euclidean", "vectors": points}]}))
    assert file.stat().st_size > 2 * (16 << 20)
    made = json.loads(ctl("backup", "upload", str(file), "--name", "large", "--output", "json"))["backup"]
    assert made["vector_count"] == 40 and made["size_bytes"] == file.stat().st_size and not made["compressed"]
    ctl("backup", "restore", made["id"])
    assert client.ok("GET", "/collections/docs/vectors/p07")["payload"] == points[7]["payload"]
