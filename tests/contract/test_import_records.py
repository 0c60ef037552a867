"""`wagglectl import` finds the id, the vector and the text of JSON records, and loses nothing of them."""

import json

import pytest

from importing import TEXTS, VECTORS, jsonl


def insects(name="vector", written=lambda vector: vector):
    return [{"id": id_, "text": TEXTS[id_], name: written(vector)} for id_, vector in VECTORS.items()]


SAME_RECORDS = {
    **{f"{name}.jsonl": jsonl(*insects(name)) for name in ("values", "embeddings", "Embedding", "emb", "body_vector")},
    "string.jsonl": jsonl(*insects("embedding", json.dumps)),
    "one row.jsonl": jsonl(*insects("embedding", lambda vector: [vector])),
    "components.jsonl": jsonl(
        *({"ID": id_, "Text": TEXTS[id_]} | {f"emb_{i}": x for i, x in enumerate(v)} for id_, v in VECTORS.items())
    ),
    "array.json": json.dumps(insects()),
    "indented.txt": "\ufeff" + json.dumps(insects(), indent=2),
    "wrapped.json": json.dumps({"count": 2, "points": insects(), "next": {"page": [2]}}, indent=1),
    "jq.json": "\n".join(json.dumps(record, indent=2) for record in insects()),
    "printed.jsonl": "".join(f"{record}\n" for record in insects()),
    "utf16.jsonl": "".join(json.dumps(record, ensure_ascii=False) + "\r\n" for record in insects()).encode("utf-16"),
}


@pytest.mark.parametrize("name", SAME_RECORDS)
def test_the_same_records_in_another_form(importer, name):
    importer.load(name, SAME_RECORDS[name])
    importer.holds_the_insects()


def test_a_vector_under_an_unknown_name_is_not_guessed(importer):
    records = jsonl(*insects("minilm"))
    said = importer.refusal("r.jsonl", records)
    assert "add --vector-field minilm" in said
    assert "--no-vector" in said
    importer.run("r.jsonl", "--vector-field", "minilm")
    importer.holds_the_insects()


@pytest.mark.parametrize(
    "field, words",
    [({"place": [52.5, 13.25]}, []), ({"sizes": [1, 2, 3], "": [1, 2]}, []), ({"emb": [0.5, 1]}, ["--no-vector"])],
)
def test_other_numbers_stay_in_the_payload(importer, field, words):
    assert "none; the text is found by its words" in importer.load("r.jsonl", jsonl({"text": "x"} | field), *words)
    assert importer.payloads() == {"1": {"content": "x"} | field}


@pytest.mark.parametrize("fields", [{"values": [1, 0]}, {"V1": 1, "V2": 0}, {"vector_clock": [1, 0]}])
def test_whole_numbers_under_a_likely_name_are_not_guessed(importer, fields):
    assert "looks like a vector" in importer.refusal("r.jsonl", jsonl({"text": "x"} | fields))


def test_two_possible_vectors(importer):
    said = importer.refusal("r.jsonl", jsonl({"title_emb": [1, 2], "body_emb": [1, 2, 3]}))
    assert "'title_emb' (2 numbers), 'body_emb' (3 numbers); choose one, as with --vector-field" in said


def test_an_unreadable_embedding_is_not_replaced(importer):
    said = importer.load("r.jsonl", jsonl({"text": "x", "embedding": {"values": [1, 2]}}), code=2)
    assert "its vector is not valid" in said
    assert importer.facts() is None


def test_mistyped_field_names(importer):
    words = ["--id-field", "SKU", "--vector-field", "vect", "--text-field", "titel"]
    said = importer.refusal("r.jsonl", jsonl({"sku": "a", "title": "x", "vec": [1]}), *words)
    for part in ("no field 'SKU'", "no field 'vect'", "no field 'titel'", "are 'sku', 'title', 'vec'"):
        assert part in said


