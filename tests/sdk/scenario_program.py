"""Drives an SDK's scenario program by the protocol of tools/sdk/README.md."""

import json
import os
import socket
import subprocess


class ScenarioProgram:
    def __init__(self, project, arguments, environment=None):
        self.project, self.arguments = project, arguments
        # It refuses connections, so an SDK that takes a proxy from the environment fails every test.
        self._proxy = socket.socket()
        self._proxy.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{self._proxy.getsockname()[1]}"
        proxy = {"http_proxy": url, "https_proxy": url, "no_proxy": "", "NO_PROXY": ""}
        self._process = subprocess.Popen(
            [*project.scenario, *arguments],
            cwd=project.directory,
            env=os.environ | project.environment | proxy | (environment or {}),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            encoding="utf-8",
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.communicate()
        self._proxy.close()

    def step(self, op, options=None, cancel_after=None, **args):
        step = {"op": op, "args": args, "options": options or {}, "cancel_after": cancel_after}
        print(json.dumps(step), file=self._process.stdin, flush=True)
        line = self._process.stdout.readline()
        assert line, f"the scenario program ended during {op}"
        return json.loads(line)

    def connect(self, *endpoints, **options):
        self.ok("connect", options, endpoints=endpoints)

    def ok(self, op, options=None, **args):
        reply = self.step(op, options, **args)
        assert "ok" in reply, reply
        return reply["ok"]

    def fails(self, kind, op, options=None, **args):
        reply = self.step(op, options, **args)
        assert reply.get("error", {}).get("kind") == kind, reply
        return reply["error"]
