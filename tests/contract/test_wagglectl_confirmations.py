"""Every command of wagglectl is classed here. Those that lose data or access ask first, or need --yes."""

import http.server
import json
import shutil
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from cluster_nodes import Cluster
from node import built

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools" / "docs"))

from command_table import describe

WAGGLECTL = Path(built("tools/wagglectl/wagglectl"))
ID = "11111111-1111-4111-8111-111111111111"
OTHER = "22222222-2222-4222-8222-222222222222"


def names(text):
    return {name.strip() for name in text.split(",")}


READS = names("""accounts list, audit tail, audit verify, backup jobs, backup list, backup restore-points, backup show,
    backup verify, cluster backup list, cluster backup show, cluster backup verify, collections deleted,
    collections list, collections lost,
    collections show, collections snapshots, completion, doctor, graph stats, hub keys list, hub keys show, keys list,
    members, migrate scan, migrate status, query, shards, status, tenancy decrypt, tenant list, tenant show,
    tenant tiers, upgrade status, usage, version, archive audit, archive status""")
ADDS = names("""add-groups, backup consolidate, backup create, backup drill, backup upload, cluster backup create,
    cluster restore, collections create, hub keys create, init, join, keys create, migrate execute, migrate plan,
    collections fork, collections restore, tenant create, tenant export, token create, archive restore""")
KEEPS_THE_DATA = names("""backup job, backup schedule, cluster backup cancel, compact, drain, failover, keys rotate,
    move, rebalance, resync, scrub, tenancy convert, tenancy encrypt, tenancy rotate-key, tenant hibernate,
    tenant ip-lists, tenant offload, tenant onload, tenant project, tenant quota, tenant rename, tenant resume,
    tenant suspend, tenant wake, upgrade hold, upgrade release""")
WRITES_WHAT_ITS_INPUT_SAYS = names("cypher, graph import, import, mcp, upsert")
HARMLESS = READS | ADDS | KEEPS_THE_DATA | WRITES_WHAT_ITS_INPUT_SAYS

# With the arguments that make them lose something.
ASKS = {
    "accounts settle": "key k --remove",
    "archive claim": "",
    "backup delete": ID,
    "backup download": f"{ID} present",
    "backup restore": f"{ID} --overwrite",
    "cluster backup delete": ID,
    "collections delete": "docs",
    "collections delete-snapshot": f"docs {ID}",
    "collections purge": "docs",
    "collections reembed": "docs --embedding-provider none",
    "hub keys revoke": ID,
    "keys revoke": ID,
    "migrate finish": ID,
    "migrate rollback": ID,
    "remove": "2",
    "tenant cleanup": ID,
    "tenant clone": f"{ID} --to {OTHER} --overwrite",
    "tenant reconcile": ID,
    "tenant transfer": f"{ID} --to {OTHER}",
    "upgrade finalize": "",
}
ASKS_OFFLINE = {"recover"}
ANY_OBJECT = {"name": "docs", "vector_source": "client", "state": "pending", "nodes": [{"id": "2", "name": "n2"}]}
DELETED = {"collections": [{"name": "docs"}]}


