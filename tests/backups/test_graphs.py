"""Native backups carry graphs: what comes back has the links that it had, and whatever is wrong with a graph costs no point."""
import pytest

import native
from carried_graphs import POINTS, fill, has_carried, put, rows_carried, seal, vector
from saved import create, download, held, restore, upload


def save(client):
    return create(client, format="native")


def bring_back(client, backup):
    assert restore(client, backup, overwrite=True)["success"]
    seal(client)


def finds_itself(client, numbers, shift=0):
    def nearest(n):
        return client.ok("POST", "/collections/docs/search", {"vector": vector(n + shift), "limit": 1})["results"][0]["id"]
    return sum(nearest(n) == f"p{n}" for n in numbers) >= 0.95 * len(numbers)


def said(node, words):
    return [e["why"] for e in node.logged(words)]


@pytest.mark.parametrize("shards", [1, pytest.param(2, marks=pytest.mark.full)])
def test_links_come_back(client, node, shards):
    fill(client, shards * POINTS, sharding={"shard_count": shards})
    made = save(client)
    data = download(client, made)
    before = native.graphs(data)
    assert set(before) == {native.hash_of_row(id, p[0]) for id, p in native.read(data)[1]["docs"][1].items()}
    assert restore(client, made, overwrite=True)["success"]
    node.kill9()
    client = node.start().client()
    seal(client)
    assert len(node.segment_files()) == shards and has_carried(node, shards * POINTS)
    after = native.graphs(download(client, save(client)))
    assert all(links <= after[row] for row, links in before.items())
    assert finds_itself(client, range(0, POINTS, 50))


@pytest.mark.parametrize("consolidated", [False, True])
def test_a_chain_has_the_graph_of_its_base(client, node, consolidated):
    fill(client)
    save(client)
    put(client, range(100), shift=10**6)
    put(client, range(100, 200), payload={"only": "this has changed"})
    put(client, range(POINTS, POINTS + 100))
    for n in range(200, 210):
        client.ok("DELETE", f"/collections/docs/vectors/p{n}")
    made, before = create(client, mode="incremental"), held(client, "docs")
    assert not native.graphs(download(client, made))
    if consolidated:
        made = client.ok("POST", f"/hub/backups/{made['id']}/consolidate")["backup"]
    bring_back(client, made)
    assert has_carried(node, POINTS - 110) and held(client, "docs") == before
    assert finds_itself(client, range(100), shift=10**6) and finds_itself(client, range(POINTS, POINTS + 100))


def test_the_graph_of_an_upload_is_checked_and_not_used(client, node):
    fill(client)
    data = download(client, save(client))
    frames = native.frames(data)
    first = [kind for kind, _ in frames].index(native.GRAPH)
    for spoilt in (native.pack(frames[:first] + frames[first + 1:], 2), native.pack(frames, 1),
                   native.pack([*frames[:first - 1], frames[first], frames[first - 1], *frames[first + 1:]], 2)):
        assert upload(client, spoilt).code == "INVALID_BACKUP"
    bring_back(client, upload(client, data).json()["backup"])
    assert rows_carried(node) == 0 and finds_itself(client, range(100))


@pytest.mark.parametrize("at, words", [(20, "without their graph"), (-100_000, "was of no use")])
def test_a_damaged_segment_costs_the_graph_alone(client, node, at, words):
    fill(client)
    before = held(client, "docs")
    (file,) = node.segment_files()
    data = bytearray(file.read_bytes())
    data[(at % len(data)) // 64 * 64] ^= 1
    file.unlink()
    file.write_bytes(data)
    bring_back(client, save(client))
    assert len(said(node, words)) == 1 and rows_carried(node) == 0
    assert held(client, "docs") == before and finds_itself(client, range(100))
