"""The CPU time of a request does not depend on how long its round took, or on work before it."""

import subprocess
import sys

from node import REPOSITORY

WRK = """
     50%  432.00us
     99%    1.65ms
  5500 requests in 1.10s, 1.00MB read
Requests/sec:   5000.00
"""
SLOW_SERVER = """
import time
from support import peers

class Slow(peers.Redis):
    answered = 0
    def searches(self, ef, accept): return range(1000)
    def cpu_seconds(self): return self.answered * 0.002
    def ask(self, requests):
        for request in requests:
            time.sleep(0.002)
            self.answered += 1
            yield request

print(Slow("", "").load(10)[1])
"""
LATE_WORK = """
from types import SimpleNamespace
from support import idle

slept = []
idle.time = SimpleNamespace(sleep=slept.append)
quiet = SimpleNamespace(cpu_seconds=lambda: 0.01 * sum(slept))
migrating = SimpleNamespace(cpu_seconds=lambda: min(max(sum(slept) - 6, 0), {seconds}))
idle.wait_until_idle([quiet, migrating])
print(migrating.cpu_seconds())
"""


def number_printed_by(code):
    return round(float(subprocess.check_output([sys.executable, "-c", code], cwd=REPOSITORY / "tools/bench")))


def test_wrk_runs_longer_than_asked():
    assert number_printed_by(f"from support import harness; print(harness.Load({WRK!r}, 1.1).cpu_us)") == 200


def test_the_queries_take_longer_than_a_round():
    assert number_printed_by(SLOW_SERVER) == 2000


def test_background_work_that_starts_late_is_waited_for():
    assert number_printed_by(LATE_WORK.format(seconds=20)) == 20


def test_a_node_that_stays_busy_ends_the_run():
    command = [sys.executable, "-c", LATE_WORK.format(seconds=100_000)]
    done = subprocess.run(command, cwd=REPOSITORY / "tools/bench", capture_output=True, text=True, check=False)
    assert done.returncode == 1 and "still busy" in done.stderr
