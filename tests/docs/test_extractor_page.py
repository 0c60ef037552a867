"""The example of docs/operations/extractor.md."""

import os
import subprocess

from extractor import extractor_python, extractor_variables
from manual import block


def test_the_example_prints_what_the_page_shows(tmp_path):
    example = block("extractor", "waggle-extract --install")
    environment = os.environ | extractor_variables()
    output = subprocess.check_output(["bash", "-ec", example.text], cwd=tmp_path, env=environment, timeout=300)
    assert output.decode() == f"{extractor_python()}\n{example.output}"
