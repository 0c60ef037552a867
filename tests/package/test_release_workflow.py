"""The workflow that builds a release, and the script by which it packs the SDKs."""

import os
import shutil

import pytest

from debian_root import run
from node import REPOSITORY

pytestmark = pytest.mark.full


def test_actionlint_accepts_the_workflows():
    actionlint = shutil.which("actionlint", path=f"{REPOSITORY}/build/actionlint/bin:{os.environ['PATH']}")
    assert actionlint, "actionlint is missing; ./waggle check --full installs it where micromamba is on PATH"
    workflows = sorted(REPOSITORY.glob(".github/workflows/*.yml"))
    assert workflows
    run(actionlint, *workflows, cwd=REPOSITORY)


@pytest.mark.timeout(900)
def test_the_script_packs_sdks():
    output = REPOSITORY / "build/sdk"
    shutil.rmtree(output, ignore_errors=True)
    run(REPOSITORY / "tools/sdk/package.sh", "python", "typescript", "go", "rust")
    assert sorted(file.suffix for file in output.iterdir()) == [".crate", ".gz", ".tgz", ".whl"]
