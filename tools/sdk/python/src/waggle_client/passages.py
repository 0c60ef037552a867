"""What the retrievers share: a query whose hits become texts with the metadata to cite them."""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from .client import AsyncClient, Client
from .models import Hit, Payload
from .wire import without_none

# The text, and the members that are for the node's own use.
_NOT_METADATA = {"content", "chunk_hash", "document_chunks", "document_hash", "overlap_bytes", "staged"}
# Two chunks can end and begin with so many equal characters by chance.
_CHANCE_OVERLAP_MAX = 16


@dataclass
class Passage:
    """`text` has the hit's neighbours too, while `metadata` is the hit's own."""

    id: str
    text: str
    score: float
    metadata: dict[str, Any]


def _content(chunk: Payload) -> str:
    content = chunk.get("content")
    return content if isinstance(content, str) else ""


def _continuation(previous: Payload, chunk: Payload) -> str:
    """What a chunk adds to the text of the one before it."""
    before, text = _content(previous), _content(chunk)
    index = previous.get("chunk_index")
    if not isinstance(index, int) or chunk.get("chunk_index") != index + 1:  # The filter has left out a chunk.
        return f"\n\n{text}"
    if "offset" in chunk:  # A document's chunks do not overlap; those of a written text do.
        return text
    lengths = range(min(len(before), len(text)), _CHANCE_OVERLAP_MAX, -1)
    return text[next((length for length in lengths if before.endswith(text[:length])), 0) :]


def _passage(hit: Hit) -> Passage:
    chunks = [*(each.payload for each in hit.before), hit.payload, *(each.payload for each in hit.after)]
    text = _content(chunks[0]) + "".join(_continuation(*pair) for pair in pairwise(chunks))
    metadata = {name: value for name, value in hit.payload.items() if name not in _NOT_METADATA}
    if hit.scores:
        metadata["stage_scores"] = without_none(vars(hit.scores))
    return Passage(hit.id, text, hit.score, metadata)


def find_passages(client: Client, collection: str, options: Mapping[str, Any]) -> list[Passage]:
    return [_passage(hit) for hit in client.query(collection, **options).hits]


async def find_passages_async(
    client: Client, async_client: AsyncClient | None, collection: str, options: Mapping[str, Any]
) -> list[Passage]:
    if async_client is None:
        return await asyncio.to_thread(find_passages, client, collection, options)
    return [_passage(hit) for hit in (await async_client.query(collection, **options)).hits]
