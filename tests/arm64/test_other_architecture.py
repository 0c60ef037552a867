"""A data directory of x86-64 opens on arm64, and the reverse. `./waggle arm64` builds both nodes and runs this."""

import os
import random

import pytest

from node import Node, built

pytestmark = pytest.mark.timeout(3000)

POINTS = 9000  # more than a mutable segment holds
DIMENSION = 24
WORDS = ["honey", "nectar", "pollen", "wax", "queen", "drone", "café", "größe", "蜂蜜"]
QUERIES = (0, 4321, POINTS - 1)


def program_of(architecture):
    program = "tools/waggled/waggled"
    return built(program) if architecture == "arm64" else f"{os.environ['NATIVE_BUILD_DIR']}/{program}"


def point(number):
    generator = random.Random(number)
    payload = {"number": number - 100, "share": number / 7, "content": " ".join(generator.choices(WORDS, k=5))}
    return {"id": f"p{number}", "vector": [generator.gauss(0, 1) for _ in range(DIMENSION)], "payload": payload}


def write(node):
    client = node.client(timeout=600)
    client.ok("POST", "/collections", {"name": "points", "dimension": DIMENSION})
    for first in range(0, POINTS, 500):
        client.ok("POST", "/collections/points/points", {"points": [point(n) for n in range(first, first + 500)]})
    texts = [{"id": f"t{n}", "text": point(n)["payload"]["content"]} for n in range(200)]
    client.ok("POST", "/collections/texts/points", {"points": texts})
    create = "CREATE (:Bee {name: 'Zoë', weight: -0.1, born: date('2020-02-29')})-[:VISITS {times: -3}]->(:Flower)"
    client.ok("POST", "/cypher", {"query": create})
    client.seal("points")  # a file that the manifest does not list yet would be written again


def segments(node):
    return {path: path.read_bytes() for path in node.data_dir.rglob("*.segment")}


def answers(node):
    client = node.client(timeout=600)

    def hits(collection, **query):
        found = client.ok("POST", f"/collections/{collection}/query", query)["results"]
        return [(hit["id"], hit["payload"], pytest.approx(hit["score"], abs=1e-5)) for hit in found]

    negative = {"must": [{"key": "number", "range": {"lt": 0}}]}
    graph = "MATCH (b:Bee)-[v]->() RETURN b.name, b.weight, toString(b.born), v.times"
    return {
        "count": client.ok("GET", "/collections/points")["vector_count"],
        "stored": [client.ok("GET", f"/collections/points/vectors/p{number}") for number in QUERIES],
        "nearest": [hits("points", vector=point(number)["vector"], limit=1) for number in QUERIES],
        "exact": hits("points", vector=point(1)["vector"], exact=True, filter=negative),
        "words": hits("texts", text="café 蜂蜜", limit=200),
        "graph": client.ok("POST", "/cypher", {"query": graph})["rows"],
    }


@pytest.mark.parametrize("encrypted", [False, True], ids=["plain", "encrypted"])
@pytest.mark.parametrize(("writer", "reader"), [("x86-64", "arm64"), ("arm64", "x86-64")])
def test_data_opens_on_the_other_architecture(tmp_path, writer, reader, encrypted):
    settings = {}
    if encrypted:
        key = tmp_path / "operator.key"
        key.touch(0o600)
        key.write_text("ab" * 32)
        settings = {
            "hub.tenant_isolation": "storage",
            "tenancy.encryption.enabled": "true",
            "tenancy.encryption.key_file": key,
        }
    node = Node(tmp_path, settings)
    try:
        node.program = program_of(writer)
        write(node.start(timeout=600))
        before = answers(node)
        node.stop()
        files = segments(node)
        node.program = program_of(reader)
        after = answers(node.start(timeout=600))
        assert files and files.items() <= segments(node).items(), "a segment was not accepted as it is"
    finally:
        node.close()
    assert before["count"] == POINTS and before["graph"] == [["Zoë", -0.1, "2020-02-29", -3]]
    assert [found[0][0] for found in before["nearest"]] == [f"p{number}" for number in QUERIES]
    assert after == before
