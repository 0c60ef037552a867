"""The `waggled` of the release that `./waggle upgrade REVISION` has built."""

import os
import shutil
import subprocess

import pytest

from node import REPOSITORY

PREVIOUS_REVISION, PREVIOUS_RELEASE = "2975cec", "0.3.0"
BEFORE = os.environ.pop("WAGGLE_BEFORE", None)  # A node would take the variable for an unknown setting.
IS_PREVIOUS = bool(BEFORE) and PREVIOUS_RELEASE in subprocess.check_output([BEFORE, "--version"], text=True).split()
needs_earlier_release = pytest.mark.skipif(not BEFORE, reason="./waggle upgrade REVISION runs it")
needs_previous_release = pytest.mark.skipif(not IS_PREVIOUS, reason=f"./waggle upgrade {PREVIOUS_REVISION} runs it")


def mark_unfinalized(data_dir):
    """As if 0.3.0 had been installed over 0.2.0 here. That release then writes the formats of 0.2.0."""
    (data_dir / "_node").mkdir(parents=True, exist_ok=True)
    shutil.copy(REPOSITORY / "tests/golden/format_version_v1.txt", data_dir / "_node/format_version")
