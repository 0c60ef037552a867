"""Other users of the machine can read nothing that a node or wagglectl writes."""

import os
import subprocess

import pytest

from node import built
from scrubbing import DOCS, fill


@pytest.fixture(autouse=True)
def usual_umask():
    before = os.umask(0o022)
    yield
    os.umask(before)


def open_to_others(root):
    return [path for path in (root, *root.rglob("*")) if path.stat().st_mode & 0o77]


def test_a_node_writes_private_files_and_closes_older_ones(node):
    fill(node.client(), 100)
    node.stop()
    assert node.segment_files()
    assert open_to_others(node.data_dir) == []
    subprocess.run(["chmod", "-R", "go+rX", node.data_dir], check=True)
    assert node.start().client().ok("GET", DOCS)["vector_count"] == 100
    node.stop()
    assert open_to_others(node.data_dir) == []


def test_other_files_in_the_data_directory_keep_their_modes(node, tmp_path):
    node.stop()
    notes, elsewhere = node.data_dir / "notes.txt", tmp_path / "elsewhere.txt"
    notes.touch()
    elsewhere.touch()
    (node.data_dir / "_node" / "link").symlink_to(elsewhere)
    subprocess.run(["chmod", "-R", "go+rX", node.data_dir], check=True)
    node.start().stop()
    assert set(open_to_others(node.data_dir)) == {node.data_dir, notes, node.data_dir / "_node" / "link"}


def test_rejected_records_are_private(node, tmp_path):
    node.client().ok("POST", "/collections", {"name": "docs", "dimension": 2})
    source, rejects = tmp_path / "points.jsonl", tmp_path / "rejects.jsonl"
    source.write_text('{"id": "a", "vector": [1, 2]}\n{"id": "b", "vector": [1], "secret": "honey"}\n')
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "import", source]
    done = subprocess.run([*command, "--collection", "docs", "--rejects", rejects], capture_output=True, check=False)
    assert rejects.exists(), done
    assert open_to_others(rejects) == []
