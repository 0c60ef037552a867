"""Each operation once, for both clients: a generator that yields calls and is sent their responses."""

from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any, TypeAlias, TypeVar, Unpack, cast
from urllib.parse import quote, urlencode

from numpy.typing import NDArray

from .errors import ConflictError, ProtocolError, WaggleError, batch_error
from .models import (
    BatchResult,
    Changes,
    Chunking,
    Collection,
    CollectionConfig,
    Filter,
    HybridQuery,
    Id,
    ItemFailure,
    Page,
    Payload,
    Point,
    Query,
    QueryOptions,
    Quota,
    SearchOptions,
    SearchResult,
    StoredPoint,
    Text,
    Usage,
    Vector,
)
from .text_budget import TextBudget, work_of_text
from .wire import Call, Response, collection_path, encode, read_hit, read_point, request_id_or_new, without_none

T = TypeVar("T")
Plan: TypeAlias = Generator[Call, Response, T]
#: Encoded items by their index.
Batch: TypeAlias = dict[int, bytes]
_Send: TypeAlias = Callable[[Batch, str], Plan[Response]]

BATCH_SIZE = 500
_BATCH_BYTES_MAX = 8 << 20
_BATCH_QUERIES_MAX = 100


def _write(method: str, target: str, body: object, request_id: str | None) -> Call:
    return Call(method, target, None if body is None else encode(body), request_id_or_new(request_id))


def with_params(path: str, params: Mapping[str, object]) -> str:
    texts = {name: v if isinstance(v, str) else encode(v) for name, v in without_none(params).items()}
    return f"{path}{'&' if '?' in path else '?'}{urlencode(texts, quote_via=quote)}" if texts else path


def create_collection(
    name: str, *, request_id: str | None = None, **config: Unpack[CollectionConfig]
) -> Plan[Collection]:
    """Raises ConflictError if the name is taken."""
    response = yield _write("POST", "/collections", {"name": name, **config}, request_id)
    return cast(Collection, response.json())


def get_collection(name: str) -> Plan[Collection]:
    response = yield Call("GET", collection_path(name))
    return cast(Collection, response.json())


def list_collections() -> Plan[list[Collection]]:
    found: list[Collection] = []
    while True:
        page = (yield Call("GET", f"/collections?offset={len(found)}")).json()
        found += page["collections"]
        if not page["collections"] or len(found) >= page["total"]:
            return found


def delete_collection(name: str, *, request_id: str | None = None) -> Plan[None]:
    yield _write("DELETE", collection_path(name), None, request_id)


def _batches(items: Iterable[object], size: int, bytes_max: int, result: BatchResult) -> Iterator[Batch]:
    """An item that JSON cannot hold fails alone, as it would on the node."""
    batch: Batch = {}
    length = 0
    for index, item in enumerate(items):
        result.ids.append(None)
        try:
            if isinstance(item, ValueError):
                raise item
            encoded = encode(item)
        except (ValueError, TypeError) as cause:
            result.failures.append(ItemFailure(index, "VALIDATION_ERROR", str(cause)))
            continue
        if batch and length + len(encoded) > bytes_max:
            yield batch
            batch, length = {}, 0
        batch[index] = encoded
        length += len(encoded)
        if len(batch) == size:
            yield batch
            batch, length = {}, 0
    if batch:
        yield batch


def item_rows(response: Response, count: int, member: str = "results") -> list[dict[str, Any]]:
    body = response.json()
    rows = body.get(member) if isinstance(body, dict) else None
    if not isinstance(rows, list) or len(rows) != count:
        raise ProtocolError(f"The response does not report on each of the {count} items", status=response.status)
    return rows