@pytest.fixture
def mock_node():
    """Has whatever a GET asks for, and refuses and records all other requests."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def answer(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command != "GET":
                self.server.changes.append(self.path)
            body = json.dumps(DELETED if self.path == "/deleted_collections" else ANY_OBJECT).encode()
            self.send_response(200 if self.command == "GET" else 403)
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = answer

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        server.changes = []
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        yield server
        server.shutdown()


def run(port, *words, cwd=None):
    address = f"http://127.0.0.1:{port}"
    environment = {
        "WAGGLE_ENDPOINT": address,
        "HIVEHUB_API_URL": address,
        "WAGGLE_HUB__PROTOCOL": "paths",
        "HIVEHUB_SERVICE_API_KEY": "k" * 40,
        "HIVEHUB_INBOUND_SERVICE_SECRET": "s" * 40,
    }
    command = [WAGGLECTL, *map(str, words)]
    return subprocess.run(command, env=environment, cwd=cwd, input="", capture_output=True, text=True, check=False)


def assert_asks(done):
    assert done.returncode == 2 and "add --yes" in done.stderr, done


def test_every_command_is_classed():
    rows = {name.removeprefix("wagglectl ") for name in describe(WAGGLECTL, [])} - {"wagglectl"}
    commands = {name for name in rows if not any(other.startswith(f"{name} ") for other in rows)}
    assert sorted([*HARMLESS, *ASKS, *ASKS_OFFLINE]) == sorted(commands)


@pytest.mark.parametrize("command", ASKS)
def test_it_changes_nothing_without_consent(mock_node, tmp_path, command):
    present = tmp_path / "present"
    present.write_text("kept")
    words = f"{command} {ASKS[command]}".split()
    assert_asks(run(mock_node.server_port, *words, cwd=tmp_path))
    assert not mock_node.changes and present.read_text() == "kept"
    agreed = run(mock_node.server_port, "--yes", *words, cwd=tmp_path)
    assert "--yes" not in agreed.stderr
    assert mock_node.changes or command == "backup download", agreed


def test_recover_asks(make_node):
    (node,) = Cluster(make_node, 1).nodes
    node.stop()
    assert_asks(run(node.port, "recover", "--data-dir", node.data_dir))


def test_a_download_is_private_and_replaces_a_file_only_when_it_is_complete(make_node, tmp_path):
    node = make_node().start()
    client, folder = node.client(), tmp_path / "downloads"
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    backup = client.ok("POST", "/hub/backups", {"name": "daily"})["backup"]["id"]
    folder.mkdir()
    new, old = folder / "new", folder / "old"
    old.write_text("old")
    old.chmod(0o644)
    assert run(node.port, "backup", "download", backup, new).returncode == 0
    assert run(node.port, "backup", "download", backup, old, "--yes").returncode == 0
    saved = client.get(f"/hub/backups/{backup}/download").body
    assert {(file.stat().st_mode & 0o777, file.read_bytes()) for file in (new, old)} == {(0o600, saved)}
    shutil.rmtree(next(node.data_dir.rglob("*.backup.gz")).parent)
    assert run(node.port, "backup", "download", backup, old, "--yes").returncode == 1
    assert old.read_bytes() == saved and sorted(folder.iterdir()) == [new, old]


def test_a_restore_fails_if_it_skips_everything(make_node):
    node = make_node().start()
    client = node.client()
    for name in ("one", "two", "three"):
        client.ok("POST", "/collections", {"name": name, "dimension": 2})
    client.ok("POST", "/cypher", {"query": "CREATE (:Bee)"})
    restore = ("backup", "restore", client.ok("POST", "/hub/backups", {"name": "daily"})["backup"]["id"])
    done = run(node.port, *restore)
    assert done.returncode == 1 and "Nothing was restored" in done.stderr

    def contents():
        bees = client.ok("POST", "/cypher", {"query": "MATCH (n) RETURN count(n)"})["rows"][0][0]
        return sorted(one["name"] for one in client.ok("GET", "/collections")["collections"]), bees

    for name in ("one", "two"):
        client.ok("DELETE", f"/collections/{name}")
    client.ok("POST", "/cypher", {"query": "MATCH (n) DELETE n"})
    assert run(node.port, *restore, "--collections", "one").returncode == 0
    assert contents() == (["one", "three"], 0)
    assert run(node.port, *restore).returncode == 0
    assert contents() == (["one", "three", "two"], 1)


def test_doctor_fails_without_a_credential_where_one_is_needed(make_node):
    node = make_node({"auth.enabled": "true"}).start()
    done = run(node.port, "--output", "json", "doctor")
    faults = [one["check"] for one in json.loads(done.stdout)["checks"] if one["result"] == "fault"]
    assert (done.returncode, faults) == (1, ["credential"])
