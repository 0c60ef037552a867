"""How much of the build an edit of a header recompiles, and what a handler can see (ADR 0108)."""

import re
from functools import cache
from pathlib import PurePosixPath

import pytest

from test_tidy import complain, text_of, tracked
from test_unity_files import unity_files

OPERATIONS = "storage/log/operation.hpp"
RECORDS = "storage/apply/records.hpp"
STATE_MACHINE = "storage/apply/state_machine.hpp"
SETTINGS = "subprojects/config/config/settings.hpp"
MESSAGES = "actors/protocol/messages.hpp"
SERVICES = "actors/protocol/services.hpp"
MECHANISMS = (OPERATIONS, RECORDS, STATE_MACHINE, SETTINGS, MESSAGES, SERVICES)

# Percent of the programs' lines that are compiled again, which stands for compile time. A unity file counts whole.
REACH_MAX = {
    "storage/kv/kv_store.hpp": 35,
    "storage/apply/collection_record.hpp": 43,
    "storage/apply/tenant_record.hpp": 38,
    "actors/data/collection_reader.hpp": 25,
    OPERATIONS: 33,
    RECORDS: 27,
    STATE_MACHINE: 9,
    SETTINGS: 16,
    MESSAGES: 27,
    SERVICES: 24,
}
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
    "actors/cypher/graph_migration.cpp": "is a service of the node, and no handler",
    "actors/cypher/graph_migration.hpp": "likewise",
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


@cache
def units():
    sources = {path for path in include_graph() if path.endswith(".cpp") and not path.startswith("tests/")}
    joined = [unit for unit in unity_files() if sources.issuperset(unit)]
    alone = [[path] for path in sources.difference(*joined)]
    return [(unit, sum(text_of(path).count("\n") for path in unit)) for unit in joined + alone]


def percent_rebuilt(header):
    reached = set(reach(header))
    return 100 * sum(lines for unit, lines in units() if reached.intersection(unit)) / sum(n for _, n in units())


@pytest.mark.parametrize("header", REACH_MAX)
def test_an_edit_rebuilds_a_bounded_share(header):
    direct = [path for path, included in include_graph().items() if header in included]
    widest = sorted(direct, key=percent_rebuilt, reverse=True)[:3]
    assert len(direct) < len(reach(header)), "indirect includes were not followed"
    assert percent_rebuilt(header) <= REACH_MAX[header], f"declare its types forward in one of {widest}"


def test_the_headers_of_every_handler_are_narrow():
    common = ("net/rest/handler.hpp", "net/rest/routes.hpp", "net/admin/handlers.hpp", "actors/operations/context.hpp")
    complain([chain(path, header) for path in common for header in MECHANISMS if header in seen_by(path)])


def test_data_handlers_see_neither_the_state_machine_nor_the_actors_nor_all_settings():
    native = [path for path in reach("net/rest/handlers.hpp") if path.startswith("net/")]
    handlers = {*native, *(path for path in include_graph() if path.startswith(DATA_FOLDERS))} - set(SEE_THE_NODE)
    hidden = (STATE_MACHINE, SETTINGS, MESSAGES, SERVICES)
    complain([chain(path, header) for path in sorted(handlers) for header in hidden if header in seen_by(path)])
