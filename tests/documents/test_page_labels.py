"""A chunk cites its page as it is printed."""

import pytest

from document_library import Library
from extractor_service import ExtractorService
from model_server import providers_setting
from tiny_pdf import lines, pdf

BOOK = "About bees.\fAbout wax.\fAbout honey."


def pages(docs):
    docs.wait()
    hits = docs.client.ok("POST", f"{docs.path}/query", {"text": "about", "mode": "keyword"})["results"]
    return sorted((hit["payload"]["page"], hit["payload"].get("page_label")) for hit in hits)


def test_labels_follow_puts_patches_and_a_new_model(docs):
    docs.put("book", BOOK, page_labels=["xii", ""])
    assert pages(docs) == [(1, "xii"), (2, "2"), (3, "3")]
    docs.put("book", BOOK + " And mead.", page_labels=["417", "418", "419"])
    labelled = [(1, "417"), (2, "418"), (3, "419")]
    assert pages(docs) == labelled
    assert docs.client.ok("PATCH", docs.url("book"), {"metadata": {"team": "a"}})["metadata"] == {"team": "a"}
    assert docs.client.request("PATCH", docs.url("book"), {"metadata": {"page_label": "1"}}).status == 400
    docs.reembed("none")
    assert pages(docs) == labelled


def test_metadata_may_have_the_name_in_a_document_without_labels(docs):
    docs.put("book", BOOK, metadata={"page_label": "mine"})
    assert pages(docs) == [(1, "mine"), (2, "mine"), (3, "mine")]
    assert docs.get("book")["metadata"] == {"page_label": "mine"}
    for labels in (["i"], [1], ["x" * 65], "i"):
        refused = docs.client.put(docs.url("book"), {"text": BOOK, "page_labels": labels})
        assert refused.status == 400 and "page_label" in refused.json()["error"]


def test_labels_that_change_during_a_change_of_the_model_are_kept(node, model):
    docs = Library(node.client()).create(embedding_provider="none")
    docs.put("book", BOOK, page_labels=["i", "ii", "iii"])
    model.stop()
    headers = {"X-Request-Timeout-Ms": "1000"}
    begun = docs.client.request("POST", f"{docs.path}/reembed", {"embedding_provider": "small"}, headers).json()
    assert (begun["state"], begun["chunks_to_embed"]) == ("running", 3)
    docs.put("book", BOOK, page_labels=["7", "8", "9"])
    model.resume()
    docs.reembed("small")
    assert pages(docs) == [(1, "7"), (2, "8"), (3, "9")]


def test_labels_for_a_text_without_pages_are_refused(docs):
    refused = docs.client.put(docs.url("note"), {"text": "About bees.", "page_labels": ["xii"]})
    assert (refused.status, refused.json()["details"]["field"]) == (400, "page_labels")


@pytest.mark.full
def test_an_uploaded_pdf_has_its_printed_pages(make_node, tmp_path):
    texts = [lines(700, text) for text in BOOK.split("\f")]
    with ExtractorService(tmp_path) as extractor:
        node = make_node(providers_setting(tmp_path, extractor.provider())).start()
        docs = Library(node.client()).create(embedding_provider="none")
        docs.client.ok("PUT", f"{docs.path}/files/a.pdf", pdf(*texts, labels="0<</S/r/St 12>>1<</S/D/St 417>>"))
        assert pages(docs) == [(1, "xii"), (2, "417"), (3, "418")]
        docs.client.ok("PUT", f"{docs.path}/files/a.pdf", pdf(*texts, labels="0<</S/D>>"))
        assert pages(docs) == [(1, None), (2, None), (3, None)]
