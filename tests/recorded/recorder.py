"""Sends the cases to a node, and notes each answer, metered usage, audit records and resulting state."""

import collections
import contextlib
import hashlib
import json
import re

import seeded_data
from cluster_world import World
from front_cases import graphql, mcp
from grpc_cases import fields, grpc_reads, grpc_writes
from grpc_examples import METHODS, serialized
from grpc_wire import Connection
from mcp_client import Mcp
from mock_hub import MockHub
from model_server import ModelServer, providers_setting
from native_cases import native_reads, native_writes, vectorizer
from node import Node
from ports import free_port
from qdrant_cases import qdrant_reads, qdrant_writes

GROUPS = {
    cases.__name__: cases
    for cases in (
        native_reads,
        native_writes,
        vectorizer,
        qdrant_reads,
        qdrant_writes,
        grpc_reads,
        grpc_writes,
        mcp,
        graphql,
    )
}
SETTINGS = {
    "hub.paths.get_quota": "",
    "quotas.defaults.collection_count": 100,
    **{f"rate_limiting.default_requests_per_{span}": 10**6 for span in ("minute", "hour", "day")},
}
# Times, log positions, and sizes that depend on background work.
VOLATILE = re.compile(
    r"time|vector_count_history|.*_(ms|us|seconds)|duration|version|operation_id|(correlation|request)_id|.*memory.*|disk.*|index_.*bytes"
)
GENERATED = re.compile(
    rf"(?!{seeded_data.UUID})[0-9a-f]{{8}}(-[0-9a-f]{{4}}){{3}}-[0-9a-f]{{12}}|20\d\d-\d\d-\d\dT[\d:.]+Z?"
)
UNSTABLE_IN_AUDIT = {
    "actor",
    "client_ip",
    "correlation_id",
    "duration_ms",
    "hash",
    "intent",
    "node_id",
    "prev_hash",
    "seq",
    "ts",
}


def cases_of(group):
    """By row name, which depends only on the request."""
    return {hashlib.sha256(json.dumps(case, sort_keys=True).encode()).hexdigest()[:8]: case for case in GROUPS[group]()}


def stable(value):
    if isinstance(value, dict):
        return {key: "*" if VOLATILE.fullmatch(key) else stable(member) for key, member in value.items()}
    if isinstance(value, list):
        return [stable(item) for item in value]
    return GENERATED.sub("*", value) if isinstance(value, str) else value


class Recorder:
    def __init__(self, world, grpc_port):
        self.node, self.grpc_port, user = world.node, grpc_port, world.users["acme"]
        self.keys = {
            "admin": world.keys["acme"],
            "reader": world.hub.key(user, "READ_ONLY"),
            "by_id": world.hub.key(user, "ADMIN", functions=["insert_vectors", "batch_update", "batch_delete"]),
        }
        self.clients = {name: world.client(key) for name, key in self.keys.items()}
        self.admin, self.own_usage = self.clients["admin"], collections.Counter()
        for name in seeded_data.FIXED:
            seeded_data.create(self.admin, name)

    def record(self, group):
        self.last_usage = None
        # The node closes a connection that has been idle during other groups.
        with Connection(self.grpc_port) as self.grpc:
            rows = {name: self.run(name, case) for name, case in cases_of(group).items()}
        # The log is written in order, and a change is in it before it is answered.
        self.admin.ok("DELETE", "/qdrant/collections/absent")
        for record in map(json.loads, self.node.audit_lines()):
            if row := rows.get(record.get("correlation_id")):
                row["audit"].append(stable({k: v for k, v in record.items() if k not in UNSTABLE_IN_AUDIT}))
        return rows

    def run(self, name, case):
        words = set(re.findall(r"\w+", json.dumps(case))) if case.writes else ()
        for collection in seeded_data.SCRATCH:
            if collection in words:
                seeded_data.create(self.admin, collection)
        headers = {"x-correlation-id": name, **({"x-waggle-request-id": name} if case.twice else {})}
        send = self.call_grpc if case.verb == "GRPC" else self.call_http
        before = self.usage() if case.writes or not self.last_usage else self.last_usage
        answers, sizes = zip(*(send(case, headers) for _ in range(1 + case.twice)), strict=True)
        after = self.usage()
        self.last_usage = None if case.writes else after
        used = {key: value - before[key] for key, value in after.items() if value != before[key]}
        if case.verb != "GRPC" and used.get("bytes_out") == sum(sizes):
            used["bytes_out"] = "the response"
        return stable(
            {"answers": list(answers), "usage": used, "audit": [], "state": self.take_state() if case.writes else {}}
        )

    def usage(self):
        """Without what asking for it has used."""
        response = self.admin.get("/hub/usage/statistics")
        stats = response.json()["stats"]
        used = {k: v - self.own_usage[k] for k, v in stats.items() if isinstance(v, int) and not k.endswith("cpu_us")}
        self.own_usage.update(api_requests=1, bytes_out=len(response.body))
        return used

    def take_state(self):
        """The points of the scratch collections, which it deletes."""
        state = {}
        for listed in self.admin.ok("GET", "/qdrant/collections")["result"]["collections"]:
            if (name := listed["name"]) not in seeded_data.FIXED:
                state[name] = {
                    one["id"]: one for one in self.admin.ok("GET", f"/collections/{name}/vectors?limit=50")["vectors"]
                }
                self.admin.ok("DELETE", f"/collections/{name}")
        return state

    def call_http(self, case, headers):
        client, headers = self.clients[case.key], {**headers, "Content-Type": "application/json"}
        if case.verb == "MCP":
            response = Mcp(client).send("tools/call", {"name": case.target, "arguments": case.body}, **headers)
        elif case.verb == "GRAPHQL":
            response = client.post("/graphql", {"query": case.target, "variables": {"in": case.body}}, headers=headers)
        else:
            response = client.request(case.verb, case.target, case.body, headers)
        body = response.json()
        for part in body.get("result", {}).get("content", []) if case.verb == "MCP" else []:
            with contextlib.suppress(ValueError):
                part["text"] = json.loads(part["text"])
        return {"status": response.status, "body": body}, len(response.body)

    def call_grpc(self, case, headers):
        path = "/qdrant.Points/" + case.target
        reply = self.grpc.call(path, serialized(path, case.body), {**headers, "api-key": self.keys[case.key]["key"]})
        body = [reply.code, reply.error] if reply.status else fields(METHODS[path].response(reply.message))
        return {"status": reply.status, "body": body}, len(reply.data)


@contextlib.contextmanager
def recording(directory):
    with MockHub() as hub, ModelServer() as models:
        port, providers = free_port(), providers_setting(directory, models.embedder(), models.reranker())
        settings = hub.settings(**SETTINGS, **providers, **{"qdrant.grpc_listen": f"127.0.0.1:{port}"})
        with Node(directory / "node", settings, hub.environment) as node:
            yield Recorder(World(hub, node.start()), port)
