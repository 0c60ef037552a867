"""`waggle-extract --listen`, and how `./waggle up --semantic` starts and stops it."""

import json
import os
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from extractor import LAUNCHER, extractor_variables
from extractor_service import KEY, ExtractorService
from node import REPOSITORY

PAGE = b"<title>Hours</title><p>We open at nine."
SLOW_PAGE = b"<p>bee <b>wax</b>" * 900_000


def test_it_needs_its_key_and_knows_its_routes(tmp_path):
    with ExtractorService(tmp_path, "--memory-mb", "64") as service:
        client, stranger = service.client(), service.client("wrong")
        answer = client.ok("POST", "/v1/extract", PAGE)
        assert answer["title"] == "Hours" and "We open at nine." in answer["text"]
        assert stranger.post("/v1/extract", PAGE * 100_000).status == 401
        assert stranger.ok("GET", "/health") == {"status": "ok"}
        assert client.post("/v1/other", PAGE).status == client.get("/v1/extract").status == 404
        assert client.ok("POST", "/v1/extract", bytes((64 << 20) + 1))["reason"] == "too_large"
    assert service.process.returncode == 0


def test_a_file_has_its_time_limit(tmp_path):
    with ExtractorService(tmp_path, "--timeout-seconds", "0.2") as service:
        assert service.client().ok("POST", "/v1/extract", SLOW_PAGE)["reason"] == "timeout"


def test_requests_wait_for_a_worker_which_a_client_frees_by_hanging_up(tmp_path):
    with ExtractorService(tmp_path, "--workers", "1") as service, ThreadPoolExecutor() as pool:
        head = f"POST /v1/extract HTTP/1.1\r\nAuthorization: Bearer {KEY}\r\nContent-Length: {len(SLOW_PAGE)}\r\n\r\n"
        with socket.create_connection(("127.0.0.1", service.port)) as first:
            first.sendall(head.encode() + SLOW_PAGE)
            second = pool.submit(service.client().ok, "POST", "/v1/extract", PAGE)
            time.sleep(1)
            assert not second.done()
        assert second.result(timeout=3)["title"] == "Hours"


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--listen", "--host", "0.0.0.0", "--port", "0"], "needs --api-key-file"),
        (["--listen", "--serve"], "give FILE"),
        (["--serve", "--workers", "3"], "--workers needs --listen"),
    ],
)
def test_wrong_options(options, message):
    environment = os.environ | extractor_variables()
    ended = subprocess.run([LAUNCHER, *options], env=environment, capture_output=True, timeout=60, check=False)
    assert ended.returncode == 2 and message in ended.stderr.decode()


def test_up_starts_it_for_the_node_and_down_stops_it(make_node, tmp_path):
    def run(command):
        script = f'set -euo pipefail; say() {{ printf "%s\\n" "$@"; }}; . tools/embedder/up.sh; {command}'
        environment = os.environ | extractor_variables() | {"RUN_DIR": str(tmp_path)}
        return subprocess.check_output(["bash", "-c", script], cwd=REPOSITORY, env=environment, text=True)

    providers = tmp_path / "providers.json"
    providers.write_text("[]")
    try:
        run("start_extractor 0; start_extractor 0")
        assert len(json.loads(providers.read_text())) == 1
        client = make_node({"embedding.providers_file": str(providers)}).start().client()
        client.ok("POST", "/collections", {"name": "docs", "embedding_provider": "bm25"})
        assert client.ok("PUT", "/collections/docs/files/hours.html", PAGE)["status"] == "ready"
    finally:
        assert "stopped the extractor" in run("stop_extractor")
    assert client.put("/collections/docs/files/hours.html", PAGE).status == 503
