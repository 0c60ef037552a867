"""Where the examples of the archive's routes work."""

from archive_steps import wait_until_archived
from sdk_hub import fill

EXAMPLE_TIME = "2026-11-21T08:30:00Z"


class Archived:
    """A node with an archive, and for a restore an empty one beside it."""

    def __init__(self, make_node, _):
        self.make_node, self.node = make_node, make_node()
        self.settings = {"archive.dir": self.node.directory / "archive", "archive.interval_seconds": 1}
        self.node.settings.update(self.settings)
        self.client = self.node.start().client()
        fill(self.client, "docs", 1)

    @staticmethod
    def has(example):
        return example.path.startswith("/cluster/archive")

    def ready(self, example):
        if not example.path.endswith("/restore"):
            return self.client, {}, {}
        then = wait_until_archived([self.node])
        return self.make_node(self.settings).start().client(), {EXAMPLE_TIME: then}, {}
