"""wagglectl and the console call no compatibility route."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
ROUTES = re.findall(r"^\| `POST (/\S+)`", (ROOT / "docs/reference/compatibility.md").read_text(), re.MULTILINE)


def calls_in(source):
    """A client may put a path together, so it is known by what follows the collection's name."""
    endings = {route.removeprefix("/collections/{name}") for route in ROUTES} - {"/vectors"}
    names = "|".join(re.escape(ending[1:]) for ending in endings)
    found = re.findall(rf"""(?:["'`}}]/(?:{names})|["'](?:search/\w+|hybrid_search))["'`?]""", source)
    # Points are listed by a GET of this path.
    return found + re.findall(r"""(?:post\(|"POST").*/vectors["'`]""", source)


@pytest.mark.parametrize(
    "call",
    [
        'request.target = "/insert_texts?create=false";',
        'api_.post(target(collection, "/search"), body);',
        'const route = "search/text";',
        "api.post(path`/collections/${name}/hybrid_search`, body);",
        'api.send("POST", path`/collections/${name}/vectors`, { body });',
    ],
)
def test_a_call_is_recognized(call):
    assert calls_in(call)


@pytest.mark.parametrize(("folder", "pattern"), [("tools/wagglectl", "*.?pp"), ("net/console/ui", "*.js")])
def test_no_client_calls_one(folder, pattern):
    calls = {file.name: calls_in(file.read_text()) for file in (ROOT / folder).rglob(pattern)}
    assert calls
    assert {name: found for name, found in calls.items() if found} == {}
