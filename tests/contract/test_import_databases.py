"""`wagglectl import` loads the exports of other databases with their vectors, ids and texts."""

import base64
import csv
import gzip
import io
import json
import struct

import pytest

from importing import TEXTS, VECTORS, jsonl

WORDS = {"ant": {"indices": [0, 2], "values": [0.5, 2]}, "bee": {"indices": [7], "values": [1.5]}}
INSECTS = [(id_, TEXTS[id_], vector) for id_, vector in VECTORS.items()]


def packed(vector, layout="<{}f"):
    return base64.b64encode(struct.pack(layout.format(len(vector)), *vector)).decode()


def table(*rows):
    out = io.StringIO()
    csv.writer(out).writerows(rows)
    return out.getvalue()


def named(importer):
    return {id_: importer.point(id_)["named_vectors"] for id_ in importer.points()}


def found_by(importer, **query):
    answer = importer.client.ok("POST", f"/collections/{importer.collection}/query", query)
    return [hit["id"] for hit in answer["results"]]


def create(importer, **members):
    importer.client.ok("POST", "/collections", {"name": importer.collection, **members})


HITS = [{"_id": i, "_source": {"text": t, "embedding": v}} for i, t, v in INSECTS]
OBJECTS = [{"text": t, "_additional": {"id": i, "vector": v}} for i, t, v in INSECTS]
FLAT = [{"id": i, "text": t, "vector": v} for i, t, v in INSECTS]
CHROMA = {"ids": list(VECTORS), "embeddings": list(VECTORS.values()), "documents": list(TEXTS.values())}
CHROMA |= {"metadatas": [None, None], "uris": None, "data": None, "included": ["embeddings", "documents"]}

SAME_POINTS = {
    "elasticsearch.jsonl": jsonl(*HITS),
    "elasticsearch.json": json.dumps({"took": 1, "hits": {"total": {"value": 2}, "hits": HITS}, "pit": {}}, indent=1),
    "weaviate.jsonl": jsonl(*OBJECTS),
    "weaviate.json": json.dumps({"data": {"Get": {"Insect": OBJECTS}}}),
    "weaviate default.jsonl": jsonl(*({"uuid": i, "text": t, "vectors": {"default": v}} for i, t, v in INSECTS)),
    "meilisearch.jsonl": jsonl(
        *({"id": i, "text": t, "_vectors": {"default": {"embeddings": [v]}}} for i, t, v in INSECTS)
    ),
    "qdrant.json": json.dumps({"result": {"points": FLAT, "next_page_offset": None}, "status": "ok"}),
    "pinecone.json": json.dumps({"vectors": {record["id"]: record for record in FLAT}, "namespace": ""}),
    "in metadata.jsonl": jsonl(*({"id": i, "text": t, "metadata": {"embedding": v}} for i, t, v in INSECTS)),
    "in metadata.csv": table(["id", "text", "metadata"], *([i, t, {"embedding": v}] for i, t, v in INSECTS)),
    "openai batch.jsonl": jsonl(
        *({"id": i, "text": t, "response": {"body": {"data": [{"embedding": v}]}}} for i, t, v in INSECTS)
    ),
    "base64.jsonl": jsonl(*({"id": i, "text": t, "embedding": packed(v)} for i, t, v in INSECTS)),
    "base64.csv": table(["id", "text", "body_vector"], *([i, t, packed(v)] for i, t, v in INSECTS)),
    "float32array.jsonl": jsonl(*({"id": i, "text": t, "embedding": dict(enumerate(v))} for i, t, v in INSECTS)),
    "chroma.json": json.dumps(CHROMA),
    "chroma utf16.json": json.dumps(CHROMA, indent=2, ensure_ascii=False).encode("utf-16"),
    "chroma.json.gz": gzip.compress(json.dumps(CHROMA).encode()),
    "pandas lists.json": json.dumps({"id": list(VECTORS), "text": list(TEXTS.values()), "emb": list(VECTORS.values())}),
}


@pytest.mark.parametrize("name", SAME_POINTS)
def test_the_same_points_from_another_database(importer, name):
    importer.load(name, SAME_POINTS[name])
    importer.holds_the_insects()


def test_the_fields_of_a_hit_are_the_payload(importer):
    hit = {"_index": "i", "_id": "a", "_source": {"text": "x", "legs": 6, "ml": {"vector": [0.5, 1], "model": "m"}}}
    importer.load("r.jsonl", jsonl(hit))
    assert importer.vectors() == {"a": [0.5, 1]}
    assert importer.payloads() == {"a": {"content": "x", "legs": 6, "ml": {"model": "m"}, "_index": "i"}}


