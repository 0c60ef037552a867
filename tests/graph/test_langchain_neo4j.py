"""LangChain's Neo4j integration, unmodified, over Bolt with a tenant's key."""

import os
import subprocess
import sys
from pathlib import Path

from bolt_nodes import bolt_listener, bolt_uri
from python_clients import installed
from sample_graph import assert_empty

PACKAGES = ("langchain-neo4j", "neo4j", "frameworks", "qdrant-client")


def test_a_session(start_world, tmp_path):
    packages = os.pathsep.join(str(installed(name)) for name in PACKAGES)
    world = start_world(bolt_listener())
    done = subprocess.run(
        [sys.executable, Path(__file__).with_name("with_langchain_neo4j.py")],
        env={
            "NEO4J_URI": bolt_uri(world.node),
            "NEO4J_USERNAME": "waggle",
            "NEO4J_PASSWORD": world.keys["acme"]["key"],
            "LANGSMITH_TRACING": "false",
            "PYTHONPATH": packages,
            "HOME": str(tmp_path),
        },
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert world.graph("acme").column("MATCH (k:Keeper) RETURN k.name ORDER BY k.name") == ["Ada", "Bo"]
    assert_empty(world.graph("birch"))
