# mypy: allow-subclassing-any, disable-error-code="import-not-found"
"""A retriever for LlamaIndex. Needs the extra `llama-index`."""

from .client import AsyncClient, Client
from .models import Filter, QueryOptions, Rerank
from .optional import missing_framework
from .passages import Passage, find_passages, find_passages_async
from .wire import without_none

try:
    from llama_index.core.callbacks import CallbackManager
    from llama_index.core.retrievers import BaseRetriever
    from llama_index.core.schema import NodeRelationship, NodeWithScore, QueryBundle, RelatedNodeInfo, TextNode
except ImportError as cause:
    raise missing_framework("llama-index-core", cause) from cause


def _node(passage: Passage) -> NodeWithScore:
    metadata = passage.metadata
    # LlamaIndex puts all other metadata into the prompt, where a list of readers has no place.
    shown = {"file_path", "page", "chunk_context" if "chunk_context" in metadata else "heading"}
    hidden = [name for name in metadata if name not in shown]
    node = TextNode(
        id_=passage.id,
        text=passage.text,
        metadata=metadata,
        excluded_llm_metadata_keys=hidden,
        excluded_embed_metadata_keys=hidden,
        relationships={NodeRelationship.SOURCE: RelatedNodeInfo(node_id=str(metadata.get("parent_id", passage.id)))},
    )
    return NodeWithScore(node=node, score=passage.score)


class WaggleRetriever(BaseRetriever):
    """Calls `query` with the question as its text.

    The text of each node includes `window` chunks before and after the hit. `options` are other options of `query`,
    such as `mode` or `diversity`. Without `async_client`, `aretrieve` calls `client` in a thread.
    """

    def __init__(
        self,
        client: Client,
        collection: str,
        *,
        async_client: AsyncClient | None = None,
        similarity_top_k: int = 4,
        filter: Filter | None = None,
        threshold: float | None = None,
        rerank: bool | Rerank | None = None,
        window: int | None = None,
        options: QueryOptions | None = None,
        callback_manager: CallbackManager | None = None,
    ) -> None:
        super().__init__(callback_manager=callback_manager)
        self._client, self._async_client, self._collection = client, async_client, collection
        own = {"filter": filter, "threshold": threshold, "rerank": rerank, "window": window}
        self._options = {**(options or {}), **without_none(own), "limit": similarity_top_k}

    def _retrieve(self, query_bundle: QueryBundle) -> list[NodeWithScore]:
        options = {**self._options, "text": query_bundle.query_str}
        return list(map(_node, find_passages(self._client, self._collection, options)))

    async def _aretrieve(self, query_bundle: QueryBundle) -> list[NodeWithScore]:
        options = {**self._options, "text": query_bundle.query_str}
        return list(map(_node, await find_passages_async(self._client, self._async_client, self._collection, options)))
