"""GraphRAG libraries that were written for Neo4j, unmodified, over Bolt with a tenant's key."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from bolt_nodes import bolt_listener, bolt_uri
from python_clients import installed
from sample_graph import assert_empty

# Of each library: its requirements, a query, and what that finds after the library's session.
LIBRARIES = {
    "llama_index": (
        ("llama-index-neo4j", "neo4j-5"),
        "MATCH (:Chunk)-[:MENTIONS]->(:Thing)-[r]->(:Thing) RETURN type(r) AS type ORDER BY type",
        ["CUT", "MAKE", "NEED"],
    ),
    "neo4j_graphrag": (
        ("langchain-neo4j", "neo4j"),
        "MATCH (:Keeper {name: 'Ada'})-[:KEEPS]->(h:Hive) RETURN h.name ORDER BY h.name",
        ["North", "South"],
    ),
    "lightrag": (
        ("lightrag", "neo4j"),
        "MATCH (:base {entity_id: 'Ada'})-[:DIRECTED]->(n) RETURN n.entity_id ORDER BY n.entity_id",
        ["Bo", "North"],
    ),
    "mcp_neo4j_cypher": (
        ("mcp-neo4j-cypher", "neo4j"),
        "MATCH (k:Keeper) RETURN k.name ORDER BY k.name",
        ["Ada", "Bo"],
    ),
    "cognee": (
        ("cognee", "neo4j-5"),
        "MATCH (:Entity {name: 'Ada'})-[:keeps]->(n:Entity) RETURN n.name",
        ["North"],
    ),
}
LARGE = ("lightrag", "mcp_neo4j_cypher", "cognee")
# Left alone, LightRAG installs what it misses, Cognee reports its use, and LiteLLM downloads a price list.
OFFLINE = {"PIP_NO_INDEX": "1", "TELEMETRY_DISABLED": "1", "LITELLM_LOCAL_MODEL_COST_MAP": "True"}


def library_settings(library, uri, key, home):
    if library != "cognee":
        return {"NEO4J_URI": uri, "NEO4J_USERNAME": "waggle", "NEO4J_PASSWORD": key, "NEO4J_DATABASE": "neo4j"}
    return {
        "GRAPH_DATABASE_PROVIDER": "neo4j",
        "GRAPH_DATABASE_URL": uri,
        "GRAPH_DATABASE_USERNAME": "waggle",
        "GRAPH_DATABASE_PASSWORD": key,
        # With access control, Cognee wants a database for each dataset.
        "ENABLE_BACKEND_ACCESS_CONTROL": "false",
        # By default, these are inside the installed package.
        **{f"{kind}_ROOT_DIRECTORY": str(home / kind.lower()) for kind in ("DATA", "SYSTEM", "CACHE")},
    }


@pytest.mark.parametrize(
    "library", [pytest.param(name, marks=pytest.mark.full if name in LARGE else ()) for name in LIBRARIES]
)
def test_a_session(start_world, tmp_path, library):
    requirements, query, expected = LIBRARIES[library]
    packages = os.pathsep.join(str(installed(name)) for name in (*requirements, "frameworks", "qdrant-client"))
    # Release 5 of the driver refuses a server of any other name.
    agent = {"bolt.agent": "Neo4j/5.26.0"} if "neo4j-5" in requirements else {}
    world = start_world(bolt_listener() | agent)
    settings = library_settings(library, bolt_uri(world.node), world.keys["acme"]["key"], tmp_path)
    done = subprocess.run(
        [sys.executable, Path(__file__).with_name(f"with_{library}.py")],
        env={**settings, **OFFLINE, "PYTHONPATH": packages, "HOME": str(tmp_path)},
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert world.graph("acme").column(query) == expected
    assert_empty(world.graph("birch"))