@pytest.mark.parametrize("gap", [{}, {"embedding": None}])
def test_a_missing_vector_is_not_made_up(importer, gap):
    records = jsonl({"id": "gap", "text": "no vector"} | gap, *insects("embedding"))
    assert "rejected 1: it has no vector, but other records have" in importer.load("r.jsonl", records, code=1)
    importer.holds_the_insects()
    assert "line 1: without a vector of its own" in importer.run("r.jsonl", "--embed-missing")
    assert importer.payloads()["gap"] == {"content": "no vector"}


def test_texts_that_arrive_first_do_not_rank(importer):
    gaps = [{"id": f"0{n}", "text": f"gap {n}"} for n in range(9)]
    words = ("--embed-missing", "--batch", "1", "--connections", "1", "--dimension", "3")
    importer.load("r.jsonl", jsonl(*gaps, *insects("embedding")), *words)
    found = importer.client.ok("POST", f"/collections/{importer.collection}/query", {"vector": [1, 1, 1], "limit": 20})
    assert sorted(hit["id"] for hit in found["results"]) == ["ant", "bee"]


def test_members_beside_the_metadata_are_kept(importer):
    record = {"_id": "d7", "title": "Ants", "lang": "de", "text": "x", "metadata": {"lang": "en", "title": "Ants"}}
    said = importer.load("r.jsonl", jsonl(record))
    assert "add --id-field _id" in said
    assert "the value is in 'source_lang'" in said
    kept = {"content": "x", "_id": "d7", "title": "Ants", "lang": "en", "source_lang": "de"}
    assert importer.payloads() == {"1": kept}


def test_the_nodes_own_points_come_back_equal(importer):
    importer.load("r.jsonl", jsonl(*insects()))
    importer.load("again.jsonl", jsonl(*importer.points().values()))
    importer.holds_the_insects()


@pytest.mark.parametrize("vector", [{}, {"vector": [1, 2]}])
def test_text_and_content_are_both_kept(importer, vector):
    importer.load("r.jsonl", jsonl({"text": "how ants dig", "content": "video"} | vector))
    assert importer.payloads() == {"1": {"content": "how ants dig", "source_content": "video"}}


def test_an_expiry_in_the_past_is_rejected(importer):
    times = {"seconds": 4133980800, "past": 1500000000000, "future": 4133980800000}
    records = ({"id": id_, "vector": [1], "expires_at": at, "payload": {}} for id_, at in times.items())
    said = importer.load("r.jsonl", jsonl(*records), code=1)
    assert "rejected 1: its expires_at is in the past (1970-02-17T20:19:40.800Z); it takes Unix milliseconds" in said
    assert "rejected 2: its expires_at is in the past (2017-" in said
    assert list(importer.points()) == ["future"]


def test_what_has_expired_since_an_export_is_left_out(importer):
    importer.load("own.jsonl", jsonl({"id": "past", "vector": [1]}))
    listed = {"name": "c", "dimension": 1, "metric": "cosine", "files": ["c.jsonl"]}
    importer.write("export/manifest.json", json.dumps({"tenant_id": "t", "collections": [listed]}))
    times = {"past": 1500000000000, "future": 4133980800000}
    records = ({"id": id_, "vector": [2], "expires_at": at, "payload": {}} for id_, at in times.items())
    importer.write("export/c.jsonl", jsonl(*records))
    assert "expired since the export" in importer.run("export")
    assert importer.vectors() == {"past": [1], "future": [2]}


def test_what_python_writes_for_json(importer):
    nan = float("nan")
    good = {"id": 7.0, "vector": [1], "price": nan, "top": float("-inf"), "cut": "NaN \ud83d", "whole": "\U0001f41d"}
    said = importer.load("r.jsonl", jsonl(good, {"vector": [nan]}), code=1)
    assert importer.payloads() == {"7": {"price": None, "top": None, "cut": "NaN \ufffd", "whole": "\U0001f41d"}}
    assert "line 1: NaN or Infinity became null" in said
    assert "rejected 2: its vector holds a null, a NaN or an infinity" in said


def test_the_id_of_a_text_can_have_an_anchor(importer):
    said = importer.load("r.jsonl", jsonl({"id": "faq.md#stings", "text": "x"}))
    assert "'#' in the id of a text became '%23'" in said
    assert importer.payloads() == {"faq.md%23stings": {"content": "x", "source_id": "faq.md#stings"}}


