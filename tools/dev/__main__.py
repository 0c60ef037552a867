"""Called by ./waggle, which checks the arguments and installs the packages first."""

import signal
import sys
from pathlib import Path
from types import FrameType

from tools.dev import arm64, commands
from tools.dev.build import RELEASE
from tools.dev.coverage.command import coverage
from tools.dev.process import CommandError, stop_children


def stop(number: int, _frame: FrameType | None) -> None:
    stop_children()
    print("\nwaggle: interrupted", file=sys.stderr)
    sys.exit(128 + number)


def run(arguments: list[str]) -> int:
    match arguments:
        case ["build", *targets]:
            RELEASE.build(targets)
            return 0
        case ["generate"]:
            RELEASE.build(RELEASE.generated_sources())
            return 0
        case ["test", cwd, *wanted]:
            tally = commands.test(wanted, Path(cwd))
        case ["check"]:
            tally = commands.check()
        case ["check", "--changed", *revision]:
            tally = commands.check_changed(revision[0] if revision else "HEAD")
        case ["check", "--full", *stages]:
            tally = commands.full_check(stages)
        case ["fuzz", seconds]:
            tally = commands.fuzz(int(seconds))
        case ["tsan", *tests]:
            tally = commands.tsan(tests)
        case ["coverage", *tests]:
            tally = coverage(tests)
        case ["arm64"]:
            tally = arm64.run()
        case ["upgrade", revision]:
            tally = commands.upgrade(revision)
        case _:
            raise CommandError("unknown command; see ./waggle help")
    # Programs read this line, so it has these two counts only. Each suite's own line tells what it skipped.
    print(f"{tally.passed} passed, {tally.failed} failed")
    return 1 if tally.failed or not tally.passed else 0


def main() -> int:
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, stop)
    try:
        return run(sys.argv[1:])
    except CommandError as error:
        print(f"waggle: {error}", file=sys.stderr, flush=True)
        if sys.argv[1:2] in (["check"], ["fuzz"]):
            print("0 passed, 1 failed")
        return 1


if __name__ == "__main__":
    sys.exit(main())
