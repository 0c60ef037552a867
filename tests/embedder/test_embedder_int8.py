"""Inference in int8: how close it stays to float32, and that a text's result depends on nothing but the text."""

import json
import random
import runpy
import string
import subprocess

import numpy as np
import pytest

import tiny_bert
from embedder_service import FOLDER, LAUNCHER, EmbedderService, embedder_environment, embedder_python

QUANTIZATION = runpy.run_path(str(FOLDER / "waggle_embedder/quantization.py"))
SENTENCES = [
    "A honeybee is a social bee, often domesticated for the honey it produces.",
    "A pediatrician is a specialist in the care of babies.",
    "The central bank raised its interest rate by a quarter of a point.",
    "Invoice 2041 is due on 3 March, and totals 1,250.00 EUR.",
    "def f(x):\n\treturn {'a': x ** 2}  # https://example.com/?q=1&r=%20",
    "Пчёлы делают мёд. 蜜蜂酿造蜂蜜。🐝",
]
# Many have the same length, and so share batches. The last ones are truncated.
REAL_TEXTS = [
    "",
    *SENTENCES,
    *SENTENCES[0].split(),
    *(" ".join((SENTENCES[first:] + SENTENCES[:first]) * times) for first in range(4) for times in (1, 9)),
]


def letters(count):
    chance = random.Random(1)
    return [" ".join(chance.choices(string.ascii_lowercase, k=chance.randrange(22))) for _ in range(count)]


def logits(service, query, texts):
    results = service.client().ok("POST", "/rerank", {"query": query, "texts": texts, "raw_scores": True})
    return [each["score"] for each in sorted(results, key=lambda each: each["index"])]


def cosines(first, second):
    """Of rows of length 1."""
    return (np.array(first) * np.array(second)).sum(axis=1)


def assert_independent_of_neighbours(service, query, texts):
    assert service.embed(texts) == [service.embed([text])[0] for text in texts]
    assert logits(service, query, texts) == pytest.approx([logits(service, query, [t])[0] for t in texts], abs=1e-5)


@pytest.fixture(scope="module")
def tiny(tmp_path_factory):
    root = tmp_path_factory.mktemp("tiny")
    model = tiny_bert.write_model(root / "letters", tiny_bert.plain_files() | tiny_bert.sentence_files())
    with EmbedderService(root, "--model", model, "--reranker", model, "--precision", "int8") as service:
        yield service


def test_results_are_close_to_the_exact_ones(tiny):
    health, texts = tiny.client().ok("GET", "/health"), letters(40)
    assert (health["embedding"]["precision"], health["rerank"]["precision"]) == ("int8", "int8")
    vectors, exact = tiny.embed(texts), [tiny_bert.embedding(text) for text in texts]
    assert cosines(vectors, exact).min() > 0.999
    assert not np.allclose(vectors, exact, atol=1e-4), "nothing was rounded"
    assert logits(tiny, "a b", texts) == pytest.approx([tiny_bert.logit("a b", text) for text in texts], abs=0.1)


def test_a_result_does_not_depend_on_the_other_texts_of_its_request(tiny):
    assert_independent_of_neighbours(tiny, "a b", letters(60))


@pytest.mark.parametrize("rows", [1, 2, 7, 384])
def test_rounded_weights_cannot_saturate_a_sum_of_two_products(rows):
    weights = np.random.default_rng(1).normal(size=(rows, 50)).astype(np.float32)
    weights[:, :3] = [0, 1, -1]
    rounded, scales = QUANTIZATION["quantize_weights"](weights)
    assert (np.abs(rounded * scales - weights) <= scales * 0.501).all()
    assert (scales[1:] <= np.abs(weights).max(axis=0)[1:] / 63).all(), "coarser than 7 bits"
    for sign in (1, -1):
        worst = np.maximum(sign * rounded.astype(int), 0) * 255
        assert np.add.reduceat(worst, range(0, rows, 2)).max() < 2**15


@pytest.mark.parametrize(
    ("cpuinfo", "gains"),
    [
        ("flags\t\t: fpu sse4_2 avx avx2 bmi2\n", True),
        ("flags\t\t: fpu sse4_2 avx\n", False),
        ("Features\t: fp asimd asimdrdm asimddp\n", True),
        ("Features\t: fp asimd crc32\n", False),
        (None, False),
    ],
)
def test_the_processors_flags_decide(tmp_path, cpuinfo, gains):
    if cpuinfo:
        (tmp_path / "cpuinfo").write_text(cpuinfo)
    assert QUANTIZATION["processor_gains_from_int8"](tmp_path / "cpuinfo") is gains


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"model.safetensors": None, "model.onnx": b"unused"}, "no model.safetensors, which int8 needs"),
        ({"config.json": tiny_bert.CONFIG | {"model_type": "mpnet"}}, "only standard BERT models run in int8"),
    ],
)
def test_a_model_that_cannot_run_in_int8_is_refused(tmp_path, files, message):
    model = tiny_bert.write_model(tmp_path, tiny_bert.plain_files() | files)
    command = [LAUNCHER, "--check", "--model", model, "--no-reranker", "--precision", "int8"]
    done = subprocess.run(command, env=embedder_environment(), capture_output=True, text=True, timeout=550, check=False)
    assert done.returncode == 78
    assert message in done.stderr


@pytest.fixture(scope="module")
def real(tmp_path_factory):
    """The default models in int8 and in float32."""
    with (
        EmbedderService(tmp_path_factory.mktemp("int8"), "--precision", "int8") as rounded,
        EmbedderService(tmp_path_factory.mktemp("float32"), "--precision", "float32") as exact,
    ):
        yield rounded, exact


@pytest.mark.full
def test_the_default_models_are_close_to_float32(real):
    rounded, exact = real
    assert cosines(rounded.embed(REAL_TEXTS), exact.embed(REAL_TEXTS)).min() > 0.99
    query = "insect that makes honey"
    assert logits(rounded, query, REAL_TEXTS) == pytest.approx(logits(exact, query, REAL_TEXTS), abs=0.5)


@pytest.mark.full
def test_the_default_models_do_not_depend_on_the_other_texts_of_a_request(real):
    assert_independent_of_neighbours(real[0], "insect that makes honey", REAL_TEXTS)


@pytest.mark.full
def test_the_default_models_export_agrees_with_its_published_onnx_file(real, tmp_path):
    program = """if True:
        import sys
        from waggle_embedder.model_files import locate
        for file in ("config.json", "tokenizer.json", "onnx/model.onnx"):
            print(locate(sys.argv[1]).require(file))
    """
    name = json.loads((FOLDER / "providers.json").read_text())[0]["model"]
    command = [embedder_python(), "-c", program, name]
    paths = subprocess.check_output(command, cwd=FOLDER, env=embedder_environment(), text=True, timeout=550)
    model = tiny_bert.write_model(tmp_path / "published", tiny_bert.sentence_files(tokens_max=256))
    for path in paths.splitlines():
        (model / path.rpartition("/")[2]).symlink_to(path)
    with EmbedderService(tmp_path, "--model", model, "--no-reranker") as published:
        np.testing.assert_allclose(real[1].embed(REAL_TEXTS), published.embed(REAL_TEXTS), atol=1e-4)
