"""The isolation matrix: every route of the node's own document, asked by those who must not get through, and about what is
another tenant's. New routes join by existing."""
import itertools
import json
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from upload_form import UPLOAD_FORM, upload_form

SUFFICIENT = {"R": "READ_ONLY", "A": "READ_ONLY", "P": "READ_ONLY", "W": "READ_WRITE", "D": "READ_WRITE", "C": "READ_WRITE",
              "T": "ADMIN", "O": None}
OF_THE_NODE = {"metrics"}  # functions that show the whole node: the operator's, whatever their class says
METHODS = {"get", "post", "put", "patch", "delete"}
CREATING = {"/insert", "/insert_texts", "/batch_insert", "/insert_vectors", "/collections", "/embed",
            "/collections/{name}/points", "/collections/{name}/vectors", "/qdrant/collections/{name}", "/hub/backups/upload"}


class Route:
    def __init__(self, method, path, operation):
        self.method, self.path = method, path
        self.function = operation["x-waggle-function"]
        self.permission = "O" if self.function in OF_THE_NODE else operation["x-waggle-permission"]
        content = operation.get("requestBody", {}).get("content", {})
        self.example = content.get("application/json", {}).get("example")
        self.named = "{name}" in path or path == "/files/upload" or '"docs"' in json.dumps(self.example)
        self.creating = path.removeprefix("/vectorizer") in CREATING and method in ("POST", "PUT")  # may make the collection that it names

    def ask(self, client, name="docs", id="v1", **headers):
        """The route with `name` wherever a collection is named."""
        path = self.path.replace("{name}", name).replace("{id}", id)
        body = json.loads(json.dumps(self.example).replace('"docs"', json.dumps(name))) if self.example else None
        if self.path == "/files/upload":
            body, headers = upload_form("bees.md", b"Bees dance.", collection_name=name), {**UPLOAD_FORM, **headers}
        elif self.path.endswith("/files/{id}"):
            path, body = path + ".md", b"Bees dance."
        return client.request(self.method, re.sub(r"\{\w+\}", "x", path), body, headers)

    def __repr__(self):
        return f"{self.method} {self.path}"


def routes_of(world, console=False):
    """The console's files, or all other routes: only those files, and OAuth's metadata, are for everybody."""
    document = world.client("acme").ok("GET", "/openapi.json")
    found = [Route(method.upper(), path, operation) for path, operations in document["paths"].items()
             for method, operation in operations.items() if method in METHODS]
    assert len(found) > 90
    return [route for route in found if (route.function == "console") == console and route.function != "oauth.metadata"]


def fill(client, name="docs"):
    client.ok("POST", "/collections", {"name": name, "dimension": 4})
    client.ok("POST", f"/collections/{name}/points", {"points": [
        {"id": id, "vector": [0.1, 0.2, 0.3, 0.4], "payload": {"kind": "a", "content": "honeybee dance"}} for id in ("v1", "v2")]})


def test_nobody_gets_through_without_a_good_key(world):
    hub, acme = world.hub, world.users["acme"]
    expired, revoked = hub.key(acme, "ADMIN"), hub.key(acme, "ADMIN")
    hub.act("keys", expired["id"], "expire")
    hub.act("keys", revoked["id"], "revoke")
    strangers = {
        "anonymous": (world.node.client(), "AUTH_MISSING_KEY"),
        "unknown key": (world.client({"key": "hh_live_" + "0" * 32}), "AUTH_INVALID_KEY"),
        "no key's shape": (world.client({"key": "secret"}), "AUTH_INVALID_FORMAT"),
        "expired": (world.client(expired), "AUTH_KEY_EXPIRED"),
        "revoked": (world.client(revoked), "AUTH_INVALID_KEY"),
        "forged service": (world.service(acme, "true"), "AUTH_SERVICE_REJECTED"),
        "forged service, own key": (world.client("acme", **{"x-hivehub-service": "true"}), "AUTH_SERVICE_REJECTED"),
    }
    for who, (client, code) in strangers.items():
        for route in routes_of(world):
            answer = route.ask(client)
            assert answer.status == 401 and answer.code == code, f"{who}: {route}: {answer!r}"
            assert answer.headers["WWW-Authenticate"] == "Bearer"
        for method, path in (("GET", "/no/such/route"), ("DELETE", "/health"), ("GET", "/")):
            assert client.request(method, path).status == 401, f"{who}: {method} {path}"