PATHS = ["--id-field", "doc.key.$oid", "--text-field", "doc.title", "--vector-field", "doc.v1.2"]
DOCS = [{"key": {"$oid": i}, "title": t, "v1.2": v} for i, t, v in INSECTS]


def test_the_field_options_take_paths(importer):
    records = jsonl(*({"doc": doc} for doc in DOCS))
    said = importer.refusal("r.jsonl", records, "--vector-field", "doc.v")
    assert "no field 'doc.v'" in said and "'doc.v1.2'" in said
    importer.run("r.jsonl", *PATHS)
    importer.holds_the_insects()


def test_a_path_leads_into_a_cell(importer):
    rows = table(["n", "doc"], *([1, json.dumps(doc)] for doc in DOCS))
    importer.load("t.csv", rows, *PATHS, "--payload-fields", "n")
    importer.holds_the_insects(n=1)


@pytest.mark.parametrize(
    "fields, advice",
    [
        ({"extra": {"minilm": [0.5] * 16}}, "--vector-field extra.minilm"),
        ({"chunks": [{"embedding": [0.5, 1]}, {"embedding": [1, 0.5]}]}, "one record for each"),
        ({"minilm": packed([0.5] * 16)}, "--vector-field minilm"),
        ({"title_vector": packed([0.01] * 64, "<{}e")}, "not of float32"),
        ({"terms": WORDS["ant"]}, "--vector-field terms"),
        ({"tokens": [[0.5] * 16] * 2}, "--vector-field tokens"),
        ({"a": {"vector": [0.5, 1]}, "b": {"vector": [1, 0.5]}}, "several possible vectors"),
    ],
)
def test_a_vector_is_not_left_in_the_payload_of_a_text(importer, fields, advice):
    assert advice in importer.refusal("r.jsonl", jsonl({"text": "x"} | fields))
    importer.run("r.jsonl", "--no-vector")
    assert importer.payloads() == {"1": {"content": "x"} | fields}


@pytest.mark.parametrize("late", [{"ml": {"vector": [0.5, 1]}}, {"metadata": {"minilm": [0.5] * 16}}, {"emb": [1, 2]}])
def test_a_vector_that_the_sample_lacks_is_not_left_in_the_payload(importer, late):
    records = jsonl(*[{"text": "x"}] * 1000, {"text": "y", "box": [0.5, 1, 2]}, {"text": "z"} | late)
    said = importer.load("r.jsonl", records, "--dry-run", code=1)
    assert "rejected 1002: " in said and "looks like a vector" in said and "1001 records" in said
    importer.run("r.jsonl", "--dry-run", "--no-vector")


def test_word_vectors_among_several_files(importer):
    importer.write("glove/a.txt", "the 0.5 0.25 1.5\nof 0.25 0.5 1.5\n")
    importer.write("glove/b.txt", "and 1.5 0.25 0.5\nto 1.5 0.5 0.25\n")
    importer.write("glove/notes.md", "Of words.")
    said = importer.run("glove", "--dry-run")
    assert "left out: the vectors in 'glove/a.txt'" in said and "1 records" in said
    importer.run("glove/*.txt")
    assert (len(importer.vectors()), importer.vectors()["and"]) == (4, [1.5, 0.25, 0.5])


def test_other_nested_numbers_stay_in_the_payload(importer):
    fields = {"place": {"box": [0.5, 1, 2, 3]}, "stars": {"1": 4, "5": 9}, "embedding_model": "textembedding004"}
    importer.load("r.jsonl", jsonl({"text": "x"} | fields))
    assert importer.payloads() == {"1": {"content": "x"} | fields}


def test_a_plain_vector_keeps_its_ids_and_payload(importer):
    fields = {"uuid": "u", "_source": {"embedding": [0.25, 1]}}
    importer.load("r.jsonl", jsonl({"vector": [1, 2]} | fields))
    assert (importer.vectors(), importer.payloads()) == ({"1": [1, 2]}, {"1": fields})


def test_base64_of_another_type_is_rejected(importer):
    vector = [0.1 * n for n in range(1, 9)]
    layouts = {"little": "<{}f", "big": ">{}f", "double": "<{}d"}
    records = ({"id": id_, "embedding": packed(vector, layout)} for id_, layout in layouts.items())
    assert "rejected 3: its vector is neither" in importer.load("r.jsonl", jsonl(*records), code=1)
    assert importer.vectors() == {"little": pytest.approx(vector), "big": pytest.approx(vector)}


