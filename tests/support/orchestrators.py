"""Kubernetes, Helm and Docker Compose, at the versions that `./waggle check --full` installs."""

import pytest

from node import REPOSITORY

PROGRAMS = REPOSITORY / "build/kubernetes/bin"


def program(name):
    if not (PROGRAMS / name).exists():
        pytest.fail(f"{name} is not in {PROGRAMS}; ./waggle check --full installs it if micromamba is there")
    return PROGRAMS / name
