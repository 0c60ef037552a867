"""Reads routes, configuration keys, metrics, error codes and limits from the C++ sources.

A running node would not do: it registers only the metrics of its mode, and reports neither ranges nor limits.
"""

import math
import re
from functools import cache
from pathlib import Path

from markdown_tables import Rows, Table

ROOT = Path(__file__).resolve().parents[2]
NODE_FOLDERS = ("subprojects", "storage", "cluster", "actors", "net", "tools/waggled")
KEY_TABLE = "subprojects/config/config/key_table.cpp"
STRING = r'"(?:[^"\\]|\\.)*"'

# Constants of waggle::limits that tune the implementation and bound no request.
INTERNAL_LIMITS = {
    "audit_records_waiting_max",
    "body_bytes_on_worker_max",
    "job_turn_us_max",
    "pipelined_requests_max",
    "proposal_batch_bytes_max",
    "proposal_batch_entries_max",
    "shard_turn_bytes_max",
}

# Limits that are defined next to the code that enforces them, by folder. An API's limit may be in the operations.
LOCAL_LIMITS = {
    "subprojects/graphql": ["document_bytes_max"],
    "net/graph": ["tool_result_bytes_max"],
    "net/mcp": ["batch_messages_max", "body_bytes_max"],
    "net/qdrant": [
        "actions_max",
        "answer_bytes_max",
        "feedback_items_max",
        "held_floats_max",
        "listed_keys_max",
        "matrix_entries_max",
        "mmr_candidates_max",
        "query_examples_max",
        "query_steps_max",
        "strict_key_bytes_max",
    ],
    "net/rest": [
        "answer_bytes_max",
        "cursor_page_bytes_max",
        "filtered_skipped_max",
        "snapshots_max",
        "top_members_max",
    ],
    "storage/apply": ["collection_aliases_max", "written_bytes_max"],
    "storage/payload": [
        "filter_depth_max",
        "filter_polygon_points_max",
        "filter_text_bytes_max",
        "filter_values_max",
        "filter_words_max",
        "keys_max",
    ],
    "storage/text": ["beginnings_max", "phrase_words_max", "phrases_max"],
}


def read(path: str | Path) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


@cache
def sources(folder: str) -> str:
    return "\n".join(read(path) for path in sorted((ROOT / folder).rglob("*.[ch]pp")))


def constant(name: str, source: str) -> int:
    definitions = re.findall(rf"constexpr [\w:]+ {name} = ([^;]+);", source)
    if len(definitions) != 1:
        raise ValueError(f"expected one definition of the constant {name}, found {len(definitions)}")
    return evaluate(definitions[0], source)


def evaluate(expression: str, source: str) -> int:
    """Evaluates shifts and products of integer literals and of the constants that `source` defines."""
    expression = re.sub(r"std::\w+\{(\d+)\}", r"\1", expression).strip()
    if "<<" in expression:
        value, bits = expression.split("<<")
        return evaluate(value, source) << evaluate(bits, source)
    if "*" in expression:
        return math.prod(evaluate(factor, source) for factor in expression.split("*"))
    if expression[0].isdigit():
        return int(expression.replace("'", "").rstrip("uUlL"))
    if expression.startswith("limits::"):
        return constant(expression.removeprefix("limits::"), shared_limits())
    return constant(expression, source)


def shared_limits() -> str:
    return "".join(re.findall(r"^namespace waggle::limits \{.*?^\}", sources("subprojects/base"), re.M | re.S))


def code_list(words: list[str]) -> str:
    return ", ".join(f"`{word}`" for word in words if word)


def routes() -> Table:
    letters = dict(re.findall(r"(\w+) = '([A-Z])'", read("net/rest/routes.hpp")))
    found = re.findall(r'\{"([A-Z]+)",\s*"(/[^"]*)",\s*needs::(\w+),\s*"([^"]+)",\s*([\w:]+),', sources("net"))
    rows = {
        f"{method} {path}": [letters[permission], f"`{function}`"]
        for method, path, permission, function, handler in found
        if handler != "not_implemented"
    }
    return Table(("Route", "Class", "Function", "Description"), rows)


def key_type(spec: dict[str, str], source: str) -> str:
    kind = spec.get("kind", "text")
    if kind == "choice":
        return code_list(spec["choices"].split("|"))
    if kind in ("integer", "size", "duration"):
        lowest = evaluate(spec.get("min", "0"), source)
        highest = spec.get("max", "any")
        bounds = f"≥ {lowest:,}" if highest == "any" else f"{lowest:,} to {evaluate(highest, source):,}"
        return f"{bounds} {spec.get('unit', '')}".strip() + (", `unlimited`" if "unlimited" in spec else "")
    length = f", ≥ {spec['secret_bytes_min']} bytes" if "secret_bytes_min" in spec else ""
    return kind.replace("_", " ") + length


def key_notes(spec: dict[str, str]) -> str:
    names = code_list([spec.get("alias", ""), *spec.get("env", "").split()])
    return ", ".join(filter(None, ["reloadable" if spec.get("reload") == "true" else "", names]))


def key_specs() -> list[dict[str, str]]:
    """The members of each row of the table of configuration keys."""
    return [
        {name: value.strip().strip('"') for name, value in re.findall(rf"\.(\w+) =\s*({STRING}|[^,]+)", body)}
        for body in re.findall(rf'key_spec\{{((?:{STRING}|[^"}}])*)\}}', read(KEY_TABLE))
    ]


def configuration() -> Table:
    source = read(KEY_TABLE)
    rows: Rows = {}
    for spec in key_specs():
        default = spec.get("fallback", "").replace(r"\\,", ",")
        rows[spec["path"]] = [key_type(spec, source), code_list([default]), key_notes(spec)]
    return Table(("Key", "Values", "Default", "Notes", "Description"), rows)


def metrics() -> Table:
    registration = (
        r'\b(counter|gauge|histogram|summary)[(,]\s*"((?:waggle|vectorizer|process)_\w+)",'
        rf'(?:\s*{STRING})+(?:,\s*\{{("[^}}]*)\}})?'
    )
    rows = {
        name: [kind, code_list(re.findall(r'"(\w+)"', labels))]
        for folder in NODE_FOLDERS
        for kind, name, labels in re.findall(registration, sources(folder))
    }
    return Table(("Metric", "Type", "Labels", "Description"), rows)


def errors() -> Table:
    found = re.findall(r'error_info\{ec::\w+,\s*(\d+),\s*"(\w+)"', sources("subprojects/base"))
    return Table(("Code", "Status", "Description"), {code: [status] for status, code in found if code != "OK"})


def limit_text(name: str, value: int) -> str:
    if "bytes" not in name:
        return f"{value:,}"
    for unit, size in (("MiB", 1 << 20), ("KiB", 1 << 10)):
        if value % size == 0:
            return f"{value // size:,} {unit}"
    return f"{value:,} bytes"


def limits() -> Table:
    shared = shared_limits()
    values = {
        name: constant(name, shared)
        for name in re.findall(r"constexpr [\w:]+ (\w+) =", shared)
        if name not in INTERNAL_LIMITS and not name.endswith("_default")
    }
    for folder, names in LOCAL_LIMITS.items():
        for name in names:
            home = folder if f" {name} = " in sources(folder) else "actors/operations"
            values[f"{Path(folder).name}/{name}"] = constant(name, sources(home))
    return Table(("Limit", "Value", "Description"), {name: [limit_text(name, n)] for name, n in values.items()})
