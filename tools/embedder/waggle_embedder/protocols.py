"""Decodes and checks the requests of the three protocols: OpenAI's embeddings, and Cohere's and TEI's rerank."""

from dataclasses import dataclass
from typing import Any

import orjson

from .errors import RequestError, invalid

INPUTS_MAX = 2048
QUERY_BYTES_MAX = 64 * 1024
SHOWN_CHARACTERS_MAX = 100


@dataclass(frozen=True)
class EmbeddingRequest:
    texts: list[str]
    base64: bool
    input_type: str | None
    truncate: bool


@dataclass(frozen=True)
class RerankRequest:
    query: str
    documents: list[str]
    return_documents: bool
    top_n: int | None = None
    raw_scores: bool = False
    truncate: bool = True
    document_tokens_max: int | None = None


def shown(text: str) -> str:
    """A client's text, as it may appear in an error and in the log."""
    return repr(text[:SHOWN_CHARACTERS_MAX])


class _Body:
    """A JSON object with known members. A member that is null counts as absent."""

    def __init__(self, body: bytes, *known: str) -> None:
        try:
            members = orjson.loads(body)
        except orjson.JSONDecodeError as error:
            raise invalid(f"The body is not JSON in UTF-8: {error}") from error
        if not isinstance(members, dict):
            raise invalid("The body must be a JSON object")
        self.members: dict[str, Any] = {name: value for name, value in members.items() if value is not None}
        for name in self.members:
            if name not in known:
                raise invalid(f"Unknown field {shown(name)}; the fields are {', '.join(known)}")

    def text(self, name: str, default: str | None = None) -> str:
        value = self.members.get(name, default)
        if not isinstance(value, str):
            raise invalid(f"'{name}' must be a string", name)
        return value

    def flag(self, name: str, default: bool) -> bool:
        value = self.members.get(name, default)
        if not isinstance(value, bool):
            raise invalid(f"'{name}' must be true or false", name)
        return value

    def count(self, name: str) -> int | None:
        value = self.members.get(name)
        if value is not None and (type(value) is not int or value < 1):
            raise invalid(f"'{name}' must be a positive integer", name)
        return value

    def array(self, name: str) -> list[Any]:
        values = self.members.get(name)
        if not isinstance(values, list):
            raise invalid(f"'{name}' must be an array of strings", name)
        if len(values) > INPUTS_MAX:
            raise invalid(f"'{name}' has {len(values)} elements; send at most {INPUTS_MAX} per request", name)
        return values

    def query(self) -> str:
        query = self.text("query")
        if len(query.encode()) > QUERY_BYTES_MAX:
            raise invalid(f"'query' is longer than {QUERY_BYTES_MAX} bytes", "query")
        return query

    def expect_model(self, served: str) -> None:
        """The owner's part of the name may be left out."""
        wanted = self.text("model", served)
        if wanted not in (served, served.rpartition("/")[2]):
            message = f"Model {shown(wanted)} is not served here; this route serves '{served}'"
            raise RequestError(404, "model_not_found", message, "model")


def _strings(name: str, values: list[Any], advice: str = "") -> list[str]:
    for position, value in enumerate(values):
        if not isinstance(value, str):
            raise invalid(f"'{name}[{position}]' must be a string{advice}", name)
    return values


def openai_embedding_request(data: bytes, model: str, dimension: int) -> EmbeddingRequest:
    body = _Body(data, "input", "model", "encoding_format", "dimensions", "user", "input_type", "truncate")
    body.expect_model(model)
    if body.count("dimensions") not in (None, dimension):
        raise invalid(f"'dimensions' must be {dimension}; the vectors of '{model}' are not shortened", "dimensions")
    encoding = body.text("encoding_format", "float")
    if encoding not in ("float", "base64"):
        raise invalid("'encoding_format' must be 'float' or 'base64'", "encoding_format")
    input_type = body.members.get("input_type")
    if input_type not in (None, "query", "document"):
        raise invalid("'input_type' must be 'query' or 'document'", "input_type")
    truncate = body.flag("truncate", True)
    given = body.members.get("input")
    if not isinstance(given, str | list) or given == []:
        raise invalid("'input' must be a string or a non-empty array of strings", "input")
    texts = [given] if isinstance(given, str) else body.array("input")
    advice = "; token ids are not accepted, because they depend on the client's tokenizer"
    return EmbeddingRequest(_strings("input", texts, advice), encoding == "base64", input_type, truncate)


def cohere_rerank_request(data: bytes, model: str) -> RerankRequest:
    """Of either version. `priority` orders the requests of one of Cohere's customers, and is ignored."""
    body = _Body(data, "query", "documents", "model", "top_n", "return_documents", "max_tokens_per_doc", "priority")
    body.expect_model(model)
    documents = [each.get("text") if isinstance(each, dict) else each for each in body.array("documents")]
    texts = _strings("documents", documents, ", or an object with the string 'text'")
    return RerankRequest(
        body.query(),
        texts,
        body.flag("return_documents", False),
        top_n=body.count("top_n"),
        document_tokens_max=body.count("max_tokens_per_doc"),
    )


def tei_rerank_request(data: bytes) -> RerankRequest:
    body = _Body(data, "query", "texts", "raw_scores", "return_text", "truncate", "truncation_direction")
    if body.text("truncation_direction", "right").lower() != "right":
        raise invalid("'truncation_direction' must be 'right'", "truncation_direction")
    return RerankRequest(
        body.query(),
        _strings("texts", body.array("texts")),
        body.flag("return_text", False),
        raw_scores=body.flag("raw_scores", False),
        truncate=body.flag("truncate", True),
    )