def test_the_consoles_files_are_the_same_for_everybody(world):
    routes = routes_of(world, console=True)
    assert [repr(route) for route in routes] == ["GET /ui", "GET /ui/{file}"]
    nobody = world.node.client()
    before = {path: nobody.get(path) for path in ("/ui", "/ui/main.js")}
    fill(world.client("acme"))
    world.hub.act("users", world.users["birch"], "suspend")
    for path, first in before.items():
        assert first.status == 200 and "X-Tenant-ID" not in first.headers
        for client in (nobody, world.client("acme"), world.client("birch"), world.client({"key": "secret"}), world.service()):
            answer = client.get(path)
            assert (answer.status, answer.text) == (200, first.text), path
    for method, path in (("POST", "/ui"), ("GET", "/ui/../collections"), ("GET", "/ui/a/b")):
        assert nobody.request(method, path).status == 401, path


def test_what_is_well_known_is_the_same_for_everybody(world):
    """With an issuer: tests/mcp/test_oauth.py, which also tries its tokens on every route."""
    world.hub.act("users", world.users["birch"], "suspend")
    for client in (world.node.client(), world.client("acme"), world.client("birch"), world.service()):
        for path in ("oauth-protected-resource", "oauth-protected-resource/mcp", "../collections"):
            answer = client.get(f"/.well-known/{path}")
            assert answer.status == 404 and "X-Tenant-ID" not in answer.headers, path


def test_a_suspended_user_is_refused_everywhere(world):
    world.hub.act("users", world.users["birch"], "suspend")
    client = world.client("birch")
    for route in routes_of(world):
        answer = route.ask(client)
        assert answer.status == 403 and answer.code == "TENANT_SUSPENDED", f"{route}: {answer!r}"


@pytest.mark.parametrize("permission", ["READ_ONLY", "READ_WRITE", "ADMIN", "MCP"])
def test_permissions(world, permission):
    client = world.client(world.hub.key(world.users["birch"], permission))
    order = ["READ_ONLY", "READ_WRITE", "ADMIN"]
    refused = 0
    for route in routes_of(world):
        answer = route.ask(client)
        needed = SUFFICIENT[route.permission]
        if permission == "MCP":
            allowed = route.function in ("health", "keys.validate_self", "mcp")
        else:
            allowed = needed is not None and order.index(permission) >= order.index(needed)
        assert (answer.code == "FORBIDDEN") == (not allowed), f"{route}: {answer!r}"
        if not allowed:
            refused += 1
            body = answer.error
            assert answer.status == 403 and body["granted"] == [permission] and body["required"]
    assert refused > 3


def test_a_key_calls_only_its_functions(world):
    key = world.hub.key(world.users["birch"], "ADMIN", functions=["list_collections", "search", "keys.*"])
    client = world.client(key)
    for route in routes_of(world):
        if route.permission == "O":
            continue
        # Who speaks another protocol is asked again about each thing that it calls: tests/mcp.
        allowed = route.function in ("list_collections", "search", "mcp") or route.function.startswith("keys.")
        answer = route.ask(client)
        assert (answer.code == "FUNCTION_NOT_ALLOWED") == (not allowed), f"{route}: {answer!r}"
        if not allowed:
            assert answer.status == 403 and answer.error["function"] == route.function
    none = world.client(world.hub.key(world.users["birch"], "ADMIN", functions=[]))
    assert none.get("/collections").code == "FUNCTION_NOT_ALLOWED"


def same_but_for(name, answer):
    """Status and body, without the name that was asked for and what differs from request to request."""
    text = answer.text.replace(name, "NAME")
    return answer.status, re.sub(r'"(request_id|timestamp|duration_ms|took_ms|time_ms|time)":("[^"]*"|[\d.e-]+)', "", text)


