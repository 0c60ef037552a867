"""Each operation once, for both clients: a generator that yields calls and is sent their responses."""

from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from typing import Any, Unpack, cast
from urllib.parse import quote, urlencode

from .errors import ProtocolError, WaggleError, batch_error
from .models import (
    BatchResult,
    Changes,
    Chunking,
    Collection,
    CollectionConfig,
    CreatedCollection,
    Filter,
    Id,
    ItemFailure,
    Page,
    Point,
    QueryOptions,
    Quota,
    SearchResult,
    StoredPoint,
    Usage,
)
from .wire import Call, Response, collection_path, encode, read_point, read_search, request_id_or_new, without_none

type Plan[T] = Generator[Call, Response, T]

BATCH_SIZE = 500
_BATCH_BYTES_MAX = 8 << 20
# The node embeds a text within the request's deadline, so a request has at most 256 KiB of them.
_TEXT_WEIGHT = 32
_BATCH_QUERIES_MAX = 100


def write_call(method: str, target: str, body: object, request_id: str | None) -> Call:
    return Call(method, target, None if body is None else encode(body), request_id_or_new(request_id))


def with_params(path: str, params: Mapping[str, object]) -> str:
    texts = {name: v if isinstance(v, str) else encode(v) for name, v in without_none(params).items()}
    return f"{path}{'&' if '?' in path else '?'}{urlencode(texts, quote_via=quote)}" if texts else path


def read_pages(target: str, member: str) -> Plan[list[dict[str, Any]]]:
    """Every page of a list of `member`. Even an empty page can have a successor."""
    pages = []
    cursor = None
    while True:
        response = yield Call("GET", with_params(target, {"cursor": cursor}))
        page = response.json()
        if not isinstance(page, dict) or not isinstance(page.get(member), list):
            raise ProtocolError(f"The response has no list of {member}", status=response.status)
        pages.append(page)
        if not (cursor := page.get("next_cursor")):
            return pages


def all_pages(target: str, member: str) -> Plan[list[Any]]:
    pages = yield from read_pages(target, member)
    return [item for page in pages for item in page[member]]


def create_collection(
    name: str, *, request_id: str | None = None, **config: Unpack[CollectionConfig]
) -> Plan[Collection]:
    """Raises ConflictError if the name is taken."""
    response = yield write_call("POST", "/collections", {"name": name, **config}, request_id)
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
    yield write_call("DELETE", collection_path(name), None, request_id)


def _batches(items: Iterable[object], size: int, bytes_max: int, result: BatchResult) -> Iterator[dict[int, bytes]]:
    """Encoded items by their index. An item that JSON cannot hold fails alone, as it would on the node."""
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
        is_text = isinstance(item, Point) and item.text and item.vector is None
        weight = len(encoded) * (_TEXT_WEIGHT if is_text else 1)
        if batch and length + weight > bytes_max:
            yield batch
            batch, length = {}, 0
        batch[index] = encoded
        length += weight
        if len(batch) == size:
            yield batch
            batch, length = {}, 0
    if batch:
        yield batch


def _report(response: Response, count: int) -> tuple[list[dict[str, Any]], CreatedCollection | None]:
    """A row for each item, and the collection that the request created."""
    body = response.json()
    rows = body.get("results", body.get("documents")) if isinstance(body, dict) else None
    if not isinstance(rows, list) or len(rows) != count:
        raise ProtocolError(f"The response does not report on each of the {count} items", status=response.status)
    return rows, body.get("created_collection")


def _post_items(path: str, body: bytes, request_id: str | None) -> Plan[Response]:
    return (yield Call("POST", path, body, request_id, reports_items=True))


def send_batches(
    path: str,
    members: Mapping[str, object],
    member: str,
    items: Iterable[object],
    batch_size: int,
    request_id: str | None,
    result: BatchResult | None = None,
    *,
    post: Callable[[str, bytes, str], Plan[Response]] = _post_items,
    bytes_max: int = _BATCH_BYTES_MAX,
) -> Plan[BatchResult]:
    """Sends the items as `member`, beside `members`. An item that is a ValueError fails with that message."""
    if batch_size < 1:
        raise ValueError("batch_size must be at least 1")
    if isinstance(items, str | bytes) or hasattr(items, "columns"):
        raise ValueError(f"{member} must be a list or an iterator of them; for a DataFrame, use upsert_table")
    request_id = request_id_or_new(request_id)
    result = result or BatchResult()
    opening = encode({**members, member: []}).removesuffix(b"]}")
    try:
        for number, batch in enumerate(_batches(items, batch_size, bytes_max, result)):
            response = yield from post(path, opening + b",".join(batch.values()) + b"]}", f"{request_id}.{number}")
            rows, created = _report(response, len(batch))
            result.created_collection = created or result.created_collection
            for index, row in zip(batch, rows, strict=True):
                code = row.get("code") or row.get("error_type", "").upper() or None
                if row["status"] not in ("error", "rejected"):
                    result.ids[index] = row["id"]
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


