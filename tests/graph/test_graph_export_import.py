"""`wagglectl graph import` reads the graph of a tenant's export back equal."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from node import built

PLAIN = ["1", "1.0", "-0.0", "1e300", "0.1 + 0.2", "9223372036854775807", "false", "''", "'2024-02-29'", r"'ü\n\"'"]
PLAIN += ["[]", "[1, 2]", "[x IN range(1, 9) | x / 2.0]", "[x IN range(1, 9) | x / 7.0]"]
TYPED = ["date('2024-02-29')", "[date('0001-01-01')]", "localtime('01:02:03.000000004')", "time('01:02+05:30')"]
TYPED += ["localdatetime('2024-01-01T00:00')", "datetime('2024-10-27T02:30+01:00[Europe/Berlin]')"]
TYPED += ["duration({months: 14, days: -3, nanoseconds: -5})", "1.0 / 0", "[1.5, -1.0 / 0]", "0.0 / 0"]
PLAIN += ["[x IN range(1, 64) | x / 2.0]", "[x IN range(1, 70) | x / 7.0]"]
TYPED += ["point({x: 1, y: 0.1})", "[point({latitude: 5, longitude: 6, height: 7})]", "waggle.bytes([0, 255])"]
INDEXES = [
    "CREATE TEXT INDEX FOR (b:Bee) ON b.note",
    "CREATE POINT INDEX FOR (b:Bee) ON b.v",
    "CREATE LOOKUP INDEX FOR (n) ON EACH labels(n)",
    "CREATE VECTOR INDEX FOR (h:Hive) ON h.v OPTIONS {indexConfig: {`vector.hnsw.m`: 8}}",
    "CREATE CONSTRAINT `one of` FOR (b:Bee) REQUIRE (b.n, b.kind) IS UNIQUE",
    "CREATE INDEX FOR ()-[r:`FEEDS ``X`]-() ON (r.v)",
    "CREATE FULLTEXT INDEX notes FOR (b:Bee|Hive) ON EACH [b.v, b.note] "
    "OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}",
    "CREATE VECTOR INDEX near FOR (b:Bee) ON b.v "
    "OPTIONS {indexConfig: {`vector.dimensions`: 9, `vector.similarity_function`: 'euclidean'}}",
]


def export(world, who, form="jsonl"):
    body = {"migration_type": "export", "format": form}
    return Path(world.service().ok("POST", f"/hub/tenant/{world.users[who]}/migrate", body)["export_path"])


def load(world, *words):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{world.node.port}"]
    environment = {"WAGGLE_TOKEN": world.keys["birch"]["key"]}
    return subprocess.run(
        [*command, "graph", "import", *words], env=environment, capture_output=True, text=True, timeout=120, check=False
    )


def entities(folder):
    """Without the random stamps of embeddings."""
    text = re.sub(r'(?<=[."])[0-9a-f]{16}"', '"', (folder / "#graph.jsonl").read_text())
    return {line["id"]: line for line in map(json.loads, text.splitlines()) if line["id"] != "schema"}


@pytest.mark.parametrize(("values", "form", "file"), [(PLAIN, "npy", "#graph.jsonl"), (PLAIN + TYPED, "jsonl", "")])
def test_an_exported_graph_comes_back_equal(world, values, form, file):
    acme, birch = world.client("acme"), world.client("birch")
    acme.ok("POST", "/ingest", {"nodes": [{"id": 7, "labels": ["Hive", "a;b"]}, {"id": "7", "labels": []}]})
    for n, value in enumerate(values):
        query = f"MATCH (h:Hive) CREATE (:Bee {{n: {n}, v: {value}}})-[:`FEEDS ``X` {{v: {value}, _id: 1}}]->(h)"
        acme.ok("POST", "/cypher", {"query": query})
    for query in INDEXES:
        acme.ok("POST", "/cypher", {"query": query})
    original = export(world, "acme", form)

    assert load(world, original / file, "--dry-run").returncode == 0
    assert not birch.ok("GET", "/schema/indexes")["indexes"]
    done = load(world, original / file, "--batch", "5")
    assert done.returncode == 0, done.stderr
    assert entities(export(world, "birch")) == entities(original)
    assert birch.ok("GET", "/schema/indexes") == acme.ok("GET", "/schema/indexes")


def test_a_damaged_export_writes_nothing(world, tmp_path):
    world.client("acme").ok("POST", "/cypher", {"query": "CREATE (:Bee {born: date('2024-01-01')})-[:FEEDS]->(:Bee)"})
    text = (export(world, "acme") / "#graph.jsonl").read_text()
    for damaged, message in [
        ("".join(text.splitlines(keepends=True)[:2]), "it has 1 of 3"),
        (text.replace("2024-01-01", "2024-13-01"), "'born' is malformed"),
        (text.replace('"end":1', '"end":5'), "not in the export"),
        (text.replace('"version":2', '"version":3'), "newer wagglectl"),
    ]:
        (tmp_path / "graph.jsonl").write_text(damaged)
        done = load(world, tmp_path / "graph.jsonl")
        assert done.returncode == 1
        assert message in done.stderr
    assert world.client("birch").ok("POST", "/cypher", {"query": "MATCH (n) RETURN n"})["rows"] == []
