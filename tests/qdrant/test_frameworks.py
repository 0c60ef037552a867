"""The Qdrant integrations of LangChain, LlamaIndex, Haystack and mem0, unmodified, with a tenant's key."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from python_clients import installed
from test_qdrant_tenants import of

SESSIONS = Path(__file__).resolve().with_name("frameworks")
NO_TELEMETRY = {
    "HAYSTACK_TELEMETRY_ENABLED": "False",
    "LANGSMITH_TRACING": "false",
    "DO_NOT_TRACK": "1",
    "MEM0_TELEMETRY": "False",
}


@pytest.mark.parametrize(
    "framework, collection", [("langchain", "lc"), ("llama_index", "li"), ("haystack", "hs"), ("mem0", "m0")]
)
def test_a_session(world, tmp_path, framework, collection):
    connection = {
        "url": f"http://127.0.0.1:{world.node.port}",
        "prefix": "qdrant",
        "api_key": world.keys["acme"]["key"],
    }
    packages = os.pathsep.join(str(installed(name)) for name in ("qdrant-client", "frameworks"))
    done = subprocess.run(
        [sys.executable, SESSIONS / f"with_{framework}.py", json.dumps(connection)],
        env={**NO_TELEMETRY, "PYTHONPATH": packages, "HOME": str(tmp_path)},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert of(world, "acme").ok("POST", f"/collections/{collection}/points/count", {}) == {"count": 3}
    assert of(world, "birch").ok("GET", "/collections") == {"collections": []}
