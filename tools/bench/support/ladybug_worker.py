"""Ladybug in a process of its own, whose memory can be measured: ladybug_worker.py DATABASE.

It takes the jobs of tools/bench/cypher_client, runs them on one thread, and ends each after its `seconds`.
"""

import importlib
import json
import sys
import time

BUFFER_POOL_BYTES = 256 << 20


def main() -> None:
    ladybug = importlib.import_module("ladybug")
    database = ladybug.Database(sys.argv[1], buffer_pool_size=BUFFER_POOL_BYTES, max_num_threads=1)
    connection = ladybug.Connection(database)
    for line in sys.stdin:
        job, answers = json.loads(line), []
        began = time.perf_counter()
        for parameters in job["parameters"]:
            answers.append(connection.execute(job["statement"], parameters).get_all())
            if time.perf_counter() - began > job["seconds"]:
                break
        # Its sums of integers are decimals.
        print(json.dumps({"seconds": time.perf_counter() - began, "answers": answers}, default=int), flush=True)


if __name__ == "__main__":
    main()
