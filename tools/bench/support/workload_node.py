"""The workload against a node with default settings, through Qdrant's REST API. Only BM25 needs a native route."""

import contextlib
import http.client
import socket
import sys
import time
import uuid
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any
from unittest.mock import patch

from support import harness, idle, pypi
from support.workload_corpus import DIMENSION
from support.workload_model import BEST_DOCUMENTS, HITS_PER_DOCUMENT, INDEXES, PREFETCH, Read, Write, keyword

COLLECTION = "/qdrant/collections/c"
POINTS = f"{COLLECTION}/points"
CONNECTIONS = 16
SERVICE_KEY, SECRET = "bench-service-key", "inbound-secret-of-the-bench-0123456789"
#: The path and the body of a POST, or of a PUT to `POINTS`, and its tenant.
Request = tuple[str, dict[str, Any], int | None]


def matching(key: str, value: str) -> dict[str, Any]:
    return {"filter": {"must": [{"key": key, "match": {"value": value}}]}}


def request_of(read: Read, ef: int | None) -> Request:
    where = matching(read.match[0], keyword(*read.match)) if read.match else {}
    if read.dates:
        where = {"filter": {"must": [{"key": "date", "range": {"gte": read.dates[0], "lt": read.dates[1]}}]}}
    page = {"limit": read.limit, "with_payload": True}
    dense = {"query": read.dense, **where, **({"params": {"hnsw_ef": ef}} if ef else {})}
    sparse = {"query": read.sparse, "using": "words", **where}
    both = [{**side, "limit": PREFETCH} for side in (dense, sparse)]
    order = {"key": "date", "direction": "desc", **({"start_from": read.start_from} if read.start_from else {})}
    groups = {"group_by": "document", "limit": BEST_DOCUMENTS, "group_size": HITS_PER_DOCUMENT}
    text = {"query": read.text, "limit": read.limit, "include_vectors": False, "compact": True}
    requests: dict[str, tuple[str, dict[str, Any]]] = {
        "dense": (f"{POINTS}/query", {**dense, **page}),
        "sparse": (f"{POINTS}/query", {**sparse, **page}),
        "hybrid": (f"{POINTS}/query", {"prefetch": both, "query": {"fusion": "rrf"}, **page}),
        "groups": (f"{POINTS}/query/groups", {**dense, **page, **groups}),
        "count": (f"{POINTS}/count", {**where, "exact": True}),
        "scroll": (f"{POINTS}/scroll", {**where, **page}),
        "order": (f"{POINTS}/scroll", {**where, **page, "order_by": order}),
        "facet": (f"{COLLECTION}/facet", {**where, "key": "group", "limit": read.limit}),
        "text": ("/collections/c/search/text", {**where, **text}),
    }
    return *requests[read.kind], read.tenant


def answer_of(kind: str, response: Any) -> Any:
    def hits(points: Any) -> Any:
        return [(int(point["id"]), point.get("score"), point["payload"]) for point in points]

    match kind:
        case "text":
            return hits(response["results"])
        case "count":
            return response["result"]["count"]
        case "facet":
            return [(hit["value"], hit["count"]) for hit in response["result"]["hits"]]
        case "groups":
            return [(group["id"], hits(group["hits"])) for group in response["result"]["groups"]]
    return hits(response["result"]["points"])


def headers_of(tenant: int | None) -> dict[str, str]:
    if tenant is None:
        return {}
    return {"x-hivehub-service": SECRET, "x-hivehub-user-id": str(uuid.UUID(int=0x77 << 120 | tenant, version=4))}


def head(method: str, path: str, headers: dict[str, Any]) -> bytes:
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    return f"{method} {path} HTTP/1.1\r\nHost: 127.0.0.1\r\n{lines}\r\n".encode()


