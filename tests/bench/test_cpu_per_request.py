"""The CPU time of a request does not depend on how long its round took."""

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


def number_printed_by(code):
    return round(float(subprocess.check_output([sys.executable, "-c", code], cwd=REPOSITORY / "tools/bench")))


def test_wrk_runs_longer_than_asked():
    assert number_printed_by(f"from support import harness; print(harness.Load({WRK!r}, 1.1).cpu_us)") == 200


def test_the_queries_take_longer_than_a_round():
    assert number_printed_by(SLOW_SERVER) == 2000
