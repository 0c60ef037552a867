"""The pages that a node serves, in Chromium: what is on them works, and they ask nobody else for anything."""
import os
import pathlib
import shutil
import subprocess

from cluster_world import World
from mock_hub import MockHub
from npm_packages import installed, node_js

SCRIPT = pathlib.Path(__file__).resolve().parent / "browser"


def visit(kind, node, *keys):
    chromium = next(filter(None, map(shutil.which, ("chromium-headless-shell", "chromium"))), "")
    assert chromium, "install chromium-headless-shell"
    done = subprocess.run([node_js(), "visit.mjs", kind, f"http://127.0.0.1:{node.port}", *keys], cwd=installed(SCRIPT),
                          env={**os.environ, "CHROMIUM": chromium}, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stdout + done.stderr


def test_everybody_may(make_node):
    node = make_node(settings={"graphql.graphiql": "true"}).start()
    node.client().ok("POST", "/insert_vectors", {"collection": "docs", "vectors": [{"id": "a", "vector": [1, 0]}]})
    visit("open", node)


def test_with_keys(make_node):
    """In cluster mode a browser has to bring the first key in the address."""
    with MockHub() as hub:
        settings = hub.settings(**{"graphql.graphiql": "true", "auth.allow_query_api_key": "true"})
        world = World(hub, make_node(settings=settings, environment=hub.environment).start())
        for name in ("acme", "birch"):
            world.client(name).ok("POST", "/collections", {"name": name + "_only", "dimension": 2})
        visit("keys", world.node, *(world.keys[name]["key"] for name in ("acme", "birch")))