QDRANT = [
    {"id": 1, "vector": {"dense": VECTORS["ant"], "bm25": WORDS["ant"], "parts": [[1, 0], [0, 1]]}, "payload": {}},
    {"id": 2, "vector": {"dense": VECTORS["bee"]}, "payload": {"text": "honey"}},
]


def test_named_vectors_are_declared_and_keep_their_names(importer):
    for _ in range(2):
        assert "warning" not in importer.load("r.jsonl", jsonl(*QDRANT), "--metric", "dot")
        assert {int(id_): vectors for id_, vectors in named(importer).items()} == {p["id"]: p["vector"] for p in QDRANT}
    assert importer.facts()["dimension"] == 0
    assert found_by(importer, using="bm25", vector=WORDS["ant"]) == ["1"]
    assert found_by(importer, using="dense", vector=VECTORS["bee"])[0] == "2"
    assert found_by(importer, text="honey", mode="keyword") == ["2"]


def test_one_of_the_named_vectors_can_be_the_default(importer):
    importer.load("r.jsonl", jsonl(*QDRANT), "--vector-field", "vector.dense")
    assert list(importer.vectors().values()) == list(VECTORS.values())
    assert sorted(importer.facts()["named_vectors"]) == ["bm25", "parts"]


def test_qdrants_vector_without_a_name(importer):
    points = [{"id": "ant", "vector": {"": VECTORS["ant"], "w": WORDS["ant"]}}, {"id": "bee", "vector": VECTORS["bee"]}]
    importer.load("r.jsonl", jsonl(*points))
    assert importer.vectors() == VECTORS
    assert importer.point("ant")["named_vectors"] == {"w": WORDS["ant"]}


def test_named_vectors_find_their_place_in_an_existing_collection(importer):
    create(importer, dimension=3, named_vectors={"words": {"type": "sparse"}})
    assert "no vector for 'vector.parts'" in importer.load("r.jsonl", jsonl(*QDRANT), code=1)
    importer.load("r.jsonl", jsonl(*({"id": i, "vector": {"dense": v, "bm25": WORDS[i]}} for i, _, v in INSECTS)))
    assert importer.vectors() == VECTORS
    assert named(importer) == {id_: {"words": words} for id_, words in WORDS.items()}


def test_a_bad_named_vector_costs_only_its_record(importer):
    bad = [{"dense": [1, 2]}, {"bm25": {"indices": [1, 1], "values": [1, 2]}}, {}]
    said = importer.load("r.jsonl", jsonl(*QDRANT, *({"vector": vector} for vector in bad)), "--dry-run", code=1)
    assert "rejected 3: its vector 'vector.dense' has 2 components, expected 3" in said
    assert "rejected 4: its vector 'vector.bm25' has an index twice" in said
    assert "rejected 5: " in said


def sparse_records(written):
    return jsonl(*({"id": i, "text": t, "sparse_vector": written(WORDS[i])} for i, t, _ in INSECTS))


def pairs(words):
    return list(zip(words["indices"], words["values"], strict=True))


SAME_SPARSE = {
    "lists.jsonl": sparse_records(dict),
    "milvus.jsonl": sparse_records(lambda words: dict(reversed(pairs(words)))),
    "pairs.jsonl": sparse_records(pairs),
    "text.jsonl": sparse_records(json.dumps),
    "python.csv": table(["id", "text", "sparse_vector"], *([i, t, dict(pairs(WORDS[i]))] for i, t, _ in INSECTS)),
    "pgvector.csv": table(
        ["id", "text", "sparse_vector"], ["ant", TEXTS["ant"], "{1:0.5,3:2}/8"], ["bee", TEXTS["bee"], "{8:1.5}/8"]
    ),
}


@pytest.mark.parametrize("name", SAME_SPARSE)
def test_a_sparse_vector_in_every_notation(importer, name):
    importer.load(name, SAME_SPARSE[name])
    assert importer.facts()["dimension"] == 0
    assert named(importer) == {id_: {"sparse_vector": words} for id_, words in WORDS.items()}
    assert importer.payloads() == {id_: {"content": text} for id_, text in TEXTS.items()}


def test_a_sparsevec_in_the_column_of_the_embedding(importer):
    said = importer.load("t.csv", 'id,embedding\na,"{1:0.5,3:2}/5"\nb,{0:1}/5\nc,{}/5\n', code=1)
    assert "rejected 3: its vector 'embedding' is not a sparse vector" in said
    assert importer.point("a")["named_vectors"] == {"embedding": WORDS["ant"]}


