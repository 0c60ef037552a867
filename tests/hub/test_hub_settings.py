"""`hub.cache.enabled` and `hub.sign_outbound` give the protection that they promise."""

import base64
import hashlib
import hmac
import http.server
import os
import subprocess
import threading

from node import built

SECRET = b"a signing secret of the tests"


def test_without_the_cache_a_revoked_key_fails_at_once(start_world, hub):
    world = start_world(**{"hub.cache.enabled": "false", "hub.paths.get_quota": None})
    client = world.client("acme")
    client.ok("POST", "/collections", {"name": "docs", "dimension": 2})
    hub.act("keys", world.keys["acme"]["id"], "revoke")
    assert client.get("/collections").status == 401


def test_each_attempt_is_signed(make_node, tmp_path):
    seen = []

    class Unavailable(http.server.BaseHTTPRequestHandler):
        def record(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            seen.append((self.command, self.path.partition("?")[0], self.headers, body))
            self.send_error(503)

        do_GET = do_POST = record

    with http.server.HTTPServer(("127.0.0.1", 0), Unavailable) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        environment = {
            "HIVEHUB_API_URL": f"http://127.0.0.1:{server.server_port}/base",
            "HIVEHUB_SERVICE_API_KEY": "key",
            "HIVEHUB_SIGNING_SECRET": base64.b64encode(SECRET).decode(),
            "WAGGLE_HUB__SIGN_OUTBOUND": "true",
        }
        node = make_node({"hub.enabled": "true", "hub.retries": 1}, environment).start()
        node.client(headers={"Authorization": "Bearer hh_live_" + "a" * 32}).get("/collections")
        command = [
            built("tools/wagglectl/wagglectl"),
            "--endpoint",
            f"http://127.0.0.1:{node.port}",
            "hub",
            "keys",
            "list",
        ]
        subprocess.run(command, env={**os.environ, **environment}, cwd=tmp_path, check=False)
        server.shutdown()
    assert [method for method, *_ in seen] == ["POST", "POST", "GET"]
    assert len({headers["x-hivehub-nonce"] for _, _, headers, _ in seen}) == 3
    for method, path, headers, body in seen:
        digest = hashlib.sha256(body).hexdigest() if body else ""
        text = "\n".join([method, path, headers["x-hivehub-timestamp"], headers["x-hivehub-nonce"], digest])
        assert headers["x-hivehub-signature"] == hmac.new(SECRET, text.encode(), "sha256").hexdigest()
