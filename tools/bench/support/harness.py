"""What the benches of a whole node share: a node pinned to core 0, load (wrk) pinned to core 1, and small tools.

Environment: WAGGLE_BUILD = build directory (default build/release), BENCH_DIR = where data goes (default: the checkout,
because /tmp may be memory), BENCH_SECONDS = length of one measurement."""
import contextlib
import gc
import http.client
import json
import os
import pathlib
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
BUILD = os.environ.get("WAGGLE_BUILD", os.path.join(ROOT, "build", "release"))
SECONDS = float(os.environ.get("BENCH_SECONDS", "5"))
# Whoever ends a bench ends its servers, too.
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
sys.excepthook = lambda kind, *rest: None if kind is KeyboardInterrupt else sys.__excepthook__(kind, *rest)


def free_port():
    """Below those that outgoing connections take, and above the tests': nobody takes it between its choice and its use."""
    while True:
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", random.SystemRandom().randrange(28000, 32768)))
            return probe.getsockname()[1]


PORT = free_port()


def program(path):
    return os.path.join(BUILD, "tools", path)


def data_directory():
    parent = os.environ.get("BENCH_DIR") or ROOT
    try:
        os.makedirs(parent, exist_ok=True)
        return tempfile.TemporaryDirectory(dir=parent, prefix=".bench-")
    except OSError as error:
        sys.exit(f"BENCH_DIR: cannot use {parent}: {error.strerror}")


@contextlib.contextmanager
def mock_hub(*arguments):
    """Its URL, and the port of its control listener."""
    with subprocess.Popen([program("mock-hub/mock-hub"), "--listen", "127.0.0.1:0", "--control", "127.0.0.1:0", "--rng-seed", "1", *arguments],
                          stdout=subprocess.PIPE, text=True) as hub:
        try:
            words = hub.stdout.readline().replace(",", " ").split()
            yield words[3], words[-1].rsplit(":", 1)[1]
        finally:
            hub.terminate()


def slow_sync(microseconds):
    """The environment of a program whose every fsync takes that much longer."""
    if not microseconds:
        return dict(os.environ)
    return dict(os.environ, LD_PRELOAD=program("bench/slow_sync/slow_sync.so"), SLOW_SYNC_US=str(microseconds))


def resident_mib(pid):
    with open(f"/proc/{pid}/status", encoding="ascii") as f:
        return int(re.search(r"VmRSS:\s+(\d+)", f.read()).group(1)) / 1024


def disk_mib(path):
    """Of the blocks in use."""
    return int(subprocess.run(["du", "-sk", path], stdout=subprocess.PIPE, text=True, check=False).stdout.split()[0]) / 1024


def cpu_seconds(pid):
    """Of the process and of its children that have ended."""
    with open(f"/proc/{pid}/stat", encoding="ascii") as f:
        return sum(map(int, f.read().rsplit(")", 1)[1].split()[11:15])) / os.sysconf("SC_CLK_TCK")


def posts(bodies):
    """A script for wrk that sends them in turn."""
    return 'wrk.method = "POST"\nlocal b = {' + ",".join(json.dumps(json.dumps(body)) for body in bodies) + """}
local n = 0
request = function()
  n = n % #b + 1
  return wrk.format(nil, nil, nil, b[n])
end
"""


