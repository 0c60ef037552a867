"""The HTTP routes, with admission and the error responses."""

import asyncio
import base64
import hmac
import logging
import time
from collections.abc import Awaitable, Callable
from typing import Any

import numpy as np
import orjson
from aiohttp import web

from . import protocols
from .errors import RequestError
from .models import Embedder, Reranker
from .workers import Workers

BODY_BYTES_MAX = 16 * 1024 * 1024
BODY_SECONDS_MAX = 30
COHERE_PATHS = ("/v1/rerank", "/v2/rerank")

log = logging.getLogger(__name__)

Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]


def _json(value: Any, status: int = 200) -> web.Response:
    body = orjson.dumps(value, option=orjson.OPT_SERIALIZE_NUMPY)
    return web.Response(body=body, status=status, content_type="application/json")


def _refusal(path: str, error: RequestError) -> web.Response:
    """Each protocol's clients look for the message in another place."""
    if path == "/rerank":
        response = _json({"error": str(error), "error_type": error.code}, error.status)
    elif path in COHERE_PATHS:
        response = _json({"message": str(error), "code": error.code}, error.status)
    else:
        kind = "server_error" if error.status >= 500 else "invalid_request_error"
        details = {"message": str(error), "type": kind, "param": error.field, "code": error.code}
        response = _json({"error": details}, error.status)
    if error.status == 429:
        response.headers["Retry-After"] = "1"
    if error.status == 503:
        response.force_close()  # The retry may then reach another replica.
    return response


async def _body(request: web.Request) -> bytes:
    if request.headers.get("Content-Encoding", "identity") != "identity":
        raise RequestError(415, "unsupported_encoding", "Compressed bodies are not supported")
    try:
        async with asyncio.timeout(BODY_SECONDS_MAX):
            return bytes(await request.read())
    except TimeoutError as error:
        raise RequestError(408, "timeout", f"The body did not arrive within {BODY_SECONDS_MAX} s") from error
    except web.HTTPRequestEntityTooLarge as error:
        message = f"The body is larger than {BODY_BYTES_MAX} bytes; send fewer or shorter texts"
        raise RequestError(413, "body_too_large", message) from error


