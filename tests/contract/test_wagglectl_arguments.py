"""wagglectl takes node names, durations, metrics and half-precision arrays."""

import http.server
import json
import math
import struct
import subprocess
import threading

import pytest

from node import built

TENANT = "11111111-1111-4111-8111-111111111111"
NODES = [{"id": str(n), "name": name} for n, name in enumerate(["ash", "birch", "twin", "twin", "1"], 1)]


def wagglectl(port, *words):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{port}", "--yes", *words]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


@pytest.fixture(scope="module")
def run():
    """Runs a command against a mock node; returns the process and the changes that it requested."""
    changes = []

    class Recorder(http.server.BaseHTTPRequestHandler):
        def record(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command != "GET":
                changes.append((self.command, self.path, body))
            self.send_response(200)
            self.end_headers()
            job = {"job_id": "1", "state": "completed"}
            self.wfile.write(json.dumps({"nodes": NODES, "status": "removable", **job}).encode())

        do_GET = do_PUT = do_POST = do_DELETE = record

    def command(line):
        changes.clear()
        return wagglectl(server.server_port, *line.split()), list(changes)

    with http.server.HTTPServer(("127.0.0.1", 0), Recorder) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield command
        server.shutdown()


@pytest.mark.parametrize(
    "line",
    [
        "remove {}",
        "failover --replica {}",
        "drain {}",
        "drain {} --undo",
        "resync {}",
        f"move {TENANT} --to {{}}",
        f"move {TENANT} --to 1 --with-shard --replica {{}}",
    ],
)
def test_a_name_stands_for_its_number(run, line):
    done, changes = run(line.format("birch"))
    assert (done.returncode, len(changes)) == (0, 1), done.stderr
    assert changes == run(line.format(2))[1]
    for name, code, message in (("twin", 2, "'twin': 3, 4"), ("oak", 5, "No node is named 'oak'")):
        done, changes = run(line.format(name))
        assert (done.returncode, changes) == (code, [])
        assert message in done.stderr


def test_digits_are_always_a_number(run):
    assert run("remove 1")[1] == [("DELETE", "/cluster/nodes/1", b"")]


@pytest.mark.parametrize(
    ("line", "member", "value"),
    [
        ("token create --ttl 2h", "ttl_seconds", 7200),
        ("token create --ttl 1h30m5s", "ttl_seconds", 5405),
        ("--timeout 2m token create --ttl 90", "ttl_seconds", 90),
        ("keys create ci --expires-in 30d", "expires_in", 30 * 86400),
        ("backup schedule --every-hours 1w", "every_hours", 168),
    ],
)
def test_durations(run, line, member, value):
    done, changes = run(line)
    assert [json.loads(body)[member] for _, _, body in changes] == [value], done.stderr


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("token create --ttl 8d", "691200 not in range"),
        ("status --watch 2h", "7200 not in range"),
        ("token create --ttl 1h30", "not a duration"),
        ("token create --ttl 99999999999999999w", "not a duration"),
        (f"hub keys create ci --tenant {TENANT} --expires-in 1M", "not a duration"),
        ("backup schedule --every-hours 90m", "not a whole number of hours"),
    ],
)
def test_bad_durations(run, line, message):
    done, changes = run(line)
    assert (done.returncode, changes) == (2, [])
    assert message in done.stderr


def test_every_float16_is_imported_exactly(make_node, tmp_path):
    every = struct.unpack("<65536e", struct.pack("<65536H", *range(65536)))
    finite = [value for value in every if math.isfinite(value)]
    rows = [finite, [math.inf, *finite[1:]], [math.nan, *finite[1:]]]
    header = repr({"descr": "<f2", "fortran_order": False, "shape": (3, len(finite))}).encode()
    data = b"".join(struct.pack(f"<{len(row)}e", *row) for row in rows)
    file = tmp_path / "half.npy"
    file.write_bytes(b"\x93NUMPY\1\0" + struct.pack("<H", len(header)) + header + data)
    node = make_node().start()
    done = wagglectl(node.port, "import", file, "--collection", "half", "--create", "--metric", "euclidean")
    points = node.client().ok("GET", "/collections/half/vectors")["vectors"]
    assert (done.returncode, len(points)) == (1, 1), done.stderr
    as_float32 = struct.Struct(f"<{len(finite)}f")
    assert list(as_float32.unpack(as_float32.pack(*points[0]["vector"]))) == finite


def test_the_manhattan_metric(make_node, tmp_path):
    node = make_node().start()
    file = tmp_path / "points.jsonl"
    file.write_text('{"id": "diagonal", "vector": [2, 2]}\n{"id": "straight", "vector": [3, 0]}\n')
    assert wagglectl(node.port, "collections", "create", "a", "--dimension=2", "--metric=manhattan").returncode == 0
    for name, *options in (["a"], ["b", "--create", "--metric=manhattan"]):
        done = wagglectl(node.port, "import", file, "--collection", name, *options)
        assert done.returncode == 0, done.stderr
        hits = node.client().ok("POST", f"/collections/{name}/query", {"vector": [0, 0]})["results"]
        assert [(hit["id"], hit["score"]) for hit in hits] == [("straight", 0.25), ("diagonal", pytest.approx(0.2))]