class Served:
    def __init__(self, name: str, build: str, directory: Path, owners: list[int | None]) -> None:
        self.name, self.build, self.directory, self.owners = name, build, directory, owners
        self.json = pypi.module("orjson", "orjson")
        self._operator = {} if owners == [None] else {"x-hivehub-service": SECRET}
        self._running = contextlib.ExitStack()

    def open(self) -> None:
        settings, environment = [], {}
        if self.owners != [None]:
            url, _ = self._running.enter_context(harness.mock_hub("--service-key", SERVICE_KEY))
            settings = ["hub.enabled=true", f"hub.api_url={url}", "hub.paths.get_quota=", "hub.paths.get_user="]
            settings += [f"rate_limiting.default_requests_per_{span}={10**9}" for span in ("minute", "hour", "day")]
            environment = {"HIVEHUB_SERVICE_API_KEY": SERVICE_KEY, "HIVEHUB_INBOUND_SERVICE_SECRET": SECRET}
        with patch.object(harness, "BUILD", self.build):
            node = harness.Node(
                str(self.directory),
                *settings,
                environment=environment,
                headers=self._operator,
                port=harness.free_port(),
            )
        self.node = self._running.enter_context(node)

    def close(self) -> None:
        self._running.close()

    def create(self) -> None:
        config = {"vectors": {"size": DIMENSION, "distance": "Cosine"}, "sparse_vectors": {"words": {}}}
        for headers in map(headers_of, self.owners):
            self.node.call("PUT", COLLECTION, config, headers=headers)
            for key, schema in INDEXES.items():
                index = {"field_name": key, "field_schema": schema}
                self.node.call("PUT", f"{COLLECTION}/index", index, headers=headers)

    def _encoded(self, path: str, body: dict[str, Any], tenant: int | None) -> bytes:
        content: bytes = self.json.dumps(body, option=self.json.OPT_SERIALIZE_NUMPY)
        headers = {"Content-Type": "application/json", "Content-Length": len(content)}
        return head("PUT" if path == POINTS else "POST", path, {**headers, **headers_of(tenant)}) + content

    def _connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.node.port), timeout=600)

    def _exchange(self, links: Sequence[socket.socket], messages: Sequence[bytes]) -> list[bytes]:
        """At most one message for each connection, all at once."""
        pairs, bodies = list(zip(links, messages, strict=False)), []
        for link, message in pairs:
            link.sendall(message)
        for link, message in pairs:
            response = http.client.HTTPResponse(link)
            response.begin()
            bodies.append(response.read())
            if response.status != 200:
                sys.exit(f"{self.name}: {message.splitlines()[0].decode()}: {response.status} {bodies[-1][:300]!r}")
        return bodies

    def read(self, reads: Sequence[Read], ef: int | None) -> tuple[float, list[Any]]:
        messages, bodies = [self._encoded(*request_of(read, ef)) for read in reads], []
        with contextlib.ExitStack() as stack:
            links = [stack.enter_context(self._connect()) for _ in range(CONNECTIONS)]
            # Applications keep their connections, so accepting them is not counted.
            self._exchange(links, [head("GET", "/livez", self._operator)] * CONNECTIONS)
            before = self._cpu_seconds()
            for first in range(0, len(messages), CONNECTIONS):
                bodies += self._exchange(links, messages[first : first + CONNECTIONS])
            seconds = self._cpu_seconds() - before
        return seconds, [answer_of(reads[0].kind, self.json.loads(body)) for body in bodies]

    def _cpu_seconds(self) -> float:
        # The clock of another process lags by up to a tick while one of its threads is still running.
        time.sleep(0.001)
        return float(self.node.cpu_seconds())

    def write(self, writes: Iterable[Write], until_idle: bool) -> float:
        before = self._cpu_seconds()
        with self._connect() as link:
            for write in writes:
                for wanted, path, body in (
                    (write.delete, f"{POINTS}/delete", matching("document", write.delete or "")),
                    (write.upsert, POINTS, {"points": write.upsert}),
                    (write.review, f"{POINTS}/payload", {"points": write.review, "payload": {"reviewed": True}}),
                ):
                    if wanted:
                        self._exchange([link], [self._encoded(path, body, write.tenant)])
        if until_idle:
            self._wait_until_indexed()
            idle.wait_until_idle([self.node])
            self._wait_until_indexed()
        return self._cpu_seconds() - before

    def _wait_until_indexed(self) -> None:
        """On a busy host, a build can get so little CPU that the node looks idle."""
        for _ in range(idle.WAIT_SECONDS_MAX):
            if self.node.call("GET", COLLECTION, headers=headers_of(self.owners[-1]))["result"]["status"] != "yellow":
                return
            time.sleep(2)
        sys.exit(f"{self.name}: the collection is still being indexed")
