"""Real models from the Hugging Face Hub in float32, against sentence-transformers on PyTorch.

test_embedder_int8.py compares int8 with float32.
"""

import fcntl
import json
import shutil
import subprocess

import numpy as np
import pytest

from embedder_service import FOLDER, EmbedderService, embedder_environment
from node import REPOSITORY

pytestmark = [pytest.mark.full, pytest.mark.timeout(2400)]

# From conda-forge, because PyPI's PyTorch for x86-64 comes only with CUDA's libraries. The build decides the Python.
FROM_CONDA = ["python=3.13", "pytorch=2.14.1=cpu*", "pip"]
FROM_PYPI = ["sentence-transformers==6.4.0", "transformers==5.27.1"]
PACKAGES = FROM_CONDA + FROM_PYPI
ORIGINAL = "sentence-transformers/all-MiniLM-L6-v2"
RERANKER = "cross-encoder/ms-marco-MiniLM-L6-v2"
# Its last part lies beyond the tokenizer's own limit of 128 tokens, and across the model's of 256.
LONG = "Bees visit flowers. " * 40 + "The central bank raised its interest rate. " * 30 + "Volcanoes erupt. " * 99
TEXTS = [
    "insect that makes honey",
    "A honeybee is a social bee, often domesticated for the honey it produces.",
    "A pediatrician is a specialist in the care of babies.",
    "",
    " \t\r\n ",
    "a",
    "  SHOUTING, with   Odd\u00a0Spaces\u2003 ",
    "[CLS] [SEP] [PAD] [MASK] <s> [cls]",
    "nul\0 bell\a zero\u200bwidth \ufeffmark \ufffd soft\u00adhyphen",
    "Ångström naïve cafe\u0301 İstanbul ß ẞ ǅ ﬁ ２０２６ ΟΔΥΣΣΕΥΣ",
    "蜜蜂は蜂蜜を作ります。蜜蜂酿造蜂蜜。꿀벌은 꿀을 만든다",
    "Пчёлы делают мёд. النحل يصنع العسل. דבורים מייצרות דבש",
    "मधुमक्खी शहद बनाती है ผึ้งทำน้ำผึ้ง ንብ ማር ትሰራለች",
    "🐝🍯 👩‍👩‍👧 🇧🇷 𝔥𝔬𝔫𝔢𝔶",
    "def f(x):\n\treturn {'a': x ** 2}  # https://example.com/?q=1&r=%20",
    "x" * 5000,
    "?!" * 400,
    " " * 50_000 + "honey" + " " * 50_000 + "bee",
    LONG,
    LONG * 100,
]
# With the long query, both texts of a pair are truncated.
RERANKS = [("insect that makes honey", TEXTS), ("", TEXTS[:6]), ("Кто делает мёд? 🐝", TEXTS[8:14]), (LONG, TEXTS[-2:])]

REFERENCE = """
import json, sys
from sentence_transformers import CrossEncoder, SentenceTransformer
embedder, reranker, texts, reranks = json.load(sys.stdin)
vectors = SentenceTransformer(embedder, device="cpu").encode(texts, batch_size=1).tolist()
model = CrossEncoder(reranker, device="cpu")
logits = [model.predict([(query, text) for text in documents], batch_size=1).tolist() for query, documents in reranks]
print(json.dumps([vectors, logits]))
"""


def reference_python():
    prefix = REPOSITORY / "build/sentence-transformers"
    stamp = prefix / "installed"
    prefix.parent.mkdir(exist_ok=True)
    with prefix.with_suffix(".lock").open("w") as guard:
        fcntl.flock(guard, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text().split() != PACKAGES:
            assert shutil.which("micromamba"), "this test installs PyTorch with micromamba"
            shutil.rmtree(prefix, ignore_errors=True)
            command = ["micromamba", "create", "--yes", "--prefix", prefix, "--channel", "conda-forge", *FROM_CONDA]
            subprocess.run(command, stdin=subprocess.DEVNULL, check=True, timeout=1000)
            command = [prefix / "bin/python", "-m", "pip", "install", "--quiet", "--only-binary=:all:", *FROM_PYPI]
            subprocess.run(command, check=True, timeout=500)
            stamp.write_text("\n".join(PACKAGES))
    return prefix / "bin/python"


@pytest.fixture(scope="module")
def reference():
    task = json.dumps([ORIGINAL, RERANKER, TEXTS, RERANKS]).encode()
    command = [reference_python(), "-c", REFERENCE]
    # The Hub's client cannot connect with an inherited timeout of more than 24 days.
    environment = embedder_environment(HF_HUB_ETAG_TIMEOUT="800")
    return json.loads(subprocess.check_output(command, input=task, env=environment, timeout=800))


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    with EmbedderService(tmp_path_factory.mktemp("service"), "--precision", "float32") as running:
        yield running


def assert_same_vectors(service, expected):
    vectors, expected = np.array(service.embed(TEXTS)), np.array(expected)
    lengths = np.linalg.norm(vectors, axis=1)
    cosines = (vectors * expected).sum(1) / lengths / np.linalg.norm(expected, axis=1)
    print(f"lowest cosine: {cosines.min():.9f}")
    assert not [text[:60] for text, cosine in zip(TEXTS, cosines, strict=True) if not cosine >= 0.999]
    np.testing.assert_allclose(lengths, np.linalg.norm(expected, axis=1), atol=1e-4)


def test_the_default_model_embeds_as_sentence_transformers_does(service, reference):
    assert_same_vectors(service, reference[0])


def test_so_do_the_original_weights(reference, tmp_path):
    with EmbedderService(tmp_path, "--model", ORIGINAL, "--no-reranker", "--precision", "float32") as original:
        assert_same_vectors(original, reference[0])


@pytest.mark.parametrize("number", range(len(RERANKS)))
def test_the_reranker_scores_as_the_cross_encoder_does(service, reference, number):
    (query, documents), logits = RERANKS[number], np.array(reference[1][number])
    client = service.client()
    raw = client.ok("POST", "/rerank", {"query": query, "texts": documents, "raw_scores": True})
    assert {each["index"]: each["score"] for each in raw} == pytest.approx(dict(enumerate(logits)), abs=1e-3)
    results = client.ok("POST", "/v1/rerank", {"model": RERANKER, "query": query, "documents": documents})["results"]
    ranked = logits[[each["index"] for each in results]]
    # Texts with the same tokens tie.
    np.testing.assert_allclose(ranked, sorted(logits, reverse=True), atol=1e-4)
    np.testing.assert_allclose([each["relevance_score"] for each in results], 1 / (1 + np.exp(-ranked)), rtol=1e-3)


def test_the_shipped_providers_name_the_default_models(service):
    health = service.client().ok("GET", "/health")
    for provider in json.loads((FOLDER / "providers.json").read_text()):
        served = health[provider.get("type", "embedding")]
        assert (provider["model"], provider.get("dimension")) == (served["model"], served.get("dimension"))
