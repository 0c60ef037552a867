"""An OAuth issuer on loopback (oauth_server.py), and its tokens."""

import os
import subprocess
import sys
import time
from pathlib import Path

from client import Client
from python_clients import installed

RESOURCE = "https://waggle.example/mcp"  # Only a name: nothing connects to it.
INITIAL_STATE = {
    "path": "",
    "metadata_path": "/.well-known/oauth-authorization-server",
    "metadata": {},
    "published": ["rsa", "ec"],  # The first signs what the token endpoint issues.
    "key_members": {},
    "claims": {},
    "down": False,
    "requests": [],
}


def with_oauth_packages():
    """The environment of a process that imports Authlib or MCP's client."""
    return {**os.environ, "PYTHONPATH": str(installed("mcp-oauth")), "PYTHONWARNINGS": "ignore"}


def without_none(members):
    return {name: value for name, value in members.items() if value is not None}


class Issuer:
    def __init__(self):
        command = [sys.executable, Path(__file__).with_name("oauth_server.py")]
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=with_oauth_packages()
        )
        self.port = int(self.process.stdout.readline())
        self.url = f"http://127.0.0.1:{self.port}"
        self.reset()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.communicate(timeout=60)

    def _post(self, path, body):
        client = Client(self.port)
        try:
            return client.ok("POST", path, body, {"Content-Type": "application/json"})
        finally:
            client.close()

    def reset(self):
        self.set(**INITIAL_STATE)

    def set(self, **changes):
        """Returns the whole state, and the public key `rsa` as `pem`."""
        return self._post("/control", changes)

    def requests(self, path):
        """The parameters of each."""
        return [asked for asked in self.set()["requests"] if asked["path"] == path]

    def settings(self, **more):
        oauth = {"issuer": self.url, "resource": RESOURCE} | more
        return {f"mcp.oauth.{name}": value for name, value in oauth.items()}

    def claims(self, **changes):
        """Those of a valid token. None removes one."""
        usual = {"iss": self.url, "aud": RESOURCE, "sub": "alice", "exp": time.time() + 3600, "scope": "waggle:manage"}
        return without_none(usual | changes)

    def token(self, key="rsa", header=None, **claims):
        header = without_none({"alg": "ES256" if key == "ec" else "RS256", "kid": key} | (header or {}))
        return self._post("/control/sign", {"key": key, "header": header, "claims": self.claims(**claims)})["token"]