def write_batches(
    path: str,
    member: str,
    collection: str,
    items: Iterable[object],
    batch_size: int,
    request_id: str | None,
    result: BatchResult | None = None,
) -> Plan[BatchResult]:
    """Fills `result`, or a new one. An item that is a ValueError is not sent, and fails with that message."""

    def send(batch: Batch, batch_id: str) -> Plan[Response]:
        body = b'{"collection":%b,"%b":[%b]}' % (encode(collection), member.encode(), b",".join(batch.values()))
        return (yield Call("POST", path, body, batch_id, reports_items=True))

    def read(batch: Batch, response: Response) -> list[dict[str, Any]]:
        return item_rows(response, len(batch))

    return send_batches(send, read, member, items, batch_size, request_id, result, is_text=lambda _: member == "texts")


def _send_part(
    send: _Send, rest: Batch, is_text: Callable[[int], bool], budget: TextBudget, request_id: str
) -> Plan[tuple[Batch, Response]]:
    """Sends the first items, as many as the budget allows."""
    works = [work_of_text(encoded) if is_text(index) else 0 for index, encoded in rest.items()]
    conflicts: list[ConflictError] = []
    for count, level in budget.cuts(works).items():
        part = dict(islice(rest.items(), count))
        try:
            response = yield from send(part, request_id)
        except ConflictError as conflict:
            conflicts.append(conflict)
        else:
            budget.record(level, sum(works[:count]), response.deadline_share)
            return part, response
    raise conflicts[0]


def _account(part: Batch, rows: list[dict[str, Any]], deletes: bool, result: BatchResult) -> None:
    for index, row in zip(part, rows, strict=True):
        code = row.get("error_type", "").upper() or None
        if row["status"] == "ok":
            result.ids[index] = row.get("id", row.get("client_id"))
        elif code == "VECTOR_NOT_FOUND" and deletes:
            result.missing.append(row["id"])
        else:
            result.failures.append(ItemFailure(index, code, row["error"]))


def send_batches(
    send: _Send,
    read: Callable[[Batch, Response], list[dict[str, Any]]],
    member: str,
    items: Iterable[object],
    batch_size: int,
    request_id: str | None,
    result: BatchResult | None = None,
    *,
    is_text: Callable[[int], bool] = lambda _: False,
    bytes_max: int = _BATCH_BYTES_MAX,
) -> Plan[BatchResult]:
    """`read` gives a row for each item. `is_text` says of an index whether the request embeds that item."""
    if batch_size < 1:
        raise ValueError("batch_size must be at least 1")
    if isinstance(items, str | bytes) or hasattr(items, "columns"):
        raise ValueError(f"{member} must be an iterable of dicts; for a DataFrame, use upsert_table")
    request_id = request_id_or_new(request_id)
    result = result or BatchResult()
    budget, sent = TextBudget(), 0
    try:
        for rest in _batches(items, batch_size, bytes_max, result):
            while rest:
                part, response = yield from _send_part(send, rest, is_text, budget, f"{request_id}.{sent}")
                _account(part, read(part, response), member == "ids", result)
                rest, sent = dict(islice(rest.items(), len(part), None)), sent + 1
        if result.failures:
            result.failures.sort(key=lambda failure: failure.index)
            raise batch_error(result.failures, len(result.ids))
    except WaggleError as error:
        error.partial, error.request_id = result, request_id
        error.outcome_unknown |= isinstance(error, ProtocolError) and (error.status or 0) < 300
        raise
    return result


def upsert_points(
    collection: str,
    points: Iterable[Point],
    *,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
    **chunking: Unpack[Chunking],
) -> Plan[BatchResult]:
    """Writes any number of vectors and texts, and creates a missing collection. A refused batch ends the call."""
    if isinstance(points, str | bytes) or hasattr(points, "columns"):
        raise ValueError("points must be an iterable of Point; for a DataFrame, use upsert_table")
    path = f"{collection_path(collection)}/points"
    opening = encode({**without_none(chunking), "points": []}).removesuffix(b"]}")
    given: list[str] = []
    texts: set[int] = set()

    def noted(point: Any) -> Any:
        members = point if isinstance(point, Mapping) else getattr(point, "__dict__", {})
        if members.get("text") is not None and members.get("vector") is None:
            texts.add(len(given))
        given.append(str(members.get("id")))
        return point

    def send(batch: Batch, batch_id: str) -> Plan[Response]:
        return (yield Call("POST", path, opening + b",".join(batch.values()) + b"]}", batch_id))

    def read(batch: Batch, response: Response) -> list[dict[str, Any]]:
        body = response.json()
        acknowledged = isinstance(body, dict) and body.get("status") == "acknowledged"
        # The node does not repeat the ids of vectors that all have one.
        ids = body.get("ids", [given[index] for index in batch]) if acknowledged else []
        if len(ids) != len(batch):
            raise ProtocolError(f"The response does not acknowledge the {len(batch)} points", status=response.status)
        return [{"status": "ok", "id": id} for id in ids]

    return send_batches(send, read, "points", map(noted, points), batch_size, request_id, is_text=texts.__contains__)


