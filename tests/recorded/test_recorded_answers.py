"""Every data route and protocol answers as recorded, except for the rows of corrected.jsonl. See the README."""

import json
import lzma
import math
import os
import re
from pathlib import Path

import pytest

from graphql_client import data
from grpc_examples import METHODS
from mcp_client import Mcp
from recorder import GROUPS, cases_of, recording

HERE = Path(__file__).parent
CORRECTED = HERE / "corrected.jsonl"
ABSENT = "(absent)"


@pytest.fixture(scope="module")
def recorder(tmp_path_factory):
    with recording(tmp_path_factory.mktemp("recorded")) as running:
        yield running


def differences(old, new, path=""):
    """(path, old, new) of the smallest parts that differ."""
    kinds = {type(old), type(new)}
    if kinds == {dict}:
        for key in old | new:
            yield from differences(old.get(key, ABSENT), new.get(key, ABSENT), f"{path}/{key}")
    elif kinds == {list} and len(old) == len(new):
        for index, pair in enumerate(zip(old, new, strict=True)):
            yield from differences(*pair, f"{path}/{index}")
    elif kinds == {int} and path.endswith("/usage/bytes_out"):
        # gRPC is metered by a JSON form that the client does not see, with times and versions of any length.
        if abs(old - new) > 12 + old / 20:
            yield path, old, new
    elif kinds in ({float}, {float, int}) and "/payload/" not in path:
        if not math.isclose(old, new, rel_tol=1e-5, abs_tol=2e-6):  # CPUs sum in different orders
            yield path, old, new
    elif old != new or len(kinds) > 1:
        yield path, old, new


def corrections():
    return {row["row"]: row for row in map(json.loads, CORRECTED.read_text().splitlines())}


def describe(case):
    options = f"{' twice' if case.twice else ''}{'' if case.key == 'admin' else ' as ' + case.key}"
    return f"{case.verb} {case.target}{options} {json.dumps(case.body, ensure_ascii=False)}"[:300]


@pytest.mark.parametrize("group", GROUPS)
def test_answers_are_as_recorded(recorder, group):
    file, rows, cases = HERE / "answers" / f"{group}.json.xz", recorder.record(group), cases_of(group)
    recorded = json.loads(lzma.decompress(file.read_bytes())) if file.exists() else {}
    if os.environ.get("RECORD_NEW_ROWS"):
        recorded = {name: recorded.get(name, row) for name, row in rows.items()}
        file.write_bytes(lzma.compress(json.dumps(recorded, sort_keys=True).encode()))
    assert rows.keys() == recorded.keys()
    lines = (line.split(":", 1) for line in os.environ.get("CORRECT_ROWS", "").splitlines())
    reasons = {name: reason.strip() for names, reason in lines for name in names.split()}
    corrected, report = corrections(), []
    for name, row in rows.items():
        found = list(differences(recorded[name], row))
        now = {path: new for path, _, new in found}
        if name in reasons:
            corrected[name] = {"row": name, "why": reasons[name], "request": describe(cases[name]), "now": now}
            CORRECTED.write_text(
                "".join(json.dumps(corrected[one], ensure_ascii=False) + "\n" for one in sorted(corrected))
            )
        if name in corrected:
            found = list(differences(corrected[name]["now"], now))
        if found:
            report.append(f"{name} {describe(cases[name])}")
            report += [f"    {path}: {old!r:.200} -> {new!r:.200}" for path, old, new in found[:4]]
    if report:
        pytest.fail("\n".join(report), pytrace=False)


def test_each_correction_changes_a_recorded_row():
    rows = {name for group in GROUPS for name in cases_of(group)}
    assert [name for name, row in corrections().items() if not (name in rows and row["why"] and row["now"])] == []


# Routes and tools that neither read nor write the points of a collection, or that are newer than the recordings.
OTHER_ROUTES = re.compile(
    r"\w+ /(api|auth|cluster|hub|replication|cypher|data|graph|schema|ingest|knn_traverse"
    r"|mcp|graphi?ql|ui|property_keys|slow_queries)\b.*"
    r"|GET (/qdrant)?/?(|health|healthz|livez|readyz|status|openapi.json|docs|(prometheus/)?metrics|telemetry|cluster)"
    r"|GET /indexing/progress|PATCH /collections/{name}|\w+ /qdrant/collections/{name}/(snapshots.*|cluster)"
    r"|POST /collections/{name}/query|\w+ /collections/{name}/(documents.*|backlog|reembed|files/.*)|\w+ /files/.*"
)
OTHER_FIELDS = {"query"}
OTHER_TOOLS = {"create_node", "create_relationship", "execute_cypher", "get_stats", "knn_search"}


def test_no_data_route_is_left_out(recorder):
    sent = "\n".join({f"{case.verb} {case.target.split('?')[0]}" for cases in GROUPS.values() for case in cases()})
    paths = recorder.admin.ok("GET", "/openapi.json")["paths"]
    routes = [f"{verb.upper()} {path}" for path, verbs in paths.items() for verb in verbs]
    wanted = [re.sub(r"{\w+}", r"[^/\\n]+", route) for route in routes if not OTHER_ROUTES.fullmatch(route)]
    wanted += ["GRPC " + path.split("/")[-1] for path in METHODS if path.startswith("/qdrant.Points/")]
    wanted += ["MCP " + tool for tool in Mcp(recorder.admin).tools().keys() - OTHER_TOOLS]
    roots = data(recorder.admin, "{ __schema { queryType { fields { name } } mutationType { fields { name } } } }")
    fields = {field["name"] for root in roots["__schema"].values() for field in root["fields"]}
    wanted += [f"GRAPHQL .* {name}[( ].*" for name in fields - OTHER_FIELDS]
    assert [pattern for pattern in wanted if not re.search(f"^{pattern}$", sent, re.MULTILINE)] == []