def test_a_repeated_id_is_rejected(importer):
    importer.write("r.jsonl", jsonl(*({"id": id_, "vector": [1, n]} for n, id_ in enumerate("abab"))))
    for words in (["--dry-run"], []):
        said = importer.run("r.jsonl", *words, code=1)
        assert "2 rejected" in said and "rejected 3: an earlier record has its id 'a'" in said
    assert importer.vectors() == {"a": [1, 0], "b": [1, 1]}
    assert "line 3 and 1 more: an earlier record has the same id" in importer.run("r.jsonl", "--overwrite")


def test_a_repeated_id_is_found_however_far_apart(importer):
    records = jsonl(*({"id": n, "vector": [1]} for n in [*range(100_010), 100_005]))
    assert "rejected 100011: an earlier record" in importer.load("r.jsonl", records, "--dry-run", code=1)


def test_a_batch_that_the_node_rejects_whole_stops_nothing(importer):
    said = importer.load("r.jsonl", jsonl({"vector": [0, 0]}, {"vector": [1, 0]}), "--batch", "1", code=1)
    assert "rejected 1: the node rejected it" in said
    assert importer.vectors() == {"2": [1, 0]}


@pytest.mark.parametrize("source", ["notes", "notes/*.md", "notes/**/*.md"])
def test_a_link_out_of_a_folder_is_not_followed(importer, source):
    importer.write("secret.md", "the combination")
    importer.write("notes/own.md", "honey")
    (importer.folder / "notes/out.md").symlink_to("../secret.md")
    (importer.folder / "notes/within.md").symlink_to("own.md")
    assert "links out of the folder ('notes/out.md')" in importer.run(source)
    assert {payload["content"] for payload in importer.payloads().values()} == {"honey"}
    importer.run(source, "--follow-links")
    assert {payload["content"] for payload in importer.payloads().values()} == {"honey", "the combination"}


def test_an_array_is_resumed(importer):
    importer.load("r.json", json.dumps({"points": [{"vector": [n]} for n in (1, 2, 3)], "next": None}), "--limit", "1")
    assert "2 records into" in importer.run("r.json", "--resume")
    assert importer.vectors() == {"1": [1], "2": [2], "3": [3]}


def test_an_array_that_is_cut_off_fails(importer):
    said = importer.load("r.json", json.dumps([{"vector": [n]} for n in (1, 2)])[:-1], code=1)
    assert "the source ends before its array is closed; 2 records were loaded" in said


@pytest.mark.parametrize("kind", [lambda n: {"text": f"part {n}"}, lambda n: {"vector": [1, n]}])
def test_a_second_file_without_ids_overwrites_nothing(importer, kind):
    first, second = jsonl(kind(1), kind(2)), jsonl(kind(3))
    importer.load("first.jsonl", first)
    before = importer.payloads(), importer.vectors()
    importer.run("first.jsonl")
    for words in ([], ["--dry-run"]):
        said = importer.load("second.jsonl", second, *words, code=6)
        assert "--id-prefix" in said
    assert (importer.payloads(), importer.vectors()) == before
    importer.run("second.jsonl", "--id-prefix", "b")
    assert sorted(importer.points()) == ["1", "2", "b1"]
    assert "--overwrite" in importer.run("second.jsonl", "--start-id", "2", code=6)
    importer.run("second.jsonl", "--start-id", "2", "--overwrite")
    importer.run("second.jsonl", "--overwrite")
    assert importer.vectors()["1"] == importer.vectors()["2"] == importer.vectors()["b1"]


def test_a_resumed_import_without_ids_overwrites_nothing(importer):
    importer.load("first.jsonl", jsonl({"id": "2", "vector": [1, 0]}))
    importer.load("second.jsonl", jsonl({"vector": [0, 1]}, {"vector": [0, 1]}), "--limit", "1")
    assert "--overwrite" in importer.run("second.jsonl", "--resume", code=6)
    assert importer.vectors()["2"] == [1, 0]
    importer.run("second.jsonl", "--resume", "--overwrite")
    assert importer.vectors()["2"] == [0, 1]


