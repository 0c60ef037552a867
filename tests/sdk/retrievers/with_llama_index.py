"""The retriever for LlamaIndex, which has no standard tests. test_retrievers.py runs these where it is installed."""

import os

from llama_index.core.llms import MockLLM
from llama_index.core.query_engine import RetrieverQueryEngine
from llama_index.core.response_synthesizers import get_response_synthesizer

from handbook import MANUAL, SECTIONS
from waggle_client import AsyncClient, Client
from waggle_client.llama_index import WaggleRetriever

URL = os.environ["WAGGLE_URL"]
CLIENT = Client(URL)


def test_a_node_can_be_cited():
    best, _ = WaggleRetriever(CLIENT, "handbook", similarity_top_k=2, rerank=True).retrieve("wax")
    assert (best.text.strip(), best.score, best.node.ref_doc_id) == (SECTIONS[1].strip(), 7, "manual")
    assert CLIENT.get("handbook", best.node_id).payload["content"] == best.text
    assert [best.metadata[name] for name in ("file_path", "page", "heading")] == ["bees/manual.pdf", 1, "Combs"]


def test_the_options_reach_the_node():
    def texts(question, **arguments):
        return [each.text for each in WaggleRetriever(CLIENT, "handbook", **arguments).retrieve(question)]

    assert texts("wax", filter={"must": [{"key": "readers", "match": {"value": "bob"}}]}) == ["We sell wax."]
    assert texts("wax", rerank=True, threshold=8) == []
    assert texts("drones", window=2, options={"mode": "keyword"}) == [MANUAL]


def test_a_query_engine_prompts_with_the_context_and_without_the_readers():
    retriever = WaggleRetriever(CLIENT, "handbook", options={"mode": "keyword"})
    # The mock answers with its prompt.
    answer = RetrieverQueryEngine(retriever, get_response_synthesizer(llm=MockLLM())).query("drones")
    assert all(part in str(answer) for part in ("Drones leave the hive.", "manual.pdf > Autumn", "page: 2"))
    assert "readers" not in str(answer) and answer.source_nodes[0].metadata["readers"] == ["ada"]


async def test_an_async_client_serves_aretrieve():
    retriever = WaggleRetriever(CLIENT, "handbook")
    expected = [each.node_id for each in retriever.retrieve("wax")]
    assert len(expected) == 4 and [each.node_id for each in await retriever.aretrieve("wax")] == expected
    with Client(URL) as closed:
        pass
    async with AsyncClient(URL) as client:
        found = await WaggleRetriever(closed, "handbook", async_client=client).aretrieve("wax")
        assert [each.node_id for each in found] == expected