class Node:
    """A `waggled` with one worker, on core 0 unless told otherwise, as the figures per core ask for."""

    def __init__(self, directory, *settings, sync_us=0, cores="0", environment=None, headers=None, port=PORT):
        self.port = port
        self.command = ["taskset", "-c", cores, program("waggled/waggled"), "--data-dir", directory, "--port", str(port)]
        threads = () if any(s.startswith("server.threads=") for s in settings) else ("server.threads=1",)
        for setting in (*threads, "logging.level=error", *settings):
            self.command += ["--set", setting]
        self.environment = {**slow_sync(sync_us), **(environment or {})}
        self.headers = headers or {}
        self.process, self.seconds_to_ready = None, 0.0
        self.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        began = time.time()
        self.process = subprocess.Popen(self.command, env=self.environment)
        while True:
            try:
                if self.call("GET", "/livez", raw=True) == b"ok":
                    break
            except OSError:
                if self.process.poll() is not None:
                    sys.exit("the node ended while starting")
            time.sleep(0.002)
        self.seconds_to_ready = time.time() - began

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait(60)

    def restart(self):
        self.stop()
        self.start()

    def rss_mib(self):
        return resident_mib(self.process.pid)

    def cpu_seconds(self):
        """To the nanosecond: the clock that clock_getcpuclockid(3) names."""
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def thread_seconds(self, name):
        """CPU of its threads of that name."""
        tasks = pathlib.Path(f"/proc/{self.process.pid}/task").iterdir()
        return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks if (task / "comm").read_text().strip() == name) / 1e9

    def call(self, method, path, body=None, raw=False, connection=None, headers=None):
        c = connection or self.connect()
        c.request(method, path, body if body is None or isinstance(body, (str, bytes)) else json.dumps(body),
                  headers or self.headers)
        answer = c.getresponse()
        data = answer.read()
        if not connection:
            c.close()
        if raw:
            return data
        if answer.status not in (200, 201, 202):
            sys.exit(f"{method} {path}: {answer.status} {data[:300]!r}")
        return json.loads(data)

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)

    def paced(self, path, bodies, per_second, going):
        """Requests that are due at fixed times, as long as `going()`: the seconds from when each was due, and the answers."""
        connection, began, times, answers = self.connect(), time.perf_counter(), [], []
        gc.disable()  # a look at all the answers takes some 40 ms, which would count as the node's
        while going():
            due = began + len(times) / per_second
            time.sleep(max(0.0, due - time.perf_counter()))
            answers.append(self.call("POST", path, bodies[len(times) % len(bodies)], connection=connection))
            times.append(time.perf_counter() - due)
        gc.enable()
        return times, answers

    def load(self, connections, path, script=None, headers=None, seconds=SECONDS):
        return http_load(self, connections, path, script, headers or self.headers, seconds)


def http_load(server, connections, path, script=None, headers=None, seconds=SECONDS):
    """Runs wrk against `path` of whatever has a `port` and `cpu_seconds()`; its figures as a Load."""
    command = ["taskset", "-c", "1", "wrk", "-t1", f"-c{connections}", f"-d{seconds:g}s", "--latency"]
    for name, value in (headers or {}).items():
        command += ["-H", f"{name}: {value}"]
    with tempfile.NamedTemporaryFile("w", suffix=".lua") as lua:
        if script:
            lua.write(script)
            lua.flush()
            command += ["-s", lua.name]
        cpu = server.cpu_seconds()
        out = subprocess.run(command + [f"http://127.0.0.1:{server.port}{path}"], capture_output=True, text=True,
                             check=True).stdout
        return Load(out, server.cpu_seconds() - cpu)


class Load:
    """rate in requests/s, p50 and p99 as wrk prints them, p50_us, errors = answers other than 2xx, cpu_us of the node each."""

    def __init__(self, text, cpu):
        self.rate = float(re.search(r"Requests/sec:\s+([\d.]+)", text).group(1))
        self.p50 = re.search(r"\n\s+50%\s+(\S+)", text).group(1)
        number, unit = re.fullmatch(r"([\d.]+)(us|ms|s)", self.p50).groups()
        self.p50_us = float(number) * {"us": 1, "ms": 1e3, "s": 1e6}[unit]
        self.p99 = re.search(r"\n\s+99%\s+(\S+)", text).group(1)
        errors = re.search(r"Non-2xx or 3xx responses: (\d+)", text)
        self.errors = int(errors.group(1)) if errors else 0
        self.requests = int(re.search(r"(\d+) requests in", text).group(1))
        self.cpu_us = cpu / max(1, self.requests) * 1e6
