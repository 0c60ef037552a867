"""A minimal Debian root, and a container that boots it with systemd and no network but its own loopback."""

import contextlib
import fcntl
import os
import pathlib
import platform
import shlex
import subprocess
import time

CLEAN_ENVIRONMENT = {
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "LANG": "C.UTF-8",
    "DEBIAN_FRONTEND": "noninteractive",
}


def run(*command, check=True, **options):
    """Returns the standard output. A failure shows the end of both streams."""
    words = [str(word) for word in command]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, **options)
    if check and done.returncode != 0:
        raise AssertionError(f"{shlex.join(words)}: exit {done.returncode}\n{done.stdout[-6000:]}{done.stderr[-6000:]}")
    return done.stdout


def wait_until(condition, explain, seconds=90):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, explain()
        time.sleep(0.2)
    return result


def this_release():
    return platform.freedesktop_os_release()["VERSION_CODENAME"]


def bootstrap(root, release=None, include=("systemd-sysv", "dbus")):
    """Creates `root` from the Debian mirrors and the download settings of this host's apt."""
    release = release or this_release()
    line = "deb $(REPO_URI) $(RELEASE) $(COMPONENT)"
    listed = run("apt-get", "indextargets", "--format", line, "Created-By: Packages", "Origin: Debian")
    sources = listed.replace(f" {this_release()}", f" {release}").splitlines()
    assert sources, "apt has no package list of Debian; run apt-get update"
    keys = [f"Acquire::{key}" for key in ("http", "https", "Retries", "Check-Date", "Check-Valid-Until")]
    settings = run("apt-config", "dump", "--no-empty", *keys).splitlines()
    run(
        # Its mounts include the host's /dev/shm, and must not outlive an interrupted test.
        "unshare",
        "--mount",
        "mmdebstrap",
        "--mode=root",
        "--variant=apt",
        *(f"--include={package}" for package in include),
        "--dpkgopt=force-unsafe-io",
        "--skip=cleanup/apt/lists",
        *(f"--aptopt={setting}" for setting in settings),
        release,
        root,
        *sorted(set(sources)),
    )


def download(root, dependencies):
    """Fills apt's cache in `root`, from which a container can then install offline."""
    proxies = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
    command = ["apt-get", "satisfy", "--yes", "--download-only", "--no-install-recommends", dependencies]
    run("chroot", root, *command, env=CLEAN_ENVIRONMENT | proxies)


class Container:
    def __init__(self, root, init_pid):
        self.root = root
        self._enter = [
            "nsenter",
            f"--target={init_pid}",
            "--mount",
            "--uts",
            "--ipc",
            "--net",
            "--pid",
            "--root",
            "--wd",
        ]

    def shell(self, script, check=True):
        """Runs `script` inside, as root."""
        return run(*self._enter, "sh", "-ec", script, check=check, env=CLEAN_ENVIRONMENT, timeout=300).strip()

    def write(self, path, text):
        target = self.root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text)


def find_init(nspawn, console):
    """The container's systemd, once it takes commands."""
    assert nspawn.poll() is None, f"systemd-nspawn cannot boot a container here:\n{console.read_text()}"
    pid = run("pgrep", "--parent", nspawn.pid, "--exact", "systemd", check=False).strip()
    return pid if pid and pathlib.Path(f"/proc/{pid}/root/run/dbus/system_bus_socket").exists() else None


@contextlib.contextmanager
def booted(root):
    command = ["systemd-nspawn", "--boot", f"--directory={root}", "--machine=waggle-test", "--register=no"]
    # A mounted /etc/localtime would keep tzdata from being installed.
    command += ["--private-network", "--link-journal=no", "--console=read-only", "--timezone=off"]
    if not pathlib.Path("/run/systemd/system").exists():
        command.append("--keep-unit")
    console = root.with_suffix(".log")
    # Two containers at once would share their name and their control group.
    with open("/run/lock/waggle-test-container", "w") as lock, console.open("w") as log:
        fcntl.flock(lock, fcntl.LOCK_EX)
        nspawn = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            container = Container(root, wait_until(lambda: find_init(nspawn, console), console.read_text))
            container.shell("systemctl start multi-user.target")
            yield container
        finally:
            # The first SIGTERM shuts the container down, and the second kills it.
            nspawn.terminate()
            try:
                nspawn.wait(90)
            except subprocess.TimeoutExpired:
                nspawn.terminate()
                nspawn.wait(30)
