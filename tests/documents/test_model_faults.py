"""A text that the model fails on fails alone, an outage fails none, and the backlog stays within its means."""

import re
import time

import pytest

from document_library import Library, prose
from embedding_server import EmbeddingServer, embedding
from model_server import providers_setting
from scripted_http import eventually


def with_vector(bad):
    def answer(texts):
        vectors = [bad if "poison" in text else embedding(text) for text in texts]
        return 200, {"data": [{"index": n, "embedding": vector} for n, vector in enumerate(vectors)]}

    return answer


FAULTS = {
    "500": lambda _: (500, {"error": "unsupported value: NaN"}),
    "zeros": with_vector([0] * 64),
    "nulls": with_vector([None] * 64),
    "NaN": with_vector([float("nan")] * 64),
}


def gauge(node, name):
    return float(re.search(rf"^waggle_embedding_{name} (\S+)", node.client().get("/metrics").text, re.M)[1])


@pytest.mark.parametrize("fault", FAULTS)
def test_one_text_fails_its_document_alone(docs, model, fault):
    model.refuses, model.refusal = lambda text: "poison" in text, FAULTS[fault]
    docs.put_all({f"d{n:02}": f"Text {n} is {'poison' if n == 3 else 'honey'}." for n in range(21)})
    assert docs.wait()["failed"] == 1
    assert [one["id"] for one in docs.list() if one["status"] != "ready"] == ["d03"]
    assert "chunk 0" in docs.get("d03")["error"]
    docs.put("later", "Wax.")
    docs.wait()
    assert docs.get("later")["status"] == "ready"
    docs.check_vectors()


def test_an_outage_fails_no_document_and_shows_in_the_metrics(node, docs, model):
    model.refuses, model.refusal = lambda _: True, FAULTS["500"]
    docs.put_all({f"d{n}": f"Text {n}." for n in range(5)})
    eventually(lambda: gauge(node, "stalled_seconds") > 0.5)
    assert gauge(node, "backlog_chunks") == 5 and docs.backlog()["failed"] == 0
    model.refuses = lambda _: False
    assert docs.wait()["failed"] == 0
    eventually(lambda: gauge(node, "stalled_seconds") == gauge(node, "backlog_chunks") == 0)


def test_a_short_outage_is_not_taken_for_the_texts_fault(docs, model):
    """A call has three attempts, so the first probe finds the model working again."""
    model.script = [(500, {})] * 3
    docs.put("a", "Wax.")
    assert docs.wait()["failed"] == 0


def test_a_provider_that_rejects_every_text_is_not_the_writers_fault(docs, model):
    points = {"points": [{"id": 1, "text": "poison"}]}
    model.refuses = lambda text: "poison" in text
    assert docs.client.post(f"{docs.path}/points", points).json()["code"] == "VALIDATION_ERROR"
    model.refuses = lambda _: True
    refused = docs.client.post(f"{docs.path}/points", points)
    assert refused.status == 503 and "rejects every text" in refused.json()["error"]


def test_a_retry_after_holds_back_every_callers_calls(make_node, tmp_path):
    with EmbeddingServer() as server:
        provider = {"name": "small", "url": server.url, "model": "m", "dimension": 64}
        docs = Library(make_node(providers_setting(tmp_path, provider)).start().client()).create()
        server.script = [(429, {}, {"Retry-After": "55"})]
        for _ in range(20):
            refused = docs.client.post(f"{docs.path}/query", {"text": "bee"})
            assert refused.status == 503 and int(refused.headers["Retry-After"]) > 30
        assert len(server.calls) == 1


def test_a_stalled_model_is_probed_without_the_texts_of_a_large_document(docs, model):
    model.refuses, model.refusal = lambda text: asked.append(text) or True, lambda _: (503, {})
    asked = []
    text = prose(4000)
    docs.put("large", text)
    eventually(lambda: asked.count("test") >= 6)
    assert set(asked[asked.index("test") :]) == {"test"}
    model.refuses = lambda _: False
    docs.wait()
    assert docs.get("large")["text"] == text
    embedded = [one for one in model.take() if one != "test"]
    assert len(embedded) == len(set(embedded)) == docs.get("large")["chunks"]


def test_the_held_texts_of_a_replaced_document_are_not_sent(docs, model):
    model.held = True
    docs.put("large", prose(4000, mark="old "))
    eventually(lambda: model.calls)
    docs.put("large", "New.")
    time.sleep(4.1)  # the round is over when its first call returns
    model.held = False
    model.go.release(100)
    docs.wait()
    assert docs.texts() == {"large": "New."} and len(model.take()) < 20


def test_a_document_whose_chunks_exceed_the_memory_budget_is_refused(make_node, providers):
    docs = Library(make_node(providers() | {"tenancy.memory_budget_mb": 128}).start().client()).create()
    refused = docs.client.put(docs.url("many"), {"text": "".join(f"# {n}\n\nWax.\n\n" for n in range(90_000))})
    assert refused.status == 413 and "32 MiB; split it" in refused.json()["error"]
    assert docs.backlog()["chunks"] == 0
