"""Programs of npm that tests drive a node with: exactly those of a lock file, installed once into the build directory."""
import fcntl
import hashlib
import os
import shutil
import subprocess

from node import REPOSITORY
from tools.lint import toolchains


def node_js():
    """The program that runs their scripts."""
    return toolchains.node_js().program


def installed(folder):
    """Where the packages of `folder` are, with its scripts beside them."""
    lock = (folder / "package-lock.json").read_bytes()
    directory = REPOSITORY / "build" / "npm" / f"{folder.parent.name}-{hashlib.sha256(lock).hexdigest()[:12]}"
    directory.mkdir(parents=True, exist_ok=True)
    with open(directory / "guard", "w") as guard:
        fcntl.flock(guard, fcntl.LOCK_EX)  # tests run side by side
        for file in folder.iterdir():
            if file.is_dir():
                continue
            there = directory / file.name
            if not there.exists() or there.read_bytes() != file.read_bytes():  # somebody may be running it
                shutil.copy(file, there)
        if not (directory / "whole").exists():
            subprocess.run(["npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"], cwd=directory,
                           env={**os.environ, **toolchains.node_js().environment}, check=True, timeout=600)
            (directory / "whole").touch()
    return directory
