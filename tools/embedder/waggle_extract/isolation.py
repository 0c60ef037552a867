"""Runs a job in a forked child under limits, so that a crash, a hang or a zip bomb costs only that job."""

import contextlib
import gc
import json
import math
import os
import pickle
import re
import resource
import signal
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn, TypeVar

from .errors import ExtractError, Reason, broken

EXIT_REFUSED, EXIT_MEMORY = 65, 71
# How libxml2, expat and zlib report a failed allocation.
NO_MEMORY = re.compile("memory allocation failed|out of memory|insufficient memory|can't allocate", re.I)
OCR_SHARE = 0.9  # Of a file's time. The rest is for writing what was read.

T = TypeVar("T")

_ocr_deadline: float | None = None  # In a job's process, unless OCR is off.


@dataclass(frozen=True)
class Limits:
    seconds: float
    memory_mb: int
    ocr_seconds: float = math.inf


def run_limited(job: Callable[[], bytes], limits: Limits) -> bytes:
    """The job's result. Every failure is an ExtractError. The process must have no other threads."""
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # If the caller ignored it, the child's status would be lost.
    gc.freeze()  # Otherwise the child's collections would copy every page of the libraries' objects.
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        os.close(reading)
        _be_child(job, limits, writing)
    os.close(writing)
    with open(reading, "rb") as pipe:
        output = pipe.read()
    _, wait_status, usage = os.wait4(child, 0)
    status = os.waitstatus_to_exitcode(wait_status)
    if status == 0:
        return output
    if status == EXIT_REFUSED:
        raise ExtractError(*json.loads(output))
    if status == -signal.SIGALRM:
        message = f"Reading the file took more than {limits.seconds:g} s; split it, or raise --timeout-seconds"
        raise ExtractError("timeout", message)
    # The kernel kills a process when the machine runs out of memory, and PDFium aborts when an allocation fails.
    if status in (EXIT_MEMORY, -signal.SIGKILL) or usage.ru_maxrss > limits.memory_mb * 1024 / 2:
        message = f"Reading the file ran out of memory (limit: {limits.memory_mb} MiB); split it, or raise --memory-mb"
        raise ExtractError("memory", message)
    raise broken("The file crashed the parser")


def attempt(results: Callable[[], Iterator[T]]) -> tuple[list[T], Reason]:
    """Within a job, the results that OCR yields in its time, and what stopped it if they are not all.

    It gets a process of its own, so that the job keeps its other text whatever happens there.
    """
    if _ocr_deadline is None:
        return [], "scanned"
    if (seconds := _ocr_deadline - time.monotonic()) < 0.01:
        return [], "timeout"
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        try:
            os.close(reading)
            signal.setitimer(signal.ITIMER_REAL, seconds)
            with open(writing, "wb") as output:
                for result in results():
                    pickle.dump(result, output)
                    output.flush()
        finally:
            os._exit(0)
    os.close(writing)
    received = []
    with open(reading, "rb") as pipe, contextlib.suppress(EOFError, pickle.UnpicklingError):
        while True:
            received.append(pickle.load(pipe))
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    return received, "timeout" if status == -signal.SIGALRM else "memory"


def _be_child(job: Callable[[], bytes], limits: Limits, writing: int) -> NoReturn:
    status = 1
    try:
        _confine(limits)
        outcome, output = _outcome(job)
        with open(writing, "wb") as pipe:
            pipe.write(output)
        status = outcome
    except MemoryError:
        status = EXIT_MEMORY
    finally:
        os._exit(status)


def _confine(limits: Limits) -> None:
    global _ocr_deadline
    if limits.ocr_seconds:
        _ocr_deadline = time.monotonic() + min(limits.ocr_seconds, limits.seconds * OCR_SHARE)
    # The signal's default action also ends native code, and a child whose parent has died.
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGALRM])
    signal.setitimer(signal.ITIMER_REAL, limits.seconds)
    # What a library prints must not enter the protocol.
    null = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(null, stream)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    mapped = int(Path("/proc/self/statm").read_text().split()[0]) * resource.getpagesize()
    with contextlib.suppress(ValueError):  # A lower limit that was inherited stays.
        resource.setrlimit(resource.RLIMIT_AS, (mapped + (limits.memory_mb << 20),) * 2)


def refusal_for(error: Exception) -> ExtractError:
    """For a parser's exception, whose message may quote the file. Raises MemoryError if that is what it means."""
    cause: BaseException | None = error
    while cause:
        # lxml has no memory left for a message then, and gives only libxml2's code XML_ERR_NO_MEMORY.
        if isinstance(cause, MemoryError) or getattr(cause, "code", 0) == 2 or NO_MEMORY.search(str(cause)):
            raise MemoryError
        cause = cause.__cause__
    return broken(f"The file is damaged ({type(error).__name__})")


def _outcome(job: Callable[[], bytes]) -> tuple[int, bytes]:
    try:
        return 0, job()
    except ExtractError as error:
        refusal = error
    except Exception as error:  # The parsers have no common base class.
        refusal = refusal_for(error)
    return EXIT_REFUSED, json.dumps([refusal.reason, str(refusal)]).encode()
