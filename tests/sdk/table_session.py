"""The installed Python SDK with pyarrow and pandas. They run in the interpreter that it was installed for."""

import json
import os
import subprocess
import textwrap
from pathlib import Path

import python_clients


class Raised(Exception):
    """An exception in the other process: the name of its class, its message, its `partial` and its `failures`."""

    def __init__(self, kind, message, partial, failures):
        super().__init__(f"{kind}: {message}")
        self.kind, self.message, self.partial, self.failures = kind, message, partial, failures


class TableSession:
    def __init__(self, sdk, *more_packages):
        folders = [str(python_clients.installed(name)) for name in ("tables", *more_packages)]
        self.python = sdk.example[0]
        self.environment = os.environ | {"PYTHONPATH": os.pathsep.join([*folders, sdk.environment["PYTHONPATH"]])}
        command = [self.python, Path(__file__).with_name("table_interpreter.py")]
        self._process = subprocess.Popen(
            command, env=self.environment, cwd=sdk.directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.communicate()

    def run(self, code, **variables):
        """The value of the last line of `code`, which is an expression."""
        request = {"code": textwrap.dedent(code), "variables": variables}
        print(json.dumps(request, default=str), file=self._process.stdin, flush=True)
        reply = json.loads(self._process.stdout.readline())
        if "error" in reply:
            raise Raised(**reply["error"])
        return reply["value"]
