"""LangChain's standard tests of a retriever, and ours. test_retrievers.py runs them where LangChain is installed."""

import os

import pytest
from langchain_tests.integration_tests import RetrieversIntegrationTests
from pydantic import ValidationError

from handbook import MANUAL, SECTIONS
from waggle_client import AsyncClient, Client, InvalidRequestError, Point
from waggle_client.langchain import WaggleRetriever

URL = os.environ["WAGGLE_URL"]
CLIENT = Client(URL)
KEYWORD = {"options": {"mode": "keyword"}}


def readable_by(reader):
    return {"must": [{"key": "readers", "match": {"value": reader}}]}


def handbook(**arguments):
    return WaggleRetriever(client=CLIENT, collection="handbook", **arguments)


class TestStandard(RetrieversIntegrationTests):
    retriever_constructor = WaggleRetriever
    retriever_query_example = "wax"

    @property
    def retriever_constructor_params(self):
        return {"client": CLIENT, "collection": "handbook"}


def test_a_document_can_be_cited():
    best, *_ = handbook(rerank=True).invoke("wax", verbose=False)
    assert best.page_content.strip() == SECTIONS[1].strip()
    assert CLIENT.get("handbook", best.id).payload["content"] == best.page_content
    metadata = best.metadata
    assert (metadata["source"], metadata["page"], metadata["heading"]) == ("bees/manual.pdf", 1, "Combs")
    assert metadata["relevance_score"] == metadata["stage_scores"]["rerank"] == 7
    assert metadata["readers"] == ["ada"] and not {"content", "chunk_hash"} & metadata.keys()


def test_the_filter_and_the_threshold_hold_until_a_call_gives_others():
    retriever = handbook(filter=readable_by("bob"))
    for arguments in ({}, {"filter": None}):
        assert [each.metadata["source"] for each in retriever.invoke("wax", **arguments)] == ["shop"]
    assert {each.metadata["parent_id"] for each in retriever.invoke("wax", filter=readable_by("ada"))} == {"manual"}
    strict = handbook(rerank=True, threshold=2)
    assert (len(strict.invoke("wax")), strict.invoke("wax", threshold=8)) == (1, [])


def test_a_misspelt_option_is_refused():
    with pytest.raises(ValidationError):
        handbook(filters=readable_by("bob"))
    with pytest.raises(InvalidRequestError):
        handbook().invoke("wax", filters=readable_by("bob"))


def test_a_window_is_one_text_that_marks_a_gap():
    (found,) = handbook(window=2, **KEYWORD).invoke("drones")
    assert (found.page_content, found.metadata["page"], found.metadata["heading"]) == (MANUAL, 2, "Autumn")
    without_combs = {"must_not": [{"key": "heading", "match": {"value": "Combs"}}]}
    (found,) = handbook(window=2, filter=without_combs, **KEYWORD).invoke("scouts")
    assert found.page_content.replace("\f", "") == f"{SECTIONS[0]}\n\n{SECTIONS[2]}"


def test_a_window_over_a_written_text_has_no_overlap_twice():
    text = " ".join(f"word{n:03}" for n in range(60))
    CLIENT.create_collection("texts", embedding_provider="small")
    CLIENT.upsert_points("texts", [Point("long", text=text)], chunk_size=200, chunk_overlap=50)
    assert len(CLIENT.get("texts", "long").chunk_ids) > 2
    (found,) = WaggleRetriever(client=CLIENT, collection="texts", window=5, k=1, **KEYWORD).invoke("word030")
    assert found.page_content == text


async def test_an_async_client_serves_ainvoke():
    expected = handbook(window=1).invoke("wax", k=2)
    assert len(expected) == 2 and await handbook(window=1).ainvoke("wax", k=2) == expected
    with Client(URL) as closed:
        pass
    async with AsyncClient(URL) as client:
        retriever = WaggleRetriever(client=closed, async_client=client, collection="handbook", window=1)
        assert await retriever.ainvoke("wax", k=2) == expected
