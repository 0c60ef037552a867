"""Which Python the launchers choose, and that both programs run on Debian's, with which they are shipped."""

import os
import shutil
import subprocess
import sys

import numpy as np
import pytest

import embedder_service
import extractor
from embedder_service import FOLDER, EmbedderService
from tiny_bert import embedding, plain_files, sentence_files, write_model

DEBIAN = "/usr/bin/python3"
OWN = os.path.realpath(sys.executable)
# No machine has this version, so a test decides where it is found.
NAME = "python3.99"


def offer(folder):
    folder.mkdir(parents=True)
    (folder / NAME).symlink_to(OWN)


@pytest.fixture
def clone(tmp_path):
    (tmp_path / "tools/embedder").mkdir(parents=True)
    shutil.copy(FOLDER / "venv.sh", tmp_path / "tools/embedder")
    (tmp_path / "waggle").touch()
    (tmp_path / ".python-version").write_text("3.99\n")
    return tmp_path


def chosen(clone, **variables):
    script = 'set -euo pipefail; . tools/embedder/venv.sh; describe_venv embedder EMBEDDER_VENV none; echo "$python"'
    environment = {"PATH": f"{clone}/on-path:/usr/bin:/bin", "HOME": str(clone), **variables}
    return subprocess.check_output(["bash", "-c", script], cwd=clone, env=environment, text=True, timeout=60).strip()


@pytest.mark.parametrize("place", ["on-path", "build/venv/bin", "build/embedder/venv/bin"])
def test_a_clone_prefers_its_version_to_debians(clone, place):
    assert chosen(clone) == DEBIAN
    offer(clone / place)
    assert chosen(clone) == OWN
    assert chosen(clone, EMBEDDER_PYTHON="/opt/python") == "/opt/python"


def test_a_shim_that_fails_is_passed_over(clone):
    (clone / "on-path").mkdir()
    (clone / "on-path" / NAME).symlink_to("/bin/false")
    assert chosen(clone) == DEBIAN


def test_an_installed_copy_keeps_to_debians(clone):
    offer(clone / "on-path")
    (clone / "waggle").unlink()
    assert chosen(clone) == DEBIAN


def install_on_debians_python(launcher, **variables):
    environment = os.environ | variables
    python = subprocess.check_output([launcher, "--install"], env=environment, text=True, timeout=550).strip()
    assert os.path.samefile(python, DEBIAN)
    subprocess.run([python, "-m", "pip", "check"], check=True, timeout=300)


@pytest.mark.full
def test_the_embedder_runs_on_debians_python(tmp_path):
    variables = {"EMBEDDER_PYTHON": DEBIAN, "EMBEDDER_VENV": str(tmp_path / "venv")}
    install_on_debians_python(embedder_service.LAUNCHER, **variables)
    model = write_model(tmp_path / "model", plain_files() | sentence_files())
    with EmbedderService(tmp_path, "--model", model, "--no-reranker", **variables) as service:
        np.testing.assert_allclose(service.embed(["a b c"]), [embedding("a b c")], atol=1e-4)


@pytest.mark.full
def test_the_extractor_runs_on_debians_python(tmp_path):
    variables = {"EMBEDDER_PYTHON": DEBIAN, "EXTRACTOR_VENV": str(tmp_path / "venv")}
    install_on_debians_python(extractor.LAUNCHER, **variables)
    (tmp_path / "hours.html").write_text("<h1>Hours</h1><p>We open at nine.")
    command = [extractor.LAUNCHER, tmp_path / "hours.html"]
    output = subprocess.check_output(command, env=os.environ | variables, text=True, timeout=300)
    assert output.strip() == "# Hours\n\nWe open at nine."
