"""Every member and query parameter that Qdrant's client can send works, is refused by name, or is a tuning hint."""

import collections
import functools
import json
import pathlib
import re

import pytest

from client_types import ClientTypes
from member_classes import EXAMPLES, HINTS, PARAMETERS, REFUSED, REFUSED_TYPES, WORKS
from npm_packages import installed

MALFORMED = [[True]]
# `body` has the member and `plain` lacks it.
Case = collections.namedtuple("Case", "kind type member body plain")


@pytest.fixture(scope="module")
def types():
    return ClientTypes(installed(pathlib.Path(__file__).resolve().parent / "client"))


def classify(name, member):
    for kind, table in (("refused", REFUSED), ("hint", HINTS)):
        for key in (f"{name}.{member}", member):
            if key in table:
                return kind, table[key]
    works = member in EXAMPLES.get(name, {}) or member in WORKS.get(name, "").split()
    return "works" if works else "unclassified", MALFORMED


def with_member(name, member, value):
    # A condition has one test.
    example = {"key": "n"} if name == "FieldCondition" and member != "key" else EXAMPLES.get(name, {})
    return {**example, member: value}


def embed(value, wrappers):
    return functools.reduce(lambda inner, wrap: wrap(inner), reversed(wrappers), value)


def cases_of(types, operation):
    """Each type that the body can contain, at its shallowest place. Nothing below a refused member is visited."""
    queue, seen = collections.deque((name, []) for name, _ in operation.types), set()
    while queue:
        name, wrappers = queue.popleft()
        if name in seen:
            continue
        seen.add(name)
        if name in REFUSED_TYPES:
            value, named = REFUSED_TYPES[name]
            yield Case("refused", name, named, embed(value, wrappers), None)
            continue
        queue.extend((inner, [*wrappers, wrap]) for inner, wrap in types.alternatives(name))
        values = types.enum_values(name)
        for value in values:
            kind, _ = classify(name, value)
            yield Case("valid" if kind == "works" else kind, name, value, embed(value, wrappers), embed(None, wrappers))
        plain = embed(EXAMPLES.get(name, {}), wrappers)
        if types.members(name):
            yield Case("valid", name, "", plain, None)
        for member, references in types.members(name).items():
            kind, value = classify(name, member)
            place = [*wrappers, functools.partial(with_member, name, member)]
            yield Case(kind, name, member, embed(value, place), plain)
            if kind != "refused":
                queue.extend((inner, [*place, wrap]) for inner, wrap in references)


class Sender:
    """Sends the requests of one operation, each to the same points."""

    def __init__(self, qdrant, operation):
        self.qdrant, self.operation = qdrant, operation
        self.path = re.sub(r"\{\w+\}", "1", operation.path.replace("{collection_name}", "docs"))
        self.creates = (operation.method, self.path) == ("PUT", "/collections/docs")
        self.snapshot = ""
        self.reset()
        self.original = self.points()

    def fill(self):
        self.qdrant.upsert(*((n, [n, 1], {"n": n}) for n in (1, 2, 3)))

    def reset(self):
        self.qdrant.ok("DELETE", "/collections/docs")
        if self.creates:
            return
        sparse = {"sparse_vectors": {"words": {}}} if self.operation.method == "PATCH" else {}
        self.qdrant.collection(distance="Dot", **sparse)
        self.fill()
        if self.path.endswith("/snapshots/recover"):
            self.snapshot = self.qdrant.ok("POST", "/collections/docs/snapshots")["name"]
        if self.path == "/collections/aliases":
            alias = {"alias_name": "then", "collection_name": "docs"}
            self.qdrant.ok("POST", self.path, {"actions": [{"create_alias": alias}]})

    def points(self):
        body = {"with_vector": True, "filter": {"must_not": [{"key": "n", "match": {"value": 3}}]}}
        return self.qdrant.request("POST", "/collections/docs/points/scroll", body).json().get("result")

    def send(self, body, query=""):
        """The response, and its outcome: what a read of points returns, or else the points that are left."""
        text = None if body is None else json.dumps(body).replace("SNAPSHOT", self.snapshot)
        if self.operation.method == "DELETE" and self.path.startswith(snapshots := "/collections/docs/snapshots"):
            self.path = f"{snapshots}/{self.qdrant.ok('POST', snapshots)['name']}"
        response = self.qdrant.request(self.operation.method, self.path + query, text)
        if response.status == 200 and "consistency" in self.operation.parameters:
            return response, response.json()["result"]
        if response.status == 200 and self.creates:
            self.fill()
        left = self.points()
        if left != self.original or self.path in ("/collections/aliases", "/collections/docs/vectors/1"):
            self.reset()
        return response, left

    def fault(self, case):
        if case.kind == "unclassified":
            return "add it to member_classes.py"
        response, outcome = self.send(case.body)
        if case.kind == "valid":
            passed = response.status == 200
        elif case.kind == "hint":
            passed = response.status == 200 and outcome == self.send(case.plain)[1]
        else:
            # The refusal of a malformed value shows that a working member is read. Other files test what it does.
            passed = response.status in (400, 501) and outcome == self.original
            passed = passed and (case.kind == "works" or case.member in response.json()["status"]["error"])
        return None if passed else f"{case.body} got {response.status} {response.text[:150]}"


def test_no_member_of_the_client_is_ignored(qdrant, types):
    faults, sent = [], set()
    # Reads come first, because the types that they share with writes are cheaper to check there.
    for name, operation in sorted(types.operations.items(), key=lambda one: "consistency" not in one[1].parameters):
        if not operation.types and not operation.parameters:
            continue
        if name == "recover_from_uploaded_snapshot":
            continue  # it takes a form; test_snapshot_files.py covers its parameters
        sender, cases = Sender(qdrant, operation), list(cases_of(types, operation))
        plain = cases[0].body if cases else None
        response, outcome = sender.send(plain)
        if response.status != 200:
            assert response.code in ("NOT_IMPLEMENTED", "ROUTE_NOT_FOUND", "METHOD_NOT_ALLOWED"), (name, response)
            continue
        query = "&".join(f"{parameter}={PARAMETERS[parameter]}" for parameter in operation.parameters)
        response, with_parameters = sender.send(plain, "?" + query)
        assert (response.status, with_parameters) == (200, outcome), (name, query)
        for case in cases:
            if case.kind in ("works", "valid") and (case.type, case.member) in sent:
                continue
            sent.add((case.type, case.member))
            if fault := sender.fault(case):
                faults.append(f"{name}: {case.type}.{case.member} ({case.kind}): {fault}")
    assert not faults, "\n".join(faults)
    # A walk that stops early would leave rows of the tables unused.
    reached = {key for name, member in sent for key in (name, member, f"{name}.{member}")}
    assert not {*EXAMPLES, *WORKS, *REFUSED, *REFUSED_TYPES, *HINTS} - reached


def test_a_new_member_is_in_no_class(types, monkeypatch):
    monkeypatch.setitem(
        types.schemas, "SearchParams", types.schemas["SearchParams"] + "\n" + 12 * " " + "zone?: string"
    )
    cases = cases_of(types, types.operations["query_batch_points"])
    assert [(case.type, case.member) for case in cases if case.kind == "unclassified"] == [("SearchParams", "zone")]
