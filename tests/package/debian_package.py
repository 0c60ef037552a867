"""The Debian package of the work tree, built once for all the processes of a test run."""

import fcntl
import os
import uuid

from debian_root import run
from node import REPOSITORY

BUILD = REPOSITORY / "build"
RUN_ID = os.environ.get("PYTEST_XDIST_TESTRUNUID") or uuid.uuid4().hex


def build_once(name, script):
    """Runs `script` unless it has succeeded in this run. Other processes wait for it."""
    BUILD.mkdir(exist_ok=True)
    with (BUILD / f"{name}.lock").open("a+") as stamp:
        fcntl.flock(stamp, fcntl.LOCK_EX)
        stamp.seek(0)
        if stamp.read() != RUN_ID:
            stamp.truncate(0)
            run(REPOSITORY / script)
            stamp.write(RUN_ID)


def built_package():
    build_once("package", "deploy/package.sh")
    (deb,) = (BUILD / "package").glob("waggle_*.deb")
    return deb


def built_archive():
    build_once("package", "deploy/package.sh")
    (archive,) = (BUILD / "package").glob("waggle-*.tar.gz")
    return archive
