"""Every route and MCP tool refuses what it does not declare. The cases come from the node's own tables."""

import contextlib
import copy

import pytest

from examples import REALMS, examples_of
from mcp_client import CORE_PATH, Mcp

STRANGER = "zz_stranger"
# Pages and probes take no input. HiveHub may add members to its events.
TAKES_ANYTHING = ("/hub/events",)
# The body of these is a file or another protocol's message.
OWN_BODIES = ("/mcp", "/graphql", "/hub/backups/upload")


def resolved(document, schema):
    while "$ref" in schema and not schema["$ref"].endswith("/Filter"):
        schema = document["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    return schema


def alternatives(document, schema):
    schema = resolved(document, schema)
    return [one for each in schema["anyOf"] for one in alternatives(document, each)] if "anyOf" in schema else [schema]


def strangers_in(document, schema):
    """For each object that the schema declares, the path to it and a value that has an unknown member there."""
    for one in alternatives(document, schema):
        if "items" in one:
            yield from ((path, [value]) for path, value in strangers_in(document, one["items"]))
        if "properties" in one:
            yield STRANGER, {STRANGER: 1}
            for name, member in one["properties"].items():
                yield from ((f"{name}.{path}", {name: value}) for path, value in strangers_in(document, member))


def ill_typed_in(document, schema):
    for name, member in resolved(document, schema).get("properties", {}).items():
        types = {one.get("type", "string" if "const" in one else "any") for one in alternatives(document, member)}
        if "any" not in types and types != {"null"}:
            yield name, {name: "true" if "string" not in types else True if "boolean" not in types else 1}


def changed(example, **members):
    other = copy.copy(example)
    vars(other).update(members)
    return other


def spoiled_requests(document, example):
    """Each is the example with one fault, beside the name that the refusal must give."""
    query = {"in": "query", "name": STRANGER, "example": "1"}
    yield STRANGER, changed(example, parameters=[*example.parameters, query])
    for declared in example.parameters:
        if declared["in"] == "query" and declared["schema"].get("type") == "boolean":
            others = [one for one in example.parameters if one is not declared]
            yield declared["name"], changed(example, parameters=[*others, {**declared, "example": "maybe"}])
    if example.method == "DELETE" and example.path != "/mcp":
        yield "path", changed(example, path=example.path + "/")
    if example.takes_file or example.path in OWN_BODIES or example.never:
        return
    if not example.takes:
        yield "body" if example.method == "GET" else STRANGER, changed(example, body={STRANGER: 1})
    elif example.path.startswith("/qdrant"):
        yield STRANGER, changed(example, body={**example.body, STRANGER: 1})
    else:
        schema = example.takes["content"]["application/json"]["schema"]
        for name, members in (*strangers_in(document, schema), *ill_typed_in(document, schema)):
            yield name, changed(example, body={**example.body, **members})


@pytest.mark.parametrize("realm", REALMS, ids=lambda realm: realm.__name__)
def test_every_route_refuses_unknown_and_ill_typed_input(make_node, realm):
    faults, checked = [], 0
    with contextlib.ExitStack() as until_done:
        place = realm(make_node, until_done)
        document = place.client.ok("GET", "/openapi.json")
        for example in filter(realm.has, examples_of(document)):
            operation = document["paths"][example.path][example.method.lower()]
            if example.path in TAKES_ANYTHING or (example.method, operation["x-waggle-permission"]) == ("GET", "P"):
                continue
            # A cluster need not be prepared for a request that is refused before anything is looked up.
            client, real, headers = (place.client, {}, {}) if realm.__name__ == "Nodes" else place.ready(example)
            for name, spoiled in spoiled_requests(document, example):
                target, answer = spoiled.ask(client, real, headers)
                checked += 1
                if answer.status != 400 or f'"field":"{name}"' not in answer.text:
                    faults.append(f"{example.method} {target} {spoiled.body} should refuse {name}: {answer!r}")
    assert checked and not faults, "\n".join(faults)


@pytest.mark.parametrize("path", ["/mcp", CORE_PATH])
def test_every_tool_refuses_unknown_and_ill_typed_arguments(single, path):
    mcp = Mcp(single.client, path=path)
    tools = mcp.tools()
    assert len(tools) > 5
    for name, tool in tools.items():
        assert mcp.fault(name, **{STRANGER: 1})["details"]["field"] == STRANGER, name
        for argument, schema in tool["inputSchema"].get("properties", {}).items():
            wrong = 1 if "boolean" in schema["type"] else True
            assert mcp.fault(name, **{argument: wrong})["code"] == "VALIDATION_ERROR", (name, argument)
            assert f"'{argument}'" in mcp.fault(name, **{argument.upper(): wrong})["message"], (name, argument)


@pytest.mark.parametrize("target", ["/mcp?tool=core", "/mcp?tools=cor"])
def test_a_mistyped_tool_set_is_refused(single, target):
    answer = Mcp(single.client, path=target).send("tools/list")
    assert answer.status == 400 and "tools" in answer.text
