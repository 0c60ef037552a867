"""What a container runtime does for a process, with bubblewrap: its own root, mounts, user, PID 1 and network."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import time
from dataclasses import dataclass, field

from client import Client
from machines import Machine

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Enough of this machine to run its programs.
HOST_PATHS = ["/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share", "/bin", "/lib", "/lib64", "/etc/alternatives"]


@dataclass(frozen=True)
class Mount:
    source: pathlib.Path
    target: str
    read_only: bool = False


@dataclass
class Sandbox:
    machine: Machine
    uid: int
    gid: int
    # An unpacked image. Without one, the root has HOST_PATHS.
    root: pathlib.Path | None = None
    read_only: bool = True
    groups: list[int] = field(default_factory=list)
    mounts: list[Mount] = field(default_factory=list)
    environment: dict[str, str] = field(default_factory=dict)
    directory: str = "/"

    def command(self, *options):
        """The words that precede a program to run it inside."""
        words = [*self.machine.prefix, "bwrap", *options, "--die-with-parent", "--unshare-pid", "--as-pid-1"]
        if self.root:
            words += ["--bind", self.root, "/"]
        else:
            # bubblewrap would create these parents for root alone.
            for target in [*HOST_PATHS, *(mount.target for mount in self.mounts)]:
                words += ["--dir", os.path.dirname(target)]
            for path in HOST_PATHS:
                words += ["--ro-bind-try", path, path]
        words += ["--proc", "/proc", "--dev", "/dev", "--ro-bind", "/sys", "/sys"]
        for mount in self.mounts:
            words += ["--ro-bind" if mount.read_only else "--bind", mount.source, mount.target]
        if self.read_only:
            words += ["--remount-ro", "/"]
        words += ["--chdir", self.directory, "--clearenv"]
        for name, value in ({"PATH": PATH} | self.environment).items():
            words += ["--setenv", name, value]
        groups = ",".join(map(str, {self.gid, *self.groups}))
        words += ["setpriv", f"--reuid={self.uid}", f"--regid={self.gid}", f"--groups={groups}", "--no-new-privs"]
        return [*map(str, words), "--inh-caps=-all", "--bounding-set=-all", "--pdeathsig=keep", "--"]

    def run(self, arguments):
        command = [*self.command(), *arguments]
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


class Process:
    """The main process of a sandbox. It dies with the thread that started it."""

    def __init__(self, sandbox, arguments, log):
        reader, writer = os.pipe()
        command = [*sandbox.command("--info-fd", writer), *arguments]
        with log.open("ab") as out:
            self._bwrap = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out, pass_fds=[writer])
        os.close(writer)
        with open(reader) as info:
            told = info.read()
        assert told, log.read_text()
        self.pid = json.loads(told)["child-pid"]

    def poll(self):
        return self._bwrap.poll()

    def stop(self, grace_seconds):
        """SIGTERM, then SIGKILL. Returns the exit status."""
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGTERM)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._bwrap.wait(grace_seconds)
        return self.kill()

    def kill(self):
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)
        return self._bwrap.wait()


class HostsFile:
    """The /etc/hosts that sandboxes share, in place of DNS."""

    SIZE = 4096

    def __init__(self, path):
        self.mount = Mount(path, "/etc/hosts", read_only=True)
        path.touch()
        path.chmod(0o644)
        self.publish({})

    def publish(self, addresses):
        text = "".join(f"{address} {name}\n" for name, address in ({"localhost": "127.0.0.1"} | addresses).items())
        assert len(text) <= self.SIZE
        # A mount follows the inode, and a reader must never find the file truncated.
        with self.mount.source.open("r+") as file:
            file.write(text.ljust(self.SIZE, "\n"))


def owned_directory(path, uid, gid, mode):
    path.mkdir(parents=True)
    os.chown(path, uid, gid)
    path.chmod(mode)
    return path


def log_in(machine, host, password):
    """A client on `machine` that acts as root at the node `host`."""
    anonymous = Client(15002, host=host, connect=machine.connect)
    deadline = time.monotonic() + 120
    # 503 is an election.
    while (answer := anonymous.post("/auth/login", {"username": "root", "password": password})).status != 200:
        assert answer.status == 503 and time.monotonic() < deadline, answer
        time.sleep(0.5)
    anonymous.close()
    token = answer.json()["access_token"]
    return Client(15002, host=host, connect=machine.connect, headers={"Authorization": f"Bearer {token}"})
