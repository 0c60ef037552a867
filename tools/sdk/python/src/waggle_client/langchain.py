# mypy: allow-subclassing-any, disable-error-code="import-not-found"
"""A retriever for LangChain. Needs the extra `langchain`."""

from typing import Any

from .client import AsyncClient, Client
from .optional import missing_framework
from .passages import Passage, find_passages, find_passages_async
from .wire import without_none

try:
    from langchain_core.callbacks import AsyncCallbackManagerForRetrieverRun, CallbackManagerForRetrieverRun
    from langchain_core.documents import Document
    from langchain_core.retrievers import BaseRetriever
    from pydantic import ConfigDict, Field
except ImportError as cause:
    raise missing_framework("langchain-core", cause) from cause


def _document(passage: Passage) -> Document:
    # LangChain's chains and prompts cite a document by its `source`.
    source = passage.metadata.get("file_path") or passage.metadata.get("parent_id") or passage.id
    metadata = {"source": source, **passage.metadata, "relevance_score": passage.score}
    return Document(id=passage.id, page_content=passage.text, metadata=metadata)


class WaggleRetriever(BaseRetriever):
    """Calls `query` with the question as its text. Arguments of `invoke`, such as `k` or `filter`, replace these."""

    # LangChain ignores an unknown argument, so a misspelt filter would return everyone's documents.
    model_config = ConfigDict(extra="forbid")

    client: Client
    #: Serves `ainvoke`, which otherwise calls `client` in a thread.
    async_client: AsyncClient | None = None
    collection: str
    k: int = 4
    filter: dict[str, Any] | None = None
    threshold: float | None = None
    rerank: bool | dict[str, Any] | None = None
    #: The text of each result includes so many chunks before and after the hit.
    window: int | None = None
    #: Other options of `query`, such as `mode` or `diversity`.
    options: dict[str, Any] = Field(default_factory=dict)

    def _query_options(self, query: str, arguments: dict[str, Any]) -> dict[str, Any]:
        own = {"filter": self.filter, "threshold": self.threshold, "rerank": self.rerank, "window": self.window}
        given = {"limit" if name == "k" else name: value for name, value in arguments.items()}
        given.pop("verbose", None)  # It is for LangChain's callbacks.
        return {**self.options, **without_none(own), "limit": self.k, **without_none(given), "text": query}

    def _get_relevant_documents(
        self, query: str, *, run_manager: CallbackManagerForRetrieverRun, **arguments: Any
    ) -> list[Document]:
        options = self._query_options(query, arguments)
        return list(map(_document, find_passages(self.client, self.collection, options)))

    async def _aget_relevant_documents(
        self, query: str, *, run_manager: AsyncCallbackManagerForRetrieverRun, **arguments: Any
    ) -> list[Document]:
        options = self._query_options(query, arguments)
        return list(map(_document, await find_passages_async(self.client, self.async_client, self.collection, options)))
