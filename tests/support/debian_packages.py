"""Debian's packages, unpacked into the build directory. That needs no root and starts no service."""

import fcntl
import subprocess
import tempfile
from pathlib import Path

from node import REPOSITORY


def unpacked(package, *libraries):
    """The root directory of the packages' files. The first call downloads them."""
    directory = REPOSITORY / "build" / "debian" / package
    directory.parent.mkdir(parents=True, exist_ok=True)
    with directory.with_suffix(".lock").open("w") as guard:
        fcntl.flock(guard, fcntl.LOCK_EX)  # Tests run side by side.
        if not directory.exists():
            with tempfile.TemporaryDirectory(dir=directory.parent) as temporary:
                scratch = Path(temporary)
                # The machine's own package lists may be missing or out of date.
                (scratch / "partial").mkdir()
                apt = ["apt-get", "-qq", "-o", f"Dir::State::Lists={scratch}", "-o", f"Dir::Cache={scratch}"]
                subprocess.run([*apt, "update"], check=True, timeout=200)
                subprocess.run([*apt, "download", package, *libraries], cwd=scratch, check=True, timeout=200)
                for file in scratch.glob("*.deb"):
                    subprocess.run(["dpkg-deb", "--extract", file, scratch / "root"], check=True, timeout=100)
                (scratch / "root").rename(directory)
    return directory