def test_a_sparse_vector_beside_a_dense_one(importer):
    records = [{"id": i, "values": v, "sparse_values": WORDS[i], "metadata": {"text": t}} for i, t, v in INSECTS]
    importer.load("r.jsonl", jsonl(*records))
    assert importer.vectors() == VECTORS
    assert importer.point("bee")["sparse"] == WORDS["bee"]
    assert importer.payloads() == {i: {"text": t, "sparse_values": WORDS[i]} for i, t, _ in INSECTS}


@pytest.mark.parametrize(
    "fields, payload",
    [
        ({"document": "honey"}, {"document": "honey"}),
        ({"metadata": {"text": "honey"}, "body": "other"}, {"text": "honey", "body": "other"}),
        ({"payload": {"page_content": "honey"}}, {"page_content": "honey"}),
        ({"properties": {"body": "honey"}}, {"properties": {"body": "honey"}}),
        ({"payload": {"_node_content": '{"text": "honey"}'}}, {"_node_content": '{"text": "honey"}'}),
        ({"content": "honey", "document": "other"}, {"document": "other"}),
    ],
)
def test_an_evident_text_is_copied_for_a_collection_that_searches_content(importer, fields, payload):
    create(importer, dimension=2)
    importer.load("r.jsonl", jsonl({"id": "a", "vector": [1, 2]} | fields))
    assert importer.payloads() == {"a": {"content": "honey"} | payload}
    assert found_by(importer, text="honey", mode="keyword") == ["a"]


def test_langchains_table_in_postgresql(importer):
    rows = table(["id", "embedding", "document", "cmetadata"], ["a", "[1,2]", "honey", '{"page": 3}'])
    assert "--column-type cmetadata=json" in importer.load("t.csv", rows)
    assert importer.payloads() == {"a": {"document": "honey", "cmetadata": '{"page": 3}'}}
    assert found_by(importer, text="honey", mode="keyword") == ["a"]


def test_a_text_in_json_that_is_written_as_text_is_copied(importer):
    importer.load("r.jsonl", jsonl({"id": "a", "vector": [1, 2], "payload": {"_node_content": '{"text": "honey"}'}}))
    assert found_by(importer, text="honey", mode="keyword") == ["a"]


def test_a_text_that_is_not_evident_is_pointed_out(importer):
    assert "--text-field note" in importer.load("r.jsonl", jsonl({"vector": [1, 2], "note": "small worlds"}))
    assert importer.payloads() == {"1": {"note": "small worlds"}}


def test_a_copy_of_the_text_displaces_nothing(importer):
    create(importer, dimension=2)
    records = [{"vector": [1, 2], "document": text} for text in ("x", 7, "y" * 700_000)]
    assert "line 3: the payload has no room" in importer.load("r.jsonl", jsonl(*records))
    assert [sorted(importer.point(id_)["payload"]) for id_ in "123"] == [["content", "document"], *[["document"]] * 2]
    importer.load("r.jsonl", jsonl(records[0] | {"n": 1}), "--payload-fields", "n")
    assert importer.point("1")["payload"] == {"n": 1}


def test_a_nested_text_without_a_vector_is_embedded(importer):
    importer.load("r.jsonl", jsonl({"_id": "a", "_source": {"body": "honey", "legs": 6}}))
    assert importer.payloads() == {"a": {"content": "honey", "legs": 6}}


def test_columns_beyond_the_sample_are_resumed_and_piped(importer):
    count = 40
    columns = {"ids": [f"p{n}" for n in range(count)], "metadatas": [{"n": n} for n in range(count)]}
    columns |= {"documents": ["x" * 120_000] * count, "embeddings": [[1, n] for n in range(count)], "other": [1]}
    content = json.dumps(columns, indent=1)
    assert "no value for each record: 'other'" in importer.load("t.json", content, "--limit", "37")
    assert "3 records into" in importer.run("t.json", "--resume")
    assert (importer.point("p39")["vector"], importer.point("p39")["payload"]["n"]) == ([1, 39], 39)
    assert "40 records" in importer.run("-", "--dry-run", stdin=content.encode())


@pytest.mark.parametrize(
    "content, message",
    [
        (json.dumps(CHROMA | {"ids": ["ant"]}), "'ids' has 1 values, and 'embeddings' has 2"),
        (json.dumps(CHROMA)[:-5], "ends before its object is closed"),
    ],
)
def test_columns_that_do_not_fit_are_refused(importer, content, message):
    assert message in importer.refusal("t.json", content)


def test_one_record_with_a_matrix_of_one_row_is_no_table(importer):
    importer.load("r.json", json.dumps({"title": "x", "embedding": [[0.5, 1]]}))
    assert (importer.vectors(), importer.payloads()) == ({"1": [0.5, 1]}, {"1": {"title": "x"}})