def query(collection: str, **options: Unpack[QueryOptions]) -> Plan[SearchResult]:
    """Searches by words, by meaning or by both."""
    response = yield Call("POST", f"{collection_path(collection)}/query", encode(without_none(options)))
    return SearchResult([read_hit(row) for row in response.json()["results"]], response.staleness_ms)


def upsert(
    collection: str, points: Iterable[Point], *, batch_size: int = BATCH_SIZE, request_id: str | None = None
) -> Plan[BatchResult]:
    """Writes any number of points, and creates a missing collection. Raises BatchError at the end if some failed."""
    return write_batches("/insert_vectors", "vectors", collection, points, batch_size, request_id)


def upsert_arrays(
    collection: str,
    ids: Sequence[Id] | NDArray[Any],
    vectors: NDArray[Any],
    payloads: Sequence[Payload | None] | None = None,
    *,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
) -> Plan[BatchResult]:
    """Like `upsert`, with one point for each row of `vectors`."""
    if vectors.ndim != 2 or len(ids) != len(vectors) or (payloads is not None and len(payloads) != len(ids)):
        raise ValueError("vectors must be a matrix with one row for each id and payload")
    points = (Point(ids[n], vectors[n], None if payloads is None else payloads[n]) for n in range(len(ids)))
    return upsert(collection, points, batch_size=batch_size, request_id=request_id)


def upsert_texts(
    collection: str, texts: Iterable[Text], *, batch_size: int = BATCH_SIZE, request_id: str | None = None
) -> Plan[BatchResult]:
    """Like `upsert`, for texts. A text's id stands for all its chunks."""
    return write_batches("/insert_texts", "texts", collection, texts, batch_size, request_id)


def delete(
    collection: str, ids: Iterable[Id], *, batch_size: int = BATCH_SIZE, request_id: str | None = None
) -> Plan[BatchResult]:
    """Deletes points and texts. Ids that do not exist are no error, and are listed in `missing`."""
    if isinstance(ids, str | bytes):
        raise ValueError("ids must be a list of ids, not one id")
    return write_batches("/batch_delete", "ids", collection, ids, batch_size, request_id)


def delete_by_filter(collection: str, filter: Filter, *, request_id: str | None = None) -> Plan[int]:
    """Returns the number of deleted points."""
    path = f"{collection_path(collection)}/vectors/delete_by_filter"
    response = yield _write("POST", path, {"filter": filter, "with_results": False}, request_id)
    return int(response.json()["deleted"])


def get(collection: str, id: Id) -> Plan[StoredPoint]:
    """Reads a point or a whole text. Raises NotFoundError if there is none."""
    response = yield Call("POST", "/vector", encode({"collection": collection, "id": id}))
    return read_point(response.json(), response.staleness_ms)


def update(collection: str, id: Id, *, request_id: str | None = None, **changes: Unpack[Changes]) -> Plan[StoredPoint]:
    """Replaces the given parts of a point. Raises ConflictError if `if_version` does not match."""
    response = yield _write("POST", "/update", {"collection": collection, "id": id, **changes}, request_id)
    return read_point(response.json(), None)


