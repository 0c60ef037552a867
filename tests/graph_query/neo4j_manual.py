"""Runs the statements of Neo4j 5's Cypher manual on Neo4j and on a node, and compares the answers.

The folder is `modules/ROOT/pages` of neo4j/docs-cypher, branch 5.x. It is not part of this repository.
"""

import argparse
import json
import re
import sys
from collections import Counter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))

from cypher_driver import CypherError
from cypher_literals import canonical
from cypher_over_http import graph_of_a_new_node
from neo4j_oracle import graph_of_neo4j

# Tuning, LOAD CSV, administration, and the pages whose examples are fragments or of other versions.
LEFT_OUT = re.compile(
    r"planning-and-tuning|tutorials|index-hints|using-indexes|load-csv|transaction-clauses|listing-settings|genai"
    r"|deprecations|styleguide"
)
BLOCK = re.compile(r"^\[source, *(cypher|parameters)([^\n]*)\]\n(?:\.[^\n]*\n)?----\n(.*?)^----", re.M | re.S)
STATEMENT = re.compile(r"""(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`|//[^\n]*|[^;])+""", re.S)
# Two right answers to these differ, so only their columns and the number of their rows are compared.
VARIES = re.compile(
    r"\b(rand|randomUUID|timestamp|id|elementId|\w+\.(realtime|statement|transaction))\s*\("
    r"|\b(date|time|datetime|localtime|localdatetime)\(\s*(\{\s*timezone:[^,}]*\})?\s*\)|REPORT STATUS",
    re.I,
)
# SHOW's columns that describe the schema, and not one product's way of keeping it.
SCHEMA_COLUMNS = ("name", "type", "entityType", "labelsOrTypes", "properties", "state", "populationPercent")
COLLECTS = re.compile(r"\b(collect|keys|labels)\s*[({]|\[\s*(\w+\s*=\s*)?\(", re.I)
SHOWS_SCHEMA = re.compile(r"^SHOW \w* ?(INDEX|CONSTRAINT)", re.I)


def statements_of(page):
    parameters = {}
    for language, roles, text in BLOCK.findall(page.read_text()):
        if language == "parameters":
            try:
                parameters = json.loads(text)
            except ValueError:
                parameters = {}
        elif "test-skip" not in roles and "test-fail" not in roles:
            yield from ((one.strip(), parameters) for one in STATEMENT.findall(text) if one.strip())


def answer_of(graph, statement, parameters):
    try:
        result = graph.run(statement, parameters)
    except CypherError as error:
        return str(error)
    return result.columns, result.rows


def comparable(statement, columns, rows):
    if SHOWS_SCHEMA.match(statement):
        kept = [name for name in SCHEMA_COLUMNS if name in columns]
        columns, rows = kept, [[row[columns.index(name)] for name in kept] for row in rows]
    elif VARIES.search(statement):
        return columns, len(rows)
    # Without ORDER BY, the order of rows, and so of what they are collected into, is open.
    ordered = "ORDER BY" in statement.upper()
    texts = [[canonical(cell, not ordered and COLLECTS.search(statement)) for cell in row] for row in rows]
    return columns, texts if ordered else sorted(texts)


def verdict(statement, expected, ours):
    if isinstance(ours, str):
        return "refused"
    return "same" if comparable(statement, *expected) == comparable(statement, *ours) else "different"


def answers(graph, page):
    graph.reset()
    return [answer_of(graph, *one) for one in statements_of(page)]


def compare(folder, reference, candidate):
    """The arguments give the answers to a page's statements. Those that Neo4j refuses do not count."""
    counts = Counter()
    for page in sorted(folder.rglob("*.adoc")):
        if LEFT_OUT.search(str(page.relative_to(folder))):
            continue
        for (statement, _), expected, ours in zip(statements_of(page), reference(page), candidate(page), strict=True):
            if isinstance(expected, str):
                continue
            counts[found := verdict(statement, expected, ours)] += 1
            if found != "same":
                print(f"{found}: {page.relative_to(folder)}\n{statement}\n  Neo4j:  {expected}\n  Waggle: {ours}\n")
    return counts


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    folder = parser.parse_args().folder
    with graph_of_neo4j() as neo4j, graph_of_a_new_node() as node:
        counts = compare(folder, lambda page: answers(neo4j, page), lambda page: answers(node, page))
    print(
        f"{counts['same']} of {counts.total()} the same, {counts['different']} different, {counts['refused']} refused"
    )


if __name__ == "__main__":
    main()