def write_points(
    collection: str,
    points: Iterable[Point | ValueError],
    chunking: Chunking,
    batch_size: int,
    request_id: str | None,
    result: BatchResult | None = None,
) -> Plan[BatchResult]:
    path, members = f"{collection_path(collection)}/points", {**without_none(chunking), "continue_on_error": True}
    return send_batches(path, members, "points", points, batch_size, request_id, result)


def upsert_points(
    collection: str,
    points: Iterable[Point],
    *,
    batch_size: int = BATCH_SIZE,
    request_id: str | None = None,
    **chunking: Unpack[Chunking],
) -> Plan[BatchResult]:
    """Writes any number of vectors and texts, and creates a missing collection. Raises BatchError if some failed."""
    return write_points(collection, points, chunking, batch_size, request_id)


def query(collection: str, **options: Unpack[QueryOptions]) -> Plan[SearchResult]:
    """Searches by words, by meaning or by both."""
    response = yield Call("POST", f"{collection_path(collection)}/query", encode(without_none(options)))
    return read_search(response.json(), response.staleness_ms)


def search_batch(collection: str, queries: Sequence[QueryOptions]) -> Plan[list[SearchResult]]:
    """Like `query`, for any number. Raises BatchError at the end if some failed."""
    if not all(isinstance(query, Mapping) for query in queries):
        raise ValueError('each query must be a dict of the options of `query`, such as {"vector": [1, 0]}')
    path = f"{collection_path(collection)}/query/batch"
    results: list[SearchResult | None] = []
    failures: list[ItemFailure] = []
    for start in range(0, len(queries), _BATCH_QUERIES_MAX):
        batch = list(map(without_none, queries[start : start + _BATCH_QUERIES_MAX]))
        response = yield from _post_items(path, encode({"queries": batch}), None)
        for row in _report(response, len(batch))[0]:
            if row["status"] == "ok":
                results.append(read_search(row, response.staleness_ms))
            else:
                failures.append(ItemFailure(len(results), row["code"], row["error"]))
                results.append(None)
    if failures:
        error = batch_error(failures, len(results))
        error.results = results
        raise error
    return cast(list[SearchResult], results)


def delete(
    collection: str, ids: Iterable[Id], *, batch_size: int = BATCH_SIZE, request_id: str | None = None
) -> Plan[BatchResult]:
    """Deletes points and texts. Ids that do not exist are no error, and are listed in `missing`."""
    return send_batches("/batch_delete", {"collection": collection}, "ids", ids, batch_size, request_id)


def delete_by_filter(collection: str, filter: Filter, *, request_id: str | None = None) -> Plan[int]:
    """Returns the number of deleted points."""
    path = f"{collection_path(collection)}/vectors/delete_by_filter"
    response = yield write_call("POST", path, {"filter": filter, "with_results": False}, request_id)
    return int(response.json()["deleted"])


def get(collection: str, id: Id) -> Plan[StoredPoint]:
    """Reads a point or a whole text. Raises NotFoundError if there is none."""
    response = yield Call("POST", "/vector", encode({"collection": collection, "id": id}))
    return read_point(response.json(), response.staleness_ms)


def update(collection: str, id: Id, *, request_id: str | None = None, **changes: Unpack[Changes]) -> Plan[StoredPoint]:
    """Replaces the given parts of a point. Raises ConflictError if `if_version` does not match."""
    response = yield write_call("POST", "/update", {"collection": collection, "id": id, **changes}, request_id)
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


def usage() -> Plan[Usage]:
    """The tenant's metered usage."""
    response = yield Call("GET", "/hub/usage/statistics")
    return cast(Usage, response.json()["stats"])


def quota() -> Plan[Quota]:
    """The tenant's limits, and how much of each is used."""
    response = yield Call("GET", "/hub/usage/quota")
    return cast(Quota, response.json()["quota"])


def _content(body: object) -> bytes | None:
    match body:
        case None:
            return None
        case bytes() | bytearray() | memoryview():
            return bytes(body)
        case str():  # No route takes a JSON string, and one that takes a file would store its quotes.
            return body.encode()
    return encode(body)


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
    """Calls any route. Encode names and ids in `path` with `path_segment`.

    A `body` of bytes or a string is sent as it is, and any other as JSON.
    Not every route honours request ids, so only GET, HEAD and `idempotent` calls are retried after an unknown outcome.
    """
    if not path.startswith("/") or "#" in path or {".", ".."} & set(path.partition("?")[0].split("/")):
        raise ValueError("path must start with '/', and its names and ids must be encoded with path_segment")
    reads = method.upper() in ("GET", "HEAD")
    request_id = None if reads else request_id_or_new(request_id)
    target = with_params(path, params or {})
    return (yield Call(method.upper(), target, _content(body), request_id, reads or idempotent, headers or {}))
