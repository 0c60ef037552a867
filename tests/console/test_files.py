"""How the node serves the console's files, and that they pass their linters."""

import subprocess

import pytest

from console_world import HERE, MULTI_TENANT
from node import REPOSITORY
from npm_packages import installed, node_js

SOURCES = REPOSITORY / "net" / "console"
TYPES = {".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml"}


@pytest.mark.parametrize("settings", [{}, {"auth.enabled": "true"}, MULTI_TENANT], ids=["open", "keys", "tenants"])
def test_every_file_is_served_without_a_key(make_node, settings):
    client = make_node(settings=settings).start().client()
    files = {f"/ui/{file.name}": file for file in (SOURCES / "ui").glob("[!.]*")} | {"/ui": SOURCES / "ui/index.html"}
    tags = set()
    for path, file in files.items():
        answer = client.get(path)
        assert (answer.status, answer.text) == (200, file.read_text(encoding="utf-8")), path
        assert answer.headers["Content-Type"].split(";")[0] == TYPES[file.suffix]
        assert answer.headers["X-Content-Type-Options"] == "nosniff"
        assert answer.headers["Cache-Control"] == "no-cache"
        policy = dict(part.split(" ", 1) for part in answer.headers["Content-Security-Policy"].split("; "))
        assert policy.pop("require-trusted-types-for") == "'script'"
        assert policy["default-src"] == policy["frame-ancestors"] == policy["trusted-types"] == "'none'"
        assert set(policy.values()) == {"'none'", "'self'"}
        unchanged = client.get(path, headers={"If-None-Match": answer.headers["ETag"]})
        assert (unchanged.status, unchanged.text) == (304, "")
        tags.add(answer.headers["ETag"])
    assert len(tags) == len(files) - 1
    assert client.get("/ui", headers={"If-None-Match": 'W/"of another build"'}).status == 200
    slash = client.get("/ui/")
    assert (slash.status, slash.headers["Location"]) == (308, "../ui")
    for path in ("/ui/none.js", "/ui/..%2Fembed.py"):
        assert client.get(path).code == "ROUTE_NOT_FOUND"


def lint(program, *arguments):
    command = [node_js(), installed(HERE / "linters") / "node_modules" / program, *arguments]
    done = subprocess.run(command, cwd=REPOSITORY, capture_output=True, text=True, timeout=500, check=False)
    assert (done.returncode, done.stdout + done.stderr) == (0, "")


def test_types():
    lint("typescript/bin/tsc", "--project", SOURCES)


def test_eslint():
    configuration = installed(HERE / "linters") / "eslint.config.js"
    lint("eslint/bin/eslint.js", "--config", configuration, "--max-warnings=0", SOURCES, HERE)
