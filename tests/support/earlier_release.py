"""The `waggled` of the release that `./waggle upgrade REVISION` has built."""

import os
import subprocess

import pytest

BEFORE = os.environ.pop("WAGGLE_BEFORE", None)  # A node would take the variable for an unknown setting.
needs_earlier_release = pytest.mark.skipif(not BEFORE, reason="./waggle upgrade REVISION runs it")


def is_first_release():
    """Release 0.2.0 reports the same version as 0.1.0, but knows more keys."""
    probe = [BEFORE, "--check-config", "--set", "durability.store_vectors_once=false"]
    return subprocess.run(probe, env={}, capture_output=True, check=False).returncode != 0