def test_what_is_anothers_is_what_is_not_there(world):
    acme, birch = world.client("acme"), world.client("birch")
    checked = 0
    for route in routes_of(world):
        if not route.named or route.creating:
            continue
        acme.request("DELETE", "/collections/theirs")
        fill(acme, "theirs")
        before = acme.ok("GET", "/collections/theirs/vectors")
        absent = same_but_for("absent", route.ask(birch, "absent"))
        for name in ("theirs", f"user_{world.users['acme']}:theirs", f"{world.users['acme']}:theirs"):
            assert same_but_for(name, route.ask(birch, name)) == absent, f"{route} about {name}"
        assert acme.ok("GET", "/collections/theirs/vectors") == before, route
        checked += 1
    assert checked > 30
    assert birch.ok("GET", "/collections")["total"] == 0


def test_who_creates_under_anothers_name_touches_nothing_of_theirs(world):
    acme, birch = world.client("acme"), world.client("birch")
    fill(acme, "theirs")

    def theirs():
        return acme.ok("GET", "/collections/theirs/vectors"), [c["name"] for c in acme.ok("GET", "/collections")["collections"]]

    def outcome(route, name):
        answer = route.ask(birch, name)
        made = birch.ok("GET", "/collections")["collections"]
        for collection in made:
            birch.ok("DELETE", f"/collections/{collection['name']}")
        return answer.status, answer.code, [(c["owner_id"], c["vector_count"]) for c in made]

    before, created = theirs(), 0
    for route in routes_of(world):
        if route.named and route.creating:
            for prefix in ("", f"user_{world.users['acme']}:", f"{world.users['acme']}:"):
                absent = outcome(route, prefix + "absent")
                assert outcome(route, prefix + "theirs") == absent and theirs() == before, f"{route} about {prefix}theirs"
                created += len(absent[2])
    assert created >= 5


def only(kind):
    return {"must": [{"key": "kind", "match": {"value": kind}}]}


