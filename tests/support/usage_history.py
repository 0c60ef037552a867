"""Reading the usage history, and nodes whose clocks are on another day."""

import time
from datetime import UTC, datetime

from node import built

DAY = 86400
EVERYTHING = "from=1970-01-01"
# Reading the history is a request too, so only the other counters stand still between two reads.
WRITES = ("vectors_inserted", "vectors_deleted", "storage_added", "storage_freed", "collections_created")


class Calendar:
    """Day 0 is tomorrow. Its clocks are far from midnight unless a test says otherwise."""

    def __init__(self):
        self.first = (int(time.time()) // DAY + 1) * DAY

    def date(self, day):
        return datetime.fromtimestamp(self.first + day * DAY, UTC).date().isoformat()

    def clock(self, day, second=DAY // 2):
        skew = self.first + day * DAY + second - int(time.time())
        return {"LD_PRELOAD": str(built("tests/support/skewed_clock.so")), "CLOCK_SKEW_SECONDS": str(skew)}

    def restart(self, node, day, second=DAY // 2, kill=False):
        node.kill9() if kill else node.stop()
        node.environment.update(self.clock(day, second))
        node.start()


def add_points(client, ids):
    client.post("/collections", {"name": "docs", "dimension": 2})
    client.ok("PUT", "/collections/docs/points", {"points": [{"id": f"p{n}", "vector": [n, 1]} for n in ids]})


def statement(client, query=EVERYTHING):
    """Fails unless the days add up."""
    told = client.ok("GET", f"/hub/usage/days?{query}")
    assert len(told["total"]) == 16
    for name, total in told["total"].items():
        assert told["earlier"][name] + sum(day[name] for day in told["days"]) == total, name
    return told


def by_day(told, name):
    return {day["day"]: day[name] for day in told["days"]}


def pages(client, target, member):
    items, cursor = [], ""
    while True:
        page = client.ok("GET", target + cursor)
        items += page[member]
        if "next_cursor" not in page:
            return items
        cursor = "&cursor=" + page["next_cursor"]
