"""The SST files of a running node."""

import contextlib
import time


def settled_tables(database):
    """Sizes by path. RocksDB deletes the inputs of a compaction after it has reported the end."""
    before = None
    while True:
        with contextlib.suppress(FileNotFoundError):
            sizes = {path: path.stat().st_size for path in database.glob("*.sst")}
            if sizes == before:
                return sizes
            before = sizes
        time.sleep(1)


def largest_table(database):
    sizes = settled_tables(database)
    return max(sizes, key=sizes.get)
