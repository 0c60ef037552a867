"""What of the vectors is in memory is chosen for each collection, and changes nothing else (rest.md §1, §3)."""
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from scripted_http import eventually

DIMENSION, ROWS = 768, 5000  # enough for a graph, and for their memory to stand out
FLOATS = ROWS * DIMENSION * 4


def numbers(chance, about=None):
    noise = chance.choices(range(-40, 41), k=DIMENSION)
    return [a + b for a, b in zip(about, noise)] if about else noise


def vectors():
    """Clusters, as texts make them."""
    chance = random.Random(5)
    centres = [numbers(chance) for _ in range(40)]
    return [numbers(chance, centres[n % 40]) for n in range(ROWS)], [numbers(chance, c) for c in centres]


def fill(client, rows, name, **settings):
    client.ok("POST", "/collections", {"name": name, "dimension": DIMENSION, **settings})
    for first in range(0, ROWS, 1000):
        client.ok("POST", f"/collections/{name}/points", {"points": [
            {"id": n, "vector": rows[n], "payload": {"n": n}} for n in range(first, first + 1000)]})
    client.seal(name)


def reencode(client, encoding):
    """Asking again tells whether it is done."""
    def ask():
        return client.ok("POST", "/collections/docs/reencode", {"target_encoding": encoding})
    job = ask()
    assert (job["state"], job["progress"], job["target_encoding"]) == ("running", 0, encoding)
    limit = time.monotonic() + 60
    while ask()["state"] != "completed":
        assert time.monotonic() < limit
        time.sleep(0.05)


def found(client, name, query, **more):
    return client.ok("POST", f"/collections/{name}/search", {"vector": query, "limit": 10, **more})["results"]


def recall(client, name, rows, queries):
    hits = 0
    for query in queries:
        near = found(client, name, query)
        assert all(row["vector"] == rows[int(row["id"])] for row in near)
        exact = {row["id"] for row in found(client, name, query, params={"exact": True})}
        hits += len(exact & {row["id"] for row in near})
    return hits / (10 * len(queries))


def memory(node):
    """What is resident of segment files, and what the collection takes by the node's own count, each by byte of the vectors."""
    with open(f"/proc/{node.process.pid}/smaps", encoding="utf-8") as f:
        mappings = re.split(r"\n(?=[0-9a-f]+-[0-9a-f]+ )", f.read())
    resident = sum(int(re.search(r"\nRss:\s+(\d+) kB", m)[1]) * 1024 for m in mappings if ".segment" in m.split("\n", 1)[0])
    counted = re.search(r"^waggle_tenant_memory_bytes\{[^}]*0000\"\} (\S+)", node.client().get("/metrics").text, re.M)
    return resident / FLOATS, float(counted[1]) / FLOATS


@pytest.mark.full
def test_one_collection_in_every_encoding(node):
    client = node.client()
    rows, queries = vectors()
    fill(client, rows, "docs")
    taken = {}
    for encoding, kind, bits in (("sq8", "sq8", 8), ("binary", "binary", 1), ("pq", "pq", 8), ("fp32", "none", 32)):
        reencode(client, encoding)
        assert client.ok("GET", "/collections/docs")["quantization"] == {"enabled": kind != "none", "type": kind, "bits": bits}
        assert client.ok("GET", "/stats")["compression_ratio"] == (4 * DIMENSION / 64 if kind == "pq" else 32 / bits)
        assert recall(client, "docs", rows, queries) >= 0.97
        assert client.ok("GET", "/collections/docs/vectors/17")["vector"] == rows[17]
        node.restart()
        client = node.client()
        assert recall(client, "docs", rows, queries) >= 0.97
        taken[encoding] = memory(node)
    # Mapped and searched exactly, too, the files bring no vectors into memory; codes of 8 bits are a quarter of them, of 1 bit a thirty-second.
    resident, counted = zip(*(taken[encoding] for encoding in ("fp32", "sq8", "binary")))
    assert resident[0] > 1 and max(resident[1:]) < 0.15, taken
    assert counted[0] - counted[1] > 0.99 and counted[1] - counted[2] > 0.2 and counted[2] < 0.2, taken
    assert max(taken["pq"]) < 0.2, taken


def test_collections_that_begin_encoded(make_node):
    node = make_node(settings={"collections.defaults.quantization": "binary"}).start()
    client = node.client()
    assert client.ok("GET", "/stats")["default_quantization"] == "binary"
    assert client.ok("POST", "/collections", {"name": "a", "dimension": 8})["quantization"]["type"] == "binary"
    assert client.ok("POST", "/collections", {"name": "b", "dimension": 8, "quantization": {"type": "sq8"}})["quantization"]["type"] == "sq8"
    client.ok("POST", "/collections/c/points", {"points": [{"id": 1, "vector": [0.1, 0.7]}]})
    assert client.ok("GET", "/collections/c")["quantization"]["type"] == "binary"
    client.seal("c")
    # Too few for a graph: searched exactly.
    assert [row["vector"] for row in found(client, "c", [0.2, 0.6])] == [[0.1, 0.7]]


def damaged_file(node):
    client = node.client()
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    client.ok("POST", "/collections/docs/points", {"points": [{"id": n, "vector": [n, 1]} for n in range(1, 6)]})
    client.seal("docs")
    file, = node.data_dir.glob("*/*/*/*.segment")
    with open(file, "r+b") as f:
        f.seek(-1, 2)
        last = f.read(1)[0]
        f.seek(-1, 2)
        f.write(bytes([last ^ 1]))
    return file


@pytest.mark.parametrize("route, body", [("reencode", {"target_encoding": "sq8"}), ("reindex", {"m": 8})])
def test_who_polls_a_rebuild_is_answered_while_it_finds_damage(node, route, body):
    def poll(client):
        for _ in range(15):
            client.ok("POST", f"/collections/docs/{route}", body)

    clients = [node.client() for _ in range(6)]
    for _ in range(8):
        damaged_file(node)
        with ThreadPoolExecutor(len(clients) + 1) as pool:
            polls = [pool.submit(poll, client) for client in clients]
            node.client().ok("POST", "/collections/docs/reencode", {"target_encoding": "sq8"})
            for one in polls:
                one.result()
        clients[0].ok("DELETE", "/collections/docs?purge=true")
        eventually(lambda: not list(node.data_dir.glob("*/*/*/*.segment")))


def test_a_damaged_file_is_replaced_by_its_points(node):
    client, file = node.client(), damaged_file(node)
    reencode(client, "sq8")
    client.seal("docs")
    assert not file.exists()
    assert sorted(row["vector"] for row in found(client, "docs", [3, 1])) == [[n, 1] for n in range(1, 6)]


def locked(node):
    """By byte of the vectors."""
    with open(f"/proc/{node.process.pid}/status", encoding="ascii") as f:
        return int(re.search(r"VmLck:\s+(\d+) kB", f.read())[1]) * 1024 / FLOATS


@pytest.mark.full
def test_files_are_resident_when_the_operator_says_so(make_node):
    """A user may lock 8 MiB by default: enough for all but the floats."""
    node = make_node(settings={"search.memory_lock": True}).start()
    rows, queries = vectors()
    fill(node.client(), rows, "docs", quantization={"type": "binary"})
    assert recall(node.client(), "docs", rows, queries[:5]) >= 0.9
    links = ROWS * 32 * 4 / FLOATS
    assert links < locked(node) < 0.2
    node.stop()
    node.settings["search.memory_lock"] = False
    found(node.start().client(), "docs", queries[0])
    assert locked(node) == 0
