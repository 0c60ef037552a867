"""The two clients that send a flood, each from a process of its own. Both look for errors inside every response.

Only wrk can saturate a node with light requests. But it abandons those in flight when its time is up, so slow
requests come from threads that wait for their last response.
"""

import math
import multiprocessing
import os
import re
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

# Of a tool, JSON-RPC, GraphQL, and items of a batch. Each is both a regular expression and a Lua pattern.
ERRORS = ('"isError":true', '"error":{"code":', '"errors":.{', '"success":false', '"failed.?":[1-9]')
ANY_ERROR = re.compile("|".join(ERRORS).encode())
# The flood shares a core with the quiet client, whose waiting would count as the node's.
IDLE_PRIORITY = ("chrt", "--idle", "0")
WRK_SCRIPT = """
served = 0
function setup(thread) sender = thread end
function init(arguments) given, bytes = arguments, io.open(arguments[1], "rb"):read("*a") end
function request() return bytes end
function response(status, headers, body)
  if status >= 300 then return end
  if body ~= last_good then
    for i = 2, #given do
      if body:find(given[i]:match('^"%a+'), 1, true) and body:find(given[i]) then return end
    end
    last_good = body
  end
  served = served + 1
end
function done(summary) print("counted", sender:get("served"), summary.requests, summary.duration) end
"""


class Outcome(NamedTuple):
    served_per_second: float
    refused: int


def is_served(status: int, body: bytes) -> bool:
    return status < 300 and not ANY_ERROR.search(body)


def start_wrk(port: int, request: bytes, directory: Path, connections: int, seconds: float) -> Callable[[], Outcome]:
    """Returns a function that waits for the end. The request must not accept a compressed response."""
    script, sent = directory / "flood.lua", directory / "request"
    script.write_text(WRK_SCRIPT)
    sent.write_bytes(request)
    command = [*IDLE_PRIORITY, "wrk", "-t1", f"-c{connections}", f"-d{math.ceil(seconds)}s", "-s", str(script)]
    wrk = subprocess.Popen([*command, f"http://127.0.0.1:{port}", "--", str(sent), *ERRORS], stdout=subprocess.PIPE)

    def finish() -> Outcome:
        served, answered, microseconds = map(int, wrk.communicate()[0].split(b"counted")[1].split())
        return Outcome(1e6 * served / microseconds, answered - served)

    return finish


def start_threads(send: Callable[[], bool], threads: int, seconds: float) -> Callable[[], Outcome]:
    """The same for `send`, which says whether it was served. It forks, so call it while no other thread runs."""
    reader, writer = multiprocessing.Pipe(duplex=False)

    def repeat(until: float) -> list[bool]:
        served = [send()]
        while time.perf_counter() < until:
            served.append(send())
        return served

    def flood() -> None:
        os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        began = time.perf_counter()
        with ThreadPoolExecutor(threads) as pool:
            served = [one for some in pool.map(repeat, [began + seconds] * threads) for one in some]
        writer.send((sum(served) / (time.perf_counter() - began), served.count(False)))

    child = multiprocessing.get_context("fork").Process(target=flood, daemon=True)
    child.start()
    writer.close()

    def finish() -> Outcome:
        child.join()
        with reader:
            return Outcome(*reader.recv())

    return finish