def test_another_metric_is_refused(importer):
    assert "warning" not in importer.load("r.jsonl", jsonl(*insects()), "--metric", "dot")
    assert "warning" not in importer.run("r.jsonl") + importer.run("r.jsonl", "--metric", "dot")
    said = importer.load("s.jsonl", jsonl({"id": "c", "vector": [1, 2, 3]}), "--metric", "euclidean", code=1)
    assert "has the metric dot, but --metric says euclidean" in said
    importer.holds_the_insects()


@pytest.mark.parametrize("kind", [lambda n: {"text": f"part {n} " * 400}, lambda n: {"vector": [1, n]}])
def test_generated_ids_far_into_a_file_overwrite_nothing(importer, kind):
    importer.load("first.jsonl", jsonl(*({"id": n, **kind(-n)} for n in (40, 41))))
    before = importer.point("40")
    importer.write("second.jsonl", jsonl(*map(kind, range(45))))
    for words in (["--dry-run"], ["--batch", "30"]):
        assert "such as '4" in importer.run("second.jsonl", *words, code=6)
    assert importer.point("40") == before
    importer.run("second.jsonl", "--overwrite")
    assert "warning" not in importer.run("second.jsonl")


def test_replaced_points_are_counted_far_into_a_file(importer):
    importer.load("first.jsonl", jsonl(*({"id": n, "vector": [1, -n]} for n in (40, 41, 44))))
    importer.write("second.jsonl", jsonl(*({"id": n, "vector": [1, n]} for n in range(45))))
    for words in (["--dry-run"], ["--batch", "42"]):
        assert "have another text or vector: 3, such as '4" in importer.run("second.jsonl", *words)
    assert "warning" not in importer.run("second.jsonl")


def test_an_edited_file_without_ids_replaces_no_other_text(importer):
    records = [{"text": f"part {n}", "price": n} for n in range(30)]
    importer.load("r.jsonl", jsonl(*records))
    records[25:27] = [{"text": "new"}, {"text": "part 26"}]
    importer.write("r.jsonl", jsonl(*records, {"text": "added"}))
    assert "30 records could be imported, 1 rejected" in importer.run("r.jsonl", "--dry-run", code=1)
    said = importer.run("r.jsonl", code=1)
    assert "rejected 26: its generated id '26' belongs to" in said and "fields that the records lack: 1" in said
    assert [importer.point(id_)["payload"]["content"] for id_ in ("26", "31")] == ["part 25", "added"]
    importer.run("r.jsonl", "--overwrite")
    assert importer.point("26")["payload"]["content"] == "new"


@pytest.mark.parametrize(
    "table",
    [
        {"columns": ["text", "emb"], "index": [0, 1], "data": [["x", [0.5, 1]], ["y", [1, 0.5]]]},
        {"id": {"0": 1, "1": 2}, "text": {"0": "x", "1": "y"}},
        {"0": {"id": 1, "text": "x"}, "1": {"id": 2, "text": "y"}},
        {"id": {"0": 1, "1": 2}, "vector": {"0": [0.5, 1], "1": [1, 0.5]}},
    ],
)
def test_a_table_in_one_object_is_not_taken_for_a_record(importer, table):
    assert "orient='records'" in importer.refusal("t.json", json.dumps(table))


def test_one_record_with_only_lists_is_a_record(importer):
    importer.load("r.json", json.dumps({"vector": [1, 2], "tags": ["a", "b"]}))
    assert importer.payloads() == {"1": {"tags": ["a", "b"]}}


def test_a_dry_run_rejects_a_vector_of_zeros_as_the_node_does(importer):
    importer.write("r.jsonl", jsonl({"vector": [1, 2]}, {"vector": [0, 0]}))
    assert "0 rejected" in importer.run("r.jsonl", "--dry-run", "--metric", "dot")
    for words in (["--dry-run"], []):
        assert "rejected 2: " in importer.run("r.jsonl", *words, code=1)
