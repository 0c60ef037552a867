"""After a clock was wrong, a restore by time has the writes up to that time, or is refused."""

import datetime
import time

import pytest

from node import built
from restore_points import RECOVERY, await_window, restored, window

HOUR = 3600


class Jumper:
    def __init__(self, make_node):
        self.node = make_node(RECOVERY, {"LD_PRELOAD": str(built("tests/support/skewed_clock.so"))})
        self.client = None

    def set_clock(self, skew_seconds):
        if self.node.running:
            self.node.stop()
        self.node.environment["CLOCK_SKEW_SECONDS"] = str(skew_seconds)
        self.client = self.node.start().client()

    def write(self, name):
        """Returns a real time just after it."""
        self.client.ok("POST", "/collections/docs/points", {"points": [{"id": name, "vector": [1, 2]}]})
        time.sleep(0.005)
        moment = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        time.sleep(0.005)
        return moment

    def begin(self, skew_seconds):
        self.set_clock(skew_seconds)
        self.write("first")
        await_window(self.client)

    def refused(self, at):
        """The points at each end of the range that the refusal offers."""
        answer = self.client.post("/hub/backups/restore", {"at": at, "target_suffix": "_then"})
        assert answer.code == "VALIDATION_ERROR", answer
        assert "clock jumped; restore by lsn" in answer.text
        span = answer.json()["details"]
        return [set(restored(self.client, lsn=span[end]["lsn"])) for end in ("earliest", "latest")]


@pytest.fixture
def jumper(make_node):
    return Jumper(make_node)


@pytest.mark.parametrize("jump_seconds", [HOUR, 400 * 24 * HOUR])
def test_writes_after_a_jump_ahead_are_restored(jumper, jump_seconds):
    jumper.begin(0)
    jumper.set_clock(jump_seconds)
    after_jump = jumper.write("jump")
    jumper.set_clock(0)
    after_a, after_b = jumper.write("a"), jumper.write("b")
    assert after_a <= window(jumper.client)["latest"]["at"] <= after_b
    assert set(restored(jumper.client, at=after_b)) == {"first", "jump", "a", "b"}
    assert set(restored(jumper.client, at=after_a)) == {"first", "jump", "a"}
    assert jumper.refused(after_jump) == [{"first"}, {"first", "jump"}]


def test_a_history_that_began_in_the_future_can_be_used(jumper):
    jumper.begin(HOUR)
    jumper.set_clock(0)
    after_a, _ = jumper.write("a"), jumper.write("b")
    assert set(restored(jumper.client, at=after_a)) == {"first", "a"}


def test_a_time_that_the_clock_has_shown_twice_is_refused(jumper):
    jumper.begin(0)
    jumper.set_clock(HOUR)
    jumper.write("jump")
    jumper.set_clock(0)
    after_a, _ = jumper.write("a"), jumper.write("b")
    jumper.set_clock(2 * HOUR)
    assert jumper.refused(after_a) == [{"first"}, {"first", "jump", "a"}]