def test_the_same_question_finds_only_what_is_ones_own(world):
    """Same collection, alias, id, text and filter; twice, for whatever is remembered."""
    clients = {who: world.client(who) for who in world.users}
    for who, client in clients.items():
        client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
        client.ok("PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 0], "payload": {"kind": who, "content": "bee"}}]})
        client.ok("POST", "/qdrant/collections/aliases", {"actions": [{"create_alias": {"alias_name": "now", "collection_name": "docs"}}]})
    for path, body in (("/collections/docs/search", {"vector": [1, 0]}), ("/collections/docs/search/text", {"query": "bee"}),
                       ("/qdrant/collections/now/points/scroll", {"with_payload": True})):
        for kind, _, who in itertools.product((None, *clients), range(2), clients):
            found = json.dumps(clients[who].ok("POST", path, {**body, **({"filter": only(kind)} if kind else {})}))
            assert set(re.findall(r'"kind": "(\w+)"', found)) == ({who} if kind in (None, who) else set()), (path, kind, who)
    clients["birch"].ok("POST", "/qdrant/collections/now/points/delete?wait=true", {"filter": only("acme")})
    assert [client.ok("GET", "/collections/docs")["vector_count"] for client in clients.values()] == [1, 1]


def test_two_tenants_use_one_name(world):
    clients = {name: world.client(name) for name in ("acme", "birch")}
    for n, (name, client) in enumerate(clients.items()):
        client.ok("POST", "/collections", {"name": "docs", "dimension": 2, "metric": "euclidean"})
        client.ok("POST", "/collections/docs/points", {"points": [{"id": i, "vector": [n, i]} for i in range(5 + n)]})
    world.node.restart()
    for n, (name, user) in enumerate(world.users.items()):
        client = world.client(name)
        shown = client.ok("GET", "/collections/docs")
        assert shown["name"] == "docs" and shown["full_name"] == f"user_{user}:docs" and shown["owner_id"] == user
        assert shown["vector_count"] == 5 + n
        for own in ("docs", f"user_{user}:docs", f"{user}:docs"):
            found = client.ok("POST", "/search", {"collection": own, "vector": [n, 0], "limit": 20})["results"]
            assert len(found) == 5 + n and found[0]["id"] == "0"
        assert client.get("/health").headers["X-Tenant-ID"] == user
    clients = {name: world.client(name) for name in ("acme", "birch")}
    clients["acme"].ok("DELETE", "/collections/docs")
    assert clients["acme"].get("/collections/docs").status == 404
    assert clients["birch"].ok("GET", "/collections/docs")["vector_count"] == 6


def history(client, between):
    """The answers to fixed requests, byte for byte but for times."""
    # An operation's id is its time, and the bytes that went out count the digits of durations.
    times = r'"(created_at|updated_at|last_updated|at|start_time|end_time|uptime_seconds|cpu_us|total_cpu_us|operation_id|bytes_out)":("[^"]*"|\w+)'
    told = []

    def ask(method, path, body=None, status=200):
        between()
        answer = client.request(method, path, body)
        assert answer.status == status, f"{path}: {answer!r}"
        told.append((path, re.sub(times, "", same_but_for("\0", answer)[1])))
        return answer.json()

    ask("POST", "/collections", {"name": "docs", "dimension": 2})
    for n in range(20):
        ask("POST", "/insert", {"collection": "docs", "id": f"t{n}", "text": f"bee number {n % 7} and honey"})
        ask("PUT", "/collections/docs/points", {"points": [{"id": f"v{n}", "vector": [1, n], "payload": {"kind": "ab"[n % 2]}}]})
        ask("POST", "/collections/docs/search/text", {"query": "honey bee", "limit": 3})
        ask("POST", "/collections/docs/search", {"vector": [1, 2]})
        ask("POST", "/collections/docs/search", {"vector": [1, 2], "filter": only("a")})
    ask("DELETE", "/collections/docs/vectors/t3")
    cursor = ask("GET", "/collections/docs/vectors?limit=5")["next_cursor"]
    for path in (f"/collections/docs/vectors?cursor={cursor}", "/collections", "/collections/docs", "/collections/empty",
                 "/indexing/progress", "/stats", "/hub/usage/statistics"):
        ask("GET", path)
    ask("GET", "/collections/c0", status=404)
    return told


def test_one_tenants_answers_do_not_depend_on_another(start_world):
    """One user asks the same of two nodes: one is idle, on the other a second tenant works under the same names."""
    idle, world = start_world(), start_world()
    # `vector_count_history` gets another entry when the clock's minute changes: both runs must lie within one.
    if (left := 60 - time.time() % 60) < 25:
        time.sleep(left + 0.1)
    alone = history(idle.client("acme"), lambda: None)
    done, steps = threading.Event(), threading.Semaphore(0)
    world.client("birch").ok("POST", "/collections", {"name": "docs", "dimension": 2})

    def busy(name):
        other = world.client("birch")
        for n in itertools.count():
            for request in (("POST", "/insert", {"collection": name, "text": "honey"}),
                            ("POST", "/insert", {"collection": "docs", "id": f"t{n}", "text": f"honey bee {n}"}),
                            ("PUT", "/collections/docs/points", {"points": [{"id": f"v{n}", "vector": [1, 2], "payload": {"kind": "a"}}]}),
                            ("POST", "/collections/docs/search/text", {"query": "honey bee", "limit": 3}),
                            ("POST", "/collections/docs/search", {"vector": [1, 2], "filter": only("a")}),
                            ("DELETE", f"/collections/{name}")):
                if done.is_set():
                    return
                other.ok(*request)
                steps.release()

    def keep_step():
        assert steps.acquire(timeout=60), others

    with ThreadPoolExecutor(3) as pool:
        others = [pool.submit(busy, f"c{n}") for n in range(3)]
        try:
            together = history(world.client(idle.keys["acme"]), keep_step)
        finally:
            done.set()
    for other in others:
        other.result()
    assert together == alone