class Routes:
    def __init__(
        self, embedder: Embedder, reranker: Reranker | None, workers: Workers, requests_max: int, api_key: str | None
    ) -> None:
        self._embedder = embedder
        self._reranker = reranker
        self._workers = workers
        self._requests_max = requests_max
        self._authorization = f"Bearer {api_key}".encode() if api_key else None
        self._in_flight = 0
        self._draining = False

    async def drain(self, seconds_max: float) -> None:
        """Refuses new requests and waits for the others. aiohttp's own shutdown would stop reading their bodies."""
        self._draining = True
        deadline = time.monotonic() + seconds_max
        while self._in_flight and time.monotonic() < deadline:
            await asyncio.sleep(0.02)

    def application(self) -> web.Application:
        async def errors(request: web.Request, handler: Handler) -> web.StreamResponse:
            try:
                return await (handler(request) if request.path == "/health" else self._admit(request, handler))
            except RequestError as error:
                refused = error
            except (web.HTTPNotFound, web.HTTPMethodNotAllowed) as error:
                routes = "POST /v1/embeddings, POST /v1/rerank, POST /v2/rerank, POST /rerank and GET /health"
                refused = RequestError(error.status, "unknown_route", f"The routes are {routes}")
            except Exception:
                log.exception("a request failed")
                refused = RequestError(500, "internal_error", "The request failed; the embedder's log has the cause")
            log.warning("%s: %d: %s", protocols.shown(request.path), refused.status, refused)
            return _refusal(request.path, refused)

        application = web.Application(client_max_size=BODY_BYTES_MAX, middlewares=[web.middleware(errors)])
        application.router.add_get("/health", self._health)
        application.router.add_post("/v1/embeddings", self._embeddings)
        for path in COHERE_PATHS:
            application.router.add_post(path, self._cohere_rerank)
        application.router.add_post("/rerank", self._tei_rerank)
        return application

    async def _admit(self, request: web.Request, handler: Handler) -> web.StreamResponse:
        presented = request.headers.get("Authorization", "").encode(errors="replace")
        if self._authorization and not hmac.compare_digest(presented, self._authorization):
            raise RequestError(401, "invalid_api_key", "Send the embedder's API key as 'Authorization: Bearer KEY'")
        if self._draining:
            raise RequestError(503, "stopping", "The embedder is stopping; retry")
        if self._in_flight >= self._requests_max:
            raise RequestError(429, "overloaded", f"{self._in_flight} requests are in progress; retry")
        self._in_flight += 1
        try:
            return await handler(request)
        finally:
            self._in_flight -= 1

    async def _health(self, _: web.Request) -> web.Response:
        models = {"embedding": self._embedder.describe(), "rerank": self._reranker and self._reranker.describe()}
        return _json({"status": "ok", "requests_in_flight": self._in_flight, **models})

    async def _embeddings(self, request: web.Request) -> web.Response:
        model = self._embedder
        asked = protocols.openai_embedding_request(await _body(request), model.name, model.dimension)
        texts = [model.prepare(text, asked.input_type) for text in asked.texts]
        if not asked.truncate and not all(fits := await self._workers.fits(model, texts)):
            field = f"input[{fits.index(False)}]"
            message = f"'{field}' exceeds the model's {model.tokens_max} tokens; shorten it, or set 'truncate' to true"
            raise RequestError(400, "input_too_long", message, field)
        vectors, tokens = await self._workers.infer(model, texts, model.unpooled_tokens(asked.input_type))
        rows = [base64.b64encode(row.astype("<f4").tobytes()).decode() if asked.base64 else row for row in vectors]
        data = [{"object": "embedding", "index": index, "embedding": row} for index, row in enumerate(rows)]
        usage = {"prompt_tokens": tokens, "total_tokens": tokens}
        return _json({"object": "list", "data": data, "model": model.name, "usage": usage})

    async def _cohere_rerank(self, request: web.Request) -> web.Response:
        model = self._require_reranker()
        asked = protocols.cohere_rerank_request(await _body(request), model.name)
        ranking, tokens = await self._rank(model, asked)
        results: list[dict[str, Any]] = [{"index": index, "relevance_score": score} for index, score in ranking]
        if asked.return_documents:
            for result in results:
                result["document"] = {"text": asked.documents[result["index"]]}
        return _json({"results": results, "model": model.name, "usage": {"total_tokens": tokens}})

    async def _tei_rerank(self, request: web.Request) -> web.Response:
        model = self._require_reranker()
        asked = protocols.tei_rerank_request(await _body(request))
        ranking, _ = await self._rank(model, asked)
        results: list[dict[str, Any]] = [{"index": index, "score": score} for index, score in ranking]
        if asked.return_documents:
            for result in results:
                result["text"] = asked.documents[result["index"]]
        return _json(results)

    def _require_reranker(self) -> Reranker:
        if self._reranker is None:
            raise RequestError(404, "model_not_found", "The embedder was started with --no-reranker")
        return self._reranker

    async def _rank(self, model: Reranker, asked: protocols.RerankRequest) -> tuple[list[tuple[int, float]], int]:
        """Positions and scores, best first and ties in the request's order, and the number of tokens read."""
        documents = asked.documents
        if asked.document_tokens_max and asked.document_tokens_max < model.tokens_max:
            documents = await self._workers.shorten(model, documents, asked.document_tokens_max)
        pairs = [(asked.query.strip(), document.strip()) for document in documents]
        if not asked.truncate and not all(fits := await self._workers.fits(model, pairs)):
            message = f"The query and text {fits.index(False)} exceed {model.tokens_max} tokens; set 'truncate' to true"
            raise RequestError(413, "input_too_long", message)
        rows, tokens = await self._workers.infer(model, pairs)
        # In single precision, the sigmoid would round the best documents to the same score.
        logits = rows[:, 0].astype(np.float64)
        scores = logits if asked.raw_scores else np.exp(-np.logaddexp(0, -logits))
        order = np.argsort(-logits, kind="stable")[: min(asked.top_n or len(pairs), len(pairs))]
        return [(int(index), float(scores[index])) for index in order], tokens
