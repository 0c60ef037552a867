"""How many sources an edit of a header recompiles, and what a handler can see (ADR 0108)."""

import re
from functools import cache
from pathlib import PurePosixPath

import pytest

from test_tidy import complain, text_of, tracked

OPERATIONS = "storage/log/operation.hpp"
RECORDS = "storage/apply/records.hpp"
STATE_MACHINE = "storage/apply/state_machine.hpp"
SETTINGS = "subprojects/config/config/settings.hpp"
MESSAGES = "actors/protocol/messages.hpp"
SERVICES = "actors/protocol/services.hpp"

# Sources that include the header, directly or not. Tests count.
REACH_MAX = {OPERATIONS: 215, RECORDS: 130, STATE_MACHINE: 75, SETTINGS: 80, MESSAGES: 200, SERVICES: 170}
DATA_FOLDERS = (
    "actors/cypher/",
    "actors/operations/",
    "net/bolt/",
    "net/graph/",
    "net/graphql_front/",
    "net/grpc/",
    "net/mcp/",
    "net/qdrant/",
    "net/vectorizer/",
)
SEE_THE_NODE = {
    "net/mcp/tools.cpp": "admits tool calls at the quota ledger",
    "net/qdrant/service.cpp": "describes the cluster",
    "net/qdrant/shards.cpp": "describes the placement of shards",
    "net/rest/server.cpp": "describes the node",
}


@cache
def include_graph():
    files = set(tracked(".cpp", ".hpp"))

    def resolve(path, name):
        places = (str(PurePosixPath(path).parent / name), name, f"subprojects/{name.split('/')[0]}/{name}")
        return next((place for place in places if place in files), None)

    names = {path: re.findall(r'^#include "(.*)"', text_of(path), re.M) for path in files}
    return {path: [found for name in names[path] if (found := resolve(path, name))] for path in files}


@cache
def seen_by(path):
    return frozenset({path}).union(*map(seen_by, include_graph()[path]))


def chain(path, header):
    if path == header:
        return path
    return f"{path} -> {chain(next(one for one in include_graph()[path] if header in seen_by(one)), header)}"


def reach(header):
    return [path for path in include_graph() if path.endswith(".cpp") and header in seen_by(path)]


@pytest.mark.parametrize("header", REACH_MAX)
def test_an_edit_reaches_few_sources(header):
    direct = [path for path, included in include_graph().items() if header in included]
    widest = sorted(((len(reach(path)), path) for path in direct), reverse=True)[:3]
    assert len(direct) < len(reach(header)), "indirect includes were not followed"
    assert len(reach(header)) <= REACH_MAX[header], f"declare its types forward in one of {widest}"


def test_the_headers_of_every_handler_are_narrow():
    common = ("net/rest/handler.hpp", "net/rest/routes.hpp", "net/admin/handlers.hpp", "actors/operations/context.hpp")
    complain([chain(path, header) for path in common for header in REACH_MAX if header in seen_by(path)])


def test_data_handlers_see_neither_the_state_machine_nor_the_actors_nor_all_settings():
    native = [path for path in reach("net/rest/handlers.hpp") if path.startswith("net/")]
    handlers = {*native, *(path for path in include_graph() if path.startswith(DATA_FOLDERS))} - set(SEE_THE_NODE)
    hidden = (STATE_MACHINE, SETTINGS, MESSAGES, SERVICES)
    complain([chain(path, header) for path in sorted(handlers) for header in hidden if header in seen_by(path)])
