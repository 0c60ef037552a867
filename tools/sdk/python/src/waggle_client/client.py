"""The two clients. They only move the bytes of `operations` and wait as `retry` says."""

import asyncio
import copy
import re
import ssl
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator, Sequence
from dataclasses import replace
from http.cookiejar import CookieJar, DefaultCookiePolicy
from typing import Any, Concatenate, Self, TypedDict, Unpack, cast

import httpx

from . import documents, operations, tenants, usage_history
from .cypher import cypher
from .document_models import DocumentStatus, StoredDocument
from .errors import WaggleError
from .models import Filter, StoredPoint
from .operations import Plan
from .retry import Attempts, Endpoints, Settings
from .table_upsert import upsert_table
from .wire import Call, Response

_CONNECT_SECONDS_MAX = 5.0
_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_NOT_CONNECTED = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout)


class Options(TypedDict, total=False):
    api_key: str | None
    #: The UUID of the tenant that an operator's key acts for.
    tenant: str
    #: "strong" (the default) reads from the leader; "eventual" and "bounded:<ms>" let a replica serve the read.
    consistency: str
    #: "majority" (the default), "all", or a number of replicas.
    write_concern: int | str | None
    #: Seconds that an attempt waits for the node; 35 by default.
    timeout: float
    #: Attempts after the first; 10 by default.
    retries: int
    #: A longer Retry-After is raised instead of waited for; 60 seconds by default.
    max_retry_after: float


_DEFAULTS = Settings(None, "strong", None, timeout=35, retries=10, max_retry_after=60)


def _changed(settings: Settings, options: Options) -> Settings:
    # None is refused too: a tenant that the caller failed to find must not leave it with the operator's rights.
    if "tenant" in options and not _UUID.fullmatch(str(options["tenant"])):
        raise ValueError("tenant must be a tenant's UUID")
    return replace(settings, **options)


class _Base:
    def __init__(self, endpoints: str | Sequence[str], options: Options) -> None:
        self._endpoints = Endpoints(endpoints)
        self._settings = _changed(_DEFAULTS, options)

    def with_options(self, **options: Unpack[Options]) -> Self:
        """A client with another key or other options. It shares this one's connections: closing one closes both."""
        other = copy.copy(self)
        other._settings = _changed(self._settings, options)
        return other

    def _arguments(self, call: Call, attempts: Attempts) -> dict[str, Any]:
        seconds = self._settings.timeout
        timeout = httpx.Timeout(seconds, connect=min(seconds, _CONNECT_SECONDS_MAX))
        return {"url": attempts.url, "content": call.body, "headers": attempts.headers, "timeout": timeout}


def _pool_arguments(tls: ssl.SSLContext | None) -> dict[str, Any]:
    # Clients with different keys share a pool, so a cookie that a proxy set for one would go out with all.
    no_cookies = CookieJar(DefaultCookiePolicy(allowed_domains=()))
    # A redirect, or a proxy named in the environment, would take the key to a host that the user did not list.
    return {
        "verify": tls or ssl.create_default_context(),
        "follow_redirects": False,
        "trust_env": False,
        "cookies": no_cookies,
    }


def _describe(method: Callable[..., object], operation: Callable[..., object]) -> None:
    method.__name__ = method.__qualname__ = operation.__name__
    method.__doc__ = operation.__doc__


