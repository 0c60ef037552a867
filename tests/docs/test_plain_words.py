"""What a node and the programs say about themselves uses the manual's words, not the code's."""

import re
import subprocess

import pytest
import source_tables
from command_table import commands

from mcp_client import Mcp
from node import Node, build_dir

# The code's word, as a pattern, and the manual's (docs/internals/architecture.md, "Names in the code").
COINED = {
    "cluster mode": "multi-tenant mode",
    "spread": "distributed",
    "at home": "in the primary group",
    "walks?": "graph search",
    "sketch(es)?": "1-bit pre-filter",
    "excerpts?": "filter cache",
    "(go|goes|gone) over again": "refinement pass",
    "(the|its) past": "point-in-time recovery",
    r"(bring|brings|brought)( \w+){0,3} back": "restore",
    "points? (that )?ends?|after their end": "expiry",
    "sleeps?|asleep": "hibernated",
    "awake": "loaded",
    "doors?": "listener",
    "lets? in": "admit",
    "news": "events",
    "standing": "status",
    "wish(es)?": "request options",
    "books?": "registry",
    "boards?": "cache",
    "roll(?! back)": "catalog",
    "keepers?": "service",
    "cards?": "node identity",
    "at work": "running",
    "gives? way": "yields",
    "pieces?": "chunk",
    "a double": "a mock",
    "alone": "single-node",
    "mends?": "fix",
    "anew": "again",
    "by (itself|themselves)": "automatically",
    "who leads": "the leader",
}


def coined_words(texts):
    return [
        f"{text!r}: write '{plain}' for '{found[0]}'"
        for text in texts
        for pattern, plain in COINED.items()
        if (found := re.search(rf"\b({pattern})\b", text, re.I))
    ]


def prose(value):
    """Yields the summaries, titles and descriptions anywhere in a JSON value."""
    if isinstance(value, list):
        for element in value:
            yield from prose(element)
    elif isinstance(value, dict):
        for key, member in value.items():
            if key in ("summary", "title", "description") and isinstance(member, str):
                yield member
            else:
                yield from prose(member)


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        yield node.start().client()


def test_coined_words_are_noticed():
    assert len(coined_words(["Bring a snapshot back", "News from HiveHub", "Live points of the awake shards"])) == 3
    assert not coined_words(["Roll back a plan", "See waggle_collections_spread_total", "Discard the results"])


def test_openapi_document(client):
    texts = list(prose(client.get("/openapi.json").json()))
    assert "Restore a snapshot" in texts
    assert not coined_words(texts)


def test_mcp_tool_list(client):
    texts = list(prose(Mcp(client).call("tools/list")))
    assert {"Create an empty collection.", "Name of the collection"} <= set(texts)
    assert not coined_words(texts)


def test_metric_help(client):
    served = dict(re.findall(r"^# HELP (\w+) (.*)$", client.get("/metrics").text, re.M))
    # A node registers only the metrics of its mode, so the others are read from the sources.
    registration = rf'"((?:waggle|vectorizer|process)_\w+)",((?:\s*{source_tables.STRING})+)'
    registered = [
        found
        for folder in source_tables.NODE_FOLDERS
        for found in re.findall(registration, source_tables.sources(folder))
    ]
    assert served
    assert set(served) | set(source_tables.metrics().rows) <= {name for name, _ in registered}
    assert not coined_words([*served.values(), *(text for _, text in registered)])


def test_help_of_every_command():
    leaves = [command.split() for command in commands(build_dir()).rows]
    paths = {tuple(words[: length + 1]) for words in leaves for length in range(len(words))}
    assert {("waggled",), ("wagglectl", "cluster", "backup")} <= paths
    texts = [
        subprocess.check_output([build_dir() / "tools" / name / name, *words, "--help"], text=True, timeout=60)
        for name, *words in sorted(paths)
    ]
    assert not coined_words(line for text in texts for line in text.splitlines())
