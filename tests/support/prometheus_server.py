"""Debian's Prometheus, unpacked into the build directory, because installing the package would start a service."""

import subprocess
import urllib.parse

from client import Client, Disconnected
from debian_packages import unpacked
from ports import free_port


def program(name):
    """The path of `prometheus` or `promtool`. The first call downloads them, which does not need root."""
    return unpacked("prometheus") / "usr/bin" / name


def promtool(*arguments):
    """Runs promtool, which must succeed, and returns its output."""
    done = subprocess.run([program("promtool"), *arguments], capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


class Prometheus:
    """A server on loopback. Its data and log are next to its configuration file."""

    def __init__(self, configuration):
        command = [program("prometheus"), f"--config.file={configuration}"]
        port = free_port()
        command += [f"--web.listen-address=127.0.0.1:{port}", f"--storage.tsdb.path={configuration.parent / 'data'}"]
        self.client = Client(port)
        self.log = configuration.with_name("prometheus.log")
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def is_ready(self):
        assert self.process.poll() is None, self.log.read_text()
        try:
            return self.client.get("/-/ready").status == 200
        except Disconnected:
            return False

    def api(self, path, **parameters):
        return self.client.ok("GET", f"/api/v1/{path}?{urllib.parse.urlencode(parameters)}")["data"]

    def query(self, expression):
        """The labels of each series that has a number now. A panel draws nothing for NaN."""
        found = self.api("query", query=expression)["result"]
        return [series["metric"] for series in found if series["value"][1] != "NaN"]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.client.close()
        self.process.kill()
        self.process.wait()
