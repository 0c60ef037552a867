"""Runs the models on a pool of threads, which the requests share batch by batch."""

import asyncio
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import TypeVar

import numpy as np

from .batching import batches_by_length
from .models import Floats, Input, Model, Reranker

Item = TypeVar("Item")
Result = TypeVar("Result")

INPUTS_PER_TOKENIZER_JOB = 64


class Workers:
    """Call it on the event loop. A cancelled call starts no further job."""

    def __init__(self, threads: int) -> None:
        self._threads = threads
        self._pool = ThreadPoolExecutor(threads, "model")

    def close(self) -> None:
        self._pool.shutdown(cancel_futures=True)

    async def infer(self, model: Model, inputs: Sequence[Input], unpooled_tokens: int = 0) -> tuple[Floats, int]:
        """A row for each input, in their order, and the number of tokens that the model read."""
        if not inputs:
            return np.empty((0, 1), np.float32), 0
        encodings = await self._map_slices(model.tokenize, inputs)
        lengths = [len(encoding) for encoding in encodings]
        batches = batches_by_length(lengths, model.accepts_padding)
        run = partial(model.run, unpooled_tokens=unpooled_tokens)
        rows = await self._map(run, [[encodings[position] for position in batch] for batch in batches])
        return np.concatenate(rows)[np.argsort(np.concatenate(batches))], sum(lengths)

    async def fits(self, model: Model, inputs: Sequence[Input]) -> list[bool]:
        return await self._map_slices(model.fits, inputs)

    async def shorten(self, model: Reranker, texts: Sequence[str], tokens_max: int) -> list[str]:
        return await self._map_slices(partial(model.shorten, tokens_max=tokens_max), texts)

    async def _map_slices(self, job: Callable[[Sequence[Item]], list[Result]], items: Sequence[Item]) -> list[Result]:
        size = INPUTS_PER_TOKENIZER_JOB
        parts = await self._map(job, [items[start : start + size] for start in range(0, len(items), size)])
        return [result for part in parts for result in part]

    async def _map(self, job: Callable[[Item], Result], items: Sequence[Item]) -> list[Result]:
        """Queues at most one job per thread at a time, so a search's query does not wait for a whole import."""
        loop = asyncio.get_running_loop()
        waiting = enumerate(items)
        results: dict[int, Result] = {}

        async def take_jobs() -> None:
            for position, item in waiting:
                results[position] = await loop.run_in_executor(self._pool, job, item)

        async with asyncio.TaskGroup() as group:
            for _ in range(min(self._threads, len(items))):
                group.create_task(take_jobs())
        return [results[position] for position in range(len(items))]
