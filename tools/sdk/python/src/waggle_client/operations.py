"""Each operation once, for both clients: a generator that yields calls and is sent their responses."""

from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from typing import Any, TypeAlias, TypeVar, Unpack, cast
from urllib.parse import quote, urlencode

from numpy.typing import NDArray

from .errors import ProtocolError, WaggleError, batch_error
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
from .wire import Call, Response, collection_path, encode, read_hit, read_point, request_id_or_new, without_none

T = TypeVar("T")
Plan: TypeAlias = Generator[Call, Response, T]

BATCH_SIZE = 500
_BATCH_BYTES_MAX = 8 << 20
_BATCH_QUERIES_MAX = 100


def _write(method: str, target: str, body: object, request_id: str | None) -> Call:
    return Call(method, target, None if body is None else encode(body), request_id_or_new(request_id))


def _target(path: str, params: Mapping[str, object]) -> str:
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


def _batches(items: Iterable[object], size: int, result: BatchResult) -> Iterator[dict[int, bytes]]:
    """Yields encoded items by their index. One that JSON cannot hold fails alone, as it would on the node."""
    batch: dict[int, bytes] = {}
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
        if batch and length + len(encoded) > _BATCH_BYTES_MAX:
            yield batch
            batch, length = {}, 0
        batch[index] = encoded
        length += len(encoded)
        if len(batch) == size:
            yield batch
            batch, length = {}, 0
    if batch:
        yield batch


def _rows(response: Response, count: int) -> list[dict[str, Any]]:
    body = response.json()
    rows = body.get("results") if isinstance(body, dict) else None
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

    def send(batch: dict[int, bytes], batch_id: str) -> Plan[list[dict[str, Any]]]:
        body = b'{"collection":%b,"%b":[%b]}' % (encode(collection), member.encode(), b",".join(batch.values()))
        return _rows((yield Call("POST", path, body, batch_id)), len(batch))

    return _send_batches(send, member, items, batch_size, request_id, result)


def _send_batches(
    send: Callable[[dict[int, bytes], str], Plan[list[dict[str, Any]]]],
    member: str,
    items: Iterable[object],
    batch_size: int,
    request_id: str | None,
    result: BatchResult | None = None,
) -> Plan[BatchResult]:
    if batch_size < 1:
        raise ValueError("batch_size must be at least 1")
    if isinstance(items, str | bytes) or hasattr(items, "columns"):
        raise ValueError(f"{member} must be an iterable of dicts; for a DataFrame, use upsert_table")
    request_id = request_id_or_new(request_id)
    result = result or BatchResult()
    try:
        for number, batch in enumerate(_batches(items, batch_size, result)):
            rows = yield from send(batch, f"{request_id}.{number}")
            for index, row in zip(batch, rows, strict=True):
                code = row.get("error_type", "").upper() or None
                if row["status"] == "ok":
                    result.ids[index] = row.get("id", row.get("client_id"))
                elif code == "VECTOR_NOT_FOUND" and member == "ids":
                    result.missing.append(row["id"])
                else:
                    result.failures.append(ItemFailure(index, code, row["error"]))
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

    def noted(point: Any) -> Any:
        given.append(str(point.get("id") if isinstance(point, Mapping) else getattr(point, "id", None)))
        return point

    def send(batch: dict[int, bytes], batch_id: str) -> Plan[list[dict[str, Any]]]:
        response = yield Call("POST", path, opening + b",".join(batch.values()) + b"]}", batch_id)
        body = response.json()
        acknowledged = isinstance(body, dict) and body.get("status") == "acknowledged"
        # The node does not repeat the ids of vectors that all have one.
        ids = body.get("ids", [given[index] for index in batch]) if acknowledged else []
        if len(ids) != len(batch):
            raise ProtocolError(f"The response does not acknowledge the {len(batch)} points", status=response.status)
        return [{"status": "ok", "id": id} for id in ids]

    return _send_batches(send, "points", map(noted, points), batch_size, request_id)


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
    response = yield Call("GET", _target(f"{collection_path(collection)}/vectors", params))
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
        response = yield Call("POST", "/batch_search", encode({"collection": collection, "queries": batch}))
        for row in _rows(response, len(batch)):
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
    target = _target(path, params or {})
    return (yield Call(method.upper(), target, content, request_id, reads or idempotent, headers or {}))
