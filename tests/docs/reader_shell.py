"""A reader's terminal: one bash process that is given the manual's blocks a command at a time.

The commands run as written, except that ports become free ones, 10.0.0.N becomes 127.0.0.N, and system paths move
below a directory of the test. The programs of stand_ins/ take the place of those that need root.
"""

import collections
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

from client import Client, Disconnected
from node import REPOSITORY, built
from ports import free_port

STAND_INS = pathlib.Path(__file__).resolve().with_name("stand_ins")
PROGRAMS = ["waggled", "wagglectl", "mock-hub"]


def wait_until(condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"not true after {seconds} s"
        time.sleep(0.1)
    return result


def commands_of(script):
    """Splits a script where bash would show its first prompt again."""
    command = ""
    for line in script.splitlines(keepends=True):
        command += line
        parsed = subprocess.run(["bash", "-n"], input=command, capture_output=True, text=True, check=False)
        if not parsed.stderr and not line.endswith("\\\n"):
            if command.strip():
                yield command
            command = ""
    assert not command, f"incomplete command: {command}"


class Transcript(dict):
    """Maps each command to its standard output."""

    def of(self, fragment):
        (output,) = (output for command, output in self.items() if fragment in command)
        return output


class Shell:
    """`ports` maps the manual's ports to free ones. The shells of one test share it."""

    def __init__(self, directory, ports):
        self.directory, self.ports = directory, ports
        self.root = directory / "root"
        self.last_output = ""
        self._records = directory / "commands"
        self._count = 0
        self._records.mkdir(parents=True)
        for path in ("etc", "run", "var/lib", "var/log"):
            (self.root / path).mkdir(parents=True)
        (directory / ".curlrc").write_text("fail-with-body\nretry-max-time = 120\n")
        (directory / "tools").symlink_to(REPOSITORY / "tools")
        programs = [built(f"tools/{name}/{name}").parent for name in PROGRAMS]
        path = [STAND_INS, *programs, pathlib.Path(sys.executable).parent, os.environ["PATH"]]
        environment = {
            "PATH": os.pathsep.join(map(str, path)),
            "HOME": str(directory),
            "LC_ALL": "C.UTF-8",
            "MACHINE_ROOT": str(self.root),
            "MACHINE_PORT": str(ports[15002]),
            "REPOSITORY": str(REPOSITORY),
            "REAL_WAGGLECTL": str(built("tools/wagglectl/wagglectl")),
            # In place of the programs' defaults.
            "WAGGLE_SERVER__PORT": str(ports[15002]),
            "WAGGLE_ENDPOINT": f"http://127.0.0.1:{ports[15002]}",
            "HIVEHUB_API_URL": f"http://127.0.0.1:{ports[12000]}",
        }
        self._bash = subprocess.Popen(
            ["bash", "-Eu", "-o", "pipefail"],
            cwd=directory,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def local(self, text):
        text = re.sub(r"(?:(?<=:)|(?<=port )|(?<=port: ))\d{4,5}\b(?!\$)", lambda m: str(self.ports[int(m[0])]), text)
        text = re.sub(r"\b10\.0\.0\.", "127.0.0.", text)
        return re.sub(r"(?<![\w.}/])(?=/(etc|mnt|run|usr|var)/)", str(self.root), text)

    def run(self, script, fails=(), may_fail=(), replace=None):
        """Runs a block or a string. A command must succeed unless it has a fragment of `fails` or `may_fail`.

        `replace` maps placeholders to values. A function is called once, when the first command needs its value.
        """
        values, transcript = dict(replace or {}), Transcript()
        for command in commands_of(getattr(script, "text", script)):
            filled = self._filled(command, values)
            succeeded, self.last_output, errors = self._execute(filled)
            if not any(fragment in command for fragment in may_fail):
                must_fail = any(fragment in command for fragment in fails)
                assert succeeded != must_fail, f"{filled}\n{self.last_output}\n{errors}"
            transcript[command] = self.last_output
        return transcript

    def output(self, command):
        self.run(command)
        return self.last_output.strip()

    def ctl(self, arguments):
        """The parsed output of a wagglectl command."""
        return json.loads(self.output(f"wagglectl --output json {arguments}"))

    def succeeds(self, command):
        return self._execute(self.local(command))[0]

    def write(self, name, block, replace=None):
        """Appends a block to a file."""
        with (self.directory / self.local(name)).open("a") as file:
            file.write(self._filled(block.text, dict(replace or {})))

    def python(self, *blocks, path="", replace=None):
        """Runs the blocks as one program, which must print the outputs that the page shows."""
        program = "".join(self._filled(each.text, dict(replace or {})) for each in blocks)
        (self.directory / "example.py").write_text(program)
        succeeded, output, errors = self._execute(f"PYTHONPATH='{path}' python3 example.py")
        assert succeeded, output + errors
        assert output == "".join(each.output or "" for each in blocks)

    def client(self, port=15002, key=None):
        return Client(self.ports[port], headers={"X-API-Key": key} if key else None)

    def wait_for_node(self, port=15002):
        """What a reader does before the next command: a node that requires a key answers 401 once it has recovered."""

        def answers():
            with contextlib.closing(self.client(port)) as client, contextlib.suppress(Disconnected):
                return client.get("/readyz").status in (200, 401)

        wait_until(answers)

    def stop_last_job(self):
        self.run("kill $!; wait $!")

    def logs(self):
        """The end of what each program wrote to its standard error."""
        paths = [*sorted(self._records.glob("*.err")), *self.directory.glob("*.log"), *self.root.glob("var/log/*")]
        return "\n".join(f"--- {path}\n{text[-3000:]}" for path in paths if (text := path.read_text()))

    def close(self):
        os.killpg(self._bash.pid, signal.SIGKILL)
        self._bash.communicate()

    def _filled(self, text, values):
        if not values:
            return self._checked(self.local(text))
        parts = re.split(f"({'|'.join(map(re.escape, values))})", text)
        for name in parts[1::2]:
            if callable(values[name]):
                values[name] = values[name]()
        return self._checked("".join(values[part] if i % 2 else self.local(part) for i, part in enumerate(parts)))

    @staticmethod
    def _checked(text):
        for host in re.findall(r"https?://([\w.-]+)", text):
            assert host == "localhost" or host.startswith("127."), f"replace {host} with a server of the test:\n{text}"
        return text

    def _execute(self, command):
        self._count += 1
        record = self._records / f"{self._count:04}"
        record.write_text(command + "\n")
        # The trap also sees a failure in the middle of a list, a loop or a subshell.
        self._bash.stdin.write(f"trap 'touch \"{record}.failed\"' ERR\n")
        self._bash.stdin.write(f"source '{record}' </dev/null >'{record}.out' 2>'{record}.err'; echo\n")
        self._bash.stdin.flush()
        alive = self._bash.stdout.readline()
        output, errors = (record.with_suffix(suffix).read_text() for suffix in (".out", ".err"))
        assert alive, f"the shell ended:\n{command}\n{errors}"
        return not record.with_suffix(".failed").exists(), output, errors


def port_map():
    return collections.defaultdict(free_port)
