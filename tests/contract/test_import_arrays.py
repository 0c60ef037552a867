"""`wagglectl import` reads the arrays that NumPy and h5py write."""

import gzip
import io

import h5py
import numpy
import pytest

from importing import TEXTS, VECTORS

MATRIX = numpy.array([[1, 2, 3], [4, 5, 127]])
INSECTS = numpy.array(list(VECTORS.values()), dtype="f4")


def saved(save, *arrays, **named):
    file = io.BytesIO()
    save(file, *arrays, **named)
    return file.getvalue()


def test_every_type_in_every_order(importer):
    expected = {}
    for code in ("f2", "f4", "f8", "i1", "i2", "i4", "i8", "u1", "u2", "u4", "u8"):
        matrix = MATRIX * {"f": -0.25, "i": -1, "u": 1}[code[0]]
        for byte_order, order in ("<C", ">C", "<F", ">F"):
            name = f"{code}{byte_order}{order}.npy"
            importer.write(name, saved(numpy.save, numpy.array(matrix, dtype=byte_order + code, order=order)))
            expected |= {f"{name}:{n}": row for n, row in enumerate(matrix.tolist(), 1)}
    importer.run(".")
    assert {id_: importer.point(id_)["vector"] for id_ in expected} == expected


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_fortran_order_beyond_one_block_is_resumed(importer, pack):
    matrix = numpy.zeros((20, 60000), order="F")
    matrix[:, 0], matrix[:, -1] = range(1, 21), range(-20, 0)
    importer.load("wide.npy", pack(saved(numpy.save, matrix)), "--limit", "2")
    assert "18 records into" in importer.run("wide.npy", "--resume")
    for n in (1, 3, 19, 20):
        assert importer.point(str(n))["vector"] == matrix[n - 1].tolist()


@pytest.mark.parametrize("save, order", [(numpy.savez, "C"), (numpy.savez_compressed, "F")])
def test_npz_with_ids_texts_and_payload(importer, save, order):
    arrays = {"embeddings": numpy.array(INSECTS, order=order), "centres": numpy.ones((5, 3))}
    arrays |= {"ids": list(VECTORS), "texts": numpy.array(list(TEXTS.values()), dtype=">U20")}
    arrays |= {"depth": numpy.array([-6, -6], dtype="i2"), "flies": [True, True], "mark": ["🐝€", "🐝€"]}
    said = importer.load("a.npz", saved(save, **arrays))
    assert "these arrays are left out: 'centres' (5 x 3, float64)" in said
    importer.holds_the_insects(depth=-6, flies=True, mark="🐝€")


def test_npz_with_two_matrices(importer):
    content = saved(numpy.savez, a=MATRIX, b=INSECTS)
    assert "choose one with --vector-field" in importer.refusal("a.npz", content)
    importer.run("-", "--vector-field", "b", stdin=content)
    assert importer.vectors() == {"1": VECTORS["ant"], "2": VECTORS["bee"]}


def test_pickled_ids_are_refused(importer):
    content = saved(numpy.savez, vectors=INSECTS, ids=numpy.array(list(VECTORS), dtype=object))
    assert "pickled Python objects" in importer.refusal("a.npz", content)


def test_a_damaged_npz_fails(importer):
    content = saved(numpy.savez, INSECTS).replace(numpy.float32(0.75).tobytes(), numpy.float32(7).tobytes())
    assert "CRC" in importer.load("a.npz", content, code=1)


def test_an_ann_benchmarks_file(importer):
    train = numpy.random.default_rng(3).random((40, 4), dtype="f4")
    with h5py.File(importer.folder / "set.hdf5", "w") as file:
        file.attrs["distance"] = "euclidean"
        file.create_dataset("train", data=train, chunks=(7, 2), compression="gzip")
        file["test"], file["neighbors"], file["distances"] = train[:2], [[0], [1]], [[0.0], [0.0]]
    said = importer.run("set.hdf5", "--start-id", "0")
    assert "'test' (2 x 4, float32)" in said
    assert importer.facts()["similarity_metric"] == "euclidean"
    vectors = importer.vectors()
    assert numpy.array_equal(numpy.array([vectors[str(n)] for n in range(40)], dtype="f4"), train)


@pytest.mark.parametrize("dtype", ["<f2", ">f8"])
def test_hdf5_with_ids_texts_and_payload(importer, dtype):
    with h5py.File(importer.folder / "a.h5", "w") as file:
        file["model/vectors"] = INSECTS.astype(dtype)
        file["id"], file["text"] = numpy.array(list(VECTORS), dtype="S3"), list(TEXTS.values())
        file["legs"], file["flies"], file["grams"] = [6, 6], [True, True], [0.1, 0.1]
    importer.run("a.h5")
    importer.holds_the_insects(legs=6, flies=True, grams=0.1)


def test_hdf5_does_not_lead_to_other_files(importer):
    importer.write("other.bin", bytes(range(8)))
    with h5py.File(importer.folder / "a.h5", "w") as file:
        file.create_dataset("train", (2, 4), "u1", external=[("other.bin", 0, 8)])
    content = (importer.folder / "a.h5").read_bytes()
    assert "data in other files" in importer.refusal("a.h5", content)
    assert "The HDF5 file cannot be read" in importer.refusal("a.h5", content[:200])