def _blocking[**P, T](operation: Callable[P, Plan[T]]) -> Callable[Concatenate[Client, P], T]:
    def method(client: Client, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return client._run(operation(*args, **kwargs))

    _describe(method, operation)
    return method


def _blocking_with_settings[**P, T](
    operation: Callable[Concatenate[Settings, P], Plan[T]],
) -> Callable[Concatenate[Client, P], T]:
    def method(client: Client, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return client._run(operation(client._settings, *args, **kwargs))

    _describe(method, operation)
    return method


def _awaitable[**P, T](
    operation: Callable[P, Plan[T]],
) -> Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]]:
    async def method(client: AsyncClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await client._run(operation(*args, **kwargs))

    _describe(method, operation)
    return method


def _awaitable_with_settings[**P, T](
    operation: Callable[Concatenate[Settings, P], Plan[T]],
) -> Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]]:
    async def method(client: AsyncClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await client._run(operation(client._settings, *args, **kwargs))

    _describe(method, operation)
    return method


class Client(_Base):
    """A client of one node, or of several nodes of one cluster. Threads can share it."""

    def __init__(
        self, endpoints: str | Sequence[str], *, tls: ssl.SSLContext | None = None, **options: Unpack[Options]
    ) -> None:
        super().__init__(endpoints, options)
        self._pool = httpx.Client(**_pool_arguments(tls))

    create_collection = _blocking(operations.create_collection)
    get_collection = _blocking(operations.get_collection)
    list_collections = _blocking(operations.list_collections)
    delete_collection = _blocking(operations.delete_collection)
    upsert_points = upsert = _blocking(operations.upsert_points)
    query = _blocking(operations.query)
    upsert_table = _blocking(upsert_table)
    get = _blocking(operations.get)
    update = _blocking(operations.update)
    delete = _blocking(operations.delete)
    delete_by_filter = _blocking(operations.delete_by_filter)
    page = _blocking(operations.page)
    search_batch = _blocking(operations.search_batch)
    put_document = _blocking_with_settings(documents.put_document)
    put_documents = _blocking_with_settings(documents.put_documents)
    put_file = _blocking_with_settings(documents.put_file)
    patch_document = _blocking(documents.patch_document)
    get_document = _blocking(documents.get_document)
    page_documents = _blocking(documents.page_documents)
    delete_document = _blocking(documents.delete_document)
    backlog = _blocking(documents.backlog)
    wait_until_embedded = _blocking_with_settings(documents.wait_until_embedded)
    reembed = _blocking_with_settings(documents.reembed)
    cypher = _blocking(cypher)
    usage = _blocking(operations.usage)
    quota = _blocking(operations.quota)
    usage_by_day = _blocking(usage_history.usage_by_day)
    cluster_usage_by_day = _blocking(usage_history.cluster_usage_by_day)
    usage_reports = _blocking(usage_history.usage_reports)
    cluster_usage_reports = _blocking(usage_history.cluster_usage_reports)
    create_tenant = _blocking(tenants.create_tenant)
    get_tenant = _blocking(tenants.get_tenant)
    find_tenant = _blocking(tenants.find_tenant)
    list_tenants = _blocking(tenants.list_tenants)
    rename_tenant = _blocking(tenants.rename_tenant)
    set_tenant_limits = _blocking(tenants.set_tenant_limits)
    suspend_tenant = _blocking(tenants.suspend_tenant)
    resume_tenant = _blocking(tenants.resume_tenant)
    delete_tenant = _blocking(tenants.delete_tenant)
    create_key = _blocking(tenants.create_key)
    list_keys = _blocking(tenants.list_keys)
    revoke_key = _blocking(tenants.revoke_key)
    request = _blocking(operations.request)

    def scroll(
        self, collection: str, *, page_size: int = 100, filter: Filter | None = None, include_vectors: bool = False
    ) -> Iterator[StoredPoint]:
        """Yields all matching points, and reads a page at a time."""
        cursor: str | None = ""
        while cursor is not None:
            page = self.page(collection, cursor=cursor, limit=page_size, filter=filter, include_vectors=include_vectors)
            yield from page.points
            cursor = page.next_cursor

    def list_documents(
        self,
        collection: str,
        *,
        page_size: int = 100,
        source: str | None = None,
        status: DocumentStatus | None = None,
        filter: Filter | None = None,
        order_by: str | None = None,
        descending: bool = False,
        with_metadata: bool = False,
    ) -> Iterator[StoredDocument]:
        """Yields all matching documents without their texts, and reads a page at a time."""
        cursor: str | None = ""
        while cursor is not None:
            page = self.page_documents(
                collection,
                cursor=cursor,
                limit=page_size,
                source=source,
                status=status,
                filter=filter,
                order_by=order_by,
                descending=descending,
                with_metadata=with_metadata,
            )
            yield from page.documents
            cursor = page.next_cursor

    def close(self) -> None:
        self._pool.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _run[T](self, plan: Plan[T]) -> T:
        try:
            call = next(plan)
            while True:
                try:
                    response = self._send(call)
                except WaggleError as error:
                    call = plan.throw(error)
                else:
                    call = plan.send(response)
        except StopIteration as end:
            return cast(T, end.value)

    def _send(self, call: Call) -> Response:
        attempts = Attempts(call, self._settings, self._endpoints)
        while True:
            try:
                answer = self._pool.request(call.method, **self._arguments(call, attempts))
            except httpx.RequestError as cause:
                wait = attempts.after_no_response(cause, connected=not isinstance(cause, _NOT_CONNECTED))
            else:
                response = Response(answer.status_code, dict(answer.headers), answer.content)
                if call.is_answered_by(response.status):
                    return response
                wait = attempts.after_response(response)
            time.sleep(wait)


class AsyncClient(_Base):
    """The methods of `Client` for asyncio. Tasks of one event loop can share it."""

    def __init__(
        self, endpoints: str | Sequence[str], *, tls: ssl.SSLContext | None = None, **options: Unpack[Options]
    ) -> None:
        super().__init__(endpoints, options)
        self._pool = httpx.AsyncClient(**_pool_arguments(tls))

    create_collection = _awaitable(operations.create_collection)
    get_collection = _awaitable(operations.get_collection)
    list_collections = _awaitable(operations.list_collections)
    delete_collection = _awaitable(operations.delete_collection)
    upsert_points = upsert = _awaitable(operations.upsert_points)
    query = _awaitable(operations.query)
    upsert_table = _awaitable(upsert_table)
    get = _awaitable(operations.get)
    update = _awaitable(operations.update)
    delete = _awaitable(operations.delete)
    delete_by_filter = _awaitable(operations.delete_by_filter)
    page = _awaitable(operations.page)
    search_batch = _awaitable(operations.search_batch)
    put_document = _awaitable_with_settings(documents.put_document)
    put_documents = _awaitable_with_settings(documents.put_documents)
    put_file = _awaitable_with_settings(documents.put_file)
    patch_document = _awaitable(documents.patch_document)
    get_document = _awaitable(documents.get_document)
    page_documents = _awaitable(documents.page_documents)
    delete_document = _awaitable(documents.delete_document)
    backlog = _awaitable(documents.backlog)
    wait_until_embedded = _awaitable_with_settings(documents.wait_until_embedded)
    reembed = _awaitable_with_settings(documents.reembed)
    cypher = _awaitable(cypher)
    usage = _awaitable(operations.usage)
    quota = _awaitable(operations.quota)
    usage_by_day = _awaitable(usage_history.usage_by_day)
    cluster_usage_by_day = _awaitable(usage_history.cluster_usage_by_day)
    usage_reports = _awaitable(usage_history.usage_reports)
    cluster_usage_reports = _awaitable(usage_history.cluster_usage_reports)
    create_tenant = _awaitable(tenants.create_tenant)
    get_tenant = _awaitable(tenants.get_tenant)
    find_tenant = _awaitable(tenants.find_tenant)
    list_tenants = _awaitable(tenants.list_tenants)
    rename_tenant = _awaitable(tenants.rename_tenant)
    set_tenant_limits = _awaitable(tenants.set_tenant_limits)
    suspend_tenant = _awaitable(tenants.suspend_tenant)
    resume_tenant = _awaitable(tenants.resume_tenant)
    delete_tenant = _awaitable(tenants.delete_tenant)
    create_key = _awaitable(tenants.create_key)
    list_keys = _awaitable(tenants.list_keys)
    revoke_key = _awaitable(tenants.revoke_key)
    request = _awaitable(operations.request)

    async def scroll(
        self, collection: str, *, page_size: int = 100, filter: Filter | None = None, include_vectors: bool = False
    ) -> AsyncIterator[StoredPoint]:
        """Yields all matching points, and reads a page at a time."""
        cursor: str | None = ""
        while cursor is not None:
            page = await self.page(
                collection, cursor=cursor, limit=page_size, filter=filter, include_vectors=include_vectors
            )
            for point in page.points:
                yield point
            cursor = page.next_cursor

    async def list_documents(
        self,
        collection: str,
        *,
        page_size: int = 100,
        source: str | None = None,
        status: DocumentStatus | None = None,
        filter: Filter | None = None,
        order_by: str | None = None,
        descending: bool = False,
        with_metadata: bool = False,
    ) -> AsyncIterator[StoredDocument]:
        """Yields all matching documents without their texts, and reads a page at a time."""
        cursor: str | None = ""
        while cursor is not None:
            page = await self.page_documents(
                collection,
                cursor=cursor,
                limit=page_size,
                source=source,
                status=status,
                filter=filter,
                order_by=order_by,
                descending=descending,
                with_metadata=with_metadata,
            )
            for document in page.documents:
                yield document
            cursor = page.next_cursor

    async def aclose(self) -> None:
        await self._pool.aclose()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def _run[T](self, plan: Plan[T]) -> T:
        try:
            call = next(plan)
            while True:
                try:
                    response = await self._send(call)
                except WaggleError as error:
                    call = plan.throw(error)
                else:
                    call = plan.send(response)
        except StopIteration as end:
            return cast(T, end.value)

    async def _send(self, call: Call) -> Response:
        attempts = Attempts(call, self._settings, self._endpoints)
        while True:
            try:
                answer = await self._pool.request(call.method, **self._arguments(call, attempts))
            except httpx.RequestError as cause:
                wait = attempts.after_no_response(cause, connected=not isinstance(cause, _NOT_CONNECTED))
            else:
                response = Response(answer.status_code, dict(answer.headers), answer.content)
                if call.is_answered_by(response.status):
                    return response
                wait = attempts.after_response(response)
            await asyncio.sleep(wait)
