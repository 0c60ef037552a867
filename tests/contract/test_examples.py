"""Each operation of the document has an example, each example works, and what it is answered is what the document says."""
import contextlib

import jsonschema
import pytest

from api_document import ApiDocument
from examples import REALMS, examples_of

# These take away what others need.
LAST = ["/hub/tenant/cleanup", "/cluster/migrations/{id}", "/cluster/nodes/{id}"]


@pytest.mark.parametrize("realm", REALMS, ids=lambda realm: realm.__name__)
def test_every_example_works(make_node, realm):
    with contextlib.ExitStack() as until_done:
        place = realm(make_node, until_done)
        document = ApiDocument(place.client.ok("GET", "/openapi.json"))
        mine = sorted(filter(realm.has, examples_of(document.document)), key=lambda e: e.path in LAST and e.method != "GET")
        assert mine
        faults = [fault for example in mine for fault in faults_of(document, place, example)]
        assert not faults, "\n".join(faults)


def faults_of(document, place, example):
    if example.is_("GET", "/mcp"):
        return []  # an answer without an end: tests/mcp/test_streams.py
    if example.path.startswith("/.well-known/"):
        return []  # needs an issuer: tests/mcp/test_oauth.py
    if example.missing:
        return [f"{example}: no example of {', '.join(example.missing)}"]
    client, real, headers = place.ready(example)
    target, answer = example.ask(client, real, headers)
    said = f"{example.method} {target}: {answer!r}"
    if answer.status not in ((409,) if example.never else (200, 202, 204)):
        return [said]
    body = answer.json() if (answer.headers["Content-Type"] or "").startswith("application/json") else None
    wrong = document.faults(example.method, target, answer.status, body)
    if isinstance(body, dict) and (body.get("success") is False or body.get("matched") == 0 or body.get("errors")):
        wrong.append("it did nothing")
    return [f"{said}: {fault}" for fault in wrong]


def test_every_example_is_what_the_document_says(node):
    document = node.client().ok("GET", "/openapi.json")
    for example in examples_of(document):
        if example.body is not None:
            schema = example.takes["content"]["application/json"]["schema"]
            jsonschema.Draft202012Validator({**schema, "components": document["components"]}).validate(example.body)