def page(
    collection: str,
    *,
    cursor: str | None = None,
    limit: int = 100,
    filter: Filter | None = None,
    include_vectors: bool = False,
) -> Plan[Page]:
    """Reads one page of points, in the byte order of their ids."""
    # An empty cursor lets the node end a large first page early instead of refusing it.
    params = {"cursor": cursor or "", "limit": limit, "filter": filter, "include_vectors": include_vectors}
    response = yield Call("GET", with_params(f"{collection_path(collection)}/vectors", params))
    body, staleness_ms = response.json(), response.staleness_ms
    return Page([read_point(row, staleness_ms) for row in body["vectors"]], body.get("next_cursor"), staleness_ms)


def _query(members: Mapping[str, Any]) -> dict[str, Any]:
    return {"compact": True, "include_vectors": False, **without_none(members)}


def _search(collection: str, route: str, members: Mapping[str, Any]) -> Plan[SearchResult]:
    response = yield Call("POST", f"{collection_path(collection)}/{route}", encode(_query(members)))
    return SearchResult([read_hit(row) for row in response.json()["results"]], response.staleness_ms)


def search(
    collection: str, vector: Vector, *, using: str | None = None, **options: Unpack[SearchOptions]
) -> Plan[SearchResult]:
    """Finds the nearest points by the default vector, or by the named vector `using`."""
    return _search(collection, "search", {"vector": vector, "using": using, **options})


def search_text(collection: str, query: str, **options: Unpack[SearchOptions]) -> Plan[SearchResult]:
    """Searches by BM25, or by the query's embedding if the collection has an embedding endpoint."""
    return _search(collection, "search/text", {"query": query, **options})


def search_hybrid(collection: str, **query: Unpack[HybridQuery]) -> Plan[SearchResult]:
    """Fuses a dense search with a text or sparse search."""
    return _search(collection, "hybrid_search", query)


def search_batch(collection: str, queries: Sequence[Query]) -> Plan[list[SearchResult]]:
    """Runs any number of queries. Raises BatchError at the end if some failed."""
    results: list[SearchResult | None] = []
    failures: list[ItemFailure] = []
    for start in range(0, len(queries), _BATCH_QUERIES_MAX):
        batch = [_query(query) for query in queries[start : start + _BATCH_QUERIES_MAX]]
        body = encode({"collection": collection, "queries": batch})
        response = yield Call("POST", "/batch_search", body, reports_items=True)
        for row in item_rows(response, len(batch)):
            if row["status"] == "ok":
                results.append(SearchResult([read_hit(hit) for hit in row["results"]], response.staleness_ms))
            else:
                failures.append(ItemFailure(len(results), None, row["error"]))
                results.append(None)
    if failures:
        error = batch_error(failures, len(results))
        error.results = results
        raise error
    return cast(list[SearchResult], results)


def usage() -> Plan[Usage]:
    """The tenant's metered usage."""
    response = yield Call("GET", "/hub/usage/statistics")
    return cast(Usage, response.json()["stats"])


def quota() -> Plan[Quota]:
    """The tenant's limits, and how much of each is used."""
    response = yield Call("GET", "/hub/usage/quota")
    return cast(Quota, response.json()["quota"])


def request(
    method: str,
    path: str,
    body: object = None,
    *,
    params: Mapping[str, object] | None = None,
    headers: Mapping[str, str] | None = None,
    idempotent: bool = False,
    request_id: str | None = None,
) -> Plan[Response]:
    """Calls any route. `body` is bytes or a JSON value. Encode names and ids in `path` with `path_segment`.

    Not every route honours request ids, so only GET, HEAD and `idempotent` calls are retried after an unknown outcome.
    """
    if not path.startswith("/") or "#" in path or {".", ".."} & set(path.partition("?")[0].split("/")):
        raise ValueError("path must start with '/', and its names and ids must be encoded with path_segment")
    reads = method.upper() in ("GET", "HEAD")
    content = body if body is None or isinstance(body, bytes) else encode(body)
    request_id = None if reads else request_id_or_new(request_id)
    target = with_params(path, params or {})
    return (yield Call(method.upper(), target, content, request_id, reads or idempotent, headers or {}))
