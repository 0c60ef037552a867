"""A durable import until it is indexed, on one core and on two: `./waggle bench large_import`.

Also its peak memory, the disk space that remains, and the time from a restart to the first answer.
"""

import re
import time
from pathlib import Path
from typing import Any

from support import datasets, engines, harness
from support.report import Report

CORES = ("0", "0,1")
EF = 128
#: Longer than the node waits before it frees idle memory and reclaims disk space.
REST_SECONDS = 30


def peak_mib(pid: int) -> float:
    peak = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())
    assert peak
    return int(peak[1]) / 1024


def measure(report: Report, data: Any, root: str, cores: str) -> float:
    """The seconds until all points are indexed."""
    threads = len(cores.split(","))
    served: Any = engines.Waggle(root, settings=[f"server.threads={threads}"], cores=cores)
    with engines.filled([served], data) as (seconds,):
        cpu, recall = served.cpu_seconds(), data.recall(served.found(EF))
        time.sleep(REST_SECONDS)
        peak, (settled, disk) = peak_mib(served.node.process.pid), served.footprint()
        first_query = served.bodies(EF)[0]
        served.node.stop()
        began = time.perf_counter()
        served.node.start()
        served.node.call("POST", "/collections/c/search", first_query)
        report.row(
            data=data.name,
            cores=threads,
            written_seconds=served.written_seconds,
            indexed_seconds=seconds,
            cpu_seconds=cpu,
            recall_at_10=recall,
            peak_mib=peak,
            settled_mib=settled,
            disk_per_raw=disk * 2**20 / data.rows.nbytes,
            first_answer_seconds=time.perf_counter() - began,
        )
    return float(seconds)


def main() -> None:
    report = Report("large_import", f"A durable import until it is indexed; recall at ef {EF}")
    for data in datasets.chosen(("million-128",)):
        seconds = []
        for cores in CORES:
            with harness.data_directory() as root:
                seconds.append(measure(report, data, root, cores))
        report.note(f"{data.name}: two cores are {seconds[0] / seconds[-1]:.2f} times as fast as one")
    report.write()


if __name__ == "__main__":
    main()
