"""`wagglectl import` reads word vectors as text, and SciPy's sparse matrices."""

import io

import numpy
import pytest

WORDS = {"the": [0.5, -1.25, 2], ",": [0.75, 0.125, -3], '"': [1.5, 2, 3], "2031": [0.25, 1, 1], "süß#": [1, 1, 0.5]}
GLOVE = "".join(f"{word} {' '.join(map(str, vector))}\n" for word, vector in WORDS.items())
SAME_WORDS = {
    "glove.txt": GLOVE,
    "fasttext.vec": "5 3\n" + GLOVE.replace("\n", " \n"),
    "windows.txt": ("5 3\n" + GLOVE).replace("\n", "\r\n").encode("utf-16"),
}


@pytest.mark.parametrize("name", SAME_WORDS)
def test_word_vectors(importer, name):
    assert "warning" not in importer.load(name, SAME_WORDS[name], "--limit", "2")
    assert "3 records into" in importer.run(name, "--resume")
    assert importer.vectors() == WORDS
    assert importer.payloads() == {word: {"content": word} for word in WORDS}


def test_a_bad_line_of_word_vectors_costs_only_itself(importer):
    said = importer.load("w.txt", "20 3\n" + GLOVE + ". . . 1 2 3\nshort 0.5 1\nlong 0.5 1 2 3\n", code=1)
    assert "rejected 8: it is not a word and 3 numbers" in said and "rejected 9: " in said
    assert "its first line promises 20 words" in said
    assert importer.vectors() == WORDS | {". . .": [1, 2, 3]}


def test_a_matrix_that_numpy_saved_as_text(importer):
    file = io.BytesIO()
    numpy.savetxt(file, [[1, 2, 3], [4, 5, 6.5]])
    importer.load("m.txt", file.getvalue())
    assert importer.vectors() == {"1": [1, 2, 3], "2": [4, 5, 6.5]}


@pytest.mark.parametrize("text", ["Rain in May\nmon 1.5 2.5 0.5\ntue 0.5 1.0 2.5\n", "mon 1 2 3\ntue 4 5 6\n"])
def test_a_document_with_some_numbers_stays_one(importer, text):
    importer.load("notes.txt", text)
    assert list(importer.points()) == ["notes.txt"]


def npz(**arrays):
    file = io.BytesIO()
    numpy.savez_compressed(file, **arrays)
    return file.getvalue()


# The arrays of scipy.sparse.save_npz for [[0.5, 0, 2, 0], [0, 0, 0, 0], [0, 3, 0, 0]]. SciPy adds up repeated entries.
SPARSE = {
    "csr": {"indptr": [0, 2, 2, 3], "indices": [2, 0, 1], "data": [2, 0.5, 3]},
    "csc": {"indptr": [0, 1, 2, 3, 3], "indices": [0, 2, 0], "data": numpy.array([0.5, 3, 2], "f4")},
    "coo": {"row": [2, 0, 0, 2], "col": [1, 2, 0, 1], "data": [1, 2, 0.5, 2], "_is_array": True},
}


def sparse_npz(layout, **changes):
    return npz(**SPARSE[layout] | {"format": layout.encode(), "shape": (3, 4)} | changes)


@pytest.mark.parametrize("layout", SPARSE)
def test_a_sparse_matrix(importer, layout):
    assert "left out" not in importer.load("m.npz", sparse_npz(layout), "--limit", "2")
    importer.run("m.npz", "--resume")
    assert importer.point("1")["named_vectors"] == {"sparse": {"indices": [0, 2], "values": [0.5, 2]}}
    assert importer.point("3")["named_vectors"] == {"sparse": {"indices": [1], "values": [3]}}
    assert len(importer.points()) == 3


def test_a_second_sparse_matrix_overwrites_nothing(importer):
    importer.load("first.npz", sparse_npz("csr"))
    assert "warning" not in importer.run("first.npz")
    assert "--id-prefix" in importer.load("second.npz", sparse_npz("csr", data=[7, 8, 9]), code=6)


@pytest.mark.parametrize(
    "changes, message",
    [
        ({"format": b"bsr"}, "matrix.tocsr()"),
        ({"indptr": [0, 2]}, "'indptr' does not fit"),
        ({"indices": [2, 4, 1]}, "'indices' does not fit"),
        ({"shape": (3,)}, "'shape' does not fit"),
    ],
)
def test_a_sparse_matrix_that_cannot_be_read(importer, changes, message):
    assert message in importer.load("m.npz", sparse_npz("csr", **changes), code=1)
    assert importer.facts() is None


def test_the_documents_of_an_npz_are_found_by_their_words(importer):
    importer.load("a.npz", npz(embeddings=[[1, 2]], documents=["honey"]))
    assert importer.payloads() == {"1": {"documents": "honey"}}
    assert importer.facts()["text_analysis"]["fields"] == {"documents": 1, "content": 1}
