"""`wagglectl` names a collection's text fields, or takes the evident ones."""

import io
import json
import subprocess
from unittest.mock import ANY

import numpy
import pytest

from importing import jsonl
from node import built

PAPERS = jsonl(
    {"id": "p1", "title": "Small worlds", "abstract": "A graph index finds rare neighbours."},
    {"id": "p2", "title": "Rare words", "abstract": "Few documents have them here."},
)
BOTH = ["--text-field", "title^3", "--text-field", "abstract"]


def wagglectl(port, *words, code=0):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{port}", *words]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stderr
    return done.stderr + done.stdout


def fields_of(importer):
    return importer.facts()["text_analysis"].get("fields")


def found(importer, text):
    answer = importer.client.ok("POST", f"/collections/{importer.collection}/query", {"text": text, "mode": "keyword"})
    return [hit["id"] for hit in answer["results"]]


def test_several_fields_stay_in_the_payload_and_have_weights(importer):
    assert "warning" not in importer.run(*BOTH, importer.write("r.jsonl", PAPERS))
    assert fields_of(importer) == {"title": 3, "abstract": 1}
    assert (found(importer, "small worlds"), found(importer, "rare")) == (["p1"], ["p2", "p1"])
    texts = {"title": "Rare words", "abstract": "Few documents have them here."}
    assert importer.payloads()["p2"] == texts | {"content": "\n\n".join(texts.values()), "joined_crc32c": ANY}
    assert "warning" not in importer.run("r.jsonl", *BOTH)


def test_one_field_without_a_weight_moves_to_content(importer):
    importer.load("r.jsonl", PAPERS, "--text-field", "abstract")
    assert fields_of(importer) is None
    assert sorted(importer.payloads()["p1"]) == ["content", "title"]


def test_a_table_with_two_text_columns(importer):
    rows = (
        f"id,question,answer,n\na,How do I pay?,By card.,1\ntotal,,Only an answer,2\nc,Long?,{'bee ' * 2000},3\nd,,,4\n"
    )
    said = importer.load("faq.csv", rows, "--text-field", "question", "--text-field", "answer", code=1)
    assert "rejected 5: it has neither a vector nor a text" in said
    assert [found(importer, word) for word in ("pay", "card", "answer", "bee")] == [["a"], ["a"], ["total"], ["c"]]
    assert importer.payloads()["a"]["n"] == 1


def test_content_among_the_fields_is_the_text_and_is_split(importer):
    record = {"id": "a", "title": "Bees", "content": "They dance. " * 300}
    importer.load("r.jsonl", jsonl(record), "--text-field", "title^2", "--text-field", "content")
    assert sorted(found(importer, "bees")) == ["a#0", "a#1"]
    assert all(one["title"] == "Bees" and "source_content" not in one for one in importer.payloads().values())


def test_another_content_is_not_lost(importer):
    record = {"id": "a", "title": "Bees", "abstract": "Wax", "content": "text/html"}
    importer.load("r.jsonl", jsonl(record), *BOTH)
    kept = {"title": "Bees", "abstract": "Wax", "content": "Bees\n\nWax", "source_content": "text/html"}
    assert importer.payloads() == {"a": kept | {"joined_crc32c": ANY}}


def test_the_only_field_is_a_name_as_it_stands(importer):
    importer.load("r.jsonl", jsonl({"id": "a", "x^2": "squares", "x": "roots"}), "--text-field", "x^2")
    assert importer.payloads() == {"a": {"content": "squares", "x": "roots"}}


def test_paths_become_payload_keys_beside_a_vector(importer):
    rest = {"text": "honey", "doc": {"tags": ["wax", "comb"]}}
    record = {"id": "a", "vector": [1, 2], "metadata": {"title": "Bees"}} | rest
    importer.load(
        "r.jsonl", jsonl(record), *(f"--text-field={one}" for one in ("metadata.title^2", "text", "doc.tags"))
    )
    assert fields_of(importer) == {"title": 2, "text": 1, "doc.tags": 1}
    assert importer.payloads() == {"a": {"title": "Bees"} | rest}
    assert [found(importer, word) for word in ("bees", "honey", "comb")] == [["a"]] * 3


