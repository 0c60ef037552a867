"""`wagglectl` makes collections without a model, and embeds a collection anew."""

import json
import signal
import subprocess

import pytest

from embedding_server import embedding
from importing import Importer, jsonl
from node import built
from scripted_http import ScriptedServer, eventually, response

NONE = ["--embedding-provider", "none"]
REEMBED = ["collections", "reembed", "docs", "--embedding-provider", "small"]
TEXTS = jsonl({"id": "a", "text": "Ants dig."}, {"id": "b", "text": "Bees dance."})
OWN = jsonl({"id": "a", "vector": [1, 0], "text": "Ants dig."})


def command(port, *words):
    return [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{port}", *words]


def wagglectl(port, *words, code=0):
    done = subprocess.run(command(port, *words), input="", capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stderr
    return done.stderr + done.stdout


@pytest.fixture
def files(node, tmp_path):
    made = Importer(node, tmp_path / "files")
    made.collection = "docs"
    return made


def source_of(files):
    return files.facts()["vector_source"], files.facts()["dimension"]


def found(files, text):
    answer = files.client.ok("POST", f"/collections/{files.collection}/query", {"text": text, "mode": "keyword"})
    return [hit["id"] for hit in answer["results"]]


def test_collections_without_a_model(files):
    for name, more, source in [("words", [], "none"), ("own", ["--dimension", "2"], "client")]:
        wagglectl(files.node.port, "collections", "create", name, *NONE, *more)
        shown = wagglectl(files.node.port, "collections", "show", name)
        assert ["vector_source", source] in map(str.split, shown.splitlines())


def test_texts_get_the_nodes_model(files):
    wagglectl(files.node.port, "collections", "create", "made")
    assert files.client.ok("GET", "/collections/made")["embedding_provider"] == "small"
    assert "the node embeds the text" in files.load("r.jsonl", TEXTS)
    assert files.vectors() == {"a": embedding("Ants dig."), "b": embedding("Bees dance.")}


@pytest.mark.parametrize("name, content", [("r.jsonl", TEXTS), ("notes/b.md", "Bees dance.")])
def test_texts_get_no_vectors_on_a_node_without_a_model(make_node, tmp_path, name, content):
    files = Importer(make_node().start(), tmp_path)
    files.write(name, content)
    said = files.run(name.partition("/")[0])
    assert "the collection has no model" in said and "embeds the text" not in said
    assert source_of(files) == ("none", 0)


@pytest.mark.parametrize("name, content, hit", [("r.jsonl", TEXTS, "b"), ("notes/b.md", "Bees dance.", "notes/b.md")])
def test_texts_and_documents_for_words_alone(files, name, content, hit):
    files.write(name, content)
    for more in (NONE, []):
        said = files.run(name.partition("/")[0], *more)
        assert "found by its words" in said and "word hashes" not in said
    assert (source_of(files), found(files, "dancing")) == (("none", 0), [hit])


def test_a_text_among_own_vectors_gets_no_vector(files):
    assert "found by its words alone" in files.load("r.jsonl", OWN + jsonl({"id": "b", "text": "Bees."}), *NONE)
    assert (source_of(files), files.vectors(), found(files, "bees")) == (("client", 2), {"a": [1, 0], "b": []}, ["b"])


def test_vectors_after_the_first_records_need_a_dimension(files):
    records = jsonl(*({"text": "Bees."} for _ in range(20))) + OWN
    assert "--dimension" in files.refusal("r.jsonl", records, *NONE, code=2)
    files.run("r.jsonl", *NONE, "--dimension", "2")


def write_export(files, **declared):
    collection = {"name": "docs", "dimension": 2, "metric": "cosine", "embedding_provider": "bm25", **declared}
    manifest = {"tenant_id": "t", "collections": [collection | {"files": ["docs.jsonl"]}]}
    files.write("export/manifest.json", json.dumps(manifest))
    files.write("export/docs.jsonl", jsonl({"id": "a", "vector": [1, 0], "payload": {"content": "Ants dig."}}))
    return "export"


@pytest.mark.parametrize("declared, source", [({}, "automatic"), ({"vector_source": "word_hashes"}, "word_hashes")])
def test_bm25_in_a_manifest_does_not_choose_word_hashes(files, declared, source):
    files.run(write_export(files, **declared))
    assert source_of(files) == (source, 2)


def test_an_export_without_a_model_does_not_get_the_nodes_default(make_node, providers, tmp_path):
    defaults = {"collections.defaults.embedding_provider": "small", "collections.defaults.dimension": 64}
    files = Importer(make_node(providers() | defaults).start(), tmp_path)
    files.run(write_export(files))
    assert source_of(files) == ("automatic", 2)


def test_a_collection_is_embedded_anew_and_loses_its_vectors_only_when_confirmed(files, model):
    port = files.node.port
    files.load("r.jsonl", TEXTS, *NONE)
    assert "would embed" in wagglectl(port, *REEMBED, "--dry-run") and source_of(files) == ("none", 0)
    report = json.loads(wagglectl(port, *REEMBED, "--output", "json").splitlines()[-1])  # behind the progress
    assert (report["state"], report["copied"], source_of(files)) == ("completed", 2, ("model", 64))
    assert files.vectors() == {"a": embedding("Ants dig."), "b": embedding("Bees dance.")}
    assert "--yes" in wagglectl(port, *REEMBED[:3], *NONE, code=2)
    assert "embedded 'docs' again" in wagglectl(port, *REEMBED[:3], *NONE, "--yes")
    assert (source_of(files), found(files, "bees")) == (("none", 0), ["b"])


def test_an_outage_of_the_model_leaves_a_run_to_continue(files, model):
    port = files.node.port
    files.load("r.jsonl", OWN)
    assert "your own" in wagglectl(port, *REEMBED, code=2)
    assert "continues" not in wagglectl(port, *REEMBED[:4], "unknown", "--yes", code=1)
    model.stop()
    said = wagglectl(port, *REEMBED, "--yes", "--retries", "0", code=1)
    assert "the same command continues" in said and "collections delete docs-reembedding" in said
    assert files.vectors() == {"a": [1, 0]}
    model.resume()
    wagglectl(port, *REEMBED, "--yes")
    assert files.vectors() == {"a": embedding("Ants dig.")}


def running(cursor, **more):
    return response({"state": "running", "total": 4, "copied": 1, "replacement": "new", "cursor": cursor, **more})


def scripted_node(answers):
    facts = response({"name": "docs", "vector_source": "model"})
    return ScriptedServer(lambda request: facts if request.method == "GET" else next(answers))


def test_the_last_cursor_is_repeated_through_failures():
    answers = [running("one"), response({}, 503), b"lost\r\n\r\n", response({}, 504), running("two", stalled="down")]
    with scripted_node(iter([*answers, response({"state": "completed"})])) as node:
        said = wagglectl(node.port, *REEMBED)
    assert [request.body.get("cursor") for request in node.requests[1:]] == [None, *["one"] * 4, "two"]
    assert "25%  1 of 4" in said and "waiting for the model: down" in said


def test_a_lasting_stall_ends_the_command():
    with scripted_node(iter([running("one", stalled="down")])) as node:
        said = wagglectl(node.port, *REEMBED, "--retries", "0", code=1)
    assert "error: down" in said and "collections delete new" in said


def test_a_signal_ends_the_command():
    with (
        scripted_node(iter(lambda: response({}, 503, "Retry-After: 30\r\n"), None)) as node,
        subprocess.Popen(command(node.port, *REEMBED), stderr=subprocess.PIPE, text=True) as run,
    ):
        eventually(lambda: len(node.requests) > 1)
        run.send_signal(signal.SIGTERM)
        assert "Interrupted" in run.communicate(timeout=20)[1] and run.returncode == 143
