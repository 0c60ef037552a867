"""A HiveHub that speaks its SDK's protocol: the mock, the gateway in front of a node, and both sides' figures."""

import os
import re
import subprocess
import time

from client import Client
from cluster_world import INBOUND_SECRET
from mock_hub import SERVICE_KEY, MockHub
from node import built
from scripted_http import ScriptedServer, response

ENVIRONMENT = {**MockHub.environment, "HIVEHUB_INBOUND_SERVICE_SECRET": INBOUND_SECRET}
OPERATOR = {"x-hivehub-service": INBOUND_SECRET}
FIGURES = ("vector_count", "storage_bytes", "node_count", "relationship_count", "graph_storage_bytes")


class SdkHub(MockHub):
    protocol = "sdk"

    def __init__(self, *arguments):
        super().__init__("--protocol", self.protocol, *arguments)

    def settings(self, **more):
        usual = {"hub.protocol": self.protocol, "hub.inline_deadline_ms": 10000}
        usual |= {"hub.circuit_breaker.open_seconds": 1, "hub.circuit_breaker.max_open_seconds": 1}
        return super().settings(**usual | more)

    def user(self, name, projects=(), **limits):
        return self.control("POST", "/users", {"name": name, "projects": list(projects), "limits": limits})["id"]

    def figures(self, user):
        present = self.control("GET", f"/usage/{user}")["present"]
        return {name: present.get(name, 0) for name in FIGURES}

    def records(self, user, field="vector_count"):
        return {one["collection_name"]: one[field] for one in self.control("GET", f"/usage/{user}")["collections"]}

    def store_elsewhere(self, user, name, vectors, project=None):
        """Reports a collection as another database would."""
        calls = "/api/internal/vectorizer"
        wanted = {"collection_name": name, "project_id": project or user, "dimension": 2}
        record = self.call("POST", f"{calls}/users/{user}/collections", wanted, X_Service_Key=SERVICE_KEY).json()
        usage = {"vector_count": vectors, "storage_bytes": 10 * vectors}
        path = f"{calls}/collections/{record['collection_id']}/usage"
        assert self.call("PUT", path, usage, X_Service_Key=SERVICE_KEY).status == 200


class PathsHub(SdkHub):
    """The same helpers for the other protocol. Its `storage_bytes` include the graph's."""

    protocol = "paths"


def through_gateway(node, user, project=None):
    named = {"x-hivehub-project-id": project} if project else {}
    return node.client(headers={**OPERATOR, "x-hivehub-user-id": user, **named})


def rejected_tenants(*nodes):
    text = "".join(node.client(headers=OPERATOR).get("/metrics").text for node in nodes)
    return set(re.findall(r'^waggle_usage_failed_reports\{tenant_id="(.+)",cause="rejected"\} [1-9]', text, re.M))


def gateway(node, users_by_token):
    """A proxy that replaces a user's token with the service headers."""

    def forward(request):
        user = users_by_token[request.headers["Authorization"].removeprefix("Bearer ")]
        client = Client(node.port, headers={**OPERATOR, "x-hivehub-user-id": user})
        answer = client.request(request.method, request.path, request.body)
        client.close()
        return response(answer.body, answer.status)

    return ScriptedServer(forward)


def until(condition):
    """Polls slowly enough for a tenant's rate limit."""
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "it did not happen"
        time.sleep(0.25)


def quota_of(client):
    until(lambda: client.ok("GET", "/hub/usage/quota")["quota"]["source"] == "hub")
    return client.ok("GET", "/hub/usage/quota")["quota"]


def insert(client, name, ids):
    return client.post(f"/collections/{name}/points", {"points": [{"id": f"p{n}", "vector": [n, 1]} for n in ids]})


def fill(client, name, count):
    client.ok("POST", "/collections", {"name": name, "dimension": 2})
    assert insert(client, name, range(count)).status == 200


def cypher(client, query):
    return client.post("/cypher", {"query": query})


def recount(client):
    """Counts by reading the data. Bytes are those that the storage quota counts."""
    names = [one["name"] for one in client.ok("GET", "/collections")["collections"]]
    vectors = sum(len(client.ok("GET", f"/collections/{name}/vectors?limit=1000")["vectors"]) for name in names)
    graph_bytes = client.ok("GET", "/graph/stats")["storage_bytes"]
    stored = client.ok("GET", "/hub/usage/statistics")["stats"]["total_storage"]
    nodes, edges = (len(cypher(client, f"MATCH {what} RETURN x").json()["rows"]) for what in ("(x)", "()-[x]->()"))
    return dict(zip(FIGURES, (vectors, stored - graph_bytes, nodes, edges, graph_bytes), strict=True))


def wagglectl(port, directory, *words, **environment):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{port}", "--output", "json", *words]
    environment = {**os.environ, **MockHub.environment, **environment}
    return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)
