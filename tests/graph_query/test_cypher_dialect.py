"""The Cypher beyond openCypher gives the answers that Neo4j with APOC gives."""

import pytest

from dialect_cases import FILES, differences
from neo4j_oracle import graph_of_neo4j

EACH_FILE = pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)


@EACH_FILE
def test_a_node_gives_the_recorded_answers(node_graph, file):
    assert differences(node_graph, file) == []


@pytest.mark.full
def test_neo4j_gives_the_recorded_answers():
    with graph_of_neo4j() as neo4j:
        assert [found for file in FILES for found in differences(neo4j, file)] == []
