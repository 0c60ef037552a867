"""`wagglectl import` reads an export of an ordinary collection back equal, in every format."""

from pathlib import Path

import pytest

from test_named_vector_exports import by_route, wagglectl
from test_tenant_exports import checked, lines_of


@pytest.mark.parametrize("form, file", [("jsonl", ""), ("npy", "docs.jsonl"), ("fvecs", "docs.fvecs")])
def test_an_export_comes_back_equal(world, form, file):
    acme = world.client("acme")
    settings = {"dimension": 3, "metric": "dot", "description": "Of bees", "embedding_provider": "bm25"}
    acme.ok("POST", "/collections", {"name": "docs", **settings})
    points = [
        {"id": 7, "vector": [0.1, 1e-30, -3], "payload": {"text": "t", "embedding": [1.5, 2], "metadata": {"a": 1.0}}},
        {"id": "8", "vector": [1, 2, 3], "sparse": {"indices": [4], "values": [0.5]}, "expires_at": 4133980800000},
    ]
    acme.ok("PUT", "/collections/docs/points", {"points": points})
    acme.ok("POST", "/insert", {"collection": "docs", "id": "long", "text": "Bees dance. " * 20, "chunk_size": 100})
    original = by_route(world, "jsonl")
    source = Path(by_route(world, form), file)
    for words in (["--limit", "2"], ["--resume"]):
        done = wagglectl(world, world.keys["birch"], "import", source, "--collection", "docs", "--create", *words)
        assert done.returncode == 0, done.stderr
    again = by_route(world, "jsonl", "birch")
    assert checked(again)["collections"] == checked(original)["collections"]
    first, second = ({line["id"]: line for line in lines_of(one)} for one in (original, again))
    assert {7, "8", "long#1"} <= set(first)
    assert first == second


def test_the_graph_of_an_export_is_left_out(world):
    acme = world.client("acme")
    acme.ok("POST", "/insert", {"collection": "docs", "id": "a", "text": "Bees dance."})
    acme.ok("POST", "/cypher", {"query": "CREATE (:Bee)"})
    folder = Path(by_route(world, "jsonl"))
    words = ("--collection", "copy", "--create")
    done = wagglectl(world, world.keys["birch"], "import", folder / "#graph.jsonl", *words)
    assert done.returncode == 2
    assert "holds the tenant's graph" in done.stderr
    done = wagglectl(world, world.keys["birch"], "import", folder, *words)
    assert done.returncode == 0, done.stderr
    assert "graph is left out" in done.stderr
    assert done.stdout.startswith("1 records into 'copy'")


@pytest.mark.parametrize("form, dimension", [("jsonl", 0), ("npy", 0), ("jsonl", 2), ("npy", 2)])
def test_a_collection_without_a_provider_comes_back_equal(world, form, dimension):
    acme = world.client("acme")
    settings = {"embedding_provider": "none", "dimension": dimension, "text_analysis": {"fields": {"title": 2}}}
    acme.ok("POST", "/collections", {"name": "docs", **settings})
    points = [{"id": "long", "text": "Bees dance. " * 300, "payload": {"title": "Bees"}}]
    acme.ok("POST", "/collections/docs/points", {"points": points})
    if dimension:
        acme.ok("POST", "/collections/docs/points", {"points": [{"id": "own", "vector": [1, 0]}]})
    original = by_route(world, "jsonl")
    done = wagglectl(world, world.keys["birch"], "import", by_route(world, form), "--collection", "docs", "--create")
    assert done.returncode == 0, done.stderr
    again = by_route(world, "jsonl", "birch")
    assert checked(again)["collections"] == checked(original)["collections"]
    assert sorted(lines_of(again), key=str) == sorted(lines_of(original), key=str)
    assert world.client("birch").ok("GET", "/collections/docs")["vector_source"] == ("client" if dimension else "none")