def test_arrays_are_text_fields(importer):
    file = io.BytesIO()
    numpy.savez(file, vectors=numpy.eye(2), title=["Ants", "Bees"], abstract=["They dig.", "They dance."])
    importer.load("a.npz", file.getvalue(), *BOTH)
    assert importer.payloads()["2"] == {"title": "Bees", "abstract": "They dance."}
    assert found(importer, "dance") == ["2"]


def test_the_title_of_a_document_is_a_text_field(importer):
    importer.write("notes/a.md", "---\ntitle: Bees\n---\nThey dance.\n")
    importer.run("notes", "--sync", "--text-field", "title^3", "--text-field", "content")
    assert fields_of(importer) == {"title": 3, "content": 1}


@pytest.mark.parametrize(
    "words, message, code",
    [
        (["title", "body"], "no 'body' (--text-field)", 1),
        (["title^0", "abstract"], "whole weights", 2),
        (["title^1.5", "abstract"], "whole weights", 2),
        (["title^30", "abstract^3"], "at most 32", 2),
        (["title^99999999999", "abstract"], "at most 32", 2),
        (["title", "title^2"], "twice", 2),
    ],
)
def test_wrong_fields_are_refused(importer, words, message, code):
    assert message in importer.refusal("r.jsonl", PAPERS, *(f"--text-field={word}" for word in words), code=code)


def test_a_field_that_the_payload_would_lack(importer):
    assert "add it to --payload-fields" in importer.refusal("r.jsonl", PAPERS, *BOTH, "--payload-fields", "title")
    said = importer.load("t.csv", "title,abstract\n1984,A novel\n", *BOTH)
    assert "no text at 'title'" in said and "--column-type" in said


def test_other_fields_of_the_collection_get_a_warning_whose_remedy_works(importer):
    wagglectl(importer.node.port, "collections", "create", "--text-field", "abstract^2", importer.collection)
    assert fields_of(importer) == {"abstract": 2}
    assert "the text goes to 'content'" in importer.load("r.jsonl", PAPERS, "--text-field", "abstract")
    said = importer.run("r.jsonl", *BOTH)
    assert "keeps its text fields 'abstract'^2" in said
    body, path = said.split("POST ")[1].splitlines()[0].split(" to ")
    importer.client.ok("POST", path, json.loads(body))
    assert "keeps its text fields" not in importer.run("r.jsonl", *BOTH)


@pytest.mark.parametrize(
    "members, keys",
    [
        ({"page_content": "honey"}, ["page_content"]),
        ({"title": "honey", "note": "of bees"}, ["title"]),
        ({"body": "wax", "passage": "honey"}, ["body", "passage"]),
        ({"properties": {"body": "honey"}}, ["properties.body"]),
    ],
)
def test_evident_texts_become_text_fields(importer, members, keys):
    records = jsonl({"id": "a", "vector": [1, 2]} | members)
    assert "of the collection" in importer.load("r.jsonl", records, "--dry-run")
    for _ in range(2):
        said = importer.run("r.jsonl")
        assert "of the collection" in said and "--text-field" not in said and "keeps" not in said
        assert (importer.payloads(), found(importer, "honey")) == ({"a": members}, ["a"])
    analysis = importer.facts()["text_analysis"]
    assert (analysis["fields"], analysis["tokenizer"]) == (dict.fromkeys([*keys, "content"], 1), "standard")


def test_search_shows_a_text_field_before_the_cut(importer):
    importer.load("r.jsonl", jsonl({"vector": [1, 2], "url": "x" * 200, "title": "Small worlds"}))
    assert "Small worlds" in wagglectl(importer.node.port, "search", importer.collection, "--text", "small worlds")
