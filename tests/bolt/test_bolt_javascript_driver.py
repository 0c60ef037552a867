"""Neo4j's unmodified JavaScript driver: javascript/session.mjs has the assertions."""

import pathlib
import subprocess

from bolt_nodes import bolt_listener, bolt_port
from identity_world import IdentityWorld
from node import REPOSITORY
from npm_packages import installed, node_js

SCRIPT = pathlib.Path(__file__).resolve().parent / "javascript"


def run_node(*arguments, cwd):
    done = subprocess.run([node_js(), *arguments], cwd=cwd, capture_output=True, text=True, timeout=500, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_the_javascript_driver(make_node):
    world = IdentityWorld(make_node(bolt_listener())).start()
    keys = [world.key(permissions=permissions)["api_key"] for permissions in (["read", "write", "delete"], ["read"])]
    printed = run_node("session.mjs", f"127.0.0.1:{bolt_port(world.node)}", *keys, cwd=installed(SCRIPT))
    assert printed.split() == ["values", "graph", "fetching", "transactions", "errors", "keys"]


def test_the_script_passes_eslint():
    linters = installed(REPOSITORY / "tests/console/linters")
    eslint = linters / "node_modules/eslint/bin/eslint.js"
    run_node(eslint, "--config", linters / "eslint.config.js", "--max-warnings=0", SCRIPT, cwd=REPOSITORY)
